//! Metrics of one member: since its start, and between two samples.

use jiff::SignedDuration;

use super::{Facts, MemberIndex};
use crate::parse::{
    etcdctl::hex_id,
    log::When,
    metrics::{
        Exposition, Metric, Sample,
        histogram::{Difference, Histogram},
    },
};

/// Minimum number of operations between two samples for them to describe the present
/// (`docs/contracts.md`).
const MIN_RECENT_OPERATIONS: u64 = 100;

/// This many operations between two samples count if their median exceeds `SLOW_MEDIAN_SECS`.
const MIN_SLOW_OPERATIONS: u64 = 5;
const SLOW_MEDIAN_SECS: f64 = 0.128;

/// The period that a measurement covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Window {
    /// Since the process started. A good month can hide a bad hour.
    SinceStart,
    /// Between two samples: the present.
    BetweenSamples,
}

impl Window {
    /// Returns the label used in the report.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::SinceStart => "since start",
            Self::BetweenSamples => "between samples",
        }
    }
}

/// The metrics of one member.
#[derive(Clone, Debug)]
pub struct SampledMetrics {
    /// The member, if known.
    pub member: Option<MemberIndex>,
    /// Samples in order of time.
    pub samples: Vec<Exposition>,
    /// The time from the first sample to the last, if both are dated.
    pub between: Option<SignedDuration>,
    /// When the last sample was taken.
    pub until: Option<When>,
}

impl SampledMetrics {
    /// The newest sample.
    pub fn last(&self) -> Option<&Exposition> {
        self.samples.last()
    }

    /// Whether the two sampling periods overlap.
    pub fn overlaps(&self, other: &Self) -> bool {
        let apart = self.until.zip(other.until).and_then(|(own, theirs)| own.difference(&theirs));
        let (Some(apart), Some(own), Some(theirs)) = (apart, self.between, other.between) else {
            return false;
        };
        if apart.is_negative() { apart.abs() < theirs } else { apart < own }
    }

    /// A gauge of the newest sample that has it.
    pub fn gauge(&self, metric: Metric) -> Option<f64> {
        self.samples.iter().rev().find_map(|s| s.gauge(metric)).map(|(value, _)| value)
    }

