//! Finds the log lines in a text: a plain log, a paste or the export of a log store.

use serde::de::IgnoredAny;

use super::{
    body::is_of_crash, context::Capture, file::FileSorter, owners::Scope, reversed::is_newest_first,
};
use crate::{
    analyze::reading::{ExportReader, MAX_PASTE_BYTES, unpack_export},
    bundle::{Line, Lines},
    layout::{
        LineRole, PASTE_PROBE_BYTES, Piece, Transcript, is_command_output, looks_pasted,
        repair_paste,
    },
    parse::{
        export::{ExportForm, detect_export, is_docker_log},
        log::{Form, has_header},
        logbook::Writer,
        records::{Record, Records},
    },
    text::Untrusted,
};

/// Gives the log lines of a text to `sorter`, and all its lines to `capture`.
pub(super) fn read(lines: &mut Lines<'_>, sorter: &mut FileSorter<'_>, capture: &mut Capture) {
    // Docker's wrapper would pass for a prefix, and its traces would be repaired as broken lines.
    let may_be_edited = !is_command_output(lines.source().path())
        && !is_docker_log(&lines.peek_text(PASTE_PROBE_BYTES));
    let is_export = may_be_edited
        && detect_export(&lines.peek_text(PASTE_PROBE_BYTES)) == Some(ExportForm::Wrapped);
    let is_reversed =
        if is_export { sorter.file.was_parsed_backwards() } else { is_newest_first(lines) };
    if is_reversed {
        sorter.reverse();
    }
    let is_paste = may_be_edited && !is_export && goes_on_pasted(lines);
    let is_only_log = sorter.file.scope == Scope::Whole && !is_paste;
    let passage = Passage { is_only_log, ..Passage::default() };
    let filter = Filter { sorter, capture, transcript: Transcript::default(), passage };
    let mut text = Text { records: Records::default(), filter };
    if is_export {
        unpack_export(ExportForm::Wrapped, lines, &mut text);
    }
    while is_paste && goes_on_pasted(lines) && text.read_pasted(lines) {}
    text.read_plain(lines);
    text.end_passage();
}

/// Whether the next lines need repair. A stack trace looks like a broken line, and records of
/// equal length like wrapped ones, but they need none.
fn goes_on_pasted(lines: &mut Lines<'_>) -> bool {
    let ahead = lines.peek_text(PASTE_PROBE_BYTES);
    let others: Vec<&str> = ahead.lines().filter(|line| !is_of_crash(line)).collect();
    let is_whole =
        |line: &&str| line.is_empty() || serde_json::from_str::<IgnoredAny>(line).is_ok();
    !others.iter().all(is_whole) && looks_pasted(&others.join("\n"))
}

struct Text<'t, 'a> {
    records: Records,
    filter: Filter<'t, 'a>,
}

impl Text<'_, '_> {
    fn read_plain(&mut self, lines: &mut Lines<'_>) {
        while let Some(line) = lines.next_line() {
            self.filter.capture.line(line);
            self.parse(line);
            if let Some(mut block) = lines.block() {
                let before = block.number;
                while let Some(line) = block.next_line() {
                    self.filter.capture.line(line);
                    self.parse(line);
                }
                let (bytes, count) = (block.at, block.number - before);
                lines.advance(bytes, count);
            }
            if self.filter.sorter.has_failed() {
                return;
            }
        }
    }

    /// Reads a part of a paste, and returns whether more may follow.
    fn read_pasted(&mut self, lines: &mut Lines<'_>) -> bool {
        let (mut held, mut bytes) = (Vec::new(), 0);
        while bytes <= MAX_PASTE_BYTES
            && let Some(line) = lines.next_line()
        {
            self.filter.capture.line(line);
            bytes += line.text().len() + size_of_val(&line);
            held.push(line.to_owned_line());
        }
        for piece in repair_paste(held) {
            match piece {
                Piece::Boundary => self.end_passage(),
                Piece::Line(line) => self.parse(line.line()),
            }
        }
        bytes > MAX_PASTE_BYTES
    }

    fn parse(&mut self, line: Line<'_>) {
        self.filter.passage.follows_log &= !line.text().trim_start().is_empty();
        self.records.line(line, &mut |record| self.filter.record(&record));
    }
}

