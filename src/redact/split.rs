//! Handles lines that a log driver split into pieces. Each piece is redacted together with the end
//! of the previous one, which may contain the name of a secret or the start of a key.

use std::ops::Range;

use super::shape::{byte, part, rest, skip};

/// The number of bytes of a piece that are kept as context for the next one.
const CONTEXT_BYTES: usize = 4096;
/// The number of bytes kept of a secret that continues in the next piece. Its start is enough to
/// recognise it.
const SECRET_PREFIX_BYTES: usize = 64;
/// The maximum number of unfinished lines. Standard output and standard error interleave, and so do
/// units in a system-wide log.
const MAX_PARTIAL_LINES: usize = 8;
/// The lengths at which a journal line is split: since systemd 235, before 235, and by Docker. They
/// are ranges because trailing blanks are stripped.
const JOURNAL_SPLIT_LENGTHS: [Range<usize>; 3] = [49_144..49_153, 2_040..2_049, 16_376..16_385];
/// The maximum length of the header of a journal line.
const MAX_HEADER_LEN: usize = 200;

/// A piece of a line, or a whole one.
pub(super) struct Piece<'l> {
    /// The stream or process that wrote the piece.
    source: &'l [u8],
    /// The span of the message, without the driver's framing.
    pub(super) text: Range<usize>,
    /// Whether the line continues in another piece.
    pub(super) continues: bool,
}

/// The ends of unfinished lines, by source.
#[derive(Debug, Default)]
pub(super) struct PartialLines {
    held: Vec<(Vec<u8>, Carryover)>,
}

/// The context that is carried over to the next piece.
#[derive(Debug, Default)]
pub(super) struct Carryover {
    /// The text that precedes the next piece.
    pub(super) text: Vec<u8>,
    /// The number of trailing backslashes. They escape the first character of the next piece, so
    /// they are moved there.
    pub(super) slashes: usize,
}

impl PartialLines {
    /// Removes and returns the context saved from the previous piece of the same source.
    pub(super) fn take_carryover(&mut self, piece: &Piece<'_>) -> Option<Carryover> {
        let at = self.held.iter().position(|(source, _)| source == piece.source)?;
        Some(self.held.swap_remove(at).1)
    }

    /// Saves the context for the next piece: the end of the text or, if a secret continues, the
    /// text around the secret's start.
    pub(super) fn keep(
        &mut self,
        piece: &Piece<'_>,
        text: &[u8],
        last: Option<Range<usize>>,
        slashes: usize,
    ) {
        let open = last
            .filter(|secret| secret.end >= text.len())
            .map_or(text.len(), |secret| secret.start);
        let kept = part(
            text,
            open.saturating_sub(CONTEXT_BYTES)..text.len().min(open + SECRET_PREFIX_BYTES),
        );
        let text = part(kept, 0..kept.len() - slashes_at_end(kept)).to_vec();
        if self.held.len() == MAX_PARTIAL_LINES {
            self.held.remove(0);
        }
        self.held.push((piece.source.to_vec(), Carryover { text, slashes }));
    }

    pub(super) fn is_empty(&self) -> bool {
        self.held.is_empty()
    }
}

/// Returns the number of trailing backslashes.
pub(super) fn slashes_at_end(text: &[u8]) -> usize {
    text.iter().rev().take_while(|b| **b == b'\\').count()
}

/// Parses a line as a piece. Returns `None` unless it continues or may complete an unfinished line
/// (`is_awaited`).
pub(super) fn piece(line: &[u8], is_awaited: bool) -> Option<Piece<'_>> {
    let piece = parse_docker(line).or_else(|| parse_cri(line));
    let is_long = || JOURNAL_SPLIT_LENGTHS.iter().any(|length| line.len() >= length.start);
    piece
        .or_else(|| (is_awaited || is_long()).then(|| parse_journal(line)).flatten())
        .filter(|piece| piece.continues || is_awaited)
}

/// Parses `{"log":"text","stream":"stderr","time":"…"}`. Only the last piece ends with a newline.
fn parse_docker(line: &[u8]) -> Option<Piece<'_>> {
    const BEGIN: &[u8] = b"{\"log\":\"";
    const STREAM: &[u8] = b"\",\"stream\":\"";
    if !line.starts_with(BEGIN) {
        return None;
    }
    let end = memchr::memmem::rfind(line, STREAM).filter(|end| *end >= BEGIN.len())?;
    let stream = end + STREAM.len();
    let text = BEGIN.len()..end;
    let source = part(line, stream..skip(line, stream, |b| b.is_ascii_lowercase()));
    let is_last = part(line, text.clone())
        .strip_suffix(b"n")
        .is_some_and(|text| !slashes_at_end(text).is_multiple_of(2));
    Some(Piece { source, text, continues: !is_last })
}

/// Parses `2021-03-01T10:15:02.123456789Z stderr P text`. `P` marks a partial line, `F` the final
/// piece.
fn parse_cri(line: &[u8]) -> Option<Piece<'_>> {
    if !line.first().is_some_and(u8::is_ascii_digit) {
        return None;
    }
    let date = skip(part(line, 0..line.len().min(48)), 0, |b| b != b' ');
    let stream = date + 1..date + 7;
    if !matches!(part(line, stream.clone()), b"stdout" | b"stderr")
        || byte(line, stream.end) != Some(b' ')
    {
        return None;
    }
    let tag = byte(line, stream.end + 1).filter(|tag| matches!(tag, b'P' | b'F'))?;
    // More tags may follow the first one, separated by colons.
    let blank = skip(line, stream.end + 2, |b| b != b' ');
    let from = (blank + 1).min(line.len());
    Some(Piece { source: part(line, stream), text: from..line.len(), continues: tag == b'P' })
}

/// Parses `2026-11-26T09:00:00+0000 db-1 etcd[9]: text`.
fn parse_journal(line: &[u8]) -> Option<Piece<'_>> {
    let colon = memchr::memmem::find(part(line, 0..line.len().min(MAX_HEADER_LEN)), b": ")?;
    let process = part(line, 0..colon).rsplit(|b| *b == b' ').next()?;
    let text = rest(line, colon + 2);
    let is_object = text.starts_with(b"{") && text.ends_with(b"}");
    let goes_on =
        !is_object && JOURNAL_SPLIT_LENGTHS.iter().any(|lengths| lengths.contains(&text.len()));
    Some(Piece { source: process, text: colon + 2..line.len(), continues: goes_on })
}
