//! Scenarios with dropped packets, flapping links and failing DNS.

use std::time::Duration;

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_2_3, TEXT_3_0, TEXT_3_3, TEXT_3_4,
    stage::Stage,
};
use crate::bare::{
    faults::network::{Traffic, Way, cut, flap, forget_names},
    plan::Plan,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "partition",
        about: "one member is cut off from the others; clients still reach it.",
        fault: Some(Fault::of("net.partition")),
        plans: &[Plan::of("3.4.23"), JSON_3_5_30],
        steps: cut_off,
    },
    Scenario {
        name: "partition-leader",
        about: "the leader is cut off from the others and from clients elsewhere.",
        fault: Some(Fault::of("net.partition")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: leader_cut_off,
    },
    Scenario {
        name: "partition-follower",
        about: "one follower is cut off from the others and from clients elsewhere.",
        fault: Some(Fault::of("net.partition")),
        plans: &[TEXT_2_3, TEXT_3_0, TEXT_3_4, JSON_3_5_1],
        steps: follower_cut_off,
    },
    Scenario {
        name: "partition-one-way",
        about: "nothing that one member sends reaches the others.",
        fault: Some(Fault::of("net.partition")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: cut_off_one_way,
    },
    Scenario {
        name: "link-flapping",
        about: "the link of one member goes and comes; it is there while the evidence is gathered.",
        fault: Some(Fault::of("net.partition")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: flapping,
    },
    Scenario {
        name: "names-gone",
        about: "one member can no longer look up the others' names, and was restarted.",
        fault: Some(Fault::of("dns.failure")),
        plans: &[Plan { by_name: true, ..TEXT_3_3 }, Plan { by_name: true, ..JSON_3_5_30 }],
        steps: names_gone,
    },
];

fn cut_off(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.note(cut(&stage.cluster, member_index, Traffic::Peers, Way::Both));
    stage.sleep_between(12_000, 16_000);
}

fn leader_cut_off(stage: &mut Stage) {
    let member_index = stage.aim_at(stage.cluster.leader());
    stage.note(cut(&stage.cluster, member_index, Traffic::All, Way::Both));
    stage.sleep_between(14_000, 18_000);
}

fn follower_cut_off(stage: &mut Stage) {
    let leader = stage.cluster.leader();
    let member_index = stage.aim_at(stage.others(leader)[0]);
    stage.note(cut(&stage.cluster, member_index, Traffic::All, Way::Both));
    stage.sleep_between(14_000, 18_000);
}

fn cut_off_one_way(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.note(cut(&stage.cluster, member_index, Traffic::Peers, Way::Out));
    stage.sleep_between(12_000, 16_000);
}

fn flapping(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.note(flap(
        &stage.cluster,
        member_index,
        3,
        Duration::from_secs(12),
        Duration::from_secs(9),
    ));
}

fn names_gone(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.stop(member_index);
    stage.note(forget_names(&stage.cluster, member_index));
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(6000, 9000);
}
