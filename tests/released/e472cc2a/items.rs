//! The stable items that commit e472cc2a added to those of the earlier releases. The compiler checks
//! the list. `_` stands for a type of a module that is not stable.

use std::{collections::BTreeMap, collections::BTreeSet, error::Error, fmt::Debug, io, io::Write};

use etcd_triage::{analyze, bundle, compare, diagnosis, render};
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

// analyze: fields
const _: fn() = || {
    fields!(analyze::Choice { member: Option<&str>, platform: Option<&'static _> });
    fields!(analyze::DiskErrors {
        host: Option<_>, count: u64, devices: BTreeSet<(_, Option<_>)>, last: _,
    });
    fields!(analyze::EntryRow { is_about_other_programs: bool });
    fields!(analyze::Evidence { left_out: analyze::LeftOut });
    fields!(analyze::LeftOut { disk_errors: Vec<analyze::DiskErrors> });
};

// analyze: functions
const _: fn() = || {
    let _: fn(
        &_,
        Option<&analyze::Evidence>,
        analyze::Choice,
        &_,
    ) -> Result<String, analyze::UnknownMember> = analyze::procedure;
    let _: fn(
        &analyze::Evidence,
        &analyze::Evidence,
        &diagnosis::Diagnosis,
        &_,
    ) -> Option<diagnosis::Changes> = analyze::changes;
    let _: fn(&analyze::Evidence, &diagnosis::Diagnosis, &_) -> diagnosis::Checklist =
        analyze::checklist;
    let _: fn(
        &mut analyze::Evidence,
        Vec<(String, analyze::Evidence)>,
    ) -> Result<Option<analyze::Evidence>, analyze::Mismatch> = analyze::add_earlier;
};

// analyze: traits
const _: fn() = || {
    traits!(analyze::Choice: Clone, Copy, Debug, Default);
    traits!(analyze::DiskErrors: Debug);
    traits!(analyze::LeftOut: Debug, Default);
    traits!(analyze::Mismatch: Debug, Error, PartialEq, Eq);
    traits!(analyze::UnknownMember: Debug, Error);
};

// analyze: variants
const _: fn() = || {
    let _ = |it: analyze::Mismatch| {
        use analyze::Mismatch::*;
        match it {
            Twice(_) | Undated(_) | NewUndated | OtherCluster(_, _, _) | NotEarlier(_, _, _) => (),
        }
    };
};

// bundle: fields
const _: fn() = || {
    fields!(bundle::Limits { zero_bytes: u64, database_bytes: u64, spool: _ });
};

// compare: functions
const _: fn() = || {
    let _: fn(&Value, &Value) -> bool = compare::is_same_conclusion;
};

// diagnosis: fields
const _: fn() = || {
    fields!(diagnosis::BackupRow {
        path: _, verdict: &'static str, bytes: u64, packed: Option<_>, revision: Option<i64>,
        last_record_revision: Option<i64>, keys: Option<u64>, entries: Option<u64>,
        hash: Option<u32>, release: Option<String>, newest_write: Option<String>, members: Vec<_>,
        alarms: Vec<_>, damaged_pages: Vec<u64>,
    });
    fields!(diagnosis::CertificateRow {
        role: &'static str, host: Option<_>, subject: Option<_>, seconds_left: i64,
    });
    fields!(diagnosis::Change {
        kind: diagnosis::ChangeKind, members: Vec<_>, code: Option<diagnosis::Code>, says: String,
    });
    fields!(diagnosis::Changes {
        since: String, seconds: i64, changed: Vec<diagnosis::Change>, not_compared: Vec<String>,
    });
    fields!(diagnosis::ChartPoint { range: diagnosis::MsRange, value: f64, is_joined: bool });
    fields!(diagnosis::ChartView {
        range: diagnosis::MsRange, bucket_ms: i64, members: Vec<diagnosis::MemberChart>,
        etcd_gaps: Vec<diagnosis::MsRange>, gaps: Vec<diagnosis::MsRange>,
    });
    fields!(diagnosis::Charts {
        whole: diagnosis::ChartView, close: Option<(usize, diagnosis::ChartView)>,
        quota_bytes: Option<u64>, omitted: usize,
    });
    fields!(diagnosis::Check {
        id: &'static str, group: &'static str, title: String, result: diagnosis::CheckResult,
        severity: Option<diagnosis::Severity>, state: Option<diagnosis::State>,
        value: Option<String>, limit: Option<String>, says: Option<String>, missing: Option<String>,
        codes: Vec<diagnosis::Code>,
    });
    fields!(diagnosis::Checklist {
        unix_time: Option<i64>, checks: Vec<diagnosis::Check>,
        certificates: Vec<diagnosis::CertificateRow>, backup_age_seconds: Option<i64>,
    });
    fields!(diagnosis::ClientRow {
        program: &'static str, host: Option<_>, effect: &'static str, state: &'static str,
        says: String, count: u64, since: Option<String>, until: Option<String>,
        evidence: Vec<diagnosis::Evidence>, summary: String,
    });
    fields!(diagnosis::ComingUp {
        code: diagnosis::Code, severity: diagnosis::Severity, members: Vec<_>, says: String,
        due: Option<String>, seconds_left: Option<i64>, step: Option<diagnosis::Step>,
    });
    fields!(diagnosis::ComparisonRow {
        verdict: &'static str, members: Vec<_>, odd: Vec<_>, revision: Option<i64>,
        up_to_revision: Option<i64>,
    });
    fields!(diagnosis::Coverage { is_window_of_series: bool, has_backtick_in_path: bool });
    fields!(diagnosis::DataDirRow {
        member: _, folder: _, id: Option<String>, cluster: Option<String>,
        role: Option<&'static str>, condition: &'static str, is_damaged: bool, term: Option<u64>,
        last_term: Option<u64>, last_index: Option<u64>, commit: Option<u64>,
        consistent_index: Option<u64>, revision: Option<i64>,
    });
    fields!(diagnosis::DatabaseRow {
        path: _, equal_paths: Vec<_>, source: &'static str, is_estimate: bool, bytes: Option<u64>,
        filled_by: Option<&'static str>, prefix: Option<_>, resource: Option<_>, writer: Option<_>,
        space: Option<diagnosis::SpaceRow>, prefixes: Vec<diagnosis::PrefixRow>,
        rewritten_keys: Vec<diagnosis::RewrittenKeyRow>,
    });
    fields!(diagnosis::Diagnosis {
        coming_up: Vec<diagnosis::ComingUp>, files: Option<diagnosis::Files>,
        history: Option<diagnosis::History>, charts: Option<diagnosis::Charts>,
        changes: Option<diagnosis::Changes>, checklist: Option<diagnosis::Checklist>,
    });
    fields!(diagnosis::ElectionRow { elapsed_us: Option<i64> });
    fields!(diagnosis::EpisodeRow {
        kind: &'static str, state: &'static str, members: Vec<_>, says: String, count: u64,
        period_us: Option<u64>, longest_us: Option<u64>, first: Option<String>,
        last: Option<String>, evidence: Vec<diagnosis::Evidence>, is_severe: bool,
        step: Option<diagnosis::Step>,
    });
    fields!(diagnosis::Event { topic: &'static str, peer: Option<_> });
    fields!(diagnosis::Files {
        backups: Vec<diagnosis::BackupRow>, databases: Vec<diagnosis::DatabaseRow>,
        members: Vec<diagnosis::DataDirRow>, recovery: Option<diagnosis::RecoveryRow>,
        comparison: Option<diagnosis::ComparisonRow>,
    });
    fields!(diagnosis::Finding { steps_if_confirmed: Option<Vec<diagnosis::Step>> });
    fields!(diagnosis::Gap { hosts: Vec<_>, how: Option<String>, is_possible_cause: bool });
    fields!(diagnosis::History {
        says: String, sources: Vec<diagnosis::SeriesRow>, patterns: Vec<diagnosis::PatternRow>,
    });
    fields!(diagnosis::MemberChart {
        key: _, lines: BTreeMap<diagnosis::Quantity, Vec<diagnosis::ChartPoint>>,
        conditions: BTreeMap<diagnosis::Condition, Vec<diagnosis::MsRange>>,
    });
    fields!(diagnosis::MemberRow { applied_index: Option<u64> });
    fields!(diagnosis::MsRange { from: i64, to: i64 });
    fields!(diagnosis::PatternRow {
        kind: &'static str, label: String, code: Option<diagnosis::Code>, state: &'static str,
        members: Vec<_>, says: String, moved_first: Option<String>, count: u64,
        period_us: Option<u64>, suspect: Option<diagnosis::SuspectRow>,
        episodes: Vec<diagnosis::TimeSpan>, evidence: Vec<diagnosis::Evidence>,
    });
    fields!(diagnosis::PrefixRow {
        prefix: Option<_>, resource: Option<_>, live_keys: u64, live_bytes: Option<u64>,
        old_revisions: Option<u64>, old_bytes: Option<u64>, writer: Option<_>,
    });
    fields!(diagnosis::RecoveryRow {
        advice: &'static str, from: Vec<_>, damaged: Vec<_>, best: Vec<_>, absent: Vec<_>,
        is_conditional: bool, start_keeps: Option<u64>, recovery_keeps: Option<u64>,
    });
    fields!(diagnosis::Remark { says: String, evidence: Vec<diagnosis::Evidence> });
    fields!(diagnosis::RewrittenKeyRow {
        revision: i64, create_revision: Option<i64>, prefix: Option<_>, old_revisions: u64,
        old_bytes: u64, writer: Option<_>,
    });
    fields!(diagnosis::SeriesGap { span: diagnosis::TimeSpan, why: &'static str });
    fields!(diagnosis::SeriesRow {
        member: _, origin: &'static str, span: diagnosis::TimeSpan, step_us: u64,
        gaps: Vec<diagnosis::SeriesGap>,
    });
    fields!(diagnosis::SpaceRow {
        live_bytes: u64,
        old_bytes: u64,
        free_bytes: u64,
        lease_bytes: u64,
        other_bytes: u64,
        unused_bytes: u64,
        leases: u64,
    });
    fields!(diagnosis::Step { hosts: Vec<_>, is_setup: bool, is_warning: bool });
    fields!(diagnosis::SuspectRow { name: _, episodes: u64, may_be_coincidence: bool });
    fields!(diagnosis::TimeSpan { from: Timestamp, to: Timestamp });
    fields!(diagnosis::Unreadable { is_cut: bool });
    fields!(diagnosis::Verdict {
        status: diagnosis::Status, episodes: Vec<diagnosis::EpisodeRow>,
        clients: Vec<diagnosis::ClientRow>, remarks: Vec<diagnosis::Remark>,
    });
    fields!(diagnosis::Wellbeing {
        suspects: &'static [diagnosis::Code], is_serving: bool, has_past_episode: bool,
    });
};

// diagnosis: functions
const _: fn() = || {
    let _: &'static str = diagnosis::Check::MEASURED;
    let _: &[diagnosis::Quantity] = &diagnosis::Quantity::ALL;
    let _: fn(&diagnosis::Checklist, diagnosis::CheckResult) -> usize = diagnosis::Checklist::count;
    let _: fn(&diagnosis::ClientRow) -> bool = diagnosis::ClientRow::is_active;
    let _: fn(&diagnosis::Coverage) -> Option<(&_, &_)> = diagnosis::Coverage::window_of_logs;
    let _: fn(&diagnosis::Evidence) -> Option<&str> = diagnosis::Evidence::in_words;
    let _: fn(&diagnosis::Finding) -> &[diagnosis::Step] = diagnosis::Finding::repair_steps;
    let _: fn(diagnosis::MsRange) -> i64 = diagnosis::MsRange::length;
    let _: fn(diagnosis::MsRange, diagnosis::MsRange) -> Option<diagnosis::MsRange> =
        diagnosis::MsRange::within;
    let _: fn(diagnosis::Quantity) -> bool = diagnosis::Quantity::is_of_host;
};

// diagnosis: traits
const _: fn() = || {
    traits!(diagnosis::BackupRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::CertificateRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Change: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::ChangeKind: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Changes: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::ChartPoint: Clone, Copy, Debug, PartialEq);
    traits!(diagnosis::ChartView: Clone, Debug, PartialEq);
    traits!(diagnosis::Charts: Clone, Debug, PartialEq);
    traits!(diagnosis::Check: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::CheckResult: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Checklist: Clone, Debug, Default, PartialEq, Serialize);
    traits!(diagnosis::ClientRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::ComingUp: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::ComparisonRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Condition: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::DataDirRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::DatabaseRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::EpisodeRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::Files: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Gap: Serialize);
    traits!(diagnosis::History: Clone, Debug, Default, PartialEq, Serialize);
    traits!(diagnosis::MemberChart: Clone, Debug, Default, PartialEq);
    traits!(diagnosis::MsRange: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::PatternRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::PrefixRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Quantity: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord);
    traits!(diagnosis::RecoveryRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Remark: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::RewrittenKeyRow: Clone, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::SeriesGap: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::SeriesRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::SpaceRow: Clone, Copy, Debug, Default, PartialEq, Eq, Serialize);
    traits!(diagnosis::Status: Clone, Copy, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::SuspectRow: Clone, Debug, PartialEq, Eq, Serialize);
    traits!(diagnosis::TimeSpan: Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize);
};

// diagnosis: variants
const _: fn() = || {
    let _ = |it: diagnosis::ChangeKind| {
        use diagnosis::ChangeKind::*;
        match it {
            MemberAdded | MemberRemoved | MemberReplaced | MemberPromoted | Version | Flag
            | Restart | Leader | Defragmentation | Growth | Certificate | FindingCame
            | FindingWent => (),
        }
    };
    let _ = |it: diagnosis::CheckResult| {
        use diagnosis::CheckResult::*;
        match it {
            Passed | Failed | NotChecked => (),
        }
    };
    let _ = |it: diagnosis::Condition| {
        use diagnosis::Condition::*;
        match it {
            Follower | Leader | NotRecorded | NoAnswer | NoLeader => (),
        }
    };
    let _ = |it: diagnosis::Quantity| {
        use diagnosis::Quantity::*;
        match it {
            Fsync | Commit | RoundTrip | DbSize | Cpu | DiskBusy | DiskWrites => (),
        }
    };
    let _ = |it: diagnosis::Status| {
        use diagnosis::Status::*;
        match it {
            Healthy | NoProblemFound | Restorable | BadBackup | FilesSound | Unknown
            | NotUrgent | Possible | Problem | Degraded | Outage | DataRisk => (),
            _ => (),
        }
    };
};

// render: functions
const _: fn() = || {
    let _: fn(&diagnosis::Diagnosis, &diagnosis::Checklist, &_, &mut dyn Write) -> io::Result<()> =
        render::checklist::markdown;
    let _: fn(&diagnosis::Diagnosis, &diagnosis::Checklist, &_, &mut dyn Write) -> io::Result<()> =
        render::html::checklist::write;
    let _: fn(
        &diagnosis::Diagnosis,
        &diagnosis::Checklist,
        &_,
        usize,
        &mut dyn Write,
    ) -> io::Result<()> = render::checklist::text;
    let _: fn(&diagnosis::Diagnosis, &diagnosis::Checklist, &mut dyn Write) -> io::Result<()> =
        render::prometheus::write;
};

// diagnosis: codes
const _: &[diagnosis::Code] = &[
    diagnosis::Code::BACKUP_NO_HASH,
    diagnosis::Code::BACKUP_RESTORABLE,
    diagnosis::Code::BACKUP_STALE,
    diagnosis::Code::BACKUP_UNUSABLE,
    diagnosis::Code::CLIENT_AUTH,
    diagnosis::Code::CLIENT_COMPACTED,
    diagnosis::Code::CLIENT_LEASE,
    diagnosis::Code::CLIENT_LOCK_HELD,
    diagnosis::Code::CLIENT_PROXY,
    diagnosis::Code::CLOCK_SKEW,
    diagnosis::Code::CLUSTER_FRAGILE,
    diagnosis::Code::CONFIG_DATA_DIR_LOCKED,
    diagnosis::Code::CONFIG_HEARTBEAT,
    diagnosis::Code::CONFIG_INVALID,
    diagnosis::Code::CONFIG_PERMISSION,
    diagnosis::Code::CONFIG_PORT_IN_USE,
    diagnosis::Code::CONFIG_THREAD_LIMIT,
    diagnosis::Code::CPU_STARVATION,
    diagnosis::Code::DATA_INCONSISTENT,
    diagnosis::Code::DATA_LOST,
    diagnosis::Code::DB_CONTENTS,
    diagnosis::Code::DB_CORRUPT,
    diagnosis::Code::DB_DEFRAG_STALL,
    diagnosis::Code::DB_FILLING,
    diagnosis::Code::DB_FRAGMENTED,
    diagnosis::Code::DB_NO_COMPACTION,
    diagnosis::Code::DB_QUOTA_EXCEEDED,
    diagnosis::Code::DB_QUOTA_NEAR,
    diagnosis::Code::DISK_FILLING,
    diagnosis::Code::DISK_FULL,
    diagnosis::Code::DISK_IO_ERROR,
    diagnosis::Code::DISK_NO_DIR_SYNC,
    diagnosis::Code::DISK_SLOW_COMMIT,
    diagnosis::Code::DISK_SLOW_FSYNC,
    diagnosis::Code::DNS_FAILURE,
    diagnosis::Code::FD_EXHAUSTED,
    diagnosis::Code::FD_NEAR_LIMIT,
    diagnosis::Code::LEADER_FLAPPING,
    diagnosis::Code::LOAD_AUTH_BCRYPT,
    diagnosis::Code::LOAD_EXPENSIVE_REQUESTS,
    diagnosis::Code::LOAD_LARGE_REQUEST,
    diagnosis::Code::LOAD_TOO_MANY_REQUESTS,
    diagnosis::Code::MEM_OOM,
    diagnosis::Code::MEMBER_DOWN,
    diagnosis::Code::MEMBER_LAGGING,
    diagnosis::Code::MEMBER_MISMATCH,
    diagnosis::Code::MEMBER_REMOVED,
    diagnosis::Code::NET_CORRUPTION,
    diagnosis::Code::NET_LATENCY,
    diagnosis::Code::NET_PARTITION,
    diagnosis::Code::QUORUM_LOST,
    diagnosis::Code::RECOVERY_CONFLICT,
    diagnosis::Code::RECOVERY_REBUILD,
    diagnosis::Code::RECOVERY_REPLACE,
    diagnosis::Code::RECOVERY_START,
    diagnosis::Code::SNAP_CORRUPT,
    diagnosis::Code::SNAP_MISSING,
    diagnosis::Code::TLS_BAD_CERT,
    diagnosis::Code::TLS_EXPIRED,
    diagnosis::Code::TLS_EXPIRING,
    diagnosis::Code::TLS_NOT_YET_VALID,
    diagnosis::Code::TLS_PLAINTEXT,
    diagnosis::Code::VERSION_KNOWN_BUG,
    diagnosis::Code::VERSION_SKEW,
    diagnosis::Code::WAL_CORRUPT,
    diagnosis::Code::WAL_MISSING,
];
