//! The story of a cluster: its events in one order of time, with repeats folded into rows.

use jiff::Timestamp;

use super::{CitedLine, TimeSpan, axis::TimeAxis};
use crate::text::Untrusted;

/// The events of all members in one order of time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Story {
    /// The meaning of the times.
    pub axis: TimeAxis,
    /// The part of the window that the evidence covers.
    pub span: Option<TimeSpan>,
    /// The rows, by their beginning.
    pub rows: Vec<StoryRow>,
    /// The gaps in the members' logs.
    pub gaps: Vec<LogGap>,
    /// The number of rows for which there was no room.
    pub left_out: usize,
    /// The highest importance among them.
    pub left_out_importance: Option<Importance>,
    /// Whether a reading of the window alone would give more exact times and counts.
    pub is_coarse: bool,
    /// Whether a log has more distinct jobs, hosts or clients than are kept.
    pub has_dropped_events: bool,
}

/// One event, or several of one kind.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoryRow {
    /// The kind of the events.
    pub kind: StoryKind,
    /// The members or hosts to which it happened, the earliest first; empty if they are unknown.
    pub members: Vec<Untrusted>,
    /// The other members that saw it, the earliest first.
    pub peers: Vec<Untrusted>,
    /// The beginning of the first event, on the story's axis.
    pub from: Timestamp,
    /// The end of the last event; `from` for a single moment.
    pub until: Timestamp,
    /// Whether the row has separate events, so that nothing need have lasted up to `until`.
    pub has_breaks: bool,
    /// The number of events or log lines. With a period, the sentence counts their bursts instead.
    pub count: u64,
    /// The duration of the slowest operation, in microseconds.
    pub longest_us: Option<u64>,
    /// The time between two repeats in microseconds, if they are regular.
    pub period_us: Option<u64>,
    /// The events in words that follow the members' names. Text from the evidence is escaped.
    pub says: String,
    /// The first line, then those of the worst event, of other members and of the last event.
    pub lines: Vec<CitedLine>,
    /// How much the row matters.
    pub importance: Importance,
}

/// A time in which a member's logs have no line, although they would if they were complete and
/// the member ran.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogGap {
    /// The member.
    pub member: Untrusted,
    /// The place of the gap in the member's logs.
    pub place: GapPlace,
    /// The time without lines.
    pub span: TimeSpan,
}

/// The place of a gap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GapPlace {
    /// The member's logs begin only at the end of the gap.
    Before,
    /// There are lines before and after the gap.
    Within,
    /// The member's logs end at the beginning of the gap.
    After,
}

/// How much a row matters. The least important rows are left out first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Importance {
    /// Part of normal operation.
    Routine,
    /// A warning that sound clusters log too, or the echo of another event.
    Minor,
    /// A change of the cluster that need not be a fault.
    Change,
    /// A member or a client was held up or cut off.
    Trouble,
    /// A process ended, or the cluster could not serve.
    Failure,
}

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident = $name:literal,)*) => {
        /// The kinds of events. Those of one moment are told in this order.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum StoryKind {
            $($(#[$doc])* $kind,)*
        }

        impl StoryKind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$kind,)*];

            /// Returns the name in JSON.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)*
                }
            }
        }
    };
}

kinds! {
    /// The host booted.
    Reboot = "reboot",
    /// A scheduled job ran on the host.
    Job = "job",
    /// The kernel killed etcd, because memory ran out.
    OutOfMemory = "out-of-memory",
    /// etcd was told to stop.
    Stop = "stop",
    /// etcd ended with an error or was killed. If no line shows the end, the row has the time of
    /// the next start.
    Crash = "crash",
    /// etcd started.
    Start = "start",
    /// etcd was stopped and started again: a folded stop and start, or one that a series shows.
    Restart = "restart",
    /// etcd started, and ended before it served.
    FailedStart = "failed-start",
    /// The member was added to the cluster.
    MemberAdded = "member-added",
    /// The member was removed from the cluster.
    MemberRemoved = "member-removed",
    /// The member's database was defragmented.
    Defragmentation = "defragmentation",
    /// WAL fsyncs were slow.
    DiskStall = "disk-stall",
    /// The leader sent heartbeats late.
    LateHeartbeat = "late-heartbeat",
    /// Requests took a second or more.
    RequestStall = "request-stall",
    /// Requests were slow, but took less than a second.
    SlowRequests = "slow-requests",
    /// Peers lost the member, or could not reach it.
    PeerLoss = "peer-loss",
    /// Peers were connected to the member again.
    PeerBack = "peer-back",
    /// The member had no leader.
    NoLeader = "no-leader",
    /// The member was elected leader.
    Election = "election",
    /// The leadership was handed to the member.
    LeaderMove = "leader-move",
    /// The member learned of a leader whose election no log shows.
    LeaderFound = "leader-found",
    /// The member got the whole database from the leader.
    Snapshot = "snapshot",
    /// An alarm was raised for the member.
    Alarm = "alarm",
    /// An alarm was disarmed.
    AlarmCleared = "alarm-cleared",
    /// A message of etcd or its host that names a fault.
    Fault = "fault",
    /// Requests or health checks failed on the member.
    FailedRequests = "failed-requests",
    /// A client's requests to etcd failed.
    ClientErrors = "client-errors",
    /// A client exited or changed its role.
    ClientChange = "client-change",
    /// An episode in a time series that has no other kind.
    Measured = "measured",
    /// The cluster's version or authentication changed.
    Setting = "setting",
    /// Any other warning, known or not.
    Warning = "warning",
    /// A client fetched a snapshot.
    Backup = "backup",
    /// Old revisions were removed.
    Compaction = "compaction",
}
