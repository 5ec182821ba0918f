//! Redacts the text that systemd quotes from a unit or an environment file. The journal keeps such
//! a message long after the file was corrected, so the quote is found by its place in the message.
//!
//! `of_systemd` in `collect/script/secrets.sh` does the same.

use std::ops::Range;

use memchr::memmem;

use super::{
    config::is_setting,
    cut::{Cut, Kind},
    echoed::message_end,
    shape::{is_blank, part, rest},
};

/// The number of bytes searched for the end of a unit's path.
const MAX_PATH_BYTES: usize = 512;

/// The words before an assignment that systemd refused in an environment file.
const INVALID_ASSIGNMENT: &[u8] = b"nvalid environment assignment '";

/// The text between that assignment and the rest of its file's path.
const BEFORE_FILE: &[u8] = b"': /";

/// The texts with which a message about a line of a unit passes from its reason to its quote.
const BEFORE_QUOTE: [&str; 7] =
    [" '", " \"", " \\\"", ": ", "specifiers in ", "specifiers on ", "or assignment "];

/// The starts of messages that quote no value. Unknown keys have a handler of their own.
const WITHOUT_VALUE: [&str; 5] =
    ["Unknown key", "Unknown lvalue", "Unknown section", "Missing '='", "Executable \""];

/// Redacts VALUE in `Ignoring invalid environment assignment 'export NAME=VALUE': FILE`.
pub(super) fn assignment(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let text = part(cut.line, found.end..message_end(cut.line, found.end));
    let length = memmem::rfind(text, BEFORE_FILE).unwrap_or(text.len());
    remove_value(cut, found.end..found.end + length)
}

/// Whether a line ends within such an assignment.
pub(super) fn has_open_assignment(line: &[u8]) -> bool {
    memmem::find(line, INVALID_ASSIGNMENT)
        .is_some_and(|at| memmem::find(rest(line, at), BEFORE_FILE).is_none())
}

/// Returns the span of a line's message if it can be a further line of such an assignment, each of
/// which systemd logs on its own. A long one is cut off, and then the start of the unit follows.
fn further_message(line: &[u8]) -> Option<Range<usize>> {
    let after = |tag: &str| Some(memmem::find(line, tag.as_bytes())? + tag.len());
    let start = after("systemd[1]: ").or_else(|| after("systemd: "))?;
    let message = rest(line, start);
    let is_about_unit = message.starts_with(b"Starting ")
        || message.starts_with(b"Started ")
        || memmem::find(message, b".service: ").is_some();
    let length = memmem::rfind(message, BEFORE_FILE).unwrap_or(message.len());
    (!is_about_unit).then_some(start..start + length)
}

/// Redacts a further line of such an assignment. Returns the offset to resume at.
pub(super) fn further_line(cut: &mut Cut<'_, '_>) -> Option<usize> {
    further_message(cut.line).map(|span| cut.remove(span, Kind::Value))
}

/// Whether such an assignment goes on after this further line.
pub(super) fn continues_assignment(line: &[u8]) -> bool {
    further_message(line).is_some_and(|span| span.end == line.len())
}

/// Redacts the quote in any message like `/etc/systemd/system/etcd.service:10: REASON: QUOTE`.
/// systemd 219 writes `[PATH:10] REASON`.
pub(super) fn unit_message(cut: &mut Cut<'_, '_>, found: &Range<usize>) -> Option<usize> {
    let line = cut.line;
    let near = part(line, found.end..line.len().min(found.end + MAX_PATH_BYTES));
    let blank = found.end + memchr::memchr(b' ', near)?;
    // The lines of `definition.txt` begin with a path and a number too.
    if line.starts_with(b"/") || !ends_with_line_number(part(line, found.end..blank)) {
        return None;
    }
    let start = blank + 1;
    let message = part(line, start..message_end(line, start));
    if WITHOUT_VALUE.iter().any(|words| message.starts_with(words.as_bytes())) {
        return None;
    }
    let quote = quote_in(message)?;
    remove_value(cut, start + quote.start..start + quote.end)
}

fn ends_with_line_number(path: &[u8]) -> bool {
    let Some((b':' | b']', path)) = path.split_last() else { return false };
    let digits = path.iter().rev().take_while(|b| b.is_ascii_digit()).count();
    digits > 0 && part(path, 0..path.len() - digits).ends_with(b":")
}

/// Returns the span of a message's quote. It ends at the last quotation mark, since it may contain
/// others, or else with the message.
fn quote_in(message: &[u8]) -> Option<Range<usize>> {
    let places = BEFORE_QUOTE.iter().filter_map(|words| {
        let at = memmem::find(message, words.as_bytes())?;
        Some((at, at + words.trim_end_matches(['\'', '"', '\\']).len()))
    });
    let (_, from) = places.min()?;
    let text = rest(message, from);
    let marks: [&[u8]; 3] = [b"'", b"\"", b"\\\""];
    let Some(mark) = marks.into_iter().find(|mark| text.starts_with(mark)) else {
        return Some(from..message.len());
    };
    let from = from + mark.len();
    Some(from..memmem::rfind(rest(message, from), mark).map_or(message.len(), |at| from + at))
}

/// Redacts a quote, apart from the name of its variable and a harmless value.
fn remove_value(cut: &mut Cut<'_, '_>, span: Range<usize>) -> Option<usize> {
    let quote = part(cut.line, span.clone());
    let (name, value) = split_assignment(quote).unwrap_or((b"", quote));
    if is_plain(value) || is_open_setting(name, value) {
        return None;
    }
    Some(cut.remove(span.end - value.len()..span.end, Kind::Value))
}

/// Splits `NAME=VALUE` or `export name=VALUE`. Other text before a `=` may be a secret in base64.
fn split_assignment(quote: &[u8]) -> Option<(&[u8], &[u8])> {
    let exported = quote.strip_prefix(b"export ");
    let text = exported.unwrap_or(quote);
    let sign = memchr::memchr(b'=', text).filter(|at| *at > 0)?;
    let (name, value) = (part(text, 0..sign), rest(text, sign + 1));
    let is_name = name.iter().all(|b| b.is_ascii_alphanumeric() || b"_.-".contains(b));
    let is_variable =
        !name.iter().any(u8::is_ascii_lowercase) && value.first().is_some_and(|b| *b != b'=');
    (is_name && (exported.is_some() || is_variable)).then_some((name, value))
}

/// Whether a value is `true`, `false`, a small quantity such as `2GB`, or a path in lower case.
fn is_plain(value: &[u8]) -> bool {
    let digits = value.iter().take_while(|b| b.is_ascii_digit()).count();
    let unit = rest(value, digits);
    let is_unit = unit.len() <= 2 && unit.iter().all(|b| b.is_ascii_alphabetic() || *b == b'%');
    let is_of_path = |b: &u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b"/_.-".contains(b);
    let is_path = value.starts_with(b"/") && value.iter().all(is_of_path);
    matches!(value, b"true" | b"false") || (1..=3).contains(&digits) && is_unit || is_path
}

/// Whether an assignment gives one word to a setting of etcd that holds no secret.
fn is_open_setting(name: &[u8], value: &[u8]) -> bool {
    let may_be_secret = name.starts_with(b"ETCD_DISCOVERY") || name == b"ETCD_AUTH_TOKEN";
    let is_one_word = !value.iter().any(|b| is_blank(*b) || b"@;".contains(b));
    name.starts_with(b"ETCD_") && is_setting(name) && !may_be_secret && is_one_word
}
