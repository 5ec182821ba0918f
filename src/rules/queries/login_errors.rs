//! Classifies the errors of etcd's `auth` package (3.3 to 3.7), so that a report names one reason.

use crate::{
    facts::Facts, rules::finding_builder::FindingBuilder, state::failed_requests::failed_requests,
};

/// etcd's errors for a token that it has forgotten, or that is older than a change of users.
const STALE_TOKEN: &[&str] =
    &["invalid auth token", "revision of auth store is old", "revision in header is old"];

/// The sentences of `client.auth`, each with the errors that show it.
const REASONS: &[(&str, &[&str])] = &[
    ("password", &["invalid password", "invalid user ID or password", "invalid authentication "]),
    ("signature", &["verification error", "signature is invalid", "invalid signing method"]),
    ("token", STALE_TOKEN),
];

/// Rewords a general finding if all its lines give the same reason.
pub(super) fn name_reason(draft: &mut FindingBuilder) {
    // A leader that cannot revoke a lease was refused itself, so no client has to log in again.
    if draft.lines().any(|line| line.contains("failed to revoke")) {
        return;
    }
    let shared = REASONS.iter().find(|(_, errors)| {
        draft.lines().all(|line| errors.iter().any(|error| line.contains(error)))
    });
    if let Some((variant, _)) = shared.filter(|_| draft.has_variant("active")) {
        draft.reword(variant);
    }
}

/// Whether a service's error is about a token that it does not renew. A working client logs the
/// same error before each new login, so the members' counters must agree.
pub(super) fn keeps_stale_token(facts: &Facts, error: &str) -> bool {
    STALE_TOKEN.contains(&error)
        && failed_requests(facts)
            .any(|failed| matches!(failed.code.raw(), "Unauthenticated" | "InvalidArgument"))
}
