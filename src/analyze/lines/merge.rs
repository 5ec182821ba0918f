//! Merges the sorted runs of all files.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap, binary_heap::PeekMut},
    io,
};

use jiff::Timestamp;

use super::{
    copies::Copies,
    file::{Job, SortedFile},
    joints::{AT_THE_END, Joined, join},
    owners::{Owner, Scope},
    runs::{Head, NO_TIME, RunReader},
    selection::Selection,
};
use crate::{
    analyze::Evidence,
    bundle::Scratch,
    diagnosis::log_record::{IdNames, LineCounts, LogRecord, RecordBody},
    facts::Facts,
    sort::StableSort,
    text::{Untrusted, escape},
};

/// Maximum size of a run's buffer. Larger reads are no faster.
const MAX_BUFFER_BYTES: usize = 64 << 10;

/// Sorted log lines, ready to be printed.
#[derive(Debug)]
pub struct MergedLines {
    /// The names of the members' ids.
    pub names: IdNames,
    scratch: Scratch,
    selection: Selection,
    sort_bytes: usize,
    files: Vec<SortedFile>,
    streams: Vec<Shown>,
    left_out: LineCounts,
}

/// A stream with its escaped names.
#[derive(Debug)]
struct Shown {
    joined: Joined,
    label: String,
    path: String,
}

/// A run at its next line.
struct Cursor<'a> {
    reader: RunReader,
    head: Head,
    /// The index among all streams of each of its file's streams.
    ranks: &'a [usize],
    earliest: i64,
    /// Whether no dated line stands before the line in its file.
    is_orphan: bool,
}

/// The time, the stream and the position of a line.
type SortKey = (i64, usize, u64);

impl Cursor<'_> {
    fn advance(&mut self, scratch: &Scratch) -> io::Result<Option<SortKey>> {
        let Some(head) = self.reader.head(scratch)? else { return Ok(None) };
        self.is_orphan = head.time == NO_TIME;
        self.head = Head { time: head.time.max(self.earliest), ..head };
        let rank = self.ranks.get(usize::from(head.stream));
        Ok(rank.map(|rank| (self.head.time, *rank, head.position)))
    }
}

impl MergedLines {
    pub(super) fn new(job: Job<'_>, mut files: Vec<SortedFile>, evidence: &Evidence) -> Self {
        files.stable_sort_by(|a, b| a.path.cmp(&b.path));
        let show = |joined: Joined| {
            let path = files.get(joined.place.0).map_or("", |file| &file.path);
            let label = match &joined.stream.owner {
                Owner::Named(name) => name.escaped().to_string(),
                Owner::Unnamed(_) => label_of(&evidence.facts.input_names.folder(path)),
            };
            Shown { joined, label, path: escape(path).to_string() }
        };
        Self {
            names: id_names(&evidence.facts),
            scratch: job.scratch,
            selection: job.selection,
            sort_bytes: job.sort_bytes,
            streams: join(&files).into_iter().map(show).collect(),
            left_out: left_out(&files, evidence),
            files,
        }
    }

    /// Returns the names that may stand in front of lines.
    pub fn labels(&self) -> impl Iterator<Item = &str> {
        self.streams.iter().filter(|it| it.joined.stream.is_shown).map(|it| it.label.as_str())
    }

