//! Warnings and errors in the logs that no rule explains and that are not over.

use super::{
    last_log_line::message_text,
    unexplained::{Trouble, trouble_at},
};
use crate::{
    catalog::{
        messages::{Class, Reason},
        msg,
    },
    diagnosis::Evidence,
    facts::{Facts, MemberLog, sign_of_link},
    parse::{
        log::When,
        logbook::{Mark, Sighting, bursts::SLOW_REQUESTS},
    },
    rules::{
        finding_builder::line_of,
        is_read,
        queries::{
            client_failures,
            log_lines::is_of_etcdctl,
            peer_complaints::{REFUSALS, are_of_gateway, is_brief},
            presence::{is_during_shutdown, was_reached_since},
        },
        thresholds::{
            IGNORED_SLOW_REQUEST_US, MAX_IGNORED_SLIGHTLY_SLOW_REQUESTS, MAX_IGNORED_SLOW_REQUESTS,
            MIN_SLOW_APPLY_US, SLIGHTLY_SLOW_REQUEST_US,
        },
    },
    state::age::{are_slow_requests_past, do_unknown_lines_recur, is_past, is_time_past},
    state::present::follows_stop,
    words::Words,
};

/// Reports one such line, with the number of all of them.
pub(super) fn logged_problem(facts: &Facts, words: &Words) -> Option<Trouble> {
    let with_unknown = facts.logs.iter().filter(|log| unknown_line(facts, log).is_some());
    let unknown: u64 = with_unknown.map(|log| log.log.unknown_count).sum();
    let count: u64 = facts
        .logs
        .iter()
        .flat_map(|log| troubles(facts, log))
        .map(|sighting| sighting.count)
        .sum::<u64>()
        + unknown;
    let (_, mark, sighting) = problem_lines(facts).next()?;
    let means = sighting.map(|seen| {
        words.message(seen.message.id.as_str()).unwrap_or(seen.message.means).to_owned()
    });
    let means = means.unwrap_or_else(|| message_text(&mark.quote));
    Some(trouble_at(
        facts,
        words.trouble.logged,
        &mark.quote,
        None,
        [("count", count.to_string()), ("means", means)],
    ))
}

/// Returns the sightings in a log that indicate a problem.
fn troubles<'f>(facts: &'f Facts, log: &'f MemberLog) -> impl Iterator<Item = &'f Sighting> {
    log.log.sightings().filter(|sighting| is_trouble(facts, log, sighting))
}

/// Returns the problem lines of all logs: the last line of each message, and the first unrecognized
/// line.
fn problem_lines(facts: &Facts) -> impl Iterator<Item = (&MemberLog, &Mark, Option<&Sighting>)> {
    facts.logs.iter().flat_map(move |log| {
        let known = troubles(facts, log).map(move |sighting| (log, &sighting.last, Some(sighting)));
        known.chain(unknown_line(facts, log).map(move |mark| (log, mark, None)))
    })
}

/// Returns the first warning that matches no known message, unless the last one is over too or all
/// members are healthy.
fn unknown_line<'f>(facts: &Facts, log: &'f MemberLog) -> Option<&'f Mark> {
    let are_past =
        || log.log.unknown_dates().into_iter().all(|when| is_time_past(facts, log, when));
    let is_current = || !are_past() || do_unknown_lines_recur(facts, log);
    log.log.unknown.first().filter(|_| facts.all_healthy().is_none() && is_current())
}

/// Returns the problem lines of all logs as evidence.
pub fn complaints(facts: &Facts) -> impl Iterator<Item = Evidence> {
    problem_lines(facts).map(|(log, mark, _)| line_of(facts, log, mark))
}

/// Whether a sighting indicates a problem that is not over. A later healthy response resolves
/// faults that stop a member from starting, being reached or serving. It does not resolve faults
/// with which a member can serve.
fn is_trouble(facts: &Facts, log: &MemberLog, sighting: &Sighting) -> bool {
    let last = &sighting.last;
    // A rule may skip a message because of its error text, but an exit is still a problem.
    let is_handled_by_rule = is_read(sighting.message.id)
        && !(sighting.message.fatal && facts.recovery_after(log, last).is_none());
    if is_handled_by_rule
        || has_recovered(facts, log, sighting)
        || is_of_etcdctl(log, sighting)
        || is_brief_certificate_distrust(sighting)
        || is_gateway_rejection(facts, log, sighting)
        || !sighting.message.fatal && is_during_shutdown(log, last)
    {
        return false;
    }
    let is_resolved = answered_since(facts, log, last.when) || is_past(facts, log, last);
    let is_of_stop = || log.member.is_some_and(|at| follows_stop(facts, at, &sighting.first));
    match sighting.message.class {
        Class::Fault if sighting.message.fatal => !is_resolved,
        Class::Fault => true,
        Class::PeerDown | Class::Symptom if is_of_stop() => false,
        Class::PeerDown => !is_resolved,
        Class::Symptom => {
            facts.all_healthy().is_none() && !is_resolved && !is_noise(facts, log, sighting)
        }
        _ => false,
    }
}

