//! Reads a process's control groups: its unit or pod, and the files about limits and freezing.

use super::procfs::{Root, names};
use crate::collect::site::{Container, logs::PODS};

const TOP: &str = "/sys/fs/cgroup";

/// Yields the controllers and the path of each line of `/proc/PID/cgroup`.
fn groups(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.lines().filter_map(|line| line.split_once(':')?.1.split_once(':'))
}

/// Returns the pod, the container or the systemd unit in the text of `/proc/PID/cgroup`.
pub(super) fn unit(root: &Root, text: &str) -> Option<String> {
    let parts = || groups(text).flat_map(|(_, path)| path.rsplit('/'));
    if let Some(uid) = parts().find_map(pod_uid) {
        return Some(format!("pod {}", pod_name(root, &uid).unwrap_or(uid)));
    }
    if let Some(container) = Container::from_cgroup(text) {
        return Some(format!("container {}", container.id));
    }
    // With cgroup v1, only systemd's own hierarchy is sure to have a group for each unit.
    let of_systemd = groups(text).filter(|(names, _)| matches!(*names, "name=systemd" | ""));
    let is_unit = |part: &&str| part.ends_with(".service") || part.ends_with(".scope");
    let unit = of_systemd.flat_map(|(_, path)| path.rsplit('/')).chain(parts()).find(is_unit)?;
    (unit != "init.scope").then(|| unit.to_owned())
}

/// Returns the UID in `pod0a1b-…` or `kubepods-burstable-pod0a1b_….slice`.
fn pod_uid(part: &str) -> Option<String> {
    let uid = part.strip_prefix("pod").or_else(|| Some(part.split_once("-pod")?.1))?;
    let uid = uid.split(['.', ':']).next()?.replace('_', "-");
    (uid.len() >= 32 && uid.chars().all(|c| c.is_ascii_hexdigit() || c == '-')).then_some(uid)
}

/// Returns `NAMESPACE/POD` from the name of the pod's log folder, `NAMESPACE_POD_UID`.
fn pod_name(root: &Root, uid: &str) -> Option<String> {
    names(&root.path(PODS))
        .find_map(|folder| Some(folder.strip_suffix(uid)?.strip_suffix('_')?.replacen('_', "/", 1)))
}

/// Returns the folder of a cgroup v1 controller's group, or with `""` that of cgroup v2.
fn folder(root: &Root, text: &str, controller: &str) -> Option<String> {
    let (_, path) = groups(text).find(|(names, _)| names.split(',').any(|it| it == controller))?;
    let is_hybrid = || root.path(&format!("{TOP}/unified")).is_dir();
    let hierarchy = if controller.is_empty() && is_hybrid() { "unified" } else { controller };
    let top = format!("{TOP}/{hierarchy}");
    // A path outside this namespace's root cannot be resolved.
    (!path.contains(".."))
        .then(|| format!("{}{}", top.trim_end_matches('/'), path.trim_end_matches('/')))
}

/// Returns the `cpu.stat` files of a process's group and of the groups above it, since a pod or a
/// slice can have the limit.
pub(super) fn cpu_stat_files(root: &Root, text: &str) -> Vec<String> {
    let own = folder(root, text, "cpu").or_else(|| folder(root, text, ""));
    let folders = std::iter::successors(own.as_deref(), |path| Some(path.rsplit_once('/')?.0));
    let files = folders.take_while(|path| path.starts_with(TOP)).map(|it| format!("{it}/cpu.stat"));
    files.filter(|file| root.path(file).is_file()).collect()
}

/// Returns the files that tell whether a process's group is frozen.
pub(super) fn freezer_files(root: &Root, text: &str) -> Vec<String> {
    let files = [("freezer", "freezer.state"), ("", "cgroup.events")].into_iter();
    let files = files.filter_map(|(of, file)| Some(format!("{}/{file}", folder(root, text, of)?)));
    files.filter(|file| root.path(file).is_file()).collect()
}

/// Whether the text of one of [`freezer_files`] says that the group is frozen.
pub(super) fn is_frozen(text: &str) -> bool {
    text.lines().any(|line| matches!(line, "FROZEN" | "FREEZING" | "frozen 1"))
}
