//! Walks the entries of an input in one pass: counts each, detects its type and passes its lines to a callback.

use std::{
    collections::BTreeSet,
    io::{self, Read},
};

use super::{
    archive::name_conflicts::{Named, ambiguous},
    decode::{file_type::is_mute, lines::Lines},
    digest::{Digest, Sum},
    entry::{Claim, Found, Given, Outcome, read_entry},
    limits::Limits,
    parallel::{Opened, ParallelEntry},
    path::{common_top, normalise},
    source::Source,
    tally::Tally,
};
use crate::text::Untrusted;

/// Maximum number of unread entries that are listed; the rest are only counted.
const MOST_UNREAD: usize = 1000;

/// Maximum number of bytes kept of a rejected path.
const SHOWN_BYTES: usize = 400;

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
}

impl Unread {
    /// Creates a note on an entry that was skipped entirely, or a remark on an entry that was read.
    pub fn new(path: impl Into<Untrusted>, why: impl Into<String>) -> Self {
        Self { path: path.into(), why: why.into(), is_cut: false }
    }

    /// Creates a note on an entry that was not read to its end. An empty path means the archive itself.
    pub fn cut(path: impl Into<Untrusted>, why: impl Into<String>) -> Self {
        Self { is_cut: true, ..Self::new(path, why) }
    }

    /// Whether the entry might contain evidence. etcd's binary data, programs, special files and empty files contain none that can be read.
    pub fn may_tell(&self) -> bool {
        const NO_FILES: [&str; 5] = ["a symbolic link", "a named pipe", "a socket", "a device", "it is empty"];
        !NO_FILES.iter().any(|what| self.why.starts_with(what)) && !is_mute(&self.why)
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
    pub lone: bool,
    /// The nested archives at any depth, sorted by path.
    pub within: Vec<Within<T>>,
}

/// An archive nested in an input.
#[derive(Debug)]
pub struct Within<T> {
    /// The archive's path.
    pub path: String,
    /// The archive's contents. Archives nested in it are listed next to it, not here.
    pub contents: Contents<T>,
}

impl<T> Contents<T> {
    /// Prefixes all paths with the path of their archive. Notes on the whole archive get the archive's own path.
    pub fn place_within(&mut self, way: &str) {
        self.place_below(&format!("{way}/"));
        for note in self.unread.iter_mut().filter(|note| note.path.raw().strip_suffix('/') == Some(way)) {
            note.path = way.into();
        }
    }

    /// Prefixes all paths with `folder`, to distinguish several inputs and their nested archives.
    pub fn place_below(&mut self, folder: &str) {
        if folder.is_empty() {
            return;
        }
        for entry in &self.entries {
            let path = format!("{folder}{}", entry.source.path());
            entry.source.placed(&path);
        }
        for unread in &mut self.unread {
            unread.path = format!("{folder}{}", unread.path.raw()).into();
        }
    }
}

/// The callback that parses the lines of an entry.
pub(super) enum Each<'a, T> {
    /// Called for one entry at a time.
    InTurn(&'a mut dyn FnMut(&mut Lines<'_>) -> T),
    /// Called from several threads, by the given function.
    AtOnce(Shared<'a, T>, ReadParallel<T>),
}

