//! Decides from its log whether a process is still running, and whether a client has reached etcd.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
    state::age::is_long_over,
};

/// Whether a client repeatedly failed to reach etcd, and its log then continued without that error.
pub(in crate::rules) fn was_reached_since(log: &MemberLog, complaint: &Sighting) -> bool {
    const OF_CLIENTS: &[MessageId] = &[msg::GRPC_RECONNECT, msg::CLIENT_RETRY_FAILED];
    OF_CLIENTS.contains(&complaint.message.id)
        && complaint.count > 1
        && is_long_over(log, &complaint.last)
}

/// Further messages that only a running server logs.
const ALIVE: &[MessageId] = &[
    msg::DB_COMPACTION_FINISHED,
    msg::CLIENT_TLS_REJECTED,
    msg::PEER_TLS_REJECTED,
    msg::TLS_HANDSHAKE_FAILED,
];

/// Whether the sighting comes from a running server rather than a client.
pub(in crate::rules) fn is_alive(sighting: &Sighting) -> bool {
    ALIVE.contains(&sighting.message.id)
}

/// The fatal line with which a member's log ends, if no later line shows that it runs again.
pub(in crate::rules) fn final_exit(
    facts: &Facts,
    at: impl Into<Option<MemberIndex>>,
) -> Option<(&MemberLog, &Mark)> {
    let at = at.into();
    let own = || facts.logs.iter().filter(move |log| log.member == at);
    let fatal = own().flat_map(|log| {
        log.log.sightings().filter(|s| s.message.fatal).map(move |s| (log, &s.last))
    });
    let (log, mark) = fatal.reduce(|a, b| if a.1.is_before(b.1) { b } else { a })?;
    let goes_on = own().any(|log| {
        let lives = |s: &&Sighting| {
            let id = s.message.id;
            matches!(s.message.class, Class::Serving | Class::PeerUp)
                || id.as_str().starts_with("raft-became")
                || ALIVE.contains(&id)
        };
        log.log.sightings().filter(lives).any(|s| mark.is_before(&s.last))
    });
    (!goes_on).then_some((log, mark))
}

/// Returns the first of a series of equal fatal lines that ends with `last`, if etcd was started
/// between them and never served.
pub(in crate::rules) fn first_exit_of_loop<'f>(
    log: &'f MemberLog,
    last: &Mark,
) -> Option<&'f Mark> {
    let is_last = |seen: &&Sighting| seen.last.quote.citation() == last.quote.citation();
    let first = &log.log.sightings().filter(|seen| seen.message.fatal).find(is_last)?.first;
    // One end can print its message twice, so only a start between two lines shows a second run.
    let is_between = |mark: &Mark| first.is_before(mark) && mark.is_before(last);
    let mut starts = log.log.sightings().filter(|seen| seen.message.class == Class::Start);
    let was_started = starts.any(|seen| {
        is_between(&seen.first)
            || is_between(&seen.last)
            || seen.count > 2 && seen.first.is_before(first) && last.is_before(&seen.last)
    });
    // etcd logs that it is serving before it replays its WAL, so only these lines count.
    const SERVED: &[MessageId] =
        &[msg::SERVING_READY, msg::SERVING_PUBLISHED, msg::DB_COMPACTION_FINISHED];
    let has_served =
        |seen: &Sighting| SERVED.contains(&seen.message.id) && first.is_before(&seen.last);
    (was_started && !log.log.sightings().any(has_served)).then_some(first)
}

/// Whether a member was shutting down at that time. It then closes all connections, so its peer
/// errors mean nothing.
pub(in crate::rules) fn was_ending(facts: &Facts, at: MemberIndex, mark: &Mark) -> bool {
    facts.logs.iter().filter(|log| log.member == Some(at)).any(|log| is_during_shutdown(log, mark))
}

/// Whether the log shows a shutdown at about that time. When a whole cluster is stopped, a peer may
/// exit a moment earlier.
pub(in crate::rules) fn is_during_shutdown(log: &MemberLog, mark: &Mark) -> bool {
    const ENDS: &[MessageId] = &[msg::STOP_SIGNAL, msg::PEER_SAYS_REMOVED];
    const AT_ONCE: SignedDuration = SignedDuration::from_secs(2);
    let mut ends = log.log.sightings_among(ENDS);
    ends.any(|s| mark.since(&s.last).is_some_and(|gap| gap.abs() <= AT_ONCE))
}
