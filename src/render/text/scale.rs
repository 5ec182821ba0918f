//! Terminal styles for findings by state and severity, and the shared names of these scales.

use anstyle::Style;

use super::{BAD, GOOD, HEAD, WARN};
pub(super) use crate::render::names::{
    lookup_text, severity_name as severity, state_name as state,
};

use crate::diagnosis::{Finding, Severity, State};

/// Returns the style for a finding's code.
pub(super) fn style(finding: &Finding) -> Style {
    match (finding.state, finding.severity) {
        (State::Recovered, _) => GOOD,
        (State::Active, Severity::Critical) => BAD,
        (State::Active, Severity::Warning) => WARN,
        (State::Active, Severity::Info) => HEAD,
    }
}
