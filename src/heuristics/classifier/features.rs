//! Extracts the classifier's features from the words and signs of a report.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    bundle::Quote,
    catalog::{SignId, Strength, sign},
    diagnosis::{Code, Confidence, Evidence, Finding, Impact},
    facts::Facts,
    heuristics::{
        FeatureId, Knowledge,
        measured::measured,
        scan::observed::ObservedSigns,
        signs::{SignState, UNEXPLAINED_SIGNS, signs},
    },
    rules::{RULES, Rule},
    sort::StableSort,
    words::Words,
};

/// Maximum number of lines shown in a finding.
const MAX_EVIDENCE_LINES: usize = 3;

/// Signs of an etcd that ended, or does not start again.
const EXIT_SIGNS: [SignId; 6] = [
    sign::PROCESS_ENDED,
    sign::HOLDER_ENDED,
    sign::START_FAILED,
    sign::START_HANGS,
    sign::START_BREAKS_OFF,
    sign::ENDS_AGAIN,
];

/// Words and ideas that users and programs use to report a failure.
const COMPLAINTS: &[&str] = &[
    "<failed>",
    "<broken>",
    "<refused>",
    "<in-vain>",
    "<complains>",
    "<wrong>",
    "<dead>",
    "<lacks>",
    "error",
    "errors",
    "failed",
    "cannot",
    "unable",
    "timeout",
];

/// Further ideas that users use to report a problem. Actions such as renew, remove or restart do
/// not count.
const TROUBLES: &[&str] = &[
    "<slow>",
    "<busy>",
    "<full>",
    "<gone>",
    "<grows>",
    "<suffers>",
    "<stalls>",
    "<differ>",
    "<disagree>",
    "<is-kept>",
    "<expired>",
    "<large>",
    "<many>",
    "<lag>",
    "<taken>",
    "<oom>",
    "not",
    "never",
    "only",
];

/// The features of a report, as input for the classifier.
#[derive(Debug)]
pub struct ReportFeatures<'k> {
    knowledge: &'k Knowledge,
    features: BTreeSet<FeatureId>,
    /// The features of the user's prose, including the problem signs in it.
    written: BTreeSet<FeatureId>,
    /// The informative lines, each with its features.
    lines: Vec<(Quote, BTreeSet<FeatureId>)>,
    /// Whether the report has a line that is known to be harmless.
    pub has_harmless_line: bool,
    /// Whether all errors in the report are known to be harmless.
    pub is_explained: bool,
    /// Whether the user reports that everything works and only asks about harmless lines.
    pub is_curious: bool,
    /// Whether the report asks a question with a known answer.
    pub is_answered: bool,
    /// Whether program output shows an ongoing problem, or the user reports that writes fail.
    pub has_active_problem: bool,
    /// Whether program output shows a serving member with a leader, and no problem.
    pub is_serving: bool,
    /// Whether program output shows a serving member with a leader, and no exit.
    pub is_running: bool,
    /// The diagnoses backed by a count, a measurement or a whole text rather than by words alone.
    firm: BTreeSet<Code>,
    /// The diagnoses that signs contradict.
    refuted: BTreeSet<Code>,
}

