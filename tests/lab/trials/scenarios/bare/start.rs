//! Scenarios with members that fail to start, or that start with unsuitable settings.

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::{
    faults::{
        client::hold_connections,
        damage::wipe,
        process::limit_files,
        start::{
            few_files, other_user, other_value, second_process, taken_port, wrong_flag, wrong_value,
        },
    },
    plan::Plan,
};

/// Timeouts that would suit a slow network.
const SLOW: &[(&str, &str)] = &[("heartbeat-interval", "1000"), ("election-timeout", "5000")];

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "wrong-flag",
        about: "one member does not start: its command line has an unknown flag.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: unknown_flag,
    },
    Scenario {
        name: "wrong-url",
        about: "one member does not start: an address that it shall listen on has no port.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: wrong_url,
    },
    Scenario {
        name: "wrong-cluster",
        about: "one member does not start: its --initial-cluster has another address for it than it advertises.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_3, JSON_3_5_1],
        steps: wrong_initial_cluster,
    },
    Scenario {
        name: "list-mistyped",
        about: "three members were to form a new cluster: the --initial-cluster of one has a mistyped address for another.",
        fault: Some(Fault::of("member.mismatch")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: list_mistyped,
    },
    Scenario {
        name: "name-unlisted",
        about: "three members were to form a new cluster: the --name of one is not in its own --initial-cluster.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: name_unlisted,
    },
    Scenario {
        name: "name-twice",
        about: "three members were to form a new cluster: two have the same --name.",
        fault: Some(Fault::of("config.invalid")),
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: name_twice,
    },
    Scenario {
        name: "tokens-differ",
        about: "three members were to form a new cluster: one has another --initial-cluster-token.",
        fault: Some(Fault::of("member.mismatch")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: tokens_differ,
    },
    Scenario {
        name: "port-taken",
        about: "one member does not start: another process has its port.",
        fault: Some(Fault::of("config.port-in-use")),
        plans: &[Plan::of("3.4.23"), JSON_3_5_30],
        steps: port_taken,
    },
    Scenario {
        name: "permission",
        about: "one member does not start: it runs as a user that may not read its data.",
        fault: Some(Fault::of("config.permission")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: permission,
    },
    Scenario {
        name: "data-dir-locked",
        about: "somebody started a second etcd on the data directory of a running member.",
        fault: Some(Fault::of("config.data-dir-locked")),
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: locked,
    },
    Scenario {
        name: "few-files",
        about: "one member does not start: it may open too few files.",
        fault: Some(Fault::of("fd.exhausted")),
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: files_too_few,
    },
    Scenario {
        name: "files-exhausted",
        about: "one running member may open no further file, and clients hold what it has.",
        // The probe keeps its connection, while a new client gets none.
        fault: Some(Fault::of("fd.exhausted").hurting_clients()),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: files_exhausted,
    },
    Scenario {
        name: "heartbeat-unequal",
        about: "one member has far shorter timeouts than the others: it asks for election again and again.",
        fault: Some(Fault::of("config.heartbeat")),
        plans: &[TEXT_3_4.with(SLOW), JSON_3_5_16.with(SLOW)],
        steps: impatient,
    },
];

fn unknown_flag(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let description = wrong_flag(&mut stage.cluster, member_index, "--snapshot-cuont=10000");
    stage.note(description);
    stage.sleep_between(5000, 8000);
}

fn wrong_url(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let description =
        wrong_value(&mut stage.cluster, member_index, "listen-client-urls", "http://0.0.0.0");
    stage.note(description);
    stage.sleep_between(5000, 8000);
}

fn wrong_initial_cluster(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.stop(member_index);
    // etcd ignores the setting if it already has data.
    stage.note(wipe(&stage.cluster, member_index));
    let unit = &mut stage.cluster.members[member_index].unit;
    unit.set("initial-advertise-peer-urls", "http://127.0.0.1:2380");
    stage.start(member_index);
    stage.await_end(member_index);
    stage.sleep_between(5000, 8000);
}

/// Bootstraps a new cluster on wiped hosts, with a different value of one setting on member `who`.
fn bootstrap_with(stage: &mut Stage, member_index: usize, flag: &str, value: &str) {
    let all = 0..stage.cluster.members.len();
    all.clone().for_each(|member| stage.stop(member));
    for member in all.clone() {
        stage.note(wipe(&stage.cluster, member));
        stage.cluster.members[member].node.journal().forget();
    }
    stage.cluster.members[member_index].unit.set(flag, value);
    stage.note(format!("{} got --{flag}={value}", stage.cluster.members[member_index].node.name()));
    all.for_each(|member| stage.start(member));
    stage.sleep_between(14_000, 18_000);
}

fn list_mistyped(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let other = stage.others(member_index)[0];
    let url = stage.cluster.peer_url(other);
    let list = stage
        .cluster
        .initial(stage.cluster.members.len())
        .replace(&url, &url.replace(":2380", ":2830"));
    bootstrap_with(stage, member_index, "initial-cluster", &list);
}

fn name_unlisted(stage: &mut Stage) {
    let member_index = stage.random_victim();
    bootstrap_with(stage, member_index, "name", "etcd-x");
}

fn name_twice(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let namesake = stage.aim_at(stage.others(member_index)[0]);
    let name = stage.cluster.members[namesake].node.name().to_owned();
    bootstrap_with(stage, member_index, "name", &name);
}

fn tokens_differ(stage: &mut Stage) {
    let member_index = stage.random_victim();
    bootstrap_with(stage, member_index, "initial-cluster-token", "etcd-lab-2");
}

fn port_taken(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let taken = taken_port(&mut stage.cluster, member_index);
    stage.keep(taken);
    stage.sleep_between(5000, 8000);
}

fn permission(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let description = other_user(&mut stage.cluster, member_index);
    stage.note(description);
    stage.sleep_between(5000, 8000);
}

fn locked(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let second = second_process(&mut stage.cluster, member_index);
    stage.keep(second);
    stage.sleep_between(14_000, 18_000);
}

fn files_too_few(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let limit = u32::try_from(stage.between(64, 150)).expect("a small number");
    let description = few_files(&mut stage.cluster, member_index, limit);
    stage.note(description);
    stage.sleep_between(5000, 8000);
}

fn files_exhausted(stage: &mut Stage) {
    let member_index = stage.random_victim();
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.note(limit_files(&stage.cluster, member_index, 42));
    stage.keep(hold_connections(&stage.cluster, others[0], member_index, 150));
    stage.sleep_between(35_000, 40_000);
}

fn impatient(stage: &mut Stage) {
    let member_index = stage.random_victim();
    stage.cluster.members[member_index].unit.set("heartbeat-interval", "20");
    let description = other_value(&mut stage.cluster, member_index, "election-timeout", "100");
    stage.note(format!("{description}, and --heartbeat-interval=20"));
    let others = stage.others(member_index);
    stage.load(others[0], &others);
    stage.sleep_between(25_000, 30_000);
}
