//! Withdraws a host that was guessed from a heading, a container or a path, if its member has a
//! stated one.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    facts::{Facts, MemberIndex, members::copied_data::is_home_of},
    text::Untrusted,
};

/// Turns the guessed hosts of a member's logs into labels, if another of its logs has a stated one.
/// Otherwise `=== restart-2 ===` would pass for a second machine with a copy of the member's data.
pub(super) fn yield_to_stated(facts: &mut Facts, guessed: &BTreeSet<Untrusted>) {
    let fits_no_member = |host: &&Untrusted| !facts.members.iter().any(|it| is_home_of(host, it));
    let guessed: BTreeSet<&Untrusted> = guessed.iter().filter(fits_no_member).collect();
    let is_guessed =
        |host: &Option<Untrusted>| host.as_ref().is_some_and(|it| guessed.contains(it));
    let stated: BTreeMap<MemberIndex, Untrusted> = facts
        .logs
        .iter()
        .filter(|log| !is_guessed(&log.writer.host))
        .filter_map(|log| log.member.zip(log.writer.host.clone()))
        .collect();
    for log in facts.logs.iter_mut().filter(|log| is_guessed(&log.writer.host)) {
        if log.member.is_some_and(|at| stated.contains_key(&at)) {
            log.writer.label = log.writer.host.take();
        }
    }
    for (at, host) in stated {
        if let Some(member) = facts.members.get_mut(at).filter(|it| is_guessed(&it.host)) {
            if member.host.as_ref() == Some(&member.key) {
                member.key = host.clone();
            }
            member.host = Some(host);
        }
    }
}