impl<'k> ReportFeatures<'k> {
    /// Extracts the features. Returns `None` for a long log, which contains the words of every
    /// cause.
    pub fn extract(
        observed: &ObservedSigns,
        facts: &Facts,
        knowledge: &'k Knowledge,
    ) -> Option<Self> {
        let text = observed.text_features.of_report(knowledge)?;
        let (mut features, mut written) = (text.features.clone(), text.written.clone());
        let mut lines: Vec<_> = text
            .informative
            .iter()
            .map(|line| (line.quote.clone(), line.features.clone()))
            .collect();
        let signs = signs(observed, facts, knowledge);
        let is_excused = signs.values().any(|state| !state.kind.why.is_empty());
        let is_wrong = |(at, state): (&SignId, &SignState<'_>)| {
            state.is_bad && !state.is_over || UNEXPLAINED_SIGNS.contains(at)
        };
        let is_explained = is_excused && !signs.iter().any(is_wrong);
        let is_answered = signs.values().any(|state| state.kind.is_question);
        let is_hurt = signs.values().any(|state| {
            state.is_bad
                && !state.is_over
                && !state.sign.is_from_prose
                && state.sign.strength < Strength::Weak
        });
        let is_hurt = is_hurt || signs.contains_key(&sign::OUTAGE_TOLD);
        let has = |at: SignId| signs.contains_key(&at);
        let is_curious = is_explained && has(sign::SAYS_IT_WORKS) && has(sign::ASKS_IF_HARMLESS);
        let serves = has(sign::MEMBER_SERVES) && has(sign::LEADER_THERE);
        let is_serving = serves && !signs.iter().any(is_wrong);
        let is_running = serves && !EXIT_SIGNS.iter().any(|at| has(*at));
        let counted =
            [sign::MAJORITY_GONE].into_iter().chain(measured(facts).into_iter().map(|(at, _)| at));
        // A composite sign is as firm as a recognized part of it.
        let is_made = |state: &SignState<'_>| {
            state.kind.all_of.iter().any(|part| observed.recognised.contains(part))
        };
        let made = signs.iter().filter(|(_, state)| is_made(state)).map(|(at, _)| *at);
        let firm: BTreeSet<SignId> = counted
            .chain(made)
            .chain(observed.recognised.iter().copied())
            .filter(|at| signs.contains_key(at))
            .collect();
        let firm = RULES
            .iter()
            .filter(|rule| rule.signs.own().any(|at| firm.contains(at)))
            .map(|rule| rule.code)
            .collect();
        let is_refuted = |rule: &&Rule| rule.signs.against.iter().any(|at| signs.contains_key(at));
        let refuted = RULES.iter().filter(is_refuted).map(|rule| rule.code).collect();
        for state in signs.values() {
            let name = if state.is_over {
                format!("[{} over]", state.kind.name)
            } else {
                format!("[{}]", state.kind.name)
            };
            let Some(feature) = knowledge.classifier.feature(&name) else { continue };
            features.insert(feature);
            written.extend(Some(feature).filter(|_| state.is_bad && state.sign.is_from_prose));
            for quote in &state.sign.quotes {
                match lines.iter_mut().find(|(known, _)| known.citation() == quote.citation()) {
                    Some((_, features)) => features.extend([feature]),
                    None => lines.push((quote.clone(), BTreeSet::from([feature]))),
                }
            }
        }
        Some(Self {
            knowledge,
            features,
            written,
            lines,
            has_harmless_line: is_excused,
            is_explained,
            is_curious,
            is_answered,
            has_active_problem: is_hurt,
            is_serving,
            is_running,
            firm,
            refuted,
        })
    }

    /// Returns the classifier features present in the report.
    pub fn features(&self) -> &BTreeSet<FeatureId> {
        &self.features
    }

    /// Whether any line of the report mentions a failure.
    pub fn complains(&self) -> bool {
        let is_in = |name: &&str| {
            self.knowledge
                .classifier
                .feature(name)
                .is_some_and(|feature| self.features.contains(&feature))
        };
        COMPLAINTS.iter().any(is_in)
    }

    /// Whether the user's own prose mentions a problem.
    pub fn has_complaint(&self) -> bool {
        let is_in = |name: &&str| {
            self.knowledge
                .classifier
                .feature(name)
                .is_some_and(|feature| self.written.contains(&feature))
        };
        COMPLAINTS.iter().chain(TROUBLES).any(is_in)
    }

    /// Returns the probability of each diagnosis, most likely first.
    pub fn probabilities(&self) -> Vec<(Code, f64)> {
        self.probabilities_for(&self.features)
    }

    /// Returns the probabilities based on the user's complaint alone, ignoring the harmless lines
    /// next to it.
    pub fn complaint_probabilities(&self) -> Vec<(Code, f64)> {
        self.probabilities_for(&self.written)
    }

    fn probabilities_for(&self, features: &BTreeSet<FeatureId>) -> Vec<(Code, f64)> {
        let codes: BTreeMap<&str, Code> = RULES
            .iter()
            .map(|rule| rule.code)
            .chain([Code::HEALTHY, Code::TRANSIENT])
            .map(|code| (code.as_str(), code))
            .collect();
        let chances = self.knowledge.classifier.probabilities(features);
        chances.into_iter().filter_map(|(code, chance)| Some((*codes.get(code)?, chance))).collect()
    }

    /// Whether a diagnosis is backed by more than words.
    pub fn is_firm(&self, code: Code) -> bool {
        self.firm.contains(&code)
    }

    /// Whether a sign contradicts a diagnosis.
    pub fn is_refuted(&self, code: Code) -> bool {
        self.refuted.contains(&code)
    }

    /// Builds a finding for `code` from the lines that support it most.
    pub fn finding(&self, code: Code, facts: &Facts, words: &Words) -> Option<Finding> {
        let weight = |features: &BTreeSet<FeatureId>| -> f64 {
            features
                .iter()
                .map(|feature| self.knowledge.classifier.weight(*feature, code.as_str()))
                .sum()
        };
        let mut lines: Vec<(f64, &Quote)> =
            self.lines.iter().map(|(quote, features)| (weight(features), quote)).collect();
        lines.stable_sort_by(|a, b| {
            b.0.total_cmp(&a.0).then_with(|| a.1.citation().cmp(b.1.citation()))
        });
        let speaking = lines.iter().filter(|(weight, _)| *weight > 0.0).take(MAX_EVIDENCE_LINES);
        // Always show at least one line, even if none has a positive weight.
        let shown = speaking.chain(lines.first().filter(|(weight, _)| *weight <= 0.0));
        let evidence = shown.map(|(_, quote)| Evidence::alike((*quote).clone())).collect();
        // The impact of other symptoms cannot be attributed to a guessed cause.
        Rule::of(code)?.likely(evidence, (Confidence::Low, Impact::Unknown), None, facts, words)
    }
}
