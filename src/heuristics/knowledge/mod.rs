//! The knowledge tables: which patterns indicate which signs, and which phrases users write.
//!
//! The build reads the built-in tables, and names the file and line of a mistake. A site's own
//! tables are read by the same parsers.

mod built_in;
mod sift;

use std::{
    borrow::Cow,
    sync::{Arc, LazyLock, OnceLock},
};

use aho_corasick::{AhoCorasick, AhoCorasickKind};

pub use self::sift::Sifted;
use super::{
    Classifier, FeatureId, Speech,
    classifier::model::{self, words},
};
use crate::catalog::{
    Defect, Kind, SignId, Strength, TableError, Text, TextId, defects,
    signs::{definition, pattern},
    words_of_etcd,
};

use crate::{
    catalog::signs::index::{Index, Texts},
    haystack::Haystack,
};

/// The tables of signs, patterns, phrases, known bugs and classifier weights.
#[derive(Clone, Debug)]
pub struct Knowledge {
    /// Kinds of signs.
    pub kinds: &'static [Kind],
    /// The known bugs. Each has one sign, numbered after those in `kinds`.
    pub defects: Cow<'static, [Defect]>,
    /// The classifier trained on earlier reports.
    pub classifier: Arc<Classifier>,
    /// The classifier feature of each idea in the phrase table.
    ideas: Cow<'static, [Option<FeatureId>]>,
    /// The patterns of known bugs and site tables, numbered after the built-in ones.
    added: Cow<'static, [Text]>,
    index: Index,
    /// The search for [`Knowledge::find_mention`], built on first use.
    mentions: OnceLock<Option<AhoCorasick>>,
    /// The search for [`Knowledge::sift`], built on first use.
    sieve: OnceLock<sift::Search>,
}

/// Words of the signs that no pattern can express: a vote, and a request to `localhost`.
pub(super) const VOTE: &str = "voteresp from ";
pub(super) const LOCALHOST: &str = "://localhost:";

static BUILT_IN: LazyLock<Arc<Knowledge>> = LazyLock::new(|| {
    Arc::new(Knowledge {
        kinds: built_in::KINDS,
        defects: built_in::DEFECTS.into(),
        classifier: Arc::new(built_in::CLASSIFIER),
        ideas: built_in::IDEAS.into(),
        added: built_in::DEFECT_TEXTS.into(),
        index: built_in::INDEX,
        mentions: OnceLock::new(),
        sieve: OnceLock::new(),
    })
});

impl Knowledge {
    /// Returns the built-in tables.
    pub fn built_in() -> Arc<Self> {
        BUILT_IN.clone()
    }

    /// Returns the phrase table.
    pub fn speech(&self) -> &Speech {
        &built_in::SPEECH
    }

    /// Returns a copy extended with a site-specific table. The columns determine its type: `sign`,
    /// `degree` and `text` for patterns, those of `defects.tsv` for bugs, or those of
    /// `classifier.tsv` for classifier weights.
    ///
    /// # Errors
    /// Returns the line of the first invalid row.
    pub fn with(&self, file: &str, table: &str) -> Result<Self, TableError> {
        let mut known = self.clone();
        if model::is_table(table) {
            known.classifier = Classifier::read(file, table)?.into();
            known.ideas = self.ideas().map(|name| known.classifier.feature(&name)).collect();
            return Ok(known);
        }
        if defects::is_table(table) {
            defects::add(file, table, self.kinds, known.defects.to_mut(), known.added.to_mut())?;
        } else {
            known.added.to_mut().extend(pattern::read(
                file,
                table,
                &definition::names(self.kinds),
            )?);
        }
        known.index = Index::new(known.texts());
        (known.mentions, known.sieve) = (OnceLock::new(), OnceLock::new());
        Ok(known)
    }

    /// Yields the classifier features (words and ideas) of a normalized line.
    pub fn features<'a>(&'a self, line: &'a str) -> impl Iterator<Item = FeatureId> + 'a {
        let ideas =
            self.speech().ideas_in(line).filter_map(|at| self.ideas.get(at).copied().flatten());
        words(line).filter_map(|word| self.classifier.feature(word)).chain(ideas)
    }

