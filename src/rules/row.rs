//! A diagnosis as the build makes it of its row in `rows.toml`, whose head explains each part.

use std::{
    collections::BTreeMap,
    sync::{LazyLock, OnceLock},
};

use super::{
    checks,
    finding_builder::{Harm, Ruling},
    manual,
    page::{self, Case, Page},
    procedures::Procedure,
    queries::{
        client_refusals::{self, Refusal},
        log_lines::Lines,
    },
};
use crate::{
    catalog::{MessageId, SignAt, messages::Reason},
    diagnosis::{Code, Impact, Outcome, Severity},
    facts::Facts,
    words::{EN, LANGUAGES, Words},
};

include!(concat!(env!("OUT_DIR"), "/rows.rs"));

/// The lines of each row, by the name of its code.
pub(super) mod lines {
    use crate::rules::{
        finding_builder::Harm,
        queries::{
            conditions,
            log_lines::{Course, Line, Lines},
        },
    };

    include!(concat!(env!("OUT_DIR"), "/lines.rs"));
}

/// All diagnoses, by name.
pub static RULES: &[Rule] = &BY_NAME;

/// The same in the order of the rows, which decides between equals.
pub static CAUSES: &[&Rule] = &COMMONER_FIRST;

/// A diagnosis that can be made.
#[derive(Debug)]
pub struct Rule {
    /// Its name.
    pub code: Code,
    /// How much its findings matter, at most.
    pub severity: Severity,
    /// What it is in the order of causes.
    pub nature: Nature,
    /// The kinds of evidence that it reads, in words an operator knows.
    pub reads: &'static [&'static str],
    /// Messages of the catalogue that it reads, by id. One that goes by the reason that a line carries names none: with other reasons the same messages stay
    /// trouble that no rule has read.
    pub messages: &'static [MessageId],
    /// Codes that a finding of this rule accounts for.
    pub explains: &'static [Code],
    /// Causes that a log cannot tell from it.
    pub rivals: &'static [Code],
    /// The value in which its members differ: what the table of members shows.
    pub compare: Option<&'static str>,
    /// What speaks for it where no rule finds anything.
    pub signs: Signs,
    traits: &'static [Trait],
    harm: Harm,
    by: By,
    pub(super) sentences: &'static [Sentence],
    /// Its page in each language.
    pages: &'static [(&'static str, &'static str)],
}

/// How a diagnosis is made.
#[derive(Debug)]
enum By {
    /// Lines of a log prove it.
    Lines(Lines),
    /// Clients are refused.
    Refusal(Refusal),
    /// Something is measured or compared.
    Code(fn(&Facts) -> Ruling),
}

/// What a code is in the order of causes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nature {
    /// Says why something is wrong.
    Why,
    /// Says that something is wrong, on single members.
    That,
    /// Says that something is wrong with the cluster as a whole.
    ThatOfAll,
    /// A note.
    Note,
}

/// What several diagnoses have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trait {
    /// It says that, not why: a cause that is as well shown goes first.
    State,
    /// It makes things merely slow, so figures know more of it than single lines.
    Slowness,
    /// Its findings name the clients.
    OfClients,
    /// It is a fault of the host whose log tells of it.
    OfAMachine,
    /// Its member needs a copy of the data from the others.
    OfFiles,
    /// An etcd that runs does not have it.
    OfTheStart,
    /// Its code wants more than a line: a log of the other side, or an answer. Where a single text was sent and nothing else is named, the line alone names it.
    NamedByALine,
}

/// The signs of a diagnosis, each list in the order of their table.
#[derive(Debug)]
pub struct Signs {
    /// Those that prove it, as far as their lines do.
    pub proved_by: &'static [SignAt],
    /// Those that at most suggest it.
    pub suggested_by: &'static [SignAt],
    /// Those with which it does not go together.
    pub against: &'static [SignAt],
    /// Circumstances with which a mere symptom suggests it.
    pub given: &'static [SignAt],
    /// Its own, and those that follow from it, also by way of other diagnoses.
    pub accounts_for: &'static [SignAt],
    /// Those that follow at once.
    pub directly: &'static [SignAt],
    /// Whether all that follows from slowness follows from it: every trouble brings that along.
    pub slows: bool,
}

