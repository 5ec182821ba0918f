//! The truth about a cluster's future and its recent changes, for trials of routine inspection.

use serde::{Deserialize, Serialize};

use super::truth::{Detail, Expected};

/// The right list under "Coming up". Any further risk in it must be a note without a date.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Outlook {
    /// The codes that name the risk. Empty if nothing is coming.
    pub(super) codes: Vec<String>,
    /// `None` if any severity is right.
    pub(super) severity: Option<String>,
    /// The time at which the risk strikes. A date that a report gives must fit it.
    pub(super) due_ms: Option<u64>,
    /// Whether the evidence suffices for a date.
    pub(super) needs_date: bool,
    /// The codes of further risks that the cluster really has.
    pub(super) others: Vec<String>,
}

/// The right answer of `analyze --before`.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Changes {
    /// The kind of each change, with words that its sentence must have.
    pub(super) done: Vec<(String, String)>,
    /// Whether the raft term has changed, so that the report may tell of an election.
    pub(super) has_new_term: bool,
}

fn words(text: &str) -> Vec<String> {
    text.split_whitespace().map(str::to_owned).collect()
}

impl Outlook {
    /// Expects a risk with any of the codes, which are separated by spaces.
    pub(super) fn of(codes: &str) -> Self {
        Self { codes: words(codes), ..Self::default() }
    }

    /// Also expects a severity: `warning` or `info`.
    pub(super) fn rated(self, severity: &str) -> Self {
        Self { severity: Some(severity.to_owned()), ..self }
    }

    /// Also expects a date that fits this time.
    pub(super) fn due(self, due_ms: u64) -> Self {
        Self { due_ms: Some(due_ms), needs_date: true, ..self }
    }

    /// Allows further risks that the cluster really has.
    pub(super) fn beside(self, codes: &str) -> Self {
        Self { others: words(codes), ..self }
    }

    /// Whether the cluster has the risk with this code.
    pub(super) fn has(&self, code: &str) -> bool {
        self.codes.iter().chain(&self.others).any(|own| own == code)
    }
}

impl From<Outlook> for Expected {
    fn from(outlook: Outlook) -> Self {
        Self { details: vec![Detail::ComingUp(outlook)], ..Self::default() }
    }
}

impl From<Changes> for Expected {
    fn from(changes: Changes) -> Self {
        Self { details: vec![Detail::Changed(changes)], ..Self::default() }
    }
}
