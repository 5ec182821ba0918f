//! The beginning of the fault that affects clients. A rule dates a finding by the lines that prove
//! its cause, and these can come long after the first sign of trouble.

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::{MessageId, messages::Class, msg},
    diagnosis::{Claim, Finding, Impact, Ranked, Start, State, Subject},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
    sort::StableSort,
};

/// The longest pause between two lines of one fault: the prober complains about a lost peer every
/// 30 s (`statusMonitoringInterval` in rafthttp, 2.2 to 3.7).
const MAX_PAUSE: SignedDuration = SignedDuration::from_secs(31);

/// Trouble this soon after a return belongs to it: the member may depose the leader, and the prober
/// repeats its last result (`statusErrorInterval` in rafthttp, 3.1 to 3.7).
const SETTLING_TIME: SignedDuration = SignedDuration::from_secs(5);

/// Two missed reports of the prober about an unreachable peer (`statusErrorInterval`).
const MIN_SILENCE: SignedDuration = SignedDuration::from_secs(10);

/// Symptoms of a member or a link that is gone. Other symptoms, such as slow requests, also occur on
/// a sound cluster.
const OF_LOSS: [MessageId; 3] =
    [msg::RAFT_LEADER_LOST, msg::RAFT_ELECTION_STARTED, msg::RAFT_QUORUM_INACTIVE];

/// A line with a known instant.
type Dated<'f> = (Timestamp, &'f Quote);

fn dated(mark: &Mark) -> Option<Dated<'_>> {
    Some((mark.when?.instant()?, &mark.quote))
}

