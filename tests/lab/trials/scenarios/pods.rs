//! A static pod: the ways to collect from it, a copy of its manifest, and its liveness probe.

use super::{Asked, Scenario, Sites, tickets::disks::limit_writes};
use crate::trials::{
    collector::Collector,
    platform::{MANIFEST, Platform},
    scene::Scene,
    truth::Expected,
};

const ONE: Sites = &[(Platform::Kubeadm, 1)];

const COPY: &str = "/etc/kubernetes/manifests/etcd.yaml.bak";

/// Succeeds once etcd has been told to stop.
const WAS_STOPPED: &str = "grep -q 'received signal' /var/log/pods/kube-system_etcd-*/etcd/*.log";

pub(super) const ALL: &[Scenario] = &[
    Scenario::new("pods", "sound-pod", ONE, sound_pod),
    Scenario::new("pods", "no-crictl", &[(Platform::Kubeadm, 3)], no_crictl).asked(Asked::Last),
    Scenario::new("pods", "maintain-with-copy", ONE, maintain_with_copy),
    Scenario::new("pods", "probe-slow-disk", ONE, probe_on_slow_disk).with(&["--data-disks"]),
];

/// Changes files while the kubelet is stopped, which saves its wait for the API server.
fn redefine(scene: &mut Scene, action: &str, script: &str) {
    scene.write_keys(0, "old");
    scene.note_on(&[0], "etcd and the kubelet are stopped");
    scene.site.stop(&[0]);
    scene.inject(0, action, script);
}

/// Copies the manifest, for which the kubelet replaces the pod, and waits for the new one.
fn run_from_copy(scene: &mut Scene) {
    scene.note_on(&[0], "etcd and the kubelet are stopped");
    scene.site.stop(&[0]);
    scene.inject(0, "the manifest is copied", &format!("cp {MANIFEST} {COPY}"));
    scene.site.resume(&[0]);
    scene.await_service(&[0]);
    scene.write_keys(0, "later");
    // The API server's connections return one by one, and its requests fail until then.
    let log = "crictl logs --since 25s $(crictl ps --name kube-apiserver -q) 2>&1";
    scene.await_success(0, &format!("[ $({log} | grep -c 'connection refused') = 0 ]"));
}

fn sound_pod(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.diagnose("program", Expected::no_warning());
    scene.collector.uses_script = true;
    scene.diagnose("script", Expected::no_warning());
    scene.await_success(0, "kubectl -n kube-system exec etcd-cp1 -- etcdctl version");
    scene.collector = Collector { flags: "--kubectl".into(), ..Collector::default() };
    scene.diagnose("kubectl", Expected::no_warning());
    scene.collector = Collector::default();
    run_from_copy(scene);
    scene.diagnose("copy", scene.cause("cluster.fragile", &[0]).naming(COPY).into_risk("info"));
}

/// A node that has joined has no way to run etcdctl.
fn no_crictl(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let host = scene.asked[0];
    scene.inject(host, "crictl is hidden", "mv $(command -v crictl) /root/");
    scene.diagnose("", Expected::no_warning());
}

fn maintain_with_copy(scene: &mut Scene) {
    scene.write_keys(0, "old");
    run_from_copy(scene);
    scene.maintain("stop-and-start --member cp1");
}

/// The liveness probe asks `/health`, as that of older releases of kubeadm does. Only a faster disk
/// cures this, so no steps are followed.
fn probe_on_slow_disk(scene: &mut Scene) {
    let edit = format!("sed -i 's,/livez,/health,; s/Threshold: 8/Threshold: 4/' {MANIFEST}");
    redefine(scene, "the liveness probe asks /health", &edit);
    scene.site.shell(0, "rm /var/log/pods/kube-system_etcd-*/etcd/*.log");
    scene.site.resume(&[0]);
    scene.await_service(&[0]);
    scene.await_success(0, "kubectl -n kube-system get pod etcd-cp1 -o yaml | grep /health$");
    scene.await_success(0, "kubectl -n kube-system get pod etcd-cp1 | grep 1/1");
    limit_writes(scene, 0, "bps", 1000);
    scene.await_success(0, WAS_STOPPED);
    scene.diagnose("", scene.cause("disk.slow-fsync", &[0]).because("liveness probe"));
    if scene.probe.latest(0).process.is_some() {
        limit_writes(scene, 0, "bps", 0);
    }
}
