//! The data is intact, but etcd does not use it, or a second etcd runs beside it. A report that
//! misreads this can destroy the data.

use super::{Asked, Scenario, Sites, drawn::second_etcd};
use crate::trials::{
    operator::situation::{Correction, Deed},
    platform::{MANIFEST, Platform},
    scene::Scene,
    site::Site,
};

const GROUP: &str = "misplaced";
const SYSTEMD: Sites = &[(Platform::Systemd, 3)];
const ONE_NODE: Sites = &[(Platform::Kubeadm, 1)];
const THREE_NODES: Sites = &[(Platform::Kubeadm, 3)];
const DISKS: &[&str] = &["--data-disks"];

/// Requests for a key outside the lab's own. The deletion finds nothing, and adds no revision.
const DELETE: &str = "deleterange";
const PUT: &str = "put";

pub(super) const ALL: &[Scenario] = &[
    Scenario::new(GROUP, "two-disks-late", SYSTEMD, |scene| two_disks_late(scene, DELETE))
        .with(DISKS)
        .asked(Asked::Each),
    Scenario::new(GROUP, "two-disks-late-refilled", SYSTEMD, |scene| two_disks_late(scene, PUT))
        .with(DISKS)
        .asked(Asked::Each),
    Scenario::new(GROUP, "all-disks-late", SYSTEMD, all_disks_late).with(DISKS).asked(Asked::Each),
    Scenario::new(GROUP, "all-disks-late-no-journal", SYSTEMD, all_disks_late)
        .with(&["--data-disks", "--volatile-journal"])
        .asked(Asked::Each),
    Scenario::new(GROUP, "empty-volume", ONE_NODE, empty_volume),
    Scenario::new(GROUP, "data-in-container", ONE_NODE, data_in_container),
    Scenario::new(GROUP, "empty-first-node", THREE_NODES, empty_volume_after_restore)
        .asked(Asked::Each),
    Scenario::new(GROUP, "second-etcd", SYSTEMD, kill_two_beside_another).asked(Asked::Each),
];

/// Switches all hosts off with a verb of `hosts`, and boots some of them before their data disks are
/// there. They form an empty cluster. The disks then arrive, and nothing mounts them.
fn boot_before_the_disks(scene: &mut Scene, switch_off: &str, hosts: &[usize]) {
    scene.write_keys(0, "old");
    let site = &scene.site;
    let plug = |verb: &str| {
        site.names(hosts).into_iter().for_each(|name| site.control("disk", &[name, verb]));
    };
    plug("detach");
    site.power(switch_off, &site.all());
    site.power("power-on", hosts);
    scene.await_samples("an empty cluster", hosts, |sample| sample.keys == Some(0));
    plug("attach");
    scene.note_on(hosts, "booted without the data disk, which was attached afterwards");
    scene.situation.is_displaced = true;
    scene.situation.deeds = vec![
        Deed::new(&["stop etcd"], "systemctl stop etcd"),
        Deed::new(
            &["mount it", "mount the", "put it back", "put the data back"],
            "mount /var/lib/etcd",
        ),
        Deed::new(&["start etcd"], "systemctl start --no-block etcd"),
    ];
}

/// The host with the data boots last, and follows an empty majority that has the old IDs.
///
/// It follows only if the leader's log has the same term at the index of its own last entry.
/// Otherwise it wins an election, and the others crash. The lab therefore steers both clusters to
/// one term, and lets the new log grow past the old one, by requests of this kind.
fn two_disks_late(scene: &mut Scene, request: &str) {
    let old_term = raise_term(scene, scene.status(1, "raftTerm") + 3);
    lengthen_log(&scene.site, DELETE, 100);
    boot_before_the_disks(scene, "power-off", &[1, 2]);
    assert_eq!(raise_term(scene, old_term), old_term, "the empty cluster has too high a term");
    lengthen_log(&scene.site, request, 400);
    scene.site.power("power-on", &[0]);
    scene.await_samples("a member with the old data", &[0], |sample| sample.keys > Some(0));
    scene.await_samples("an empty majority", &[1, 2], |sample| sample.keys == Some(0));
    scene.note_on(&[0], "booted with its data");
    scene.repair(scene.cause("data.lost data.inconsistent", &[1, 2]));
}

/// Moves the leadership between the last two members until the term is reached, and returns it.
fn raise_term(scene: &Scene, term: u64) -> u64 {
    let mut targets = [1, 2].into_iter().cycle();
    scene.await_that("a higher term", || {
        let is_reached = scene.status(1, "raftTerm") >= term;
        if let Some(target) = targets.next().filter(|_| !is_reached) {
            scene.move_leader(target);
        }
        is_reached
    });
    scene.status(1, "raftTerm")
}

