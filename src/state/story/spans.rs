//! A set of stretches of time that can be searched quickly.

use std::collections::BTreeMap;

use jiff::{SignedDuration, Timestamp};

use super::{Happening, Who};

/// Returns a time moved by `span`, or unchanged at the ends of the calendar.
pub(super) fn moved(at: Timestamp, span: SignedDuration) -> Timestamp {
    at.checked_add(span).unwrap_or(at)
}

/// Sorted stretches that do not overlap.
#[derive(Debug, Default)]
pub(super) struct Spans(Vec<(Timestamp, Timestamp)>);

impl FromIterator<(Timestamp, Timestamp)> for Spans {
    fn from_iter<I: IntoIterator<Item = (Timestamp, Timestamp)>>(spans: I) -> Self {
        let mut spans = Vec::from_iter(spans);
        spans.sort_unstable();
        spans.dedup_by(|next, kept| {
            let overlaps = next.0 <= kept.1;
            if overlaps {
                kept.1 = kept.1.max(next.1);
            }
            overlaps
        });
        Self(spans)
    }
}

impl Spans {
    /// Returns the times of the happenings that `is_wanted` accepts.
    pub(super) fn of(all: &[Happening], is_wanted: impl Fn(&Happening) -> bool) -> Self {
        all.iter().filter(|it| is_wanted(it)).map(|it| (it.from, it.until)).collect()
    }

    /// Like [`Self::of`], for each member.
    pub(super) fn by_member(
        all: &[Happening],
        is_wanted: impl Fn(&Happening) -> bool,
    ) -> BTreeMap<Who, Self> {
        let mut spans: BTreeMap<Who, Vec<_>> = BTreeMap::new();
        for it in all.iter().filter(|it| is_wanted(it)) {
            spans.entry(it.who.clone()).or_default().push((it.from, it.until));
        }
        spans.into_iter().map(|(who, own)| (who, Self::from_iter(own))).collect()
    }

    pub(super) fn as_slice(&self) -> &[(Timestamp, Timestamp)] {
        &self.0
    }

    /// Returns the stretches that share a moment with the time from `from` to `until`.
    pub(super) fn within(&self, from: Timestamp, until: Timestamp) -> &[(Timestamp, Timestamp)] {
        let first = self.0.partition_point(|span| span.1 < from);
        let end = self.0.partition_point(|span| span.0 <= until);
        self.0.get(first..end).filter(|_| from <= until).unwrap_or_default()
    }

    pub(super) fn touch(&self, from: Timestamp, until: Timestamp) -> bool {
        let first = self.0.get(self.0.partition_point(|span| span.1 < from));
        from <= until && first.is_some_and(|span| span.0 <= until)
    }

    pub(super) fn contain(&self, at: Timestamp) -> bool {
        self.touch(at, at)
    }

    /// Whether a stretch is at most `distance` from `at`.
    pub(super) fn are_near(&self, at: Timestamp, distance: SignedDuration) -> bool {
        self.touch(moved(at, -distance), moved(at, distance))
    }
}

/// The times at which earlier texts had one kind of line, to recognize copies of these lines.
#[derive(Debug, Default)]
pub(super) struct Told {
    earlier: BTreeMap<Timestamp, Timestamp>,
    /// The times of the latest text. They are indexed only if another text follows.
    latest: Vec<(Timestamp, Timestamp)>,
}

impl Told {
    /// Returns those items of one text that no earlier text had, and records them.
    pub(super) fn new_among<T>(
        &mut self,
        mut items: Vec<T>,
        times: impl Fn(&T) -> (Timestamp, Timestamp),
    ) -> Vec<T> {
        self.earlier.extend(self.latest.iter().map(|&(first, last)| (first, latest_meant(last))));
        if !self.earlier.is_empty() {
            items.retain(|item| !(self.has(times(item).0) && self.has(times(item).1)));
        }
        self.latest = items.iter().map(times).collect();
        items
    }

    fn has(&self, at: Timestamp) -> bool {
        self.earlier.range(..=latest_meant(at)).next_back().is_some_and(|(_, last)| at <= *last)
    }
}

/// Returns the end of the second for a date without a fraction, since a copy may have one.
fn latest_meant(at: Timestamp) -> Timestamp {
    let is_whole = at.subsec_nanosecond() == 0;
    moved(at, SignedDuration::from_nanos(if is_whole { 999_999_999 } else { 0 }))
}
