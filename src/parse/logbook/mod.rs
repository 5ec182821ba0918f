//! What is kept of logs, of whatever length: counts, first and last sightings, extremes, and a bounded number of quoted lines.

mod carried;
mod finish;
pub mod leaderless;
mod mark;
pub mod membership;
mod note;
pub mod pace;
pub mod raft;
mod sighting;
mod zone;

pub(super) use carried::{Amounts, COUNTED, Named};
pub use mark::Mark;
pub(super) use note::{Again, Tells, is_trouble, sounds_bad};
pub use sighting::{MANY_BYTES, MANY_KEYS, Reasoned, Sighting};

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use super::{
    config::setup::Setup,
    log::{Form, LogLine, Stamp, When},
    logbook::{leaderless::Elections, membership::Membership, raft::Raft},
};
use crate::{
    bundle::{Line, Quote},
    catalog::{MessageId, messages::compare::is_equal},
    text::Untrusted,
};

/// Most writers (host and process) that one text can hold.
const MOST_WRITERS: usize = 64;
/// Most peers that one message is told apart by. A cluster has at most seven members; a wrong file could name thousands.
const MOST_PEERS: usize = 32;
/// Most lines that are quoted though no message is known for them.
const MOST_UNKNOWN: usize = 5;

/// The line that tells something: quoted only where it is kept.
pub(super) trait Moment {
    /// When it was written.
    fn when(&self) -> Option<When>;
    /// The line, to be kept.
    fn mark(&self) -> Mark;
}

/// A line that was read for itself.
struct Read<'a> {
    line: Line<'a>,
    stamp: Option<&'a Stamp<'a>>,
}

impl Moment for Read<'_> {
    fn when(&self) -> Option<When> {
        self.stamp.map(Stamp::when)
    }

    fn mark(&self) -> Mark {
        Mark::of(self.line, self.stamp)
    }
}

/// Who wrote.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Writer {
    /// The host, from syslog or journald.
    pub host: Option<Untrusted>,
    /// The program, from syslog or journald.
    pub process: Option<Untrusted>,
}

/// What a member says of its settings when it starts.
#[derive(Clone, Debug, Default)]
pub struct Start {
    /// etcd's version.
    pub version: Option<Untrusted>,
    /// `--initial-cluster`.
    pub initial_cluster: Option<(Untrusted, Quote)>,
    /// The heartbeat interval.
    pub heartbeat: Option<(Duration, Quote)>,
    /// The election timeout.
    pub election: Option<(Duration, Quote)>,
    /// What it was told where its cluster was formed: a member with data prints none of it.
    pub setup: Setup,
}

impl Start {
    /// Whether it says all that another one says, be it something else.
    fn has_all_of(&self, other: &Self) -> bool {
        fn has<T>(own: &Option<T>, other: &Option<T>) -> bool {
            own.is_some() || other.is_none()
        }
        has(&self.version, &other.version)
            && has(&self.initial_cluster, &other.initial_cluster)
            && has(&self.heartbeat, &other.heartbeat)
            && has(&self.election, &other.election)
            && other.setup.0.keys().all(|flag| self.setup.0.contains_key(flag))
    }

    /// What this one does not say is taken from another.
    fn or(self, other: Self) -> Self {
        Self {
            version: self.version.or(other.version),
            initial_cluster: self.initial_cluster.or(other.initial_cluster),
            heartbeat: self.heartbeat.or(other.heartbeat),
            election: self.election.or(other.election),
            setup: self.setup.or(other.setup),
        }
    }
}

/// What one writer's lines said.
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// Lines.
    pub lines: u64,
    /// Lines with etcd's own header, or with a message that the catalogue knows.
    pub understood: u64,
    /// First line with a date. Once the log is finished, what is first is the earliest and what is last the latest, here and in all parts.
    pub first: Option<Mark>,
    /// Last line with a date.
    pub last: Option<Mark>,
    sightings: Vec<Sighting>,
    /// Where they stand in that list, by message and peer.
    index: BTreeMap<(MessageId, Option<Untrusted>), usize>,
    /// etcd's `--name`, where a line says it.
    pub names: BTreeSet<Untrusted>,
    /// Where peers are told to reach it, where a line says it.
    pub peer_urls: BTreeSet<Untrusted>,
    /// The member's own id, where a line says it.
    pub ids: BTreeSet<Untrusted>,
    /// The ids of the clusters to which the member says that it belongs.
    pub clusters: BTreeSet<Untrusted>,
    /// What the last start says, and those before it where it is silent.
    pub start: Start,
    /// The same of the first start.
    first_start: Start,
    /// Leaders by term, and the end of the member's own log.
    pub raft: Raft,
    /// The times in which the member found no leader.
    pub elections: Elections,
    /// Whom the member counts as members, and whose votes it asked for.
    pub membership: Membership,
    /// Warnings and errors of etcd that no message is known for: the first ones.
    pub unknown: Vec<Mark>,
    /// How many there were.
    pub unknown_count: u64,
    /// The arguments of etcd that were read last: most starts have the same.
    args: Option<Untrusted>,
    /// The message that was told last, and whether Go's `panic: ` told it.
    told: Option<(MessageId, bool)>,
    /// Whether some message names about as many peers as are told apart.
    is_crowded: bool,
}
impl Log {
    /// All messages that were seen, in the order of their names.
    pub fn sightings(&self) -> impl Iterator<Item = &Sighting> {
        self.index.values().filter_map(|at| self.sightings.get(*at))
    }

