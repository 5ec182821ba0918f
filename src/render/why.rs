//! Builds the explanation of the verdict that all report formats share.

use super::{
    answer::Answer,
    instant::{in_sentence, readable},
    lines::line_of,
    names::lookup_text,
    place::place,
};
use crate::{
    diagnosis::{Against, Branch, Code, Confidence, Diagnosis, Lead, Looked, Measure, Other, Why},
    words::{Marks, Values, WhyWords, Words, fill, join_list},
};

/// Maximum number of consequences. This and the following limits keep the explanation on one
/// screen.
const MAX_CONSEQUENCES: usize = 6;
const MAX_OTHER_CAUSES: usize = 5;
const MAX_EVIDENCE_KINDS: usize = 5;
const MAX_OPEN_CAUSES: usize = 3;

/// Maximum number of causes listed for one kind of evidence.
const MAX_CODES_PER_KIND: usize = 3;

/// A titled section of the explanation.
pub(super) struct Part {
    pub(super) title: &'static str,
    pub(super) items: Vec<Item>,
}

impl Item {
    /// Returns the name followed by a colon, or an empty string if there is no name.
    pub(super) fn title(&self, marks: Marks) -> String {
        if self.name.is_empty() { String::new() } else { format!("{}{}", self.name, marks.colon) }
    }
}

/// One entry in a section of the explanation.
#[derive(Default)]
pub(super) struct Item {
    /// The subject: a code or a kind of evidence. May be empty.
    pub(super) name: String,
    pub(super) text: String,
    /// The path and line number, escaped.
    pub(super) place: String,
    /// The command that collects the deciding evidence.
    pub(super) command: Option<String>,
    /// The consequences of this entry.
    pub(super) below: Vec<Item>,
}

/// Returns the non-empty sections of the explanation, except the evidence lines.
pub(super) fn parts(
    diagnosis: &Diagnosis,
    why: &Why,
    answer: &Answer<'_>,
    words: &Words,
) -> Vec<Part> {
    let builder = ItemBuilder { diagnosis, words, why: &words.why };
    let is_healthy = matches!(diagnosis.verdict.primary, Some(Code::HEALTHY | Code::TRANSIENT));
    // For a cluster that is certainly healthy, do not list causes that lack evidence.
    let is_certain = is_healthy && diagnosis.verdict.confidence == Confidence::High;
    let follow = builder.consequences(&why.tree, answer);
    // Skip causes shown elsewhere: among the consequences, in a healthy answer that names a past
    // fault, or among the leads.
    let is_new = |other: &&Other| match &other.against {
        Against::Missing { .. } => diagnosis.verdict.primary.is_some() && !is_certain,
        Against::Follows { .. } => !is_healthy && !is_among(&follow, other.code),
        _ => !is_healthy,
    };
    let others = why.others.iter().filter(is_new).take(if is_healthy {
        MAX_OPEN_CAUSES
    } else {
        MAX_OTHER_CAUSES
    });
    let looked_at = why
        .looked_at
        .iter()
        .filter(|_| is_healthy)
        .take(MAX_EVIDENCE_KINDS)
        .map(|looked| builder.looked(looked))
        .collect();
    let gaps = diagnosis.undecided.iter().filter(|_| is_healthy).map(|gap| Item {
        text: with_how(in_sentence(&gap.why), Some(gap), words),
        command: Some(gap.ask.clone()),
        ..Item::default()
    });
    let others = gaps.chain(others.map(|other| builder.other(other))).collect();
    let leads = why.leads.iter().map(|lead| builder.lead(lead)).collect();
    let part = |title, items| Part { title, items };
    let parts = [
        part(words.why.follows, follow),
        part(words.why.leads, leads),
        part(words.why.looked_at, looked_at),
        part(if is_healthy { words.why.open } else { words.why.others }, others),
    ];
    parts.into_iter().filter(|part| !part.items.is_empty()).collect()
}

/// Whether a code appears in these items or their consequences.
fn is_among(items: &[Item], code: Code) -> bool {
    items.iter().any(|item| item.name == code.as_str() || is_among(&item.below, code))
}

struct ItemBuilder<'a> {
    diagnosis: &'a Diagnosis,
    words: &'a Words,
    why: &'a WhyWords,
}

