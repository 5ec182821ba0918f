//! Whether a fault that no good sign ends is of the present, and whether a process is.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberAt, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting},
    },
};

/// For how long such a fault counts as present after its last sign (`docs/contracts.md`, "recovered"). Who tries in vain tries again within a minute or
/// two, be it a peer, a client or a unit: a fault that lasts would have shown again by then, and one that comes and goes has its time, too.
pub(in crate::rules) const STAYS: SignedDuration = SignedDuration::from_mins(10);

/// How long before a moment a line was written.
fn age(last: &Mark, end: Option<When>) -> Option<SignedDuration> {
    end?.difference(&last.when?)
}

/// Whether its member's logs go on for longer than that behind the last sign.
pub(in crate::rules) fn is_long_over(log: &MemberLog, last: &Mark) -> bool {
    goes_on_for(log, last, STAYS)
}

fn goes_on_for(log: &MemberLog, last: &Mark, span: SignedDuration) -> bool {
    let in_its_text = || {
        let end = log.log.last.as_ref().filter(|end| end.quote.citation().path() == last.quote.citation().path())?;
        end.when?.difference_in_text(&last.when?)
    };
    age(last, log.until).or_else(in_its_text).is_some_and(|age| age > span)
}

/// Whether clients complained again and again that they do not reach etcd, and have written on without it.
pub(in crate::rules) fn was_reached_since(log: &MemberLog, complaint: &Sighting) -> bool {
    const OF_CLIENTS: &[MessageId] = &[msg::GRPC_RECONNECT, msg::CLIENT_RETRY_FAILED];
    OF_CLIENTS.contains(&complaint.message.id) && complaint.count > 1 && is_long_over(log, &complaint.last)
}

/// Whether the last sign is as fresh at the end of its member's logs and of the collection, as far as dates tell.
pub(in crate::rules) fn is_fresh(facts: &Facts, log: &MemberLog, last: &Mark) -> bool {
    !is_silent_for(facts, log, last, STAYS)
}

/// Whether its member's logs, or the collection, end more than so long after the last sign.
pub(in crate::rules) fn is_silent_for(facts: &Facts, log: &MemberLog, last: &Mark, span: SignedDuration) -> bool {
    goes_on_for(log, last, span) || age(last, end_of(facts)).is_some_and(|age| age > span)
}

/// Whether the collection is known to have followed so soon.
pub(in crate::rules) fn is_collected_soon(facts: &Facts, last: &Mark) -> bool {
    age(last, end_of(facts)).is_some_and(|age| age <= STAYS)
}

fn end_of(facts: &Facts) -> Option<When> {
    facts.collected.as_ref().map(|(when, _)| *when)
}

/// What else only a server prints that runs.
const ALIVE: &[MessageId] =
    &[msg::DB_COMPACTION_FINISHED, msg::CLIENT_TLS_REJECTED, msg::PEER_TLS_REJECTED, msg::TLS_HANDSHAKE_FAILED];

/// Whether a server that runs says it, and no client.
pub(in crate::rules) fn is_alive(sighting: &Sighting) -> bool {
    ALIVE.contains(&sighting.message.id)
}

/// The fatal line with which a member's log ends, if no later line shows that it runs again.
pub(in crate::rules) fn last_end(facts: &Facts, at: impl Into<Option<MemberAt>>) -> Option<(&MemberLog, &Mark)> {
    let at = at.into();
    let own = || facts.logs.iter().filter(move |log| log.member == at);
    let fatal = own().flat_map(|log| log.log.sightings().filter(|s| s.message.fatal).map(move |s| (log, &s.last)));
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

/// Whether a member was ending itself at that time, and took all its connections down: what it says of its peers then is no word about them.
pub(in crate::rules) fn was_ending(facts: &Facts, at: MemberAt, mark: &Mark) -> bool {
    facts.logs.iter().filter(|log| log.member == Some(at)).any(|log| is_of_end(log, mark))
}

/// Whether a log tells at that time that its process was told to end. Who stops a cluster stops all members within a moment, so a peer may go first.
pub(in crate::rules) fn is_of_end(log: &MemberLog, mark: &Mark) -> bool {
    const ENDS: &[MessageId] = &[msg::STOP_SIGNAL, msg::PEER_SAYS_REMOVED];
    const AT_ONCE: SignedDuration = SignedDuration::from_secs(2);
    let mut ends = log.log.sightings().filter(|s| ENDS.contains(&s.message.id));
    ends.any(|s| mark.since(&s.last).is_some_and(|gap| gap.abs() <= AT_ONCE))
}
