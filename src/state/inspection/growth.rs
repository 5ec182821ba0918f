//! Forecasts when a database reaches its quota, and when etcd's file system is full.
//!
//! A database is measured by its bytes in use. bbolt fills free pages before it extends the file,
//! and a defragmentation changes only the file. The limits here are our own choice.

use super::{
    capacity,
    compaction::{self, KeptHistory},
    trend::{Point, Trend, steady},
};
use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex, SampledMetrics, Series},
    parse::{host::df::FileSystem, logbook::Mark, metrics::Metric},
    recording::Signal,
    sort::StableSort,
    text::Untrusted,
};

/// A forecast reaches at most this many times as far as it has measured: a day shows a quarter of
/// a year, and ten seconds a quarter of an hour.
const MAX_REACH: f64 = 100.0;

/// The same limit for two log lines and for disks, where one-time growth is hard to tell apart.
const MAX_CAUTIOUS_REACH: f64 = 20.0;

/// The shortest history that shows a trend, and the shortest time between two samples.
const MIN_HISTORY_SECS: f64 = 60.0;
const MIN_SAMPLE_SECS: f64 = 5.0;

/// Less growth is noise: 64 pages of a database, or a quarter of a WAL file on a disk.
const MIN_DATABASE_GROWTH: f64 = 64.0 * 4096.0;
const MIN_DISK_GROWTH: f64 = 16e6;

/// The fewest compactions that show the size to which a database returns.
const MIN_COMPACTIONS: usize = 4;

/// Two log lines count only from this share of the quota: every new cluster grows at first.
const MIN_LOGGED_SHARE: f64 = 0.25;

/// Two outputs of `df` count only from this use, for the same reason.
const MIN_DISK_PERCENT: u8 = 25;

/// The source of a forecast.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Basis {
    /// A recording, or the history of Prometheus.
    Series,
    /// An earlier bundle.
    EarlierBundle,
    /// The sizes that etcd logged at compactions.
    Compactions,
    /// Two samples of the metrics.
    Samples,
}

/// When something is full if it goes on growing.
#[derive(Clone, Debug)]
pub struct Forecast {
    /// The member, if known.
    pub member: Option<MemberIndex>,
    /// The host, if known.
    pub host: Option<Untrusted>,
    /// The time from the end of the evidence until it is full.
    pub seconds_left: i64,
    /// The growth in a day, in bytes or inodes.
    pub bytes_per_day: f64,
    /// Whether inodes run out, not bytes.
    pub inodes: bool,
    /// The source.
    pub basis: Basis,
    /// The time over which the growth was measured.
    pub basis_seconds: i64,
    /// The growth in that time.
    pub growth: f64,
    /// The first and the last measurement.
    pub quotes: Vec<Quote>,
    /// Their values: the bytes in use of a database, or the negated free space of a disk.
    pub values: [f64; 2],
}

/// Extends a trend until it has used up `room`. Returns `None` if it is too short or too old.
fn extend(
    facts: &Facts,
    basis: Basis,
    trend: Trend<'_>,
    room: f64,
    reach: f64,
) -> Option<Forecast> {
    let age = now(facts).map_or(0.0, |now| (now - trend.last.at).max(0.0));
    let left = room / trend.per_second() - age;
    let is_recent = age <= trend.seconds() + 5.0 * MIN_HISTORY_SECS;
    let is_shown = trend.growth() > 0.0 && left >= 1.0 && left <= trend.seconds() * reach;
    (is_recent && is_shown).then(|| Forecast {
        member: None,
        host: None,
        seconds_left: left as i64,
        bytes_per_day: trend.per_second() * 86_400.0,
        inodes: false,
        basis,
        basis_seconds: trend.seconds().round() as i64,
        growth: trend.growth(),
        values: [trend.first.value, trend.last.value],
        quotes: vec![trend.first.quote.clone(), trend.last.quote.clone()],
    })
}

fn now(facts: &Facts) -> Option<f64> {
    facts.latest_instant().map(seconds)
}

fn seconds(at: jiff::Timestamp) -> f64 {
    at.as_millisecond() as f64 / 1e3
}