impl Signs {
    /// Those that show it: what proves it comes first.
    pub fn own(&self) -> impl Iterator<Item = &SignAt> + Clone {
        self.proved_by.iter().chain(self.suggested_by)
    }
}

/// A sentence of the page that fits some evidence better than the general one.
#[derive(Debug)]
pub(super) struct Sentence {
    pub(super) variant: &'static str,
    pub(super) shown_by: ShownBy,
    /// The values that its steps want.
    pub(super) values: &'static [(&'static str, &'static str)],
}

#[derive(Debug)]
pub(super) enum ShownBy {
    /// Words of a line; `{name}` is one word of it, which the sentence repeats.
    Text(&'static str),
    /// A sign of the row.
    Sign(SignAt),
}

/// The pages by language and code, each taken apart when it is first asked for: a report needs a few of them.
static PAGES: LazyLock<BTreeMap<(&str, Code), OnceLock<Page>>> = LazyLock::new(|| {
    let of = |language: &'static str| RULES.iter().map(move |rule| ((language, rule.code), OnceLock::new()));
    LANGUAGES.iter().flat_map(|(language, _)| of(language)).collect()
});

impl Rule {
    /// The rule of a code; none for a healthy verdict.
    pub fn of(code: Code) -> Option<&'static Self> {
        RULES.iter().find(|rule| rule.code == code)
    }

    /// Whether its row says so.
    pub fn is(&self, what: Trait) -> bool {
        self.traits.contains(&what)
    }

    /// Whether its row says all of it: then no other line than those that it names can show it.
    pub(super) fn is_of_lines(&self) -> bool {
        matches!(self.by, By::Lines(_))
    }

    /// What its row says that clients have of it, whatever else is known.
    pub fn impact(&self) -> Option<Impact> {
        self.harm.impact()
    }

    /// Its page as it stands in the file.
    pub fn source(&self) -> &'static str {
        self.text_in(&EN).unwrap_or_default()
    }

    fn text_in(&self, words: &Words) -> Option<&'static str> {
        self.pages.iter().find(|(language, _)| *language == words.name).map(|(_, text)| *text)
    }

    /// The same without the cases.
    pub fn words(&self) -> &'static str {
        self.words_in(&EN)
    }

    /// The same in another language; the English one where it is not there.
    pub fn words_in(&self, words: &Words) -> &'static str {
        page::without_cases(self.text_in(words).unwrap_or_else(|| self.source()))
    }

    /// Its page for reading, without the cases.
    pub fn manual(&self, words: &Words) -> String {
        manual::manual(self.words_in(words), words)
    }

    /// The procedure that `explain` prints below its page.
    pub fn procedure(&self) -> Option<&'static Procedure> {
        Procedure::named(self.page().procedure.as_deref()?)
    }

    /// The cases of its page: evidence, and what must come out.
    pub fn cases(&self) -> Vec<Case> {
        page::cases(self.source())
    }

    /// Its page, taken apart.
    pub fn page(&self) -> &'static Page {
        self.page_in(&EN)
    }

    /// The same in another language.
    pub fn page_in(&self, words: &Words) -> &'static Page {
        static EMPTY: LazyLock<Page> = LazyLock::new(Page::default);
        PAGES.get(&(words.name, self.code)).map_or(&EMPTY, |page| page.get_or_init(|| Page::read(self.words_in(words))))
    }

    /// What the rule says of the facts, in its page's words.
    pub fn apply(&self, facts: &Facts, words: &Words) -> Outcome {
        let ruling = match &self.by {
            By::Lines(lines) => Ruling::of_logs(facts, lines.search(facts)),
            By::Refusal(refusal) => refusal.judge(facts),
            By::Code(decide) => decide(facts),
        };
        ruling.in_words(self, facts, words)
    }
}
