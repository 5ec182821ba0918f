//! The mark of a diagnosis that describes a past moment instead of the end of the evidence.

use serde::Serialize;

use super::Step;

/// The past moment that a diagnosis describes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Around {
    /// The beginning of the second, minute or day that was asked for.
    pub time: String,
    /// The time at which the states hold. No later evidence was used.
    pub as_of: String,
    /// The time `as_of` for people.
    #[serde(skip)]
    pub label: String,
    /// Whether a log, a series or a collection covers the moment.
    pub is_covered: bool,
    /// The sentences that open the report.
    pub says: String,
    /// The only steps of the report. They run this program on the same evidence.
    #[serde(rename = "do")]
    pub steps: Vec<Step>,
}
