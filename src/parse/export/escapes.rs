//! Unescapes a JSON string or a CSV cell, and finds the escaped text that a part of it came from.

use std::ops::Range;

/// Unescaped text, and its original.
pub(super) struct Unescaped<'a> {
    pub(super) text: String,
    raw: &'a str,
    /// The offsets in `text` and in `raw` after each escape.
    shifts: Vec<(usize, usize)>,
}

impl<'a> Unescaped<'a> {
    /// Reads a JSON string from after its opening quote, up to its closing quote or the end of a
    /// truncated line. A doubled quote, as in CSV, does not close it.
    pub(super) fn from_json(raw: &'a str) -> Self {
        Self::read(raw, b'\\')
    }

    /// Reads the inside of a quoted CSV cell, in which a backslash has no meaning.
    pub(super) fn from_csv(raw: &'a str) -> Self {
        Self::read(raw, b'"')
    }

    /// Takes a text that has no escapes.
    pub(super) fn verbatim(raw: &'a str) -> Self {
        Self { text: raw.to_owned(), raw, shifts: Vec::new() }
    }

    fn read(raw: &'a str, escape: u8) -> Self {
        let (mut text, mut shifts, mut rest) = (String::with_capacity(raw.len()), Vec::new(), raw);
        loop {
            let at = memchr::memchr2(escape, b'"', rest.as_bytes()).unwrap_or(rest.len());
            let (plain, behind) = rest.split_at(at);
            text.push_str(plain);
            let Some((sign, behind)) = leading_escape(behind) else { break };
            text.push(sign);
            rest = behind;
            shifts.push((text.len(), raw.len() - rest.len()));
        }
        Self { text, raw, shifts }
    }

    /// Returns the original of a range of the text.
    pub(super) fn original(&self, range: Range<usize>) -> &'a str {
        let in_raw = |at: usize| {
            let passed = self.shifts.partition_point(|(in_text, _)| *in_text <= at);
            let shift = passed.checked_sub(1).and_then(|last| self.shifts.get(last));
            shift.map_or(at, |(in_text, in_raw)| in_raw + at - in_text)
        };
        self.raw.get(in_raw(range.start)..in_raw(range.end)).unwrap_or(self.raw)
    }
}

/// Returns the character that a leading escape stands for, and the rest.
fn leading_escape(text: &str) -> Option<(char, &str)> {
    if let Some(rest) = text.strip_prefix("\"\"") {
        return Some(('"', rest));
    }
    let mut chars = text.strip_prefix('\\')?.chars();
    let sign = match chars.next()? {
        'n' => '\n',
        't' => '\t',
        'r' => '\r',
        'b' | 'f' => ' ',
        'u' => {
            let (digits, rest) = chars.as_str().split_at_checked(4)?;
            // Half of a surrogate pair is no character. etcd's messages have none.
            let sign = u32::from_str_radix(digits, 16).ok().and_then(char::from_u32);
            return Some((sign.unwrap_or(char::REPLACEMENT_CHARACTER), rest));
        }
        other => other,
    };
    Some((sign, chars.as_str()))
}
