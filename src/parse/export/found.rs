//! Finds log lines in one string of an export, and judges how sure it is that they are log lines.

use super::{escapes::Unescaped, json::Documents, labels::Labels, prefix::split_prefix};
use crate::parse::log::{Form, LogLine, is_record};

/// Maximum number of times that JSON is unwrapped from a string. A container's runtime, a shipper
/// and a store can each add one.
pub(super) const MAX_ESCAPINGS: u8 = 6;

/// Maximum length of a quote, in bytes: a little more than a report shows of ASCII.
pub(super) const QUOTE_BYTES: usize = 512;

/// The reason to take a text for a log line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Basis {
    /// It stands where the export has its lines, as a panic or another program's line does.
    Place,
    /// Its fields are those of zap.
    Fields,
    /// It has the header of etcd's logger or of a journal.
    Header,
}

/// A log line in an export.
#[derive(Clone, Debug)]
pub(super) struct Found {
    /// The line as the program wrote it.
    pub(super) text: String,
    /// The beginning of the line as the file has it.
    pub(super) quote: String,
    /// The number of the line in the file.
    pub(super) number: u64,
    pub(super) labels: Labels,
    pub(super) basis: Basis,
    /// A hash of the keys that lead to the line.
    pub(super) path: u32,
    /// Whether the line follows the previous one within the same string or cell.
    pub(super) continues: bool,
}

impl Found {
    pub(super) fn new(text: String, quote: &str, basis: Basis) -> Self {
        let (quote, labels) = (beginning(quote).to_owned(), Labels::default());
        Self { text, quote, number: 0, labels, basis, path: 0, continues: false }
    }
}

/// Returns as much of a text as a quote needs.
pub(super) fn beginning(text: &str) -> &str {
    (0..=QUOTE_BYTES).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

/// Whether a string is worth searching. Most are ids, names and dates.
pub(super) fn may_hold_record(text: &str) -> bool {
    const MIN_RECORD_BYTES: usize = 20;
    text.len() >= MIN_RECORD_BYTES && text.contains(':') && text.contains([' ', '{', '\t', '\\'])
}

/// Returns the lines of a string. `escapings` is the number of strings around it.
pub(super) fn lines_in(string: &Unescaped<'_>, escapings: u8) -> Vec<Found> {
    let (mut all, mut start) = (Vec::new(), 0);
    for whole in string.text.split_inclusive('\n') {
        let line = whole.trim_end();
        for (mut found, at) in in_line(line, escapings) {
            let end = at + found.quote.len();
            found.quote = beginning(string.original(start + at..start + end)).to_owned();
            all.push(found);
        }
        start += whole.len();
    }
    // Records have their own time, and may be newest first within one string too.
    for found in all.iter_mut().skip(1) {
        found.continues = found.basis == Basis::Place;
    }
    all
}

/// Returns the log lines in one line of a string, each with the offset of its quote.
fn in_line(line: &str, escapings: u8) -> Vec<(Found, usize)> {
    if line.is_empty() {
        return Vec::new();
    }
    if is_record(line) {
        return vec![(Found::new(line.to_owned(), line, basis_of(line)), 0)];
    }
    if escapings < MAX_ESCAPINGS && Documents::begins(line) {
        let mut from = 0;
        let place = |found: Found| {
            from += line.get(from..).and_then(|rest| rest.find(&found.quote)).unwrap_or_default();
            (found, from)
        };
        let inner: Vec<_> =
            Documents::lines_of(line, escapings + 1).into_iter().map(place).collect();
        if !inner.is_empty() {
            return inner;
        }
    }
    let Some((at, text)) = split_prefix(line) else {
        return vec![(Found::new(line.to_owned(), line, Basis::Place), 0)];
    };
    let (prefix, quote) = line.split_at(at);
    let basis = basis_of(&text);
    let mut found = Found::new(text, quote, basis);
    found.labels.words(prefix);
    vec![(found, at)]
}

/// Any tool of Kubernetes prints klog's and logrus' lines, so they do not show an export.
fn basis_of(record: &str) -> Basis {
    let is_others =
        LogLine::read(record).is_some_and(|read| matches!(read.form, Form::Klog | Form::Logfmt));
    if is_others { Basis::Place } else { Basis::Header }
}