impl ItemBuilder<'_> {
    /// Returns the consequences of the finding that the verdict names.
    fn consequences(&self, tree: &[Branch], answer: &Answer<'_>) -> Vec<Item> {
        let at = answer
            .finding()
            .and_then(|named| self.diagnosis.findings.iter().position(|f| std::ptr::eq(f, named)));
        let mut remaining = MAX_CONSEQUENCES;
        at.and_then(|at| branch_of(tree, at))
            .map(|branch| self.below(branch, &mut remaining))
            .unwrap_or_default()
    }

    fn below(&self, branch: &Branch, remaining: &mut usize) -> Vec<Item> {
        let mut out = Vec::new();
        for branch in &branch.follows {
            let Some(finding) =
                self.diagnosis.findings.get(branch.finding).filter(|_| *remaining > 0)
            else {
                break;
            };
            *remaining -= 1;
            let place = line_of(self.diagnosis, finding, &self.words.text)
                .map(|line| line.place)
                .unwrap_or_default();
            let (name, sentence) = (branch.code.to_string(), in_sentence(&finding.says));
            out.push(Item {
                name,
                text: sentence,
                place,
                command: None,
                below: self.below(branch, remaining),
            });
        }
        out
    }

    fn listed(&self, items: &[&str]) -> Option<String> {
        let [between, last, _] = self.words.answer.list;
        (!items.is_empty()).then(|| join_list(items.iter().copied(), between, last))
    }

    fn kinds(&self, kinds: &[&'static str]) -> Values {
        let names: Vec<&str> = kinds.iter().map(|kind| lookup_text(self.why.kinds, kind)).collect();
        self.listed(&names).map(|names| ("kinds", names)).into_iter().collect()
    }

    fn other(&self, other: &Other) -> Item {
        let (says, command) = match &other.against {
            Against::Behind { by } => {
                (lookup_text(self.why.behind, measure_name(*by)).to_owned(), None)
            }
            Against::Follows { from } => {
                (fill(self.why.caused, &Values::from([("from", from.to_string())])), None)
            }
            Against::Over { last } => {
                let last =
                    last.as_ref().map(|last| ("last", readable(&last.escaped().to_string())));
                (fill(self.why.over, &last.into_iter().collect()), None)
            }
            Against::NotShown { looked_at } => {
                (fill(self.why.not_shown, &self.kinds(looked_at)), None)
            }
            Against::Missing { missing, ask } => {
                (fill(self.why.missing, &self.kinds(missing)), Some(ask.clone()))
            }
        };
        Item { name: other.code.to_string(), text: says, command, ..Item::default() }
    }

    fn lead(&self, lead: &Lead) -> Item {
        let values = Values::from([("signs", lead.signs.to_string()), ("of", lead.of.to_string())]);
        let fits = (lead.signs > 0).then(|| fill(self.why.fits, &values));
        let alike =
            lead.percent.map(|n| fill(self.why.alike, &Values::from([("percent", n.to_string())])));
        let says =
            fits.into_iter().chain(alike).collect::<Vec<_>>().join(self.words.answer.list[2]);
        let gap = self.diagnosis.undecided.iter().find(|gap| gap.code == lead.code);
        let (says, command) = (with_how(says, gap, self.words), gap.map(|gap| gap.ask.clone()));
        let place = lead
            .evidence
            .first()
            .map(|shown| place(self.diagnosis, shown, None))
            .unwrap_or_default();
        Item { name: lead.code.to_string(), text: says, place, command, below: Vec::new() }
    }

    fn looked(&self, looked: &Looked) -> Item {
        let more = looked.codes.len().saturating_sub(MAX_CODES_PER_KIND);
        let more =
            (more > 0).then(|| fill(self.why.more, &Values::from([("n", more.to_string())])));
        let codes = looked
            .codes
            .iter()
            .take(MAX_CODES_PER_KIND)
            .map(|code| code.as_str())
            .chain(more.as_deref());
        let values =
            Values::from([("codes", join_list(codes, self.words.answer.list[0], self.why.or))]);
        let name = lookup_text(self.why.kinds, looked.kind).to_owned();
        Item { name, text: fill(self.why.would_show, &values), ..Item::default() }
    }
}

/// Finds the branch of the finding with index `at`, at any depth.
fn branch_of(tree: &[Branch], at: usize) -> Option<&Branch> {
    tree.iter().find_map(|branch| {
        if branch.finding == at { Some(branch) } else { branch_of(&branch.follows, at) }
    })
}

fn measure_name(measure: Measure) -> &'static str {
    match measure {
        Measure::Impact => "impact",
        Measure::Reason => "reason",
        Measure::Severity => "severity",
        Measure::Confidence => "confidence",
        Measure::Consequences => "consequences",
        Measure::Time => "time",
        Measure::Name => "name",
    }
}

/// Appends to a text where and when to run the command of a question.
fn with_how(text: String, gap: Option<&crate::diagnosis::Gap>, words: &Words) -> String {
    match gap.and_then(|gap| gap.how.as_deref()) {
        Some(how) => format!("{text}{}{how}", words.answer.list[2]).trim_start().to_owned(),
        None => text,
    }
}
