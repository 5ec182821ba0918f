//! Recognizes files that are wholly or mostly unrelated to etcd. They are large, and contain words
//! that resemble etcd problems.

use super::path_pattern::match_path;

/// Logs of package managers. They come with any copy of `/var/log`, and have alarming words such as
/// `half-configured` and `existing cache`.
const PACKAGE_LOGS: &[&str] = &[
    "dpkg.log",
    "alternatives.log",
    "fontconfig.log",
    "apt/history.log",
    "apt/term.log",
    "yum.log",
    "dnf.log",
    "dnf.rpm.log",
];

/// Whether a file is a package manager's log, possibly rotated: `dpkg.log.1`.
pub fn is_package_log(path: &str) -> bool {
    PACKAGE_LOGS.iter().filter(|name| path.contains(*name)).any(|name| {
        let around_name = path.rfind(name).map(|at| {
            (path.get(..at).unwrap_or_default(), path.get(at + name.len()..).unwrap_or_default())
        });
        around_name.is_some_and(|(before, behind)| {
            (before.is_empty() || before.ends_with('/'))
                && (behind.is_empty() || behind.starts_with('.'))
        })
    })
}

/// How much of a file concerns etcd, as far as its path shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relevance {
    /// Nothing. Such files are two thirds of a must-gather, and their settings and alerts mention
    /// all kinds of problems.
    Unrelated,
    /// The log of a program that uses etcd or runs on its hosts, but is not etcd.
    NeighbourLog,
    /// Objects of Kubernetes in YAML, whose states and messages may concern etcd.
    Objects,
    /// Events in etcd's own namespace. Their messages concern etcd even if they do not name it.
    EtcdEvents,
    /// Possibly all of it.
    Whole,
}

/// OpenShift components that run etcd, use it or show its dependencies. `oc adm inspect` writes a
/// folder for each of about sixty components.
const RELATED_COMPONENTS: &[&str] = &["etcd", "apiserver", "machine-config"];

/// Cluster-scoped OpenShift resources that describe etcd or its nodes.
const RELATED_RESOURCES: &[&str] =
    &["nodes", "etcds", "etcds.yaml", "clusteroperators", "clusterversions", "machineconfigpools"];

/// Pods that copy and remove the files of static pods. Their logs list those files.
const INSTALLER_PODS: &[&str] = &["installer-", "revision-pruner-"];

/// The groups of Kubernetes' API whose objects only define types, rights and extensions. Sonobuoy
/// names its files after them, as in `resources/cluster/apiextensions.k8s.io_v1_….json`.
const DEFINING_GROUPS: &[&str] = &[
    "admissionregistration.k8s.io_",
    "apiextensions.k8s.io_",
    "apiregistration.k8s.io_",
    "rbac.authorization.k8s.io_",
];

/// Returns how much of a file of a must-gather or of Sonobuoy concerns etcd. Others are read whole.
///
/// In a bundle of Talos the logs of other pods are unrelated too. etcd is no pod there, so an etcd
/// log among them is that of an add-on, such as Cilium's cluster mesh.
pub fn relevance(path: &str) -> Relevance {
    let related_if = |is_related, relevance| match is_related {
        true => relevance,
        false => Relevance::Unrelated,
    };
    if let Some(pod) = match_path("kubernetes-logs/kube-system/{pod}", path).and_then(|fit| fit.pod)
    {
        let is_related = ["kube-apiserver", "etcd"].iter().any(|near| pod.starts_with(near));
        return related_if(is_related, Relevance::Whole);
    }
    if let Some(found) = match_path("namespaces/{space}/…", path) {
        let below = path.get(found.at..).and_then(|path| path.splitn(3, '/').nth(2));
        return in_namespace(found.space.unwrap_or_default(), below.unwrap_or_default());
    }
    if let Some((_, object)) = path.split_once("cluster-scoped-resources/") {
        let is_related = object.split('/').any(|part| RELATED_RESOURCES.contains(&part));
        let is_yaml = object.ends_with(".yaml");
        return related_if(is_related, if is_yaml { Relevance::Objects } else { Relevance::Whole });
    }
    if match_path("host_service_logs/*/*_service.log", path).is_some() && !path.ends_with(ETCD_UNIT)
    {
        return Relevance::NeighbourLog;
    }
    // The conformance tests provoke errors on purpose.
    if path.ends_with("plugins/e2e/results/global/e2e.log") {
        return Relevance::NeighbourLog;
    }
    related_if(!path.ends_with("/event-filter.html") && !has_definitions(path), Relevance::Whole)
}

