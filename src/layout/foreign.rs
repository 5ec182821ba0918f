//! A table of third-party bundle formats: the paths that identify each, where it records its
//! version, and the evidence that it never contains. `pods.rs` assigns files to nodes. The files
//! themselves are recognized by their content.

use super::{Layout, path_pattern::match_path};
use crate::text::is_number;

/// A kind of evidence that a bundle format never contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MissingEvidence {
    /// Metrics of etcd.
    Metrics,
    /// Complete etcd logs; excerpts do not count.
    Logs,
    /// A listing of the data directory.
    Listing,
    /// Host data: file systems, memory, the kernel log.
    Host,
    /// The alarm list.
    Alarms,
    /// The member list and the members' status.
    Members,
    /// The logs of the other nodes, because the format covers only one node.
    OtherNodes,
}

impl MissingEvidence {
    /// Returns the key under which its text is looked up.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Metrics => "metrics",
            Self::Logs => "logs",
            Self::Listing => "listing",
            Self::Host => "host",
            Self::Alarms => "alarms",
            Self::Members => "members",
            Self::OtherNodes => "other-nodes",
        }
    }
}

/// A third-party bundle format.
#[derive(Debug)]
pub struct BundleFormat {
    /// The layout that identifies the format.
    pub layout: Layout,
    /// Path patterns that only this format has.
    patterns: &'static [&'static str],
    /// The file that records the collector's version, and the text before the version on its line,
    /// which may be empty.
    version: Option<(&'static str, &'static str)>,
    /// The evidence that the format never contains.
    pub lacks: &'static [MissingEvidence],
}

/// The known formats. The first match wins: a must-gather that contains a sosreport is still a
/// must-gather.
///
/// The patterns come from openshift/must-gather, openshift/insights-operator,
/// replicatedhq/troubleshoot, rancher/support-bundle-kit, rancherlabs/support-tools (the v2.x
/// collector), kubernetes-sigs/kubespray (`scripts/collect-info.yaml`),
/// `kubectl cluster-info dump`, ahrtr/etcd-diagnosis and sosreport/sos.
pub const BUNDLE_FORMATS: &[BundleFormat] = &[
    BundleFormat {
        layout: Layout::MustGather,
        patterns: &[
            "etcd_info/*.json",
            "etcd_info/etcd_object_count",
            "namespaces/openshift-etcd/…",
        ],
        version: Some(("version", "")),
        lacks: &[MissingEvidence::Metrics, MissingEvidence::Listing, MissingEvidence::Host],
    },
    BundleFormat {
        layout: Layout::Insights,
        patterns: &[
            "insights-operator/…",
            "config/pod/{space}/…",
            "conditional/namespaces/{space}/…",
        ],
        version: None,
        lacks: &[
            MissingEvidence::Metrics,
            MissingEvidence::Logs,
            MissingEvidence::Listing,
            MissingEvidence::Host,
            MissingEvidence::Alarms,
            MissingEvidence::Members,
        ],
    },
    BundleFormat {
        layout: Layout::Troubleshoot,
        patterns: &["cluster-resources/…", "host-collectors/…"],
        version: Some(("version.yaml", "versionNumber:")),
        lacks: &[MissingEvidence::Metrics, MissingEvidence::Listing],
    },
    BundleFormat {
        layout: Layout::RancherBundle,
        patterns: &["yamls/namespaced/{space}/…", "yamls/cluster/…", "bundleGenerationError.log"],
        version: Some(("metadata.yaml", "projectVersion:")),
        lacks: &[
            MissingEvidence::Metrics,
            MissingEvidence::Listing,
            MissingEvidence::Alarms,
            MissingEvidence::Members,
        ],
    },
    // rancher2_logs_collector.sh of 2026-08. k3s embeds etcd, so etcd's log is in the k3s journal.
    BundleFormat {
        layout: Layout::RancherLogs,
        patterns: &[
            "systeminfo/hostname",
            "systeminfo/systemd-units",
            "journald/rke2-server",
            "journald/k3s",
            "k3s/check-config",
        ],
        version: None,
        // Since 2023-09, metrics are included on nodes that run etcd.
        lacks: &[MissingEvidence::OtherNodes],
    },
    BundleFormat {
        layout: Layout::Kubespray,
        patterns: &[
            "commands/{node}/etcd_info",
            "commands/{node}/timedate_info",
            "commands/{node}/errors_info",
        ],
        version: None,
        lacks: &[MissingEvidence::Metrics, MissingEvidence::Listing, MissingEvidence::Alarms],
    },
    BundleFormat {
        layout: Layout::EtcdDiagnosis,
        // A report with another name is recognized by its content.
        patterns: &["etcd_diagnosis_report.json"],
        version: None,
        lacks: &[
            MissingEvidence::Logs,
            MissingEvidence::Listing,
            MissingEvidence::Host,
            MissingEvidence::Alarms,
        ],
    },
    BundleFormat {
        layout: Layout::ClusterInfo,
        patterns: &["{space}/{pod}/logs.txt"],
        version: None,
        lacks: &[
            MissingEvidence::Metrics,
            MissingEvidence::Listing,
            MissingEvidence::Host,
            MissingEvidence::Alarms,
            MissingEvidence::Members,
        ],
    },
    BundleFormat {
        layout: Layout::Sosreport,
        patterns: &["sos_commands/…"],
        version: Some(("version.txt", "sosreport:")),
        lacks: &[MissingEvidence::Metrics, MissingEvidence::OtherNodes],
    },
];

