//! Derives signs that no single line shows, for example from the rows of `endpoint status`,
//! duplicate peer URLs or fsync histograms.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    address::is_loopback,
    bundle::Quote,
    catalog::{SignId, sign},
    facts::{Facts, Known, Member, Window},
    parse::{etcdctl::Status, metrics::Metric, tool_output::CpuShares},
    rules::thresholds::{
        APPLY_BACKLOG_ENTRIES, FAR_BEHIND_ENTRIES, HIGH_CPU_STEAL_PERCENT, LOW_MEMORY_PERCENT,
        MIN_COMPARED_DB_BYTES, RECOMMENDED_FSYNC_SECS, SATURATED_CPU_IDLE_PERCENT,
        SATURATED_CPU_IOWAIT_PERCENT,
    },
    text::Untrusted,
};

/// Returns the names of the measured signs, each with a line of evidence.
pub(crate) fn measured(facts: &Facts) -> Vec<(SignId, Option<Quote>)> {
    // If an endpoint was queried twice, the last answer wins.
    let mut texts: BTreeMap<&str, BTreeMap<&Untrusted, &Known<Status>>> = BTreeMap::new();
    for (_, status) in &facts.statuses {
        texts
            .entry(status.quote.citation().path())
            .or_default()
            .insert(&status.value.endpoint, status);
    }
    let mut out: Vec<_> = texts
        .values()
        .filter_map(|rows| {
            Some((compare_status_rows(rows)?, rows.values().next().map(|row| row.quote.clone())))
        })
        .collect();
    out.extend(facts.measured.iter().filter_map(|measured| {
        let histogram = measured.histogram(Metric::WalFsync, Window::SinceStart)?;
        histogram
            .within(RECOMMENDED_FSYNC_SECS)
            .filter(|(n, of)| *of >= 100 && n * 100 >= of * 98)?;
        Some((
            sign::DISK_SYNC_FINE,
            measured.last()?.bucket_quote(Metric::WalFsync, RECOMMENDED_FSYNC_SECS),
        ))
    }));
    let stolen =
        facts.cpu_shares().filter(|(_, shares)| shares.steal >= HIGH_CPU_STEAL_PERCENT).last();
    out.extend(stolen.map(|(shown, _)| (sign::CPU_SHORT, Some(shown.quote.clone()))));
    let is_used_up = |shares: &CpuShares| {
        !shares.since_boot
            && shares.idle <= SATURATED_CPU_IDLE_PERCENT
            && shares.iowait <= SATURATED_CPU_IOWAIT_PERCENT
    };
    let busy = facts.cpu_shares().filter(|(_, shares)| is_used_up(shares)).last();
    out.extend(busy.map(|(shown, _)| (sign::CPU_USED_UP, Some(shown.quote.clone()))));
    let short = facts
        .memory_left()
        .filter(|(_, left)| left.is_some_and(|left| left < LOW_MEMORY_PERCENT))
        .last();
    out.extend(short.map(|(shown, _)| (sign::MEMORY_USED_UP, Some(shown.quote.clone()))));
    let twice = facts.members.iter().enumerate().find(|(at, member)| {
        let is_same = |other: &Member| {
            other.id.is_some()
                && other.id != member.id
                && other.peers.iter().any(|url| member.peers.contains(url))
        };
        member.id.is_some()
            && member.expected
            && facts.members.iter().skip(at + 1).any(|other| other.expected && is_same(other))
    });
    out.extend(twice.map(|_| (sign::MEMBER_TWICE, facts.membership.clone())));
    out.extend(facts.large_entries().map(|(_, quote)| (sign::ENTRIES_LARGE, Some(quote.clone()))));
    out.extend(cloned_single_member(facts).map(|quote| (sign::MEMBERS_DIFFER, Some(quote))));
    out.extend(
        facts.disjoint_lists().map(|(_, other)| (sign::MEMBERS_DIFFER, Some(other.quote.clone()))),
    );
    out.extend(slow_logins(facts).map(|quote| (sign::LOGIN_HEAVY, Some(quote))));
    let slow =
        [(Metric::WalFsync, sign::DISK_SYNC_SLOW), (Metric::BackendCommit, sign::DISK_COMMIT_SLOW)];
    out.extend(
        slow.into_iter().filter_map(|(metric, sign)| Some((sign, Some(slow_tail(facts, metric)?)))),
    );
    out
}

/// Returns a line showing that most of many logins took several times as long as one password check
/// (50 to 100 ms), which means they are queueing.
fn slow_logins(facts: &Facts) -> Option<Quote> {
    const LOGIN: (&str, &str) = ("grpc_method", "Authenticate");
    const MIN_LOGINS: u64 = 100;
    const SLOW_LOGIN_SECS: f64 = 0.5;
    facts.measured.iter().filter_map(|measured| measured.last()).find_map(|sample| {
        let logins = sample
            .histogram(Metric::GrpcHandling, &[LOGIN])
            .filter(|logins| logins.count() >= MIN_LOGINS)?;
        let median = logins.quantile_bounds(0.5).filter(|median| median.gt >= SLOW_LOGIN_SECS)?;
        sample.labelled_bucket(Metric::GrpcHandling, median.gt, LOGIN)
    })
}

