//! One of several unrelated clusters that the same input describes.

use super::Member;
use crate::{bundle::Quote, parse::etcdctl::AlarmKind, text::Untrusted};

/// A cluster that shares no ID and no address with another one in the evidence.
#[derive(Clone, Debug)]
pub struct SeparateCluster {
    /// Its ID, unless only the settings of a member show the cluster.
    pub id: Option<u64>,
    /// Its members, with their names and IDs.
    pub members: Vec<Member>,
    /// A host on which one of its members was collected.
    pub host: Option<Untrusted>,
    /// The pods that were asked by kubectl.
    pub pods: Vec<AskedPod>,
    /// The alarms that it lists, each with the ID of its member.
    pub alarms: Vec<(AlarmKind, Option<u64>, Quote)>,
    /// A line that shows the cluster.
    pub quote: Quote,
}

/// A pod that a collection has asked by kubectl.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AskedPod {
    /// Its namespace.
    pub namespace: Untrusted,
    /// Its name.
    pub name: Untrusted,
    /// Its node.
    pub node: Option<Untrusted>,
}
