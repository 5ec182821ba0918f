//! The data types for parsed etcdctl output.

use std::time::Duration;

use crate::text::Untrusted;

/// One answer of etcdctl, of any version from 2.0 to 3.7.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// A member's line of v2 `cluster-health`.
    MemberHealth {
        /// The member.
        id: u64,
        /// The result of the health check.
        health: Health,
        /// The client URL that was checked; `None` if the line has no URL or several.
        endpoint: Option<Untrusted>,
        /// The words after the colon, when the member is not healthy.
        why: Option<Untrusted>,
    },
    /// The last line of v2 `cluster-health`.
    ClusterVerdict(Verdict),
    /// v2 `failed to check the health of member X on URL: …`.
    MemberCheckFailed {
        /// The member.
        id: u64,
        /// The client URL that was checked.
        endpoint: Untrusted,
        /// The error, as printed.
        error: Untrusted,
    },
    /// An entry of a v2 or v3 member list in any output format, or of the HTTP body of
    /// `/v2/members`.
    Member {
        /// The member.
        id: u64,
        /// The member's name; `None` if it has never started.
        name: Option<Untrusted>,
        /// The URLs for peer traffic.
        peer_urls: Vec<Untrusted>,
        /// The URLs for client traffic.
        client_urls: Vec<Untrusted>,
        /// Whether the member is the leader; only v2 prints this.
        is_leader: Option<bool>,
        /// Whether the member is a learner; printed from 3.4 on. JSON without the key gives
        /// `Some(false)`, because learners did not exist before 3.4.
        is_learner: Option<bool>,
        /// Whether the member has ever published its name. This does not mean that it is running.
        started: Option<bool>,
    },
    /// A line, row or object of `endpoint health`.
    EndpointHealth {
        /// The endpoint as given to the tool.
        endpoint: Untrusted,
        /// Whether the endpoint is healthy. Up to 3.4, an active alarm does not make it unhealthy.
        healthy: bool,
        /// How long the linearizable read took.
        took: Option<Duration>,
        /// The error, as printed.
        error: Option<Untrusted>,
    },
    /// A line, row or object of `endpoint status`.
    EndpointStatus(Box<Status>),
    /// `Failed to get the status of endpoint X (…)`; the endpoint is missing from the output then.
    StatusFailed {
        /// The endpoint.
        endpoint: Untrusted,
        /// The error, as printed.
        error: Untrusted,
    },
    /// `Failed to get the hash of endpoint X (…)`.
    HashFailed {
        /// The endpoint.
        endpoint: Untrusted,
        /// The error, as printed.
        error: Untrusted,
    },
    /// A line, row or object of `endpoint hashkv` (3.3 on). Hashes are comparable only at the same
    /// revision and compact revision.
    Hash {
        /// The endpoint as given to the tool.
        endpoint: Untrusted,
        /// The cluster id; JSON and fields formats only.
        cluster_id: Option<u64>,
        /// The member id; JSON and fields formats only.
        member_id: Option<u64>,
        /// CRC-32 over the keys.
        hash: Option<u32>,
        /// The member's revision when it answered. This is the hashed revision unless
        /// `hash_revision` is set.
        revision: Option<i64>,
        /// The revision up to which the member has compacted; -1 means never.
        compact_revision: Option<i64>,
        /// The revision that was hashed (3.6 on).
        hash_revision: Option<i64>,
    },
    /// A line or object of `alarm list`.
    Alarm {
        /// The member that raised the alarm; `None` if 0 or absent (in 3.6, corruption in an
        /// unknown member).
        member: Option<u64>,
        /// The type of alarm.
        kind: AlarmKind,
    },
    /// An empty alarm list in the JSON or fields format. The simple format prints nothing in that
    /// case, so it cannot be recognised.
    EmptyAlarmList,
    /// An error line of etcdctl, or one of its `error #0: …` continuation lines, without the
    /// `Error` prefix.
    Error {
        /// The error message.
        text: Untrusted,
    },
    /// A warning of the client library, mixed in from stderr.
    ClientWarning {
        /// The library that wrote the warning.
        by: Client,
        /// The target as printed, such as `etcd-endpoints://0xc0003745a0/10.0.0.1:2379`.
        target: Untrusted,
        /// The endpoint in the target. From 3.5 on it is the first of the client's endpoints, not
        /// always the one that failed.
        endpoint: Option<Untrusted>,
        /// The error, as printed.
        error: Untrusted,
    },
    /// The response header in the JSON or fields format, which identifies the cluster and the
    /// responding member.
    Cluster {
        /// The cluster.
        cluster_id: Option<u64>,
        /// The member that answered.
        member_id: Option<u64>,
        /// The member's revision; absent in a member list.
        revision: Option<i64>,
        /// The member's raft term.
        raft_term: Option<u64>,
        /// Whether the response had only a header: a `put`, a `get` that found nothing, or an
        /// `alarm list` without alarms.
        bare: bool,
    },
    /// A line of `etcdctl version`.
    Tool {
        /// The version of the tool (not of a server).
        version: Option<Untrusted>,
        /// The API version of the tool: `2`, `3.3`.
        api: Option<Untrusted>,
    },
}

