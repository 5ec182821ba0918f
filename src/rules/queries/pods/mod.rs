//! Finds out why the kubelet does not keep etcd's static pod running.
//!
//! The search follows the kubelet's own order: its service and the runtime's, its folder, the
//! manifest, the start of the pod, and the end of the container. The sentences are the `reasons` in
//! `src/words/`, and the steps are the part `mend-pod` of `stop-and-start`.

mod exits;
mod fields;
mod findings;
mod folder;
mod node;
mod obstacle;
mod past;
mod probes;
mod refusals;
mod services;

pub(in crate::rules) use findings::{
    OF_OBSTACLES, add_memory_kills, add_reasons, add_wrong_settings, denied_access, is_superseded,
    notes,
};
pub(in crate::rules) use node::{is_after, time_of};
pub(in crate::rules) use obstacle::Obstacle;
pub(in crate::rules) use past::failed_start;
pub(in crate::rules) use services::has_failed;

use node::Node;

use crate::facts::{Facts, MemberIndex, instance::Manifest};

/// Returns all that keeps a member's pod from running, or from starting again, in the order of the
/// repair.
pub(in crate::rules) fn obstacles(facts: &Facts, at: MemberIndex) -> Vec<Obstacle> {
    let Some(node) = Node::of(facts, at) else { return Vec::new() };
    let of_pod = folder::missing_manifest(&node)
        .or_else(|| refusals::of_manifest(&node))
        .or_else(|| exits::memory_kill(&node))
        .or_else(|| refusals::of_start(&node))
        .or_else(|| exits::wrong_definition(&node))
        .or_else(|| exits::broken_image(&node));
    let mut all = services::stopped(&node);
    all.extend(of_pod.map_or_else(|| probes::unfit_probes(&node), |obstacle| vec![obstacle]));
    if all.is_empty() {
        all.extend(refusals::awaited_init(&node));
    }
    // Without its disk, the repaired pod would start with an empty data directory.
    if let Some(mount) = missing_mount(&node).filter(|_| !all.is_empty()) {
        all.retain(|obstacle| obstacle.reason != "volume");
        all.insert(0, mount);
    }
    all
}

fn missing_mount(node: &Node<'_>) -> Option<Obstacle> {
    let mount =
        node.facts.data_place(node.at)?.missing_mount.as_ref().filter(|_| node.is_down())?;
    let mut obstacle = Obstacle::new("mount").with("mount-point", mount.value.mount_point.raw());
    if let Some(unit) = &mount.value.unit {
        obstacle = obstacle.with("mount-unit", unit.raw());
    }
    Some(obstacle.shown_by([&mount.quote]))
}

/// Returns the kubelet's present refusal of a member's manifest.
pub(in crate::rules) fn refused_manifest(facts: &Facts, at: MemberIndex) -> Option<Obstacle> {
    refusals::of_manifest(&Node::of(facts, at)?)
}

/// Returns the folder on the host in which a manifest has etcd keep its data.
pub(in crate::rules) fn data_folder(manifest: &Manifest) -> Option<String> {
    let inside = manifest.settings.value("data-dir")?.raw();
    let volume = exits::volume_of(manifest, inside)?;
    let below = inside.strip_prefix(volume.inside.raw().trim_end_matches('/'))?;
    Some(format!("{}{below}", volume.on_host.as_ref()?.raw().trim_end_matches('/')))
}
