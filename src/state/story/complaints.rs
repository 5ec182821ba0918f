//! Joins a member's other lines into bursts: stalls, failed requests, warnings and maintenance.

use std::time::Duration;

use jiff::SignedDuration;

use super::{
    Detail, Happening,
    account::Account,
    changes, clients,
    happening::joined,
    leaders, links,
    runs::{self, Runs},
    trace::Trace,
};
use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::{Importance, StoryKind, axis::Window},
    parse::logbook::bursts::{MAX_GAP, MIN_STALL, SLOW_REQUESTS},
    state::limits::START_GRACE,
};

/// etcd calls a request slow from this duration on (`--warning-apply-duration`).
const MIN_SLOW: Duration = Duration::from_millis(100);

/// The longest defragmentation that is paired with its end. Our own value.
const MAX_DEFRAGMENTATION: SignedDuration = SignedDuration::from_mins(30);

/// Messages that only accompany one that is told.
const ECHOES: &[MessageId] = &[
    msg::AVOID_LARGE_RANGE,
    msg::CLIENT_RETRY_FAILED,
    msg::DATA_DIR_MUST_GO,
    msg::DB_WAITING_FOR_EXIT,
    msg::RAFT_VOTE_ASKED,
    msg::RAFT_VOTE_IGNORED,
    msg::READINDEX_OUTDATED,
    msg::SERVER_OVERLOADED,
    msg::SNAP_RECEIVING,
    msg::SYSTEMD_FAILED,
    msg::SYSTEMD_RESTART,
    msg::WAL_REPAIRING,
];

/// Messages about a request that failed because the member could not serve it.
const FAILED_REQUESTS: &[MessageId] = &[
    msg::CLIENT_LEADER_CHANGED,
    msg::CLIENT_NO_LEADER,
    msg::CLIENT_REQUEST_TIMEOUT,
    msg::CLIENT_TOO_MANY_REQUESTS,
    msg::HEALTH_CHECK_FAILED,
    msg::HEALTH_READ_FAILED,
    msg::READINDEX_FAILED,
    msg::READINDEX_TIMEOUT,
    msg::SERVER_ERROR_RESPONSE,
];

/// Messages that a starting member logs again for old entries.
const REPLAYED: &[MessageId] =
    &[msg::REQUEST_FAILED, msg::QUOTA_REQUEST_REFUSED, msg::DB_COMPACTION_FINISHED];

/// Returns the bursts of the lines in a window.
pub(super) fn happenings(account: &Account<'_>, runs: &Runs, window: Window) -> Vec<Happening> {
    let known =
        account.traces.iter().filter(|trace| !is_replayed(trace, runs)).filter_map(|trace| {
            let (kind, detail) = kind_of(account, trace)?;
            Some(account.happening(kind, trace).with(detail))
        });
    let all = known.chain(account.unknown.iter().cloned());
    let all = all.filter(|it| window.overlaps(it.from, it.until)).collect();
    let mut all = joined(all, MAX_GAP, u64::saturating_add);
    // The kernel's lines before a kill are told only if the victim's line is missing.
    let kills = account.times(&[msg::KERNEL_OOM_KILLED, msg::SYSTEMD_OOM_KILLED]);
    all.retain(|it| {
        !matches!(it.detail, Detail::Message(msg::KERNEL_OOM_GROUP | msg::KERNEL_OOM_INVOKED))
            || !kills.are_near(it.from, MAX_GAP)
    });
    let is_restarting = |at| runs.starting.are_near(at, START_GRACE) || runs.stopping.contain(at);
    for warning in all.iter_mut().filter(|it| it.kind == StoryKind::Warning) {
        if is_restarting(warning.from) && warning.length() <= START_GRACE {
            warning.importance = Importance::Routine;
        }
    }
    all.extend(defragmentations(account, runs));
    all
}

/// Whether a program other than etcd reports that it was not served.
fn is_error_of_client(account: &Account<'_>, trace: &Trace<'_>) -> bool {
    let id = trace.message.id;
    let is_of_library = id.as_str().starts_with("client-") && FAILED_REQUESTS.contains(&id);
    (is_of_library || id == msg::GRPC_RECONNECT)
        && (trace.other_program.is_some() || !account.has_server)
}

pub(super) fn is_replayed(trace: &Trace<'_>, runs: &Runs) -> bool {
    REPLAYED.contains(&trace.message.id) && runs.starting.contain(trace.last)
}

pub(super) fn kind_of(account: &Account<'_>, trace: &Trace<'_>) -> Option<(StoryKind, Detail)> {
    let id = trace.message.id;
    let is_told = [links::tells, leaders::tells, changes::tells, runs::is_end];
    if trace.is_undated || ECHOES.contains(&id) || is_told.iter().any(|tells| tells(trace)) {
        return None;
    }
    let kind = match id {
        msg::WAL_SLOW_FSYNC => StoryKind::DiskStall,
        msg::HEARTBEAT_LATE => StoryKind::LateHeartbeat,
        msg::DB_COMPACTION_FINISHED => StoryKind::Compaction,
        msg::CLIENT_SNAPSHOT_FETCHED => StoryKind::Backup,
        msg::SNAP_APPLIED => StoryKind::Snapshot,
        // At debug level etcd logs these for every request.
        msg::REQUEST_STATS if trace.longest() < Some(MIN_SLOW) => return None,
        _ if SLOW_REQUESTS.contains(&id) && trace.longest() >= Some(MIN_STALL) => {
            StoryKind::RequestStall
        }
        _ if SLOW_REQUESTS.contains(&id) => StoryKind::SlowRequests,
        _ if is_error_of_client(account, trace) => {
            return Some((
                StoryKind::ClientErrors,
                clients::program(trace.other_program, trace.first_line.path()),
            ));
        }
        _ if FAILED_REQUESTS.contains(&id) => StoryKind::FailedRequests,
        // The victim is another process.
        msg::KERNEL_OOM_KILLED => return Some((StoryKind::Warning, Detail::Message(id))),
        _ => {
            return match trace.message.class {
                Class::Fault => Some((StoryKind::Fault, Detail::Message(id))),
                Class::Symptom => Some((StoryKind::Warning, Detail::Message(id))),
                _ => None,
            };
        }
    };
    Some((kind, Detail::None))
}

/// Pairs the beginning and the end of each defragmentation. etcd logs both of them twice.
fn defragmentations(account: &Account<'_>, runs: &Runs) -> Vec<Happening> {
    const SAME_STEP: SignedDuration = SignedDuration::from_secs(1);
    let mut all: Vec<Happening> = Vec::new();
    for trace in account.traces_of(&[msg::DB_DEFRAG_STARTED, msg::DB_DEFRAG_FINISHED]) {
        let is_end = trace.message.id == msg::DB_DEFRAG_FINISHED;
        let step = Happening { count: 1, ..account.happening(StoryKind::Defragmentation, trace) };
        let begun = all.pop_if(|last| {
            let is_open = is_end && last.longest.is_none();
            let max_distance = if is_open { MAX_DEFRAGMENTATION } else { SAME_STEP };
            step.from.duration_since(last.until) <= max_distance
                && !runs.changes.touch(last.until, step.from)
        });
        all.push(match begun {
            Some(begun) if is_end => trace.end(begun),
            begun => begun.unwrap_or(step),
        });
    }
    all
}
