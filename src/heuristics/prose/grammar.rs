//! Interprets the user's sentences: which ideas occur together, and whether they are stated,
//! denied, asked or hypothetical.

use std::ops::Range;

use super::{
    phrases::PhraseMatch,
    speech::{IdeaPattern, MANNERS, MAX_IDEAS, Manner, Speech, term},
};
use crate::catalog::{SignId, Strength};

/// A bit set of ideas, affirmed and negated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Ideas([u64; 2 * MAX_IDEAS as usize / 64]);

impl Ideas {
    fn add(&mut self, idea: u16, is_denied: bool) {
        let at = usize::from(term(idea, is_denied));
        if let Some(bits) = self.0.get_mut(at / 64) {
            *bits |= 1 << (at % 64);
        }
    }

    fn union(mut self, other: &Self) -> Self {
        self.0.iter_mut().zip(other.0).for_each(|(own, other)| *own |= other);
        self
    }

    fn contains(&self, term: u16) -> bool {
        self.0.get(usize::from(term / 64)).is_some_and(|bits| bits >> (term % 64) & 1 == 1)
    }
}

/// A sentence and the phrases found in it.
pub struct Sentence<'s> {
    /// The normalized text.
    pub words: &'s str,
    found: Vec<PhraseMatch>,
}

impl Sentence<'_> {
    fn matches_of(&self, manner: Manner) -> impl Iterator<Item = &PhraseMatch> {
        self.found.iter().filter(move |found| found.idea == manner as u16)
    }

    /// Whether the sentence has a phrase of this manner.
    pub fn has(&self, manner: Manner) -> bool {
        self.matches_of(manner).next().is_some()
    }

    /// Whether the sentence mentions an error. A file name such as `error.log` does not count.
    pub fn complains(&self) -> bool {
        self.matches_of(Manner::Complains).any(|found| {
            !self.words.get(found.to..).is_some_and(|behind| behind.starts_with(".log"))
        })
    }

    /// Whether the sentence has enough function words to be the user's account of events. Error
    /// messages have only one or two, and documentation does not count.
    pub fn is_narrative(&self) -> bool {
        const MIN_FUNCTION_WORDS: usize = 4;
        // In Chinese, one character is a word.
        let wide = self.words.chars().filter(|c| !c.is_ascii() && c.is_alphabetic()).count();
        // Programs do not ask questions in Chinese.
        let fewest_wide = if self.words.trim_end().ends_with('?') {
            MIN_FUNCTION_WORDS
        } else {
            4 * MIN_FUNCTION_WORDS
        };
        (self.matches_of(Manner::Person).count() >= MIN_FUNCTION_WORDS || wide >= fewest_wide)
            && !self.has(Manner::Manual)
    }

    /// Whether a phrase of this manner occurs before byte offset `at`.
    pub fn has_before(&self, manner: Manner, at: usize) -> bool {
        let is_as_if = |found: &PhraseMatch| {
            self.words.get(..found.from).is_some_and(|before| before.ends_with("as "))
        };
        let is_left = |found: &PhraseMatch| {
            manner == Manner::Supposed
                && found.from == 0
                && self.result().is_some_and(|from| from <= at)
        };
        self.matches_of(manner).any(|found| found.to <= at && !is_as_if(found) && !is_left(found))
    }

    /// Returns the offset where the user starts to describe an observed result: "if I get the key
    /// again, I receive another value".
    fn result(&self) -> Option<usize> {
        const OPEN: [&str; 12] = [
            " would ",
            " will ",
            " could ",
            " can ",
            " might ",
            " may ",
            " should ",
            " must ",
            " need ",
            " have to ",
            "'d ",
            "'ll ",
        ];
        let is_own = |words: &str| words.starts_with("i ") || words.starts_with("we ");
        let (action, outcome) = self.words.strip_prefix("if ")?.split_once(", ")?;
        let is_seen =
            !outcome.trim_end().ends_with('?') && !OPEN.iter().any(|word| outcome.contains(word));
        (is_own(action) && is_own(outcome) && is_seen).then(|| self.words.len() - outcome.len())
    }

    /// Whether the phrase at `at` is negated by a word at most `within` characters before it.
    pub fn denies(&self, at: usize, within: usize) -> bool {
        /// Words that introduce the actual event after "fails": "the start fails with a time-out".
        const REASONS: [&str; 4] = [" with ", " because ", " due to ", " as "];
        let is_near = |found: &PhraseMatch| {
            let between = self.words.get(found.to..at);
            let fails =
                self.words.get(found.from..found.to).is_some_and(|word| word.starts_with("fail"));
            between.is_some_and(|words| {
                let is_reason = fails && REASONS.iter().any(|reason| words.starts_with(reason));
                words.chars().count() <= within && !words.contains([',', ':']) && !is_reason
            })
        };
        self.matches_of(Manner::Denied).any(is_near)
    }

    /// Whether the phrase ending at `end` is immediately ruled out as the cause.
    pub fn rules_out(&self, end: usize) -> bool {
        const NEAR: usize = 12;
        let near = |found: &PhraseMatch| {
            self.words
                .get(end..found.from)
                .is_some_and(|words| words.len() <= NEAR && !words.contains([',', ':']))
        };
        self.matches_of(Manner::RuledOut).any(near)
    }

    /// Whether the end of the sentence negates everything it lists: "…, and none of these shows
    /// up".
    pub fn denies_all(&self) -> bool {
        const ENDS: &[&str] = &[
            "都没有",
            "都没有出现",
            "都没出现",
            "也没有出现",
            "都没看到",
            "none of these",
            "none of them",
            "neither of them",
        ];
        let is_joint = |c: char| !c.is_alphanumeric();
        let words = self.words.trim_end_matches(is_joint);
        ENDS.iter().any(|end| words.ends_with(end))
    }

    /// Whether the sentence is a yes/no question.
    pub fn asks(&self) -> bool {
        let is_first = |found: &PhraseMatch| {
            !self.words.as_bytes().iter().take(found.from).any(u8::is_ascii_alphanumeric)
        };
        let is_wide = |found: &PhraseMatch| {
            self.words.get(found.from..found.to).is_some_and(|words| !words.is_ascii())
        };
        let is_polar = self.words.contains('吗');
        is_polar
            || self.words.trim_end().ends_with('?')
                && self.matches_of(Manner::Asks).any(|found| is_first(found) || is_wide(found))
    }

    /// Whether the sentence asks about the subject of a line: "who is refused there?".
    pub fn asks_who(&self) -> bool {
        const FIRST: [&str; 6] = ["who ", "whom ", "whose ", "which ", "what is ", "what gets "];
        let asks = self.words.trim_end().ends_with('?')
            && FIRST.iter().any(|first| self.words.starts_with(first));
        asks && !self.has(Manner::Denied)
    }

    /// Whether the sentence asks if something is true ("does etcd lose our data?") rather than for
    /// help ("is there a way to repair it?").
    fn doubts(&self) -> bool {
        const FIRST: [&str; 9] =
            ["is ", "are ", "was ", "does ", "do i ", "do we ", "did ", "has ", "so is "];
        const HELP: [&str; 10] = [
            " way",
            " possible",
            " anyone",
            " anybody",
            " someone",
            " somebody",
            " idea",
            " help",
            " there any",
            " know",
        ];
        let words = self.words.trim_start_matches(|c: char| !c.is_ascii_alphanumeric());
        self.words.trim_end().ends_with('?')
            && FIRST.iter().any(|first| words.starts_with(first))
            && !HELP.iter().any(|word| words.contains(word))
    }

    /// Returns the offset where the question starts, or `usize::MAX` if there is none. "The clocks
    /// differ, 有关系吗?" is a statement followed by a question.
    fn asked_from(&self) -> usize {
        let is_last =
            |asks: usize| self.words.get(..asks).and_then(|before| before.rfind(',')).unwrap_or(0);
        match self.words.find('吗') {
            Some(asks) => is_last(asks),
            None if self.asks() => 0,
            None => self.asks_last().unwrap_or(usize::MAX),
        }
    }

    /// Returns the offset of the last clause if it is a yes/no question: "who is refused, and are
    /// the certificates wrong?".
    fn asks_last(&self) -> Option<usize> {
        const FIRST: [&str; 8] = ["is ", "are ", "was ", "were ", "does ", "did ", "has ", "can "];
        let at = self.words.trim_end().strip_suffix('?')?.rfind(", ")?;
        let last = self.words.get(at + 2..)?;
        let last = ["and ", "or ", "so "]
            .iter()
            .find_map(|joint| last.strip_prefix(joint))
            .unwrap_or(last);
        FIRST.iter().any(|first| last.starts_with(first)).then_some(at)
    }

    /// Whether the sentence quotes documentation or describes another program.
    pub fn is_secondhand(&self) -> bool {
        let is_of_etcd =
            || ["etcd", "kube", "k3s", "rke"].iter().any(|name| self.words.contains(name));
        // "I restored it as the documentation says, and …" describes the user's own action.
        let is_followed = |found: &PhraseMatch| {
            let before = self
                .words
                .get(..found.from)
                .and_then(|before| before.strip_suffix("as the "))
                .unwrap_or_default();
            before.trim_end().ends_with(|c: char| c.is_alphanumeric() || c == '`')
        };
        self.matches_of(Manner::Manual).any(|found| !is_followed(found))
            || self.has(Manner::Elsewhere) && !is_of_etcd()
    }
}

