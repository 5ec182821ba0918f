//! Where lines of a run are taken in: which sighting of which log, and whose last line is not told yet.

use super::{
    super::logbook::{Again, Amounts, Logbook, Moment, Named},
    header::Header,
    here::{Here, Place, Run},
};
use crate::catalog::messages::{Message, Reason, Says};

/// Most sightings whose last line is remembered; beyond, lines are read in full.
const MOST_LASTS: usize = 1024;

/// Most peers of one message that are looked through.
const MOST_PEERS: usize = 16;

/// Where the sightings of a text stand.
#[derive(Debug, Default)]
pub(super) struct Places {
    messages: Vec<OfMessage>,
    /// Where in that list a message was last found, by [`slot_of`].
    found: Vec<usize>,
    /// Whose last line is not told yet.
    lasts: Vec<Last>,
    /// The last line of the run in which etcd starts once more, with the arguments that it had.
    pub start: Option<Place>,
}

/// Where the sightings of one message stand in one log.
#[derive(Debug)]
struct OfMessage {
    message: &'static Message,
    log: usize,
    peers: Vec<OfPeer>,
}

/// Where one of these sightings stands.
#[derive(Debug)]
struct OfPeer {
    peer: Option<Box<str>>,
    sighting: usize,
    /// Its entry in `lasts`, and those for the reasons that its lines give.
    last: usize,
    reasons: Vec<(Reason, usize)>,
}

/// Where lines of a message are counted that say the same.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seat {
    /// In the list of messages.
    message: usize,
    /// In its list of peers.
    peer: usize,
}

/// A sighting, lines of it that give a reason, or a whole log, and the newest of its lines.
#[derive(Debug)]
struct Last {
    log: usize,
    sighting: Option<usize>,
    reason: Option<Reason>,
    line: Option<Place>,
}

impl Places {
    /// Tells which lines of a block were the last ones.
    pub(super) fn tell_lasts(&mut self, run: &Run<'_>, book: &mut Logbook) {
        for last in &mut self.lasts {
            if let Some(place) = last.line.take()
                && let Some(log) = book.log_at(last.log)
            {
                log.last_of_run(last.sighting, last.reason, Here { run, place, minute: None }.mark());
            }
        }
    }

    /// Takes in a line that no message is known for. None where it is to be read in full.
    #[inline(always)]
    pub(super) fn unknown(&mut self, book: &mut Logbook, header: &mut Header, again: Again, here: &Here<'_>) -> Option<()> {
        if !header.is_etcd {
            return Some(());
        }
        let place = header.log(book)?;
        book.log_at(place).filter(|log| log.takes_runs())?.unknown_again(again, here);
        self.last_of_log(book, header, again, here)
    }

    /// Takes in a line with a message. None where it is to be read in full.
    pub(super) fn known(
        &mut self,
        book: &mut Logbook,
        header: &mut Header,
        says: &impl Says,
        again: Again,
        here: &Here<'_>,
    ) -> Option<()> {
        let place = header.log(book)?;
        let log = book.log_at(place).filter(|log| log.takes_runs() && !log.is_echo_of_panic(says.message().id))?;
        let peer = says.peer();
        let known = self.position(says.message(), place);
        let peers = known.and_then(|known| self.messages.get_mut(known)).map(|known| &mut known.peers);
        let is_full = peers.as_ref().is_some_and(|peers| peers.len() >= MOST_PEERS);
        if let Some(found) = peers.into_iter().flatten().find(|found| found.peer.as_deref() == peer) {
            let (_, reason) = log.known_again(says, Some(found.sighting), again, here);
            last_of(&mut self.lasts, found, place, reason, here)?;
        } else {
            if is_full || self.lasts.len() >= MOST_LASTS {
                return None;
            }
            let (sighting, reason) = log.known_again(says, None, again, here);
            let mut entry = OfPeer { peer: peer.map(Box::from), sighting, last: self.lasts.len(), reasons: Vec::new() };
            self.lasts.push(Last { log: place, sighting: Some(sighting), reason: None, line: Some(here.place) });
            if let Some(last) = reason.map(|reason| reason_last(&mut self.lasts, &mut entry, place, reason)) {
                self.lasts.get_mut(last)?.line = Some(here.place);
            }
            match known.and_then(|known| self.messages.get_mut(known)) {
                Some(known) => known.peers.push(entry),
                None => self.messages.push(OfMessage { message: says.message(), log: place, peers: vec![entry] }),
            }
        }
        self.last_of_log(book, header, again, here)
    }

