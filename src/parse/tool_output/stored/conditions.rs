//! Reads `status.conditions` of one Kubernetes object: a pod, a node or OpenShift's etcd operator.

use super::cluster_status::ClusterStatus;
use crate::{
    bundle::{Line, Quote},
    parse::etcdctl::Quoted,
};

/// The conditions of one object that concern etcd.
#[derive(Debug, Default)]
pub(super) struct Conditions {
    open: Condition,
    ready: Option<(bool, Quote)>,
    containers_ready: Option<bool>,
    /// `Available` and `Degraded`, which many kinds of objects have.
    general: Availability,
    /// `EtcdMembersAvailable` and `EtcdMembersDegraded` of `etcds.operator.openshift.io`.
    members: Availability,
    /// Whether a message comes from the operator's check of the members.
    mentions_members: bool,
    /// A message that counts unavailable members. It appears minutes before the operator sets
    /// `Degraded`.
    missing_members: Option<Quote>,
    /// A message that counts the available members.
    available_members: Option<Quote>,
}

/// The condition that is being read.
#[derive(Debug, Default)]
struct Condition {
    /// The type, if it is one of [`TYPES`], and its line.
    kind: Option<(&'static str, Quote)>,
    is_true: Option<bool>,
}

/// The values and lines of an operator's two main conditions.
#[derive(Debug, Default)]
struct Availability {
    available: Option<(bool, Quote)>,
    degraded: Option<(bool, Quote)>,
}

const TYPES: &[&str] = &[
    "Ready",
    "ContainersReady",
    "Available",
    "Degraded",
    "EtcdMembersAvailable",
    "EtcdMembersDegraded",
];

impl Conditions {
    /// Records a value of the current condition.
    pub(super) fn value(&mut self, key: &str, word: &str, line: Line<'_>) {
        match key {
            "type" => {
                let kind = TYPES.iter().find(|kind| **kind == word);
                self.open.kind = kind.map(|kind| (*kind, line.quote()));
            }
            "status" => self.open.is_true = truth(word),
            "message" => self.message(word, line),
            _ => {}
        }
    }

    /// Records a line of the current condition's message.
    pub(super) fn message(&mut self, text: &str, line: Line<'_>) {
        self.mentions_members |= text.contains("EtcdMembers");
        if self.missing_members.is_none() && counts_missing_members(text) {
            self.missing_members = Some(line.quote());
        } else if text.contains(" members are available") {
            self.available_members = Some(line.quote());
        }
    }

    /// Ends the current condition.
    pub(super) fn end_condition(&mut self) {
        let Condition { kind, is_true } = std::mem::take(&mut self.open);
        let Some((kind, quote)) = kind else { return };
        let value = is_true.map(|is_true| (is_true, quote));
        match kind {
            "Ready" => self.ready = value,
            "ContainersReady" => self.containers_ready = is_true,
            "Available" => self.general.available = value,
            "Degraded" => self.general.degraded = value,
            "EtcdMembersAvailable" => self.members.available = value,
            _ => self.members.degraded = value,
        }
    }

    /// Returns the condition that shows a pod's container states to be outdated. If a kubelet stops
    /// reporting, the node controller marks its pods as not ready and leaves the rest of their
    /// status as it was.
    pub(super) fn outdated_by(&self) -> Option<Quote> {
        let (is_ready, quote) = self.ready.as_ref()?;
        (!is_ready && self.containers_ready == Some(true)).then(|| quote.clone())
    }

    /// Returns the operator's judgement, if the object is OpenShift's etcd operator. Insights
    /// archives omit the kind, so the messages identify the ClusterOperator too.
    pub(super) fn operator_status(
        &self,
        is_named_etcd: bool,
        is_cluster_operator: bool,
    ) -> Option<Quoted<ClusterStatus>> {
        let is_operator = is_named_etcd && (is_cluster_operator || self.mentions_members);
        let conditions = if is_operator { &self.general } else { &self.members };
        let is_known = is_operator || conditions.available.is_some();
        let with = |condition: &Option<(bool, Quote)>, value: bool| {
            condition.as_ref().filter(|(is, _)| *is == value).map(|(_, quote)| quote.clone())
        };
        let degraded = (self.missing_members.clone().filter(|_| is_known))
            .or_else(|| with(&conditions.available, false))
            .or_else(|| with(&conditions.degraded, true));
        let healthy = || with(&conditions.degraded, false).and(with(&conditions.available, true));
        match degraded {
            Some(quote) => Some(Quoted { value: ClusterStatus::Degraded, quote }),
            None => healthy().map(|quote| Quoted {
                value: ClusterStatus::Healthy,
                quote: self.available_members.clone().unwrap_or(quote),
            }),
        }
    }
}

/// Parses the status of a condition. `Unknown` is neither.
pub(super) fn truth(word: &str) -> Option<bool> {
    match word {
        "True" => Some(true),
        "False" => Some(false),
        _ => None,
    }
}

/// Whether a message has `2 of 3 members are available`. With all members it is `3 members are
/// available`.
pub(super) fn counts_missing_members(message: &str) -> bool {
    message
        .match_indices(" members")
        .any(|(at, _)| message.get(..at).and_then(|text| text.rsplit(' ').nth(1)) == Some("of"))
}
