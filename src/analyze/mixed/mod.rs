//! Answers for one input that mixes several clusters, such as a node's own etcd and the pods of an
//! application.
//!
//! The facts merge such clusters: a finding from them may be false, and its steps may get the
//! commands of the other cluster. So the rules see only the alarms, which a cluster states itself,
//! and the only steps collect each cluster alone.

mod find;
pub(super) mod views;

use super::{
    Evidence, certainty, coverage::coverage, next_step::collection_of_one, quoted_lines, story,
};
use crate::{
    diagnosis::{
        self, Claims, Code, Coverage, Diagnosis, Gap, HeadlineKind, Remark, SeparateClusterRow,
        SeparateClusters, Step, id, meaning,
    },
    facts::{AlarmSeen, Facts, Member, SeparateCluster, clocks::Clocks},
    rules::numbered,
    text::{Untrusted, escape},
    words::{Values, Words, fill, join_list},
};

/// The maximum number of clusters that a report describes.
const MAX_CLUSTERS: usize = 8;

/// The maximum length of a name in a sentence. A hostile bundle can supply a megabyte.
const MAX_NAME_CHARS: usize = 80;

impl Evidence {
    /// Returns the part of the evidence that may be judged, if it mixes clusters.
    pub(super) fn unmixed(&self) -> Option<Self> {
        let whole = Some(&self.facts).filter(|facts| !facts.separate_clusters.is_empty())?;
        let mut facts = Facts {
            separate_clusters: whole.separate_clusters.clone(),
            collected: whole.collected.clone(),
            collections: whole.collections.clone(),
            input_names: whole.input_names.clone(),
            entries: whole.entries,
            understood: whole.understood,
            ..Facts::default()
        };
        whole.separate_clusters.iter().for_each(|cluster| add_alarms(cluster, &mut facts));
        Some(Self {
            facts,
            earlier: Vec::new(),
            digest: self.digest.clone(),
            writer: self.writer.clone(),
            archives: self.archives.clone(),
            entries: self.entries.clone(),
            unread: self.unread.clone(),
            left_out: Default::default(),
            heard: Default::default(),
            knowledge: self.knowledge.clone(),
            positions: self.positions.clone(),
            ..*self
        })
    }
}

/// Adds the alarms of a cluster, and the members that have raised them.
fn add_alarms(cluster: &SeparateCluster, facts: &mut Facts) {
    for (kind, id, quote) in &cluster.alarms {
        let has_id = |member: &Member| id.is_some() && member.id == *id;
        if !facts.members.iter().any(has_id) {
            facts.members.extend(cluster.members.iter().find(|it| has_id(it)).cloned());
        }
        let member = facts.members.iter().position(has_id);
        facts.alarms.push(AlarmSeen { kind: kind.clone(), member, quote: quote.clone() });
    }
}

fn clusters(facts: &Facts) -> impl Iterator<Item = &SeparateCluster> {
    facts.separate_clusters.iter().take(MAX_CLUSTERS)
}

fn listed(items: &[String], words: &Words) -> String {
    let [between, last, _] = words.answer.list;
    join_list(items.iter().map(String::as_str), between, last)
}

pub(super) fn shown(name: &Untrusted) -> String {
    escape(&name.raw().chars().take(MAX_NAME_CHARS).collect::<String>()).to_string()
}

/// Returns the names of a cluster's members as a list.
pub(super) fn member_names(cluster: &SeparateCluster, words: &Words) -> String {
    listed(&cluster.members.iter().map(|member| shown(&member.key)).collect::<Vec<_>>(), words)
}

/// Returns the sentence that names the clusters.
fn sentence(facts: &Facts, words: &Words) -> String {
    let describe = |cluster: &SeparateCluster| {
        let mut values = Values::from([("members", member_names(cluster, words))]);
        values.extend(cluster.id.map(|id| ("id", format!("{id:x}"))));
        fill(if cluster.id.is_some() { words.mixed.cluster } else { words.mixed.silent }, &values)
    };
    let all: Vec<String> = clusters(facts).map(describe).collect();
    let count = facts.separate_clusters.len().to_string();
    fill(words.mixed.says, &Values::from([("n", count), ("clusters", listed(&all, words))]))
}