/// A parsing callback that several threads can share.
pub(super) type Shared<'a, T> = &'a (dyn Fn(&mut Lines<'_>) -> T + Sync);

/// The type of [`read_parallel`](super::parallel::read_parallel), which is only available if `T` is `Send`.
type ReadParallel<T> = fn(&[ParallelEntry], &Tally, &Limits, Shared<'_, T>) -> Option<Vec<Outcome<T>>>;

impl<T> Each<'_, T> {
    fn of(&mut self, lines: &mut Lines<'_>) -> T {
        match self {
            Each::InTurn(each) => each(lines),
            Each::AtOnce(each, _) => each(lines),
        }
    }
}

/// Reads the entries of an input and collects the result of parsing each.
pub(super) struct Walk<'a, T> {
    pub(super) limits: &'a Limits,
    /// The input's running totals.
    pub(super) tally: Tally,
    each: Each<'a, T>,
    entries: Vec<(String, Entry<Found<T>>)>,
    /// Entries that are read after all have been listed.
    parallel: Vec<ParallelEntry>,
    folders: BTreeSet<String>,
    unread: Vec<Unread>,
    /// Entries with a rejected path. They are ignored when looking for the common top folder.
    refused: Vec<Unread>,
    unread_more: u64,
    full: bool,
}

impl<'a, T> Walk<'a, T> {
    pub(super) fn new(limits: &'a Limits, each: Each<'a, T>) -> Self {
        Self::within(limits, Tally::default(), each)
    }

    /// Creates a walk through a nested archive that continues the input's tally.
    pub(super) fn within(limits: &'a Limits, tally: Tally, each: Each<'a, T>) -> Self {
        Self {
            limits,
            tally,
            each,
            entries: Vec::new(),
            parallel: Vec::new(),
            folders: BTreeSet::new(),
            unread: Vec::new(),
            refused: Vec::new(),
            unread_more: 0,
            full: false,
        }
    }

    /// Records an unreadable entry. An empty path means a part of the archive with unknown entries.
    pub(super) fn unread(&mut self, path: &str, why: impl Into<String>) {
        self.note(path, why.into(), path.is_empty());
    }

    /// Records an entry that is truncated or damaged.
    pub(super) fn cut(&mut self, path: &str, why: impl Into<String>) {
        self.note(path, why.into(), true);
    }

    /// Records that the archive is empty, which does not count as truncation.
    pub(super) fn empty(&mut self) {
        self.note("", "the archive is empty".to_owned(), false);
    }

    fn note(&mut self, path: &str, why: String, is_cut: bool) {
        match normalise(path.as_bytes(), self.limits) {
            Err(_) if !path.is_empty() => self.refuse(path, why),
            path if self.has_room_for_a_note() => self.unread.push(Unread { path: path.unwrap_or_default().into(), why, is_cut }),
            _ => {}
        }
    }

    /// Records an entry with a rejected path. A very long path is truncated.
    fn refuse(&mut self, path: &str, why: impl Into<String>) {
        if self.has_room_for_a_note() {
            self.refused.push(Unread::new(cut(path, SHOWN_BYTES), why));
        }
    }

    fn has_room_for_a_note(&mut self) -> bool {
        let has_room = self.unread.len() + self.refused.len() < MOST_UNREAD;
        self.unread_more += u64::from(!has_room);
        has_room
    }

    /// Counts an entry, whether or not it is read. Returns true if the input has exceeded a limit on entries or bytes.
    pub(super) fn is_full(&mut self) -> bool {
        self.tally.meet();
        let why = self.tally.is_full(self.limits);
        self.stops(why)
    }

    /// Returns true if there is a reason to stop, and records that reason once.
    fn stops(&mut self, why: Option<String>) -> bool {
        let Some(why) = why else { return false };
        if !std::mem::replace(&mut self.full, true) {
            self.unread("", format!("{why}: the rest was not read"));
        }
        true
    }

    /// Whether no notes have been recorded yet.
    pub(super) fn is_silent(&self) -> bool {
        self.unread.is_empty() && self.refused.is_empty()
    }

    /// Records a folder.
    pub(super) fn folder(&mut self, raw_path: &[u8]) {
        if let Ok(path) = normalise(raw_path, self.limits) {
            self.tally.keep_path(&path);
            self.folders.insert(path);
        }
    }

    /// Reads one entry and checks it against the length and checksum that the archive declares.
    pub(super) fn entry(&mut self, raw_path: &[u8], claim: Option<Claim>, from: &mut dyn Read) {
        let Some(path) = self.path_of(raw_path) else { return };
        let given = Given { claim, from, bytes: None };
        let outcome = read_entry(&path, given, &self.tally, self.limits, &mut |lines| self.each.of(lines));
        self.take(path, outcome);
    }

    /// Queues an entry that can be read independently, after all have been listed. `open` may be called twice.
    pub(super) fn parallel_entry(
        &mut self,
        raw_path: &[u8],
        claim: Option<Claim>,
        work: u64,
        open: impl Fn(&Tally, &Limits) -> io::Result<Opened> + Send + Sync + 'static,
    ) {
        let Some(path) = self.path_of(raw_path) else { return };
        self.parallel.push(ParallelEntry { path, claim, work, open: Box::new(open) });
    }

    /// Normalizes and counts an entry's path. Records a note and returns `None` if the path is rejected.
    fn path_of(&mut self, raw_path: &[u8]) -> Option<String> {
        match normalise(raw_path, self.limits) {
            Ok(path) => {
                self.tally.keep_path(&path);
                Some(path)
            }
            Err(why) => {
                self.refuse(&String::from_utf8_lossy(raw_path), why);
                None
            }
        }
    }

    fn take(&mut self, path: String, outcome: Outcome<T>) {
        for why in outcome.cuts {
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
            Each::AtOnce(each, read_parallel) if self.limits.threads > 1 => {
                read_parallel(&parallel, &self.tally, self.limits, *each)
            }
            _ => None,
        };
        if let Some(outcomes) = at_once {
            for (entry, outcome) in parallel.into_iter().zip(outcomes) {
                self.take(entry.path, outcome);
            }
            return;
        }
        // Reset the meter so that bytes read again are counted once.
        self.limits.meter.set(read_before);
        for entry in parallel {
            // These entries were counted when they were listed; a nested archive counts its own entries.
            let why = self.tally.beyond(self.limits);
            if self.stops(why) {
                return;
            }
            let outcome = entry.read(&self.tally, self.limits, &mut |lines| self.each.of(lines));
            self.take(entry.path, outcome);
        }
    }

    /// Finishes the walk: drops duplicates, strips the top folder from the paths and sorts the entries.
    pub(super) fn finish(mut self, lone: bool) -> Contents<T> {
        self.read_parallel();
        self.entries.sort_by(|(a, one), (b, other)| (a, one.crc32, one.length).cmp(&(b, other.crc32, other.length)));
        let named: Vec<Named<'_>> =
            self.entries.iter().map(|(path, entry)| Named { path, length: entry.length, crc32: entry.crc32 }).collect();
        let (notes, copies) = ambiguous(&named, &self.folders);
        for note in notes {
            if self.has_room_for_a_note() {
                self.unread.push(note);
            }
        }
        let paths = || self.entries.iter().map(|(path, _)| path.as_str());
        let top = common_top(paths().chain(self.unread.iter().map(|u| u.path.raw()).filter(|p| !p.is_empty())));
        let cut = top.map_or(0, |top| top.len() + 1);
        for unread in &mut self.unread {
            unread.path = unread.path.raw().get(cut..).unwrap_or_default().into();
        }
        self.unread.append(&mut self.refused);
        let (mut entries, mut within) = (Vec::new(), Vec::new());
        for (at, (path, Entry { source, length, crc32, sha256, content })) in self.entries.into_iter().enumerate() {
            let below = path.get(cut..).unwrap_or_default();
            match content {
                _ if copies.contains(&at) => {}
                Found::Text(content) => {
                    source.below_top(cut);
                    entries.push(Entry { source, length, crc32, sha256, content });
                }
                Found::Archive(mut contents) => {
                    let deeper = std::mem::take(&mut contents.within);
                    let way = |inner: Within<T>| Within { path: format!("{below}/{}", inner.path), ..inner };
                    within.push(Within { path: below.to_owned(), contents });
                    within.extend(deeper.into_iter().map(way));
                }
            }
        }
        // The limit on notes applies to all nested archives together.
        let mut room = MOST_UNREAD.saturating_sub(self.unread.len());
        for Within { contents, .. } in &mut within {
            self.unread_more += contents.unread.len().saturating_sub(room) as u64;
            contents.unread.truncate(room);
            room -= contents.unread.len();
        }
        within.sort_by(|a, b| a.path.cmp(&b.path));
        entries.sort_by(|a, b| a.source.path().cmp(b.source.path()).then(a.crc32.cmp(&b.crc32)));
        self.unread.sort();
        if self.unread_more > 0 {
            self.unread.push(Unread::cut("", format!("{} more entries were not read", self.unread_more)));
        }
        let digest = Digest::of_entries(entries.iter().map(|e| (e.source.path(), e.length, Sum::Crc32(e.crc32))));
        Contents { entries, unread: self.unread, digest, lone, within }
    }
}

/// Truncates a path to at most `bytes` bytes, at a character boundary.
fn cut(path: &str, bytes: usize) -> &str {
    let end = (0..=bytes.min(path.len())).rev().find(|at| path.is_char_boundary(*at));
    path.get(..end.unwrap_or_default()).unwrap_or_default()
}
