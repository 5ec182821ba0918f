//! Disks that are full, slow or broken.

use std::time::Duration;

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::{
    faults::disk::{
        copy_kernel_log, fail_sync, fail_writes, fill, read_only, slow_commit, slow_sync, throttle,
    },
    load::put_values,
    plan::{Disk, Plan},
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "slow-fsync",
        about: "one member's disk syncs are slow, under load.",
        fault: Some(Fault::of("disk.slow-fsync")),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: slow_fsync,
    },
    Scenario {
        name: "slow-disk",
        about: "one member's disk takes few writes a second, under load.",
        fault: Some(Fault::of("disk.slow-fsync")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: slow_disk,
    },
    Scenario {
        name: "slow-disk-leader",
        about: "the leader's disk takes 10 writes a second, under load.",
        fault: Some(Fault::of("disk.slow-fsync")),
        plans: &[JSON_3_5_16],
        steps: |stage| throttled(stage, stage.cluster.leader()),
    },
    Scenario {
        name: "slow-disk-follower",
        about: "a follower's disk takes 10 writes a second, under load.",
        fault: Some(Fault::of("disk.slow-fsync")),
        plans: &[JSON_3_5_16],
        steps: |stage| throttled(stage, stage.others(stage.cluster.leader())[0]),
    },
    Scenario {
        name: "slow-commit",
        about: "one member's syncs of its database are slow, those of its log are not, under load.",
        fault: Some(Fault::of("disk.slow-commit")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: slow_database,
    },
    Scenario {
        name: "disk-full",
        about: "the file system of one member's data is full.",
        fault: Some(Fault::of("disk.full")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: full,
    },
    Scenario {
        name: "disk-full-at-start",
        about: "the file system of one member's data was full when it was started.",
        fault: Some(Fault::of("disk.full")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: full_at_start,
    },
    Scenario {
        name: "disk-read-only",
        about: "the file system of one member's data went read-only.",
        fault: Some(Fault::of("disk.io-error")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: went_read_only,
    },
    Scenario {
        name: "disk-io-error",
        about: "the disk of one member's data fails to write.",
        fault: Some(Fault::of("disk.io-error")),
        plans: &[
            Plan { disk: Disk::Frail, disk_mib: 256, ..TEXT_3_4 },
            Plan { disk: Disk::Frail, disk_mib: 256, ..JSON_3_5_30 },
        ],
        steps: failing_disk,
    },
    Scenario {
        name: "sync-io-error",
        about: "the disk of one member's data fails to sync; the kernel's log is not there.",
        fault: Some(Fault::of("disk.io-error")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: failing_sync,
    },
];

fn slow_fsync(stage: &mut Stage) {
    let (member_index, more_us) = (stage.random_victim(), stage.between(50, 150) * 1000);
    stage.keep(slow_sync(&stage.cluster, member_index, more_us));
    under_load_of_others(stage, member_index);
}

fn slow_disk(stage: &mut Stage) {
    let (member_index, writes) = (stage.random_victim(), stage.between(8, 20));
    stage.keep(throttle(
        &stage.cluster,
        member_index,
        u32::try_from(writes).expect("a small number"),
    ));
    under_load_of_others(stage, member_index);
}

fn throttled(stage: &mut Stage, member_index: usize) {
    stage.aim_at(member_index);
    stage.keep(throttle(&stage.cluster, member_index, 10));
    under_load_of_others(stage, member_index);
}

fn slow_database(stage: &mut Stage) {
    let (member_index, more_us) = (stage.random_victim(), stage.between(300, 500) * 1000);
    stage.keep(slow_commit(&stage.cluster, member_index, more_us));
    under_load_of_others(stage, member_index);
}

/// Writes through all members but a slow one, for long enough that it shows.
fn under_load_of_others(stage: &mut Stage, member_index: usize) {
    // Avoid the slow member, which would hold up the load.
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.sleep_between(20_000, 25_000);
}

/// Writes values through a member until one is rejected.
fn write_by(stage: &mut Stage, member_index: usize, kib: u64, most: u32) {
    let put = put_values(&stage.cluster, member_index, kib, most);
    let end = if put.refusal.is_some() { ", and the next one failed" } else { "" };
    stage.note(format!(
        "{} values of {kib} KiB were written by way of another member{end}",
        put.taken
    ));
}

fn full(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.note(fill(&stage.cluster, member_index));
    let other = stage.others(member_index)[0];
    write_by(stage, other, 1024, 10);
    stage.sleep_between(3000, 5000);
}

fn full_at_start(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let other = stage.others(member_index)[0];
    write_by(stage, other, 256, 20);
    stage.stop(member_index);
    stage.note(fill(&stage.cluster, member_index));
    write_by(stage, other, 256, 40);
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(3000, 5000);
}

fn went_read_only(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.sleep_between(2000, 4000);
    stage.note(read_only(&stage.cluster, member_index));
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}

fn failing_disk(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let (description, mark) = fail_writes(&stage.cluster, member_index);
    stage.note(description);
    let other = stage.others(member_index)[0];
    write_by(stage, other, 512, 60);
    stage.cluster.members[member_index].unit.await_end(Duration::from_secs(25));
    stage.sleep_between(3000, 5000);
    stage.note(copy_kernel_log(&stage.cluster, member_index, mark));
}

fn failing_sync(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.keep(fail_sync(&stage.cluster, member_index));
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}
