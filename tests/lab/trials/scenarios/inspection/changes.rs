//! Two collections, with one thing done to three members between them.

use std::{thread, time::Duration};

use super::{AFTER_REMOVAL, collect, set_command_line};
use crate::trials::{
    outlook::Changes,
    scenarios::drawn::past::{Past, version_after},
    scene::Scene,
};

/// Each bundle has the evidence of all hosts.
const FLAGS: &str = "--interval 5s --ssh db-2,db-3";

/// Leaves 4 MB of free pages in each database, which a defragmentation gives back.
const CHURN: &str = r#"for _ in {1..40}; do put_bytes /orders/1 100000; done
    ctl compact --physical "$(ctl get none -w fields | sed -n 's/^"Revision" : //p')"
    ctl put /orders/2 x"#;

/// Collects around an action. `done` has the kind of each change, and words of its sentence.
fn compare(scene: &mut Scene, done: &[(&str, &str)], act: impl FnOnce(&mut Scene)) {
    scene.write_keys(0, "old");
    scene.on_host(0, CHURN).expect("the cluster takes writes");
    let (old, term) = (collect(scene, FLAGS), scene.status(0, "raftTerm"));
    act(scene);
    thread::sleep(Duration::from_secs(6));
    let new = collect(scene, FLAGS);
    let changes = Changes {
        done: done.iter().map(|(kind, words)| ((*kind).to_owned(), (*words).to_owned())).collect(),
        has_new_term: scene.status(0, "raftTerm") != term,
    };
    scene.expect("", vec![new.compared_with(&old)], changes.into());
}

pub(super) fn nothing(scene: &mut Scene) {
    compare(scene, &[], |_| {});
}

/// A rolling upgrade from the trial's version to the next that the lab knows.
pub(super) fn upgrade(scene: &mut Scene) {
    let version = version_after(scene.site.version).expect("the lab knows a later version");
    compare(scene, &[("version", version)], |scene| drop(Past::Upgrade.play(scene, 0)));
}

pub(super) fn replacement(scene: &mut Scene) {
    compare(scene, &[("member-replaced", "db-3")], |scene| {
        Past::ReplacedMember.play(scene, 2);
        thread::sleep(AFTER_REMOVAL);
    });
}

pub(super) fn flag(scene: &mut Scene) {
    let restart_with_quota = |scene: &mut Scene, gib: u64| {
        for host in scene.site.all() {
            set_command_line(scene, host, &format!("--quota-backend-bytes={}", gib << 30));
        }
        Past::RollingRestart.play(scene, 0);
    };
    restart_with_quota(scene, 2);
    compare(scene, &[("flag", "quota-backend-bytes")], |scene| restart_with_quota(scene, 4));
}

pub(super) fn variable(scene: &mut Scene) {
    compare(scene, &[("flag", "quota-backend-bytes")], |scene| {
        for host in scene.site.all() {
            scene.site.add_flag(host, "quota-backend-bytes=4294967296");
        }
        Past::RollingRestart.play(scene, 0);
    });
}

pub(super) fn defragmentation(scene: &mut Scene) {
    compare(scene, &[("defragmentation", "db-1")], |scene| {
        scene.inject(0, "all members are defragmented", "etcdctl defrag --cluster");
    });
}
