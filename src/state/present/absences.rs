//! Absences of members that ended shortly before the collection. They are often the reason for it,
//! and leave no error behind.

use std::ops::Range;

use jiff::{SignedDuration, Timestamp};

use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::{logbook::Mark, metrics::Metric},
    state::{
        age::is_collected_soon, impact::quorum, limits::STOP_GRACE, members::voters,
        witness::Witness,
    },
};

/// A shorter absence is a plain restart: a stop alone waits up to one request timeout (7 s).
const MIN_ABSENCE: SignedDuration = SignedDuration::from_secs(10);

/// The start of a process is counted from the boot, whose time has whole seconds (`btime`, proc(5)).
const START_ROUNDING: SignedDuration = SignedDuration::from_secs(1);

/// The time before a member's present run in which it did not serve.
#[derive(Clone, Debug)]
pub struct Absence<'f> {
    /// The time from the stop or the lost link to the return.
    pub span: Range<Timestamp>,
    /// The last stop in the member's own log, or else the lost link in a peer's.
    pub left: (&'f MemberLog, &'f Mark),
    /// The line of the return.
    pub back: (&'f MemberLog, &'f Mark),
}

impl<'f> Absence<'f> {
    /// Returns the recent absence of a member that serves.
    pub fn of(facts: &'f Facts, at: MemberIndex) -> Option<Self> {
        let absence = Self::in_own_log(facts, at).or_else(|| Self::seen_by_peer(facts, at))?;
        let is_long = absence.span.end.duration_since(absence.span.start) >= MIN_ABSENCE;
        (is_long && facts.serves(at) && is_collected_soon(facts, absence.back.1)).then_some(absence)
    }

    fn in_own_log(facts: &'f Facts, at: MemberIndex) -> Option<Self> {
        let witness = Witness::of_member(facts, at)?;
        let (left, back) = (witness.latest(&[msg::STOP_SIGNAL])?, witness.published()?);
        let times = |id: MessageId| witness.times(id).into_iter().filter_map(|it| it.instant());
        // Starts that failed in between belong to the same absence.
        let served = times(msg::SERVING_PUBLISHED).nth_back(1);
        let from = times(msg::STOP_SIGNAL).find(|stop| Some(*stop) > served)?;
        Some(Self { span: from..back.mark.when?.instant()?, left, back: (back.log, back.mark) })
    }

    /// A lost link shows an absence only if the member's process began in that time, and the peer's
    /// did not.
    fn seen_by_peer(facts: &'f Facts, at: MemberIndex) -> Option<Self> {
        let (id, (started, _)) = (facts.member(at)?.id?, process_start(facts, at)?);
        let seen = facts.logs.iter().filter_map(|log| {
            let last = |message: MessageId| {
                let mut all = log.log.sightings_of(message);
                all.find(|seen| seen.peer_id() == Some(id)).map(|seen| &seen.last)
            };
            let (lost, back) = (last(msg::PEER_INACTIVE)?, last(msg::PEER_ACTIVE)?);
            let span = lost.when?.instant()?..back.when?.instant()?;
            let (own_start, _) = process_start(facts, log.member?)?;
            let is_shown = span.contains(&started) && own_start < span.start;
            is_shown.then_some(Self { span, left: (log, lost), back: (log, back) })
        });
        seen.min_by_key(|absence| (absence.span.end, absence.back.0.member))
    }
}

fn process_start(facts: &Facts, at: MemberIndex) -> Option<(Timestamp, &Quote)> {
    let measured = facts.measured.iter().find(|measured| measured.member == Some(at))?;
    let (seconds, quote) = measured.last()?.gauge(Metric::ProcessStartTime)?;
    Some((Timestamp::from_millisecond((seconds * 1000.0) as i64).ok()?, quote))
}

/// Returns the voters that were away together with one that logged its own absence, that one
/// included, if the rest were no quorum. Each comes with the line that shows it.
pub fn absent_together<'f>(
    facts: &'f Facts,
    absence: &Absence<'f>,
) -> Option<Vec<(MemberIndex, &'f Quote)>> {
    let away = |at: MemberIndex| match Absence::in_own_log(facts, at) {
        Some(Absence { span, left: (_, stop), .. }) => Some((at, span, &stop.quote)),
        // Without a log, a member is known to have been away only just before its start.
        None => {
            let (started, quote) = process_start(facts, at)?;
            let until = started.checked_add(START_ROUNDING).ok()?;
            let from = started.checked_sub(STOP_GRACE).ok()?;
            (until <= absence.span.end).then_some((at, from..until, quote))
        }
    };
    let all: Vec<(MemberIndex, Range<Timestamp>, &'f Quote)> =
        voters(facts).filter_map(away).collect();
    // In a rolling restart one member leaves as the other returns, and their clocks differ.
    let away_from = |time: Timestamp| -> Vec<(MemberIndex, &'f Quote)> {
        let lasting = all.iter().filter(|(_, span, _)| {
            span.start <= time && span.end.duration_since(time) >= STOP_GRACE
        });
        lasting.map(|(at, _, quote)| (*at, *quote)).collect()
    };
    let times = all.iter().map(|(_, span, _)| span.start).filter(|it| absence.span.contains(it));
    let most = times.map(away_from).max_by_key(Vec::len)?;
    let count = voters(facts).count();
    (most.len() > 1 && most.len() + quorum(count) > count).then_some(most)
}
