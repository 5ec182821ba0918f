//! Finds the log records that two outputs of one paste both show, as `systemctl status` and
//! `journalctl` do. Read twice, they would double every count and make two runs of one.

use std::collections::BTreeSet;

use super::{
    paste::Piece,
    transcript::{LineRole, Transcript},
};
use crate::line::date_prefix::is_dated;

/// Maximum number of outputs that are compared, each with each. A session has a few dozen commands.
const MAX_OUTPUTS: usize = 64;

/// Maximum number of lines that are tried for a shortened one. They begin alike, up to the cut.
const MAX_ALIKE_LINES: usize = 16;

/// The lines between two prompts, headings or fences, from the first log record on.
#[derive(Default)]
struct Output<'a> {
    /// The host or container that the prompt or heading names.
    owner: Option<&'a str>,
    /// The dated lines, each with its index in the paste.
    records: Vec<(usize, &'a str)>,
    undated: Vec<&'a str>,
    /// All lines, for searches.
    sorted: BTreeSet<&'a str>,
}

impl<'a> Output<'a> {
    /// Whether it has a record, which systemctl or its pager may have cut to the terminal's width.
    fn has(&self, record: &'a str) -> bool {
        let ends = record.strip_suffix('>').map(|head| (head, ""));
        let ends = ends.or_else(|| record.split_once('…')).or_else(|| record.split_once("..."));
        self.sorted.contains(record)
            || ends.is_some_and(|(head, tail)| {
                let mut alike = self.sorted.range::<&str, _>(head..).take(MAX_ALIKE_LINES);
                alike.any(|line| line.starts_with(head) && line.ends_with(tail))
            })
    }

    /// Counts the records at its beginning that `other` has too.
    fn leading_records_in(&self, other: &Self) -> usize {
        // A repeated line without a date may be a new event, so it stays. The records around it
        // then stay too, or an old panic would become the end of the log.
        if self.owner != other.owner || self.undated.iter().any(|it| other.sorted.contains(it)) {
            return 0;
        }
        let records = self.records.iter().take(other.records.len());
        records.take_while(|(_, record)| other.has(record)).count()
    }
}

/// Returns the indices of the pieces that only repeat a record of another output. An output loses
/// all its records or its first ones, so that the others keep their order.
pub fn repeated_records(pieces: &[Piece]) -> BTreeSet<usize> {
    let mut outputs = outputs(pieces);
    let mut repeated = BTreeSet::new();
    if outputs.len() < 2 {
        return repeated;
    }
    for output in &mut outputs {
        output.sorted.extend(output.records.iter().map(|(_, record)| *record));
        output.sorted.extend(output.undated.iter().copied());
    }
    let mut kept: Vec<&Output<'_>> = Vec::new();
    for (at, output) in outputs.iter().enumerate() {
        let mut count = output.records.len();
        if !outputs.iter().skip(at + 1).any(|later| output.leading_records_in(later) == count) {
            // Only the previous output counts: one in between may be older, and would end the log.
            let previous = kept.iter().rfind(|it| it.owner == output.owner);
            count = previous.map_or(0, |it| output.leading_records_in(it));
            kept.extend((count < output.records.len()).then_some(output));
        }
        repeated.extend(output.records.iter().take(count).map(|(index, _)| *index));
    }
    repeated
}

/// Returns the outputs that have log records.
fn outputs(pieces: &[Piece]) -> Vec<Output<'_>> {
    let (mut transcript, mut current) = (Transcript::default(), Output::default());
    let mut outputs = Vec::new();
    for (index, piece) in pieces.iter().enumerate() {
        let (role, text) = match piece {
            Piece::Boundary => (LineRole::Boundary, ""),
            Piece::Line(line) => (transcript.classify(line.text()), line.text().trim()),
        };
        let owner = match role {
            LineRole::Prompt(prompt) => prompt.host,
            LineRole::Host(name) | LineRole::Container(name) => Some(name),
            LineRole::Boundary => None,
            LineRole::Text => {
                if is_record(text) {
                    current.records.push((index, text));
                } else if !text.is_empty() && !current.records.is_empty() {
                    current.undated.push(text);
                }
                continue;
            }
        };
        let ended = std::mem::replace(&mut current, Output { owner, ..Output::default() });
        outputs.extend((!ended.records.is_empty()).then_some(ended));
    }
    outputs.extend((!current.records.is_empty()).then_some(current));
    outputs.truncate(MAX_OUTPUTS);
    outputs
}

fn is_record(text: &str) -> bool {
    is_dated(text.strip_prefix("raft").unwrap_or(text))
        || text.starts_with("{\"level\":") && text.contains("\"ts\":")
}
