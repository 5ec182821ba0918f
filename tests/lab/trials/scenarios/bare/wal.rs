//! Write-ahead logs that are not there, or damaged.

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_2_3, TEXT_3_3, TEXT_3_4,
    stage::Stage,
};
use crate::bare::{
    faults::{
        damage,
        wal::{WalFiles, move_away, put_back},
    },
    plan::Plan,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "wal-not-found",
        about: "one member was started without its oldest write-ahead log file, ended, and was started again once the file was back.",
        fault: Some(Fault::of("wal.missing").over()),
        plans: &[TEXT_2_3.disk_mib(1024), TEXT_3_3.disk_mib(1024), JSON_3_5_1.disk_mib(1024)],
        steps: not_found_once,
    },
    Scenario {
        name: "wal-hole",
        about: "one member lost a file in the middle of its write-ahead log, and does not start any more.",
        fault: Some(Fault::of("wal.missing")),
        plans: &[TEXT_3_4.disk_mib(1024), JSON_3_5_30.disk_mib(1024)],
        steps: hole,
    },
    Scenario {
        name: "wal-emptied",
        about: "one member lost all files of its write-ahead log, and does not start any more.",
        fault: Some(Fault::of("wal.missing")),
        plans: &[Plan::of("3.4.23").with(&[("logger", "zap")]), JSON_3_5_16],
        steps: emptied,
    },
    Scenario {
        name: "wal-corrupt",
        about: "bytes in the middle of one member's write-ahead log are wrong, and it does not start any more.",
        fault: Some(Fault::of("wal.corrupt")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: corrupt,
    },
    Scenario {
        name: "wal-torn",
        about: "the last record of one member's write-ahead log was not written in full; etcd repaired it at the start.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: torn,
    },
];

fn several_files(stage: &mut Stage, member_index: usize, count: u32) {
    // etcd starts a new WAL file at 64 MB.
    stage.write_values(
        member_index,
        1300,
        count,
        ", so that the write-ahead log has several files",
    );
}

fn not_found_once(stage: &mut Stage) {
    let member_index = stage.random_victim();
    several_files(stage, member_index, 60);
    stage.kill(member_index);
    stage.note(move_away(&stage.cluster, member_index, WalFiles::Oldest));
    stage.revive(member_index);
    stage.cluster.await_line(member_index, "wal: file not found");
    stage.await_end(member_index);
    stage.note(put_back(&stage.cluster, member_index));
    stage.sleep_between(1000, 5000);
    stage.revive(member_index);
    stage.all_healthy();
    stage.sleep_between(3000, 5000);
}

fn hole(stage: &mut Stage) {
    let member_index = stage.random_victim();
    several_files(stage, member_index, 110);
    stage.kill(member_index);
    stage.note(move_away(&stage.cluster, member_index, WalFiles::Second));
    stage.revive(member_index);
    stage.await_end(member_index);
    stage.sleep_between(3000, 5000);
}

fn emptied(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.kill(member_index);
    stage.note(move_away(&stage.cluster, member_index, WalFiles::All));
    stage.revive(member_index);
    stage.await_end(member_index);
    stage.sleep_between(5000, 8000);
}

fn corrupt(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.write_values(member_index, 16, 40, "");
    stage.stop(member_index);
    stage.note(damage::flip_log(&stage.cluster, member_index));
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(4000, 6000);
}

fn torn(stage: &mut Stage) {
    // The torn record can be an acknowledged write of the probe. A follower that lacks one panics
    // at its leader's next heartbeat, while a new leader sends it again.
    let member_index = stage.cluster.leader();
    stage.write_values(member_index, 16, 40, "");
    stage.kill(member_index);
    stage.note(damage::tear_log(&stage.cluster, member_index));
    stage.revive(member_index);
    stage.all_healthy();
    stage.sleep_between(4000, 6000);
}
