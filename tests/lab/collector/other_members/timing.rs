//! Measures how long a collection with default options takes, with and without a quorum.

#![expect(clippy::disallowed_macros, reason = "the trial prints its figures")]

use std::time::{Duration, Instant};

use crate::{
    bare::{
        cluster::Cluster,
        faults::process::{halt, kill},
        healthy,
        plan::Plan,
    },
    collector::{run_collect, script::run_script},
};

const HEALTHY_LIMIT: Duration = Duration::from_secs(20);
const NO_QUORUM_LIMIT: Duration = Duration::from_secs(25);

/// Prints the times of the program and of the script. Returns those above the limit.
fn measure(cluster: &Cluster, state: &str, limit: Duration) -> Vec<String> {
    let node = &cluster.members[0].node;
    node.store_journal();
    let ways: [(&str, &dyn Fn() -> Vec<u8>); 2] =
        [("program", &|| run_collect(node, &[]).1), ("script", &|| run_script(node, "sh", &[]))];
    let mut late = Vec::new();
    for (way, collect) in ways {
        let begun = Instant::now();
        collect();
        let took = begun.elapsed();
        let line = format!("{} members, {state}, {way}: {took:.1?}", cluster.members.len());
        println!("{line}");
        late.extend((took > limit).then_some(line));
    }
    late
}

#[test]
#[ignore = "needs ETCD_TRIAGE_TIMING; this takes five minutes"]
fn collections_are_timed() {
    crate::base::request::requested("ETCD_TRIAGE_TIMING");
    let mut late = Vec::new();
    for members in [3, 5] {
        let mut cluster = healthy(Plan { members, ..Plan::of("3.5.30").tls() }, 54);
        late.extend(measure(&cluster, "healthy", HEALTHY_LIMIT));
        // A frozen member lets requests time out, a dead one refuses them at once.
        let majority = members / 2..members;
        for member_index in majority.clone() {
            halt(&cluster, member_index);
        }
        cluster.await_that("a member without quorum", || !cluster.healthy(0));
        late.extend(measure(&cluster, "majority frozen", NO_QUORUM_LIMIT));
        for member_index in majority {
            cluster.members[member_index].unit.task().wake();
            kill(&mut cluster, member_index);
        }
        late.extend(measure(&cluster, "majority dead", NO_QUORUM_LIMIT));
    }
    assert!(late.is_empty(), "{late:#?}");
}
