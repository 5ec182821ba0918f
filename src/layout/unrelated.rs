//! Recognizes routine files that are unrelated to etcd but contain words that resemble etcd
//! problems.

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
    PACKAGE_LOGS.iter().any(|name| {
        let around_name = path.rfind(name).map(|at| {
            (path.get(..at).unwrap_or_default(), path.get(at + name.len()..).unwrap_or_default())
        });
        around_name.is_some_and(|(before, behind)| {
            (before.is_empty() || before.ends_with('/'))
                && (behind.is_empty() || behind.starts_with('.'))
        })
    })
}

/// OpenShift components that run etcd, use it or show its dependencies. `oc adm inspect` writes a
/// folder for each of about sixty components.
const RELATED_COMPONENTS: &[&str] = &["etcd", "apiserver", "machine-config"];

/// Cluster-scoped OpenShift resources that describe etcd or its nodes.
const RELATED_RESOURCES: &[&str] =
    &["nodes", "etcds", "etcds.yaml", "clusteroperators", "clusterversions", "machineconfigpools"];

/// Whether a must-gather file belongs to an OpenShift component unrelated to etcd. Such files are
/// nine tenths of a must-gather, and their settings and alerts mention all kinds of problems.
///
/// In a bundle of Talos the logs of other pods are unrelated too. etcd is no pod there, so an etcd
/// log among them is that of an add-on, such as Cilium's cluster mesh.
pub fn is_unrelated_component(path: &str) -> bool {
    if let Some(pod) = match_path("kubernetes-logs/kube-system/{pod}", path).and_then(|fit| fit.pod)
    {
        return !["kube-apiserver", "etcd"].iter().any(|near| pod.starts_with(near));
    }
    if let Some(found) = match_path("namespaces/{space}/…", path) {
        let part = found.space.and_then(|space| space.strip_prefix("openshift-"));
        return part.is_some_and(|part| !RELATED_COMPONENTS.iter().any(|near| part.contains(near)));
    }
    let Some((_, object)) = path.split_once("cluster-scoped-resources/") else {
        return path.ends_with("/event-filter.html");
    };
    !object.split('/').any(|part| RELATED_RESOURCES.contains(&part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_etcd_related_files_of_a_must_gather_are_read() {
        for near in [
            "must-gather/namespaces/openshift-etcd/pods/etcd-m0/etcd/etcd/logs/current.log",
            "namespaces/openshift-kube-apiserver/core/events.yaml",
            "namespaces/kube-system/core/events.yaml",
            "namespaces/shop/pods/etcd-0/etcd/etcd/logs/current.log",
            "cluster-scoped-resources/core/nodes/m0.yaml",
            "cluster-scoped-resources/operator.openshift.io/etcds/cluster.yaml",
            "etcd_info/endpoint_health.json",
        ] {
            assert!(!is_unrelated_component(near), "{near}");
        }
        for other in [
            "must-gather/namespaces/openshift-monitoring/core/configmaps.yaml",
            "cluster-scoped-resources/apiextensions.k8s.io/customresourcedefinitions/a.yaml",
            "must-gather/event-filter.html",
        ] {
            assert!(is_unrelated_component(other), "{other}");
        }
    }
}
