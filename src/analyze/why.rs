//! Explains a verdict: the rules' results for the other causes, and why the primary cause ranks
//! above them.

use std::cmp::Reverse;

use super::{Evidence, sources};
use crate::{
    diagnosis::{
        Against, Code, Diagnosis, Finding, Gap, Kinship, Lead, Looked, Measure, Other, Outcome,
        Severity, State, Why, measure, tree,
    },
    heuristics::{CauseSupport, weigh},
    rules::{CAUSES, Rule, RuleRelations},
    sort::StableSort,
    verdict::is_backup_fault,
    words::Words,
};

/// Maximum number of causes that a verdict is compared with.
const MAX_OTHER_CAUSES: usize = 8;

/// The rule results and signs, computed again for the explanation.
struct Explainer<'a> {
    evidence: &'a Evidence,
    diagnosis: &'a Diagnosis,
    words: &'a Words,
    /// The result of each rule, the more common cause first.
    outcomes: Vec<(&'static Rule, Outcome)>,
    /// The signs for each cause, the more likely cause first.
    weighed: Vec<CauseSupport>,
}

/// Explains a diagnosis that was made from this evidence.
pub fn why(evidence: &Evidence, diagnosis: &Diagnosis, words: &Words) -> Why {
    if diagnosis.separate_clusters.is_some() {
        // The rules saw too little to rule out any other cause.
        let (others, leads, looked_at) = (Vec::new(), Vec::new(), Vec::new());
        return Why { tree: tree(&diagnosis.findings), others, leads, looked_at };
    }
    let explainer = Explainer {
        evidence,
        diagnosis,
        words,
        outcomes: CAUSES.iter().map(|rule| (*rule, outcome(rule, evidence, words))).collect(),
        weighed: weigh(&evidence.heard, &evidence.facts, &evidence.knowledge),
    };
    let mut others = explainer.found();
    others.extend(explainer.not_found());
    others.truncate(MAX_OTHER_CAUSES);
    Why {
        tree: tree(&diagnosis.findings),
        others,
        leads: explainer.leads(),
        looked_at: explainer.looked_at(),
    }
}

/// Applies a rule. It cannot rule out its cause if lines of that cause were kept from it.
fn outcome(rule: &Rule, evidence: &Evidence, words: &Words) -> Outcome {
    match rule.apply(&evidence.facts, words) {
        Outcome::Pass if has_lines_left_out(rule, evidence) => Outcome::Unknown(None),
        outcome => outcome,
    }
}

fn has_lines_left_out(rule: &Rule, evidence: &Evidence) -> bool {
    rule.code == Code::DISK_IO_ERROR && !evidence.left_out.disk_errors.is_empty()
}

