//! The state of the whole cluster: quorum, elections, broken links, clock differences, and the
//! extent of each member's raft log.

use serde::Serialize;

use crate::text::Untrusted;

/// Facts about the cluster as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ClusterRow {
    /// The number of voting members.
    pub voters: u64,
    /// The number of voters needed to commit a write.
    pub quorum: u64,
    /// The number of voters that reported healthy; `None` if none was asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub healthy: Option<u64>,
    /// The number of healthy voters beyond the quorum; negative if that many are missing for a
    /// quorum.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub margin: Option<i64>,
    /// The number of voters that answered no client but still vote, since their peers receive their
    /// messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub voting: Option<u64>,
    /// The platform that runs etcd, if the evidence shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub platform: Option<PlatformRow>,
    /// Raft terms with their leaders, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub elections: Vec<ElectionRow>,
    /// Links between members that were down at some time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub links: Vec<LinkRow>,
    /// Measured clock differences between members.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub clocks: Vec<ClockRow>,
    /// The extent of each member's raft log.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reach: Vec<ReachRow>,
    /// Voters for which the extent of the raft log is unknown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reach_unknown: Vec<Untrusted>,
    /// The member with the most recent raft log, if the logs of all voters are known and one is
    /// ahead.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub furthest: Option<Untrusted>,
}

impl ClusterRow {
    /// Returns how many more voters can fail, counting those in `voting` as available. Negative if
    /// that many are missing for a quorum.
    pub fn spare(&self) -> Option<i64> {
        Some(self.margin?.saturating_add_unsigned(self.voting.unwrap_or_default()))
    }
}

/// The platform that runs etcd.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PlatformRow {
    /// The platform's name, such as `kubeadm` or `k3s`.
    pub name: &'static str,
    /// The file that shows the platform.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// A raft term and its leader.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ElectionRow {
    /// The raft term.
    pub term: u64,
    /// The leader's key, or its id if the key is unknown.
    pub leader: Untrusted,
    /// The time of the election: RFC 3339 UTC if year and zone are known, otherwise as written in
    /// the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time: Option<Untrusted>,
    /// Microseconds since the first dated election, if the two dates can be compared.
    #[serde(skip)]
    pub elapsed_us: Option<i64>,
    /// The file that records the election.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// A connection between two members that was down.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LinkRow {
    /// The member that logged the failure.
    pub from: Untrusted,
    /// The member that could not be reached.
    pub to: Untrusted,
    /// Short names of the reasons, such as `no answer`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reasons: Vec<&'static str>,
    /// The number of log lines about the failure.
    pub count: u64,
    /// The time of the first line: RFC 3339 UTC if year and zone are known, otherwise as written in
    /// the evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first: Option<Untrusted>,
    /// The time of the last line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last: Option<Untrusted>,
    /// Whether the log later reports that the link is up again.
    pub up_again: bool,
    /// Whether the other member also reports the link as down.
    pub both_ways: bool,
    /// The file that contains the last line.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// A clock that is behind another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClockRow {
    /// The member that measured the difference.
    pub by: Untrusted,
    /// The member with the lagging clock.
    pub behind: Untrusted,
    /// The largest difference, in microseconds.
    pub most_us: u64,
    /// The file that records the difference.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// A lower bound for the last index of a member's raft log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReachRow {
    /// The member's key.
    pub member: Untrusted,
    /// The raft index.
    pub index: u64,
    /// The term in which that entry was written.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_term: Option<u64>,
    /// The revision reported together with the index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision: Option<i64>,
    /// The source of the index: `status`, `start`, `snapshot name` or `wal name`.
    pub told_by: &'static str,
    /// Whether the evidence shows that the log ends at this index. Otherwise more entries may
    /// follow.
    pub is_end: bool,
    /// The file that shows the index.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}
