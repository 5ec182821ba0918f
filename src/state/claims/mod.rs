//! Makes the claims of a diagnosis from all the evidence, so that the impact line, the member table
//! and the full report cannot work out one thing differently.

pub mod counts;
mod logged;
pub mod measurements;
mod start;
mod states;
mod votes;

pub use self::{logged::LoggedStates, votes::Votes};
use super::members::is_learner;
use crate::{
    diagnosis::{Claim, Claims, Effect, Ranked, Subject},
    facts::{Facts, Health, HealthAnswer, MemberIndex},
};

/// Returns the claims about the cluster, given the verdict on it.
pub fn claims(facts: &Facts, ranked: &Ranked) -> Claims {
    let members = || 0..facts.members.len();
    let of_members = members().filter_map(|at| states::of_member(facts, at, &ranked.findings));
    Claims {
        states: of_members.chain(states::of_links(facts, &ranked.findings)).collect(),
        effects: members().filter_map(|at| effect(facts, at)).collect(),
        margin: Votes::of(facts).margin(facts, &ranked.findings),
        measurements: measurements::of_disks(facts),
        start: start::of_impact(facts, ranked),
        counts: ranked.findings.iter().filter_map(|it| it.stated_count.clone()).collect(),
    }
}

/// Returns the result of a member's health checks. A learner fails them by design, and a check
/// that lacked a login shows nothing about clients that have one.
fn effect(facts: &Facts, at: MemberIndex) -> Option<Claim<Effect>> {
    let lacked_login = facts.serves(at) && facts.healthy_answer(at).is_none();
    if is_learner(facts, at) || facts.is_removed(facts.member(at)?) || lacked_login {
        return None;
    }
    let passed = passes_checks(facts, at);
    let agrees = |answer: &&HealthAnswer| (answer.health == Health::Healthy) == passed;
    let answers = || facts.answers_of(at).filter(agrees);
    let took = answers().filter(|_| passed).filter_map(|answer| answer.took).max();
    let took_us = took.and_then(|took| took.as_micros().try_into().ok());
    let about = Subject::Member(facts.key(at));
    Claim::shown_by(about, Effect { passed, took_us }, answers().map(|answer| &answer.quote))
}

/// Whether a member serves, and not only the plain read of `/health`.
pub fn passes_checks(facts: &Facts, at: MemberIndex) -> bool {
    facts.serves(at) && !facts.is_too_slow_for_checks(at) && !denies_health(facts, at)
}

/// Whether a member's own `/health` failed, whatever another check found. An alarm or a missing
/// login also fails it, and neither keeps a member from answering.
fn denies_health(facts: &Facts, at: MemberIndex) -> bool {
    let is_denial = |answer: &HealthAnswer| {
        let line = answer.quote.excerpt().raw().trim_start();
        answer.health == Health::Unhealthy
            && line.starts_with("{\"health\"")
            && !["ALARM", "auth"].iter().any(|reason| line.contains(reason))
    };
    facts.alarms.is_empty() && facts.answers_of(at).any(is_denial)
}
