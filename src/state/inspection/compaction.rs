//! Finds the program that compacts a cluster's old revisions, and how many of them it keeps.

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, SampledMetrics, Series},
    parse::metrics::Metric,
    recording::Signal,
};

/// The interval of the API server (`--etcd-compaction-interval`) and of etcd's revision mode
/// (`v3compactor/revision.go`).
const USUAL_INTERVAL_SECS: f64 = 300.0;

/// The longest interval of etcd's periodic mode (`v3compactor/periodic.go`).
const HOUR_SECS: f64 = 3600.0;

const SETTINGS: [&str; 2] = ["auto-compaction-retention", "auto-compaction-mode"];

/// The program or setting that compacts old revisions.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Compactor {
    /// etcd keeps the history of this many seconds.
    Periodic(f64),
    /// etcd keeps this many revisions.
    Revisions(i64),
    /// The API server of Kubernetes.
    ApiServer,
    /// Compaction is turned off in the API servers.
    TurnedOff,
    /// etcd's settings have none. A client may still compact.
    NotSet,
    /// The evidence lacks the settings.
    Unknown,
}

impl Compactor {
    /// Returns the age of the oldest revision that a working compactor may keep.
    pub fn longest_history_secs(self) -> Option<f64> {
        match self {
            Self::Periodic(retention) => Some(retention + retention.min(HOUR_SECS)),
            Self::ApiServer => Some(2.0 * USUAL_INTERVAL_SECS),
            _ => None,
        }
    }
}

/// Returns what compacts the history. The leader does it for all, so any member's setting counts.
pub fn compactor(facts: &Facts) -> Compactor {
    let flagged = facts
        .flags
        .iter()
        .map(|(_, flags)| SETTINGS.map(|name| flags.value.value(name).map(|value| value.raw())));
    let filed = facts.setups.iter().map(|setup| SETTINGS.map(|name| setup.config.value(name)));
    let own = flagged
        .chain(filed)
        .find_map(|[retention, mode]| by_retention(retention?, mode == Some("revision")));
    // A bare command line shows nothing: the settings are then in the environment or in a file.
    let has_settings = facts.flags.iter().any(|(_, flags)| !flags.value.client_urls.is_empty())
        || facts.setups.iter().any(|it| !it.is_logged && it.value("listen-client-urls").is_some());
    let is_off = facts.api_servers_without_compaction().next().is_some();
    match own {
        _ if facts.has_compacting_api_server() => Compactor::ApiServer,
        Some(own) => own,
        None if is_off => Compactor::TurnedOff,
        None if !has_settings || facts.holds_kubernetes() => Compactor::Unknown,
        None => Compactor::NotSet,
    }
}

/// Parses `--auto-compaction-retention`. A bare number means hours, and 0 turns it off.
fn by_retention(text: &str, counts_revisions: bool) -> Option<Compactor> {
    let compactor = match (text.parse::<i64>(), text.parse::<jiff::SignedDuration>()) {
        (Ok(0), _) => return None,
        (Ok(revisions), _) if counts_revisions => Compactor::Revisions(revisions),
        (Ok(hours), _) => Compactor::Periodic(hours as f64 * HOUR_SECS),
        (_, Ok(time)) if time.is_zero() => return None,
        (_, Ok(time)) if !counts_revisions => Compactor::Periodic(time.as_secs_f64()),
        _ => Compactor::Unknown,
    };
    Some(compactor)
}

/// The revisions that a cluster keeps.
#[derive(Clone, Debug)]
pub struct KeptHistory {
    /// The current revision.
    pub revision: i64,
    /// The revision of the last compaction, or 0 if there was none.
    pub compacted: i64,
    /// The number of keys, if known.
    pub keys: Option<i64>,
    /// The lines that show the revisions.
    pub quotes: Vec<Quote>,
    /// Whether that is a row of measurements over time, which does not name its numbers.
    pub is_of_series: bool,
}

impl KeptHistory {
    /// Returns the number of revisions since the last compaction.
    pub fn revisions(&self) -> i64 {
        self.revision.saturating_sub(self.compacted).max(0)
    }
}

