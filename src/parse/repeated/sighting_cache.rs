//! Caches which sighting of which log the lines of a run belong to, and defers updating their last
//! lines.

use super::{
    header::Header,
    run_line::{LinePosition, Run, RunLine},
};
use crate::{
    catalog::{
        messages::{Message, MessageMatch, Reason},
        msg,
    },
    parse::logbook::{Amounts, CurrentLine, Logbook, NamedValues, RepeatedLine},
};

/// Maximum number of tracked last lines. Beyond it, lines are parsed in full.
const MAX_LAST_LINES: usize = 1024;

/// Maximum number of peers searched per message.
const MAX_PEERS: usize = 16;

/// The logbook indices of the sightings of one text.
#[derive(Debug, Default)]
pub(super) struct SightingCache {
    messages: Vec<MessageEntry>,
    /// Cached indices into `messages`, by [`slot_of`].
    found: Vec<usize>,
    /// Last lines that are not yet written to the logbook.
    lasts: Vec<Last>,
    /// The last line of the run in which etcd restarts with unchanged arguments.
    pub start: Option<LinePosition>,
}

/// The sightings of one message in one log.
#[derive(Debug)]
struct MessageEntry {
    message: &'static Message,
    log: usize,
    peers: Vec<PeerEntry>,
}

/// The sighting of a message for one peer.
#[derive(Debug)]
struct PeerEntry {
    peer: Option<Box<str>>,
    sighting: usize,
    /// The sighting's index in `lasts`; `reasons` has one more for each reason.
    last: usize,
    reasons: Vec<(Reason, usize)>,
}

/// Identifies a cached sighting.
#[derive(Clone, Copy, Debug)]
pub(super) struct SightingSlot {
    /// The index into `messages`.
    message: usize,
    /// The index into that message's `peers`.
    peer: usize,
}

/// The newest line of a log, a sighting, or one reason of a sighting.
#[derive(Debug)]
struct Last {
    log: usize,
    sighting: Option<usize>,
    reason: Option<Reason>,
    line: Option<LinePosition>,
}

impl SightingCache {
    /// Writes the last lines of a block to the logbook.
    pub(super) fn flush_last_lines(&mut self, run: &Run<'_>, book: &mut Logbook) {
        for last in &mut self.lasts {
            if let Some(place) = last.line.take()
                && let Some(log) = book.log_at(last.log)
            {
                log.last_of_run(
                    last.sighting,
                    last.reason,
                    RunLine { run, position: place, minute: None }.mark(),
                );
            }
        }
    }

    /// Records a line that matches no known message. Returns `None` if it must be parsed in full.
    #[inline(always)]
    pub(super) fn unknown(
        &mut self,
        book: &mut Logbook,
        header: &mut Header,
        again: RepeatedLine,
        here: &RunLine<'_>,
    ) -> Option<()> {
        if !header.is_etcd {
            return Some(());
        }
        let place = header.log(book)?;
        book.log_at(place).filter(|log| log.accepts_runs())?.note_repeated_unknown(again, here);
        self.last_of_log(book, header, again, here)
    }

    /// Records a line with a known message. Returns `None` if it must be parsed in full.
    pub(super) fn known(
        &mut self,
        book: &mut Logbook,
        header: &mut Header,
        says: &impl MessageMatch,
        again: RepeatedLine,
        here: &RunLine<'_>,
    ) -> Option<()> {
        // A client's retry may be an event as well.
        if !header.is_etcd && says.message().id == msg::CLIENT_RETRY_FAILED {
            return None;
        }
        let place = header.log(book)?;
        let log = book
            .log_at(place)
            .filter(|log| log.accepts_runs() && !log.is_echo_of_panic(says.message().id))?;
        let peer = says.peer();
        let known = self.position(says.message(), place);
        let peers =
            known.and_then(|known| self.messages.get_mut(known)).map(|known| &mut known.peers);
        let is_full = peers.as_ref().is_some_and(|peers| peers.len() >= MAX_PEERS);
        if let Some(found) = peers.into_iter().flatten().find(|found| found.peer.as_deref() == peer)
        {
            let (_, reason) = log.note_repeated_known(says, Some(found.sighting), again, here);
            note_last_line(&mut self.lasts, found, place, reason, here)?;
        } else {
            if is_full || self.lasts.len() >= MAX_LAST_LINES {
                return None;
            }
            let (sighting, reason) = log.note_repeated_known(says, None, again, here);
            let mut entry = PeerEntry {
                peer: peer.map(Box::from),
                sighting,
                last: self.lasts.len(),
                reasons: Vec::new(),
            };
            self.lasts.push(Last {
                log: place,
                sighting: Some(sighting),
                reason: None,
                line: Some(here.position),
            });
            if let Some(last) =
                reason.map(|reason| reason_last(&mut self.lasts, &mut entry, place, reason))
            {
                self.lasts.get_mut(last)?.line = Some(here.position);
            }
            match known.and_then(|known| self.messages.get_mut(known)) {
                Some(known) => known.peers.push(entry),
                None => self.messages.push(MessageEntry {
                    message: says.message(),
                    log: place,
                    peers: vec![entry],
                }),
            }
        }
        self.last_of_log(book, header, again, here)
    }

