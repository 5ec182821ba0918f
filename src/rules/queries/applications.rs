//! Findings from the errors that the services on a host keep logging about etcd.

use crate::{
    diagnosis::{Evidence, Severity},
    facts::Facts,
    parse::application_errors::ApplicationError,
    rules::finding_builder::{FindingBuilder, Harm, moment},
    sort::StableSort,
    state::applications::failing,
    text::Untrusted,
};

/// Returns the last line of an error as evidence.
pub(in crate::rules) fn line(host: &Untrusted, error: &ApplicationError) -> Evidence {
    Evidence::of(error.last.quote.clone()).at(moment(&error.last)).member(Some(host.clone()))
}

/// Starts a finding about the first service with such an error. The page gets `{error}`.
pub(in crate::rules) fn draft(
    facts: &Facts,
    variant: &'static str,
    is_meant: impl Fn(&ApplicationError) -> bool,
) -> Option<FindingBuilder> {
    let (host, error) = failing(facts).find(|(_, error)| is_meant(error))?;
    let mut draft = FindingBuilder::new(variant, line(host, error));
    draft.harms(Harm::None).at_most(Severity::Warning).value("error", error.text);
    draft.seen_by.extend(facts.only_member_on(host));
    Some(draft)
}

/// Returns the units whose errors are among the quoted lines.
pub(in crate::rules) fn quoted_units(facts: &Facts, evidence: &[Evidence]) -> Vec<Untrusted> {
    let is_quoted =
        |error: &ApplicationError| evidence.iter().any(|shown| shown.quote == error.last.quote);
    let quoted = failing(facts).filter(|(_, error)| is_quoted(error));
    let mut units: Vec<Untrusted> = quoted.map(|(_, error)| error.unit.clone()).collect();
    units.stable_sort();
    units.dedup();
    units
}
