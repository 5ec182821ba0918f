//! Determines which members respond, for a step that visits each member in turn.

use crate::{
    facts::{Facts, MemberIndex, address_of, is_local},
    platform::PLAIN,
    rules::finding_builder::{FindingBuilder, list},
    sort::StableSort,
    text::Untrusted,
};

/// Adds the unresponsive members (`silent`) and the endpoints of the rest, the leader's last
/// (`answering`). A hung member would otherwise end the loop before the leader's turn. Adds nothing
/// if all respond, a member's state is unknown, or the platform has its own command.
pub(in crate::rules) fn add_responding_members(facts: &Facts, draft: &mut FindingBuilder) {
    let platform = facts.platform.as_ref().map_or(&PLAIN, |known| known.value);
    let goes_round = platform
        .commands("defrag", false)
        .first()
        .is_some_and(|command| command.contains("{each}"));
    let mut answering: Vec<(bool, MemberIndex, &str)> = Vec::new();
    for (at, status) in &facts.statuses {
        let url = status.value.endpoint.raw();
        if !is_local(address_of(url)) && !answering.iter().any(|(_, known, _)| known == at) {
            answering.push((status.value.is_leader == Some(true), *at, url));
        }
    }
    answering.stable_sort_by_key(|(leads, ..)| *leads);
    let has_status = |at: MemberIndex| facts.statuses.iter().any(|(of, _)| *of == at);
    let is_silent = |at: &MemberIndex| {
        let mut answers = facts.answers_of(*at).peekable();
        !has_status(*at) && answers.peek().is_some() && !answers.any(|answer| answer.is_answer())
    };
    let silent: Vec<Untrusted> =
        facts.expected().filter(is_silent).map(|at| facts.key(at)).collect();
    let are_all_known = facts.expected().count() == silent.len() + answering.len();
    if !goes_round || silent.is_empty() || answering.is_empty() || !are_all_known {
        return;
    }
    let addresses: Vec<&str> = answering.into_iter().map(|(.., url)| url).collect();
    draft.value("silent", list(&silent)).value("answering", addresses.join(","));
}
