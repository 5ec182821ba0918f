//! `load.expensive-requests`: large lists make requests slow.

use std::{collections::BTreeMap, time::Duration};

use super::prelude::*;
use crate::parse::logbook::MANY_BYTES;

/// Messages that include the response size.
const SIZED: &[MessageId] = &[msg::APPLY_TOO_LONG, msg::REQUEST_STATS];

/// Minimum number of slow requests with a large response. Fewer can be a client's initial list.
const MIN_LARGE_REQUESTS: u64 = 10;

/// A response with this many keys or bytes delays other requests by itself: it needs many copies
/// and holds the lock for seconds.
const HUGE_KEYS: u64 = 100_000;
const HUGE_BYTES: u64 = 32 << 20;

/// Messages of slow requests, and of a leader that is late itself.
const SLOW: &[MessageId] = &[
    msg::APPLY_TOO_LONG,
    msg::APPLY_ENTRIES_TOO_LONG,
    msg::HEARTBEAT_LATE,
    msg::SERVER_OVERLOADED,
];

/// A full read this slow is attributed to its size, if nothing else is slow.
const MIN_SLOW_READ: Duration = Duration::from_secs(1);

/// Minimum number of large slow requests in a log, if the traffic shows that there are more.
const MIN_LOGGED_LISTS: u64 = 3;

/// Minimum bytes that a member sends to clients between two samples. Over 15 s this is 17 MB a
/// second, several times the watch traffic of a busy cluster.
const HEAVY_TRAFFIC_BYTES: u64 = 256 << 20;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    RuleResult::from_logs(
        facts,
        lists(facts)
            .or_else(|| full_reads(facts))
            .or_else(|| repeated_lists(facts))
            .into_iter()
            .chain(refused(facts)),
    )
}

/// Reports lists that fail because the response exceeds gRPC's size limit, as logged by etcd or a
/// client.
fn refused(facts: &Facts) -> Option<FindingBuilder> {
    let mut seen: Vec<(&MemberLog, u64, &Mark)> = Vec::new();
    for log in &facts.logs {
        seen.extend(log.log.sightings().filter_map(|s| {
            let reasoned = s
                .reasons
                .get(&Reason::AnswerTooLarge)
                .map(|reasoned| (log, reasoned.count, &reasoned.last));
            (s.message.id == msg::ANSWER_TOO_LARGE).then_some((log, s.count, &s.last)).or(reasoned)
        }));
    }
    let mut draft = FindingBuilder::from_lines(
        "refused",
        seen.iter().map(|(log, _, last)| line_of(facts, log, last)),
    )?;
    draft
        .harms(Harm::Slow)
        .counted(seen.iter().map(|(_, count, _)| count).sum())
        .time_range(None, moment(seen.last()?.2));
    Some(draft)
}

/// Reports reads of all keys. Their response is large even if the release does not log its size
/// (3.3).
fn full_reads(facts: &Facts) -> Option<FindingBuilder> {
    let is_whole = |text: &str| {
        clients::reads_all(text)
            && !["limit:", "count_only:"].iter().any(|less| text.contains(less))
    };
    let (mut count, mut is_active, mut most, mut lines) = (0, false, Duration::ZERO, Vec::new());
    for (log, seen) in
        facts.logs.iter().flat_map(|log| log.log.sightings().map(move |seen| (log, seen)))
    {
        if !SLOW.contains(&seen.message.id) {
            continue;
        }
        let (longest, mark) = seen.longest.as_ref()?;
        // If anything else is slow too, the host may be the cause.
        if ![&seen.first, &seen.last, mark].iter().all(|mark| is_whole(mark.quote.excerpt().raw()))
        {
            return None;
        }
        count += seen.count;
        is_active |= !have_lists_ended(facts, log, seen);
        most = most.max(*longest);
        lines.push((line_of(facts, log, mark), moment(&seen.last)));
    }
    let last = lines.last().filter(|_| most >= MIN_SLOW_READ)?.1.clone();
    let mut draft =
        FindingBuilder::from_lines("whole", lines.into_iter().map(|(line, _)| line).take(6))?;
    draft
        .harms(Harm::Slow)
        .uncertain_if(true)
        .recovered_if(!is_active)
        .counted(count)
        .value("took", format!("{:.1} s", most.as_secs_f64()));
    draft.time_range(None, last);
    Some(draft)
}

