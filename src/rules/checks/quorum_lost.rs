//! `quorum.lost`: a majority of members is unavailable, so there is no leader and writes fail.

mod logs;
mod past;

use std::collections::BTreeSet;

use logs::{MIN_ELECTIONS, by_log_alone, failed_elections, finds_no_leader};
use past::{crashed_together, leaderless_earlier, past_outage, stopped_together};

use super::prelude::*;
use crate::{
    facts::{Failure, Probe, Reach},
    state::impact::may_serve_without_asker,
};

/// Whether a member's connections were closed, as the kernel does when a process exits. A partition
/// causes timeouts instead, and a failed lookup says nothing about the member.
fn has_hung_up(lost: &[LostLink], at: MemberIndex) -> bool {
    const CUT: [Reason; 4] =
        [Reason::SilentTimeout, Reason::DialTimeout, Reason::NoRoute, Reason::NameUnresolved];
    lost.iter().any(|link| {
        link.to == at
            && link.up_again.is_none()
            && !CUT.iter().any(|reason| link.reasons.contains(reason))
    })
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    if let Some(draft) = by_lost_data(facts) {
        return RuleResult::Fail(vec![draft]);
    }
    let ruling = match at_the_end(facts) {
        open @ RuleResult::Unknown(_) => {
            by_lost_leader(facts).map_or(open, |draft| RuleResult::Fail(vec![draft]))
        }
        ruling => ruling,
    };
    match ruling {
        // Report past outages only if there is no current finding or open question.
        ruling @ (RuleResult::Pass | RuleResult::Unknown(None)) => {
            let mut past: Vec<FindingBuilder> =
                facts.times_without_leader().iter().map(|time| past_outage(facts, time)).collect();
            if past.is_empty() {
                let together = crashed_together(facts).or_else(|| stopped_together(facts));
                past.extend(together.or_else(|| leaderless_earlier(facts)));
            }
            if past.is_empty() { ruling } else { RuleResult::Fail(past) }
        }
        ruling => ruling,
    }
}

/// So many members have lost their data that the quorum cannot come back by itself.
fn by_lost_data(facts: &Facts) -> Option<FindingBuilder> {
    let (gone, voters) = emptied::without_quorum(facts)?;
    let mut draft = FindingBuilder::from_lines(
        "emptied",
        gone.iter().map(|emptied| line_of(facts, emptied.log, emptied.line)),
    )?;
    let missing: Vec<MemberIndex> = gone.iter().map(|emptied| emptied.member).collect();
    let leaderless = leaderless(facts);
    draft.confirmed_if(!leaderless.is_empty()).show(leaderless).harms(Harm::All).value("wiped", "");
    draft
        .value("voters", voters)
        .value("missing", missing.len())
        .number("voters", voters)
        .number("missing", missing.len());
    let left: Vec<Untrusted> =
        facts.expected().filter(|at| !missing.contains(at)).map(|at| facts.key(at)).collect();
    draft.values.extend((!left.is_empty()).then(|| ("left", list(&left))));
    draft.time_range(leader_lost(facts, &missing).and_then(moment), None).for_members(missing);
    Some(draft)
}

/// Reports members that had a leader in an earlier answer and have none in the last, while nothing
/// is known of the others since.
fn by_lost_leader(facts: &Facts) -> Option<FindingBuilder> {
    let earlier = &facts.earlier;
    let (speaker, before) =
        earlier.with_leader.first().filter(|_| earlier.is_good_news_outdated)?;
    let speakers: BTreeSet<MemberIndex> = facts.leaderless().filter_map(|(at, _)| at).collect();
    let keys = |members: &mut dyn Iterator<Item = MemberIndex>| -> Vec<Untrusted> {
        members.map(|at| facts.key(at)).collect()
    };
    let unseen = keys(&mut facts.expected().filter(|at| !speakers.contains(at)));
    let is_majority = facts.voters().is_some_and(|voters| speakers.len() >= quorum(voters));
    let mut draft = FindingBuilder::from_lines("leader-lost", leaderless(facts))?;
    draft
        .show([member_evidence(facts, *speaker, before).note("an earlier answer")])
        .harms(Harm::All)
        .uncertain_if(!is_majority)
        .value("leaderless", list(&keys(&mut speakers.iter().copied())));
    draft.values.extend((!unseen.is_empty()).then(|| ("unseen", list(&unseen))));
    draft.seen_by = speakers.into_iter().collect();
    Some(draft)
}

