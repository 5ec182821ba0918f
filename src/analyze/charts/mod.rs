//! Builds the data of the charts over time from series and logs: the whole time, and close views of
//! episodes.

mod close_ups;
mod episodes;
mod logs;
mod thinning;
mod values;

pub use close_ups::close_ups;

use std::collections::BTreeMap;

use self::thinning::{Buckets, Line};
use crate::{
    diagnosis::{
        ChartView, Charts, Condition, Diagnosis, MemberChart, MsRange, PatternRow, Quantity,
    },
    facts::{Facts, Series, clocks::Clocks},
    recording::{Interval, Signal, format::Origin},
    sort::StableSort,
    state::story::{Batch, Happening, Track, Tracks, Who, happenings},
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

/// Logs of a shorter time get no chart, because its axis would lack labels.
const MIN_LOGGED_MS: i64 = 2000;

/// A member or host with its series, the most detailed source first, and its logs.
#[derive(Default)]
struct Subject<'f> {
    key: Untrusted,
    series: Vec<&'f Series>,
    track: Track,
}

/// The data from which a view of any time is made.
struct Sources<'f> {
    subjects: Vec<Subject<'f>>,
    omitted: usize,
    client_errors: Vec<Batch>,
}

impl<'f> Sources<'f> {
    fn of(
        facts: &'f Facts,
        clocks: &Clocks,
        happenings: &[Happening],
        diagnosis: &Diagnosis,
    ) -> Self {
        let Tracks { members, client_errors } =
            Tracks::of(facts, clocks, happenings, &diagnosis.claims);
        let mut subjects = subjects(facts, members);
        let omitted = subjects.len().saturating_sub(MAX_MEMBERS);
        subjects.truncate(MAX_MEMBERS);
        Self { subjects, omitted, client_errors }
    }

    fn series(&self) -> impl Iterator<Item = &'f Series> {
        self.subjects.iter().flat_map(|subject| subject.series.iter().copied())
    }

    fn batches(&self) -> impl Iterator<Item = &Batch> {
        let complaints = self.subjects.iter().flat_map(|it| it.track.complaints.values());
        complaints.flatten().chain(&self.client_errors)
    }

    /// Returns the time of the logs, if they have anything to draw.
    fn logged(&self) -> Option<MsRange> {
        let tracks = || self.subjects.iter().map(|subject| &subject.track);
        let states = tracks().flat_map(|it| it.roles.values().chain(it.states.values()));
        let drawn = states.flatten().copied().chain(self.batches().map(|batch| batch.range));
        let drawn = drawn.reduce(MsRange::enclosing)?;
        let range = tracks().filter_map(|it| it.logged).fold(drawn, MsRange::enclosing);
        (range.length() >= MIN_LOGGED_MS).then_some(range)
    }

    /// Returns the shortest time between two of etcd's samples in a range, or 0 without any.
    fn step_ms(&self, range: MsRange) -> i64 {
        let of_etcd = self.series().filter(|series| is_of_etcd(series));
        let steps = of_etcd.flat_map(|it| it.between(range.from, range.to.saturating_add(1)));
        steps.map(|step| step.interval.length_ms()).min().unwrap_or_default()
    }

    fn view(&self, range: MsRange) -> ChartView {
        let (buckets, bar_ms) = (Buckets::of(range), logs::bar_ms(self.batches(), range));
        let first_line = self.subjects.iter().filter_map(|it| it.track.logged).min();
        let before_logs = first_line.and_then(|it| MsRange { to: it.from, ..range }.within(range));
        ChartView {
            range,
            bucket_ms: buckets.length_ms,
            members: self.subjects.iter().map(|it| member_chart(it, buckets, bar_ms)).collect(),
            etcd_gaps: gaps(self.series().filter(|series| is_of_etcd(series)), buckets),
            gaps: gaps(self.series(), buckets),
            before_logs: before_logs.filter(|it| it.length() > bar_ms),
            bar_ms,
            client_errors: logs::counts(&self.client_errors, buckets, bar_ms),
        }
    }
}

