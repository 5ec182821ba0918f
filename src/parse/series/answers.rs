//! Parses the matrices of Prometheus's API as a stream. An answer is one line of many megabytes,
//! or pretty-printed with a line for each number, and it may be cut off anywhere.

use std::collections::BTreeMap;

use super::{History, HistoryKind, Piece, Points, Store, VALID_TIMES_MS};
use crate::{
    bundle::{Lines, Quote, Source},
    recording::metrics::{Columns, SERVER_ID},
};

/// The text in which an answer must show its first values.
const PROBE_BYTES: usize = 8192;

/// The beginnings of an answer, and of the parts that `jq` picks from it, without white space.
const BEGINNINGS: [&str; 6] = [
    r#"{"status":"success""#,
    r#"{"data":{"result"#,
    r#"{"resultType":"#,
    r#"{"result":["#,
    r#"{"metric":{"#,
    r#"[{"metric":{"#,
];

/// A first line below this length that ends within a value was wrapped by a terminal or a mail.
const MAX_WRAPPED_LINE_BYTES: usize = 512;

/// Maximum length of a string or number, and of the beginning of a series that is quoted.
const MAX_TOKEN_BYTES: usize = 2048;

/// Maximum number of labels of a series. Grafana Mimir accepts 30.
const MAX_LABELS: usize = 64;

/// The number of points from which a series is stored in several pieces.
const PIECE_POINTS: usize = 65_536;

/// A complete series, reduced to what the rules on present metrics use.
#[derive(Debug)]
pub struct AnswerSeries {
    /// The labels, with the name of the metric.
    pub labels: BTreeMap<String, String>,
    /// The first and the last time in milliseconds since 1970, with their values.
    pub ends: Option<[(i64, f64); 2]>,
    /// The beginning of the series.
    pub quote: Quote,
}

/// Reads the answers in one file.
pub struct Answers<'s> {
    store: &'s Store,
    history: History,
    source: Source,
    /// The number of the current line.
    number: u64,
    depth: usize,
    is_in_string: bool,
    is_escaped: bool,
    /// The current string with its quotation marks, or number.
    token: Vec<u8>,
    /// The name of the current field, with its quotation marks.
    key: Vec<u8>,
    /// The current line from its last `{` outside a series, which is what a series quotes.
    excerpt: Vec<u8>,
    series: Option<OpenSeries>,
}

#[derive(Default)]
struct OpenSeries {
    /// The depth within the object of the series.
    depth: usize,
    field: Field,
    labels: BTreeMap<String, String>,
    /// Whether the series gives a signal, once its labels are complete.
    is_wanted: bool,
    /// The number and text of the line to quote, and whether it has the name of the metric.
    shown: Option<(u64, String, bool)>,
    /// The time of the current point.
    at_ms: Option<i64>,
    points: Vec<(i64, f64)>,
    ends: Option<[(i64, f64); 2]>,
}

#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Field {
    #[default]
    Labels,
    Values,
    Other,
}

impl<'s> Answers<'s> {
    /// Returns the number of lines before an answer, if one begins within the next `max_lines`.
    pub fn lines_before_next(lines: &mut Lines<'_>, max_lines: usize) -> Option<usize> {
        let mut rest = lines.peek_exactly(PROBE_BYTES);
        rest = rest.strip_prefix(b"\xef\xbb\xbf").unwrap_or(rest);
        for before in 0..max_lines {
            if begins_answer(rest) {
                return Some(before);
            }
            rest = rest.get(memchr::memchr(b'\n', rest)? + 1..)?;
        }
        None
    }

    /// Starts a file.
    pub fn new(source: Source, store: &'s Store) -> Self {
        Self {
            store,
            history: History::new(HistoryKind::Answers),
            source,
            number: 0,
            depth: 0,
            is_in_string: false,
            is_escaped: false,
            token: Vec::new(),
            key: Vec::new(),
            excerpt: Vec::new(),
            series: None,
        }
    }

