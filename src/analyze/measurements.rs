//! Builds the report's measurements from the facts: disk latency histograms and peer round-trip
//! times.

use crate::{
    diagnosis::{Bucket, Measurement, RoundTrip, Within},
    facts::{Facts, Window},
    parse::metrics::Metric,
    sort::StableSort,
    state::claims::measurements::{Operations, disk_operations, quantile},
};

/// Returns the WAL fsync and backend commit histograms.
pub(super) fn measurements(facts: &Facts) -> Vec<Measurement> {
    disk_operations(facts).into_iter().map(measurement).collect()
}

/// The bucket bounds to report, in seconds. etcd's FAQ recommends 10 ms for WAL fsyncs and 25 ms
/// for commits, and 8 and 32 ms are the nearest buckets; 128 and 512 ms bracket the mixin's alerts.
const REPORTED_BOUNDS_SECS: [f64; 5] = [0.001, 0.008, 0.032, 0.128, 0.512];

fn measurement(operations: Operations) -> Measurement {
    let histogram = &operations.histogram;
    let within = REPORTED_BOUNDS_SECS
        .iter()
        .filter_map(|le| histogram.within(*le).map(|(n, of)| Within { le: *le, n, of }))
        .collect();
    Measurement {
        member: operations.member,
        name: operations.quantity,
        window: operations.window.as_str(),
        count: histogram.count(),
        p50: quantile(histogram, 0.5),
        p99: quantile(histogram, 0.99),
        within,
        buckets: histogram
            .buckets()
            .iter()
            .map(|bucket| Bucket { le: bucket.le, n: bucket.count })
            .collect(),
        place: None,
    }
}

/// Maximum number of peers reported per member; large clusters have seven members.
const MAX_PEERS: usize = 32;

/// Returns the round-trip times since each measuring member started. With one probe every 30 s, the
/// difference of two samples has too few.
pub(super) fn round_trips(facts: &Facts) -> Vec<RoundTrip> {
    let mut out = Vec::new();
    for measured in &facts.measured {
        let Some(sample) = measured.last() else { continue };
        for peer in sample.label_values(Metric::PeerRoundTrip, "To").into_iter().take(MAX_PEERS) {
            let trips = sample.histogram(Metric::PeerRoundTrip, &[("To", peer.raw())]);
            let Some(trips) = trips.filter(|trips| trips.count() > 0) else { continue };
            out.push(RoundTrip {
                from: measured.member.map(|at| facts.key(at)),
                to: facts.member_of_id(peer.raw()).map_or_else(|| peer.clone(), |at| facts.key(at)),
                window: Window::SinceStart.as_str(),
                count: trips.count(),
                p50: quantile(&trips, 0.5),
                p99: quantile(&trips, 0.99),
            });
        }
    }
    out.stable_sort_by(|a, b| (&a.from, &a.to).cmp(&(&b.from, &b.to)));
    out
}
