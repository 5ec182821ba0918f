//! Responses to an etcdctl that was run without certificates, which show nothing about the members.

use crate::{
    diagnosis::{Code, Gap},
    facts::Facts,
    rules::fill::question,
    words::{Values, Words, fill},
};

/// The health check for an etcd that requires TLS.
const ASK_HEALTH_WITH_TLS: &str =
    "etcdctl --cacert={ca} --cert={cert} --key={key} endpoint health --cluster";

/// Returns the request to repeat the health check with certificates, if it was run without them.
pub(super) fn missing_certificates_gap(facts: &Facts, words: &Words) -> Option<Gap> {
    let shown = facts.asked_without_certs.clone()?;
    let why = fill(words.trouble.asked_bare, &Values::from([("place", shown.place())]));
    let missing = vec![words.kinds.health];
    Some(Gap {
        code: Code::HEALTHY,
        why,
        missing,
        ask: question(facts, None, ASK_HEALTH_WITH_TLS, words),
        of: Vec::new(),
        shown: Some(shown),
        hosts: Vec::new(),
        how: None,
        is_possible_cause: false,
    })
}
