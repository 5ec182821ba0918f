//! Reaches the verdict in four steps: rules, signs, the classifier, and finally the open questions.
//!
//! Each step only decides what the earlier steps left open. A rule that had evidence is not
//! overruled, and the user's prose is never proof.

mod by_classifier;
mod by_files;
mod by_recording;
mod by_risks;
mod by_signs;
mod one_advice;
mod open;

use std::cell::OnceCell;

pub(crate) use self::by_files::is_backup_fault;
use self::by_recording::Recording;
use crate::{
    diagnosis::{
        ClientRow, Code, Confidence, EpisodeRow, Evidence, Finding, Gap, Ground, History, Impact,
        Kinship, Outcome, Ranked, RuleCounts, Severity, State, Status, Wellbeing, rank,
    },
    facts::Facts,
    heuristics::{Judgement, Knowledge, ObservedSigns, judge},
    rules::{RULES, Rule, RuleRelations, Trait, can_wait, has_trait, health},
    state::{recorded::Recorded, status::status, witness::is_of_server},
    words::Words,
};

/// The inputs to a verdict.
#[derive(Clone, Copy, Debug)]
pub struct Case<'e> {
    /// The facts gathered from the evidence.
    pub facts: &'e Facts,
    /// The signs found in the evidence.
    pub observed: &'e ObservedSigns,
    /// The tables that define the signs.
    pub knowledge: &'e Knowledge,
    /// Whether the lines were hand-picked rather than gathered by a collector.
    pub is_chosen: bool,
    /// The number of texts in the evidence.
    pub texts: usize,
    /// Whether a file or an archive was not read to its end.
    pub is_truncated: bool,
    /// Whether there are files of which nothing could be read.
    pub has_unread: bool,
}

/// The verdict and its supporting details.
#[derive(Debug)]
pub struct Decision {
    /// The findings, and the verdict on them.
    pub ranked: Ranked,
    /// The open questions, most likely first.
    pub undecided: Vec<Gap>,
    /// The evidence of health, if it determines the verdict.
    pub grounds: Vec<Ground>,
    /// The evidence for the first open question, if no cause is named.
    pub signs: Vec<Evidence>,
    /// The number of rules with each outcome.
    pub counts: RuleCounts,
    /// A description of the problem, if there is one without a named cause.
    pub trouble: Option<String>,
    /// Whether requests are slow.
    pub is_slowed: bool,
    /// Whether the cause can wait.
    pub can_wait: bool,
    /// Whether the cluster looks healthy but some files could not be read.
    pub is_unsure: bool,
    /// The first word of the report.
    pub status: Status,
    /// The episodes to tell.
    pub episodes: Vec<EpisodeRow>,
    /// The effects on known clients.
    pub clients: Vec<ClientRow>,
    /// The results of measurements over time.
    pub history: Option<History>,
}

/// The state of a verdict while it is being decided.
struct VerdictBuilder<'e> {
    case: Case<'e>,
    words: &'e Words,
    ranked: Ranked,
    wellbeing: Wellbeing,
    /// The questions that rules left.
    open: Vec<Gap>,
    /// The codes that rules had enough evidence to rule out.
    denied: Vec<Code>,
    /// The effects on known clients.
    clients: &'e [ClientRow],
    /// The result of the heuristics, computed on first use.
    judgement: OnceCell<Judgement>,
}

