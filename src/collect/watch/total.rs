//! Makes one counter out of several whose set changes, such as those of threads or disks.

use std::collections::BTreeMap;

/// A counter that starts at zero and never falls.
#[derive(Debug, Default)]
pub(super) struct Total {
    last: BTreeMap<String, u64>,
    sum: u64,
}

impl Total {
    /// Adds the increases of all counters. Returns `None` if there is no counter.
    pub(super) fn add_all(&mut self, counters: BTreeMap<String, u64>) -> Option<u64> {
        let increase = self.increases(&counters).fold(0, u64::saturating_add);
        self.add(increase, counters)
    }

    /// Adds the largest increase of any counter. Returns `None` if there is no counter.
    pub(super) fn add_largest(&mut self, counters: BTreeMap<String, u64>) -> Option<u64> {
        let increase = self.increases(&counters).max().unwrap_or_default();
        self.add(increase, counters)
    }

    /// Forgets the counters, because others of the same names replace them.
    pub(super) fn forget_counters(&mut self) {
        self.last.clear();
    }

    fn increases(&self, counters: &BTreeMap<String, u64>) -> impl Iterator<Item = u64> {
        counters.iter().filter_map(|(name, now)| now.checked_sub(*self.last.get(name)?))
    }

    fn add(&mut self, increase: u64, counters: BTreeMap<String, u64>) -> Option<u64> {
        (self.sum, self.last) = (self.sum.saturating_add(increase), counters);
        (!self.last.is_empty()).then_some(self.sum)
    }
}
