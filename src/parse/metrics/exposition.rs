//! Parses one line of the Prometheus text format, intact or garbled by curl's progress meter.
//!
//! With `curl http://…/metrics | grep fsync`, two processes write to the terminal: grep writes its
//! lines, and curl writes its meter to stderr, piece by piece. Pasted output therefore has meter
//! fragments in front of the lines: `36# TYPE …`, `ketcd_wal_fsync…`. Losing a bucket only widens a
//! bound, but misreading one causes a false finding, so ambiguous lines count as broken.

mod plain;

pub(in crate::parse) use plain::{
    Plain, PreviousSample, Sample as PlainSample, plain, split_value,
};

use std::borrow::Cow;

use crate::{haystack::Haystack, sort::StableSort, text::Untrusted};

/// The name prefixes in etcd's own exposition. Other names are not treated as metrics.
const PREFIXES: [&str; 7] = ["etcd_", "process_", "go_", "grpc_", "promhttp_", "http_", "os_fd"];

/// Types a `# TYPE` line can name.
const TYPES: [&str; 9] = [
    "counter",
    "gauge",
    "histogram",
    "summary",
    "untyped",
    "unknown",
    "info",
    "stateset",
    "gaugehistogram",
];

/// The maximum number of labels in one sample. gRPC's metrics have five.
const MAX_LABELS: usize = 64;

/// The labels with which databases and collectors identify a sample's source, most reliable first.
/// etcd itself writes none of them.
pub(in crate::parse) const INSTANCE_LABELS: [&str; 5] =
    ["instance", "pod", "node", "host", "hostname"];

/// Parsed labels. Names are plain identifiers; values can contain anything.
pub(in crate::parse) type Labels = Vec<(Cow<'static, str>, Untrusted)>;

/// Returns a label name, without allocating for the common ones.
pub(in crate::parse) fn label_name(name: &str) -> Cow<'static, str> {
    const NAMES: &[&str] = &[
        "le",
        "quantile",
        "grpc_code",
        "grpc_method",
        "grpc_service",
        "grpc_type",
        "To",
        "From",
        "version",
    ];
    NAMES
        .iter()
        .find(|known| **known == name)
        .map_or_else(|| name.to_owned().into(), |known| (*known).into())
}

/// The result of parsing one line.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::parse) enum Parsed<'a> {
    /// A `# HELP` or `# TYPE` line.
    Comment { repaired: bool },
    /// One sample. `at` is its timestamp in milliseconds since 1970, which databases write but etcd
    /// does not.
    Sample { name: &'a str, labels: Labels, value: f64, at: Option<i64>, repaired: bool },
    /// A metric line that cannot be used.
    Broken,
    /// Anything else.
    NotMetric,
}

/// Parses one line. `after_metric_line` is true if the previous line was a metric line.
pub(in crate::parse) fn read(text: &str, after_metric_line: bool) -> Parsed<'_> {
    let text = text.trim();
    if let Some(sample) = read_with_name_label(text) {
        return sample;
    }
    let (head, rest) = split_meter(text);
    let repaired = !head.is_empty();
    if let Some(comment) = rest.strip_prefix('#') {
        // OpenMetrics ends with `# EOF`.
        let is_end = after_metric_line && comment.trim() == "EOF";
        return if is_end { Parsed::Comment { repaired } } else { read_comment(comment, repaired) };
    }
    let (name, after) = split_name(rest);
    if is_known(name) && !contains_date(head) {
        return read_sample(name, after, after_metric_line, repaired);
    }
    Parsed::NotMetric
}

/// Parses a sample from `promtool tsdb dump`, which has the name among the labels:
/// `{__name__="etcd_server_has_leader", instance="10.0.0.1:2379"} 1`.
fn read_with_name_label(text: &str) -> Option<Parsed<'_>> {
    let from_name =
        text.starts_with('{').then(|| text.split_once("__name__=\""))?.map(|(_, behind)| behind)?;
    let (name, _) = from_name.split_once('"').filter(|(name, _)| is_known(name))?;
    let mut sample = read_sample(name, text, true, false);
    if let Parsed::Sample { labels, .. } = &mut sample {
        labels.retain(|(label, _)| label != "__name__");
    }
    Some(sample)
}

