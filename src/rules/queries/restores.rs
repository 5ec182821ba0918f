//! Failed restores of backups, from errors of `etcdctl` and `etcdutl` or from the k3s log.

use crate::{
    catalog::MessageId,
    diagnosis::{Evidence, Severity},
    facts::Facts,
    rules::finding_builder::{FindingBuilder, line_of},
};

/// Reports a failed restore, from a log message or an error that starts with one of `words`. The
/// tool works on files, so the cluster's state is unknown.
pub(in crate::rules) fn refused(
    facts: &Facts,
    variant: &'static str,
    message: MessageId,
    words: &[&str],
) -> Option<FindingBuilder> {
    let logged =
        facts.sightings(message).next().map(|(log, sighting)| line_of(facts, log, &sighting.last));
    let client_error = || {
        facts
            .errors
            .iter()
            .find(|error| words.iter().any(|words| error.text.raw().starts_with(words)))
    };
    let mut draft = FindingBuilder::new(
        variant,
        logged.or_else(|| Some(Evidence::of(client_error()?.quote.clone())))?,
    );
    draft.at_most(Severity::Warning);
    Some(draft)
}
