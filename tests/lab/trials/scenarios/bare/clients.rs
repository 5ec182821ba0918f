//! Scenarios with clients whose requests are too large, too frequent or unauthorized.

use super::{
    Fault, JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage,
};
use crate::bare::faults::{client, member::compact};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "large-request",
        about: "a client tries to write values that are larger than etcd takes.",
        fault: Some(Fault::of("load.large-request")),
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: large,
    },
    Scenario {
        name: "large-ranges",
        about: "clients list a large keyspace again and again.",
        fault: Some(Fault::of("load.expensive-requests").slowing()),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: ranges,
    },
    Scenario {
        name: "lease-storm",
        about: "clients grant leases as fast as they can, and keep none alive.",
        fault: Some(Fault::of("client.lease").slowing()),
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: leases,
    },
    Scenario {
        name: "client-refused",
        about: "authentication was switched on, and clients are refused: without name, with a wrong password, without permission.",
        fault: Some(Fault::of("client.auth")),
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: refused,
    },
    Scenario {
        name: "compacted",
        about: "a client reads and watches from a revision on that was compacted.",
        fault: Some(Fault::of("client.compacted")),
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: compacted,
    },
];

fn large(stage: &mut Stage) {
    let from = stage.random_victim();
    stage.keep(client::write_too_much(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}

fn ranges(stage: &mut Stage) {
    let from = stage.random_victim();
    stage.note(client::write_keys(&stage.cluster, from, 3000, 15_000));
    let (description, lasting) = client::list_all(&stage.cluster, from, 2);
    stage.note(description);
    stage.lasting.extend(lasting);
    stage.sleep_between(20_000, 25_000);
}

fn leases(stage: &mut Stage) {
    let (from, seconds) = (stage.random_victim(), stage.between(10, 20));
    let (description, lasting) = client::grant_leases(&stage.cluster, from, seconds);
    stage.note(description);
    stage.lasting.extend(lasting);
    stage.sleep_between(40_000, 45_000);
}

fn refused(stage: &mut Stage) {
    let from = stage.random_victim();
    stage.keep(client::fail_authentication(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}

fn compacted(stage: &mut Stage) {
    let from = stage.random_victim();
    stage.write_values(from, 4, 50, "");
    stage.note(compact(&stage.cluster, from).0);
    stage.keep(client::read_compacted_revision(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}
