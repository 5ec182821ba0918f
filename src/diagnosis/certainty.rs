//! The reasons for a verdict's confidence, the causes that remain possible, and the extent of an
//! all-clear.

use serde::Serialize;

use super::code::Code;
use crate::text::Untrusted;

/// One of several causes that fit a finding's symptom.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Possibility {
    /// The diagnosis that this cause would have.
    pub code: Code,
    /// The cause, and the output of `command` that confirms it.
    pub says: String,
    /// The command that decides, if the platform has one. It only reads.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
}

/// The reason that a report gives after its word of certainty.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Basis {
    /// The headline has the reason already.
    Headline,
    /// An input could not be read, and nothing else is about etcd.
    UnreadInput,
    /// Files that could not be read may show a problem.
    UnreadFiles,
    /// The first open question.
    Question,
    /// There is too little evidence, and no question.
    TooLittle,
    /// Only the wording of similar reports supports the cause.
    SimilarReports,
    /// The cause's quoted lines.
    Lines {
        /// The kinds of these lines.
        kinds: Vec<&'static str>,
        /// The main kind of evidence that is absent.
        lacks: Option<Lack>,
    },
    /// All members reported healthy, and their logs and metrics agree.
    CompleteHealth,
    /// All members reported healthy, but a few WAL fsyncs were slow.
    SlowedHealth,
    /// All members reported healthy, but logs or metrics are missing.
    PartialHealth,
}

/// A kind of evidence whose absence keeps a cause from being certain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Lack {
    /// There is no log of etcd.
    Log,
    /// There are neither metrics nor health checks.
    Answers,
}

/// One kind of evidence that an all-clear covers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Covered {
    /// `health`, `log` or `metrics`.
    pub kind: &'static str,
    /// The keys of the members that this evidence is known to be from.
    pub members: Vec<Untrusted>,
    /// The time of the first line of the logs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Untrusted>,
    /// The time of their last line.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Untrusted>,
}