/// Decides whether quorum is lost at the end of the evidence.
fn at_the_end(facts: &Facts) -> RuleResult {
    let Some(voters) = facts.voters() else { return by_log_alone(facts) };
    let answered: Vec<MemberIndex> =
        facts.expected().filter(|at| facts.answers_of(*at).next().is_some()).collect();
    if facts.expected().any(|at| facts.healthy_answer(at).is_some()) {
        // A linearizable read, or v2's health, needs a leader that reaches a majority.
        return RuleResult::Pass;
    }
    let leaderless = leaderless(facts);
    let lost = facts.lost_links();
    let missing = without_waiting(facts, missing(facts, &leaderless, &lost), voters);
    let too_many = is_quorum_lost(voters, missing.len());
    let mut unavailable = unavailable(facts);
    let unstarted = facts
        .expected()
        .any(|at| facts.member(at).is_some_and(|m| m.started.as_ref().is_some_and(|s| !s.value)));
    if unstarted {
        unavailable.extend(undecided_requests(facts));
        unavailable.extend(timed_out_removals(facts));
    }
    let is_silent = answered.is_empty() && leaderless.is_empty();
    let in_vain: Vec<Evidence> = if unstarted {
        failed_elections(facts, MIN_ELECTIONS).map(|vain| vain.line).collect()
    } else {
        Vec::new()
    };
    if is_silent && (unavailable.is_empty() && in_vain.is_empty() || !unstarted) {
        return by_log_alone(facts);
    }
    if too_many && !unstarted && is_seen_from_one_host(facts, &missing, &lost) {
        let vain = failed_elections(facts, MIN_ELECTIONS).next();
        return RuleResult::Unknown(
            vain.map(|vain| finds_no_leader(facts, &vain))
                .or_else(|| leaderless_alone(facts, &leaderless)),
        );
    }
    // Timeouts alone can be the client's fault: a missing certificate or a broken link makes
    // etcdctl time out.
    let is_shown = !leaderless.is_empty()
        || !unavailable.is_empty()
        || !in_vain.is_empty()
        || missing.iter().any(|at| is_confirmed_down(facts, *at));
    if too_many && !is_shown {
        // A member returns its status with or without a quorum.
        let answered =
            facts.expected().filter(|at| facts.statuses.iter().any(|(of, _)| of == at)).count();
        let variant = if answered > 0 { "few" } else { "silent" };
        let values =
            Values::from([("answered", answered.to_string()), ("voters", voters.to_string())]);
        return RuleResult::open(
            variant,
            values,
            vec!["etcdctl endpoint status from a member's host"],
        );
    }
    // A leaderless member that reaches no peer is isolated or the last survivor. Only another
    // member can show which.
    let speakers: BTreeSet<&Untrusted> =
        leaderless.iter().filter_map(|evidence| evidence.member.as_ref()).collect();
    let is_known_down = |at: &MemberIndex| {
        is_confirmed_down(facts, *at)
            || refuses_peers(facts, *at).is_some()
            || has_hung_up(&lost, *at)
    };
    if too_many
        && speakers.len() == 1
        && unavailable.is_empty()
        && in_vain.is_empty()
        && !missing.iter().any(is_known_down)
    {
        return RuleResult::Unknown(leaderless_alone(facts, &leaderless));
    }
    if may_serve_without_asker(facts) {
        return RuleResult::Unknown(leaderless_alone(facts, &leaderless));
    }
    let of_missing = missing
        .iter()
        .filter_map(|at| evidence_of_absence(facts, *at).or_else(|| refuses_peers(facts, *at)));
    let open = leaderless_alone(facts, &leaderless);
    let shown = leaderless.into_iter().chain(in_vain).chain(of_missing).chain(unavailable);
    let Some(mut draft) = FindingBuilder::from_lines("active", shown.filter(|_| too_many).take(11))
    else {
        return RuleResult::Unknown(open);
    };
    // If several members' names resolve to the querying host, the responses describe only that
    // host.
    let led_back = missing
        .iter()
        .filter(|at| facts.answers_of(**at).any(|answer| answer.refused_loopback_port().is_some()))
        .count();
    // Members that share a host have ports of their own there.
    let ports: BTreeSet<&str> = missing
        .iter()
        .flat_map(|at| facts.answers_of(*at))
        .filter_map(HealthAnswer::refused_loopback_port)
        .collect();
    let is_misled = led_back > 1 && led_back == missing.len() && ports.len() == 1;
    // Evidence from the missing members' hosts is conclusive; one member's view could be its own
    // isolation.
    let is_sure =
        !is_misled && !missing.is_empty() && missing.iter().all(|at| is_confirmed_down(facts, *at));
    draft
        .harms(if is_misled { Harm::Untold } else { Harm::All })
        .confirmed_if(is_sure)
        .uncertain_if(is_misled);
    if facts
        .expected()
        .all(|at| facts.member(at).is_some_and(|m| m.started.as_ref().is_some_and(|s| !s.value)))
    {
        // The list came from a running member that it does not include.
        draft.reword("added");
    } else {
        if is_misled {
            draft.reword("misled").value("misled", "");
        } else if voters == 1 && missing.len() == 1 {
            draft.reword("sole");
        } else if added_members::are_all_awaited(facts, &missing) {
            draft.reword("unjoined");
        } else if missing.iter().any(|at| is_only_unreached(facts, *at)) {
            draft.reword("unreached");
        }
        draft
            .value("voters", voters)
            .value("missing", missing.len())
            .value("quorum", quorum(voters));
        draft.number("voters", voters).number("missing", missing.len());
    }
    draft.time_range(leader_lost(facts, &missing).and_then(moment), None);
    if let Some(furthest) = facts.furthest(&facts.expected().collect::<Vec<_>>()) {
        draft.value("best", facts.key(furthest.member).escaped());
        draft.show([
            member_evidence(facts, furthest.member, &furthest.quote).note("its last log entry")
        ]);
    }
    if missing.iter().all(|at| facts.only_reached(*at, Reach::Hung).is_some()) {
        draft.reword("hung").value("hung", "").confirmed_if(false);
    }
    draft.for_members(missing);
    restart_order::order_by_recovery_time(facts, &mut draft);
    RuleResult::Fail(vec![draft])
}

