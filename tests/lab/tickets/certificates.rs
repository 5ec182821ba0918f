//! Tickets about the certificate with which the API server connects to etcd.

use std::path::Path;

use super::site::{Site, wait};
use crate::{
    procedures::kubeadm::PKI,
    tls::{Authority, EXPIRED, GOOD, Validity},
};

/// Replaces the API server's client certificate, and restarts the API server.
fn replace(site: &Site, authority: &Authority, validity: Validity) {
    let node = &site.hosts.nodes[0];
    let pair = authority.issue("kube-apiserver-etcd-client", node.address(), validity);
    node.write(&format!("{PKI}/apiserver-etcd-client.crt"), &pair.certificate);
    node.write(&format!("{PKI}/apiserver-etcd-client.key"), &pair.key);
    site.restart(0, "kube-apiserver");
}

pub(super) fn idle_then_expired_then_renewed(folder: &Path) {
    let site = Site::start(folder);
    site.collect_also_with_kubectl("idle", "nothing is wrong");
    replace(&site, &site.hosts.authority, EXPIRED);
    wait(45);
    let truth = "only cp1's apiserver-etcd-client.crt has expired; the API server cannot start";
    site.collect("expired", &[0], truth);
    replace(&site, &site.hosts.authority, GOOD);
    site.hosts.await_health();
    wait(45);
    let truth = "the expired apiserver-etcd-client.crt was renewed; the API server is ready";
    site.collect("renewed", &[0], truth);
}

pub(super) fn wrong_authority(folder: &Path) {
    let site = Site::start(folder);
    replace(&site, &Authority::new("kubernetes"), GOOD);
    wait(45);
    let truth = "cp1's apiserver-etcd-client.crt is of the wrong CA; the API server cannot start";
    site.collect("wrong-ca", &[0], truth);
    site.restart(0, "etcd");
    site.restart(0, "kube-apiserver");
    wait(45);
    site.collect("wrong-ca-restarted", &[0], &format!("{truth}; cp1's etcd was restarted too"));
}
