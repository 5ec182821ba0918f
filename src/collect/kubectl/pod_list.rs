//! Reads kubectl's list of pods: the node, the container and the flags of each etcd.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::Pod;
use crate::{collect::allowlist::SettingWords, redact::Withheld};

/// The maximum number of pods to query. An etcd cluster has about five.
const MAX_PODS: usize = 20;

/// The directory under which RKE2 keeps etcd's configuration file. Its pods have no flag other than
/// `--config-file`.
const RKE2_DIR: &str = "/var/lib/rancher/rke2/";

/// The settings that RKE2 writes into etcd's configuration file on every host.
const RKE2_SETTINGS: &[(&str, &str)] = &[
    ("listen-client-urls", "https://127.0.0.1:2379"),
    ("listen-metrics-urls", "http://127.0.0.1:2381"),
    ("trusted-ca-file", "/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt"),
    ("cert-file", "/var/lib/rancher/rke2/server/tls/etcd/server-client.crt"),
    ("key-file", "/var/lib/rancher/rke2/server/tls/etcd/server-client.key"),
];

#[derive(Default, Deserialize)]
#[serde(default)]
struct List {
    items: Vec<Item>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Item {
    metadata: Metadata,
    spec: Spec,
    status: Status,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Metadata {
    name: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Spec {
    node_name: String,
    containers: Vec<ContainerSpec>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct ContainerSpec {
    name: String,
    command: Vec<String>,
    args: Vec<String>,
    env: Vec<Variable>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Variable {
    name: String,
    value: String,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Status {
    container_statuses: Vec<ContainerStatus>,
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct ContainerStatus {
    name: String,
    restart_count: u64,
}

/// Parses kubectl's JSON list of pods. Pods with invalid names are skipped, because the names are
/// used in command lines.
pub(super) fn parse_pod_list(list: &[u8], namespace: &str) -> Vec<Pod> {
    let list: List = serde_json::from_slice(list).unwrap_or_default();
    let pods = list
        .items
        .into_iter()
        .filter(|item| is_kubernetes_name(&item.metadata.name))
        .filter_map(|item| {
            let runs_etcd = |it: &&ContainerSpec| {
                it.name == "etcd"
                    || it.command.first().is_some_and(|program| program.ends_with("etcd"))
            };
            let container = item
                .spec
                .containers
                .iter()
                .find(runs_etcd)
                .or_else(|| item.spec.containers.first())?;
            // A command may be a single string for a shell.
            let words = container
                .command
                .iter()
                .chain(&container.args)
                .flat_map(|word| word.split_whitespace());
            // Shell variables cannot be resolved here. In a list of URLs, keep those without
            // variables.
            let without_variables = |value: &str| {
                value.split(',').filter(|part| !part.contains('$')).collect::<Vec<_>>().join(",")
            };
            let flags = words
                .filter_map(|word| word.strip_prefix("--")?.split_once('='))
                .map(|(name, value)| (name, without_variables(value)));
            let mut flags: BTreeMap<String, String> = flags
                .filter(|(_, value)| !value.is_empty())
                .map(|(name, value)| (name.to_owned(), value))
                .collect();
            if flags.get("config-file").is_some_and(|file| file.starts_with(RKE2_DIR)) {
                flags.extend(
                    RKE2_SETTINGS
                        .iter()
                        .map(|(name, value)| ((*name).to_owned(), (*value).to_owned())),
                );
            }
            let sidecar = item.spec.containers.iter().find(|it| it.name == "etcdctl");
            let node = if is_kubernetes_name(&item.spec.node_name) {
                item.spec.node_name.clone()
            } else {
                item.metadata.name.clone()
            };
            let restarted = item
                .status
                .container_statuses
                .iter()
                .any(|status| status.name == container.name && status.restart_count > 0);
            Some(Pod {
                withheld: withheld(&item),
                namespace: namespace.to_owned(),
                name: item.metadata.name,
                node,
                container: Some(container.name.clone()).filter(|name| is_kubernetes_name(name))?,
                etcdctl_container: sidecar.map(|it| it.name.clone()),
                variables: sidecar
                    .unwrap_or(container)
                    .env
                    .iter()
                    .map(|it| it.name.clone())
                    .collect(),
                flags,
                was_restarted: restarted,
            })
        });
    pods.take(MAX_PODS).collect()
}

/// Returns the values in a pod's settings that its log and its description must not repeat.
fn withheld(pod: &Item) -> Withheld {
    let mut words = SettingWords::default();
    words.keep(&format!("{} {}", pod.metadata.name, pod.spec.node_name));
    for container in &pod.spec.containers {
        words.keep(&container.name);
        container.command.iter().chain(&container.args).for_each(|word| words.read(word));
        container.env.iter().for_each(|it| words.read(&format!("{}={}", it.name, it.value)));
    }
    words.withheld()
}

/// Whether `name` is a safe Kubernetes object name.
pub fn is_kubernetes_name(name: &str) -> bool {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-._".contains(&b);
    !name.is_empty() && name.len() <= 253 && !name.starts_with('-') && name.bytes().all(is_plain)
}
