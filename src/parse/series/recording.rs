//! Parses a recording into steps with their users, and notes.

use super::{
    History, HistoryKind, Piece, Recorded, Store, VALID_TIMES_MS, piece::PIECE_ITEMS, rows::Rows,
    short_name,
};
use crate::{
    bundle::{Line, Lines, Source},
    parse::extract::Extract,
    recording::{
        Differences,
        format::{BEGINNING, Header, Note, Origin, Reader, Record},
    },
};

/// The longest distance of two rows that a header can declare to be no gap.
const MAX_DISTANCE_MS: i64 = 86_400_000;

/// Reads a recording, or several that were written into one file.
pub fn read_recording(lines: &mut Lines<'_>, store: &Store) -> Extract {
    let mut parser = Parser {
        store,
        source: lines.source().clone(),
        rows: Rows::default(),
        history: History::new(HistoryKind::Recording),
        reader: Reader::default(),
        open: None,
        takes_users: false,
        extract: Extract::default(),
    };
    loop {
        if let Some(mut block) = lines.block() {
            let before = block.number;
            while let Some(line) = block.next_line() {
                parser.line(line);
            }
            let (bytes, count) = (block.at, block.number - before);
            lines.advance(bytes, count);
        }
        let Some(line) = lines.next_line() else { break };
        parser.line(line);
    }
    parser.close();
    Extract { history: Some(Box::new(parser.history)), ..parser.extract }
}

struct Parser<'s> {
    store: &'s Store,
    source: Source,
    history: History,
    reader: Reader,
    /// The current piece, unless its header is damaged.
    open: Option<(Recorded, Differences)>,
    /// The rows of the current piece.
    rows: Rows,
    /// Whether the last row ended a step, to which the following users belong.
    takes_users: bool,
    extract: Extract,
}

impl Parser<'_> {
    fn line(&mut self, line: Line<'_>) {
        let text = line.text().trim_end();
        if text.is_empty() {
            return;
        }
        if self.takes_users && self.rows.has_room_for_user() && self.rows.push_known_user(line) {
            return self.extract.count(line, true);
        }
        let skipped = self.reader.skipped;
        let is_understood = match self.reader.read(text) {
            Some(record) => self.record(record, line),
            None if self.reader.skipped == skipped && text.starts_with("signals ") => true,
            None => {
                // The rows below a damaged header may be of another host.
                if text.contains(BEGINNING) {
                    self.close();
                }
                self.takes_users = false;
                false
            }
        };
        self.extract.count(line, is_understood);
    }

    /// Returns whether the record could be used.
    fn record(&mut self, record: Record, line: Line<'_>) -> bool {
        if let Record::Header(header) = record {
            self.begin(header);
            return true;
        }
        let Some((piece, _)) = &self.open else { return false };
        let is_full = self.rows.is_full() || piece.notes.len() >= PIECE_ITEMS;
        if is_full && !matches!(record, Record::Usage(_)) {
            self.store_piece();
        }
        let Some((piece, differences)) = &mut self.open else { return false };
        match record {
            Record::Sample(sample) if VALID_TIMES_MS.contains(&sample.at_ms) => {
                self.history.note_time(sample.at_ms);
                let interval = differences.next(&sample);
                self.takes_users = interval.is_some();
                if let Some(interval) = interval {
                    self.rows.push(interval, line);
                }
            }
            Record::Usage(_) if !self.takes_users => {}
            Record::Usage(usage) if self.rows.has_room_for_user() => {
                self.rows.push_user(usage, line)
            }
            Record::Usage(_) => self.history.mark_incomplete(),
            Record::Note(Note { at_ms, what, detail }) if VALID_TIMES_MS.contains(&at_ms) => {
                let note = Note { at_ms, what: short_name(what), detail: detail.map(short_name) };
                piece.notes.push((note, line.quote()));
            }
            _ => {
                self.takes_users = false;
                return false;
            }
        }
        true
    }

    fn begin(&mut self, header: Header) {
        let step_ms = header.step_ms.clamp(1, MAX_DISTANCE_MS);
        let header = Header {
            host: short_name(header.host),
            member_id: header.member_id.map(short_name),
            device: header.device.map(short_name),
            step_ms,
            max_distance_ms: header.max_distance_ms.clamp(step_ms, MAX_DISTANCE_MS),
            ..header
        };
        self.close();
        if self.history.host.is_none() && !header.host.is_empty() {
            self.history.host = Some(header.host.as_str().into());
            if header.origin == Origin::Prometheus {
                self.history.kind = HistoryKind::PrometheusRecording;
            }
        }
        let differences = Differences::new(header.max_distance_ms);
        self.open = Some((Recorded::new(header), differences));
    }

    fn close(&mut self) {
        self.store_piece();
        self.open = None;
    }

    /// Moves the rows and notes so far to the store.
    fn store_piece(&mut self) {
        self.takes_users = false;
        let Some((open, _)) = &mut self.open else { return };
        let mut piece = std::mem::replace(open, Recorded::new(open.header.clone()));
        let rows = std::mem::take(&mut self.rows);
        let whole_bytes = piece.bytes_without_steps() + rows.whole_bytes();
        piece.level = self.store.level_of(&piece.header);
        let (steps, joinable) = rows.into_steps(&self.source, piece.level);
        (piece.steps, piece.joinable) = (steps, Some(joinable));
        piece.steps.shrink_to_fit();
        self.store.add_joined(&self.history, Piece::Recorded(piece), whole_bytes);
    }
}
