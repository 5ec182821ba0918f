//! Counts leader changes within 15 minutes, excluding those explained by starts, stops and leader
//! transfers.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{
        log::When,
        logbook::{Mark, Sighting, pace::Occurrence},
    },
    sort::StableSort,
    state::age::is_long_over,
    state::present::is_of_absence,
    state::witness::STARTS,
};

/// The window of the mixin's alert (`etcdHighNumberOfLeaderChanges`, 3.5 to 3.7: 4 in 15 minutes).
pub(in crate::rules) const WINDOW: SignedDuration = SignedDuration::from_mins(15);

/// The number of changes in the window at which the mixin alerts.
pub(in crate::rules) const MIN_CHANGES: u64 = 4;

/// Messages of a leader change. Each change starts a new term.
const CHANGES: &[MessageId] =
    &[msg::RAFT_LEADER_ELECTED, msg::RAFT_LEADER_CHANGED, msg::RAFT_LEADER_LOST];

/// Changes that one restart can cause: one when a leader stops, and one when it returns without
/// pre-vote.
const CHANGES_PER_RESTART: u64 = 2;

/// Changes of the leader in the worst quarter of an hour of a log.
pub(in crate::rules) struct Changes<'a> {
    pub(in crate::rules) log: &'a MemberLog,
    /// The number of new terms that nothing explains.
    pub(in crate::rules) count: u64,
    pub(in crate::rules) first: &'a Mark,
    pub(in crate::rules) last: &'a Mark,
    /// Whether the log continues for more than ten minutes after the last change.
    pub(in crate::rules) is_over: bool,
}

/// Returns the changes of the log with the most unexplained ones, if there are any.
pub(in crate::rules) fn most_changes(facts: &Facts) -> Option<Changes<'_>> {
    facts
        .logs
        .iter()
        .filter_map(|log| changes_in_log(facts, log))
        .max_by_key(|changes| changes.count)
}

fn changes_in_log<'a>(facts: &'a Facts, log: &'a MemberLog) -> Option<Changes<'a>> {
    let seen: Vec<&Sighting> =
        log.log.sightings().filter(|s| CHANGES.contains(&s.message.id)).collect();
    let beats: Vec<&Occurrence> =
        seen.iter().flat_map(|s| s.pace.recent()).filter(|beat| beat.term.is_some()).collect();
    let occurrences_of = |ids: &[MessageId]| -> Vec<&Occurrence> {
        let seen = facts
            .logs
            .iter()
            .flat_map(|log| log.log.sightings())
            .filter(|s| ids.contains(&s.message.id));
        seen.flat_map(|s| s.pace.recent()).collect()
    };
    let reasons = [
        occurrences_of(STARTS),
        occurrences_of(&[msg::RAFT_TRANSFER_STARTED]),
        occurrences_of(&[msg::RAFT_TRANSFER_TAKEN]),
    ];
    // Without answers, an absence cannot be told from a member that keeps stalling.
    let is_explained =
        |beat: &&Occurrence| facts.has_answers() && is_of_absence(facts, log, &beat.when);
    let others: Vec<&Occurrence> = beats.iter().copied().filter(|it| !is_explained(it)).collect();
    let no_reasons = [Vec::new(), Vec::new(), Vec::new()];
    let count = beats
        .iter()
        .map(|end| in_window(&beats, &reasons, end).min(in_window(&others, &no_reasons, end)))
        .max()
        .filter(|count| *count > 0)?;
    let first = seen.iter().map(|s| &s.first).min_by_key(|mark| mark.position())?;
    let last = seen.iter().map(|s| &s.last).max_by_key(|mark| mark.position())?;
    Some(Changes { log, count, first, last, is_over: is_long_over(log, last) })
}

