//! Tests how the hints in lines resolve to a platform.

use super::*;
use crate::bundle::Source;

fn platform(text: &str, known: Option<&'static Platform>) -> Option<&'static str> {
    let source = Source::new("issue.txt");
    let mut all = PlatformHints::default();
    let mut mentions = PlatformHints::default();
    (1..).zip(text.lines()).for_each(|(number, text)| mentions.line(source.line(number, text)));
    all.add(mentions);
    let known = known.map(|value| Known { value, quote: source.line(1, "etcd").quote() });
    all.resolve(known).map(|known| known.value.id)
}

#[test]
fn a_marker_beats_a_name_and_two_names_cancel_out() {
    assert_eq!(platform("Verifying binary download\nStarting k3s\n", None), Some("k3s"));
    assert_eq!(platform("we moved from kubeadm to k3s", None), None);
    assert_eq!(
        platform("we moved from kubeadm to k3s\nk3s-1   Ready   v1.32.4+k3s1", None),
        Some("k3s")
    );
    assert_eq!(platform("karmada brings its etcd, the host cluster is k3s", None), None);
    assert_eq!(platform("etcd does not start", None), None);
    assert_eq!(
        platform("Oct 19 17:26:29 localhost systemd[1]: Starting etcd...", None),
        Some("systemd")
    );
    assert_eq!(platform("Unit etcd.service not found.", None), None);
    assert_eq!(
        platform("milvus-etcd   | 2021-08-15 00:00:37.196013 W | wal: sync duration", None),
        Some("docker-compose")
    );
    assert_eq!(platform("| etcd | 3.5 | 2021-08-15 |", None), None);
    assert_eq!(platform("OKD 1.5 on RHEL 7.5", None), Some("openshift3"));
    assert_eq!(platform("Rancher 2.0 on RancherOS", None), Some("rke1"));
    assert_eq!(platform("the etcd of our apisix", None), None);
    let pod = "kube-system   etcd-master-1   0/1   CrashLoopBackOff";
    let refused = "System has not been booted with systemd as init system (PID 1). Can't operate.";
    assert_eq!(platform(refused, Some(&PLAIN)), Some("unmanaged"));
    assert_eq!(platform(&format!("# systemctl start etcd\n{refused}"), None), Some("unmanaged"));
    assert_eq!(
        platform(&format!("Nov 22 16:09:10 db-1 etcd[15024]: starting\n{refused}"), Some(&PLAIN)),
        Some("systemd")
    );
    assert_eq!(platform(&format!("our k3s\n{refused}"), None), Some("k3s"));
    let by_certificates = "etcd[18129]: peerTLS: cert = /etc/kubernetes/pki/etcd/peer.crt";
    assert_eq!(platform(by_certificates, Platform::of_id("kubeadm")), Some("kubeadm"));
    assert_eq!(
        platform(&format!("Jul 23 11:26:15 db-1 {by_certificates}"), Platform::of_id("kubeadm")),
        Some("systemd")
    );
    assert_eq!(
        platform(
            &format!("Jul 23 11:26:15 db-1 {by_certificates}\n{pod}"),
            Platform::of_id("kubeadm")
        ),
        Some("kubeadm")
    );
    let pods = "http://shop-etcd-0.shop-etcd.shop.svc.cluster.local:2379 is unhealthy";
    assert_eq!(platform(pods, None), Some("kubernetes-pods"));
    assert_eq!(
        platform("Welcome to the Bitnami etcd container", Platform::of_id("kubernetes-pods")),
        Some("bitnami")
    );
}

#[test]
fn the_path_of_a_non_executable_binary_is_extracted() {
    assert_eq!(
        refused_program(
            "Failed to start: fork/exec /opt/bin/etcd: permission denied  component=etcd"
        ),
        Some("/opt/bin/etcd")
    );
    assert_eq!(refused_program("fork/exec /opt/bin/etcd: no such file or directory"), None);
    assert_eq!(refused_program("open /var/lib/etcd: permission denied"), None);
}

#[test]
fn a_custom_data_root_is_extracted_from_paths() {
    assert_eq!(
        moved_root("open /opt/rke2/server/db/etcd/.touch: permission denied"),
        Some("/opt/rke2")
    );
    assert_eq!(moved_root("\"data-dir\":\"/var/lib/rancher/k3s/server/db/etcd\""), None);
    assert_eq!(moved_root("cd server/db/etcd"), None);
}

#[test]
fn a_pod_overrides_a_package_or_service_but_a_name_does_not() {
    let pod = "kube-system   etcd-master-1   0/1   CrashLoopBackOff";
    let package = Platform::of_id("systemd-fedora");
    assert_eq!(platform(pod, package), Some("kubeadm"));
    assert_eq!(platform(pod, Some(&PLAIN)), Some("kubeadm"));
    assert_eq!(platform(&format!("rke2 v1.21\n{pod}"), None), Some("rke2"));
    assert_eq!(platform("for our k3s", Some(&PLAIN)), Some("systemd"));
    assert_eq!(platform(pod, Platform::of_id("openshift")), Some("openshift"));
}
