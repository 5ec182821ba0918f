//! Searches a line of a long log once, for the signs and for the parsers.

use super::{Knowledge, LOCALHOST, VOTE, built_in};
use crate::{
    automaton::Sieve,
    catalog::{Text, TextId, clues_of_etcd, normalize_into, normalize_line},
    parse::text::Reader,
};

/// The result of [`Knowledge::sift`]. Its buffers serve one line after another.
#[derive(Debug, Default)]
pub struct Sifted {
    /// The normalized line.
    pub words: String,
    /// The patterns in the line.
    pub patterns: Vec<TextId>,
    /// The offset in `words` of the last word that may make the line count without a pattern.
    pub last_clue: Option<usize>,
    /// Whether the line may have one of [`Reader::wanted_words`] behind its leading blanks.
    pub may_be_wanted: bool,
}

/// A sieve of the patterns' keys, then the clues, then the parsers' words.
#[derive(Clone, Debug)]
pub(super) struct Search {
    sieve: Sieve,
    first_clue: usize,
    first_wanted: usize,
}

impl Search {
    fn new(added: &[Text]) -> Self {
        let wanted: Vec<String> = Reader::wanted_words().map(normalize_part).collect();
        let clues: Vec<&str> = clues_of_etcd().chain([VOTE, LOCALHOST]).collect();
        let mut words: Vec<&str> = built_in::TEXTS.iter().chain(added).map(Text::key).collect();
        let (first_clue, first_wanted) = (words.len(), words.len() + clues.len());
        words.extend(clues);
        words.extend(wanted.iter().map(String::as_str));
        Self { sieve: Sieve::new(words), first_clue, first_wanted }
    }
}

/// Normalizes a part of a line. It keeps blanks at its ends, and loses an unfinished escape.
fn normalize_part(part: &str) -> String {
    normalize_line(&["~", part.trim_end_matches('\\'), "~"].concat()).trim_matches('~').to_owned()
}

impl Sifted {
    /// Starts over with a raw line.
    pub fn load(&mut self, line: &str) -> &mut Self {
        (self.last_clue, self.may_be_wanted) = (None, !normalize_into(line, &mut self.words));
        self.patterns.clear();
        self
    }
}

impl Knowledge {
    /// Searches the loaded line. It is faster than [`Self::find`] once its search is built.
    pub fn sift(&self, sifted: &mut Sifted) {
        let search = self.sieve.get_or_init(|| Search::new(&self.added));
        let Sifted { words, patterns, last_clue, may_be_wanted } = sifted;
        let words = words.as_str();
        search.sieve.for_each_match(words, &mut |index, start| {
            if index >= search.first_wanted {
                *may_be_wanted = true;
            } else if index >= search.first_clue {
                *last_clue = Some(start).max(*last_clue);
            } else if let Ok(at) = TextId::try_from(index) {
                patterns.push(at);
            }
        });
        patterns.sort_unstable();
        patterns.dedup();
        let is_match = |text: &Text| {
            let is_only_key = text.is_fixed && text.size == text.key().len();
            is_only_key || text.matches_around_key(words.into())
        };
        patterns.retain(|at| self.text(*at).is_some_and(is_match));
    }
}
