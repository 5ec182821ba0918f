//! Checks that the platform comes from the layout and from etcd's own evidence, not from programs
//! that run next to it.

use super::{NO_SPACE, commands};
use crate::analysis::{diagnose_files, read_files};

/// A line of the API server that names the pod of an add-on with its own etcd.
const API_SERVER: &str = "E0304 10:00:00.000001       1 status.go:71] update of clustermesh-apiserver-0 failed: etcdserver: request timed out\n";

fn platform(files: &[(&str, &str)]) -> Option<&'static str> {
    read_files(files).facts.platform.map(|known| known.value.id)
}

#[test]
fn a_bundle_of_talos_gets_talosctl_whatever_its_images_and_pods_are_called() {
    let spec = "metadata:\n    type: EtcdSpecs.etcd.talos.dev\nspec:\n    name: cp-a\n    \
        advertisedAddresses:\n        - 10.0.0.11\n    image: gcr.io/etcd-development/etcd:v3.5.21\n";
    let other_etcd = NO_SPACE.replace("8e9e05c52164694d", "77aa");
    let files = [
        ("cp/service-logs/etcd.log", NO_SPACE),
        ("cp/service-logs/etcd.state", "ID       etcd\nSTATE    Running\nHEALTH   OK\n"),
        ("cp/resources/etcdspecs.etcd.talos.dev.yaml", spec),
        ("cp/kubernetes-logs/kube-system/kube-apiserver.log", API_SERVER),
        ("cp/kubernetes-logs/kube-system/clustermesh-apiserver-0.log", &other_etcd),
    ];
    let commands = commands(&diagnose_files(&files));
    assert!(commands.contains("talosctl -n 10.0.0.11 etcd alarm disarm"), "{commands}");
    assert!(!commands.contains("docker") && !commands.contains("clustermesh"), "{commands}");
    assert_eq!(read_files(&files).facts.logs.iter().filter(|log| log.log.lines > 0).count(), 2);
}

#[test]
fn an_export_of_kind_gets_the_name_of_its_own_node() {
    let commands = commands(&diagnose_files(&[
        ("kind-version.txt", "kind v0.23.0 go1.22.2 linux/amd64\n"),
        ("ci-control-plane/pods/kube-system_etcd-ci-control-plane_77aa/etcd/0.log", NO_SPACE),
    ]));
    assert!(commands.contains("exec etcd-ci-control-plane -- etcdctl"), "{commands}");
}

#[test]
fn the_log_of_another_program_does_not_make_etcd_an_add_on() {
    assert_eq!(platform(&[("etcd.log", NO_SPACE), ("apiserver.log", API_SERVER)]), None);
    assert_eq!(platform(&[("agent.log", API_SERVER)]), Some("cilium-clustermesh"));
}

#[test]
fn without_a_unit_etcd_on_a_host_of_kubernetes_is_a_static_pod() {
    let of_text = |text: &str| platform(&[("paste.txt", &format!("{text}\n{NO_SPACE}\n"))]);
    assert_eq!(of_text("# crictl logs 0123456789ab"), Some("kubeadm"));
    let nodes = "NAME   STATUS   ROLES           AGE   VERSION\ncp-a   Ready    control-plane   9d    v1.30.1";
    let dial = "W0304 10:00:00.000001       1 logging.go:59] [core] grpc: addrConn.createTransport failed to connect to {Addr: \"127.0.0.1:2379\"}";
    assert_eq!(of_text(&format!("{nodes}\n{dial}")), Some("kubeadm"));
    assert_eq!(of_text(nodes), None);
    let journal = "Mar  4 10:00:01 cp-a systemd[1]: Started etcd.";
    assert_eq!(of_text(&format!("{nodes}\n{dial}\n{journal}")), Some("systemd"));
}

#[test]
fn talosctl_is_given_the_node_after_which_the_folder_is_named() {
    let commands = commands(&diagnose_files(&[
        ("10.0.0.11/service-logs/etcd.log", NO_SPACE),
        ("10.0.0.11/service-logs/etcd.state", "ID       etcd\nSTATE    Running\nHEALTH   OK\n"),
        ("10.0.0.21/summary", "Client:\n"),
    ]));
    assert!(commands.contains("talosctl -n 10.0.0.11 etcd alarm disarm"), "{commands}");
}
