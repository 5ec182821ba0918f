//! Finds the folder of the host that a static pod mounts at a path.

/// Returns the host's path for `inside`, a path in the pod of this manifest. After a restore it is
/// common that the two differ, and that the host still has the former data at the pod's path.
pub(super) fn host_path(manifest: &str, inside: &str) -> Option<String> {
    let items = list_items(manifest);
    let below = |mount: &str| {
        let rest = inside.strip_prefix(mount.trim_end_matches('/'))?;
        (rest.is_empty() || rest.starts_with('/')).then_some(rest)
    };
    let mounts = items
        .iter()
        .filter_map(|item| Some((below(field(item, "mountPath")?)?, field(item, "name")?)));
    let (rest, volume) = mounts.min_by_key(|(rest, _)| rest.len())?;
    let is_volume =
        |item: &&Item<'_>| field(item, "hostPath").is_some() && field(item, "name") == Some(volume);
    let folder = field(items.iter().find(is_volume)?, "path")?;
    Some(format!("{}{rest}", folder.trim_end_matches('/')))
}

/// The names and values from the start of an item of a YAML list to the start of the next one.
type Item<'t> = Vec<(&'t str, &'t str)>;

fn list_items(manifest: &str) -> Vec<Item<'_>> {
    let mut items: Vec<Item<'_>> = Vec::new();
    for line in manifest.lines().map(str::trim) {
        if line.starts_with("- ") {
            items.push(Vec::new());
        }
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
    assert_eq!(host_path(manifest, "/var/lib/etcd").as_deref(), Some("/srv/restored"));
    assert_eq!(host_path(manifest, "/var/lib/etcd/wal").as_deref(), Some("/srv/restored/wal"));
    assert_eq!(host_path(manifest, "/var/lib/etcd-events"), None);
}
