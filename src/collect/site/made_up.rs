//! Fake hosts for tests.

#![expect(clippy::disallowed_methods, reason = "hosts are made up here")]

use std::{
    fs,
    os::unix::fs::{PermissionsExt, symlink},
};

/// The files of a kubeadm node with etcd in a container: its process, certificates and log.
pub(in crate::collect) const KUBEADM: &[(&str, &str)] = &[
    ("/proc/812/comm", "etcd\n"),
    (
        "/proc/812/cmdline",
        "etcd\0--advertise-client-urls=https://10.0.0.1:2379\0--cert-file=/etc/kubernetes/pki/etcd/server.crt\0\
         --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt\0--key-file=/etc/kubernetes/pki/etcd/server.key\0\
         --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt\0--listen-metrics-urls=http://127.0.0.1:2381\0--data-dir=/var/lib/etcd\0",
    ),
    (
        "/proc/812/cgroup",
        "0::/kubepods.slice/kubepods-podab.slice/cri-containerd-0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef.scope\n",
    ),
    ("/etc/kubernetes/pki/etcd/ca.crt", ""),
    ("/etc/kubernetes/pki/etcd/server.crt", ""),
    ("/etc/kubernetes/pki/etcd/server.key", ""),
    ("/etc/kubernetes/pki/etcd/healthcheck-client.crt", ""),
    ("/etc/kubernetes/pki/etcd/healthcheck-client.key", ""),
    ("/var/log/pods/kube-system_etcd-db-1_77/etcd/0.log", ""),
    ("/var/log/pods/kube-system_kube-apiserver-db-1_78/kube-apiserver/3.log", ""),
    ("/var/lib/kubelet/config.yaml", ""),
];

/// Creates a temporary root folder with `files`, and with `tools` in its `/usr/bin`. The content
/// `-> PATH` creates a symbolic link.
pub(in crate::collect) fn host(tools: &[&str], files: &[(&str, &str)]) -> tempfile::TempDir {
    let root = tempfile::tempdir().unwrap();
    let write = |path: &str, text: &str| {
        let file = super::files::under_root(root.path(), path);
        fs::create_dir_all(file.parent().unwrap()).unwrap();
        match text.strip_prefix("-> ") {
            Some(target) => symlink(target, &file).unwrap(),
            None => fs::write(&file, text).unwrap(),
        }
        file
    };
    files.iter().for_each(|(path, text)| drop(write(path, text)));
    for tool in tools {
        let file = write(&format!("usr/bin/{tool}"), "#!/bin/sh\n");
        fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
    }
    root
}