/// Whether a line contains only curl's progress meter: one of its two header lines, or a row of
/// numbers. A fragment too short to identify (`0`, `k`) does not count.
pub fn is_progress_meter(text: &str) -> bool {
    let text = text.trim();
    if text.starts_with('%') {
        return text.contains("% Received") && text.contains("% Xferd");
    }
    if text.starts_with("Dload") {
        return text.contains("Upload") && text.contains("Speed");
    }
    is_meter(text)
        && !contains_date(text)
        && (text.contains(":--") || text.contains("--:") || is_meter_start(text))
}

/// Whether a line is a meter row cut off before its time columns: `100 33358  100 33358`, where
/// every second number is a percentage.
fn is_meter_start(text: &str) -> bool {
    let figures: Vec<&str> = text.split_whitespace().collect();
    let percent = |figure: &&str| figure.parse::<u8>().is_ok_and(|percent| percent <= 100);
    (3..=8).contains(&figures.len()) && figures.iter().take(6).step_by(2).all(percent)
}

fn is_meter_byte(byte: u8) -> bool {
    matches!(
        byte,
        b'0'..=b'9' | b' ' | b'\t' | b'\r' | b'.' | b':' | b'-' | b'k' | b'M' | b'G' | b'T' | b'P'
    )
}

fn is_meter(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(is_meter_byte)
}

/// Returns the JSON that follows a progress meter on the same line:
/// `100    17  100    17 … --:--:--  4250{"health":"true"}`.
pub fn json_behind_meter(text: &str) -> Option<&str> {
    let (before, json) = text.split_at_checked(Haystack::from(text).find("{\"")?)?;
    let before = before.trim_matches(['\r', ' ']);
    let is_row = before.contains(":--")
        || before
            .split_whitespace()
            .filter(|word| word.bytes().all(|b| b.is_ascii_digit()))
            .count()
            >= 4;
    let is_of_meter = before.split('\r').all(|row| row.trim().is_empty() || is_meter(row.trim()));
    (is_row && is_of_meter).then_some(json)
}

/// Splits possible meter output off the front. No known prefix starts with a character that the
/// meter uses.
fn split_meter(text: &str) -> (&str, &str) {
    cut(text, text.bytes().position(|byte| !is_meter_byte(byte)).unwrap_or(text.len()))
}

/// Whether a text contains a date such as `2018-08-28`. A meter never does, so such a line is from
/// a log.
fn contains_date(text: &str) -> bool {
    text.as_bytes().windows(3).any(|three| match three {
        [before, b'-', behind] => before.is_ascii_digit() && behind.is_ascii_digit(),
        _ => false,
    })
}

fn cut(text: &str, at: usize) -> (&str, &str) {
    text.split_at_checked(at).unwrap_or((text, ""))
}

/// Splits an identifier off the front.
fn split_name(text: &str) -> (&str, &str) {
    if text.starts_with(|first: char| first.is_ascii_digit()) {
        return ("", text);
    }
    let is_name_byte = |byte: u8| byte.is_ascii_alphanumeric() || byte == b'_';
    cut(text, text.bytes().position(|byte| !is_name_byte(byte)).unwrap_or(text.len()))
}

pub(in crate::parse) fn is_known(name: &str) -> bool {
    PREFIXES.iter().any(|prefix| name.len() > prefix.len() && name.starts_with(prefix))
}

fn read_comment(comment: &str, repaired: bool) -> Parsed<'_> {
    let words = comment.trim_start();
    let keyword = ["HELP ", "UNIT "]
        .iter()
        .find_map(|word| words.strip_prefix(word))
        .map(|rest| (rest, false));
    let keyword = keyword.or_else(|| words.strip_prefix("TYPE ").map(|rest| (rest, true)));
    let Some((rest, is_type)) = keyword else { return Parsed::NotMetric };
    let (name, after) = split_name(rest.trim_start());
    if !is_known(name) {
        return Parsed::NotMetric;
    }
    if is_type { read_type(after, repaired) } else { Parsed::Comment { repaired } }
}

