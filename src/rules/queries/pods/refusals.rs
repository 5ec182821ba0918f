//! The kubelet's refusals of a manifest, and its failures to start the pod.

use jiff::SignedDuration;

use super::{
    Node, Obstacle,
    fields::{line_in, named_by},
    node::{BACK_OFF_RESET, is_after, time_of},
    obstacle::Blame,
    services::CONTAINERD_CONFIG,
};
use crate::{
    facts::instance::{Manifest, Pod},
    parse::kubelet::{Failure, Stage},
    state::witness::STARTS,
    text::between,
};

/// Three readings of the folder, which repeat a refusal every 20 s (`fileCheckFrequency`).
const REFUSAL_REPEATED: SignedDuration = SignedDuration::from_mins(1);

/// The stages of a pod's start, each with the sentence for its failure.
const STAGES: [(Stage, &str); 6] = [
    (Stage::Admission, "admission"),
    (Stage::Volume, "volume"),
    (Stage::Sandbox, "sandbox"),
    (Stage::Image, "image"),
    (Stage::Container, "container"),
    (Stage::OtherContainer, "init-container"),
];

/// Words of errors that are about containerd's configuration, each with its key.
const OF_CONTAINERD: [(&str, &str); 4] = [
    ("sandbox image", "sandbox_image"),
    ("no runtime for", "default_runtime_name"),
    ("resolve runtime path", "runtime_type"),
    ("snapshotter", "snapshotter"),
];

/// Reports that the kubelet cannot read the manifest as it is now.
pub(super) fn of_manifest(node: &Node<'_>) -> Option<Obstacle> {
    let original = node.pod().and_then(Pod::original);
    let is_own = |path: &str| match original {
        Some(original) => original.file.path.raw() == path,
        None => path.ends_with("/etcd.yaml"),
    };
    let (path, failure) = node.failure(Stage::Manifest, is_own)?;
    let (error, logged) = (failure.error.raw(), time_of(&failure.last));
    let is_edited = is_after(original.and_then(|it| it.file.modified), logged);
    // A copy can run whatever becomes of the original.
    let has_copy = node.pod().is_some_and(|pod| pod.manifests.len() > 1);
    let is_accepted = !has_copy && node.has_run_after(&failure.last);
    // The kubelet also reads a file that is half written, but only once.
    let is_repeated = failure.count > 1 && node.is_within(logged, REFUSAL_REPEATED);
    let holds = is_repeated || node.is_down() && node.is_within(logged, BACK_OFF_RESET);
    if is_edited || is_accepted || !holds {
        return None;
    }
    let obstacle = Obstacle::new("manifest").with_error(error).logged(&failure.last);
    Some(match (line_in(error), original.and_then(|it| named_by(error, it))) {
        (Some(line), _) => obstacle.in_file(path, Some(line)).with("bad-syntax", ""),
        (None, Some(field)) => obstacle.in_field(field),
        (None, None) => obstacle.in_file(path, None),
    })
}

/// Reports the stage at which the kubelet's last attempt to start the pod failed.
pub(super) fn of_start(node: &Node<'_>) -> Option<Obstacle> {
    if !node.is_down() {
        return None;
    }
    let failures = STAGES.into_iter().filter_map(|(stage, reason)| {
        let failure = node.failure_of_pod(stage).filter(|it| is_present(node, stage, it))?;
        Some((stage, reason, failure))
    });
    if let Some((stage, reason, failure)) = failures.max_by_key(|(.., it)| time_of(&it.last)) {
        let obstacle = Obstacle::new(reason).logged(&failure.last);
        return Some(locate(node, stage, obstacle, failure.error.raw()));
    }
    let container = node.containers().first()?;
    let ended = container.finished.as_ref().map(|finished| finished.value);
    let message = container.message.as_ref().filter(|_| !node.is_edited_after(ended))?;
    let obstacle = Obstacle::new("container").shown_by([&message.quote]);
    Some(locate(node, Stage::Container, obstacle, message.value.raw()))
}

fn is_present(node: &Node<'_>, stage: Stage, failure: &Failure) -> bool {
    let logged = time_of(&failure.last);
    let is_recent = node.is_within(logged, BACK_OFF_RESET);
    let holds = match stage {
        // A kubelet decides on a pod once, and again after its own restart.
        Stage::Admission => {
            let kubelet = node.instance.and_then(|instance| instance.kubelet());
            !is_after(kubelet.and_then(|it| it.time("ExecMainStartTimestamp")?.instant()), logged)
        }
        // Once etcd has a container, the init containers have passed and the failing one is beside it.
        Stage::OtherContainer => {
            is_recent && node.containers().is_empty() && init_line(node).is_some()
        }
        _ => is_recent,
    };
    holds && !node.is_edited_after(logged) && !node.has_run_after(&failure.last)
}

