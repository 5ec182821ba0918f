//! `db.quota-exceeded`: the backend reached its quota, the NOSPACE alarm is raised, and writes are
//! rejected.

use std::cmp::Ordering;

use super::prelude::*;
use crate::{
    parse::etcdctl::{AlarmKind, Status},
    state::files::contents::contents as all_contents,
};

/// A quota below the maximum request size (`DefaultMaxRequestBytes`, embed/config.go, 3.2 to 3.7)
/// is a typo, such as 8 bytes instead of 8 GB.
const MIN_SANE_QUOTA_BYTES: u64 = 3 << 19;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let alarms: Vec<_> =
        facts.alarms.iter().filter(|alarm| alarm.kind == AlarmKind::NoSpace).collect();
    let refused: Vec<_> = facts
        .errors
        .iter()
        .filter(|error| error.text.raw().contains("database space exceeded"))
        .collect();
    // `no space left on device` concerns the file system and does not match here.
    let logged: Vec<_> = named_lines(facts, Code::DB_QUOTA_EXCEEDED).collect();

    let listed = alarms.iter().map(|alarm| member_evidence(facts, alarm.member, &alarm.quote));
    let printed = refused.iter().map(|error| Evidence::of(error.quote.clone()));
    let lines = logged.iter().map(|(log, sighting)| line_of(facts, log, &sighting.last));
    let taken_back = facts.disarmed.clone().map(Evidence::of);
    let Some(mut draft) = FindingBuilder::from_lines(
        "active",
        listed.chain(printed).chain(lines).take(9).chain(taken_back),
    ) else {
        if is_v2_only(facts) {
            return RuleResult::NotApplicable;
        }
        return RuleResult::from_findings(
            None,
            facts.no_alarms.is_some() || status_without_alarms(facts).is_some(),
        );
    };
    // The alarm list shows the current state, log lines the past. Of two lists in one file, the
    // later one counts.
    let all_before = |list: &Quote| {
        alarms.iter().all(|alarm| is_above(&alarm.quote, list))
            && refused.iter().all(|error| is_above(&error.quote, list))
    };
    let later_status = || status_without_alarms(facts).filter(|_| !alarms.is_empty());
    let emptied =
        facts.no_alarms.clone().filter(all_before).or_else(|| later_status().filter(all_before));
    let is_only_logged = alarms.is_empty() && refused.is_empty();
    let over = emptied.or_else(|| {
        let answer = || status_without_alarms(facts).or_else(|| healthy_after(facts, &logged));
        let stored = || {
            let each = logged.iter().map(|(log, _)| present::database_without_alarm(facts, log));
            each.reduce(Option::and)?.cloned()
        };
        disarmed(facts, &logged).or_else(answer).or_else(stored).filter(|_| is_only_logged)
    });
    draft.harms(Harm::All).recovered_if(over.is_some()).show(over.map(Evidence::of));
    let is_last = |at: &Quote| {
        let mut lines =
            alarms.iter().map(|alarm| &alarm.quote).chain(refused.iter().map(|error| &error.quote));
        lines.all(|quote| is_above(quote, at))
            && logged.iter().all(|(_, sighting)| is_above(&sighting.last.quote, at))
    };
    if facts.disarmed.as_ref().is_some_and(is_last) && !draft.is_over() {
        // Whether the alarm stays off depends on the freed space, which was not checked afterwards.
        draft.harms(Harm::Untold).value("disarmed", "yes");
    }
    let alarmed: Vec<MemberIndex> = alarms.iter().filter_map(|alarm| alarm.member).collect();
    let is_alarmed_or_over = !alarmed.is_empty() || draft.is_over();
    add_full_members(facts, alarmed, &mut draft);
    if draft.members.is_empty() && !is_alarmed_or_over {
        draft.for_members(
            logged.iter().filter_map(|(_, sighting)| facts.alarmed_by(&sighting.last.quote)),
        );
    }
    let has = |name| draft.values.contains_key(name);
    let variant = match (has("size"), has("raised")) {
        _ if has("disarmed") => "disarmed",
        (false, _) => "unmeasured",
        _ if has("small") => "small",
        _ if has("leftover") => "leftover",
        _ if has("low") => "low",
        _ if has("tiny") => "tiny",
        _ if has("theirs") && has("quota") => "smaller",
        (true, true) => "raised",
        (true, false) => "active",
    };
    draft.reword(if draft.is_over() { "recovered" } else { variant });
    answering::add_responding_members(facts, &mut draft);
    if !draft.is_over() && !draft.values.contains_key("leftover") {
        resources::explain_size(facts, &mut draft);
    } else if !all_contents(facts).is_empty() {
        draft.value("has-figures", "");
    }
    draft.confirmed_if(are_several([!alarms.is_empty(), !refused.is_empty(), !logged.is_empty()]));
    if let Some((_, sighting)) = logged.first() {
        draft.time_range(moment(&sighting.first), moment(&sighting.last));
    }
    RuleResult::Fail(vec![draft])
}

/// Returns the line that disarmed the alarm, if no write was rejected after it.
fn disarmed(facts: &Facts, logged: &[(&MemberLog, &Sighting)]) -> Option<Quote> {
    let end = Mark::latest(facts.sightings(msg::ALARM_DISARMED).map(|(_, seen)| &seen.last))?;
    logged.iter().all(|(_, sighting)| sighting.last.is_before(end)).then(|| end.quote.clone())
}