/// Returns the databases that grow towards their quota, the nearest first.
pub fn databases(facts: &Facts) -> Vec<Forecast> {
    let mut quotas: Vec<(Option<MemberIndex>, Option<&Series>, f64)> = Vec::new();
    let sizes = capacity::databases(facts);
    for series in &facts.series {
        let known = sizes.iter().find(|size| size.member.is_some() && size.member == series.member);
        let recorded = series.steps.iter().rev().find_map(|it| it.interval.get(Signal::QuotaKib));
        let quota = known.map(|size| size.quota).or(recorded.map(|kib| kib as f64 * 1024.0));
        quotas.extend(quota.map(|quota| (series.member, Some(series), quota)));
    }
    quotas.extend(sizes.iter().map(|size| (size.member, None, size.quota)));
    let (mut out, mut settled) = (Vec::new(), Vec::new());
    for (member, series, quota) in quotas {
        let host = series.filter(|_| member.is_none()).map(|series| series.host.clone());
        if settled.contains(&(member, host.clone())) {
            continue;
        }
        let (forecast, is_level) = match series {
            Some(series) => by_series(facts, series, quota),
            None => (by_two_sizes(facts, member, quota), false),
        };
        if is_level || forecast.is_some() {
            settled.push((member, host.clone()));
        }
        out.extend(forecast.map(|forecast| Forecast { member, host, ..forecast }));
    }
    out.stable_sort_by_key(|forecast| forecast.seconds_left);
    out
}

fn database(facts: &Facts, basis: Basis, trend: Trend<'_>, room: f64) -> Option<Forecast> {
    let reach = if basis == Basis::Compactions { MAX_CAUTIOUS_REACH } else { MAX_REACH };
    extend(facts, basis, trend, room, reach).filter(|_| trend.growth() >= MIN_DATABASE_GROWTH)
}

/// Returns the bytes that count against the quota, given the size of the file at both ends of a
/// trend. A file that grows with its contents has no free pages that could be used.
fn taken(trend: &Trend<'_>, files: [Option<f64>; 2]) -> f64 {
    match files {
        [Some(first), Some(last)] if last - first > trend.growth() * 0.8 => last,
        _ => trend.last.value,
    }
}

/// Whether a period is long enough to tell growth from history that is still to be compacted.
fn outlasts_history(facts: &Facts, trend: &Trend<'_>) -> bool {
    compaction::compactor(facts).longest_history_secs().is_none_or(|most| trend.seconds() > most)
}

/// Returns the forecast of a series, and whether it has enough compactions to rule one out.
fn by_series(facts: &Facts, series: &Series, quota: f64) -> (Option<Forecast>, bool) {
    let mut cycles: Vec<Vec<Point<'_>>> = Vec::new();
    let mut compacted = None;
    for step in &series.steps {
        let Some(kib) = step.interval.get(Signal::DbInUseKib) else { continue };
        let revision = step.interval.get(Signal::CompactRevision).map(|it| it.max(0)).or(compacted);
        if cycles.is_empty() || compacted.is_some() && revision != compacted {
            cycles.push(Vec::new());
        }
        compacted = revision;
        let (at, value) = (step.interval.to_ms() as f64 / 1e3, kib as f64 * 1024.0);
        if let Some(cycle) = cycles.last_mut() {
            cycle.push(Point { at, value, quote: &step.quote });
        }
    }
    let by_value = |one: &Point<'_>, other: &Point<'_>| one.value.total_cmp(&other.value);
    let lows: Vec<Point<'_>> =
        cycles.iter().skip(1).filter_map(|it| it.iter().copied().min_by(by_value)).collect();
    let uncompacted = || {
        let trend = steady(cycles.last()?, MIN_HISTORY_SECS)?;
        let files = [trend.first, trend.last].map(|point| {
            let step =
                series.steps.iter().find(|it| it.interval.to_ms() as f64 / 1e3 >= point.at)?;
            Some(step.interval.get(Signal::DbKib)? as f64 * 1024.0)
        });
        database(facts, Basis::Series, trend, quota - taken(&trend, files))
            .filter(|it| compaction::stays_away(facts, it.seconds_left as f64))
    };
    let despite_compaction = || {
        // The newest compaction may not have freed its pages yet.
        let (_, complete) = lows.split_last()?;
        let trend = steady(complete, MIN_HISTORY_SECS).filter(|it| outlasts_history(facts, it))?;
        // The quota is reached at a peak, just before a compaction.
        let peak = cycles.iter().rev().nth(1)?.iter().copied().max_by(by_value)?;
        let room = quota - peak.value + (peak.at - trend.last.at) * trend.per_second();
        let has_shrunk = lows.last()?.value < trend.last.value - trend.growth() / 2.0;
        database(facts, Basis::Series, trend, room).filter(|_| !has_shrunk)
    };
    (uncompacted().or_else(despite_compaction), lows.len() > MIN_COMPACTIONS)
}