impl Speech {
    fn terms_in(&self, range: &Range<u16>) -> impl Iterator<Item = u16> {
        self.terms
            .get(usize::from(range.start)..usize::from(range.end))
            .unwrap_or_default()
            .iter()
            .copied()
    }

    fn matches(&self, pattern: &IdeaPattern, ideas: &Ideas) -> bool {
        self.terms_in(&pattern.required).all(|term| ideas.contains(term))
            && !self.terms_in(&pattern.excluded).any(|term| ideas.contains(term))
    }

    /// Yields the indexes of the ideas in `words`, regardless of manner.
    pub(crate) fn ideas_in(&self, words: &str) -> impl Iterator<Item = usize> {
        self.phrases.find(words).into_iter().map(|found| usize::from(found.idea))
    }

    /// Finds the known phrases in a sentence.
    pub fn sentence<'s>(&self, words: &'s str) -> Sentence<'s> {
        Sentence { words, found: self.phrases.find(words) }
    }

    /// Returns the known questions in `lines`, each with the index of the best-matching line. The
    /// lines may include commands and names. A question's ideas may span several lines, in any
    /// manner.
    pub fn questions<'s>(&self, lines: impl Iterator<Item = &'s str>) -> Vec<(SignId, usize)> {
        const NEAR: usize = 16;
        /// Maximum number of lines that one question can span.
        const MAX_QUESTION_LINES: usize = 40;
        let ideas = |line: &str| {
            let (sentence, mut ideas) = (self.sentence(line), Ideas::default());
            let own =
                sentence.found.iter().filter(|found| usize::from(found.idea) >= MANNERS.len());
            own.for_each(|found| {
                ideas.add(
                    found.idea,
                    self.states.contains(&found.idea) && sentence.denies(found.from, NEAR),
                )
            });
            ideas
        };
        let lines: Vec<Ideas> = lines.map(ideas).collect();
        let union_of =
            |lines: &[Ideas]| lines.iter().fold(Ideas::default(), |all, line| all.union(line));
        // Ideas far apart in a long report do not belong to the same question.
        let parts: Vec<Ideas> =
            lines.windows(MAX_QUESTION_LINES.min(lines.len()).max(1)).map(union_of).collect();
        let all = union_of(&lines);
        let most = |way: &IdeaPattern| {
            let shared = |line: &Ideas| {
                self.terms_in(&way.required).filter(|term| line.contains(*term)).count()
            };
            (0..lines.len()).rev().max_by_key(|at| lines.get(*at).map(shared))
        };
        let is_asked = |way: &&IdeaPattern| {
            self.matches(way, &all) && parts.iter().any(|part| self.matches(way, part))
        };
        self.question_patterns
            .iter()
            .filter(is_asked)
            .filter_map(|way| Some((way.sign, most(way)?)))
            .collect()
    }

    /// Returns the signs that a sentence states as fact, ignoring questions, hypotheticals and
    /// quoted documentation.
    pub fn signs(&self, sentence: &Sentence<'_>) -> Vec<(SignId, Strength)> {
        const NEAR: usize = 16;
        if sentence.is_secondhand() || sentence.has(Manner::InVain) {
            return Vec::new();
        }
        let asked_from = sentence.asked_from();
        let mut ideas = Ideas::default();
        for found in sentence.found.iter().filter(|found| usize::from(found.idea) >= MANNERS.len())
        {
            let is_fact = !sentence.has_before(Manner::Supposed, found.from)
                && !sentence.has_before(Manner::Planned, found.from);
            if is_fact && (found.from < asked_from || found.idea == self.worry) {
                ideas.add(
                    found.idea,
                    self.states.contains(&found.idea) && sentence.denies(found.from, NEAR),
                );
            }
        }
        if sentence.doubts() {
            ideas.add(self.worry, false);
        }
        self.statement_patterns
            .iter()
            .filter(|way| self.matches(way, &ideas))
            .map(|way| (way.sign, way.degree))
            .collect()
    }
}