/// Whether the sighting is etcd rejecting its own gateway, as logged by either side.
fn is_gateway_rejection(facts: &Facts, log: &MemberLog, sighting: &Sighting) -> bool {
    let (is_refused, line) = (REFUSALS.contains(&sighting.message.id), &sighting.last.quote);
    // A server-only certificate cannot be used as a client certificate.
    let is_gateway_certificate_error = || {
        line.excerpt().raw().contains("certificate")
            && client_failures::is_of_gateway(facts, log, line)
    };
    let is_client_side = sighting.message.id == msg::GRPC_RECONNECT;
    (is_refused || is_client_side) && are_of_gateway(facts)
        || is_client_side && is_gateway_certificate_error()
}

/// Whether a few commands closed their connections because they distrust etcd's certificate. With
/// TLS 1.3, etcd logs that alert as corrupted data.
fn is_brief_certificate_distrust(sighting: &Sighting) -> bool {
    let tls_reasons = [Reason::CertEcho, Reason::Altered]
        .iter()
        .filter_map(|reason| sighting.reasons.get(reason));
    let count = tls_reasons.map(|told| told.count).sum::<u64>();
    sighting.message.id == msg::CLIENT_TLS_REJECTED && count == sighting.count && is_brief(sighting)
}

/// Whether all members responded as healthy at or after `when`. Always false for the log of a
/// non-member.
pub(super) fn answered_since(facts: &Facts, log: &MemberLog, when: Option<When>) -> bool {
    let is_member = log.member.is_none_or(|at| {
        facts.member(at).is_none_or(|m| m.expected || !m.possible_matches.is_empty())
    });
    let is_at_or_after = |answered: Option<When>| match (answered, when) {
        (Some(answered), Some(when)) => {
            answered.order_within(&when) != Some(std::cmp::Ordering::Less)
        }
        _ => true,
    };
    is_member
        && facts
            .all_healthy()
            .is_some_and(|answers| answers.iter().all(|answer| is_at_or_after(answer.when)))
}

/// Whether all logged slow requests are brief spikes or over.
pub fn are_all_brief_spikes(facts: &Facts) -> bool {
    let mut slow = SLOW_REQUESTS.iter().flat_map(|id| facts.sightings(*id));
    slow.all(|(log, sighting)| is_brief_spike(facts, log, sighting))
}

/// Whether a sighting is of slow requests that are over, or of only a few that took some hundred
/// milliseconds, as is normal on a busy host. A few slow batches of writes are not normal.
pub(in crate::rules) fn is_brief_spike(
    facts: &Facts,
    log: &MemberLog,
    sighting: &Sighting,
) -> bool {
    let id = sighting.message.id;
    let is_below = |max_count: u64, limit: u128| {
        id != msg::APPLY_ENTRIES_TOO_LONG
            && sighting.count <= max_count
            && sighting.longest.as_ref().is_some_and(|(took, _)| took.as_micros() < limit)
    };
    SLOW_REQUESTS.contains(&id)
        && (is_below(MAX_IGNORED_SLOW_REQUESTS, IGNORED_SLOW_REQUEST_US)
            || is_below(MAX_IGNORED_SLIGHTLY_SLOW_REQUESTS, SLIGHTLY_SLOW_REQUEST_US)
            || are_slow_requests_past(facts, log))
}

fn is_noise(facts: &Facts, log: &MemberLog, sighting: &Sighting) -> bool {
    let small =
        sighting.longest.as_ref().is_some_and(|(took, _)| took.as_micros() < MIN_SLOW_APPLY_US)
            || is_brief_spike(facts, log, sighting);
    // The advice that etcd prints after each slow apply or late heartbeat means nothing by itself.
    small || [msg::AVOID_LARGE_RANGE, msg::SERVER_OVERLOADED].contains(&sighting.message.id)
}

/// Whether the member's logs show a later recovery: the peer connected, the member serves again, or
/// a leader was elected. A systemd failure is over once etcd on that host serves again.
fn has_recovered(facts: &Facts, log: &MemberLog, sighting: &Sighting) -> bool {
    let serves_again = || {
        let of_host =
            |other: &&MemberLog| log.writer.host.is_some() && other.writer.host == log.writer.host;
        let serving = |other: &&Sighting| other.message.class == Class::Serving;
        let logs = facts.logs.iter().filter(of_host);
        logs.flat_map(|other| other.log.sightings().filter(serving).map(|s| &s.last))
            .any(|mark| sighting.last.is_before(mark))
    };
    if was_reached_since(log, sighting)
        || sighting.message.id.as_str().starts_with("systemd-") && serves_again()
    {
        return true;
    }
    let own = |other: &&MemberLog| {
        std::ptr::eq(*other, log) || (log.member.is_some() && other.member == log.member)
    };
    let mut sightings =
        facts.logs.iter().filter(own).flat_map(|own| own.log.sightings().map(move |s| (own, s)));
    sightings.any(|(own, other)| {
        let shows_recovery = match other.message.class {
            Class::PeerUp => {
                sighting.message.class == Class::PeerDown
                    && (other.peer == sighting.peer || sighting.peer.is_none())
            }
            Class::Serving => sighting.message.fatal || sighting.message.class == Class::Symptom,
            _ if sighting.message.id == msg::SNAP_RECEIVING => {
                matches!(other.message.id, msg::SNAP_RECEIVED | msg::SNAP_APPLIED)
            }
            _ => {
                other.message.id == msg::RAFT_LEADER_ELECTED
                    && sighting.message.id.as_str().starts_with("raft-")
            }
        };
        let last = &sighting.last;
        shows_recovery && (last.is_before(&other.last) || sign_of_link(own, other, last).is_some())
    })
}
