//! `net.partition`: members run and do not reach each other.

mod brief_cuts;
mod from_one_host;

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::prelude::*;
use crate::{
    facts::{Member, Port, address_of, is_local},
    parse::log::When,
};

/// Minimum number of dial timeouts; fewer can be a lost packet. "No route" comes from the network
/// itself, so one is enough.
const MIN_TIMEOUTS: u64 = 3;

/// Errors that mean the host or the route is gone. The kernel still accepts connections for a hung,
/// paused or starved process, and refuses them for a stopped one.
const REASONS: &[Reason] = &[Reason::DialTimeout, Reason::NoRoute];

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let is_active = |result: &RuleResult| match result {
        RuleResult::Fail(drafts) => drafts.iter().any(|draft| !draft.is_over()),
        _ => false,
    };
    let of_all = by_complaints(facts, &|_| true);
    if is_active(&of_all) {
        return of_all;
    }
    // The lines of a healed partition must not hide a new one, which has fewer lines so far.
    let of_present = by_complaints(facts, &|complaint| !complaint.has_ended(facts));
    if is_active(&of_present) {
        return of_present;
    }
    let unlogged = from_one_host::by_refusing_peer_port(facts)
        .or_else(|| facts.expected().find_map(|at| from_one_host::by_unanswered_streams(facts, at)))
        .or_else(|| facts.expected().find_map(|at| brief_cuts::by_metrics(facts, at)));
    unlogged.map_or(of_all, |draft| RuleResult::Fail(vec![draft]))
}

