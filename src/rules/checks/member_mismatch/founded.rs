//! Members that formed a cluster of their own each, by what they log at its first start.

use jiff::SignedDuration;

use crate::rules::checks::prelude::*;

/// What the leader of a new cluster says before it sets the cluster's version. It does so where none is set yet, which is once in a cluster's life
/// (`monitorVersions`, `updateClusterVersion`, etcdserver/server.go, 2.1 to 3.7).
const SETS: MessageId = msg::CLUSTER_VERSION_SETTING;

/// How a leader shows that it was replaced: then what it set may have been lost, and the next one sets it again.
const REPLACED: &[MessageId] =
    &[msg::RAFT_LEADER_LOST, msg::RAFT_LEADER_CHANGED, msg::RAFT_BECAME_FOLLOWER, msg::RAFT_QUORUM_INACTIVE];

/// Who is started together says so within this time. Later somebody may have made the cluster anew.
const TOGETHER: SignedDuration = SignedDuration::from_mins(1);

/// Two members of one set that gave a new cluster different versions, and that no list of members has together.
pub(super) fn by_versions(facts: &Facts) -> Option<Draft> {
    if facts.listed {
        return None;
    }
    let seen: Vec<_> = facts.sightings(SETS).filter_map(|(log, s)| Some((log, &s.first, version(&s.first)?))).collect();
    let pairs = seen.iter().enumerate().flat_map(|(n, a)| seen.iter().skip(n + 1).map(move |b| (a, b)));
    let mut pairs = pairs.filter(|(a, b)| {
        let is_together = b.1.since(a.1).is_some_and(|gap| gap.abs() <= TOGETHER);
        is_together && a.2 != b.2 && are_siblings(facts, a.0, b.0) && !is_replaced(a.0, a.1) && !is_replaced(b.0, b.1)
    });
    let ((one, first, own), (other, second, theirs)) = pairs.next()?;
    let mut draft = Draft::new("founded", line_of(facts, one, first));
    draft.show([line_of(facts, other, second)]).at([one.member?, other.member?]).harms(Harm::Data);
    draft.value("versions", list(&[(*own).into(), (*theirs).into()])).value("split", "yes").value("other-way", "");
    draft.seen(moment(first), moment(second));
    Some(draft)
}

/// `setting up the initial cluster version to 3.4`, and zap's field.
fn version(mark: &Mark) -> Option<&str> {
    let line = mark.quote.excerpt().raw();
    let behind = |words: &str| line.split_once(words).map(|(_, version)| version);
    let version = behind("cluster version to ").or_else(|| behind("\"cluster-version\":\""))?;
    version.split(|c: char| !c.is_ascii_digit() && c != '.').next().filter(|version| !version.is_empty())
}

/// Whether a log shows a change of leaders after a line.
fn is_replaced(log: &MemberLog, mark: &Mark) -> bool {
    log.log.sightings().any(|seen| REPLACED.contains(&seen.message.id) && mark.is_before(&seen.last))
}

/// Whether two members are called alike but for a number, as the pods of one set are, and each has one log: a host with two has members of two clusters.
fn are_siblings(facts: &Facts, a: &MemberLog, b: &MemberLog) -> bool {
    let (Some(one), Some(other)) = (a.member, b.member) else { return false };
    let stem = |at| facts.key(at).raw().trim_end_matches(|c: char| c.is_ascii_digit()).to_owned();
    let is_alone = |at| facts.logs.iter().filter(|log| log.member == Some(at) && log.log.understood > 0).count() == 1;
    one != other && stem(one) == stem(other) && is_alone(one) && is_alone(other)
}
