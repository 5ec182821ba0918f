//! What the platform that runs etcd reports about it, in the same terms for all platforms.

use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex},
    parse::{log::When, tool_output::RunState},
};

/// The state that a platform reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReportedState {
    /// The member's process runs. This says nothing about a quorum.
    Runs,
    /// The member passes a check that needs a leader.
    Serves,
    /// The member does not run, or fails its check.
    Fails,
    /// A request that needs a quorum was answered, by an unknown member.
    ClusterServes,
    /// The platform checks every member, and finds all of them healthy.
    AllHealthy,
    /// The platform checks every member, and finds the cluster degraded or unavailable.
    ClusterDegraded,
}

/// A platform's report on etcd at the time when the evidence was gathered.
#[derive(Clone, Debug)]
pub struct PlatformReport {
    /// The member, if the report is about one and it is known.
    pub member: Option<MemberIndex>,
    /// The reported state.
    pub state: ReportedState,
    /// A time at which the report still held, if one is known. It may have held later too.
    pub when: Option<When>,
    /// The line.
    pub quote: Quote,
}

impl Facts {
    /// Returns the platform's reports on etcd.
    pub fn platform_reports(&self) -> Vec<PlatformReport> {
        let reports = self.containers().map(|(shown, container)| PlatformReport {
            member: container.node.as_ref().and_then(|node| self.member_on(node)),
            state: match (container.run, container.ready) {
                (RunState::Down, _) | (_, Some(false)) => ReportedState::Fails,
                (RunState::Running, _) => ReportedState::Runs,
            },
            when: shown.asked,
            quote: shown.quote.clone(),
        });
        reports.collect()
    }
}
