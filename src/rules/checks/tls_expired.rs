//! `tls.expired`: a certificate has expired, and connections that use it fail.

use std::collections::BTreeSet;

use super::prelude::*;
use crate::{
    rules::{Rule, exact_sentence::exact},
    state::clients::api_server::CertificateFault,
};

/// Client errors for a member or client certificate outside its validity period.
const OUTSIDE_VALIDITY: &[Reason] =
    &[Reason::CertExpired, Reason::CertOutsideTime, Reason::CertEchoOutsideTime];

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let from_errors = by_lines(facts).or_else(|| client_failures::draft(facts, OUTSIDE_VALIDITY));
    let result = certificates::check_validity(facts, certificates::Side::After, from_errors);
    api_server_certificate::add(facts, CertificateFault::Expired, result)
}

/// Builds a finding from the logs of the members that verify the certificate.
fn by_lines(facts: &Facts) -> Option<FindingBuilder> {
    // Without dates the error can mean expired or not yet valid. Expired is far more common.
    let mut complaints =
        peer_complaints::with_reason(facts, &[Reason::CertExpired, Reason::CertOutsideTime]);
    let mut clear = peer_complaints::with_reason(facts, &[Reason::CertExpired]);
    if clear.is_empty()
        && !peer_complaints::with_reason(facts, &[Reason::CertNotYetValid]).is_empty()
    {
        return None;
    }
    let is_renewed =
        |it: &mut Complaint<'_>| client_certificates::renewal_after(facts, it).is_some();
    let renewed: Vec<Complaint<'_>> = complaints.extract_if(.., is_renewed).collect();
    clear.retain_mut(|it| !is_renewed(it));
    let of_clients = client_certificates::extract_client_rejections(facts, &mut complaints);
    let are_clients_dated =
        !client_certificates::extract_client_rejections(facts, &mut clear).is_empty();
    let mut of_clients = client_certificates::draft(facts, &of_clients);
    if let Some(draft) = &mut of_clients {
        if !are_clients_dated {
            draft.value("undated", "yes").lower_confidence();
        }
        let mut ends = end_dates(draft);
        draft.values.extend(ends.pop_first().filter(|_| ends.is_empty()).map(|end| ("end", end)));
    }
    client_certificates::choose(of_members(facts, &complaints, &clear), of_clients)
        .or_else(|| of_renewed(facts, &renewed))
}

/// Builds the finding for refusals that ended when a member got new certificates.
fn of_renewed(facts: &Facts, refusals: &[Complaint<'_>]) -> Option<FindingBuilder> {
    let cures = refusals.iter().filter_map(|it| client_certificates::renewal_after(facts, it));
    let (first, named) = (refusals.first()?, peer_complaints::blamed(refusals));
    Some(peer_complaints::draft(facts, first, refusals, &named, Some(cures.collect())))
}

/// Builds a finding from rejections between members. `clear` holds those that name the expiry date.
fn of_members(
    facts: &Facts,
    complaints: &[Complaint<'_>],
    clear: &[Complaint<'_>],
) -> Option<FindingBuilder> {
    let first = clear.first().or(complaints.first())?;
    // Each of them has a certificate of its own that is refused.
    let named = peer_complaints::blamed(complaints);
    let cures = peer_complaints::recoveries(facts, complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, complaints, &named, cures);
    if clear.is_empty() {
        draft.reword_active("unclear").lower_confidence();
    }
    // Each member has its own certificate, so a date is given only for a single member.
    let ends = end_dates(&draft);
    draft.values.extend(
        ends.into_iter().next().filter(|_| draft.members.len() == 1).map(|end| ("end", end)),
    );
    Some(draft)
}

/// The end dates of the certificates that the quoted lines refuse.
fn end_dates(draft: &FindingBuilder) -> BTreeSet<String> {
    draft
        .lines()
        .filter_map(|line| exact(Rule::of(Code::TLS_EXPIRED)?, &[line])?.values.remove("end"))
        .collect()
}
