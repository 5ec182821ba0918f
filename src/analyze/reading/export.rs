//! Reads a log that a store or a viewer exported: unpacks its lines, removes their prefixes, and
//! gives them to the parsers in order of time.

use super::{
    LineObservers, MAX_PASTE_BYTES,
    routing::{offer_to_pods, take_as},
};
use crate::{
    bundle::{Line, Lines, OwnedLine},
    layout::{LineRole, PASTE_PROBE_BYTES, Piece, Transcript, looks_pasted, repair_paste},
    parse::{
        export::{Entry, ExportForm, Prefixes, Sequence, Unpacked, Unpacker},
        logbook::Writer,
        text::Reader,
        tool_output::Pods,
    },
};

/// The memory for ordering lines, as a number of the longest lines. The default of 32 MiB holds
/// about 40,000 records; Loki returns at most 5,000 and Elasticsearch 10,000, unless told otherwise.
const HELD_LINES: usize = 128;

/// Takes the restored lines of an export.
pub(in crate::analyze) trait ExportReader {
    /// Sees a line outside JSON and tables as it stands, and returns whether it may be part of a log.
    fn offer(&mut self, _line: Line<'_>) -> bool {
        true
    }

    /// Sees a line whose labels name etcd's static pod.
    fn static_pod(&mut self, _line: Line<'_>) {}

    fn classify<'t>(&mut self, text: &'t str) -> LineRole<'t>;

    /// Takes a prompt or a heading.
    fn begin_passage(&mut self, role: LineRole<'_>, line: Line<'_>);

    fn end_passage(&mut self);

    /// Takes the next line in order of time, with the writer that its labels name.
    fn line(&mut self, line: Line<'_>, writer: Writer);
}

/// The parsers and observers of the analysis.
struct Parsers<'a, 'k> {
    transcript: &'a mut Transcript,
    reader: &'a mut Reader,
    observers: &'a mut LineObservers<'k>,
    pods: &'a mut Pods,
}

impl ExportReader for Parsers<'_, '_> {
    fn offer(&mut self, line: Line<'_>) -> bool {
        offer_to_pods(line, self.reader, self.observers, self.pods)
    }

    fn static_pod(&mut self, line: Line<'_>) {
        self.observers.mentions.static_pod(line);
    }

    fn classify<'t>(&mut self, text: &'t str) -> LineRole<'t> {
        self.transcript.classify(text)
    }

    fn begin_passage(&mut self, role: LineRole<'_>, line: Line<'_>) {
        self.observers.line(line);
        take_as(role, line, self.reader, self.observers);
    }

    fn end_passage(&mut self) {
        self.reader.end_passage();
    }

    fn line(&mut self, line: Line<'_>, writer: Writer) {
        self.observers.line(line);
        self.reader.set_writer(writer);
        self.reader.line(line);
        self.observers.follow(self.reader);
        self.reader.set_writer(Writer::default());
    }
}

/// The stages between an export and its reader.
struct Stages<'a> {
    /// Lines outside JSON and tables, which may have prefixes, and their size.
    others: (Vec<OwnedLine>, usize),
    prefixes: Prefixes,
    sequence: Sequence,
    /// Whether the log did not fit into memory.
    is_long: bool,
    reader: &'a mut dyn ExportReader,
}

/// Reads an export. Of a plain log that is too long to be reversed, leaves the rest to the fast
/// path.
pub(super) fn read_export(
    form: ExportForm,
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) {
    unpack_export(form, lines, &mut Parsers { transcript, reader, observers, pods });
}

/// Like [`read_export`], for any reader.
pub(in crate::analyze) fn unpack_export(
    form: ExportForm,
    lines: &mut Lines<'_>,
    reader: &mut dyn ExportReader,
) {
    let source = lines.source().clone();
    let mut unpacker = Unpacker::new(source, &lines.peek_text(PASTE_PROBE_BYTES));
    let mut stages = Stages {
        others: (Vec::new(), 0),
        prefixes: Prefixes::default(),
        sequence: Sequence::new(lines.max_line_bytes().saturating_mul(HELD_LINES)),
        is_long: false,
        reader,
    };
    while let Some(unpacked) = unpacker.next_line(lines) {
        match unpacked {
            Unpacked::Entry(entry) => {
                stages.strip_others();
                stages.push(entry);
            }
            Unpacked::Other(line) => {
                if stages.reader.offer(line.line()) {
                    stages.others.1 += line.text().len() + size_of::<OwnedLine>();
                    stages.others.0.push(line);
                }
                if stages.others.1 > MAX_PASTE_BYTES {
                    stages.strip_others();
                }
            }
        }
        if form == ExportForm::NewestFirst && stages.is_long && unpacker.is_idle() {
            break;
        }
    }
    stages.strip_others();
    stages.parse_held();
}

impl Stages<'_> {
    /// Removes the prefixes of the collected lines, and repairs the rest if it was pasted.
    fn strip_others(&mut self) {
        let (others, _) = std::mem::take(&mut self.others);
        if others.is_empty() {
            return;
        }
        let lines = self.prefixes.strip(others);
        let mut beginning = String::new();
        for line in &lines {
            if beginning.len() < PASTE_PROBE_BYTES {
                beginning.extend([line.text(), "\n"]);
            }
        }
        let pieces = match looks_pasted(&beginning) {
            true => repair_paste(lines),
            false => lines.into_iter().map(Piece::Line).collect(),
        };
        for piece in pieces {
            match piece {
                Piece::Line(line) => self.push(self.prefixes.entry(line)),
                Piece::Boundary => {
                    self.parse_held();
                    self.reader.end_passage();
                }
            }
        }
    }

    /// Holds a line back for ordering. A prompt or a heading ends the log before it.
    fn push(&mut self, entry: Entry) {
        let line = entry.line().line();
        let role =
            if entry.is_stored() { LineRole::Text } else { self.reader.classify(line.text()) };
        if role != LineRole::Text {
            self.parse_held();
            return self.reader.begin_passage(role, line);
        }
        if entry.is_from_static_pod() {
            self.reader.static_pod(line);
        }
        self.sequence.push(entry);
        if self.sequence.is_full() {
            self.is_long = true;
            self.parse_held();
        }
    }

    fn parse_held(&mut self) {
        for (line, writer) in self.sequence.take() {
            self.reader.line(line.line(), writer);
        }
    }
}
