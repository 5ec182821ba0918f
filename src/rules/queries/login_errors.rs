//! Classifies the errors of etcd's `auth` package (3.3 to 3.7), so that a report names one reason.

use crate::rules::finding_builder::FindingBuilder;

/// The sentences of `client.auth`, each with the errors that show it.
const REASONS: &[(&str, &[&str])] = &[
    ("password", &["invalid password", "invalid user ID or password", "invalid authentication "]),
    ("signature", &["verification error", "signature is invalid", "invalid signing method"]),
    ("token", &["revision of auth store is old", "revision in header is old"]),
];

/// Rewords a general finding if all its lines give the same reason.
pub(super) fn name_reason(draft: &mut FindingBuilder) {
    let shared = REASONS.iter().find(|(_, errors)| {
        draft.lines().all(|line| errors.iter().any(|error| line.contains(error)))
    });
    if let Some((variant, _)) = shared.filter(|_| draft.has_variant("active")) {
        draft.reword(variant);
    }
}
