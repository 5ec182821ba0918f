//! Losses of the quorum that are over.

use jiff::SignedDuration;

use crate::{
    facts::{Crash, WithoutLeader},
    rules::checks::prelude::*,
};

/// An outage that is over, with its times.
pub(super) fn past_outage(facts: &Facts, time: &WithoutLeader<'_>) -> FindingBuilder {
    let WithoutLeader { log, from, until, elections, is_cluster_wide: of_all, shown, .. } = time;
    let variant = if *of_all { "over" } else { "over-alone" };
    let mut draft = FindingBuilder::new(variant, line_of(facts, log, from));
    draft.show(shown.iter().take(5).map(|(log, mark)| line_of(facts, log, mark)));
    draft.show([line_of(facts, log, until).note("a later sign of health")]).recovered_if(true);
    draft.seen_by = Vec::from_iter(log.member);
    if !of_all {
        draft.for_members(log.member).at_most(Severity::Warning);
    }
    if let (Some(first), Some(last)) = (&from.as_read, &until.as_read) {
        draft.value("from", first.escaped()).value("until", last.escaped());
    }
    draft.counted(*elections).time_range(moment(from), moment(until));
    draft
}

/// Reports members that had no leader in an earlier answer and have one in the last.
pub(super) fn leaderless_earlier(facts: &Facts) -> Option<FindingBuilder> {
    let back = || facts.earlier.comebacks.iter().filter(|comeback| comeback.was_leaderless);
    let lines = back().map(|back| member_evidence(facts, back.member, &back.before));
    let mut draft = FindingBuilder::from_lines("leader-back", lines)?;
    let after = back().take(1).map(|back| member_evidence(facts, back.member, &back.after));
    draft
        .show(after.map(|line| line.note("a later sign of health")))
        .for_members(back().map(|back| back.member))
        .recovered_if(true)
        .at_most(Severity::Warning);
    Some(draft)
}

/// Reports a recent outage in which too many members were stopped. No log shows a failed election
/// unless it is that of a member which kept running.
pub(super) fn stopped_together(facts: &Facts) -> Option<FindingBuilder> {
    facts.expected().find_map(|at| {
        let absence = present::Absence::of(facts, at).filter(|it| it.left.0.member == Some(at))?;
        let away = present::absent_together(facts, &absence)?;
        let lines = away.iter().map(|(at, quote)| member_evidence(facts, *at, quote));
        let mut draft = FindingBuilder::from_lines("over-stopped", lines)?;
        let (log, back) = absence.back;
        draft
            .show([line_of(facts, log, back).note("a later sign of health")])
            .for_members(away.iter().map(|(at, _)| *at))
            .recovered_if(true)
            .time_range(None, moment(back));
        Some(draft)
    })
}

/// Members that start within this time of each other were down together.
const MAX_START_GAP: SignedDuration = SignedDuration::from_secs(2);

/// Reports a past outage in which too many members for a quorum crashed and restarted together,
/// followed by an election.
pub(super) fn crashed_together(facts: &Facts) -> Option<FindingBuilder> {
    let voters = facts.voters()?;
    let crashes: Vec<Crash<'_>> =
        facts.crashes().filter(|crash| facts.expected().any(|at| at == crash.member)).collect();
    let last = Mark::latest(crashes.iter().map(|crash| crash.start))?;
    let is_one =
        |crash: &&Crash<'_>| last.since(crash.start).is_some_and(|gap| gap.abs() <= MAX_START_GAP);
    let gone: Vec<&Crash<'_>> = crashes.iter().filter(is_one).collect();
    let elections = gone.iter().flat_map(|crash| {
        crash.log.log.raft.elections().map(|(_, election)| (crash.log, &election.mark))
    });
    let (log, until) = elections
        .filter(|(_, mark)| last.is_before(mark))
        .reduce(|a, b| if b.1.is_before(a.1) { b } else { a })?;
    let is_lost = is_quorum_lost(voters, gone.len());
    let mut draft = FindingBuilder::from_lines(
        "over-crashed",
        gone.iter().map(|crash| line_of(facts, crash.log, crash.start)).filter(|_| is_lost),
    )?;
    draft
        .show([line_of(facts, log, until).note("a later sign of health")])
        .recovered_if(true)
        .time_range(moment(last), moment(until));
    draft.values.extend(until.as_read.as_ref().map(|until| ("until", until.escaped().to_string())));
    Some(draft)
}
