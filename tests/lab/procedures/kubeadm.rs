//! A control plane as kubeadm lays it out: certificates, manifests of static pods, and members that
//! joined one after the other.

use std::fs;

use super::hosts::{Hosts, Setup};
use crate::{
    cluster::unpacked,
    node::Node,
    tls::{Authority, GOOD},
};

/// The flags of etcdctl and curl for a client of etcd.
pub(super) const CLIENT_TLS: &str = "--cacert /etc/kubernetes/pki/etcd/ca.crt \
    --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key";

/// A request to the API server of the same host, up to its path.
pub(super) const API: &str = "curl -sS --fail-with-body --max-time 15 --cacert /etc/kubernetes/pki/ca.crt \
    -H 'Authorization: Bearer lab' -H 'Content-Type: application/json' https://127.0.0.1:6443";

/// The folder of all certificates.
pub(crate) const PKI: &str = "/etc/kubernetes/pki";

const KUBECONFIG: &str = "apiVersion: v1
kind: Config
clusters: [{name: lab, cluster: {server: 'SERVER', certificate-authority: /etc/kubernetes/pki/ca.crt}}]
users: [{name: admin, user: {token: lab}}]
contexts: [{name: lab, context: {cluster: lab, user: admin}}]
current-context: lab
";

/// Creates the cluster on the first host, and joins the others.
pub(super) fn install(hosts: &Hosts, setup: Setup) {
    let kubernetes = Authority::new("kubernetes");
    let kubeconfig = KUBECONFIG.replace("SERVER", &hosts.url(0, 6443));
    for (member_index, node) in hosts.nodes.iter().enumerate() {
        let files =
            ["etcd/server", "etcd/peer", "etcd/healthcheck-client", "apiserver-etcd-client"];
        certify(node, &hosts.authority, "etcd/ca", &files);
        node.write(
            "/etc/kubernetes/manifests/etcd.yaml",
            etcd(hosts, member_index, setup.flags).as_bytes(),
        );
        node.write("/var/lib/kubelet/config.yaml", b"staticPodPath: /etc/kubernetes/manifests\n");
        node.write(
            "/etc/systemd/system/kubelet.service",
            b"[Service]\nExecStart=/usr/local/bin/kubelet\nRestartSec=10\n",
        );
        copy_binary(node, "kubectl");
        certify(node, &kubernetes, "ca", &[]);
        node.write("/etc/kubernetes/admin.conf", kubeconfig.as_bytes());
        node.write("/root/.kube/config", kubeconfig.as_bytes());
        if member_index > 0 {
            // etcd refuses a new member until the others have been connected for five seconds.
            let add =
                format!("member add {} --peer-urls={}", node.name(), hosts.url(member_index, 2380));
            hosts.await_that("a member that is added", || {
                hosts.run_etcdctl(0, &add).status.success()
            });
        }
        node.shell(&format!(
            "mountpoint -q /var/lib/etcd || rmdir /var/lib/etcd
             mkdir -p /run/systemd/system; install -d -m 0700 {}
             systemctl daemon-reload; systemctl start kubelet",
            hosts.data_dir()
        ));
        hosts.await_that("a member that joins", || hosts.is_healthy(member_index));
    }
    // The second member's joining costs the quorum for a moment, which an API server would notice.
    for member_index in hosts.control_plane() {
        install_api_server(&hosts.nodes[member_index], &kubernetes, setup.api_server_flags);
    }
}

/// Whether a host's API server reports ready.
pub(crate) fn is_ready(node: &Node) -> bool {
    node.run(&["sh", "-c", &format!("{API}/readyz")], &[]).status.success()
}

fn certify(node: &Node, authority: &Authority, ca: &str, files: &[&str]) {
    node.write(&format!("{PKI}/{ca}.crt"), &authority.certificate());
    for file in files {
        let pair = authority.issue(node.name(), node.address(), GOOD);
        node.write(&format!("{PKI}/{file}.crt"), &pair.certificate);
        node.write(&format!("{PKI}/{file}.key"), &pair.key);
    }
}

