//! `tls.expired`: a certificate has run out, and connections that rest on it fail.

use std::collections::BTreeSet;

use super::prelude::*;
use crate::rules::{Rule, exact_sentence::exact};

/// What clients are told where a certificate is outside its time: the member's, or their own.
const OUTSIDE: &[Reason] = &[Reason::CertExpired, Reason::CertOutsideTime, Reason::CertEchoOutsideTime];

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let told = by_lines(facts).or_else(|| client_failures::draft(facts, OUTSIDE));
    certificates::judge(facts, certificates::Side::After, told)
}

/// What members say that look at it.
fn by_lines(facts: &Facts) -> Option<Draft> {
    // Without its times the text leaves open whether it ran out or is not valid yet; running out is by far the usual case.
    let mut complaints = peer_complaints::with_reason(facts, &[Reason::CertExpired, Reason::CertOutsideTime]);
    let mut clear = peer_complaints::with_reason(facts, &[Reason::CertExpired]);
    if clear.is_empty() && !peer_complaints::with_reason(facts, &[Reason::CertNotYetValid]).is_empty() {
        return None;
    }
    let of_clients = client_certificates::take(facts, &mut complaints);
    let are_clients_dated = !client_certificates::take(facts, &mut clear).is_empty();
    let mut of_clients = client_certificates::draft(facts, &of_clients);
    if let Some(draft) = &mut of_clients {
        if !are_clients_dated {
            draft.value("undated", "yes").blur();
        }
        let mut ends = end_dates(draft);
        draft.values.extend(ends.pop_first().filter(|_| ends.is_empty()).map(|end| ("end", end)));
    }
    client_certificates::choose(of_members(facts, &complaints, &clear), of_clients)
}

/// Refusals between members. `clear` are those that name the end date.
fn of_members(facts: &Facts, complaints: &[Complaint<'_>], clear: &[Complaint<'_>]) -> Option<Draft> {
    let first = clear.first().or(complaints.first())?;
    // Each of them has a certificate of its own that is refused.
    let named = peer_complaints::blamed(complaints);
    let cures = peer_complaints::cures(facts, complaints, &named);
    let mut draft = peer_complaints::draft(facts, first, complaints, &named, cures);
    if clear.is_empty() {
        draft.reword_active("unclear").blur();
    }
    // Of several members each has a certificate of its own.
    let ends = end_dates(&draft);
    draft.values.extend(ends.into_iter().next().filter(|_| draft.members.len() == 1).map(|end| ("end", end)));
    Some(draft)
}

/// The end dates of the certificates that the quoted lines refuse.
fn end_dates(draft: &Draft) -> BTreeSet<String> {
    draft.lines().filter_map(|line| exact(Rule::of(Code::TLS_EXPIRED)?, &[line])?.values.remove("end")).collect()
}
