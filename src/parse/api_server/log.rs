//! Summarizes an API server's log: its starts, its exits because of etcd, and its failures at etcd.

use std::collections::BTreeSet;

use jiff::SignedDuration;

use crate::{
    bundle::Line,
    parse::{
        log::{
            LogLine,
            container_runtime::{Unwrapped, Unwrapper},
        },
        logbook::Mark,
    },
    text::Untrusted,
};

/// Failures further apart than this belong to different faults: an API server renews its leases
/// every 10 s, and waits up to 10 s for the answer.
const MAX_GAP: SignedDuration = SignedDuration::from_secs(30);

/// Like [`MAX_GAP`], for a refused certificate, which lasts until someone replaces it. It is gRPC's
/// longest wait between two attempts to connect (`backoff.DefaultConfig`).
const MAX_GAP_OF_REFUSALS: SignedDuration = SignedDuration::from_secs(120);

/// Maximum number of kept runs of failures, and of addresses in each.
const MAX_KEPT: usize = 16;

/// Fatal errors of a start without etcd: up to Kubernetes 1.18, and from 1.27 on.
const STORAGE_ERRORS: &[&str] =
    &["Unable to create storage backend", "error creating storage factory"];

/// Errors of requests that mean that etcd does not serve. Others, such as a compacted revision or
/// a request that its caller has canceled, are routine.
pub(in crate::parse) const OUTAGE_ERRORS: &[&str] =
    &["code = Unavailable", "code = DeadlineExceeded", QUOTA_ERROR];
const QUOTA_ERROR: &str = "database space exceeded";

/// The summary of an API server's log.
#[derive(Clone, Debug, Default)]
pub struct ApiServerLog {
    /// The last start.
    pub started: Option<Mark>,
    /// The first line with which it began to serve.
    pub first_served: Option<Box<Mark>>,
    /// The last line with which it began to serve.
    pub served: Option<Mark>,
    /// The last exit because of etcd.
    pub exited: Option<Mark>,
    /// The number of exits because of etcd.
    pub exits: u64,
    /// The last runs of failures, oldest first.
    pub failures: Vec<Failures>,
}

/// Failed connections and requests to etcd that follow each other closely.
#[derive(Clone, Debug)]
pub struct Failures {
    /// The first line.
    pub first: Mark,
    /// The last line.
    pub last: Mark,
    /// The number of failed requests.
    pub requests: u64,
    /// The last failed request.
    pub last_request: Option<Mark>,
    /// The addresses to which it could not connect.
    pub addresses: BTreeSet<Untrusted>,
    /// The last line in which etcd refuses its certificate.
    pub refusal: Option<Mark>,
    /// Whether etcd refused a request because of its quota.
    is_of_quota: bool,
}

impl ApiServerLog {
    pub(super) fn line(&mut self, line: Line<'_>) {
        let text = line.text();
        let has = |words: &str| text.contains(words);
        if has("] Version: v") {
            self.started = Some(mark(line));
        } else if has("Serving securely") {
            self.first_served.get_or_insert_with(|| Box::new(mark(line)));
            self.served = Some(mark(line));
        } else if has("createTransport failed to connect") {
            // Every start cancels some attempts.
            if !has("canceled") {
                self.add_failure(line, false);
            }
        } else if has("retrying of unary invoker failed") {
            if OUTAGE_ERRORS.iter().any(|error| has(error)) {
                self.add_failure(line, true);
            }
        } else if self.is_exit(text) {
            self.exited = Some(mark(line));
            self.exits += 1;
        }
    }