impl ExportReader for Text<'_, '_> {
    fn classify<'t>(&mut self, text: &'t str) -> LineRole<'t> {
        self.filter.transcript.classify(text)
    }

    fn begin_passage(&mut self, role: LineRole<'_>, line: Line<'_>) {
        self.filter.capture.line(line);
        self.filter.begin_passage(role);
    }

    fn end_passage(&mut self) {
        self.records.finish(&mut |record| self.filter.record(&record));
        self.filter.begin_passage(LineRole::Boundary);
    }

    fn line(&mut self, line: Line<'_>, writer: Writer) {
        self.filter.capture.line(line);
        self.filter.passage.labelled = writer;
        self.parse(line);
    }
}

/// The text between two prompts or headings.
#[derive(Default)]
struct Passage {
    number: u32,
    /// The writer that the prompt or heading names.
    writer: Writer,
    /// The writer that an export's labels name for the current line.
    labelled: Writer,
    /// Whether every line belongs to a log, however it looks.
    is_only_log: bool,
    /// Whether the line before was a log line.
    follows_log: bool,
}

/// Tells log lines from prompts, prose and other output.
struct Filter<'t, 'a> {
    sorter: &'t mut FileSorter<'a>,
    capture: &'t mut Capture,
    transcript: Transcript,
    passage: Passage,
}

impl Filter<'_, '_> {
    fn begin_passage(&mut self, role: LineRole<'_>) {
        let (host, process) = match role {
            LineRole::Prompt(prompt) => (prompt.host, None),
            LineRole::Host(host) => (Some(host), None),
            LineRole::Container(name) => (None, Some(name)),
            LineRole::Boundary | LineRole::Text => (None, None),
        };
        let writer =
            Writer { host: host.map(Into::into), label: None, process: process.map(Into::into) };
        let number = self.passage.number.saturating_add(1);
        self.passage = Passage { number, writer, ..Passage::default() };
    }

    fn record(&mut self, record: &Record<'_>) {
        let read = &record.read;
        if read.stamp.is_none() || !has_header(read) {
            let role = self.transcript.classify(record.line.text());
            if role != LineRole::Text {
                return self.begin_passage(role);
            }
        }
        let quoted = record.quoted();
        let record = quoted.as_ref().unwrap_or(record);
        let (read, is_log_line) = (&record.read, self.is_log_line(record));
        self.passage.follows_log = is_log_line && quoted.is_none();
        if !is_log_line {
            return self.sorter.count_other_line();
        }
        let Passage { labelled, writer, number, .. } = &self.passage;
        let host = labelled.host_or_label().or(writer.host.as_ref()).map(Untrusted::raw);
        let process = labelled.process.as_ref().or(writer.process.as_ref()).map(Untrusted::raw);
        let is_cited = self.capture.is_cited(record.line);
        self.sorter.add(record, (read.host.or(host), read.process.or(process)), *number, is_cited);
    }

    fn is_log_line(&self, record: &Record<'_>) -> bool {
        let (read, passage) = (&record.read, &self.passage);
        let is_record = || has_header(read) || is_of_crash(read.words());
        let is_dated = read.stamp.is_some();
        match self.sorter.file.scope {
            _ if !is_dated && is_note_of_journalctl(record.text) => false,
            Scope::Whole => {
                passage.is_only_log
                    || passage.follows_log
                    || is_dated
                    || is_record()
                    || read.message().is_some()
            }
            // A date alone may begin the row of a table, but not after a runtime's wrapper.
            Scope::Records => {
                is_record()
                    || is_dated && (read.level.is_some() || read.form != Form::Dated)
                    || passage.follows_log && (is_dated || record.text.starts_with([' ', '\t']))
            }
            Scope::Mentions => is_dated && record.text.contains("etcd"),
            Scope::Unrelated => false,
        }
    }
}

/// Whether journalctl says something about its output. Its marks of a reboot belong to the log.
fn is_note_of_journalctl(text: &str) -> bool {
    ["-- No entries", "-- Logs begin", "-- Journal begins"].iter().any(|it| text.starts_with(it))
}
