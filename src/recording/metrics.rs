//! Which metrics of etcd 3.2 to 3.7 and of node_exporter give which signal.

use std::collections::BTreeMap;

pub use super::columns::Columns;
use super::{Sample, Signal};

const KIB: f64 = 1.0 / 1024.0;
const MIB: f64 = KIB * KIB;
const MS: f64 = 1000.0;

const FSYNC_BUCKETS: &[&str] = &["etcd_disk_wal_fsync_duration_seconds_bucket"];
const COMMIT_BUCKETS: &[&str] = &["etcd_disk_backend_commit_duration_seconds_bucket"];

/// The metric with the CPU time of each CPU and mode.
pub const NODE_CPU: &str = "node_cpu_seconds_total";

/// The metric whose label `server_id` is the member's id.
pub const SERVER_ID: &str = "etcd_server_id";

/// Which series of a metric count.
#[derive(Clone, Copy, Debug)]
enum Selection {
    All,
    /// The bucket with this upper bound in seconds.
    Bucket(f64),
    /// The series whose label `mode` is one of these.
    Modes(&'static [&'static str]),
}

/// One way to get a signal: the sum of the selected series of these metrics, times a factor.
#[derive(Clone, Copy, Debug)]
struct Formula {
    signal: Signal,
    names: &'static [&'static str],
    selection: Selection,
    factor: f64,
}

const fn sum(signal: Signal, factor: f64, names: &'static [&'static str]) -> Formula {
    Formula { signal, names, selection: Selection::All, factor }
}

const fn bucket(signal: Signal, bound: f64, names: &'static [&'static str]) -> Formula {
    Formula { signal, names, selection: Selection::Bucket(bound), factor: 1.0 }
}

const fn cpu(signal: Signal, modes: &'static [&'static str]) -> Formula {
    Formula { signal, names: &[NODE_CPU], selection: Selection::Modes(modes), factor: MS }
}

