//! Members that have lost their data directory, as shown by a start that the cluster refused.
//!
//! etcd checks its settings against the cluster only when it finds no WAL (`NewServer` in 2.1 to
//! 3.5, `bootstrapCluster` since 3.6). A member that has run before and is refused by this check
//! has therefore lost its data, whichever setting the error names.

use super::peer_complaints::ends_in_failed_election;
use crate::state::impact::quorum;
use crate::{
    catalog::{MessageId, msg},
    facts::{Facts, MemberIndex, MemberLog},
    parse::logbook::{Mark, Sighting},
    sort::StableSort,
};

/// The refusal with `--initial-cluster-state=new`. etcd prints it only for a member that has run
/// before.
pub(in crate::rules) const BOOTSTRAPPED: MessageId = msg::START_ALREADY_BOOTSTRAPPED;

/// The refusal with `--initial-cluster-state=existing` and an old `--initial-cluster`. kubeadm
/// leaves such a list on every node but the last to join.
pub(in crate::rules) const MEMBER_COUNT: MessageId = msg::START_MEMBER_COUNT;

/// A member without its data.
pub(in crate::rules) struct Emptied<'a> {
    pub(in crate::rules) member: MemberIndex,
    pub(in crate::rules) log: &'a MemberLog,
    /// The last refusal of its start, or else the start that found no data.
    pub(in crate::rules) line: &'a Mark,
    /// The number of voting members in the list that the refusal prints.
    voters: Option<usize>,
}

/// All members that have lost their data and have not started since, once each.
pub(in crate::rules) fn members(facts: &Facts) -> Vec<Emptied<'_>> {
    let refusals = facts.sightings(BOOTSTRAPPED).chain(facts.sightings(MEMBER_COUNT));
    let mut found: Vec<Emptied<'_>> = refusals
        .filter_map(|(log, seen)| {
            let member = log.member?;
            let has_run = seen.message.id == BOOTSTRAPPED || has_published(facts, member, seen);
            (has_run && facts.recovery_after(log, &seen.last).is_none()).then(|| Emptied {
                member,
                log,
                line: &seen.last,
                voters: printed_voters(seen),
            })
        })
        .collect();
    found.stable_sort_by_key(|emptied| emptied.member);
    found.dedup_by_key(|emptied| emptied.member);
    found
}

/// The voting members without data and the number of all voters, if too few have data for a quorum.
/// No member can be replaced then.
pub(in crate::rules) fn without_quorum(facts: &Facts) -> Option<(Vec<Emptied<'_>>, usize)> {
    let mut gone = members(facts);
    let waiting =
        started_empty(facts).filter(|it| gone.iter().all(|other| other.member != it.member));
    gone.extend(waiting.collect::<Vec<_>>());
    gone.stable_sort_by_key(|emptied| emptied.member);
    gone.dedup_by_key(|emptied| emptied.member);
    // `--initial-cluster` alone does not give the size of a cluster: it may have grown since.
    let listed = facts
        .voters()
        .filter(|_| facts.listed || facts.health.iter().any(|answer| answer.has_no_leader()));
    // A survivor that was restarted answers no client, but it asks all other voters for their votes.
    let campaigning = facts.logs.iter().filter(|log| ends_in_failed_election(log));
    let asked = campaigning.map(|log| log.log.membership.voters().count()).filter(|n| *n > 0);
    let printed = gone.iter().filter_map(|emptied| emptied.voters);
    let voters = printed.chain(listed).chain(asked.map(|others| others + 1)).max()?;
    let votes = |at| {
        facts
            .member(at)
            .is_some_and(|m| m.expected && !m.learner.as_ref().is_some_and(|learner| learner.value))
    };
    // A member that was started with the wrong `--data-dir` still has its data.
    gone.retain(|emptied| {
        votes(emptied.member) && facts.earlier_data_dir_of(emptied.member).is_none()
    });
    let is_served = facts.expected().any(|at| facts.healthy_answer(at).is_some());
    (!is_served && !gone.is_empty() && voters.saturating_sub(gone.len()) < quorum(voters))
        .then_some((gone, voters))
}

/// Members that have served, and whose last start found no WAL and did not get further. With
/// `--initial-cluster-state=existing` and the right list, such a start waits for a quorum without
/// an error.
fn started_empty(facts: &Facts) -> impl Iterator<Item = Emptied<'_>> {
    facts.sightings(msg::START_SERVER).filter_map(|(log, start)| {
        let (member, start) = (log.member?, &start.last);
        let is_empty =
            start.quote.excerpt().raw().replace('\\', "").contains("\"member-initialized\":false");
        let mut served =
            facts.sightings(msg::SERVING_READY).filter(|(of, _)| of.member == log.member);
        (is_empty
            && served.any(|(_, served)| served.last.is_before(start))
            && facts.recovery_after(log, start).is_none())
        .then_some(Emptied { member, log, line: start, voters: None })
    })
}

/// Whether the cluster has client URLs of a member. A member publishes them at its first start, so
/// one that was only added has none.
fn has_published(facts: &Facts, at: MemberIndex, refusal: &Sighting) -> bool {
    let Some(member) = facts.member(at) else { return false };
    let row = member.name.as_ref().map(|name| format!("{{Name:{} ClientURLs:[http", name.raw()));
    row.is_some_and(|row| texts(refusal).any(|text| text.contains(&row)))
        || member.id.is_some_and(|id| facts.lists_client_urls(id))
}

/// Counts the voters in `{ClusterID:… Members:[&{ID:…} &{ID:…}] RemovedMemberIDs:[]}`, unless the
/// list is cut off.
fn printed_voters(refusal: &Sighting) -> Option<usize> {
    let (rows, _) = texts(refusal)
        .find_map(|text| text.split_once("Members:[")?.1.split_once("] RemovedMemberIDs"))?;
    rows.matches("&{ID:").count().checked_sub(rows.matches("IsLearner:true").count())
}

fn texts(refusal: &Sighting) -> impl Iterator<Item = &str> {
    refusal.error.iter().chain([refusal.last.quote.excerpt()]).map(|text| text.raw())
}
