//! Finds the member that a user names on the command line.

use std::collections::BTreeSet;

use super::Evidence;
use crate::{
    diagnosis::Story,
    facts::{Facts, MemberIndex},
    parse::etcdctl::hex_id,
    text::{Untrusted, escape},
};

/// Maximum number of choices in an error: the members of a large cluster, and as many clients.
const MAX_CHOICES: usize = 14;

/// The chosen member is not in the evidence.
#[derive(Debug, thiserror::Error)]
#[error("the evidence has no member {given}; its members: {known}")]
pub struct UnknownMember {
    pub(super) given: String,
    pub(super) known: String,
}

/// Returns the members with this name, host or ID, those of the member list first.
pub(super) fn members_called(facts: &Facts, given: &str) -> impl Iterator<Item = MemberIndex> {
    facts.expected().chain(0..facts.members.len()).filter(move |at| {
        facts.member(*at).is_some_and(|member| {
            let names = [Some(&member.key), member.name.as_ref(), member.host.as_ref()];
            names.into_iter().flatten().any(|name| name.raw() == given)
                || member.id.is_some() && member.id == hex_id(given)
        })
    })
}

/// Returns the keys of the members with this name, host or ID. The story also names hosts and
/// clients, and it shows long names without their domain, so these count too.
pub(crate) fn member_keys(
    evidence: &Evidence,
    story: &Story,
    given: &str,
) -> Result<BTreeSet<Untrusted>, UnknownMember> {
    let facts = &evidence.facts;
    let members = facts.members.iter().map(|member| &member.key);
    let known: BTreeSet<&Untrusted> =
        members.chain(story.rows.iter().flat_map(|row| &row.members)).collect();
    let mut keys: BTreeSet<Untrusted> =
        members_called(facts, given).map(|at| facts.key(at)).collect();
    if keys.is_empty() {
        keys.extend(known.iter().copied().filter(|key| is_called(key.raw(), given)).cloned());
    }
    if !keys.is_empty() {
        return Ok(keys);
    }
    let mut names: Vec<String> =
        known.iter().take(MAX_CHOICES).map(|key| key.escaped().to_string()).collect();
    names.extend((known.len() > MAX_CHOICES).then(|| "…".to_owned()));
    let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
    Err(UnknownMember { given: escape(given).to_string(), known })
}

fn is_called(key: &str, given: &str) -> bool {
    let host = key.split('.').next().filter(|label| label.contains(char::is_alphabetic));
    key == given || host == Some(given)
}
