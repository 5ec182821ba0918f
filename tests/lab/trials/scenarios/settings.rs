//! Settings that are wrong, or no longer right.

use super::{Asked, KUBEADM_ONE_AND_THREE, Scenario};
use crate::trials::{operator::situation::Correction, platform::MANIFEST, scene::Scene};

const NEW_ADDRESS: &str = "10.77.0.31";

pub(super) const ALL: &[Scenario] = &[
    Scenario::new("settings", "bad-flag", KUBEADM_ONE_AND_THREE, bad_flag).asked(Asked::Last),
    Scenario::new("settings", "new-address", KUBEADM_ONE_AND_THREE, new_address).asked(Asked::Last),
];

/// A flag is misspelt in the manifest of the last node, whose kubelet then replaces the pod.
fn bad_flag(scene: &mut Scene) {
    let victim = scene.site.hosts.len() - 1;
    scene.write_keys(0, "old");
    let (right, wrong) = ("--snapshot-count=", "--snapshots-count=");
    scene.site.stop(&[victim]);
    scene.site.shell(victim, &format!("sed -i 's/{right}/{wrong}/' {MANIFEST}"));
    scene.note_on(&[victim], &format!("the manifest got {wrong}"));
    scene.resume_in_vain(&[victim]);
    let cues = &["-snapshots-count"];
    scene.situation.corrections.push(Correction { cues, from: wrong.into(), to: right.into() });
    scene.repair(scene.cause("config.invalid", &[victim]));
}

/// The last node boots with another address, which neither its manifest nor its certificates have.
fn new_address(scene: &mut Scene) {
    let victim = scene.site.hosts.len() - 1;
    scene.write_keys(0, "old");
    let host = &mut scene.site.hosts[victim];
    let (name, old) = (host.name.clone(), std::mem::replace(&mut host.address, NEW_ADDRESS.into()));
    scene.site.control("address", &[&name, NEW_ADDRESS]);
    scene.site.power("reboot", &[victim]);
    scene.probe.follow(&scene.site);
    scene.note_on(&[victim], &format!("booted with the address {NEW_ADDRESS} in place of {old}"));
    let log = "crictl ps -a --name '^etcd$' -q | xargs -rn1 crictl logs --tail 5 2>&1 || true";
    scene.await_that("a failed start", || {
        scene.site.shell(victim, log).contains("cannot assign requested address")
    });
    let cues = &["address"];
    scene.situation.corrections.push(Correction { cues, from: old, to: NEW_ADDRESS.into() });
    scene.repair(scene.cause("config.invalid member.mismatch", &[victim]));
}