    /// Whether a line tells arguments that etcd had at its last start, too: others want to know of other ones.
    pub(super) fn is_start_again(&self, book: &mut Logbook, header: &mut Header, args: &str, here: &Here<'_>) -> bool {
        let ends_so = here.run.args.zip(here.line()).is_some_and(|(known, line)| line.ends_with(known));
        ends_so && header.log(book).and_then(|at| book.log_at(at)).is_some_and(|log| log.has_args(args))
    }

    /// Where lines are counted that say the same as one that was taken in. None where they may say more than it.
    pub(super) fn seat(&mut self, book: &mut Logbook, header: &mut Header, says: &impl Says) -> Option<Seat> {
        let log = header.log(book)?;
        book.log_at(log).filter(|log| log.knows_the_rest(says))?;
        let (message, peer) = (self.position(says.message(), log)?, says.peer());
        let peer = self.messages.get(message)?.peers.iter().position(|known| known.peer.as_deref() == peer)?;
        Some(Seat { message, peer })
    }

    /// Takes in a line that says the same as an earlier one. None where it is to be read in full.
    #[inline]
    pub(super) fn same(
        &mut self,
        book: &mut Logbook,
        seat: Seat,
        (amounts, named): (&Amounts, Option<&Named<'_>>),
        again: Again,
        here: &Here<'_>,
    ) -> Option<()> {
        let OfMessage { message, log: place, peers } = self.messages.get_mut(seat.message)?;
        let found = peers.get_mut(seat.peer)?;
        let log = book.log_at(*place).filter(|log| log.takes_runs() && !log.is_echo_of_panic(message.id))?;
        let reason = log.same_again(message, found.sighting, (amounts, named), again, here);
        last_of(&mut self.lasts, found, *place, reason, here)
    }

    /// Where a message of a log stands in the list.
    fn position(&mut self, message: &'static Message, log: usize) -> Option<usize> {
        let is_it = |known: &OfMessage| std::ptr::eq(known.message, message) && known.log == log;
        if self.found.is_empty() {
            self.found.resize(FOUND, 0);
        }
        let found = self.found.get_mut(slot_of(message, log))?;
        if !self.messages.get(*found).is_some_and(is_it) {
            *found = self.messages.iter().position(is_it)?;
        }
        Some(*found)
    }

    /// Notes the newest line of the log that a header's lines are of.
    #[inline]
    pub(super) fn last_of_log(&mut self, book: &mut Logbook, header: &mut Header, again: Again, here: &Here<'_>) -> Option<()> {
        if again.is_dated {
            let last = if let Some(last) = header.last { last } else { self.log_last(book, header)? };
            self.lasts.get_mut(last)?.line = Some(here.place);
        }
        Some(())
    }

    /// The entry for the newest line of a header's log; it is begun where there is none.
    #[cold]
    fn log_last(&mut self, book: &mut Logbook, header: &mut Header) -> Option<usize> {
        let log = header.log(book)?;
        // Several headers may be of one log.
        let last = self.lasts.iter().position(|last| last.log == log && last.sighting.is_none()).unwrap_or_else(|| {
            self.lasts.push(Last { log, sighting: None, reason: None, line: None });
            self.lasts.len() - 1
        });
        header.last = Some(last);
        Some(last)
    }
}

/// Several times as many as there are messages in a log.
const FOUND: usize = 256;

/// A place for a message of a log, below [`FOUND`]. It only spreads them.
fn slot_of(message: &'static Message, log: usize) -> usize {
    let place = std::ptr::from_ref(message).addr() / size_of::<Message>();
    (place + log * 31) % FOUND
}

/// Notes the newest line of a sighting, and of those of its lines that gave that reason.
#[inline]
fn last_of(lasts: &mut Vec<Last>, of: &mut OfPeer, log: usize, reason: Option<Reason>, here: &Here<'_>) -> Option<()> {
    if let Some(last) = reason.map(|reason| reason_last(lasts, of, log, reason)) {
        lasts.get_mut(last)?.line = Some(here.place);
    }
    lasts.get_mut(of.last)?.line = Some(here.place);
    Some(())
}

/// The entry for the newest line of a sighting that gives a reason; it is begun where there is none.
fn reason_last(lasts: &mut Vec<Last>, of: &mut OfPeer, log: usize, reason: Reason) -> usize {
    if let Some((_, last)) = of.reasons.iter().find(|(known, _)| *known == reason) {
        return *last;
    }
    of.reasons.push((reason, lasts.len()));
    lasts.push(Last { log, sighting: Some(of.sighting), reason: Some(reason), line: None });
    lasts.len() - 1
}
