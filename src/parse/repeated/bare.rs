//! Checks text that has no logger header, such as capnslog output and Go crashes in a journal.

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::header::{Header, begins_with_address, begins_with_id};

pub(super) const MSG_KEY: &str = "\"msg\":\"";
pub(super) const ARGS_KEY: &str = "\"args\":[";

/// Finds zap's message key, which marks a truncated record.
pub(super) static MSG: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(MSG_KEY));
/// Finds the field in which etcd logs its flags.
static ARGS: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(ARGS_KEY));

/// Starts of etcd and Go messages that begin with punctuation but are not headers.
const PUNCTUATED_STARTS: [&str; 3] = ["[WARNING] ", "[signal ", "/health "];

/// Whether a text begins with a message rather than a header or date. A header's first word has no
/// lowercase letter or is followed by a digit, and compose puts `|` after its names. Programs other
/// than etcd may begin with an address.
pub(super) fn begins_as_words(text: &[u8], is_etcd: bool) -> bool {
    let blank = memchr::memchr(b' ', text).unwrap_or(text.len());
    let behind_word = || text.get(blank..)?.iter().find(|byte| **byte != b' ').copied();
    match text {
        [first, ..] if first.is_ascii_lowercase() => behind_word() != Some(b'|'),
        [first, ..] if first.is_ascii_uppercase() => {
            let has_small =
                text.get(..blank).is_some_and(|word| word.iter().any(u8::is_ascii_lowercase));
            has_small && behind_word().is_some_and(|next| next.is_ascii_alphabetic())
        }
        [first, ..] if first.is_ascii_digit() => {
            if is_etcd {
                begins_with_id(text)
            } else {
                begins_with_address(text)
            }
        }
        [b'[' | b'/', ..] => {
            PUNCTUATED_STARTS.iter().any(|word| text.starts_with(word.as_bytes()))
                && behind_word() != Some(b'|')
        }
        [b' ' | b'\t', ..] => is_source_location(text.trim_ascii_start()),
        _ => false,
    }
}

/// Whether a stack line is a source location: `raft/log.go:237 +0x1ff`, `sync/once.go:45`.
fn is_source_location(text: &[u8]) -> bool {
    let blank = memchr::memchr(b' ', text).unwrap_or(text.len());
    let number = text
        .get(..blank)
        .and_then(|place| place.rsplit(|byte| *byte == b':').next())
        .unwrap_or_default();
    let file = text.get(..blank - number.len()).unwrap_or_default();
    file.ends_with(b".go:")
        && !number.is_empty()
        && number.iter().all(u8::is_ascii_digit)
        && text.get(blank..).is_some_and(|rest| rest.is_empty() || rest.starts_with(b" +0x"))
}

/// Whether no other parser needs the line: it has no JSON after a date, starts no multi-line error,
/// and has no etcd flags.
pub(super) fn is_plain(line: &str, words: &str, header: &Header) -> bool {
    let is_whole = match (words.as_bytes().last(), words.chars().next_back()) {
        (Some(last), _) if last.is_ascii_graphic() => true,
        (_, last) => last.is_some_and(|last| !last.is_whitespace()),
    };
    // Most messages contain neither `{` nor `[`. In the header, only `{` matters.
    if !header.has_brace && memchr::memchr2(b'{', b'[', words.as_bytes()).is_none() {
        return is_whole;
    }
    is_whole && !may_belong_to_json(line) && ARGS.find(words.as_bytes()).is_none()
}

/// Whether a line has JSON after its date, as a log shipper writes it, or opens an object.
pub(super) fn may_belong_to_json(line: &str) -> bool {
    const MAX_DATE_LEN: usize = 41;
    let line = line.as_bytes();
    let is_shipped = memchr::memchr(b'{', line.get(..MAX_DATE_LEN).unwrap_or(line)).is_some();
    is_shipped || line.last() == Some(&b'{')
}