/// Terms that began in the window which ends with a change, less those that starts and transfers of
/// the leadership account for.
fn in_window(
    beats: &[&Occurrence],
    [starts, handed, taken]: &[Vec<&Occurrence>; 3],
    end: &Occurrence,
) -> u64 {
    let terms: BTreeSet<u64> = beats
        .iter()
        .filter(|beat| is_within(&beat.when, &end.when))
        .filter_map(|beat| beat.term)
        .collect();
    let known = |beats: &[&Occurrence]| {
        beats.iter().filter(|beat| is_within(&beat.when, &end.when)).count() as u64
    };
    let by_starts = known(starts) * CHANGES_PER_RESTART;
    // Both the old and the new leader log a transfer.
    let handed_over = known(handed).max(known(taken));
    (terms.len() as u64).saturating_sub(by_starts + handed_over)
}

/// Whether a member's log covers all changes since its start. Unlike the counter, the log also
/// shows leader transfers.
pub(in crate::rules) fn are_logged(facts: &Facts, member: Option<MemberIndex>) -> bool {
    let is_member_log = |log: &&MemberLog| log.member.is_some() && log.member == member;
    facts
        .logs
        .iter()
        .filter(is_member_log)
        .any(|log| log.log.sightings().any(|seen| STARTS.contains(&seen.message.id)))
}

/// Whether the log of any member shows at least this many new leaders in its last 15 minutes.
pub(in crate::rules) fn are_in_any_log(facts: &Facts, changes: u64) -> bool {
    facts.logs.iter().any(|log| {
        let is_won = |s: &&Sighting| {
            matches!(s.message.id, msg::RAFT_LEADER_ELECTED | msg::RAFT_LEADER_CHANGED)
        };
        let beats = log.log.sightings().filter(is_won).flat_map(|s| s.pace.recent());
        let recent = beats.filter(|beat| log.until.is_some_and(|end| is_within(&beat.when, &end)));
        recent.count() as u64 >= changes
    })
}

/// A term that rose over hours, even if few lines of the elections were provided.
pub(in crate::rules) struct TermRise<'a> {
    /// The number of terms by which it rose.
    pub(in crate::rules) terms: u64,
    /// The duration in hours, rounded up.
    pub(in crate::rules) hours: i64,
    pub(in crate::rules) first: (&'a MemberLog, &'a Mark),
    pub(in crate::rules) last: (&'a MemberLog, &'a Mark),
    /// Whether the lines name leaders that were lost.
    pub(in crate::rules) names_lost: bool,
}

/// Minimum rise of the term; a repeated election explains less.
const MIN_TERM_RISE: u64 = 5;

/// A rise over a longer time does not count.
const MAX_RISE_DURATION: SignedDuration = SignedDuration::from_hours(24);

/// Detects rising terms in etcd 0.4, whose leader lines have no term, if several different leaders
/// were lost. An isolated member that campaigns alone has no further leader to lose.
fn by_etcd_0_4_lines(facts: &Facts) -> Option<TermRise<'_>> {
    let lost = |mark: &Mark| {
        let (_, leader) = mark.quote.excerpt().raw().split_once(": leader changed from '")?;
        leader.split_once('\'').map(|(leader, _)| leader.to_owned())
    };
    let log = facts.logs.iter().find(|log| {
        let losses = log.log.sightings_of(msg::RAFT_LEADER_LOST);
        losses
            .into_iter()
            .any(|s| lost(&s.first).zip(lost(&s.last)).is_some_and(|(first, last)| first != last))
    })?;
    let terms = log.log.sightings_of(msg::RAFT_TERM_STARTED).next()?;
    let (start, end) = (terms.pace.recent().next()?, terms.pace.recent().next_back()?);
    let risen = end.term?.saturating_sub(start.term?);
    let lasted = end
        .when
        .difference(&start.when)
        .filter(|lasted| risen >= MIN_TERM_RISE && *lasted <= MAX_RISE_DURATION)?;
    Some(TermRise {
        terms: risen,
        hours: lasted.as_hours() + 1,
        first: (log, &terms.first),
        last: (log, &terms.last),
        names_lost: true,
    })
}

/// Returns the rise of the term, if it rose repeatedly within a day.
pub(in crate::rules) fn term_rise(facts: &Facts) -> Option<TermRise<'_>> {
    by_terms(facts).or_else(|| by_etcd_0_4_lines(facts))
}

