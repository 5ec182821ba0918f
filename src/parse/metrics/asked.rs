//! A cache of assembled histograms, since several rules request the same one.

use std::{cell::RefCell, fmt};

use super::{Histogram, Metric};

/// A lookup key and its result.
struct Answer {
    metric: Metric,
    labels: Box<[(Box<str>, Box<str>)]>,
    histogram: Option<Histogram>,
}

/// The results of all lookups so far.
#[derive(Default)]
pub(super) struct Asked(RefCell<Vec<Answer>>);

/// A clone starts with an empty cache.
impl Clone for Asked {
    fn clone(&self) -> Self {
        Self::default()
    }
}

/// Omits the contents, which are not part of the parsed data.
impl fmt::Debug for Asked {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Asked")
    }
}

impl Asked {
    /// Returns the histogram of a metric with these labels, calling `make` only on the first lookup.
    pub(super) fn or_make(
        &self,
        metric: Metric,
        labels: &[(&str, &str)],
        make: impl FnOnce() -> Option<Histogram>,
    ) -> Option<Histogram> {
        let is_same = |answer: &&Answer| {
            let asked = answer.labels.iter().map(|(name, value)| (&**name, &**value));
            answer.metric == metric && asked.eq(labels.iter().copied())
        };
        if let Some(answer) = self.0.borrow().iter().find(is_same) {
            return answer.histogram.clone();
        }
        let histogram = make();
        let labels = labels.iter().map(|(name, value)| ((*name).into(), (*value).into())).collect();
        self.0.borrow_mut().push(Answer { metric, labels, histogram: histogram.clone() });
        histogram
    }

    /// Clears the cache, which a new sample invalidates.
    pub(super) fn forget(&mut self) {
        self.0.get_mut().clear();
    }
}
