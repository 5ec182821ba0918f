//! Caches the candidate wordings for texts that start the same way apart from digits, as many lines
//! of a log do.

use super::{
    Fit,
    beginnings::{MAX_KEY_LEN, normalize_digit},
    catalogue::CATALOGUE,
    find::{MAX_PREFIXES, after_prefix, word_end},
    template::Template,
};
use crate::sort::StableSort;

/// The number of leading bytes that determine a text's candidate wordings: a prefix, a first word,
/// and the catalog's longest key.
const PREFIX_LEN: usize = 48;

/// The number of cache slots. Colliding prefixes evict each other.
const CACHE_SLOTS: usize = 256;

/// A cache of candidate wordings, keyed by the first bytes of a text.
#[derive(Debug, Default)]
pub struct PrefixCache {
    slots: Vec<Slot>,
}

/// A cached prefix.
#[derive(Debug, Default)]
struct Slot {
    begin: Prefix,
    /// The candidate wordings, each with its byte offset in the text, longest literal text first.
    wordings: Vec<(usize, &'static Template)>,
    /// The hash of the last prefix that missed this slot. It takes the slot on its second miss, so
    /// one-off prefixes are not cached.
    last_miss: u64,
}

/// The first bytes of a text with every digit replaced by `0`, so that trace numbers, revisions and
/// ids compare equal.
#[derive(Clone, Copy, Debug, Default)]
struct Prefix {
    words: [u128; PREFIX_LEN / 16],
    /// The number of bytes in use. The rest are zero.
    length: usize,
}

impl Prefix {
    fn new(text: &[u8]) -> Self {
        let (mut bytes, length) = match text.first_chunk::<PREFIX_LEN>() {
            Some(bytes) => (*bytes, PREFIX_LEN),
            None => {
                let mut bytes = [0; PREFIX_LEN];
                for (byte, there) in bytes.iter_mut().zip(text) {
                    *byte = *there;
                }
                (bytes, text.len())
            }
        };
        for byte in &mut bytes {
            *byte = normalize_digit(*byte);
        }
        let mut words = [0; PREFIX_LEN / 16];
        for (word, bytes) in words.iter_mut().zip(bytes.as_chunks().0) {
            *word = u128::from_le_bytes(*bytes);
        }
        Self { words, length }
    }

    /// Whether two prefixes are equal. Written as a loop because the derived comparison calls libc.
    fn equals(&self, other: &Self) -> bool {
        let differs = self
            .words
            .iter()
            .zip(other.words)
            .fold(0, |differs, (word, other)| differs | (word ^ other));
        differs == 0 && self.length == other.length
    }

    fn hash(&self) -> u64 {
        // The hash only has to spread prefixes over the slots.
        let mix = |word: u128| {
            let word = word.wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
            u64::try_from(word >> 64).unwrap_or_default()
        };
        self.words.iter().fold(0, |hash: u64, word| (hash ^ mix(*word)).rotate_left(21))
    }
}

impl PrefixCache {
    /// Matches a text using the cache. `None` means that the caller must use [`super::find_fit`];
    /// any other result equals that function's.
    pub fn find<'t>(&mut self, text: &'t str) -> Option<Fit<'t>> {
        let (first, last) = (text.bytes().next()?, text.bytes().next_back()?);
        // Leave texts with surrounding whitespace to the caller, which trims them.
        if !first.is_ascii_graphic() || !last.is_ascii_graphic() {
            return None;
        }
        let begin = Prefix::new(text.as_bytes());
        let hash = begin.hash();
        if self.slots.is_empty() {
            self.slots.resize_with(CACHE_SLOTS, Slot::default);
        }
        let place = self.slots.get_mut(usize::try_from(hash >> 32).ok()? % CACHE_SLOTS)?;
        if !place.begin.equals(&begin) {
            if std::mem::replace(&mut place.last_miss, hash) != hash {
                return None;
            }
            // If the prefix does not determine all candidates, cache an empty list so that the
            // lookup is not repeated.
            let (wordings, examined) = wordings(text);
            *place = Slot {
                begin,
                wordings: if is_prefix_decisive(text, examined) { wordings } else { Vec::new() },
                last_miss: 0,
            };
        }
        let fit = place
            .wordings
            .iter()
            .find_map(|(from, wording)| Fit::of(wording, text.get(*from..)?))?;
        CATALOGUE.text.is_best(&fit, text).then_some(fit)
    }
}