/// Returns the members that are missing from the quorum. If a member has no leader, that includes
/// those that refuse or closed peer connections. If any is certainly down, the leaderless member is
/// not isolated, so every peer it has lost counts too.
fn missing(facts: &Facts, leaderless: &[Evidence], lost: &[LostLink]) -> Vec<MemberIndex> {
    let is_over = |at: MemberIndex| {
        !leaderless.is_empty()
            && (refuses_peers(facts, at).is_some() || has_hung_up(lost, at) && !runs(facts, at))
    };
    let gone: Vec<MemberIndex> =
        facts.expected().filter(|at| is_missing(facts, *at) || is_over(*at)).collect();
    let speaks = |at: MemberIndex| {
        leaderless.iter().any(|evidence| evidence.member.as_ref() == Some(&facts.key(at)))
    };
    let is_surely_gone =
        |at: &MemberIndex| is_confirmed_down(facts, *at) || refuses_peers(facts, *at).is_some();
    if !gone.iter().any(is_surely_gone) {
        return gone;
    }
    let is_unheard = |at: MemberIndex| {
        lost.iter().any(|link| link.to == at && link.up_again.is_none() && speaks(link.from))
    };
    facts.expected().filter(|at| gone.contains(at) || !speaks(*at) && is_unheard(*at)).collect()
}

