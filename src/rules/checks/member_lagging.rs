//! `member.lagging`: a follower is so far behind that it needs a snapshot, or its responses are
//! dropped.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use super::prelude::*;
use crate::parse::etcdctl::Status;
use crate::rules::thresholds::SNAPSHOT_CATCH_UP_ENTRIES;

/// Maximum index difference in one command's output for a healthy cluster, whose members are
/// queried one after another.
const MAX_NORMAL_INDEX_GAP: u64 = 1000;

/// Minimum number of snapshots to one follower. A restart or repair explains fewer.
const MANY_SNAPSHOTS: u64 = 3;

/// Raft message types that only a follower sends.
const FOLLOWER_RESPONSES: &[&str] = &["MsgAppResp", "MsgHeartbeatResp"];

/// Minimum number of dropped messages; fewer are noise.
const MIN_DROPPED: u64 = 2;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let drafts: Vec<FindingBuilder> =
        (0..facts.members.len()).filter_map(|at| assess(facts, at)).collect();
    let others = facts
        .logs
        .iter()
        .filter(|log| log.member.is_none())
        .filter_map(|log| by_dropped(facts, log));
    let is_compared = statuses_by_text(facts).values().any(|same| same.len() > 1);
    RuleResult::from_findings(drafts.into_iter().chain(others), is_compared)
}

/// Snapshots that went to a member.
struct Snapshots<'a> {
    count: u64,
    seen: Vec<(&'a MemberLog, &'a Sighting)>,
}

fn assess(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    if facts.is_non_member(at) || is_gone(facts, at) {
        return None;
    }
    let snapshots = snapshots(facts, at);
    let gap = gap(facts, at);
    let is_leader =
        facts.member(at).and_then(|m| m.leader.as_ref()).is_some_and(|leads| leads.value);
    let unapplied = unapplied(facts, at);
    let is_unapplied = unapplied.is_some();
    if let Some((behind, lines)) = unapplied
        .or(gap.clone())
        .filter(|(behind, _)| *behind > SNAPSHOT_CATCH_UP_ENTRIES && !is_leader)
    {
        let mut draft = FindingBuilder::from_lines("behind", lines)?;
        draft
            .value("behind", behind)
            .number("entries_behind", behind)
            .confirmed_if(snapshots.count > 0);
        draft.values.extend(is_unapplied.then(|| ("unapplied", String::new())));
        if let Some(quote) = facts.halted(at) {
            draft.show([member_evidence(facts, at, quote)]).value("halted", "");
        }
        return Some(with_snapshots(facts, at, draft, &snapshots));
    }
    if let Some(quote) = facts.backlog_rejection(at) {
        return Some(with_snapshots(
            facts,
            at,
            FindingBuilder::new("refusing", member_evidence(facts, at, quote)),
            &snapshots,
        ));
    }
    let own = facts
        .logs
        .iter()
        .filter(|log| log.member == Some(at))
        .find_map(|log| by_dropped(facts, log));
    if own.is_some() {
        return own;
    }
    by_snapshots(facts, at, &snapshots, gap)
}