/// Returns an answer of `/health` that the alarm would have prevented, if it follows all lines.
fn healthy_after(facts: &Facts, logged: &[(&MemberLog, &Sighting)]) -> Option<Quote> {
    let answer = facts.healthy_without_alarms.as_ref()?;
    let is_earlier = |line: &Mark| {
        let times = line.when.zip(answer.value);
        let order = times.and_then(|(logged, asked)| logged.order_within(&asked));
        order.map_or_else(|| is_above(&line.quote, &answer.quote), Ordering::is_lt)
    };
    logged.iter().all(|(_, sighting)| is_earlier(&sighting.last)).then(|| answer.quote.clone())
}

/// Whether a line precedes another in the same file.
fn is_above(line: &Quote, other: &Quote) -> bool {
    let (line, other) = (line.citation(), other.citation());
    line.path() == other.path() && line.line() < other.line()
}

/// Returns a status that proves there is no alarm. From 3.4 on, every status lists all raised
/// alarms (`Status`, etcdserver/api/v3rpc/maintenance.go).
fn status_without_alarms(facts: &Facts) -> Option<Quote> {
    let names_alarms = |status: &Status| {
        let minor = status.version.as_ref().and_then(|version| {
            version.raw().strip_prefix("3.")?.split('.').next()?.parse::<u32>().ok()
        });
        minor.is_some_and(|minor| minor >= 4)
    };
    let is_silent = facts.statuses.iter().all(|(_, status)| status.value.errors.is_empty());
    let (_, status) = facts.statuses.iter().rfind(|(_, status)| names_alarms(&status.value))?;
    is_silent.then(|| status.quote.clone())
}

/// etcd 2 keeps its data in memory and has no quota; its v3 preview of 2.3 is off unless it was
/// asked for.
fn is_v2_only(facts: &Facts) -> bool {
    let versions: Vec<_> =
        facts.members.iter().filter(|m| m.expected).map(|m| m.version.as_ref()).collect();
    !versions.is_empty() && versions.iter().all(|v| v.is_some_and(|v| v.raw().starts_with("2.")))
}

/// Adds the members that have the alarm or, without an alarm list, those at their quota. One such
/// member blocks all writes.
fn add_full_members(facts: &Facts, mut members: Vec<MemberIndex>, draft: &mut FindingBuilder) {
    let size = |(at, status): &(MemberIndex, Known<Status>)| {
        Some((*at, status.value.db_size?.bytes, quotas::of_member(facts, *at, status)))
    };
    let sizes: Vec<(MemberIndex, u64, Option<u64>)> =
        facts.statuses.iter().filter_map(size).collect();
    if members.is_empty() {
        let is_full = |(_, bytes, quota): (MemberIndex, u64, Option<u64>)| {
            quotas::reaches(bytes, quota.unwrap_or(quotas::DEFAULT))
        };
        let full = facts.statuses.iter().filter(|row| size(row).is_some_and(is_full));
        draft.show(full.clone().map(|(at, status)| member_evidence(facts, *at, &status.quote)));
        members.extend(full.map(|(at, _)| *at));
    }
    let largest = sizes
        .iter()
        .filter(|(at, ..)| members.is_empty() || members.contains(at))
        .max_by_key(|(_, bytes, _)| *bytes);
    if let Some((_, bytes, quota)) = largest {
        draft.value("size", text::bytes(*bytes));
        draft.values.extend(quota.map(|quota| ("quota", text::bytes(quota))));
        draft.values.extend(
            quota.filter(|quota| *quota < MIN_SANE_QUOTA_BYTES).map(|_| ("tiny", String::new())),
        );
        draft.values.extend(
            quota
                .filter(|quota| bytes.saturating_mul(2) < *quota)
                .map(|_| ("leftover", String::new())),
        );
        // The quota is unknown and the database is far below the default, so the quota is smaller
        // or the alarm is old. Defragmentation fixes neither.
        let is_small = quota.is_none() && quotas::smallest(facts).is_none() && *bytes < quotas::LOW;
        draft.values.extend(
            is_small
                .then(|| [("small", String::new()), ("leftover", String::new())])
                .into_iter()
                .flatten(),
        );
        // Writes stop at the alarm, so an unknown quota is about this size.
        let reached = quota.unwrap_or(*bytes);
        draft.values.extend(quotas::is_raised(reached).then(|| ("raised", "yes".to_owned())));
        quotas::mark_if_maximal(draft, reached);
    } else if let Some(quota) = quotas::smallest(facts) {
        quotas::mark_if_maximal(draft, quota);
        // Raising the quota does not clear the alarm.
        draft.values.extend(quotas::is_raised(quota).then(|| ("set", text::bytes(quota))));
    }
    quotas::compare(facts, &members, draft);
    let has_quota_explanation =
        ["tiny", "leftover", "theirs"].iter().any(|name| draft.values.contains_key(name));
    // The configured quota is too small for any cluster, so freeing space helps only briefly.
    if largest.is_some_and(|(.., quota)| quota.is_some_and(|quota| quota <= quotas::LOW))
        && !has_quota_explanation
    {
        draft.value("tiny", "").value("low", "");
    }
    draft.for_members(members);
}
