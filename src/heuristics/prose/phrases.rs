//! Finds known words and phrases in a sentence and maps each to its idea.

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
    /// Phrases whose second byte can vary, indexed by the first byte.
    by_first: Vec<Vec<Phrase>>,
    /// All other phrases, indexed by the [`pair_of`] hash of their first two bytes.
    by_pair: Vec<Vec<Phrase>>,
}

#[derive(Clone, Debug)]
struct Phrase {
    text: &'static str,
    is_latin: bool,
    /// For a phrase that starts with a number, the letter or symbol after the digits.
    unit: Option<u8>,
    /// The leading literal bytes, with `mask` selecting them. Comparing these rejects most phrases
    /// quickly.
    prefix: u32,
    mask: u32,
    idea: u16,
}

const PAIRS: usize = 1024;

/// Hashes the first two bytes of a text to a number below [`PAIRS`].
fn pair_of(beginning: u32) -> usize {
    let [first, second, ..] = beginning.to_le_bytes();
    (usize::from(first) * 37 + usize::from(second)) % PAIRS
}

/// The first four bytes of a text.
fn beginning(text: &[u8]) -> u32 {
    let mut first = [0; 4];
    first.iter_mut().zip(text).for_each(|(first, byte)| *first = *byte);
    u32::from_le_bytes(first)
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
    pub(crate) fn new(all: impl Iterator<Item = (&'static str, u16)>) -> Self {
        let (mut by_first, mut by_pair) = (vec![Vec::new(); 256], vec![Vec::new(); PAIRS]);
        for (phrase, what) in all.filter(|(phrase, _)| !phrase.is_empty()) {
            let phrase = if phrase.is_ascii() { phrase } else { phrase.trim_end_matches('*') };
            let firsts = match phrase.as_bytes().first() {
                Some(b'#') => b'0'..=b'9',
                Some(first) => *first..=*first,
                None => continue,
            };
            let fixed = phrase
                .bytes()
                .take_while(|sign| !matches!(sign, b'*' | b'#' | b' '))
                .count()
                .min(4);
            let mask = beginning([u8::MAX; 4].get(..fixed).unwrap_or_default());
            let begins = beginning(phrase.as_bytes()) & mask;
            let unit = phrase
                .strip_prefix('#')
                .and_then(|rest| byte_after_number(rest.as_bytes()))
                .filter(|unit| !b"*#".contains(unit));
            for first in firsts {
                let row = if fixed > 1 {
                    by_pair.get_mut(pair_of(begins))
                } else {
                    by_first.get_mut(usize::from(first))
                };
                if let Some(row) = row {
                    row.push(Phrase {
                        text: phrase,
                        is_latin: phrase.is_ascii(),
                        unit,
                        prefix: begins,
                        mask,
                        idea: what,
                    });
                }
            }
        }
        Self { by_first, by_pair }
    }

    /// Returns all matches in a normalized sentence, in order of position.
    pub(crate) fn find(&self, sentence: &str) -> Vec<PhraseMatch> {
        let (bytes, is_latin) = (sentence.as_bytes(), sentence.is_ascii());
        let mut found = Vec::new();
        let mut before = b' ';
        for (from, first) in bytes.iter().enumerate() {
            let begins = !is_word_byte(before);
            if begins || !is_latin {
                let rest = bytes.get(from..).unwrap_or_default();
                let next = beginning(rest);
                let unit = first.is_ascii_digit().then(|| byte_after_number(rest)).flatten();
                for row in [self.by_first.get(usize::from(*first)), self.by_pair.get(pair_of(next))]
                    .into_iter()
                    .flatten()
                {
                    for phrase in row {
                        if next & phrase.mask != phrase.prefix {
                            continue;
                        }
                        let length = match phrase.is_latin {
                            true if begins && phrase.unit.is_none_or(|own| Some(own) == unit) => {
                                match_len(phrase.text.as_bytes(), rest)
                            }
                            true => None,
                            false => rest
                                .starts_with(phrase.text.as_bytes())
                                .then_some(phrase.text.len()),
                        };
                        found.extend(length.map(|length| PhraseMatch {
                            idea: phrase.idea,
                            from,
                            to: from + length,
                        }));
                    }
                }
            }
            before = *first;
        }
        found
    }
}

/// Returns the first byte after a leading number and any spaces or hyphens.
fn byte_after_number(text: &[u8]) -> Option<u8> {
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
