//! Finds the folder of the host that a static pod mounts at a path.

use super::mounts::{below, joined};

/// The volume that holds a path in a pod.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Volume {
    /// A folder of the host, with the path there.
    OnHost(String),
    /// No volume: the path lies in the container's own layer.
    None,
    /// A volume of another kind, or the manifest is written in a way that is not understood.
    Unknown,
}

/// Returns the volume for `inside`, a path in the pod of this manifest. After a restore it is
/// common that the paths differ, and that the host still has the former data at the pod's path.
pub(super) fn holding(manifest: &str, inside: &str) -> Volume {
    let items = list_items(manifest);
    let mounts = || items.iter().filter_map(|item| Some((field(item, "mountPath")?, item)));
    let named = manifest.lines().filter(|it| it.contains("mountPath") && !is_comment(it));
    if named.count() != mounts().count() {
        return Volume::Unknown;
    }
    let above = mounts().filter_map(|(point, item)| Some((below(point, inside)?, item)));
    let Some((rest, mount)) = above.min_by_key(|(rest, _)| rest.len()) else { return Volume::None };
    let is_volume = |item: &&Item<'_>| {
        field(item, "hostPath").is_some() && field(item, "name") == field(mount, "name")
    };
    let part = field(mount, "subPath").map(|part| format!("/{part}")).unwrap_or_default();
    let folder = items.iter().find(is_volume).and_then(|volume| field(volume, "path"));
    folder.map_or(Volume::Unknown, |it| Volume::OnHost(joined(it, &format!("{part}{rest}"))))
}

fn is_comment(line: &str) -> bool {
    line.trim_start().starts_with('#')
}

/// The names and values from the start of an item of a YAML list to the start of the next one.
type Item<'t> = Vec<(&'t str, &'t str)>;

fn list_items(manifest: &str) -> Vec<Item<'_>> {
    let mut items: Vec<Item<'_>> = Vec::new();
    for line in manifest.lines().map(str::trim) {
        if line.starts_with("- ") {
            items.push(Vec::new());
        }
        let line = line.split(" #").next().unwrap_or(line);
        let pair = line.trim_start_matches("- ").split_once(':');
        if let (Some(item), Some((name, value))) = (items.last_mut(), pair) {
            item.push((name.trim(), value.trim().trim_matches(['"', '\''])));
        }
    }
    items
}

fn field<'t>(item: &Item<'t>, name: &str) -> Option<&'t str> {
    item.iter().find(|(known, _)| *known == name).map(|(_, value)| *value)
}

#[test]
fn a_path_in_a_pod_lies_below_the_host_path_of_its_volume() {
    let manifest = "spec:\n  containers:\n  - name: etcd\n    volumeMounts:\n    \
        - mountPath: /var/lib/etcd\n      name: data\n    - name: certs\n      mountPath: /pki\n  \
        volumes:\n  - hostPath:\n      path: /etc/pki\n    name: certs\n  \
        - name: data\n    hostPath:\n      path: \"/srv/restored\"\n";
    let on_host = |path: &str| Volume::OnHost(path.to_owned());
    assert_eq!(holding(manifest, "/var/lib/etcd"), on_host("/srv/restored"));
    assert_eq!(holding(manifest, "/var/lib/etcd/wal"), on_host("/srv/restored/wal"));
    assert_eq!(holding(manifest, "/var/lib/etcd-events"), Volume::None);
    let in_one_line = "    volumeMounts: [{mountPath: /var/lib/etcd, name: data}]\n";
    assert_eq!(holding(in_one_line, "/var/lib/etcd"), Volume::Unknown);
}