    /// Whether the process ends with this line, because of etcd.
    fn is_exit(&self, text: &str) -> bool {
        let is_klog_fatal = |word: &str| {
            let month_and_day = word.strip_prefix('F').filter(|digits| digits.len() == 4);
            month_and_day.is_some_and(|digits| digits.bytes().all(|byte| byte.is_ascii_digit()))
        };
        let is_fatal = text.split([' ', '"']).take(8).any(is_klog_fatal)
            || ["command failed", " F Error: ", "]: Error: ", "\"log\":\"Error: "]
                .iter()
                .any(|words| text.contains(words));
        // From 1.19 to 1.26 the error does not say what the API server waited for.
        let is_timeout = || {
            let last = self.failures.last().zip(self.started.as_ref());
            text.contains("context deadline exceeded")
                && last.is_some_and(|(failures, start)| start.is_before(&failures.last))
        };
        // The line's prefix may have a host that is named after etcd.
        let names_etcd = ["etcdserver: ", "etcd-client.", "/etcd/", "--etcd-"];
        is_fatal
            && (STORAGE_ERRORS.iter().chain(&names_etcd).any(|words| text.contains(words))
                || is_timeout())
    }

    fn add_failure(&mut self, line: Line<'_>, is_request: bool) {
        let (text, mark) = (line.text(), mark(line));
        let goes_on = self.failures.last().is_some_and(|run| {
            let max_gap = if run.refusal.is_some() { MAX_GAP_OF_REFUSALS } else { MAX_GAP };
            // An etcd that can no longer be reached has another fault than a full one.
            let is_same_fault = is_request || !run.is_of_quota;
            is_same_fault
                && mark.since(&run.last).is_none_or(|gap| gap <= max_gap)
                && self.served.as_ref().is_none_or(|served| served.is_before(&run.last))
        });
        if !goes_on {
            if self.failures.len() == MAX_KEPT {
                self.failures.remove(0);
            }
            self.failures.push(Failures {
                first: mark.clone(),
                last: mark.clone(),
                requests: 0,
                last_request: None,
                addresses: BTreeSet::new(),
                refusal: None,
                is_of_quota: false,
            });
        }
        let Some(run) = self.failures.last_mut() else { return };
        if is_request {
            run.requests += 1;
            run.is_of_quota |= text.contains(QUOTA_ERROR);
            run.last_request = Some(mark.clone());
        } else if run.addresses.len() < MAX_KEPT {
            run.addresses.extend(dialled(text).map(Untrusted::from));
        }
        if text
            .split_once("remote error: tls: ")
            .is_some_and(|(_, why)| why.contains("certificate"))
        {
            run.refusal = Some(mark.clone());
        }
        run.last = mark;
    }

    /// Adds another file of the same API server. The file that ends later describes the present.
    pub fn join(&mut self, other: Self) {
        let is_later = match (self.end(), other.end()) {
            (Some(own), Some(theirs)) => own.is_before(theirs),
            (own, _) => own.is_none(),
        };
        let firsts = [self.first_served.take(), other.first_served.clone()].into_iter().flatten();
        if is_later {
            *self = other;
        }
        self.first_served = firsts.reduce(|a, b| if b.is_before(&a) { b } else { a });
    }

    /// Returns the last line of those that are kept.
    pub fn end(&self) -> Option<&Mark> {
        let failed = self.failures.last().map(|run| &run.last);
        Mark::latest(
            [&self.started, &self.served, &self.exited].into_iter().flatten().chain(failed),
        )
    }
}

/// Dates a line by its container runtime or the journal, because klog writes no year and no zone.
fn mark(line: Line<'_>) -> Mark {
    let mut unwrapper = Unwrapper::default();
    let stamp = match unwrapper.line(line.text()) {
        Unwrapped::Line(_, Some(stamp)) => Some(stamp),
        _ => LogLine::read(line.text()).and_then(|read| read.stamp),
    };
    Mark::new(line, stamp.as_ref())
}

/// Returns the address in `connect to {Addr: "10.0.0.1:2379", …` and `connect to {https://… `.
fn dialled(text: &str) -> Option<&str> {
    let (_, target) = text.split_once("failed to connect to {")?;
    let mut words = target.split([' ', '"', '\\', ',']);
    words.find(|word| word.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok()))
}