/// Detects rising terms from lines that name a leader and its term. A single jump is an isolated
/// member that rejoined with a higher term.
fn by_terms(facts: &Facts) -> Option<TermRise<'_>> {
    const APART: SignedDuration = SignedDuration::from_mins(10);
    let seen = || {
        facts
            .logs
            .iter()
            .flat_map(|log| log.log.sightings().map(move |s| (log, s)))
            .filter(|(_, s)| CHANGES.contains(&s.message.id))
    };
    let mut beats: Vec<&Occurrence> =
        seen().flat_map(|(_, s)| s.pace.recent()).filter(|beat| beat.term.is_some()).collect();
    let key = When::sort_key_among(&mut beats.iter().map(|beat| beat.when));
    beats.stable_sort_by_key(|beat| key(beat.when));
    let (start, end) = (beats.first()?, beats.last()?);
    let (mut known, mut rises) = (*start, 0);
    for beat in &beats {
        let is_later = beat.when.difference(&known.when).is_some_and(|since| since >= APART);
        if is_later && beat.term >= known.term.map(|term| term.saturating_add(MIN_TERM_RISE)) {
            (known, rises) = (*beat, rises + 1);
        }
    }
    let lasted = end
        .when
        .difference(&start.when)
        .filter(|lasted| rises > 1 && *lasted <= MAX_RISE_DURATION)?;
    let marks = || seen().flat_map(|(log, s)| [(log, &s.first), (log, &s.last)]);
    Some(TermRise {
        terms: end.term?.saturating_sub(start.term?),
        hours: lasted.as_hours() + 1,
        first: marks().reduce(|a, b| if b.1.is_before(a.1) { b } else { a })?,
        last: marks().reduce(|a, b| if a.1.is_before(b.1) { b } else { a })?,
        names_lost: false,
    })
}

/// Returns the number of elections since `first` among the members not in `but`, and the longest
/// time without a leader.
pub(in crate::rules) fn elections_since(
    facts: &Facts,
    first: &Mark,
    but: &[MemberIndex],
) -> Option<(usize, SignedDuration)> {
    let start = first.when?;
    let seen = |log: &MemberLog, id: MessageId| -> Vec<When> {
        let beats = log.log.sightings_of(id).flat_map(|s| s.pace.recent()).map(|beat| beat.when);
        beats
            .filter(|when| when.difference(&start).is_some_and(|since| !since.is_negative()))
            .collect()
    };
    let per_log =
        facts.logs.iter().filter(|log| log.member.is_some_and(|at| !but.contains(&at))).map(
            |log| {
                let (lost, found) =
                    (seen(log, msg::RAFT_LEADER_LOST), seen(log, msg::RAFT_LEADER_ELECTED));
                let without = |found: &When| {
                    let gaps = lost.iter().filter_map(|lost| found.difference(lost));
                    gaps.filter(|gap| !gap.is_negative()).min()
                };
                (found.len(), found.iter().filter_map(without).max().unwrap_or_default())
            },
        );
    per_log.max()
}

fn is_within(when: &When, end: &When) -> bool {
    end.difference(when).is_some_and(|before| !before.is_negative() && before <= WINDOW)
}

/// Returns the log, last line and count for the member that lost its leader most often in the 15
/// minutes before its last loss, unless that is long over. Losses within one term are not leader
/// changes: only this member cannot reach the leader.
pub(in crate::rules) fn losses(facts: &Facts) -> Option<(&MemberLog, &Mark, u64)> {
    let lost = facts.sightings(msg::RAFT_LEADER_LOST).filter_map(|(log, sighting)| {
        let end = sighting.last.when?;
        let count =
            sighting.pace.recent().filter(|beat| is_within(&beat.when, &end)).count() as u64;
        (!is_long_over(log, &sighting.last)).then_some((log, &sighting.last, count))
    });
    lost.max_by_key(|(_, _, count)| *count)
}

/// Elections that members started, in all logs.
pub(in crate::rules) fn started(facts: &Facts) -> u64 {
    facts.sightings(msg::RAFT_ELECTION_STARTED).map(|(_, sighting)| sighting.count).sum()
}
