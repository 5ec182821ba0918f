//! The verdict, in the order in which it is reached: rules, then signs, then earlier reports, and last what is left open.
//!
//! Each step is asked only for what those before it left: a rule that had lines to judge by is not overruled, and what people write proves nothing.

mod by_classifier;
mod by_signs;
mod open;

use std::cell::OnceCell;

use crate::{
    diagnosis::{
        Code, Confidence, Evidence, Finding, Gap, Ground, Impact, Kinship, Outcome, Ranked, RuleCounts, Severity, State,
        Wellbeing, rank,
    },
    facts::Facts,
    heuristics::{Heard, Judgement, Knowledge, judge},
    rules::{Kin, RULES, Rule, can_wait, health},
    words::Words,
};

/// All that a verdict rests on.
#[derive(Clone, Copy, Debug)]
pub struct Case<'e> {
    /// What is known.
    pub facts: &'e Facts,
    /// What lines say by the tables.
    pub heard: &'e Heard,
    /// These tables.
    pub knowledge: &'e Knowledge,
    /// Whether somebody chose the lines for what they show, and no collector took them all.
    pub is_chosen: bool,
    /// How many texts there are.
    pub texts: usize,
    /// Whether a file or an archive was not read to its end.
    pub is_cut: bool,
    /// Whether there are files of which nothing could be read.
    pub has_unread: bool,
}

/// What a case comes to.
#[derive(Debug)]
pub struct Decision {
    /// The findings, and the verdict on them.
    pub ranked: Ranked,
    /// What is left open, the likeliest first.
    pub undecided: Vec<Gap>,
    /// What speaks for health, where that decides.
    pub grounds: Vec<Ground>,
    /// The lines on which the first open question rests, where no cause is named.
    pub signs: Vec<Evidence>,
    /// How many rules ended how.
    pub counts: RuleCounts,
    /// What is wrong, where something is and has no name.
    pub trouble: Option<String>,
    /// Whether requests are slow.
    pub is_slowed: bool,
    /// Whether the cause can wait.
    pub is_calm: bool,
    /// Whether all seems well, and files could not be read.
    pub is_unsure: bool,
}

/// A case on its way to the verdict.
struct Trial<'e> {
    case: Case<'e>,
    words: &'e Words,
    ranked: Ranked,
    wellbeing: Wellbeing,
    /// The questions that rules left.
    open: Vec<Gap>,
    /// The codes of which rules had evidence enough to say no.
    denied: Vec<Code>,
    /// What the signs come to, once somebody has asked.
    judgement: OnceCell<Judgement>,
}

impl Case<'_> {
    /// Judges it. `earlier` hands over what earlier collections told, and the present findings tell no more.
    pub fn decide(self, earlier: impl FnOnce(&[Finding]) -> Vec<Finding>, words: &Words) -> Decision {
        let (mut findings, open, counts, denied) = apply_rules(self.facts, words);
        findings.extend(earlier(&findings));
        yield_to_outage(&mut findings, &open);
        // What can wait is no answer to requests that fail.
        if self.heard.is_felt(self.knowledge) {
            findings.iter_mut().filter(|f| can_wait(f.code, self.facts)).for_each(|f| f.severity = Severity::Info);
        }
        let wellbeing = health::assess(self.facts, &open, words);
        let ranked = rank(findings, &wellbeing, &Kin);
        let heard = self.without_the_past(&ranked.findings);
        let case = Case { heard: heard.as_ref().unwrap_or(self.heard), ..self };
        let mut trial = Trial { case, words, ranked, wellbeing, open, denied, judgement: OnceCell::new() };

        let leads = trial.by_signs();
        let leads = trial.by_likeness(leads);
        let leads = trial.by_complaint(leads);
        let is_unsure = trial.doubt_health();
        let (undecided, is_troubled) = trial.undecided(leads);

        let signs = undecided.first().filter(|_| trial.ranked.primary.is_none()).map(|gap| trial.signs_of(gap));
        let is_healthy = trial.is_healthy();
        let Trial { ranked, wellbeing, .. } = trial;
        let is_fact = |gap: &&Gap| (gap.code != Code::HEALTHY || wellbeing.is_told) && !gap.is_possible_cause;
        let trouble = is_troubled.then(|| undecided.first().filter(is_fact).map_or(words.unexplained, |gap| &gap.why).to_owned());
        let is_unhurt = ranked.impact == Impact::None || ranked.impact == Impact::Unknown && !is_troubled;
        let may_wait = ranked.also.is_empty() && ranked.primary.is_some_and(|code| can_wait(code, self.facts));
        // The part that was not read may show something urgent.
        let is_calm = is_unhurt && may_wait && !self.is_cut;
        // What speaks for health is told where it decides, not beside a fault.
        let decides = is_healthy || ranked.primary.is_none() && !wellbeing.is_troubled;
        let grounds = if decides { wellbeing.grounds } else { Vec::new() };
        let (signs, is_slowed) = (signs.unwrap_or_default(), wellbeing.is_slowed);
        Decision { ranked, undecided, grounds, signs, counts, trouble, is_slowed, is_calm, is_unsure }
    }

    /// What etcd prints between the line with which it ends and its next start is of that fault, and over with it: a second panic, a trace. Signs know
    /// their lines by number, so this holds for a single text.
    fn without_the_past(self, findings: &[Finding]) -> Option<Heard> {
        const MOST_LINES: u64 = 200;
        let span = |finding: &Finding| {
            let numbers = || finding.evidence.iter().map(|shown| shown.quote.citation().line());
            let (first, cure) = (numbers().min()?, numbers().max()?);
            (first < cure && cure - first <= MOST_LINES).then(|| first..=cure - 1)
        };
        let is_stop = |finding: &&Finding| Rule::of(finding.code).is_some_and(|rule| rule.explains.contains(&Code::MEMBER_DOWN));
        let past = findings.iter().filter(|finding| self.texts == 1 && finding.state == State::Recovered).filter(is_stop);
        let mut heard = None;
        for span in past.filter_map(span) {
            heard.get_or_insert_with(|| self.heard.clone()).leave_out(&[span]);
        }
        heard
    }
}

