//! `tls.not-yet-valid`: a certificate is not valid yet, or the verifier's clock is behind.

use super::prelude::*;
use crate::{rules::queries::api_server_certificate, state::clients::api_server::CertificateFault};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let from_errors =
        by_lines(facts).or_else(|| client_failures::draft(facts, &[Reason::CertNotYetValid]));
    let result = certificates::check_validity(facts, certificates::Side::Before, from_errors);
    api_server_certificate::add(facts, CertificateFault::NotYetValid, result)
}

/// Builds a finding from the logs of the members that verify the certificate.
fn by_lines(facts: &Facts) -> Option<FindingBuilder> {
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::CertNotYetValid]);
    let of_clients = client_certificates::extract_client_rejections(facts, &mut complaints);
    // All peers reject a new certificate, and a member whose clock is behind rejects all peers.
    let named = peer_complaints::outliers(&complaints);
    let cures = peer_complaints::recoveries(facts, &complaints, &named);
    let of_members = complaints
        .first()
        .map(|first| peer_complaints::draft(facts, first, &complaints, &named, cures));
    client_certificates::choose(of_members, client_certificates::draft(facts, &of_clients))
}
