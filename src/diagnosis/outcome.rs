//! The outcome of a rule: pass, fail, unknown or not applicable.

use super::{code::Code, finding::Finding};
use crate::{bundle::Quote, text::Untrusted};

/// A conclusion that the evidence leaves open, and the one command that would settle it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
pub struct Gap {
    /// The diagnosis that is undecided.
    pub code: Code,
    /// A sentence that explains why it is undecided.
    pub why: String,
    /// The kinds of evidence that are missing.
    pub missing: Vec<&'static str>,
    /// The command that collects the deciding evidence.
    pub ask: String,
    /// The hosts on which `ask` runs, if that matters and the evidence names them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hosts: Vec<Untrusted>,
    /// Sentences that say where and when to run `ask`, if that matters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub how: Option<String>,
    /// The keys of the members concerned, if any.
    #[serde(skip)]
    pub of: Vec<Untrusted>,
    /// The line that raised the question, if any.
    #[serde(skip)]
    pub shown: Option<Quote>,
    /// Whether `why` names a possible cause, as opposed to trouble that was observed or evidence
    /// that is missing.
    #[serde(skip)]
    pub is_possible_cause: bool,
}

/// The result of applying a rule to the facts. Missing evidence is never a pass or a failure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The evidence that would show the fault is present and does not show it.
    Pass,
    /// The evidence shows the fault, active or recovered, on one or more members.
    Fail(Vec<Finding>),
    /// The deciding evidence is missing. Contains a gap if a symptom points to this diagnosis.
    Unknown(Option<Gap>),
    /// The rule does not apply to this cluster.
    NotApplicable,
}
