//! One text: the layout says what was typed, the readers what was printed.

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

/// What one entry said.
#[derive(Default)]
pub(crate) struct Text {
    /// What was understood. Many texts say nothing, and are moved all the same.
    pub extract: Box<Extract>,
    /// Commands that were seen behind prompts.
    pub prompts: usize,
    /// Why it is no manifest that can be used, though it is called and begins like one.
    pub refused: Option<ManifestError>,
    /// It is a report of this program.
    pub is_report: bool,
    /// The lines of a short file in which a form's writer or a host tells its own name.
    pub told: Vec<Untrusted>,
    /// What its lines say, if it has any: an archive can hold a hundred thousand empty files.
    pub said: Option<Box<Said>>,
}

/// What lines say beside what is read out of them.
#[derive(Default)]
pub(crate) struct Said {
    /// By the tables of what is known.
    pub heard: Heard,
    /// Of the platform.
    pub mentions: Mentions,
}

/// Reads a text to its end.
pub(super) fn read_text(lines: &mut Lines<'_>, knowledge: &Knowledge) -> Text {
    read_with(lines, true, knowledge)
}

/// `familiar` says whether lines that look like earlier ones may be taken without a full reading. It changes only how long it takes.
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
    // What a command of a collection complains of, tells of who ran it.
    let is_strange = lines.source().path().ends_with(STDERR) || is_of_packages(lines.source().path());
    let extract = Box::new(reader.finish());
    // Of what a collection wrote it is known what is missing: what people wrote earlier says nothing of it (`by_likeness.rs`).
    let is_compared = !is_collected(lines.source().path());
    let said = (extract.lines > 0 && !is_strange).then(|| {
        let heard = ears.listener.finish(lines.source(), is_compared, &extract.measured);
        Box::new(Said { heard, mentions: ears.mentions })
    });
    Text { extract, prompts: transcript.prompts(), refused: None, told, said, is_report }
}

/// Who hears what lines say beside what they are read as.
struct Ears<'k> {
    /// For the judge.
    listener: Listener<'k>,
    /// For what runs etcd.
    mentions: Mentions,
    /// Lines that it heard, by the numbers that the judge has for them.
    heard: BTreeSet<u64>,
}

/// Most lines of which it is remembered that they were heard.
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

/// Lets the others hear a line. False if it is a pod's, and nobody else reads it.
fn hear(line: Line<'_>, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) -> bool {
    let is_heard = is_no_pods(line, reader, ears, pods);
    if is_heard {
        ears.line(line);
    }
    is_heard
}

/// False if a line is a pod's, which nobody else reads.
fn is_no_pods(line: Line<'_>, reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) -> bool {
    let share = pods.line(line);
    if share == Share::Pod {
        ears.mentions.line(line);
        reader.passed(line);
    }
    hear_pods(reader, ears, pods);
    share == Share::All
}

/// Hands over the pods of which all was read.
fn hear_pods(reader: &mut Reader, ears: &mut Ears<'_>, pods: &mut Pods) {
    while let Some(pod) = pods.take() {
        pod.lines.iter().for_each(|held| ears.line(held.line()));
        reader.pod(pod);
    }
}

/// Takes the lines ahead, up to one that is not plain: as many at once as need no full reading.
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

/// A reader that has read the first part of a text, if that is nothing but metrics or rows of the kernel's files: then it is no paste either. Else one
/// that has read nothing.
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

/// Most lines of a short file in which somebody tells a name that are kept.
const MOST_TOLD: usize = 32;

/// Most bytes of a paste that are looked at together.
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

/// Counts the lines of a text that tells nothing of etcd.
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