/// Returns the steps that take the place of all others, if the evidence mixes clusters.
pub(super) fn steps(facts: &Facts, words: &Words) -> Option<Vec<Step>> {
    let steps: Vec<Step> = clusters(facts).map(|it| collection_of_one(it, facts, words)).collect();
    (!steps.is_empty()).then_some(steps)
}

/// Returns the page that takes the place of a procedure's or a diagnosis's, if the evidence mixes
/// clusters.
pub(super) fn page(name: &str, facts: &Facts, words: &Words) -> Option<String> {
    let steps = numbered(&steps(facts, words)?, words);
    let (says, withheld) = (sentence(facts, words), words.mixed.withheld);
    Some(format!("# {name}\n\n{says}\n\n{withheld}\n\n## {}\n{steps}", words.text.do_))
}

/// Names the clusters in the diagnosis of [`Evidence::unmixed`], and removes what it says of one
/// cluster's members. `whole` is all of the evidence.
pub(super) fn complete(diagnosis: &mut Diagnosis, whole: &Evidence, words: &Words) {
    let (facts, verdict) = (&whole.facts, &mut diagnosis.verdict);
    let says = sentence(facts, words);
    let row = |cluster: &SeparateCluster| SeparateClusterRow {
        id: cluster.id.map(|id| format!("{id:x}")),
        members: cluster.members.iter().map(|member| member.key.clone()).collect(),
        collect: collection_of_one(cluster, facts, words),
        evidence: diagnosis::Evidence::of(cluster.quote.clone()),
    };
    let mut rows: Vec<SeparateClusterRow> = clusters(facts).map(row).collect();
    quoted_lines::complete(rows.iter_mut().map(|row| &mut row.evidence), whole);
    // The merged facts give a line to the member on its host, who may be of the other cluster.
    rows.iter_mut().for_each(|row| row.evidence.member = None);
    let remark = |says: &str| Remark { says: says.to_owned(), evidence: Vec::new() };
    verdict.remarks.insert(0, remark(words.mixed.withheld));
    diagnosis.undecided.clear();
    if verdict.primary.is_some() {
        verdict.remarks.insert(0, remark(&says));
    } else {
        (verdict.headline_kind, verdict.headline) = (HeadlineKind::Cluster, says.clone());
        verdict.signs = rows.iter().map(|row| row.evidence.clone()).collect();
        diagnosis.undecided.extend(rows.iter().map(|row| question(&says, &row.collect)));
    }
    diagnosis.findings.iter_mut().for_each(|finding| finding.confirm.clear());
    (diagnosis.members, diagnosis.claims) = (Vec::new(), Claims::default());
    let rules = diagnosis.coverage.rules;
    diagnosis.coverage =
        Coverage { members_expected: None, rules, ..coverage(whole, &diagnosis.findings, words) };
    diagnosis.separate_clusters = Some(SeparateClusters { says, clusters: rows });
    // An event is a line of one log, which the other cluster does not make false.
    (diagnosis.story, _) = story::of_report(whole, &Clocks::of(facts), diagnosis, words);
    diagnosis.verdict.basis = certainty::basis(diagnosis);
    diagnosis.id = id(&meaning(&diagnosis.verdict, &diagnosis.findings, &diagnosis.undecided));
}

/// Returns the question about one cluster's health, which its collection settles.
fn question(why: &str, collection: &Step) -> Gap {
    Gap {
        code: Code::HEALTHY,
        why: why.to_owned(),
        missing: vec!["evidence of one cluster"],
        ask: collection.command.clone().unwrap_or_default(),
        hosts: collection.hosts.clone(),
        how: Some(collection.step.clone()),
        of: Vec::new(),
        shown: None,
        is_possible_cause: false,
    }
}
