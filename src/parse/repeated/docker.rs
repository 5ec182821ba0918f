//! The fast path for Docker's json-file format, which holds each log line as a JSON string.

use super::{
    date::Dates,
    quotes::{copy_plain, plain},
    record,
};
use crate::catalog::messages::compare::strip_prefix;

pub(super) const BEGIN: &[u8] = b"{\"log\":\"";

/// Whether a line is in Docker's json-file format.
pub(super) fn is_docker_line(line: &[u8]) -> bool {
    line.starts_with(BEGIN)
}

/// The result of unwrapping a Docker line.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Unwrapped {
    /// The length of the inner line.
    pub length: usize,
    /// The byte range of Docker's date.
    pub date: (usize, usize),
}

/// Copies the unescaped inner line to the start of `inner`. Returns `None` if the line continues in
/// the next object, has rare escapes, or has another layout.
pub(super) fn unwrap(
    line: &str,
    inner: &mut Vec<u8>,
    dates: &mut Option<Dates>,
) -> Option<Unwrapped> {
    let line = line.as_bytes();
    // The inner line is never longer than the outer one.
    if inner.len() < line.len() {
        inner.resize(line.len(), 0);
    }
    let (mut rest, mut to) = (line.strip_prefix(BEGIN)?, inner.as_mut_slice());
    let room = to.len();
    loop {
        let plain = copy_plain(rest, to)?;
        let (sign, behind) = match rest.get(plain..)? {
            [b'\\', b'"', behind @ ..] => (b'"', behind),
            [b'\\', b'n', b'"', behind @ ..] => {
                rest = behind;
                to = to.get_mut(plain..)?;
                break;
            }
            [b'\\', sign @ (b'\\' | b'/'), behind @ ..] => (*sign, behind),
            [b'\\', b't', behind @ ..] => (b'\t', behind),
            // Go escapes `<`, `>` and `&` this way.
            [b'\\', b'u', behind @ ..] => {
                let (hex, behind) = behind.split_at_checked(4)?;
                let hex = std::str::from_utf8(hex).ok().filter(|hex| !hex.starts_with('+'))?;
                (
                    u8::from_str_radix(hex, 16).ok().filter(|sign| (b' '..0x7f).contains(sign))?,
                    behind,
                )
            }
            // A partial line, or several lines.
            _ => return None,
        };
        let (place, behind_place) = to.get_mut(plain..)?.split_first_mut()?;
        *place = sign;
        (rest, to) = (behind, behind_place);
    }
    let length = room - to.len();
    let rest = STREAMS.iter().find_map(|begin| strip_prefix(rest, begin))?;
    let from = line.len() - rest.len();
    let end = memchr::memchr(b'"', rest).filter(|end| rest.get(*end..) == Some(b"\"}"))?;
    // Require a zone: without one, the inner line's date may be more complete.
    let date = rest.get(..end)?;
    if !date.ends_with(b"Z") && !date.contains(&b'+') {
        return None;
    }
    if dates.as_mut().and_then(|dates| dates.match_len(rest)) != Some(end) {
        *dates = Some(Dates::from_date(std::str::from_utf8(date).ok()?)?);
    }
    Some(Unwrapped { length, date: (from, from + end) })
}

/// Escapes a text as Docker does. Returns `None` if it has control characters.
pub(super) fn escaped(text: &[u8]) -> Option<Vec<u8>> {
    let mut escaped = Vec::with_capacity(text.len() * 2);
    for byte in text {
        match byte {
            b'"' | b'\\' => escaped.extend([b'\\', *byte]),
            b'<' => escaped.extend(b"\\u003c"),
            b'>' => escaped.extend(b"\\u003e"),
            b'&' => escaped.extend(b"\\u0026"),
            ..b' ' => return None,
            _ => escaped.push(*byte),
        }
    }
    Some(escaped)
}

