//! The truth of a timeline: each event that the lab injected, with its member and its time.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The kinds of injected events.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Action {
    Start,
    Stop,
    Kill,
    Freeze,
    Partition,
    /// A freeze or a partition ends.
    Release,
    MoveLeader,
    Add,
    Remove,
    DiskStall,
    Alarm,
    Disarm,
    Compaction,
    Defragmentation,
    /// A real host boots for the first time, before it has any log.
    FirstBoot,
    Reboot,
    Job,
}

/// One injected event. Times are milliseconds since 1970.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Injection {
    pub(super) action: Action,
    pub(super) member: String,
    /// The time just before the command was given.
    pub(super) from_ms: u64,
    /// The time at which the command had ended, or the fault was lifted.
    pub(super) to_ms: u64,
}

/// All that was ever done to a cluster.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Injections {
    pub(super) events: Vec<Injection>,
    /// The name for each ID that a member ever had.
    pub(super) names: BTreeMap<String, String>,
    /// The bundles of all hosts, in the trial's folder.
    pub(super) bundles: Vec<String>,
}

/// Returns the name of the file with a host's whole journal, as `journalctl -o short-unix` prints it.
pub(super) fn journal_file(member: &str) -> String {
    format!("journal-{member}.txt")
}
