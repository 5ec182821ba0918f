//! Delay and loss that were measured during a collection.

use crate::rules::{
    checks::prelude::*,
    queries::peer_traffic::{BadLink, Traffic},
    thresholds::SLOW_ROUND_TRIP_P99_SECS,
};
use crate::state::claims::Votes;

/// The least number and percentage of lost segments; our own figures. They are well above the
/// drops by which TCP finds the capacity of a sound link.
const MIN_LOST_SEGMENTS: u64 = 8;
const MIN_LOST_PERCENT: u64 = 5;

/// The limits for two followers, which exchange only about twenty segments during a collection.
const MIN_IDLE_LOST_SEGMENTS: u64 = 3;
const MIN_IDLE_LOST_PERCENT: u64 = 12;

/// The limits over the life of connections, which includes calm times. A single cut of a few
/// seconds stays below this number.
const MIN_EARLIER_LOST_SEGMENTS: u64 = 25;
const MIN_EARLIER_LOST_PERCENT: u64 = 2;

/// A network that only reorders packets causes next to no retransmission; our own figure.
const MIN_RETRANSMISSIONS: u64 = 2;

pub(super) fn finding(facts: &Facts) -> Option<FindingBuilder> {
    let traffic = peer_traffic::all(facts);
    let large = large_packets::losing_links(facts);
    let mut draft = peer_traffic::draft(facts, "large-packets", &large)
        .or_else(|| by_loss(facts, &traffic, MIN_LOST_SEGMENTS, MIN_LOST_PERCENT))
        .or_else(|| by_delay(facts, &traffic))
        .or_else(|| by_idle_loss(facts, &traffic))?;
    // Without a member that passes its checks, nothing shows that writes are only slow.
    // One lost large write can also block all later ones while the checks pass.
    let may_all_fail = Votes::of(facts).healthy == Some(0) || !large.is_empty();
    draft.harms(if may_all_fail { Harm::Untold } else { Harm::Slow });
    Some(draft)
}

/// Reports a loss that ended before the collection. etcd logs nothing of it.
pub(super) fn earlier_loss(facts: &Facts) -> Option<FindingBuilder> {
    let calm = peer_traffic::all(facts).into_iter().filter(|it| !retransmits(it, MIN_LOST_PERCENT));
    let traffic: Vec<Traffic<'_>> = calm.map(Traffic::since_opened).collect();
    let mut draft = by_loss(facts, &traffic, MIN_EARLIER_LOST_SEGMENTS, MIN_EARLIER_LOST_PERCENT)?;
    draft.reword("dropped").recovered_if(true);
    Some(draft)
}

/// So few lost segments can be a single short cut, so the link must have lost others before.
fn by_idle_loss(facts: &Facts, traffic: &[Traffic<'_>]) -> Option<FindingBuilder> {
    let whole_lives = peer_traffic::all(facts).into_iter().map(Traffic::since_opened);
    let keeps_losing = traffic.iter().zip(whole_lives).any(|(now, whole)| {
        let earlier =
            whole.rise(|it| it.retransmitted).saturating_sub(now.rise(|it| it.retransmitted));
        has_lost(now, MIN_IDLE_LOST_SEGMENTS, MIN_IDLE_LOST_PERCENT)
            && earlier >= MIN_IDLE_LOST_SEGMENTS
    });
    by_loss(facts, traffic, MIN_IDLE_LOST_SEGMENTS, MIN_IDLE_LOST_PERCENT).filter(|_| keeps_losing)
}

fn by_delay(facts: &Facts, traffic: &[Traffic<'_>]) -> Option<FindingBuilder> {
    let limit_ms = SLOW_ROUND_TRIP_P99_SECS * 1e3;
    let slowest = traffic.iter().filter_map(Traffic::round_trip_ms).reduce(f64::max)?;
    // Members that are far apart on purpose have a heartbeat of about one round trip.
    let heartbeats = facts.timings.values().filter_map(|timing| timing.heartbeat.as_ref());
    let planned_ms = heartbeats.map(|it| it.value.as_secs_f64() * 1e3).fold(0.0, f64::max);
    if slowest < limit_ms.max(planned_ms * 1.5) {
        return None;
    }
    // Two followers exchange few packets, so their average follows a change slowly.
    let slow = traffic.iter().filter(|it| it.round_trip_ms() >= Some(limit_ms / 2.0));
    let links: Vec<BadLink> = slow.filter_map(|it| it.link(facts, |socket| socket.sent)).collect();
    let mut draft = peer_traffic::draft(facts, "delayed", &links)?;
    draft.value("trip", format!("{slowest:.0} ms"));
    Some(draft)
}

fn by_loss(
    facts: &Facts,
    traffic: &[Traffic<'_>],
    segments: u64,
    percent: u64,
) -> Option<FindingBuilder> {
    let is_lossy = |it: &Traffic<'_>| has_lost(it, segments, percent);
    if !traffic.iter().any(is_lossy) {
        return None;
    }
    let affected = || traffic.iter().filter(|it| is_lossy(it) || retransmits(it, percent));
    let links: Vec<BadLink> =
        affected().filter_map(|it| it.link(facts, |socket| socket.retransmitted)).collect();
    let sent: u64 = affected().map(|it| it.rise(|socket| socket.sent)).sum();
    let again: u64 = affected().map(|it| it.rise(|socket| socket.retransmitted)).sum();
    let mut draft = peer_traffic::draft(facts, "dropping", &links)?;
    draft.number("segments_sent", sent).number("segments_sent_again", again);
    draft.value("sent", sent).value("again", again);
    Some(draft)
}

/// Whether many segments did not arrive, in either direction. A late acknowledgement also causes a
/// retransmission, which the other side then reports as a duplicate.
fn has_lost(traffic: &Traffic<'_>, segments: u64, percent: u64) -> bool {
    let are_many =
        |lost: u64, all: u64| lost >= segments && all >= lost && lost * 100 >= all * percent;
    let again = traffic.rise(|it| it.retransmitted);
    let lost = again.saturating_sub(traffic.rise(|it| it.duplicates));
    let (gaps, received) = (traffic.rise(|it| it.out_of_order), traffic.rise(|it| it.received));
    // Reordering also leaves gaps and duplicates, so these alone need twice the share. In the lab,
    // losing a quarter of the incoming packets left gaps before a fifth of the segments.
    let may_be_reordering = lost == 0 && gaps * 100 < received * percent * 2;
    let has_gaps = are_many(gaps, received) && !may_be_reordering;
    are_many(lost, traffic.rise(|it| it.sent)) || has_gaps && again >= MIN_RETRANSMISSIONS
}

/// Whether a link shares the loss of another, even if it has too little traffic to prove it.
fn retransmits(traffic: &Traffic<'_>, percent: u64) -> bool {
    let again = traffic.rise(|it| it.retransmitted);
    again >= MIN_RETRANSMISSIONS && again * 100 >= traffic.rise(|it| it.sent) * percent
}
