//! `tls.plaintext`: one side of a connection speaks TLS, the other does not.

use std::collections::BTreeSet;

use super::prelude::*;
use crate::facts::{host_of, is_local};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let complaints = peer_complaints::with_reason(facts, &[Reason::Plaintext]);
    let Some(first) = complaints.first() else {
        return RuleResult::from_logs(
            facts,
            by_schemes(facts).or_else(|| client_failures::draft(facts, &[Reason::Plaintext])),
        );
    };
    // If no peer was rejected, only clients or probes are affected.
    let lost = facts.lost_links();
    let is_client = complaints.iter().all(|a| a.is_of_client(&lost));
    if !is_client {
        let named = peer_complaints::outliers(&complaints);
        let cures = peer_complaints::recoveries(facts, &complaints, &named);
        return RuleResult::Fail(vec![peer_complaints::draft(
            facts,
            first,
            &complaints,
            &named,
            cures,
        )]);
    }
    // A few commands on a member's own host, this program's among them, are no fault of the
    // cluster.
    let is_typed = facts.has_answers() && complaints.iter().all(|a| a.is_of_commands(facts));
    let mut draft = peer_complaints::describe(facts, first, &complaints, &BTreeSet::new());
    draft
        .harms(Harm::None)
        .recovered_if(complaints.iter().all(|a| !is_fresh(facts, a.log, a.last)));
    // A client with a wrong URL retries. Patroni, which uses TLS, can leave one such line when it
    // moves to another member.
    let lines_in = |log: &MemberLog| {
        complaints.iter().filter(|a| std::ptr::eq(a.log, log)).map(|a| a.count).sum::<u64>()
    };
    let is_stray = facts.has_answers() && complaints.iter().all(|a| lines_in(a.log) == 1);
    match (is_typed, is_stray, draft.is_over()) {
        (true, ..) => draft.reword("typed").value("harmless", "").at_most(Severity::Info),
        (_, true, _) => {
            draft.reword("stray").value("harmless", "").recovered_if(true).at_most(Severity::Info)
        }
        (.., true) => draft.reword("client-over").at_most(Severity::Warning),
        _ => draft.reword("client").at_most(Severity::Warning),
    };
    let refused = facts
        .logs
        .iter()
        .flat_map(|log| log.log.sightings())
        .filter_map(|seen| seen.reasons.get(&Reason::Plaintext));
    let remotes: BTreeSet<&str> =
        refused.flat_map(|of| &of.remotes).map(|remote| host_of(remote.raw())).collect();
    draft.clients =
        remotes.into_iter().filter(|remote| !is_local(remote)).map(Untrusted::from).collect();
    RuleResult::Fail(vec![draft])
}

/// Reports a member that failed over `https://` but responds, or logs that it serves, over
/// `http://` at the same address. A TLS client then waits for a handshake that never comes.
fn by_schemes(facts: &Facts) -> Option<FindingBuilder> {
    let address = |answer: &HealthAnswer, scheme: &str| {
        let (_, rest) = answer.quote.excerpt().raw().split_once(scheme)?;
        Some(
            rest.split(|c: char| c.is_whitespace() || c == '/')
                .next()?
                .trim_end_matches([',', ';', '"'])
                .to_owned(),
        )
    };
    let (asked, served) =
        facts.outdated.iter().filter(|bad| !bad.is_refused()).find_map(|bad| {
            let asked = address(bad, "https://")?;
            let good = facts
                .healthy_answer(bad.member)
                .filter(|good| address(good, "http://") == Some(asked));
            Some((bad, good.map(|good| &good.quote).or_else(|| facts.serves_plainly(bad))?))
        })?;
    let is_served = facts.healthy_answer(asked.member).is_some();
    let mut draft = FindingBuilder::new("asked", Evidence::of(asked.quote.clone()));
    // A wrong scheme passed to the collector is not a cluster fault.
    let severity = if facts.collections.is_empty() { Severity::Warning } else { Severity::Info };
    draft.show([Evidence::of(served.clone())]).at_most(severity);
    draft.harms(if is_served { Harm::None } else { Harm::Untold });
    Some(draft)
}
