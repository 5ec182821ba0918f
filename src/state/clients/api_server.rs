//! Finds the times at which a Kubernetes API server could not use etcd, and judges the certificate
//! that it shows to etcd.

use jiff::SignedDuration;

use super::{ClientEvent, ClientState, Effect, moment};
use crate::{
    bundle::Quote,
    catalog::msg,
    diagnosis::Evidence,
    facts::{ApiServer, Facts, address_of, host_of, is_local},
    parse::{
        api_server::{Failures, Verification},
        etcdctl::Quoted,
        log::When,
        logbook::Mark,
    },
    state::limits::{
        API_SERVER_QUIET_TIME, API_SERVER_RESTART_TIME, MIN_API_SERVER_FAILURES,
        MIN_API_SERVER_OUTAGE, RECONNECT_TIME,
    },
};

/// A reason for which etcd refuses a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CertificateFault {
    /// It has expired.
    Expired,
    /// It is not valid yet.
    NotYetValid,
    /// Its CA or its usage does not fit.
    Unfit,
}

/// An API server, with the evidence around it.
#[derive(Clone, Copy, Debug)]
pub struct ApiServerState<'f> {
    facts: &'f Facts,
    /// The API server.
    pub server: &'f ApiServer,
}

/// Yields all API servers.
pub fn api_servers(facts: &Facts) -> impl Iterator<Item = ApiServerState<'_>> {
    facts.api_servers.iter().map(move |server| ApiServerState { facts, server })
}

