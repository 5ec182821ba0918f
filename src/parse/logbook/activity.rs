//! Records when lines occurred, in bounded memory.
//!
//! Lines are counted in aligned buckets of time, and only buckets with lines are stored. Their width
//! doubles from one second while there are too many, so rare lines keep their exact times. The
//! buckets do not depend on the order of the lines.

use std::{mem::swap, time::Duration};

use jiff::tz::Offset;

use super::CurrentLine;
use crate::{bundle::Citation, parse::log::When, text::Untrusted};

/// Maximum number of slices of one activity: about one for each pixel of a chart's width.
pub const MAX_SLICES: usize = 1024;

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
    pub longest: Option<(Duration, DatedLine)>,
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
        if later.longest.as_ref().is_some_and(|(took, line)| self.is_worst(*took, line.when)) {
            self.longest = later.longest.take();
        }
        later.values.drain(..).for_each(|(value, line)| self.add_value(value.raw(), line));
    }

    /// Whether a line replaces the longest one. Among equals, the earliest counts.
    #[inline]
    fn is_worst(&self, took: Duration, when: When) -> bool {
        self.longest.as_ref().is_none_or(|(longest, line)| {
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
        self.values.sort_by_key(|(_, line)| line.order());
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
    slices: Vec<Slice>,
    max_slices: usize,
    /// The number of times that the width of the buckets has doubled.
    doublings: u8,
    /// The index of the previous line's slice, which usually takes the next line too.
    current: usize,
}

impl Default for Activity {
    fn default() -> Self {
        Self { slices: Vec::new(), max_slices: MAX_SLICES, doublings: 0, current: 0 }
    }
}

impl Activity {
    /// Returns the slices. Those with dates of one kind are in order of time, except that January
    /// comes first if there is no year. Dates with and without a year or zone never share a slice.
    pub fn slices(&self) -> &[Slice] {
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
            slice.longest = Some((took, dated()));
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
        self.current = place.unwrap_or_else(|at| at);
        let Some(slice) = place.ok().and_then(|at| self.slices.get_mut(at)) else {
            let last = DatedLine { when, citation: line.cite() };
            let (first, values) = (last.clone(), Vec::new());
            if self.slices.is_empty() {
                // Most messages occur once, and a slice is large.
                self.slices.reserve_exact(1);
            }
            let slice = Slice { first, last, count, longest: None, term: None, values };
            return self.slices.insert(self.current, slice);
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
        let bucket_of = |slice: &Slice| slice.bucket(self.doublings);
        if self.slices.last().is_none_or(|last| bucket_of(last) < bucket) {
            return Err(self.slices.len());
        }
        let is_at = |at: &usize| self.slices.get(*at).map(bucket_of) == Some(bucket);
        let nearby = [self.current, self.current + 1].into_iter().find(is_at);
        nearby.map_or_else(|| self.slices.binary_search_by_key(&bucket, bucket_of), Ok)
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
            slice.values.sort_by_key(|(_, line)| line.when.ordinal());
        }
    }

    /// Sets the writer's time zone on dates that have none.
    pub(super) fn assume_zone(&mut self, zone: Offset) {
        for slice in &mut self.slices {
            let ends = [&mut slice.first, &mut slice.last].into_iter();
            ends.chain(slice.longest.iter_mut().map(|(_, line)| line))
                .chain(slice.values.iter_mut().map(|(_, line)| line))
                .for_each(|line| line.when.place_in(zone));
        }
    }
}
