//! The state of a verdict while it is being decided, and the function that runs each pass.

use std::cell::OnceCell;

use super::{
    Case, Change, Decision, Pass, by_recording::Recording, one_advice, relations::Relations,
    standing::Standing,
};
use crate::{
    diagnosis::{
        ClientRow, Code, Confidence, EpisodeRow, Finding, Gap, Ground, History, Impact, RuleCounts,
        Wellbeing, rank,
    },
    heuristics::{Judgement, ObservedSigns, judge},
    rules::{can_wait, health},
    state::status::status,
    words::Words,
};

/// Returns the findings of earlier collections that the present findings no longer include.
pub(super) type EarlierFindings<'e> = &'e dyn Fn(&[Finding]) -> Vec<Finding>;

/// A verdict that is being decided.
pub(super) struct VerdictBuilder<'e> {
    pub(super) case: Case<'e>,
    pub(super) words: &'e Words,
    recording: &'e Recording<'e>,
    earlier: EarlierFindings<'e>,
    /// The owner of the signs that `case` refers to once the past ones are forgotten.
    pub(super) remaining_signs: &'e OnceCell<ObservedSigns>,
    /// The pass that is running.
    pass: Pass,
    /// The findings until they are ranked.
    pub(super) unranked: Vec<Finding>,
    pub(super) ranked: Standing,
    /// The findings that are kept out of the ranking.
    pub(super) backup_faults: Vec<Finding>,
    pub(super) risks: Vec<Finding>,
    pub(super) wellbeing: Wellbeing,
    /// Whether the cluster was seen to serve before any pass withdrew that.
    pub(super) was_serving: bool,
    /// The questions that rules left.
    pub(super) open: Vec<Gap>,
    /// The possible causes from signs and similar reports, most likely first.
    pub(super) leads: Vec<Gap>,
    /// The questions and leads that the report asks.
    pub(super) undecided: Vec<Gap>,
    /// The codes that rules had enough evidence to rule out.
    pub(super) denied: Vec<Code>,
    pub(super) counts: RuleCounts,
    pub(super) clients: Vec<ClientRow>,
    pub(super) episodes: Vec<EpisodeRow>,
    history: Option<History>,
    /// Whether there is a problem, with or without a named cause.
    pub(super) is_troubled: bool,
    /// Whether the cluster looks healthy but some files could not be read.
    pub(super) is_unsure: bool,
    /// The result of the heuristics, computed on first use.
    judgement: OnceCell<Judgement>,
}

impl<'e> VerdictBuilder<'e> {
    pub(super) fn new(
        case: Case<'e>,
        words: &'e Words,
        recording: &'e Recording<'e>,
        earlier: EarlierFindings<'e>,
        remaining_signs: &'e OnceCell<ObservedSigns>,
    ) -> Self {
        Self {
            case,
            words,
            recording,
            earlier,
            remaining_signs,
            pass: Pass::Rules,
            unranked: Vec::new(),
            ranked: Standing::default(),
            backup_faults: Vec::new(),
            risks: Vec::new(),
            wellbeing: Wellbeing::default(),
            was_serving: false,
            open: Vec::new(),
            leads: Vec::new(),
            undecided: Vec::new(),
            denied: Vec::new(),
            counts: RuleCounts::default(),
            clients: health::client_rows(case.facts, words),
            episodes: Vec::new(),
            history: recording.history(),
            is_troubled: false,
            is_unsure: false,
            judgement: OnceCell::new(),
        }
    }

    pub(super) fn run(&mut self, pass: Pass) {
        self.pass = pass;
        match pass {
            Pass::Rules => self.apply_rules(),
            Pass::Recording => self.recording.add_findings(&mut self.unranked, &mut self.open),
            Pass::EarlierCollections => {
                let earlier = (self.earlier)(&self.unranked);
                self.unranked.extend(earlier);
            }
            Pass::LeaderlessMember => self.yield_to_outage(),
            Pass::AdviceOfFiles => one_advice::follow_files(&mut self.unranked),
            Pass::FailingClients => self.yield_to_failing_clients(),
            Pass::Health => self.weigh_health(),
            Pass::RecordedPatterns => {
                self.recording.remove_repeated(&mut self.episodes);
                self.recording.revise_wellbeing(&mut self.wellbeing, self.history.as_ref());
            }
            Pass::Ranking => self.rank(),
            Pass::PastSigns => self.forget_past_signs(),
            Pass::Service => self.confirm_unquestioned_service(),
            Pass::Signs => self.leads = self.by_signs(),
            Pass::Classifier => self.by_classifier(),
            Pass::Complaint => self.by_complaint(),
            Pass::RefutedGuess => self.withdraw_refuted_guess(),
            Pass::SlowRequests => self.drop_leads_of_slowness(),
            Pass::RecoveredClient => self.drop_lead_of_lost_quorum(),
            Pass::ServiceWithoutLeads => self.confirm_service_without_leads(),
            Pass::WithdrawnAllClear => self.drop_gap_of_all_clear(),
            Pass::BackupFaults => self.add_backup_faults(),
            Pass::DoubtedHealth => self.doubt_health(),
            Pass::Questions => self.order_questions(),
            Pass::AnswerOfFiles => self.answer_by_files(),
            Pass::Risks => self.add_risks(),
        }
    }

