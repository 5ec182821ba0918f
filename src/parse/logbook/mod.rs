//! Summarizes logs of any length in bounded memory: counts, first and last sightings, maxima, and a
//! few quoted lines.

pub mod activity;
pub mod budget;
pub mod bursts;
mod carried;
pub mod events;
mod finish;
mod last_words;
pub mod leaderless;
mod mark;
pub mod membership;
mod note;
pub mod pace;
pub mod raft;
mod sighting;
mod source_ports;
mod start;
mod writer;
mod zone;

pub(super) use carried::{Amounts, NamedValues, SIGHTING_CAPTURES};
pub use mark::Mark;
pub(super) use note::{ProvidedFacts, RepeatedLine, is_trouble, suggests_failure};
pub use sighting::{MANY_BYTES, MANY_KEYS, ReasonLines, Sighting};
pub use start::Start;
pub use writer::Writer;

use std::collections::{BTreeMap, BTreeSet};

use super::{
    log::{Form, LogLine, Stamp, When},
    logbook::{
        activity::Activity, budget::Budget, events::Events, leaderless::Elections,
        membership::Membership, raft::Raft,
    },
};
use crate::{
    bundle::{Citation, Line},
    catalog::{MessageId, WriterKind, messages::compare::is_equal},
    text::Untrusted,
};

/// Maximum number of writers (host and process) per text.
const MAX_WRITERS: usize = 64;
/// Maximum number of peers distinguished per message. A cluster has at most seven members; a wrong
/// file could name thousands.
const MAX_PEERS: usize = 32;
/// Maximum number of quoted lines that match no known message.
const MAX_UNKNOWN_LINES: usize = 5;

/// The current line. It is copied into a [`Mark`] only if it is stored.
pub(super) trait CurrentLine {
    /// Returns the line's date.
    fn when(&self) -> Option<When>;
    /// Copies the line for storage.
    fn mark(&self) -> Mark;
    /// Returns the line's location.
    fn cite(&self) -> Citation;
    /// Replaces `citation` with the line's location.
    fn cite_into(&self, citation: &mut Citation) {
        *citation = self.cite();
    }
}

/// A line that was parsed in full, not as part of a run.
struct ParsedLine<'a> {
    line: Line<'a>,
    stamp: Option<&'a Stamp<'a>>,
}

impl CurrentLine for ParsedLine<'_> {
    fn when(&self) -> Option<When> {
        self.stamp.map(Stamp::when)
    }

    fn mark(&self) -> Mark {
        Mark::new(self.line, self.stamp)
    }

    fn cite(&self) -> Citation {
        self.line.cite()
    }
}

/// The summary of one writer's lines.
#[derive(Clone, Debug, Default)]
pub struct Log {
    /// The number of lines.
    pub lines: u64,
    /// The number of lines with etcd's own header or a known message.
    pub understood: u64,
    /// First line with a date. After [`Logbook::finish`], first means earliest and last means
    /// latest, here and in all nested values.
    pub first: Option<Mark>,
    /// Last line with a date.
    pub last: Option<Mark>,
    /// The times of all lines, which show the gaps of the log.
    pub activity: Activity,
    sightings: Vec<Sighting>,
    /// Indices into `sightings`, sorted by message and peer. The rules search them thousands of
    /// times, which is several times faster in a vector than in a tree.
    index: Vec<(MessageId, usize)>,
    /// The logged values of etcd's `--name`.
    pub names: BTreeSet<Untrusted>,
    /// The logged advertised peer URLs.
    pub peer_urls: BTreeSet<Untrusted>,
    /// The IDs that the member logs as its own.
    pub ids: BTreeSet<Untrusted>,
    /// The cluster IDs that the member logs as its own.
    pub clusters: BTreeSet<Untrusted>,
    /// The settings of the last start, with gaps filled from earlier starts.
    pub start: Start,
    /// The settings of the first start, with gaps filled from later starts.
    first_start: Start,
    /// Leaders by term, and the end of the member's own log.
    pub raft: Raft,
    /// The periods in which the member had no leader.
    pub elections: Elections,
    /// The members and voters known to this member.
    pub membership: Membership,
    /// The first warnings and errors of etcd that match no known message.
    pub unknown: Vec<Mark>,
    /// The total number of such warnings and errors.
    pub unknown_count: u64,
    /// The last of them that may have ended the process: it is fatal, or has no level.
    pub unknown_end: Option<Mark>,
    unknown_activity: Activity,
    /// The date of the last of them in the text.
    last_unknown: Option<When>,
    /// The last parsed etcd arguments. Most starts have the same ones, so they are not parsed
    /// again.
    args: Option<Untrusted>,
    /// The previous message, and whether it came from Go's `panic: ` line.
    previous_message: Option<(MessageId, bool)>,
    /// Whether some message has reached, or almost reached, [`MAX_PEERS`].
    is_near_peer_limit: bool,
}
impl Log {
    /// All messages that were seen, in the order of their names.
    pub fn sightings(&self) -> impl Iterator<Item = &Sighting> {
        self.index.iter().filter_map(|(_, at)| self.sightings.get(*at))
    }

    /// The sightings of one message, in the order of their peers.
    pub fn sightings_of(&self, id: MessageId) -> impl Iterator<Item = &Sighting> {
        let from_first = self.index.get(self.first_place_of(id)..).unwrap_or_default();
        let own = from_first.iter().take_while(move |(other, _)| *other == id);
        own.filter_map(|(_, at)| self.sightings.get(*at))
    }

    /// The sightings of some messages, in the order of their names.
    pub fn sightings_among(&self, ids: &[MessageId]) -> impl Iterator<Item = &Sighting> {
        let chosen = self.index.iter().filter(move |(id, _)| ids.contains(id));
        chosen.filter_map(|(_, at)| self.sightings.get(*at))
    }

