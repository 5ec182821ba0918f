//! `data.lost`: a member lacks entries that it has acknowledged.

use jiff::SignedDuration;

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::DATA_LOST.search(facts);
    lost_entries(facts, &mut drafts);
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
fn lost_entries(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    // A copy of the member acknowledged the entries under its ID; the member never held them.
    let is_copys = |draft: &FindingBuilder| {
        facts
            .copied_data()
            .any(|copy| [copy.original, copy.member].iter().any(|at| draft.members.contains(at)))
    };
    drafts.retain(|draft| !is_copys(draft));
    if drafts.is_empty() {
        return drafts.extend(bootstrapped_again(facts));
    }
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

/// Reports members that bootstrapped their cluster a second time with the same IDs. Their data
/// directories were emptied, and no member was left to reject them.
fn bootstrapped_again(facts: &Facts) -> Option<FindingBuilder> {
    let is_again = |log: &MemberLog, start: &Sighting| {
        let served = log.log.sightings().filter(|s| s.message.class == Class::Serving);
        start.count > 1
            && log.member.is_some()
            && log.log.ids.len() == 1
            && log.log.clusters.len() <= 1
            && served
                .into_iter()
                .any(|s| start.first.is_before(&s.first) && s.first.is_before(&start.last))
            && log
                .until
                .zip(start.last.when)
                .and_then(|(end, last)| end.difference(&last))
                .is_some_and(|age| age <= MAX_BOOTSTRAP_AGE)
    };
    let found: Vec<_> = facts
        .sightings(msg::MEMBER_STARTING_NEW)
        .filter(|(log, start)| is_again(log, start))
        .collect();
    if found.iter().all(|(log, start)| joins(facts, log) && had_database(log, start).is_none()) {
        return joined_again(facts, &found);
    }
    let (_, first) = found.first()?;
    let mut draft = FindingBuilder::from_lines(
        "founded",
        found.iter().flat_map(|(log, s)| [&s.first, &s.last].map(|mark| line_of(facts, log, mark))),
    )?;
    draft
        .for_members(found.iter().filter_map(|(log, _)| log.member))
        .harms(Harm::Data)
        .value("founded", "yes");
    draft.time_range(moment(&first.last), moment(&first.last));
    if let Some(headless) = found.iter().find_map(|(log, start)| had_database(log, start)) {
        draft.reword_active("headless").value("headless", "yes");
        draft.show([line_of(facts, headless.0, headless.1).note("the database was there")]);
    }
    // During setup, users empty the directories before each attempt.
    if setups::is_being_set_up(facts) {
        draft.harms(Harm::None).at_most(Severity::Info);
    }
    Some(draft)
}

/// Whether a member runs with `--initial-cluster-state=existing`. Without data it then joins its
/// peers, and never forms a cluster.
fn joins(facts: &Facts, log: &MemberLog) -> bool {
    const STATE: &str = "initial-cluster-state";
    let flag = log.member.and_then(|at| facts.flag_of(at, STATE)).map(Untrusted::raw);
    flag.or_else(|| log.log.start.setup.value(STATE)) == Some("existing")
}

/// Reports members that joined with an empty data directory under their old IDs, and serve again.
/// This succeeds only with a newly elected leader, which does not know what they had acknowledged.
fn joined_again(facts: &Facts, starts: &[(&MemberLog, &Sighting)]) -> Option<FindingBuilder> {
    let serving = || starts.iter().filter(|(log, s)| facts.recovery_after(log, &s.last).is_some());
    let (_, first) = serving().next()?;
    let lines = serving().map(|(log, start)| line_of(facts, log, &start.last));
    let mut draft = FindingBuilder::from_lines("rejoined", lines)?;
    draft.for_members(serving().filter_map(|(log, _)| log.member)).recovered_if(true);
    draft.time_range(moment(&first.last), moment(&first.last));
    Some(draft)
}

/// Returns the line where a bootstrapping member found an old database, which means only the WAL is
/// gone. etcd then skips every entry up to the database's index.
fn had_database<'a>(log: &'a MemberLog, start: &Sighting) -> Option<(&'a MemberLog, &'a Mark)> {
    let restored =
        log.log.sightings().find(|s| s.message.id == msg::START_DATABASE_INDEX).map(|s| &s.last)?;
    // Container logs escape the record, and copies may add spaces. Only a parsed number counts.
    let line = restored.quote.excerpt().raw().replace(['\\', ' '], "");
    let index = line
        .rsplit_once("\"index\":")?
        .1
        .split(|c: char| !c.is_ascii_digit())
        .next()?
        .parse::<u64>()
        .ok()?;
    (index > 0 && start.last.is_before(restored)).then_some((log, restored))
}

/// A cluster that was recreated longer ago than this is the one its users expect.
const MAX_BOOTSTRAP_AGE: SignedDuration = SignedDuration::from_hours(24);
