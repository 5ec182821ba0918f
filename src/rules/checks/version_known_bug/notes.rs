//! Notes the defects that have not struck: one note for each release that runs.

use std::collections::BTreeSet;

use super::{
    MAX_LINES, Running,
    fixes::{Fixes, series},
    row,
};
use crate::{
    catalog::{Defect, Harm as Effect, Release, format_release},
    diagnosis::Severity,
    facts::Facts,
    rules::{
        finding_builder::{FindingBuilder, Harm, list},
        queries::defect_needs::lacks_members_for,
    },
    text::Untrusted,
};

/// Maximum number of defects in a note, and of advisories. A longer list leads to the same upgrade.
const MAX_NOTED_DEFECTS: usize = 5;

pub(super) fn notes(facts: &Facts, running: &[Running]) -> Vec<FindingBuilder> {
    let fixes = Fixes::new(facts, running, std::iter::empty());
    let releases: BTreeSet<Release> = running.iter().map(|(release, ..)| *release).collect();
    releases.into_iter().filter_map(|release| note(facts, running, &fixes, release)).collect()
}

fn note(
    facts: &Facts,
    running: &[Running],
    fixes: &Fixes<'_>,
    release: Release,
) -> Option<FindingBuilder> {
    // The target still has the fixes for several members, since the cluster may grow.
    let mut all = fixes.defects_of(release);
    all.retain(|defect| !defect.needs.iter().any(|need| lacks_members_for(facts, need)));
    let worst = all.first()?;
    let (advisories, defects): (Vec<&Defect>, Vec<&Defect>) =
        all.iter().copied().partition(|defect| defect.harms == Effect::Security);
    let variant = match all.len() {
        _ if defects.is_empty() => "advisories",
        1 => "note",
        _ => "notes",
    };
    let affected = || running.iter().filter(|(own, ..)| *own == release);
    let lines = affected().map(|(.., line)| line.clone());
    let mut draft = FindingBuilder::from_lines(variant, lines.take(MAX_LINES + 1))?;
    draft
        .harms(Harm::None)
        .at_most(Severity::Info)
        .for_members(affected().filter_map(|(_, at, _)| *at))
        .value("version", format_release(release))
        .value("noted", "")
        .value("harm", &worst.harm);
    let ids: Vec<Untrusted> = advisories
        .iter()
        .filter_map(|defect| Some(defect.source.split(',').next()?.trim().into()))
        .collect();
    if !ids.is_empty() {
        draft.value("ids", list(&ids));
    }
    let fixed = all.iter().filter(|defect| defect.fixed_in(release).is_some()).count();
    if fixed < all.len() {
        draft.value(if fixed == 0 { "unfixed" } else { "partly-fixed" }, series(release));
    }
    // A patch release of the older series would be a second target beside that of the newer one.
    if running.iter().any(|(other, ..)| *other > release && series(*other) != series(release)) {
        draft.value("older-series", "");
    } else if fixed > 0 {
        draft.value("fixed", format_release(fixes.target(release)));
    } else {
        draft.value("next-series", "");
    }
    let listed = [defects, advisories].map(|kind| kind.into_iter().take(MAX_NOTED_DEFECTS));
    draft.defects = listed.into_iter().flatten().map(row).collect();
    Some(draft)
}