/// How much other texts may differ from a given text and still match the same wording.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Only in digits.
    Numbers,
    /// In words without spaces, inside the placeholders that start after this byte offset.
    Words(usize),
    /// In any text inside the placeholders that start after this byte offset.
    Texts(usize),
}

impl Scope {
    /// Returns the scope of a text, given its match if it has one. Returns `None` if similar texts
    /// may match another wording.
    pub fn of(text: &str, fit: Option<&Fit<'_>>) -> Option<Self> {
        let (wordings, examined) = wordings(text);
        let is_match = |(from, template): &(usize, &Template)| {
            fit.is_some_and(|fit| fit.has_template(template) && fit.offset_in(text) == *from)
        };
        let place = wordings.iter().position(is_match);
        // The wordings that would take precedence but do not match this text.
        let better = wordings.get(..place.or(fit.is_none().then_some(wordings.len()))?)?;
        let lack = |lacks: fn(&Template, &str) -> bool| {
            better
                .iter()
                .all(|(from, template)| text.get(*from..).is_some_and(|text| lacks(template, text)))
        };
        if !lack(Template::lacks) || !is_prefix_decisive(text, examined) {
            return lack(Template::lacks_ignoring_digits).then_some(Self::Numbers);
        }
        Some(match fit {
            Some(fit) if better.is_empty() && CATALOGUE.text.outweighs_others(fit) => {
                Scope::Texts(examined)
            }
            Some(fit) if CATALOGUE.text.lacks_others(fit, text) => Scope::Words(examined),
            _ => Scope::Numbers,
        })
    }
}

/// Matches zap's `msg` against the wordings with placeholders, but only if the result is the same
/// for all digits and all record fields.
pub fn stable_zap_fit(msg: &str) -> Option<Fit<'_>> {
    fn words(text: &str) -> impl Iterator<Item = u8> {
        text.bytes().filter(|byte| !byte.is_ascii_digit())
    }
    let is_alike = |known: &&str| {
        words(known).eq(words(msg)) && known.bytes().any(|byte| byte.is_ascii_digit())
    };
    if CATALOGUE.exact.contains_key(msg.trim_end()) || CATALOGUE.exact.keys().any(is_alike) {
        return None;
    }
    let fit = CATALOGUE.zap.best_at(msg)?;
    let likely = CATALOGUE.zap.likely_ignoring_digits(msg);
    let better = likely.get(..likely.iter().position(|template| fit.has_template(template))?)?;
    (better.iter().all(|template| template.lacks(msg)) && CATALOGUE.zap.lacks_others(&fit, msg))
        .then_some(fit)
}

/// Whether the cached prefix is long enough to determine the candidates, given that `examined`
/// bytes were needed to find them.
fn is_prefix_decisive(text: &str, examined: usize) -> bool {
    text.len() <= PREFIX_LEN || examined <= PREFIX_LEN
}