/// Reports large lists that go on, but are mostly too fast to be logged: the log shows a few, and
/// the member has sent many times their size between the two samples.
fn repeated_lists(facts: &Facts) -> Option<FindingBuilder> {
    SIZED.iter().flat_map(|id| facts.sightings(*id)).find_map(|(log, seen)| {
        let (bytes, line) = seen.max_bytes.as_ref().filter(|(bytes, _)| *bytes >= MANY_BYTES)?;
        let measured = facts.measured.iter().find(|measured| measured.member == log.member)?;
        let sent = measured.rise(Metric::ClientSentBytes, &|_| true)? as u64;
        if seen.large < MIN_LOGGED_LISTS
            || is_long_over(log, &seen.last)
            || sent < HEAVY_TRAFFIC_BYTES.max(bytes.saturating_mul(MIN_LARGE_REQUESTS))
        {
            return None;
        }
        let (_, counter) = measured.last()?.gauge(Metric::ClientSentBytes)?;
        let mut draft = FindingBuilder::new("repeated", line_of(facts, log, line));
        draft
            .show([member_evidence(facts, log.member, counter)])
            .harms(Harm::None)
            .at_most(Severity::Warning)
            .value("size", text::bytes(*bytes))
            .value("sent", text::bytes(sent));
        resources::explain_lists(facts, &mut draft);
        Some(draft)
    })
}

/// Whether slow lists are over. Lists that go on without being logged still show in the traffic.
fn have_lists_ended(facts: &Facts, log: &MemberLog, seen: &Sighting) -> bool {
    let size = seen.max_bytes.as_ref().map_or(MANY_BYTES, |(bytes, _)| *bytes);
    let sent_no_list = |measured: &SampledMetrics| {
        measured.rise(Metric::ClientSentBytes, &|_| true).is_some_and(|sent| (sent as u64) < size)
    };
    is_long_over(log, &seen.last)
        || facts.measured.iter().all(sent_no_list)
            && present::speed_after(facts, log, &seen.last).is_some()
}

/// Large lists among slow requests.
fn lists(facts: &Facts) -> Option<FindingBuilder> {
    let (mut large, mut all, mut is_active, mut is_huge, mut longest, mut draft) =
        (0, 0, false, false, Duration::ZERO, None::<FindingBuilder>);
    // etcd logs one request in both messages, and two files can hold the same log. So the report
    // counts only the message with the most large requests on each member.
    let mut distinct: BTreeMap<Option<MemberIndex>, &Sighting> = BTreeMap::new();
    for log in &facts.logs {
        for sighting in log.log.sightings().filter(|s| SIZED.contains(&s.message.id)) {
            let fullest = distinct.entry(log.member).or_insert(sighting);
            if (fullest.large, fullest.count) < (sighting.large, sighting.count) {
                *fullest = sighting;
            }
            large += sighting.large;
            all += sighting.count;
            let most = sighting.max_keys.as_ref().or(sighting.max_bytes.as_ref());
            let Some((_, mark)) = most.filter(|_| sighting.large > 0) else { continue };
            let reaches =
                |most: &Option<(u64, _)>, least| most.as_ref().is_some_and(|(n, _)| *n >= least);
            is_huge |=
                reaches(&sighting.max_keys, HUGE_KEYS) || reaches(&sighting.max_bytes, HUGE_BYTES);
            is_active |= !have_lists_ended(facts, log, sighting);
            longest =
                longest.max(sighting.longest.as_ref().map_or(Duration::ZERO, |(took, _)| *took));
            let line = line_of(facts, log, mark);
            let draft = draft.get_or_insert_with(|| FindingBuilder::new("active", line.clone()));
            draft.show([line]).time_range(None, moment(&sighting.last));
        }
    }
    // One huge request is enough if nothing else is slow.
    let is_lone = is_huge && all == 1 && longest >= MIN_SLOW_READ;
    let mut draft = draft.filter(|_| {
        (large >= MIN_LARGE_REQUESTS && large * 4 >= all) || (is_huge && large >= 2) || is_lone
    })?;
    let large: u64 = distinct.values().map(|seen| seen.large).sum();
    let all: u64 = distinct.values().map(|seen| seen.count).sum();
    draft.harms(Harm::Slow).recovered_if(!is_active).counted(large).value("all", all);
    draft.state_count(counts::of_lines(facts, None, Counted::LargeLists, distinct.into_values()));
    let sized = SIZED.iter().flat_map(|id| facts.sightings(*id));
    let most_keys = sized.filter_map(|(_, seen)| Some(seen.max_keys.as_ref()?.0)).max();
    draft.values.extend(most_keys.map(|keys| ("keys", keys.to_string())));
    if is_active {
        resources::explain_lists(facts, &mut draft);
    } else {
        draft.reword("over");
    }
    Some(draft)
}