    /// Reads the answer that begins with the next line, and passes each complete series to `each`.
    pub fn read(&mut self, lines: &mut Lines<'_>, each: &mut dyn FnMut(&AnswerSeries)) {
        while let Some(part) = lines.next_part() {
            self.number = part.number();
            part.text().bytes().for_each(|byte| self.byte(byte, each));
            if lines.is_within_line() {
                continue;
            }
            self.keep_excerpt();
            self.excerpt.clear();
            if self.depth == 0 || self.is_in_string || !continues(lines.peek_exactly(PROBE_BYTES)) {
                break;
            }
        }
        if self.depth > 0 {
            lines.note_cut("its JSON ends early");
            self.store_points();
        }
        (self.depth, self.is_in_string, self.is_escaped, self.series) = (0, false, false, None);
        self.token.clear();
        self.key.clear();
    }

    /// Returns the file.
    pub fn finish(self) -> History {
        self.history
    }

    fn byte(&mut self, byte: u8, each: &mut dyn FnMut(&AnswerSeries)) {
        if byte == b'{' && !self.is_in_string && self.series.is_none() && self.key != b"\"metric\""
        {
            self.excerpt.clear();
        }
        push_bounded(&mut self.excerpt, byte);
        if self.is_in_string {
            push_bounded(&mut self.token, byte);
            self.is_in_string = self.is_escaped || byte != b'"';
            self.is_escaped = !self.is_escaped && byte == b'\\';
            return;
        }
        match byte {
            b':' => {
                std::mem::swap(&mut self.key, &mut self.token);
                self.token.clear();
            }
            b',' => self.end_value(),
            b'{' | b'[' => self.open(byte),
            b'}' | b']' => {
                self.end_value();
                self.close(each);
            }
            b' ' | b'\t' | b'\r' => {}
            _ => {
                self.is_in_string = byte == b'"';
                push_bounded(&mut self.token, byte);
            }
        }
    }

    fn open(&mut self, bracket: u8) {
        match &mut self.series {
            None if bracket == b'{' && self.key == b"\"metric\"" => {
                self.series = Some(OpenSeries { depth: self.depth, ..OpenSeries::default() });
            }
            Some(series) if series.depth == self.depth && self.key == b"\"values\"" => {
                series.field = Field::Values;
            }
            Some(series) => series.at_ms = None,
            None => {}
        }
        self.depth += 1;
        self.key.clear();
        self.token.clear();
    }

    fn close(&mut self, each: &mut dyn FnMut(&AnswerSeries)) {
        self.depth = self.depth.saturating_sub(1);
        let Some(series) = &mut self.series else { return };
        if self.depth == series.depth {
            if series.field == Field::Labels {
                series.is_wanted = gives_signal(&series.labels);
            }
            series.field = Field::Other;
        } else if self.depth < series.depth {
            let quote = self.store_points();
            if let Some((OpenSeries { labels, ends, .. }, quote)) = self.series.take().zip(quote) {
                each(&AnswerSeries { labels, ends, quote });
            }
        }
    }

    /// Takes the string or number before a comma or a closing bracket.
    fn end_value(&mut self) {
        let mut is_full = false;
        if let Some(series) = self.series.as_mut().filter(|_| !self.token.is_empty()) {
            match series.field {
                Field::Labels if series.labels.len() < MAX_LABELS => {
                    let text = |token: &[u8]| serde_json::from_slice::<String>(token).ok();
                    series.labels.extend(text(&self.key).zip(text(&self.token)));
                }
                Field::Values if self.depth == series.depth + 2 => {
                    if let Some(at_ms) = series.add_number(&self.token) {
                        self.history.note_time(at_ms);
                    }
                    is_full = series.points.len() >= PIECE_POINTS;
                }
                _ => {}
            }
        }
        self.token.clear();
        self.key.clear();
        if is_full {
            self.store_points();
        }
    }

    /// Keeps the current line as the quote of the series, if it is the first or the first with the
    /// name of the metric.
    fn keep_excerpt(&mut self) {
        let Some(series) = &mut self.series else { return };
        if series.shown.as_ref().is_none_or(|(.., is_named)| !is_named) {
            let text = String::from_utf8_lossy(&self.excerpt);
            let is_named = text.contains("\"__name__\"");
            if is_named || series.shown.is_none() {
                series.shown = Some((self.number, text.into_owned(), is_named));
            }
        }
    }

