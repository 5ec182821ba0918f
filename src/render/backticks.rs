//! Decides whether the backticks in a report's sentences mark code.
//!
//! The sentences mark code with backticks, and names and quotes from the evidence are filled into
//! them. A finished sentence no longer shows whose backtick is whose. So if the evidence supplied
//! any, HTML and Markdown print all backticks as text, as the text report does.

use serde_json::Value;

use crate::diagnosis::Diagnosis;

/// The JSON fields that hold the program's sentences and commands. Any other field counts as text
/// from the evidence, so that a new one is safe by default.
const OWN_FIELDS: &[&str] = &[
    "ask",
    "command",
    "confirm",
    "gaps",
    "headline",
    "how",
    "means",
    "missing",
    "not_compared",
    "note",
    "says",
    "step",
    "steps",
    "what",
    "why",
];

/// The meaning of a backtick in a sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Backticks {
    /// A pair encloses code.
    Code,
    /// It is an ordinary character.
    Text,
}

impl Backticks {
    pub(super) fn of(diagnosis: &Diagnosis) -> Self {
        let are_all_own = !diagnosis.coverage.has_backtick_in_path
            && serde_json::to_value(diagnosis).is_ok_and(|all| !has_foreign_backtick("", &all));
        if are_all_own { Self::Code } else { Self::Text }
    }

    /// Splits a sentence at its first span of code: the text before it, the code, and the rest.
    pub(super) fn next_code(self, sentence: &str) -> Option<(&str, &str, &str)> {
        let (before, rest) = sentence.split_once('`').filter(|_| self == Self::Code)?;
        let (code, after) = rest.split_once('`').filter(|(code, _)| !code.trim().is_empty())?;
        Some((before, code, after))
    }
}

fn has_foreign_backtick(field: &str, value: &Value) -> bool {
    match value {
        Value::String(text) => text.contains('`') && !OWN_FIELDS.contains(&field),
        Value::Array(items) => items.iter().any(|item| has_foreign_backtick(field, item)),
        Value::Object(fields) => fields.iter().any(|(name, it)| has_foreign_backtick(name, it)),
        _ => false,
    }
}
