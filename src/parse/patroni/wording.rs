//! The messages of Patroni about etcd and the leader lock, as `ha.py` and `dcs/etcd.py` of 1.6.5,
//! 2.1.7, 3.3.8 and 4.1.0 word them.

use std::sync::LazyLock;

use crate::automaton::Automaton;

/// The meaning of one of Patroni's lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Report {
    /// A request to one member failed. Patroni then tries the next one.
    RequestFailed,
    /// Patroni has started and finds no member.
    Waiting,
    /// A whole cycle failed at etcd.
    Unreachable,
    /// The primary keeps running without etcd, because all other nodes confirm it (3.0 and later).
    Failsafe,
    /// The primary was demoted because etcd was not reached.
    Demoted,
    /// The primary was demoted because the leader lock was not renewed.
    DemotedByLock,
    /// The primary was demoted because the leader lock was gone, for whatever reason.
    DemotedWithoutLock,
    /// This node took the leader lock and promoted its database.
    Promoted,
    /// This node renewed the leader lock.
    Primary,
    /// This node follows the owner of the leader lock.
    Replica,
    /// Another cycle succeeded.
    Served,
    /// The line identifies Patroni, but shows nothing about etcd. `Lock owner` can come from a
    /// cache, and precedes the errors of a failing cycle.
    Neutral,
}

/// Parts of the messages; the first match wins. They leave out the pronoun, which is lower case up
/// to 2.0, and the words `master` and `primary`. Demotions for a switchover, a watchdog or a crash
/// are not listed: etcd has no part in them.
const WORDINGS: &[(&str, Report)] = &[
    (" the leader with the lock", Report::Primary),
    (" the standby leader with the lock", Report::Primary),
    (" a secondary, and following a ", Report::Replica),
    (" a secondary and i am following a ", Report::Replica),
    (LOCK_OWNER, Report::Neutral),
    ("Request to server http", Report::RequestFailed),
    ("Failed to get list of machines from http", Report::RequestFailed),
    ("self because DCS is not accessible", Report::Demoted),
    ("demoted self because failed to update leader lock", Report::DemotedByLock),
    (" do not have the lock and ", Report::DemotedWithoutLock),
    ("demoted self after trying and failing to obtain lock", Report::DemotedWithoutLock),
    ("as a leader because failsafe mode is enabled", Report::Failsafe),
    ("Error communicating with DCS", Report::Unreachable),
    ("DCS is not accessible", Report::Unreachable),
    ("waiting on etcd", Report::Waiting),
    ("promoted self to leader b", Report::Promoted),
    ("promoted self to a standby leader b", Report::Promoted),
    ("following a different leader because", Report::Replica),
    ("following new leader after trying", Report::Replica),
    ("updated leader lock during", Report::Served),
    ("acquired session lock as a leader", Report::Served),
    ("PAUSE: continue to run as ", Report::Neutral),
    ("no action. I am (", Report::Served),
    ("PAUSE: no action", Report::Served),
    ("failed to update leader lock", Report::Neutral),
    ("Selected new etcd server", Report::Neutral),
    ("Reconnection allowed, looking for another server", Report::Neutral),
    ("watchprefix failed", Report::Neutral),
    ("Demoting self", Report::Neutral),
];

const LOCK_OWNER: &str = "Lock owner: ";

/// The package with a module for each store, as a path and as a name.
const STORE_MODULES: [&str; 2] = ["patroni/dcs/", "patroni.dcs."];

/// The modules that appear in the errors of a Patroni that does not use etcd.
const OTHER_STORES: &[&str] = &["consul", "zookeeper", "exhibitor", "kubernetes", "raft"];

/// Yields the words without which a line adds nothing to Patroni's log.
pub(in crate::parse) fn required_words() -> impl Iterator<Item = &'static str> {
    WORDINGS.iter().map(|(words, _)| *words).chain(STORE_MODULES)
}

impl Report {
    /// Returns the meaning of a message, if it is one of Patroni's.
    pub(super) fn of(message: &str) -> Option<Self> {
        // Every dated line of every program comes here, so all wordings are searched at once.
        static ANY: LazyLock<Automaton> =
            LazyLock::new(|| Automaton::new(WORDINGS.iter().map(|(words, _)| *words)));
        let first = ANY.find_all(message).map(|(at, _)| at).min()?;
        WORDINGS.get(first).map(|(_, report)| *report)
    }

    /// Whether etcd served the cycle that logged this; `None` if the line does not show it.
    pub(super) fn is_served(self) -> Option<bool> {
        match self {
            Self::Neutral => None,
            Self::Promoted | Self::Primary | Self::Replica | Self::Served => Some(true),
            _ => Some(false),
        }
    }
}

/// Returns the owner of the leader lock, if there is one, and the writer's name from
/// `Lock owner: db-2; I am db-1`.
pub(super) fn owner_and_writer(message: &str) -> Option<(Option<&str>, &str)> {
    let (owner, writer) = message.split_once(LOCK_OWNER)?.1.split_once("; I am ")?;
    Some((Some(owner).filter(|owner| *owner != "None"), writer.trim_end()))
}

/// Returns the writer's name from `no action. I am (db-1), …` (2.1 and later).
pub(super) fn writer(message: &str) -> Option<&str> {
    Some(message.split_once("I am (")?.1.split_once(')')?.0)
}

/// Returns the leader's name from `… following a leader (db-2)` (2.1 and later).
pub(super) fn followed(message: &str) -> Option<&str> {
    Some(message.split_once(" leader (")?.1.split_once(')')?.0)
}

/// Returns the URL of the member to which a request failed.
pub(super) fn failed_url(message: &str) -> Option<&str> {
    let url = message.get(message.find(" http")? + 1..)?.split(' ').next()?;
    Some(url.trim_end_matches(':'))
}

/// Whether a line of a traceback shows that Patroni keeps its state elsewhere than in etcd.
pub(super) fn names_other_store(text: &str) -> bool {
    let module = STORE_MODULES.iter().find_map(|path| text.split_once(*path));
    module.is_some_and(|(_, module)| OTHER_STORES.iter().any(|name| module.starts_with(name)))
}
