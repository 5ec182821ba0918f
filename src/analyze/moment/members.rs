//! Completes the members of a past moment from their logs, since usually nobody asked them then.

use crate::{
    diagnosis::{Diagnosis, MemberRow},
    facts::Facts,
    state::claims::LoggedStates,
};

/// Adds the states, roles and margin that no answer gives, and removes the members that only later
/// evidence knows.
pub(super) fn complete(diagnosis: &mut Diagnosis, facts: &Facts, logged: &LoggedStates<'_>) {
    let index = |row: &MemberRow| {
        let mut members = facts.members.iter();
        members.position(|it| it.key == row.key && it.id.map(|id| format!("{id:x}")) == row.id)
    };
    let Diagnosis { members, claims, findings, .. } = diagnosis;
    members.retain(|row| {
        let took_part = |at| {
            facts.expected().any(|it| it == at) || facts.logs.iter().any(|it| it.member == Some(at))
        };
        index(row).is_some_and(took_part) || findings.iter().any(|it| it.members.contains(&row.key))
    });
    for row in members.iter_mut().filter(|row| row.health.is_none() && row.state.is_none()) {
        let Some(at) = index(row) else { continue };
        if let Some(claim) = logged.state(at) {
            row.state = Some(claim.value.state.as_str());
            claims.states.push(claim);
        } else if let Some((leader, _)) = logged.leader_of(at) {
            row.role.get_or_insert(if leader == at { "leader" } else { "follower" });
        }
    }
    if !facts.has_answers() {
        claims.margin = logged.reduced_margin();
    }
}