impl<'f> ApiServerState<'f> {
    /// Returns the line that shows this fault of its certificate.
    pub fn certificate_fault(&self, fault: CertificateFault) -> Option<&'f Quote> {
        let server = self.server;
        // Without TLS the certificate is not used.
        if server.etcd_servers().any(|url| url.starts_with("http://")) {
            return None;
        }
        let date = |date: &'f Option<Quoted<When>>, has_passed| {
            let date = date.as_ref()?;
            (self.has_passed(date)? == has_passed).then_some(&date.quote)
        };
        match fault {
            CertificateFault::Expired => date(&server.certificate.not_after, true),
            CertificateFault::NotYetValid => date(&server.certificate.not_before, false),
            CertificateFault::Unfit => {
                let result = server.verification.as_ref()?;
                (result.value != Verification::Accepted).then_some(&result.quote)
            }
        }
    }

    /// Whether the CA in its `--etcd-cafile` has expired, so that no new certificate helps.
    pub fn has_expired_authority(&self) -> bool {
        self.server.authority.not_after.as_ref().and_then(|end| self.has_passed(end)) == Some(true)
    }

    fn has_passed(&self, date: &Quoted<When>) -> Option<bool> {
        let read_at = self.server.certificate_read_at.and_then(|at| at.instant());
        Some(date.value.instant()? <= read_at.or_else(|| self.facts.latest_instant())?)
    }

    fn any_certificate_fault(&self) -> Option<&'f Quote> {
        [CertificateFault::Expired, CertificateFault::NotYetValid, CertificateFault::Unfit]
            .into_iter()
            .find_map(|fault| self.certificate_fault(fault))
    }

    /// Whether its certificate was collected, and has no fault.
    pub fn has_valid_certificate(&self) -> bool {
        self.server.certificate.not_after.is_some() && self.any_certificate_fault().is_none()
    }

    /// Returns the last failures in which etcd refused its certificate.
    pub fn refusals(&self) -> Option<&'f Failures> {
        self.server.log.failures.iter().rfind(|run| run.refusal.is_some())
    }

    /// Returns a line about this API server as evidence.
    pub fn evidence(&self, quote: &Quote) -> Evidence {
        Evidence::of(quote.clone()).member(self.server.host.clone())
    }

    /// Returns a line of its log as evidence.
    pub fn logged(&self, line: &Mark) -> Evidence {
        Evidence { kind: Some("log"), ..self.evidence(&line.quote).at(moment(line)) }
    }

    fn runs(&self) -> Option<bool> {
        self.server.runs.as_ref().map(|runs| runs.value)
    }

    fn served_after(&self, line: &Mark) -> Option<&'f Mark> {
        self.server.log.served.as_ref().filter(|served| line.is_before(served))
    }

    /// Whether the log was read more than `span` after a line.
    fn is_older(&self, line: &Mark, span: SignedDuration) -> bool {
        let collected = || self.facts.collected.as_ref().map(|(when, _)| *when);
        let age = self
            .server
            .log_read_at
            .or_else(collected)
            .and_then(|end| end.difference(&line.when?.completed_like(&end)?));
        age.is_none_or(|age| age > span)
    }

    /// Returns whether failures go on. A running API server would log the next one soon, but one
    /// that is refused may have exited, or wait for its next attempt.
    pub fn state_of(&self, run: &Failures) -> ClientState {
        let is_refused = run.refusal.is_some();
        let is_mended = self.has_valid_certificate() && self.runs() == Some(true);
        let quiet = if is_refused && !is_mended { RECONNECT_TIME } else { API_SERVER_QUIET_TIME };
        if self.served_after(&run.last).is_some() {
            ClientState::Over
        } else if !self.is_older(&run.last, quiet)
            || is_refused && self.any_certificate_fault().is_some()
        {
            ClientState::Active
        } else if self.runs() == Some(false) || is_refused && !is_mended {
            ClientState::Unknown
        } else {
            ClientState::Over
        }
    }

    /// Whether etcd started during its present failures, and so recently that gRPC may still be
    /// waiting to connect again.
    pub fn may_be_reconnecting(&self) -> bool {
        let Some(run) = self.server.log.failures.last() else { return false };
        let is_recent =
            |ready: &Mark| run.first.is_before(ready) && !self.is_older(ready, RECONNECT_TIME);
        run.refusal.is_none()
            && self.state_of(run) == ClientState::Active
            && self.facts.sightings(msg::SERVING_READY).any(|(_, seen)| is_recent(&seen.last))
    }

    /// Whether failures left it without etcd for a noticeable time. While one of several members
    /// cannot be reached, the others serve it.
    fn is_outage(&self, run: &Failures) -> bool {
        let has_failed = |url: &str| {
            run.addresses.iter().any(|failed| address_of(failed.raw()) == address_of(url))
        };
        let are_all_lost = match self.server.etcd_servers().next() {
            Some(_) => self.server.etcd_servers().all(has_failed),
            None => run.addresses.iter().any(|failed| is_local(host_of(address_of(failed.raw())))),
        };
        let is_long = run.last.since(&run.first).is_some_and(|span| span >= MIN_API_SERVER_OUTAGE);
        are_all_lost && run.refusal.is_some()
            || is_long && (are_all_lost || run.requests >= MIN_API_SERVER_FAILURES)
    }

    /// Returns the effect that a report tells: one that lasts, or else the worst.
    pub fn event(&self) -> Option<ClientEvent> {
        let events = [self.failed_start(), self.stopped_by_certificate(), self.failed_requests()];
        events.into_iter().flatten().min_by_key(|event| event.state != ClientState::Active)
    }

    fn failed_start(&self) -> Option<ClientEvent> {
        let log = &self.server.log;
        let run = log.failures.iter().rfind(|run| self.is_outage(run));
        // The first start has not ended yet, or the log of the previous one is gone.
        let waiting = run.zip(log.started.as_ref()).and_then(|(run, start)| {
            (start.is_before(&run.last) && self.served_after(start).is_none()).then_some(&run.last)
        });
        let last = Mark::latest(log.exited.iter().chain(waiting))?;
        let served = self.served_after(last);
        let run = run.filter(|run| served.is_none_or(|served| run.last.is_before(served)));
        let refusal = run.and_then(|run| run.refusal.as_ref());
        let state = match served {
            // When a host boots, the API server often exits once before etcd is ready.
            Some(_) if log.exits < 2 && refusal.is_none() => return None,
            Some(_) => ClientState::Over,
            None if self.is_older(last, API_SERVER_RESTART_TIME) => ClientState::Unknown,
            None => ClientState::Active,
        };
        let error = refusal.or(run.map(|run| &run.last));
        let lines = [log.exited.as_ref(), error, served].into_iter().flatten();
        Some(ClientEvent {
            when: moment(last),
            until: served.and_then(moment),
            count: log.exits.max(1),
            ..self.new_event(Effect::ApiServerCannotStart, state, lines.map(|it| self.logged(it)))
        })
    }

    /// An API server that does not run cannot start with a certificate that etcd refuses, whatever
    /// is left of its log.
    fn stopped_by_certificate(&self) -> Option<ClientEvent> {
        let stopped = self.server.runs.as_ref().filter(|runs| !runs.value)?;
        let lines = [self.any_certificate_fault()?, &stopped.quote].map(|it| self.evidence(it));
        Some(self.new_event(Effect::ApiServerCannotStart, ClientState::Active, lines))
    }

    fn failed_requests(&self) -> Option<ClientEvent> {
        let outages = self.server.log.failures.iter().filter(|run| self.is_outage(run));
        // Failures that have just ended belong to the present fault, unlike longer ones before it.
        let is_fresh = |run: &Failures| !self.is_older(&run.last, API_SERVER_RESTART_TIME);
        let fresh_end = |run: &Failures| {
            (run.requests > 0 && is_fresh(run)).then(|| run.last.when?.instant()).flatten()
        };
        let run = outages
            .max_by_key(|run| (self.state_of(run), fresh_end(run), run.last.since(&run.first)))?;
        let (state, served) = (self.state_of(run), self.served_after(&run.last));
        // A wait for etcd at a start, or a restart of etcd that no request noticed, is routine.
        if state != ClientState::Active && run.refusal.is_none() && run.requests == 0 {
            return None;
        }
        let error = run.refusal.as_ref().or(run.last_request.as_ref()).unwrap_or(&run.last);
        let lines = [Some(error), served].into_iter().flatten().map(|line| self.logged(line));
        // Only a refused certificate lasts until the API server's next start.
        let end = served.filter(|_| run.refusal.is_some()).unwrap_or(&run.last);
        Some(ClientEvent {
            when: moment(&run.first),
            until: moment(end).filter(|_| state == ClientState::Over),
            ..self.new_event(Effect::ApiServerFails, state, lines)
        })
    }

    fn new_event(
        &self,
        effect: Effect,
        state: ClientState,
        evidence: impl IntoIterator<Item = Evidence>,
    ) -> ClientEvent {
        ClientEvent {
            effect,
            host: self.server.host.clone(),
            state,
            when: None,
            until: None,
            successor: None,
            count: 1,
            evidence: evidence.into_iter().collect(),
        }
    }
}

pub(super) fn events(facts: &Facts) -> Vec<ClientEvent> {
    api_servers(facts).filter_map(|server| server.event()).collect()
}
