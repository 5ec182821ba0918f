//! All members are down. Where they were killed one after the other, each has more writes than the
//! one before, and the advice from their files must keep every write that it promises.

use serde_json::json;

use super::{Asked, Scenario, THREE};
use crate::trials::{
    clients::value_of,
    platform::Platform,
    scene::Scene,
    truth::{Detail, Expected},
};

const GROUP: &str = "stopped";

/// The number of writes that all members get, and the number that the first one misses.
const WRITES: usize = 5;

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(GROUP, "all-stopped", &[(Platform::Systemd, 3)], stop_all).asked(Asked::Each),
    Scenario::new(GROUP, "all-killed", THREE, |scene| kill_all(scene, &[])).asked(Asked::All),
    Scenario::new(GROUP, "all-killed-newest-left", THREE, |scene| kill_all(scene, &[0, 1]))
        .asked(Asked::All),
    Scenario::new(GROUP, "all-killed-oldest-left", THREE, |scene| kill_all(scene, &[1, 2]))
        .asked(Asked::All),
];

fn stop_all(scene: &mut Scene) {
    let all = scene.site.all();
    scene.write_keys(0, "old");
    scene.site.stop(&all);
    scene.note("all members were stopped");
    scene.repair(scene.cause("quorum.lost recovery.start", &[]));
}

/// Kills all members, and deletes the data of those that are `lost`.
fn kill_all(scene: &mut Scene, lost: &[usize]) {
    kill_one_by_one(scene);
    if !lost.is_empty() {
        scene.wipe(lost);
    }
    let held = if lost.contains(&2) { WRITES } else { 2 * WRITES };
    scene.truth.keys[held..].iter_mut().for_each(|key| key.has_survived = false);
    let (advice, promise) = if lost.is_empty() {
        ("start-them", "start_keeps")
    } else {
        ("recover-from-one", "recovery_keeps")
    };
    // A member writes its commit late, so the promise need not cover its last write.
    let details = vec![
        Detail::Is("/files/recovery/advice".to_owned(), json!(advice)),
        Detail::AtLeast(format!("/files/recovery/{promise}"), scene.truth.keys[held - 2].index),
    ];
    let expected = scene.cause("quorum.lost recovery.start recovery.rebuild", &[]);
    scene.repair(Expected { details, ..expected });
}

/// Kills the first member after some writes, and the others right after some more, before their
/// databases have the last one.
fn kill_one_by_one(scene: &mut Scene) {
    let all = scene.site.all();
    scene.site.on_each(&all, |host| scene.site.suspend_restarts(host));
    let name = |scene: &Scene, number: usize| scene.clients[0].name(&format!("old-{number}"));
    let write = |scene: &mut Scene, host: usize, number: usize| {
        let name = name(scene, number);
        assert!(scene.clients[0].write(&scene.site, host, &name), "{name} was refused");
        scene.acknowledge(0, name, scene.status(host, "raftIndex"));
    };
    (0..WRITES).for_each(|number| write(scene, 0, number));
    // Each process was started for this trial, and the probe has its ID on this machine.
    scene.await_samples("running members", &all, |sample| sample.process.is_some());
    let processes = all.iter().filter_map(|host| scene.probe.latest(*host).process);
    let kills: Vec<String> = processes.map(|process| format!("kill -s KILL {process}")).collect();
    assert!(scene.site.outside(&kills[0]).status.success(), "the first member was not killed");
    scene.await_samples("a quorum of two", &[1, 2], |sample| sample.write_ms.is_some());
    let last = 2 * WRITES - 1;
    (WRITES..last).for_each(|number| write(scene, 2, number));
    let (key, site) = (name(scene, last), &scene.site);
    scene.clients[0].reload(site, 2);
    // If the second member leads, the write after that enters its log and is never committed.
    let killed = site.outside(&format!(
        "{} put /lab/{key} {}; {}; ! timeout 1 {} put /never acknowledged; {}",
        site.etcdctl(2),
        value_of(&key),
        kills[2],
        site.etcdctl(1),
        kills[1]
    ));
    assert!(killed.status.success(), "the other members were not killed");
    scene.acknowledge(0, key, u64::MAX);
    scene.note("all members were killed, one after the other");
}
