//! Detects hints of the platform in any line of text: etcd's static pod, a platform-specific
//! component or a platform's name.

use std::{cmp::Reverse, sync::LazyLock};

use super::{Kind, Platform, platforms};
use crate::{
    automaton::{Automaton, Sieve},
    sort::StableSort,
    text::is_number,
};

/// Lower-case names of platforms, each with its platform id. An empty id marks a program that
/// brings its own etcd: a text that names it next to a platform is not about that platform's etcd.
const NAMES: &[(&str, &str)] = &[
    ("k3s", "k3s"),
    ("rke2", "rke2"),
    ("rke1", "rke1"),
    ("rancheros", "rke1"),
    ("rancher 2.0", "rke1"),
    ("rancher 2.1", "rke1"),
    ("rancher 2.2", "rke1"),
    ("rancher 2.3", "rke1"),
    ("rancher 2.4", "rke1"),
    ("k0s", "k0s"),
    ("k0sctl", "k0s"),
    ("kubeadm", "kubeadm"),
    ("openshift", "openshift"),
    ("okd", "openshift"),
    ("openshift 3", "openshift3"),
    ("okd 3", "openshift3"),
    ("okd 1", "openshift3"),
    ("talos", "talos"),
    ("talosctl", "talos"),
    ("kops", "kops"),
    ("kubespray", "kubespray"),
    ("microk8s", "microk8s"),
    ("minikube", "minikube"),
    ("gardener", "etcd-druid"),
    ("kamaji", "kamaji"),
    ("vcluster", "vcluster"),
    ("apisix", ""),
    ("bitnami", "bitnami"),
    ("patroni", "patroni"),
    ("external etcd", ""),
    ("外部 etcd", ""),
    ("karmada", ""),
    ("kubeblocks", ""),
    ("kubesphere", ""),
    ("milvus", ""),
    ("contiv", ""),
    ("sensu", ""),
];

static FINDER: LazyLock<Automaton> =
    LazyLock::new(|| Automaton::any_case(NAMES.iter().map(|(name, _)| *name)));

/// Name prefixes (after `etcd-`) of pods that are not members, or that are named by a controller.
const OTHER_PODS: &[&str] = &[
    "operator", "manager", "druid", "quorum", "snapshot", "backup", "defrag", "main-", "events-",
    "headless", "client", "metrics",
];

/// Substrings that are common in the names of control plane nodes.
const NODE_NAME_PARTS: &[&str] = &["master", "control", "cp", "node", "server", "k8s", "kube"];

/// The ends of paths that only one platform's collector writes, each with the platform's id:
/// `talosctl support` and `kind export logs`.
const COLLECTED_FILES: &[(&str, &str)] = &[
    ("service-logs/etcd.state", "talos"),
    ("service-logs/machined.log", "talos"),
    (".talos.dev.yaml", "talos"),
    (".cosi.dev.yaml", "talos"),
    ("kind-version.txt", "kind"),
];

