//! The phrase table `phrases.toml`: the phrases of each idea, and the ideas that indicate each sign.
//! The build script compiles it into a constant.

use std::{borrow::Cow, ops::Range};

use super::phrases::Phrases;
use crate::catalog::{SignId, signs::pattern::Strength};

/// The way a statement is made. The order matches `MANNERS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u16)]
pub enum Manner {
    /// A negation.
    Denied,
    /// A question.
    Asks,
    /// A possibility, or something still to be checked.
    Supposed,
    /// A plan that has not happened yet.
    Planned,
    /// A conditional statement.
    Would,
    /// Follows something that was checked and is not the cause.
    RuledOut,
    /// A quotation from documentation.
    Manual,
    /// A statement about another program.
    Elsewhere,
    /// A fix that did not help.
    InVain,
    /// An error, or its words.
    Complains,
    /// A complaint only about the volume of log lines.
    Noisy,
    /// Function words, which occur in prose but not in program output.
    Person,
}

pub(super) const MANNERS: [&str; 12] = [
    "denied",
    "asks",
    "supposed",
    "planned",
    "would",
    "ruled-out",
    "manual",
    "elsewhere",
    "in-vain",
    "complains",
    "noisy",
    "person",
];

/// Maximum number of ideas, including manners. Each also has a negated form.
pub(super) const MAX_IDEAS: u16 = 640;

/// Numbers the affirmed and the negated form of an idea.
pub(super) fn term(idea: u16, is_denied: bool) -> u16 {
    idea + if is_denied { MAX_IDEAS } else { 0 }
}

/// A combination of ideas that indicates a sign. The ranges refer to `Speech::terms`.
#[derive(Clone, Debug)]
pub(crate) struct IdeaPattern {
    pub(crate) required: Range<u16>,
    /// The ideas that must be absent.
    pub(crate) excluded: Range<u16>,
    pub(crate) sign: SignId,
    pub(crate) degree: Strength,
}

/// The phrase table, which maps sentences to signs.
#[derive(Clone, Debug)]
pub struct Speech {
    pub(crate) phrases: Phrases,
    /// The names of the ideas in the order of their indexes, separated by spaces.
    pub(crate) names: Cow<'static, str>,
    /// The indexes of the ideas that are states and can therefore be negated.
    pub(crate) states: Range<u16>,
    pub(crate) worry: u16,
    /// The longest word of each phrase of [`Manner::Complains`], to rule out most lines quickly.
    pub(crate) complaint_words: Cow<'static, [Cow<'static, str>]>,
    /// The terms of all patterns.
    pub(crate) terms: Cow<'static, [u16]>,
    pub(crate) statement_patterns: Cow<'static, [IdeaPattern]>,
    /// The patterns that identify known questions.
    pub(crate) question_patterns: Cow<'static, [IdeaPattern]>,
}

impl Speech {
    /// Yields the names of all ideas as they appear in the classifier table.
    pub(crate) fn feature_names(&self) -> impl Iterator<Item = String> {
        self.names.split(' ').map(|name| format!("<{name}>"))
    }
}
