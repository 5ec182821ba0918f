//! Detects members that each bootstrapped their own cluster, from the logs of the first start.

use jiff::SignedDuration;

use crate::rules::checks::prelude::*;

/// The message of a leader that sets the initial cluster version, which happens once in a cluster's
/// life (`monitorVersions`, `updateClusterVersion`, etcdserver/server.go, 2.1 to 3.7).
const SETS_CLUSTER_VERSION: MessageId = msg::CLUSTER_VERSION_SETTING;

/// Messages of a replaced leader. Its version may have been lost, and the next leader sets it
/// again.
const REPLACED: &[MessageId] = &[
    msg::RAFT_LEADER_LOST,
    msg::RAFT_LEADER_CHANGED,
    msg::RAFT_BECAME_FOLLOWER,
    msg::RAFT_QUORUM_INACTIVE,
];

/// Members started together log the message within this time. A later one may come from a recreated
/// cluster.
const MAX_START_GAP: SignedDuration = SignedDuration::from_mins(1);

/// Reports two sibling members that set different initial cluster versions, if there is no member
/// list.
pub(super) fn by_versions(facts: &Facts) -> Option<FindingBuilder> {
    if facts.listed {
        return None;
    }
    let seen: Vec<_> = facts
        .sightings(SETS_CLUSTER_VERSION)
        .filter_map(|(log, s)| Some((log, &s.first, version(&s.first)?)))
        .collect();
    let pairs =
        seen.iter().enumerate().flat_map(|(n, a)| seen.iter().skip(n + 1).map(move |b| (a, b)));
    let mut pairs = pairs.filter(|(a, b)| {
        let is_together = b.1.since(a.1).is_some_and(|gap| gap.abs() <= MAX_START_GAP);
        is_together
            && a.2 != b.2
            && are_siblings(facts, a.0, b.0)
            && !is_replaced(a.0, a.1)
            && !is_replaced(b.0, b.1)
    });
    let ((one, first, own), (other, second, theirs)) = pairs.next()?;
    let mut draft = FindingBuilder::new("founded", line_of(facts, one, first));
    draft
        .show([line_of(facts, other, second)])
        .for_members([one.member?, other.member?])
        .harms(Harm::Data);
    draft.value("versions", list(&[(*own).into(), (*theirs).into()])).value("split", "yes");
    draft.time_range(moment(first), moment(second));
    Some(draft)
}

/// Parses the version from `setting up the initial cluster version to 3.4` or from the zap field.
fn version(mark: &Mark) -> Option<&str> {
    let line = mark.quote.excerpt().raw();
    let text_after = |words: &str| line.split_once(words).map(|(_, version)| version);
    let version =
        text_after("cluster version to ").or_else(|| text_after("\"cluster-version\":\""))?;
    version
        .split(|c: char| !c.is_ascii_digit() && c != '.')
        .next()
        .filter(|version| !version.is_empty())
}

/// Whether a log shows a change of leaders after a line.
fn is_replaced(log: &MemberLog, mark: &Mark) -> bool {
    log.log
        .sightings()
        .any(|seen| REPLACED.contains(&seen.message.id) && mark.is_before(&seen.last))
}

/// Whether two members' names differ only in a trailing number, like pods of a StatefulSet, and
/// each has one log. A host with two logs runs two clusters.
fn are_siblings(facts: &Facts, a: &MemberLog, b: &MemberLog) -> bool {
    let (Some(one), Some(other)) = (a.member, b.member) else { return false };
    let stem = |at| facts.key(at).raw().trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let is_alone = |at| {
        facts.logs.iter().filter(|log| log.member == Some(at) && log.log.understood > 0).count()
            == 1
    };
    one != other && stem(one) == stem(other) && is_alone(one) && is_alone(other)
}
