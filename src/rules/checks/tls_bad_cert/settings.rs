//! Handshakes that fail because of a member's settings or key, whatever the other side presents.

use std::collections::BTreeSet;

use super::error_line;
use crate::rules::{
    checks::prelude::*,
    queries::certificate_errors::{NAME_NOT_ALLOWED, innermost},
};

/// Reports the settings that keep members apart.
pub(super) fn between_peers(facts: &Facts) -> Option<FindingBuilder> {
    let versions = ["tls-min-version", "tls-max-version"];
    let drafts = [
        by_protocol(facts, Reason::TlsVersions, ["versions", "versions-over"], &versions),
        by_protocol(facts, Reason::TlsCiphers, ["ciphers", "ciphers-over"], &["cipher-suites"]),
        by_own_settings(facts),
    ];
    drafts.into_iter().flatten().min_by_key(FindingBuilder::is_over)
}

/// Returns the complaints about peers. Clients, such as scanners, cause the same errors.
fn about_peers(facts: &Facts, reason: Reason) -> Vec<Complaint<'_>> {
    let lost = facts.lost_links();
    let mut complaints = peer_complaints::with_reason(facts, &[reason]);
    complaints.retain(|it| matches!(it.target, Some(Party::Member(_))) && !it.is_of_client(&lost));
    complaints
}

/// Reports members that have no TLS version or cipher suite in common, with their `flags`.
fn by_protocol(
    facts: &Facts,
    reason: Reason,
    [active, over]: [&'static str; 2],
    flags: &[&str],
) -> Option<FindingBuilder> {
    let complaints = about_peers(facts, reason);
    let first = complaints.first()?;
    let named = peer_complaints::outliers(&complaints);
    let cures = peer_complaints::recoveries(facts, &complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, &complaints, &named, cures);
    draft.reword(if draft.is_over() { over } else { active });
    draft.show_first(facts.flags.iter().filter_map(|(at, known)| {
        let flag = |name: &&str| Some(format!("--{name}={}", known.value.value(name)?.escaped()));
        let set: Vec<String> = flags.iter().filter_map(flag).collect();
        (!set.is_empty()).then(|| member_evidence(facts, *at, &known.quote).note(set.join(" ")))
    }));
    Some(draft)
}

/// Reports a member that cannot load its peer key, or requires names that the certificates of its
/// peers lack. If it accepts most peers, the certificate of the other is at fault.
fn by_own_settings(facts: &Facts) -> Option<FindingBuilder> {
    let complaints = about_peers(facts, Reason::CertUnfit);
    let first = complaints.first()?;
    let of_key = complaints.iter().map(error_line).find(|line| !line.contains(NAME_NOT_ALLOWED));
    let reporters: BTreeSet<Party> =
        complaints.iter().filter_map(|it| it.reporter.clone()).collect();
    let blamed = peer_complaints::blamed(&complaints);
    let serves = |party: &Party| matches!(party, Party::Member(at) if facts.serves(*at));
    let is_stranger = blamed.len() == 1 && (reporters.len() > 1 || reporters.iter().any(serves));
    let (variant, named) = match of_key {
        Some(line) if line.contains("does not match") => ("own-key", reporters),
        Some(_) => ("own-files", reporters),
        None if is_stranger => ("not-allowed", blamed),
        None => ("own-names", reporters),
    };
    let cures = peer_complaints::recoveries(facts, &complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, &complaints, &named, cures);
    if let Some(error) = of_key.and_then(innermost) {
        draft.value("error", text::escape(error));
    }
    // The flags of a value are corrected but never added: etcd refuses these two together.
    draft.value("name-flags", "--peer-cert-allowed-cn --peer-cert-allowed-hostname");
    draft.reword_active(variant);
    Some(draft)
}

/// Reports members that turn clients away because they cannot load their server key.
pub(super) fn by_server_key(facts: &Facts) -> Option<FindingBuilder> {
    let lost = facts.lost_links();
    let fails = |at: MemberIndex| facts.answers_of(at).any(|it| it.health != Health::Healthy);
    let is_of_key = |it: &Complaint<'_>| {
        let line = error_line(it);
        it.is_of_client(&lost)
            && !line.contains(NAME_NOT_ALLOWED)
            && !line.contains("on peer endpoint")
    };
    let is_present =
        |it: &Complaint<'_>| it.log.member.is_some_and(fails) && is_fresh(facts, it.log, it.last);
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::CertUnfit]);
    complaints.retain(|it| is_of_key(it) && is_present(it));
    let first = complaints.first()?;
    let named = complaints.iter().filter_map(|it| it.reporter.clone()).collect();
    let mut draft = peer_complaints::describe(facts, first, &complaints, &named);
    draft.links.clear();
    draft.reword("server-files").value("error", text::escape(innermost(error_line(first))?));
    draft.harms(super::server::harm(facts)).value("of-server", "");
    Some(draft)
}