impl Trial<'_> {
    fn judgement(&self) -> &Judgement {
        self.judgement.get_or_init(|| judge(self.case.heard, self.case.facts, self.case.knowledge, self.words))
    }

    fn says(&self, code: Code) -> bool {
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
        self.ranked = rank(findings, &self.wellbeing, &Kin);
    }

    /// Adds a finding that no rule made, and says whether there was one.
    fn name(&mut self, finding: Option<Finding>) -> bool {
        finding.map(|finding| self.revise(|findings| findings.push(finding))).is_some()
    }

    /// Takes back a verdict of low confidence, and hands over the code of its finding.
    fn withdraw(&mut self) -> Option<Code> {
        let said = self.ranked.primary?;
        (self.wellbeing.healthy, self.wellbeing.is_troubled) = (None, true);
        self.revise(|findings| findings.retain(|finding| finding.code != said || finding.confidence > Confidence::Low));
        Some(said).filter(|said| !said.is_healthy())
    }

    /// A healthy verdict that no member's answer shows.
    fn acquit(&mut self, code: Code, grounds: Vec<Ground>) {
        (self.ranked.primary, self.ranked.confidence) = (Some(code), Confidence::Low);
        (self.wellbeing.healthy, self.wellbeing.is_troubled) = (Some(Confidence::Low), false);
        self.wellbeing.grounds.extend(grounds);
    }

    /// What did not come, or could not be read, may be the log of the fault. Says whether files are known to be such.
    fn doubt_health(&mut self) -> bool {
        let is_unsure = self.is_healthy() && (self.case.has_unread || self.case.is_cut);
        if is_unsure || self.is_healthy() && self.wellbeing.is_shaken {
            self.ranked.confidence = Confidence::Low;
        }
        if is_unsure {
            self.ranked.impact = Impact::Unknown;
        }
        is_unsure
    }
}

/// Findings, open questions, how many rules ended how, and the codes of those that had enough evidence to say no.
fn apply_rules(facts: &Facts, words: &Words) -> (Vec<Finding>, Vec<Gap>, RuleCounts, Vec<Code>) {
    let (mut findings, mut gaps, mut counts, mut denied) = (Vec::new(), Vec::new(), RuleCounts::default(), Vec::new());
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

/// A warning that hurts no client and accounts for no other one is a note while a member finds no leader: the answer must not be about something else then.
fn yield_to_outage(findings: &mut [Finding], open: &[Gap]) {
    if open.iter().any(|gap| gap.code == Code::QUORUM_LOST && !gap.of.is_empty()) {
        let active: Vec<Code> = findings.iter().filter(|f| f.state == State::Active).map(|f| f.code).collect();
        let is_reason = |f: &Finding| Kin.explains(f.code).iter().any(|code| active.contains(code));
        let is_harmless = |f: &Finding| f.state == State::Active && f.impact == Impact::None && f.severity == Severity::Warning;
        findings.iter_mut().filter(|f| is_harmless(f) && !is_reason(f)).for_each(|f| f.severity = Severity::Info);
    }
}
