//! Builds the data of the charts over time from the series: the whole recorded time, and a close
//! view of the worst episode.

mod thinning;
mod values;

use std::collections::BTreeMap;

use self::thinning::{Buckets, Line};
use crate::{
    diagnosis::{
        ChartView, Charts, Condition, History, MemberChart, MsRange, PatternRow, Quantity,
    },
    facts::{Facts, Series},
    recording::{Interval, Signal, format::Origin},
    text::Untrusted,
};

/// Maximum number of members in the charts. etcd's FAQ advises against more than seven.
const MAX_MEMBERS: usize = 7;

/// Maximum number of series of one member. There is normally one for each source.
const MAX_SERIES: usize = 6;

/// The close view shows at least this much time, and this many samples, on both sides of its
/// episode.
const MIN_MARGIN_MS: i64 = 60_000;
const MIN_MARGIN_SAMPLES: i64 = 6;

/// The close view is left out unless it magnifies at least this much.
const MIN_MAGNIFICATION: i64 = 5;

/// A member or host with its series, the most detailed source first.
struct Subject<'f> {
    key: Untrusted,
    series: Vec<&'f Series>,
}

/// Returns the charts, or `None` if nothing was measured over time.
pub(super) fn charts(facts: &Facts, history: Option<&History>) -> Option<Charts> {
    let mut subjects = subjects(facts);
    let omitted = subjects.len().saturating_sub(MAX_MEMBERS);
    subjects.truncate(MAX_MEMBERS);
    let all = || subjects.iter().flat_map(|subject| subject.series.iter().copied());
    // A month of sar's files would shrink an hour of etcd's metrics to a single point.
    let range = extent(all().filter(|series| is_of_etcd(series))).or_else(|| extent(all()))?;
    let patterns = history.map(|history| history.patterns.as_slice()).unwrap_or_default();
    let close = (patterns.iter().enumerate())
        .find_map(|(at, pattern)| Some((at, around_worst(pattern, &subjects)?.within(range)?)))
        .filter(|(_, close)| close.length() <= range.length() / MIN_MAGNIFICATION)
        .map(|(at, close)| (at, view(&subjects, close)));
    let quota_kib = |series: &Series| {
        let last = series.steps.iter().rev().find_map(|step| step.interval.get(Signal::QuotaKib));
        u64::try_from(last?).ok().filter(|kib| *kib > 0)
    };
    let quota_bytes = all().filter_map(quota_kib).min().map(|kib| kib.saturating_mul(1024));
    Some(Charts { whole: view(&subjects, range), close, quota_bytes, omitted })
}

/// Groups the series by member. Hosts without a known member come last.
fn subjects(facts: &Facts) -> Vec<Subject<'_>> {
    let mut grouped: BTreeMap<(bool, Untrusted), Vec<&Series>> = BTreeMap::new();
    for series in facts.series.iter().filter(|series| !series.steps.is_empty()) {
        let key = series.member.map_or_else(|| series.host.clone(), |at| facts.key(at));
        grouped.entry((series.member.is_none(), key)).or_default().push(series);
    }
    let mut subjects = Vec::new();
    for ((_, key), mut series) in grouped {
        series.sort_by_key(|series| (series.origin, series.step_ms));
        series.truncate(MAX_SERIES);
        subjects.push(Subject { key, series });
    }
    subjects.sort_by_cached_key(|subject| !subject.series.iter().any(|series| is_of_etcd(series)));
    subjects
}

fn is_of_etcd(series: &Series) -> bool {
    const SIGNALS: [Signal; 7] = [
        Signal::Up,
        Signal::HasLeader,
        Signal::IsLeader,
        Signal::Fsyncs,
        Signal::Commits,
        Signal::RoundTrips,
        Signal::DbKib,
    ];
    let has_any = |interval: &Interval| SIGNALS.iter().any(|it| interval.get(*it).is_some());
    series.origin != Origin::Sar && series.steps.iter().any(|step| has_any(&step.interval))
}

fn range_of(interval: &Interval) -> MsRange {
    MsRange { from: interval.from_ms, to: interval.to_ms() }
}

/// Returns the time from the first sample to the last.
fn extent<'f>(all: impl Iterator<Item = &'f Series>) -> Option<MsRange> {
    let ends = all.flat_map(|series| [series.steps.first(), series.steps.last()]).flatten();
    ends.map(|step| range_of(&step.interval))
        .reduce(|a, b| MsRange { from: a.from.min(b.from), to: a.to.max(b.to) })
}

