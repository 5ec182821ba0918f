//! Scenarios with lost, damaged or outdated snapshots, databases and data directories.

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::{faults::damage, plan::Plan};

/// Settings for frequent snapshots and few retained files.
const OFTEN: &[(&str, &str)] =
    &[("snapshot-count", "50"), ("max-wals", "1"), ("max-snapshots", "2")];
/// Members compare their data every few seconds.
const CHECKED: &[(&str, &str)] = &[("experimental-corrupt-check-time", "5s")];

const fn purging(plan: Plan) -> Plan {
    plan.with(OFTEN).disk_mib(1024)
}

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "snap-deleted",
        about: "one member lost its .snap files; its write-ahead log begins after them, and it does not start any more.",
        fault: Some(Fault::of("snap.missing")),
        plans: &[purging(TEXT_3_3), purging(JSON_3_5_16)],
        steps: snapshots_deleted,
    },
    Scenario {
        name: "snap-emptied",
        about: "one member's .snap files are empty, and it does not start any more.",
        fault: Some(Fault::of("snap.corrupt")),
        plans: &[purging(TEXT_3_4), purging(JSON_3_5_30)],
        steps: snapshots_emptied,
    },
    Scenario {
        name: "snap-corrupt",
        about: "one member's .snap files are damaged, and it does not start any more.",
        fault: Some(Fault::of("snap.corrupt")),
        plans: &[purging(TEXT_3_3), purging(JSON_3_5_1)],
        steps: snapshots_damaged,
    },
    Scenario {
        name: "db-missing",
        about: "one member lost its database, as by a backup without it, and does not start any more.",
        fault: Some(Fault::of("snap.missing")),
        plans: &[TEXT_3_3.with(OFTEN), JSON_3_5_30.with(OFTEN)],
        steps: database_deleted,
    },
    Scenario {
        name: "db-cut",
        about: "one member's database was cut off, and it does not start any more.",
        fault: Some(Fault::of("db.corrupt")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: database_cut,
    },
    Scenario {
        name: "db-zeroed",
        about: "pages of one member's database are zero.",
        fault: Some(Fault::of("db.corrupt")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: database_zeroed,
    },
    Scenario {
        name: "data-wiped",
        about: "one member lost its data and was started as it was, under its old id.",
        fault: Some(Fault::of("data.lost member.mismatch")),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: wiped,
    },
    Scenario {
        name: "data-older",
        about: "one member was started with an older copy of its data.",
        fault: Some(Fault::of("data.lost")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: older,
    },
    Scenario {
        name: "data-changed",
        about: "a value in one member's database is another one than in the others'; nothing tells but the hashes.",
        fault: Some(Fault::of("data.inconsistent")),
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: changed,
    },
    Scenario {
        name: "data-changed-alarm",
        about: "a value in one member's database is another one than in the others'; the members compare, and raised an alarm.",
        fault: Some(Fault::of("data.inconsistent")),
        plans: &[TEXT_3_3.with(CHECKED), JSON_3_5_30.with(CHECKED)],
        steps: changed_and_checked,
    },
];

/// Writes until the first WAL files are purged. etcd purges every 30 s after a snapshot, down to
/// `--max-wals`.
fn purge_first_logs(stage: &mut Stage, member_index: usize) {
    stage.write_values(member_index, 1300, 110, ", so that the write-ahead log has several files");
    let log = stage.cluster.members[member_index]
        .node
        .path("/var/lib/etcd/member/wal/0000000000000000-0000000000000000.wal");
    stage.cluster.await_that("the purge of the first log file", || !log.exists());
    stage.note("the first write-ahead log file was purged by etcd");
}

/// Stops a member, damages it, and starts it again.
fn damaged(stage: &mut Stage, member_index: usize, damage: impl FnOnce(&mut Stage)) {
    stage.stop(member_index);
    damage(stage);
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}

fn snapshots_deleted(stage: &mut Stage) {
    let member_index = stage.random_victim();
    purge_first_logs(stage, member_index);
    damaged(stage, member_index, |stage| {
        stage.note(damage::delete_snapshots(&stage.cluster, member_index))
    });
}

fn snapshots_emptied(stage: &mut Stage) {
    let member_index = stage.random_victim();
    purge_first_logs(stage, member_index);
    damaged(stage, member_index, |stage| {
        stage.note(damage::damage_snapshots(&stage.cluster, member_index, true))
    });
}

fn snapshots_damaged(stage: &mut Stage) {
    let member_index = stage.random_victim();
    purge_first_logs(stage, member_index);
    damaged(stage, member_index, |stage| {
        stage.note(damage::damage_snapshots(&stage.cluster, member_index, false))
    });
}

fn database_deleted(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 130, "");
    damaged(stage, member_index, |stage| {
        stage.note(damage::delete_database(&stage.cluster, member_index))
    });
}

fn database_cut(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 64, 120, "");
    damaged(stage, member_index, |stage| {
        stage.note(damage::cut_database(&stage.cluster, member_index))
    });
}

fn database_zeroed(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 64, 60, "");
    damaged(stage, member_index, |stage| {
        stage.note(damage::zero_pages(&stage.cluster, member_index, 0, 40))
    });
}

fn wiped(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 60, "");
    damaged(stage, member_index, |stage| {
        stage.note(damage::wipe(&stage.cluster, member_index));
        stage.cluster.members[member_index].unit.set("initial-cluster-state", "existing");
    });
}

fn older(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 30, "");
    stage.stop(member_index);
    stage.note(damage::keep_copy(&stage.cluster, member_index));
    stage.start(member_index);
    stage.all_healthy();
    stage.write_values(member_index, 16, 60, "");
    damaged(stage, member_index, |stage| {
        stage.note(damage::restore_copy(&stage.cluster, member_index))
    });
}

/// Writes a value to the cluster, and then changes it in one member's database file.
fn change_one(stage: &mut Stage) -> usize {
    let member_index = stage.random_victim();
    let output = stage.cluster.etcdctl(member_index, &["put", "price", "one-hundred-and-eleven"]);
    assert!(output.status.success(), "a healthy cluster takes a value");
    stage.write_values(member_index, 16, 20, "");
    stage.stop(member_index);
    stage.note(damage::change_value(
        &stage.cluster,
        member_index,
        "one-hundred-and-eleven",
        "two-hundred-and-twelve",
    ));
    stage.start(member_index);
    member_index
}

fn changed(stage: &mut Stage) {
    change_one(stage);
    stage.all_healthy();
    stage.sleep_between(4000, 6000);
}

fn changed_and_checked(stage: &mut Stage) {
    change_one(stage);
    stage.sleep_between(22_000, 26_000);
}
