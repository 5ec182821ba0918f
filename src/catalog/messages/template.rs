//! Splits a wording into literals and placeholders, and matches texts against it.

use std::sync::OnceLock;

use super::{
    MeasureIndexes, Message, Wording,
    compare::{find, find_byte, is_equal, rarest_byte, strip_prefix},
    peer_among,
};

/// The minimum number of bytes of a wording's next literal that must end a line to show that the
/// line is truncated.
pub(super) const MIN_CUT_BYTES: usize = 4;

/// Literal text, or a placeholder with its name.
#[derive(Debug)]
pub(super) enum Part {
    Literal(Literal),
    Placeholder(&'static str),
}

/// A piece of literal text in a wording.
#[derive(Debug)]
pub(super) struct Literal {
    pub text: &'static str,
    /// The byte to search for, and its index in `text`.
    rarest_byte: (u8, usize),
}

impl Literal {
    fn new(text: &'static str) -> Self {
        Self { text, rarest_byte: rarest_byte(text.as_bytes()) }
    }

    /// Returns the first position of the literal in `text`.
    #[inline]
    fn find(&self, text: &[u8]) -> Option<usize> {
        find(self.text.as_bytes(), self.rarest_byte, text)
    }

    /// Returns the text before and after the first occurrence of the literal.
    fn split<'t>(&self, text: &'t str) -> Option<(&'t str, &'t str)> {
        let at = self.find(text.as_bytes())?;
        Some((text.get(..at)?, text.get(at + self.text.len()..)?))
    }
}

/// A wording prepared for matching.
#[derive(Debug)]
pub(super) struct Template {
    pub message: &'static Message,
    pub wording: &'static Wording,
    pub parts: Vec<Part>,
    /// The names of the named placeholders, in order.
    pub names: Vec<&'static str>,
    /// The index in `names` of the capture that identifies a peer.
    pub peer: Option<usize>,
    /// The indexes in `names` of the measures.
    pub measured: MeasureIndexes,
    /// The total length of the literals in bytes.
    pub weight: usize,
    /// The digit-free words of the literals, with the spaces around them. Built on first use.
    words: OnceLock<Vec<Literal>>,
}

impl Template {
    pub(super) fn new(message: &'static Message, wording: &'static Wording) -> Self {
        let parts = parts(wording.text);
        let weight = parts.iter().filter_map(Part::literal).map(str::len).sum();
        let named = |part: &Part| match part {
            Part::Placeholder(name) if !name.is_empty() => Some(*name),
            _ => None,
        };
        let names: Vec<_> = parts.iter().filter_map(named).collect();
        let (peer, measured) = (peer_among(&names), MeasureIndexes::from_names(&names));
        Self { message, wording, parts, names, peer, measured, weight, words: OnceLock::new() }
    }

    /// Returns the literals.
    pub(super) fn literals(&self) -> impl Iterator<Item = &'static str> {
        self.parts.iter().filter_map(Part::literal)
    }

    /// Returns the length of the literal after each placeholder.
    pub(super) fn next_literal_lens(&self) -> impl Iterator<Item = usize> {
        let nexts = self.parts.iter().skip(1).map(Some).chain([None]);
        let holes =
            self.parts.iter().zip(nexts).filter(|(part, _)| matches!(part, Part::Placeholder(_)));
        holes.map(|(_, next)| next.and_then(Part::literal).map_or(0, str::len))
    }

    /// Whether `text` lacks a digit-free, space-delimited word of the wording. Changing digits or
    /// single words cannot then make it match.
    pub(super) fn lacks(&self, text: &str) -> bool {
        let words = self.words.get_or_init(|| {
            let words = self.literals().flat_map(|literal| {
                let spaces = memchr::memchr_iter(b' ', literal.as_bytes());
                spaces
                    .clone()
                    .zip(spaces.skip(1))
                    .filter_map(move |(from, to)| literal.get(from..=to))
            });
            let words = words.filter(|word| !word.bytes().any(|byte| byte.is_ascii_digit()));
            words.map(Literal::new).collect()
        });
        words.iter().any(|word| word.find(text.as_bytes()).is_none())
    }

    /// Whether `text` lacks a digit-free literal of the wording. Changing digits cannot then make
    /// it match.
    pub(super) fn lacks_ignoring_digits(&self, text: &str) -> bool {
        self.literals()
            .any(|words| words.bytes().all(|byte| !byte.is_ascii_digit()) && !text.contains(words))
    }

    /// Returns the longest literal, which is the most distinctive.
    pub(super) fn key_literal(&self) -> &'static str {
        self.parts
            .iter()
            .filter_map(Part::literal)
            .max_by_key(|literal| literal.len())
            .unwrap_or_default()
    }

    /// Whether the whole text matches. If so, `spans` receives the ranges of the named
    /// placeholders.
    pub(super) fn fits(&self, text: &[u8], spans: &mut [(u32, u32)]) -> bool {
        let mut holes = spans.iter_mut();
        self.fits_with(text, |name, from, to| {
            if !name.is_empty()
                && let (Some(hole), Ok(from), Ok(to)) =
                    (holes.next(), from.try_into(), to.try_into())
            {
                *hole = (from, to);
            }
        })
    }

    /// Like `fits`, but calls `keep` with the name and range of every placeholder, including
    /// unnamed ones.
    pub(super) fn fits_with(
        &self,
        text: &[u8],
        mut keep: impl FnMut(&'static str, usize, usize),
    ) -> bool {
        let (mut at, mut hole) = (0, None);
        for (place, part) in self.parts.iter().enumerate() {
            let literal = match part {
                Part::Placeholder(name) => {
                    hole = Some(*name);
                    continue;
                }
                Part::Literal(literal) => literal,
            };
            let (rest, words) = (text.get(at..).unwrap_or_default(), literal.text.as_bytes());
            let Some(name) = hole.take() else {
                if strip_prefix(rest, words).is_none() {
                    return false;
                }
                at += words.len();
                continue;
            };
            // The last literal must end the text; any other matches at its first occurrence.
            let is_last = place + 1 == self.parts.len();
            let length = if is_last {
                let length = rest.len().checked_sub(words.len());
                length.filter(|length| rest.get(*length..).is_some_and(|end| is_equal(end, words)))
            } else {
                literal.find(rest)
            };
            let Some(length) = length else { return false };
            // A placeholder at the very start matches one word.
            if place == 1
                && (length == 0 || find_byte(b' ', rest).is_some_and(|blank| blank < length))
            {
                return false;
            }
            keep(name, at, at + length);
            at += length + words.len();
        }
        match hole {
            Some(name) => keep(name, at, text.len()),
            None => return at == text.len(),
        }
        true
    }
}

