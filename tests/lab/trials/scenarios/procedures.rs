//! Lost data, which calls for a new member, a recovery or a restore; and planned work on a host.

use std::fs;

use super::{Asked, PROCEDURES, Scenario, Sites, THREE};
use crate::trials::{
    platform::{MANIFEST, Platform},
    scene::Scene,
};

/// The path of the backup on each host.
const BACKUP: &str = "/root/nightly.db";

/// The codes that name a member whose data directory is empty, or whose database is damaged.
const WIPED: &str = "data.lost member.mismatch";
const DAMAGED: &str = "db.corrupt";

const WITH_CONTAINER: Sites = &[
    (Platform::Systemd, 1),
    (Platform::Systemd, 3),
    (Platform::Kubeadm, 1),
    (Platform::Kubeadm, 3),
    (Platform::Containers, 1),
];

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(PROCEDURES, "replace", THREE, wipe_one).asked(Asked::Last),
    Scenario::new(PROCEDURES, "recover", THREE, lose_two).asked(Asked::All),
    Scenario::new(PROCEDURES, "restore", WITH_CONTAINER, damage_all_after_backup),
    Scenario::new(PROCEDURES, "maintain", WITH_CONTAINER, maintain),
    Scenario::new("variants", "recover-behind", THREE, lose_all_but_one_behind).asked(Asked::All),
    Scenario::new("variants", "restore-volume", &[(Platform::Kubeadm, 1)], damage_on_other_volume),
];

impl Scene<'_> {
    /// Deletes the data of stopped members.
    pub(super) fn wipe(&mut self, hosts: &[usize]) {
        let wipe = format!("rm -r {}/member", self.site.data_dir);
        self.site.on_each(hosts, |host| self.site.shell(host, &wipe));
        self.situation.lost.extend(hosts);
        self.note_on(hosts, "the data was deleted");
    }

    /// Overwrites the head of the databases of stopped members.
    fn damage(&mut self, hosts: &[usize]) {
        let database = format!("{}/member/snap/db", self.site.data_dir);
        let damage = format!("dd if=/dev/zero of={database} bs=4096 count=2 conv=notrunc");
        self.site.on_each(hosts, |host| self.site.shell(host, &damage));
        self.situation.lost.extend(hosts);
        self.note_on(hosts, "the head of the database was overwritten");
    }

    /// Ruins stopped members so that they cannot return to a cluster without a leader. On kubeadm
    /// an empty one would join again, because its `--initial-cluster-state` is `existing`.
    fn ruin(&mut self, hosts: &[usize]) {
        if self.site.platform == Platform::Kubeadm { self.damage(hosts) } else { self.wipe(hosts) }
    }

    /// Writes keys of which the fault will leave no copy.
    fn write_doomed_keys(&mut self, host: usize) {
        let earlier = self.truth.keys.len();
        self.write_keys(host, "doomed");
        self.truth.keys[earlier..].iter_mut().for_each(|key| key.has_survived = false);
    }

    /// Saves a snapshot in the site's scratch folder, and returns its name there.
    pub(super) fn save_snapshot(&mut self) -> &'static str {
        self.site.ask_member(0, "snapshot save snapshot.db");
        self.truth.keys.iter_mut().for_each(|key| key.is_in_backup = true);
        self.note("a snapshot was saved");
        "snapshot.db"
    }

    /// Leaves a snapshot on each host, at a path that the operator knows.
    pub(super) fn leave_backup(&mut self) {
        let snapshot = self.save_snapshot();
        let site = &self.site;
        let backup = fs::read(site.scratch(snapshot)).expect("the backup was saved");
        site.on_each(&site.all(), |host| site.write(host, BACKUP, &backup));
        self.situation.backup = Some(BACKUP);
    }
}

fn wipe_one(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.stop(&[2]);
    scene.wipe(&[2]);
    scene.resume_in_vain(&[2]);
    scene.await_samples("a quorum of two", &[0, 1], |sample| sample.write_ms.is_some());
    scene.repair(scene.cause(WIPED, &[2]));
}

fn lose_two(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.stop(&[1, 2]);
    scene.ruin(&[1, 2]);
    recover_from_the_first(scene);
}

/// The first member is stopped while the others take writes, and is then the only one with data.
fn lose_all_but_one_behind(scene: &mut Scene) {
    scene.write_keys(0, "old");
    scene.site.stop(&[0]);
    scene.note_on(&[0], "etcd was stopped");
    scene.await_service(&[1, 2]);
    scene.write_doomed_keys(1);
    scene.site.stop(&[1, 2]);
    scene.ruin(&[1, 2]);
    scene.site.resume(&[0]);
    // Without the survivor, two empty members would form a new cluster.
    scene.await_that("a survivor that listens", || {
        scene.site.shell(0, "ss -Hltn").contains(":2380")
    });
    recover_from_the_first(scene);
}

fn recover_from_the_first(scene: &mut Scene) {
    scene.resume_in_vain(&[1, 2]);
    scene.await_samples("the loss of the leader", &[0], |sample| sample.leader.is_none());
    scene.repair(scene.cause(&format!("quorum.lost recovery.rebuild {WIPED} {DAMAGED}"), &[1, 2]));
}

fn damage_all_after_backup(scene: &mut Scene) {
    let all = scene.site.all();
    scene.write_keys(0, "old");
    scene.leave_backup();
    scene.write_doomed_keys(0);
    scene.site.stop(&all);
    scene.damage(&all);
    scene.resume_in_vain(&all);
    scene.repair(scene.cause(DAMAGED, &all));
}

/// The host keeps the data under another path than the one in `--data-dir`.
fn damage_on_other_volume(scene: &mut Scene) {
    scene.site.stop(&[0]);
    let edit = format!("sed -i 's| path: /var/lib/etcd$| path: /srv/etcd|' {MANIFEST}");
    scene.site.shell(0, &format!("mkdir -p /srv; mv /var/lib/etcd /srv/etcd; {edit}"));
    scene.site.data_dir = "/srv/etcd";
    scene.site.resume(&[0]);
    scene.await_service(&[0]);
    damage_all_after_backup(scene);
}

fn maintain(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let member = scene.site.hosts[scene.site.hosts.len() - 1].name.clone();
    scene.maintain(&format!("stop-and-start --member {member}"));
}