/// Returns the offset of the escaped closing quote of an open JSON string nested in Docker's
/// string. Returns `None` for rare escapes, and for any escape if `is_plain`.
#[inline]
pub(super) fn string_end(text: &[u8], is_plain: bool) -> Option<usize> {
    let mut at = 0;
    loop {
        at += plain(text.get(at..)?)?;
        at += match text.get(at..)? {
            [b'\\', b'"', ..] => return Some(at),
            _ if is_plain => return None,
            // Escapes of the nested string itself.
            [b'\\', b'\\', b'\\', b'"' | b'\\', ..] => 4,
            [b'\\', b'\\', b'\\', ..] => return None,
            [b'\\', b'\\', sign, ..] if *sign >= b' ' && *sign != b'"' => 3,
            [b'\\', b'u', b'0', b'0', b'3', b'c' | b'e', ..]
            | [b'\\', b'u', b'0', b'0', b'2', b'6', ..] => 6,
            _ => return None,
        };
    }
}

/// Like [`string_end`], for a value that is not a string.
pub(super) fn value_end(text: &[u8]) -> Option<usize> {
    if text.first() != Some(&b'[') {
        return record::value_end(text)
            .filter(|_| text.first() != Some(&b'"'))
            .map(|(length, _)| length);
    }
    let mut at = 1;
    loop {
        at += match text.get(at..)? {
            [b'\\', b'"', string @ ..] => 2 + string_end(string, false)? + 2,
            [b']', ..] => return Some(at + 1),
            [b'[' | b'{' | b'\\' | b'"' | ..b' ', ..] => return None,
            _ => 1,
        };
    }
}

/// Like [`super::quotes::text_before`], for a text and `words` inside Docker's string.
pub(super) fn text_before(text: &[u8], words: &[u8], below: u8) -> Option<usize> {
    const MSG_KEY: &[u8] = b"\\\"msg\\\":\\\"";
    let begin = words.first()?;
    let mut at = 0;
    loop {
        let rest = text.get(at..)?;
        if rest.first() == Some(begin) && strip_prefix(rest, words).is_some() {
            return Some(at);
        }
        at += match rest {
            [b'\\', b'"' | b'\\', ..] if !rest.starts_with(MSG_KEY) => 2,
            [b'\\', b'u', b'0', b'0', b'3', b'c' | b'e', ..]
            | [b'\\', b'u', b'0', b'0', b'2', b'6', ..] => 6,
            [b'\\' | b'"' | b'{' | b'[', ..] => return None,
            [sign, ..] if *sign >= below => 1,
            _ => return None,
        };
    }
}

/// Matches the end of a Docker line after the inner line. Returns its length and the byte range of
/// Docker's date.
pub(super) fn end(text: &[u8], dates: &mut Dates) -> Option<(usize, (usize, usize))> {
    let rest = strip_prefix(text, b"\\n\"")?;
    let rest = STREAMS.iter().find_map(|begin| strip_prefix(rest, begin))?;
    let from = text.len() - rest.len();
    let date = dates.match_len(rest)?;
    strip_prefix(rest.get(date..)?, b"\"}")?;
    Some((from + date + 2, (from, from + date)))
}

/// The text that precedes Docker's date, for each stream.
const STREAMS: [&[u8]; 2] =
    [b",\"stream\":\"stderr\",\"time\":\"", b",\"stream\":\"stdout\",\"time\":\""];

/// Maps an offset in the inner line to the outer line. `shift` caches the number of bytes that
/// escapes added last time.
pub(super) fn outer_offset(line: &str, inner: usize, shift: &mut usize) -> Option<usize> {
    let bytes = line.as_bytes();
    if is_shifted_by(bytes, inner, *shift) {
        return Some(BEGIN.len() + inner + *shift);
    }
    let mut at = BEGIN.len();
    for _ in 0..inner {
        at += match bytes.get(at..)? {
            [b'\\', b'u', ..] => 6,
            [b'\\', ..] => 2,
            _ => 1,
        };
    }
    *shift = at - BEGIN.len() - inner;
    Some(at)
}