/// Reports a member that received one snapshot and is still unhealthy, or received several.
fn by_snapshots(
    facts: &Facts,
    at: MemberIndex,
    snapshots: &Snapshots<'_>,
    gap: Option<(u64, Vec<Evidence>)>,
) -> Option<FindingBuilder> {
    let (log, newest) = snapshots.seen.first()?;
    if snapshots.count < MANY_SNAPSHOTS && (is_joining(facts, at) || has_joined(facts, at)) {
        return None;
    }
    // One healthy response among many failures does not make it healthy.
    let (good, bad): (Vec<&HealthAnswer>, Vec<&HealthAnswer>) =
        facts.answers_of(at).partition(|answer| answer.health == Health::Healthy);
    let is_healthy = !good.is_empty() && bad.len() <= good.len();
    let is_close = gap.as_ref().map(|(behind, _)| *behind <= MAX_NORMAL_INDEX_GAP);
    let is_asked = facts.health.iter().any(|answer| answer.health == Health::Healthy);
    // Each further snapshot means that it fell behind again, so a healthy response in between is no
    // recovery.
    let is_again = snapshots.count >= MANY_SNAPSHOTS
        && is_collected_soon(facts, &newest.last)
        && !snapshots.seen.iter().all(|(log, seen)| present::is_overdue(facts, log, seen));
    let has_caught_up = is_healthy && is_close != Some(false) && !is_again;
    // If it was not queried, its own log can show that it applied the snapshot.
    let is_taken = facts.answers_of(at).next().is_none()
        && snapshots.count < MANY_SNAPSHOTS
        && has_taken(facts, at, &newest.last);
    let is_over = has_caught_up || is_taken || is_long_over(log, &newest.last);
    let is_bad = is_close == Some(false)
        || is_dropped_to(facts, at)
        || is_asked && !is_healthy
        || snapshots.count >= MANY_SNAPSHOTS;
    if !is_over && !is_bad {
        return None;
    }
    let unapplied = unapplied_by_status(facts, at)
        .filter(|(entries, _)| *entries > MAX_NORMAL_INDEX_GAP && is_close != Some(false));
    let variant = match (is_over, snapshots.count >= MANY_SNAPSHOTS) {
        (true, _) => "caught-up",
        (false, true) => "snapshots",
        (false, false) if unapplied.is_some() => "applying",
        (false, false) if is_close == Some(true) && is_asked && !is_healthy => "unanswering",
        (false, false) => "snapshot",
    };
    let mut draft = FindingBuilder::new(variant, line_of(facts, log, &newest.last));
    draft.values.extend(unapplied.is_some().then(|| ("unapplied", String::new())));
    if let Some((behind, lines)) = unapplied.or(gap).filter(|_| !is_over) {
        draft.show(lines).value("behind", behind);
    }
    let cure = facts.healthy_answer(at).filter(|_| is_over);
    draft.show(cure.map(|answer| Evidence::of(answer.quote.clone()))).recovered_if(is_over);
    Some(with_snapshots(facts, at, draft, snapshots))
}

/// Whether the member logged a received or applied snapshot after `begin`.
fn has_taken(facts: &Facts, at: MemberIndex, begin: &Mark) -> bool {
    let own = [msg::SNAP_RECEIVED, msg::SNAP_APPLIED]
        .iter()
        .flat_map(|id| facts.sightings(*id))
        .filter(|(log, _)| log.member == Some(at));
    own.into_iter().any(|(_, taken)| begin.is_before(&taken.last))
}

fn with_snapshots(
    facts: &Facts,
    at: MemberIndex,
    mut draft: FindingBuilder,
    snapshots: &Snapshots<'_>,
) -> FindingBuilder {
    let seen = snapshots
        .seen
        .iter()
        .take(4)
        .flat_map(|(log, s)| [line_of(facts, log, &s.first), line_of(facts, log, &s.last)]);
    draft.show(seen).for_members([at]).harms(Harm::Slow);
    // Sender and receiver both log a snapshot, so only the side with more lines is counted.
    let sides = [msg::SNAP_SENDING, msg::SNAP_RECEIVING].into_iter().filter_map(|id| {
        let side = snapshots.seen.iter().map(|(_, seen)| *seen).filter(|it| it.message.id == id);
        counts::of_lines(facts, Some(at), Counted::Snapshots, side)
    });
    draft.state_count(sides.max_by_key(|claim| claim.value.n));
    if let Some((_, sighting)) = snapshots.seen.first() {
        draft.counted(snapshots.count).time_range(moment(&sighting.first), moment(&sighting.last));
    }
    draft
}

/// Returns the snapshots sent to or received by a member. Both describe the same transfers, so the
/// larger count is used.
fn snapshots(facts: &Facts, at: MemberIndex) -> Snapshots<'_> {
    let id = facts.member(at).and_then(|m| m.id);
    let sightings_of = |message: MessageId, own: bool| -> Vec<(&MemberLog, &Sighting)> {
        let seen = facts.sightings(message);
        seen.filter(
            |(log, s)| if own { log.member == Some(at) } else { id.is_some() && s.peer_id() == id },
        )
        .collect()
    };
    let (sent, received) =
        (sightings_of(msg::SNAP_SENDING, false), sightings_of(msg::SNAP_RECEIVING, true));
    let count = |seen: &[(&MemberLog, &Sighting)]| seen.iter().map(|(_, s)| s.count).sum::<u64>();
    let count = count(&sent).max(count(&received));
    Snapshots { count, seen: received.into_iter().chain(sent).collect() }
}