    /// Whether `args` are those of etcd's last start. Changed arguments need a full parse.
    pub(super) fn is_start_again(
        &self,
        book: &mut Logbook,
        header: &mut Header,
        args: &str,
        here: &RunLine<'_>,
    ) -> bool {
        let ends_so =
            here.run.args.zip(here.line()).is_some_and(|(known, line)| line.ends_with(known));
        ends_so
            && header.log(book).and_then(|at| book.log_at(at)).is_some_and(|log| log.has_args(args))
    }

    /// Returns the slot for further lines like one already recorded, or `None` if they may affect
    /// more than the sighting.
    pub(super) fn slot(
        &mut self,
        book: &mut Logbook,
        header: &mut Header,
        says: &impl MessageMatch,
    ) -> Option<SightingSlot> {
        let log = header.log(book)?;
        book.log_at(log).filter(|log| log.only_affects_sighting(says))?;
        let (message, peer) = (self.position(says.message(), log)?, says.peer());
        let peer = self
            .messages
            .get(message)?
            .peers
            .iter()
            .position(|known| known.peer.as_deref() == peer)?;
        Some(SightingSlot { message, peer })
    }

    /// Records a line that differs from an earlier one only in its values. Returns `None` if it
    /// must be parsed in full.
    #[inline]
    pub(super) fn note_in_slot(
        &mut self,
        book: &mut Logbook,
        seat: SightingSlot,
        (amounts, named): (&Amounts, Option<&NamedValues<'_>>),
        again: RepeatedLine,
        here: &RunLine<'_>,
    ) -> Option<()> {
        let MessageEntry { message, log: place, peers } = self.messages.get_mut(seat.message)?;
        let found = peers.get_mut(seat.peer)?;
        let log = book
            .log_at(*place)
            .filter(|log| log.accepts_runs() && !log.is_echo_of_panic(message.id))?;
        let reason =
            log.note_repeated_values(message, found.sighting, (amounts, named), again, here);
        note_last_line(&mut self.lasts, found, *place, reason, here)
    }

    /// Returns the index in `messages` for a message of a log.
    fn position(&mut self, message: &'static Message, log: usize) -> Option<usize> {
        let is_match =
            |known: &MessageEntry| std::ptr::eq(known.message, message) && known.log == log;
        if self.found.is_empty() {
            self.found.resize(CACHE_SLOTS, 0);
        }
        let found = self.found.get_mut(slot_of(message, log))?;
        if !self.messages.get(*found).is_some_and(is_match) {
            *found = self.messages.iter().position(is_match)?;
        }
        Some(*found)
    }

    /// Records the current line as the newest of the header's log.
    #[inline]
    pub(super) fn last_of_log(
        &mut self,
        book: &mut Logbook,
        header: &mut Header,
        again: RepeatedLine,
        here: &RunLine<'_>,
    ) -> Option<()> {
        if again.is_dated {
            let last =
                if let Some(last) = header.last { last } else { self.log_last(book, header)? };
            self.lasts.get_mut(last)?.line = Some(here.position);
        }
        Some(())
    }

    /// Returns the index in `lasts` for the header's log, creating the entry if needed.
    #[cold]
    fn log_last(&mut self, book: &mut Logbook, header: &mut Header) -> Option<usize> {
        let log = header.log(book)?;
        // Several headers may belong to one log.
        let last = self
            .lasts
            .iter()
            .position(|last| last.log == log && last.sighting.is_none())
            .unwrap_or_else(|| {
                self.lasts.push(Last { log, sighting: None, reason: None, line: None });
                self.lasts.len() - 1
            });
        header.last = Some(last);
        Some(last)
    }
}

/// The size of the lookup cache: several times the number of messages in a log.
const CACHE_SLOTS: usize = 256;

/// Hashes a message and log to an index below [`CACHE_SLOTS`].
fn slot_of(message: &'static Message, log: usize) -> usize {
    let place = std::ptr::from_ref(message).addr() / size_of::<Message>();
    (place + log * 31) % CACHE_SLOTS
}

/// Records the current line as the newest of a sighting and of its reason.
#[inline]
fn note_last_line(
    lasts: &mut Vec<Last>,
    of: &mut PeerEntry,
    log: usize,
    reason: Option<Reason>,
    here: &RunLine<'_>,
) -> Option<()> {
    if let Some(last) = reason.map(|reason| reason_last(lasts, of, log, reason)) {
        lasts.get_mut(last)?.line = Some(here.position);
    }
    lasts.get_mut(of.last)?.line = Some(here.position);
    Some(())
}

/// Returns the index in `lasts` for one reason of a sighting, creating the entry if needed.
fn reason_last(lasts: &mut Vec<Last>, of: &mut PeerEntry, log: usize, reason: Reason) -> usize {
    if let Some((_, last)) = of.reasons.iter().find(|(known, _)| *known == reason) {
        return *last;
    }
    of.reasons.push((reason, lasts.len()));
    lasts.push(Last { log, sighting: Some(of.sighting), reason: Some(reason), line: None });
    lasts.len() - 1
}