impl Template {
    /// Matches a text that ends before the wording does, and returns the number of literal bytes
    /// matched. Returns `None` for other texts.
    pub(super) fn match_truncated<'a>(
        &self,
        text: &'a str,
        is_open: bool,
        keep: &mut dyn FnMut(&'static str, &'a str),
    ) -> Option<usize> {
        let (mut rest, mut met) = (text, 0);
        let mut hole: Option<&'static str> = None;
        for part in &self.parts {
            let literal = match part {
                Part::Placeholder(name) => {
                    hole = Some(name);
                    continue;
                }
                Part::Literal(literal) => literal,
            };
            let after = match hole {
                Some(_) => literal.split(rest),
                None => rest.strip_prefix(literal.text).map(|after| ("", after)),
            };
            if let Some((before, after)) = after {
                // A placeholder at the very start matches one word.
                if met == 0 && hole.is_some() && (before.is_empty() || before.contains(' ')) {
                    return None;
                }
                if let Some(name) = hole.take().filter(|name| !name.is_empty()) {
                    keep(name, before);
                }
                (rest, met) = (after, met + literal.text.len());
                continue;
            }
            let begun = overlap_len(rest, literal.text);
            let is_cut = is_open || begun >= MIN_CUT_BYTES;
            if met < self.key_literal().len() || !is_cut || hole.is_none() && begun < rest.len() {
                return None;
            }
            if let Some(name) = hole.filter(|name| !name.is_empty()) {
                keep(name, rest.get(..rest.len() - begun).unwrap_or_default());
            }
            return Some(met + begun);
        }
        // The wording ends with a placeholder, so the text was cut inside it.
        let name = hole.filter(|_| is_open)?;
        if !name.is_empty() {
            keep(name, rest);
        }
        Some(met)
    }
}

/// Returns the length of the longest suffix of `text` that is a proper prefix of `literal`.
fn overlap_len(text: &str, literal: &str) -> usize {
    let ends = literal.char_indices().map(|(at, _)| at).rev();
    ends.into_iter()
        .find(|end| literal.get(..*end).is_some_and(|begin| text.ends_with(begin)))
        .unwrap_or(0)
}

/// Returns the longest literal of a wording.
pub(super) fn longest_literal(text: &'static str) -> &'static str {
    parts(text)
        .iter()
        .filter_map(Part::literal)
        .max_by_key(|literal| literal.len())
        .unwrap_or_default()
}

impl Part {
    fn literal(&self) -> Option<&'static str> {
        match self {
            Part::Literal(literal) => Some(literal.text),
            Part::Placeholder(_) => None,
        }
    }
}

fn parts(text: &'static str) -> Vec<Part> {
    let mut parts = Vec::new();
    for (literal, name) in pieces(text) {
        if !literal.is_empty() {
            parts.push(Part::Literal(Literal::new(literal)));
        }
        parts.extend(name.map(Part::Placeholder));
    }
    parts
}

/// Yields each literal of a wording, even an empty one, and the name of the placeholder after it.
pub(super) fn pieces(
    text: &'static str,
) -> impl Iterator<Item = (&'static str, Option<&'static str>)> {
    let split = |text: &'static str, sign: u8| {
        find_byte(sign, text.as_bytes()).and_then(|at| text.get(..at).zip(text.get(at + 1..)))
    };
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let text = rest.take()?;
        let hole = split(text, b'{').and_then(|(before, open)| Some((before, split(open, b'}')?)));
        let Some((before, (name, after))) = hole else { return Some((text, None)) };
        rest = Some(after);
        Some((before, Some(name)))
    })
}
