//! Finds known words and phrases in a sentence and maps each to its idea.

use std::{borrow::Cow, iter::from_fn};

/// A matched phrase: its idea and its byte range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PhraseMatch {
    pub(crate) idea: u16,
    pub(crate) from: usize,
    pub(crate) to: usize,
}

/// Phrases indexed by their first bytes. An ASCII phrase matches whole words: `*` matches any
/// ending, `#` a number, and a space also matches a hyphen. Other phrases match anywhere.
#[derive(Clone, Debug)]
pub(crate) struct Phrases {
    /// A bit for the key of each phrase, so that few slots are searched in vain.
    pub(crate) keys: Cow<'static, [u8]>,
    /// The offset of each slot in `entries`, and the end of the last.
    pub(crate) starts: Cow<'static, [u32]>,
    /// The phrases by slot. Each has two bytes for its idea, two for its length, and its text.
    pub(crate) entries: Cow<'static, [u8]>,
}

/// A phrase is indexed by the bytes before its first wildcard, but at most this many.
const MAX_KEY_LEN: usize = 8;

/// Far more keys of each length than there are phrases.
const KEYS_PER_LEN: usize = 1 << 15;

pub(super) const KEYS: usize = MAX_KEY_LEN * KEYS_PER_LEN;

/// This gives about as many slots as there are phrases.
pub(super) const KEYS_PER_SLOT: usize = 32;

/// Yields a hash below [`KEYS`] for each beginning of a text, with spaces for hyphens. Each length
/// has its own range, so that no phrase is found twice.
#[inline]
pub(super) fn keys_of(text: &[u8]) -> impl Iterator<Item = usize> {
    let mut hash = 0_u32;
    (0..MAX_KEY_LEN).zip(text).map(move |(at, byte)| {
        let byte = if *byte == b'-' { b' ' } else { *byte };
        hash = (hash ^ u32::from(byte)).wrapping_mul(0x9e37_79b9);
        at * KEYS_PER_LEN + (hash >> (u32::BITS - KEYS_PER_LEN.ilog2())) as usize
    })
}

/// Returns the slot of the phrases that start with a number, by the letter or symbol after it.
pub(super) fn slot_of_number(unit: Option<u8>) -> usize {
    KEYS / KEYS_PER_SLOT + unit.map_or(0, |unit| usize::from(unit) + 1)
}

/// Whether a phrase can ever match normalized text. `*` consumes all following letters, so no
/// letter can follow it. In a non-ASCII phrase, `*` is only valid at the end and `#` is not a
/// wildcard.
#[cfg(test)]
pub(crate) fn can_match(phrase: &str) -> bool {
    let is_plain =
        !phrase.is_empty() && crate::catalog::signs::normalize::normalize_line(phrase) == phrase;
    let is_open = |words: &str| words.contains(['*', '#']);
    let swallows =
        |pair: &[u8]| matches!(pair, [b'*', next] if next.is_ascii_lowercase() || *next == b'*');
    is_plain
        && if phrase.is_ascii() {
            !phrase.as_bytes().windows(2).any(swallows)
        } else {
            !is_open(phrase.trim_end_matches('*'))
        }
}

impl Phrases {
    /// Yields the phrases of a slot with their ideas.
    fn in_slot(&self, slot: usize) -> impl Iterator<Item = (&[u8], u16)> {
        let start = |slot: usize| self.starts.get(slot).map_or(0, |at| *at as usize);
        let mut rest = self.entries.get(start(slot)..start(slot + 1)).unwrap_or_default();
        from_fn(move || {
            let (idea, behind) = rest.split_first_chunk::<2>()?;
            let (length, behind) = behind.split_first_chunk::<2>()?;
            let (phrase, behind) = behind.split_at_checked(u16::from_le_bytes(*length).into())?;
            rest = behind;
            Some((phrase, u16::from_le_bytes(*idea)))
        })
    }

