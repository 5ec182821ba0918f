//! Tells which files are logs, and to which member and clock a line belongs, as the first reading
//! found it.

use std::collections::{BTreeMap, BTreeSet};

use super::rotation::Rotation;
use crate::{
    analyze::{EntryRow, SecondReading},
    bundle::Input,
    facts::{
        Facts, MemberIndex, MemberLog,
        clocks::{Clocks, Placement},
    },
    layout::{Relevance, is_package_log, relevance},
    parse::{
        kinds::EntryKind,
        logbook::{Log, Mark, Writer},
        series::HistoryKind,
    },
    text::Untrusted,
};

/// The one to whom lines belong. Lines of the same time are printed in this order.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Owner {
    /// A member, or else a host.
    Named(Untrusted),
    /// The writer of a log that names neither, by the log's path.
    Unnamed(String),
}

/// The lines of a file that are merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    /// All lines of a log.
    Whole,
    /// The log records within other text.
    Records,
    /// The lines that name etcd, in the log of a neighbour in a must-gather.
    Mentions,
    /// None, because the log is that of another cluster or of an unrelated program.
    Unrelated,
}

/// A file, with the results of the first reading.
pub(super) struct KnownFile<'a> {
    pub(super) row: &'a EntryRow,
    pub(super) rotation: Rotation,
    pub(super) scope: Scope,
    /// The program of the lines that name none, unless it may be etcd.
    pub(super) program: Option<&'static str>,
    /// The logs of all files of the rotation, with their cited paths.
    logs: &'a [(&'a str, &'a MemberLog)],
}

impl KnownFile<'_> {
    fn own_logs(&self) -> impl Iterator<Item = &MemberLog> {
        self.logs.iter().filter(|(path, _)| *path == self.row.path()).map(|(_, log)| *log)
    }

    /// Whether the parsers got the newest line first, as they do from a very long export.
    pub(super) fn was_parsed_backwards(&self) -> bool {
        self.own_logs().filter_map(any_mark).any(|mark| mark.position() < 0)
    }
}

/// An index of the first reading's logs.
pub(super) struct Owners<'a> {
    reading: SecondReading<'a>,
    clocks: &'a Clocks,
    logs_by_rotation: BTreeMap<String, Vec<(&'a str, &'a MemberLog)>>,
    foreign: BTreeSet<&'a str>,
}

impl<'a> Owners<'a> {
    pub(super) fn new(reading: SecondReading<'a>, clocks: &'a Clocks) -> Self {
        let facts = &reading.evidence.facts;
        let mut logs_by_rotation: BTreeMap<String, Vec<_>> = BTreeMap::new();
        for log in facts.logs.iter().filter(|log| !log.is_prose) {
            if let Some(path) = any_mark(log).map(|mark| mark.quote.citation().path()) {
                logs_by_rotation.entry(rotation(reading, path).log).or_default().push((path, log));
            }
        }
        let foreign = facts.foreign_logs.values().map(String::as_str).collect();
        Self { reading, clocks, logs_by_rotation, foreign }
    }

    /// Describes a file, unless it cannot hold log lines.
    pub(super) fn file<'s>(&'s self, row: &'s EntryRow) -> Option<KnownFile<'s>> {
        let (path, rotation) = (row.path(), rotation(self.reading, row.path()));
        let logs = self.logs_by_rotation.get(&rotation.log).map(Vec::as_slice).unwrap_or_default();
        if logs.is_empty() && row.contents.iter().any(is_never_log) {
            return None;
        }
        let scope = match relevance(path) {
            _ if self.foreign.contains(path) => row.window.as_ref().map(|_| Scope::Unrelated)?,
            _ if is_package_log(path) => Scope::Unrelated,
            Relevance::Unrelated if rotation.log.ends_with(".log") => Scope::Unrelated,
            Relevance::Unrelated | Relevance::Objects | Relevance::EtcdEvents => return None,
            Relevance::NeighbourLog => Scope::Mentions,
            Relevance::Whole if logs.is_empty() || row.contents.iter().any(is_other_output) => {
                Scope::Records
            }
            Relevance::Whole if is_output_of_version(logs) => Scope::Records,
            Relevance::Whole => Scope::Whole,
        };
        let program = program_of(path).filter(|_| !row.contents.contains(&EntryKind::EtcdLog));
        Some(KnownFile { row, rotation, scope, program, logs })
    }

