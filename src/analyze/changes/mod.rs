//! Compares a bundle with earlier bundles of the same cluster (`--before`).

mod data;
mod database;
mod fault;
mod findings;
mod flags;
mod members;
mod order;

pub(crate) use order::{Baseline, baseline};
pub use order::{Mismatch, add_earlier};

use super::Evidence;
use crate::{
    diagnosis::{Change, ChangeKind, Changes, DataAnswer, Diagnosis, FaultAnswer},
    facts::{Facts, MemberIndex},
    parse::{etcdctl::Status, metrics::Metric},
    state::continuity,
    text::Untrusted,
    words::{ITEM_SEPARATOR, Values, Words, fill},
};

/// Returns what changed from `old` to `new`, or `None` if one of them has no time.
pub fn changes(
    old: &Evidence,
    new: &Evidence,
    diagnosis: &Diagnosis,
    words: &Words,
) -> Option<Changes> {
    let (since, until) = (old.facts.latest_instant()?, new.facts.latest_instant()?);
    let mut comparison = Comparison {
        old: &old.facts,
        new: &new.facts,
        since: since.as_second(),
        seconds: until.duration_since(since).as_secs(),
        words,
        changed: Vec::new(),
        not_compared: Vec::new(),
    };
    if [old, new].iter().any(|evidence| !evidence.facts.separate_clusters.is_empty()) {
        return Some(comparison.of_mixed_evidence());
    }
    if !order::is_proved_same(&old.facts, &new.facts) {
        comparison.lacks(words.changes.topic_cluster, None);
    }
    let pairs = comparison.membership();
    comparison.versions(&pairs);
    comparison.flags(&pairs);
    comparison.restarts_and_leader(&pairs);
    comparison.databases(&pairs);
    comparison.certificates();
    let old_findings = super::judge_without_charts(old, words).findings;
    comparison.findings(&old_findings, &diagnosis.findings, &pairs);
    let fault = comparison.fault(&old_findings, diagnosis, &pairs);
    let data = data::answer(&continuity::decide(&old.facts, &new.facts, since), &new.facts, words);
    Some(comparison.finish(fault, data))
}

/// A member in one bundle.
#[derive(Clone, Copy)]
struct Side<'a> {
    facts: &'a Facts,
    at: MemberIndex,
}

impl<'a> Side<'a> {
    fn key(self) -> Untrusted {
        self.facts.key(self.at)
    }

    fn status(self) -> Option<&'a Status> {
        self.facts.statuses.iter().rfind(|(of, _)| *of == self.at).map(|(_, known)| &known.value)
    }

    fn metrics(self) -> Option<&'a crate::facts::SampledMetrics> {
        self.facts.measured.iter().find(|measured| measured.member == Some(self.at))
    }

    fn gauge(self, metric: Metric) -> Option<f64> {
        self.metrics()?.gauge(metric)
    }

    fn version(self) -> Option<&'a Untrusted> {
        self.facts.member(self.at)?.version.as_ref()
    }
}

/// A member that both bundles show.
#[derive(Clone, Copy)]
struct Pair<'a> {
    old: Side<'a>,
    new: Side<'a>,
    /// Whether it has the same name and a new id.
    is_replaced: bool,
}

impl Pair<'_> {
    /// Whether both bundles name a version, and the two differ.
    fn has_other_version(self) -> bool {
        self.old.version().zip(self.new.version()).is_some_and(|(old, new)| old != new)
    }
}

/// A change whose sentence waits for all members that share it.
struct Draft {
    kind: ChangeKind,
    code: Option<crate::diagnosis::Code>,
    sentence: &'static str,
    values: Values,
    members: Vec<Untrusted>,
}

/// The facts of two bundles, and the differences found so far.
struct Comparison<'a> {
    old: &'a Facts,
    new: &'a Facts,
    /// The end of the earlier bundle, in seconds since 1970.
    since: i64,
    seconds: i64,
    words: &'a Words,
    changed: Vec<Draft>,
    not_compared: Vec<(&'static str, Vec<Untrusted>)>,
}

impl Comparison<'_> {
    /// Records a change. The same change on several members becomes one sentence.
    fn tell<const N: usize>(
        &mut self,
        kind: ChangeKind,
        sentence: &'static str,
        member: Option<Untrusted>,
        values: [(&'static str, String); N],
    ) {
        let values = Values::from(values);
        let is_same = |draft: &&mut Draft| draft.sentence == sentence && draft.values == values;
        if let Some(draft) = self.changed.iter_mut().find(is_same) {
            draft.members.extend(member);
            return;
        }
        let members = member.into_iter().collect();
        self.changed.push(Draft { kind, code: None, sentence, values, members });
    }

    /// Records that a topic could not be compared, for one member or at all.
    fn lacks(&mut self, topic: &'static str, member: Option<Untrusted>) {
        if let Some((_, members)) = self.not_compared.iter_mut().find(|(of, _)| *of == topic) {
            members.extend(member);
            return;
        }
        self.not_compared.push((topic, member.into_iter().collect()));
    }

    /// Records a topic that needs members, if the bundles have none in common.
    fn lacks_without(&mut self, pairs: &[Pair<'_>], topic: &'static str) {
        if pairs.is_empty() {
            self.lacks(topic, None);
        }
    }

    /// Leaves both answers open: a fault of one cluster would seem gone in the other.
    fn of_mixed_evidence(self) -> Changes {
        let (words, reason) = (self.words, "separate-clusters");
        let says = |question| {
            fill(question, &Values::from([("says", words.mixed.not_compared.to_owned())]))
        };
        let fault = FaultAnswer { reason, says: says(words.repair.fault), ..Default::default() };
        let data = DataAnswer { reason, says: says(words.repair.data), ..Default::default() };
        self.finish(fault, data)
    }

    fn finish(self, fault: FaultAnswer, data: DataAnswer) -> Changes {
        let words = self.words;
        let sentence = |text: &str, mut values: Values, members: &[Untrusted]| {
            let names: Vec<String> = members.iter().map(shown).collect();
            if !names.is_empty() {
                values.insert("members", words.value(&names.join(&ITEM_SEPARATOR.to_string())));
            }
            fill(text, &values)
        };
        let change = |draft: Draft| Change {
            kind: draft.kind,
            code: draft.code,
            says: sentence(draft.sentence, draft.values, &draft.members),
            members: draft.members,
        };
        let lacking = self.not_compared.iter();
        Changes {
            since: jiff::Timestamp::from_second(self.since).unwrap_or_default().to_string(),
            seconds: self.seconds,
            fault,
            data,
            changed: self.changed.into_iter().map(change).collect(),
            not_compared: lacking.map(|(text, of)| sentence(text, Values::new(), of)).collect(),
        }
    }
}

/// Escapes text from the evidence for a sentence, and shortens it if it is implausibly long.
fn shown(text: &Untrusted) -> String {
    const MAX_CHARS: usize = 300;
    let kept: String = text.raw().chars().take(MAX_CHARS).collect();
    let mark = if kept.len() < text.raw().len() { "…" } else { "" };
    format!("{}{mark}", crate::text::escape(&kept))
}
