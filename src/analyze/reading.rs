//! Reads one text: the layout module finds prompts and commands, and the parsers read the output.

use std::collections::BTreeSet;

use super::own_reports::{BEGINNING, is_report};
use crate::{
    bundle::{Line, Lines, ManifestError, STDERR},
    facts::Mentions,
    heuristics::{Heard, Knowledge, Listener},
    layout::{
        FIRST_PART, Part, Piece, Transcript, has_no_header, is_collected, is_hostname, is_manifest, is_of_others, is_of_packages,
        looks_pasted, mend, tells_of_writer,
    },
    parse::{
        extract::Extract,
        manifest,
        text::{Reader, Taken},
        tool_output::{Pods, Share},
    },
    text::Untrusted,
};

/// The result of reading one entry.
#[derive(Default)]
pub(crate) struct Text {
    /// The parsed content. Boxed because many texts are empty and are still moved.
    pub extract: Box<Extract>,
    /// The number of shell prompts seen.
    pub prompts: usize,
    /// The error, if the file looks like a manifest but cannot be used.
    pub refused: Option<ManifestError>,
    /// Whether the text is a report of this program.
    pub is_report: bool,
    /// The lines of a short file that identifies the host or the bundle's tool.
    pub told: Vec<Untrusted>,
    /// The observations, if the text has any lines. An archive can hold a hundred thousand empty files.
    pub said: Option<Box<Said>>,
}

/// The results of scanning the lines, separate from parsing them.
#[derive(Default)]
pub(crate) struct Said {
    /// The signs from the knowledge tables.
    pub heard: Heard,
    /// The mentions of the platform.
    pub mentions: Mentions,
}

/// Reads a text to its end.
pub(super) fn read_text(lines: &mut Lines<'_>, knowledge: &Knowledge) -> Text {
    read_with(lines, true, knowledge)
}

/// Reads a text. `use_fast_path` lets lines that resemble earlier ones skip the full parse; it affects only speed.
fn read_with(lines: &mut Lines<'_>, familiar: bool, knowledge: &Knowledge) -> Text {
    if is_manifest(lines.source().path()) {
        return read_manifest(lines);
    }
    if is_of_others(lines.source().path()) {
        return pass(lines);
    }
    let is_report = lines.number() == 0 && is_report(&lines.words_ahead(BEGINNING));
    let reader = if familiar { begun(lines) } else { Reader::in_full() };
    let (mut transcript, mut reader, mut told) = (Transcript::default(), reader, Vec::new());
    let (mut ears, mut pods) = (Ears::new(knowledge), Pods::default());
    if lines.number() == 0 && looks_pasted(&lines.words_ahead(FIRST_PART)) {
        read_paste(lines, &mut transcript, &mut reader, &mut ears, &mut pods);
    } else if is_hostname(lines.source().path()) || tells_of_writer(lines.source().path()) {
        while let Some(line) = lines.next_line() {
            if told.len() < MOST_TOLD {
                told.push(line.text().trim().into());
            }
            ears.line(line);
            take(line, &mut transcript, &mut reader);
        }
    } else {
        while let Some(line) = lines.next_line() {
            if hear(line, &mut reader, &mut ears, &mut pods) {
                take(line, &mut transcript, &mut reader);
            }
            take_ahead(lines, &mut transcript, &mut reader, &mut ears, &mut pods);
        }
    }
    for last in reader.lasts() {
        ears.listener.last_of_kind(lines.source().line(last.number, last.text), last.count);
    }
    pods.finish();
    hear_pods(&mut reader, &mut ears, &mut pods);
    // The stderr of a collected command is about the collection, not about etcd.
    let is_strange = lines.source().path().ends_with(STDERR) || is_of_packages(lines.source().path());
    let extract = Box::new(reader.finish());
    // For collected files we know what is missing, so the classifier, trained on users' reports, does not apply.
    let is_compared = !is_collected(lines.source().path());
    let said = (extract.lines > 0 && !is_strange).then(|| {
        let heard = ears.listener.finish(lines.source(), is_compared, &extract.measured);
        Box::new(Said { heard, mentions: ears.mentions })
    });
    Text { extract, prompts: transcript.prompts(), refused: None, told, said, is_report }
}

/// The scanners that see each line in addition to the parsers.
struct Ears<'k> {
    /// Finds signs for the heuristics.
    listener: Listener<'k>,
    /// Finds mentions of the platform that runs etcd.
    mentions: Mentions,
    /// The scanner's keys of the lines seen so far.
    heard: BTreeSet<u64>,
}

/// Maximum number of remembered line keys.
const MOST_HEARD: usize = 4096;

impl<'k> Ears<'k> {
    fn new(knowledge: &'k Knowledge) -> Self {
        Self { listener: Listener::new(knowledge), mentions: Mentions::default(), heard: BTreeSet::new() }
    }

