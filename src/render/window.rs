//! Finds the period of a histogram that a finding speaks of, so that its headline, its evidence and
//! the member table show the same figures.

use crate::diagnosis::{Diagnosis, Evidence, Finding, Measurement};

const RECENT: &str = "between samples";

/// Returns the p99 that a finding's sentence gives as exceeded, in seconds.
pub(super) fn exceeded_p99(finding: &Finding) -> Option<f64> {
    finding.numbers.get("p99_over_us").map(|us| *us as f64 / 1e6)
}

/// Returns the window in which one of the finding's members has the finding's figures. Without
/// such a window, it is the one between two samples, which shows the present.
pub(super) fn of_finding(
    diagnosis: &Diagnosis,
    finding: Option<&Finding>,
    metric: &str,
) -> &'static str {
    let has_figures = |measured: &&Measurement| {
        finding.is_some_and(|finding| {
            let is_own = measured.member.as_ref().is_none_or(|key| finding.members.contains(key));
            let count = finding.numbers.get("fsyncs").and_then(|n| u64::try_from(*n).ok());
            let p99 = measured.p99.zip(exceeded_p99(finding));
            is_own
                && count.is_none_or(|count| count == measured.count)
                && p99.is_some_and(|(own, named)| (own.gt - named).abs() < 1e-6)
        })
    };
    let all = diagnosis.measurements.iter().filter(|measured| measured.name == metric);
    all.filter(has_figures)
        .min_by_key(|measured| measured.window != RECENT)
        .map_or(RECENT, |measured| measured.window)
}

/// Whether a quoted bucket is from an earlier sample than this histogram since the start.
pub(super) fn is_of_earlier_sample(shown: &Evidence, since_start: &Measurement) -> bool {
    let quoted = || {
        let (le, rest) = shown.quote.excerpt().raw().split_once("le=\"")?.1.split_once('"')?;
        let n = rest.split_once('}')?.1.split_whitespace().next()?;
        Some((le.parse::<f64>().ok()?, n.parse::<f64>().ok()?))
    };
    since_start.window != RECENT
        && quoted().is_some_and(|(le, n)| {
            let mut buckets = since_start.buckets.iter();
            buckets.any(|bucket| (bucket.le - le).abs() < 1e-9 && n < bucket.n as f64)
        })
}
