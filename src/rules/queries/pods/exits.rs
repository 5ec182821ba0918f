//! The ends of etcd's container that the definition of its pod explains.

use super::{
    Node, Obstacle,
    node::{BACK_OFF_RESET, time_of},
    obstacle::Blame,
    refusals::{lacks_host_network, without_host_network},
};
use crate::{
    address::address_of,
    diagnosis::Moment,
    facts::instance::{Container, ContainerState, Manifest, Setting, Volume},
    parse::logbook::Mark,
    rules::queries::presence::final_exit,
    text::between,
};

/// Returns the container that ended last, if it was killed for lack of memory.
pub(super) fn killed_container<'f>(node: &Node<'f>) -> Option<&'f Container> {
    let ended = node.containers().iter().find(|it| it.is(ContainerState::Exited));
    ended.filter(|container| container.oom_killed().is_some())
}

/// Returns the time at which a container ended.
pub(super) fn end_of(container: &Container) -> Option<Moment> {
    let at = container.finished.as_ref()?.value;
    Some(Moment { at: Some(at), as_read: format!("{at:.0}").into() })
}

/// Reports a kill under a memory limit that is still in force. An etcd that has run only briefly
/// since has not recovered.
pub(super) fn memory_kill(node: &Node<'_>) -> Option<Obstacle> {
    let container = killed_container(node)?;
    let limit = node.manifest()?.container_field("resources.limits.memory")?;
    let ended = container.finished.as_ref().map(|finished| finished.value);
    if node.is_edited_after(ended) || !(node.is_down() || node.is_within(ended, BACK_OFF_RESET)) {
        return None;
    }
    let obstacle = Obstacle { last_seen: end_of(container), ..Obstacle::new("memory") };
    let obstacle = obstacle.shown_by(container.oom_killed()).with("low-limit", "");
    Some(node.blame_field(obstacle, limit).blaming(Blame::Memory))
}

/// Reports the part of the pod's definition for which etcd exits, or is not started again.
pub(super) fn wrong_definition(node: &Node<'_>) -> Option<Obstacle> {
    let manifest = node.manifest().filter(|_| node.is_down())?;
    let exit = final_exit(node.facts, node.at).map(|(_, line)| line);
    let Some(exit) = exit else { return no_restart(node, manifest) };
    if node.is_edited_after(time_of(exit)) {
        return None;
    }
    let found = setting_of_copy(node, exit).or_else(|| by_error(node, manifest, exit));
    found.map(|obstacle| obstacle.logged(exit))
}

/// Reports a newest container whose program crashed before it could log an error.
pub(super) fn broken_image(node: &Node<'_>) -> Option<Obstacle> {
    let (signal, line) = node.containers().first()?.crash()?;
    let is_silent = node.is_down() && node.last_line(|it| it.message.fatal).is_none();
    is_silent.then(|| Obstacle::new("image-crash").with("exit-status", signal).shown_by([line]))
}

fn no_restart(node: &Node<'_>, manifest: &Manifest) -> Option<Obstacle> {
    let policy = manifest.field("spec.restartPolicy")?;
    let code = node.containers().first()?.exit_code.as_ref()?;
    let is_final = matches!((policy.value.raw(), code.value), ("Never", _) | ("OnFailure", 0));
    let obstacle = Obstacle::new("no-restart").with("right-value", "Always");
    is_final.then(|| node.blame_field(obstacle, policy).shown_by([&code.quote]))
}

/// Reports a setting that etcd's fatal error names, and that only the copy in use has.
fn setting_of_copy(node: &Node<'_>, exit: &Mark) -> Option<Obstacle> {
    let (original, copy) = (node.pod()?.original()?, node.pod()?.copy_in_use()?);
    let error = exit.quote.excerpt().raw();
    let is_named = |setting: &&Setting| {
        let values = setting.value.iter().flat_map(|value| value.raw().split(','));
        let mut places = values.filter(|value| value.contains('/'));
        error.contains(setting.flag.raw())
            || places.any(|it| error.contains(if it.contains("://") { address_of(it) } else { it }))
    };
    let differs = |setting: &&Setting| {
        original.settings.get(setting.flag.raw()).is_none_or(|own| own.value != setting.value)
    };
    let setting = copy.settings.effective.iter().filter(differs).find(is_named)?;
    let line = setting.place.as_ref().and_then(|place| place.line);
    let obstacle = Obstacle::new("setting").in_file(copy.file.path.raw(), line);
    let obstacle = obstacle.with("pod-field", setting.written.raw()).shown_by([&setting.quote]);
    Some(obstacle.with("only-in-copy", original.file.path.raw()))
}

/// Explains an error of the kernel by the pod's network, user or volumes.
fn by_error(node: &Node<'_>, manifest: &Manifest, exit: &Mark) -> Option<Obstacle> {
    let error = exit.quote.excerpt().raw();
    if error.contains("cannot assign requested address") && lacks_host_network(manifest) {
        return Some(without_host_network(node, Obstacle::new("own-network"), manifest));
    }
    if error.contains("permission denied") {
        let user = manifest.container_field("securityContext.runAsUser");
        let user = user.or(manifest.field("spec.securityContext.runAsUser"))?;
        return (user.value.raw() != "0")
            .then(|| node.blame_field(Obstacle::new("user"), user).blaming(Blame::Access));
    }
    let path = between(error, "open /", ": ").or_else(|| between(error, "mkdir /", ": "))?;
    let path = format!("/{path}");
    let volume = volume_of(manifest, &path);
    if error.contains("read-only file system") {
        let inside = &volume.filter(|volume| volume.is_read_only)?.inside;
        let mut mounts = manifest.fields.iter().filter(|field| field.value == *inside);
        let mount = mounts.find_map(|field| field.name.raw().strip_suffix(".mountPath"))?;
        let obstacle = Obstacle::new("read-only").with("right-value", "false");
        let field = manifest.field(&format!("{mount}.readOnly"))?;
        return Some(
            node.blame_field(obstacle.with("inner-path", inside.raw()), field)
                .blaming(Blame::Access),
        );
    }
    // Only a file that a setting names is expected to exist. etcd creates its data by itself.
    let is_named = |it: &&Setting| it.value.as_ref().is_some_and(|value| value.raw() == path);
    let setting = manifest.settings.effective.iter().find(is_named)?;
    let obstacle = Obstacle::new("other-volume").with("inner-path", &path);
    match volume {
        _ if !error.contains("no such file") => None,
        Some(volume) => {
            let on_host = volume.on_host.as_ref().filter(|it| **it != volume.inside)?;
            let field = manifest.fields.iter().rfind(|field| field.value == *on_host)?;
            Some(node.blame_field(obstacle, field))
        }
        None => {
            let original = node.pod()?.original().filter(|it| volume_of(it, &path).is_none())?;
            let obstacle = Obstacle { reason: "no-volume", ..obstacle }.shown_by([&setting.quote]);
            let obstacle = obstacle.with("pod-field", setting.written.raw());
            let own = original.settings.get(setting.flag.raw());
            let line = own.and_then(|it| it.place.as_ref()?.line);
            let file = original.file.path.raw();
            Some(obstacle.in_file(file, line).with("pod-place", file))
        }
    }
}

/// Returns the volume that holds a path of the container.
pub(super) fn volume_of<'m>(manifest: &'m Manifest, path: &str) -> Option<&'m Volume> {
    let holds = |volume: &&Volume| {
        let rest = path.strip_prefix(volume.inside.raw().trim_end_matches('/'));
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    manifest.volumes.iter().filter(holds).max_by_key(|volume| volume.inside.raw().len())
}
