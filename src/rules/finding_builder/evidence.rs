//! Turns log lines, answers and signs of recovery into the evidence of a finding.

use crate::{
    bundle::Quote,
    diagnosis::{Evidence, Moment},
    facts::{Facts, MemberIndex, MemberLog, Recovery},
    parse::logbook::Mark,
};

/// A log line as evidence.
pub(in crate::rules) fn line_of(facts: &Facts, log: &MemberLog, mark: &Mark) -> Evidence {
    let member = log.member.map(|at| facts.key(at)).or_else(|| log.writer.host.clone());
    Evidence::of(mark.quote.clone()).at(moment(mark)).member(member)
}

/// Returns a member's metric or response as evidence.
pub(in crate::rules) fn member_evidence(
    facts: &Facts,
    member: impl Into<Option<MemberIndex>>,
    quote: &Quote,
) -> Evidence {
    Evidence::of(quote.clone()).member(member.into().map(|at| facts.key(at)))
}

/// Returns the sign of recovery as evidence.
pub(in crate::rules) fn recovery_evidence(cure: &Recovery) -> Vec<Evidence> {
    match cure {
        Recovery::Healthy(quote) => vec![Evidence::of(quote.clone())],
        Recovery::Serving(mark) => vec![Evidence::of(mark.quote.clone()).at(moment(mark))],
        Recovery::AllHealthy(quotes) => quotes.iter().cloned().map(Evidence::of).collect(),
    }
}

/// Returns the time at which a line was written.
pub(in crate::rules) fn moment(mark: &Mark) -> Option<Moment> {
    let as_read = mark.as_read.clone()?;
    Some(Moment { at: mark.when.and_then(|when| when.instant()), as_read })
}
