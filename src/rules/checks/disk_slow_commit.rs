//! `disk.slow-commit`: backend commits are slow, or writes are blocked, while WAL fsyncs are fast.

use super::prelude::*;
use crate::{
    parse::metrics::histogram::Histogram, rules::queries::late_heartbeats::LateHeartbeats,
    state::limits::MIN_RECURRENCES,
};

/// p99 above which the etcd mixin warns, in seconds (`etcdHighCommitDurations`, contrib/mixin of
/// 3.4 to 3.7: 0.25). The bucket below it ends at 0.256; only one that begins there is surely
/// slower.
const SLOW_P99: f64 = 0.25;

/// Highest acceptable p99 of WAL fsyncs, in seconds: two buckets below the mixin's 0.5.
const FINE_FSYNC: f64 = 0.128;

/// Minimum share of slow commits. Below it, brief process stalls look the same as a slow disk.
const SLOW_SHARE: f64 = 0.05;

/// Highest acceptable median of WAL fsyncs when half of the commits are slow, in seconds.
const FINE_FSYNC_MEDIAN_SECS: f64 = 0.064;

/// Minimum numbers of commits for a meaningful p99 and a meaningful median.
const MIN_COMMITS_FOR_P99: u64 = 100;
const MIN_COMMITS_FOR_MEDIAN: u64 = 30;

/// Minimum number of commits between two samples if half of them were slow. A slow disk commits
/// rarely.
const MIN_RECENT_COMMITS: u64 = 5;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let judged: Vec<Option<FindingBuilder>> = facts.measured.iter().filter_map(assess).collect();
    let is_known = !judged.is_empty();
    let mut drafts: Vec<FindingBuilder> = judged.into_iter().flatten().collect();
    if drafts.is_empty() {
        drafts.extend(LateHeartbeats::all(facts).iter().filter_map(|late| blocked(facts, late)));
    }
    RuleResult::from_findings(drafts, is_known)
}

/// Reports a leader that kept running but could not write. A frozen file system blocks the write
/// before an fsync, so neither the metrics nor the log show a slow one.
fn blocked(facts: &Facts, late: &LateHeartbeats<'_>) -> Option<FindingBuilder> {
    let (timeout, (away, resumed)) = (late.timeout_meanwhile()?, late.longest?);
    let (measured, syncs) = wal_syncs::of_member(facts, late.log.member)?;
    let has_other_cause = syncs.kind != wal_syncs::Kind::Fine
        || wal_syncs::slow_before(facts, measured).is_some()
        || wal_syncs::has_slow_lines(facts, late.log.member)
        || late.log.log.has_message(msg::DB_DEFRAG_STARTED);
    if has_other_cause {
        return None;
    }
    let lines = [resumed, timeout].map(|mark| line_of(facts, late.log, mark));
    let mut draft = FindingBuilder::from_lines("blocked", lines)?;
    draft.for_members(late.log.member).harms(Harm::Slow).at_most(Severity::Warning);
    draft.value("away", format!("{:.0} s", away.as_secs_f64()));
    draft.time_range(moment(resumed), moment(resumed));
    // The line of a late heartbeat is written when the block has ended.
    draft.recovered_if(late.is_over || late.severe < MIN_RECURRENCES as u64);
    Some(draft)
}

/// Returns `None` without metrics, `Some(None)` if commits are fine, and otherwise the finding.
fn assess(measured: &SampledMetrics) -> Option<Option<FindingBuilder>> {
    let (commits, window) = newest(measured, Metric::BackendCommit)?;
    let (syncs, _) = newest(measured, Metric::WalFsync)?;
    let (commit, sync) = (commits.quantile_bounds(0.99)?, syncs.quantile_bounds(0.99)?);
    // If both are slow, the cause is the whole disk or CPU starvation, which other rules report.
    let is_share = commits.share_over(0.256).is_some_and(|share| share >= SLOW_SHARE);
    let by_tail = commit.gt >= SLOW_P99
        && sync.le <= FINE_FSYNC
        && is_share
        && commits.count() >= MIN_COMMITS_FOR_P99;
    // A busy host causes occasional spikes in both, but not in half of all commits.
    let halves = commits.quantile_bounds(0.5).zip(syncs.quantile_bounds(0.5));
    if !by_tail
        && !halves.is_some_and(|(commit, sync)| {
            commit.gt >= SLOW_P99 && sync.le <= FINE_FSYNC_MEDIAN_SECS
        })
    {
        return Some(None);
    }
    let last = measured.last()?;
    let bounds = [0.256, 0.512, 1.024].map(|le| (Metric::BackendCommit, le));
    let bounds = bounds.into_iter().chain([0.032, FINE_FSYNC].map(|le| (Metric::WalFsync, le)));
    let lines = bounds.filter_map(|(metric, le)| last.bucket_quote(metric, le)).map(Evidence::of);
    let mut draft = FindingBuilder::from_lines("measured", lines)?;
    draft.for_members(measured.member).harms(Harm::Slow).at_most(Severity::Warning);
    draft.value("window", window.as_str());
    // The sentence has the figures that decided.
    let (figure, (slow, fast)) = if by_tail { ("p99", (commit, sync)) } else { ("p50", halves?) };
    draft
        .value(figure, format!("{:.0} ms", slow.gt * 1e3))
        .value("fsync", format!("{:.0} ms", fast.le * 1e3));
    draft
        .number("commits", commits.count())
        .number("p99_over_us", (commit.gt * 1e6).round() as i64);
    Some(Some(draft))
}

/// Returns the histogram between samples if there is one, or else the one since the start.
fn newest(measured: &SampledMetrics, metric: Metric) -> Option<(Histogram, Window)> {
    let are_slow = |few: &Histogram| {
        few.count() >= MIN_RECENT_COMMITS
            && few.quantile_bounds(0.5).is_some_and(|median| median.gt >= SLOW_P99)
    };
    let recent = measured
        .histogram(metric, Window::BetweenSamples)
        .or_else(|| measured.difference(metric).filter(are_slow));
    let whole = || {
        measured
            .histogram(metric, Window::SinceStart)
            .filter(|h| h.count() >= MIN_COMMITS_FOR_MEDIAN)
    };
    recent.map(|h| (h, Window::BetweenSamples)).or_else(|| whole().map(|h| (h, Window::SinceStart)))
}
