//! Links that go down and come back repeatedly.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::REASONS;
use crate::{parse::log::When, rules::checks::prelude::*};

/// etcd logs a loss only for an active link, so two losses imply a recovery in between.
pub(super) const MIN_LOSSES: u64 = 2;

/// How often a link went down that had come up again, where the last time is no more than ten
/// minutes before the end of that log.
pub(super) fn flaps(facts: &Facts, unreached: &[Complaint<'_>]) -> Option<u64> {
    let mut most = None;
    for (log, lost) in facts.sightings(msg::PEER_INACTIVE) {
        let is_same = |a: &&Complaint<'_>| std::ptr::eq(a.log, log) && a.peer == lost.peer;
        let times = losses(log, lost);
        let is_over = is_long_over(log, &lost.last) || present::has_link_settled(facts, lost);
        if times >= MIN_LOSSES && unreached.iter().any(|a| is_same(&a)) && !is_over {
            most = most.max(Some(times));
        }
    }
    most
}

/// Blames the network instead of a host if links keep timing out between members other than the
/// named ones.
pub(super) fn widen_to_all_unstable_links(facts: &Facts, draft: &mut FindingBuilder) {
    let lost = facts.lost_links();
    let timed_out = |from: MemberIndex, to: MemberIndex| {
        let is_timeout =
            |reason: &Reason| REASONS.contains(reason) || *reason == Reason::SilentTimeout;
        lost.iter()
            .any(|link| (link.from, link.to) == (from, to) && link.reasons.iter().any(is_timeout))
    };
    let unstable = facts.sightings(msg::PEER_INACTIVE).filter_map(|(log, seen)| {
        let (from, to) = (log.member?, facts.member_of_id(seen.peer.as_ref()?.raw())?);
        let is_unstable = losses(log, seen) >= MIN_LOSSES && !is_long_over(log, &seen.last);
        (is_unstable && timed_out(from, to)).then(|| [from.min(to), from.max(to)])
    });
    let links: BTreeSet<[MemberIndex; 2]> = unstable.collect();
    let members: BTreeSet<MemberIndex> = links.iter().flatten().copied().collect();
    let has_common_member = members.iter().any(|at| links.iter().all(|link| link.contains(at)));
    let are_named = draft.members.len() < members.len()
        && links.iter().all(|link| link.iter().any(|at| draft.members.contains(at)));
    if links.is_empty() || has_common_member || are_named {
        return;
    }
    draft.reword("scattered").value("links", links.len()).value("hosts", members.len());
    draft.for_members(members);
}

/// Adds the elections caused by a flapping link. Each reconnect can depose the leader, which
/// clients notice.
pub(super) fn add_elections(
    facts: &Facts,
    unreached: &[Complaint<'_>],
    draft: &mut FindingBuilder,
) {
    let first = unreached.iter().map(|a| a.first).reduce(|a, b| if b.is_before(a) { b } else { a });
    let elections =
        first.and_then(|first| leader_changes::elections_since(facts, first, &draft.members));
    if let Some((count, without)) = elections.filter(|(count, _)| *count > 1) {
        draft.value("elections", count);
        if without >= SignedDuration::from_secs(1) {
            draft.value("pause", format!("{:.1} s", without.as_secs_f64()));
        }
    }
}

/// For this long after a partition ends, an earlier dial can still fail and briefly drop the link.
/// rafthttp's dialer gives up one second after an election timeout, and its streams after five
/// (`ConnReadTimeout`, 2.1 to 3.7).
const SETTLING_TIME: SignedDuration = SignedDuration::from_secs(5);

/// Counts the losses of a link that had been stable. Without timestamps, every loss counts.
fn losses(log: &MemberLog, lost: &Sighting) -> u64 {
    let ups: Vec<When> = log
        .log
        .sightings_of(msg::PEER_ACTIVE)
        .filter(|s| s.peer == lost.peer)
        .flat_map(|s| s.pace.recent().map(|beat| beat.when))
        .collect();
    let had_just_come = |when: &When| {
        ups.iter()
            .filter_map(|up| when.difference(up))
            .any(|since| !since.is_negative() && since < SETTLING_TIME)
    };
    let is_no_fault = |when: &When| {
        had_just_come(when)
            || is_of_own_stop(log, when)
            || present::is_exit_of_peer(log, lost, when)
    };
    let brief = lost.pace.recent().filter(|beat| is_no_fault(&beat.when)).count();
    // The first loss ended an older link; a connection in the same second is its recovery.
    let is_after = |first: &When| {
        ups.iter().filter_map(|up| first.difference(up)).any(|since| since.is_positive())
    };
    let is_first_brief =
        lost.first.when.as_ref().is_some_and(|first| had_just_come(first) && !is_after(first));
    let brief = brief.saturating_sub(usize::from(is_first_brief));
    // Simultaneous lines count as one loss.
    let logged = lost.pace.occurrences.saturating_sub(u64::try_from(brief).unwrap_or(u64::MAX));
    logged.min(max_losses(log, lost).unwrap_or(u64::MAX))
}

/// Whether a member was shutting down at this time. It then closes all its links itself.
fn is_of_own_stop(log: &MemberLog, when: &When) -> bool {
    let signals = log.log.sightings_of(msg::STOP_SIGNAL);
    let mut ages =
        signals.flat_map(|seen| seen.pace.recent()).filter_map(|it| when.difference(&it.when));
    ages.any(|age| !age.is_negative() && age < SETTLING_TIME)
}

/// Returns how often a link can have been lost: once, and once more for each recovery. From 3.4 on,
/// etcd also reports an inactive peer with every message that it drops. Returns `None` for an
/// excerpt that may omit the recoveries.
fn max_losses(log: &MemberLog, lost: &Sighting) -> Option<u64> {
    let ups = || log.log.sightings_of(msg::PEER_ACTIVE).filter(|s| s.peer == lost.peer);
    let recoveries: u64 = ups()
        .filter(|up| !up.last.is_before(&lost.first))
        .map(|up| up.pace.occurrences.saturating_sub(u64::from(up.first.is_before(&lost.first))))
        .sum();
    let is_drop = |mark: &Mark| mark.quote.excerpt().raw().contains("dropped internal Raft");
    let is_known = ups().next().is_some() || is_drop(&lost.first) || is_drop(&lost.last);
    let times: Vec<When> = ups().flat_map(|up| up.pace.recent().map(|beat| beat.when)).collect();
    let harmless = times.iter().filter(|up| is_recovery_without_new_loss(up, &times, lost)).count();
    // The messages that a leader drops during a peer's reboot must not make a loss of its exit.
    let is_exit = lost.first.when.is_some_and(|when| present::is_exit_of_peer(log, lost, &when));
    let further = recoveries.saturating_sub(harmless as u64);
    is_known.then_some(further.saturating_add(u64::from(!is_exit)))
}

/// Whether a link came back for good at this time, or came back once more before it had settled.
fn is_recovery_without_new_loss(up: &When, ups: &[When], lost: &Sighting) -> bool {
    let time_until = |mark: &Mark| mark.when.and_then(|when| when.difference(up));
    let mut waits = ups.iter().filter_map(|next| next.difference(up));
    let is_repeated = waits.any(|wait| wait.is_positive() && wait < SETTLING_TIME);
    let is_final = time_until(&lost.last).is_some_and(|wait| wait < SETTLING_TIME);
    time_until(&lost.first).is_some_and(|wait| wait.is_negative()) && (is_repeated || is_final)
}