impl Case<'_> {
    /// Decides the verdict. `earlier` returns the findings of earlier collections that the current
    /// findings no longer include.
    pub fn decide(
        self,
        earlier: impl FnOnce(&[Finding]) -> Vec<Finding>,
        words: &Words,
    ) -> Decision {
        let (mut findings, mut open, counts, denied) = apply_rules(self.facts, words);
        let risks = findings.extract_if(.., |f| has_trait(f.code, Trait::ARisk)).collect();
        let recorded = Recorded::of(self.facts);
        let recording = Recording::new(&recorded, self.facts, words);
        recording.add_findings(&mut findings, &mut open);
        findings.extend(earlier(&findings));
        yield_to_outage(&mut findings, &open);
        one_advice::follow_files(&mut findings);
        let backup_faults = findings.extract_if(.., |f| is_backup_fault(f.code)).collect();
        let clients = health::client_rows(self.facts, words);
        let has_failing_client = clients.iter().any(ClientRow::is_active);
        // While requests fail, lower non-urgent findings to info.
        if has_failing_client || self.observed.affects_clients(self.knowledge) {
            findings
                .iter_mut()
                .filter(|f| can_wait(f.code, self.facts))
                .for_each(|f| f.severity = Severity::Info);
        }
        let mut episodes = health::episode_rows(self.facts, words);
        let mut wellbeing = health::assess(self.facts, &open, &episodes, words);
        let history = recording.history();
        recording.remove_repeated(&mut episodes);
        recording.revise_wellbeing(&mut wellbeing, history.as_ref());
        let ranked = rank(findings, &wellbeing, &RuleRelations);
        let mut remaining_signs = self.signs_without_recovered_faults(&ranked.findings);
        let is_serving = wellbeing.is_serving;
        if is_serving {
            remaining_signs
                .get_or_insert_with(|| self.observed.clone())
                .forget_past(self.knowledge);
        }
        let case = Case { observed: remaining_signs.as_ref().unwrap_or(self.observed), ..self };
        let mut builder = VerdictBuilder {
            case,
            words,
            ranked,
            wellbeing,
            open,
            denied,
            clients: &clients,
            judgement: OnceCell::new(),
        };

        if builder.wellbeing.is_serving && !builder.is_service_questioned() {
            builder.confirm_service();
        }
        let leads = builder.by_signs();
        let leads = builder.by_classifier(leads);
        let mut leads = builder.by_complaint(leads);
        // The state has judged the slow requests of a serving cluster by their times.
        if builder.is_healthy() && builder.wellbeing.is_serving && !builder.is_pasted_session() {
            leads.retain(|lead| !has_trait(lead.code, Trait::Slowness));
        }
        // The other leads keep the problem open.
        if leads.len() > 1 && builder.has_client_recovered() {
            leads.retain(|lead| lead.code != Code::QUORUM_LOST);
        }
        if leads.is_empty() {
            builder.confirm_service();
        }
        // The list of what was not seen belongs to the all-clear.
        if is_serving && builder.ranked.confidence == Confidence::Low {
            builder
                .wellbeing
                .gap
                .take_if(|_| !leads.is_empty() || builder.ranked.primary.is_none());
        }
        builder.add_backup_faults(backup_faults);
        let is_unsure = builder.doubt_health();
        let (mut undecided, is_troubled) = builder.undecided(leads);
        if builder.answer_by_files(is_troubled) {
            undecided.retain(|gap| !gap.code.is_healthy());
        }
        builder.add_risks(risks, &mut undecided, is_troubled);

        let signs = undecided
            .first()
            .filter(|_| builder.ranked.primary.is_none())
            .map(|gap| builder.evidence_for(gap));
        let is_healthy = builder.is_healthy();
        let VerdictBuilder { ranked, wellbeing, .. } = builder;
        let is_fact =
            |gap: &&Gap| (gap.code != Code::HEALTHY || wellbeing.is_told) && !gap.is_possible_cause;
        let trouble = is_troubled.then(|| {
            undecided.first().filter(is_fact).map_or(words.unexplained, |gap| &gap.why).to_owned()
        });
        let is_unhurt =
            ranked.impact == Impact::None || ranked.impact == Impact::Unknown && !is_troubled;
        let may_wait =
            ranked.also.is_empty() && ranked.primary.is_some_and(|code| can_wait(code, self.facts));
        // The part that was not read may show something urgent.
        let is_calm = is_unhurt && may_wait && !self.is_truncated && !has_failing_client;
        // Show the evidence of health only if it determines the verdict, not next to a fault.
        let decides = is_healthy || ranked.primary.is_none() && !wellbeing.is_troubled;
        let grounds = if decides { wellbeing.grounds } else { Vec::new() };
        let (signs, is_slowed) = (signs.unwrap_or_default(), wellbeing.is_slowed);
        Decision {
            status: status(&ranked, self.facts, is_calm),
            episodes,
            clients,
            history,
            ranked,
            undecided,
            grounds,
            signs,
            counts,
            trouble,
            is_slowed,
            can_wait: is_calm,
            is_unsure,
        }
    }

    /// Returns the signs without those printed between a recovered fatal error and the next start,
    /// such as a second panic or a stack trace. Signs identify lines by number, so this only works
    /// for a single text.
    fn signs_without_recovered_faults(self, findings: &[Finding]) -> Option<ObservedSigns> {
        const MAX_FAULT_LINES: u64 = 200;
        let span = |finding: &Finding| {
            let numbers = || finding.evidence.iter().map(|shown| shown.quote.citation().position());
            let (first, cure) = (numbers().min()?, numbers().max()?);
            (first < cure && cure - first <= MAX_FAULT_LINES).then(|| first..=cure - 1)
        };
        let is_stop = |finding: &&Finding| {
            Rule::of(finding.code).is_some_and(|rule| rule.explains.contains(&Code::MEMBER_DOWN))
        };
        let past = findings
            .iter()
            .filter(|finding| self.texts == 1 && finding.state == State::Recovered)
            .filter(is_stop);
        let mut remaining_signs = None;
        for span in past.filter_map(span) {
            remaining_signs.get_or_insert_with(|| self.observed.clone()).leave_out(&[span]);
        }
        remaining_signs
    }
}