/// Returns the time around a pattern's worst recorded episode. That is the one with the slowest
/// disk if the disk stalled, and otherwise the longest.
fn around_worst(pattern: &PatternRow, subjects: &[Subject<'_>]) -> Option<MsRange> {
    let is_concerned = |subject: &&Subject<'_>| {
        pattern.members.is_empty() || pattern.members.contains(&subject.key)
    };
    let rated = pattern.episodes.iter().filter_map(|episode| {
        let range = MsRange::from(*episode);
        let steps = || {
            let all = subjects.iter().filter(is_concerned).flat_map(|subject| &subject.series);
            all.flat_map(|series| series.between(range.from, range.to.saturating_add(1)))
        };
        let step_ms = steps().map(|step| step.interval.length_ms()).min()?;
        let slowest = steps()
            .filter(|_| pattern.kind == "disk-stall")
            .flat_map(|step| values::slowest_disk_bound_ms(&step.interval))
            .max();
        Some(((slowest, range.length()), range, step_ms))
    });
    let (_, range, step_ms) = rated.max_by_key(|(rating, ..)| *rating)?;
    let margin = range.length().max(MIN_MARGIN_MS).max(step_ms.saturating_mul(MIN_MARGIN_SAMPLES));
    Some(MsRange { from: range.from.saturating_sub(margin), to: range.to.saturating_add(margin) })
}

fn view(subjects: &[Subject<'_>], range: MsRange) -> ChartView {
    let buckets = Buckets::of(range);
    let all = || subjects.iter().flat_map(|subject| subject.series.iter().copied());
    ChartView {
        range,
        bucket_ms: buckets.length_ms,
        members: subjects.iter().map(|subject| member_chart(subject, buckets)).collect(),
        etcd_gaps: gaps(all().filter(|series| is_of_etcd(series)), buckets),
        gaps: gaps(all(), buckets),
    }
}

/// Returns the times that none of the series covers.
fn gaps<'f>(all: impl Iterator<Item = &'f Series>, buckets: Buckets) -> Vec<MsRange> {
    let range = buckets.range;
    let (mut covered, mut step_ms) = (Vec::new(), 0);
    for series in all {
        step_ms = step_ms.max(series.step_ms);
        let steps = series.between(range.from, range.to);
        for run in steps.chunk_by(|a, b| a.interval.to_ms() >= b.interval.from_ms) {
            covered.extend(run.first().zip(run.last()).map(|(first, last)| MsRange {
                from: first.interval.from_ms,
                to: last.interval.to_ms(),
            }));
        }
    }
    covered.sort_unstable();
    let (mut gaps, mut known_until) = (Vec::new(), range.from);
    for run in covered.into_iter().chain([MsRange { from: range.to, to: range.to }]) {
        let gap = MsRange { from: known_until, to: run.from };
        // Members are not sampled at the same moment, so their series begin and end a step apart.
        let is_at_edge = gap.from == range.from || gap.to == range.to;
        if gap.from < gap.to && !(is_at_edge && gap.length() <= step_ms) {
            buckets.add_range(&mut gaps, gap);
        }
        known_until = known_until.max(run.to);
    }
    gaps
}

fn member_chart(subject: &Subject<'_>, buckets: Buckets) -> MemberChart {
    let mut chart = MemberChart { key: subject.key.clone(), ..MemberChart::default() };
    for (at, series) in subject.series.iter().enumerate() {
        let better = subject.series.get(..at).unwrap_or_default();
        add_series(&mut chart, series, better, buckets);
    }
    let of_etcd = || subject.series.iter().copied().filter(|series| is_of_etcd(series));
    if of_etcd().next().is_some() {
        chart.conditions.insert(Condition::NotRecorded, gaps(of_etcd(), buckets));
    }
    chart.lines.retain(|_, points| !points.is_empty());
    chart.conditions.retain(|_, ranges| !ranges.is_empty());
    chart
}

/// Adds the values of a series, except where a more detailed series has measured the same.
fn add_series(chart: &mut MemberChart, series: &Series, better: &[&Series], buckets: Buckets) {
    let mut lines = Quantity::ALL.map(|quantity| (quantity, Line::new(buckets)));
    let mut conditions: BTreeMap<Condition, Vec<MsRange>> = BTreeMap::new();
    let mut known_until = None;
    for step in series.between(buckets.range.from, buckets.range.to) {
        let interval = &step.interval;
        let Some(range) = range_of(interval).within(buckets.range) else { continue };
        let follows_gap = known_until.replace(range.to).is_some_and(|until| until < range.from);
        let middle = range.from.saturating_add(range.length() / 2);
        let others: Vec<&Interval> = (better.iter())
            .flat_map(|series| series.between(middle, middle.saturating_add(1)))
            .map(|step| &step.interval)
            .collect();
        for (quantity, line) in &mut lines {
            let is_known = others.iter().any(|other| values::is_measured(*quantity, other));
            if follows_gap || is_known {
                line.interrupt();
            }
            match values::value(*quantity, interval) {
                _ if is_known => {}
                Some(value) => line.add(range, value),
                None if values::is_measured(*quantity, interval) => {}
                None => line.add_unmeasured(range),
            }
        }
        let is_new = others.iter().all(|other| values::condition(other).is_none());
        if let Some(condition) = values::condition(interval).filter(|_| is_new) {
            buckets.add_range(conditions.entry(condition).or_default(), range);
        }
    }
    for (quantity, line) in lines {
        chart.lines.entry(quantity).or_default().extend(line.into_points());
    }
    for (condition, ranges) in conditions {
        chart.conditions.entry(condition).or_default().extend(ranges);
    }
}