/// Returns the candidate wordings for a text with their byte offsets, best first, and the number of
/// leading bytes that determine them.
fn wordings(text: &str) -> (Vec<(usize, &'static Template)>, usize) {
    let mut examined = 0;
    let mut found = Vec::new();
    let mut rest = Some(text);
    for _ in 0..=MAX_PREFIXES {
        let Some(start) = rest else { break };
        let from = text.len() - start.len();
        let blank = memchr::memchr(b' ', start.as_bytes()).unwrap_or(start.len());
        let word = word_end(start).unwrap_or(start.len());
        examined = examined.max(from + MAX_KEY_LEN.max(blank + MAX_KEY_LEN).max(word + ": ".len()));
        found.extend(
            CATALOGUE.text.likely_ignoring_digits(start).into_iter().map(|wording| (from, wording)),
        );
        rest = after_prefix(start);
    }
    // Among wordings of equal weight, the one after fewer prefixes wins, and then the first one.
    found.stable_sort_by_key(|(from, wording)| (std::cmp::Reverse(wording.weight), *from));
    (found, examined)
}

#[cfg(test)]
mod tests {
    use std::borrow::Cow;

    use super::*;
    use crate::catalog::messages::{MessageMatch, all, find_text};

    fn id_and_captures(says: &impl MessageMatch) -> (&'static str, Vec<(&'static str, String)>) {
        (
            says.message().id.as_str(),
            says.captures().map(|(name, text)| (name, text.to_owned())).collect(),
        )
    }

    #[test]
    fn a_cached_match_equals_the_uncached_match() {
        let mut alike = PrefixCache::default();
        let (mut found, mut other) = (0, 0);
        let samples: Vec<&str> =
            all().flat_map(|message| message.wordings).map(|wording| wording.sample).collect();
        for round in 0..5 {
            for sample in &samples {
                let words = sample.split_once(" | ").map_or(*sample, |(_, words)| words);
                let words = words.split_once(": ").map_or(words, |(_, words)| words);
                let text: Cow<'_, str> = match round {
                    // Later rounds extend the end, cut it off, or change all digits.
                    2 => format!("{words} again").into(),
                    3 => words.get(..words.len().saturating_sub(3)).unwrap_or_default().into(),
                    4 => words
                        .chars()
                        .map(|c| if c.is_ascii_digit() { '8' } else { c })
                        .collect::<String>()
                        .into(),
                    _ => words.into(),
                };
                for text in [
                    text.to_string(),
                    format!("etcdserver: {text}"),
                    format!("rafthttp: peer/1: {text}"),
                ] {
                    // A prefix is cached the second time it is seen.
                    let _ = alike.find(&text);
                    match alike.find(&text) {
                        Some(fit) => {
                            assert_eq!(
                                Some(id_and_captures(&fit)),
                                find_text(&text).as_ref().map(id_and_captures),
                                "{text}"
                            );
                            found += 1;
                        }
                        None => other += 1,
                    }
                }
            }
        }
        assert!(found > 300 && other > 300, "{found} and {other} of {} samples", samples.len());
    }

    #[test]
    fn leading_digits_matter_if_the_wording_contains_them() {
        let mut alike = PrefixCache::default();
        let text = |share: u32| {
            format!("{share}% of the file descriptor limit is used [used = 900, limit = 1024]")
        };
        // Cache a prefix that differs from the wording's only in digits.
        for _ in 0..3 {
            assert!(alike.find(&text(70)).is_none());
        }
        let used = text(80);
        assert_eq!(
            alike.find(&used).map(|fit| id_and_captures(&fit)),
            find_text(&used).as_ref().map(id_and_captures)
        );
        assert!(alike.find(&used).is_some());
    }

    #[test]
    fn the_scope_depends_on_the_competing_wordings() {
        let scope = |text: &str| Scope::of(text, crate::catalog::messages::find_fit(text).as_ref());
        let slow = r#"read-only range request "key:\"/a\"" with result "range_response_count:1 size:9" took too long (152.3ms) to execute"#;
        assert!(
            matches!(scope(slow), Some(Scope::Texts(told)) if told <= slow.find("key").unwrap())
        );
        // Another wording starts with the same words.
        assert!(matches!(
            scope(r#"rejected connection from "10.0.0.9:5" (error "EOF", ServerName "")"#),
            Some(Scope::Words(_))
        ));
        assert_eq!(scope("trace[77] range  (duration: 146.9ms)"), Some(Scope::Numbers));
        // With another number, this text would match a wording.
        assert_eq!(
            scope("70% of the file descriptor limit is used [used = 900, limit = 1024]"),
            None
        );
    }
}
