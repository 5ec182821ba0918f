//! Removes what a viewer prints before each line: times, labels, pod names, line numbers.

use std::collections::BTreeMap;

use super::{
    Entry, escapes::Unescaped, found::MAX_ESCAPINGS, labels::Labels, unpack::is_journal_entry,
};
use crate::{
    bundle::OwnedLine,
    parse::log::{LogLine, is_record, record_start},
    text::is_number,
};

/// Maximum number of different prefixes that are looked for before lines without a record.
const MAX_PREFIXES: usize = 64;

/// The header in which Grafana and logcli list the labels that all lines share.
const COMMON_LABELS: &str = "Common labels:";

/// Returns the offset of a record behind a prefix that the parsers do not know, and the record. It
/// is unescaped if it stands in a string.
pub(super) fn split_prefix(line: &str) -> Option<(usize, String)> {
    // Labels in escaped JSON begin like a record, and may come before it.
    const MAX_TRIES: usize = 4;
    let mut at = record_start(line)?;
    for _ in 0..MAX_TRIES {
        if let Some(record) = record_at(line, at) {
            return Some((at, record));
        }
        at += 1 + record_start(line.get(at + 1..)?)?;
    }
    None
}

fn record_at(line: &str, at: usize) -> Option<String> {
    let (prefix, rest) = line.split_at_checked(at)?;
    let mut text = unquoted(prefix, rest);
    for _ in 0..MAX_ESCAPINGS {
        if is_record(&text) {
            return Some(text);
        }
        let (prefix, rest) = text.split_at_checked(record_start(&text)?)?;
        text = unquoted(prefix, rest);
    }
    None
}

/// Returns the text behind a prefix, unescaped if it stands in a JSON string or a CSV cell.
fn unquoted(prefix: &str, rest: &str) -> String {
    let text = if rest.starts_with("{\"\"") {
        Unescaped::from_csv(rest).text
    } else if rest.starts_with("{\\") {
        Unescaped::from_json(rest).text
    } else if prefix.ends_with("\\\"") && !rest.starts_with('{') {
        Unescaped::from_json(&Unescaped::from_json(rest).text).text
    } else if prefix.ends_with('"') && !rest.starts_with('{') {
        Unescaped::from_json(rest).text
    } else {
        return rest.to_owned();
    };
    text.trim_end().to_owned()
}

/// Returns the prefix and the record of a line that the parsers cannot read with its prefix. They
/// can read a journal's JSON, whose fields before the message are no prefix.
pub(super) fn unknown_prefix(line: &str) -> Option<(&str, String)> {
    if is_record(line) || is_journal_entry(line) {
        return None;
    }
    let (at, record) = split_prefix(line)?;
    Some((line.get(..at)?, record))
}

/// Returns a prefix with each number as `0` and without padding.
pub(super) fn shape(prefix: &str) -> String {
    let mut shape = String::new();
    for sign in prefix.trim_start().chars() {
        let sign = if sign.is_ascii_digit() { '0' } else { sign };
        if sign != '0' || !shape.ends_with('0') {
            shape.push(sign);
        }
    }
    shape
}

/// Returns the length of a line's prefix, if it has this shape. An empty line may have lost the
/// blank at the end of its prefix.
fn length_of(shape: &str, line: &str) -> Option<usize> {
    let mut rest = line.trim_start();
    for sign in shape.chars() {
        rest = match sign {
            '0' => rest
                .strip_prefix(|c: char| c.is_ascii_digit())?
                .trim_start_matches(|c: char| c.is_ascii_digit()),
            ' ' | '\t' if rest.is_empty() => rest,
            _ => rest.strip_prefix(sign)?,
        };
    }
    Some(line.len() - rest.len())
}