impl VerdictBuilder<'_> {
    fn judgement(&self) -> &Judgement {
        self.judgement.get_or_init(|| {
            judge(self.case.observed, self.case.facts, self.case.knowledge, self.words)
        })
    }

    fn is_primary(&self, code: Code) -> bool {
        self.ranked.primary == Some(code)
    }

    fn is_healthy(&self) -> bool {
        self.ranked.primary.is_some_and(Code::is_healthy)
    }

    fn is_found(&self, code: Code) -> bool {
        self.ranked.findings.iter().any(|finding| finding.code == code)
    }

    /// Changes the findings, and ranks them anew.
    fn revise(&mut self, change: impl FnOnce(&mut Vec<Finding>)) {
        let mut findings = std::mem::take(&mut self.ranked.findings);
        change(&mut findings);
        self.ranked = rank(findings, &self.wellbeing, &RuleRelations);
    }

    /// Adds a finding that no rule produced. Returns whether there was one to add.
    fn add_finding(&mut self, finding: Option<Finding>) -> bool {
        finding.map(|finding| self.revise(|findings| findings.push(finding))).is_some()
    }

    /// Withdraws a low-confidence verdict and returns the code of its finding.
    fn withdraw(&mut self) -> Option<Code> {
        let current = self.ranked.primary?;
        (self.wellbeing.healthy, self.wellbeing.is_troubled) = (None, true);
        self.wellbeing.is_serving = false;
        self.revise(|findings| {
            findings
                .retain(|finding| finding.code != current || finding.confidence > Confidence::Low)
        });
        Some(current).filter(|code| !code.is_healthy())
    }

    /// Sets a low-confidence healthy verdict, one that no member's answer confirms. Harmless lines
    /// do not outweigh what a client went through.
    fn declare_healthy(&mut self, code: Code, grounds: Vec<Ground>) {
        if self.clients.iter().any(ClientRow::is_active) {
            return;
        }
        let code = if self.clients.is_empty() { code } else { Code::TRANSIENT };
        (self.ranked.primary, self.ranked.confidence) = (Some(code), Confidence::Low);
        (self.wellbeing.healthy, self.wellbeing.is_troubled) = (Some(Confidence::Low), false);
        self.wellbeing.grounds.extend(grounds);
    }

    /// Whether the heuristics may overturn what the logs show at their end: if the user describes a
    /// problem, or if a recent line proves a cause. A whole log has many lines that only suggest one.
    fn is_service_questioned(&self) -> bool {
        let is_proved = |finding: &Finding| finding.confidence > Confidence::Low;
        let has_complaint = || self.case.report_features().is_some_and(|text| text.has_complaint());
        self.case.observed.has_prose && has_complaint()
            || self.is_pasted_session()
            || self.judgement().finding.as_ref().is_some_and(is_proved)
    }

    /// Whether the only evidence is a client's log, which goes on after its last failure. Without a
    /// quorum the failures would not stop.
    fn has_client_recovered(&self) -> bool {
        let Case { facts, observed, knowledge, texts, .. } = self.case;
        texts == 1
            && !observed.has_prose
            && !facts.has_answers()
            && !facts.logs.iter().any(is_of_server)
            && observed.has_gone_on_without(Code::QUORUM_LOST, knowledge)
    }

    /// Whether somebody typed commands and pasted their output, which may be newer than the log.
    fn is_pasted_session(&self) -> bool {
        self.case.is_chosen && !self.case.facts.typed_commands.is_empty()
    }

    /// Raises a healthy verdict to medium confidence if the cluster is seen to serve at the end.
    fn confirm_service(&mut self) {
        if self.is_healthy() && self.wellbeing.is_serving {
            self.wellbeing.healthy = Some(Confidence::Medium);
            self.ranked.confidence = Confidence::Medium;
        }
    }

    /// Lowers the confidence of a healthy verdict if missing or unreadable files may contain the
    /// fault, or if anything affects clients. Returns whether any file was unreadable or truncated.
    fn doubt_health(&mut self) -> bool {
        if !self.is_healthy() {
            return false;
        }
        let is_unsure = self.case.has_unread || self.case.is_truncated;
        if is_unsure || self.wellbeing.is_shaken || self.ranked.impact > Impact::Unknown {
            self.ranked.confidence = Confidence::Low;
        }
        if is_unsure {
            self.ranked.impact = Impact::Unknown;
        } else if self.ranked.confidence > Confidence::Low {
            self.ranked.impact = Impact::None;
        }
        is_unsure
    }
}

