//! Groups the lines that report a stall or a failed request into bursts, so that a log of any
//! length still shows when each stall began and ended.

use std::{cmp::Ordering, collections::VecDeque, time::Duration};

use jiff::{SignedDuration, tz::Offset};

use super::{CurrentLine, Mark};
use crate::{
    catalog::{MessageId, msg},
    parse::log::When,
};

/// Maximum number of bursts kept per message; the newest are kept.
const MAX_BURSTS: usize = 160;

/// The shortest stall. Raft gives up on a leader after this time (`--election-timeout`), and etcd
/// logs a WAL fsync from this duration on (`warnSyncDuration`, 3.0 to 3.7).
pub const MIN_STALL: Duration = Duration::from_secs(1);

/// Stalls that are closer than this belong together. While a stall lasts, a request times out at
/// least every 7 s (`ReqTimeout` with the default election timeout).
pub const MAX_GAP: SignedDuration = SignedDuration::from_secs(10);

/// Messages that report a stall if their duration is at least [`MIN_STALL`].
pub const SLOW_REQUESTS: &[MessageId] =
    &[msg::APPLY_TOO_LONG, msg::APPLY_ENTRIES_TOO_LONG, msg::REQUEST_STATS];

/// Messages that always report a stall.
const STALLS: &[MessageId] = &[msg::WAL_SLOW_FSYNC, msg::READINDEX_TIMEOUT];

/// Lines of one message that follow each other closely.
#[derive(Clone, Debug, PartialEq)]
pub struct Burst {
    /// The time at which the first slow operation began.
    pub from: When,
    /// The date of the latest line.
    pub until: When,
    /// The longest duration in the lines.
    pub longest: Option<Duration>,
    /// The line with the longest duration.
    pub mark: Mark,
}

/// The newest bursts of one message.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Bursts {
    /// The duration from which a line counts; `None` for a message that reports no stall.
    threshold: Option<Duration>,
    recent: VecDeque<Burst>,
}

impl Bursts {
    /// Creates the empty list for a message.
    pub(super) fn of(id: MessageId) -> Self {
        let slow = SLOW_REQUESTS.contains(&id).then_some(MIN_STALL);
        let threshold = slow.or(STALLS.contains(&id).then_some(Duration::ZERO));
        Self { threshold, recent: VecDeque::new() }
    }

    /// Returns the bursts in the order of the text.
    pub fn iter(&self) -> impl Iterator<Item = &Burst> {
        self.recent.iter()
    }

    /// Returns all stored lines.
    pub(super) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        self.recent.iter_mut().map(|burst| &mut burst.mark)
    }

    /// Sets the writer's time zone on dates that have none.
    pub(super) fn assume_zone(&mut self, zone: Offset) {
        for burst in &mut self.recent {
            burst.from.place_in(zone);
            burst.until.place_in(zone);
        }
    }

    /// Records a line, if it reports a stall.
    #[inline]
    pub(super) fn note(&mut self, took: Option<Duration>, line: &(impl CurrentLine + ?Sized)) {
        if self.threshold.is_some_and(|threshold| took.unwrap_or_default() >= threshold) {
            self.add(took, line);
        }
    }

    fn add(&mut self, took: Option<Duration>, line: &(impl CurrentLine + ?Sized)) {
        let Some(until) = line.when() else { return };
        let from = until.earlier_by(took.unwrap_or_default());
        let is_before = |a: &When, b: &When| a.order_within(b) == Some(Ordering::Less);
        let is_close = |a: &When, b: &When| a.difference(b).is_some_and(|gap| gap <= MAX_GAP);
        let last = self.recent.back_mut();
        if let Some(burst) =
            last.filter(|burst| is_close(&from, &burst.until) && is_close(&burst.from, &until))
        {
            if is_before(&from, &burst.from) {
                burst.from = from;
            }
            if is_before(&burst.until, &until) {
                burst.until = until;
            }
            if took > burst.longest {
                (burst.longest, burst.mark) = (took, line.mark());
            }
            return;
        }
        if self.recent.len() >= MAX_BURSTS {
            // In a log that runs backwards the first lines are the newest.
            if self.recent.back().is_some_and(|last| is_before(&until, &last.from)) {
                return;
            }
            self.recent.pop_front();
        }
        self.recent.push_back(Burst { from, until, longest: took, mark: line.mark() });
    }
}
