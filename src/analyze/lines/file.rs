//! Turns the log lines of one file into sorted runs.

use std::collections::BTreeMap;

use super::{
    body,
    context::Capture,
    order::Stream,
    owners::{KnownFile, Owner, Owners, Scope},
    reversed::Reversed,
    rotation::Rotation,
    runs::{Head, NO_TIME, Run, RunWriter},
    selection::{Selection, Shares},
    text,
};
use crate::{
    analyze::EntryRow,
    bundle::{Lines, NoRoom, Scratch},
    diagnosis::log_record::{BodyWriter, Dating},
    facts::clocks::Placement,
    parse::{
        log::Stamp,
        logbook::{Writer, is_etcd},
        records::Record,
    },
};

/// Maximum number of writers that are remembered. A host's syslog has about a hundred.
const MAX_WRITERS: usize = 1024;

/// Maximum length of the name of a host or program, as in DNS. A longer word is none.
const MAX_NAME_BYTES: usize = 255;

/// The number of runs that fit into the memory for sorting. Each thread holds up to four.
const RUNS_IN_MEMORY: usize = 8;

/// The things that the readers of all files share.
pub(super) struct Job<'a> {
    pub(super) owners: Owners<'a>,
    pub(super) selection: Selection,
    pub(super) scratch: Scratch,
    pub(super) sort_bytes: usize,
}

/// A file whose lines are stored.
#[derive(Debug, Default)]
pub(super) struct SortedFile {
    pub(super) path: String,
    pub(super) rotation: Rotation,
    pub(super) scope: Option<Scope>,
    pub(super) streams: Vec<Stream>,
    pub(super) runs: Vec<Run>,
    /// Whether log lines follow a prompt or heading, so that the file may repeat itself.
    pub(super) has_passages: bool,
    /// The number of lines that are no log lines.
    pub(super) other_lines: u64,
    pub(super) shares: Shares,
    pub(super) failure: Option<NoRoom>,
}

impl Job<'_> {
    /// Reads a file, and returns nothing if it is no log.
    pub(super) fn read(
        &self,
        lines: &mut Lines<'_>,
        row: &EntryRow,
        capture: &mut Capture,
    ) -> Option<Box<SortedFile>> {
        let mut sorter = FileSorter::new(self, self.owners.file(row)?);
        let scope = sorter.file.scope;
        if scope != Scope::Unrelated {
            text::read(lines, &mut sorter, capture);
        }
        let file = sorter.finish();
        (scope != Scope::Records || !file.streams.is_empty()).then(|| Box::new(file))
    }
}

#[derive(Clone, Copy)]
struct KnownWriter {
    stream: u8,
    placement: Placement,
    is_wanted: bool,
}

/// The host and the program that a line names.
type Names<'n> = (Option<&'n str>, Option<&'n str>);

/// Takes the log lines of one file in the order in which they stand there.
pub(super) struct FileSorter<'a> {
    pub(super) file: KnownFile<'a>,
    writers: BTreeMap<String, KnownWriter>,
    writer_key: String,
    body: BodyWriter,
    last_written: i64,
    reversed: Option<Reversed>,
    store: Store<'a>,
}

impl<'a> FileSorter<'a> {
    fn new(job: &'a Job<'a>, file: KnownFile<'a>) -> Self {
        let sorted = SortedFile {
            path: file.row.path().to_owned(),
            rotation: file.rotation.clone(),
            scope: Some(file.scope),
            ..SortedFile::default()
        };
        Self {
            file,
            writers: BTreeMap::new(),
            writer_key: String::new(),
            body: BodyWriter::default(),
            last_written: NO_TIME,
            reversed: None,
            store: Store { job, sorted, runs: RunWriter::default(), previous: None },
        }
    }

    /// Declares that the newest line comes first.
    pub(super) fn reverse(&mut self) {
        self.reversed = Some(Reversed::default());
    }

    pub(super) fn has_failed(&self) -> bool {
        self.store.sorted.failure.is_some()
    }

    pub(super) fn count_other_line(&mut self) {
        self.store.sorted.other_lines += 1;
    }

