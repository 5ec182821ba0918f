//! Asks for a readable input, if nothing about etcd could be read.

use crate::{
    analyze::Evidence,
    diagnosis::{Code, Gap},
    words::Words,
};

/// The words with which the reasons of `bundle` advise the user to unpack a file.
const UNPACK_ADVICE: &str = "unpack it";

/// Replaces the question about the cluster's health, if the `headline` is about unread input. The
/// answer may be in that input already.
pub(in crate::analyze) fn ask_for_readable_input(
    gaps: &mut [Gap],
    headline: &str,
    evidence: &Evidence,
    words: &Words,
) {
    let is_packed = evidence.unread.iter().any(|file| file.why.contains(UNPACK_ADVICE));
    let (how, input) = if is_packed && [words.not_read, words.partly_read].contains(&headline) {
        (words.next.unpack, "<UNPACKED>")
    } else if headline == words.not_read {
        (words.next.readable_copy, "<COPY>")
    } else {
        return;
    };
    for gap in gaps.iter_mut().filter(|gap| gap.code == Code::HEALTHY) {
        gap.why = headline.to_owned();
        gap.missing = vec!["a readable input"];
        gap.how = Some(how.to_owned());
        gap.ask = format!("etcd-triage analyze {input}");
        gap.hosts.clear();
    }
}