/// Runs all rules. Returns the findings, the open questions, the outcome counts and the codes that
/// were ruled out.
fn apply_rules(facts: &Facts, words: &Words) -> (Vec<Finding>, Vec<Gap>, RuleCounts, Vec<Code>) {
    let (mut findings, mut gaps, mut counts, mut denied) =
        (Vec::new(), Vec::new(), RuleCounts::default(), Vec::new());
    for rule in RULES {
        match rule.apply(facts, words) {
            Outcome::Pass => {
                counts.pass += 1;
                denied.push(rule.code);
            }
            Outcome::NotApplicable => counts.not_applicable += 1,
            Outcome::Unknown(gap) => {
                counts.unknown += 1;
                gaps.extend(gap);
            }
            Outcome::Fail(found) => {
                counts.fail += 1;
                findings.extend(found);
            }
        }
    }
    (findings, gaps, counts, denied)
}

/// Lowers warnings to info while a member has no leader, so that the verdict is about the outage.
/// Applies only to warnings that affect no client and explain no other finding.
fn yield_to_outage(findings: &mut [Finding], open: &[Gap]) {
    if open.iter().any(|gap| gap.code == Code::QUORUM_LOST && !gap.of.is_empty()) {
        let active: Vec<Code> =
            findings.iter().filter(|f| f.state == State::Active).map(|f| f.code).collect();
        let is_reason =
            |f: &Finding| RuleRelations.explains(f.code).iter().any(|code| active.contains(code));
        let is_harmless = |f: &Finding| {
            f.state == State::Active && f.impact == Impact::None && f.severity == Severity::Warning
        };
        findings
            .iter_mut()
            .filter(|f| is_harmless(f) && !is_reason(f))
            .for_each(|f| f.severity = Severity::Info);
    }
}