/// Detects a bundle's format from its paths. Returns `None` for files that were assembled by hand.
pub fn detect_format<'p>(paths: impl Iterator<Item = &'p str>) -> Option<&'static BundleFormat> {
    let found = paths.flat_map(|path| {
        BUNDLE_FORMATS
            .iter()
            .position(|form| form.patterns.iter().any(|mark| match_path(mark, path).is_some()))
    });
    found.min().and_then(|at| BUNDLE_FORMATS.get(at))
}

impl BundleFormat {
    /// Returns the format of a layout.
    pub fn for_layout(layout: Layout) -> Option<&'static Self> {
        BUNDLE_FORMATS.iter().find(|form| form.layout == layout)
    }

    /// Returns the collector's version if this line of this file contains it.
    pub fn version_in<'t>(&self, path: &str, line: &'t str) -> Option<&'t str> {
        let (file, before) = self.version?;
        if path.rsplit('/').next() != Some(file) {
            return None;
        }
        let version = line.trim().strip_prefix(before)?.trim();
        // A must-gather's `version` file has the image's name, then its version.
        (!version.is_empty() && version.starts_with(|c: char| c.is_ascii_digit() || c == 'v'))
            .then_some(version)
    }
}

/// Whether a file is the one in which some format records its collector's version.
pub fn is_version_file(path: &str) -> bool {
    let name = path.rsplit('/').next();
    BUNDLE_FORMATS.iter().filter_map(|form| form.version).any(|(file, _)| name == Some(file))
}

/// Returns the host on which kubespray's playbook ran the command that produced this file.
pub fn kubespray_host(path: &str) -> Option<&str> {
    match_path("commands/{node}/*", path)?.node
}

/// Patterns of nested archives that are named after their node. rancher/support-bundle-kit
/// (v0.0.84, `pkg/manager/httpserver.go`) writes each node's files to `nodes/NODE.zip`, where NODE
/// is the Kubernetes node name.
const NODE_ARCHIVES: &[(Layout, &str)] =
    &[(Layout::RancherBundle, "nodes/{node}.zip"), (Layout::RancherBundle, "nodes/{node}.zip/…")];

/// Returns the node of a nested archive, given the bundle's layout and the archive's path from the
/// top of the bundle.
pub fn node_of_archive(layout: Layout, path: &str) -> Option<&str> {
    let own = NODE_ARCHIVES.iter().filter(|(form, _)| *form == layout);
    own.filter_map(|(_, shape)| match_path(shape, path)).find(|fit| fit.at == 0)?.node
}

/// Folders that occur only in a single-host report.
const REPORTS: &[&str] = &["sos_commands/…", "systeminfo/…", TALOS_SERVICES];

/// The state of etcd's service in a node's folder of `talosctl support`. The folder is named after
/// the node's address or name.
const TALOS_SERVICES: &str = "service-logs/etcd.state";

/// Returns the node after which `talosctl support` named the folder of this `etcd.state`. A bare
/// number is the folder of one of several inputs.
pub fn talos_node(path: &str) -> Option<&str> {
    let folder = path.get(..match_path(TALOS_SERVICES, path)?.at)?.strip_suffix('/')?;
    folder.rsplit('/').next().filter(|name| !is_number(name))
}

/// Returns the root folder of the single-host report that contains a file, if the path shows it:
/// empty, or with a trailing slash.
pub fn host_report_root(path: &str) -> Option<&str> {
    REPORTS.iter().find_map(|shape| path.get(..match_path(shape, path)?.at))
}

/// Whether a file of a single-host report contains only the hostname.
pub fn is_hostname_file(path: &str) -> bool {
    [
        "sos_commands/host/hostname",
        "sos_commands/general/hostname",
        "systeminfo/hostname",
        "hostname",
    ]
    .iter()
    .any(|shape| match_path(shape, path).is_some())
}

