//! Evidence from requests to the member: refused, unanswered, or answered only later.

use super::{host::find_sigkill, peers::by_peers};
use crate::{
    address::mentions_loopback,
    facts::{Reach, address_of},
    parse::etcdctl::Status,
    rules::checks::prelude::*,
    state::members::voters,
};

/// Whether the query went to loopback, where etcd often does not listen.
fn is_of_loopback(answer: &HealthAnswer) -> bool {
    answer.error.as_ref().is_some_and(|error| mentions_loopback(error.raw()))
}

/// Reports a member whose host accepts connections that no process answers.
pub(super) fn by_hung_requests(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    facts.member(at).filter(|member| member.expected && member.not_running.is_none())?;
    facts.only_reached(at, Reach::Hung).filter(|_| !is_followed(facts, at))?;
    let lines = facts.probes_of(at).take(2).map(|probe| member_evidence(facts, at, &probe.quote));
    let mut draft = FindingBuilder::from_lines("hung", lines)?;
    draft.for_members([at]);
    Some(draft)
}

/// Reports a member that gave no healthy response and is not shown running on its host. Without a
/// member list, an endpoint is only a presumed member, and only a refused connection counts.
pub(super) fn by_answers(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let is_guess = facts.membership.is_none()
        && facts.answers_of(at).any(|answer| answer.is_refused() && !is_of_loopback(answer));
    // Its port refuses connections and its host has no etcd process, so it is down whatever the
    // membership.
    let is_stopped = facts.membership.is_none()
        && facts.member(at).is_some_and(|member| member.not_running.is_some())
        && facts.answers_of(at).any(HealthAnswer::is_refused);
    let member =
        facts.member(at).filter(|m| (m.expected || is_guess || is_stopped) && m.runs.is_none())?;
    if facts.healthy_answer(at).is_some() {
        return None;
    }
    if facts.answers_of(at).any(|answer| answer.is_answer())
        || facts.backlog_rejection(at).is_some()
    {
        return None;
    }
    // etcdctl reports a timeout, and gives the reason only in a separate warning.
    let failures = facts.answered_failures();
    let warned = failures
        .iter()
        .find(|failure| failure.asked == Some(at) && failure.reason == Some(Reason::Refused));
    let refused = facts.answers_of(at).find(|answer| answer.is_refused());
    let answer =
        refused.or_else(|| facts.answers_of(at).find(|answer| answer.health != Health::Healthy));
    let not_running = member.not_running.as_ref();
    let variant = match (&not_running, refused.is_some() || warned.is_some()) {
        (Some(_), _) => "still",
        (None, true) => "refused",
        (None, false) => "silent",
    };
    // Another member reports it as leader, so only the client's connection is broken.
    if not_running.is_none() && is_followed(facts, at) {
        return None;
    }
    // Peers still receive its messages, so the process is running.
    if variant == "silent" && facts.takes_part(at) {
        return None;
    }
    // If no member responds, one member's silence proves nothing about it.
    let knows_leader = |other| {
        facts
            .statuses
            .iter()
            .any(|(of, status)| *of == other && status.value.has_leader == Some(true))
    };
    let answers = |other| facts.healthy_answer(other).is_some() || knows_leader(other);
    if variant == "silent" && (!facts.expected().any(answers) || are_too_many_silent(facts)) {
        return None;
    }
    // A refusal at the peer port is stronger evidence than a client timeout: nothing listens there.
    if variant == "silent"
        && let Some(mut refused) = by_peers(facts, at).filter(|draft| !draft.is_over())
    {
        refused.confirm(answer.map(|answer| member_evidence(facts, at, &answer.quote)));
        return Some(refused);
    }
    let shown = not_running
        .into_iter()
        .chain(answer.map(|answer| &answer.quote))
        .chain(warned.map(|failure| failure.quote));
    let mut draft =
        FindingBuilder::from_lines(variant, shown.map(|quote| member_evidence(facts, at, quote)))?;
    // Behind a proxy or a forwarded port, the address that refused is not the member's own.
    let dialed = answer.and_then(|answer| {
        let (_, rest) = answer.error.as_ref()?.raw().split_once("dial tcp ")?;
        rest.split_once(": ")?.0.rsplit_once(':')
    });
    let port = dialed.or_else(|| address_of(member.endpoints.first()?.raw()).rsplit_once(':'));
    draft.values.extend(
        port.filter(|(_, port)| port.parse::<u16>().is_ok())
            .map(|(_, port)| ("port", port.to_owned())),
    );
    // Without a member list, it may not belong to the cluster.
    let are_both = not_running.is_some() && refused.is_some();
    let is_listed = !is_stopped || member.expected;
    draft
        .for_members([at])
        .confirmed_if(are_both && is_listed)
        .uncertain_if(!are_both && (is_guess || variant == "silent"));
    if let Some((log, mark)) = final_exit(facts, at) {
        draft
            .show([line_of(facts, log, mark).note("the last line of its log")])
            .time_range(None, moment(mark));
    } else if let Some((log, sighting)) = find_sigkill(facts, at) {
        let last = &sighting.last;
        draft
            .show([line_of(facts, log, last).note("the last state in systemd")])
            .time_range(None, moment(last));
    }
    Some(draft)
}

/// Whether a member that is healthy names it as its leader.
fn is_followed(facts: &Facts, at: MemberIndex) -> bool {
    let id = facts.member(at).and_then(|member| member.id);
    let follows = |(of, status): &(MemberIndex, Known<Status>)| {
        *of != at
            && id.is_some()
            && status.value.leader == id
            && facts.healthy_answer(*of).is_some()
    };
    facts.statuses.iter().any(follows)
}

/// Whether too many members timed out for any member to be healthy, although one is. Health needs a
/// quorum, so the client's connections are broken, not the members.
fn are_too_many_silent(facts: &Facts) -> bool {
    let Some(size) = facts.voters() else { return false };
    let is_healthy = |at: &MemberIndex| facts.healthy_answer(*at).is_some();
    let is_silent = |at: &MemberIndex| !is_healthy(at) && facts.answers_of(*at).next().is_some();
    let silent = voters(facts).filter(is_silent).count();
    facts.expected().any(|at| is_healthy(&at)) && is_quorum_lost(size, silent)
}

/// Reports members that failed a request and answered the same request later. The rule for the
/// quorum reports those that had no leader.
pub(super) fn by_comeback(facts: &Facts) -> Option<FindingBuilder> {
    let all = &facts.earlier.comebacks;
    let first = all.first().filter(|_| all.iter().all(|back| !back.was_leaderless))?;
    let lines = all.iter().map(|back| member_evidence(facts, back.member, &back.before));
    let mut draft = FindingBuilder::from_lines("wavered", lines)?;
    draft.show([member_evidence(facts, first.member, &first.after).note("a later sign of health")]);
    draft.for_members(all.iter().map(|back| back.member)).recovered_if(true).uncertain_if(true);
    Some(draft)
}
