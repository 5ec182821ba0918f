//! Counts the Kubernetes API servers in a list of pods. Their state shows how much a failed etcd
//! member matters, where the list has no pod of etcd itself.

/// The static pods of the API server in `kubectl get pods`.
#[derive(Clone, Copy, Debug, Default)]
pub struct ApiServers {
    listed: u64,
    crashing: u64,
}

impl ApiServers {
    /// Reads a row of the list.
    pub(super) fn row(&mut self, text: &str) {
        // OpenShift names two more kinds of pods after the API server.
        const OTHERS: [&str; 2] = ["operator-", "guard-"];
        let mut names = text.split_whitespace().take(2);
        let node = names.find_map(|name| name.strip_prefix("kube-apiserver-"));
        if node.is_some_and(|node| !OTHERS.iter().any(|other| node.starts_with(other))) {
            self.listed += 1;
            self.crashing += u64::from(text.contains(" CrashLoopBackOff "));
        }
    }

    /// Whether all are in a crash loop, or `None` if the list has none.
    pub fn are_all_crashing(self) -> Option<bool> {
        (self.listed > 0).then_some(self.crashing == self.listed)
    }
}
