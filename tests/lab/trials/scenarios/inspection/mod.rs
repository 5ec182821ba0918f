//! Routine inspection: a risk is set up and collected, and then the failure happens. Or a cluster is
//! collected before and after one action. `benches/inspection.md` has the method and the figures.

mod backups;
mod capacity;
mod certificates;
mod changes;

use std::{thread, time::Duration};

use super::{Scenario, Sites};
use crate::trials::{
    outlook::Outlook, platform::Platform, probe::Probe, scene::Scene, truth::Collection,
};

pub(in crate::trials) const GROUP: &str = "inspection";
const ONE: Sites = &[(Platform::Systemd, 1)];
const THREE: Sites = &[(Platform::Systemd, 3)];
const NODE: Sites = &[(Platform::Kubeadm, 1)];
const DISKS: &[&str] = &["--data-disks"];
const TLS: &[&str] = &["--tls"];

/// For this time after a removal, the logs cannot show that the removed member has ended for good.
const AFTER_REMOVAL: Duration = Duration::from_secs(15);

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(GROUP, "quota-fills", ONE, capacity::quota_fills),
    Scenario::new(GROUP, "quota-level", ONE, capacity::quota_stays_level),
    Scenario::new(GROUP, "disk-fills", ONE, capacity::disk_fills).with(DISKS),
    Scenario::new(GROUP, "inodes-run-out", ONE, capacity::inodes_run_out).with(DISKS),
    Scenario::new(GROUP, "never-compacted", ONE, capacity::never_compacted),
    Scenario::new(GROUP, "descriptors-run-out", ONE, capacity::descriptors_run_out),
    Scenario::new(GROUP, "cert-server", ONE, certificates::server).with(TLS),
    Scenario::new(GROUP, "cert-authority", ONE, certificates::authority).with(TLS),
    Scenario::new(GROUP, "cert-peer", THREE, certificates::peers).with(TLS),
    Scenario::new(GROUP, "cert-api-server", NODE, certificates::api_server),
    Scenario::new(GROUP, "cert-later", ONE, certificates::later).with(TLS),
    Scenario::new(GROUP, "two-members", THREE, two_members),
    Scenario::new(GROUP, "known-defect", THREE, known_defect).on("3.5.1"),
    Scenario::new(GROUP, "backups", ONE, backups::sound_old_and_cut),
    Scenario::new(GROUP, "pair-nothing", THREE, changes::nothing),
    Scenario::new(GROUP, "pair-upgrade", THREE, changes::upgrade),
    Scenario::new(GROUP, "pair-replaced", THREE, changes::replacement),
    Scenario::new(GROUP, "pair-flag", THREE, changes::flag),
    Scenario::new(GROUP, "pair-variable", THREE, changes::variable),
    Scenario::new(GROUP, "pair-defragmented", THREE, changes::defragmentation),
];

/// Runs `collect` on the host that is asked, with these flags alone.
fn collect(scene: &Scene, flags: &str) -> Collection {
    scene.desk().attempt(&scene.asked, format!("etcd-triage collect {flags}").trim_end())
}

/// Gives a member a command line, from its next start on. Debian's unit has only variables.
fn set_command_line(scene: &Scene, host: usize, flags: &str) {
    let text = format!("[Service]\nExecStart=\nExecStart=/usr/bin/etcd {flags}\n");
    scene.site.add_drop_in(host, "flags.conf", &text);
}

/// The third member leaves for good. Then the failure of one more ends the quorum.
fn two_members(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.move_leader(0);
    let status = scene.site.ask_member(2, "endpoint status");
    let id = status.split(", ").nth(1).expect("the second column is the member's ID");
    scene.inject(2, "etcd is stopped for good", "systemctl disable --now etcd");
    // etcd refuses a change until the members have been connected for five seconds.
    let remove = format!("{} member remove {id}", scene.site.etcdctl(0));
    scene.await_that("the removal", || scene.site.outside(&remove).status.success());
    scene.note_on(&[2], "the member was removed");
    // A probe has a fixed list of members.
    scene.site.members = 2;
    scene.probe = Probe::start(&scene.site);
    scene.await_service(&[0, 1]);
    thread::sleep(AFTER_REMOVAL);
    let expected = scene.cause("cluster.fragile", &[]).because("two members");
    scene.diagnose("", expected.into_risk("info"));
    scene.inject(1, "etcd is stopped", "systemctl stop etcd");
    scene.await_samples("writes that fail", &[0], |sample| sample.write_ms.is_none());
}

/// The defects of the release are not provoked.
fn known_defect(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.diagnose("", Outlook::of("version.known-bug").into());
}
