//! Splits a line into words. Programs escape the letters of a Chinese name in many ways, so words
//! are found and compared by the characters that they stand for.

use std::{borrow::Cow, ops::Range};

use super::vocabulary::is_ordinary;

/// The first character of the scripts that are written without blanks (Unicode's CJK radicals).
const FIRST_IDEOGRAPH: char = '\u{2e80}';

/// The backslashes of an escape that was quoted in JSON three times.
const MAX_BACKSLASHES: usize = 8;

/// The shortest name that is told from a number behind it. Disks and cards have shorter ones.
const MIN_STEM_LEN: usize = 4;

/// The digits of a Chinese mobile number, and the fewest of a QQ mailbox.
const MOBILE_DIGITS: usize = 11;
const MIN_MAILBOX_DIGITS: usize = 5;

const ETCD: &str = "etcd";

/// The letters that can form a word together.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Script {
    Alphabet,
    Ideographs,
    /// Bytes that are not UTF-8, such as GBK.
    Undecoded,
}

/// Calls `take` with the span and the text of each run of letters and digits.
pub(super) fn each_run(line: &[u8], mut take: impl FnMut(Range<usize>, &str)) {
    let mut at = 0;
    while at < line.len() {
        let start = at;
        let (first, length) = character(line, at);
        at += length;
        let Some(script) = script_of(first) else { continue };
        while at < line.len() {
            let (next, length) = character(line, at);
            if script_of(next) != Some(script) {
                break;
            }
            at += length;
        }
        take(start..at, &decoded(line.get(start..at).unwrap_or_default()));
    }
}

/// Calls `take` with each word that may need a pseudonym. A number at the end and `etcd` are no
/// part of a word: `anna2` belongs to Anna, and the analysis knows etcd's units by that name.
pub(super) fn each_word(line: &[u8], mut take: impl FnMut(Range<usize>, &str)) {
    each_run(line, |span, run| {
        if is_number(run) {
            let is_mailbox = run.len() >= MIN_MAILBOX_DIGITS && line.get(span.end) == Some(&b'@');
            if is_mailbox || is_mobile_number(run.as_bytes()) {
                take(span, run);
            }
            return;
        }
        let stem = run.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_stem = stem.len() >= MIN_STEM_LEN && stem.bytes().all(|b| b.is_ascii_alphabetic());
        let word = if is_stem { stem } else { run };
        let is_etcd = |part: &[u8]| part.eq_ignore_ascii_case(ETCD.as_bytes());
        let etcd = word.as_bytes().windows(ETCD.len()).position(is_etcd);
        let has_parts = run.len() == span.len() && (etcd.is_some() || word != run);
        if !has_parts || is_ordinary(run) {
            return take(span, run);
        }
        let (before, after) = etcd.map_or((word.len(), word.len()), |at| (at, at + ETCD.len()));
        for part in [0..before, after..word.len()].into_iter().filter(|part| !part.is_empty()) {
            let place = span.start + part.start..span.start + part.end;
            take(place, word.get(part).unwrap_or_default());
        }
    });
}

pub(super) fn is_number(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_mobile_number(digits: &[u8]) -> bool {
    digits.len() == MOBILE_DIGITS && matches!(digits, [b'1', b'3'..=b'9', ..])
}

fn script_of(character: Option<char>) -> Option<Script> {
    match character {
        None => Some(Script::Undecoded),
        // The micro sign belongs to durations.
        Some(c) if !c.is_alphanumeric() || c == '\u{b5}' => None,
        Some(c) if c < FIRST_IDEOGRAPH => Some(Script::Alphabet),
        Some(_) => Some(Script::Ideographs),
    }
}

/// Returns a word without its escapes. Bytes that are not UTF-8 are read as Latin-1.
fn decoded(word: &[u8]) -> Cow<'_, str> {
    if let Some(text) = std::str::from_utf8(word).ok().filter(|it| !it.contains(['\\', '%'])) {
        return Cow::Borrowed(text);
    }
    let (mut text, mut at) = (String::new(), 0);
    while let Some((byte, _)) = byte_at(word, at) {
        let (found, length) = character(word, at);
        text.push(found.unwrap_or(char::from(byte)));
        at += length;
    }
    Cow::Owned(text)
}

/// Returns the character at `at`, unless it is not UTF-8, and the length of its spelling. An
/// escaped ASCII character separates words, so it counts as a blank.
fn character(line: &[u8], at: usize) -> (Option<char>, usize) {
    match line.get(at) {
        Some(b'\\' | b'%' | 0x80..) => unusual_character(line, at),
        plain => (plain.copied().map(char::from), 1),
    }
}

fn unusual_character(line: &[u8], at: usize) -> (Option<char>, usize) {
    if let Some((slashes, [b'u' | b'U', digits @ ..])) = behind_backslashes(line, at)
        && let Some(code) = number(digits, 4, 16)
    {
        return (Some(char::from_u32(code).filter(|c| !c.is_ascii()).unwrap_or(' ')), slashes + 5);
    }
    let (first, first_length) = byte_at(line, at).unwrap_or((b' ', 1));
    if first.is_ascii() {
        return (Some(' '), first_length);
    }
    let (mut bytes, mut length) = ([first, 0, 0, 0], first_length);
    for slot in bytes.iter_mut().take(first.leading_ones() as usize).skip(1) {
        let (byte, more) = byte_at(line, at + length).unwrap_or_default();
        (*slot, length) = (byte, length + more);
    }
    match std::str::from_utf8(&bytes) {
        Ok(text) => (text.chars().next(), length),
        // `%dead` is no escape.
        Err(_) if line.get(at) == Some(&b'%') => (Some(' '), 1),
        Err(_) => (None, first_length),
    }
}

/// Returns the byte at `at` and the length of its spelling: `\xe5` of systemd and Go, `\E5` of
/// OpenSSL, `\345` of ls and protobuf, `%E5` of URLs, or the byte itself.
fn byte_at(line: &[u8], at: usize) -> Option<(u8, usize)> {
    let (first, rest) = line.get(at..)?.split_first()?;
    let (code, length) = match behind_backslashes(line, at) {
        Some((slashes, [b'x', digits @ ..])) => (number(digits, 2, 16), slashes + 3),
        Some((slashes, digits @ [b'0'..=b'3', ..])) => (number(digits, 3, 8), slashes + 3),
        Some((slashes, digits @ [b'8' | b'9' | b'A'..=b'F', b'0'..=b'F', ..])) => {
            (number(digits, 2, 16), slashes + 2)
        }
        Some((slashes, [b'n' | b'r' | b't', ..])) => (Some(u32::from(b' ')), slashes + 1),
        Some((slashes, _)) => (Some(u32::from(b'\\')), slashes),
        None if *first == b'%' => (number(rest, 2, 16), 3),
        None => (None, 1),
    };
    Some(code.and_then(|code| u8::try_from(code).ok()).map_or((*first, 1), |byte| (byte, length)))
}

fn behind_backslashes(line: &[u8], at: usize) -> Option<(usize, &[u8])> {
    let rest = line.get(at..)?;
    let slashes = rest.iter().take(MAX_BACKSLASHES).take_while(|byte| **byte == b'\\').count();
    (slashes > 0).then_some((slashes, rest.get(slashes..)?))
}

fn number(text: &[u8], digits: usize, radix: u32) -> Option<u32> {
    let add = |sum: u32, digit: &u8| Some(sum * radix + char::from(*digit).to_digit(radix)?);
    text.get(..digits)?.iter().try_fold(0, add)
}
