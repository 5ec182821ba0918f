//! Reads the files of a must-gather that are mostly about other programs. Only a few of their lines
//! can count as evidence (`analyze::subject`), so the others are not parsed.

use super::{LineObservers, Observations, Text, flush_pods};
use crate::{
    bundle::{Line, Lines, OwnedLine},
    heuristics::Knowledge,
    line::date_prefix::is_dated,
    parse::{
        text::Reader,
        tool_output::{Pods, Visibility},
    },
};

/// Maximum number of lines of one message that are searched together. Longer messages are split.
const MAX_MESSAGE_LINES: usize = 64;

/// The number of lines of each file that are searched for the platform. A must-gather names it in
/// most of them.
const MAX_PLATFORM_LINES: u32 = 20;

/// The keys of objects whose values tell what happened, or which release runs.
const MESSAGE_KEYS: [&str; 3] = ["message", "reason", "image"];

/// Whether a log begins with a time. Without times of their own, selected lines would pass for
/// current ones.
pub(super) fn has_times(lines: &mut Lines<'_>) -> bool {
    const PROBE_BYTES: usize = 1024;
    let beginning = lines.peek_text(PROBE_BYTES);
    beginning.lines().find(|line| !line.starts_with("-- ")).is_some_and(is_dated)
}

/// Reads the lines of another program's log that may concern etcd. Its first and last line are read
/// too, because they show whether an error is over.
pub(super) fn read_log(
    lines: &mut Lines<'_>,
    reader: Option<Reader>,
    knowledge: &Knowledge,
) -> Text {
    let mut selected = Selected::new(reader.unwrap_or_default(), knowledge);
    while let Some(line) = lines.next_line() {
        selected.read(without_kubelet_time(line));
        selected.skipped += lines.skip_to(|text| knowledge.find_mention(text));
    }
    selected.finish(lines)
}

/// Removes the time that the kubelet puts before a line, if the program's own header follows. Only
/// that header tells which program logs.
fn without_kubelet_time(line: Line<'_>) -> Line<'_> {
    match line.text().split_once(' ') {
        Some((time, record)) if time.ends_with('Z') && is_dated(record) => line.with_text(record),
        _ => line,
    }
}

/// Reads the states in objects of Kubernetes, and their messages: all of them if `are_of_etcd`,
/// otherwise those that may concern etcd.
pub(super) fn read_objects(
    lines: &mut Lines<'_>,
    are_of_etcd: bool,
    reader: Option<Reader>,
    knowledge: &Knowledge,
) -> Text {
    let (mut selected, mut pods) =
        (Selected::new(reader.unwrap_or_default(), knowledge), Pods::default());
    let mut messages = Messages { are_of_etcd, ..Messages::default() };
    while let Some(line) = lines.next_line() {
        let is_visible = pods.line(line) == Visibility::All;
        messages.line(line, is_visible, &mut selected);
        flush_pods(&mut selected.reader, &mut selected.observers, &mut pods);
    }
    messages.finish(&mut selected);
    let statuses = pods.finish();
    flush_pods(&mut selected.reader, &mut selected.observers, &mut pods);
    selected.reader.add_tool_outputs(statuses);
    selected.finish(lines)
}

/// The parsers of the selected lines.
struct Selected<'k> {
    knowledge: &'k Knowledge,
    reader: Reader,
    observers: LineObservers<'k>,
    /// The number of lines that were not selected.
    skipped: u64,
}

impl<'k> Selected<'k> {
    fn new(reader: Reader, knowledge: &'k Knowledge) -> Self {
        let mut observers = LineObservers::new(knowledge, &reader);
        observers.mentions.limit_to(MAX_PLATFORM_LINES);
        Self { knowledge, reader, observers, skipped: 0 }
    }

    fn read(&mut self, line: Line<'_>) {
        self.observers.line(line);
        self.reader.line(line);
        self.observers.follow(&mut self.reader);
    }

    fn finish(self, lines: &Lines<'_>) -> Text {
        let Self { reader, mut observers, skipped, .. } = self;
        let mut extract = Box::new(reader.finish());
        extract.lines += skipped;
        extract.understood += skipped;
        extract.is_about_other_programs = true;
        observers.scanner.count_skipped(skipped);
        let signs = observers.scanner.finish(lines.source(), false, &extract.measured);
        let observations = Observations { signs, mentions: observers.mentions };
        let observations = (extract.lines > 0).then(|| Box::new(observations));
        Text { extract, observations, ..Text::default() }
    }
}

/// Finds the messages in YAML, each with the time that stands before it.
#[derive(Default)]
struct Messages {
    are_of_etcd: bool,
    /// The indentation of the current message's key.
    indent: Option<usize>,
    /// The lines of the current message.
    held: Vec<OwnedLine>,
    /// The last line with a time, until a message has used it.
    time: Option<OwnedLine>,
    /// The newest time and its line. A message counts as over if much later ones exist.
    newest: Option<(String, OwnedLine)>,
}

impl Messages {
    fn line(&mut self, line: Line<'_>, is_visible: bool, selected: &mut Selected<'_>) {
        let text = line.text().trim_start_matches(' ');
        let indent = line.text().len() - text.len();
        if self.indent.is_some_and(|of_key| indent > of_key || text.is_empty()) {
            self.held.push(line.to_owned_line());
            if self.held.len() >= MAX_MESSAGE_LINES {
                self.release(selected);
            }
            return;
        }
        self.indent = None;
        self.release(selected);
        let entry = text.strip_prefix("- ").unwrap_or(text);
        let key = memchr::memchr(b':', entry.as_bytes()).filter(|_| is_visible);
        let (key, value) = key.and_then(|at| entry.split_at_checked(at)).unwrap_or_default();
        if MESSAGE_KEYS.contains(&key) {
            self.indent = Some(line.text().len() - entry.len());
            return self.held.push(line.to_owned_line());
        }
        selected.skipped += 1;
        if (key.ends_with("Timestamp") || key.ends_with("Time")) && value.starts_with(": \"") {
            if self.newest.as_ref().is_none_or(|(newest, _)| newest.as_str() < value) {
                self.newest = Some((value.to_owned(), line.to_owned_line()));
            }
            self.time = Some(line.to_owned_line());
        }
    }

    /// Passes on the held lines, if they may concern etcd.
    fn release(&mut self, selected: &mut Selected<'_>) {
        let concerns_etcd = |line: &OwnedLine| {
            self.are_of_etcd || selected.knowledge.find_mention(line.text().as_bytes()).is_some()
        };
        if self.held.iter().any(concerns_etcd) {
            if let Some(time) = self.time.take() {
                selected.observers.line(time.line());
            }
            self.held.iter().for_each(|line| selected.read(line.line()));
        } else {
            selected.skipped += self.held.len() as u64;
        }
        self.held.clear();
    }

    fn finish(mut self, selected: &mut Selected<'_>) {
        self.release(selected);
        if let Some((_, newest)) = self.newest {
            selected.observers.line(newest.line());
        }
    }
}
