//! Builds a finding from complaints.

use std::collections::BTreeSet;

use super::{Complaint, Party, pairs};
use crate::{
    diagnosis::{Evidence, Link},
    facts::{Facts, Health, MemberIndex},
    parse::logbook::Mark,
    rules::finding_builder::{FindingBuilder, Harm, line_of, moment},
};

/// The finding that complaints make. Its variants are `active` and `recovered`.
pub(in crate::rules) fn draft(
    facts: &Facts,
    first: &Complaint<'_>,
    complaints: &[Complaint<'_>],
    named: &BTreeSet<Party>,
    cures: Option<Vec<Evidence>>,
) -> FindingBuilder {
    let mut draft = describe(facts, first, complaints, named);
    // A log line and an unhealthy response from the named member are independent evidence.
    let is_missed =
        |at: &MemberIndex| facts.answers_of(*at).any(|answer| answer.health != Health::Healthy);
    let are_missed = !draft.members.is_empty() && draft.members.iter().all(is_missed);
    // A single member that complains about several may be the isolated one.
    let is_one_view = named.len() > 1 && complaints.iter().all(|a| std::ptr::eq(a.log, first.log));
    let is_untold = is_one_view
        && !are_missed
        && !facts.expected().any(|at| facts.healthy_answer(at).is_some());
    draft
        .harms(if is_untold { Harm::Untold } else { Harm::Missing })
        .confirmed_if(are_missed && cures.is_none());
    if let Some(cures) = cures {
        draft.reword("recovered").recovered_if(true).show(cures.into_iter().take(8));
    }
    draft
}

/// Builds a finding with only names, lines, counts and times, without assessing the members.
pub(in crate::rules) fn describe(
    facts: &Facts,
    first: &Complaint<'_>,
    complaints: &[Complaint<'_>],
    named: &BTreeSet<Party>,
) -> FindingBuilder {
    let mut draft = FindingBuilder::new("active", line_of(facts, first.log, first.last));
    for party in named {
        match party {
            Party::Member(at) => draft.members.push(*at),
            Party::Other(word) => draft.other_hosts.push(word.clone()),
        }
    }
    let key = |party: &Party| match party {
        Party::Member(at) => facts.key(*at),
        Party::Other(word) => word.clone(),
    };
    draft.links =
        pairs(complaints).into_iter().map(|(by, of)| Link { from: key(by), to: key(of) }).collect();
    draft.seen_by = complaints
        .iter()
        .filter_map(|a| a.log.member)
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect();
    let begin =
        complaints.iter().map(|a| a.first).reduce(|a, b| if b.is_before(a) { b } else { a });
    let end = Mark::latest(complaints.iter().map(|a| a.last));
    draft
        .time_range(begin.and_then(moment), end.and_then(moment))
        .counted(complaints.iter().map(|a| a.count).sum());
    draft.show(
        complaints.iter().take(8).map(|complaint| line_of(facts, complaint.log, complaint.last)),
    );
    draft
}
