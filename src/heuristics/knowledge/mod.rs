//! What is known of etcd's troubles, as tables: which text shows which sign, and what people say.
//!
//! A further text is a row of `texts.tsv` or a message's `sign` line, which the build reads; a test reads the other tables. Both name the file and line of a
//! mistake. What a site knows of its own is read by the same readers.

mod built_in;

use std::sync::{Arc, LazyLock, OnceLock};

use super::{
    FeatureAt, Likeness, Speech,
    classifier::model::{self, words},
    prose::grammar,
};
use crate::catalog::{
    Defect, Degree, Kind, Mistake, SignAt, Text, TextAt,
    signs::{definition, pattern},
    table,
};

use crate::catalog::signs::index::{Index, Texts, choose_words};

/// The tables.
#[derive(Clone, Debug)]
pub struct Knowledge {
    /// Kinds of signs.
    pub kinds: Vec<Kind>,
    /// Read when it is first needed: most of a report on a log would be spent on it.
    speech: OnceLock<Speech>,
    /// Published defects. What they print are signs behind those of the table, one for each.
    pub defects: Arc<[Defect]>,
    /// What speaks for each cause in earlier reports.
    pub likeness: Arc<Likeness>,
    /// The same ideas of people's speech there, by their places here; sought when a report is compared.
    ideas: OnceLock<Arc<[Option<FeatureAt>]>>,
    /// The texts behind those of the program's own table: of defects, and of a site.
    added: Vec<Text>,
    index: Index,
}

static BUILT_IN: LazyLock<Arc<Knowledge>> = LazyLock::new(|| Arc::new(read().unwrap_or_else(|_| Knowledge::nothing())));

/// The program's own tables.
fn read() -> Result<Knowledge, Mistake> {
    let kinds = definition::read("signs.toml", built_in::SIGNS)?;
    let mut known = Knowledge { kinds, ..Knowledge::nothing() };
    known.likeness = Arc::new(built_in::LIKENESS);
    known.add_defects("defects.tsv", include_str!("../../catalog/defects.tsv"))?;
    known.index = Index::of(known.texts());
    Ok(known)
}

fn read_speech(kinds: &[Kind]) -> Result<Speech, Mistake> {
    grammar::read("phrases.toml", include_str!("../prose/phrases.toml"), &definition::names(kinds))
}

impl Knowledge {
    /// What the program knows by itself.
    pub fn built_in() -> Arc<Self> {
        BUILT_IN.clone()
    }

    fn nothing() -> Self {
        Self {
            kinds: Vec::new(),
            speech: OnceLock::new(),
            defects: Arc::default(),
            likeness: Arc::default(),
            ideas: OnceLock::new(),
            added: Vec::new(),
            index: Index::of(Texts(&[], &[])),
        }
    }

    /// What people say.
    pub fn speech(&self) -> &Speech {
        self.speech.get_or_init(|| read_speech(&self.kinds).unwrap_or_else(|_| Speech::silent()))
    }

    /// The same, with a table of a site: texts, with the columns `sign`, `degree` and `text`, defects, with those of `defects.tsv`, or what its own reports
    /// teach, with those of `classifier.tsv`.
    ///
    /// # Errors
    /// Where a row cannot be read, with its line.
    pub fn with(&self, file: &str, table: &str) -> Result<Self, Mistake> {
        let mut known = self.clone();
        if model::is_table(table) {
            (known.likeness, known.ideas) = (Likeness::read(file, table)?.into(), OnceLock::new());
            return Ok(known);
        }
        if crate::catalog::defects::is_table(table) {
            known.add_defects(file, table)?;
        } else {
            known.added.extend(pattern::read(file, table, &definition::names(&self.kinds))?);
        }
        known.index = Index::of(known.texts());
        Ok(known)
    }

