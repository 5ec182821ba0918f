//! Records when lines occurred, in bounded memory.
//!
//! Lines are counted in aligned buckets of time, and only buckets with lines are stored. Their width
//! doubles from one second while there are too many, so rare lines keep their exact times. The
//! buckets do not depend on the order of the lines.

use std::{
    cmp::Ordering,
    mem::{replace, swap},
    time::Duration,
};

use jiff::tz::Offset;

use super::CurrentLine;
use crate::{
    bundle::Citation,
    catalog::{
        MessageId,
        messages::{Class, Message},
        msg,
    },
    parse::log::When,
    sort::StableSort,
    text::Untrusted,
};

/// Maximum number of slices of one activity: about one for each pixel of a chart's width.
pub const MAX_SLICES: usize = 1024;

/// Maximum number of slices of a message that the story does not tell. Its lines only date their
/// neighbours, and a start logs dozens of them. Our own value.
const MAX_UNTOLD_SLICES: usize = 16;

/// The messages of [`Class::Context`] that the story tells. A test holds this against its code.
pub const TOLD_CONTEXT: &[MessageId] = &[
    msg::ALARM_DISARMED,
    msg::AUTH_DISABLED,
    msg::AUTH_ENABLED,
    msg::CLIENT_SNAPSHOT_FETCHED,
    msg::CLUSTER_VERSION_UPDATED,
    msg::DB_COMPACTION_FINISHED,
    msg::DB_DEFRAG_FINISHED,
    msg::DB_DEFRAG_STARTED,
    msg::MEMBER_ADDED,
    msg::MEMBER_FORCED_RESTART,
    msg::MEMBER_REMOVED,
    msg::MEMBER_RESTARTING,
    msg::MEMBER_STARTING_NEW,
    msg::RAFT_BECAME_LEADER,
    msg::RAFT_LEADER_ELECTED,
    msg::RAFT_NEW,
    msg::RAFT_TRANSFER_FINISHED,
    msg::RAFT_TRANSFER_TAKEN,
    msg::SNAP_APPLIED,
];

/// Buckets of 2^40 seconds are wider than the range of all dates.
const MAX_DOUBLINGS: u8 = 40;

/// Maximum number of values in a slice. A cluster has at most seven members.
const MAX_VALUES: usize = 7;

/// Maximum length of a value. The longest real one is `memberID:… alarm:NOSPACE`, with 43 bytes.
const MAX_VALUE_BYTES: usize = 64;

/// The date and the location of a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DatedLine {
    /// The date.
    pub when: When,
    /// The location.
    pub citation: Citation,
}

impl DatedLine {
    fn order(&self) -> ((i64, i32), u64) {
        (self.when.ordinal(), self.citation.position())
    }
}

/// The lines of one bucket of time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slice {
    /// The earliest line.
    pub first: DatedLine,
    /// The latest line.
    pub last: DatedLine,
    /// The number of lines, including those that a logger merged into one.
    pub count: u64,
    /// The longest duration in any line, with that line.
    pub longest: Option<Box<(Duration, DatedLine)>>,
    /// The highest raft term in any line.
    pub term: Option<u64>,
    /// The newest distinct values, such as leaders or exit statuses, oldest first. Each has the
    /// latest line that names it.
    pub values: Vec<(Untrusted, DatedLine)>,
}

impl Slice {
    /// Returns the value of the latest line that has one.
    pub fn value(&self) -> Option<&Untrusted> {
        self.values.last().map(|(value, _)| value)
    }

    #[inline]
    fn bucket(&self, doublings: u8) -> i64 {
        self.last.when.ordinal().0 >> doublings
    }

    /// Adds the lines of a later slice.
    fn append(&mut self, later: &mut Self) {
        swap(&mut self.last, &mut later.last);
        self.count = self.count.saturating_add(later.count);
        self.term = self.term.max(later.term);
        if later.longest.as_deref().is_some_and(|(took, line)| self.is_worst(*took, line.when)) {
            self.longest = later.longest.take();
        }
        later.values.drain(..).for_each(|(value, line)| self.add_value(value.raw(), line));
    }

