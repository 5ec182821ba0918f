//! Typed statements about the cluster, each with the lines that show it. Reports word the state of
//! the members and the impact from these values, and say nothing where one is missing.

use jiff::Timestamp;
use serde::{Serialize, Serializer};

use super::Timing;
use crate::{
    bundle::{Citation, Quote},
    sort::StableSort,
    text::{Untrusted, escape},
};

/// The claims of a diagnosis. Only `state::claims` makes them.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Claims {
    /// The state of each member and each failed link at the end of the evidence.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub states: Vec<Claim<StateAtEnd>>,
    /// The result of each voter's health checks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub effects: Vec<Claim<Effect>>,
    /// The number of further members that can fail.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub margin: Option<Claim<Margin>>,
    /// The beginning of the fault that affects clients.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start: Option<Claim<Start>>,
    /// The numbers of events that the findings' sentences state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counts: Vec<Claim<Count>>,
    /// The durations of each member's WAL fsyncs and backend commits.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub measurements: Vec<Claim<Timing>>,
}

impl Claims {
    /// Returns the state of a member or a link.
    pub fn state_of(&self, subject: &Subject) -> Option<PartState> {
        self.states.iter().find(|claim| claim.about == *subject).map(|claim| claim.value.state)
    }
}

/// A value about a member, a link or the cluster. It cites at least one line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Claim<T> {
    /// The subject of the claim.
    pub about: Subject,
    /// The claimed value.
    #[serde(flatten)]
    pub value: T,
    lines: Vec<CitedLine>,
}

impl<T> Claim<T> {
    /// Creates a claim, unless no line shows it.
    pub(crate) fn shown_by<'q>(
        about: Subject,
        value: T,
        quotes: impl IntoIterator<Item = &'q Quote>,
    ) -> Option<Self> {
        Self::cited_at(about, value, quotes.into_iter().map(Quote::citation))
    }

    /// Like [`Self::shown_by`], for lines that are not quoted.
    pub(crate) fn cited_at<'c>(
        about: Subject,
        value: T,
        places: impl IntoIterator<Item = &'c Citation>,
    ) -> Option<Self> {
        let cited = |place: &Citation| CitedLine {
            path: escape(place.path()).to_string(),
            line: place.line(),
        };
        let mut lines: Vec<CitedLine> = places.into_iter().map(cited).collect();
        lines.stable_sort();
        lines.dedup();
        (!lines.is_empty()).then_some(Self { about, value, lines })
    }

    /// Returns the lines that show the claim.
    pub fn lines(&self) -> &[CitedLine] {
        &self.lines
    }
}

/// The place of a line that shows a claim.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct CitedLine {
    /// The file.
    pub path: String,
    /// The line number in that file.
    pub line: u64,
}

/// The subject of a claim. Members are given by their keys.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Subject {
    /// One member.
    Member(Untrusted),
    /// The connection from one member to another.
    Link {
        /// The member that connects.
        from: Untrusted,
        /// Its peer.
        to: Untrusted,
    },
    /// The whole cluster.
    Cluster,
}

/// The state of a member or a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct StateAtEnd {
    /// The state at the end of the evidence.
    pub state: PartState,
}

/// The states that members and links can be in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PartState {
    /// The member answered a request that needs a quorum.
    Serves,
    /// The member is no longer in the cluster.
    Removed,
    /// The member's process was stopped by a signal.
    Paused,
    /// The member has no process.
    Stopped,
    /// The member knows no leader.
    NoLeader,
    /// The member runs, and its peers reject it.
    Rejected,
    /// The member runs, but gave no answer.
    Running,
    /// The member's port refuses connections.
    Refusing,
    /// The link failed, and nothing shows that it works again.
    Down,
    /// The link failed, and works again.
    UpAgain,
}

impl PartState {
    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Serves => "serves",
            Self::Removed => "removed",
            Self::Paused => "paused",
            Self::Stopped => "stopped",
            Self::NoLeader => "no-leader",
            Self::Rejected => "rejected",
            Self::Running => "running",
            Self::Refusing => "refusing",
            Self::Down => "down",
            Self::UpAgain => "up-again",
        }
    }
}

impl Serialize for PartState {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// The result of one member's health check, as the client that asked saw it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Effect {
    /// Whether the member passed a health check.
    pub passed: bool,
    /// The duration of the slowest check that it passed, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub took_us: Option<u64>,
}

/// The redundancy of a cluster that has a quorum and several voters.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Margin {
    /// The number of voters.
    pub voters: u64,
    /// The number of further voters that can fail.
    pub spare: u64,
    /// The voters that count although they passed no health check, because they still vote.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub counts_on: Vec<Untrusted>,
    /// The voters that count although their disk or CPU holds them up.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub slow: Vec<Untrusted>,
}

/// The beginning of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Start {
    /// The time of the first line that belongs to the fault.
    #[serde(serialize_with = "rfc_3339")]
    pub time: Timestamp,
    /// Whether the line reports a loss as it happened, with no trouble before it. Otherwise the
    /// fault was only noticed then.
    pub is_first_sign: bool,
}

/// A number of events. A log can lack lines, so there may have been more.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Count {
    /// The kind of event.
    pub of: Counted,
    /// The number of events.
    pub n: u64,
    /// The beginning of the time in which they were counted, if year and zone are known.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "known_time")]
    pub first: Option<Timestamp>,
    /// The end of that time.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "known_time")]
    pub last: Option<Timestamp>,
    /// The raft terms, where these are the things counted.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub terms: Vec<u64>,
}

/// The kinds of events that reports count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Counted {
    /// Elections that had a winner, who may have led before.
    LeaderElections,
    /// Leader changes by a member's own counter, which includes finding the same leader again.
    LeaderChanges,
    /// Transfers of the leadership on request.
    Transfers,
    /// WAL fsyncs that etcd logged as slow.
    SlowFsyncs,
    /// Copies of the whole database that were sent to a member.
    Snapshots,
    /// Responses to the leader that were dropped.
    DroppedResponses,
    /// Password checks.
    Logins,
    /// Slow requests with a large response.
    LargeLists,
    /// Requests that etcd refused.
    Refusals,
}

fn known_time<S: Serializer>(time: &Option<Timestamp>, serializer: S) -> Result<S::Ok, S::Error> {
    time.map(|time| time.to_string()).serialize(serializer)
}

fn rfc_3339<S: Serializer>(time: &Timestamp, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(time)
}
