//! Finds etcd's settings in files, for when its process is not visible or does not show them all:
//! units, environment files, manifests and the files of Kubernetes distributions. Also finds the
//! client certificates that those distributions create.

use std::path::Path;

use super::{
    files,
    settings::{self, Settings},
};
use crate::text::is_number;

/// The path of a file on the host, and the settings in it.
pub(super) type Source = (String, Settings);

/// The folders of systemd units, the administrator's first.
pub(in crate::collect) const UNIT_FOLDERS: &[&str] = &[
    "/etc/systemd/system",
    "/run/systemd/system",
    "/usr/local/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/lib/systemd/system",
];

/// The environment files of packages, of kubespray, and of the many guides that unpack etcd into
/// `/opt`.
pub(in crate::collect) const ENV_FILES: &[&str] = &[
    "/etc/etcd.env",
    "/etc/etcd/etcd.conf",
    "/etc/etcd/etcd.env",
    "/etc/etcd/conf",
    "/etc/etcd.conf",
    "/etc/default/etcd",
    "/etc/sysconfig/etcd",
    "/etc/conf.d/etcd",
    "/opt/etcd/cfg/etcd.conf",
    "/opt/etcd/cfg/etcd",
    "/opt/kubernetes/cfg/etcd.conf",
];

/// The paths of etcd's YAML configuration, as packages pass to `--config-file` and as k3s and RKE2
/// write it.
pub(in crate::collect) const YAML_FILES: &[&str] = &[
    "/etc/etcd/etcd.conf.yml",
    "/etc/etcd/etcd.conf.yaml",
    "/etc/etcd/etcd.yml",
    "/etc/etcd/etcd.yaml",
    "/etc/etcd/config.yml",
    "/etc/etcd/config.yaml",
    "/etc/etcd.yml",
    "/var/lib/rancher/rke2/server/db/etcd/config",
    "/var/lib/rancher/k3s/server/db/etcd/config",
];

/// The folders of static pod manifests in kubeadm and RKE2.
pub(in crate::collect) const MANIFESTS: &[&str] =
    &["/etc/kubernetes/manifests", "/var/lib/rancher/rke2/agent/pod-manifests"];

/// The CA certificate, client certificate and key that each distribution creates for etcd clients.
pub(in crate::collect) const CLIENT_FILES: &[[&str; 3]] = &[
    [
        "/etc/kubernetes/pki/etcd/ca.crt",
        "/etc/kubernetes/pki/etcd/healthcheck-client.crt",
        "/etc/kubernetes/pki/etcd/healthcheck-client.key",
    ],
    [
        "/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt",
        "/var/lib/rancher/rke2/server/tls/etcd/server-client.crt",
        "/var/lib/rancher/rke2/server/tls/etcd/server-client.key",
    ],
    [
        "/var/lib/rancher/k3s/server/tls/etcd/server-ca.crt",
        "/var/lib/rancher/k3s/server/tls/etcd/server-client.crt",
        "/var/lib/rancher/k3s/server/tls/etcd/server-client.key",
    ],
];

/// Returns etcd's own settings from files, most reliable first: its unit and the files that it
/// references, the usual files, then manifests.
pub(super) fn server_sources(root: &Path) -> Vec<Source> {
    let variables = |path: &str| read_env_file(root, path, "ETCD_");
    let mut sources = Vec::new();
    for (path, text) in units(root) {
        let (settings, named) = settings::parse_unit(&text);
        sources.push((path, settings));
        sources.extend(named.iter().map(|path| variables(path)));
    }
    sources.extend(ENV_FILES.iter().map(|path| variables(path)));
    sources.extend(
        YAML_FILES.iter().map(|path| ((*path).to_owned(), settings::parse_yaml(&text(root, path)))),
    );
    sources.extend(
        manifests(root)
            .into_iter()
            .map(|path| (path.clone(), settings::parse_manifest(&text(root, &path)))),
    );
    // Keep the first occurrence of each file: a unit may reference one of the usual files.
    let mut seen = std::collections::BTreeSet::new();
    sources.retain(|(from, settings)| !settings.is_empty() && seen.insert(from.clone()));
    sources
}

