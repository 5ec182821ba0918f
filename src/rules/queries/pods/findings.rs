//! Turns the obstacles of pods into findings, and adds their sentences to other findings.

use super::{
    Node, Obstacle,
    exits::{end_of, killed_container, wrong_definition},
    obstacle::Blame,
    obstacles,
    past::corrected_manifest,
    probes::{LIKELY_STOP, stop_by_probe},
};
use crate::{
    diagnosis::{Code, Evidence, Hazard, Severity},
    facts::{Facts, MemberIndex},
    rules::{
        Rule, Trait,
        finding_builder::{FindingBuilder, Harm, list, member_evidence},
    },
    text::Untrusted,
    words::{Words, fill},
};

/// The value of a finding that has no other reason than the obstacles of its pod.
pub(in crate::rules) const OF_OBSTACLES: &str = "of-obstacles";

fn nodes(facts: &Facts) -> impl Iterator<Item = Node<'_>> {
    (0..facts.members.len()).filter_map(move |at| Node::of(facts, at))
}

fn lines(facts: &Facts, at: MemberIndex, obstacle: &Obstacle) -> Vec<Evidence> {
    obstacle.evidence.iter().map(|line| line.clone().member(Some(facts.key(at)))).collect()
}

fn draft(node: &Node<'_>, variant: &'static str, obstacle: &Obstacle) -> Option<FindingBuilder> {
    let mut draft = FindingBuilder::from_lines(variant, lines(node.facts, node.at, obstacle))?;
    draft
        .for_members([node.at])
        .value(OF_OBSTACLES, "")
        .confirmed_if(obstacle.reason != LIKELY_STOP);
    draft.harms(if node.is_down() { Harm::Missing } else { Harm::Slow });
    draft.time_range(None, obstacle.last_seen.clone());
    Some(draft)
}

/// Adds the findings of `config.invalid` about pods. One about a stopped member replaces those from
/// etcd's own log, which is older or knows less.
pub(in crate::rules) fn add_wrong_settings(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for node in nodes(facts) {
        let all = obstacles(facts, node.at);
        let with = |blame: Blame| all.iter().find(|obstacle| obstacle.blame == blame);
        if let Some(obstacle) = with(Blame::Restarts) {
            drafts.extend(draft(&node, "pod-restarts", obstacle));
        } else if let Some(obstacle) = with(Blame::Setting).filter(|_| node.is_down()) {
            drafts.retain(|other| other.members != [node.at] || !other.is_of_missing_member());
            drafts.extend(draft(&node, "pod", obstacle));
        } else {
            drafts.extend(corrected_manifest(&node));
        }
    }
}

/// Returns the findings of `config.permission` about pods.
pub(in crate::rules) fn denied_access(facts: &Facts) -> Vec<FindingBuilder> {
    let of_node = |node: Node<'_>| {
        let found = obstacles(facts, node.at).into_iter().find(|it| it.blame == Blame::Access)?;
        draft(&node, "pod", &found)
    };
    nodes(facts).filter_map(of_node).collect()
}

/// Whether a finding blames the host for an error of etcd that the pod's definition explains.
pub(in crate::rules) fn is_superseded(facts: &Facts, code: Code, draft: &FindingBuilder) -> bool {
    let error = match code {
        Code::DISK_IO_ERROR => "read-only file system",
        Code::CONFIG_PERMISSION => "permission denied",
        Code::CONFIG_PORT_IN_USE => "cannot assign requested address",
        _ => return false,
    };
    let [at] = draft.members[..] else { return false };
    !draft.values.contains_key(OF_OBSTACLES)
        && draft.lines().next().is_some_and(|line| line.contains(error))
        && Node::of(facts, at).is_some_and(|node| wrong_definition(&node).is_some())
}

/// Returns the notes of `cluster.fragile` about pods.
pub(in crate::rules) fn notes(facts: &Facts) -> Vec<FindingBuilder> {
    let of_nodes = nodes(facts).flat_map(|node| [no_next_start(&node), copies(&node)]);
    let mut notes: Vec<FindingBuilder> = of_nodes.flatten().collect();
    for note in &mut notes {
        note.harms(Harm::None).at_most(Severity::Info).hazard(Hazard::POD).confirmed_if(true);
    }
    notes
}