/// The manifest of a member. Its `--initial-cluster` ends with itself, and the first has no
/// `--initial-cluster-state`.
fn etcd(hosts: &Hosts, member_index: usize, flags: &[&str]) -> String {
    let (name, client, peer) = (
        hosts.nodes[member_index].name(),
        hosts.url(member_index, 2379),
        hosts.url(member_index, 2380),
    );
    let (cluster, flags) = (hosts.initial_cluster(member_index + 1), flags.join(" "));
    let state = if member_index == 0 { "" } else { "--initial-cluster-state=existing" };
    let command = format!(
        "etcd --advertise-client-urls={client} --cert-file={PKI}/etcd/server.crt --client-cert-auth=true --data-dir=/var/lib/etcd
         --initial-advertise-peer-urls={peer} --initial-cluster={cluster} {state} --key-file={PKI}/etcd/server.key
         --listen-client-urls=https://127.0.0.1:2379,{client} --listen-metrics-urls=http://127.0.0.1:2381
         --listen-peer-urls={peer}
         --name={name} --peer-cert-file={PKI}/etcd/peer.crt --peer-client-cert-auth=true --peer-key-file={PKI}/etcd/peer.key
         --peer-trusted-ca-file={PKI}/etcd/ca.crt {flags} --snapshot-count=10000 --trusted-ca-file={PKI}/etcd/ca.crt"
    );
    let certificates = format!("{PKI}/etcd");
    manifest(
        "etcd",
        &command,
        &[
            ("etcd-data", hosts.data_dir(), "/var/lib/etcd"),
            ("etcd-certs", &certificates, &certificates),
        ],
    )
}

fn copy_binary(node: &Node, program: &str) {
    let from = unpacked().join("kubernetes").join(program);
    let copied = fs::copy(&from, node.path("/usr/local/bin").join(program));
    copied.unwrap_or_else(|error| {
        panic!("{}: {error}; tests/lab/etcd-versions fetches it", from.display())
    });
}

fn install_api_server(node: &Node, authority: &Authority, flags: &[&str]) {
    copy_binary(node, "kube-apiserver");
    certify(node, authority, "ca", &["apiserver", "sa"]);
    node.shell(&format!("openssl pkey -in {PKI}/sa.key -pubout -out {PKI}/sa.pub"));
    node.write(&format!("{PKI}/tokens.csv"), b"lab,admin,admin,system:masters\n");
    let command = format!(
        "kube-apiserver --advertise-address={} --client-ca-file={PKI}/ca.crt --etcd-cafile={PKI}/etcd/ca.crt
         --etcd-certfile={PKI}/apiserver-etcd-client.crt --etcd-keyfile={PKI}/apiserver-etcd-client.key
         --etcd-servers=https://127.0.0.1:2379 --secure-port=6443 --service-account-issuer=https://kubernetes.default.svc
         --service-account-key-file={PKI}/sa.pub --service-account-signing-key-file={PKI}/sa.key
         --service-cluster-ip-range=172.30.0.0/16 --tls-cert-file={PKI}/apiserver.crt --tls-private-key-file={PKI}/apiserver.key
         --token-auth-file={PKI}/tokens.csv {}",
        node.address(),
        flags.join(" ")
    );
    // The other two are only there to be stopped and started.
    for (name, command) in [
        ("kube-apiserver", &*command),
        ("kube-controller-manager", "sleep 1d"),
        ("kube-scheduler", "sleep 1d"),
    ] {
        let text = manifest(name, command, &[("k8s-certs", PKI, PKI)]);
        node.write(&format!("/etc/kubernetes/manifests/{name}.yaml"), text.as_bytes());
    }
}

/// A static pod in the form that kubeadm writes. A volume is its name, its path on the host, and
/// its path in the container.
fn manifest(name: &str, command: &str, volumes: &[(&str, &str, &str)]) -> String {
    let command: String =
        command.split_whitespace().map(|word| format!("    - {word}\n")).collect();
    let mounts: String = volumes
        .iter()
        .map(|(name, _, inner)| format!("    - mountPath: {inner}\n      name: {name}\n"))
        .collect();
    let volume = |(name, outer, _): &(&str, &str, &str)| {
        format!(
            "  - hostPath:\n      path: {outer}\n      type: DirectoryOrCreate\n    name: {name}\n"
        )
    };
    // kubeadm sorts the volumes by name, and not their mounts.
    let volumes: String = volumes.iter().rev().map(volume).collect();
    format!(
        "apiVersion: v1
kind: Pod
metadata:
  labels:
    component: {name}
    tier: control-plane
  name: {name}
  namespace: kube-system
spec:
  containers:
  - command:
{command}    image: registry.example/{name}
    name: {name}
    volumeMounts:
{mounts}  hostNetwork: true
  priorityClassName: system-node-critical
  volumes:
{volumes}status: {{}}
"
    )
}
