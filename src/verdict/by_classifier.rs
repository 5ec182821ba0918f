//! Refines an unproved verdict with the classifier, which was trained on earlier reports with known
//! causes.
//!
//! A cause that a rule or the heuristics name with low confidence counts as an extra sign. It stays
//! if the classifier agrees and becomes one of several leads otherwise. Without a description from
//! the user, the classifier only contributes leads. If a member answered, it can only question a
//! weak "healthy". The thresholds were chosen on reports that neither the rules nor the classifier
//! had seen (`benches/accuracy.md`).

use super::{Case, VerdictBuilder};
use crate::{
    catalog::Release,
    diagnosis::{Code, Confidence, Gap, Severity},
    heuristics::{MAX_LEADS, ReportFeatures, weigh},
    rules::{self, Nature, Rule, Trait, has_read, is_gateway_only_rejected_client},
    sort::StableSort,
    state::{present::shutdown, witness::Witness},
};

/// The probability above which a cause is named.
const MIN_CAUSE_PROBABILITY: f64 = 0.4;

/// The probability above which the cluster is declared healthy. It is high because a wrong
/// "healthy" ends the investigation.
const MIN_HEALTHY_PROBABILITY: f64 = 0.95;

/// Below this probability of health, a healthy verdict needs a measurement, or every error line
/// must be known to be harmless.
const MIN_PLAUSIBLE_HEALTH_PROBABILITY: f64 = 0.2;

/// The factor applied to the probability of a cause that a rule or the heuristics name with low
/// confidence.
const CURRENT_CAUSE_BOOST: f64 = 5.0;

/// The factor applied to a well-supported verdict: health backed by a known harmless line, a
/// measurement or a recovered fault, or a cause backed by a count, a measurement or the whole text.
const SUPPORTED_CAUSE_BOOST: f64 = 50.0;

/// Minimum number of known features for a text that does not mention etcd to count as being about
/// etcd.
const MIN_KNOWN_FEATURES: usize = 15;

/// Maximum number of texts in a hand-assembled report. For collector output, the missing parts are
/// known.
pub(super) const MAX_REPORT_TEXTS: usize = 8;

/// The probability below which a cause is not worth listing as a lead.
const MIN_LEAD_PROBABILITY: f64 = 0.05;

/// The diagnosis of a published defect of etcd.
const DEFECT: Code = Code::VERSION_KNOWN_BUG;

/// The classifier's assessment of the current verdict.
enum Opinion {
    /// The classifier agrees or has nothing to add.
    Agrees,
    /// Nothing is wrong.
    Healthy,
    /// The report has this cause.
    Cause(Code),
    /// Several causes are possible.
    Open,
}

impl<'e> Case<'e> {
    /// Returns the report's features, unless the evidence contains answers from members.
    fn features_if_unanswered(self) -> Option<ReportFeatures<'e>> {
        (!self.facts.has_answers()).then(|| self.report_features()).flatten()
    }

    /// Returns the features of a hand-assembled report about etcd.
    pub(super) fn report_features(self) -> Option<ReportFeatures<'e>> {
        if !self.is_chosen || self.texts > MAX_REPORT_TEXTS {
            return None;
        }
        let similar = ReportFeatures::extract(self.observed, self.facts, self.knowledge)?;
        let is_familiar_prose =
            || self.observed.has_prose && similar.features().len() >= MIN_KNOWN_FEATURES;
        (self.observed.is_about_etcd || is_familiar_prose()).then_some(similar)
    }

    /// Returns the probability of each diagnosis, or nothing if the classifier does not apply.
    /// `is_open` is whether the rules left a question open.
    pub fn probabilities(self, is_open: bool) -> Vec<(Code, f64)> {
        (!is_open || self.observed.has_prose)
            .then(|| self.features_if_unanswered())
            .flatten()
            .map(|similar| similar.probabilities())
            .unwrap_or_default()
    }
}

impl<'e> VerdictBuilder<'e> {
    /// Names the most likely cause or leaves it open, and replaces the leads.
    pub(super) fn by_classifier(&mut self) {
        let Some(similar) = self.applicable_features() else { return };
        let Some(chances) = self.probabilities(&similar) else { return };
        let doubted = match self.opinion(&similar, &chances) {
            Opinion::Agrees => None,
            Opinion::Cause(code) if self.is_primary(code) => None,
            Opinion::Cause(code) => {
                let doubted = self.withdraw();
                if !self.is_primary(code) {
                    self.add_finding(similar.finding(code, self.case.facts, self.words));
                }
                doubted
            }
            Opinion::Healthy => {
                let doubted = self.withdraw();
                if self.ranked.primary.is_none() {
                    self.declare_healthy(Code::HEALTHY, Vec::new());
                    return self.leads.clear();
                }
                doubted
            }
            Opinion::Open => self.withdraw(),
        };
        self.leads = self.likely_causes(&similar, &chances, doubted);
    }

