//! Scenarios on bare processes. Each has its steps, its truth, and the clusters that it is played
//! on. A lot can also give one another cluster, a past, or a second fault.

mod clients;
mod data;
mod disk;
mod healthy;
mod machine;
mod members;
mod network;
pub(in crate::trials) mod past;
mod play;
mod quota;
mod stage;
mod start;
mod story;
mod tests;
mod tls;
mod wal;

pub(super) use play::SETUP;
pub(in crate::trials) use play::{Case, Collecting, play};
use stage::Stage;

use crate::bare::plan::Plan;

/// A scenario with one fault, or with none.
pub(in crate::trials) struct Scenario {
    pub(in crate::trials) name: &'static str,
    /// A one-sentence description.
    about: &'static str,
    /// `None` if the cluster is sound at the end.
    fault: Option<Fault>,
    /// The clusters to run on: one version that logs text, one that logs JSON, and old versions if
    /// they log less.
    pub(in crate::trials) plans: &'static [Plan],
    /// The steps to run once all members are healthy. They name the victims to the stage.
    steps: fn(&mut Stage),
}

impl Scenario {
    /// Returns the codes of the fault, or an empty text.
    fn codes(&self) -> &'static str {
        self.fault.map_or("", |fault| fault.codes)
    }

    /// Returns the cluster for a version. One that is not listed gets the settings of the newest.
    pub(in crate::trials) fn plan_for(&self, version: &'static str) -> Plan {
        let listed = self.plans.iter().find(|plan| plan.version == version);
        Plan { version, ..*listed.or(self.plans.last()).expect("a scenario has a plan") }
    }
}

/// The truth of a scenario's fault, apart from its victims. `Cause` and `Draw` explain the flags.
#[derive(Clone, Copy)]
struct Fault {
    /// The codes that name it, separated by spaces.
    codes: &'static str,
    hurts_clients: bool,
    slows: bool,
    is_over: bool,
}

impl Fault {
    /// Describes a fault that lasts until the collection.
    const fn of(codes: &'static str) -> Self {
        Self { codes, hurts_clients: false, slows: false, is_over: false }
    }

    const fn hurting_clients(self) -> Self {
        Self { hurts_clients: true, ..self }
    }

    const fn slowing(self) -> Self {
        Self { slows: true, ..self }
    }

    const fn over(self) -> Self {
        Self { is_over: true, ..self }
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

/// Yields all scenarios on bare processes.
pub(in crate::trials) fn all() -> impl Iterator<Item = &'static Scenario> {
    FAMILIES.iter().copied().flatten()
}

/// Returns the scenario with this name.
pub(in crate::trials) fn named(name: &str) -> &'static Scenario {
    all().find(|scenario| scenario.name == name).unwrap_or_else(|| panic!("no scenario {name}"))
}
