//! Attributes the output of host tools to members and findings.

use crate::{
    diagnosis::Evidence,
    facts::{Facts, MemberAt, Shown},
    rules::finding_builder::Draft,
    text::Untrusted,
};

/// Returns the member on whose host the output was captured, or which it describes.
pub(in crate::rules) fn member_of(facts: &Facts, shown: &Shown) -> Option<MemberAt> {
    shown.host.as_ref().and_then(|host| facts.member_on(host))
}

/// Returns a line of tool output as evidence.
pub(in crate::rules) fn line(facts: &Facts, shown: &Shown) -> Evidence {
    let member = member_of(facts, shown).map(|at| facts.key(at)).or_else(|| shown.host.clone());
    Evidence::of(shown.quote.clone()).member(member)
}

/// Returns the finding about the member on a host. For an unknown member, returns a finding that names no member and no other host.
pub(in crate::rules) fn draft_on<'d>(facts: &Facts, host: Option<&Untrusted>, drafts: &'d mut [Draft]) -> Option<&'d mut Draft> {
    let member = host.and_then(|host| facts.member_on(host));
    let is_its = |draft: &&mut Draft| match member {
        Some(at) => draft.members.contains(&at),
        None => draft.members.is_empty() && draft.others.iter().all(|other| Some(other) == host),
    };
    drafts.iter_mut().find(is_its)
}

/// Starts a finding about the host of the tool output.
pub(in crate::rules) fn draft(facts: &Facts, variant: &'static str, shown: &Shown, line: Evidence) -> Draft {
    let mut draft = Draft::new(variant, line);
    draft.on(member_of(facts, shown), shown.host.as_ref());
    draft
}
