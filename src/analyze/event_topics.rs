//! Sorts the messages of the timeline into topics, for users of the library.

use crate::catalog::{
    messages::{Class, Message},
    msg,
};

/// Returns the topic of a message.
pub(super) fn topic(message: &Message) -> &'static str {
    match message.id {
        msg::GO_OUT_OF_MEMORY | msg::KERNEL_OOM_KILLED | msg::SYSTEMD_OOM_KILLED => "out-of-memory",
        msg::KERNEL_OOM_INVOKED | msg::KERNEL_OOM_GROUP => "out-of-memory",
        msg::DISK_FULL | msg::DISK_FULL_FATAL => "disk-full",
        msg::DISK_IO_ERROR_FATAL | msg::DISK_READ_ONLY | msg::KERNEL_IO_ERROR => "disk-error",
        msg::KERNEL_FS_ERROR | msg::KERNEL_DISK_RESET => "disk-error",
        msg::SYSTEMD_MAIN_SIGKILL => "killed",
        msg::SYSTEMD_MAIN_KILLED | msg::SYSTEMD_MAIN_EXITED | msg::SYSTEMD_FAILED => "exited",
        msg::SYSTEMD_START_LIMIT | msg::SYSTEMD_SPAWN_FAILED => "start-failed",
        msg::SYSTEMD_RESTART | msg::KUBELET_RESTARTS | msg::KUBELET_BACK_OFF => "restarting",
        msg::HEALTH_QUOTA_ALARM => "quota",
        msg::ALARM_RAISED => "alarm",
        msg::CORRUPT_ALARM_RAISED | msg::HEALTH_CORRUPT_ALARM | msg::CLUSTER_CORRUPT => "corrupt",
        msg::CONTENT_DIFFERS | msg::CONTENT_REVISION_AHEAD => "corrupt",
        msg::DB_LOCKED | msg::DB_WAITING_FOR_EXIT | msg::WAL_LOCKED => "locked",
        msg::PEER_CLUSTER_ID_MISMATCH => "other-cluster",
        msg::PEER_SAYS_REMOVED | msg::DATA_DIR_MUST_GO => "removed",
        msg::PEER_CLOCK_DIFFERENCE => "clock",
        msg::RAFT_QUORUM_INACTIVE => "stepped-down",
        msg::RAFT_LEADER_LOST => "leader-lost",
        msg::RAFT_LEADER_CHANGED => "leader-changed",
        msg::RAFT_ELECTION_STARTED | msg::RAFT_VOTE_ASKED | msg::RAFT_VOTE_IGNORED => "election",
        msg::RAFT_NO_LEADER_PROPOSAL | msg::RAFT_NO_LEADER_READ => "no-leader",
        msg::HEALTH_NO_LEADER | msg::CLIENT_NO_LEADER => "no-leader",
        msg::PUBLISH_FAILED => "not-joined",
        msg::WAL_SLOW_FSYNC => "slow-fsync",
        msg::HEARTBEAT_LATE | msg::SERVER_OVERLOADED => "late-heartbeat",
        msg::APPLY_TOO_LONG | msg::APPLY_ENTRIES_TOO_LONG | msg::REQUEST_STATS => "slow-request",
        msg::AVOID_LARGE_RANGE | msg::READINDEX_RETRY | msg::READINDEX_OUTDATED => "slow-request",
        msg::READINDEX_TIMEOUT | msg::READINDEX_FAILED | msg::REQUEST_FAILED => "failed-request",
        msg::SERVER_ERROR_RESPONSE | msg::LEASE_REVOKE_FAILED => "failed-request",
        msg::KUBELET_PROBE_FAILED => "health",
        msg::PEER_TLS_REJECTED | msg::CLIENT_TLS_REJECTED => "rejected",
        msg::PEER_UNKNOWN | msg::PEER_REMOVED_REJECTED => "rejected",
        msg::PEER_SEND_BUFFER_FULL | msg::PEER_RECEIVE_BUFFER_FULL => "dropped",
        msg::PEER_STREAM_LOST | msg::PEER_LINK_FAILED | msg::PEER_INACTIVE => "peer-lost",
        msg::SNAP_SENDING | msg::SNAP_RECEIVING => "snapshot",
        msg::GRPC_RECONNECT => "reconnect",
        _ => topic_of_family(message),
    }
}

/// Returns the topic by the message's class and the first word of its id.
fn topic_of_family(message: &Message) -> &'static str {
    let family = message.id.as_str().split('-').next().unwrap_or_default();
    match (message.class, family) {
        (Class::Start, _) => "started",
        (Class::Stop, _) => "stopped",
        (Class::PeerDown, _) => "peer-unreachable",
        (Class::Fault, "quota") => "quota",
        (Class::Fault, "wal") => "wal-error",
        (Class::Fault, "db") => "db-error",
        (Class::Fault, "snap") => "snapshot-error",
        (Class::Fault, "fd") => "descriptors",
        (Class::Fault, "start") => "start-failed",
        _ if message.fatal => "crashed",
        (Class::Fault, _) => "error",
        (_, "clock") => "clock",
        (_, "health") => "health",
        (_, "client") => "failed-request",
        _ => "warning",
    }
}
