//! `client.proxy`: an HTTP proxy set in the environment intercepts requests to etcd.

use std::collections::BTreeSet;

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    // Peer traffic also uses a proxy set in the member's environment (`http.ProxyFromEnvironment`, `pkg/transport/transport.go`, 3.1 to 3.7).
    let complaints = peer_complaints::with_reason(facts, &[Reason::Proxied]);
    let Some(first) = complaints.first() else {
        return Ruling::of_logs(facts, by_clients(facts));
    };
    // The fix belongs in the environment of the connecting member.
    let named: BTreeSet<Party> = complaints.iter().filter_map(|a| a.by.clone()).collect();
    let cures = peer_complaints::cures(facts, &complaints, &named);
    Ruling::Fail(vec![peer_complaints::draft(facts, first, &complaints, &named, cures)])
}

fn by_clients(facts: &Facts) -> Option<Draft> {
    let mut draft = client_failures::draft(facts, &[Reason::Proxied])?;
    let failures = facts.failures();
    let mut told = failures.iter().filter(|failure| failure.reason == Some(Reason::Proxied));
    if let Some(answer) = told.find_map(|failure| answer(failure.words.raw())) {
        draft.value("error", Untrusted::from(answer).escaped());
    }
    Some(draft)
}

/// Returns the status line of the proxy's response, which a whole page may follow.
fn answer(words: &str) -> Option<&str> {
    words.get(words.find("HTTP/1.")?..)?.split(['\\', '\r', '\n', '"']).next()
}