/// Drops members that report themselves unhealthy, if the rest explain the lost quorum. Such
/// members are running and waiting for the others.
fn without_waiting(facts: &Facts, missing: Vec<MemberIndex>, voters: usize) -> Vec<MemberIndex> {
    let says_so = |answer: &HealthAnswer| {
        answer.error.as_ref().is_some_and(|e| e.raw().contains("got unhealthy result"))
    };
    let gone: Vec<MemberIndex> =
        missing.iter().copied().filter(|at| !facts.answers_of(*at).any(says_so)).collect();
    if is_quorum_lost(voters, gone.len()) { gone } else { missing }
}

/// Returns the line where the remaining members lost their leader for good.
fn leader_lost<'f>(facts: &'f Facts, gone: &[MemberIndex]) -> Option<&'f Mark> {
    let is_found =
        |s: &Sighting| matches!(s.message.id, msg::RAFT_LEADER_ELECTED | msg::RAFT_BECAME_LEADER);
    let is_open = |log: &MemberLog, lost: &Mark| {
        !log.log.sightings().filter(|s| is_found(s)).any(|s| lost.is_before(&s.last))
    };
    let left = facts
        .sightings(msg::RAFT_LEADER_LOST)
        .filter(|(log, _)| log.member.is_some_and(|at| !gone.contains(&at)));
    left.filter(|(log, s)| is_open(log, &s.last))
        .map(|(_, s)| &s.last)
        .reduce(|a, b| if b.is_before(a) { b } else { a })
}

/// Whether the member's host shows it running and not suspended.
fn runs(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).is_some_and(|member| member.runs.is_some() && facts.halted(at).is_none())
}

/// Whether all evidence comes from one member's host, and the others did not respond. Either they
/// are down or this host is isolated; only another host can show which.
fn is_seen_from_one_host(facts: &Facts, missing: &[MemberIndex], lost: &[LostLink]) -> bool {
    let askers: BTreeSet<Option<MemberIndex>> = facts
        .health
        .iter()
        .map(|answer| answer.asked_by)
        .chain(facts.errors.iter().map(|error| error.host))
        .collect();
    let Some(Some(asker)) = askers.first().filter(|_| askers.len() == 1) else { return false };
    let is_known_down = |at: &MemberIndex| {
        is_confirmed_down(facts, *at)
            || refuses_peers(facts, *at).is_some()
            || has_hung_up(lost, *at)
    };
    let has_other_logs =
        facts.logs.iter().any(|log| log.log.understood > 0 && log.member != Some(*asker));
    let is_another = missing.iter().any(|at| at != asker);
    !has_other_logs && is_another && !missing.iter().any(is_known_down)
}

/// Returns an open question if a member has no leader and the state of the others is unknown.
fn leaderless_alone(facts: &Facts, leaderless: &[Evidence]) -> Option<OpenQuestion> {
    let keys: BTreeSet<&Untrusted> =
        leaderless.iter().filter_map(|evidence| evidence.member.as_ref()).collect();
    // If a majority has no leader, the state of the others no longer matters.
    let is_majority = facts.voters().is_some_and(|voters| keys.len() >= quorum(voters));
    let is_settled = facts.is_served() || leaderless.is_empty() || is_majority;
    let members = (0..facts.members.len()).filter(|at| keys.contains(&facts.key(*at)));
    let open = || {
        OpenQuestion::new(
            "leaderless",
            Values::new(),
            vec!["etcdctl endpoint status of all members"],
        )
    };
    (!is_settled).then(|| open().for_members(facts, members))
}

/// Returns the evidence of members that report having no leader.
fn leaderless(facts: &Facts) -> Vec<Evidence> {
    facts.leaderless().map(|(at, quote)| member_evidence(facts, at, quote)).collect()
}

/// Whether a query to the member failed on a certificate. etcd is then running, and the fault is in
/// the TLS setup.
fn speaks_tls(facts: &Facts, at: MemberIndex) -> bool {
    const OF_TLS: &[Reason] = &[
        Reason::CertEcho,
        Reason::CertEchoOutsideTime,
        Reason::CertExpired,
        Reason::CertNotYetValid,
        Reason::CertOutsideTime,
        Reason::CertAuthority,
        Reason::CertRefused,
        Reason::CertUnfit,
    ];
    let failures = facts.answered_failures();
    failures.iter().any(|failure| {
        failure.asked == Some(at) && failure.reason.is_some_and(|reason| OF_TLS.contains(&reason))
    })
}

