//! Tracks a message over time: the number of distinct occurrences, and the newest of them.

use std::{cmp::Ordering, collections::VecDeque, time::Duration};

use jiff::tz::Offset;

use crate::{
    catalog::{MessageId, msg},
    parse::log::When,
};

/// Maximum number of occurrences kept per message. Only the recent ones matter.
const MAX_OCCURRENCES: usize = 64;

/// Lines closer than this are one occurrence: a stalled leader is late for every follower at once,
/// and requests blocked by one stall finish together.
const SAME_OCCURRENCE_NANOS: i64 = 20_000_000;

/// Messages whose pace is kept.
const PACED: &[MessageId] = &[
    msg::APPLY_ENTRIES_TOO_LONG,
    msg::APPLY_TOO_LONG,
    msg::AUTH_AUTHORIZED,
    msg::CLIENT_AUTH_FAILED,
    msg::CLIENT_AUTH_INVALID_REQUEST,
    msg::CLIENT_TLS_REJECTED,
    msg::HEARTBEAT_LATE,
    msg::PEER_ACTIVE,
    msg::PEER_INACTIVE,
    msg::PEER_TLS_REJECTED,
    msg::RAFT_LEADER_ELECTED,
    msg::RAFT_LEADER_LOST,
    msg::RAFT_LEADER_CHANGED,
    msg::RAFT_TERM_STARTED,
    msg::RAFT_TRANSFER_STARTED,
    msg::RAFT_TRANSFER_FINISHED,
    msg::RAFT_TRANSFER_TAKEN,
    msg::REQUEST_STATS,
    msg::SERVING_PUBLISHED,
    msg::SERVING_READY,
    msg::SNAP_RAFT_PROGRESS_FAILED,
    msg::STOP_CLOSING,
    msg::STOP_SIGNAL,
    msg::START_VERSION,
    msg::START_SERVER,
];

/// Whether the pace of a message is kept.
pub(in crate::parse) fn is_paced(id: MessageId) -> bool {
    PACED.contains(&id)
}

/// One occurrence of a message, which may span several lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Occurrence {
    /// The date of its first line.
    pub when: When,
    /// The longest duration in its lines.
    pub longest: Option<Duration>,
    /// The raft term in its lines.
    pub term: Option<u64>,
}

/// The occurrences of one message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pace {
    /// The number of occurrences. Each undated line counts as one; without fractions, all lines of
    /// one second count as one.
    pub occurrences: u64,
    recent: VecDeque<Occurrence>,
}

impl Pace {
    /// Returns the newest occurrences in chronological order.
    pub fn recent(&self) -> impl DoubleEndedIterator<Item = &Occurrence> {
        self.recent.iter()
    }

    /// Corrects the order for a newest-first log.
    pub(in crate::parse) fn reverse(&mut self) {
        self.recent.make_contiguous().reverse();
    }

    /// Sets the writer's time zone on dates that have none.
    pub(in crate::parse) fn assume_zone(&mut self, zone: Offset) {
        self.recent.iter_mut().for_each(|beat| beat.when.place_in(zone));
    }

    /// Records a line.
    pub(in crate::parse) fn note(
        &mut self,
        when: Option<When>,
        duration: Option<Duration>,
        term: Option<u64>,
    ) {
        let Some(when) = when else {
            self.occurrences += 1;
            return;
        };
        let is_same = |beat: &Occurrence| {
            beat.term == term && when.is_within(SAME_OCCURRENCE_NANOS, &beat.when)
        };
        if let Some(beat) = self.recent.back_mut().filter(|beat| is_same(beat)) {
            beat.longest = beat.longest.max(duration);
            return;
        }
        self.occurrences += 1;
        if self.recent.len() >= MAX_OCCURRENCES {
            // In a log that runs backwards the first lines are the newest.
            if self
                .recent
                .back()
                .and_then(|last| when.order_within(&last.when))
                .is_some_and(Ordering::is_lt)
            {
                return;
            }
            self.recent.pop_front();
        }
        self.recent.push_back(Occurrence { when, longest: duration, term });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(second: u32, milli: u32) -> When {
        When::read(&format!("2026-11-22T16:{:02}:{:02}.{milli:03}Z", second / 60, second % 60))
            .unwrap()
    }

    #[test]
    fn lines_of_one_stall_are_one_moment_with_the_longest_of_their_durations() {
        let mut pace = Pace::default();
        for (second, milli, ms) in [(1, 0, 300), (1, 5, 900), (1, 400, 100), (2, 0, 50)] {
            pace.note(Some(at(second, milli)), Some(Duration::from_millis(ms)), None);
        }
        let long: Vec<_> = pace.recent().map(|beat| beat.longest.unwrap().as_millis()).collect();
        assert_eq!((pace.occurrences, long), (3, vec![900, 100, 50]));
    }

    #[test]
    fn the_newest_are_kept_forwards_and_backwards() {
        let (mut forwards, mut backwards) = (Pace::default(), Pace::default());
        for second in 0..500 {
            forwards.note(Some(at(second, 0)), None, None);
            backwards.note(Some(at(499 - second, 0)), None, None);
        }
        let newest = |pace: &Pace| pace.recent().map(|beat| beat.when.sort_key()).max();
        assert_eq!((forwards.occurrences, backwards.occurrences), (500, 500));
        assert_eq!(newest(&forwards), newest(&backwards));
        assert_eq!(forwards.recent().count(), MAX_OCCURRENCES);
    }

    #[test]
    fn terms_of_one_moment_are_told_apart_and_lines_without_date_count() {
        let mut pace = Pace::default();
        pace.note(Some(at(1, 0)), None, Some(2));
        pace.note(Some(at(1, 1)), None, Some(3));
        pace.note(None, None, None);
        assert_eq!(pace.occurrences, 3);
    }
}
