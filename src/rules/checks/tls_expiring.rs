//! `tls.expiring`: a certificate is valid now, but expires soon.

use std::collections::BTreeMap;

use super::prelude::*;
use crate::{
    rules::risks::{HORIZON, WARNING_TIME},
    state::inspection::certificates::{self, CertificateEnd},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let all = certificates::all(facts);
    // Each kind is renewed in its own way, and those of this week must not wait for later ones.
    let mut groups: BTreeMap<(bool, &str), Vec<&CertificateEnd>> = BTreeMap::new();
    for one in all.iter().filter(|one| (0..=HORIZON.as_secs()).contains(&one.seconds_left)) {
        let is_later = one.seconds_left > WARNING_TIME.as_secs();
        groups.entry((is_later, variant(one.role))).or_default().push(one);
    }
    let drafts = groups.iter().filter_map(|((_, variant), group)| draft(facts, variant, group));
    RuleResult::from_findings(drafts, !all.is_empty())
}

fn variant(role: &str) -> &'static str {
    match role {
        "server" | "peer" => "own",
        "api-server-client" => "api-server",
        "other" => "other",
        _ => "authority",
    }
}

fn draft(
    facts: &Facts,
    variant: &'static str,
    group: &[&CertificateEnd],
) -> Option<FindingBuilder> {
    // Certificates that are issued in one run differ by seconds.
    const SAME_RUN_SECS: i64 = 3600;
    let (first, last) = (group.first()?, group.last()?);
    let lines = group.iter().map(|one| member_evidence(facts, one.member, &one.quote));
    let mut draft = FindingBuilder::from_lines(variant, lines)?;
    draft
        .for_members(group.iter().filter_map(|one| one.member))
        .harms(Harm::None)
        .confirmed_if(true)
        .due_in(first.seconds_left);
    let unmatched = group.iter().filter(|one| one.member.is_none());
    draft.other_hosts = unmatched.filter_map(|one| one.host.clone()).collect();
    if last.seconds_left - first.seconds_left > SAME_RUN_SECS {
        draft.value("later", "");
    }
    if let Some(subject) = &first.subject {
        draft.value("subject", subject.escaped());
    }
    if variant == "own" && group.iter().all(|one| one.role == first.role) {
        draft.reword(first.role);
    }
    draft.values.extend((variant == "own").then(|| ("own", String::new())));
    Some(draft)
}