/// Whether the member is unhealthy or stopped, with no sign that it is running.
fn is_missing(facts: &Facts, at: MemberIndex) -> bool {
    let asked = facts.answers_of(at).any(|answer| answer.health != Health::Healthy);
    let runs = runs(facts, at)
        || facts.answers_of(at).any(|answer| answer.is_answer())
        || speaks_tls(facts, at);
    let still = facts.member(at).is_some_and(|m| {
        m.not_running.is_some()
            || facts.halted(at).is_some()
            || m.started.as_ref().is_some_and(|s| !s.value)
    });
    !runs && (asked || still || failed_at_its_host(facts, at).is_some())
}

/// Returns a peer's refused connection to the member, if the member responded to no client either.
fn refuses_peers(facts: &Facts, at: MemberIndex) -> Option<Evidence> {
    peer_complaints::refused(facts, at)
        .filter(|_| !facts.answers_of(at).any(|answer| answer.is_answer()))
}

/// Whether the member is certainly down: its host shows that, it refuses connections, or its log
/// ends with an exit.
fn is_confirmed_down(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).is_some_and(|m| {
        m.not_running.is_some()
            || facts.halted(at).is_some()
            || m.runs.is_none() && final_exit(facts, at).is_some()
    }) || facts.answers_of(at).any(|answer| answer.is_refused())
        || failed_at_its_host(facts, at).is_some()
}

/// Whether a collection's requests failed on the way to the member or in the handshake, so that it
/// may be running.
fn is_only_unreached(facts: &Facts, at: MemberIndex) -> bool {
    !is_confirmed_down(facts, at) && facts.probes_of(at).any(|probe| probe.reach != Reach::Refused)
}

/// Returns a request that reached the member's host and found no working etcd, so that the network
/// is not at fault.
fn failed_at_its_host(facts: &Facts, at: MemberIndex) -> Option<&Probe> {
    facts.only_reached(at, Reach::Refused).or_else(|| facts.only_reached(at, Reach::Hung))
}

fn evidence_of_absence(facts: &Facts, at: MemberIndex) -> Option<Evidence> {
    let answer = facts
        .answers_of(at)
        .find(|answer| answer.is_refused())
        .or_else(|| facts.answers_of(at).next());
    let still = facts.member(at).and_then(|m| {
        m.halted.clone().or(m.not_running.clone()).or(m.started.as_ref().map(|s| s.quote.clone()))
    });
    let probe = failed_at_its_host(facts, at).map(|probe| &probe.quote);
    let refused = answer.filter(|a| a.is_refused()).map(|a| &a.quote);
    refused
        .or(probe)
        .or(answer.map(|a| &a.quote))
        .cloned()
        .or(still)
        .map(|quote| member_evidence(facts, at, &quote))
}

/// Returns the client errors that report the whole cluster as unavailable, without a more specific
/// reason.
fn unavailable(facts: &Facts) -> Vec<Evidence> {
    let says = |failure: &&Failure<'_>| {
        failure.words.raw().contains("cluster is unavailable or misconfigured")
            && failure.reason.is_none()
    };
    facts
        .answered_failures()
        .iter()
        .filter(says)
        .map(|failure| client_failures::evidence(facts, failure))
        .collect()
}

/// Returns the requests that timed out on the server rather than on the client.
fn undecided_requests(facts: &Facts) -> Vec<Evidence> {
    let says =
        |failure: &&Failure<'_>| failure.words.raw().contains("etcdserver: request timed out");
    facts
        .answered_failures()
        .iter()
        .filter(says)
        .map(|failure| client_failures::evidence(facts, failure))
        .collect()
}

/// Returns the member removals that timed out. The client got the member list, so its address and
/// certificate are correct.
fn timed_out_removals(facts: &Facts) -> impl Iterator<Item = Evidence> {
    let says = |text: &str| {
        text.contains("trying to remove member") && text.contains("context deadline exceeded")
    };
    facts
        .errors
        .iter()
        .filter(move |error| says(error.text.raw()))
        .map(|error| Evidence::of(error.quote.clone()))
}
