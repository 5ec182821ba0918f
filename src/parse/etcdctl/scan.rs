//! Finds the boundaries of JSON values in lines of text and quotes the objects in them.

use std::ops::Range;

use crate::bundle::{self, Citation, Line, Quote};

/// The maximum size of a multi-line JSON value, in bytes.
const MAX_BYTES: usize = 4 << 20;
/// The maximum number of lines in one JSON value.
const MAX_LINES: usize = 100_000;

/// Whether a JSON array or object starts here, and not a prompt like `[root@db01 ~]#`.
pub(super) fn starts(text: &str) -> bool {
    let next = |open: char| text.strip_prefix(open).map(|rest| rest.trim_start().chars().next());
    match (next('['), next('{')) {
        (Some(inside), _) => matches!(inside, None | Some('{' | ']')),
        (_, Some(inside)) => matches!(inside, None | Some('"' | '}')),
        _ => false,
    }
}

/// Whether a trimmed line can be part of a multi-line JSON value.
fn continues(text: &str) -> bool {
    text.starts_with(['"', '{', '}', '[', ']', ',', '-', 't', 'f', 'n'])
        && !text.starts_with(|c: char| c.is_ascii_alphabetic())
        || ["true", "false", "null"].iter().any(|w| text.trim_end_matches(',') == *w)
        || text.starts_with(|c: char| c.is_ascii_digit())
            && text.trim_end_matches(',').parse::<f64>().is_ok()
}

/// Counts brackets outside of strings.
#[derive(Debug, Default)]
pub(super) struct Scan {
    depth: usize,
    in_string: bool,
    escaped: bool,
}

impl Scan {
    /// Returns the byte offset in `text` just past the end of the open value, if it ends there.
    pub(super) fn end(&mut self, text: &str) -> Option<usize> {
        for (at, byte) in text.bytes().enumerate() {
            self.byte(byte);
            if self.depth == 0 && !self.in_string && matches!(byte, b'}' | b']') {
                return Some(at + 1);
            }
        }
        None
    }

    fn byte(&mut self, byte: u8) {
        if self.in_string {
            match byte {
                _ if self.escaped => self.escaped = false,
                b'\\' => self.escaped = true,
                b'"' => self.in_string = false,
                _ => {}
            }
            return;
        }
        match byte {
            b'"' => self.in_string = true,
            b'{' | b'[' => self.depth += 1,
            b'}' | b']' => self.depth = self.depth.saturating_sub(1),
            _ => {}
        }
    }
}

/// Returns the byte ranges of the objects directly inside the outermost array of a JSON text.
pub(in crate::parse) fn elements(text: &str) -> Vec<Range<usize>> {
    let mut scan = Scan::default();
    let (mut array, mut open, mut found) = (None, None, Vec::new());
    for (at, byte) in text.bytes().enumerate() {
        let quoted = scan.in_string;
        scan.byte(byte);
        match (byte, array) {
            _ if quoted => {}
            (b'[', None) => array = Some(scan.depth),
            (b'{', Some(depth)) if scan.depth == depth + 1 => open = Some(at),
            (b'}', Some(depth)) if scan.depth == depth => {
                found.extend(open.take().map(|start| start..at + 1))
            }
            (b']', Some(depth)) if scan.depth < depth => break,
            _ => {}
        }
    }
    found
}

/// The part of a multi-line JSON value that has been read so far.
#[derive(Debug)]
pub(in crate::parse) struct BufferedJson {
    /// The buffered lines, joined by newlines.
    pub(in crate::parse) text: String,
    lines: Vec<BufferedLine>,
    /// The first line, kept so that a part of it can be quoted if the value has no other line.
    first_line: bundle::OwnedLine,
    scan: Scan,
    first: Citation,
    last: Citation,
    /// Whether the value exceeded the limits. From then on it is only scanned for its end.
    too_long: bool,
}

#[derive(Debug)]
struct BufferedLine {
    start: usize,
    quote: Quote,
    has_string: bool,
}

impl BufferedJson {
    /// Starts a buffer with the rest of a line, which `scan` has already consumed.
    pub(super) fn begin(line: Line<'_>, text: &str, scan: Scan) -> Self {
        let place = line.cite();
        let begin = line.to_owned_line();
        let mut held = Self {
            text: String::new(),
            lines: Vec::new(),
            first_line: begin,
            scan,
            first: place.clone(),
            last: place,
            too_long: false,
        };
        held.push(line, text);
        held
    }

    /// Adds the next line. Returns `None` if the line cannot be part of the value, `Some(None)` if
    /// it was buffered, and `Some(Some(rest))` if the value ended, with the rest of the line.
    pub(super) fn line<'a>(&mut self, line: Line<'_>, text: &'a str) -> Option<Option<&'a str>> {
        if !self.scan.in_string && !continues(text) {
            return None;
        }
        let end = self.scan.end(text);
        let (part, rest) = text.split_at_checked(end.unwrap_or(text.len())).unwrap_or((text, ""));
        self.push(line, part);
        Some(end.map(|_| rest))
    }

