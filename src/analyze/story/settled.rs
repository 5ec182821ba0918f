//! Keeps settled events out of a report's few rows, where they would be taken for the cause.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::quoted::Quoted;
use crate::{
    diagnosis::{Diagnosis, State, StoryKind},
    facts::Facts,
    state::{
        limits::START_GRACE,
        story::{Happening, Who},
    },
};

/// Removes, beside an active cause, the failed starts that a good one followed, and the boots of
/// other members that were over before the fault began. `all` are sorted by their beginning.
pub(super) fn remove(
    all: &mut Vec<Happening>,
    diagnosis: &Diagnosis,
    quoted: &Quoted<'_>,
    facts: &Facts,
) {
    let mut active = diagnosis.findings.iter().filter(|it| it.state == State::Active);
    let Some(cause) = active.find(|it| Some(it.code) == diagnosis.verdict.primary) else { return };
    let onset = cause.first_seen.as_ref().and_then(|it| it.at);
    let mut starts: BTreeMap<Who, Vec<Timestamp>> = BTreeMap::new();
    for it in all.iter().filter(|it| it.kind == StoryKind::Start && it.who != Who::Unknown) {
        starts.entry(it.who.clone()).or_default().push(it.from);
    }
    let next_start = |it: &Happening| {
        let own = starts.get(&it.who)?;
        own.get(own.partition_point(|start| *start < it.until)).copied()
    };
    let is_blamed = |who: &Who| who.key(facts).is_some_and(|key| cause.members.contains(&key));
    let is_settled = |it: &Happening| {
        let calm = || Some(onset?.duration_since(next_start(it)?));
        match it.kind {
            StoryKind::FailedStart => {
                next_start(it).is_some() && calm().is_none_or(|it| it.is_positive())
            }
            StoryKind::Reboot => !is_blamed(&it.who) && calm() > Some(START_GRACE),
            _ => false,
        }
    };
    all.retain(|it| !is_settled(it) || quoted.has(it));
}
