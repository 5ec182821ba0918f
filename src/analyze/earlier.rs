//! Keeps the findings of earlier collections when the inputs also include a later one.

use jiff::Timestamp;

use crate::{
    diagnosis::{Finding, Outcome, Severity, State, rank},
    facts::{
        Facts, FactsBuilder,
        times::{CollectionRound, Text, collection_rounds, is_below},
    },
    rules::{RULES, RuleRelations, from_earlier_collection, health, risks::is_of_future},
    words::Words,
};

/// The facts from the collections of one earlier time.
#[derive(Debug)]
pub struct Earlier {
    /// The time at which the last of these collections ended.
    until: Timestamp,
    pub(super) facts: Facts,
}

/// Gathers the facts of each collection time except the last, oldest first.
pub(super) fn gather(texts: &[Text]) -> Vec<Earlier> {
    let mut times = collection_rounds(texts);
    times.pop();
    let analyze_round = |time: CollectionRound<'_>| {
        let own = texts
            .iter()
            .filter(|(path, ..)| time.folders.iter().any(|folder| is_below(path, folder)));
        Earlier { until: time.until, facts: FactsBuilder::gather(own.cloned().collect()) }
    };
    times.into_iter().map(analyze_round).collect()
}

/// Returns the causes that only earlier collections show, marked as past.
pub(super) fn findings(earlier: &[Earlier], present: &[Finding], words: &Words) -> Vec<Finding> {
    let mut out: Vec<Finding> = Vec::new();
    for Earlier { until, facts } in earlier {
        let found = RULES.iter().flat_map(|rule| match rule.apply(facts, words) {
            Outcome::Fail(findings) => findings,
            _ => Vec::new(),
        });
        // A risk that is gone was never a fault.
        let found = found.filter(|finding| !is_of_future(finding));
        let ranked = rank(found.collect(), &health::assess(facts, &[], &[], words), &RuleRelations);
        for finding in ranked.findings.into_iter().filter(Finding::is_cause) {
            let is_same = |other: &Finding| {
                let share = other.members.is_empty()
                    || finding.members.is_empty()
                    || other.members.iter().any(|m| finding.members.contains(m));
                // A note on a past absence says less than the collection that saw it.
                let is_note = other.state == State::Recovered && other.severity == Severity::Info;
                other.code == finding.code && share && !is_note
            };
            if !present.iter().chain(&out).any(is_same) {
                out.push(from_earlier_collection(finding, *until, words));
            }
        }
    }
    out
}