    fn push(&mut self, line: Line<'_>, text: &str) {
        self.last = line.cite();
        self.too_long |= self.text.len() + text.len() > MAX_BYTES || self.lines.len() >= MAX_LINES;
        if self.too_long {
            (self.text, self.lines) = (String::new(), Vec::new());
            return;
        }
        self.lines.push(BufferedLine {
            start: self.text.len(),
            quote: line.quote(),
            has_string: text.contains('"'),
        });
        self.text.push_str(text);
        self.text.push('\n');
    }

    /// Repairs truncated JSON: cuts it after the last complete object or array and closes the open
    /// brackets.
    pub(super) fn close(&mut self) {
        let (mut scan, mut open, mut whole) = (Scan::default(), Vec::new(), None);
        for (at, byte) in self.text.bytes().enumerate() {
            let is_quoted = scan.in_string;
            scan.byte(byte);
            match byte {
                _ if is_quoted => {}
                b'{' => open.push('}'),
                b'[' => open.push(']'),
                b'}' | b']' => {
                    open.pop();
                    whole = Some((at + 1, open.len()));
                }
                _ => {}
            }
        }
        if let Some((end, depth)) = whole {
            open.truncate(depth);
            self.text.truncate(end);
            self.text.extend(open.into_iter().rev());
        }
    }

    /// Whether the value was too long to buffer.
    pub(super) fn is_too_long(&self) -> bool {
        self.too_long
    }

    /// Cites the value from its first to its last line.
    pub(super) fn place(&self) -> Citation {
        self.first.clone().through(&self.last)
    }

    /// Quotes an object, from its first line that contains a string through its last line.
    fn quote(&self, object: &Range<usize>) -> Option<Quote> {
        let first = self.lines.partition_point(|l| l.start <= object.start).saturating_sub(1);
        let end = self.lines.partition_point(|l| l.start < object.end);
        let lines = self.lines.get(first..end)?;
        let first_with_string = lines.iter().find(|l| l.has_string).or(lines.first())?;
        Some(first_with_string.quote.clone().through(lines.last()?.quote.citation()))
    }
}

/// The location of a JSON text.
pub(in crate::parse) enum Place<'a> {
    /// Within a single line.
    Line(Line<'a>),
    /// Across several lines.
    Lines(&'a BufferedJson),
}

impl Place<'_> {
    /// Quotes an object of the text.
    pub(super) fn quote(&self, object: &Range<usize>) -> Option<Quote> {
        match self {
            Self::Line(line) => Some(line.with_text(line.text().get(object.clone())?).quote()),
            Self::Lines(held) => held.quote(object),
        }
    }

    /// Cites the whole text.
    pub(in crate::parse) fn cite(&self) -> Citation {
        match self {
            Self::Line(line) => line.cite(),
            Self::Lines(held) => held.place(),
        }
    }

    /// Quotes `part`, which must be a slice of the text. If the text is a single line, `words` is
    /// used as the excerpt.
    pub(in crate::parse) fn quote_part(&self, part: &str, words: &str) -> Option<Quote> {
        match self {
            Self::Line(line) => {
                let line: Line<'_> = *line;
                Some(line.with_text(words).quote())
            }
            Self::Lines(held) if held.lines.len() == 1 => {
                Some(held.first_line.line().with_text(words).quote())
            }
            Self::Lines(held) => {
                let start = part.as_ptr().addr().checked_sub(held.text.as_ptr().addr())?;
                held.quote(&(start..start + part.len()))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_start_with_brackets_that_hold_json_and_prompts_do_not() {
        for yes in ["[", "{", "[]", "{}", "[{\"Endpoint\":1}]", "{\"header\":{}}", "[ {"] {
            assert!(starts(yes), "{yes}");
        }
        for no in [
            "[root@db01 ~]# etcdctl",
            "[+]serializable_read ok",
            "{name}",
            "",
            "[1,2]",
            "member [x]",
        ] {
            assert!(!starts(no), "{no}");
        }
    }

    #[test]
    fn brackets_and_quotes_in_strings_do_not_end_a_value() {
        assert_eq!(Scan::default().end(r#"{"a":"}\"]"}{"b":1}"#), Some(12));
        assert_eq!(Scan::default().end(r#"{"a":["#), None);
    }

    #[test]
    fn elements_are_the_objects_of_the_outermost_array() {
        let text = r#"{"header":{"a":1},"members":[{"b":{"c":[{}]}},{"d":"}"}]}"#;
        let found: Vec<&str> = elements(text).into_iter().map(|r| text.get(r).unwrap()).collect();
        assert_eq!(found, [r#"{"b":{"c":[{}]}}"#, r#"{"d":"}"}"#]);
    }

    #[test]
    fn prose_does_not_continue_a_value() {
        for yes in ["\"a\": 1,", "}", "],", "12,", "0.5,", "true", "-1"] {
            assert!(continues(yes), "{yes}");
        }
        for no in ["the log", "10.0.0.1:2379 is healthy", "3.5.16", "nothing", "etcd"] {
            assert!(!continues(no), "{no}");
        }
    }
}