    /// Yields the names of all ideas as they appear in the classifier table.
    pub fn ideas(&self) -> impl Iterator<Item = String> {
        self.speech().feature_names()
    }

    /// Returns the index of the bug that a sign belongs to.
    pub fn defect_of(&self, sign: SignId) -> Option<usize> {
        usize::from(sign).checked_sub(self.kinds.len()).filter(|at| *at < self.defects.len())
    }

    /// Looks up a sign by name.
    pub fn sign(&self, name: &str) -> Option<SignId> {
        let at = self.kinds.iter().position(|kind| &*kind.name == name);
        at.and_then(|at| SignId::try_from(at).ok())
    }

    /// Returns the definition of a sign.
    pub fn kind(&self, sign: SignId) -> Option<&Kind> {
        self.kinds.get(usize::from(sign))
    }

    fn texts(&self) -> Texts<'_> {
        Texts(built_in::TEXTS, &self.added)
    }

    /// Returns a pattern by its index.
    pub fn text(&self, at: TextId) -> Option<&Text> {
        self.texts().get(at)
    }

    /// Returns the offset of the first words in raw text that can make another program's line count:
    /// a name of etcd or its client, or a sign that concerns the whole host.
    pub fn find_mention(&self, text: &[u8]) -> Option<usize> {
        let search = self.mentions.get_or_init(|| {
            let is_host_wide =
                |text: &&Text| self.kind(text.sign).is_some_and(|it| it.is_host_wide);
            let signs = built_in::TEXTS.iter().chain(self.added.iter()).filter(is_host_wide);
            let mut words: Vec<&str> = words_of_etcd().collect();
            words.extend(signs.map(Text::key).filter(|key| key.is_ascii()));
            AhoCorasick::builder()
                .ascii_case_insensitive(true)
                .kind(Some(AhoCorasickKind::DFA))
                .build(words)
                .ok()
        });
        // Without the search, every line is read.
        search.as_ref().map_or(Some(0), |search| search.find(text).map(|found| found.start()))
    }

    /// Returns the patterns in a normalized line, and whether a line that differs only in digits
    /// could match others.
    pub fn find<'l>(&self, line: impl Into<Haystack<'l>>) -> (Vec<TextId>, bool) {
        let line: Haystack<'l> = line.into();
        let (mut found, mut varies) = (Vec::new(), false);
        self.index.for_each_candidate(line, |at, near| {
            let Some(text) = self.text(at) else { return };
            if text.is_match(line, near) {
                if !found.contains(&at) {
                    found.push(at);
                }
                varies |= !text.is_fixed;
            } else if !varies && !text.is_fixed {
                varies = text.could_match(line);
            }
        });
        found.sort_unstable();
        (found, varies)
    }

    /// Returns the patterns cut off by the end of `line`, provided they all belong to the same
    /// sign.
    pub fn truncated_matches(&self, line: &str) -> Vec<TextId> {
        let found = self.index.truncated_matches(line, self.texts());
        let is_one = found
            .iter()
            .all(|(_, text)| Some(text.sign) == found.first().map(|(_, first)| first.sign));
        if is_one {
            found
                .into_iter()
                .filter(|(_, text)| text.degree < Strength::Harmless)
                .map(|(at, _)| at)
                .collect()
        } else {
            Vec::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::normalize_line;

    #[test]
    fn a_pattern_is_found_anywhere_in_a_line() {
        let knowledge = Knowledge::built_in();
        let sign = |line: &str| {
            let (found, _) = knowledge.find(&normalize_line(line));
            found
                .iter()
                .filter_map(|at| knowledge.kind(knowledge.text(*at)?.sign))
                .map(|kind| kind.name.to_string())
                .collect::<Vec<_>>()
        };
        for line in [
            "open wal error: wal: file not found",
            "| node-1 | \"err\": \\\"wal: file not found\\\" |",
            "日志显示wal: file not found怎么办",
        ] {
            assert!(sign(line).iter().any(|name| name == "wal-gone"), "{line}: {:?}", sign(line));
        }
    }
}