/// Whether a file is Sonobuoy's list of objects in one of the [`DEFINING_GROUPS`].
fn has_definitions(path: &str) -> bool {
    let name = path.strip_suffix(".json").and_then(|path| path.rsplit('/').next());
    name.is_some_and(|name| DEFINING_GROUPS.iter().any(|group| name.starts_with(group)))
}

/// The journal of a unit called etcd, as `gather_service_logs etcd` would name it.
const ETCD_UNIT: &str = "etcd_service.log";

/// Returns the relevance of the file at `path` in a namespace's folder.
fn in_namespace(namespace: &str, path: &str) -> Relevance {
    if namespace == "openshift" || path.starts_with("core/secrets") {
        return Relevance::Unrelated;
    }
    // Any other namespace may run an etcd of the customer's.
    let Some(component) = namespace.strip_prefix("openshift-") else { return Relevance::Whole };
    if !RELATED_COMPONENTS.iter().any(|near| component.contains(near)) {
        return Relevance::Unrelated;
    }
    let is_etcd = component == "etcd";
    let pod = path.strip_prefix("pods/");
    if path.ends_with(".yaml") {
        return match path {
            "core/events.yaml" if is_etcd => Relevance::EtcdEvents,
            "core/events.yaml" | "core/pods.yaml" => Relevance::Objects,
            _ if pod.is_some() => Relevance::Objects,
            _ => Relevance::Unrelated,
        };
    }
    match pod {
        Some(pod) if INSTALLER_PODS.iter().any(|name| pod.starts_with(name)) => {
            Relevance::Unrelated
        }
        Some(_) if !is_etcd => Relevance::NeighbourLog,
        _ => Relevance::Whole,
    }
}

#[cfg(test)]
mod tests {
    use super::{Relevance::*, *};

    #[test]
    fn a_path_shows_how_much_of_the_file_concerns_etcd() {
        for (path, expected) in [
            ("top/namespaces/openshift-etcd/pods/etcd-m0/etcd/etcd/logs/current.log", Whole),
            ("namespaces/shop/pods/etcd-0/etcd/etcd/logs/current.log", Whole),
            ("namespaces/kube-system/core/events.yaml", Whole),
            ("etcd_info/endpoint_health.json", Whole),
            ("host_service_logs/masters/etcd_service.log", Whole),
            ("host_service_logs/masters/kubelet_service.log", NeighbourLog),
            ("namespaces/openshift-etcd/pods/installer-2-m0/a/a/logs/current.log", Unrelated),
            ("namespaces/openshift-kube-apiserver/pods/a/b/b/logs/current.log", NeighbourLog),
            ("namespaces/openshift-etcd/core/events.yaml", EtcdEvents),
            ("namespaces/openshift-etcd/pods/etcd-m0/etcd-m0.yaml", Objects),
            ("namespaces/openshift-kube-apiserver/core/events.yaml", Objects),
            ("cluster-scoped-resources/core/nodes/m0.yaml", Objects),
            ("cluster-scoped-resources/operator.openshift.io/etcds/cluster.yaml", Objects),
            ("namespaces/kube-system/core/secrets.yaml", Unrelated),
            ("namespaces/openshift-kube-apiserver/core/configmaps.yaml", Unrelated),
            ("top/namespaces/openshift-monitoring/core/events.yaml", Unrelated),
            ("cluster-scoped-resources/storage.k8s.io/storageclasses/a.yaml", Unrelated),
            ("top/event-filter.html", Unrelated),
            ("resources/ns/shop/rbac.authorization.k8s.io_v1_roles.json", Unrelated),
            ("resources/ns/kube-system/core_v1_pods.json", Whole),
            ("plugins/e2e/results/global/e2e.log", NeighbourLog),
        ] {
            assert_eq!(relevance(path), expected, "{path}");
        }
    }
}