    /// Returns the owner and the clock of a writer's lines.
    pub(super) fn of_writer(&self, file: &KnownFile<'_>, writer: &Writer) -> (Owner, Placement) {
        let facts = &self.reading.evidence.facts;
        let is_on_host = |log: &&MemberLog| {
            writer.host.is_none() || log.writer.host_or_label() == writer.host.as_ref()
        };
        let on_host = || file.own_logs().filter(is_on_host);
        let of_file = file.row.whose.first().filter(|_| file.row.whose.len() == 1);
        let host = writer.host.as_ref().or(of_file);
        let member = only_member(on_host().filter(|log| log.writer == *writer))
            .or_else(|| only_member(on_host().filter(|log| log.writer.process == writer.process)))
            .or_else(|| only_member(on_host()))
            .or_else(|| only_member_called(facts, host?))
            .or_else(|| only_member(file.logs.iter().map(|(_, log)| *log).filter(is_on_host)));
        let name = member.map(|member| facts.key(member)).or_else(|| host.cloned());
        let owner = name.map_or_else(|| Owner::Unnamed(file.rotation.log.clone()), Owner::Named);
        let writer = Writer { host: host.cloned(), label: None, process: writer.process.clone() };
        let placement = match on_host().find(|log| log.writer.process == writer.process) {
            Some(log) if log.member == member => self.clocks.of_log(log),
            _ => self.clocks.of_writer(file.row.path(), &writer),
        };
        (owner, placement)
    }
}

/// `etcd --version` prints the four lines with which an old etcd begins its log.
fn is_output_of_version(logs: &[(&str, &MemberLog)]) -> bool {
    let is_of_version =
        |log: &Log| log.first.is_none() && log.start.version.is_some() && log.lines <= 4;
    logs.iter().all(|(_, it)| is_of_version(&it.log))
}

/// Returns the neighbour of etcd after which a file or its container's folder is named.
fn program_of(path: &str) -> Option<&'static str> {
    const PROGRAMS: [&str; 5] =
        ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "containerd"];
    path.rsplit('/').take(3).find_map(|name| PROGRAMS.into_iter().find(|it| name.starts_with(it)))
}

fn is_never_log(kind: &EntryKind) -> bool {
    match kind {
        EntryKind::History(kind) => *kind != HistoryKind::Jobs,
        _ => matches!(kind, EntryKind::Manifest | EntryKind::EtcdFile | EntryKind::Commands),
    }
}

/// Whether the kind is long output of a command, which often has a few log lines beside it.
fn is_other_output(kind: &EntryKind) -> bool {
    matches!(kind, EntryKind::Metrics | EntryKind::Services | EntryKind::Container)
}

pub(super) fn any_mark(log: &MemberLog) -> Option<&Mark> {
    let of_sighting = || log.log.sightings().next().map(|sighting| &sighting.first);
    log.log.first.as_ref().or(log.log.unknown.first()).or_else(of_sighting)
}

/// A file that was given alone is cited as `input`, so only its given name shows its rotation.
fn rotation(reading: SecondReading<'_>, path: &str) -> Rotation {
    match reading.split(path) {
        (Some(Input::Path(given)), "input") => Rotation::of(&given.to_string_lossy()),
        _ => Rotation::of(path),
    }
}

fn only_member<'l>(logs: impl Iterator<Item = &'l MemberLog>) -> Option<MemberIndex> {
    let mut members = logs.filter_map(|log| log.member);
    let first = members.next()?;
    members.all(|other| other == first).then_some(first)
}

/// Returns the member with this host, name or id. A host with several members stands for itself.
pub(super) fn only_member_called(facts: &Facts, name: &Untrusted) -> Option<MemberIndex> {
    facts.only_member_on(name).or_else(|| facts.member_of_id(name.raw()))
}
