//! How much is used of the quota, of etcd's file system and of the limit of open files.

use std::collections::BTreeSet;

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, MemberIndex, SampledMetrics},
    parse::{host::df::FileSystem, metrics::Metric},
    text::Untrusted,
};

/// The quota where the flag is not set, in bytes (DefaultQuotaBytes, all 3.x: 2 GiB).
pub const DEFAULT_QUOTA: u64 = 2 << 30;

/// Share of the quota that triggers a warning. The mixin (`etcdDatabaseQuotaLowSpace`, 3.5 to 3.7)
/// alerts at 95% as critical; a bundle is examined only once, so this warns earlier.
pub const QUOTA_WARNING_SHARE: f64 = 0.85;

/// The use of space or inodes that triggers a warning, as in node_exporter's mixin
/// (`NodeFilesystemAlmostOutOfSpace`, `NodeFilesystemAlmostOutOfFiles`).
pub const DISK_WARNING_PERCENT: u8 = 95;

/// The use that is worth a note. A kubelet begins to evict pods here (`imagefs.available<15%`).
pub const DISK_NOTE_PERCENT: u8 = 85;

/// The share of the limit of open files at which etcd itself warns (`etcdserver/metrics.go`).
pub const FILES_WARNING_SHARE: f64 = 0.8;

/// File descriptors that etcd reserves for itself; clients get the rest (`ReservedInternalFDNum`,
/// embed/etcd.go of 3.x).
pub const RESERVED_FDS: u64 = 150;

/// The default data directory of packages, kubeadm and OpenShift.
const DEFAULT_DATA_DIR: &str = "/var/lib/etcd";

/// The size of a database file and its quota.
#[derive(Clone, Debug)]
pub struct DatabaseSize {
    /// The member, if known.
    pub member: Option<MemberIndex>,
    /// The size of the file.
    pub bytes: f64,
    /// The quota in bytes.
    pub quota: f64,
    /// The lines that show both.
    pub quotes: Vec<Quote>,
}

impl DatabaseSize {
    /// Returns the share of the quota that the file uses.
    pub fn share(&self) -> f64 {
        self.bytes / self.quota
    }
}

/// The open files of an etcd process and their limit.
#[derive(Clone, Debug)]
pub struct OpenFiles {
    /// The member, if known.
    pub member: Option<MemberIndex>,
    /// Its host.
    pub host: Option<Untrusted>,
    /// The number of open files.
    pub open: f64,
    /// The limit.
    pub limit: f64,
    /// The lines that show both.
    pub quotes: Vec<Quote>,
}

impl OpenFiles {
    /// Returns the share of the limit that is used.
    pub fn share(&self) -> f64 {
        self.open / self.limit
    }

    /// Whether few files are left. With a low limit, etcd stops accepting clients before 80%.
    pub fn is_near_limit(&self) -> bool {
        let for_clients = (self.limit - RESERVED_FDS as f64).max(self.limit / 2.0);
        self.share() >= FILES_WARNING_SHARE || self.open >= for_clients * 0.9
    }
}

/// Whether a file system deserves a warning by its level. A small one does so earlier: etcd
/// allocates each WAL file whole (`SegmentSizeBytes`, 64 MB), and holds the next one ready.
pub fn is_nearly_full(row: &FileSystem) -> bool {
    const TWO_WAL_FILES: u64 = 128_000_000;
    let lacks_room = !row.inodes && row.available.is_some_and(|bytes| bytes < TWO_WAL_FILES);
    row.used >= DISK_WARNING_PERCENT || lacks_room && row.used >= 80
}

/// Returns the open files of each member, by its newest metrics.
pub fn open_files(facts: &Facts) -> Vec<OpenFiles> {
    let of_member = |measured: &SampledMetrics| {
        let (open, shows_open) = measured.last()?.gauge(Metric::OpenFiles)?;
        let (limit, shows_limit) =
            measured.last()?.gauge(Metric::MostFiles).filter(|(limit, _)| *limit > 0.0)?;
        let host = measured.member.and_then(|at| facts.member(at)?.host.clone());
        let quotes = vec![shows_open.clone(), shows_limit.clone()];
        Some(OpenFiles { member: measured.member, host, open, limit, quotes })
    };
    facts.measured.iter().filter_map(of_member).collect()
}

/// Returns the databases whose quota is known. A member occurs twice if both its metrics and its
/// status show it.
pub fn databases(facts: &Facts) -> Vec<DatabaseSize> {
    let mut seen: Vec<DatabaseSize> = by_metrics(facts).chain(by_status(facts)).collect();
    let logged = by_logs(facts, &seen);
    seen.extend(logged);
    seen
}

fn by_metrics(facts: &Facts) -> impl Iterator<Item = DatabaseSize> {
    facts.measured.iter().filter_map(|measured| {
        let (total, shows_total) = measured.last()?.gauge(Metric::DbTotalSize)?;
        let (quota, shows_quota) =
            measured.last()?.gauge(Metric::QuotaBackendBytes).filter(|(quota, _)| *quota > 0.0)?;
        let quotes = vec![shows_total.clone(), shows_quota.clone()];
        Some(DatabaseSize { member: measured.member, bytes: total, quota, quotes })
    })
}

