//! Members that reject each other's cluster ID: which side is to be kept, and whether it is over.

use std::collections::{BTreeMap, BTreeSet};

use jiff::SignedDuration;

use super::bootstrapped_instead_of_joining;
use crate::{
    rules::checks::prelude::*,
    state::{
        age::is_silent_for,
        copies::{Copies, SNAPSHOT_RECEIVED},
    },
};

/// How long a member must serve before refusals from its downtime stop, and how close to the end of
/// a log a current fault appears. The prober retries every few seconds.
pub(super) const MIN_SERVING_TIME: SignedDuration = SignedDuration::from_secs(10);
pub(super) const MAX_CURRENT_FAULT_AGE: SignedDuration = SignedDuration::from_mins(1);

/// A member that serves as a cluster of its own, as after a restore on one host.
const OWN: &str = "own";

/// One cluster in an ID mismatch: the members that log its ID as their own, and the peers that
/// others attribute to it.
#[derive(Default)]
struct Side {
    writers: BTreeSet<MemberIndex>,
    peers: BTreeSet<MemberIndex>,
    /// Peers that are named by an ID which no known member has.
    unknown_peers: BTreeSet<u64>,
}

impl Side {
    fn size(&self) -> usize {
        self.writers.len().max(self.peers.len() + self.unknown_peers.len())
    }

    /// Its members by their own logs, else as others name them.
    fn members(&self) -> BTreeSet<MemberIndex> {
        if self.writers.is_empty() { self.peers.clone() } else { self.writers.clone() }
    }

    /// Its members, without the bare IDs beside a listed one. A member that began anew is called
    /// by its old ID and calls with a new one, so it would be named twice.
    fn blamed(&self, facts: &Facts) -> BTreeSet<MemberIndex> {
        let is_bare_id = |at: MemberIndex| {
            !self.writers.contains(&at)
                && facts.member(at).is_some_and(|it| !it.expected && it.peers.is_empty())
        };
        let mut members = self.members();
        if facts.listed && facts.expected().any(|at| members.contains(&at)) {
            members.retain(|at| !is_bare_id(*at));
        }
        members
    }
}

pub(super) fn by_ids(facts: &Facts) -> Option<FindingBuilder> {
    let seen: Vec<(&MemberLog, &Sighting)> =
        facts.sightings(msg::PEER_CLUSTER_ID_MISMATCH).collect();
    let sides = sides(facts, &seen);
    let right = right_side(facts, &sides);
    // If the log's member is unknown, the only peer it names may just as well be the correct one.
    let is_side_known = right.is_some() || sides.values().any(|side| !side.writers.is_empty());
    let others = sides.iter().filter(|(id, _)| is_side_known && Some(*id) != right);
    let outliers: BTreeSet<MemberIndex> = others.flat_map(|(_, side)| side.blamed(facts)).collect();
    let (log, newest) = seen
        .iter()
        .map(|(log, s)| (*log, &s.last))
        .reduce(|a, b| if a.1.is_before(b.1) { b } else { a })?;
    let (first_log, first) = seen
        .iter()
        .map(|(log, s)| (*log, &s.first))
        .reduce(|a, b| if b.1.is_before(a.1) { b } else { a })?;
    let is_over = is_over(facts, &outliers, log, newest);
    // A recreated member has a second entry with the same host and a new ID, so the cluster still
    // depends on that host.
    let is_counted = |at: MemberIndex| {
        facts.expected().any(|other| other == at || facts.key(other) == facts.key(at))
    };
    let are_foreign = !outliers.is_empty()
        && outliers.iter().all(|at| facts.is_non_member(*at) && !is_counted(*at));
    // A rejected member that is still healthy has its own quorum, and clients write to it.
    let serves = |at: &MemberIndex| facts.healthy_answer(*at).is_some();
    let is_own = !are_foreign
        && !outliers.is_empty()
        && outliers.iter().all(serves)
        && !bootstrapped_instead_of_joining(facts, &outliers);
    // The rejected member may be completely unknown.
    let callees: Vec<Untrusted> = right
        .and_then(|id| sides.get(id))
        .filter(|_| outliers.is_empty())
        .map(|side| side.writers.iter().map(|at| facts.key(*at)).collect())
        .unwrap_or_default();
    let variant = match (is_over, right) {
        (true, _) => "ids-over",
        (false, Some(_)) if !callees.is_empty() => "stranger",
        (false, Some(_)) if is_own => OWN,
        (false, Some(_)) => "ids",
        // A wiped member also bootstraps a cluster, next to an old one. Only the lines of both
        // sides show that both are new.
        (false, None)
            if is_first_term(facts) && seen.iter().any(|(log, _)| has_both_sides(&seen, log)) =>
        {
            "founding"
        }
        (false, None) => "ids-unclear",
    };
    let line = |log: &MemberLog, mark: &Mark| {
        if has_both_sides(&seen, log) {
            Evidence::of(mark.quote.clone())
        } else {
            line_of(facts, log, mark)
        }
    };
    let mut draft = FindingBuilder::new(variant, line(first_log, first));
    draft.show(seen.iter().map(|(log, sighting)| line(log, &sighting.last))).recovered_if(is_over);
    let is_asked =
        |log: &MemberLog| log.member.is_some_and(|at| facts.answers_of(at).next().is_some());
    draft.confirmed_if(right.is_some() && seen.iter().any(|(log, _)| is_asked(log)));
    draft.values.extend((variant == OWN).then(|| ("serves", String::new())));
    if variant == "stranger" {
        draft.value("callee", list(&callees));
    }
    draft.harms(match right {
        None => Harm::Untold,
        Some(_) if are_foreign => Harm::None,
        Some(_) if variant == OWN => Harm::Data,
        Some(_) => Harm::Missing,
    });
    draft
        .for_members(outliers)
        .counted(seen.iter().map(|(_, s)| s.count).sum())
        .time_range(moment(first), moment(newest));
    draft.values.extend(right.map(|id| ("cluster", id.escaped().to_string())));
    Some(draft)
}

