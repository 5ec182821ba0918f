//! Counts a member's stalls together. One fault shows as a slow fsync if it meets a write, as a slow
//! request if it meets a read, and as a late heartbeat only while the member leads.

use jiff::SignedDuration;

use super::{
    episodes::{Episode, Kind, joined},
    limits::{MAX_SAMPLE_DISTANCE, MAX_STALL, REGULAR_WITHIN_ONE_IN},
    witness::{Witness, is_at_least},
};
use crate::{
    catalog::msg,
    facts::{Facts, MemberIndex},
    parse::{
        log::When,
        logbook::bursts::{MAX_GAP, MIN_STALL},
    },
};

/// Returns the lost connections in all logs, each with the member that was lost.
pub(super) fn lost_members<'f>(
    all: &[Witness<'f>],
    facts: &Facts,
) -> Vec<(MemberIndex, Episode<'f>)> {
    let losses = all.iter().flat_map(|witness| witness.episodes(Kind::PeerLoss, all));
    losses.filter_map(|loss| Some((loss.lost_member(facts)?, loss))).collect()
}

/// Whether three events with these two distances between them are evenly spaced.
pub(super) fn keep_rhythm(one: SignedDuration, next: SignedDuration) -> bool {
    one.saturating_sub(next).abs().saturating_mul(REGULAR_WITHIN_ONE_IN) <= one.min(next)
}

fn are_evenly_spaced(episodes: &[Episode<'_>]) -> bool {
    episodes.windows(3).all(|three| {
        let [first, second, third] = three else { return false };
        let distances =
            second.from.difference(&first.from).zip(third.from.difference(&second.from));
        distances.is_some_and(|(one, next)| keep_rhythm(one, next))
    })
}

impl<'f> Witness<'f> {
    /// Returns the stalls that any line of the member's own logs reports.
    pub(super) fn stalls(&self) -> Vec<Episode<'f>> {
        let mut all = self.stalls_of_process();
        all.extend(self.episodes(Kind::RequestStall, &[]));
        joined(all, MAX_GAP)
    }

    /// Returns the stalls of the member itself. A request may also have waited for another member.
    fn stalls_of_process(&self) -> Vec<Episode<'f>> {
        let mut all = self.episodes(Kind::DiskStall, &[]);
        for (log, seen) in self.sightings(&[msg::HEARTBEAT_LATE]) {
            let mark = seen.longest.as_ref().map_or(&seen.last, |(_, mark)| mark);
            all.extend(seen.pace.recent().filter_map(|beat| {
                let late = beat.longest.filter(|late| (MIN_STALL..=MAX_STALL).contains(late))?;
                let mut stall = Episode::at(beat.when, (log, mark));
                (stall.from, stall.longest) = (beat.when.earlier_by(late), Some(late));
                Some(stall)
            }));
        }
        all
    }

    /// Returns the member's stalls with those that only its peers logged: an idle follower stalls
    /// without a line. A lost connection has other causes too, so it must keep the stalls' rhythm.
    pub(super) fn stalls_seen_by(&self, losses: &[(MemberIndex, Episode<'f>)]) -> Vec<Episode<'f>> {
        let own = self.stalls();
        if self.member.is_none() || self.stalls_of_process().is_empty() {
            return own;
        }
        let of_member = losses.iter().filter(|(lost, _)| Some(*lost) == self.member);
        let losses = of_member.map(|(_, loss)| loss.clone());
        let together = joined(own.iter().cloned().chain(losses).collect(), MAX_GAP);
        if are_evenly_spaced(&together) { together } else { own }
    }

    /// Whether a time lies between the member's two samples of a collection. The answers of that
    /// same collection do not show that a stall is over.
    pub(super) fn was_being_sampled(&self, facts: &Facts, when: &When) -> bool {
        let own =
            facts.measured.iter().filter(|it| it.member.is_some() && it.member == self.member);
        own.filter_map(|it| it.until.zip(it.between)).any(|(until, between)| {
            between <= MAX_SAMPLE_DISTANCE
                && is_at_least(when, &until, -between)
                && is_at_least(&until, when, SignedDuration::ZERO)
        })
    }
}
