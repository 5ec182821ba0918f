//! Backs off when etcd becomes slower than it was at first: delays the next request and skips the
//! most expensive ones.

use std::time::Duration;

/// The minimum duration of a slow response.
pub(super) const SLOW_MS: u64 = 1_000;

/// A slow response also takes at least this many times as long as the fastest response of its kind.
pub(super) const SLOWDOWN_FACTOR: u64 = 5;

const MAX_WAIT: Duration = Duration::from_secs(5);

/// The response times observed so far.
#[derive(Debug, Default)]
pub(super) struct Pace {
    /// The fastest response so far, in milliseconds, for each kind of step that queries etcd.
    quickest: std::collections::BTreeMap<String, u64>,
    /// If the last response was slow: its duration and the fastest earlier one, in milliseconds.
    slow: Option<(u64, u64)>,
    /// Whether the last request got a response. Waiting does not help a member that does not
    /// respond at all.
    responded: bool,
    /// The total time spent waiting.
    pub(super) waited: Duration,
}

impl Pace {
    /// Records the outcome of a request. A step that was not run has no duration and is ignored.
    pub(super) fn record(&mut self, kind: &str, ms: Option<u64>, responded: bool) {
        let Some(ms) = ms.filter(|_| asks_etcd(kind)) else { return };
        let quickest = self.quickest.entry(kind.to_owned()).or_insert(ms);
        let is_slow = ms >= SLOW_MS && ms / SLOWDOWN_FACTOR >= *quickest;
        self.slow = is_slow.then_some((ms, *quickest));
        self.responded = responded;
        *quickest = (*quickest).min(ms);
    }

    /// Returns how long to wait before a collection step of this kind.
    pub(super) fn wait(&mut self, kind: &str) -> Duration {
        let (ms, _) = self.slow.filter(|_| self.responded && asks_etcd(kind)).unwrap_or_default();
        Duration::from_millis(ms).min(MAX_WAIT)
    }

    /// Returns the reason, if any, to skip requests that make a member read its whole database.
    pub(super) fn reason_to_skip_full_read(&self) -> Option<String> {
        self.slow
            .map(|(ms, quickest)| format!("etcd answers slowly: {ms} ms, and {quickest} ms before"))
    }
}

/// Whether rows of this kind send a request to etcd.
pub(super) fn asks_etcd(kind: &str) -> bool {
    matches!(kind, "etcdctl" | "metrics" | "http")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slow_response_delays_the_next_request_by_its_duration() {
        let mut pace = Pace::default();
        pace.record("http", Some(20), true);
        pace.record("http", Some(900), true);
        assert_eq!(pace.wait("http"), Duration::ZERO);
        pace.record("http", Some(3_000), true);
        assert_eq!(pace.wait("etcdctl"), Duration::from_secs(3));
        assert_eq!(pace.wait("host"), Duration::ZERO, "the host itself is no member");
        assert!(pace.reason_to_skip_full_read().unwrap().contains("3000 ms, and 20 ms before"));
        pace.record("http", Some(30), true);
        assert_eq!((pace.wait("http"), pace.reason_to_skip_full_read()), (Duration::ZERO, None));
    }

    #[test]
    fn a_timeout_causes_no_delay_but_skips_full_reads() {
        let mut pace = Pace::default();
        pace.record("etcdctl", Some(20), true);
        pace.record("etcdctl", Some(5_000), false);
        assert_eq!(pace.wait("etcdctl"), Duration::ZERO);
        assert!(pace.reason_to_skip_full_read().is_some());
    }

    #[test]
    fn a_member_that_was_always_slow_causes_no_delay() {
        let mut pace = Pace::default();
        pace.record("etcdctl", None, true);
        pace.record("etcdctl", Some(5_000), true);
        pace.record("etcdctl", Some(5_100), true);
        assert_eq!(pace.wait("etcdctl"), Duration::ZERO);
    }
}
