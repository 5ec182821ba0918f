//! A diagnosis as generated from its row in `rows.toml`, whose header explains each key.

use std::sync::{LazyLock, OnceLock};

use super::{
    checks,
    finding_builder::{Harm, RuleResult},
    page::{self, Case, Page},
    procedures::Procedure,
    queries::{
        client_refusals::{self, Refusal},
        log_lines::Lines,
    },
    supervision,
};
use crate::{
    catalog::{MessageId, SignId, messages::Reason},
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

/// All diagnoses in row order, which breaks ties.
pub static CAUSES: &[&Rule] = &COMMONER_FIRST;

/// A diagnosis that can be made.
#[derive(Debug)]
pub struct Rule {
    /// The diagnosis code.
    pub code: Code,
    /// The highest severity of its findings.
    pub severity: Severity,
    /// Whether it is a cause, a symptom or a note.
    pub nature: Nature,
    /// The kinds of evidence that it reads, in words an operator knows.
    pub reads: &'static [&'static str],
    /// The IDs of the catalog messages that it handles. A rule that matches by error reason lists
    /// none, so the same messages with other reasons remain unexplained.
    pub messages: &'static [MessageId],
    /// Codes that a finding of this rule accounts for.
    pub explains: &'static [Code],
    /// Causes that a log cannot distinguish from this one.
    pub rivals: &'static [Code],
    /// The value in which the members differ, shown in the member table.
    pub compare: Option<&'static str>,
    /// The signs that indicate it when no rule finds anything.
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
    Code(fn(&Facts) -> RuleResult),
}

/// The role of a diagnosis when causes are ranked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Nature {
    /// A cause.
    Why,
    /// A symptom of individual members.
    That,
    /// A symptom of the whole cluster.
    ThatOfAll,
    /// A note.
    Note,
}

/// A property that several diagnoses share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trait {
    /// Describes a state rather than a cause, so an equally well supported cause ranks first.
    State,
    /// Only causes slowness, so metrics are better evidence than single lines.
    Slowness,
    /// Findings name the clients.
    OfClients,
    /// A fault of the host whose log reports it.
    OfAMachine,
    /// The affected member needs a copy of the data from the others.
    OfFiles,
    /// A startup fault, which a running etcd cannot have.
    OfTheStart,
    /// The check needs more than one line, such as the other side's log or a response. If a single
    /// text was provided and nothing else is found, one line is enough.
    NamedByALine,
    /// A note that answers a question about etcd's own files. It is the verdict if nothing else is.
    AnAnswer,
    /// Something that will break. It is added after the verdict, so that it hides no present fault.
    ARisk,
}

/// The signs of a diagnosis, each list in the order of their table.
#[derive(Debug)]
pub struct Signs {
    /// Signs that prove the diagnosis, to the extent that their lines do.
    pub proved_by: &'static [SignId],
    /// Signs that at most suggest the diagnosis.
    pub suggested_by: &'static [SignId],
    /// Signs that contradict the diagnosis.
    pub against: &'static [SignId],
    /// Circumstances in which a mere symptom suggests the diagnosis.
    pub given: &'static [SignId],
    /// The diagnosis's own signs and its consequences, including those through other diagnoses.
    pub accounts_for: &'static [SignId],
    /// Signs that are direct consequences.
    pub directly: &'static [SignId],
    /// Whether it also explains all consequences of slowness, which any trouble brings along.
    pub slows: bool,
}

impl Signs {
    /// Returns the signs that indicate the diagnosis, proofs first.
    pub fn own(&self) -> impl Iterator<Item = &SignId> + Clone {
        self.proved_by.iter().chain(self.suggested_by)
    }
}

/// A sentence of the page that fits some evidence better than the general one.
#[derive(Debug)]
pub(super) struct Sentence {
    pub(super) variant: &'static str,
    pub(super) shown_by: ShownBy,
    /// The values that its steps need.
    pub(super) values: &'static [(&'static str, &'static str)],
}

#[derive(Debug)]
pub(super) enum ShownBy {
    /// A pattern for a line. `{name}` captures one word for the sentence.
    Text(&'static str),
    /// A sign of the row.
    Sign(SignId),
}

/// The pages by language and code, each taken apart when it is first asked for: a report needs a
/// few of them.
static PAGES: LazyLock<Vec<OnceLock<Box<Page>>>> =
    LazyLock::new(|| vec![OnceLock::new(); LANGUAGES.len() * RULES.len()]);

impl Rule {
    /// The rule of a code; none for a healthy verdict.
    pub fn of(code: Code) -> Option<&'static Self> {
        RULES.iter().find(|rule| rule.code == code)
    }

    /// Whether the rule has a trait.
    pub fn has_trait(&self, what: Trait) -> bool {
        self.traits.contains(&what)
    }

    /// Whether the row defines the rule completely, so that only the lines it lists can show it.
    pub(super) fn is_of_lines(&self) -> bool {
        matches!(self.by, By::Lines(_))
    }

    /// Returns the impact that the row specifies, if it does not depend on the evidence.
    pub fn impact(&self) -> Option<Impact> {
        self.harm.impact()
    }

    /// Returns the English source of the page.
    pub fn source(&self) -> &'static str {
        self.text_in(&EN).unwrap_or_default()
    }

    fn text_in(&self, words: &Words) -> Option<&'static str> {
        self.pages.iter().find(|(language, _)| *language == words.name).map(|(_, text)| *text)
    }

    /// Returns the English page without its test cases.
    pub fn words(&self) -> &'static str {
        self.words_in(&EN)
    }

    /// Returns the page without its test cases in a language, or in English if there is no
    /// translation.
    pub fn words_in(&self, words: &Words) -> &'static str {
        page::without_cases(self.text_in(words).unwrap_or_else(|| self.source()))
    }

    /// The procedure that `explain` prints below its page.
    pub fn procedure(&self) -> Option<&'static Procedure> {
        Procedure::named(self.page().procedure.as_deref()?)
    }

    /// The cases of its page: evidence, and what must come out.
    pub fn cases(&self) -> Vec<Case> {
        page::cases(self.source())
    }

    /// Returns the parsed English page.
    pub fn page(&self) -> &'static Page {
        self.page_in(&EN)
    }

    /// Returns the parsed page in a language.
    pub fn page_in(&self, words: &Words) -> &'static Page {
        static EMPTY: LazyLock<Page> = LazyLock::new(Page::default);
        let read = || {
            let page = Page::read(self.words_in(words));
            if words.name == EN.name { page } else { page.with_places_of(self.page()) }
        };
        let language = LANGUAGES.iter().position(|(name, _)| *name == words.name);
        let rule = RULES.iter().position(|rule| rule.code == self.code);
        match language
            .zip(rule)
            .and_then(|(language, rule)| PAGES.get(language * RULES.len() + rule))
        {
            Some(page) => page.get_or_init(|| Box::new(read())),
            None => &EMPTY,
        }
    }

    /// Applies the rule to the facts, and words the outcome with its page.
    pub fn apply(&self, facts: &Facts, words: &Words) -> Outcome {
        let ruling = match &self.by {
            By::Lines(lines) => RuleResult::from_logs(facts, lines.search(facts)),
            By::Refusal(refusal) => refusal.evaluate(facts),
            By::Code(decide) => decide(facts),
        };
        supervision::revise(facts, self.code, ruling).into_outcome(self, facts, words)
    }
}
