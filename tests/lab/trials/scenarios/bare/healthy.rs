//! Scenarios with healthy clusters, which must be diagnosed as healthy.

use super::{JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage};
use crate::bare::{
    faults::{client, member, process::rolling_restart},
    plan::Plan,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "idle",
        about: "three healthy members with nothing to do.",
        fault: None,
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: idle,
    },
    Scenario {
        name: "load",
        about: "three healthy members under a light load.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: under_load,
    },
    Scenario {
        name: "rolling-restart",
        about: "all members were restarted, one after the other, as for an upgrade; nothing is wrong.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: rolling,
    },
    Scenario {
        name: "one-member",
        about: "a cluster of one member, under a light load; nothing is wrong.",
        fault: None,
        plans: &[Plan { members: 1, ..TEXT_3_3 }, Plan { members: 1, ..JSON_3_5_16 }],
        steps: one,
    },
    Scenario {
        name: "five-members",
        about: "five healthy members under a light load.",
        fault: None,
        plans: &[Plan { members: 5, ..TEXT_3_4 }, Plan { members: 5, ..JSON_3_5_30 }],
        steps: under_load,
    },
    Scenario {
        name: "tls",
        about: "three healthy members that speak TLS.",
        fault: None,
        plans: &[TEXT_3_3.tls(), JSON_3_5_30.tls()],
        steps: under_load,
    },
    Scenario {
        name: "leader-moved",
        about: "leadership was moved on purpose; nothing is wrong.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: leader_moved,
    },
    Scenario {
        name: "defragmented",
        about: "the history was compacted and all members were defragmented; nothing is wrong.",
        fault: None,
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: defragmented,
    },
    Scenario {
        name: "member-added",
        about: "a fourth member was added and has just become part of the cluster; nothing is wrong.",
        fault: None,
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: member_added,
    },
    Scenario {
        name: "knocking",
        about: "a health checker of TCP connects to each port every second and says nothing; the members speak TLS, and nothing is wrong.",
        fault: None,
        plans: &[TEXT_3_4.tls(), JSON_3_5_16.tls()],
        steps: knocking,
    },
    Scenario {
        name: "busy-host",
        about: "three healthy members on a machine whose processors are busy.",
        fault: None,
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: busy_host,
    },
];

fn idle(stage: &mut Stage) {
    stage.sleep_between(3000, 5000);
}

fn under_load(stage: &mut Stage) {
    let from = stage.random_member();
    let all: Vec<usize> = (0..stage.cluster.members.len()).collect();
    stage.load(from, &all);
    stage.sleep_between(8000, 12_000);
}

fn one(stage: &mut Stage) {
    stage.load(0, &[0]);
    stage.sleep_between(8000, 12_000);
}

fn rolling(stage: &mut Stage) {
    let description = rolling_restart(&mut stage.cluster);
    stage.note(description);
    stage.sleep_between(2000, 4000);
}

fn leader_moved(stage: &mut Stage) {
    let from = stage.random_member();
    stage.load(from, &[0, 1, 2]);
    stage.sleep_between(2000, 4000);
    let leader = stage.cluster.leader();
    let to = stage.others(leader)[0];
    stage.note(member::move_leader(&stage.cluster, to));
    stage.sleep_between(5000, 8000);
}

fn defragmented(stage: &mut Stage) {
    let from = stage.random_member();
    stage.write_values(from, 64, 200, "");
    stage.note(member::compact(&stage.cluster, from).0);
    stage.note(member::defragment(&stage.cluster));
    stage.sleep_between(4000, 6000);
}

fn member_added(stage: &mut Stage) {
    let from = stage.random_member();
    stage.write_values(from, 64, 20, "");
    let new = stage.cluster.enlarge("existing", &mut stage.dice);
    stage.note(member::announce(&stage.cluster, new, from));
    stage.cluster.members[new].unit.start();
    stage.note("it was started");
    stage.all_healthy();
    stage.sleep_between(3000, 5000);
}

fn knocking(stage: &mut Stage) {
    stage.keep(client::probe_ports(&stage.cluster));
    stage.sleep_between(12_000, 16_000);
}

fn busy_host(stage: &mut Stage) {
    let (description, lasting) = client::busy(&stage.cluster, 3);
    stage.note(description);
    stage.lasting.extend(lasting);
    let from = stage.random_member();
    stage.load(from, &[0, 1, 2]);
    stage.sleep_between(10_000, 14_000);
}
