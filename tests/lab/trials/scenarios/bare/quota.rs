//! Scenarios with databases that are at their quota, close to it, or fragmented.

use super::{Fault, JSON_3_5_16, JSON_3_5_30, Scenario, TEXT_3_3, TEXT_3_4, stage::Stage};
use crate::bare::faults::{member, quota};

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        name: "quota",
        about: "the database reached its quota, and the NOSPACE alarm was raised.",
        fault: Some(Fault::of("db.quota-exceeded")),
        plans: &[
            TEXT_3_3.with(&[("quota-backend-bytes", "16777216")]),
            JSON_3_5_16.with(&[("quota-backend-bytes", "16777216")]),
        ],
        steps: reached,
    },
    Scenario {
        name: "quota-near",
        about: "the database is close to its quota.",
        fault: Some(Fault::of("db.quota-near")),
        // The file grows in steps of 16 MiB, so the quota is a little over two steps.
        plans: &[
            TEXT_3_4.with(&[("quota-backend-bytes", "36700160")]),
            JSON_3_5_30.with(&[("quota-backend-bytes", "36700160")]),
        ],
        steps: near,
    },
    Scenario {
        name: "fragmented",
        about: "a long history was compacted and never defragmented: the database's file is far larger than what is in it.",
        fault: Some(Fault::of("db.fragmented")),
        plans: &[TEXT_3_4, JSON_3_5_30],
        steps: fragmented,
    },
];

fn reached(stage: &mut Stage) {
    let (member_index, kib) = (stage.random_member(), stage.between(400, 1200));
    stage.note(quota::fill(&stage.cluster, member_index, kib));
    stage.sleep_between(1000, 2000);
}

fn near(stage: &mut Stage) {
    let (member_index, kib) = (stage.random_member(), stage.between(200, 600));
    stage.note(quota::fill_up_to(&stage.cluster, member_index, kib, 32 << 20));
    stage.sleep_between(1000, 2000);
}

fn fragmented(stage: &mut Stage) {
    let (member_index, kib) = (stage.random_member(), stage.between(400, 700));
    stage.note(quota::fill_up_to(&stage.cluster, member_index, kib, 110 << 20));
    stage.note(member::compact(&stage.cluster, member_index).0);
    // bbolt counts pages as free once later transactions have ended.
    stage.sleep_between(4000, 5000);
    stage.write_values(member_index, 1, 20, "");
    stage.sleep_between(4000, 6000);
}
