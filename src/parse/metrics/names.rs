//! The metrics that are read, each under all the names that it had in etcd 2.1 to 3.7.

// `Metric`, and its names: what `build/metrics.rs` makes of `metrics.txt`.
include!(concat!(env!("OUT_DIR"), "/metrics.rs"));

/// One name of a metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MetricName {
    /// The name; histograms and summaries add `_bucket`, `_sum` and `_count`.
    pub name: &'static str,
    /// The first release of each minor series that has it. Later series have it from their start; of a series without a patch level
    /// the whole is taken to have it.
    pub since: &'static [&'static str],
    /// The last minor series that has it, if it is gone from the newest.
    pub until: Option<&'static str>,
    /// The type Prometheus knows it by.
    pub kind: Kind,
}

/// A metric's type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Can rise and fall.
    Gauge,
    /// Only rises, until the process is started anew.
    Counter,
    /// Cumulative buckets.
    Histogram,
    /// Quantiles.
    Summary,
}

impl Metric {
    /// Its names, the newest first.
    pub fn names(self) -> &'static [MetricName] {
        NAMES.get(self as usize).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests;