/// Returns a forecast from two measurements. The longer basis wins, unless growth has doubled.
fn by_two_sizes(facts: &Facts, member: Option<MemberIndex>, quota: f64) -> Option<Forecast> {
    by_earlier_bundle(facts, member, quota)
        .into_iter()
        .chain(by_samples(facts, member, quota))
        .reduce(|long, short| if short.seconds_left < long.seconds_left / 2 { short } else { long })
        .or_else(|| by_compactions(facts, member, quota))
}

fn metrics_of(facts: &Facts, member: Option<MemberIndex>) -> Option<&SampledMetrics> {
    facts.measured.iter().find(|measured| measured.member == member)
}

/// Returns the bytes that a member has in use at the end of the evidence.
fn in_use(facts: &Facts, member: Option<MemberIndex>) -> Option<Point<'_>> {
    let measured = metrics_of(facts, member).and_then(|measured| {
        let (value, quote) = measured.last()?.gauge(Metric::DbInUse)?;
        let at = measured.until.and_then(|at| at.instant()).map(seconds).or_else(|| now(facts))?;
        Some(Point { at, value, quote })
    });
    measured.or_else(|| {
        let (_, status) = facts.statuses.iter().rfind(|(at, _)| Some(*at) == member)?;
        let value = status.value.in_use?.bytes as f64;
        Some(Point { at: now(facts)?, value, quote: &status.quote })
    })
}

fn by_samples(facts: &Facts, member: Option<MemberIndex>, quota: f64) -> Option<Forecast> {
    let measured = metrics_of(facts, member)?;
    let between = measured.between?.as_secs_f64();
    // A member that has restarted or catches up grows faster than clients write.
    measured.rise(Metric::DbInUse, &|_| true).filter(|_| between >= MIN_SAMPLE_SECS)?;
    let own_rise = measured.rise(Metric::Revision, &|_| true)?;
    let rates = facts.measured.iter().filter_map(|other| {
        Some(other.rise(Metric::Revision, &|_| true)? / other.between?.as_secs_f64())
    });
    let catches_up = own_rise / between > 2.0 * rates.fold(f64::INFINITY, f64::min);
    let (value, quote) = measured.samples.first()?.gauge(Metric::DbInUse)?;
    let last = in_use(facts, member).filter(|_| own_rise > 0.0 && !catches_up)?;
    let trend = Trend { first: Point { at: last.at - between, value, quote }, last };
    let files = [measured.samples.first(), measured.last()]
        .map(|sample| Some(sample?.gauge(Metric::DbTotalSize)?.0));
    database(facts, Basis::Samples, trend, quota - taken(&trend, files))
        .filter(|it| compaction::stays_away(facts, it.seconds_left as f64))
}

fn by_earlier_bundle(facts: &Facts, member: Option<MemberIndex>, quota: f64) -> Option<Forecast> {
    let (own, last) = (facts.member(member?)?, in_use(facts, member)?);
    let (earlier, first) = facts.earlier_facts.iter().rev().find_map(|earlier| {
        let at = earlier.members.iter().position(|it| it.key == own.key && it.id == own.id)?;
        let first = in_use(earlier, Some(at))?;
        (last.at - first.at >= MIN_HISTORY_SECS / 2.0).then_some((earlier, first))
    })?;
    let trend = Trend { first, last };
    let then = earlier.members.iter().position(|it| it.key == own.key);
    let files = [metrics_of(earlier, then), metrics_of(facts, member)]
        .map(|measured| measured?.gauge(Metric::DbTotalSize));
    let forecast = database(facts, Basis::EarlierBundle, trend, quota - taken(&trend, files))?;
    let (then, kept) = (compaction::history(earlier)?, compaction::history(facts)?);
    let is_lasting = if then.compacted == kept.compacted {
        compaction::stays_away(facts, forecast.seconds_left as f64)
    } else {
        outlasts_history(facts, &trend) && is_live_growth(&then, &kept, &trend)
    };
    is_lasting.then_some(forecast)
}