/// Whether exactly `shift` escapes precede the offset, each adding one backslash.
fn is_shifted_by(line: &[u8], inner: usize, shift: usize) -> bool {
    let Some(before) = line.get(BEGIN.len()..BEGIN.len() + inner + shift) else { return false };
    let escapes = before.iter().filter(|byte| **byte == b'\\').count();
    let pairs = before.iter().zip(before.get(1..).unwrap_or_default());
    let others = pairs
        .filter(|(byte, next)| (**byte == b'\\') & ((**next == b'\\') | (**next == b'u')))
        .count();
    escapes == shift && others == 0 && before.last() != Some(&b'\\')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_line_is_taken_out_and_others_are_left() {
        let whole = r#"{"log":"a \"b\" \u003e c\n","stream":"stderr","time":"2026-11-22T15:46:32.123456789Z"}"#;
        let (mut inner, mut dates) = (Vec::new(), None);
        let Unwrapped { length, date: (from, to) } = unwrap(whole, &mut inner, &mut dates).unwrap();
        assert_eq!(
            (&inner[..length], &whole[from..to]),
            (&b"a \"b\" > c"[..], "2026-11-22T15:46:32.123456789Z")
        );
        for line in [
            r#"{"log":"a piece","stream":"stderr","time":"2026-11-22T15:46:32.1Z"}"#,
            r#"{"log":"a\nb\n","stream":"stderr","time":"2026-11-22T15:46:32.1Z"}"#,
            r#"{"log":"a\u00e9\n","stream":"stderr","time":"2026-11-22T15:46:32.1Z"}"#,
            r#"{"log":"a\n","stream":"stderr","time":"yesterday"}"#,
            "{\"log\":\"a\\n\",\"stream\":\"stderr\",\"time\":\"2026-11-22T15:46:32\t1Z\"}",
            r#"{"log":"a\n","stream":"stderr","time":"2026-11-22T15:46:32.2\45Z"}"#,
            r#"{"log":"a\n","stream":"stderr","attrs":{},"time":"2026-11-22T15:46:32.1Z"}"#,
            r#"{"log":"a\n","stream":"stderr","time":"2026-11-22T15:46:32.1Z"} "#,
            "{\"log\":\"a\tb\\n\",\"stream\":\"stderr\",\"time\":\"2026-11-22T15:46:32.1Z\"}",
            r#"{"log":"a\n\n","stream":"stderr","time":"2026-11-22T15:46:32.1Z"}"#,
            r#"{"log":"a"#,
        ] {
            assert_eq!(unwrap(line, &mut inner, &mut dates), None, "{line}");
        }
    }
    #[test]
    fn inner_offsets_map_to_outer_offsets_with_any_cached_shift() {
        for inner in [
            "{\"level\":\"warn\",\"ts\":\"2026\"}",
            "a > b \\ \"c\"",
            "\\\\\\\\n",
            "plain",
            "\"\"\"\"\"\"u\"u",
            "<<<<\t\"<",
        ] {
            let escaped = serde_json::to_string(inner).unwrap().replace('<', "\\u003c");
            let line = format!("{{\"log\":{escaped},\"stream\":\"stderr\"}}");
            for at in 0..inner.len() {
                let before = serde_json::to_string(&inner[..at]).unwrap().replace('<', "\\u003c");
                let expected_offset = BEGIN.len() + before.len() - 2;
                for last in 0..12 {
                    let mut shift = last;
                    assert_eq!(
                        outer_offset(&line, at, &mut shift),
                        Some(expected_offset),
                        "{line} {at} {last}"
                    );
                }
            }
        }
    }

    #[test]
    fn the_end_of_a_nested_value_is_found() {
        let values = [
            r#""a \"b\" > c \\ d""#,
            r#""plain""#,
            r#"["a","b \"c\" [d]"]"#,
            "[]",
            "1234",
            "true",
            r#""""#,
            r#""ends with \\""#,
        ];
        for value in values {
            let rest = r#","next":1}"#;
            let (twice, behind) =
                (escaped(value.as_bytes()).unwrap(), escaped(rest.as_bytes()).unwrap());
            let text = [twice.as_slice(), &behind, b"\\n\",\"stream\""].concat();
            assert_eq!(
                serde_json::to_string(value).unwrap().replace('>', "\\u003e").as_bytes()
                    [1..=twice.len()],
                twice
            );
            if value.starts_with('"') {
                assert_eq!(string_end(&text[2..], false), Some(twice.len() - 4), "{value}");
                assert_eq!(
                    string_end(&text[2..], true).is_some(),
                    !value.contains(['\\', '>']),
                    "{value}"
                );
            } else {
                assert_eq!(value_end(&text), Some(twice.len()), "{value}");
            }
        }
        // The outer string ends first, or contains an unsupported character.
        for text in [&b"no end\","[..], b"no \\n end\\\"", b"no \t end\\\"", b"\\u00e9\\\""] {
            assert_eq!(string_end(text, false), None, "{text:?}");
        }
    }
}