/// Whether a log shows both a snapshot to the member and dropped messages to it, so it cannot keep
/// up.
fn is_dropped_to(facts: &Facts, at: MemberIndex) -> bool {
    let Some(id) = facts.member(at).and_then(|m| m.id) else { return false };
    facts.logs.iter().filter(|log| log.member != Some(at)).any(|log| {
        let to_it = |message: MessageId| {
            log.log.sightings_of(message).filter(move |s| s.peer_id() == Some(id))
        };
        to_it(msg::SNAP_SENDING).next().is_some()
            && to_it(msg::PEER_SEND_BUFFER_FULL).map(|s| s.count).sum::<u64>() >= MIN_DROPPED
    })
}

/// Returns how far the member's raft index is behind the highest one in the same file.
fn gap(facts: &Facts, at: MemberIndex) -> Option<(u64, Vec<Evidence>)> {
    let mut gaps = Vec::new();
    for same in statuses_by_text(facts).values() {
        let index = |status: &Known<Status>| status.value.index;
        let Some((_, own)) = same.iter().rfind(|(member, _)| *member == at) else { continue };
        let Some((ahead, most)) = same
            .iter()
            .filter(|(_, status)| index(status).is_some())
            .max_by_key(|(_, status)| index(status))
        else {
            continue;
        };
        let (Some(own_index), Some(most_index)) = (index(own), index(most)) else { continue };
        let lines = vec![
            member_evidence(facts, at, &own.quote),
            member_evidence(facts, *ahead, &most.quote),
        ];
        gaps.push((most_index.saturating_sub(own_index), lines));
    }
    // Use the smallest gap: a query during a brief interruption exaggerates it.
    gaps.into_iter().min_by_key(|(behind, _)| *behind).or_else(|| gap_by_leader(facts, at))
}

/// Returns the entries that a running follower lacks according to its leader. A follower that is
/// busy with a snapshot does not tell its status.
fn gap_by_leader(facts: &Facts, at: MemberIndex) -> Option<(u64, Vec<Evidence>)> {
    let gap = facts.follower_gaps.get(&at).filter(|_| facts.is_running(at))?;
    Some((gap.value, vec![Evidence::of(gap.quote.clone())]))
}

fn statuses_by_text(facts: &Facts) -> BTreeMap<&str, Vec<&(MemberIndex, Known<Status>)>> {
    let mut texts: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for row in &facts.statuses {
        texts.entry(row.1.quote.citation().path()).or_default().push(row);
    }
    texts
}

/// Returns the unapplied entries from the member's newest `endpoint status`, which has both indexes
/// from 3.4 on.
fn unapplied_by_status(facts: &Facts, at: MemberIndex) -> Option<(u64, Vec<Evidence>)> {
    let own = facts.statuses.iter().filter(|(member, _)| *member == at);
    let (_, status) = own.max_by_key(|(_, status)| status.value.index)?;
    let unapplied_entries = status.value.index?.checked_sub(status.value.applied?)?;
    (unapplied_entries > 0)
        .then(|| (unapplied_entries, vec![member_evidence(facts, at, &status.quote)]))
}

/// Returns the number of entries that the member has committed but not applied.
fn unapplied(facts: &Facts, at: MemberIndex) -> Option<(u64, Vec<Evidence>)> {
    let measured = |at: MemberIndex| {
        let sample = facts.measured.iter().find(|m| m.member == Some(at))?.last()?;
        let ((committed, a), (applied, b)) =
            (sample.gauge(Metric::Committed)?, sample.gauge(Metric::Applied)?);
        let lines = [b, a].map(|quote| member_evidence(facts, at, quote));
        // Indexes of raft: whole numbers far below 2^53.
        ((committed - applied) > 0.0).then(|| ((committed - applied) as u64, lines.to_vec()))
    };
    let own = |at: MemberIndex| measured(at).or_else(|| unapplied_by_status(facts, at));
    // If other members cannot keep up either, the load is the cause.
    let is_common = (0..facts.members.len())
        .filter(|other| *other != at)
        .filter_map(own)
        .any(|(behind, _)| behind > SNAPSHOT_CATCH_UP_ENTRIES);
    own(at).filter(|_| !is_common)
}

