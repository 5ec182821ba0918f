//! `net.partition`: members run and do not reach each other.

mod brief_cuts;
mod flapping;
mod from_one_host;
mod own_host;
mod silent_cuts;

use std::collections::BTreeSet;

use flapping::{add_elections, flaps, widen_to_all_unstable_links};
use jiff::SignedDuration;
use silent_cuts::cut_silently;

use super::prelude::*;
use crate::facts::{Member, Port, address_of, is_local};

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
    own_host::add_reason(facts, &unreached, &mut draft);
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
