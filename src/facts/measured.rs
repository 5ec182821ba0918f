//! Metrics of one member: since its start, and between two samples.

use jiff::SignedDuration;

use super::{Facts, MemberAt};
use crate::parse::{
    etcdctl::hex_id,
    log::When,
    metrics::{
        Exposition, Metric, Sample,
        histogram::{Difference, Histogram},
    },
};

/// Fewest operations between two samples that say anything about the present (`docs/contracts.md`).
const FEWEST_RECENT: u64 = 100;

/// Of so few syncs between two samples every other one has to take longer than this, in seconds, before they count.
const FEWEST_SLOW: u64 = 5;
const SLOW_MEDIAN: f64 = 0.128;

/// Over which time something was measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Window {
    /// Since the process started: a month of good hides a bad hour.
    SinceStart,
    /// Between two samples: the present.
    BetweenSamples,
}

impl Window {
    /// As the report prints it.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::SinceStart => "since start",
            Self::BetweenSamples => "between samples",
        }
    }
}

/// The metrics of one member.
#[derive(Clone, Debug)]
pub struct Measured {
    /// Whose; unknown where nothing tells.
    pub member: Option<MemberAt>,
    /// Samples in order of time.
    pub samples: Vec<Exposition>,
    /// Time from the first sample to the last, where it is known of both.
    pub between: Option<SignedDuration>,
    /// When the last sample was taken.
    pub until: Option<When>,
}

impl Measured {
    /// The newest sample.
    pub fn last(&self) -> Option<&Exposition> {
        self.samples.last()
    }

    /// Whether both were measured at some time in which the other was, too.
    pub fn is_beside(&self, other: &Self) -> bool {
        let apart = self.until.zip(other.until).and_then(|(own, theirs)| own.difference(&theirs));
        let (Some(apart), Some(own), Some(theirs)) = (apart, self.between, other.between) else { return false };
        if apart.is_negative() { apart.abs() < theirs } else { apart < own }
    }

    /// A gauge of the newest sample that has it.
    pub fn gauge(&self, metric: Metric) -> Option<f64> {
        self.samples.iter().rev().find_map(|s| s.gauge(metric)).map(|(value, _)| value)
    }

