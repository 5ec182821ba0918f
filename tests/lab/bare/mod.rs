//! Clusters of bare etcd processes, in nodes that are made of namespaces and look like separate
//! hosts. The lab itself stands in for systemd.

pub(crate) mod cluster;
pub(crate) mod faults;
mod image;
pub(crate) mod journal;
pub(crate) mod load;
pub(crate) mod network;
pub(crate) mod node;
pub(crate) mod plan;
pub(crate) mod sshd;
pub(crate) mod task;
pub(crate) mod tls;
mod unit;

use std::fs;

use cluster::Cluster;
use node::Node;
use plan::Plan;

use crate::base::{dice::Dice, program};

/// The path of the program under trial in a node.
pub(crate) const PROGRAM: &str = "/tmp/etcd-triage";

/// A cluster of one member.
pub(crate) const ONE: Plan = Plan { members: 1, ..Plan::of("3.5.1") };

/// Starts a cluster, and waits until it is healthy.
pub(crate) fn healthy(plan: Plan, seed: u64) -> Cluster {
    let cluster = Cluster::start(plan, &mut Dice::new(seed));
    cluster.await_all();
    cluster
}

/// Puts the program into the node.
pub(crate) fn bring_program(node: &Node) {
    let program = program::under_trial();
    let binary = fs::read(&program).unwrap_or_else(|error| {
        panic!("{}: {error}; `cargo static` builds it, or set ETCD_TRIAGE_BIN", program.display())
    });
    node.write(PROGRAM, &binary);
    node.shell(&format!("chmod 0755 {PROGRAM}"));
}
