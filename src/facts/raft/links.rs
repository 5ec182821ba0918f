//! Finds lost links between members in their logs: when and why each failed, and whether it
//! recovered.

use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;

use crate::{
    catalog::{
        messages::{Class, Reason},
        msg,
    },
    facts::{Facts, Member, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
};

/// One member's lost connection to a peer, according to its log.
#[derive(Clone, Debug)]
pub struct LostLink {
    /// The member that logged the errors.
    pub from: MemberIndex,
    /// The unreachable peer.
    pub to: MemberIndex,
    /// The reasons given in the lines.
    pub reasons: BTreeSet<Reason>,
    /// The number of lines.
    pub count: u64,
    /// The first line.
    pub first: Mark,
    /// The last line.
    pub last: Mark,
    /// The later line that shows the peer is reachable again.
    pub up_again: Option<Mark>,
}

impl LostLink {
    fn merge(&mut self, other: LostLink) {
        self.reasons.extend(other.reasons);
        self.count += other.count;
        if other.first.is_before(&self.first) {
            self.first = other.first;
        }
        if self.last.is_before(&other.last) {
            self.last = other.last;
            self.up_again = other.up_again;
        } else if self.up_again.is_none() {
            self.up_again = other.up_again.filter(|up| self.last.is_before(up));
        }
    }
}

/// Minimum gap after the last probe failure for a clock warning to prove that the peer answered.
/// The prober also repeats the old clock difference together with each failure.
const MIN_GAP_AFTER_FAILURE: SignedDuration = SignedDuration::from_secs(1);

/// Returns the last line of `sighting` if it shows that the peer was reachable after the error
/// `last`.
pub fn sign_of_link<'a>(log: &MemberLog, sighting: &'a Sighting, last: &Mark) -> Option<&'a Mark> {
    let mark = &sighting.last;
    let is_sign = match sighting.message.class {
        Class::PeerUp => true,
        _ if sighting.message.id == msg::PEER_CLOCK_DIFFERENCE => {
            let complaints =
                log.log.sightings_of(msg::PEER_UNREACHABLE).filter(|s| s.peer == sighting.peer);
            complaints.map(|s| &s.last).all(|complaint| {
                mark.since(complaint).is_some_and(|gap| gap >= MIN_GAP_AFTER_FAILURE)
            })
        }
        _ => false,
    };
    let is_up = sighting.message.class == Class::PeerUp;
    (is_sign && (last.is_before(mark) || (is_up && is_stale(log, sighting, mark, last))))
        .then_some(mark)
}

/// Maximum age of the prober's result: it probes every 4 s and reports every 5 s (`proberInterval`
/// and `statusErrorInterval`, 3.1 to 3.6).
const MAX_PROBE_AGE: SignedDuration = SignedDuration::from_secs(5);

/// Whether an error reports a probe from before the peer came up, and the link then held.
fn is_stale(log: &MemberLog, up: &Sighting, sign: &Mark, complaint: &Mark) -> bool {
    let of_peer =
        || log.log.sightings().filter(|s| s.message.class == Class::PeerDown && s.peer == up.peer);
    let (probes, others): (Vec<_>, Vec<_>) =
        of_peer().partition(|s| s.message.id == msg::PEER_UNREACHABLE);
    let has_held = || {
        !others.iter().any(|s| sign.is_before(&s.last))
            || up.peer_id().is_some_and(|peer| return_before_loss(log, peer).is_some())
    };
    probes.iter().flat_map(|s| [&s.last, s.last_refused()]).any(|it| it.quote == complaint.quote)
        && complaint.since(sign).is_some_and(|age| !age.is_negative() && age <= MAX_PROBE_AGE)
        && has_held()
}

/// Returns the last return of a link that was lost since, if it held for longer than a probe or
/// until this member was stopped.
fn return_before_loss(log: &MemberLog, peer: u64) -> Option<&Mark> {
    let [back, lost] = [msg::PEER_ACTIVE, msg::PEER_INACTIVE]
        .map(|id| log.log.sightings_of(id).find(|seen| seen.peer_id() == Some(peer)));
    let back = &back?.last;
    // Dropped messages count as losses, and can push the first one out of the recent times.
    let is_whole = |seen: &&Sighting| seen.pace.recent().count() as u64 == seen.pace.occurrences;
    let lost = lost.filter(is_whole)?;
    let mut gaps = lost.pace.recent().filter_map(|loss| loss.when.difference(&back.when?));
    let held = gaps.find(|gap| gap.is_positive())?;
    let stops = log.log.sightings_of(msg::STOP_SIGNAL).flat_map(|seen| seen.pace.recent());
    let mut waits = stops.filter_map(|stop| stop.when.difference(&back.when?));
    (held > MAX_PROBE_AGE || waits.any(|wait| wait.is_positive() && wait <= held)).then_some(back)
}

impl Facts {
    /// The links that were lost at some time, sorted by the two members.
    pub fn lost_links(&self) -> Vec<LostLink> {
        let mut links: BTreeMap<(MemberIndex, MemberIndex), LostLink> = BTreeMap::new();
        for log in &self.logs {
            for sighting in log.log.sightings().filter(|s| s.message.class == Class::PeerDown) {
                let Some(link) = self.lost_link(log, sighting) else { continue };
                match links.get_mut(&(link.from, link.to)) {
                    Some(known) => known.merge(link),
                    None => drop(links.insert((link.from, link.to), link)),
                }
            }
        }
        links.into_values().collect()
    }

    fn lost_link(&self, log: &MemberLog, sighting: &Sighting) -> Option<LostLink> {
        let from = log.member?;
        let id = sighting.peer_id()?;
        // A member that was added but never started has no link to lose.
        let is_there = |member: &Member| {
            member.id == Some(id) && member.started.as_ref().is_none_or(|started| started.value)
        };
        let to = self.members.iter().position(is_there).filter(|to| *to != from)?;
        let (first, last) = (sighting.first.clone(), sighting.last.clone());
        let of_peer = log.log.sightings().filter(|s| s.peer_id() == Some(id));
        let up_again = of_peer.filter_map(|s| sign_of_link(log, s, &last)).next().cloned();
        // The reasons of an earlier loss say nothing about a link that is down again.
        let back = return_before_loss(log, id);
        let current = (sighting.reasons.iter())
            .filter(|(_, lines)| back.is_none_or(|back| !lines.last.is_before(back)));
        let reasons = current.map(|(reason, _)| *reason).collect();
        Some(LostLink { from, to, reasons, count: sighting.count, first, last, up_again })
    }
}