/// Returns the charts, or `None` if nothing was measured or logged over time.
pub(super) fn charts(facts: &Facts, diagnosis: &Diagnosis) -> Option<Charts> {
    let (clocks, history) = (Clocks::of(facts), diagnosis.history.as_ref());
    let sources = Sources::of(facts, &clocks, &happenings(facts, &clocks, history), diagnosis);
    let (of_etcd, logged) =
        (extent(sources.series().filter(|it| is_of_etcd(it))), sources.logged());
    let measured = of_etcd.or_else(|| extent(sources.series()));
    let all = measured.into_iter().chain(logged).reduce(MsRange::enclosing)?;
    // A month of sar's files or of logs would shrink an hour of etcd's metrics to a single point.
    let range = of_etcd.or(logged).filter(|it| it.length() < all.length() / 2).unwrap_or(all);
    let patterns = history.map(|history| history.patterns.as_slice()).unwrap_or_default();
    let close = (patterns.iter().enumerate())
        .find_map(|(at, it)| Some((at, around_worst(it, &sources.subjects)?.within(range)?)))
        .filter(|(_, close)| is_magnified(*close, range))
        .map(|(at, close)| (at, sources.view(close)));
    let quota_kib = |series: &Series| {
        let last = series.steps.iter().rev().find_map(|step| step.interval.get(Signal::QuotaKib));
        u64::try_from(last?).ok().filter(|kib| *kib > 0)
    };
    let quota_bytes =
        sources.series().filter_map(quota_kib).min().map(|kib| kib.saturating_mul(1024));
    let wider = (range != all).then(|| sources.view(all));
    Some(Charts { whole: sources.view(range), wider, close, quota_bytes, omitted: sources.omitted })
}

fn is_magnified(part: MsRange, whole: MsRange) -> bool {
    part.length() <= whole.length() / MIN_MAGNIFICATION
}

/// Groups series and tracks by member. Those with etcd's own series or log come first.
fn subjects(facts: &Facts, tracks: BTreeMap<Who, Track>) -> Vec<Subject<'_>> {
    let mut grouped: BTreeMap<(bool, Untrusted), Subject<'_>> = BTreeMap::new();
    for series in facts.series.iter().filter(|series| !series.steps.is_empty()) {
        let key = series.member.map_or_else(|| series.host.clone(), |at| facts.key(at));
        grouped.entry((series.member.is_none(), key)).or_default().series.push(series);
    }
    for (who, track) in tracks {
        let key = who.key(facts).unwrap_or_default();
        grouped.entry((!matches!(who, Who::Member(_)), key)).or_default().track = track;
    }
    let mut subjects = Vec::new();
    for ((_, key), mut subject) in grouped {
        subject.series.stable_sort_by_key(|series| (series.origin, series.step_ms));
        subject.series.truncate(MAX_SERIES);
        subjects.push(Subject { key, ..subject });
    }
    subjects.stable_sort_by_cached_key(|it| {
        (!it.series.iter().any(|series| is_of_etcd(series)), it.track.logged.is_none())
    });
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
    ends.map(|step| range_of(&step.interval)).reduce(MsRange::enclosing)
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
    Some(range.widened(margin))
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

fn member_chart(subject: &Subject<'_>, buckets: Buckets, bar_ms: i64) -> MemberChart {
    let mut chart = MemberChart { key: subject.key.clone(), ..MemberChart::default() };
    for (at, series) in subject.series.iter().enumerate() {
        let better = subject.series.get(..at).unwrap_or_default();
        add_series(&mut chart, series, better, buckets);
    }
    let of_etcd = || subject.series.iter().copied().filter(|series| is_of_etcd(series));
    if of_etcd().next().is_some() {
        chart.conditions.insert(Condition::NotRecorded, gaps(of_etcd(), buckets));
    }
    logs::add_track(&mut chart, &subject.track, buckets, bar_ms);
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
