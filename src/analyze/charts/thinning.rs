//! Reduces any number of samples to a bounded number of points. Each bucket of time keeps its
//! highest value, so that a stall of seconds is still visible among two weeks.

use crate::diagnosis::{ChartPoint, MsRange};

/// The number of buckets in a view, which gives each about two pixels.
const BUCKETS: i64 = 240;

/// The longest time without a value that a line bridges. etcd probes its peers every 30 s.
const MAX_IDLE_MS: i64 = 75_000;

/// A range of time, divided into equal parts.
#[derive(Clone, Copy)]
pub(super) struct Buckets {
    pub(super) range: MsRange,
    pub(super) length_ms: i64,
}

impl Buckets {
    pub(super) fn of(range: MsRange) -> Self {
        Self { range, length_ms: (range.length() - 1) / BUCKETS + 1 }
    }

    fn index(self, at_ms: i64) -> i64 {
        at_ms.saturating_sub(self.range.from) / self.length_ms
    }

    /// Returns the parts of any ranges that are in view, at most one for each bucket.
    pub(super) fn thin(self, mut ranges: Vec<MsRange>) -> Vec<MsRange> {
        ranges.sort_unstable();
        let mut thinned = Vec::new();
        for range in ranges.into_iter().filter_map(|range| range.within(self.range)) {
            self.add_range(&mut thinned, range);
        }
        thinned
    }

    /// Appends a range to earlier ones. Ranges that touch or begin in the same bucket become one.
    pub(super) fn add_range(self, ranges: &mut Vec<MsRange>, range: MsRange) {
        match ranges.last_mut() {
            Some(last)
                if range.from <= last.to || self.index(range.from) <= self.index(last.from) =>
            {
                last.to = last.to.max(range.to);
            }
            _ => ranges.push(range),
        }
    }
}

/// The points of one quantity, built from values in the order of time.
pub(super) struct Line {
    buckets: Buckets,
    points: Vec<ChartPoint>,
    is_interrupted: bool,
    /// The time since the last value in which samples lacked the quantity.
    unmeasured_ms: i64,
}

impl Line {
    pub(super) fn new(buckets: Buckets) -> Self {
        Self { buckets, points: Vec::new(), is_interrupted: true, unmeasured_ms: 0 }
    }

    /// Notes a gap, so that the next point is not joined to the last.
    pub(super) fn interrupt(&mut self) {
        self.is_interrupted = true;
    }

    /// Notes a sample without the quantity. Less than a bucket of them leaves the line whole, or a
    /// stall during which etcd did not answer would be drawn as a lone dot.
    pub(super) fn add_unmeasured(&mut self, range: MsRange) {
        self.unmeasured_ms = self.unmeasured_ms.saturating_add(range.length());
        self.is_interrupted |= self.unmeasured_ms >= self.buckets.length_ms;
    }

    pub(super) fn add(&mut self, range: MsRange, value: f64) {
        let buckets = self.buckets;
        self.unmeasured_ms = 0;
        match self.points.last_mut() {
            Some(last) if buckets.index(range.from) <= buckets.index(last.range.from) => {
                last.range.to = last.range.to.max(range.to);
                last.value = last.value.max(value);
            }
            last => {
                let max_distance = buckets.length_ms.max(MAX_IDLE_MS);
                let is_near = last
                    .is_some_and(|last| range.from.saturating_sub(last.range.to) <= max_distance);
                let is_joined = !std::mem::take(&mut self.is_interrupted) && is_near;
                self.points.push(ChartPoint { range, value, is_joined });
            }
        }
    }

    pub(super) fn into_points(self) -> Vec<ChartPoint> {
        self.points
    }
}
