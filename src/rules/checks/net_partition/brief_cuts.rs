//! Cuts that recur, each long enough to cost a member its leader and too short to end its streams.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use super::flapping::MIN_LOSSES;
use crate::{
    rules::checks::prelude::*,
    state::{age::is_silent_for, failed_requests::uptime_secs},
};

/// The cuts go on if the last one is this recent: two rounds of etcd's prober.
const MAX_CALM: SignedDuration = SignedDuration::from_mins(1);

/// A member can count two leaders more than the others from one cut and one election.
const MIN_EXTRA_LEADERS: f64 = 3.0;

/// Rarer losses of the leader add up over the months on a sound network. Our own value.
const MAX_MEAN_PAUSE: SignedDuration = SignedDuration::from_hours(1);

/// Returns how often the only named member lost its leader while its links failed.
pub(super) fn logged(
    facts: &Facts,
    unreached: &[Complaint<'_>],
    named: &BTreeSet<Party>,
) -> Option<u64> {
    let Party::Member(at) = named.first().filter(|_| named.len() == 1)? else { return None };
    let (_, lost) = facts
        .sightings(msg::RAFT_LEADER_LOST)
        .find(|(log, lost)| log.member == Some(*at) && is_recent(facts, log, &lost.last))?;
    let first = unreached.iter().filter_map(|it| it.first.when?.instant()).min()?;
    let last = unreached.iter().filter_map(|it| it.last.when?.instant()).max()?;
    let times = lost.pace.recent().filter_map(|beat| beat.when.instant());
    let losses = times.filter(|time| (first..=last).contains(time)).count() as u64;
    extra_leaders(facts, *at).map(|(extra, _)| extra).or((losses >= MIN_LOSSES).then_some(losses))
}

/// Whether a line was new when its log was read. A collection over a bad link ends much later.
fn is_recent(facts: &Facts, log: &MemberLog, line: &Mark) -> bool {
    let read_at = facts.log_read_at.get(line.quote.citation().path());
    let age = read_at.zip(line.when).and_then(|(read_at, when)| read_at.difference(&when));
    age.map_or_else(|| !is_silent_for(facts, log, line, MAX_CALM), |age| age <= MAX_CALM)
}

/// Reports a member that keeps losing a leader whom the others keep. A short election timeout does
/// that too, so its links must also have retransmitted during the collection.
pub(super) fn by_metrics(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let (times, counter) = extra_leaders(facts, at)?;
    let traffic = peer_traffic::all(facts);
    let mut own = traffic.iter().filter(|it| it.by == at || it.to == Party::Member(at));
    let cut = own.find(|it| {
        it.rise(|socket| socket.retransmitted.saturating_sub(socket.duplicates)) > MIN_LOSSES
    })?;
    let mut draft = FindingBuilder::new("flapping", member_evidence(facts, at, counter));
    draft.show(cut.link(facts, |socket| socket.retransmitted).map(|link| link.line));
    draft.for_members([at]).harms(Harm::Slow).value("times", times);
    Some(draft)
}

/// Returns how many more times a member found a leader than any other did, with its counter. The
/// counters begin at each start, so one of the others must have run about as long.
fn extra_leaders(facts: &Facts, at: MemberIndex) -> Option<(u64, &Quote)> {
    let own = facts.measured.iter().find(|it| it.member == Some(at))?;
    let (count, quote) = own.last()?.gauge(Metric::LeaderChanges)?;
    let started = own.gauge(Metric::ProcessStartTime)? + MAX_CALM.as_secs_f64();
    let others = facts.measured.iter().filter(|it| {
        it.member != Some(at) && it.gauge(Metric::ProcessStartTime).is_some_and(|t| t <= started)
    });
    let extra = count - others.filter_map(|it| it.gauge(Metric::LeaderChanges)).reduce(f64::max)?;
    let are_frequent =
        uptime_secs(facts, own).is_none_or(|secs| secs <= extra * MAX_MEAN_PAUSE.as_secs_f64());
    (extra >= MIN_EXTRA_LEADERS && are_frequent).then_some((extra as u64, quote))
}