    /// Changes the ranked result in the name of the running pass.
    pub(super) fn conclude(&mut self, change: Change) {
        self.ranked.conclude(self.pass, change);
    }

    pub(super) fn judgement(&self) -> &Judgement {
        self.judgement.get_or_init(|| {
            judge(self.case.observed, self.case.facts, self.case.knowledge, self.words)
        })
    }

    pub(super) fn is_primary(&self, code: Code) -> bool {
        self.ranked.primary == Some(code)
    }

    pub(super) fn is_healthy(&self) -> bool {
        self.ranked.primary.is_some_and(Code::is_healthy)
    }

    pub(super) fn is_found(&self, code: Code) -> bool {
        self.ranked.findings.iter().any(|finding| finding.code == code)
    }

    /// Changes the findings, and ranks them anew.
    pub(super) fn revise(&mut self, change: impl FnOnce(&mut Vec<Finding>)) {
        let mut findings = self.ranked.findings.clone();
        change(&mut findings);
        let ranked = rank(findings, &self.wellbeing, &Relations(self.case.facts));
        self.conclude(Change::Ranking(ranked));
    }

    /// Adds a finding that no rule produced. Returns whether there was one to add.
    pub(super) fn add_finding(&mut self, finding: Option<Finding>) -> bool {
        finding.map(|finding| self.revise(|findings| findings.push(finding))).is_some()
    }

    /// Withdraws a low-confidence verdict and returns the code of its finding.
    pub(super) fn withdraw(&mut self) -> Option<Code> {
        let current = self.ranked.primary?;
        self.wellbeing.healthy = None;
        self.wellbeing.is_troubled = true;
        self.wellbeing.is_serving = false;
        self.revise(|findings| {
            findings
                .retain(|finding| finding.code != current || finding.confidence > Confidence::Low)
        });
        Some(current).filter(|code| !code.is_healthy())
    }

    /// Sets a low-confidence healthy verdict, one that no member's answer confirms. Harmless lines
    /// do not outweigh what a client went through.
    pub(super) fn declare_healthy(&mut self, code: Code, grounds: Vec<Ground>) {
        if self.has_failing_client() {
            return;
        }
        let code = if self.clients.is_empty() { code } else { Code::TRANSIENT };
        self.conclude(Change::Healthy(code));
        self.wellbeing.healthy = Some(Confidence::Low);
        self.wellbeing.is_troubled = false;
        self.wellbeing.grounds.extend(grounds);
    }

    /// Whether the named cause is the only one, and nobody needs to act on it now.
    fn is_calm(&self) -> bool {
        let ranked = &self.ranked;
        let is_unhurt =
            ranked.impact == Impact::None || ranked.impact == Impact::Unknown && !self.is_troubled;
        let may_wait = ranked.also.is_empty()
            && ranked.primary.is_some_and(|code| can_wait(code, self.case.facts));
        // The part that was not read may show something urgent.
        is_unhurt && may_wait && !self.case.is_truncated && !self.has_failing_client()
    }

    /// Describes the problem by the first open question, if that states a fact. Otherwise a problem
    /// is stated only if the report quotes a line for it.
    fn trouble(&self, has_signs: bool) -> String {
        let is_fact = |gap: &&Gap| {
            (gap.code != Code::HEALTHY || self.wellbeing.is_told) && !gap.is_possible_cause
        };
        let first = self.undecided.first().filter(is_fact);
        let is_shown = has_signs || !self.clients.is_empty() || !self.episodes.is_empty();
        let general = if is_shown { self.words.unexplained } else { self.words.insufficient };
        first.map_or(general, |gap| &gap.why).to_owned()
    }

    pub(super) fn finish(self) -> Decision {
        let is_open = self.ranked.primary.is_none();
        let first_question = self.undecided.first().filter(|_| is_open);
        let signs = first_question.map(|gap| self.evidence_for(gap)).unwrap_or_default();
        let trouble = self.is_troubled.then(|| self.trouble(!signs.is_empty()));
        let is_calm = self.is_calm();
        // The evidence of health is shown only if it determines the verdict, not next to a fault.
        let shows_grounds = self.is_healthy() || is_open && !self.wellbeing.is_troubled;
        let (ranked, conclusions) = self.ranked.finish();
        Decision {
            status: status(&ranked, self.case.facts, is_calm),
            episodes: self.episodes,
            clients: self.clients,
            history: self.history,
            ranked,
            conclusions,
            undecided: self.undecided,
            grounds: if shows_grounds { self.wellbeing.grounds } else { Vec::new() },
            signs,
            counts: self.counts,
            trouble,
            is_slowed: self.wellbeing.is_slowed,
            can_wait: is_calm,
            is_unsure: self.is_unsure,
        }
    }
}
