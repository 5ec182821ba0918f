//! What is left open: the questions in their order, and the lines on which the first one rests.

use super::Trial;
use crate::{
    catalog::msg,
    diagnosis::{Code, Confidence, Evidence, Finding, Gap, Kinship, Severity, State},
    heuristics::{MOST_LEADS, weigh},
    rules::{self, Kin, Rule, health::complaints, lines_of},
};

/// Most lines of a question.
const MOST_LINES: usize = 3;

impl Trial<'_> {
    /// The questions of the rules together with these leads, and whether anything is wrong at all.
    pub(super) fn undecided(&self, mut leads: Vec<Gap>) -> (Vec<Gap>, bool) {
        let (facts, primary) = (self.case.facts, self.ranked.primary);
        // What follows from the named cause is no other one.
        leads.retain(|lead| primary.is_none_or(|cause| !Kin.explains(cause).contains(&lead.code)));
        let mut open = self.open.clone();
        // Where a rule leaves its question open, or a cause was found, the open question of health says nothing more.
        if open.is_empty() && primary.is_none_or(Code::is_healthy) {
            open.extend(self.wellbeing.gap.clone());
        }
        open.retain(|gap| !is_answered(gap, &self.ranked.findings) && leads.iter().all(|lead| lead.code != gap.code));
        open.sort();
        open.dedup();
        // Who gave answers is better asked again than suspected by single lines.
        let place = if facts.has_answers() { open.len() } else { 0 };
        // Whom etcd did not let in, or who asked where nobody listens, saw no problem, and no health either.
        let is_own = |gap: &Gap| match gap.code {
            Code::MEMBER_DOWN => facts.has_asked_nobody(),
            Code::HEALTHY => facts.asked_bare.is_some(),
            code => code.is_refusal(),
        };
        let is_locked_out = !open.is_empty() && open.iter().all(is_own);
        let is_troubled = self.wellbeing.is_troubled && !is_locked_out || !leads.is_empty();
        if leads.is_empty() && is_troubled && primary.is_none() {
            open.extend(self.rivals(&open));
        }
        open.splice(place..place, leads);
        (open, is_troubled)
    }

    /// Where logs leave the cause open, the question that is `asked` is one of several. That a rule found too few lines to name a cause does not rule it out.
    fn rivals(&self, asked: &[Gap]) -> Vec<Gap> {
        let facts = self.case.facts;
        // What members answered and what was measured knows more than single lines.
        if facts.has_answers() || !facts.measured.is_empty() || facts.asked_bare.is_some() || !self.case.heard.is_about_etcd {
            return Vec::new();
        }
        let doubt = self.judgement().doubt.as_ref().filter(|doubt| doubt.code != Code::BAD_CERT || !rules::is_of_gateway(facts));
        let has_elected_again = facts.sightings(msg::RAFT_LEADER_ELECTED).any(|(_, elected)| elected.count > 2);
        let rivals = |gap: &Gap| {
            let codes = Rule::of(gap.code).into_iter().flat_map(|rule| rule.rivals);
            let codes = codes.filter(|code| has_elected_again || **code != Code::LEADER_FLAPPING);
            codes.filter_map(|code| Rule::of(*code)?.question(&[], facts, self.words)).collect::<Vec<_>>()
        };
        let of_cause = asked.iter().filter(|gap| !gap.code.is_healthy()).count();
        let of_doubt = doubt.filter(|_| of_cause == 0).map(rivals).unwrap_or_default();
        let mut out: Vec<Gap> = Vec::new();
        for lead in asked.iter().flat_map(rivals).chain(doubt.cloned()).chain(of_doubt) {
            let is_new = !self.is_found(lead.code) && asked.iter().chain(&out).all(|gap| gap.code != lead.code);
            out.extend((is_new && of_cause + out.len() < MOST_LEADS).then_some(lead));
        }
        out
    }

    /// The line that raised a question, then what speaks for its cause, or, where it has none, what a log complains of: without a finding no other part of
    /// a report shows them.
    pub(super) fn signs_of(&self, gap: &Gap) -> Vec<Evidence> {
        let facts = self.case.facts;
        let mut all: Vec<Evidence> = gap.shown.iter().cloned().map(Evidence::of).collect();
        if gap.code == Code::HEALTHY {
            all.extend(complaints(facts));
        } else {
            all.extend(lines_of(gap.code, facts));
            let weighed = weigh(self.case.heard, facts, self.case.knowledge).into_iter().find(|weighed| weighed.code == gap.code);
            all.extend(weighed.into_iter().flat_map(|weighed| weighed.evidence));
        }
        let mut told: Vec<Evidence> = Vec::new();
        for shown in all {
            if told.len() < MOST_LINES && told.iter().all(|other| other.quote.citation() != shown.quote.citation()) {
                told.push(shown);
            }
        }
        told
    }
}

/// Whether a finding answers an open question, or accounts on the same members for what raised it.
fn is_answered(gap: &Gap, findings: &[Finding]) -> bool {
    let accounts = |f: &Finding| {
        let is_cause = f.state == State::Active && f.severity >= Severity::Warning && f.confidence > Confidence::Low;
        let is_of_same = !gap.of.is_empty() && gap.of.iter().all(|member| f.members.contains(member));
        is_cause && is_of_same && Kin.explains(f.code).contains(&gap.code) && !Kin.concerns_all(gap.code)
    };
    findings.iter().any(|f| f.code == gap.code || accounts(f))
}
