//! Cuts that show only as timeouts of open streams, before any dial has failed.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::MIN_FAULT_DURATION;
use crate::rules::checks::prelude::*;

/// Returns the links that timed out while both sides were running; a paused process logs no errors.
/// Either both ends report the loss and no recovery, or one keeps starting elections without
/// success.
///
/// Open streams detect a partition within seconds, but the prober redials only after 30 s
/// (`statusMonitoringInterval`, `rafthttp/probing_status.go`, 3.1 to 3.7). The prober of 2.3 and
/// 3.0 never gives a reason.
pub(super) fn cut_silently(facts: &Facts) -> Vec<Complaint<'_>> {
    let mut silent = peer_complaints::with_reason(facts, &[Reason::SilentTimeout]);
    // A paused member times out for its peers, and logs timeouts itself as it resumes.
    for time in facts.times_without_leader() {
        let is_paused =
            |party: &Party| matches!(party, Party::Member(at) if time.paused.contains(at));
        silent.retain(|complaint| {
            let has_paused_end = complaint.reporter.iter().chain(&complaint.target).any(is_paused);
            !(has_paused_end && time.includes(complaint.first) && time.includes(complaint.last))
        });
    }
    let pairs: BTreeSet<(Party, Party)> =
        silent.iter().filter_map(|a| Some((a.reporter.clone()?, a.target.clone()?))).collect();
    let callers: BTreeSet<Party> =
        silent.iter().filter(|a| keeps_campaigning(a)).filter_map(|a| a.reporter.clone()).collect();
    let answers =
        |party: &Party| matches!(party, Party::Member(at) if facts.healthy_answer(*at).is_some());
    let lost = facts.lost_links();
    silent.retain(|complaint| {
        let (Some(by), Some(of)) = (&complaint.reporter, &complaint.target) else { return false };
        let runs = answers(of) || pairs.contains(&(of.clone(), by.clone()));
        loses_all_at_once(&lost, by)
            || is_lost_at_both_ends(facts, &lost, by, of)
            || callers.contains(of)
            || callers.contains(by) && runs
    });
    silent
}

/// Whether at least three links of a member time out within a second and none recovers. That many
/// hosts do not fail at once, so its own network is at fault. After a pause, links recover at once.
fn loses_all_at_once(lost: &[LostLink], by: &Party) -> bool {
    const MANY: usize = 3;
    const AT_ONCE: SignedDuration = SignedDuration::from_secs(1);
    let Party::Member(by) = by else { return false };
    let own = || lost.iter().filter(|link| link.from == *by);
    let silent: Vec<&LostLink> =
        own().filter(|link| link.reasons.contains(&Reason::SilentTimeout)).collect();
    let is_near = |a: &LostLink, b: &LostLink| {
        a.first.since(&b.first).is_some_and(|between| between.abs() <= AT_ONCE)
    };
    silent.len() >= MANY
        && own().all(|link| link.up_again.is_none())
        && silent.iter().zip(silent.iter().skip(1)).all(|(a, b)| is_near(a, b))
}

fn is_lost_at_both_ends(facts: &Facts, lost: &[LostLink], by: &Party, of: &Party) -> bool {
    let (Party::Member(by), Party::Member(of)) = (by, of) else { return false };
    let is_silent = |from: MemberIndex, to: MemberIndex| {
        let is_it =
            |link: &&LostLink| (link.from, link.to) == (from, to) && link.up_again.is_none();
        lost.iter().find(is_it).is_some_and(|link| {
            link.reasons.contains(&Reason::SilentTimeout)
                && !link.reasons.contains(&Reason::Refused)
        })
    };
    // A follower without a leader has nothing to send, and may log nothing about its links.
    let calls = |at: MemberIndex| {
        facts
            .logs
            .iter()
            .any(|log| log.member == Some(at) && peer_complaints::ends_in_failed_election(log))
    };
    is_silent(*by, *of) && (is_silent(*of, *by) || calls(*of))
}

/// Elections started per elected leader that indicate an isolated member. A ten-second partition
/// causes about eight, and a brief pause of one of three members one or two (recordings of 2.3.8
/// and 3.0.17).
const MIN_ELECTIONS_PER_LEADER: u64 = 4;

/// Whether the complaining member keeps starting elections without success, either continuously
/// since the timeout or repeatedly while the link flaps.
fn keeps_campaigning(complaint: &Complaint<'_>) -> bool {
    let log = complaint.log;
    let sightings_of = |id: MessageId| log.log.sightings_of(id);
    let count = |id| sightings_of(id).map(|sighting| sighting.count).sum::<u64>();
    let mut calls = sightings_of(msg::RAFT_ELECTION_STARTED)
        .flat_map(|sighting| [&sighting.first, &sighting.last]);
    let lasts = calls.any(|called| {
        called.since(complaint.first).is_some_and(|since| since >= MIN_FAULT_DURATION)
    });
    let is_alone = count(msg::RAFT_ELECTION_STARTED)
        >= MIN_ELECTIONS_PER_LEADER * count(msg::RAFT_LEADER_ELECTED).max(1);
    lasts && (is_alone || peer_complaints::ends_in_failed_election(log))
}
