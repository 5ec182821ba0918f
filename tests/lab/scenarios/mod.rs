//! The recorded scenarios: a cluster, a sequence of events, and the etcd versions to run them on.

mod clients;
mod data;
mod disk;
mod healthy;
mod machine;
mod members;
mod network;
mod quota;
mod start;
mod tls;
mod wal;

pub(crate) use disk::under_load_of_others;

use crate::{plan::Plan, stage::Stage};

/// A scenario with one fault, or with none.
pub(crate) struct Scenario {
    pub(crate) fault: &'static str,
    /// A one-sentence description.
    pub(crate) about: &'static str,
    /// The clusters to run on: one version that logs text, one that logs JSON, and old versions if
    /// they log less.
    pub(crate) plans: &'static [Plan],
    /// The steps to run once all members are healthy. The evidence is collected afterwards.
    pub(crate) steps: fn(&mut Stage),
}

/// A scenario on one of its clusters.
#[derive(Clone, Copy)]
pub(crate) struct Recording {
    pub(crate) scenario: &'static Scenario,
    pub(crate) plan: Plan,
}

impl Recording {
    /// The name of its fixture.
    pub(crate) fn name(&self) -> String {
        format!("lab-{}-{}", self.scenario.fault, self.plan.version)
    }
}

/// Text logs, the v2 API, and a peer health prober that does not log why a probe failed.
const TEXT_2_3: Plan = Plan::of("2.3.8");
/// Text logs, and a peer health prober that does not log why a probe failed.
const TEXT_3_0: Plan = Plan::of("3.0.17");
/// Text logs, configured by flags.
const TEXT_3_3: Plan = Plan::of("3.3.25");
/// Text logs from 3.4's default logger, configured by environment variables.
const TEXT_3_4: Plan = Plan::of("3.4.23").by_environment();
/// JSON logs, from the earliest available 3.5.
const JSON_3_5_1: Plan = Plan::of("3.5.1");
const JSON_3_5_16: Plan = Plan::of("3.5.16");
/// JSON logs, configured by environment variables.
const JSON_3_5_30: Plan = Plan::of("3.5.30").by_environment();

const FAMILIES: &[&[Scenario]] = &[
    healthy::SCENARIOS,
    wal::SCENARIOS,
    data::SCENARIOS,
    disk::SCENARIOS,
    quota::SCENARIOS,
    members::SCENARIOS,
    network::SCENARIOS,
    start::SCENARIOS,
    tls::SCENARIOS,
    machine::SCENARIOS,
    clients::SCENARIOS,
];

/// Returns every scenario on each of its clusters.
pub(crate) fn all() -> Vec<Recording> {
    let scenarios = FAMILIES.iter().flat_map(|family| family.iter());
    scenarios
        .flat_map(|scenario| {
            scenario.plans.iter().map(move |plan| Recording { scenario, plan: *plan })
        })
        .collect()
}