/// Returns the usage from statuses. Up to 3.5 a status has no quota, so the flags supply it.
fn by_status(facts: &Facts) -> impl Iterator<Item = DatabaseSize> {
    facts.statuses.iter().filter_map(|(at, status)| {
        let size = status.value.db_size?.bytes as f64;
        let reported_quota = status.value.quota.map(|quota| quota.bytes).filter(|bytes| *bytes > 0);
        let quota = reported_quota.or_else(|| quota_by_flags(facts, *at))? as f64;
        Some(DatabaseSize {
            member: Some(*at),
            bytes: size,
            quota,
            quotes: vec![status.quote.clone()],
        })
    })
}

/// Returns the usage at the last compaction of each member that is not among the `known`.
fn by_logs(facts: &Facts, known: &[DatabaseSize]) -> Vec<DatabaseSize> {
    let is_known = |member: Option<MemberIndex>| {
        known.iter().any(|it| it.member == member || it.member.is_none() || member.is_none())
    };
    let members: BTreeSet<Option<MemberIndex>> = facts.logs.iter().map(|log| log.member).collect();
    let usage = |member: Option<MemberIndex>| {
        let (size, compaction) = facts.size_at_compaction(member)?;
        let mut quotes = vec![compaction.quote.clone()];
        let quota = match facts.logged_quota(member) {
            Some((bytes, line)) => {
                quotes.push(line.quote.clone());
                bytes
            }
            None => quota_by_flags(facts, member?)? as f64,
        };
        // Writes that were refused since show that the quota is exceeded rather than near.
        let is_reached = [msg::QUOTA_EXCEEDED, msg::QUOTA_REQUEST_REFUSED]
            .into_iter()
            .flat_map(|id| facts.sightings(id))
            .any(|(_, seen)| compaction.is_before(&seen.last));
        (size < quota && !is_reached).then_some(DatabaseSize { member, bytes: size, quota, quotes })
    };
    members.into_iter().filter(|member| !is_known(*member)).filter_map(usage).collect()
}

/// Returns the quota from the member's flags, or else the one that all members share, since they
/// are usually configured alike.
pub fn quota_by_flags(facts: &Facts, at: MemberIndex) -> Option<u64> {
    let common = || {
        let mut all = facts.flags.iter().filter_map(|(_, known)| known.value.quota);
        let first = all.next()?;
        all.all(|other| other == first).then_some(first)
    };
    quota_in_bytes(facts.quota_flag_of(at).or_else(common)?)
}

/// Converts a flag value to bytes: 0 means the default, and a negative value disables the quota.
pub fn quota_in_bytes(flag: i64) -> Option<u64> {
    if flag == 0 { Some(DEFAULT_QUOTA) } else { u64::try_from(flag).ok() }
}

/// Returns the file system that most likely holds etcd's data, per host and per kind of row (space
/// or inodes). It prefers one that etcd's log mentions or that is named after etcd, then the
/// closest parent of the default directory, then the only one listed. Mounted images (snaps,
/// CD-ROMs) are always full.
pub fn file_systems(facts: &Facts) -> Vec<(Option<&Untrusted>, &FileSystem)> {
    // If a file lists a file system twice, the later row counts.
    // So does the row of a later collection.
    let is_earlier = |row: &FileSystem| {
        facts.earlier_facts.iter().flat_map(|it| &it.file_systems).any(|(_, then)| then == row)
    };
    let is_outdated = |host: Option<&Untrusted>, row: &FileSystem| {
        let place = row.quote.citation();
        facts.file_systems.iter().any(|(other, later)| {
            let is_same =
                other.as_ref() == host && later.mount == row.mount && later.inodes == row.inodes;
            let is_below = later.quote.citation().path() == place.path()
                && later.quote.citation().line() > place.line();
            is_same && (is_below || is_earlier(row) && !is_earlier(later))
        })
    };
    let all = || facts.file_systems.iter().map(|(host, row)| (host.as_ref(), row));
    let rows = all().filter(|(host, row)| !is_outdated(*host, row));
    let rank = |row: &FileSystem| {
        let mount = row.mount.raw();
        let is_above = mount == "/"
            || DEFAULT_DATA_DIR
                .strip_prefix(mount)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        match () {
            () if is_mentioned_in_logs(facts, row) => 1_000 + mount.len(),
            () if mount.contains("etcd") => 1_000 - mount.len().min(900),
            () if is_above => mount.len(),
            () => 0,
        }
    };
    let mut out: Vec<(Option<&Untrusted>, &FileSystem)> = Vec::new();
    let ranked: Vec<_> = rows.map(|(host, row)| (host, row, rank(row))).collect();
    for &(host, row, rank) in &ranked {
        let mut same =
            ranked.iter().filter(|(other, r, _)| *other == host && r.inodes == row.inodes);
        let best = same.clone().map(|(.., rank)| *rank).max().unwrap_or(0);
        let is_alone = same.all(|(_, r, _)| r.mount == row.mount);
        let is_chosen = if best == 0 { is_alone } else { rank == best };
        if is_chosen && !out.iter().any(|(h, r)| *h == host && r.inodes == row.inodes) {
            out.push((host, row));
        }
    }
    out
}

/// Whether etcd's log mentions a data file under this mount point, other than `/`.
pub fn is_mentioned_in_logs(facts: &Facts, row: &FileSystem) -> bool {
    let folder = format!("{}/", row.mount.raw());
    let mut lines = facts
        .logs
        .iter()
        .flat_map(|log| log.log.sightings())
        .map(|sighting| sighting.last.quote.excerpt().raw());
    row.mount.raw().len() > 1
        && lines.any(|line| line.contains("/member/") && line.contains(&folder))
}
