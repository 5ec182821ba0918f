//! Holds the pieces of all files about the past within one limit of memory.
//!
//! A series that grows too large has its quiet steps joined, and then loses its oldest ones. Both
//! only ever go as far as the pieces read so far demand, and more pieces never demand less. The
//! result is therefore the same in whichever order the threads read the files.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard, PoisonError, Weak, atomic::AtomicUsize},
};

use jiff::Timestamp;

use super::{Piece, VALID_TIMES_MS, coarsen::MAX_LEVEL};
use crate::{
    parse::logbook::budget::ActivityStore,
    recording::format::{Header, Origin},
    text::Untrusted,
};

/// The memory for all series. While files are read, they may need a quarter more.
const MAX_TOTAL_BYTES: usize = 256 << 20;

/// The memory for one series. Two weeks with a stall every hour need about half of it.
const MAX_SERIES_BYTES: usize = 64 << 20;

/// Maximum number of series. Seven members with all sources have 29.
const MAX_SERIES: usize = 256;

/// The number of quiet steps in a series from which they are joined. A chart has fewer points.
const MAX_JOINABLE_STEPS: usize = 8192;

/// The kind of a file about the past.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HistoryKind {
    /// A recording of `watch`.
    Recording,
    /// A recording of `collect --prometheus`.
    PrometheusRecording,
    /// A capture, which the recorder saves for people at a trigger. It is not analysed.
    Capture,
    /// A file in which the recorder keeps its own state.
    RecorderState,
    /// Answers of Prometheus's API.
    Answers,
    /// A report of sar.
    Sar,
    /// Runs of cron jobs and units.
    Jobs,
}

impl HistoryKind {
    /// Returns the words for it in a list of files.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Recording => "recording",
            Self::PrometheusRecording => "recording from Prometheus",
            Self::Capture => "capture of the recorder",
            Self::RecorderState => "state of the recorder",
            Self::Answers => "series of Prometheus",
            Self::Sar => "history of sar",
            Self::Jobs => "runs of jobs",
        }
    }
}

/// One file about the past. It has its pieces once the [`Store`] is finished.
#[derive(Clone, Debug)]
pub struct History {
    /// The kind of the file.
    pub kind: HistoryKind,
    /// The host that the file names first.
    pub host: Option<Untrusted>,
    /// The first and the last time, in milliseconds since 1970.
    span: Option<(i64, i64)>,
    kept: Arc<Mutex<Kept>>,
}

#[derive(Debug, Default)]
struct Kept {
    pieces: Vec<Piece>,
    is_incomplete: bool,
}

impl History {
    /// Creates a file without pieces.
    pub fn new(kind: HistoryKind) -> Self {
        Self { kind, host: None, span: None, kept: Arc::default() }
    }

    /// Returns the first and the last time in UTC.
    pub fn window(&self) -> Option<(Untrusted, Untrusted)> {
        let shown = |ms: i64| Some(Timestamp::from_second(ms / 1000).ok()?.to_string().into());
        self.span.and_then(|(from_ms, to_ms)| shown(from_ms).zip(shown(to_ms)))
    }

    /// Whether a part of the file was dropped to bound the memory.
    pub fn is_incomplete(&self) -> bool {
        lock(&self.kept).is_incomplete
    }

    /// Returns the pieces.
    pub fn into_pieces(self) -> Vec<Piece> {
        match Arc::try_unwrap(self.kept) {
            Ok(kept) => std::mem::take(&mut lock(&kept).pieces),
            Err(shared) => lock(&shared).pieces.clone(),
        }
    }

    pub(super) fn mark_incomplete(&self) {
        lock(&self.kept).is_incomplete = true;
    }

    pub(super) fn note_time(&mut self, at_ms: i64) {
        let (from_ms, to_ms) = self.span.unwrap_or((at_ms, at_ms));
        self.span = Some((from_ms.min(at_ms), to_ms.max(at_ms)));
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The pieces of all files that are being read.
#[derive(Debug, Default)]
pub struct Store {
    /// The bytes of the lines that texts have offered to keep for the classifier.
    pub(crate) pending_bytes: AtomicUsize,
    groups: Mutex<Groups>,
    /// The times of the logs' lines, which have a limit of their own.
    pub activities: ActivityStore,
}

#[derive(Debug, Default)]
struct Groups {
    by_key: BTreeMap<Key, Group>,
    /// Whether there were too many series. Those with the last keys are dropped.
    is_full: bool,
}

/// The series to which a piece belongs, as far as its own file shows it.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    Points,
    Recorded(Origin, String, Option<String>),
    Jobs(Option<Untrusted>),
}

#[derive(Debug, Default)]
struct Group {
    pieces: Vec<(Weak<Mutex<Kept>>, Piece)>,
    /// The memory that the pieces would need without any joining.
    offered_bytes: usize,
    bytes: usize,
    joinable: usize,
    level: u8,
    /// All that is older than this time is dropped.
    since_ms: Option<i64>,
}

impl Key {
    fn of(header: &Header) -> Self {
        Self::Recorded(header.origin, header.host.clone(), header.member_id.clone())
    }
}

impl Store {
    /// Returns the level to which the quiet steps of a series are joined by now.
    pub(super) fn level_of(&self, header: &Header) -> u8 {
        lock(&self.groups).by_key.get(&Key::of(header)).map_or(0, |group| group.level)
    }