/// Whether growth between two bundles is not history that the next compaction removes: there is no
/// more history than before, or the keys grew by at least half the share that the bytes did.
fn is_live_growth(then: &KeptHistory, kept: &KeptHistory, trend: &Trend<'_>) -> bool {
    let more_keys = then.keys.zip(kept.keys).map(|(then, now)| 1.0 - then as f64 / now as f64);
    let share = trend.growth() / trend.last.value;
    more_keys.is_some_and(|more| more >= share / 2.0)
        || then.compacted > 0 && kept.revisions() <= then.revisions() && share >= 0.1
}

fn by_compactions(facts: &Facts, member: Option<MemberIndex>, quota: f64) -> Option<Forecast> {
    fn point((value, mark): (f64, &Mark)) -> Option<Point<'_>> {
        Some(Point { at: seconds(mark.when?.instant()?), value, quote: &mark.quote })
    }
    let [first, last] = facts.use_at_compactions(member, MIN_COMPACTIONS as u64)?;
    let trend = Trend { first: point(first)?, last: point(last)? };
    let has_shrunk = in_use(facts, member).is_some_and(|now| now.value < trend.last.value * 0.9);
    let is_shown = trend.last.value >= quota * MIN_LOGGED_SHARE
        && trend.seconds() >= MIN_HISTORY_SECS
        && outlasts_history(facts, &trend);
    database(facts, Basis::Compactions, trend, quota - trend.last.value)
        .filter(|_| is_shown && !has_shrunk)
}

/// Returns the file systems of etcd that run out of space or inodes, the nearest first.
pub fn file_systems(facts: &Facts) -> Vec<Forecast> {
    let mut out: Vec<Forecast> =
        facts.series.iter().filter_map(|series| disk_by_series(facts, series)).collect();
    let rows = capacity::file_systems(facts).into_iter();
    out.extend(rows.filter_map(|(host, row)| disk_by_earlier_bundle(facts, host?, row)));
    out.stable_sort_by_key(|forecast| forecast.seconds_left);
    out
}

fn disk_by_series(facts: &Facts, series: &Series) -> Option<Forecast> {
    // Free space is negated, so that it grows as the disk fills.
    let points = series.steps.iter().filter_map(|step| {
        let value = -(step.interval.get(Signal::DiskFreeMib)? as f64) * 1024.0 * 1024.0;
        Some(Point { at: step.interval.to_ms() as f64 / 1e3, value, quote: &step.quote })
    });
    let points: Vec<Point<'_>> = points.collect();
    let trend = steady(&points, MIN_HISTORY_SECS).filter(|it| it.growth() >= MIN_DISK_GROWTH)?;
    // A disk that was as full before is cleaned up regularly, as by the rotation of logs.
    let was_as_full =
        points.iter().any(|it| it.at < trend.first.at && it.value >= trend.last.value);
    let forecast = extend(facts, Basis::Series, trend, -trend.last.value, MAX_CAUTIOUS_REACH)?;
    let (member, host) = (series.member, Some(series.host.clone()));
    (!was_as_full).then_some(Forecast { member, host, ..forecast })
}

fn disk_by_earlier_bundle(facts: &Facts, host: &Untrusted, row: &FileSystem) -> Option<Forecast> {
    fn point<'f>(facts: &Facts, host: &Untrusted, row: &'f FileSystem) -> Option<Point<'f>> {
        // A collection runs `date` right after `df`, and ends some time later.
        let dates = facts.dates().filter(|(shown, _)| shown.host.as_ref() == Some(host));
        let read_at = dates.filter_map(|(_, when)| when.instant()).max();
        let at = read_at.map(seconds).or_else(|| now(facts))?;
        Some(Point { at, value: -(row.available? as f64), quote: &row.quote })
    }
    let last = point(facts, host, row).filter(|_| row.used >= MIN_DISK_PERCENT)?;
    let first = facts.earlier_facts.iter().rev().find_map(|earlier| {
        let (_, then) = earlier.file_systems.iter().rfind(|(other, then)| {
            other.as_ref() == Some(host) && then.mount == row.mount && then.inodes == row.inodes
        })?;
        point(earlier, host, then).filter(|first| last.at - first.at >= MIN_HISTORY_SECS / 2.0)
    })?;
    let trend = Trend { first, last };
    let forecast = extend(facts, Basis::EarlierBundle, trend, -last.value, MAX_CAUTIOUS_REACH)?;
    let (member, host) = (facts.member_on(host), Some(host.clone()));
    (row.inodes || trend.growth() >= MIN_DISK_GROWTH).then_some(Forecast {
        member,
        host,
        inodes: row.inodes,
        ..forecast
    })
}