    /// Whether a line replaces the longest one. Among equals, the earliest counts.
    #[inline]
    fn is_worst(&self, took: Duration, when: When) -> bool {
        self.longest.as_deref().is_none_or(|(longest, line)| {
            took > *longest || took == *longest && when.ordinal() < line.when.ordinal()
        })
    }

    fn add_value(&mut self, value: &str, line: DatedLine) {
        match self.values.iter_mut().find(|(known, _)| known.raw() == value) {
            Some((_, known)) if known.order() < line.order() => *known = line,
            Some(_) => {}
            None => {
                // Most slices have one value.
                self.values.reserve_exact(1);
                self.values.push((value.into(), line));
            }
        }
        self.values.stable_sort_by_key(|(_, line)| line.order());
        if self.values.len() > MAX_VALUES {
            self.values.remove(0);
        }
    }
}

/// The parts of a known message that its slice records.
#[derive(Clone, Copy, Debug)]
pub(super) struct Details<'a> {
    pub took: Option<Duration>,
    pub term: Option<u64>,
    pub value: Option<&'a str>,
}

/// The dated lines of one kind in one text, over time.
#[derive(Clone, Debug)]
pub struct Activity {
    #[expect(clippy::vec_box, reason = "a log with two kinds of dates inserts in the middle")]
    slices: Vec<Box<Slice>>,
    max_slices: usize,
    /// The number of times that the width of the buckets has doubled.
    doublings: u8,
    /// The index of the previous line's slice, which usually takes the next line too.
    current: usize,
    /// The index that was current before the last jump. In a journal of etcd 3.4, dates with and
    /// without a year alternate, and their slices are far apart.
    before_jump: usize,
}

impl Default for Activity {
    fn default() -> Self {
        Self {
            slices: Vec::new(),
            max_slices: MAX_SLICES,
            doublings: 0,
            current: 0,
            before_jump: 0,
        }
    }
}

impl Activity {
    /// Creates the empty activity of a message.
    pub(super) fn of(message: &Message) -> Self {
        let is_told = message.class != Class::Context || TOLD_CONTEXT.contains(&message.id);
        Self { max_slices: if is_told { MAX_SLICES } else { MAX_UNTOLD_SLICES }, ..Self::default() }
    }

    /// Returns the slices. Those with dates of one kind are in order of time, except that January
    /// comes first if there is no year. Dates with and without a year or zone never share a slice.
    pub fn slices(&self) -> &[Box<Slice>] {
        &self.slices
    }

    /// Returns the width of the buckets. A shorter pause may be hidden within a slice.
    pub fn width(&self) -> Duration {
        Duration::from_secs(1 << self.doublings)
    }

    /// Records a line that stands for `count` lines.
    #[inline]
    pub(super) fn note(&mut self, when: When, count: u64, line: &(impl CurrentLine + ?Sized)) {
        let at = when.ordinal();
        if let Some(slice) = self.slices.get_mut(self.current)
            && slice.bucket(self.doublings) == at.0 >> self.doublings
            && slice.last.when.ordinal() <= at
        {
            slice.count = slice.count.saturating_add(count);
            slice.last.when = when;
            line.cite_into(&mut slice.last.citation);
        } else {
            self.note_anywhere(when, count, line);
        }
    }

    /// Adds the details of the line that was recorded last.
    #[inline]
    pub(super) fn note_details(
        &mut self,
        when: When,
        details: Details<'_>,
        line: &(impl CurrentLine + ?Sized),
    ) {
        let Some(slice) = self.slices.get_mut(self.current) else { return };
        let dated = || DatedLine { when, citation: line.cite() };
        if let Some(took) = details.took.filter(|took| slice.is_worst(*took, when)) {
            slice.longest = Some(Box::new((took, dated())));
        }
        if details.term > slice.term {
            slice.term = details.term;
        }
        if let Some(value) = details.value.filter(|value| value.len() <= MAX_VALUE_BYTES) {
            slice.add_value(value, dated());
        }
    }