impl Explainer<'_> {
    /// Returns the verdict's primary finding.
    fn primary(&self) -> Option<&Finding> {
        let code = self.diagnosis.verdict.primary?;
        self.diagnosis.findings.iter().find(|f| f.code == code)
    }

    /// Returns the other causes that were found.
    fn found(&self) -> Vec<Other> {
        let first = self.primary();
        let against = |f: &Finding| match (f.explained_by, f.state) {
            (Some(from), _) => Some(Against::Follows { from }),
            (None, State::Recovered) => {
                Some(Against::Over { last: f.last_seen.as_ref().map(Into::into) })
            }
            (None, State::Active)
                if is_backup_fault(f.code) && first.is_some_and(|it| !is_backup_fault(it.code)) =>
            {
                Some(Against::Behind { by: Measure::Impact })
            }
            (None, State::Active) => {
                first.map(|first| Against::Behind { by: measure(first, f, &RuleRelations) })
            }
        };
        // Skip findings that are only symptoms of another one.
        let is_cause = |f: &&Finding| {
            f.severity > Severity::Info
                && (f.explained_by.is_none() || RuleRelations.says_why(f.code))
        };
        let is_other = |f: &&Finding| first.is_none_or(|first| first.code != f.code);
        let mut out: Vec<Other> = Vec::new();
        for f in self.diagnosis.findings.iter().filter(is_cause).filter(is_other) {
            if !out.iter().any(|other| other.code == f.code) {
                out.extend(against(f).map(|against| Other { code: f.code, against }));
            }
        }
        out
    }

    /// Returns similar causes that were not found, most similar first. For a healthy cluster,
    /// returns the causes that could not be checked.
    fn not_found(&self) -> Vec<Other> {
        let is_open = |code: Code| self.diagnosis.undecided.iter().any(|gap| gap.code == code);
        let is_known =
            |code: Code| self.diagnosis.findings.iter().any(|f| f.code == code) || is_open(code);
        let mut rivals: Vec<_> =
            self.outcomes.iter().filter(|(rule, _)| !is_known(rule.code)).collect();
        if self.diagnosis.verdict.primary.is_some_and(Code::is_healthy) {
            rivals.retain(|(_, outcome)| matches!(outcome, Outcome::Unknown(_)));
            rivals.stable_sort_by_key(|(rule, _)| !has_lines_left_out(rule, self.evidence));
        } else {
            rivals.retain(|(rule, _)| self.similarity(rule) > (0, 0, 0));
            rivals.stable_sort_by_key(|(rule, _)| Reverse(self.similarity(rule)));
        }
        rivals.into_iter().filter_map(|(rule, outcome)| self.other(rule, outcome)).collect()
    }

    /// Rates a cause's similarity to the primary one: by the findings it would explain, then by
    /// shared symptoms, then by whether it has signs. Without a primary cause, only signs count.
    fn similarity(&self, rule: &Rule) -> (usize, usize, usize) {
        let signs = self.signs_of(rule.code);
        let Some(first) = self.primary() else { return (0, 0, signs) };
        let explains = |code: &Code| rule.explains.contains(code);
        let shown = self
            .diagnosis
            .findings
            .iter()
            .filter(|f| f.code == first.code || f.explained_by == Some(first.code));
        let shared =
            RuleRelations.explains(first.code).iter().filter(|code| explains(code)).count();
        (shown.filter(|f| explains(&f.code)).count(), shared, signs.min(1))
    }

    fn signs_of(&self, code: Code) -> usize {
        self.weighed.iter().find(|weighed| weighed.code == code).map_or(0, |weighed| weighed.signs)
    }

    fn other(&self, rule: &Rule, outcome: &Outcome) -> Option<Other> {
        let (looked_at, missing) = sources::present_and_missing(rule, self.evidence);
        // If some evidence is present, only the rule knows what is missing, and its command asks
        // for that.
        let missing = if looked_at.is_empty() { missing } else { Vec::new() };
        let ask = |gap: &Option<Gap>| {
            let mut gap = gap
                .clone()
                .unwrap_or_else(|| rule.deciding_command(&self.evidence.facts, self.words));
            super::NextSteps::new(self.evidence, false, self.words).revise_question(&mut gap);
            gap.ask
        };
        let against = match outcome {
            Outcome::Pass => Against::NotShown { looked_at },
            Outcome::Unknown(gap) => Against::Missing { missing, ask: ask(gap) },
            Outcome::Fail(_) | Outcome::NotApplicable => return None,
        };
        Some(Other { code: rule.code, against })
    }

    /// Returns the evidence for each possible cause if the verdict has no primary cause.
    fn leads(&self) -> Vec<Lead> {
        if self.diagnosis.verdict.primary.is_some() {
            return Vec::new();
        }
        let is_open =
            self.outcomes.iter().any(|(_, outcome)| matches!(outcome, Outcome::Unknown(Some(_))));
        let chances = self.evidence.case().probabilities(is_open);
        let lead = |gap: &Gap| {
            let weighed = self.weighed.iter().find(|weighed| weighed.code == gap.code);
            let percent = chances
                .iter()
                .find(|(code, _)| *code == gap.code)
                .map(|(_, chance)| (chance * 100.0).round() as u8);
            let evidence = weighed.map(|weighed| weighed.evidence.clone()).unwrap_or_default();
            let (signs, of) =
                weighed.map_or((0, 0), |weighed| (weighed.signs, weighed.total_signs));
            (signs > 0 || percent.is_some()).then_some(Lead {
                code: gap.code,
                signs,
                of,
                percent,
                evidence,
            })
        };
        self.diagnosis
            .undecided
            .iter()
            .filter(|gap| !gap.code.is_healthy())
            .filter_map(lead)
            .collect()
    }

    /// Returns the kinds of evidence that are present, each with the causes that it would have
    /// shown.
    fn looked_at(&self) -> Vec<Looked> {
        let mut out: Vec<Looked> = Vec::new();
        let is_cause = |rule: &Rule| rule.severity > Severity::Info;
        let passed = self
            .outcomes
            .iter()
            .filter(|(rule, outcome)| *outcome == Outcome::Pass && is_cause(rule));
        for (rule, kinds) in
            passed.map(|(rule, _)| (rule, sources::present_and_missing(rule, self.evidence).0))
        {
            for kind in kinds {
                match out.iter_mut().find(|looked| looked.kind == kind) {
                    Some(looked) => looked.codes.push(rule.code),
                    None => out.push(Looked { kind, codes: vec![rule.code] }),
                }
            }
        }
        out.stable_sort_by_key(|looked| Reverse(looked.codes.len()));
        out
    }
}
