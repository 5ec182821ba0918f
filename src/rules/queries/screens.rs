//! Screens of a host's own tools: whose they are, and to which finding they belong.

use crate::{
    diagnosis::Evidence,
    facts::{Facts, MemberAt, Shown},
    rules::finding_builder::Draft,
    text::Untrusted,
};

/// The member on whose host a screen was taken, or which it is about.
pub(in crate::rules) fn member_of(facts: &Facts, shown: &Shown) -> Option<MemberAt> {
    shown.host.as_ref().and_then(|host| facts.member_on(host))
}

/// A screen's line as evidence.
pub(in crate::rules) fn line(facts: &Facts, shown: &Shown) -> Evidence {
    let member = member_of(facts, shown).map(|at| facts.key(at)).or_else(|| shown.host.clone());
    Evidence::of(shown.quote.clone()).member(member)
}

/// The draft that is about the member on a host; where neither says whose it is, the only one.
pub(in crate::rules) fn draft_on<'d>(facts: &Facts, host: Option<&Untrusted>, drafts: &'d mut [Draft]) -> Option<&'d mut Draft> {
    let member = host.and_then(|host| facts.member_on(host));
    let is_its = |draft: &&mut Draft| match member {
        Some(at) => draft.members.contains(&at),
        None => draft.members.is_empty() && draft.others.iter().all(|other| Some(other) == host),
    };
    drafts.iter_mut().find(is_its)
}

/// A draft of whoever is on the host of a screen.
pub(in crate::rules) fn draft(facts: &Facts, variant: &'static str, shown: &Shown, line: Evidence) -> Draft {
    let mut draft = Draft::new(variant, line);
    draft.on(member_of(facts, shown), shown.host.as_ref());
    draft
}