    /// Records a line that begins a slice or is out of order.
    #[inline(never)]
    fn note_anywhere(&mut self, when: When, count: u64, line: &(impl CurrentLine + ?Sized)) {
        let mut place = self.find(when);
        while place.is_err() && self.slices.len() >= self.max_slices && self.widen() {
            place = self.find(when);
        }
        let previous = replace(&mut self.current, place.unwrap_or_else(|at| at));
        if previous.abs_diff(self.current) > 1 {
            self.before_jump = previous;
        }
        let Some(slice) = place.ok().and_then(|at| self.slices.get_mut(at)) else {
            let last = DatedLine { when, citation: line.cite() };
            let (first, values) = (last.clone(), Vec::new());
            let slice = Slice { first, last, count, longest: None, term: None, values };
            return self.slices.insert(self.current, Box::new(slice));
        };
        slice.count = slice.count.saturating_add(count);
        let end = match when.ordinal() {
            at if at < slice.first.when.ordinal() => &mut slice.first,
            at if at >= slice.last.when.ordinal() => &mut slice.last,
            _ => return,
        };
        end.when = when;
        line.cite_into(&mut end.citation);
    }

    /// Returns the index of a date's slice, or else the index at which to insert it.
    fn find(&self, when: When) -> Result<usize, usize> {
        let bucket = when.ordinal().0 >> self.doublings;
        let order = |slice: &Slice| slice.bucket(self.doublings).cmp(&bucket);
        let order_at = |at: usize| self.slices.get(at).map(|slice| order(slice));
        let near = |at: usize| match order_at(at)? {
            Ordering::Greater => None,
            Ordering::Equal => Some(Ok(at)),
            Ordering::Less => match order_at(at + 1) {
                Some(Ordering::Less) => None,
                Some(Ordering::Equal) => Some(Ok(at + 1)),
                Some(Ordering::Greater) | None => Some(Err(at + 1)),
            },
        };
        let guessed = near(self.current).or_else(|| near(self.before_jump));
        guessed.unwrap_or_else(|| self.slices.binary_search_by(|slice| order(slice)))
    }

    /// Doubles the width of the buckets. Returns false if they cannot grow.
    fn widen(&mut self) -> bool {
        if self.doublings == MAX_DOUBLINGS {
            return false;
        }
        self.doublings += 1;
        let doublings = self.doublings;
        self.slices.dedup_by(|later, earlier| {
            let is_same = later.bucket(doublings) == earlier.bucket(doublings);
            if is_same {
                earlier.append(later);
            }
            is_same
        });
        true
    }

    /// Returns the most slices that the lines so far ever need under a limit. Unlike the present
    /// number, it never falls when lines are added.
    pub(super) fn demand(&self, limit: usize) -> usize {
        limit.min(if self.doublings == 0 { self.slices.len() } else { self.max_slices })
    }

    /// Lowers the number of slices, with the same result as if the limit had always applied.
    pub(super) fn limit_to(&mut self, limit: usize) {
        self.max_slices = self.max_slices.min(limit);
        while self.slices.len() > self.max_slices && self.widen() {}
        self.slices.shrink_to_fit();
        self.current = 0;
    }

    /// Corrects the order of lines with equal dates for a newest-first log.
    pub(super) fn reverse(&mut self) {
        for slice in &mut self.slices {
            if slice.first.when == slice.last.when {
                swap(&mut slice.first, &mut slice.last);
            }
            slice.values.reverse();
            slice.values.stable_sort_by_key(|(_, line)| line.when.ordinal());
        }
    }

    /// Sets the writer's time zone on dates that have none.
    pub(super) fn assume_zone(&mut self, zone: Offset) {
        for slice in &mut self.slices {
            let ends = [&mut slice.first, &mut slice.last].into_iter();
            ends.chain(slice.longest.as_deref_mut().map(|(_, line)| line))
                .chain(slice.values.iter_mut().map(|(_, line)| line))
                .for_each(|line| line.when.place_in(zone));
        }
    }
}