    /// Adds a piece of a file.
    pub(super) fn add(&self, file: &History, piece: Piece) {
        let bytes = piece.bytes_since(i64::MIN);
        self.add_joined(file, piece, bytes);
    }

    /// Adds a piece whose quiet steps may be joined already. `whole_bytes` is the memory that it
    /// needs at most without that, so that it does not depend on the pieces before it.
    pub(super) fn add_joined(&self, file: &History, piece: Piece, whole_bytes: usize) {
        if piece.bytes_since(i64::MIN) == 0 {
            return;
        }
        let key = match &piece {
            Piece::Points(_) => Key::Points,
            Piece::Recorded(recorded) => Key::of(&recorded.header),
            Piece::Jobs(host, _) => Key::Jobs(host.clone()),
        };
        let mut groups = lock(&self.groups);
        let group = groups.by_key.entry(key).or_default();
        group.offered_bytes = group.offered_bytes.saturating_add(whole_bytes);
        group.push(Arc::downgrade(&file.kept), piece);
        if groups.by_key.len() > MAX_SERIES
            && let Some((_, last)) = groups.by_key.pop_last()
        {
            groups.is_full = true;
            last.pieces.iter().for_each(|(file, _)| mark_incomplete(file));
        }
        let share = groups.share();
        for group in groups.by_key.values_mut() {
            // Without the extra quarter, each new piece would make the whole series shrink again.
            if !group.fits(share + share / 4, MAX_JOINABLE_STEPS + MAX_JOINABLE_STEPS / 4) {
                group.shrink(share);
            }
        }
    }

    /// Gives each file the pieces that are left of it.
    pub fn finish(self) {
        let groups = std::mem::take(&mut *lock(&self.groups));
        let share = groups.share();
        for mut group in groups.by_key.into_values() {
            group.shrink(share);
            for (file, piece) in group.pieces {
                if let Some(file) = file.upgrade() {
                    lock(&file).pieces.push(piece);
                }
            }
        }
    }
}

fn mark_incomplete(file: &Weak<Mutex<Kept>>) {
    if let Some(file) = file.upgrade() {
        lock(&file).is_incomplete = true;
    }
}

impl Groups {
    /// Returns the memory that one series may use. Large series get what small ones leave.
    fn share(&self) -> usize {
        let total = |share: usize| -> usize {
            self.by_key.values().map(|group| group.offered_bytes.min(share)).sum()
        };
        let mut share = MAX_SERIES_BYTES;
        while share > MAX_TOTAL_BYTES / MAX_SERIES
            && (self.is_full || total(share) > MAX_TOTAL_BYTES)
        {
            share -= share / 8;
        }
        share
    }
}

impl Group {
    fn fits(&self, bytes: usize, joinable: usize) -> bool {
        self.bytes <= bytes && (self.joinable <= joinable || self.level == MAX_LEVEL)
    }

    fn push(&mut self, file: Weak<Mutex<Kept>>, mut piece: Piece) {
        let joinable = piece.coarsen(self.level);
        if self.since_ms.is_some_and(|since_ms| piece.drop_before(since_ms)) {
            mark_incomplete(&file);
        }
        let bytes = piece.bytes_since(i64::MIN);
        // An input that may exceed a limit is read again, and the first result is discarded.
        if bytes > 0 && file.strong_count() > 0 {
            (self.bytes, self.joinable) = (self.bytes + bytes, self.joinable + joinable);
            self.pieces.push((file, piece));
        }
    }

    fn push_again(&mut self) {
        (self.bytes, self.joinable) = (0, 0);
        for (file, piece) in std::mem::take(&mut self.pieces) {
            self.push(file, piece);
        }
    }

    fn shrink(&mut self, share: usize) {
        if self.pieces.iter().any(|(file, _)| file.strong_count() == 0) {
            self.push_again();
        }
        while !self.fits(share, MAX_JOINABLE_STEPS) && self.level < MAX_LEVEL {
            self.level += 1;
            self.push_again();
        }
        if self.bytes > share {
            self.since_ms = Some(self.earliest_time_within(share));
            self.push_again();
        }
    }

    /// Returns the earliest time from which the pieces fit into `share`.
    fn earliest_time_within(&self, share: usize) -> i64 {
        let (mut too_early, mut late_enough) =
            (self.since_ms.unwrap_or(-1), VALID_TIMES_MS.end * 2);
        while late_enough - too_early > 1 {
            let middle = too_early.midpoint(late_enough);
            let bytes: usize = self.pieces.iter().map(|(_, piece)| piece.bytes_since(middle)).sum();
            *(if bytes <= share { &mut late_enough } else { &mut too_early }) = middle;
        }
        late_enough
    }
}
