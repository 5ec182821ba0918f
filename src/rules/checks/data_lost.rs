//! `data.lost`: a member lacks entries that it has acknowledged.

mod founded;

use jiff::SignedDuration;

use super::prelude::*;
use crate::state::{
    copies::{Copies, Stake, cluster_state, database_found},
    limits::MAX_FOUNDING_AGE,
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::DATA_LOST.search(facts);
    let copies = Copies::of(facts);
    lost_entries(facts, &copies, &mut drafts);
    if drafts.is_empty() {
        let starts = second_starts(facts);
        let found = without_wal(facts, &starts).or_else(|| founded::finding(facts, &copies));
        drafts.extend(found.or_else(|| joined_again(facts, &starts)));
    } else if copies.is_cluster_new() {
        drafts.splice(0..0, founded::finding(facts, &copies));
    }
    add_for_remaining_members(facts, &mut drafts, deleted_while_running);
    RuleResult::from_logs(facts, drafts)
}

/// Reports a member that runs although its data directory is gone. It writes to files that it still
/// has open, until its next cleanup of old files stops it; `wal.missing` reports that end.
fn deleted_while_running(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (runs, listing) = (facts.member(at)?.runs.as_ref()?, facts.lacks_data_dir(at)?);
    let last_line = |id| {
        let own = facts.sightings(id).filter(|(log, _)| log.member == Some(at));
        Mark::latest(own.map(|(_, seen)| &seen.last))
    };
    // A process that has only just started may not have created the directory yet.
    let has_opened_data = facts.healthy_answer(at).is_some()
        || last_line(msg::SERVING_SERVER_STARTED).is_some_and(|opened| {
            last_line(msg::START_SERVER).is_none_or(|start| start.is_before(opened))
        });
    if !has_opened_data || last_line(msg::DATA_FOLDER_GONE).is_some() {
        return None;
    }
    let mut draft = FindingBuilder::new("deleted", member_evidence(facts, at, listing));
    draft.show([member_evidence(facts, at, runs)]).for_members([at]).harms(Harm::Data);
    Some(draft)
}

/// The cluster size assumed when it is unknown: the largest that etcd's FAQ recommends.
const MAX_VOTERS: usize = 7;

/// Adds the last index of the member's raft log, which distinguishes an empty data directory from
/// an old one.
fn lost_entries(facts: &Facts, copies: &Copies<'_>, drafts: &mut Vec<FindingBuilder>) {
    // A copy of the member acknowledged the entries under its ID; the member never held them.
    let is_copys = |draft: &FindingBuilder| {
        facts
            .copied_data()
            .any(|copy| [copy.original, copy.member].iter().any(|at| draft.members.contains(at)))
    };
    // The leader of a new cluster has another log, and stops the member that has the old one.
    let is_last_copy = |at: &MemberIndex| matches!(copies.stake(*at), Stake::OnlyCopy(_));
    drafts.retain(|draft| !is_copys(draft) && !draft.members.iter().any(is_last_copy));
    // A new log starts with one entry per initial member, or none with `existing`. More entries
    // mean that it was in use.
    let fresh = facts.voters().unwrap_or(MAX_VOTERS) as u64;
    for draft in drafts {
        let seen =
            facts.logs.iter().filter(|log| log.member.is_none_or(|at| draft.members.contains(&at)));
        let reach =
            seen.flat_map(|log| log.log.sightings()).find_map(|s| Some((s.reach?, s.message.id)));
        let Some(((asked, held), id)) = reach else {
            draft.reword_active("gap");
            continue;
        };
        draft
            .value("asked", asked)
            .value("held", held)
            .number("asked_index", asked)
            .number("last_index", held);
        draft.reword_active(match id {
            // The commit index is stored in the same WAL that lost its tail, so this is not an
            // older copy.
            msg::RAFT_COMMIT_BEYOND_LOG => "torn",
            _ if is_cut_short(facts, draft) => "torn",
            _ if held <= fresh => "wiped",
            _ => "older",
        });
        setups::add_earlier_data_dir(facts, draft);
    }
}

/// Whether etcd truncated the WAL at a damaged record, and then stopped soon after over the missing
/// entries.
fn is_cut_short(facts: &Facts, draft: &FindingBuilder) -> bool {
    const SOON: SignedDuration = SignedDuration::from_mins(1);
    let is_affected_log = |log: &MemberLog| log.member.is_none_or(|at| draft.members.contains(&at));
    let repaired = || {
        facts
            .sightings(msg::WAL_REPAIRED)
            .filter(|(log, _)| is_affected_log(log))
            .filter_map(|(_, seen)| seen.last.when)
    };
    let panics = lines::DATA_LOST
        .messages
        .iter()
        .flat_map(|id| facts.sightings(*id))
        .filter(|(log, _)| is_affected_log(log));
    let mut firsts = panics.filter_map(|(_, seen)| seen.first.when);
    firsts.any(|first| {
        repaired().any(|cut| {
            first
                .difference(&cut)
                .is_some_and(|since| since >= SignedDuration::ZERO && since < SOON)
        })
    })
}

/// Returns the recent starts without a WAL of members that had served under the same IDs.
fn second_starts(facts: &Facts) -> Vec<(&MemberLog, &Sighting)> {
    let is_second = |(log, start): &(&MemberLog, &Sighting)| {
        let mut served = log.log.sightings().filter(|s| s.message.class == Class::Serving);
        let age = log.until.zip(start.last.when).and_then(|(end, last)| end.difference(&last));
        let has_same_ids = log.log.ids.len() == 1 && log.log.clusters.len() <= 1;
        log.member.is_some()
            && has_same_ids
            && served.any(|s| start.first.is_before(&s.first) && s.first.is_before(&start.last))
            && age.is_some_and(|age| age <= MAX_FOUNDING_AGE)
    };
    facts.sightings(msg::MEMBER_STARTING_NEW).filter(is_second).collect()
}

/// Reports members that started without their WAL, beside the database that they had.
fn without_wal(facts: &Facts, starts: &[(&MemberLog, &Sighting)]) -> Option<FindingBuilder> {
    let found = |(log, start): &(&MemberLog, &Sighting)| {
        Some(line_of(facts, log, database_found(log, &start.last)?).note("the database was there"))
    };
    let (database, (_, first)) = starts.iter().find_map(found).zip(starts.first())?;
    let lines = starts.iter().map(|(log, start)| line_of(facts, log, &start.last));
    let mut draft = FindingBuilder::from_lines("headless", lines.chain([database]))?;
    draft.for_members(starts.iter().filter_map(|(log, _)| log.member)).harms(Harm::Data);
    draft.time_range(moment(&first.last), moment(&first.last)).value("founded", "yes");
    Some(draft)
}

/// Reports members that joined with an empty data directory under their old IDs, and serve again.
/// This succeeds only with a newly elected leader, which does not know what they had acknowledged.
fn joined_again(facts: &Facts, starts: &[(&MemberLog, &Sighting)]) -> Option<FindingBuilder> {
    let serving = || {
        let joined = starts.iter().filter(|(log, _)| cluster_state(facts, log) == Some("existing"));
        joined.filter(|(log, start)| facts.recovery_after(log, &start.last).is_some())
    };
    let (_, first) = serving().next()?;
    let lines = serving().map(|(log, start)| line_of(facts, log, &start.last));
    let mut draft = FindingBuilder::from_lines("rejoined", lines)?;
    draft.for_members(serving().filter_map(|(log, _)| log.member)).recovered_if(true);
    draft.time_range(moment(&first.last), moment(&first.last));
    Some(draft)
}
