//! `db.contents`: a note on what fills the database, with the cure if room is short.

use super::prelude::*;
use crate::{
    parse::etcdctl::AlarmKind,
    state::files::{
        contents::{Contents, Filler, contents as all_contents, database_files, member_sizes},
        resources::{Lead, ObjectCounts},
    },
};

/// Share of the quota up to which a database has room to grow, as for `db.fragmented`.
const MAX_CALM_SHARE: f64 = 0.5;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if let Some(first) = all_contents(facts).first() {
        return RuleResult::from_findings(by_file(facts, first), true);
    }
    match ObjectCounts::of(facts) {
        Some(counts) => RuleResult::from_findings(by_counts(facts, &counts), true),
        None if database_files(facts).next().is_some() => RuleResult::Unknown(None),
        None => RuleResult::NotApplicable,
    }
}

fn by_file(facts: &Facts, found: &Contents<'_>) -> Option<FindingBuilder> {
    let (kind, size) = (found.filler()?, found.database.size_bytes);
    let mut draft = FindingBuilder::new("plain", Evidence::of(found.space.quote.clone()));
    contents::describe(found, kind, &mut draft);
    // Every page was counted, so no second kind of evidence could add anything.
    draft.confirmed_if(!found.space.value.is_estimate).harms(Harm::None);
    draft.value("file-size", text::bytes(size)).number("database_bytes", size);
    let shows_cluster = !facts.members.is_empty() || facts.has_logs() || has_alarm(facts);
    if shows_cluster && !found.is_present(facts) {
        // The other evidence may show another state, so a cure could contradict its steps.
        draft.reword("backup");
        return Some(draft);
    }
    contents::add_cure(found, kind, &mut draft);
    let has = |name| draft.values.contains_key(name);
    let variant = match kind {
        Filler::LiveKeys if has("piled-keys") => "keys",
        Filler::Leases if has("piled-leases") => "leases",
        _ if found.share(found.reclaimable_bytes()) <= 0.5 => return Some(draft),
        _ if has("has-history") => "history",
        _ => "free",
    };
    let (is_rewritten, reclaimable) = (has("rewritten"), found.reclaimable_bytes());
    draft.reword(variant);
    if has_alarm(facts) || found.has_quota_alarm() || is_short_of_room(facts, size) {
        // During an alarm, the procedure for the quota has the steps in the order that works.
        draft.value(if has_alarm(facts) { "alarm" } else { "shrink" }, "");
        draft.value("urgent", "").value("frees", text::bytes(reclaimable));
        draft.values.extend(is_rewritten.then(|| ("stop", String::new())));
        draft.values.extend(found.has_quota_alarm().then(|| ("stored-alarm", String::new())));
        answering::add_responding_members(facts, &mut draft);
    } else {
        let own = quota(facts).map(|it| format!("its quota of {}", text::bytes(it)));
        draft.value("room", own.as_deref().unwrap_or("the default quota (2 GiB)"));
        draft.value("would-free", text::bytes(reclaimable));
    }
    Some(draft)
}

fn by_counts(facts: &Facts, counts: &ObjectCounts<'_>) -> Option<FindingBuilder> {
    let (main, lead) = counts.main_resource()?;
    let variant = match (lead, counts.filler()) {
        // The counts explain the size in use at most, and `db.fragmented` tells the rest.
        (_, Some(Filler::FreePages)) => return None,
        (Lead::Stored, _) => "stored",
        (Lead::Numerous, _) => "numerous",
        (Lead::Written, Some(_)) => "overwritten",
        (Lead::Written, None) => "written",
    };
    let mut draft = FindingBuilder::new(variant, Evidence::of(main.line.clone()));
    let objects = counts.objects(main.resource);
    draft.harms(Harm::None).value("counted", main.resource);
    draft.value("objects", objects).number("objects", objects);
    if has_alarm(facts) {
        draft.value("alarm", "");
    } else if is_short_of_room(facts, 0) {
        draft.value("measure", "");
    }
    Some(draft)
}

fn has_alarm(facts: &Facts) -> bool {
    facts.alarms.iter().any(|alarm| alarm.kind == AlarmKind::NoSpace)
}

/// Returns the smallest quota that the evidence names.
fn quota(facts: &Facts) -> Option<u64> {
    let reported = facts.statuses.iter().filter_map(|(at, it)| quotas::of_member(facts, *at, it));
    let logged = facts.logs.iter().filter_map(|log| Some(facts.logged_quota(log.member)?.0 as u64));
    reported.chain(logged).chain(quotas::smallest(facts)).min()
}

/// Whether a file of this size, or the database of any member, has little room left.
fn is_short_of_room(facts: &Facts, file_bytes: u64) -> bool {
    let largest = member_sizes(facts).fold(file_bytes as f64, f64::max);
    largest >= quota(facts).unwrap_or(quotas::DEFAULT) as f64 * MAX_CALM_SHARE
}
