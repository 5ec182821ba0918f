//! Walks the fields of a JSON object without copying them. Unlike serde, it also reads an object
//! that was cut off.

pub(super) mod strings;

use std::borrow::Cow;

/// An unparsed JSON value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Value<'a>(&'a str);

impl<'a> Value<'a> {
    /// Returns a string's content with escapes resolved, and any other value verbatim.
    pub fn text(&self) -> Cow<'a, str> {
        if self.0.starts_with('"')
            && self.0.contains('\\')
            && let Ok(text) = serde_json::from_str::<String>(self.0)
        {
            return Cow::Owned(text);
        }
        Cow::Borrowed(self.bare())
    }

    /// Like [`Value::text`], but only for a string.
    pub(in crate::parse) fn string(self) -> Option<Cow<'a, str>> {
        let [b'"', content @ .., _] = self.0.as_bytes() else { return None };
        if !content.contains(&b'\\') {
            return self.0.get(1..=content.len()).map(Cow::Borrowed);
        }
        let mut text = String::with_capacity(content.len());
        self.write_text(|piece| text.push_str(piece));
        Some(text.into())
    }

    /// Passes on [`Value::text`] in pieces. Escaped quotes, which most requests have, need no copy.
    pub fn write_text(&self, mut each: impl FnMut(&str)) {
        let (text, mut from) = (self.bare(), 0);
        let mut search = if self.0.starts_with('"') { 0 } else { text.len() };
        while let Some(at) = text.get(search..).and_then(|it| memchr::memchr(b'\\', it.as_bytes()))
        {
            let at = search + at;
            each(text.get(from..at).unwrap_or_default());
            if !matches!(text.as_bytes().get(at + 1), Some(b'"' | b'\\')) {
                let rest = format!("\"{}\"", text.get(at..).unwrap_or_default());
                return each(&Value(&rest).text());
            }
            (from, search) = (at + 1, at + 2);
        }
        each(text.get(from..).unwrap_or_default());
    }

    /// Returns the value without its quotes. Escapes are not resolved.
    pub(in crate::parse) fn bare(&self) -> &'a str {
        self.0.strip_prefix('"').and_then(|inner| inner.strip_suffix('"')).unwrap_or(self.0)
    }
}

/// Calls `each` with the fields of any JSON object, and returns the text behind the last whole one.
pub(in crate::parse) fn visit_object<'a>(
    object: &'a str,
    mut each: impl FnMut(&'a str, Value<'a>),
) -> &'a str {
    let mut fields = Fields::new(object);
    loop {
        let rest = fields.rest;
        match fields.next() {
            Some((key, value)) => each(key, value),
            None => return rest,
        }
    }
}

/// Iterates over the top-level keys and values of a JSON object. Stops before a truncated value.
pub(super) struct Fields<'a> {
    pub(super) rest: &'a str,
}

impl<'a> Fields<'a> {
    pub(super) fn new(object: &'a str) -> Self {
        let object = object.trim_start();
        Self { rest: object.strip_prefix('{').unwrap_or(object) }
    }
}

impl<'a> Iterator for Fields<'a> {
    type Item = (&'a str, Value<'a>);

    fn next(&mut self) -> Option<Self::Item> {
        let text = std::mem::take(&mut self.rest);
        let mut rest = text.as_bytes();
        let offset = |rest: &[u8]| text.len() - rest.len();
        while let [b' ' | b',' | b'\t', behind @ ..] = rest {
            rest = behind;
        }
        let behind_key = behind_string(rest)?;
        let key = text.get(offset(rest) + 1..offset(behind_key) - 1)?;
        let [b':', rest @ ..] = behind_key.trim_ascii_start() else { return None };
        let rest = rest.trim_ascii_start();
        let start = offset(rest);
        let end = match behind_string(rest) {
            Some(behind) => offset(behind),
            None => start + value_end(text.get(start..)?)?,
        };
        self.rest = text.get(end..)?;
        Some((key, Value(text.get(start..end)?)))
    }
}

/// Returns the offset after the closing quote of the leading string.
fn string_end(text: &str) -> Option<usize> {
    Some(text.len() - behind_string(text.as_bytes())?.len())
}

/// Skips the leading string, eight bytes at a time. Most are too short to pay for calling `memchr`.
#[inline]
fn behind_string(bytes: &[u8]) -> Option<&[u8]> {
    const ONES: u64 = 0x0101_0101_0101_0101;
    const QUOTES: u64 = u64::from_le_bytes([b'"'; 8]);
    const BACKSLASHES: u64 = u64::from_le_bytes([b'\\'; 8]);
    // The lowest bit of the result lies in the first byte that is zero.
    let zeros = |word: u64| word.wrapping_sub(ONES) & !word & (ONES << 7);
    let [b'"', content @ ..] = bytes else { return None };
    let mut rest = content;
    loop {
        while let Some((word, behind)) = rest.split_first_chunk::<8>() {
            let word = u64::from_le_bytes(*word);
            let found = zeros(word ^ QUOTES) | zeros(word ^ BACKSLASHES);
            if found != 0 {
                rest = rest.get(found.trailing_zeros() as usize / 8..)?;
                break;
            }
            rest = behind;
        }
        rest = match rest {
            [b'"', behind @ ..] => return Some(behind),
            [b'\\', _, behind @ ..] | [_, behind @ ..] => behind,
            [] => return None,
        };
    }
}

/// Returns the offset after the leading value.
fn value_end(text: &str) -> Option<usize> {
    match text.as_bytes().first()? {
        b'"' => string_end(text),
        b'{' | b'[' => {
            let mut depth = 0_usize;
            let mut at = 0;
            while let Some(&byte) = text.as_bytes().get(at) {
                match byte {
                    b'"' => {
                        at += string_end(text.get(at..)?)?;
                        continue;
                    }
                    b'{' | b'[' => depth += 1,
                    b'}' | b']' => {
                        depth = depth.saturating_sub(1);
                        if depth == 0 {
                            return Some(at + 1);
                        }
                    }
                    _ => {}
                }
                at += 1;
            }
            None
        }
        _ => memchr::memchr2(b',', b'}', text.as_bytes()),
    }
}