    /// Returns all matches in a normalized sentence, in order of position.
    pub(crate) fn find(&self, sentence: &str) -> Vec<PhraseMatch> {
        let (bytes, is_latin) = (sentence.as_bytes(), sentence.is_ascii());
        let mut found = Vec::new();
        let mut before = b' ';
        for (from, first) in bytes.iter().enumerate() {
            let begins = !is_word_byte(std::mem::replace(&mut before, *first));
            if is_latin && !begins || !sentence.is_char_boundary(from) {
                continue;
            }
            let rest = bytes.get(from..).unwrap_or_default();
            let mut search = |slot: usize| {
                // Most phrases that only share the slot differ in their first byte.
                let may_match =
                    |phrase: &[u8]| phrase.first().is_some_and(|own| own == first || *own == b'#');
                for (phrase, idea) in self.in_slot(slot).filter(|(phrase, _)| may_match(phrase)) {
                    let length = if is_latin || phrase.is_ascii() {
                        match_len(phrase, rest).filter(|_| begins)
                    } else {
                        rest.starts_with(phrase).then_some(phrase.len())
                    };
                    if let Some(length) = length {
                        found.push(PhraseMatch { idea, from, to: from + length });
                    }
                }
            };
            for key in keys_of(rest) {
                if self.keys.get(key / 8).is_some_and(|bits| bits >> (key % 8) & 1 == 1) {
                    search(key / KEYS_PER_SLOT);
                }
            }
            if first.is_ascii_digit() {
                search(slot_of_number(None));
                if let Some(unit) = byte_after_number(rest) {
                    search(slot_of_number(Some(unit)));
                }
            }
        }
        found
    }
}

/// Returns the first byte after a leading number and any spaces or hyphens.
pub(super) fn byte_after_number(text: &[u8]) -> Option<u8> {
    text.iter().copied().find(|byte| !byte.is_ascii_digit() && !b" -".contains(byte))
}

fn is_word_byte(byte: u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit()
}

/// Returns the length of the match of `phrase` at the start of `text`.
fn match_len(phrase: &[u8], text: &[u8]) -> Option<usize> {
    let run = |at: usize, is_it: fn(&u8) -> bool| {
        text.get(at..).unwrap_or_default().iter().take_while(|byte| is_it(byte)).count()
    };
    let mut at = 0;
    for (place, sign) in phrase.iter().enumerate() {
        at += match sign {
            b'*' => run(at, u8::is_ascii_lowercase),
            // `#000` matches thousands: the digits after `#` are the last digits of the number.
            b'#' => {
                let fixed =
                    phrase.iter().skip(place + 1).take_while(|sign| sign.is_ascii_digit()).count();
                run(at, u8::is_ascii_digit).checked_sub(fixed).filter(|length| *length > 0)?
            }
            b' ' => {
                usize::from(matches!(text.get(at), Some(b' ' | b'-'))).checked_sub(1).map(|_| 1)?
            }
            sign => text.get(at).filter(|byte| *byte == sign).map(|_| 1)?,
        };
    }
    let ends_in_digit = phrase.last().is_some_and(u8::is_ascii_digit);
    let is_whole = !text
        .get(at)
        .is_some_and(|next| next.is_ascii_lowercase() || ends_in_digit && next.is_ascii_digit());
    is_whole.then_some(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(phrase: &'static str, sentence: &str) -> Vec<(usize, usize)> {
        Phrases::new([(phrase, 7)].into_iter())
            .find(sentence)
            .into_iter()
            .map(|found| (found.from, found.to))
            .collect()
    }

    #[test]
    fn latin_phrases_match_whole_words_and_others_match_anywhere() {
        assert_eq!(found("disk*", "two disks, ramdisk"), [(4, 9)]);
        assert_eq!(found("no space", "no-space and no spacer"), [(0, 8)]);
        assert_eq!(found("#gb", "8gb of 16gb"), [(0, 3), (7, 11)]);
        assert_eq!(found("磁盘", "节点磁盘满了"), [(6, 12)]);
        assert_eq!(found("ms 延迟", "有 300ms 延迟"), [(7, 16)]);
        assert_eq!(found("read-only file*", "read only files, read-only files"), [(17, 32)]);
        assert_eq!(found("os", "oss"), []);
        assert_eq!(found("#000 keys", "40000 keys and 12 keys"), [(0, 10)]);
        assert_eq!(found("days=1", "days=1, days=180"), [(0, 6)]);
    }

    #[test]
    fn phrases_that_can_never_match_are_detected() {
        for phrase in ["disk*", "at 9#%", "#00 ms*", "restart* it", "磁盘满*", "/registry*"] {
            assert!(can_match(phrase), "{phrase}");
        }
        for phrase in ["", "Disk", "restart*it", "a  b", " a", "移除*成员", "#% 的 cpu", "满了，"]
        {
            assert!(!can_match(phrase), "{phrase}");
        }
    }
}
