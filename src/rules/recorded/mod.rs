//! Turns the patterns in measurements over time into findings, questions and sentences.

mod findings;
mod lines;
mod rows;
mod sentences;

pub use findings::{code_of, findings, unexplained};
pub use rows::{history, timestamp};
pub(super) use sentences::Company;

use crate::{
    diagnosis::Evidence,
    facts::{Facts, MemberIndex},
    state::recorded::{
        Pattern, Recorded,
        cause::Cause,
        suspect::{Resource, Search},
        track::Span,
    },
    text::Untrusted,
    words::Words,
};

/// Maximum number of patterns that a diagnosis tells. The harmful and current ones come first.
const MAX_PATTERNS: usize = 32;

/// A pattern with its words and evidence.
#[derive(Debug)]
pub struct Described<'a> {
    /// The pattern.
    pub pattern: &'a Pattern,
    /// The keys of its members; empty for the whole cluster.
    pub keys: Vec<Untrusted>,
    members: Vec<MemberIndex>,
    says: String,
    company: Company<'a>,
    evidence: Vec<Evidence>,
}

/// Describes the patterns of a recording.
pub fn describe<'a>(
    recorded: &'a Recorded<'a>,
    facts: &'a Facts,
    words: &Words,
) -> Vec<Described<'a>> {
    let patterns = recorded.patterns.iter().take(MAX_PATTERNS);
    patterns.filter_map(|pattern| Described::new(recorded, pattern, facts, words)).collect()
}

impl<'a> Described<'a> {
    fn new(
        recorded: &'a Recorded<'a>,
        pattern: &'a Pattern,
        facts: &'a Facts,
        words: &Words,
    ) -> Option<Self> {
        let own = || recorded.tracks_of(pattern).filter(|_| !pattern.tracks.is_empty());
        let keys: Vec<Untrusted> = own().map(|track| track.name.clone()).collect();
        let members: Vec<MemberIndex> = own().filter_map(|track| track.member).collect();
        let episodes: Vec<Span> = pattern.episodes.iter().map(|episode| episode.span).collect();
        let times = || recorded.tracks_of(pattern).flat_map(|track| &track.steps);
        let observed = Span {
            from_ms: times().map(|timed| timed.span.from_ms).min()?,
            to_ms: times().map(|timed| timed.span.to_ms).max()?,
        };
        let resource = match pattern.cause {
            Cause::DiskStall => Some(Resource::Disk),
            Cause::CpuShortage => Some(Resource::Cpu),
            _ => None,
        };
        let search = Search { facts, members: &members, episodes: &episodes, observed };
        // The hosts of other members say nothing about one that is known only by its address.
        let company = if members.len() == keys.len() || recorded.tracks.len() == 1 {
            Company::find(&search, resource)
        } else {
            Company::default()
        };
        let mut evidence = lines::of_worst_episode(recorded, pattern, words);
        let sentences = [
            Some(sentences::what_happened(pattern, &keys, words)?),
            company.sentence(episodes.len(), words),
        ];
        evidence.extend(company.evidence(words));
        let says = sentences.into_iter().flatten().collect::<Vec<_>>().join(words.answer.list[2]);
        Some(Self { pattern, keys, members, says, company, evidence })
    }
}