/// Returns the client settings from files, keyed by etcdctl flag: `endpoints`, `cacert`, `cert`,
/// `key`.
pub(super) fn client_sources(root: &Path) -> Vec<Source> {
    let variables = ENV_FILES.iter().map(|path| read_env_file(root, path, "ETCDCTL_"));
    // Without permission for the folder the files appear missing, and they would be unusable
    // anyway.
    let sets = CLIENT_FILES
        .iter()
        .filter(|set| set.iter().all(|path| files::exists(&files::under_root(root, path))));
    let sets = sets.map(|set| {
        let named = ["cacert", "cert", "key"]
            .into_iter()
            .zip(set)
            .map(|(name, path)| (name.to_owned(), (*path).to_owned()));
        ("the usual place".to_owned(), named.collect())
    });
    variables.chain(sets).filter(|(_, settings): &Source| !settings.is_empty()).collect()
}

/// Returns the ids of the processes whose name `is_wanted`, in the order of their digits.
pub(super) fn pids_named(root: &Path, is_wanted: fn(&str) -> bool) -> Vec<String> {
    let mut pids = files::names(&files::under_root(root, "/proc"));
    pids.retain(|pid| is_number(pid) && is_wanted(text(root, &format!("/proc/{pid}/comm")).trim()));
    pids
}

/// Returns the text of a file, or nothing if it cannot be read.
pub(super) fn text(root: &Path, path: &str) -> String {
    files::text(&files::under_root(root, path)).unwrap_or_default()
}

fn read_env_file(root: &Path, path: &str, prefix: &str) -> Source {
    (path.to_owned(), settings::parse_variables(text(root, path).lines(), prefix))
}

/// Returns etcd's unit from the unit files, for when it has no process: `etcd.service`, or another
/// whose name starts with `etcd`.
pub(super) fn unit(root: &Path) -> Option<String> {
    let mut names: Vec<String> = units(root)
        .into_iter()
        .filter_map(|(path, _)| path.rsplit('/').next().map(str::to_owned))
        .collect();
    names.retain(|name| name.ends_with(".service"));
    names.iter().find(|name| *name == "etcd.service").or_else(|| names.first()).cloned()
}

/// Returns the path and text of etcd's units and their drop-in files.
fn units(root: &Path) -> Vec<(String, String)> {
    let mut units = Vec::new();
    for folder in UNIT_FOLDERS {
        for name in files::names(&files::under_root(root, folder)) {
            let is_etcd = name.starts_with("etcd")
                && !["backup", "defrag", "exporter"].iter().any(|other| name.contains(other));
            let path = format!("{folder}/{name}");
            if is_etcd && name.ends_with(".service") {
                units.push(path);
            } else if is_etcd && name.ends_with(".service.d") {
                let more = files::names(&files::under_root(root, &path))
                    .into_iter()
                    .filter(|name| name.ends_with(".conf"));
                // Drop-ins take precedence over their unit.
                units.splice(0..0, more.map(|name| format!("{path}/{name}")));
            }
        }
    }
    let texts = units.into_iter().map(|path| (path.clone(), text(root, &path)));
    texts.filter(|(_, text)| !text.is_empty()).collect()
}

/// Returns the paths of etcd's static pod manifests.
fn manifests(root: &Path) -> Vec<String> {
    let in_folder = |folder: &&str| {
        let names = files::names(&files::under_root(root, folder)).into_iter();
        let is_etcd = |name: &String| {
            name.starts_with("etcd") && (name.ends_with(".yaml") || name.ends_with(".yml"))
        };
        names.filter(is_etcd).map(|name| format!("{folder}/{name}")).collect::<Vec<_>>()
    };
    MANIFESTS.iter().flat_map(in_folder).collect()
}