/// A member's health according to v2 `cluster-health`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Health {
    /// `is healthy`.
    Healthy,
    /// `is unhealthy`: the member responded and reported itself as unhealthy.
    Unhealthy,
    /// `is unreachable`: none of its client URLs answered, or it has published none.
    Unreachable,
}

/// The verdict of v2 `cluster-health`, as printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// `cluster is healthy`. Up to 3.2 this is printed if even one member is healthy; from 3.3 on,
    /// only if all are.
    Healthy,
    /// `cluster is unhealthy` (up to 3.2): no member is healthy.
    Unhealthy,
    /// `cluster is degraded` (3.3 to 3.5): some members are healthy.
    Degraded,
    /// `cluster is unavailable` (3.3 to 3.5): no member is healthy.
    Unavailable,
    /// `cluster may be unhealthy: …`: the member list could not be read.
    MayBeUnhealthy,
}

/// The type of an alarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AlarmKind {
    /// The backend quota is used up.
    NoSpace,
    /// The data of members differ.
    Corrupt,
    /// Another name or number.
    Other(Untrusted),
}

impl AlarmKind {
    /// Parses the printed name or number of an alarm.
    pub(super) fn from_name(name: &str) -> Self {
        match name {
            "NOSPACE" | "1" => Self::NoSpace,
            "CORRUPT" | "2" => Self::Corrupt,
            other => Self::Other(other.into()),
        }
    }
}

/// The library that wrote a client warning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Client {
    /// The etcd client, as a zap JSON line (3.4 on).
    Zap,
    /// The gRPC library through Go's standard log, `2026/11/22 16:20:53 grpc: …` (up to 3.3).
    /// Servers of these versions can log the same message about their own gateway, so in a server
    /// log it is unrelated to etcdctl.
    Grpc,
}

/// A size on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// Bytes.
    pub bytes: u64,
    /// Whether the size is approximate because it was parsed from text such as `25 MB` (decimal
    /// units, two or three digits).
    pub rounded: bool,
}

/// The `endpoint status` of one endpoint. A field is `None` if it is absent, or if it is zero and
/// zero means unset.
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Status {
    /// The endpoint as given to the tool.
    pub endpoint: Untrusted,
    /// The cluster; JSON and fields only.
    pub cluster_id: Option<u64>,
    /// The member.
    pub member_id: Option<u64>,
    /// The server's version.
    pub version: Option<Untrusted>,
    /// The version of the stored data (3.6 on).
    pub storage_version: Option<Untrusted>,
    /// The size of the database file.
    pub db_size: Option<Size>,
    /// The part of the database file that is in use (JSON from 3.4 on, the other formats from 3.6
    /// on).
    pub in_use: Option<Size>,
    /// The backend quota (3.6 on).
    pub quota: Option<Size>,
    /// Whether this member is the leader.
    pub is_leader: Option<bool>,
    /// The id of the leader according to this member; known from JSON, fields, and the leader's own
    /// row.
    pub leader: Option<u64>,
    /// Whether the member knows a leader. `Some(false)` for JSON without `leader`, or for the error
    /// `etcdserver: no leader`.
    pub has_leader: Option<bool>,
    /// Whether it is a learner (3.4 on).
    pub is_learner: Option<bool>,
    /// Raft term.
    pub term: Option<u64>,
    /// Raft index: up to 3.3 the applied one, from 3.4 on the committed one.
    pub index: Option<u64>,
    /// Raft applied index (3.4 on).
    pub applied: Option<u64>,
    /// The member's own revision, not linearized; JSON and fields only.
    pub revision: Option<i64>,
    /// Errors as printed, such as `etcdserver: no leader` and `memberID:1 alarm:NOSPACE` (3.4 on).
    pub errors: Vec<Untrusted>,
    /// The target version of a downgrade (3.6 on).
    pub downgrade_target: Option<Untrusted>,
    /// Whether a downgrade is enabled (3.6 on).
    pub downgrade_enabled: Option<bool>,
}

impl Status {
    /// Derives `leader` and `has_leader` from the other fields.
    pub(super) fn infer_leader(&mut self) {
        if self.is_leader == Some(true) && self.leader.is_none() {
            self.leader = self.member_id;
        }
        if self.leader.is_some() {
            self.has_leader = Some(true);
        } else if self.errors.iter().any(|e| *e == "etcdserver: no leader") {
            self.has_leader = Some(false);
        }
    }
}