/// Whether one log contains lines of two members that reject each other's cluster ID.
fn has_both_sides(seen: &[(&MemberLog, &Sighting)], log: &MemberLog) -> bool {
    let own = || {
        seen.iter()
            .filter(|(of, _)| std::ptr::eq(*of, log))
            .flat_map(|(_, sighting)| &sighting.mismatched_ids)
    };
    own().any(|(a, b)| own().any(|(c, d)| a == d && b == c))
}

/// Whether all logged elections are a cluster's first. That is term 2, since bootstrap uses term 1.
fn is_first_term(facts: &Facts) -> bool {
    let term = |mark: &Mark| {
        let (_, term) = mark.quote.excerpt().raw().split_once(" at term ")?;
        term.split(|c: char| !c.is_ascii_digit()).next()?.parse::<u64>().ok()
    };
    let mut terms =
        facts.sightings(msg::RAFT_BECAME_CANDIDATE).map(|(_, seen)| term(&seen.last)).peekable();
    terms.peek().is_some()
        && terms.all(|term| term == Some(2))
        && facts.health.is_empty()
        && facts.statuses.is_empty()
}

fn sides(facts: &Facts, seen: &[(&MemberLog, &Sighting)]) -> BTreeMap<Untrusted, Side> {
    let mut sides: BTreeMap<Untrusted, Side> = BTreeMap::new();
    for (log, sighting) in seen.iter().filter(|(log, _)| !has_both_sides(seen, log)) {
        let peer = sighting.peer_id().and_then(|id| facts.member_by_any_id(id));
        for (own, other) in &sighting.mismatched_ids {
            sides.entry(own.clone()).or_default().writers.extend(log.member);
            let side = sides.entry(other.clone()).or_default();
            side.peers.extend(peer);
            side.unknown_peers.extend(sighting.peer_id().filter(|_| peer.is_none()));
        }
    }
    sides
}

/// The cluster that is to be kept. A side that began anew is not, and neither is one that would
/// outvote newer data.
fn right_side<'a>(facts: &Facts, sides: &'a BTreeMap<Untrusted, Side>) -> Option<&'a Untrusted> {
    let copies = Copies::of(facts);
    let is_new = |at: MemberIndex| copies.has_begun_anew(at) || copies.split_off() == Some(at);
    let mut old = sides.iter().filter(|(_, side)| !side.members().into_iter().any(is_new));
    if let (Some((id, _)), None) = (old.next(), old.next())
        && sides.len() > 1
    {
        return Some(id);
    }
    let highest = |side: &Side| {
        let members = side.members().into_iter().filter(|at| !has_left(facts, sides, *at));
        members.filter_map(|at| copies.of_member(at)?.revision_number()).max()
    };
    let id = working_side(facts, sides)?;
    let own = sides.get(id).and_then(highest);
    (own.is_none() || sides.values().all(|side| highest(side) <= own)).then_some(id)
}