    /// All lines that are kept.
    fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let own = self.first.iter_mut().chain(&mut self.last).chain(&mut self.unknown);
        own.chain(self.sightings.iter_mut().flat_map(Sighting::marks))
            .chain(self.raft.marks())
            .chain(self.elections.marks())
            .chain(self.membership.marks())
    }
}
/// The logs that one text holds, by writer.
#[derive(Clone, Debug, Default)]
pub struct Logbook {
    logs: Vec<Log>,
    /// Where they stand in that list, by writer.
    index: BTreeMap<Writer, usize>,
    /// Lines of etcd, or with known messages, of writers beyond the limit.
    pub dropped: u64,
}

impl Logbook {
    /// All logs, sorted by writer.
    pub fn logs(&self) -> impl Iterator<Item = (&Writer, &Log)> {
        self.index.iter().filter_map(|(writer, at)| Some((writer, self.logs.get(*at)?)))
    }

    /// The same, handed over.
    pub fn into_logs(mut self) -> impl Iterator<Item = (Writer, Log)> {
        self.index.into_iter().filter_map(move |(writer, at)| Some((writer, std::mem::take(self.logs.get_mut(at)?))))
    }

    /// Takes a line in, if it is a log line: one with a logger's or a journal's header, or bare words that the catalogue knows.
    /// `host` is the host of the terminal it was pasted from.
    pub fn line(&mut self, line: Line<'_>, read: &LogLine<'_>, host: Option<&Untrusted>) -> bool {
        let hit = read.message();
        let writer = Writer::of(read, host);
        let is_bare = read.form == Form::Bare && read.host.is_none() && read.process.is_none();
        // Go's last words have no header, and stand behind the log that they end.
        let is_end = || read.words().starts_with("panic: ") && self.index.contains_key(&writer);
        if is_bare && hit.is_none() && !is_end() {
            return false;
        }
        let is_etcd = is_etcds(&writer, read.form);
        // Other programs of the host are no evidence, unless they say something that the catalogue knows.
        if !is_etcd && hit.is_none() {
            return true;
        }
        let Some(at) = self.open(&writer) else {
            self.dropped += 1;
            return true;
        };
        let Some(log) = self.logs.get_mut(at) else { return true };
        log.line(hit.as_ref(), read, is_etcd, &Read { line, stamp: read.stamp.as_ref() });
        true
    }

    /// A log by its place.
    pub(super) fn log_at(&mut self, at: usize) -> Option<&mut Log> {
        self.logs.get_mut(at)
    }

    /// Where the log of a writer stands; it is begun where there is none. None beyond the most that are kept.
    pub(super) fn open(&mut self, writer: &Writer) -> Option<usize> {
        if let Some(at) = self.index.get(writer) {
            return Some(*at);
        }
        let at = self.logs.len();
        if at >= MOST_WRITERS {
            return None;
        }
        self.index.insert(writer.clone(), at);
        self.logs.push(Log::default());
        Some(at)
    }
}

impl Writer {
    pub(super) fn of(read: &LogLine<'_>, host: Option<&Untrusted>) -> Self {
        Writer { host: read.host.map(Untrusted::from).or_else(|| host.cloned()), process: read.process.map(Untrusted::from) }
    }
}

/// Whether a line is one of etcd's own. Kubernetes' lines between etcd's, as in one file of k3s, have no writer either.
pub(super) fn is_etcds(writer: &Writer, form: Form) -> bool {
    is_etcd(writer) && !matches!(form, Form::Klog | Form::Logfmt)
}

fn insert_bounded(set: &mut BTreeSet<Untrusted>, text: &str) {
    let is_it = |known: &Untrusted| is_equal(known.raw().as_bytes(), text.as_bytes());
    // Most have one.
    if set.len() < MOST_PEERS && !set.first().is_some_and(is_it) && !text.is_empty() && !set.iter().any(is_it) {
        set.insert(text.into());
    }
}

/// Programs that write etcd's own lines: etcd itself, containers that carry it, and distributions of Kubernetes that embed it.
const ETCD_WRITERS: &[&str] = &["etcd", "k3s", "rke2", "k0s", "hyperkube", "docker", "podman", "dockerd", "containerd"];

/// Shells that start it in a unit. Other programs' names begin with theirs: `shibd`, `shutdown`.
const SHELLS: &[&str] = &["bash", "sh"];

/// Whether a writer's lines can be etcd's own. A line without a program's name is judged by its words.
pub fn is_etcd(writer: &Writer) -> bool {
    let is_it = |process: &str| ETCD_WRITERS.iter().any(|name| process.starts_with(name)) || SHELLS.contains(&process);
    writer.process.as_ref().is_none_or(|process| is_it(process.raw()))
}