fn read_type(after: &str, repaired: bool) -> Parsed<'_> {
    let (word, behind) = split_name(after.trim_start());
    match TYPES.contains(&word) {
        true => Parsed::Comment { repaired: repaired || !behind.trim().is_empty() },
        false => Parsed::Broken,
    }
}

fn read_sample<'a>(
    name: &'a str,
    after: &'a str,
    after_metric_line: bool,
    repaired: bool,
) -> Parsed<'a> {
    let labelled = after.starts_with('{');
    let (labels, rest) = match read_labels(after) {
        Ok(read) => read,
        Err(Unreadable::Cut) => return Parsed::Broken,
        Err(Unreadable::Foreign) => return prose_or_broken(after),
    };
    match read_value(rest, labelled) {
        Value::Read { value, at, junk } if is_valid_sample(name, &labels, value) => {
            Parsed::Sample { name, labels, value, at, repaired: repaired || junk }
        }
        Value::Read { .. } | Value::Garbled => Parsed::Broken,
        Value::Absent | Value::Cut if labelled || after_metric_line => Parsed::Broken,
        Value::Absent | Value::Cut => Parsed::NotMetric,
        Value::Words => prose_or_broken(rest),
    }
}

/// Classifies text after a name. It is prose, unless it ends like a sample, in which case the name
/// was garbled.
fn prose_or_broken(rest: &str) -> Parsed<'static> {
    let ends_as_sample = rest.rfind("\"}").and_then(|at| rest.get(at + 2..)).is_some_and(|value| {
        value.starts_with(char::is_whitespace)
            && number(value.trim_start()).is_some_and(|(_, behind)| behind.is_empty())
    });
    if ends_as_sample && rest.contains("=\"") { Parsed::Broken } else { Parsed::NotMetric }
}

/// Whether the value is valid for the metric's name, and all bounds and quantiles are numbers.
fn is_valid_sample(name: &str, labels: &Labels, value: f64) -> bool {
    let is_figure = |(label, text): &(Cow<'static, str>, Untrusted)| {
        !matches!(&**label, "le" | "quantile") || parse_number(text.raw()).is_some()
    };
    is_valid_value(name, value) && labels.iter().all(is_figure)
}

/// Whether a value is valid for the metric's name: counts are integers, and counts and sums are not
/// negative.
fn is_valid_value(name: &str, value: f64) -> bool {
    let is_count = name.ends_with("_bucket") || (name.ends_with("_count") && is_known(name));
    let is_sum = name.ends_with("_sum") && is_known(name);
    let counts = value >= 0.0 && value.fract() == 0.0 && value.is_finite();
    (!is_count || counts) && (!is_sum || value.is_nan() || value >= 0.0)
}

/// Parses a text that consists of a single number, such as a bound or a quantile.
pub(in crate::parse) fn parse_number(text: &str) -> Option<f64> {
    number(text).filter(|(_, behind)| behind.is_empty()).map(|(value, _)| value)
}

enum Unreadable {
    /// The line ends inside the labels.
    Cut,
    /// Not exposition labels, but a PromQL selector or prose.
    Foreign,
}

/// Parses `{name="value",…}`, if present. The labels are returned sorted.
fn read_labels(text: &str) -> Result<(Labels, &str), Unreadable> {
    let mut labels = Labels::new();
    let Some(mut rest) = text.strip_prefix('{') else {
        return Ok((labels, text));
    };
    loop {
        rest = rest.trim_start_matches([' ', '\t', ',']);
        if let Some(behind) = rest.strip_prefix('}') {
            labels.stable_sort();
            return Ok((labels, behind));
        }
        let (name, after) = split_name(rest);
        let value = quoted(after.trim_start())?;
        if name.is_empty() || labels.len() == MAX_LABELS {
            return Err(Unreadable::Foreign);
        }
        labels.push((label_name(name), value.0));
        rest = value.1;
    }
}