/// Returns the note on a running etcd that the kubelet would not start again.
fn no_next_start(node: &Node<'_>) -> Option<FindingBuilder> {
    let mut all = obstacles(node.facts, node.at).into_iter();
    let obstacle = all.find(|it| matches!(it.blame, Blame::Setting | Blame::Absence))?;
    draft(node, "pod-at-risk", &obstacle).filter(|_| node.facts.is_running(node.at))
}

/// Returns the note on further files that define the pod.
fn copies(node: &Node<'_>) -> Option<FindingBuilder> {
    let pod = node.pod().filter(|pod| pod.manifests.len() > 1)?;
    let files = || pod.manifests.iter().map(|manifest| &manifest.file);
    let shown = files().map(|file| member_evidence(node.facts, node.at, &file.quote));
    let paths: Vec<Untrusted> = files().map(|file| file.path.clone()).collect();
    let mut note = FindingBuilder::from_lines("pod-copies", shown)?;
    note.for_members([node.at]).value("pod-files", list(&paths));
    note.values
        .extend(pod.copy_in_use().map(|it| ("used-copy", it.file.path.escaped().to_string())));
    Some(note)
}

/// Adds the findings of `mem.oom` about pods.
pub(in crate::rules) fn add_memory_kills(facts: &Facts, drafts: &mut Vec<FindingBuilder>) {
    for node in nodes(facts) {
        let limit = obstacles(facts, node.at).into_iter().find(|it| it.blame == Blame::Memory);
        if let Some(mut found) = limit.and_then(|obstacle| draft(&node, "pod", &obstacle)) {
            let restarts = node.instance.and_then(|it| it.restarts()).filter(|it| it.value > 0);
            found.values.extend(restarts.map(|it| ("restarts", it.value.to_string())));
            drafts.retain(|other| other.members != [node.at]);
            drafts.push(found);
        } else if drafts.iter().all(|other| other.members != [node.at]) {
            drafts.extend(other_kill(&node));
        }
    }
}

/// Reports a kill that is over, or that no limit of the manifest explains.
fn other_kill(node: &Node<'_>) -> Option<FindingBuilder> {
    let container = killed_container(node)?;
    let line = member_evidence(node.facts, node.at, container.oom_killed()?);
    let mut draft = FindingBuilder::new(if node.is_down() { "active" } else { "restarted" }, line);
    draft.for_members([node.at]).harms(Harm::Missing).recovered_if(!node.is_down());
    draft.time_range(end_of(container), end_of(container));
    Some(draft)
}

/// Returns the sentences on what the kubelet does to the members of an active finding, and adds
/// their lines to it.
pub(in crate::rules) fn add_reasons(
    facts: &Facts,
    rule: &Rule,
    draft: &mut FindingBuilder,
    words: &Words,
) -> Vec<String> {
    let mut sentences = Vec::new();
    let members = if draft.is_over() { Vec::new() } else { draft.members.clone() };
    for node in members.iter().filter_map(|at| Node::of(facts, *at)) {
        let is_absence = rule.code.is_absence();
        let is_about_pod = draft.values.contains_key(OF_OBSTACLES) || is_absence && node.is_down();
        let mut found = if is_about_pod { obstacles(facts, node.at) } else { Vec::new() };
        if found.is_empty() && (is_absence || rule.has_trait(Trait::Slowness)) {
            found.extend(stop_by_probe(&node));
        }
        let mut has_probe = false;
        for obstacle in found {
            // "It was told to stop" says less than the reason.
            draft.values.remove("asked");
            draft.show(lines(facts, node.at, &obstacle));
            // One wrong probe explains the stops, and the steps name the others.
            if obstacle.reason == "probe" && std::mem::replace(&mut has_probe, true) {
                continue;
            }
            let mut values = obstacle.values.clone();
            values.insert("reason", obstacle.sentence(words));
            let key = facts.key(node.at).escaped().to_string();
            values.extend((members.len() > 1).then_some(("member", key)));
            sentences.push(fill(words.pods.told, &values));
        }
    }
    sentences
}
