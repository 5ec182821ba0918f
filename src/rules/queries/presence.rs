//! Decides whether a fault without a sign of recovery is still current, and whether a process is
//! still running.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
};

/// How long a fault counts as current after its last sign (`docs/contracts.md`, "recovered").
/// Peers, clients and units retry within a minute or two, so a lasting or intermittent fault would
/// recur in this time.
pub(in crate::rules) const CURRENT_FAULT_WINDOW: SignedDuration = SignedDuration::from_mins(10);

/// How long before a moment a line was written.
fn age(last: &Mark, end: Option<When>) -> Option<SignedDuration> {
    end?.difference(&last.when?)
}

/// Whether the member's logs continue for more than `CURRENT_FAULT_WINDOW` after the last sign.
pub(in crate::rules) fn is_long_over(log: &MemberLog, last: &Mark) -> bool {
    goes_on_for(log, last, CURRENT_FAULT_WINDOW)
}

fn goes_on_for(log: &MemberLog, last: &Mark, span: SignedDuration) -> bool {
    let in_same_file = || {
        let end = log
            .log
            .last
            .as_ref()
            .filter(|end| end.quote.citation().path() == last.quote.citation().path())?;
        end.when?.difference_in_text(&last.when?)
    };
    age(last, log.until).or_else(in_same_file).is_some_and(|age| age > span)
}

/// Whether a client repeatedly failed to reach etcd, and its log then continued without that error.
pub(in crate::rules) fn was_reached_since(log: &MemberLog, complaint: &Sighting) -> bool {
    const OF_CLIENTS: &[MessageId] = &[msg::GRPC_RECONNECT, msg::CLIENT_RETRY_FAILED];
    OF_CLIENTS.contains(&complaint.message.id)
        && complaint.count > 1
        && is_long_over(log, &complaint.last)
}

/// Whether the last sign is within `CURRENT_FAULT_WINDOW` of the end of the logs and of the
/// collection, as far as timestamps show.
pub(in crate::rules) fn is_fresh(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    !is_silent_for(facts, log, last, CURRENT_FAULT_WINDOW)
}

/// Whether the member's logs or the collection end more than `span` after the last sign.
pub(in crate::rules) fn is_silent_for(
    facts: &Facts,
    log: &MemberLog,
    last: &Mark,
    span: SignedDuration,
) -> bool {
    goes_on_for(log, last, span) || age(last, end_of(facts)).is_some_and(|age| age > span)
}

/// Whether the collection is known to have followed within `CURRENT_FAULT_WINDOW`.
pub(in crate::rules) fn is_collected_soon(facts: &Facts, last: &Mark) -> bool {
    age(last, end_of(facts)).is_some_and(|age| age <= CURRENT_FAULT_WINDOW)
}

fn end_of(facts: &Facts) -> Option<When> {
    facts.collected.as_ref().map(|(when, _)| *when)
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
    let mut ends = log.log.sightings().filter(|s| ENDS.contains(&s.message.id));
    ends.any(|s| mark.since(&s.last).is_some_and(|gap| gap.abs() <= AT_ONCE))
}