/// Parses `="value"` and unescapes the value.
fn quoted(text: &str) -> Result<(Untrusted, &str), Unreadable> {
    if text.is_empty() {
        return Err(Unreadable::Cut);
    }
    let text = text.strip_prefix('=').ok_or(Unreadable::Foreign)?.trim_start();
    if text.is_empty() {
        return Err(Unreadable::Cut);
    }
    let text = text.strip_prefix('"').ok_or(Unreadable::Foreign)?;
    if let Some((value, behind)) = text.split_once('"').filter(|(value, _)| !value.contains('\\')) {
        return Ok((value.into(), behind));
    }
    let mut value = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            '"' => return Ok((value.into(), chars.as_str())),
            '\\' => unescape(chars.next(), &mut value)?,
            c => value.push(c),
        }
    }
    Err(Unreadable::Cut)
}

/// Appends an escaped character. An unknown escape is kept as written.
fn unescape(c: Option<char>, value: &mut String) -> Result<(), Unreadable> {
    match c {
        None => return Err(Unreadable::Cut),
        Some('n') => value.push('\n'),
        Some(c @ ('\\' | '"')) => value.push(c),
        Some(c) => value.extend(['\\', c]),
    }
    Ok(())
}

enum Value {
    Read {
        value: f64,
        at: Option<i64>,
        junk: bool,
    },
    /// No value at all.
    Absent,
    /// A truncated number: `2.5e-`.
    Cut,
    /// Meter output interrupts or replaces the value.
    Garbled,
    /// Not a value: prose, PromQL.
    Words,
}

fn read_value(rest: &str, labelled: bool) -> Value {
    let field = rest.trim_start();
    if field.is_empty() {
        return Value::Absent;
    }
    if field.len() == rest.len() {
        // Without a space this is a sentence's `.` or YAML's `:`. It is meter output only if it
        // follows labels and contains a digit or a dash.
        let garbled =
            labelled && is_meter(field) && field.contains(|c: char| c.is_ascii_digit() || c == '-');
        return if garbled { Value::Garbled } else { Value::Words };
    }
    // `promtool query` writes `NAME{…} => 5 @[1781000000.123]`.
    let field = field.strip_prefix("=> ").filter(|field| field.contains(" @[")).unwrap_or(field);
    let Some((value, behind)) = number(field) else {
        return if is_meter(field) { Value::Garbled } else { Value::Words };
    };
    // OpenMetrics appends an exemplar to a bucket: `# {trace_id="…"} 0.05`.
    let without_exemplar = behind.split_once(" # {").map_or(behind, |(behind, _)| behind);
    let read = |at, junk| Value::Read { value, at, junk };
    match Trailer::classify(without_exemplar) {
        Trailer::Nothing => read(None, false),
        Trailer::Time(at) => read(Some(at), false),
        Trailer::Meter => read(None, true),
        Trailer::Garbled => Value::Garbled,
        Trailer::Glued => Value::Cut,
        // `292001 <= 99.95%`: the author annotated the line that matters most.
        Trailer::Words if labelled => read(None, true),
        Trailer::Words => Value::Words,
    }
}

/// The text that follows a value.
enum Trailer {
    Nothing,
    /// The sample's timestamp.
    Time(i64),
    /// Meter fragments that cannot be part of the value.
    Meter,
    /// Meter fragments whose end may be the rest of the value, or another sample.
    Garbled,
    /// Letters directly after the value.
    Glued,
    /// Words after a space.
    Words,
}

impl Trailer {
    fn classify(text: &str) -> Self {
        let words = text.trim();
        let gap = text.starts_with(char::is_whitespace);
        if words.is_empty() {
            return Self::Nothing;
        }
        if let Some(at) = time_of(words).filter(|_| gap) {
            return Self::Time(at);
        }
        if is_meter(words) && !contains_date(words) {
            // `k`, `.` and `:` are parts of the meter's numbers, so if they touch the value, the
            // meter has added digits to it.
            let apart = gap || words.starts_with('-');
            return if apart && !can_end_value(words) { Self::Meter } else { Self::Garbled };
        }
        if words.split_whitespace().any(|word| is_known(split_name(split_meter(word).1).0)) {
            return Self::Garbled;
        }
        if gap { Self::Words } else { Self::Glued }
    }
}

