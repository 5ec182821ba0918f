//! Answers to an etcdctl that was run without certificates: they tell nothing of the members.

use crate::{
    diagnosis::{Code, Gap},
    facts::Facts,
    rules::fill::question,
    words::{Values, Words, fill},
};

/// What etcdctl needs where etcd serves nobody without TLS.
const ASK: &str = "etcdctl --cacert={ca} --cert={cert} --key={key} endpoint health --cluster";

/// The question that is open where there are no others.
pub(super) fn asked(facts: &Facts, words: &Words) -> Option<Gap> {
    let shown = facts.asked_bare.clone()?;
    let why = fill(words.trouble.asked_bare, &Values::from([("place", shown.place())]));
    let missing = vec![words.kinds.health];
    Some(Gap {
        code: Code::HEALTHY,
        why,
        missing,
        ask: question(facts, None, ASK, words),
        of: Vec::new(),
        shown: Some(shown),
        is_possible_cause: false,
    })
}