/// Reports a follower whose responses to the leader are dropped although the connection is up.
fn by_dropped(facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
    let is_answer = |s: &&Sighting| {
        s.message.id == msg::PEER_SEND_BUFFER_FULL
            && s.kinds.iter().any(|kind| FOLLOWER_RESPONSES.contains(&kind.raw()))
    };
    let dropped = log
        .log
        .sightings()
        .filter(is_answer)
        .max_by_key(|s| s.count)
        .filter(|s| s.count >= MIN_DROPPED)?;
    let is_link_down =
        log.log.sightings().any(|s| s.message.class == Class::PeerDown && s.peer == dropped.peer);
    if is_link_down || is_long_over(log, &dropped.last) || facts.all_healthy().is_some() {
        return None;
    }
    let mut draft = FindingBuilder::new("dropped", line_of(facts, log, &dropped.first));
    draft
        .show([line_of(facts, log, &dropped.last)])
        .for_host(log.member, log.writer.host.as_ref())
        .harms(Harm::Slow)
        .uncertain_if(true);
    draft.state_count(counts::of_lines(facts, log.member, Counted::DroppedResponses, [dropped]));
    draft.counted(dropped.count).time_range(moment(&dropped.first), moment(&dropped.last));
    Some(draft)
}

/// Whether the member is down rather than behind, according to its host or its peers' logs.
fn is_gone(facts: &Facts, at: MemberIndex) -> bool {
    facts.member(at).is_none_or(|member| member.not_running.is_some())
        || peer_complaints::refused(facts, at).is_some()
}

/// Whether the member is a learner or has just started. One snapshot is then the normal way to
/// catch up.
fn is_joining(facts: &Facts, at: MemberIndex) -> bool {
    let is_learner =
        facts.member(at).and_then(|m| m.learner.as_ref()).is_some_and(|learns| learns.value);
    let own = facts.logs.iter().filter(|log| log.member == Some(at));
    let started =
        own.clone().flat_map(|log| log.log.sightings()).filter(|s| s.message.class == Class::Start);
    let received = || {
        own.clone()
            .flat_map(|log| log.log.sightings())
            .filter(|s| s.message.id == msg::SNAP_RECEIVING)
    };
    let is_soon = |start: &Sighting, snap: &Sighting| {
        snap.first
            .since(&start.last)
            .is_some_and(|between| !between.is_negative() && between <= MAX_FIRST_SNAPSHOT_DELAY)
    };
    is_learner || started.into_iter().any(|start| received().any(|snap| is_soon(start, snap)))
}

/// Whether every snapshot sent to the member belongs to its first start: it was added while the
/// senders were serving, and the snapshot followed the first connection. A restarting member also
/// logs all members as added, but before it serves.
fn has_joined(facts: &Facts, at: MemberIndex) -> bool {
    let Some(id) = facts.member(at).and_then(|m| m.id) else { return false };
    let is_first = |log: &MemberLog, sent: &Sighting| {
        let mut serving = log.log.sightings().filter(|s| s.message.class == Class::Serving);
        let mut has_served = |added: &Mark| serving.any(|s| s.first.is_before(added));
        let met = log.log.sightings_of(msg::PEER_ACTIVE).find(|s| s.peer_id() == Some(id));
        log.log.membership.arrival_of(id).is_some_and(&mut has_served)
            && met
                .and_then(|met| sent.last.since(&met.first))
                .is_some_and(|between| between.abs() <= MAX_FIRST_SNAPSHOT_DELAY)
    };
    let mut sent =
        facts.sightings(msg::SNAP_SENDING).filter(|(_, s)| s.peer_id() == Some(id)).peekable();
    sent.peek().is_some() && sent.all(|(log, sent)| is_first(log, sent))
}

/// Maximum time from a member's start to its first snapshot. Connections come up within a second,
/// and the snapshot follows.
const MAX_FIRST_SNAPSHOT_DELAY: SignedDuration = SignedDuration::from_secs(30);
