//! `client.proxy`: an HTTP proxy set in the environment intercepts requests to etcd.

use std::collections::BTreeSet;

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    // Peer traffic also uses a proxy set in the member's environment (`http.ProxyFromEnvironment`,
    // `pkg/transport/transport.go`, 3.1 to 3.7).
    let complaints = peer_complaints::with_reason(facts, &[Reason::Proxied]);
    let Some(first) = complaints.first() else {
        return RuleResult::from_logs(facts, by_clients(facts));
    };
    // The fix belongs in the environment of the connecting member.
    let named: BTreeSet<Party> = complaints.iter().filter_map(|a| a.reporter.clone()).collect();
    let cures = peer_complaints::recoveries(facts, &complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, &complaints, &named, cures);
    if !draft.is_over() {
        add_file(facts, &mut draft);
    }
    RuleResult::Fail(vec![draft])
}

/// Names the file that sets the proxy, if each member has that one and no other.
fn add_file(facts: &Facts, draft: &mut FindingBuilder) {
    let (mut paths, mut lines) = (BTreeSet::new(), Vec::new());
    for &at in &draft.members {
        let known = lines.len();
        for file in facts.instance(at).into_iter().flat_map(|instance| &instance.files) {
            if let Some((_, line)) = file.lines.iter().find(|(_, it)| sets_proxy(it.value.raw())) {
                paths.insert(&file.path);
                lines.push(member_evidence(facts, at, &line.quote));
            }
        }
        if lines.len() == known {
            return;
        }
    }
    if let Some(path) = paths.first().filter(|_| paths.len() == 1) {
        draft.value("edit-path", path.escaped()).show(lines);
    }
}

fn sets_proxy(line: &str) -> bool {
    let line = line.trim_start().to_ascii_lowercase();
    !line.starts_with('#') && (line.contains("http_proxy") || line.contains("https_proxy"))
}

fn by_clients(facts: &Facts) -> Option<FindingBuilder> {
    let mut draft = client_failures::draft(facts, &[Reason::Proxied])?;
    let failures = current_failures(facts);
    let mut proxied = failures.iter().filter(|failure| failure.reason == Some(Reason::Proxied));
    if let Some(answer) = proxied.find_map(|failure| status_line(failure.words.raw())) {
        draft.value("error", Untrusted::from(answer).escaped());
    }
    Some(draft)
}

/// Returns the status line of the proxy's response, which a whole page may follow.
fn status_line(words: &str) -> Option<&str> {
    words.get(words.find("HTTP/1.")?..)?.split(['\\', '\r', '\n', '"']).next()
}
