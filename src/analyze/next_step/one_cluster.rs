//! Builds the collection that brings one of the clusters that an input mixes.

use super::collection::Site;
use crate::{
    analyze::mixed::{member_names, shown},
    diagnosis::Step,
    facts::{AskedPod, Facts, SeparateCluster},
    platform::{COLLECT, shell_quote},
    words::{Values, Words, append, fill},
};

/// The label that a StatefulSet gives each of its pods, with the pod's name.
const POD_NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";

/// The most digits of a pod's ordinal. The random ending of other pods has five characters.
const MAX_ORDINAL_DIGITS: usize = 3;

/// Returns the step that collects a cluster without the others.
pub(in crate::analyze) fn collection_of_one(
    cluster: &SeparateCluster,
    facts: &Facts,
    words: &Words,
) -> Step {
    let mut values = Values::from([("members", member_names(cluster, words))]);
    values.extend(cluster.host.as_ref().map(|host| ("host", shown(host))));
    // `collect --kubectl` adds the etcd of its own host, so the pods are asked from another one.
    let (sentence, flags) = if cluster.host.is_none() && !cluster.pods.is_empty() {
        (words.mixed.by_kubectl, kubectl_flags(&cluster.pods))
    } else {
        (words.mixed.on_host, Vec::new())
    };
    let mut sentence = fill(sentence, &values);
    let command = match Site::of(facts, words) {
        Some(site) => site.command(flags),
        None => [vec![COLLECT.to_owned()], flags].concat().join(" "),
    };
    let notes = [
        (command.contains("<SELECTOR>"), words.mixed.selector),
        (
            facts.separate_clusters.iter().any(|it| it.id.is_none()) && cluster.host.is_some(),
            words.mixed.only_log,
        ),
        (facts.collections.iter().any(|it| !it.scope.redacted.is_empty()), words.next.pseudonyms),
    ];
    for (_, note) in notes.into_iter().filter(|(applies, _)| *applies) {
        append(&mut sentence, &format!(" {note}"));
    }
    Step {
        hosts: cluster.host.iter().cloned().collect(),
        ..Step::new(sentence, Some(command)).titled(words.titles.collect_each)
    }
}

/// Returns the flags that select these pods. A bundle does not record its selector, which may also
/// match the pods of several clusters.
fn kubectl_flags(pods: &[AskedPod]) -> Vec<String> {
    let mut flags = vec!["--kubectl".to_owned()];
    if pods.iter().all(is_static) {
        return flags;
    }
    let namespace = pods.first().and_then(|pod| shell_quote(pod.namespace.raw()));
    let names: Vec<&str> = pods.iter().map(|pod| pod.name.raw()).collect();
    let selector = shell_quote(&format!("{POD_NAME_LABEL} in ({})", names.join(",")))
        .filter(|_| names.iter().copied().all(has_ordinal));
    flags.push(format!("--kubectl-namespace {}", namespace.as_deref().unwrap_or("<NAMESPACE>")));
    flags.push(format!("--kubectl-selector {}", selector.as_deref().unwrap_or("<SELECTOR>")));
    flags
}

/// Whether a pod is that of a control plane, which `--kubectl` finds by itself.
fn is_static(pod: &AskedPod) -> bool {
    let name = pod.name.raw().strip_prefix("etcd-");
    pod.node.as_ref().is_some_and(|node| name == Some(node.raw()))
}

/// Whether a pod is named as those of a StatefulSet are.
fn has_ordinal(name: &str) -> bool {
    name.rsplit_once('-').is_some_and(|(_, ordinal)| {
        ordinal.len() <= MAX_ORDINAL_DIGITS && ordinal.parse::<u16>().is_ok()
    })
}
