//! Walks the entries of an input in one pass: counts each, detects its type and passes its lines to
//! a callback.

use std::{
    collections::BTreeSet,
    io::{self, Read},
};

use super::{
    archive::name_conflicts::{EntrySummary, find_name_conflicts},
    decode::lines::Lines,
    digest::{Checksum, Digest},
    entry::{Declared, EntryContent, EntryInput, Outcome, parse_figures, read_entry},
    etcd_file::as_backup,
    limits::Limits,
    parallel::{Opened, ParallelEntry},
    path::{common_top, normalise},
    source::Source,
    stream::random_access::Bytes,
    tally::Tally,
};
use crate::text::Untrusted;
use crate::{
    bundle::reason::{Reason, UnreadKind},
    sort::StableSort,
};

/// Maximum number of unread entries that are listed; the rest are only counted.
const MAX_UNREAD_NOTES: usize = 1000;

/// Maximum number of bytes kept of a rejected path.
const MAX_REJECTED_PATH_BYTES: usize = 400;

/// One entry that was read.
#[derive(Debug)]
pub struct Entry<T> {
    /// The entry's location.
    pub source: Source,
    /// The number of bytes read.
    pub length: u64,
    /// The CRC-32 of the bytes read.
    pub crc32: u32,
    /// The SHA-256 in hex, if [`Limits::sha256`] is set.
    pub sha256: Option<String>,
    /// The result of parsing the entry.
    pub content: T,
}

/// An entry, or a part of one, that could not be read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unread {
    /// The entry's path.
    pub path: Untrusted,
    /// Why it was not read, as the end of a sentence.
    pub why: String,
    /// Whether reading stopped early or skipped a part, because of truncation, damage or a limit.
    pub is_cut: bool,
    /// The kind of reason.
    pub kind: UnreadKind,
}

impl Unread {
    /// Creates a note on an entry that was skipped entirely, or a remark on an entry that was read.
    pub fn new(path: impl Into<Untrusted>, why: impl Into<String>) -> Self {
        Self { path: path.into(), why: why.into(), is_cut: false, kind: UnreadKind::Other }
    }

    /// Creates a note on an entry that was not read to its end. An empty path means the archive
    /// itself.
    pub fn cut(path: impl Into<Untrusted>, why: impl Into<String>) -> Self {
        Self { is_cut: true, ..Self::new(path, why) }
    }

    /// Whether the entry might contain evidence. Programs, their databases, special files and
    /// empty files contain none.
    pub fn may_contain_evidence(&self) -> bool {
        self.kind != UnreadKind::NoEvidence && !self.is_housekeeping_file()
    }

    /// Whether a version control system, a file manager or the host's accounting keeps the entry
    /// for its own use.
    pub fn is_housekeeping_file(&self) -> bool {
        super::path::is_housekeeping(self.path.raw())
    }

    /// Whether the entry was read to its end, except for the ends of overlong lines.
    pub fn is_about_long_lines(&self) -> bool {
        self.kind == UnreadKind::LongLines
    }
}

/// The contents of one input.
#[derive(Debug)]
pub struct Contents<T> {
    /// The entries that were read, sorted by path.
    pub entries: Vec<Entry<T>>,
    /// Notes on the entries that were not read, or not completely.
    pub unread: Vec<Unread>,
    /// The hash of the entries, excluding nested archives.
    pub digest: Digest,
    /// Whether the input is a single file or standard input rather than a folder or archive.
    pub is_single_file: bool,
    /// The nested archives at any depth, sorted by path.
    pub nested: Vec<NestedArchive<T>>,
}

/// An archive nested in an input.
#[derive(Debug)]
pub struct NestedArchive<T> {
    /// The archive's path.
    pub path: String,
    /// The archive's contents. Archives nested in it are listed next to it, not here.
    pub contents: Contents<T>,
}

impl<T> Contents<T> {
    /// Prefixes all paths with the path of their archive. Notes on the whole archive get the
    /// archive's own path.
    pub fn prefix_with_archive(&mut self, archive: &str) {
        self.prefix_paths(&format!("{archive}/"));
        for note in
            self.unread.iter_mut().filter(|note| note.path.raw().strip_suffix('/') == Some(archive))
        {
            note.path = archive.into();
        }
    }

    /// Prefixes all paths with `folder`, to distinguish several inputs and their nested archives.
    pub fn prefix_paths(&mut self, folder: &str) {
        if folder.is_empty() {
            return;
        }
        for entry in &self.entries {
            let path = format!("{folder}{}", entry.source.path());
            entry.source.set_full_path(&path);
        }
        for unread in &mut self.unread {
            unread.path = format!("{folder}{}", unread.path.raw()).into();
        }
    }
}