/// Decides from the complaints that `counts` selects, or without any from the members' answers.
fn by_complaints(facts: &Facts, counts: &dyn Fn(&Complaint<'_>) -> bool) -> RuleResult {
    let mut unreached = peer_complaints::with_reason(facts, REASONS);
    unreached.retain(counts);
    unreached.retain(|complaint| {
        !is_from_stopped_member(facts, complaint) && complaint.old_address(facts).is_none()
    });
    let (refused, lost) =
        (peer_complaints::with_reason(facts, &[Reason::Refused]), facts.lost_links());
    unreached
        .retain(|complaint| !refused.iter().any(|later| is_reached_since(complaint, later, &lost)));
    let mut slow = round_trips::pinged(facts);
    // Slow round trips between members that are healthy now mean a slow link, not a partition.
    let is_healthy = |at: MemberIndex| facts.healthy_answer(at).is_some();
    slow.extend(
        round_trips::probed(facts)
            .slow
            .into_iter()
            .filter(|way| way.by.is_some_and(is_healthy) && is_healthy(way.to)),
    );
    if !unreached.is_empty()
        && unreached.iter().all(|complaint| round_trips::is_of_slow_link(&slow, complaint))
    {
        return RuleResult::Pass;
    }
    let is_silent = unreached.is_empty();
    // Streams also time out behind a packet that is too large.
    if is_silent && !large_packets::losing_links(facts).is_empty() {
        return RuleResult::Pass;
    }
    if is_silent {
        unreached = cut_silently(facts);
        unreached.retain(counts);
    }
    let Some(first) = unreached.first() else {
        let mut drafts = by_client_timeouts(facts);
        add_for_remaining_members(facts, &mut drafts, from_one_host::by_client_port);
        if facts.probes.iter().any(|probe| probe.port == Port::Peer) {
            add_for_remaining_members(facts, &mut drafts, from_one_host::by_leaderless_member);
        }
        return RuleResult::from_logs(facts, drafts);
    };
    let is_rejected = !peer_complaints::with_reason(facts, &[Reason::NoRoute]).is_empty();
    let is_many = unreached.iter().map(|a| a.count).sum::<u64>() >= MIN_TIMEOUTS;
    let is_few = !(is_silent
        || is_many
        || is_rejected
        || lasts(&unreached)
        || unreached.iter().any(|a| timed_out_for_client(facts, a)));
    // Two unreachable peers also rule out a lost packet.
    let others: BTreeSet<&Party> = unreached.iter().filter_map(|a| a.target.as_ref()).collect();
    let is_decisive =
        |a: &Complaint<'_>| peer_complaints::ends_in_failed_election(a.log) || gave_up(a);
    if is_few && others.len() < 2 && !unreached.iter().any(is_decisive) {
        return RuleResult::Pass;
    }
    let named = cut_off(facts, &unreached);
    // A member that is stopped or never started has no process to reach.
    let has_begun = |member: &Member| member.started.as_ref().is_none_or(|started| started.value);
    let is_stopped = |at: MemberIndex| {
        facts.member(at).is_some_and(|member| member.not_running.is_some() || !has_begun(member))
    };
    if !named.is_empty()
        && named.iter().all(|party| matches!(party, Party::Member(at) if is_stopped(*at)))
    {
        return RuleResult::Pass;
    }
    let flaps = flaps(facts, &unreached).or_else(|| brief_cuts::logged(facts, &unreached, &named));
    let cures = peer_complaints::recoveries(facts, &unreached, &named)
        .or_else(|| unreached.iter().map(|it| from_one_host::later_answer(facts, it)).collect())
        .filter(|_| flaps.is_none());
    let mut draft = peer_complaints::draft(facts, first, &unreached, &named, cures);
    draft.uncertain_if(is_few || !named.iter().any(|party| is_running(facts, party)));
    let is_own = |a: &Complaint<'_>| matches!((&a.reporter, &*draft.members), (Some(Party::Member(by)), [at]) if by == at && is_healthy(*at));
    if unreached.iter().all(is_own) {
        draft.reword_active("outgoing");
    }
    if let Some(ends) = only_cut_link(facts, &unreached) {
        draft.reword_active("one-link").value("ends", list(&ends.map(|at| facts.key(at))));
    }
    if let Some(times) = flaps {
        draft.reword("flapping").harms(Harm::Slow).value("times", times);
        add_elections(facts, &unreached, &mut draft);
        widen_to_all_unstable_links(facts, &mut draft);
    }
    if peer_complaints::with_reason(facts, &[Reason::DialTimeout]).is_empty() && is_rejected {
        draft.value("reason", "no route to host");
    }
    add_address_to_test(facts, &unreached, &named, &mut draft);
    from_one_host::add_requests(facts, &mut draft);
    RuleResult::Fail(vec![draft])
}

/// Returns the two members that fail to reach each other, if all others are healthy and have logs
/// without a lost link.
fn only_cut_link(facts: &Facts, unreached: &[Complaint<'_>]) -> Option<[MemberIndex; 2]> {
    let mut directions: BTreeSet<(MemberIndex, MemberIndex)> = BTreeSet::new();
    for complaint in unreached {
        let (Some(Party::Member(by)), Some(Party::Member(of))) =
            (&complaint.reporter, &complaint.target)
        else {
            return None;
        };
        directions.insert((*by, *of));
    }
    let (one, other) = directions.first().copied()?;
    let ends = [one, other];
    let is_mutual = directions.len() == 2 && directions.contains(&(other, one));
    let rest: Vec<MemberIndex> = facts.expected().filter(|at| !ends.contains(at)).collect();
    let lost = facts.lost_links();
    let is_connected = |at: &MemberIndex| {
        facts.healthy_answer(*at).is_some()
            && facts.logs.iter().any(|log| log.member == Some(*at) && log.log.understood > 0)
            && lost.iter().all(|link| link.up_again.is_some() || link.from != *at && link.to != *at)
    };
    (is_mutual && !rest.is_empty() && rest.iter().all(is_connected)).then_some(ends)
}

/// Adds the address that the steps test. If only the isolated host's own address is known, the test
/// has to run on another member.
fn add_address_to_test(
    facts: &Facts,
    unreached: &[Complaint<'_>],
    named: &BTreeSet<Party>,
    draft: &mut FindingBuilder,
) {
    let dialed = |of_named: bool| {
        let is_named = |a: &Complaint<'_>| a.target.as_ref().is_none_or(|of| named.contains(of));
        let mut complaints = unreached.iter().filter(|a| is_named(a) == of_named);
        complaints.find_map(|a| clients::dialed_host(a.last.quote.excerpt().raw()))
    };
    let dialed_port = unreached.iter().find_map(|a| {
        let (_, behind) = a.last.quote.excerpt().raw().split_once("dial tcp ")?;
        behind.split_once(": ")?.0.rsplit_once(':')?.1.parse::<u16>().ok()
    });
    // A log without a member list shows the peer port only in its errors.
    if facts.members.iter().all(|member| member.peers.is_empty()) {
        draft.values.extend(dialed_port.map(|port| ("peer-port", port.to_string())));
    }
    let others = facts.expected().filter(|at| !draft.members.contains(at));
    let has_other_address = others
        .filter_map(|at| facts.member(at))
        .flat_map(|member| member.peers.iter().chain(&member.endpoints))
        .any(|url| !is_local(address_of(url.raw())));
    if let Some(other) = dialed(false) {
        draft.value("peer", other);
    } else if let Some(own) = dialed(true).filter(|_| !has_other_address) {
        draft.value("peer", own).value("unreached", own);
    }
}

/// Blames the network instead of a host if links keep timing out between members other than the
/// named ones.
fn widen_to_all_unstable_links(facts: &Facts, draft: &mut FindingBuilder) {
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
fn add_elections(facts: &Facts, unreached: &[Complaint<'_>], draft: &mut FindingBuilder) {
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

/// Whether the complaining member has stopped, so that its errors are outdated. A joining member
/// that exited because of the error still counts.
fn is_from_stopped_member(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let is_gone =
        |at: MemberIndex| facts.member(at).is_some_and(|member| member.not_running.is_some());
    complaint.log.member.is_some_and(is_gone) && !gave_up(complaint)
}

/// Whether the same peer later refused a connection and the link stayed down. Packets arrive again,
/// but no process listens.
fn is_reached_since(complaint: &Complaint<'_>, refused: &Complaint<'_>, lost: &[LostLink]) -> bool {
    let (Some(Party::Member(by)), Some(Party::Member(of))) =
        (&complaint.reporter, &complaint.target)
    else {
        return false;
    };
    (&complaint.reporter, &complaint.target) == (&refused.reporter, &refused.target)
        && complaint.last.is_before(refused.last)
        && lost.iter().any(|link| (link.from, link.to) == (*by, *of) && link.up_again.is_none())
}

/// Reports members that respond locally but time out for remote clients that can reach other
/// members. Something in between drops client traffic.
fn by_client_timeouts(facts: &Facts) -> Vec<FindingBuilder> {
    let is_healthy = |answer: &HealthAnswer| answer.health == Health::Healthy;
    let reaches_others = |by: MemberIndex| {
        facts.health.iter().any(|a| a.asked_by == Some(by) && a.member != by && is_healthy(a))
    };
    let draft = |at: MemberIndex| {
        let by_own = || facts.answers_of(at).filter(move |a| a.asked_by == Some(at));
        let own = by_own().find(|a| is_healthy(a))?;
        // If local requests time out too, the member is busy or pausing, and the network is not the
        // cause.
        if by_own().any(|a| !is_healthy(a) && !a.is_refused() && !a.is_answer()) {
            return None;
        }
        let from_elsewhere = || facts.answers_of(at).filter(move |a| a.asked_by != Some(at));
        let is_missed = |a: &&HealthAnswer| {
            !is_healthy(a)
                && !a.is_refused()
                && !a.is_answer()
                && a.asked_by.is_some_and(reaches_others)
        };
        let mut missed = from_elsewhere().filter(is_missed);
        let first = missed.next().filter(|_| !from_elsewhere().any(is_healthy))?;
        let answers = [first].into_iter().chain(missed.take(4)).chain([own]);
        let mut draft = FindingBuilder::from_lines(
            "clients",
            answers.map(|answer| member_evidence(facts, at, &answer.quote)),
        )?;
        draft.for_members([at]).harms(Harm::Slow).at_most(Severity::Warning);
        let port = facts
            .member(at)?
            .endpoints
            .first()
            .and_then(|url| address_of(url.raw()).rsplit_once(':'));
        draft.value("port", port.map_or("2379", |(_, port)| port));
        Some(draft)
    };
    facts.expected().filter_map(draft).collect()
}

/// Returns the links that timed out while both sides were running; a paused process logs no errors.
/// Either both ends report the loss and no recovery, or one keeps starting elections without
/// success.
///
/// Open streams detect a partition within seconds, but the prober redials only after 30 s
/// (`statusMonitoringInterval`, `rafthttp/probing_status.go`, 3.1 to 3.7). The prober of 2.3 and
/// 3.0 never gives a reason.
fn cut_silently(facts: &Facts) -> Vec<Complaint<'_>> {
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

/// Minimum time between two failed connections of a lasting fault. The prober retries after five
/// seconds (`rafthttp/probing_status.go`, 2.1 to 3.7).
const MIN_FAULT_DURATION: SignedDuration = SignedDuration::from_secs(4);

/// Whether connections were not answered for longer than a moment.
fn lasts(unreached: &[Complaint<'_>]) -> bool {
    let marks = || unreached.iter().flat_map(|a| [a.first, a.last]);
    marks().any(|first| {
        marks().any(|last| last.since(first).is_some_and(|between| between >= MIN_FAULT_DURATION))
    })
}

/// Whether a joining member exited because of the error. It queries each peer only once
/// (`GetClusterFromRemotePeers`, 2.1 to 3.7).
fn gave_up(complaint: &Complaint<'_>) -> bool {
    complaint.message.id == msg::CLUSTER_RESPONSE_FAILED
        && complaint.log.log.has_message(msg::START_NO_CLUSTER)
}

/// Whether the unreachable member also timed out for a client.
fn timed_out_for_client(facts: &Facts, complaint: &Complaint<'_>) -> bool {
    let Some(Party::Member(at)) = &complaint.target else { return false };
    facts.healthy_answer(*at).is_none()
        && facts.answers_of(*at).any(|answer| !answer.is_refused() && !answer.is_answer())
}

/// Whether a member's links to all of its several peers have timed out, and none is back.
fn hears_no_peer(facts: &Facts, at: MemberIndex) -> bool {
    let is_timeout = |reason: &Reason| REASONS.contains(reason) || *reason == Reason::SilentTimeout;
    let mut lost = facts.lost_links();
    lost.retain(|link| {
        link.from == at && link.up_again.is_none() && link.reasons.iter().any(is_timeout)
    });
    let mut peers = facts.expected().filter(|peer| *peer != at);
    facts.expected().count() > 2
        && !facts.serves(at)
        && peers.all(|peer| lost.iter().any(|link| link.to == peer))
}

/// Returns the isolated members or, if they are unknown, the unreachable ones.
fn cut_off(facts: &Facts, unreached: &[Complaint<'_>]) -> BTreeSet<Party> {
    // The prober dials each peer at its own times, so a young fault has errors about only some.
    let reporters: BTreeSet<MemberIndex> = unreached.iter().filter_map(|a| a.log.member).collect();
    if let Some(at) =
        reporters.first().filter(|at| reporters.len() == 1 && hears_no_peer(facts, **at))
    {
        return BTreeSet::from([Party::Member(*at)]);
    }
    let outlier_parties = peer_complaints::outliers(unreached);
    // A member that reaches no peer is isolated or the last survivor. If others are healthy, it is
    // isolated.
    let silent = |at: MemberIndex| facts.healthy_answer(at).is_none();
    let healthy = facts.expected().filter(|at| !silent(*at)).count();
    let asked: BTreeSet<Party> = outlier_parties
        .iter()
        .filter(|party| matches!(party, Party::Member(at) if silent(*at)))
        .cloned()
        .collect();
    if healthy > 0 && !asked.is_empty() { asked } else { outlier_parties }
}

/// Whether the member is running, according to its host or its log.
fn is_running(facts: &Facts, party: &Party) -> bool {
    let Party::Member(at) = party else { return false };
    let has_log = facts.logs.iter().any(|log| log.member == Some(*at) && log.log.understood > 0);
    has_log || facts.member(*at).is_some_and(|m| m.runs.is_some())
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
        .map(|up| up.count.saturating_sub(u64::from(up.first.is_before(&lost.first))))
        .sum();
    let is_drop = |mark: &Mark| mark.quote.excerpt().raw().contains("dropped internal Raft");
    let is_known = ups().next().is_some() || is_drop(&lost.first) || is_drop(&lost.last);
    let times: Vec<When> = ups().flat_map(|up| up.pace.recent().map(|beat| beat.when)).collect();
    let harmless = times.iter().filter(|up| is_recovery_without_new_loss(up, &times, lost)).count();
    is_known.then_some(recoveries.saturating_sub(harmless as u64).saturating_add(1))
}

/// Whether a link came back for good at this time, or came back once more before it had settled.
fn is_recovery_without_new_loss(up: &When, ups: &[When], lost: &Sighting) -> bool {
    let time_until = |mark: &Mark| mark.when.and_then(|when| when.difference(up));
    let mut waits = ups.iter().filter_map(|next| next.difference(up));
    let is_repeated = waits.any(|wait| wait.is_positive() && wait < SETTLING_TIME);
    let is_final = time_until(&lost.last).is_some_and(|wait| wait < SETTLING_TIME);
    time_until(&lost.first).is_some_and(|wait| wait.is_negative()) && (is_repeated || is_final)
}

/// etcd logs a loss only for an active link, so two losses imply a recovery in between.
const MIN_LOSSES: u64 = 2;

/// How often a link went down that had come up again, where the last time is no more than ten
/// minutes before the end of that log.
fn flaps(facts: &Facts, unreached: &[Complaint<'_>]) -> Option<u64> {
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