    /// Returns a counter's increase from the first sample to the last, summed over the series that
    /// match `passes`. Returns `None` if the process restarted or the counter decreased.
    pub fn rise(&self, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> Option<f64> {
        let (first, last) =
            (self.samples.first().filter(|_| self.samples.len() > 1)?, self.last()?);
        let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
        if start(first) != start(last) || last.labelled(metric).is_empty() {
            return None;
        }
        let rise = total(last, metric, passes) - total(first, metric, passes);
        (rise >= 0.0).then_some(rise)
    }

    /// Returns a counter's value in the newest sample, summed over the series that match `passes`.
    pub fn since_start(&self, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> Option<f64> {
        let last = self.last().filter(|last| !last.labelled(metric).is_empty())?;
        Some(total(last, metric, passes))
    }

    /// Returns a histogram over a window. Between samples, this requires the same process and at
    /// least 100 operations.
    pub fn histogram(&self, metric: Metric, window: Window) -> Option<Histogram> {
        let last = self.last()?.histogram(metric, &[])?;
        match window {
            Window::SinceStart => Some(last),
            Window::BetweenSamples => {
                self.difference(metric).filter(|recent| recent.count() >= MIN_RECENT_OPERATIONS)
            }
        }
    }

    /// Returns the WAL fsyncs between samples, as [`Self::recent`] does.
    pub fn recent_syncs(&self) -> Option<Histogram> {
        self.recent(Metric::WalFsync)
    }

    /// Returns the disk operations between samples. A few are enough if they are slow, since a slow
    /// disk completes few.
    pub fn recent(&self, metric: Metric) -> Option<Histogram> {
        let are_slow = |recent: &Histogram| {
            recent.count() >= MIN_SLOW_OPERATIONS
                && recent.quantile_bounds(0.5).is_some_and(|median| median.gt >= SLOW_MEDIAN_SECS)
        };
        let recent = self.histogram(metric, Window::BetweenSamples);
        recent.or_else(|| self.difference(metric).filter(are_slow))
    }

    /// Returns the observations between samples, however few. A slow disk, for example, completes
    /// few fsyncs.
    pub fn difference(&self, metric: Metric) -> Option<Histogram> {
        match self.last()?.histogram(metric, &[])?.since(&self.before(metric)?) {
            Difference::Histogram(recent) => Some(recent),
            Difference::Reset | Difference::Incomparable => None,
        }
    }

    /// Returns the histogram of the first sample, if there are several samples of the same process.
    pub fn before(&self, metric: Metric) -> Option<Histogram> {
        let first = self.samples.first().filter(|_| self.samples.len() > 1)?;
        let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
        (start(first) == start(self.last()?)).then(|| first.histogram(metric, &[])).flatten()
    }
}

/// Sums the series of a counter. If a text was pasted twice, only the last line of each series
/// counts.
fn total(sample: &Exposition, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> f64 {
    let rows = sample.labelled(metric);
    let is_last = |at: usize, row: &Sample| {
        !rows.iter().skip(at + 1).any(|later| later.labels().eq(row.labels()))
    };
    rows.iter()
        .enumerate()
        .filter(|(at, row)| passes(row) && is_last(*at, row))
        .map(|(_, row)| row.value())
        .sum()
}

/// Minimum time between samples for counting peers by their stream heartbeats: one every 1.7 s on
/// each of two streams (`ConnReadTimeout`, `rafthttp` of 2.1 to 3.7).
const MIN_HEARTBEAT_WINDOW: SignedDuration = SignedDuration::from_secs(10);

/// The share of expected heartbeats that shows every peer is sending. With seven members, one
/// silent peer removes a sixth.
const MIN_HEARTBEAT_SHARE: f64 = 0.9;

/// Whether a member receives traffic from all its peers, including `id`.
///
/// Streams carry heartbeats at a fixed rate, counted under `From="0"`, and followers exchange
/// nothing else. So all peers are sending if the bytes received per peer match the bytes sent to
/// `id`. `etcd_network_active_peers` cannot show this, because streams to a hung process stay open.
fn receives_from_all_peers(measured: &SampledMetrics, id: u64) -> bool {
    let is = |sample: &Sample, label: &str, id: u64| {
        sample.label(label).and_then(|word| hex_id(word.raw())) == Some(id)
    };
    let peers =
        measured.last().map_or(0, |last| last.label_values(Metric::PeerSentBytes, "To").len());
    let sent = measured
        .rise(Metric::PeerSentBytes, &|sample| is(sample, "To", id))
        .filter(|sent| *sent > 0.0);
    let received = measured.rise(Metric::PeerReceivedBytes, &|sample| is(sample, "From", 0));
    let is_long = measured.between.is_some_and(|between| between >= MIN_HEARTBEAT_WINDOW);
    // A member that died in between was sent less than each of the others sent.
    let is_equal = |sent: f64, received: f64| {
        received >= sent * MIN_HEARTBEAT_SHARE && sent >= received * MIN_HEARTBEAT_SHARE
    };
    is_long && sent.zip(received).is_some_and(|(sent, heard)| is_equal(sent * peers as f64, heard))
}

impl Facts {
    /// Whether a member is taking part in raft: another member received its messages between two
    /// samples. Followers send each other almost nothing, so stream heartbeats count too.
    pub fn takes_part(&self, at: MemberIndex) -> bool {
        let Some(id) = self.member(at).and_then(|member| member.id) else { return false };
        let is_it =
            |sample: &Sample| sample.label("From").and_then(|from| hex_id(from.raw())) == Some(id);
        let mut others = self.measured.iter().filter(|measured| measured.member != Some(at));
        others.any(|measured| {
            measured.rise(Metric::PeerReceivedBytes, &is_it).is_some_and(|rise| rise > 0.0)
                || receives_from_all_peers(measured, id)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn measured(texts: &[&str]) -> SampledMetrics {
        let read = |text: &&str| {
            let (mut sample, source) = (Exposition::default(), Source::new("metrics.txt"));
            for (number, line) in (1..).zip(text.lines()) {
                sample.line(source.line(number, line));
            }
            sample
        };
        SampledMetrics {
            member: None,
            samples: texts.iter().map(read).collect(),
            between: None,
            until: None,
        }
    }

    #[test]
    fn counters_are_read_since_the_start_and_between_samples() {
        let both = measured(&[
            "process_start_time_seconds 5\netcd_mvcc_put_total 100",
            "process_start_time_seconds 5\netcd_mvcc_put_total 130",
        ]);
        assert_eq!(
            (both.rise(Metric::Puts, &|_| true), both.since_start(Metric::Puts, &|_| true)),
            (Some(30.0), Some(130.0))
        );
        assert_eq!(
            measured(&["etcd_mvcc_put_total 100"]).rise(Metric::Puts, &|_| true),
            None,
            "one sample"
        );
        assert_eq!(both.rise(Metric::Txns, &|_| true), None, "absent is not zero");
    }

    #[test]
    fn the_increase_is_unknown_after_a_restart() {
        let anew = measured(&[
            "process_start_time_seconds 5\netcd_mvcc_put_total 100",
            "process_start_time_seconds 9\netcd_mvcc_put_total 130",
        ]);
        assert_eq!(anew.rise(Metric::Puts, &|_| true), None);
        let fell = measured(&["etcd_mvcc_put_total 100", "etcd_mvcc_put_total 3"]);
        assert_eq!(fell.rise(Metric::Puts, &|_| true), None);
    }

    #[test]
    fn series_are_added_up_and_those_that_were_pasted_twice_count_once() {
        let row = |method: &str, n: u32| {
            format!("grpc_server_handled_total{{grpc_method=\"{method}\"}} {n}\n")
        };
        let text = row("Put", 3) + &row("Txn", 4) + &row("Put", 5);
        let one = measured(&[&text]);
        assert_eq!(one.since_start(Metric::GrpcHandled, &|_| true), Some(9.0));
        let is_put =
            |row: &Sample| row.label("grpc_method").is_some_and(|method| method.raw() == "Put");
        assert_eq!(one.since_start(Metric::GrpcHandled, &is_put), Some(5.0));
    }
}
