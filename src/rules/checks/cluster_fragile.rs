//! `cluster.fragile`: a note on cluster sizes and member states that reduce fault tolerance.

use super::prelude::*;
use crate::facts::Member;

/// A page variant, and a function that returns the matching state from the member list.
type MemberCheck = (&'static str, fn(&Member) -> Option<&Known<bool>>);

const MEMBER_CHECKS: [MemberCheck; 2] = [
    ("learner", |member| member.learner.as_ref().filter(|learner| learner.value)),
    ("unstarted", |member| member.started.as_ref().filter(|started| !started.value)),
];

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let (Some(voters), Some(membership)) = (facts.voters(), &facts.membership) else {
        return RuleResult::Unknown(None);
    };
    if facts.is_membership_inferred {
        return RuleResult::Unknown(None);
    }
    let mut drafts = Vec::new();
    let size = match voters {
        1 => Some("one"),
        2 => Some("two"),
        n if n % 2 == 0 => Some("even"),
        _ => None,
    };
    if let Some(variant) = size {
        let mut draft = FindingBuilder::new(variant, Evidence::of(membership.clone()));
        draft.value("voters", voters).value("tolerated", (voters - 1) / 2).number("voters", voters);
        drafts.push(draft);
    }
    for (variant, of) in MEMBER_CHECKS {
        for (at, known) in facts.expected().filter_map(|at| Some((at, of(facts.member(at)?)?))) {
            let mut draft = FindingBuilder::new(variant, Evidence::of(known.quote.clone()));
            draft.for_members([at]);
            drafts.push(draft);
        }
    }
    for draft in &mut drafts {
        draft.harms(Harm::None);
    }
    RuleResult::from_findings(drafts, true)
}
