//! The past of a cluster before its trial. Each past leaves it sound, with old log lines.

use super::{Scenario, named, stage::Stage};
use crate::bare::{
    faults::{
        damage::wipe,
        member,
        network::{Traffic, Way, cut, heal},
        process::rolling_restart,
        quota,
        start::{taken_port, wrong_flag},
    },
    plan::Plan,
};

/// The faults that the lab can cure, by the names of their scenarios.
pub(in crate::trials) const CURABLE: &str =
    "member-killed partition port-taken quorum-lost quota wrong-flag";

/// The version before an upgrade, and after it. The gateway of 3.3 has another path, so the probe
/// could not follow an upgrade to 3.4.
pub(in crate::trials) const UPGRADES: [(&str, &str); 4] =
    [("3.4.23", "3.5.16"), ("3.5.16", "3.5.30"), ("3.5.30", "3.6.17"), ("3.6.17", "3.7.5")];

const SMALL_QUOTA: &[(&str, &str)] = &[("quota-backend-bytes", "8388608")];
const DEFAULT_QUOTA_BYTES: &str = "2147483648";

/// An event that is over when the trial's fault begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::trials) enum Past {
    /// One of `CURABLE`, and its cure.
    Cured(&'static str),
    RollingRestart,
    Reboot,
    Replacement,
    Upgrade,
}

fn version_before(version: &str) -> Option<&'static str> {
    UPGRADES.iter().find(|(_, new)| *new == version).map(|(old, _)| *old)
}

impl Past {
    pub(in crate::trials) fn name(self) -> &'static str {
        match self {
            Self::Cured(fault) => fault,
            Self::RollingRestart => "rolling-restart",
            Self::Reboot => "reboot",
            Self::Replacement => "replacement",
            Self::Upgrade => "upgrade",
        }
    }

    /// Returns the codes of the fault that was cured, if there was one.
    pub(super) fn cured_codes(self) -> &'static str {
        let Self::Cured(fault) = self else { return "" };
        named(fault).codes()
    }

    /// Whether a scenario can follow this past on such a cluster, and keeps its right answer.
    pub(in crate::trials) fn can_precede(self, scenario: &Scenario, plan: Plan) -> bool {
        match self {
            // Large values are written without TLS, and the small quota replaces other settings.
            Self::Cured("quota") => !plan.tls && plan.more.is_empty(),
            Self::Cured(_) => plan.members > 1 && self.cured_codes() != scenario.codes(),
            // A replaced member that bootstraps again takes the ID that was removed.
            Self::Replacement => plan.members > 1 && scenario.name != "bootstrapped",
            Self::Upgrade => version_before(plan.version).is_some(),
            Self::RollingRestart | Self::Reboot => true,
        }
    }

    /// Returns the cluster that this past turns into the one of `plan`.
    pub(super) fn plan_before(self, plan: Plan) -> Plan {
        match self {
            Self::Cured("quota") => plan.with(SMALL_QUOTA),
            Self::Upgrade => {
                Plan { version: version_before(plan.version).expect("an older version"), ..plan }
            }
            _ => plan,
        }
    }

    /// Plays the past, and waits until the cluster of `plan` is healthy.
    pub(super) fn play(self, stage: &mut Stage, plan: Plan) {
        let victim = stage.random_member();
        match self {
            Self::Cured("member-killed") => kill_and_start(stage, &[victim]),
            Self::Cured("quorum-lost") => {
                let majority = stage.others(victim);
                kill_and_start(stage, &majority);
            }
            Self::Cured("partition") => cut_and_heal(stage, victim),
            Self::Cured("port-taken") => take_and_free_port(stage, victim),
            Self::Cured("wrong-flag") => mistype_and_correct(stage, victim),
            Self::Cured("quota") => reach_and_raise_quota(stage, victim),
            Self::Cured(fault) => panic!("the lab has no cure for {fault}"),
            Self::RollingRestart => stage.story.note(rolling_restart(&mut stage.cluster)),
            Self::Reboot => reboot(stage, victim),
            Self::Replacement => replace(stage, victim),
            Self::Upgrade => upgrade(stage, plan.version),
        }
        stage.cluster.follow_plan(plan);
        stage.all_healthy();
    }
}

