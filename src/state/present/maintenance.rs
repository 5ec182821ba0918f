//! Stops and restarts that somebody asked for. Their consequences are no faults of their own.

use jiff::{SignedDuration, Timestamp};

use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
    state::{
        limits::{
            MANY_EPISODES, MIN_RECURRENCES, QUIET_AFTER_LONG_EPISODE, REGULAR_WITHIN_ONE_IN,
            STOP_GRACE,
        },
        witness::{Witness, in_order, is_at_least},
    },
};

/// Messages of a supervisor that stops etcd because it does not answer.
const OF_SUPERVISORS: [MessageId; 3] =
    [msg::KUBELET_PROBE_FAILED, msg::KUBELET_RESTARTS, msg::SYSTEMD_START_TIMEOUT];

/// A link is given up after this much silence (`ConnReadTimeout` in rafthttp, 2.1 to 3.7), so an
/// election and the loss that caused it are logged at most this far apart.
const MAX_NOTICE_DELAY: SignedDuration = SignedDuration::from_secs(5);

/// Returns the time of the orderly stop with which a member's logs end, if it served before. etcd
/// also closes its server after a failed start.
fn final_stop(facts: &Facts, at: MemberIndex) -> Option<When> {
    let (log, _) = facts.last_stop(at).filter(|(_, stop)| !stop.message.fatal)?;
    let run = *Witness::of(facts, log)?.runs().last()?;
    run.stopped.filter(|_| run.served.is_some() && !facts.is_running(at) && !facts.serves(at))
}

/// Whether a line was written after a member was stopped in order, and it has not run since.
pub fn follows_stop(facts: &Facts, at: MemberIndex, line: &Mark) -> bool {
    let times = line.when.zip(final_stop(facts, at));
    times.is_some_and(|(written, stopped)| is_at_least(&written, &stopped, -STOP_GRACE))
}

/// Whether a member ran on for a while after an episode, and was then stopped in order.
pub fn was_stopped_after(facts: &Facts, at: MemberIndex, end: Timestamp) -> bool {
    let stopped = final_stop(facts, at).and_then(|when| when.instant());
    stopped.is_some_and(|stopped| stopped.duration_since(end) >= QUIET_AFTER_LONG_EPISODE)
}

/// Returns the time of the first stop, if the logs of all members end with an orderly one.
pub fn shutdown(facts: &Facts) -> Option<When> {
    let stops: Option<Vec<When>> =
        Witness::all(facts).iter().map(|witness| final_stop(facts, witness.member?)).collect();
    in_order(stops?).first().copied()
}

/// Whether a link was lost because the peer's process ended. A failing network also makes a peer
/// close its link, but then between timeouts.
pub fn is_exit_of_peer(log: &MemberLog, lost: &Sighting, when: &When) -> bool {
    const OF_EXITS: &[&str] = &["EOF", "connection refused", "failed to find local node"];
    const AT_ONCE: SignedDuration = SignedDuration::from_secs(1);
    let offsets_of = |errors: &[&str]| -> Vec<SignedDuration> {
        let marks = log.log.sightings().filter(|seen| seen.peer == lost.peer).flat_map(|seen| {
            let by_reason = seen.reasons.values().flat_map(|lines| [&lines.first, &lines.last]);
            by_reason.chain([&seen.first, &seen.last])
        });
        let fits = |mark: &&Mark| errors.iter().any(|it| mark.quote.excerpt().raw().contains(it));
        marks.filter(fits).filter_map(|mark| mark.when?.difference(when)).collect()
    };
    let timeouts = offsets_of(&["i/o timeout"]);
    let is_between_timeouts =
        timeouts.iter().any(|it| *it <= AT_ONCE) && timeouts.iter().any(|it| *it >= -AT_ONCE);
    !is_between_timeouts && offsets_of(OF_EXITS).iter().any(|it| it.abs() <= AT_ONCE)
}

/// Whether a member was stopped in order and left so. A supervisor would have started it again.
pub fn is_stopped_on_request(facts: &Facts, at: MemberIndex) -> bool {
    let is_supervised = facts.restarts().next().is_some()
        || OF_SUPERVISORS.iter().any(|id| facts.sightings(*id).next().is_some());
    let is_stopped = facts.member(at).is_some_and(|member| member.not_running.is_some());
    let is_orderly = facts.last_stop(at).is_some_and(|(_, stop)| !stop.message.fatal);
    is_stopped && is_orderly && !is_supervised
}

/// Whether a member serves after a few restarts at uneven distances, as in a repair. A timer or a
/// failing probe restarts it by the clock.
pub fn are_restarts_manual(facts: &Facts, log: &MemberLog) -> bool {
    let Some(witness) = Witness::of(facts, log) else { return false };
    let stops = witness.times(msg::STOP_SIGNAL);
    let gaps = || stops.iter().zip(stops.iter().skip(1)).filter_map(|(a, b)| b.difference(a));
    let is_uneven = gaps().min().zip(gaps().max()).is_some_and(|(shortest, longest)| {
        longest.saturating_sub(shortest).saturating_mul(REGULAR_WITHIN_ONE_IN) > longest
    });
    is_uneven && stops.len() < MANY_EPISODES && log.member.is_some_and(|at| facts.serves(at))
}

/// Whether a change of the leader came with a member's leaving or return. One log shows the
/// restarts of the other members only as lost links. A link that keeps failing excuses nothing.
pub fn is_of_absence(facts: &Facts, log: &MemberLog, change: &When) -> bool {
    let Some(witness) = Witness::of(facts, log) else { return false };
    let is_near =
        |when: &When| change.difference(when).is_some_and(|gap| gap.abs() <= MAX_NOTICE_DELAY);
    let mut links = log.log.sightings_of(msg::PEER_ACTIVE);
    links.any(|up| {
        // Each start of this member brings the link up once.
        let returns = up.pace.recent().count().saturating_sub(witness.runs().len());
        let changes = log.log.sightings().filter(|seen| {
            seen.peer == up.peer && matches!(seen.message.class, Class::PeerUp | Class::PeerDown)
        });
        returns < MIN_RECURRENCES
            && changes.flat_map(|seen| seen.pace.recent()).any(|one| is_near(&one.when))
    })
}