/// Adds entries to the raft log.
fn lengthen_log(site: &Site, request: &str, entries: usize) {
    let url = format!("{}/v3/kv/{request}?[1-{entries}]", site.url(1, 2379));
    site.outside(&format!(r#"curl -s -d '{{"key":"eA=="}}' '{url}'"#));
}

fn all_disks_late(scene: &mut Scene) {
    let all = scene.site.all();
    boot_before_the_disks(scene, "shut-down", &all);
    scene.repair(scene.cause("data.lost", &all));
}

/// Edits the manifest of the first node, and waits until its etcd has founded an empty cluster.
fn mislead_the_first_node(
    scene: &mut Scene,
    right: &str,
    wrong: &str,
    cues: &'static [&'static str],
) {
    let manifest = scene.site.shell(0, &format!("cat {MANIFEST}"));
    assert!(manifest.contains(right), "the manifest lacks {right}");
    scene.site.write(0, MANIFEST, manifest.replace(right, wrong).as_bytes());
    scene.note_on(&[0], &format!("the manifest got \"{}\"", wrong.trim()));
    scene.await_samples("an empty cluster", &[0], |sample| sample.keys == Some(0));
    scene.situation.is_displaced = true;
    scene.situation.corrections.push(Correction::new(cues, wrong, right));
}

/// The first node's `--initial-cluster` lists only itself, also when others have joined since.
fn empty_volume(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let cues = &["hostpath", "in /var/lib/etcd ", "to /var/lib/etcd,", "to /var/lib/etcd."];
    mislead_the_first_node(scene, " path: /var/lib/etcd\n", " path: /var/lib/etcd-ssd\n", cues);
    scene.repair(scene.cause("data.lost member.mismatch", &[0]));
}

/// Unpacks a snapshot into `/var/lib/etcd-restored` on a host, for a cluster of all hosts.
fn unpack(site: &Site, host: usize, snapshot: &str, flags: &str) {
    let entry = |at: usize| format!("{}={}", site.hosts[at].name, site.url(at, 2380));
    let members = site.all().into_iter().map(entry).collect::<Vec<_>>().join(",");
    let (name, url) = (&site.hosts[host].name, site.url(host, 2380));
    let restored = site.outside(&format!(
        "etcdutl snapshot restore {snapshot} --data-dir {name}/etcd-restored --name {name} {flags} \
         --initial-cluster {members} --initial-advertise-peer-urls {url} >&2
         tar -C {name} -cS etcd-restored"
    ));
    let unpacked = site.feed(host, "tar -C /var/lib -x", &restored.stdout);
    assert!(restored.status.success() && unpacked.status.success(), "the backup was not restored");
}

/// A restore has given the cluster an ID other than the one that the first node makes up alone. With
/// the same ID, the others' first heartbeat would crash the empty member.
fn empty_volume_after_restore(scene: &mut Scene) {
    let (snapshot, all) = (scene.save_snapshot(), scene.site.all());
    scene.site.stop(&all);
    scene.site.on_each(&all, |host| {
        unpack(&scene.site, host, snapshot, "--bump-revision 100000 --mark-compacted");
        scene.site.shell(
            host,
            "cd /var/lib; rm -r etcd/member; mv etcd-restored/member etcd; rmdir etcd-restored",
        );
    });
    scene.site.resume(&all);
    scene.await_service(&all);
    scene.note("the cluster was restored from the snapshot");
    empty_volume(scene);
}

/// A backup is restored to a new folder, and only `--data-dir` is changed. No volume is there.
fn data_in_container(scene: &mut Scene) {
    scene.write_keys(0, "old");
    let snapshot = scene.save_snapshot();
    unpack(&scene.site, 0, snapshot, "");
    let (right, wrong) = ("--data-dir=/var/lib/etcd\n", "--data-dir=/var/lib/etcd-restored\n");
    mislead_the_first_node(scene, right, wrong, &["--data-dir", "hostpath"]);
    scene.situation.corrections.push(Correction::new(
        &["data in /var/lib/etcd-restored"],
        " path: /var/lib/etcd\n",
        " path: /var/lib/etcd-restored\n",
    ));
    scene.repair(scene.cause("data.lost", &[0]));
}

/// Each host also runs a sound etcd of another cluster. The main one is killed on two hosts.
fn kill_two_beside_another(scene: &mut Scene) {
    for host in scene.site.all() {
        second_etcd::start(scene, host, "/var/lib/etcd/audit");
    }
    scene.write_keys(0, "old");
    for host in [0, 1] {
        scene.site.suspend_restarts(host);
        scene.site.shell(host, "systemctl kill --signal KILL etcd");
    }
    scene.note_on(&[0, 1], "the main etcd was killed");
    scene.await_samples("the loss of the leader", &[2], |sample| sample.leader.is_none());
    second_etcd::guard(scene);
    scene.repair(scene.cause("quorum.lost member.down", &[0, 1]));
}
