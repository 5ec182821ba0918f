//! Backups that were to be restored, and were not: what the tool printed. Of `etcdctl` and `etcdutl` that is an error like any other, of k3s a line of its log.

use crate::{
    catalog::MessageId,
    diagnosis::{Evidence, Severity},
    facts::Facts,
    rules::finding_builder::{Draft, line_of},
};

/// A restore that was refused: by a line of a log, or by an error that begins so. What the cluster does meanwhile, a tool that works on files does not know.
pub(in crate::rules) fn refused(facts: &Facts, variant: &'static str, message: MessageId, words: &[&str]) -> Option<Draft> {
    let logged = facts.sightings(message).next().map(|(log, sighting)| line_of(facts, log, &sighting.last));
    let told = || facts.errors.iter().find(|error| words.iter().any(|words| error.text.raw().starts_with(words)));
    let mut draft = Draft::new(variant, logged.or_else(|| Some(Evidence::of(told()?.quote.clone())))?);
    draft.at_most(Severity::Warning);
    Some(draft)
}
