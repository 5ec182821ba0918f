//! Stores lines in sorted runs, and reads them back.

use std::{io, ops::Range};

use crate::{
    bundle::{NoRoom, Scratch},
    diagnosis::{excerpts::LineLevel, log_record::Dating},
    sort::StableSort,
};

/// The time of a line that has none yet.
pub(super) const NO_TIME: i64 = i64::MIN;

pub(super) const HEAD_BYTES: usize = 48;

/// Everything about a line except its text. Times are microseconds on the axis.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Head {
    /// The time by which the line is ordered.
    pub(super) time: i64,
    /// The time that the line states.
    pub(super) written: i64,
    /// The line's place in its file, oldest first.
    pub(super) position: u64,
    /// The line's number in its file.
    pub(super) line: u64,
    /// The length of the body.
    pub(super) bytes: u32,
    /// The number of prompts and headings before the line.
    pub(super) passage: u32,
    /// The index of its stream within the file.
    pub(super) stream: u8,
    pub(super) level: Option<LineLevel>,
    pub(super) dating: Dating,
    /// Whether the line names no writer, so that it has the writer of the line before it.
    pub(super) is_bare: bool,
    /// Whether the line is not wanted, and only gives its time to others.
    pub(super) is_hidden: bool,
}

impl Head {
    pub(super) fn write(&self, out: &mut Vec<u8>) {
        let level = self.level.map_or(u8::MAX, |level| level as u8);
        let (bare, hidden) = (u8::from(self.is_bare), u8::from(self.is_hidden));
        let words = [
            self.time.to_le_bytes(),
            self.written.to_le_bytes(),
            self.position.to_le_bytes(),
            self.line.to_le_bytes(),
            (u64::from(self.bytes) << 32 | u64::from(self.passage)).to_le_bytes(),
            [self.stream, level, self.dating as u8, bare, hidden, 0, 0, 0],
        ];
        out.extend_from_slice(words.as_flattened());
    }

    pub(super) fn read(bytes: &[u8]) -> Option<Self> {
        let &[time, written, position, line, sizes, small] =
            bytes.as_chunks::<8>().0.first_chunk::<6>()?;
        let ([stream, level, dating, bare, hidden, ..], sizes) = (small, u64::from_le_bytes(sizes));
        Some(Self {
            time: i64::from_le_bytes(time),
            written: i64::from_le_bytes(written),
            position: u64::from_le_bytes(position),
            line: u64::from_le_bytes(line),
            bytes: (sizes >> 32) as u32,
            passage: sizes as u32,
            stream,
            level: LineLevel::ALL.get(usize::from(level)).copied(),
            dating: *Dating::ALL.get(usize::from(dating))?,
            is_bare: bare != 0,
            is_hidden: hidden != 0,
        })
    }
}

/// Sorted lines of one file.
#[derive(Clone, Debug)]
pub(super) struct Run {
    pub(super) place: Range<u64>,
    /// The stream, if these are its first lines, whose time depends on the file before it.
    pub(super) opening_of: Option<u8>,
}

/// A line in the buffer of a [`RunWriter`].
struct Held {
    opening_of: Option<u8>,
    time: i64,
    stream: u8,
    place: Range<usize>,
}

/// Collects the lines of one file.
#[derive(Default)]
pub(super) struct RunWriter {
    buffer: Vec<u8>,
    held: Vec<Held>,
    sorted: Vec<u8>,
    pub(super) runs: Vec<Run>,
}

impl RunWriter {
    /// The size of the lines that are not stored yet.
    pub(super) fn bytes(&self) -> usize {
        self.buffer.len()
    }

    pub(super) fn push(&mut self, head: &Head, body: &str, is_opening: bool) {
        let start = self.buffer.len();
        head.write(&mut self.buffer);
        self.buffer.extend_from_slice(body.as_bytes());
        let (opening_of, place) = (is_opening.then_some(head.stream), start..self.buffer.len());
        self.held.push(Held { opening_of, time: head.time, stream: head.stream, place });
    }

    /// Stores the collected lines. `owner` orders the streams among lines of the same time.
    pub(super) fn flush<O: Ord>(
        &mut self,
        scratch: &Scratch,
        owner: impl Fn(u8) -> O,
    ) -> Result<(), NoRoom> {
        self.held.stable_sort_by_key(|held| (held.opening_of, held.time, owner(held.stream)));
        let stored = self.held.chunk_by(|a, b| a.opening_of == b.opening_of).try_for_each(|run| {
            self.sorted.clear();
            for held in run {
                let line = self.buffer.get(held.place.clone()).unwrap_or_default();
                self.sorted.extend_from_slice(line);
            }
            let start = scratch.append(&self.sorted)?;
            let opening_of = run.first().and_then(|held| held.opening_of);
            self.runs.push(Run { place: start..start + self.sorted.len() as u64, opening_of });
            Ok(())
        });
        self.buffer.clear();
        self.held.clear();
        stored
    }
}

/// Reads a run through a buffer of fixed size.
pub(super) struct RunReader {
    unread: Range<u64>,
    buffer: Vec<u8>,
    /// The offset in the buffer of the first unread byte.
    at: usize,
    buffer_bytes: usize,
}

impl RunReader {
    pub(super) fn new(run: &Run, buffer_bytes: usize) -> Self {
        let buffer_bytes = buffer_bytes.max(HEAD_BYTES);
        Self { unread: run.place.clone(), buffer: Vec::new(), at: 0, buffer_bytes }
    }

    /// Reads the head of the next line. Its body must be read next.
    pub(super) fn head(&mut self, scratch: &Scratch) -> io::Result<Option<Head>> {
        if self.unread.is_empty() {
            return Ok(None);
        }
        Ok(Head::read(self.take(HEAD_BYTES, scratch, &mut Vec::new())?))
    }

    /// Reads the next bytes. If the buffer is too small they go into `spare`, which all runs share,
    /// so that many runs of long lines take no more memory than one.
    pub(super) fn take<'a>(
        &'a mut self,
        bytes: usize,
        scratch: &Scratch,
        spare: &'a mut Vec<u8>,
    ) -> io::Result<&'a [u8]> {
        let start = self.unread.start;
        self.unread.start += bytes as u64;
        if bytes > self.buffer_bytes {
            self.at = self.buffer.len();
            spare.resize(bytes, 0);
            scratch.read_at(spare, start)?;
            return Ok(spare);
        }
        if self.at + bytes > self.buffer.len() {
            let left = usize::try_from(self.unread.end.saturating_sub(start)).unwrap_or(usize::MAX);
            self.buffer.resize(left.min(self.buffer_bytes), 0);
            scratch.read_at(&mut self.buffer, start)?;
            self.at = 0;
        }
        self.at += bytes;
        self.buffer.get(self.at - bytes..self.at).ok_or_else(|| io::ErrorKind::InvalidData.into())
    }
}
