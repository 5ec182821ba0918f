//! Risks that have not struck yet.

use serde::Serialize;

use super::{code::Code, finding::Step, scale::Severity};
use crate::text::Untrusted;

/// A risk with its date and its next step. The finding of the same code and members has the rest.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ComingUp {
    /// The diagnosis code.
    pub code: Code,
    /// A warning within a week, and otherwise a note.
    pub severity: Severity,
    /// The keys of the members.
    pub members: Vec<Untrusted>,
    /// The risk and its date, as a sentence.
    pub says: String,
    /// The time at which it strikes, if that is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub due: Option<String>,
    /// The time from the end of the evidence until then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seconds_left: Option<i64>,
    /// The first thing to do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<Step>,
}
