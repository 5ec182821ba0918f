//! Removes the values that were withheld from etcd's settings, wherever an output repeats them.
//!
//! `without_withheld` in `collect/script/withheld.sh` does the same.

use std::{borrow::Cow, collections::BTreeSet, fmt, ops::Range};

use aho_corasick::{AhoCorasick, AhoCorasickKind};

use super::{
    Redactor,
    cut::{Cut, Kind},
    shape::{byte, part},
};

/// The texts that were withheld from etcd's settings and may be secrets. They are only ever in
/// memory, and `Debug` does not show them.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Withheld(BTreeSet<String>);

impl Withheld {
    /// Adds the texts of other settings.
    pub(crate) fn merge(&mut self, other: &Self) {
        self.0.extend(other.0.iter().cloned());
    }
}

impl FromIterator<String> for Withheld {
    fn from_iter<I: IntoIterator<Item = String>>(texts: I) -> Self {
        Self(texts.into_iter().filter(|text| !text.is_empty()).collect())
    }
}

impl fmt::Debug for Withheld {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Withheld({} texts)", self.0.len())
    }
}

/// The search for withheld texts.
#[derive(Clone, Default)]
pub(super) enum Search {
    #[default]
    Nothing,
    Texts(AhoCorasick),
    /// The texts are too many for a search, so no line is safe.
    Everything,
}

impl Search {
    fn new(withheld: &Withheld) -> Self {
        if withheld.0.is_empty() {
            return Self::Nothing;
        }
        // A DFA would take up to a kilobyte for each byte of a long value.
        let kind = Some(AhoCorasickKind::ContiguousNFA);
        AhoCorasick::builder().kind(kind).build(&withheld.0).map_or(Self::Everything, Self::Texts)
    }

    /// Returns the spans to remove, from left to right. Those that overlap are joined.
    fn spans(&self, line: &[u8]) -> Vec<Range<usize>> {
        let texts = match self {
            Self::Nothing => return Vec::new(),
            Self::Everything => return std::iter::once(0..line.len()).collect(),
            Self::Texts(texts) => texts,
        };
        let mut spans: Vec<Range<usize>> = Vec::new();
        // The matches come in the order of their ends.
        for found in texts.find_overlapping_iter(line) {
            let mut span = found.range();
            if is_part_of_word(line, &span) {
                continue;
            }
            while let Some(last) = spans.last().filter(|last| last.end > span.start) {
                span.start = span.start.min(last.start);
                spans.pop();
            }
            spans.push(span);
        }
        spans
    }
}

impl fmt::Debug for Search {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Search").finish_non_exhaustive()
    }
}

/// Whether a plain word or number is only a part of a longer one, which happens by chance.
fn is_part_of_word(line: &[u8], span: &Range<usize>) -> bool {
    let text = part(line, span.clone());
    let is_plain = text.iter().all(u8::is_ascii_alphabetic) || text.iter().all(u8::is_ascii_digit);
    let neighbours = [span.start.checked_sub(1), Some(span.end)].into_iter().flatten();
    is_plain && neighbours.filter_map(|at| byte(line, at)).any(|b| b.is_ascii_alphanumeric())
}

impl Redactor {
    /// Gives the redactor the texts that [`Self::without_withheld`] removes.
    #[must_use]
    pub fn withholding(self, withheld: &Withheld) -> Self {
        Self { withheld: Search::new(withheld), ..self }
    }

    /// Removes the withheld texts from a line. This follows [`Self::line`], which needs the whole
    /// line to find the end of a secret.
    pub fn without_withheld<'a>(&mut self, line: &'a [u8]) -> Cow<'a, [u8]> {
        let mut cut = Cut::new(line, &mut self.counts);
        for span in self.withheld.spans(line) {
            cut.remove(span, Kind::Value);
        }
        cut.finish()
    }
}