/// Lets a fault last until peers have logged it: they give up a silent connection after 5 s.
fn let_it_last(stage: &mut Stage) {
    stage.sleep_between(7000, 10_000);
}

fn kill_and_start(stage: &mut Stage, victims: &[usize]) {
    victims.iter().for_each(|victim| stage.kill(*victim));
    let_it_last(stage);
    victims.iter().for_each(|victim| stage.start(*victim));
}

fn cut_and_heal(stage: &mut Stage, victim: usize) {
    stage.note(cut(&stage.cluster, victim, Traffic::Peers, Way::Both));
    let_it_last(stage);
    stage.note(heal(&stage.cluster, victim));
}

fn take_and_free_port(stage: &mut Stage, victim: usize) {
    let (description, server) = taken_port(&mut stage.cluster, victim);
    stage.note(description);
    let_it_last(stage);
    drop(server);
    stage.note("the other server was ended");
    stage.start(victim);
}

fn mistype_and_correct(stage: &mut Stage, victim: usize) {
    stage.story.note(wrong_flag(&mut stage.cluster, victim, "--max-walls=5"));
    let_it_last(stage);
    stage.cluster.members[victim].unit.argv.pop();
    stage.note("the flag was taken out");
    stage.start(victim);
}

fn reach_and_raise_quota(stage: &mut Stage, through: usize) {
    stage.note(quota::fill(&stage.cluster, through, 800));
    stage.sleep_between(2000, 4000);
    for at in 0..stage.cluster.members.len() {
        stage.stop(at);
        stage.cluster.members[at].unit.set("quota-backend-bytes", DEFAULT_QUOTA_BYTES);
        stage.start(at);
        // A health check fails for as long as the alarm stands.
        let reads = || stage.cluster.etcdctl(at, &["get", "key"]).status.success();
        stage.cluster.await_that("a member that serves reads", reads);
    }
    member::etcdctl(&stage.cluster, through, &["alarm", "disarm"]);
    stage.note("the quota was 2 GiB on all members, and the alarm was disarmed");
}

fn reboot(stage: &mut Stage, victim: usize) {
    let (node, gateway) =
        (stage.cluster.members[victim].node.clone(), stage.cluster.client().address());
    stage.stop(victim);
    node.shell("ip link set eth0 down");
    let_it_last(stage);
    node.begin_boot(&mut stage.dice);
    node.shell(&format!("ip link set eth0 up; ip route replace default via {gateway}"));
    node.journal().kernel(6, "IPv6: ADDRCONF(NETDEV_CHANGE): eth0: link becomes ready");
    stage.note(format!("{} was off the network, and came back with a new boot ID", node.name()));
    stage.start(victim);
}

fn replace(stage: &mut Stage, victim: usize) {
    let others = stage.others(victim);
    stage.note(member::remove(&stage.cluster, victim, others[0]));
    stage.await_end(victim);
    stage.note(wipe(&stage.cluster, victim));
    stage.cluster.await_health(&others);
    stage.note(member::announce(&stage.cluster, victim, others[0]));
    // The new member asks any peer for the member list, so all must have applied the change.
    stage.cluster.await_health(&others);
    stage.cluster.members[victim].unit.set("initial-cluster-state", "existing");
    stage.start(victim);
    // Scenarios that wipe a member count on the first setting.
    stage.cluster.members[victim].unit.set("initial-cluster-state", "new");
}

fn upgrade(stage: &mut Stage, version: &str) {
    for at in 0..stage.cluster.members.len() {
        stage.stop(at);
        stage.cluster.replace_binaries(at, version);
        stage.start(at);
        stage.cluster.await_all();
    }
    stage.note(format!("all members had been upgraded to {version}"));
}
