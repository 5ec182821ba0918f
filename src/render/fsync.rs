//! The share of fast WAL fsyncs. A healthy report shows it because operators judge a disk by this
//! figure.

use super::{answer::Answer, lines::MAX_MEMBER_COLUMNS, units::bucket, wrap};
use crate::{
    diagnosis::{Diagnosis, Measurement, Within},
    words::{TextWords, Values, fill},
};

/// The last bound of etcd's histogram below the 10 ms that its FAQ recommends, in seconds.
const FAST_FSYNC_SECS: f64 = 0.008;

fn fast(measured: &Measurement) -> Option<&Within> {
    // A histogram that was cut off has no upper bound, and its total lacks the slow fsyncs.
    measured.p99?.le?;
    measured.within.iter().find(|within| {
        measured.name == "wal_fsync" && (within.le - FAST_FSYNC_SECS).abs() < 1e-9 && within.of > 0
    })
}

/// Returns a sentence like `99.95 % of WAL fsyncs within 8 ms (292001 of 292136)`, or `None` for
/// other histograms.
pub(super) fn share(measured: &Measurement, words: &TextWords) -> Option<String> {
    let within = fast(measured)?;
    let values =
        [("percent", within.percent()), ("n", within.n.to_string()), ("of", within.of.to_string())];
    Some(fill(words.fsync_share, &Values::from(values)))
}

/// Returns the histogram with the smallest share of fast fsyncs. For each member, the window
/// between two samples is used if it was measured.
pub(super) fn slowest(diagnosis: &Diagnosis) -> Option<&Measurement> {
    let all =
        || diagnosis.measurements.iter().filter_map(|measured| Some((measured, fast(measured)?)));
    let is_recent = |measured: &Measurement| measured.window == "between samples";
    let is_newest = |own: &Measurement| {
        is_recent(own) || !all().any(|(other, _)| other.member == own.member && is_recent(other))
    };
    let ratio = |within: &Within| within.n as f64 / within.of as f64;
    all()
        .filter(|(measured, _)| is_newest(measured))
        .min_by(|a, b| ratio(a.1).total_cmp(&ratio(b.1)))
        .map(|(measured, _)| measured)
}

/// The first bound of etcd's histogram that is certainly above the recommended 10 ms, and the last
/// one below the 500 ms of the alert `etcdHighFsyncDurations` (3.4 to 3.7), in seconds.
const ABOVE_RECOMMENDATION_SECS: f64 = 0.016;
const BELOW_ALERT_SECS: f64 = 0.256;

/// Returns the sentence that says why a healthy report accepts a p99 above etcd's recommendation.
pub(super) fn why_tolerated(
    diagnosis: &Diagnosis,
    answer: &Answer<'_>,
    words: &TextWords,
) -> Option<String> {
    let measured = slowest(diagnosis).filter(|_| answer.is_healthy())?;
    let timing =
        diagnosis.claims.timing(measured.member.as_ref(), measured.name, measured.window)?;
    let p99 = timing.tail.p99().filter(|p99| {
        p99.gt >= ABOVE_RECOMMENDATION_SECS && p99.le.is_some_and(|le| le <= BELOW_ALERT_SECS)
    })?;
    let mut values = Values::from([("p99", bucket(p99))]);
    let member = measured.member.as_ref().map(|key| key.escaped().to_string());
    values.extend(member.map(|key| ("member", wrap::cut_name(&key, MAX_MEMBER_COLUMNS))));
    Some(fill(words.fsync_tolerated, &values))
}