    /// How much a counter rose between the first and the last sample, all its series together that pass. Nothing is known of a process that
    /// was started anew in between, or whose count fell.
    pub fn rise(&self, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> Option<f64> {
        let (first, last) = (self.samples.first().filter(|_| self.samples.len() > 1)?, self.last()?);
        let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
        if start(first) != start(last) || last.labelled(metric).is_empty() {
            return None;
        }
        let rise = total(last, metric, passes) - total(first, metric, passes);
        (rise >= 0.0).then_some(rise)
    }

    /// What a counter of the newest sample came to since the start of the process, all its series together that pass.
    pub fn since_start(&self, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> Option<f64> {
        let last = self.last().filter(|last| !last.labelled(metric).is_empty())?;
        Some(total(last, metric, passes))
    }

    /// A histogram over a window. Between samples only where the process is the same one and at least 100 operations were done.
    pub fn histogram(&self, metric: Metric, window: Window) -> Option<Histogram> {
        let last = self.last()?.histogram(metric, &[])?;
        match window {
            Window::SinceStart => Some(last),
            Window::BetweenSamples => self.difference(metric).filter(|recent| recent.count() >= FEWEST_RECENT),
        }
    }

    /// The syncs of the write-ahead log between samples: of a disk that is slow few are enough, for it does no more.
    pub fn recent_syncs(&self) -> Option<Histogram> {
        let are_slow = |recent: &Histogram| {
            recent.count() >= FEWEST_SLOW && recent.quantile_bounds(0.5).is_some_and(|median| median.gt >= SLOW_MEDIAN)
        };
        let recent = self.histogram(Metric::WalFsync, Window::BetweenSamples);
        recent.or_else(|| self.difference(Metric::WalFsync).filter(are_slow))
    }

    /// What was done between samples, however little it was: for what is slow in itself, as a slow disk does few syncs.
    pub fn difference(&self, metric: Metric) -> Option<Histogram> {
        match self.last()?.histogram(metric, &[])?.since(&self.before(metric)?) {
            Difference::Histogram(recent) => Some(recent),
            Difference::Reset | Difference::Incomparable => None,
        }
    }

    /// What was done up to the first of several samples of one process: the time before the present.
    pub fn before(&self, metric: Metric) -> Option<Histogram> {
        let first = self.samples.first().filter(|_| self.samples.len() > 1)?;
        let start = |s: &Exposition| s.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
        (start(first) == start(self.last()?)).then(|| first.histogram(metric, &[])).flatten()
    }
}

/// The sum over the series of a counter; of a text that was pasted twice each series counts once, by its last line.
fn total(sample: &Exposition, metric: Metric, passes: &dyn Fn(&Sample) -> bool) -> f64 {
    let rows = sample.labelled(metric);
    let is_last = |at: usize, row: &Sample| !rows.iter().skip(at + 1).any(|later| later.labels().eq(row.labels()));
    rows.iter().enumerate().filter(|(at, row)| passes(row) && is_last(*at, row)).map(|(_, row)| row.value()).sum()
}

/// So many beats tell how many peers send them: one each 1.7 s on each of two streams (`ConnReadTimeout`, `rafthttp` of 2.1 to 3.7).
const BEATS: SignedDuration = SignedDuration::from_secs(10);

/// The share of all beats that has to be there for everybody to be heard: of seven members one that is silent takes a sixth.
const ALL_HEARD: f64 = 0.9;

/// Whether a member heard from all of its peers, this one among them. Members keep their streams open by beats at one pace, which count for nobody
/// (`From="0"`), and between followers nothing else is sent: who gets as many from each as it sends to this one hears all. That the streams are open
/// (`etcd_network_active_peers`) says nothing: those to a process that hangs stay open.
fn hears_all(measured: &Measured, id: u64) -> bool {
    let is = |sample: &Sample, label: &str, id: u64| sample.label(label).and_then(|word| hex_id(word.raw())) == Some(id);
    let peers = measured.last().map_or(0, |last| last.label_values(Metric::PeerSentBytes, "To").len());
    let sent = measured.rise(Metric::PeerSentBytes, &|sample| is(sample, "To", id)).filter(|sent| *sent > 0.0);
    let heard = measured.rise(Metric::PeerReceivedBytes, &|sample| is(sample, "From", 0));
    let is_long = measured.between.is_some_and(|between| between >= BEATS);
    // To a member that died in between less was sent than came from each of the others.
    let is_equal = |sent: f64, heard: f64| heard >= sent * ALL_HEARD && sent >= heard * ALL_HEARD;
    is_long && sent.zip(heard).is_some_and(|(sent, heard)| is_equal(sent * peers as f64, heard))
}

impl Facts {
    /// Whether a member takes part in raft: another one heard from it between its two samples, so that it runs and works. That nobody did says
    /// nothing, for followers send each other next to nothing: between these the beats of the streams tell it.
    pub fn takes_part(&self, at: MemberAt) -> bool {
        let Some(id) = self.member(at).and_then(|member| member.id) else { return false };
        let is_it = |sample: &Sample| sample.label("From").and_then(|from| hex_id(from.raw())) == Some(id);
        let mut others = self.measured.iter().filter(|measured| measured.member != Some(at));
        others.any(|measured| {
            measured.rise(Metric::PeerReceivedBytes, &is_it).is_some_and(|rise| rise > 0.0) || hears_all(measured, id)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn measured(texts: &[&str]) -> Measured {
        let read = |text: &&str| {
            let (mut sample, source) = (Exposition::default(), Source::new("metrics.txt"));
            for (number, line) in (1..).zip(text.lines()) {
                sample.line(source.line(number, line));
            }
            sample
        };
        Measured { member: None, samples: texts.iter().map(read).collect(), between: None, until: None }
    }

    #[test]
    fn a_counter_is_told_since_the_start_and_between_samples() {
        let both = measured(&[
            "process_start_time_seconds 5\netcd_mvcc_put_total 100",
            "process_start_time_seconds 5\netcd_mvcc_put_total 130",
        ]);
        assert_eq!((both.rise(Metric::Puts, &|_| true), both.since_start(Metric::Puts, &|_| true)), (Some(30.0), Some(130.0)));
        assert_eq!(measured(&["etcd_mvcc_put_total 100"]).rise(Metric::Puts, &|_| true), None, "one sample");
        assert_eq!(both.rise(Metric::Txns, &|_| true), None, "absent is not zero");
    }

    #[test]
    fn a_process_that_was_started_anew_has_risen_by_nothing_that_is_known() {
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
        let row = |method: &str, n: u32| format!("grpc_server_handled_total{{grpc_method=\"{method}\"}} {n}\n");
        let text = row("Put", 3) + &row("Txn", 4) + &row("Put", 5);
        let one = measured(&[&text]);
        assert_eq!(one.since_start(Metric::GrpcHandled, &|_| true), Some(9.0));
        let is_put = |row: &Sample| row.label("grpc_method").is_some_and(|method| method.raw() == "Put");
        assert_eq!(one.since_start(Metric::GrpcHandled, &is_put), Some(5.0));
    }
}
