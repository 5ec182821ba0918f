//! Finds the end of a JSON string, eight bytes at a time. Most strings in a log are short, and
//! those that contain JSON have many escapes.

use crate::catalog::messages::compare::strip_prefix;

/// Masks for testing eight bytes at once. Only the lowest marked byte is reliable: the borrow can
/// mark higher ones.
const ONES: u64 = 0x0101_0101_0101_0101;
const HIGHS: u64 = 0x8080_8080_8080_8080;

fn bytes_less_than(word: u64, than: u8) -> u64 {
    word.wrapping_sub(ONES * u64::from(than)) & !word & HIGHS
}

fn bytes_equal_to(word: u64, byte: u8) -> u64 {
    bytes_less_than(word ^ (ONES * u64::from(byte)), 1)
}

/// Returns the index of the first marked byte.
fn first(marked: u64) -> Option<usize> {
    if marked == 0 { None } else { usize::try_from(marked.trailing_zeros() / 8).ok() }
}

/// Returns the offset of the first quote or backslash.
#[inline]
pub(super) fn quote_or_escape(text: &[u8]) -> Option<usize> {
    /// Beyond this length, `memchr` is faster despite its startup cost.
    const SHORT: usize = 32;
    let mut at = 0;
    for chunk in text.as_chunks::<8>().0.iter().take(SHORT / 8) {
        let word = u64::from_le_bytes(*chunk);
        if let Some(found) = first(bytes_equal_to(word, b'"') | bytes_equal_to(word, b'\\')) {
            return Some(at + found);
        }
        at += chunk.len();
    }
    Some(at + memchr::memchr2(b'"', b'\\', text.get(at..)?)?)
}

/// zap's message key. A text line that contains it may be a truncated record, and is parsed in
/// full.
const MSG_KEY: &[u8] = b"\"msg\":\"";

/// Returns the offset of the first occurrence of `words`. Returns `None` if `{`, `[`, a byte less
/// than `below`, or zap's message key comes first.
#[inline]
pub(super) fn text_before(text: &[u8], words: &[u8], below: u8) -> Option<usize> {
    let first_of_words = *words.first()?;
    let mut at = 0;
    loop {
        let rest = text.get(at..)?;
        let word = u64::from_le_bytes(*rest.first_chunk()?);
        // `words` usually begins with a quote, which is searched for anyway. `{` and `[` differ in
        // one bit.
        let begins = if first_of_words == b'"' { 0 } else { bytes_equal_to(word, first_of_words) };
        let stops = begins
            | bytes_equal_to(word, b'"')
            | bytes_equal_to(word | (ONES * 0x20), b'{')
            | bytes_less_than(word, below);
        let Some(plain) = first(stops) else {
            at += size_of::<u64>();
            continue;
        };
        let rest = rest.get(plain..)?;
        if strip_prefix(rest, words).is_some() {
            return Some(at + plain);
        }
        let sign = *rest.first()?;
        if matches!(sign, b'{' | b'[') || sign < below || rest.starts_with(MSG_KEY) {
            return None;
        }
        at += plain + 1;
    }
}

/// Returns the number of bytes before the next quote, backslash or control character.
#[inline]
pub(super) fn plain(text: &[u8]) -> Option<usize> {
    let mut at = 0;
    for chunk in text.as_chunks::<8>().0 {
        if let Some(plain) = first(special_bytes(u64::from_le_bytes(*chunk))) {
            return Some(at + plain);
        }
        at += chunk.len();
    }
    Some(at + text.get(at..)?.iter().position(|sign| matches!(sign, b'"' | b'\\' | ..b' '))?)
}

/// Marks quotation marks, backslashes and control characters.
#[inline]
fn special_bytes(word: u64) -> u64 {
    // Flipping this bit moves the quote directly after the control characters, and the space after
    // the quote.
    const TURNED: u64 = ONES * 2;
    bytes_less_than(word ^ TURNED, b'!') | bytes_equal_to(word, b'\\')
}

/// Copies the bytes before the next quote or backslash to the start of `to` and returns their
/// number. Returns `None` if there is neither, if a control character (invalid in JSON strings)
/// comes first, or if `to` is too short.
///
/// Later bytes of `to` may be overwritten.
#[inline]
pub(super) fn copy_plain(text: &[u8], to: &mut [u8]) -> Option<usize> {
    let mut at = 0;
    for (chunk, to) in text.as_chunks::<8>().0.iter().zip(to.as_chunks_mut::<8>().0) {
        let word = u64::from_le_bytes(*chunk);
        *to = *chunk;
        if let Some(plain) = first(special_bytes(word)) {
            at += plain;
            return text.get(at).is_some_and(|sign| *sign >= b' ').then_some(at);
        }
        at += chunk.len();
    }
    let length = text.get(at..)?.iter().position(|sign| matches!(sign, b'"' | b'\\' | ..b' '))?;
    to.get_mut(at..at + length)?.copy_from_slice(text.get(at..at + length)?);
    at += length;
    text.get(at).is_some_and(|sign| *sign >= b' ').then_some(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_bytes_are_found_at_any_offset_among_any_bytes() {
        for around in [b'a', b'#', b'!', b'[', b']', 0x7f, 0x80, 0xff] {
            for length in 0..80 {
                for sign in [b'"', b'\\', b'\t', 0, 0x1f] {
                    for at in 0..length {
                        let mut text = vec![around; length];
                        text[at] = sign;
                        let mut copied = vec![0; length];
                        let is_end = matches!(sign, b'"' | b'\\');
                        assert_eq!(
                            copy_plain(&text, &mut copied),
                            is_end.then_some(at),
                            "{around} {length} {sign} {at}"
                        );
                        assert!(!is_end || copied[..at] == text[..at]);
                        assert_eq!(
                            quote_or_escape(&text),
                            is_end.then_some(at),
                            "{around} {length} {sign} {at}"
                        );
                    }
                }
                assert_eq!(quote_or_escape(&vec![around; length]), None);
                assert_eq!(copy_plain(&vec![around; length], &mut vec![0; length]), None);
            }
        }
    }

    #[test]
    fn text_before_stops_at_the_words_and_rejects_special_bytes() {
        let words = b"\" with result \"";
        for (text, length, word_length) in [
            (r#"key:"/a b" " with result "x" and more"#, Some(11), None),
            (r#"key" with result "x" with result ""#, Some(3), Some(3)),
            (r#"" with result "and more than that"#, Some(0), Some(0)),
            (r#"key [1] and " with result "more"#, None, None),
            (r#"key {"a":1}" with result "more"#, None, None),
            ("key\t and\" with result \"more", None, None),
            (r#"x"msg":"torn" with result "more"#, None, None),
            ("no such words in it at all", None, None),
        ] {
            assert_eq!(text_before(text.as_bytes(), words, b' '), length, "{text}");
            assert_eq!(text_before(text.as_bytes(), words, b' ' + 1), word_length, "{text}");
        }
    }
}
