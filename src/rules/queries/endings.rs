//! Determines how a stopped member exited when no error shows it: on request, or abruptly like a
//! killed process.

use super::presence::final_exit;
use crate::{
    catalog::{messages::Class, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
    rules::finding_builder::{FindingBuilder, line_of},
};

/// How a process ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    /// The process received a stop signal.
    Asked,
    /// The log ends abruptly.
    Silent,
}

/// Adds the value `asked` or `cut` and the evidence, if all members of a finding exited in the same
/// way.
pub(in crate::rules) fn add_exit_kind(facts: &Facts, draft: &mut FindingBuilder) {
    let endings: Vec<_> = draft.members.iter().filter_map(|at| ending_of(facts, *at)).collect();
    let Some((ending, ..)) = endings.first().filter(|_| endings.len() == draft.members.len())
    else {
        return;
    };
    if endings.iter().any(|(other, ..)| other != ending) {
        return;
    }
    let (value, note) = match ending {
        Ending::Asked => ("asked", "it was told to stop"),
        Ending::Silent => ("cut", "the last line of its log"),
    };
    draft
        .value(value, "")
        .show(endings.iter().map(|(_, log, mark)| line_of(facts, log, mark).note(note)));
}

fn ending_of(facts: &Facts, at: MemberIndex) -> Option<(Ending, &MemberLog, &Mark)> {
    let member = facts.member(at).filter(|member| member.not_running.is_some())?;
    if final_exit(facts, at).is_some() {
        return None;
    }
    let mut own = facts.logs.iter().filter(|log| log.member == Some(at) && !log.is_prose);
    let log = own.next().filter(|_| own.next().is_none())?;
    let latest = |is_it: &dyn Fn(&Sighting) -> bool| {
        Mark::latest(log.log.sightings().filter(|s| is_it(s)).map(|s| &s.last))
    };
    let lived = latest(&|s| matches!(s.message.class, Class::Start | Class::Serving));
    let stop = latest(&|s| s.message.id == msg::STOP_SIGNAL)
        .filter(|stop| lived.is_none_or(|lived| lived.is_before(stop)));
    if let Some(stop) = stop {
        return Some((Ending::Asked, log, stop));
    }
    let lived = lived?;
    // Only a log collected on the host is known to be complete.
    let is_whole =
        facts.collections.iter().any(|of| member.host.as_ref() == Some(&of.host) && of.finished);
    let ends = latest(&|s| s.message.class == Class::Stop).is_some_and(|end| lived.is_before(end));
    let has_trouble = log.log.unknown.iter().any(|mark| lived.is_before(mark));
    log.log
        .last
        .as_ref()
        .filter(|_| is_whole && !ends && !has_trouble)
        .map(|last| (Ending::Silent, log, last))
}
