//! Chooses the parser for files about the past. No other parser and no heuristic sees their lines,
//! so the scrape and the journal in a capture never pass for the present.

use super::{LineObservers, take};
use crate::{
    bundle::{Lines, STDERR},
    layout::{Transcript, history_name, is_capture},
    parse::{
        extract::Extract,
        series::{Answers, History, HistoryKind, Sar, Store, Table, read_jobs, read_recording},
        text::Reader,
    },
    recording::format::BEGINNING,
};

/// The beginnings of the recorder's other files.
const CAPTURE_BEGINNING: &str = "etcd-triage capture";
const STATE_BEGINNING: &str = "etcd-triage ring";

/// The lines in which an answer of Prometheus must begin. A prompt and curl's progress may come
/// before it.
const MAX_LINES_TO_ANSWER: usize = 6;

/// Reads a file to its end, if it is only about the past.
pub(super) fn read_alone(lines: &mut Lines<'_>, store: &Store) -> Option<Extract> {
    let source = lines.source().clone();
    let name = history_name(source.path()).filter(|name| !name.ends_with(STDERR));
    let is_named = |start: &str| name.is_some_and(|name| name.starts_with(start));
    let first = lines.peek();
    let first = first.strip_prefix(b"\xef\xbb\xbf").unwrap_or(first);
    let begins = |text: &str| first.starts_with(text.as_bytes());
    if first.is_empty() {
        None
    } else if begins(BEGINNING) || name.is_some_and(|name| name.contains(".recording")) {
        Some(read_recording(lines, store))
    } else if begins(CAPTURE_BEGINNING) || is_capture(source.path()) {
        Some(skip(lines, HistoryKind::Capture))
    } else if begins(STATE_BEGINNING) {
        Some(skip(lines, HistoryKind::RecorderState))
    } else if is_named("jobs") {
        Some(read_jobs(lines, store))
    } else if is_named("sar") || Sar::is_sadf(lines) {
        Some(read_sar(lines, store))
    } else {
        None
    }
}

fn skip(lines: &mut Lines<'_>, kind: HistoryKind) -> Extract {
    while lines.next_part().is_some() {}
    let (lines, history) = (lines.number(), Some(Box::new(History::new(kind))));
    Extract { lines, understood: lines, history, ..Extract::default() }
}

fn read_sar(lines: &mut Lines<'_>, store: &Store) -> Extract {
    let (mut sar, mut extract) = (Sar::default(), Extract::default());
    while let Some(line) = lines.next_line() {
        if !line.text().trim().is_empty() {
            extract.count(line, sar.line(line));
        }
    }
    let history = sar.finish(store).unwrap_or_else(|| History::new(HistoryKind::Sar));
    Extract { history: Some(Box::new(history)), ..extract }
}

/// Reads Grafana's table or the answers of Prometheus with which a text begins, and the few lines
/// between them.
pub(super) fn read_answers(
    lines: &mut Lines<'_>,
    store: &Store,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) -> Option<History> {
    if let Some(table) = Table::at_start_of(lines, store) {
        return Some(read_table(table, lines, transcript, reader, observers));
    }
    let mut answers = None;
    while let Some(before) = Answers::lines_before_next(lines, MAX_LINES_TO_ANSWER) {
        for _ in 0..before {
            let Some(line) = lines.next_line() else { break };
            observers.line(line);
            take(line, transcript, reader, observers);
        }
        let first = lines.number() + 1;
        let answers = answers.get_or_insert_with(|| Answers::new(lines.source().clone(), store));
        answers.read(lines, &mut |series| reader.add_series(series));
        reader.count_answer_lines(first..=lines.number());
    }
    answers.map(Answers::finish)
}

fn read_table(
    mut table: Table<'_>,
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) -> History {
    while let Some(line) = lines.next_line() {
        if table.line(line) {
            reader.count_answer_lines(line.number()..=line.number());
        } else {
            observers.line(line);
            take(line, transcript, reader, observers);
        }
    }
    let (history, all, unread) = table.finish();
    unread.into_iter().for_each(|unread| reader.add_unread_metrics(unread));
    all.iter().for_each(|series| reader.add_series(series));
    history
}
