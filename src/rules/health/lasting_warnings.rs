//! Warnings that go on until a collection reads the log. A healthy answer does not end them.

use jiff::SignedDuration;

use super::unexplained::Trouble;
use crate::{
    catalog::{MessageId, messages::Class, msg},
    facts::{Facts, MemberLog},
    parse::logbook::{
        Sighting,
        activity::{Activity, DatedLine},
        bursts::SLOW_REQUESTS,
    },
    parse::metrics::Metric,
    rules::{is_read, queries::peer_complaints::REFUSALS},
    state::limits::{RECONNECT_TIME, START_GRACE},
    words::{Values, Words, fill},
};

/// Fewer lines do not show a pace. Our own value.
const MIN_LINES: u64 = 5;

/// One attempt can log several lines, so the next is expected no sooner than etcdctl's timeout.
const MIN_PAUSE: SignedDuration = SignedDuration::from_secs(5);

/// Rarer lines are the noise of a long log. Our own value.
const MAX_PAUSE: SignedDuration = SignedDuration::from_secs(30);

/// Messages that a sound, busy cluster logs all day: about load, probes and expired sessions.
const ROUTINE: &[MessageId] = &[
    msg::AVOID_LARGE_RANGE,
    msg::SERVER_OVERLOADED,
    msg::HEARTBEAT_LATE,
    msg::REQUEST_STATS,
    msg::LEASE_ENDED_TWICE,
    msg::TLS_HANDSHAKE_FAILED,
    msg::HTTP2_BOGUS_GREETING,
    msg::FD_USAGE_UNKNOWN,
];

/// The kernel's messages about dropped connections, which hit only some clients.
const OF_KERNEL: &[MessageId] = &[msg::CONNTRACK_FULL, msg::NEIGHBOUR_TABLE_FULL];

/// Parts of the warnings about a client that hung up, in wordings that the catalogue lacks.
const OF_DEPARTED_CLIENTS: &[&str] =
    &["from gRPC stream", "to gRPC stream", "failed to write status"];

/// Reports such warnings, known or not, unless a rule has judged their message.
pub(super) fn lasting_warning(facts: &Facts, words: &Words) -> Option<Trouble> {
    facts.logs.iter().find_map(|log| {
        let mut known = log.log.sightings().filter(|seen| is_unjudged(log, seen));
        let known = known.find_map(|seen| Some((last_run(facts, &seen.activity)?.1, &seen.last)));
        let (last, shown) = known.map(|(last, mark)| (last, Some(mark))).or_else(|| {
            let (first, last) = last_run(facts, unknown_warnings(log)?)?;
            let from = first.citation.position();
            Some((last, log.log.unknown.last().filter(|it| it.quote.citation().position() >= from)))
        })?;
        let path = crate::text::escape(last.citation.path());
        let mut values = Values::from([("place", format!("{path}:{}", last.citation.line()))]);
        values.extend(log.member.map(|at| ("member", facts.key(at).escaped().to_string())));
        let why = fill(words.trouble.keeps_warning, &values);
        let trouble = Trouble::new(why, shown.map(|mark| mark.quote.clone()));
        Some(Trouble { member: log.member, ..trouble })
    })
}

/// Returns the times of the unknown warnings, unless all that were kept are about clients that left.
fn unknown_warnings(log: &MemberLog) -> Option<&Activity> {
    let mut lines = log.log.unknown.iter().map(|mark| mark.quote.excerpt().raw());
    let are_routine = lines.all(|line| OF_DEPARTED_CLIENTS.iter().any(|part| line.contains(part)));
    log.log.unknown_activity().filter(|_| !are_routine)
}

fn is_unjudged(log: &MemberLog, seen: &Sighting) -> bool {
    let id = seen.message.id;
    let is_routine = ROUTINE.contains(&id) || SLOW_REQUESTS.contains(&id) || REFUSALS.contains(&id);
    let is_own_symptom =
        seen.message.class == Class::Symptom && log.is_of_plain_etcd() && !seen.is_of_client();
    OF_KERNEL.contains(&id) || is_own_symptom && !(is_routine || is_read(id))
}

/// Returns the first and last line of the last minutes, if they span more than a start and the next
/// line is not overdue.
fn last_run<'a>(facts: &Facts, activity: &'a Activity) -> Option<(&'a DatedLine, &'a DatedLine)> {
    let last = &activity.slices().last()?.last;
    let end = facts.log_read_at.get(last.citation.path())?;
    let recent = || {
        activity.slices().iter().filter(|slice| {
            end.difference(&slice.last.when).is_some_and(|age| age <= RECONNECT_TIME)
        })
    };
    let first = &recent().next()?.first;
    let count = recent().fold(0_u64, |count, slice| count.saturating_add(slice.count));
    let span = last.when.difference(&first.when)?;
    let pause = span.checked_div(i32::try_from(count).ok()?).filter(|it| *it <= MAX_PAUSE)?;
    let is_due = end.difference(&last.when)? <= pause.saturating_mul(2).max(MIN_PAUSE);
    (count >= MIN_LINES && span > START_GRACE && is_due)
        .then_some((first, last))
        .filter(|_| !is_of_a_start(facts, last))
}

/// Whether a line may belong to the start of some member, as in a rolling restart.
fn is_of_a_start(facts: &Facts, line: &DatedLine) -> bool {
    let at = line.when.instant().map(|at| at.as_duration().as_secs_f64());
    let mut starts = facts.measured.iter().filter_map(|it| it.gauge(Metric::ProcessStartTime));
    at.is_some_and(|at| starts.any(|start| at <= start + START_GRACE.as_secs_f64()))
}
