//! The reasoning behind a verdict: causes and consequences, the case against other causes, and the
//! evidence checked.

use serde::Serialize;

use super::{code::Code, finding::Evidence, ranking::Measure, tree::Branch};
use crate::text::Untrusted;

/// The reasons for a verdict, as printed by `--why`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Why {
    /// The findings as a tree, each one below the finding that explains it.
    pub tree: Vec<Branch>,
    /// The alternative causes, most likely first, each with the reason why it was not chosen.
    pub others: Vec<Other>,
    /// If no cause is named, the support for each possible cause, in the order of the open
    /// questions.
    pub leads: Vec<Lead>,
    /// The kinds of evidence present, each with the causes that it would have shown but did not.
    pub looked_at: Vec<Looked>,
}

/// A cause that the verdict does not name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Other {
    /// The code of the cause.
    pub code: Code,
    /// The reason why it was not chosen.
    #[serde(flatten)]
    pub against: Against,
}

/// The reason why a cause was not chosen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "against", rename_all = "kebab-case")]
pub enum Against {
    /// The cause is active too, but another one ranks higher.
    Behind {
        /// The criterion that decided the order.
        by: Measure,
    },
    /// Another finding explains this one.
    Follows {
        /// The code of the explaining finding.
        from: Code,
    },
    /// The fault has ended.
    Over {
        /// The time of its last sign: RFC 3339 UTC if year and zone are known, otherwise as written
        /// in the evidence.
        #[serde(skip_serializing_if = "Option::is_none")]
        last: Option<Untrusted>,
    },
    /// The evidence that would show the cause is present and does not show it.
    NotShown {
        /// The kinds of that evidence.
        looked_at: Vec<&'static str>,
    },
    /// The evidence that would show the cause is missing.
    Missing {
        /// The kinds of that evidence; empty if some of it is present but inconclusive.
        missing: Vec<&'static str>,
        /// The command that collects the missing evidence.
        ask: String,
    },
}

/// The support for a possible cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Lead {
    /// The code of the cause.
    pub code: Code,
    /// The number of observed signs that the cause would explain.
    pub signs: usize,
    /// The total number of observed signs.
    pub of: usize,
    /// The percentage of similarly worded reports that had this cause, if it was estimated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub percent: Option<u8>,
    /// One line for each explained sign.
    pub evidence: Vec<Evidence>,
}

/// A kind of evidence that was checked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Looked {
    /// The name of the kind.
    pub kind: &'static str,
    /// The causes that this evidence would have shown.
    pub codes: Vec<Code>,
}
