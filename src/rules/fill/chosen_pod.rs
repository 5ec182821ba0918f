//! Keeps the commands for a static pod away from the host's other etcd, whose container may have
//! the same name.

use super::{StepContext, placeholder, typed::is_name_of_etcd};
use crate::{
    facts::instance::{Manifest, Role},
    sort::StableSort,
};

/// The filter by which the commands for a static pod find its container.
const MAIN_CONTAINER: &str = "--name '^etcd$'";

/// The option by which the search for copies passes over the main etcd's manifest.
const MAIN_MANIFEST: &str = "--exclude=etcd.yaml";

/// The name of the node, which the kubelet appends to that of a static pod. The shell looks it up,
/// because one command may run on several hosts.
const NODE: &str = "$(grep -osP '^[^#]*hostname-override=\\K[\\w.-]+' \
                    /var/lib/kubelet/kubeadm-flags.env || uname -n | tr A-Z a-z)";

fn pod_name(manifest: &Manifest) -> Option<&str> {
    manifest.field("metadata.name").map(|name| name.value.raw())
}

fn needs_no_quotes(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

/// Returns the options of `crictl ps` that select etcd's container in the pod of a manifest.
fn filter_for(manifest: &Manifest) -> String {
    let pod = pod_name(manifest).filter(|name| needs_no_quotes(name));
    let pod = pod.map_or_else(|| placeholder("pod"), |name| format!("{name}-{NODE}"));
    match manifest.container_field("name").map(|name| name.value.raw()) {
        // The `=` keeps a nested command from being rewritten twice.
        Some("etcd") => format!("--name='^etcd$' --label io.kubernetes.pod.name={pod}"),
        Some(name) if is_name_of_etcd(name) => format!("--name '^{name}$'"),
        _ => format!("--label io.kubernetes.pod.name={pod}"),
    }
}

impl StepContext<'_> {
    /// Returns the manifest of the pod that the operator chose, unless that is the main etcd's.
    pub(super) fn second_pod(&self) -> Option<&Manifest> {
        let is_one_of_several = self.facts.has_named_instance() || self.facts.has_second_etcd();
        let instances = self.facts.instances.iter().filter(|_| is_one_of_several);
        let mut manifests = instances.filter_map(|it| it.pod.as_ref()?.manifests.first());
        manifests.find(|it| pod_name(it).is_some_and(|name| name != "etcd"))
    }

    /// Returns the manifest of kubeadm's etcd, if a host has another etcd too.
    fn main_pod_beside_another(&self) -> Option<&Manifest> {
        let pods = self.facts.instances.iter().filter_map(|it| it.pod.as_ref());
        let mut manifests = pods.flat_map(|pod| pod.manifests.iter().chain(&pod.aside));
        let main = manifests.find(|it| pod_name(it) == Some("etcd"))?;
        (self.platform().id == "kubeadm" && self.facts.has_second_etcd()).then_some(main)
    }

    /// Returns grep's options that pass over the manifests of the etcd pods. They may share a
    /// label, and yet none is a copy of another.
    fn manifest_exclusions(&self) -> String {
        let others = self.facts.instances.iter().flat_map(|it| it.files_of(Role::OtherManifest));
        let files = others.chain(self.second_pod().map(|manifest| &manifest.file));
        let mut options: Vec<String> = files
            .filter_map(|file| file.path.raw().rsplit('/').next())
            .filter(|name| name.contains("etcd") && needs_no_quotes(name))
            .map(|name| format!("--exclude={name}"))
            .chain([MAIN_MANIFEST.to_owned()])
            .collect();
        options.stable_sort();
        options.dedup();
        options.join(" ")
    }

    /// Restricts the platform's command `name` to the chosen pod.
    pub(super) fn for_chosen_pod(&self, name: &str, command: String) -> String {
        let chosen = self.second_pod().or_else(|| self.main_pod_beside_another());
        let Some(manifest) = chosen else { return command };
        let command = command.replace(MAIN_CONTAINER, &filter_for(manifest));
        match name {
            "kubeadm-no-copies" => command.replace(MAIN_MANIFEST, &self.manifest_exclusions()),
            // With a wrong name of the node, a running etcd would pass for stopped.
            "stop" if command.contains(NODE) => {
                format!("ls -d /var/log/pods/*-{NODE}_* > /dev/null && {command}")
            }
            _ => command,
        }
    }
}