    /// Whether a message was seen.
    pub fn has_message(&self, id: MessageId) -> bool {
        self.sightings_of(id).next().is_some()
    }

    /// Returns the place in `index` at which the sightings of a message begin, or would begin.
    fn first_place_of(&self, id: MessageId) -> usize {
        self.index.partition_point(|(other, _)| *other < id)
    }

    /// Returns the dates of the first and the last unknown warning. In either order of the text,
    /// one of them is the latest.
    pub fn unknown_dates(&self) -> [Option<When>; 2] {
        let first = self.unknown.iter().min_by_key(|mark| mark.quote.citation().line());
        [first.and_then(|mark| mark.when), self.last_unknown]
    }

    /// Returns the times of the unknown warnings and errors, if any count as etcd's.
    pub fn unknown_activity(&self) -> Option<&Activity> {
        (self.unknown_count > 0).then_some(&self.unknown_activity)
    }

    fn activities(&mut self) -> impl Iterator<Item = &mut Activity> {
        let of_sightings = self.sightings.iter_mut().map(|sighting| &mut sighting.activity);
        [&mut self.activity, &mut self.unknown_activity].into_iter().chain(of_sightings)
    }

    /// Returns all stored lines.
    fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let own = self.first.iter_mut().chain(&mut self.last).chain(&mut self.unknown);
        own.chain(self.sightings.iter_mut().flat_map(Sighting::marks))
            .chain(&mut self.unknown_end)
            .chain(self.raft.marks())
            .chain(self.elections.marks())
            .chain(self.membership.marks())
    }
}
/// The logs that one text holds, by writer.
#[derive(Clone, Debug, Default)]
pub struct Logbook {
    logs: Vec<Log>,
    /// Indices into `logs`, by writer.
    index: BTreeMap<Writer, usize>,
    /// The number of etcd lines and known messages dropped because of the writer limit.
    pub dropped: u64,
    events: Events,
    budget: Budget,
}

impl Logbook {
    /// All logs, sorted by writer.
    pub fn logs(&self) -> impl Iterator<Item = (&Writer, &Log)> {
        self.index.iter().filter_map(|(writer, at)| Some((writer, self.logs.get(*at)?)))
    }

    /// Like [`Self::logs`], but consumes the logbook.
    pub fn into_logs(mut self) -> impl Iterator<Item = (Writer, Log)> {
        self.index
            .into_iter()
            .filter_map(move |(writer, at)| Some((writer, std::mem::take(self.logs.get_mut(at)?))))
    }

    /// Keeps the logs for which `keeps` is true. It may change the log and its writer.
    pub fn retain(&mut self, mut keeps: impl FnMut(&mut Writer, &mut Log) -> bool) {
        for (mut writer, at) in std::mem::take(&mut self.index) {
            if self.logs.get_mut(at).is_some_and(|log| keeps(&mut writer, log)) {
                self.index.insert(writer, at);
            }
        }
    }

    /// Records a line and returns whether it is a log line: one with a logger's or journal's
    /// header, or a known message without a header.
    pub fn line(&mut self, line: Line<'_>, read: &LogLine<'_>, writer: &Writer) -> bool {
        let hit = read.message();
        let parsed = ParsedLine { line, stamp: read.stamp.as_ref() };
        self.count_towards_check(1);
        self.events.line(writer, read, hit.as_ref().map(|hit| hit.message.id), &parsed);
        let is_bare = read.form == Form::Bare && read.host.is_none() && read.process.is_none();
        // A Go panic has no header and follows the log of the crashed process.
        let is_end = || read.words().starts_with("panic: ") && self.index.contains_key(writer);
        if is_bare && hit.is_none() && !is_end() {
            return false;
        }
        let is_etcd = is_etcd_line(writer, read.form);
        // Lines of other programs count only if they contain a known message.
        if !is_etcd && hit.is_none() {
            return true;
        }
        let Some(at) = self.open(writer) else {
            self.dropped += 1;
            return true;
        };
        let Some(log) = self.logs.get_mut(at) else { return true };
        log.line(hit.as_ref(), read, is_etcd, &parsed);
        true
    }

    /// Returns a log by its index.
    pub(super) fn log_at(&mut self, at: usize) -> Option<&mut Log> {
        self.logs.get_mut(at)
    }

    /// Returns the index of a writer's log, creating it if needed. Returns `None` beyond
    /// [`MAX_WRITERS`].
    pub(super) fn open(&mut self, writer: &Writer) -> Option<usize> {
        if let Some(at) = self.index.get(writer) {
            return Some(*at);
        }
        let at = self.logs.len();
        if at >= MAX_WRITERS {
            return None;
        }
        self.index.insert(writer.clone(), at);
        self.logs.push(Log::default());
        Some(at)
    }
}

/// Whether etcd itself wrote a line. The format matters because k3s mixes Kubernetes' lines into
/// the same file, also without a writer.
pub(super) fn is_etcd_line(writer: &Writer, form: Form) -> bool {
    is_etcd(writer) && !matches!(form, Form::Klog | Form::Logfmt)
}

fn insert_bounded(set: &mut BTreeSet<Untrusted>, text: &str) {
    let is_same = |known: &Untrusted| is_equal(known.raw().as_bytes(), text.as_bytes());
    // Most sets have one element, so check the first one before iterating.
    if set.len() < MAX_PEERS
        && !set.first().is_some_and(is_same)
        && !text.is_empty()
        && !set.iter().any(is_same)
    {
        set.insert(text.into());
    }
}

/// Whether a writer's lines can come from etcd. True without a process name; the line's text then
/// decides.
pub fn is_etcd(writer: &Writer) -> bool {
    writer.kind() != WriterKind::Other
}
