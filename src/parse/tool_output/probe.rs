//! Tells whether a readiness probe of etcd's container can only pass if the member has a leader.

/// Whether a probe needs a leader, given its HTTP path, URL or command.
///
/// `/readyz` (kubeadm from 1.31, OpenShift), `/health` and `etcdctl endpoint health` make a
/// linearizable read unless the query turns it off. `/livez`, `/healthz` and TCP probes do not.
pub(super) fn needs_leader(probe: &str) -> bool {
    // `kubectl describe` escapes the question mark.
    let path = probe.split(['?', '%']).next().unwrap_or_default();
    let is_linearizable = matches!(path.rsplit('/').next(), Some("readyz" | "health"))
        && !probe.contains("serializable=true")
        && !probe.contains("exclude=linearizable_read");
    is_linearizable || probe.contains("endpoint health")
}