/// Of several formulas for one signal, the first with a value counts: etcd 3.4 has some metrics
/// under two names, and OpenShift's minimal profile keeps buckets without `_count`.
const FORMULAS: &[Formula] = &[
    sum(Signal::Up, 1.0, &["up"]),
    sum(Signal::AnswerMs, MS, &["scrape_duration_seconds"]),
    sum(Signal::StartedAt, 1.0, &["process_start_time_seconds"]),
    sum(Signal::MemoryMib, MIB, &["process_resident_memory_bytes"]),
    sum(Signal::OpenFiles, 1.0, &["process_open_fds"]),
    sum(Signal::EtcdCpuMs, MS, &["process_cpu_seconds_total"]),
    sum(Signal::HasLeader, 1.0, &["etcd_server_has_leader"]),
    sum(Signal::IsLeader, 1.0, &["etcd_server_is_leader"]),
    sum(Signal::LeaderChanges, 1.0, &["etcd_server_leader_changes_seen_total"]),
    sum(Signal::ProposalsPending, 1.0, &["etcd_server_proposals_pending"]),
    sum(Signal::ProposalsFailed, 1.0, &["etcd_server_proposals_failed_total"]),
    sum(Signal::ProposalsCommitted, 1.0, &["etcd_server_proposals_committed_total"]),
    sum(Signal::LateHeartbeats, 1.0, &["etcd_server_heartbeat_send_failures_total"]),
    sum(Signal::SlowApplies, 1.0, &["etcd_server_slow_apply_total"]),
    sum(
        Signal::SlowReadIndexes,
        1.0,
        &["etcd_server_slow_read_indexes_total", "etcd_server_read_indexes_failed_total"],
    ),
    bucket(Signal::Fsyncs, f64::INFINITY, FSYNC_BUCKETS),
    sum(Signal::Fsyncs, 1.0, &["etcd_disk_wal_fsync_duration_seconds_count"]),
    sum(Signal::FsyncMs, MS, &["etcd_disk_wal_fsync_duration_seconds_sum"]),
    bucket(Signal::FsyncsOver8Ms, 0.008, FSYNC_BUCKETS),
    bucket(Signal::FsyncsOver32Ms, 0.032, FSYNC_BUCKETS),
    bucket(Signal::FsyncsOver128Ms, 0.128, FSYNC_BUCKETS),
    bucket(Signal::FsyncsOver512Ms, 0.512, FSYNC_BUCKETS),
    bucket(Signal::FsyncsOver1024Ms, 1.024, FSYNC_BUCKETS),
    bucket(Signal::FsyncsOver4096Ms, 4.096, FSYNC_BUCKETS),
    bucket(Signal::Commits, f64::INFINITY, COMMIT_BUCKETS),
    sum(Signal::Commits, 1.0, &["etcd_disk_backend_commit_duration_seconds_count"]),
    sum(Signal::CommitMs, MS, &["etcd_disk_backend_commit_duration_seconds_sum"]),
    bucket(Signal::CommitsOver8Ms, 0.008, COMMIT_BUCKETS),
    bucket(Signal::CommitsOver32Ms, 0.032, COMMIT_BUCKETS),
    bucket(Signal::CommitsOver128Ms, 0.128, COMMIT_BUCKETS),
    bucket(Signal::CommitsOver512Ms, 0.512, COMMIT_BUCKETS),
    bucket(Signal::CommitsOver1024Ms, 1.024, COMMIT_BUCKETS),
    bucket(Signal::CommitsOver4096Ms, 4.096, COMMIT_BUCKETS),
    sum(Signal::RoundTrips, 1.0, &["etcd_network_peer_round_trip_time_seconds_count"]),
    sum(Signal::RoundTripMicros, MS * MS, &["etcd_network_peer_round_trip_time_seconds_sum"]),
    sum(Signal::ActivePeers, 1.0, &["etcd_network_active_peers"]),
    sum(Signal::PeerDisconnects, 1.0, &["etcd_network_disconnected_peers_total"]),
    sum(Signal::PeerSendFailures, 1.0, &["etcd_network_peer_sent_failures_total"]),
    sum(Signal::Ranges, 1.0, &["etcd_mvcc_range_total"]),
    sum(Signal::Ranges, 1.0, &["etcd_debugging_mvcc_range_total"]),
    sum(Signal::Puts, 1.0, &["etcd_mvcc_put_total"]),
    sum(Signal::Puts, 1.0, &["etcd_debugging_mvcc_put_total"]),
    sum(Signal::ClientKibSent, KIB, &["etcd_network_client_grpc_sent_bytes_total"]),
    sum(Signal::ClientKibReceived, KIB, &["etcd_network_client_grpc_received_bytes_total"]),
    sum(
        Signal::CompactionMs,
        1.0,
        &["etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_sum"],
    ),
    sum(Signal::DefragMs, MS, &["etcd_disk_backend_defrag_duration_seconds_sum"]),
    sum(Signal::Revision, 1.0, &["etcd_debugging_mvcc_current_revision"]),
    sum(Signal::CompactRevision, 1.0, &["etcd_debugging_mvcc_compact_revision"]),
    sum(Signal::DbKib, KIB, &["etcd_mvcc_db_total_size_in_bytes"]),
    sum(Signal::DbKib, KIB, &["etcd_debugging_mvcc_db_total_size_in_bytes"]),
    sum(Signal::DbInUseKib, KIB, &["etcd_mvcc_db_total_size_in_use_in_bytes"]),
    sum(Signal::QuotaKib, KIB, &["etcd_server_quota_backend_bytes"]),
    sum(Signal::CpuTotalMs, MS, &[NODE_CPU]),
    cpu(Signal::CpuBusyMs, &["user", "nice", "system", "irq", "softirq"]),
    cpu(Signal::CpuStealMs, &["steal"]),
    sum(Signal::CpuPressureMs, MS, &["node_pressure_cpu_waiting_seconds_total"]),
    sum(Signal::IoPressureMs, MS, &["node_pressure_io_waiting_seconds_total"]),
    sum(Signal::MemoryPressureMs, MS, &["node_pressure_memory_waiting_seconds_total"]),
    sum(Signal::SwappedPages, 1.0, &["node_vmstat_pswpin", "node_vmstat_pswpout"]),
    sum(Signal::DiskKibRead, KIB, &["node_disk_read_bytes_total"]),
    sum(Signal::DiskKibWritten, KIB, &["node_disk_written_bytes_total"]),
    sum(Signal::DiskBusyMs, MS, &["node_disk_io_time_seconds_total"]),
    sum(Signal::Retransmissions, 1.0, &["node_netstat_Tcp_RetransSegs"]),
];

impl Formula {
    fn takes<'a>(&self, name: &str, label: &impl Fn(&str) -> Option<&'a str>) -> bool {
        self.names.contains(&name)
            && match self.selection {
                Selection::All => true,
                // Clients and servers spell a bound as `0.008`, `8e-03`, `+Inf` or `inf`.
                Selection::Bucket(bound) => label("le")
                    .and_then(|text| text.parse::<f64>().ok())
                    .is_some_and(|found| found == bound || (found / bound - 1.0).abs() < 1e-6),
                Selection::Modes(modes) => label("mode").is_some_and(|mode| modes.contains(&mode)),
            }
    }
}

