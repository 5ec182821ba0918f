//! Describes what fills a database for the sentences and steps of a page.

use crate::{
    diagnosis::Evidence,
    rules::finding_builder::FindingBuilder,
    state::files::{
        contents::{Contents, Filler},
        resources::{HEARTBEATS, resource_of},
    },
    text::{self, escape},
};

/// The share of a database from which freeing it is a cure. `free-quota` asks for a database below
/// 80 % of its quota.
const MIN_RECLAIMABLE_SHARE: f64 = 0.2;

/// Old revisions below this share are not worth the history that a compaction discards.
const MIN_COMPACTED_SHARE: f64 = 0.05;

/// In a smaller database nothing piles up: a new control plane writes about half a megabyte.
const MIN_PILE_BYTES: u64 = 600_000;

/// Maximum length of a prefix or a writer in a sentence. Kubernetes limits a manager to 128 bytes.
const MAX_NAME_BYTES: usize = 128;

/// The managers of Kubernetes itself. They write for others, and stopping them stops the cluster.
const CONTROL_PLANE: &[&str] = &[
    "kubelet",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
    "k3s",
    "openshift-apiserver",
    "openshift-controller-manager",
];

/// Adds the values of the sentence `{contents}` about one kind of content, and its lines.
pub(in crate::rules) fn describe(
    contents: &Contents<'_>,
    kind: Filler,
    draft: &mut FindingBuilder,
) {
    let (space, bytes) = (&contents.space.value, contents.parts.bytes(kind));
    let percent = (contents.share(bytes) * 100.0).floor();
    draft.value("filler", kind.name()).value("filled", format!("{percent:.0} %"));
    draft.number("filled_bytes", bytes).show([Evidence::of(contents.space.quote.clone())]);
    let name = |name: Option<&str>| {
        name.filter(|name| name.len() <= MAX_NAME_BYTES).map(|name| escape(name).to_string())
    };
    let main = contents.main_prefix(kind);
    draft.show(main.map(|prefix| Evidence::of(prefix.quote.clone())));
    let prefix = name(contents.prefix(kind));
    let keys = main.map(|it| it.value.live_keys).filter(|keys| *keys > 1 && prefix.is_some());
    let keyless = space.leases.saturating_sub(space.leased_keys);
    let values = [
        ("prefix", prefix),
        ("prefix-keys", keys.map(|keys| keys.to_string())),
        ("writer", name(contents.writer(kind))),
        ("lease-count", Some(space.leases.to_string())),
        ("keyless-leases", (keyless > 1).then(|| keyless.to_string())),
        ("estimated", space.is_estimate.then(String::new)),
    ];
    draft.values.extend(values.into_iter().filter_map(|(name, value)| Some((name, value?))));
    if let Some(key) = contents.most_rewritten_key().filter(|_| kind == Filler::OldRevisions) {
        draft.show([Evidence::of(key.quote.clone())]);
        let key = &key.value;
        draft
            .values
            .extend((key.old_revisions > 1).then(|| ("rewrites", key.old_revisions.to_string())));
        if key.create_revision > 0 {
            draft.value("create-revision", key.create_revision);
        }
    }
}

/// Adds the conditions of the steps that shrink a database and keep it small.
pub(in crate::rules) fn add_cure(
    contents: &Contents<'_>,
    kind: Filler,
    draft: &mut FindingBuilder,
) {
    let reclaimable = contents.reclaimable_bytes();
    if contents.share(reclaimable) >= MIN_RECLAIMABLE_SHARE {
        draft.value("reclaimable", text::bytes(reclaimable));
    }
    let resource = contents.prefix(kind).and_then(resource_of);
    let is_heartbeat = resource.as_deref().is_some_and(|it| HEARTBEATS.contains(&it));
    // Without a main prefix, the keys are the cluster's ordinary data.
    let stands_out = contents.parts.bytes(kind) >= MIN_PILE_BYTES
        && contents.share(contents.parts.bytes(kind)) > 0.5
        && (kind == Filler::Leases || draft.values.contains_key("prefix"));
    let is_rewritten = stands_out && kind == Filler::OldRevisions && !is_heartbeat;
    let has_pile = stands_out && kind == Filler::LiveKeys;
    let has_history = contents.share(contents.parts.old) >= MIN_COMPACTED_SHARE;
    let is_compacted = contents.database.scheduled_compaction.is_some_and(|revision| revision > 0);
    let conditions = [
        ("has-history", has_history),
        ("no-compaction", has_history && !is_compacted),
        ("piled-keys", has_pile),
        ("piled-leases", stands_out && kind == Filler::Leases),
        ("rewritten", is_rewritten),
        ("control-plane", contents.writer(kind).is_some_and(|it| CONTROL_PLANE.contains(&it))),
        ("kubernetes-data", contents.is_of_kubernetes()),
    ];
    let holding = conditions.into_iter().filter(|(_, holds)| *holds);
    draft.values.extend(holding.map(|(name, _)| (name, String::new())));
    draft.values.extend(resource.filter(|_| has_pile || is_rewritten).map(|it| ("resource", it)));
}