/// Returns evidence that a cluster's only member answers on several hosts. These are separate
/// clusters that share one configuration and therefore one id.
fn cloned_single_member(facts: &Facts) -> Option<Quote> {
    const ANSWERED: &str = "is healthy: got healthy result from ";
    let host = |quote: &Quote| {
        let (_, url) = quote.excerpt().raw().split_once(ANSWERED)?;
        let host = url.split_once("://")?.1.rsplit_once(':')?.0.to_owned();
        (!is_loopback(&host)).then_some(host)
    };
    let hosts: BTreeSet<String> =
        facts.health.iter().filter_map(|answer| host(&answer.quote)).collect();
    let last = facts.health.iter().rfind(|answer| host(&answer.quote).is_some())?;
    (facts.expected().count() == 1 && hosts.len() > 1).then(|| last.quote.clone())
}

/// Returns evidence from the hosts themselves that the members are running, if there is some for
/// every address in `silent`.
pub(crate) fn running_despite_silence<'a>(
    facts: &Facts,
    mut silent: impl Iterator<Item = &'a str>,
) -> Option<Quote> {
    let first = facts.runs_at(silent.next()?)?;
    silent.all(|address| facts.runs_at(address).is_some()).then(|| first.clone())
}

/// Returns a line of a histogram whose slowest observations are more than noise. The tail may be
/// the only part provided.
fn slow_tail(facts: &Facts, metric: Metric) -> Option<Quote> {
    const SLOW_SECS: f64 = 1.0;
    const MIN_SLOW_SAMPLES: u64 = 20;
    const LONG_MEAN: f64 = 0.05;
    // The first samples only reflect startup.
    const MIN_SAMPLES: u64 = 100;
    facts.measured.iter().find_map(|measured| {
        let histogram = measured.histogram(metric, Window::SinceStart)?;
        let beyond = histogram.buckets().iter().rev().find(|bucket| {
            bucket.le >= SLOW_SECS && histogram.count() - bucket.count >= MIN_SLOW_SAMPLES
        });
        let is_slow = beyond.is_some()
            || histogram.count() >= MIN_SAMPLES
                && histogram.mean().is_some_and(|mean| mean >= LONG_MEAN);
        let shown = beyond.or(histogram.buckets().last()).filter(|_| is_slow)?;
        measured.last()?.bucket_quote(metric, shown.le)
    })
}

/// Returns the sign shown by comparing the rows of one `endpoint status` table.
fn compare_status_rows(rows: &BTreeMap<&Untrusted, &Known<Status>>) -> Option<SignId> {
    let rows: Vec<&Status> = rows
        .values()
        .map(|row| &row.value)
        .filter(|row| row.index.is_some() && row.is_leader.is_some())
        .collect();
    let index = || rows.iter().filter_map(|row| row.index);
    let sizes = || rows.iter().filter_map(|row| Some(row.db_size?.bytes));
    let leaders: Vec<&&Status> = rows.iter().filter(|row| row.is_leader == Some(true)).collect();
    // Raft has one leader per term. A leader of an older term in the same cluster is stalled or cut
    // off and has not learned of its successor.
    let is_deposed = || {
        let differ = |a: &Status, b: &Status| {
            a.cluster_id.is_some() && a.cluster_id == b.cluster_id && a.term != b.term
        };
        leaders.iter().zip(leaders.iter().skip(1)).all(|(a, b)| differ(a, b))
    };
    let (first, last) = (index().min()?, index().max()?);
    let waits = |row: &&&Status| {
        row.index
            .zip(row.applied)
            .is_some_and(|(index, applied)| index.saturating_sub(applied) > APPLY_BACKLOG_ENTRIES)
    };
    let terms = || rows.iter().map(|row| row.term);
    if rows.iter().any(|row| waits(&row)) {
        Some(sign::APPLIES_BEHIND)
    } else if rows.len() > 1 && leaders.is_empty() {
        Some(sign::NO_LEADER)
    } else if leaders.len() > 1 {
        Some(if is_deposed() { sign::MEMBER_BEHIND } else { sign::MEMBERS_DIFFER })
    } else if rows.len() > 1 && last - first > FAR_BEHIND_ENTRIES {
        Some(sign::MEMBER_BEHIND)
    } else if sizes().max()? > (2 * sizes().min()?).max(MIN_COMPARED_DB_BYTES) {
        Some(sign::FILE_HOLLOW)
    } else {
        let is_one = rows.len() > 1
            && terms().min() == terms().max()
            && rows.iter().all(|row| row.errors.is_empty());
        is_one.then_some(sign::ALL_AGREE)
    }
}