    /// Withdraws a weak healthy verdict if complaints like the user's were rarely harmless, and
    /// makes their causes the leads. A harmless line or a clean table does not explain the
    /// complaint next to it.
    pub(super) fn by_complaint(&mut self) {
        let is_thin = self.is_healthy()
            && self.ranked.confidence == Confidence::Low
            && self.case.observed.has_prose
            // Answers that were bad and are good again explain the complaint.
            && self.case.facts.earlier.comebacks.is_empty();
        let similar = is_thin
            .then(|| self.case.report_features())
            .flatten()
            .filter(|similar| !similar.is_answered && !similar.is_curious);
        let Some(similar) = similar.filter(ReportFeatures::has_complaint) else { return };
        let chances = similar.complaint_probabilities();
        // Causes that the evidence rules out count toward health.
        let has_leader =
            self.case.facts.statuses.iter().any(|(_, status)| status.value.is_leader == Some(true));
        let is_ruled_out = |code: Code| {
            code == Code::QUORUM_LOST && has_leader
                || similar.is_running && rules::has_trait(code, Trait::OfTheStart)
        };
        let ruled_out: f64 =
            chances.iter().filter(|(code, _)| is_ruled_out(*code)).map(|(_, chance)| chance).sum();
        // Any kind of report can turn out to be a known bug, so that probability counts for neither
        // side.
        let others = 1.0 - combined_probability(&chances, DEFECT);
        if chances.is_empty()
            || health_probability(&chances) + ruled_out >= MIN_PLAUSIBLE_HEALTH_PROBABILITY * others
        {
            return;
        }
        self.wellbeing.all_known = false;
        // Reopen the causes that rules ruled out on equally weak evidence.
        if self.case.facts.measured.is_empty() {
            self.denied.clear();
        }
        self.withdraw();
        self.leads = self.likely_causes(&similar, &chances, None);
    }

    /// Returns the most likely causes as questions, reusing the wording of the present leads.
    /// `doubted` is the withdrawn cause.
    fn likely_causes(
        &self,
        similar: &ReportFeatures<'_>,
        chances: &[(Code, f64)],
        doubted: Option<Code>,
    ) -> Vec<Gap> {
        let likely = chances
            .iter()
            .filter(|(_, chance)| *chance > MIN_LEAD_PROBABILITY)
            .map(|(code, _)| *code);
        let lead = |code: Code| {
            let rule = Rule::of(code)
                .filter(|_| !(similar.is_running && rules::has_trait(code, Trait::OfTheStart)));
            self.leads
                .iter()
                .find(|lead| lead.code == code)
                .cloned()
                .or_else(|| rule?.resemblance(self.case.facts, self.words))
        };
        likely
            .filter(|code| self.is_worth_asking(*code, doubted))
            .take(MAX_LEADS)
            .filter_map(lead)
            .collect()
    }