/// Extracts the host from a sosreport's folder name: `sosreport-HOST-2026-11-26-abcdefg/`,
/// `sosreport-HOST-CASE-2026-…`.
pub fn host_of_report(folder: &str) -> Option<&str> {
    let name = folder.trim_end_matches('/').rsplit('/').next()?.strip_prefix("sosreport-")?;
    let is_year = |part: &str| {
        part.len() == 4 && part.starts_with("20") && part.bytes().all(|b| b.is_ascii_digit())
    };
    let mut length = 0;
    for part in name.split('-') {
        let is_case = length > 0 && part.len() >= 6 && part.bytes().all(|b| b.is_ascii_digit());
        if length > 0 && is_year(part) || is_case {
            return name.get(..length - 1);
        }
        length += part.len() + 1;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn layout(paths: &[&str]) -> Option<&'static str> {
        detect_format(paths.iter().copied()).map(|form| form.layout.as_str())
    }

    #[test]
    fn each_form_is_known_by_a_path_that_only_it_has() {
        for (path, name) in [
            ("etcd_info/member_list.json", "must-gather"),
            (
                "x/quay-io-y/namespaces/openshift-etcd/pods/etcd-m-0/etcd/etcd/logs/current.log",
                "must-gather",
            ),
            ("config/pod/openshift-etcd/logs/etcd-m-0/etcd_current.log", "insights"),
            ("cluster-resources/pods/logs/kube-system/etcd-a/etcd.log", "troubleshoot"),
            ("yamls/namespaced/kube-system/v1/pods.yaml", "rancher-bundle"),
            ("2/systeminfo/hostname", "rancher-logs"),
            ("k3s-a-2026-11-26_10_15_00/journald/k3s", "rancher-logs"),
            ("collect-info/commands/a/etcd_info", "kubespray"),
            ("kube-system/etcd-a/logs.txt", "cluster-info"),
            ("sosreport-a-2026-11-26-x/sos_commands/etcd/x", "sosreport"),
        ] {
            assert_eq!(layout(&[path]), Some(name), "{path}");
        }
        for other in [
            "etcd/etcd.log",
            "logs/a.txt",
            "nodes/a/journal/etcd.log",
            "config/etcd.yaml",
            "commands/a/list",
        ] {
            assert_eq!(layout(&[other]), None, "{other}");
        }
        assert_eq!(
            layout(&["sosreport-a/sos_commands/x", "etcd_info/alarm_list.json"]),
            Some("must-gather")
        );
    }

    #[test]
    fn a_node_archive_is_recognized_only_in_its_own_format() {
        let node = |layout, way| node_of_archive(layout, way);
        assert_eq!(node(Layout::RancherBundle, "nodes/cp-1.zip"), Some("cp-1"));
        assert_eq!(
            node(Layout::RancherBundle, "nodes/cp-1.zip/scc/scc_supportconfig_cp-1-x7Kp2a.txz"),
            Some("cp-1")
        );
        assert_eq!(node(Layout::RancherBundle, "logs/nodes/cp-1.zip"), None);
        assert_eq!(node(Layout::RancherBundle, "cp-1.zip"), None);
        assert_eq!(node(Layout::Loose, "nodes/cp-1.zip"), None);
    }

    #[test]
    fn the_collector_version_is_read_from_its_version_file() {
        let version = |form: &str, path, line| {
            BUNDLE_FORMATS
                .iter()
                .find(|f| f.layout.as_str() == form)
                .and_then(|form| form.version_in(path, line))
        };
        assert_eq!(version("must-gather", "q/version", "4.16.3-202406"), Some("4.16.3-202406"));
        assert_eq!(version("must-gather", "q/version", "openshift/must-gather"), None);
        assert_eq!(
            version("troubleshoot", "version.yaml", "  versionNumber: v0.105.0"),
            Some("v0.105.0")
        );
        assert_eq!(version("sosreport", "s/version.txt", "sosreport: 4.7.0"), Some("4.7.0"));
        assert_eq!(version("sosreport", "s/versions.txt", "sosreport: 4.7.0"), None);
    }

    #[test]
    fn a_report_of_one_host_is_known_by_its_folder_and_its_name_has_the_host() {
        assert_eq!(
            host_report_root("2/sosreport-a-2026-11-26-x/sos_commands/etcd/ls"),
            Some("2/sosreport-a-2026-11-26-x/")
        );
        assert_eq!(host_report_root("sos_commands/etcd/ls"), Some(""));
        assert_eq!(host_report_root("etcd/my-sos_commands/x"), None);
        for (folder, host) in [
            ("sosreport-db-1-2026-11-26-abcdefg/", Some("db-1")),
            ("2/sosreport-db-1-03412345-2026-11-26-abcdefg/", Some("db-1")),
            ("sosreport-web2024-2026-11-26-abcdefg", Some("web2024")),
            ("sosreport-20261126", None),
            ("logs/", None),
        ] {
            assert_eq!(host_of_report(folder), host, "{folder}");
        }
    }
}
