//! Scenarios in which a member is down, removed, lagging, downgraded or in a different cluster.

use std::time::Duration;

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_2_3, TEXT_3_3, TEXT_3_4,
    stage::Stage,
};
use crate::bare::{
    faults::{
        client, damage, group,
        member::remove,
        process::{halt, pause_while},
        start::older_version,
    },
    plan::Plan,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "member-killed",
        about: "one member was killed and stays down.",
        fault: Some(Fault::of("member.down")),
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: one_killed,
    },
    Scenario {
        name: "member-long-down",
        about: "one member was stopped some minutes ago and stays down, while the others go on.",
        fault: Some(Fault::of("member.down")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: long_down,
    },
    Scenario {
        name: "member-came-back",
        about: "one member was killed, and came back by itself.",
        fault: None,
        plans: &[TEXT_3_3, Plan::of("3.5.30")],
        steps: one_came_back,
    },
    Scenario {
        name: "quorum-lost",
        about: "two of three members were killed and stay down.",
        fault: Some(Fault::of("quorum.lost")),
        plans: &[TEXT_2_3, TEXT_3_4, JSON_3_5_1],
        steps: two_killed,
    },
    Scenario {
        name: "other-token",
        about: "one member lost its data and was started with another cluster token: it belongs to a cluster of its own.",
        fault: Some(Fault::of("member.mismatch")),
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: other_token,
    },
    Scenario {
        name: "mismatch-mended",
        about: "one member was refused for another cluster token until it got its data back; then another one was stopped with SIGSTOP.",
        fault: Some(Fault::of("member.down")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: cluster_id_mismatch_fixed,
    },
    Scenario {
        name: "not-added",
        about: "a fourth member was started that the others were not told of.",
        fault: Some(Fault::of("member.mismatch")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: not_added,
    },
    Scenario {
        name: "bootstrapped",
        about: "one member lost its data, and was started as a new one of a new cluster: the others know it already.",
        fault: Some(Fault::of("member.mismatch data.lost")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: bootstrapped,
    },
    Scenario {
        name: "member-removed",
        about: "one member was removed from the cluster, and its unit goes on starting it.",
        fault: Some(Fault::of("member.removed")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: removed,
    },
    Scenario {
        name: "member-lagging",
        about: "one follower stands still most of the time while much is written, and is sent snapshots again and again.",
        fault: Some(Fault::of("member.lagging").slowing()),
        plans: &[
            TEXT_3_3.with(&[("snapshot-count", "1000")]),
            JSON_3_5_30.with(&[("snapshot-count", "1000")]),
        ],
        steps: lagging,
    },
    Scenario {
        name: "downgrade",
        about: "one member was restarted with an older minor version.",
        fault: Some(Fault::of("version.skew")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: downgraded,
    },
];

fn one_killed(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.sleep_between(1000, 2000);
    stage.kill(member_index);
    stage.sleep_between(7000, 10_000);
}

fn long_down(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.stop(member_index);
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.sleep_between(100_000, 120_000);
}

fn one_came_back(stage: &mut Stage) {
    let member_index = stage.random_member();
    stage.kill(member_index);
    stage.sleep_between(5000, 8000);
    stage.revive(member_index);
    stage.all_healthy();
    stage.sleep_between(2000, 4000);
}

fn two_killed(stage: &mut Stage) {
    let survivor = stage.random_member();
    for member_index in stage.others(survivor) {
        stage.aim_at(member_index);
        stage.kill(member_index);
        stage.sleep_between(500, 2000);
    }
    stage.sleep_between(8000, 12_000);
}

fn other_token(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 20, "");
    stage.stop(member_index);
    stage.note(damage::wipe(&stage.cluster, member_index));
    stage.cluster.members[member_index].unit.set("initial-cluster-token", "etcd-lab-2");
    stage.start(member_index);
    stage.sleep_between(10_000, 14_000);
}

fn cluster_id_mismatch_fixed(stage: &mut Stage) {
    let member_index = stage.random_member();
    stage.write_values(member_index, 16, 20, "");
    stage.stop(member_index);
    stage.note(damage::keep_copy(&stage.cluster, member_index));
    stage.note(damage::wipe(&stage.cluster, member_index));
    stage.cluster.members[member_index].unit.set("initial-cluster-token", "etcd-lab-2");
    stage.start(member_index);
    stage.sleep_between(10_000, 14_000);
    stage.stop(member_index);
    stage.note(damage::restore_copy(&stage.cluster, member_index));
    stage.start(member_index);
    stage.all_healthy();
    stage.sleep_between(5000, 8000);
    let other = stage.aim_at(stage.others(member_index)[0]);
    stage.note(halt(&stage.cluster, other));
    stage.sleep_between(20_000, 25_000);
}

fn not_added(stage: &mut Stage) {
    let new = stage.cluster.enlarge("existing", &mut stage.dice);
    stage.aim_at(new);
    stage.start(new);
    stage.await_end(new);
    stage.sleep_between(4000, 6000);
}

fn bootstrapped(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 20, "");
    stage.stop(member_index);
    stage.note(damage::wipe(&stage.cluster, member_index));
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}

fn removed(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let by = stage.others(member_index)[0];
    stage.note(remove(&stage.cluster, member_index, by));
    for _ in 0..2 {
        stage.await_end(member_index);
        stage.sleep_between(2000, 3000);
        stage.revive(member_index);
    }
    stage.await_end(member_index);
    stage.sleep_between(2000, 4000);
}

/// A leader keeps 5000 entries for slow followers (`DefaultSnapshotCatchUpEntries`), and a few
/// thousand more are in flight.
const ENTRIES_TO_FORCE_SNAPSHOT: usize = 10_000;

fn lagging(stage: &mut Stage) {
    let leader = stage.cluster.leader();
    let member_index = stage.aim_at(stage.others(leader)[0]);
    let others = stage.others(member_index);
    for round in 1..=3 {
        let write = || client::write_entries(&stage.cluster, leader, ENTRIES_TO_FORCE_SNAPSHOT);
        let description = pause_while(&stage.cluster, member_index, write);
        stage.note(description);
        stage.cluster.await_lines(member_index, "received and saved database snapshot", round);
        stage.note("it was sent a snapshot");
        // For half a minute after a snapshot a leader drops no entries
        // (`releaseDelayAfterSnapshot`, etcdserver/server.go).
        stage.sleep_between(31_000, 33_000);
    }
    stage.load(others[0], &others);
    stage.keep(group::freeze(
        &stage.cluster,
        member_index,
        Duration::from_secs(5),
        Duration::from_millis(900),
    ));
    stage.sleep_between(8000, 12_000);
}

fn downgraded(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let older = if stage.cluster.plan().version.starts_with("3.4") { "3.3.25" } else { "3.4.23" };
    let description = older_version(&mut stage.cluster, member_index, older);
    stage.note(description);
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}
