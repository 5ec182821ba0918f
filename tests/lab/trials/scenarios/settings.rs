//! Settings that are wrong, or no longer right.

mod files;

use super::{Asked, KUBEADM_ONE_AND_THREE, Scenario, Sites};
use crate::trials::{
    operator::situation::Correction,
    platform::{MANIFEST, Platform},
    scene::Scene,
};

const ONE: Sites = &[(Platform::Systemd, 1)];
const THREE: Sites = &[(Platform::Systemd, 3)];

const NEW_ADDRESS: &str = "10.77.0.31";

pub(super) const ALL: &[Scenario] = &[
    Scenario::new("settings", "new-address", KUBEADM_ONE_AND_THREE, new_address).asked(Asked::Last),
    Scenario::new("settings", "quota-in-drop-in", THREE, files::quota_in_drop_in),
    Scenario::new("settings", "rate-limited-journal", ONE, files::rate_limited_journal),
    Scenario::new("settings", "shanghai", ONE, files::shanghai),
    Scenario::new("settings", "added-with-wrong-url", THREE, files::added_with_wrong_url)
        .asked(Asked::Last),
];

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
    scene.situation.corrections.push(Correction::new(cues, &old, NEW_ADDRESS));
    scene.situation.new_peer_url = Some(format!("https://{NEW_ADDRESS}:2380"));
    scene.repair(scene.cause("config.port-in-use", &[victim]).naming(MANIFEST));
}