    pub(super) fn add(
        &mut self,
        record: &Record<'_>,
        names: Names<'_>,
        passage: u32,
        is_cited: bool,
    ) {
        let (writer, job, stamp) = (self.writer(names), self.store.job, record.read.stamp);
        let written = stamp.map(|stamp| writer.placement.place(stamp.when()).as_microsecond());
        self.last_written = written.unwrap_or(self.last_written);
        let mut head = Head {
            written: written.unwrap_or(NO_TIME),
            line: record.line.number_in_file(),
            passage,
            stream: writer.stream,
            level: record.read.level.map(body::level),
            dating: stamp.map_or(Dating::Undated, dating),
            is_bare: stamp.is_none() && names.0.is_none(),
            is_hidden: written.is_some_and(|at| !writer.is_wanted || !job.selection.is_near(at)),
            ..Head::default()
        };
        if !head.is_hidden {
            let program =
                names.1.or(self.file.program).filter(|name| *name != "etcd").unwrap_or_default();
            body::write(record, program, &mut self.body);
            let (shares, body) = (&mut self.store.sorted.shares, self.body.as_str());
            head.is_hidden =
                !is_cited && !shares.take(&job.selection, self.last_written, &head, body);
        }
        let body = if head.is_hidden { "" } else { self.body.as_str() };
        head.bytes = body.len() as u32;
        match &mut self.reversed {
            Some(reversed) => {
                let held = reversed.push(&head, body, &job.scratch, self.store.run_bytes());
                self.store.note(held);
            }
            None => self.store.push(head, body),
        }
    }

    fn writer(&mut self, (host, process): Names<'_>) -> KnownWriter {
        let [host, process] = [host, process].map(|it| it.filter(|it| it.len() <= MAX_NAME_BYTES));
        self.writer_key.clear();
        self.writer_key.extend([host.unwrap_or_default(), "\n", process.unwrap_or_default()]);
        if let Some(known) = self.writers.get(&self.writer_key) {
            return *known;
        }
        // The first reading knows whether the name is a host or only a label.
        let writer =
            Writer { host: host.map(Into::into), label: None, process: process.map(Into::into) };
        let (owner, placement) = self.store.job.owners.of_writer(&self.file, &writer);
        let is_wanted = self.store.job.selection.has_owner(&owner);
        let stream = self.store.stream_of(owner, is_etcd(&writer));
        let known = KnownWriter { stream, placement, is_wanted };
        if self.writers.len() >= MAX_WRITERS {
            self.writers.clear();
        }
        self.writers.insert(self.writer_key.clone(), known);
        known
    }

    fn finish(self) -> SortedFile {
        let Self { mut store, reversed, .. } = self;
        if let Some(reversed) = reversed {
            let job = store.job;
            let replayed = reversed.replay(&job.scratch, |head, body| store.push(head, body));
            store.note(replayed);
        }
        store.flush();
        SortedFile { runs: store.runs.runs, ..store.sorted }
    }
}

fn dating(stamp: Stamp<'_>) -> Dating {
    let is_exact = stamp.when().has_fraction() || stamp.as_read().contains(".000");
    if is_exact { Dating::Exact } else { Dating::Second }
}

/// Takes the lines of one file oldest first, and stores the wanted ones.
struct Store<'a> {
    job: &'a Job<'a>,
    sorted: SortedFile,
    runs: RunWriter,
    previous: Option<Head>,
}

impl Store<'_> {
    fn run_bytes(&self) -> usize {
        self.job.sort_bytes / RUNS_IN_MEMORY
    }

    fn note(&mut self, stored: Result<(), NoRoom>) {
        self.sorted.failure = self.sorted.failure.or(stored.err());
    }

    /// Returns the index of an owner's stream. Owners beyond the last index lose their names.
    fn stream_of(&mut self, mut owner: Owner, is_etcd: bool) -> u8 {
        let streams = &mut self.sorted.streams;
        if streams.len() >= usize::from(u8::MAX) && streams.iter().all(|it| it.owner != owner) {
            owner = Owner::Unnamed(self.sorted.rotation.log.clone());
        }
        let at = streams.iter().position(|it| it.owner == owner).unwrap_or(streams.len());
        if at == streams.len() {
            streams.push(Stream::new(owner));
        }
        streams.get_mut(at).into_iter().for_each(|stream| stream.has_etcd |= is_etcd);
        u8::try_from(at).unwrap_or(u8::MAX)
    }

    fn push(&mut self, mut head: Head, body: &str) {
        if let Some(previous) = &self.previous {
            head.position = previous.position + 1;
            self.sorted.has_passages |= head.passage != previous.passage;
            if head.is_bare && head.passage == previous.passage {
                head.stream = previous.stream;
            }
        }
        self.previous = Some(head);
        let Some(stream) = self.sorted.streams.get_mut(usize::from(head.stream)) else { return };
        let (is_opening, selection) = (stream.place(&mut head, body), &self.job.selection);
        let is_in_time = is_opening || selection.has_time(head.time);
        if !head.is_hidden && is_in_time && selection.has_owner(&stream.owner) {
            stream.is_shown = true;
            self.runs.push(&head, body, is_opening);
        }
        if self.runs.bytes() > self.run_bytes() {
            self.flush();
        }
    }

    fn flush(&mut self) {
        let streams = &self.sorted.streams;
        let owner = |stream: u8| streams.get(usize::from(stream)).map(|stream| &stream.owner);
        let stored = self.runs.flush(&self.job.scratch, owner);
        self.note(stored);
    }
}