    /// Moves the points of the series to the store, and returns its quote.
    fn store_points(&mut self) -> Option<Quote> {
        self.keep_excerpt();
        let series = self.series.as_mut()?;
        let (number, text, _) = series.shown.as_ref()?;
        let last = self.source.line(self.number, "").cite();
        let quote = self.source.line(*number, text).quote().through(&last);
        if !series.points.is_empty() {
            let mut points = std::mem::take(&mut series.points);
            points.shrink_to_fit();
            let points = Points {
                labels: series.labels.clone(),
                points,
                quote: quote.clone(),
                is_local_time: false,
            };
            self.store.add(&self.history, Piece::Points(points));
        }
        Some(quote)
    }
}

impl OpenSeries {
    /// Takes the time or the value of a point. Returns the time once the point is complete.
    fn add_number(&mut self, token: &[u8]) -> Option<i64> {
        let number: f64 = str::from_utf8(token).ok()?.trim_matches('"').parse().ok()?;
        let Some(at_ms) = self.at_ms.take() else {
            self.at_ms = Some((number * 1e3).round() as i64);
            return None;
        };
        // A NaN follows the last value of a series that has ended.
        if number.is_nan() || !VALID_TIMES_MS.contains(&at_ms) {
            return None;
        }
        let point = (at_ms, number);
        self.ends = Some(with_point(self.ends, point));
        self.points.extend(self.is_wanted.then_some(point));
        Some(at_ms)
    }
}

/// Returns the first and the last point of a series that has one more.
pub(super) fn with_point(ends: Option<[(i64, f64); 2]>, point: (i64, f64)) -> [(i64, f64); 2] {
    let [first, last] = ends.unwrap_or([point, point]);
    [if point.0 < first.0 { point } else { first }, if point.0 >= last.0 { point } else { last }]
}

fn push_bounded(bytes: &mut Vec<u8>, byte: u8) {
    if bytes.len() < MAX_TOKEN_BYTES {
        bytes.push(byte);
    }
}

/// Whether a series gives a signal or the id of a member.
pub(super) fn gives_signal(labels: &BTreeMap<String, String>) -> bool {
    labels.get("__name__").is_some_and(|name| name == SERVER_ID)
        || Columns::default().add(labels, std::iter::empty()).is_some()
}

/// Whether a text begins with a matrix whose lines are as Prometheus or a formatter wrote them.
fn begins_answer(text: &[u8]) -> bool {
    let first_line = text.split(|byte| *byte == b'\n').next().unwrap_or_default().trim_ascii();
    let is_wrapped = first_line.len() < MAX_WRAPPED_LINE_BYTES
        && !matches!(first_line, [.., b'{' | b'[' | b'}'] | [.., b'}', b']' | b',']);
    if !matches!(first_line, [b'{' | b'[', ..]) || is_wrapped {
        return false;
    }
    let dense = || text.iter().copied().filter(|byte| !byte.is_ascii_whitespace());
    if !BEGINNINGS.iter().any(|start| dense().take(start.len()).eq(start.bytes())) {
        return false;
    }
    // The first series must be one of a matrix. A vector has `value`, an export of VictoriaMetrics
    // no pairs, and a stream of Loki no `metric`.
    let dense: Vec<u8> = dense().collect();
    let from = |words: &[u8]| memchr::memmem::find(&dense, words);
    let field = from(b"},\"value").filter(|at| from(b"\"metric\":{").is_some_and(|it| it < *at));
    field.and_then(|at| dense.get(at..)).is_some_and(|field| {
        matches!(field.strip_prefix(b"},\"values\":[["), Some([b'0'..=b'9', ..]))
    })
}

/// Whether the next line can belong to an open answer. Other text may follow one that is cut off.
fn continues(text: &[u8]) -> bool {
    let end = memchr::memchr(b'\n', text).unwrap_or(text.len());
    let line = text.get(..end).unwrap_or_default();
    match line.trim_ascii() {
        [] => !text.is_empty(),
        // A bracket alone at the left edge begins the next answer.
        [b'{' | b'['] => line.first().is_some_and(u8::is_ascii_whitespace),
        [b'"' | b']' | b'}' | b',', ..] => true,
        [b'{', rest @ ..] => rest.trim_ascii_start().starts_with(b"\"metric\""),
        [b'[', rest @ ..] => matches!(rest.trim_ascii_start(), [b'0'..=b'9' | b'[' | b']', ..]),
        number => number.iter().all(|byte| b"0123456789.,eE+-".contains(byte)),
    }
}
