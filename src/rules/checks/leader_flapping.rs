//! `leader.flapping`: the leader keeps changing, not counting starts, stops and single transfers.

use super::prelude::*;
use crate::state::{
    history::{Course, History},
    limits::MAX_MILD_PERIOD,
    witness::Witness,
};

/// Minimum number of changes between two metrics samples, usually seconds apart. One can be a
/// leader transfer.
const MIN_CHANGES_BETWEEN_SAMPLES: f64 = 2.0;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let logged = leader_changes::most_changes(facts)
        .filter(|changes| changes.count >= leader_changes::MIN_CHANGES);
    // Each member's samples cover a different period, so use the member with the most changes.
    let measured = facts
        .measured
        .iter()
        .filter_map(|measured| Some((measured, changes_between_samples(measured)?)));
    let measured = measured.reduce(|most, other| if other.1 > most.1 { other } else { most });
    let measured = measured
        .filter(|(measured, changes)| *changes == 0.0 || !rediscovers_same_leader(facts, measured));
    let rising = measured.filter(|(_, changes)| *changes >= MIN_CHANGES_BETWEEN_SAMPLES);
    let draft = match (&logged, rising) {
        (Some(changes), _) => {
            let won = counts::of_leaders(changes.log, leader_changes::WINDOW)
                .filter(|claim| claim.value.n > 1);
            let variant = if won.is_some() { "logged" } else { "lost" };
            let mut draft =
                FindingBuilder::new(variant, line_of(facts, changes.log, changes.first));
            draft.show([line_of(facts, changes.log, changes.last)]);
            draft.counted(won.as_ref().map_or(changes.count, |it| it.value.n)).state_count(won);
            draft
                .time_range(moment(changes.first), moment(changes.last))
                .recovered_if(changes.is_over && rising.is_none());
            let steady = present::steady_leader_after(facts, changes.log, changes.last);
            draft.ended_by(steady.filter(|_| rising.is_none()));
            draft.seen_by = Vec::from_iter(changes.log.member);
            Some(draft)
        }
        (None, Some((measured, changes))) => {
            let quotes =
                measured.samples.iter().filter_map(|sample| sample.gauge(Metric::LeaderChanges));
            let samples = quotes.clone().map(|(_, quote)| quote);
            let (of, rise) = (Counted::LeaderChanges, changes as u64);
            let count = counts::of_counter(facts, measured.member, of, rise, samples);
            let draft = FindingBuilder::from_lines(
                "measured",
                quotes.map(|(_, quote)| member_evidence(facts, measured.member, quote)),
            );
            draft.map(|mut draft| {
                draft.state_count(count);
                draft.seen_by = Vec::from_iter(measured.member);
                draft
            })
        }
        (None, None) => leader_changes::term_rise(facts).map(|run_up| {
            let (log, mark) = run_up.last;
            let mut draft =
                FindingBuilder::new("terms", line_of(facts, run_up.first.0, run_up.first.1));
            draft
                .show([line_of(facts, log, mark)])
                .uncertain_if(!run_up.names_lost)
                .recovered_if(is_long_over(log, mark));
            draft
                .value("terms", run_up.terms)
                .value("hours", run_up.hours)
                .number("hours", run_up.hours);
            draft.time_range(moment(run_up.first.1), moment(mark));
            draft
        }),
    };
    let draft = draft.or_else(|| by_statuses(facts)).or_else(|| by_transfers(facts));
    let draft = draft.map(|mut draft| {
        draft.harms(Harm::Slow).confirmed_if(logged.is_some() && rising.is_some());
        draft
    });
    RuleResult::from_findings(draft, facts.has_logs() || measured.is_some())
}

/// Minimum rise of the term between two statuses. A rolling restart of five members, with two
/// elections for each, reaches ten.
const MIN_TERMS_BETWEEN_STATUSES: u64 = 11;

/// Statuses have no time, so entries stand in for it. An idle Kubernetes cluster writes this many in
/// a few hours; with more for each term, the statuses may be months apart.
const MAX_ENTRIES_PER_TERM: u64 = 100_000;

/// Reports many elections between two outputs of `endpoint status`.
fn by_statuses(facts: &Facts) -> Option<FindingBuilder> {
    let rise = facts.term_rise_between_statuses().filter(|rise| {
        rise.terms >= MIN_TERMS_BETWEEN_STATUSES
            && rise.entries <= rise.terms.saturating_mul(MAX_ENTRIES_PER_TERM)
    })?;
    let lines = rise.quotes.map(|quote| member_evidence(facts, rise.member, quote));
    let mut draft = FindingBuilder::from_lines("statuses", lines)?;
    // A member that was cut off before 3.5 also comes back with a high term.
    draft.value("terms", rise.terms).uncertain_if(true);
    Some(draft)
}

/// Reports a leadership that something transfers again and again. One transfer is maintenance.
fn by_transfers(facts: &Facts) -> Option<FindingBuilder> {
    let moves = History::of_moves(facts, &Witness::all(facts))?;
    let last = moves.episodes.last()?;
    let near = moves.episodes.iter().filter(|one| one.is_near(last, MAX_MILD_PERIOD));
    let transfers: Vec<&Mark> = near.map(|one| one.mark).collect();
    let count = transfers.len() as u64;
    let mut draft = FindingBuilder::new("moved", line_of(facts, last.log, last.mark));
    draft.counted(count).value("moved", "").time_range(None, moment(last.mark));
    draft.state_count(counts::of_events(Counted::Transfers, &transfers));
    draft.recovered_if(moves.course == Course::Over);
    (count >= leader_changes::MIN_CHANGES).then_some(draft)
}

/// Whether a member only reconnects to the same leader, which etcd counts as a change
/// (`etcdserver/raft.go`, 3.0 to 3.7). Either its log shows a single term, or another member was
/// leader throughout the same period.
fn rediscovers_same_leader(facts: &Facts, measured: &SampledMetrics) -> bool {
    let own = facts
        .sightings(msg::RAFT_LEADER_ELECTED)
        .filter(|(log, _)| log.member.is_some() && log.member == measured.member);
    let mut terms =
        own.flat_map(|(_, found)| found.pace.recent()).map(|found| found.term).collect::<Vec<_>>();
    let count = terms.len();
    terms.dedup();
    let led = |other: &SampledMetrics| {
        let leads = |sample: Option<&Exposition>| {
            sample
                .and_then(|sample| sample.gauge(Metric::IsLeader))
                .is_some_and(|(leads, _)| leads > 0.0)
        };
        leads(other.samples.first())
            && leads(other.last())
            && changes_between_samples(other) == Some(0.0)
    };
    let is_one_term = count > 1 && terms.len() == 1 && terms.first().is_some_and(Option::is_some);
    is_one_term
        || facts
            .measured
            .iter()
            .any(|other| other.member != measured.member && led(other) && other.overlaps(measured))
}

/// Changes between the first and the last sample of one process.
fn changes_between_samples(measured: &SampledMetrics) -> Option<f64> {
    let (first, last) =
        (measured.samples.first().filter(|_| measured.samples.len() > 1)?, measured.last()?);
    let value = |metric| Some((first.gauge(metric)?.0, last.gauge(metric)?.0));
    let (start, same) = value(Metric::ProcessStartTime)?;
    let (then, now) = value(Metric::LeaderChanges)?;
    (start == same && now >= then).then_some(now - then)
}
