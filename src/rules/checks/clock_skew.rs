//! `clock.skew`: the clocks of members differ.

mod measured;

use std::time::Duration;

use super::prelude::*;
use crate::sort::StableSort;

/// Logged by etcd 2.2 and later for a difference of one second or more
/// (`rafthttp/probing_status.go`). Only the member whose clock is ahead logs it: a fast member
/// blames correct peers, and a slow one is blamed by the others.
const MESSAGE: MessageId = msg::PEER_CLOCK_DIFFERENCE;

/// etcd's one-second threshold, applied to the offset that a time service reports.
const MIN_SKEW_US: u64 = 1_000_000;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let found = match (by_peers(facts), measured::by_peer_urls(facts)) {
        (Some(mut logged), Some(measured)) if !logged.is_over() => {
            // Only the member that is ahead logs a difference, so one log can blame the wrong one.
            if logged.members == measured.members {
                logged.join(measured);
                logged.confirmed_if(true);
                Some(logged)
            } else {
                Some(measured)
            }
        }
        (logged, measured) => measured.or(logged),
    };
    let mut drafts = Vec::from_iter(found);
    by_time_service(facts, &mut drafts);
    let is_synchronized = || {
        facts
            .clocks()
            .any(|(_, clock)| clock.ahead_us.is_some() && clock.synchronised != Some(false))
    };
    RuleResult::from_findings(drafts, facts.has_logs() || is_synchronized())
}

/// Adds the offsets that time services report. They confirm a finding if peers complain too.
fn by_time_service(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for (shown, clock) in facts.clocks() {
        let Some(ahead_us) = clock.ahead_us.filter(|us| us.unsigned_abs() >= MIN_SKEW_US) else {
            continue;
        };
        let line = tool_output::line(facts, shown).note("status of its time service");
        let member = tool_output::member_of(facts, shown);
        if let Some(draft) =
            drafts.iter_mut().find(|draft| member.is_some_and(|at| draft.members.contains(&at)))
        {
            // The time service shows which of the two clocks is wrong.
            if draft.values.remove("unclear").is_some() {
                draft.reword_active("active").members = Vec::from_iter(member);
            }
            draft.confirm([line]);
            continue;
        }
        let mut draft =
            tool_output::draft(facts, if ahead_us > 0 { "ahead" } else { "behind" }, shown, line);
        draft.harms(Harm::None).number("ahead_us", ahead_us);
        draft.value("seconds", format!("{:.1}", ahead_us.unsigned_abs() as f64 / 1e6));
        drafts.push(draft);
    }
}

/// Builds a finding from the clock differences that members log about their peers.
fn by_peers(facts: &Facts) -> Option<FindingBuilder> {
    let mut all = peer_complaints::with_message(facts, MESSAGE);
    // etcd estimates the difference from the response time and half the round trip
    // (`probing_status.go`), so a slow link can fake one.
    let pinged = round_trips::pinged(facts);
    all.retain(|complaint| {
        !round_trips::is_of_slow_link(&pinged, complaint)
            && !complaint
                .log
                .repeats_difference(complaint.peer.as_ref(), [complaint.first, complaint.last])
    });
    let mut named = peer_complaints::outliers(&all);
    // The first line is quoted, so it must concern the clock that is called wrong.
    all.stable_sort_by_key(|it| {
        ![&it.reporter, &it.target].into_iter().flatten().any(|end| named.contains(end))
    });
    let first = all.first()?;
    // With two members, the logs cannot show which clock is right.
    let is_pair = facts.voters() == Some(2);
    if is_pair {
        named = all.iter().flat_map(|a| [a.reporter.clone(), a.target.clone()]).flatten().collect();
    }
    // A single log cannot show it either if the cluster size is unknown.
    let is_alone = facts.voters().is_none()
        && named.len() == 1
        && all.iter().all(|a| std::ptr::eq(a.log, first.log));
    // One clock that is ahead explains a log's complaints about several peers, even if the log does
    // not name its writer.
    let is_writer_ahead = named.len() > 1
        && !is_pair
        && all.iter().all(|a| a.reporter.is_none() && std::ptr::eq(a.log, first.log));
    let peers = named.len();
    if is_writer_ahead {
        named.clear();
    }
    let is_over = all.iter().all(|a| is_long_over(a.log, a.last));
    let mut draft = peer_complaints::describe(facts, first, &all, &named);
    let is_one_pair = draft.links.len() <= 1;
    let offsets = facts.clock_offsets();
    let active = match draft.members.as_slice() {
        [at] => offsets.get(at).map_or("active", |us| if *us > 0 { "fast" } else { "slow" }),
        _ if is_writer_ahead => "writer",
        _ => "active",
    };
    draft.value("peers", peers);
    draft.harms(Harm::None).uncertain_if(is_one_pair).recovered_if(is_over).reword(
        match (is_over, is_pair, is_alone) {
            (true, ..) => "over",
            (false, true, _) => "pair",
            (false, false, true) => "alone",
            (false, false, false) => active,
        },
    );
    if is_pair || is_alone {
        draft.value("unclear", 1);
    }
    let differences =
        facts.sightings(MESSAGE).filter_map(|(_, sighting)| sighting.longest.as_ref());
    draft.values.extend(
        differences.map(|(difference, _)| *difference).max().map(|most| ("by", readable(most))),
    );
    Some(draft)
}

/// Formats a difference coarsely: `7 min`, `82 s`, `1.8 s`.
fn readable(difference: Duration) -> String {
    match difference.as_secs() {
        0..5 => format!("{:.1} s", difference.as_secs_f64()),
        5..120 => format!("{} s", difference.as_secs()),
        120..7200 => format!("{} min", difference.as_secs() / 60),
        _ => format!("{} h", difference.as_secs() / 3600),
    }
}
