//! Tracks the path to each value in kubectl's YAML, line by line, using indentation.

use super::{Segment, Visibility, log_tail::Value, pod};
use crate::{
    bundle::Line,
    text::{starts_with_any, strip_all},
};

/// The keys that begin an object, or an excerpt with its container statuses.
const FIRST_KEYS: &[&str] = &[
    "apiVersion: ",
    "kind: ",
    "items:",
    "containerStatuses:",
    "initContainerStatuses:",
    "lastState:",
];

#[derive(Debug)]
pub(super) struct Reader {
    /// The indentation of the object's first line.
    base: usize,
    /// The path to the current line. `places` has the nesting position of each element; a list item
    /// ranks between its list's key and its own keys.
    path: Vec<Segment>,
    places: Vec<usize>,
    /// The indentation, style and visibility of a value that continues on more deeply indented
    /// lines.
    open: Option<(usize, Style, Visibility)>,
}

/// How a value over several lines is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Style {
    /// A block scalar after `|` or `>`.
    Block,
    /// A quoted string that is not closed yet.
    Quoted(char),
    /// An unquoted string.
    Plain,
}

impl Reader {
    /// Returns a parser if an object begins on this line.
    pub(super) fn begin(text: &str) -> Option<Self> {
        let inner = text.trim_start();
        let base = text.len() - inner.len();
        let key = strip_all(inner, "- ");
        if !starts_with_any(key, FIRST_KEYS) {
            return None;
        }
        let mut reader = Self { base, path: Vec::new(), places: Vec::new(), open: None };
        // A partial copy lacks the enclosing keys.
        reader.path = if key.contains("ontainerStatuses:") {
            vec![Segment::Status]
        } else if key.starts_with("lastState:") {
            let item = (key == inner).then_some(Segment::Item);
            [Segment::Status, Segment::Statuses].into_iter().chain(item).collect()
        } else {
            Vec::new()
        };
        reader.places = vec![0; reader.path.len()];
        Some(reader)
    }

    /// Parses the next line. Returns `None` if it is not part of the object.
    pub(super) fn line(&mut self, line: Line<'_>, pod: &mut pod::Reader) -> Option<Visibility> {
        let text = line.text().trim_end();
        let inner = text.trim_start();
        let indent = text.len() - inner.len();
        if let Some(share) = self.continue_value(line, (indent, inner), pod) {
            return Some(share);
        }
        if inner.is_empty() || inner.starts_with('#') {
            return Some(Visibility::All);
        }
        if indent < self.base || inner == "---" {
            self.leave(0, pod);
            return None;
        }
        let (mut rest, mut column) = (inner, indent);
        while let Some(behind) = rest
            .strip_prefix("- ")
            .or_else(|| rest.strip_prefix('-').filter(|behind| behind.is_empty()))
        {
            self.leave(2 * column + 2, pod);
            self.enter(Segment::Item, 2 * column + 2);
            let item = behind.trim_start();
            column += rest.len() - item.len();
            rest = item;
        }
        let Some((key, value)) = key_of(rest) else {
            if column == indent {
                self.leave(0, pod);
                return None;
            }
            return Some(self.value("", rest, column.saturating_sub(1), line, pod));
        };
        self.leave(2 * column + 1, pod);
        if value.is_empty() {
            self.enter(Segment::from_key(key), 2 * column + 1);
            return Some(pod::visibility(&self.path, ""));
        }
        Some(self.value(key, value, column, line, pod))
    }

    fn value(
        &mut self,
        key: &str,
        value: &str,
        column: usize,
        line: Line<'_>,
        pod: &mut pod::Reader,
    ) -> Visibility {
        let share = pod.visibility(&self.path, key, value);
        let quote = value.chars().next().filter(|c| matches!(c, '"' | '\''));
        let is_block = value.starts_with(['|', '>']) && value.len() <= 3;
        let (style, value) = match quote {
            _ if is_block => (Some(Style::Block), Value::Line("")),
            Some(quote) => {
                let raw = value.get(1..).unwrap_or_default();
                let end = closing(raw, quote);
                let raw = end.and_then(|end| raw.get(..end)).unwrap_or(raw);
                (end.is_none().then_some(Style::Quoted(quote)), quoted(raw, quote))
            }
            None => (Some(Style::Plain), Value::Plain(value)),
        };
        self.open = style.map(|style| (column, style, share));
        pod.value(&self.path, key, value, line);
        share
    }

    /// Parses a line that continues the previous value. Returns `None` if it does not.
    fn continue_value(
        &mut self,
        line: Line<'_>,
        (indent, inner): (usize, &str),
        pod: &mut pod::Reader,
    ) -> Option<Visibility> {
        let (column, style, share) = self.open?;
        if indent <= column && !inner.is_empty() {
            self.open = None;
            return None;
        }
        match style {
            _ if inner.is_empty() => {}
            Style::Block => pod.continue_value(Value::Line(inner), line),
            Style::Plain => pod.continue_value(Value::Plain(inner), line),
            Style::Quoted(quote) => {
                let end = closing(inner, quote);
                pod.continue_value(
                    quoted(end.and_then(|end| inner.get(..end)).unwrap_or(inner), quote),
                    line,
                );
                if end.is_some() {
                    self.open = None;
                }
            }
        }
        Some(share)
    }

    fn enter(&mut self, step: Segment, place: usize) {
        if self.path.len() < super::MAX_DEPTH {
            self.path.push(step);
            self.places.push(place);
        }
    }

    /// Pops all path elements at this nesting position or deeper.
    fn leave(&mut self, place: usize, pod: &mut pod::Reader) {
        while self.places.last().is_some_and(|at| *at >= place) {
            pod.leave(&self.path);
            self.path.pop();
            self.places.pop();
        }
    }
}

fn quoted(text: &str, quote: char) -> Value<'_> {
    if quote == '"' { Value::Escaped(text) } else { Value::Plain(text) }
}

/// Splits `key: value` or `key:`. Unlike prose, Kubernetes keys contain no spaces.
fn key_of(text: &str) -> Option<(&str, &str)> {
    let (key, value) = match text.strip_prefix('"') {
        Some(rest) => rest.split_once("\":")?,
        None => text.split_once(": ").or_else(|| Some((text.strip_suffix(':')?, "")))?,
    };
    let is_key =
        !key.is_empty() && !key.contains(' ') && !key.starts_with(['{', '[', '\'', '|', '`', '$']);
    is_key.then_some((key, value.trim()))
}

/// Returns the offset of the quote that closes a string.
pub(super) fn closing(text: &str, quote: char) -> Option<usize> {
    let mut chars = text.char_indices();
    while let Some((at, c)) = chars.next() {
        match c {
            '\\' if quote == '"' => drop(chars.next()),
            c if c == quote => {
                // In a single-quoted string, a doubled quote is a literal quote.
                if quote == '\'' && text.get(at + 1..).is_some_and(|rest| rest.starts_with('\'')) {
                    chars.next();
                } else {
                    return Some(at);
                }
            }
            _ => {}
        }
    }
    None
}