/// The sentences of a passage.
pub fn sentences(passage: &str) -> impl Iterator<Item = &str> {
    let mut rest = passage;
    std::iter::from_fn(move || {
        if rest.is_empty() {
            return None;
        }
        let end = rest.char_indices().find(|(at, c)| {
            let is_before_space_or_end = || {
                rest.get(at + 1..).is_none_or(|behind| behind.is_empty() || behind.starts_with(' '))
            };
            matches!(c, '。') || matches!(c, '.' | '!' | '?' | ';') && is_before_space_or_end()
        });
        let cut = end.map_or(rest.len(), |(at, c)| at + c.len_utf8());
        let (sentence, behind) = rest.split_at(cut);
        rest = behind.trim_start();
        Some(sentence)
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::heuristics::prose::phrases::can_match;

    #[test]
    fn the_end_of_a_list_can_deny_all_of_it() {
        let denies = |words: &str| Sentence { words, found: Vec::new() }.denies_all();
        assert!(denies("we looked for crc mismatch and no space left, and found none of these."));
        assert!(denies("日志里 crc mismatch, no space left 都没有。"));
        assert!(!denies("none of these members starts: crc mismatch"));
        assert!(!denies("三个节点都没有启动, crc mismatch"));
    }

    #[test]
    fn no_idea_has_a_phrase_twice_or_one_that_no_text_can_have() {
        let twice = |words: &str| {
            let mut seen = BTreeSet::new();
            words.split('|').find(|phrase| !seen.insert(*phrase)).map(str::to_owned)
        };
        assert_eq!(twice("clock|time|clock").as_deref(), Some("clock"));
        let lines = include_str!("phrases.toml").lines().filter(|line| !line.starts_with('#'));
        for (idea, rest) in lines.filter_map(|line| line.split_once(" = \"")) {
            let (words, _) = rest.split_once('"').unwrap();
            assert_eq!(twice(words), None, "{idea}");
            assert_eq!(words.split('|').find(|phrase| !can_match(phrase)), None, "{idea}");
        }
    }
}
