//! Scenarios with clients whose requests are too large, too frequent or unauthorized.

use super::{JSON_3_5_1, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4};
use crate::{
    faults::{client, member::compact},
    stage::Stage,
};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault: "large-request",
        about: "a client tries to write values that are larger than etcd takes.",
        plans: &[TEXT_3_3, JSON_3_5_16],
        steps: large,
    },
    Scenario {
        fault: "large-ranges",
        about: "clients list a large keyspace again and again.",
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: ranges,
    },
    Scenario {
        fault: "lease-storm",
        about: "clients grant leases as fast as they can, and keep none alive.",
        plans: &[TEXT_3_4, JSON_3_5_1],
        steps: leases,
    },
    Scenario {
        fault: "client-refused",
        about: "authentication was switched on, and clients are refused: without name, with a wrong password, without permission.",
        plans: &[TEXT_3_3, JSON_3_5_30],
        steps: refused,
    },
    Scenario {
        fault: "compacted",
        about: "a client reads and watches from a revision on that was compacted.",
        plans: &[TEXT_3_4, JSON_3_5_16],
        steps: compacted,
    },
];

fn large(stage: &mut Stage) {
    let from = stage.random_member();
    stage.keep(client::write_too_much(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}

fn ranges(stage: &mut Stage) {
    let from = stage.random_member();
    stage.note(client::write_keys(&stage.cluster, from, 3000, 15_000));
    let (description, lasting) = client::list_all(&stage.cluster, from, 2);
    stage.note(description);
    stage.lasting.extend(lasting);
    stage.sleep_between(20_000, 25_000);
}

fn leases(stage: &mut Stage) {
    let (from, seconds) = (stage.random_member(), stage.between(10, 20));
    let (description, lasting) = client::grant_leases(&stage.cluster, from, seconds);
    stage.note(description);
    stage.lasting.extend(lasting);
    stage.sleep_between(40_000, 45_000);
}

fn refused(stage: &mut Stage) {
    let from = stage.random_member();
    stage.keep(client::fail_authentication(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}

fn compacted(stage: &mut Stage) {
    let from = stage.random_member();
    stage.write_values(from, 4, 50, "");
    stage.note(compact(&stage.cluster, from).0);
    stage.keep(client::read_compacted_revision(&stage.cluster, from));
    stage.sleep_between(12_000, 15_000);
}
