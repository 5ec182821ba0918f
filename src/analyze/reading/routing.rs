//! Routes the lines of a text to the pod parser, the observers and the reader.

use super::{LineObservers, MAX_PASTE_BYTES, journal};
use crate::{
    bundle::{Line, Lines},
    layout::{LineRole, Piece, Transcript, is_guessed_heading, repair_paste, repeated_records},
    parse::{
        text::{Reader, Taken},
        tool_output::{Pods, Visibility},
    },
};

/// Passes a line to the observers. Returns false if it belongs to a pod description, which only the
/// pod parser reads.
pub(super) fn observe(
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) -> bool {
    let is_shared = offer_to_pods(line, reader, observers, pods);
    if is_shared {
        observers.line(line);
    }
    is_shared
}

/// Offers a line to the pod parser. Returns whether the other parsers should read it too.
pub(super) fn offer_to_pods(
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) -> bool {
    let share = pods.line(line);
    if share == Visibility::Pod {
        observers.mentions.line(line);
        reader.count_line(line);
    }
    flush_pods(reader, observers, pods);
    share == Visibility::All
}

/// Passes the completed pods to the observers and the reader.
pub(super) fn flush_pods(reader: &mut Reader, observers: &mut LineObservers<'_>, pods: &mut Pods) {
    while let Some(pod) = pods.take() {
        pod.lines.iter().for_each(|held| observers.line(held.line()));
        reader.pod(pod);
        observers.follow(reader);
    }
}

/// Consumes the buffered lines up to one that needs special handling, using the fast path where
/// possible.
pub(super) fn take_ahead(
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) {
    while !pods.is_open()
        && let Some(mut block) = lines.block()
    {
        let before = block.number;
        loop {
            let taken = if pods.is_open() { Taken::default() } else { reader.run(&block) };
            if taken.lines > 0 {
                if reader.is_within_metrics() {
                    observers.scanner.metrics(&block, taken.bytes);
                } else {
                    observers.scanner.run(&block, taken.lines, reader.lines_to_scan());
                }
                if let Some(writes) = &mut observers.writes {
                    writes
                        .add(block.text.get(block.at..block.at + taken.bytes).unwrap_or_default());
                }
                block.advance(taken.bytes, taken.lines);
                continue;
            }
            let Some(line) = block.next_line() else { break };
            if reader.passes_over(line) {
                observers.line(line);
                observers.take_foreign_records(&mut block, reader);
                continue;
            }
            if !pods.is_open() && journal::take_next_entry(line, reader, observers) {
                continue;
            }
            let is_skipped = !pods.is_open() && reader.skips(line);
            if !is_skipped && observe(line, reader, observers, pods) {
                take(line, transcript, reader, observers);
            }
        }
        reader.finish_block(&block);
        let (bytes, count) = (block.at, block.number - before);
        if count == 0 {
            break;
        }
        lines.advance(bytes, count);
    }
}

pub(super) fn read_paste(
    lines: &mut Lines<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
    pods: &mut Pods,
) {
    let mut is_more = true;
    while is_more {
        let (mut held, mut bytes) = (Vec::new(), 0);
        is_more = false;
        while let Some(line) = lines.next_line() {
            bytes += line.text().len();
            if offer_to_pods(line, reader, observers, pods) {
                held.push(line.to_owned_line());
            }
            if bytes > MAX_PASTE_BYTES {
                is_more = true;
                break;
            }
        }
        let pieces = repair_paste(held);
        let repeated = repeated_records(&pieces);
        for (index, piece) in pieces.into_iter().enumerate() {
            match piece {
                Piece::Boundary => reader.end_passage(),
                // A search of the journal that seemed to print nothing would be a sign of health.
                Piece::Line(line) if repeated.contains(&index) => reader.count_line(line.line()),
                Piece::Line(line) => {
                    observers.line(line.line());
                    take(line.line(), transcript, reader, observers);
                }
            }
        }
    }
}

pub(super) fn take(
    line: Line<'_>,
    transcript: &mut Transcript,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) {
    take_as(transcript.classify(line.text()), line, reader, observers);
}

pub(super) fn take_as(
    role: LineRole<'_>,
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) {
    match role {
        LineRole::Text => {}
        LineRole::Container(name) => observers.scanner.section(line.number(), Some(name)),
        _ => observers.scanner.section(line.number(), None),
    }
    match role {
        LineRole::Prompt(prompt) => reader.prompt(prompt.host, prompt.command, line),
        LineRole::Host(host) if is_guessed_heading(line.text()) => {
            reader.guessed_heading(host, line);
        }
        LineRole::Host(host) => reader.heading(host, line),
        LineRole::Boundary => reader.end_passage(),
        LineRole::Container(name) => reader.container(name),
        LineRole::Text => reader.line(line),
    }
    observers.follow(reader);
}
