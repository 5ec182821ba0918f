//! A cache of assembled histograms, since several rules request the same one.

use std::{cell::RefCell, fmt};

use super::{Histogram, Metric};

/// A lookup key and its result.
struct Entry {
    metric: Metric,
    labels: Box<[(Box<str>, Box<str>)]>,
    histogram: Option<Histogram>,
}

/// The results of all lookups so far.
#[derive(Default)]
pub(super) struct HistogramCache(RefCell<Vec<Entry>>);

/// A clone starts with an empty cache.
impl Clone for HistogramCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

/// Omits the contents, which are not part of the parsed data.
impl fmt::Debug for HistogramCache {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Asked")
    }
}

impl HistogramCache {
    /// Returns the histogram of a metric with these labels, calling `make` only on the first
    /// lookup.
    pub(super) fn get_or_insert_with(
        &self,
        metric: Metric,
        labels: &[(&str, &str)],
        make: impl FnOnce() -> Option<Histogram>,
    ) -> Option<Histogram> {
        let is_same = |answer: &&Entry| {
            let asked = answer.labels.iter().map(|(name, value)| (&**name, &**value));
            answer.metric == metric && asked.eq(labels.iter().copied())
        };
        if let Some(answer) = self.0.borrow().iter().find(is_same) {
            return answer.histogram.clone();
        }
        let histogram = make();
        let labels = labels.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect();
        self.0.borrow_mut().push(Entry { metric, labels, histogram: histogram.clone() });
        histogram
    }

    /// Clears the cache, which a new sample invalidates.
    pub(super) fn clear(&mut self) {
        self.0.get_mut().clear();
    }
}
