//! Attributes the output of host tools to members and findings.

use crate::{
    diagnosis::Evidence,
    facts::{Facts, HostToolOutput, MemberIndex},
    rules::finding_builder::FindingBuilder,
    text::Untrusted,
};

/// Returns the member on whose host the output was captured, or which it describes.
pub(in crate::rules) fn member_of(facts: &Facts, shown: &HostToolOutput) -> Option<MemberIndex> {
    shown.host.as_ref().and_then(|host| facts.member_on(host))
}

/// Returns a line of tool output as evidence.
pub(in crate::rules) fn line(facts: &Facts, shown: &HostToolOutput) -> Evidence {
    let member = member_of(facts, shown).map(|at| facts.key(at)).or_else(|| shown.host.clone());
    Evidence::of(shown.quote.clone()).member(member)
}

/// Returns the finding about the member on a host. For an unknown member, returns a finding that
/// names no member and no other host.
pub(in crate::rules) fn finding_on_host<'d>(
    facts: &Facts,
    host: Option<&Untrusted>,
    drafts: &'d mut [FindingBuilder],
) -> Option<&'d mut FindingBuilder> {
    let member = host.and_then(|host| facts.member_on(host));
    let is_same_member = |draft: &&mut FindingBuilder| match member {
        Some(at) => draft.members.contains(&at),
        None => {
            draft.members.is_empty() && draft.other_hosts.iter().all(|other| Some(other) == host)
        }
    };
    drafts.iter_mut().find(is_same_member)
}

/// Starts a finding about the host of the tool output.
pub(in crate::rules) fn draft(
    facts: &Facts,
    variant: &'static str,
    shown: &HostToolOutput,
    line: Evidence,
) -> FindingBuilder {
    let mut draft = FindingBuilder::new(variant, line);
    draft.for_host(member_of(facts, shown), shown.host.as_ref());
    draft
}
