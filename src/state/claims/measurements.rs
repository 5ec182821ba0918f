//! Chooses the histograms that a report may speak of, and makes a claim of each.

use crate::{
    diagnosis::{Claim, Quantile, Subject, Tail, Timing},
    facts::{Facts, Window},
    parse::metrics::{Metric, histogram::Histogram},
    sort::StableSort,
    text::Untrusted,
};

/// The metrics of the disk, with their names in JSON.
const QUANTITIES: [(Metric, &str); 2] =
    [(Metric::WalFsync, "wal_fsync"), (Metric::BackendCommit, "backend_commit")];

/// One member's operations of one kind in one window.
#[derive(Debug)]
pub struct Operations {
    /// The key of the member, if it is known.
    pub member: Option<Untrusted>,
    /// The name of the metric in JSON.
    pub quantity: &'static str,
    /// The window.
    pub window: Window,
    /// The durations; never empty.
    pub histogram: Histogram,
    /// The sample that was subtracted.
    earlier: Option<Histogram>,
}

/// Returns the operations by member, quantity and window.
pub fn disk_operations(facts: &Facts) -> Vec<Operations> {
    let mut all = Vec::new();
    for measured in &facts.measured {
        for (metric, quantity) in QUANTITIES {
            let windows = [
                (Window::SinceStart, measured.histogram(metric, Window::SinceStart), None),
                (Window::BetweenSamples, measured.recent(metric), measured.before(metric)),
            ];
            all.extend(windows.into_iter().filter_map(|(window, histogram, earlier)| {
                let histogram = histogram.filter(|histogram| histogram.count() > 0)?;
                let member = measured.member.map(|at| facts.key(at));
                Some(Operations { member, quantity, window, histogram, earlier })
            }));
        }
    }
    all.stable_sort_by(|a, b| {
        (&a.member, a.quantity, a.window).cmp(&(&b.member, b.quantity, b.window))
    });
    all
}

/// Returns the bucket of a quantile.
pub fn quantile(histogram: &Histogram, q: f64) -> Option<Quantile> {
    let bounds = histogram.quantile_bounds(q)?;
    Some(Quantile { gt: bounds.gt, le: bounds.le.is_finite().then_some(bounds.le) })
}

/// Returns a claim for each histogram whose buckets bound its slow end.
pub(super) fn of_disks(facts: &Facts) -> Vec<Claim<Timing>> {
    let claim = |Operations { member, quantity, window, histogram, earlier }: Operations| {
        let bucket = quantile(&histogram, 0.99).filter(|it| it.gt > 0.0 || it.le.is_some())?;
        let samples = histogram.count();
        let timing =
            Timing { quantity, window: window.as_str(), samples, tail: Tail::of(samples, bucket) };
        let places = earlier.iter().chain([&histogram]).map(Histogram::citation);
        Claim::cited_at(member.map_or(Subject::Cluster, Subject::Member), timing, places)
    };
    disk_operations(facts).into_iter().filter_map(claim).collect()
}