impl Platform {
    /// Returns the platform whose own collector wrote a file.
    pub fn by_collected_file(path: &str) -> Option<&'static Platform> {
        Self::of_id(COLLECTED_FILES.iter().find(|(end, _)| path.ends_with(end))?.1)
    }

    /// Whether the platform's signs also appear where it only runs next to etcd: the pods of an
    /// add-on, or a container engine.
    pub fn may_be_neighbour(&self) -> bool {
        matches!(self.kind, Kind::Pods | Kind::Container(_)) && !self.is_kubernetes()
    }

    /// Whether a line is a node's row of `kubectl get nodes` with the role that kubeadm gives.
    pub fn lists_control_plane(text: &str) -> bool {
        let cells = || text.split_whitespace().skip(1);
        text.contains(" control-plane")
            && matches!(cells().next(), Some("Ready" | "NotReady"))
            && matches!(cells().nth(1), Some("control-plane" | "control-plane,master"))
    }

    /// Whether a line may have the name or a sign of a platform. For many lines, this is faster than
    /// [`Platform::named_in`] and [`Platform::by_sign`].
    pub fn may_appear_in(text: &str) -> bool {
        static WORDS: LazyLock<Sieve> = LazyLock::new(|| {
            let signs = platforms().flat_map(|platform| platform.signs.iter().copied());
            let all = signs.chain(NAMES.iter().map(|(name, _)| *name));
            let words: Vec<String> = all.map(str::to_ascii_lowercase).collect();
            Sieve::new(words.iter().map(String::as_str))
        });
        let mut is_found = false;
        WORDS.for_each_word(&text.to_ascii_lowercase(), &mut |_| is_found = true);
        is_found
    }

    /// Returns the ids of the platforms that a line names. An empty id means a program that brings
    /// its own etcd.
    pub fn named_in(text: &str) -> Vec<&'static str> {
        let is_word = |from: usize, to: usize| {
            let before = text
                .get(..from)
                .is_none_or(|before| !before.ends_with(|c: char| c.is_ascii_alphanumeric()));
            before
                && text
                    .get(to..)
                    .is_none_or(|behind| !behind.starts_with(|c: char| c.is_ascii_alphanumeric()))
        };
        let mut found: Vec<_> = FINDER.find_all(text).collect();
        // The longest match wins: `OKD 1.5` is a different platform than `OKD`.
        found.stable_sort_by_key(|(_, range)| (range.start, Reverse(range.end)));
        found.dedup_by(|(_, later), (_, kept)| later.start < kept.end);
        let words = found.into_iter().filter(|(_, range)| is_word(range.start, range.end));
        words.filter_map(|(at, _)| NAMES.get(at)).map(|(_, id)| *id).collect()
    }

    /// Detects Docker Compose from the container name that it prefixes to each line:
    /// `milvus-etcd   | 2021-08-15 00:00:37.196013 W | etcdserver: …`.
    pub fn prefixed_in(text: &str) -> Option<&'static Platform> {
        let (name, line) = text.split_once(" | ")?;
        let name = name.trim_end();
        let is_name = name.contains("etcd")
            && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
        let is_log =
            line.starts_with("{\"level\"") || line.starts_with("20") && line.contains(" | ");
        Self::of_id("docker-compose").filter(|_| is_name && is_log)
    }

    /// Whether a journal line or a `systemctl` command refers to etcd's own systemd unit.
    pub fn mentions_etcd_unit(text: &str) -> bool {
        const MARKERS: &[&str] = &[
            " etcd[",
            "]: Started etcd",
            "]: Starting etcd",
            "systemctl start etcd",
            "systemctl restart etcd",
        ];
        !text.contains("not found") && MARKERS.iter().any(|marker| text.contains(marker))
    }

    /// Whether a line has a Docker command that reads or controls a container of etcd. `run` does
    /// not count: it also serves to get an etcdctl.
    pub fn runs_docker_for_etcd(text: &str) -> bool {
        let Some((_, command)) = text.split_once("docker ") else { return false };
        let is_word = |word: &&str| !word.starts_with('-') && !is_number(word);
        let mut words = command.split_whitespace().filter(is_word);
        matches!(words.next(), Some("exec" | "logs" | "start" | "stop" | "restart" | "inspect"))
            && words.next().is_some_and(|name| name.contains("etcd"))
    }

    /// Whether a line has a word that occurs only around Kubernetes.
    pub fn mentions_kubernetes(text: &str) -> bool {
        ["kube", "k8s", ".svc", "helm "].iter().any(|word| text.contains(word))
    }

    /// Returns the platform with this id.
    pub fn of_id(id: &str) -> Option<&'static Platform> {
        platforms().find(|platform| platform.id == id)
    }

    /// Whether etcd runs as a static pod on this platform.
    pub fn has_static_pod(&self) -> bool {
        matches!(self.kind, Kind::StaticPod(_)) || self.id == "rke2"
    }

    /// Whether the platform is identified only by a distribution's package. This is weak evidence:
    /// its folders outlive the package and get reused.
    pub fn is_package(&self) -> bool {
        self.id.starts_with("systemd-")
    }

    /// Whether the host has no systemd and it is unknown how etcd is started.
    pub fn is_unmanaged(&self) -> bool {
        self.id == "unmanaged"
    }

    /// Whether etcd runs in Kubernetes pods of unknown origin.
    pub fn is_any_pod(&self) -> bool {
        self.id == "kubernetes-pods"
    }

    /// Whether a line names etcd's static pod: `etcd-NODE` in `kube-system`, or in a list of pods.
    pub fn names_member_pod(text: &str) -> bool {
        let is_of_system = text.contains("kube-system");
        let is_boundary = |at: usize| {
            text.get(..at).is_none_or(|before| {
                !before.ends_with(|c: char| c.is_ascii_alphanumeric() || c == '-')
            })
        };
        text.match_indices("etcd-").filter(|(at, _)| is_boundary(*at)).any(|(at, found)| {
            let after_match = text.get(at + found.len()..).unwrap_or_default();
            let end = after_match
                .find(|c: char| !(c.is_ascii_alphanumeric() || ".-".contains(c)))
                .unwrap_or(after_match.len());
            let (node, rest) = after_match.split_at(end);
            let has_name = node.contains(|c: char| c.is_ascii_alphabetic())
                && !OTHER_PODS.iter().any(|other| node.starts_with(other));
            has_name
                && (is_of_system
                    || is_row(rest) && NODE_NAME_PARTS.iter().any(|part| node.contains(part)))
        })
    }
}

/// Whether the columns of `kubectl get pods` follow: `   0/1   CrashLoopBackOff`.
fn is_row(rest: &str) -> bool {
    let ready = rest.split_whitespace().next().filter(|_| rest.starts_with([' ', '\t']));
    ready
        .and_then(|ready| ready.split_once('/'))
        .is_some_and(|(ready, of)| is_number(ready) && is_number(of))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn platform_names_match_whole_words_only() {
        let named = Platform::named_in;
        assert_eq!(named("We run RKE2 v1.21 on el7"), ["rke2"]);
        assert_eq!(named("name=k3s-vm-c-gpu"), ["k3s"]);
        assert_eq!(named("a Karmada on k3s"), ["", "k3s"]);
        assert!(named("k3sup, brokers, kopsi").is_empty());
        assert!(NAMES.iter().all(|(_, id)| id.is_empty() || Platform::of_id(id).is_some()));
    }

    #[test]
    fn member_pods_are_distinguished_from_other_etcd_pods() {
        for pod in [
            "failed container=etcd pod=etcd-k8s-master_kube-system(0d3)",
            "$ kubectl logs -n kube-system etcd-kn05",
            "etcd-master2   0/1   CrashLoopBackOff   12   3d",
            "==== START logs for container etcd of pod kube-system/etcd-db-1 ====",
        ] {
            assert!(Platform::names_member_pod(pod), "{pod}");
        }
        for other in [
            "etcd-operator-e6718f79e0-m2tzk   1/1     Running   0          114s",
            "etcd-t4kzqm81wd                  0/1     Error     0          85s",
            "my-etcd-0   1/1   Running",
            "etcd-0   1/1   Running",
            "kube-system   calico-etcd-x8k2w   1/1   Running",
            "kube-system   etcd-manager-main-ip-10-0-0-1   1/1   Running",
            "the etcd-master is down",
        ] {
            assert!(!Platform::names_member_pod(other), "{other}");
        }
    }
}