/// Whether a member's log shows a cluster that it has left, as after a restore on its host alone.
fn has_left(facts: &Facts, sides: &BTreeMap<Untrusted, Side>, at: MemberIndex) -> bool {
    let own = facts.logs.iter().filter(|log| log.member == Some(at));
    let clusters = own.flat_map(|log| &log.log.clusters).filter(|id| sides.contains_key(*id));
    clusters.collect::<BTreeSet<_>>().len() > 1 && !has_company(facts, at)
}

/// Whether another member answers with the same cluster ID as this one.
fn has_company(facts: &Facts, at: MemberIndex) -> bool {
    let answers = || facts.statuses.iter().filter_map(|(of, it)| Some((*of, it.value.cluster_id?)));
    let mut own = answers().filter(|(of, _)| *of == at);
    own.any(|(_, id)| answers().any(|(of, other)| other == id && facts.key(of) != facts.key(at)))
}

/// The only cluster with a healthy member, else the one that has more members than any other.
fn working_side<'a>(facts: &Facts, sides: &'a BTreeMap<Untrusted, Side>) -> Option<&'a Untrusted> {
    let is_healthy =
        |at: &MemberIndex| facts.healthy_answer(*at).is_some() && !has_left(facts, sides, *at);
    let mut healthy = sides.iter().filter(|(_, side)| side.writers.iter().any(is_healthy));
    if let (Some((id, _)), None) = (healthy.next(), healthy.next()) {
        return Some(id);
    }
    let most = sides.values().map(Side::size).max().filter(|most| *most > 1);
    let mut largest = sides.iter().filter(|(_, side)| Some(side.size()) == most);
    if let (Some((id, _)), None) = (largest.next(), largest.next()) {
        return Some(id);
    }
    // A member that just received a snapshot is in the leader's cluster.
    let received_snapshot = |at: &MemberIndex| {
        let own = facts.logs.iter().filter(|log| log.member == Some(*at));
        own.flat_map(|log| log.log.sightings())
            .any(|seen| SNAPSHOT_RECEIVED.contains(&seen.message.id))
    };
    let mut fed = sides.iter().filter(|(_, side)| side.writers.iter().any(received_snapshot));
    match (fed.next(), fed.next()) {
        (Some((id, _)), None) => Some(id),
        _ => None,
    }
}

/// Whether the mismatch is over: all members are healthy and it is old, or the rejected members
/// have served since.
fn is_over(facts: &Facts, odd: &BTreeSet<MemberIndex>, log: &MemberLog, newest: &Mark) -> bool {
    let serves = |at: &MemberIndex| {
        let own = facts.logs.iter().filter(|log| log.member == Some(*at));
        let published = own
            .flat_map(|log| log.log.sightings())
            .filter(|s| s.message.id == msg::SERVING_PUBLISHED);
        // Peers retry every few seconds, so a period without rejections shows that they have
        // stopped. With timestamps in whole seconds, the last rejection and the start can coincide.
        published.filter(|s| !s.last.is_before(newest)).any(|s| {
            let ends = [log.until, facts.collected.as_ref().map(|(when, _)| *when)];
            let goes_on = ends.into_iter().flatten().any(|end| {
                newest
                    .when
                    .and_then(|last| end.difference(&last))
                    .is_some_and(|since| since >= MIN_SERVING_TIME)
            });
            facts.healthy_answer(*at).is_some() || goes_on && s.last.when.is_some()
        })
    };
    let has_ended = !is_fresh(facts, log, newest)
        || answer_as_one_cluster(facts) && is_silent_for(facts, log, newest, MAX_CURRENT_FAULT_AGE);
    let is_cured = odd.is_empty() && present::has_ended_with_run(facts, log, newest);
    is_cured
        || facts.all_healthy().is_some() && has_ended
        || !odd.is_empty() && odd.iter().all(serves)
}

/// Whether every member has answered, and all with the same cluster ID.
fn answer_as_one_cluster(facts: &Facts) -> bool {
    let clusters: BTreeSet<_> = facts.statuses.iter().map(|(_, it)| it.value.cluster_id).collect();
    let has_answered = |at: MemberIndex| facts.statuses.iter().any(|(of, _)| *of == at);
    clusters.len() == 1 && !clusters.contains(&None) && facts.expected().all(has_answered)
}
