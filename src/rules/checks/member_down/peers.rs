//! Evidence from the logs of the member's peers: refused connections and failed snapshots.

use jiff::SignedDuration;

use crate::{facts::sign_of_link, rules::checks::prelude::*};

/// Minimum number of refused connections; fewer can be a brief interruption.
const MIN_REFUSALS: u64 = 3;

/// Reports a member whose peers log refused connections, and whether it came back.
pub(super) fn by_peers(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let id = facts.member(at).filter(|m| m.runs.is_none())?.id?;
    // A removed member is not expected to respond.
    if facts.logs.iter().any(|log| log.log.membership.removal_of(id).is_some()) {
        return None;
    }
    let is_it = |s: &&Sighting| s.peer_id() == Some(id);
    let own = || facts.logs.iter().filter(|log| log.member == Some(at) && log.log.understood > 0);
    // Its own log is no sign of life if it ends before the peers' errors.
    let goes_on =
        |last: &Mark| own().any(|log| log.log.last.as_ref().is_none_or(|end| !end.is_before(last)));
    let others = || facts.logs.iter().filter(|log| log.member != Some(at));
    let of_peer =
        || others().flat_map(|log| log.log.sightings().filter(is_it).map(move |s| (log, s)));
    let refusals = others().filter_map(|log| {
        let refused = log
            .log
            .sightings()
            .filter(is_it)
            .filter(|s| s.message.class == Class::PeerDown && s.refused > 0);
        let sighting = refused.max_by_key(|s| s.refused)?;
        let last = sighting.last_refused();
        // The whole cluster was being stopped.
        if sighting.refused < MIN_REFUSALS && is_during_shutdown(log, last) {
            return None;
        }
        let back = of_peer().find(|(other, s)| sign_of_link(other, s, last).is_some());
        // Its own log is better evidence than its peers' logs.
        (back.is_some() || !goes_on(last)).then_some((log, sighting, back))
    });
    // Prefer the latest error and, on a tie, the peer with more errors.
    let (log, sighting, back) = refusals.reduce(|a, b| {
        let (of_a, of_b) = (a.1.last_refused(), b.1.last_refused());
        let is_more = !of_b.is_before(of_a) && b.1.count > a.1.count;
        if of_a.is_before(of_b) || is_more { b } else { a }
    })?;
    let variant = match (back.is_some(), sighting.reasons.contains_key(&Reason::PodAbsent)) {
        (false, false) => "refused-peers",
        (false, true) => "nameless",
        (true, false) => "back",
        (true, true) => "nameless-back",
    };
    let mut draft = FindingBuilder::new(variant, line_of(facts, log, sighting.last_refused()));
    draft
        .counted(sighting.count)
        .time_range(moment(&sighting.first), moment(sighting.last_refused()));
    // Vote requests in two terms, with refusals until the end of the log, rule out a brief
    // interruption.
    let is_to_it =
        |mark: &Mark| mark.quote.excerpt().raw().contains(&format!(" request to {id:x} "));
    let mut votes = log.log.sightings_of(msg::RAFT_VOTE_ASKED).filter(|s| s.count > 1);
    let is_missed = votes.any(|s| is_to_it(&s.first) && is_to_it(&s.last))
        && peer_complaints::ends_in_failed_election(log);
    // A single line from one peer can be a brief outage or a firewall reset.
    draft
        .for_members([at])
        .uncertain_if(sighting.refused < MIN_REFUSALS && !is_missed)
        .recovered_if(back.is_some());
    draft.show(
        back.map(|(other, up)| line_of(facts, other, &up.last).note("a later sign of health")),
    );
    draft.seen_by = Vec::from_iter(log.member);
    Some(draft)
}

/// Reports a member without a log to which snapshots repeatedly fail within a second. Sending to a
/// slow member takes longer to fail.
pub(super) fn by_snapshots(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    let id = facts.member(at).filter(|m| m.runs.is_none())?.id?;
    if facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0) {
        return None;
    }
    let failed = facts
        .sightings(msg::SNAP_RAFT_PROGRESS_FAILED)
        .find(|(_, s)| s.peer_id() == Some(id) && is_at_once(s))?;
    let (log, sighting) = failed;
    let is_back = |s: &&Sighting| s.message.class == Class::PeerUp && s.peer_id() == Some(id);
    let last = &sighting.last;
    if log.log.sightings().filter(is_back).any(|s| last.is_before(&s.last)) {
        return None;
    }
    let mut draft = FindingBuilder::new("refused-snapshots", line_of(facts, log, &sighting.first));
    draft.show([line_of(facts, log, last)]).for_members([at]).uncertain_if(true);
    draft.counted(sighting.count).time_range(moment(&sighting.first), moment(last));
    draft.seen_by = Vec::from_iter(log.member);
    Some(draft)
}

/// Two failures within a second.
fn is_at_once(sighting: &Sighting) -> bool {
    let beats: Vec<_> = sighting.pace.recent().collect();
    beats.windows(2).any(|pair| match pair {
        [a, b] => {
            b.when.difference(&a.when).is_some_and(|gap| gap.abs() <= SignedDuration::from_secs(1))
        }
        _ => false,
    })
}