    /// Adds defects, and their texts, which are not in the index yet. One with a known name takes the place of the known one.
    fn add_defects(&mut self, file: &str, table: &str) -> Result<(), Mistake> {
        let (mut defects, mut texts) = (self.defects.to_vec(), Vec::new());
        let (first, columns) = (self.kinds.len(), table::columns(table));
        for crate::catalog::defects::Read { defect, said, place } in crate::catalog::defects::read(file, table, &columns)? {
            if let Some(unknown) = defect.told.as_deref().filter(|name| self.sign(name).is_none()) {
                return Err(place.mistake(format!("no sign is called `{unknown}`")));
            }
            let at = defects.iter().position(|known| known.id == defect.id).unwrap_or(defects.len());
            let sign = SignAt::try_from(first + at).map_err(|_| place.mistake("there are too many defects"))?;
            match defects.get_mut(at) {
                Some(known) => {
                    *known = defect;
                    self.added.retain(|text| text.sign != sign);
                    texts.retain(|text: &Text| text.sign != sign);
                }
                None => defects.push(defect),
            }
            for said in said {
                let degree = if said.is_its_own { Degree::Proves } else { Degree::Suggests };
                texts.push(Text::read(sign, degree, said.text, place)?);
            }
        }
        choose_words(&mut texts);
        self.added.extend(texts);
        self.defects = defects.into();
        Ok(())
    }

    /// What a line that is spelt plainly has of the table of likeness: words, and the ideas in them.
    pub fn features<'a>(&'a self, line: &'a str) -> impl Iterator<Item = FeatureAt> + 'a {
        let known = self.ideas.get_or_init(|| self.ideas().map(|name| self.likeness.feature(&name)).collect());
        let ideas = self.speech().ideas_in(line).filter_map(|at| known.get(at).copied().flatten());
        words(line).filter_map(|word| self.likeness.feature(word)).chain(ideas)
    }

    /// All names of ideas, as the table of likeness has them.
    pub fn ideas(&self) -> impl Iterator<Item = String> {
        self.speech().ideas.iter().map(|name| format!("<{name}>"))
    }

    /// The place of the defect that a sign is of.
    pub fn defect_of(&self, sign: SignAt) -> Option<usize> {
        usize::from(sign).checked_sub(self.kinds.len()).filter(|at| *at < self.defects.len())
    }

    /// A kind of sign by its name.
    pub fn sign(&self, name: &str) -> Option<SignAt> {
        let at = self.kinds.iter().position(|kind| &*kind.name == name);
        at.and_then(|at| SignAt::try_from(at).ok())
    }

    /// A kind of sign.
    pub fn kind(&self, sign: SignAt) -> Option<&Kind> {
        self.kinds.get(usize::from(sign))
    }

    fn texts(&self) -> Texts<'_> {
        Texts(built_in::TEXTS, &self.added)
    }

    /// A text.
    pub fn text(&self, at: TextAt) -> Option<&Text> {
        self.texts().get(at)
    }

    /// The texts in a line that is spelt plainly, and whether a line that differs from it in digits alone could have others.
    pub fn find(&self, line: &str) -> (Vec<TextAt>, bool) {
        let (mut found, mut varies) = (Vec::new(), false);
        self.index.near(line, |at, near| {
            let Some(text) = self.text(at) else { return };
            if text.is_in(line, near) {
                if !found.contains(&at) {
                    found.push(at);
                }
                varies |= !text.is_fixed;
            } else if !varies && !text.is_fixed {
                varies = text.could_be_in(line);
            }
        });
        found.sort_unstable();
        (found, varies)
    }

    /// Texts that the end of the evidence breaks off, if what is there can be but one sign.
    pub fn broken_off(&self, line: &str) -> Vec<TextAt> {
        let found = self.index.broken_off(line, self.texts());
        let is_one = found.iter().all(|(_, text)| Some(text.sign) == found.first().map(|(_, first)| first.sign));
        if is_one {
            found.into_iter().filter(|(_, text)| text.degree < Degree::Harmless).map(|(at, _)| at).collect()
        } else {
            Vec::new()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::plain;

    #[test]
    fn the_tables_can_be_read() {
        if let Err(mistake) = read().and_then(|known| read_speech(&known.kinds)) {
            panic!("{mistake}");
        }
    }

    #[test]
    fn a_text_is_found_wherever_it_stands() {
        let knowledge = Knowledge::built_in();
        let sign = |line: &str| {
            let (found, _) = knowledge.find(&plain(line));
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
