//! Recognizes the lines that a member prints while it replays old entries at a start.
//!
//! A restarted member applies its WAL again from the last snapshot on. It then logs old changes of
//! members, and old requests that fail, as if they had just happened.

use jiff::SignedDuration;

use super::{Facts, MemberLog};
use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    parse::logbook::{Mark, Sighting},
};

/// Messages after which the replay begins.
const RESTARTS: [MessageId; 2] = [msg::MEMBER_RESTARTING, msg::MEMBER_FORCED_RESTART];

/// Messages that need a new entry to be applied, so all old entries have been.
const SERVES: [MessageId; 2] = [msg::SERVING_PUBLISHED, msg::SERVING_READY];

/// The longest time from a restart to a replayed line. The check for corruption before the replay
/// waits up to 15 s for each peer that is down (seen in 3.6).
const MAX_REPLAY_DELAY: SignedDuration = SignedDuration::from_mins(1);

/// The field with which etcd marks an entry that its database holds already (3.5 and later).
const APPLIED_BEFORE: &str = "\"shouldApplyV3\":false";

impl MemberLog {
    /// Whether the line lies between a restart and the moment at which the member serves.
    pub fn is_replayed(&self, line: &Mark) -> bool {
        let restart = Mark::latest(self.marks_of(&RESTARTS).filter(|mark| mark.is_before(line)));
        restart.is_some_and(|restart| {
            let has_served = |mark: &Mark| restart.is_before(mark) && mark.is_before(line);
            !self.marks_of(&SERVES).any(has_served)
                && line.since(restart).is_none_or(|delay| delay <= MAX_REPLAY_DELAY)
        })
    }

    /// Whether the line at this position lies in a replay after which the member served. Only the
    /// first and the last start of a log are known.
    fn is_in_finished_replay(&self, number: u64) -> bool {
        let number_of = |mark: &Mark| mark.quote.citation().position();
        self.marks_of(&RESTARTS).any(|restart| {
            let later = self.marks_of(&SERVES).filter(|mark| restart.is_before(mark));
            later.min_by_key(|mark| mark.position()).is_some_and(|serves| {
                let (from, to) = (number_of(restart), number_of(serves));
                let is_inside = |number: u64| from.min(to) < number && number < from.max(to);
                let mut starts =
                    self.marks_of(&RESTARTS).chain(self.marks_of(&[msg::MEMBER_STARTING_NEW]));
                let has_served_before = self.marks_of(&SERVES).any(|mark| mark.is_before(restart));
                // If the member served before, its first line of serving is not of this start.
                let is_last = self.marks_of(&RESTARTS).all(|other| !restart.is_before(other));
                is_inside(number)
                    && (is_last || !has_served_before)
                    && !starts.any(|start| is_inside(number_of(start)))
            })
        })
    }

    /// The first and the last line of each of these messages.
    fn marks_of<'a>(&'a self, ids: &'a [MessageId]) -> impl Iterator<Item = &'a Mark> {
        let sightings = self.log.sightings().filter(|seen| ids.contains(&seen.message.id));
        sightings.flat_map(|seen| [&seen.first, &seen.last])
    }
}

impl Facts {
    /// Yields the sightings of a message whose last line was not replayed.
    pub fn live_sightings(&self, id: MessageId) -> impl Iterator<Item = (&MemberLog, &Sighting)> {
        self.sightings(id).filter(|(log, seen)| !log.is_replayed(&seen.last))
    }

    /// Whether the first and the last line of a kind were replayed: etcd marks them so, or the
    /// member served after that start. `last` is a position, used for an unknown message.
    pub fn are_replayed(&self, first: &Quote, last: u64) -> bool {
        let place = first.citation();
        let is_marked =
            |quote: &Quote| quote.excerpt().raw().replace(['\\', ' '], "").contains(APPLIED_BEFORE);
        let logs = || {
            self.logs.iter().filter(|log| {
                log.log.first.as_ref().is_some_and(|it| it.quote.citation().path() == place.path())
            })
        };
        let mut sightings = logs().flat_map(|log| log.log.sightings());
        let own = sightings.find(|seen| seen.first.quote.citation() == place);
        let last = own.map_or(last, |seen| seen.last.quote.citation().position());
        let is_replayed = |number: u64| {
            logs().any(|log| {
                let mut marks = log.log.sightings().flat_map(|seen| [&seen.first, &seen.last]);
                marks.any(|it| it.quote.citation().position() == number && is_marked(&it.quote))
                    || log.is_in_finished_replay(number)
            })
        };
        (is_marked(first) || is_replayed(place.position()))
            && (last == place.position() || is_replayed(last))
    }
}
