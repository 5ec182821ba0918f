//! The names of severities and states, used as keys into a language's tables.

use crate::diagnosis::{Severity, State};

/// Looks up the text for `name` in a table, falling back to the name itself.
pub(super) fn lookup_text<'a>(table: &[(&str, &'a str)], name: &'a str) -> &'a str {
    table.iter().find(|(key, _)| *key == name).map_or(name, |(_, words)| *words)
}

pub(super) fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Info => "info",
        Severity::Warning => "warning",
        Severity::Critical => "critical",
    }
}

pub(super) fn state_name(state: State) -> &'static str {
    match state {
        State::Recovered => "recovered",
        State::Active => "active",
    }
}
