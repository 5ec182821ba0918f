//! Failures of the kubelet that ended shortly before the collection, with a start of etcd.

use jiff::SignedDuration;

use super::{
    Node, Obstacle,
    node::{BACK_OFF_RESET, time_of},
};
use crate::{
    facts::{Facts, MemberIndex},
    parse::kubelet::{Failure, Stage},
    rules::finding_builder::{FindingBuilder, member_evidence},
    state::witness::STARTS,
};

/// The kubelet's wait before its second attempt (Kubernetes, "Pod Lifecycle", restart policy).
const FIRST_BACK_OFF: SignedDuration = SignedDuration::from_secs(10);

/// Returns the recovered finding of `member.down` about a pod that could not be started.
pub(in crate::rules) fn failed_start(facts: &Facts, at: MemberIndex) -> Option<FindingBuilder> {
    const STAGES: [Stage; 5] =
        [Stage::Admission, Stage::Volume, Stage::Sandbox, Stage::Image, Stage::Container];
    let node = Node::of(facts, at)?;
    let failures = STAGES.into_iter().filter_map(|stage| node.failure_of_pod(stage));
    recovered(&node, "pod-back", failures.max_by_key(|failure| time_of(&failure.last))?)
}

/// Returns the recovered finding of `config.invalid` about a manifest that the kubelet refused.
pub(super) fn corrected_manifest(node: &Node<'_>) -> Option<FindingBuilder> {
    let (_, failure) = node.failure(Stage::Manifest, |path| path.ends_with("/etcd.yaml"))?;
    recovered(node, "recovered", failure).filter(|_| node.is_edited_after(time_of(&failure.last)))
}

fn recovered(node: &Node<'_>, variant: &'static str, failure: &Failure) -> Option<FindingBuilder> {
    // A brief failure also comes with a boot, or with a file that is half written.
    let start = node.last_line(|seen| STARTS.contains(&seen.message.id));
    let delay = start.and_then(|start| start.since(&failure.last));
    let has_lasted = failure.count > 1 || delay.is_some_and(|delay| delay >= FIRST_BACK_OFF);
    let is_recent = has_lasted && node.is_within(time_of(&failure.last), BACK_OFF_RESET);
    let answer = node.facts.healthy_answer(node.at)?;
    if !is_recent || !node.has_run_after(&failure.last) {
        return None;
    }
    let obstacle = Obstacle::new(variant).with_error(failure.error.raw()).logged(&failure.last);
    let lines = obstacle.evidence.into_iter().map(|it| it.member(Some(node.facts.key(node.at))));
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    draft
        .show([member_evidence(node.facts, node.at, &answer.quote)])
        .for_members([node.at])
        .recovered_if(true)
        .time_range(None, obstacle.last_seen);
    draft.values.extend(obstacle.values);
    Some(draft)
}