    /// Calls `each` with every line in order of time, and counts the lines.
    ///
    /// # Errors
    /// When `each` fails, or the spool file cannot be read.
    pub fn for_each(
        &self,
        mut each: impl FnMut(&LogRecord<'_>) -> io::Result<()>,
    ) -> io::Result<LineCounts> {
        let (mut counts, mut copies) = (self.left_out.clone(), Copies::default());
        let has_window = !self.selection.is_all_time;
        self.merge(|head, is_orphan, body, Shown { joined, label, path }| {
            if !self.selection.has_time(head.time) {
                counts.undated += u64::from(head.time == AT_THE_END);
                return Ok(());
            }
            let is_copy = joined.may_have_copies
                && (is_orphan && copies.is_copied_opening(body.content, joined, has_window)
                    || copies.is_copy(head, body.content, joined));
            if is_copy {
                counts.copies += 1;
                return Ok(());
            }
            counts.printed += 1;
            each(&LogRecord {
                time: Timestamp::from_microsecond(head.time).ok(),
                dating: head.dating,
                label,
                is_named: !joined.is_unnamed(),
                level: head.level,
                body,
                path,
                line: head.line,
            })
        })?;
        Ok(counts)
    }

    fn merge(
        &self,
        mut each: impl FnMut(&Head, bool, RecordBody<'_>, &Shown) -> io::Result<()>,
    ) -> io::Result<()> {
        let ranks = self.ranks();
        let (mut cursors, mut heap) = (self.cursors(&ranks), BinaryHeap::new());
        for (at, cursor) in cursors.iter_mut().enumerate() {
            heap.extend(cursor.advance(&self.scratch)?.map(|key| Reverse((key, at))));
        }
        let mut spare = Vec::new();
        while let Some(mut next) = heap.peek_mut() {
            let Reverse(((_, rank, _), at)) = *next;
            let found = cursors.get_mut(at).zip(self.streams.get(rank));
            let (cursor, stream) = found.ok_or(io::ErrorKind::InvalidData)?;
            let body = cursor.reader.take(cursor.head.bytes as usize, &self.scratch, &mut spare)?;
            let body = std::str::from_utf8(body).map_err(io::Error::other)?;
            each(&cursor.head, cursor.is_orphan, RecordBody::stored(body), stream)?;
            match cursor.advance(&self.scratch)? {
                Some(key) => *next = Reverse((key, at)),
                None => _ = PeekMut::pop(next),
            }
        }
        Ok(())
    }

    /// Returns for each file the indices of its streams among all streams.
    fn ranks(&self) -> Vec<Vec<usize>> {
        let places: BTreeMap<(usize, usize), usize> =
            self.streams.iter().map(|it| it.joined.place).zip(0..).collect();
        let of_file = |at| places.range((at, 0)..(at + 1, 0)).map(|(_, rank)| *rank).collect();
        (0..self.files.len()).map(of_file).collect()
    }

    fn cursors<'r>(&self, ranks: &'r [Vec<usize>]) -> Vec<Cursor<'r>> {
        let runs: usize = self.files.iter().map(|file| file.runs.len()).sum();
        let buffer_bytes = (self.sort_bytes / 2 / runs.max(1)).min(MAX_BUFFER_BYTES);
        let mut cursors = Vec::with_capacity(runs);
        for (file, ranks) in self.files.iter().zip(ranks) {
            let stream = |at: u8| self.streams.get(*ranks.get(usize::from(at))?);
            cursors.extend(file.runs.iter().map(|run| Cursor {
                reader: RunReader::new(run, buffer_bytes),
                head: Head::default(),
                ranks,
                earliest: run.opening_of.and_then(stream).map_or(NO_TIME, |it| it.joined.opening),
                is_orphan: false,
            }));
        }
        cursors
    }
}

/// Returns the name of a file with its folder.
fn label_of(path: &Untrusted) -> String {
    let start = path.raw().rmatch_indices('/').nth(1).map_or(0, |(at, _)| at + 1);
    escape(path.raw().get(start..).unwrap_or_default()).to_string()
}

/// Names the present ids of the members, and those that their logs had earlier.
fn id_names(facts: &Facts) -> IdNames {
    let logged = facts.logs.iter().flat_map(|log| &log.log.ids);
    let logged = logged.filter_map(|id| u64::from_str_radix(id.raw(), 16).ok());
    let mut names = BTreeMap::new();
    for id in facts.members.iter().filter_map(|member| member.id).chain(logged) {
        names.entry(id).or_insert_with(|| facts.member_by_any_id(id).map(|at| facts.key(at)));
    }
    IdNames::new(names.into_iter().filter_map(|(id, name)| Some((id, name?))))
}

fn left_out(files: &[SortedFile], evidence: &Evidence) -> LineCounts {
    let names = &evidence.facts.input_names;
    let paths = |scope: Scope| {
        let files = files.iter().filter(|file| file.scope == Some(scope));
        files.map(|file| names.path(&file.path)).collect()
    };
    let read = files.iter().filter(|file| file.scope != Some(Scope::Mentions));
    let mut unread = evidence.lost();
    unread.extend(evidence.unread.iter().filter(|it| it.is_cut).map(|it| &it.path));
    LineCounts {
        other_lines: read.map(|file| file.other_lines).sum(),
        unrelated_logs: paths(Scope::Unrelated),
        searched_logs: paths(Scope::Mentions),
        unread_files: unread.len(),
        ..LineCounts::default()
    }
}