/// Reports the init containers of a pod in which etcd has not failed. The kubelet logs nothing
/// while one of them hangs.
pub(super) fn awaited_init(node: &Node<'_>) -> Option<Obstacle> {
    let file = &node.manifest().filter(|_| node.is_down())?.file;
    let place = format!("{}:{}", file.path.raw(), init_line(node)?);
    // The runtime may not have answered, so a logged start counts like a container.
    let start = node.last_line(|it| STARTS.contains(&it.message.id));
    let is_untried = node.containers().is_empty()
        && start.is_none_or(|line| node.is_edited_after(time_of(line)))
        && node.last_line(|it| it.message.fatal).is_none();
    is_untried
        .then(|| Obstacle::new("awaited-init").with("pod-place", &place).shown_by([&file.quote]))
}

fn init_line(node: &Node<'_>) -> Option<u32> {
    let mut lines = node.manifest()?.file.lines.iter();
    lines.find(|(_, line)| line.value.raw().trim() == "initContainers:").map(|(number, _)| *number)
}

/// Finds the setting that an error is about: of the runtime, the kubelet or the pod.
fn locate(node: &Node<'_>, stage: Stage, obstacle: Obstacle, error: &str) -> Obstacle {
    let mut obstacle = obstacle.with_error(error);
    if let Some(image) = between(error, "image \"", "\"") {
        obstacle = obstacle.with("wanted-image", image);
    }
    let of_containerd = OF_CONTAINERD.iter().find(|(words, _)| error.contains(*words));
    if let Some((_, key)) = of_containerd.filter(|_| stage == Stage::Sandbox) {
        let obstacle = obstacle.with("node-unit", "containerd.service").with("pod-field", key);
        return obstacle.in_file(CONTAINERD_CONFIG, None);
    }
    if let Some(path) = node.kubelet_config().filter(|_| error.contains("expected cgroupsPath")) {
        let obstacle = obstacle.with("node-unit", "kubelet.service").in_file(path, None);
        return obstacle.with("pod-field", "cgroupDriver").with("right-value", "systemd");
    }
    let Some(manifest) = node.manifest() else { return obstacle };
    if error.contains("network") && stage == Stage::Sandbox && lacks_host_network(manifest) {
        return without_host_network(node, obstacle, manifest);
    }
    let field = match stage {
        Stage::Image => {
            let policy = manifest.container_field("imagePullPolicy");
            policy.filter(|it| it.value.raw() == "Always").or(manifest.container_field("image"))
        }
        // The sandbox runs a program of its own.
        Stage::Sandbox if error.contains("exec: ") => None,
        _ => named_by(error, manifest),
    };
    let path = node.pod().and_then(Pod::original).unwrap_or(manifest).file.path.raw();
    match (field, stage) {
        (_, Stage::OtherContainer) => {
            obstacle.in_file(path, init_line(node)).with("pod-field", "initContainers")
        }
        (Some(field), _) if error.contains("OOM-killed") => {
            node.blame_field(obstacle, field).with("low-limit", "").blaming(Blame::Memory)
        }
        (Some(field), _) => node.blame_field(obstacle, field),
        (None, Stage::Admission | Stage::Volume) => obstacle.in_file(path, None),
        (None, _) => obstacle,
    }
}

/// Whether a manifest was read in full, and gives the pod a network of its own.
pub(super) fn lacks_host_network(manifest: &Manifest) -> bool {
    !manifest.file.state.hides_lines()
        && manifest.field("spec.hostNetwork").is_none_or(|field| field.value.raw() == "false")
}

/// Blames `hostNetwork`, whether the manifest has the field or not.
pub(super) fn without_host_network(
    node: &Node<'_>,
    obstacle: Obstacle,
    manifest: &Manifest,
) -> Obstacle {
    let obstacle = Obstacle { reason: "own-network", ..obstacle }.with("right-value", "true");
    let original = node.pod().and_then(Pod::original).unwrap_or(manifest);
    match manifest.field("spec.hostNetwork") {
        Some(field) => node.blame_field(obstacle, field),
        None if lacks_host_network(original) => {
            obstacle.in_file(original.file.path.raw(), None).with("pod-field", "spec.hostNetwork")
        }
        None => obstacle
            .in_file(manifest.file.path.raw(), None)
            .with("only-in-copy", original.file.path.raw()),
    }
}