/// The number of a line, as `cat -n`, `grep -n` and `less -N` print it.
fn is_line_number(prefix: &str) -> bool {
    const MAX_DIGITS: usize = 8;
    let digits = prefix.trim().trim_end_matches([':', '-', '|', '│', ' ']);
    digits.len() <= MAX_DIGITS && is_number(digits)
}

/// Returns the most frequent length, which is the terminal's width if it wrapped the lines.
fn usual_width(lines: &[OwnedLine]) -> usize {
    let mut counts: BTreeMap<usize, usize> = BTreeMap::new();
    lines.iter().for_each(|line| *counts.entry(line.text().len()).or_default() += 1);
    counts.into_iter().max_by_key(|(_, count)| *count).map_or(0, |(width, _)| width)
}

/// Removes the prefixes of a text, part by part.
#[derive(Debug, Default)]
pub struct Prefixes {
    /// The shapes of the prefixes before records, longest first.
    shapes: Vec<String>,
    common: Labels,
    /// The labels in the prefixes of the last part, by line number.
    labels: BTreeMap<u64, Labels>,
}

impl Prefixes {
    /// Removes the prefixes before records, and prefixes of the same shape before other lines, such
    /// as a panic. Joins the rows into which `less -N` breaks a line: they have the same number.
    pub fn strip(&mut self, lines: Vec<OwnedLine>) -> Vec<OwnedLine> {
        let records: Vec<_> = lines.iter().map(|line| self.learn(line.text())).collect();
        let width = usual_width(&lines);
        self.labels.clear();
        let mut out: Vec<OwnedLine> = Vec::with_capacity(lines.len());
        // The number before the previous row, and whether that row lost a blank at its end.
        let mut previous: Option<(&str, bool)> = None;
        for (line, record) in lines.iter().zip(records) {
            let text = line.text();
            let is_short = text.len() + 1 == width;
            let wrapped = previous.take().and_then(|(number, was_short)| {
                Some((number, text.strip_prefix(number)?, if was_short { " " } else { "" }))
            });
            if let Some(((number, rest, blank), whole)) = wrapped.zip(out.last_mut()) {
                whole.join(line, [whole.text(), blank, rest].concat());
                previous = Some((number, is_short));
                continue;
            }
            let Some((at, record)) = record.or_else(|| self.split_by_shape(text)) else {
                out.push(line.clone());
                continue;
            };
            let (prefix, quote) = text.split_at(at);
            if is_line_number(prefix) {
                previous = Some((prefix, is_short));
            } else {
                let mut labels = Labels::default();
                labels.words(prefix);
                labels.inherit(&self.common);
                self.labels.insert(line.line().number(), labels);
            }
            out.push(line.narrowed(quote, record));
        }
        out
    }

    /// Returns a line of the last part with the labels that its prefix had.
    pub fn entry(&self, line: OwnedLine) -> Entry {
        let labels = self.labels.get(&line.line().number()).cloned();
        Entry { line, labels, continues: false }
    }

    fn learn(&mut self, line: &str) -> Option<(usize, String)> {
        if let Some(labels) = line.strip_prefix(COMMON_LABELS) {
            self.common = Labels::default();
            self.common.pairs(labels);
        }
        let (prefix, record) = unknown_prefix(line)?;
        let shape = shape(prefix);
        if !shape.is_empty() && self.shapes.len() < MAX_PREFIXES && !self.shapes.contains(&shape) {
            let at = self.shapes.partition_point(|known| known.len() >= shape.len());
            self.shapes.insert(at, shape);
        }
        Some((prefix.len(), record))
    }

    fn split_by_shape(&self, line: &str) -> Option<(usize, String)> {
        let at = self.shapes.iter().find_map(|shape| length_of(shape, line))?;
        let (prefix, rest) = line.split_at_checked(at)?;
        // A viewer's date before a line is a prefix, but a logger's own date is not.
        let is_own = LogLine::read(line).is_some_and(|read| read.process.is_some());
        (!is_own).then(|| (at, unquoted(prefix, rest)))
    }
}