/// Parses a sample's timestamp into milliseconds since 1970. etcd never writes one. Prometheus
/// federation writes milliseconds (13 digits starting with 1, from 2001 to 2033); OpenMetrics and
/// `promtool` write seconds with decimals. The check is strict because the tail of a garbled sum
/// can have 13 digits too.
fn time_of(word: &str) -> Option<i64> {
    let word = word.strip_prefix("@[").and_then(|word| word.strip_suffix(']')).unwrap_or(word);
    let after_digits = word.starts_with('1').then(|| word.get(digits(word)..))??;
    let is_seconds = after_digits.starts_with('.')
        && (word.len() - after_digits.len() == 10 || word.ends_with("e+09"));
    match after_digits {
        "" if word.len() == 13 => word.parse().ok(),
        _ if is_seconds => parse_number(word).map(|seconds| (seconds * 1e3).round() as i64),
        _ => None,
    }
}

/// Whether the last word may be the rest of a value that the meter split: `29 0 --:--1947`,
/// `29 1947`. A lone `0` or `100` does not count, since the meter prints many of them.
fn can_end_value(words: &str) -> bool {
    let last = words.split_whitespace().next_back().unwrap_or_default();
    last.ends_with(|c: char| c.is_ascii_digit()) && !matches!(last, "0" | "100")
}

/// Splits a number off the front, accepting only the forms that Go writes: no leading zeros, and
/// digits on both sides of the point. Rust would also parse `291947.` and `0291947`, which occur
/// only in garbled lines.
fn number(text: &str) -> Option<(f64, &str)> {
    if let Some(read) = small_count(text) {
        return Some(read);
    }
    for (word, value) in [
        ("NaN", f64::NAN),
        ("nan", f64::NAN),
        ("Inf", f64::INFINITY),
        ("+Inf", f64::INFINITY),
        ("-Inf", -f64::INFINITY),
    ] {
        if let Some(behind) = text.strip_prefix(word) {
            return Some((value, behind));
        }
    }
    let (number, behind) = cut(text, decimal_length(text)?);
    number.parse().ok().map(|value| (value, behind))
}

/// Returns the length of the finite number with which a text begins.
fn decimal_length(text: &str) -> Option<usize> {
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let whole = digits(unsigned);
    if whole == 0 || (whole > 1 && unsigned.starts_with('0')) {
        return None;
    }
    let mut at = text.len() - unsigned.len() + whole;
    at += part(text.get(at..)?, |rest| rest.strip_prefix('.'));
    at += part(text.get(at..)?, |rest| {
        let exponent = rest.strip_prefix(['e', 'E'])?;
        Some(exponent.strip_prefix(['+', '-']).unwrap_or(exponent))
    });
    Some(at)
}

/// A fast path for most values: a text that is only an integer, small enough to be exact as a
/// float.
fn small_count(text: &str) -> Option<(f64, &str)> {
    const MAX_DIGITS: usize = 9;
    if text.is_empty() || text.len() > MAX_DIGITS || (text.len() > 1 && text.starts_with('0')) {
        return None;
    }
    let mut count = 0_u32;
    for digit in text.bytes() {
        count = count * 10 + u32::from(Some(digit).filter(u8::is_ascii_digit)? - b'0');
    }
    Some((f64::from(count), ""))
}

/// Returns the length of a fraction or exponent including its marker, or 0 if no digits follow the
/// marker.
fn part(rest: &str, mark: impl Fn(&str) -> Option<&str>) -> usize {
    match mark(rest) {
        Some(after) if digits(after) > 0 => rest.len() - after.len() + digits(after),
        _ => 0,
    }
}

fn digits(text: &str) -> usize {
    text.bytes().take_while(u8::is_ascii_digit).count()
}

#[cfg(test)]
mod tests;