    /// Returns the report's features if the classifier may change the verdict.
    fn applicable_features(&self) -> Option<ReportFeatures<'e>> {
        let (current, has_speech) = (self.ranked.primary, self.case.observed.has_prose);
        // The logs of members that were all stopped in order resemble those of many faults.
        let facts = self.case.facts;
        if !has_speech && Witness::all(facts).len() > 1 && shutdown(facts).is_some() {
            return None;
        }
        // On other releases the same words had other causes, so the classifier cannot judge a known
        // bug.
        let is_defect = self
            .ranked
            .findings
            .first()
            .is_some_and(|first| self.is_primary(first.code) && !first.defects.is_empty());
        let is_proved = current.is_some() && self.ranked.confidence > Confidence::Low || is_defect;
        // A rule's finding (even a recovered one) or open question is better than a guess.
        let has_found =
            self.ranked.findings.iter().any(|finding| finding.severity > Severity::Info);
        let is_read = (!self.open.is_empty() || has_found) && !has_speech;
        if is_proved || is_read {
            return None;
        }
        let similar = self.case.features_if_unanswered()?;
        // Skip the classifier if a log shows an elected leader, a serving member and only harmless
        // errors.
        let is_sound = similar.is_answered || self.is_healthy() && similar.is_serving;
        // Routine output appears in reports of every kind.
        let is_quiet = !has_speech
            && !self.wellbeing.is_troubled
            && current.is_none()
            && self.leads.is_empty()
            && !similar.complains();
        (!is_sound && !is_quiet).then_some(similar)
    }

    /// Returns the probability of each diagnosis, counting the current verdict as a sign.
    fn probabilities(&self, similar: &ReportFeatures<'_>) -> Option<Vec<(Code, f64)>> {
        let (facts, current) = (self.case.facts, self.ranked.primary);
        let mut alike = similar.probabilities();
        merge_refuted_quorum_loss(&mut alike, similar);
        if is_gateway_only_rejected_client(facts) {
            alike.retain(|(code, _)| *code != Code::BAD_CERT);
        }
        // The classifier cannot assess a cause that it was not trained on.
        if current.is_some_and(|current_code| {
            !current_code.is_healthy() && alike.iter().all(|(code, _)| *code != current_code)
        }) {
            return None;
        }
        if self.is_healthy()
            && self.case.observed.has_prose
            && !similar.is_explained
            && health_probability(&alike) < MIN_PLAUSIBLE_HEALTH_PROBABILITY
        {
            return Some(alike);
        }
        let has_reason = similar.has_harmless_line
            || !facts.measured.is_empty()
            || !self.ranked.findings.is_empty();
        let is_reasoned =
            self.is_healthy() && has_reason || current.is_some_and(|code| similar.is_firm(code));
        Some(boost_current_cause(
            alike,
            current,
            if is_reasoned { SUPPORTED_CAUSE_BOOST } else { CURRENT_CAUSE_BOOST },
        ))
    }

    fn opinion(&self, similar: &ReportFeatures<'_>, chances: &[(Code, f64)]) -> Opinion {
        let Some(&(code, chance)) = chances.first().filter(|_| self.case.observed.has_prose) else {
            return Opinion::Agrees;
        };
        // "Some known bug" is not a useful verdict; a known bug is identified by its output.
        let can_be_named = is_trouble(code) && code != DEFECT;
        // A cause shown by the whole text is kept unless another nameable cause is more likely.
        let keeps_primary = self.ranked.primary.is_some_and(|primary_code| {
            similar.is_firm(primary_code) && (primary_code == code || !can_be_named)
        });
        if keeps_primary || code.is_healthy() && self.is_healthy() && chance > MIN_CAUSE_PROBABILITY
        {
            Opinion::Agrees
        } else if code.is_healthy()
            && chance > MIN_HEALTHY_PROBABILITY
            && !self.wellbeing.is_contradicted
            && !similar.has_active_problem
        {
            Opinion::Healthy
        } else if can_be_named
            && combined_probability(chances, code) > MIN_CAUSE_PROBABILITY
            && !similar.is_refuted(code)
            && (self.is_primary(code) || self.has_sign_of(code))
        {
            Opinion::Cause(code)
        } else {
            Opinion::Open
        }
    }

    /// Whether the cause accounts for any sign in the evidence. Otherwise a headline would have no
    /// observation to cite, and the cause is only a lead.
    fn has_sign_of(&self, code: Code) -> bool {
        let Case { observed, facts, knowledge, .. } = self.case;
        weigh(observed, facts, knowledge).iter().any(|support| support.code == code)
    }

    /// Whether a likely cause is a lead.
    fn is_worth_asking(&self, code: Code, doubted: Option<Code>) -> bool {
        let facts = self.case.facts;
        // Trust a rule that ruled out the cause from metrics or log lines.
        let is_denied =
            self.denied.contains(&code) && (!facts.measured.is_empty() || has_read(code, facts));
        // A known bug is only a useful lead if the etcd release is known.
        let is_etcds = |release: &Release| {
            facts.defects.all.iter().any(|defect| defect.affects_series(*release))
        };
        let has_release = || {
            facts.defects.releases.iter().any(is_etcds)
                || facts.members.iter().any(|m| m.version.is_some())
        };
        is_trouble(code)
            && (code != DEFECT || has_release())
            && (!is_denied && !self.is_found(code) || doubted == Some(code))
    }
}

/// Whether a code is neither health nor a mere note.
fn is_trouble(code: Code) -> bool {
    Rule::of(code).is_some_and(|rule| rule.nature != Nature::Note)
}

fn health_probability(chances: &[(Code, f64)]) -> f64 {
    chances.iter().filter(|(code, _)| code.is_healthy()).map(|(_, chance)| chance).sum()
}

/// Returns the probability of a diagnosis. Member down and quorum lost are summed, since a report
/// of one often turns out to be the other.
fn combined_probability(chances: &[(Code, f64)], code: Code) -> f64 {
    chances
        .iter()
        .filter(|(other, _)| *other == code || code.is_absence() && other.is_absence())
        .map(|(_, chance)| chance)
        .sum()
}

/// Moves the probability of lost quorum to member down if the signs contradict a lost quorum.
fn merge_refuted_quorum_loss(chances: &mut [(Code, f64)], similar: &ReportFeatures<'_>) {
    let refuted = chances
        .iter()
        .position(|(code, _)| *code == Code::QUORUM_LOST && similar.is_refuted(*code));
    if let Some(away) = chances
        .iter()
        .position(|(code, _)| *code == Code::MEMBER_DOWN)
        .filter(|_| refuted.is_some())
    {
        let lost = refuted
            .and_then(|at| chances.get_mut(at))
            .map_or(0.0, |(_, chance)| std::mem::take(chance));
        chances.get_mut(away).into_iter().for_each(|(_, chance)| *chance += lost);
        chances.stable_sort_by(|a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
    }
}

/// Multiplies the probability of the current cause by `factor`, then normalizes and sorts the list.
fn boost_current_cause(
    mut chances: Vec<(Code, f64)>,
    current: Option<Code>,
    factor: f64,
) -> Vec<(Code, f64)> {
    chances
        .iter_mut()
        .filter(|(code, _)| Some(*code) == current)
        .for_each(|(_, chance)| *chance *= factor);
    let whole: f64 = chances.iter().map(|(_, chance)| chance).sum();
    chances.iter_mut().for_each(|(_, chance)| *chance /= whole);
    chances.stable_sort_by(|a, b| b.1.total_cmp(&a.1).then(a.0.cmp(&b.0)));
    chances
}
