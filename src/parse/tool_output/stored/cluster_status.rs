//! Collects Kubernetes's word on the etcd cluster as a whole: answers of the API server, which need
//! a quorum, and the judgement of OpenShift's operator.

use super::conditions::{counts_missing_members, truth};
use crate::{
    bundle::{Line, Quote},
    parse::{
        etcdctl::Quoted,
        log::{When, parse_printed_date},
        tool_output::ToolOutput,
    },
};

/// A statement of Kubernetes about the cluster that holds its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterStatus {
    /// The API server stored a node's heartbeat at this time, and returned it later.
    Heartbeat(When),
    /// The API server returned etcd's log to `kubectl cluster-info dump`, for which it first read
    /// the pod from etcd. The quote spans the log.
    LogFetched,
    /// The operator finds all members available.
    Healthy,
    /// The operator reports the cluster as degraded or unavailable.
    Degraded,
}

/// The maximum number of logs kept from one dump. A cluster has at most seven members.
const MAX_LOGS: usize = 16;

/// The statements in one text.
#[derive(Debug, Default)]
pub(super) struct Statuses {
    /// The newest heartbeat of any node.
    heartbeat: Option<(When, Quote)>,
    /// The last judgement of the operator's own resource, and that of the ClusterOperator.
    of_resource: Option<Quoted<ClusterStatus>>,
    of_operator: Option<Quoted<ClusterStatus>>,
    log_start: Option<Quote>,
    logs: Vec<Quote>,
}

impl Statuses {
    /// Records the time at which a node last reported.
    pub(super) fn heartbeat(&mut self, date: &str, line: Line<'_>) {
        let Some(when) = parse_printed_date(date.trim()) else { return };
        if self.heartbeat.as_ref().is_none_or(|(newest, _)| when.instant() > newest.instant()) {
            self.heartbeat = Some((when, line.quote()));
        }
    }

    /// Records a judgement of the operator. It replaces an earlier one of the same object.
    pub(super) fn operator(&mut self, status: Quoted<ClusterStatus>, is_cluster_operator: bool) {
        *(if is_cluster_operator { &mut self.of_operator } else { &mut self.of_resource }) =
            Some(status);
    }

    /// Parses a line outside of YAML and JSON objects.
    pub(super) fn line(&mut self, line: Line<'_>) {
        // Older releases of minikube put a star before each line.
        let text = line.text().trim_start_matches([' ', '*']);
        if let Some(date) = text.strip_prefix("RenewTime:") {
            self.heartbeat(date, line);
        } else if let Some(cells) = text.strip_prefix("Ready  ") {
            // A row of `kubectl describe nodes`: the status, then `LastHeartbeatTime`.
            let date = cells.split("  ").filter(|cell| !cell.trim().is_empty()).nth(1);
            self.heartbeat(date.unwrap_or_default(), line);
        } else if let Some(value) = operator_row(text) {
            self.operator(Quoted { value, quote: line.quote() }, true);
        } else if let Some(boundary) = text.strip_prefix("==== ") {
            self.log_boundary(boundary, line);
        }
    }

    fn log_boundary(&mut self, boundary: &str, line: Line<'_>) {
        let start = self.log_start.take();
        match boundary.split_once(" logs for container etcd of pod kube-system/etcd-") {
            Some(("START", _)) => self.log_start = Some(line.quote()),
            Some(("END", _)) if self.logs.len() < MAX_LOGS => {
                self.logs.extend(start.map(|start| start.through(&line.cite())));
            }
            _ => {}
        }
    }

    /// Returns all statements as records.
    pub(super) fn into_records(self) -> Vec<Quoted<ToolOutput>> {
        let heartbeat = self
            .heartbeat
            .map(|(when, quote)| Quoted { value: ClusterStatus::Heartbeat(when), quote });
        let logs =
            self.logs.into_iter().map(|quote| Quoted { value: ClusterStatus::LogFetched, quote });
        let all = heartbeat.into_iter().chain(logs).chain(self.of_resource).chain(self.of_operator);
        all.map(|Quoted { value, quote }| Quoted { value: ToolOutput::Cluster(value), quote })
            .collect()
    }
}

/// Parses etcd's row of `oc get clusteroperators`: the version, which is empty during the
/// installation, then `AVAILABLE`, `PROGRESSING` and `DEGRADED`.
fn operator_row(text: &str) -> Option<ClusterStatus> {
    let text = text.strip_prefix("clusteroperator.config.openshift.io/").unwrap_or(text);
    let cells = text.strip_prefix("etcd ")?.split_whitespace();
    let mut cells = cells.skip_while(|cell| cell.starts_with(|c: char| c.is_ascii_digit()));
    let mut next = || cells.next().and_then(truth);
    let (is_available, _, is_degraded) = (next()?, next()?, next()?);
    let is_healthy = is_available && !is_degraded && !counts_missing_members(text);
    Some(if is_healthy { ClusterStatus::Healthy } else { ClusterStatus::Degraded })
}