/// Yields the names of all metrics that give a signal, some of them more than once.
pub fn metric_names() -> impl Iterator<Item = &'static str> {
    FORMULAS.iter().flat_map(|formula| formula.names).copied()
}

/// The positions in [`FORMULAS`] of the formulas that take one series.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Uses(Vec<usize>);

impl Uses {
    pub(super) fn of<'a>(name: &str, label: impl Fn(&str) -> Option<&'a str>) -> Self {
        let found = FORMULAS.iter().enumerate().filter(|(_, formula)| formula.takes(name, &label));
        Self(found.map(|(position, _)| position).collect())
    }

    pub(super) fn signals(&self) -> impl Iterator<Item = Signal> {
        self.0.iter().filter_map(|position| Some(FORMULAS.get(*position)?.signal))
    }
}

/// The sum for each formula at one time. One NaN makes its sum unknown.
pub(super) struct Sums([Option<f64>; FORMULAS.len()]);

impl Sums {
    pub(super) fn new() -> Self {
        Self([None; FORMULAS.len()])
    }

    pub(super) fn add(&mut self, uses: &Uses, value: f64) {
        for position in &uses.0 {
            if let Some(total) = self.0.get_mut(*position) {
                *total = Some(total.unwrap_or_default() + value);
            }
        }
    }

    /// Sets the signals that the sample does not have yet.
    pub(super) fn fill(&self, sample: &mut Sample) {
        for (formula, total) in FORMULAS.iter().zip(self.0) {
            let value = total.map(|total| total * formula.factor);
            let Some(value) = value.filter(|value| (0.0..1e18).contains(value)) else { continue };
            if sample.get(formula.signal).is_some() {
                continue;
            }
            let value = value.round() as i64;
            let value = match formula.selection {
                // A bucket counts the operations up to its bound, and the signal those above it.
                Selection::Bucket(bound) if bound.is_finite() => {
                    let is_fsync = formula.names == FSYNC_BUCKETS;
                    let all = sample.get(if is_fsync { Signal::Fsyncs } else { Signal::Commits });
                    all.map(|all| (all - value).max(0))
                }
                _ => Some(value),
            };
            sample.set(formula.signal, value);
        }
        // These counters appear with their first event, which would otherwise not be counted.
        if sample.get(Signal::ActivePeers).is_some() {
            for (formula, total) in FORMULAS.iter().zip(self.0) {
                if matches!(formula.signal, Signal::PeerDisconnects | Signal::PeerSendFailures)
                    && total.is_none()
                {
                    sample.set(formula.signal, sample.get(formula.signal).unwrap_or_default());
                }
            }
        }
    }
}

/// Returns etcd's signals in one answer of `/metrics`. `Up`, `AnswerMs` and the host's signals are
/// left to the caller.
pub fn sample_of_scrape(text: &str, at_ms: i64) -> Sample {
    let mut by_name: BTreeMap<&str, bool> = BTreeMap::new();
    let mut sums = Sums::new();
    for (name, labels, value) in series_in(text) {
        if *by_name.entry(name).or_insert_with(|| metric_names().any(|known| known == name)) {
            sums.add(&Uses::of(name, |wanted| label_in(labels, wanted)), value);
        }
    }
    let mut sample = Sample::new(at_ms);
    sums.fill(&mut sample);
    sample
}

/// Returns the member's id in hex from one answer of `/metrics`.
pub fn member_id_of_scrape(text: &str) -> Option<String> {
    let (_, labels, _) = series_in(text).find(|(name, ..)| *name == SERVER_ID)?;
    label_in(labels, "server_id").filter(|id| is_member_id(id)).map(str::to_owned)
}

pub(super) fn is_member_id(text: &str) -> bool {
    (1..=16).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit())
}

/// Yields the name, labels and value of the series of etcd and its process.
fn series_in(text: &str) -> impl Iterator<Item = (&str, &str, f64)> {
    // A last line without its end was cut off, perhaps within the number.
    text.split_inclusive('\n')
        .filter(|line| line.starts_with("etcd_") || line.starts_with("process_"))
        .filter_map(|line| {
            let (name, rest) = line.strip_suffix('\n')?.split_at(line.find(['{', ' '])?);
            let (labels, rest) = rest.rsplit_once('}').unwrap_or(("", rest));
            Some((name, labels, rest.split_ascii_whitespace().next()?.parse().ok()?))
        })
}

/// Returns the value of a label. The labels that are looked for have no commas or escapes.
fn label_in<'a>(labels: &'a str, wanted: &str) -> Option<&'a str> {
    let mut pairs = labels.split(['{', ',']).filter_map(|pair| pair.split_once('='));
    pairs.find(|(name, _)| name.trim() == wanted).map(|(_, value)| value.trim().trim_matches('"'))
}
