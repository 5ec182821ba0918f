//! The caches of a text: the assembled histograms, since several rules request the same one, and
//! the last lookup of a name, since samples of one name are consecutive.

use std::{
    fmt,
    sync::{Mutex, PoisonError},
};

use super::{Histogram, Metric, is_used_metric};

/// A lookup key and its result.
struct Entry {
    metric: Metric,
    labels: Box<[(Box<str>, Box<str>)]>,
    histogram: Option<Histogram>,
}

/// The results of all lookups so far. The threads of a second reading share the facts.
#[derive(Default)]
pub(super) struct HistogramCache(Mutex<Vec<Entry>>);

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
        let entries = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(answer) = entries().iter().find(is_same) {
            return answer.histogram.clone();
        }
        let histogram = make();
        let labels = labels.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect();
        entries().push(Entry { metric, labels, histogram: histogram.clone() });
        histogram
    }

    /// Clears the cache, which a new sample invalidates.
    pub(super) fn clear(&mut self) {
        self.0.get_mut().unwrap_or_else(PoisonError::into_inner).clear();
    }
}

/// The last name that was looked up, and whether that metric is used.
#[derive(Clone, Default)]
pub(super) struct LastLookup {
    name: String,
    pub(super) was_used: bool,
}

/// Omits the contents, which are not part of the parsed data.
impl fmt::Debug for LastLookup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LastLookup")
    }
}

impl LastLookup {
    /// Whether a sample of this name belongs to a metric that is used.
    pub(super) fn is_used(&mut self, name: &str) -> bool {
        if self.name != name {
            name.clone_into(&mut self.name);
            self.was_used = is_used_metric(name);
        }
        self.was_used
    }
}
