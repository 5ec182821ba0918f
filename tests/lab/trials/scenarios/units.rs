//! systemd cannot start etcd without its disk or its peers. The operator knows only the printed
//! commands.

use super::{Asked, Scenario, Sites};
use crate::trials::{platform::Platform, scene::Scene};

const SYSTEMD: Sites = &[(Platform::Systemd, 3)];
const DISKS: &[&str] = &["--data-disks"];

/// The host with the fault, which also collects.
const VICTIM: usize = 2;

const fn scenario(name: &'static str, sites: Sites, play: fn(&mut Scene)) -> Scenario {
    Scenario::new("units", name, sites, play).asked(Asked::Last)
}

pub(super) const ALL: &[Scenario] = &[
    scenario("unit-mount-failed", SYSTEMD, required_mount).with(DISKS),
    scenario("unit-one-disk-late", SYSTEMD, one_disk_late).with(DISKS),
    scenario("unit-timeout-peers-down", SYSTEMD, peers_down),
];

/// Boots the victim without its data disk. The disk then arrives, and nothing mounts it.
fn boot_before_disk(scene: &mut Scene) {
    let name = scene.site.hosts[VICTIM].name.clone();
    scene.note_on(&[VICTIM], "boots without its data disk");
    scene.site.control("disk", &[&name, "detach"]);
    scene.site.power("reboot", &[VICTIM]);
    scene.await_success(VICTIM, "systemctl is-failed var-lib-etcd.mount");
    scene
        .await_success(VICTIM, "systemctl show etcd -p ActiveState | grep -E '=(failed|inactive)'");
    scene.site.control("disk", &[&name, "attach"]);
}

fn required_mount(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.add_drop_in(VICTIM, "disk.conf", "[Unit]\nRequiresMountsFor=/var/lib/etcd\n");
    boot_before_disk(scene);
    let cause = scene.cause("member.down", &[VICTIM]).naming("var-lib-etcd.mount");
    scene.repair(cause.naming("/etc/fstab").because("not mounted"));
}

fn one_disk_late(scene: &mut Scene) {
    scene.write_keys(0, "old");
    boot_before_disk(scene);
    let cause = scene.cause("member.down data.lost member.mismatch", &[VICTIM]);
    scene.repair(cause.naming("/etc/fstab").because("not mounted"));
}

/// Restarts the victim, which finds no quorum, and waits until systemd ends that start. The default
/// timeout of 90 s is shortened.
fn time_out(scene: &mut Scene) {
    scene.site.add_drop_in(VICTIM, "timeout.conf", "[Service]\nTimeoutStartSec=20\n");
    scene.inject(VICTIM, "etcd was restarted", "systemctl restart --no-block etcd");
    scene.await_success(VICTIM, "journalctl -u etcd | grep 'start operation timed out'");
}

fn peers_down(scene: &mut Scene) {
    scene.write_keys(0, "old");
    for host in [0, 1] {
        scene.inject(host, "etcd was stopped", "systemctl stop etcd");
    }
    time_out(scene);
    scene.repair(scene.cause("quorum.lost", &[0, 1]));
}