/// Returns the start of the named cause's effect on clients, if the evidence begins before it.
pub(super) fn of_impact(facts: &Facts, ranked: &Ranked) -> Option<Claim<Start>> {
    let noticed = first_proof(facts, ranked)?;
    let sightings = || facts.logs.iter().flat_map(|log| log.log.sightings());
    let good =
        sightings().filter(|seen| matches!(seen.message.class, Class::Serving | Class::PeerUp));
    let good = good.flat_map(|seen| {
        let between = seen.pace.recent().map(|one| one.when);
        seen.first.when.into_iter().chain(between).chain(seen.last.when)
    });
    // Trouble from before a member served or a link came up belongs to an earlier episode.
    let last_good = good.filter_map(|when| when.instant()).filter(|time| *time < noticed.0).max();
    let troubles: Vec<&Sighting> = sightings().filter(|seen| is_trouble(seen)).collect();
    let members = members_at_fault(facts, ranked);
    let with_logs = facts.logs.iter().flat_map(|log| log.log.sightings().map(move |it| (log, it)));
    let own =
        with_logs.filter(|(log, it)| is_trouble(it) && !is_of_others(facts, &members, log, it));
    let marks = own.flat_map(|(_, seen)| {
        let may_linger =
            seen.message.id == msg::PEER_UNREACHABLE || OF_LOSS.contains(&seen.message.id);
        let grace = if may_linger { SETTLING_TIME } else { SignedDuration::ZERO };
        let ends = [&seen.first, &seen.last].into_iter().filter_map(dated);
        ends.filter(move |(time, _)| last_good.is_none_or(|good| time.duration_since(good) > grace))
            .map(move |line| (line, seen))
    });
    let mut earlier: Vec<(Dated<'_>, &Sighting)> = marks.collect();
    earlier.retain(|((time, quote), _)| {
        *time < noticed.0 && !is_of_other_leader(facts, &members, quote)
    });
    earlier.stable_sort_by_key(|((time, quote), _)| (std::cmp::Reverse(*time), quote.citation()));
    let (mut time, mut quote) = noticed;
    for (line, seen) in &earlier {
        if time.duration_since(line.0) <= MAX_PAUSE && !has_ceased_by(seen, time) {
            (time, quote) = *line;
        }
    }
    let beginnings = facts.logs.iter().filter_map(|log| dated(log.log.first.as_ref()?));
    beginnings.map(|(begin, _)| begin).min().filter(|begin| *begin < time)?;
    // Only the first and the last line of a kind are kept, so those between may be earlier.
    let spans_it = |seen: &&Sighting| {
        let ends = dated(&seen.first).zip(dated(&seen.last));
        ends.is_some_and(|((first, _), (last, _))| first < time && time < last)
    };
    // A loss is logged when it happens. A fault shows only at the next start or connection.
    let is_witnessed = troubles.iter().any(|seen| {
        is_loss(seen)
            && is_one_of(seen, quote)
            && !may_follow_unseen_stop(facts, seen, (time, quote))
    });
    let mut all = troubles.iter().flat_map(|seen| [&seen.first, &seen.last]).filter_map(dated);
    let is_earliest = all.all(|(other, _)| other >= time || Some(other) <= last_good);
    let is_first_sign = is_witnessed && is_earliest && !troubles.iter().any(spans_it);
    let start = Start { time, is_first_sign };
    Claim::shown_by(Subject::Cluster, start, [quote])
}

/// Whether a repeated complaint had missed three of its turns by `time`, so that it belongs to an
/// earlier fault. A failed start is repeated only as long as the supervisor tries.
fn has_ceased_by(seen: &Sighting, time: Timestamp) -> bool {
    let is_overdue = || {
        let ((first, _), (last, _)) = (dated(&seen.first)?, dated(&seen.last)?);
        let pauses = i32::try_from(seen.count.checked_sub(1)?).ok()?;
        let pause = last.duration_since(first).checked_div(pauses)?;
        Some(time.duration_since(last) > pause.saturating_mul(3).max(MIN_SILENCE))
    };
    let repeats = seen.message.class == Class::Fault || seen.message.id == msg::PEER_UNREACHABLE;
    repeats && !seen.message.fatal && is_overdue() == Some(true)
}

/// Whether a line tells the loss of a leader that is away for another reason than the named cause.
fn is_of_other_leader(facts: &Facts, members: &[MemberIndex], line: &Quote) -> bool {
    let rest = line.excerpt().raw().split_once(" lost leader ");
    let leader = rest.and_then(|(_, rest)| facts.member_of_id(rest.split(' ').next()?));
    let is_away = |at: MemberIndex| facts.answers_of(at).next().is_some() && !facts.serves(at);
    !members.is_empty() && leader.is_some_and(|at| !members.contains(&at) && is_away(at))
}

/// Returns the members of the named cause and of its consequences.
fn members_at_fault(facts: &Facts, ranked: &Ranked) -> Vec<MemberIndex> {
    let is_named = |at: &MemberIndex| {
        let mut active = ranked.findings.iter().filter(|it| it.state == State::Active);
        active.any(|it| {
            [Some(it.code), it.explained_by].contains(&ranked.primary)
                && it.members.contains(&facts.key(*at))
        })
    };
    (0..facts.members.len()).filter(is_named).collect()
}

/// Whether a message is about the process or the links of other members only.
fn is_of_others(facts: &Facts, members: &[MemberIndex], log: &MemberLog, seen: &Sighting) -> bool {
    let is_other = |at: MemberIndex| !members.is_empty() && !members.contains(&at);
    let is_own_end = seen.message.fatal || seen.message.class == Class::Stop;
    facts.subject_of(log).is_some_and(is_other) && peer_of(facts, seen).map_or(is_own_end, is_other)
}

fn peer_of(facts: &Facts, seen: &Sighting) -> Option<MemberIndex> {
    facts.member_of_id(seen.peer.as_ref()?.raw())
}

/// Whether a peer closed a link at a time that its own log does not cover. A member that is told to
/// stop refuses clients at once, but keeps its links for up to a request timeout (7 s).
fn may_follow_unseen_stop(facts: &Facts, seen: &Sighting, (time, quote): Dated<'_>) -> bool {
    let Some(peer) = peer_of(facts, seen) else { return false };
    let logs = facts.logs.iter().filter(|log| log.member == Some(peer));
    let mut beginnings = logs.filter_map(|log| dated(log.log.first.as_ref()?));
    !quote.excerpt().raw().contains("timeout") && beginnings.all(|(begin, _)| begin > time)
}

fn is_trouble(seen: &Sighting) -> bool {
    seen.message.class == Class::Fault || is_loss(seen)
}

/// Whether a message reports that a peer, the leader or the member's own process is going away.
fn is_loss(seen: &Sighting) -> bool {
    matches!(seen.message.class, Class::PeerDown | Class::Stop)
        || OF_LOSS.contains(&seen.message.id)
}

fn is_one_of(seen: &Sighting, quote: &Quote) -> bool {
    [&seen.first, &seen.last].iter().any(|mark| mark.quote.citation() == quote.citation())
}

/// Returns the first line of the findings that have the verdict's impact.
fn first_proof<'f>(facts: &'f Facts, ranked: &'f Ranked) -> Option<Dated<'f>> {
    let cause =
        ranked.primary.filter(|_| matches!(ranked.impact, Impact::Outage | Impact::Degraded))?;
    let has_impact = |finding: &&Finding| {
        finding.state == State::Active
            && finding.impact == ranked.impact
            && (finding.code == cause || finding.explained_by == Some(cause))
    };
    let findings = || ranked.findings.iter().filter(has_impact);
    let time = findings().filter_map(|finding| finding.first_seen.as_ref()?.at).min()?;
    let lines = findings().flat_map(|finding| &finding.evidence);
    let quoted = lines.filter_map(|line| Some((line.when.as_ref()?.at?, &line.quote)));
    let sightings = facts.logs.iter().flat_map(|log| log.log.sightings());
    // Members log one event within a second of each other, and the finding may quote another's line.
    let is_then =
        |(at, _): &Dated<'_>| at.duration_since(time).abs() < SignedDuration::from_secs(1);
    let logged = sightings.flat_map(|seen| [&seen.first, &seen.last]).filter_map(dated);
    let (_, quote) = quoted.chain(logged).find(is_then)?;
    Some((time, quote))
}