/// The callback that parses the lines of an entry.
pub(super) enum EntryParser<'a, T> {
    /// Called for one entry at a time.
    Sequential(&'a mut dyn FnMut(&mut Lines<'_>) -> T),
    /// Called from several threads, by the given function.
    Parallel(SharedParseFn<'a, T>, ReadParallel<T>),
}

/// A parsing callback that several threads can share.
pub(super) type SharedParseFn<'a, T> = &'a (dyn Fn(&mut Lines<'_>) -> T + Sync);

/// The type of [`read_parallel`](super::parallel::read_parallel), which is only available if `T` is
/// `Send`.
type ReadParallel<T> =
    fn(&[ParallelEntry], &Tally, &Limits, SharedParseFn<'_, T>) -> Option<Vec<Outcome<T>>>;

impl<T> EntryParser<'_, T> {
    fn parse(&mut self, lines: &mut Lines<'_>) -> T {
        match self {
            EntryParser::Sequential(each) => each(lines),
            EntryParser::Parallel(each, _) => each(lines),
        }
    }
}

/// Reads the entries of an input and collects the result of parsing each.
pub(super) struct Walk<'a, T> {
    pub(super) limits: &'a Limits,
    /// The input's running totals.
    pub(super) tally: Tally,
    /// The archive format or compression directly around the entries.
    pub(super) wrapping: Option<&'static str>,
    /// Whether the user has called the input a backup.
    pub(super) is_backup: bool,
    /// Whether the archive is cut or fails a checksum.
    is_damaged: bool,
    each: EntryParser<'a, T>,
    entries: Vec<(String, Entry<EntryContent<T>>)>,
    /// Entries that are read after all have been listed.
    parallel: Vec<ParallelEntry>,
    folders: BTreeSet<String>,
    unread: Vec<Unread>,
    /// Entries with a rejected path. They are ignored when looking for the common top folder.
    refused: Vec<Unread>,
    omitted_notes: u64,
    full: bool,
}

impl<'a, T> Walk<'a, T> {
    pub(super) fn new(limits: &'a Limits, each: EntryParser<'a, T>) -> Self {
        Self::with_tally(limits, Tally::default(), each)
    }

    /// Creates a walk through a nested archive that continues the input's tally.
    pub(super) fn with_tally(limits: &'a Limits, tally: Tally, each: EntryParser<'a, T>) -> Self {
        Self {
            limits,
            tally,
            wrapping: None,
            is_backup: false,
            is_damaged: false,
            each,
            entries: Vec::new(),
            parallel: Vec::new(),
            folders: BTreeSet::new(),
            unread: Vec::new(),
            refused: Vec::new(),
            omitted_notes: 0,
            full: false,
        }
    }

    /// Records an unreadable entry. An empty path means a part of the archive with unknown entries.
    pub(super) fn unread(&mut self, path: &str, why: impl Into<Reason>) {
        self.note(path, why.into(), path.is_empty());
    }

    /// Records an entry that is truncated or damaged.
    pub(super) fn cut(&mut self, path: &str, why: impl Into<Reason>) {
        self.note(path, why.into(), true);
    }

    /// Records that the archive itself is cut or damaged.
    pub(super) fn damaged(&mut self, why: Reason) {
        self.mark_damaged();
        self.unread("", why);
    }

    /// Keeps the backups in this archive from counting as restorable. A limit also ends a stream
    /// with an error, but is no damage.
    pub(super) fn mark_damaged(&mut self) {
        self.is_damaged |= self.tally.exceeded_byte_limit(self.limits).is_none();
    }

    /// Records that the archive is empty, which does not count as truncation.
    pub(super) fn empty(&mut self) {
        self.note("", "the archive is empty".into(), false);
    }

    fn note(&mut self, path: &str, why: Reason, is_cut: bool) {
        match normalise(path.as_bytes(), self.limits) {
            Err(_) if !path.is_empty() => self.refuse(path, why),
            path if self.try_reserve_note() => {
                let path = path.unwrap_or_default().into();
                self.unread.push(Unread { path, why: why.text, is_cut, kind: why.kind })
            }
            _ => {}
        }
    }

    /// Records an entry with a rejected path. A very long path is truncated.
    fn refuse(&mut self, path: &str, why: impl Into<Reason>) {
        if self.try_reserve_note() {
            let (path, why) = (truncate_path(path, MAX_REJECTED_PATH_BYTES), why.into());
            self.refused.push(Unread { kind: why.kind, ..Unread::new(path, why.text) });
        }
    }

    fn try_reserve_note(&mut self) -> bool {
        let has_room = self.unread.len() + self.refused.len() < MAX_UNREAD_NOTES;
        self.omitted_notes += u64::from(!has_room);
        has_room
    }

    /// Counts an entry, whether or not it is read. Returns true if the input has exceeded a limit
    /// on entries or bytes.
    pub(super) fn is_full(&mut self) -> bool {
        self.tally.count_entry();
        let why = self.tally.exceeded_limit(self.limits);
        self.stop_if(why)
    }

    /// Returns true if there is a reason to stop, and records that reason once.
    fn stop_if(&mut self, why: Option<Reason>) -> bool {
        let Some(why) = why else { return false };
        if !std::mem::replace(&mut self.full, true) {
            self.unread("", why.kind.reason(format!("the rest was not read: {why}")));
        }
        true
    }

    /// Whether neither a note nor one of etcd's files has been recorded yet.
    pub(super) fn has_nothing_to_report(&self) -> bool {
        let mut contents = self.entries.iter().map(|(_, entry)| &entry.content);
        self.unread.is_empty()
            && self.refused.is_empty()
            && !contents.any(|content| matches!(content, EntryContent::EtcdFile(_)))
    }

    /// Records a folder.
    pub(super) fn folder(&mut self, raw_path: &[u8]) {
        if let Ok(path) = normalise(raw_path, self.limits) {
            self.tally.count_path(&path);
            self.folders.insert(path);
        }
    }

    /// Reads one entry and checks it against the length and checksum that the archive declares.
    pub(super) fn entry(
        &mut self,
        raw_path: &[u8],
        declared: Option<Declared>,
        from: &mut dyn Read,
    ) {
        let Some(path) = self.accept_path(raw_path) else { return };
        let given = EntryInput { name: &path, declared, from, bytes: None };
        let outcome =
            read_entry(&path, given, &self.tally, self.limits, &mut |lines| self.each.parse(lines));
        self.record_outcome(path, outcome);
    }

    /// Reads a file that is the whole input. It is cited as `input`, whatever its `name`.
    pub(super) fn single_file(&mut self, name: &str, from: &mut dyn Read, bytes: Option<Bytes>) {
        let Some(path) = self.accept_path(b"input") else { return };
        let name = &if self.is_backup { as_backup(name) } else { name.to_owned() };
        let given = EntryInput { name, declared: None, from, bytes };
        let outcome =
            read_entry(&path, given, &self.tally, self.limits, &mut |lines| self.each.parse(lines));
        self.record_outcome(path, outcome);
    }

    /// Queues an entry that can be read independently, after all have been listed. `open` may be
    /// called twice.
    pub(super) fn parallel_entry(
        &mut self,
        raw_path: &[u8],
        declared: Option<Declared>,
        work: u64,
        open: impl Fn(&Tally, &Limits) -> io::Result<Opened> + Send + Sync + 'static,
    ) {
        let Some(path) = self.accept_path(raw_path) else { return };
        self.parallel.push(ParallelEntry { path, declared, work, open: Box::new(open) });
    }

    /// Normalizes and counts an entry's path. Records a note and returns `None` if the path is
    /// rejected.
    fn accept_path(&mut self, raw_path: &[u8]) -> Option<String> {
        match normalise(raw_path, self.limits) {
            Ok(path) => {
                self.tally.count_path(&path);
                Some(path)
            }
            Err(why) => {
                self.refuse(&String::from_utf8_lossy(raw_path), why);
                None
            }
        }
    }

    fn record_outcome(&mut self, path: String, outcome: Outcome<T>) {
        for why in outcome.truncations {
            self.cut(&path, why);
        }
        if let Some(why) = outcome.refusal {
            self.unread(&path, why);
        }
        self.entries.extend(outcome.entry.map(|entry| (path, entry)));
    }
}

impl<T> Walk<'_, T> {
    /// Reads the queued entries, in parallel if possible.
    fn read_parallel(&mut self) {
        let parallel = std::mem::take(&mut self.parallel);
        let read_before = self.limits.meter.bytes();
        let at_once = match &self.each {
            EntryParser::Parallel(each, read_parallel) if self.limits.threads > 1 => {
                read_parallel(&parallel, &self.tally, self.limits, *each)
            }
            _ => None,
        };
        if let Some(outcomes) = at_once {
            for (entry, outcome) in parallel.into_iter().zip(outcomes) {
                self.record_outcome(entry.path, outcome);
            }
            return;
        }
        // Reset the meter so that bytes read again are counted once.
        self.limits.meter.set(read_before);
        for entry in parallel {
            // These entries were counted when they were listed; a nested archive counts its own
            // entries.
            let why = self.tally.exceeded_byte_limit(self.limits);
            if self.stop_if(why) {
                return;
            }
            let outcome = entry.read(&self.tally, self.limits, &mut |lines| self.each.parse(lines));
            self.record_outcome(entry.path, outcome);
        }
    }

    /// Finishes the walk: drops duplicates, strips the top folder from the paths and sorts the
    /// entries.
    pub(super) fn finish(mut self, is_single_file: bool) -> Contents<T> {
        self.read_parallel();
        self.entries.stable_sort_by(|(a, one), (b, other)| {
            (a, one.crc32, one.length).cmp(&(b, other.crc32, other.length))
        });
        let named: Vec<EntrySummary<'_>> = self
            .entries
            .iter()
            .map(|(path, entry)| EntrySummary { path, length: entry.length, crc32: entry.crc32 })
            .collect();
        let (notes, copies) = find_name_conflicts(&named, &self.folders);
        for note in notes {
            if self.try_reserve_note() {
                self.unread.push(note);
            }
        }
        let paths = || self.entries.iter().map(|(path, _)| path.as_str());
        let top = common_top(
            paths().chain(self.unread.iter().map(|u| u.path.raw()).filter(|p| !p.is_empty())),
        );
        let cut = top.map_or(0, |top| top.len() + 1);
        for unread in &mut self.unread {
            unread.path = unread.path.raw().get(cut..).unwrap_or_default().into();
        }
        self.unread.append(&mut self.refused);
        let (mut entries, mut within) = (Vec::new(), Vec::new());
        for (at, (path, Entry { source, length, crc32, sha256, content })) in
            self.entries.into_iter().enumerate()
        {
            let below = path.get(cut..).unwrap_or_default();
            match content {
                _ if copies.contains(&at) => {}
                EntryContent::Text(content) => {
                    source.strip_top(cut);
                    entries.push(Entry { source, length, crc32, sha256, content });
                }
                EntryContent::Skipped => {}
                EntryContent::EtcdFile(mut file) => {
                    if self.is_damaged {
                        file.mark_archive_damaged();
                    }
                    if let Some(wrapping) = self.wrapping {
                        file.mark_packed(wrapping);
                    }
                    let each = &mut |lines: &mut Lines<'_>| self.each.parse(lines);
                    let content = parse_figures(file, &source, self.limits, each);
                    source.strip_top(cut);
                    entries.push(Entry { source, length, crc32, sha256, content });
                }
                EntryContent::Archive(mut contents) => {
                    let deeper = std::mem::take(&mut contents.nested);
                    let way = |inner: NestedArchive<T>| NestedArchive {
                        path: format!("{below}/{}", inner.path),
                        ..inner
                    };
                    within.push(NestedArchive { path: below.to_owned(), contents });
                    within.extend(deeper.into_iter().map(way));
                }
            }
        }
        // The limit on notes applies to all nested archives together.
        let mut room = MAX_UNREAD_NOTES.saturating_sub(self.unread.len());
        for NestedArchive { contents, .. } in &mut within {
            self.omitted_notes += contents.unread.len().saturating_sub(room) as u64;
            contents.unread.truncate(room);
            room -= contents.unread.len();
        }
        within.stable_sort_by(|a, b| a.path.cmp(&b.path));
        entries.stable_sort_by(|a, b| {
            a.source.path().cmp(b.source.path()).then(a.crc32.cmp(&b.crc32))
        });
        self.unread.stable_sort();
        if self.omitted_notes > 0 {
            self.unread.push(Unread::cut(
                "",
                format!("{} more entries were not read", self.omitted_notes),
            ));
        }
        let digest = Digest::of_entries(
            entries.iter().map(|e| (e.source.path(), e.length, Checksum::Crc32(e.crc32))),
        );
        Contents { entries, unread: self.unread, digest, is_single_file, nested: within }
    }
}

/// Truncates a path to at most `bytes` bytes, at a character boundary.
fn truncate_path(path: &str, bytes: usize) -> &str {
    let end = (0..=bytes.min(path.len())).rev().find(|at| path.is_char_boundary(*at));
    path.get(..end.unwrap_or_default()).unwrap_or_default()
}