/// Returns the history of the member that is furthest ahead.
pub fn history(facts: &Facts) -> Option<KeptHistory> {
    let measured = facts.measured.iter().filter_map(|measured| {
        let sample = measured.last()?;
        let (revision, shows_revision) = sample.gauge(Metric::Revision)?;
        let (compacted, shows_compacted) = sample.gauge(Metric::CompactRevision)?;
        Some(KeptHistory {
            revision: revision as i64,
            compacted: (compacted as i64).max(0),
            keys: sample.gauge(Metric::Keys).map(|(keys, _)| keys as i64),
            quotes: vec![shows_compacted.clone(), shows_revision.clone()],
            is_of_series: false,
        })
    });
    let hashed = facts.hashes.iter().filter_map(|hash| {
        let (compacted, quotes) = (hash.compact_revision?.max(0), vec![hash.quote.clone()]);
        Some(KeptHistory {
            revision: hash.revision,
            compacted,
            keys: None,
            quotes,
            is_of_series: false,
        })
    });
    let recorded = facts.series.iter().filter_map(|series| {
        series.steps.iter().rev().find_map(|step| {
            Some(KeptHistory {
                revision: step.interval.get(Signal::Revision)?,
                compacted: step.interval.get(Signal::CompactRevision)?.max(0),
                keys: None,
                quotes: vec![step.quote.clone()],
                is_of_series: true,
            })
        })
    });
    let progress = |kept: &KeptHistory| (kept.compacted, kept.revision);
    let present = measured.max_by_key(progress).or_else(|| hashed.max_by_key(progress));
    present.or_else(|| recorded.max_by_key(progress))
}

/// Returns for how long the member that started last has run. etcd's compactor begins anew with
/// each start.
pub fn uptime_secs(facts: &Facts) -> Option<f64> {
    let uptime = |measured: &SampledMetrics| {
        let now = measured.until.and_then(|at| at.instant()).or_else(|| facts.latest_instant())?;
        Some(now.as_second() as f64 - measured.gauge(Metric::ProcessStartTime)?)
    };
    facts.measured.iter().filter_map(uptime).min_by(f64::total_cmp)
}

/// Returns the time for which the evidence shows that there was no compaction.
pub fn seconds_without(facts: &Facts, kept: &KeptHistory) -> f64 {
    let recorded = |series: &Series| {
        let mut same = series.steps.iter().map(|step| &step.interval).filter(|interval| {
            interval.get(Signal::CompactRevision).is_some_and(|it| it.max(0) == kept.compacted)
        });
        let first = same.next()?.to_ms();
        Some(same.next_back()?.to_ms().saturating_sub(first) as f64 / 1e3)
    };
    let now = facts.latest_instant();
    let since_bundles = facts.earlier_facts.iter().filter_map(|earlier| {
        history(earlier).filter(|then| then.compacted == kept.compacted)?;
        Some(now?.duration_since(earlier.latest_instant()?).as_secs_f64())
    });
    let since_start = uptime_secs(facts).filter(|_| kept.compacted == 0);
    let all = facts.series.iter().filter_map(recorded).chain(since_bundles).chain(since_start);
    all.fold(0.0, f64::max)
}

/// Whether no compaction is to be expected within `seconds`.
pub(super) fn stays_away(facts: &Facts, seconds: f64) -> bool {
    let compactor = compactor(facts);
    let Some(kept) = history(facts) else { return compactor == Compactor::TurnedOff };
    let is_never = kept.compacted == 0 && facts.sightings(msg::DB_COMPACTION_FINISHED).count() == 0;
    let without = seconds_without(facts, &kept);
    let is_overdue = compactor.longest_history_secs().is_some_and(|most| without > 2.0 * most);
    match compactor {
        Compactor::TurnedOff => true,
        Compactor::NotSet if is_never => true,
        // An API server first compacts after two intervals (`storage/etcd3/compact.go`).
        Compactor::ApiServer | Compactor::Unknown if is_never && facts.holds_kubernetes() => {
            let first = 2.0 * USUAL_INTERVAL_SECS;
            without > 2.0 * first || uptime_secs(facts).is_some_and(|up| up + seconds < first)
        }
        // A client that has not compacted for as long as is left is not counted on.
        Compactor::NotSet | Compactor::Unknown => without > seconds.max(2.0 * HOUR_SECS),
        Compactor::Periodic(retention) => {
            is_overdue || uptime_secs(facts).is_some_and(|up| is_never && up + seconds < retention)
        }
        Compactor::ApiServer => is_overdue,
        Compactor::Revisions(_) => false,
    }
}

#[test]
fn the_retention_is_read_in_each_of_its_forms() {
    assert_eq!(by_retention("2", false), Some(Compactor::Periodic(7200.0)));
    assert_eq!(by_retention("1h30m", false), Some(Compactor::Periodic(5400.0)));
    assert_eq!(by_retention("1000", true), Some(Compactor::Revisions(1000)));
    assert_eq!([by_retention("0", false), by_retention("0s", false)], [None, None]);
    assert_eq!(by_retention("soon", false), Some(Compactor::Unknown));
}
