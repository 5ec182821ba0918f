//! Scenarios with too little CPU time or memory, or a wrong clock.

use std::time::Duration;

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::faults::{
    client, clock,
    group::{limit_memory, starve},
    kernel,
    process::pause,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "cpu-quota",
        about: "the leader gets very little processor time, under load.",
        fault: Some(Fault::of("cpu.starvation")),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: starved,
    },
    Scenario {
        name: "paused",
        about: "the leader stood still for some seconds, twice, and goes on.",
        fault: None,
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: paused,
    },
    Scenario {
        name: "long-paused",
        about: "one member stood still for a minute, and has gone on since.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: long_paused,
    },
    Scenario {
        name: "oom",
        about: "the kernel killed one member for want of memory.",
        fault: Some(Fault::of("mem.oom")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: out_of_memory,
    },
    Scenario {
        name: "clock-ahead",
        about: "the clock of one member is ahead.",
        fault: Some(Fault::of("clock.skew")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: ahead,
    },
    Scenario {
        name: "clock-behind",
        about: "the clock of one member is behind.",
        fault: Some(Fault::of("clock.skew")),
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: behind,
    },
];

fn starved(stage: &mut Stage) {
    let member_index = stage.aim_at(stage.cluster.leader());
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    let ms = u32::try_from(stage.between(12, 18)).expect("a small number");
    stage.keep(starve(&stage.cluster, member_index, ms));
    stage.sleep_between(28_000, 34_000);
}

fn paused(stage: &mut Stage) {
    for _ in 0..2 {
        let member_index = stage.cluster.leader();
        let time = Duration::from_millis(stage.between(2500, 4000));
        stage.note(pause(&stage.cluster, member_index, time));
        stage.cluster.await_all();
    }
    stage.note("all members were healthy");
}

fn long_paused(stage: &mut Stage) {
    let member_index = stage.random_member();
    // No writes, because an fsync interrupted by the pause would look like a slow disk. The prober
    // measures peer latency every 30 s.
    stage.sleep_between(3000, 5000);
    stage.note(pause(&stage.cluster, member_index, Duration::from_secs(60)));
    stage.all_healthy();
    stage.sleep_between(115_000, 120_000);
}

fn out_of_memory(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let mark = kernel::mark();
    let process = stage.cluster.members[member_index]
        .unit
        .task()
        .pid_outside()
        .expect("etcd is running")
        .to_string();
    stage.keep(limit_memory(&stage.cluster, member_index, 48));
    let other = stage.others(member_index)[0];
    stage.note(client::write_keys(&stage.cluster, other, 1500, 30_000));
    stage.await_end(member_index);
    let node = stage.cluster.members[member_index].node.clone();
    let words = [format!("({process})"), format!("process {process} "), format!("pid={process},")];
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    let lines = kernel::copy(&node, mark, &words);
    stage.note(format!("the kernel's {lines} lines about it went to the node's journal"));
    stage.sleep_between(4000, 6000);
}

fn ahead(stage: &mut Stage) {
    skew_clock(stage, 1);
}

fn behind(stage: &mut Stage) {
    skew_clock(stage, -1);
}

fn skew_clock(stage: &mut Stage, direction: i32) {
    let member_index = stage.random_victim();
    let seconds = i32::try_from(stage.between(180, 600)).expect("some minutes");
    stage.note(clock::shift_clock(&stage.cluster, member_index, direction * seconds));
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    // Members compare their clocks every half minute.
    stage.sleep_between(65_000, 70_000);
}