    fn line(&mut self, line: Line<'_>) {
        let alike = self.listener.line(line);
        if self.heard.len() >= MOST_HEARD {
            self.heard.clear();
        }
        if self.heard.insert(alike) {
            self.mentions.line(line);
        } else {
            self.mentions.pass();
        }
    }
}

/// Passes a line to the observers. Returns false if it belongs to a pod description, which only the pod parser reads.
fn hear(line: Line<'_>, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) -> bool {
    let is_heard = is_no_pods(line, reader, ears, pods);
    if is_heard {
        ears.line(line);
    }
    is_heard
}

/// Offers a line to the pod parser. Returns whether the other parsers should read it too.
fn is_no_pods(line: Line<'_>, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) -> bool {
    let share = pods.line(line);
    if share == Share::Pod {
        ears.mentions.line(line);
        reader.passed(line);
    }
    hear_pods(reader, ears, pods);
    share == Share::All
}

/// Passes the completed pods to the observers and the reader.
fn hear_pods(reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) {
    while let Some(pod) = pods.take() {
        pod.lines.iter().for_each(|held| ears.line(held.line()));
        reader.pod(pod);
    }
}

/// Consumes the buffered lines up to one that needs special handling, using the fast path where possible.
fn take_ahead(lines: &mut Lines<'_>, transcript: &mut Transcript, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) {
    while !pods.is_open()
        && let Some(mut block) = lines.block()
    {
        let before = block.number;
        loop {
            let taken = if pods.is_open() { Taken::default() } else { reader.run(&block) };
            if taken.lines > 0 {
                ears.listener.run(&block, taken.lines, reader.aloud());
                block.pass(taken.bytes, taken.lines);
                continue;
            }
            let Some(line) = block.next_line() else { break };
            if hear(line, reader, ears, pods) {
                take(line, transcript, reader);
            }
        }
        reader.leave(&block);
        let (bytes, count) = (block.at, block.number - before);
        if count == 0 {
            break;
        }
        lines.pass(bytes, count);
    }
}

/// Returns a reader that has consumed the first part of a text, if that is only metrics or rows of kernel files and therefore not a paste. Otherwise returns a fresh reader.
fn begun(lines: &mut Lines<'_>) -> Reader {
    let path = lines.source().path();
    if is_hostname(path) || tells_of_writer(path) {
        return Reader::default();
    }
    let mut reader = Reader::default();
    let taken = lines.opening(FIRST_PART).and_then(|block| reader.begin(&block).filter(|_| has_no_header(block.text)));
    match taken {
        Some(taken) => lines.pass(taken.bytes, taken.lines),
        None => reader = Reader::default(),
    }
    reader
}

/// Maximum number of lines kept from a file that identifies a host or tool.
const MOST_TOLD: usize = 32;

/// Maximum number of bytes of a paste that are repaired together.
const MOST_PASTED: usize = 1024 * 1024;

fn read_paste(lines: &mut Lines<'_>, transcript: &mut Transcript, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) {
    let mut is_more = true;
    while is_more {
        let (mut held, mut bytes) = (Vec::new(), 0);
        is_more = false;
        while let Some(line) = lines.next_line() {
            bytes += line.text().len();
            if is_no_pods(line, reader, ears, pods) {
                held.push(line.hold());
            }
            if bytes > MOST_PASTED {
                is_more = true;
                break;
            }
        }
        for piece in mend(held) {
            match piece {
                Piece::Edge => reader.edge(),
                Piece::Line(line) => {
                    ears.line(line.line());
                    take(line.line(), transcript, reader);
                }
            }
        }
    }
}

fn take(line: Line<'_>, transcript: &mut Transcript, reader: &mut Reader) {
    match transcript.part(line.text()) {
        Part::Prompt(prompt) => reader.prompt(prompt.host, prompt.command, line),
        Part::Host(host) => reader.heading(host, line),
        Part::Edge => reader.edge(),
        Part::Container(name) => reader.container(name),
        Part::Text => reader.line(line),
    }
}

/// Counts the lines of a text that is unrelated to etcd.
fn pass(lines: &mut Lines<'_>) -> Text {
    while lines.next_line().is_some() {}
    let extract = Extract { lines: lines.number(), understood: lines.number(), ..Extract::default() };
    Text { extract: Box::new(extract), ..Text::default() }
}

fn read_manifest(lines: &mut Lines<'_>) -> Text {
    let (planned, refused) = match manifest::read(lines) {
        Ok(planned) => (planned, None),
        Err(error) => (None, Some(error)),
    };
    let understood = if planned.is_some() { lines.number() } else { 0 };
    let extract = Extract { lines: lines.number(), understood, planned: planned.map(Box::new), ..Extract::default() };
    Text { extract: Box::new(extract), refused, ..Text::default() }
}

#[cfg(test)]
mod tests;
