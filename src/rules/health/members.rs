//! Problems with membership and running state: contradictory member lists, and logs that end with a
//! stop.

use super::{
    logged::answered_since,
    unexplained::{Trouble, trouble_at},
};
use crate::{
    catalog::messages::Class,
    facts::{Facts, MemberLog},
    parse::logbook::Mark,
    words::{Values, Words, fill},
};

/// Reports member lists that contradict each other, or a list with a duplicate member.
pub(super) fn inconsistent_lists(facts: &Facts, words: &Words) -> Option<Trouble> {
    if let Some((shared, quote)) = facts.doubled_member() {
        return Some(trouble_at(
            facts,
            words.trouble.doubled,
            quote,
            None,
            [("shared", shared.escaped().to_string())],
        ));
    }
    let (a, b) = facts.contradicting_lists()?;
    let why =
        fill(words.trouble.lists, &Values::from([("a", a.quote.place()), ("b", b.quote.place())]));
    Some(Trouble::new(why, Some(a.quote.clone())))
}

/// Reports a member whose last status has no leader.
pub(super) fn without_leader(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (at, status) =
        facts.statuses.iter().find(|(_, row)| row.value.has_leader == Some(false))?;
    Some(trouble_at(facts, words.trouble.no_leader, &status.quote, Some(*at), []))
}

/// Reports a member that was stopped and shows no later activity.
pub(super) fn stopped_member(facts: &Facts, words: &Words) -> Option<Trouble> {
    let (log, mark) = facts
        .logs
        .iter()
        .filter(|log| !log.is_prose)
        .find_map(|log| Some((log, final_stop(facts, log)?)))?;
    Some(match &mark.as_read {
        Some(when) => trouble_at(
            facts,
            words.trouble.stopped,
            &mark.quote,
            log.member,
            [("when", when.escaped().to_string())],
        ),
        None => trouble_at(facts, words.trouble.stopped, &mark.quote, log.member, []),
    })
}

/// Returns the stop with which a member's logs end. All logs of one host belong to one member.
fn final_stop<'a>(facts: &'a Facts, log: &'a MemberLog) -> Option<&'a Mark> {
    let stop = Mark::latest(
        log.log.sightings().filter(|s| s.message.class == Class::Stop).map(|s| &s.last),
    )?;
    if answered_since(facts, log, stop.when) || log.member.is_some_and(|at| is_running(facts, at)) {
        return None;
    }
    let is_own = |other: &&MemberLog| {
        std::ptr::eq(*other, log) || log.member.is_some() && other.member == log.member
    };
    let runs = |class: Class| matches!(class, Class::Start | Class::Serving | Class::PeerUp);
    let mut signs = facts.logs.iter().filter(is_own).flat_map(|own| own.log.sightings());
    let has_restarted = signs.any(|s| runs(s.message.class) && stop.is_before(&s.last));
    (!has_restarted).then_some(stop)
}

/// Whether the member was running when the evidence was collected.
fn is_running(facts: &Facts, at: usize) -> bool {
    facts.healthy_answer(at).is_some()
        || facts.member(at).is_some_and(|member| member.runs.is_some())
}
