//! Orders the open questions and selects the evidence for the first one.

use super::VerdictBuilder;
use crate::{
    bundle::Quote,
    catalog::msg,
    diagnosis::{Code, Confidence, Evidence, Finding, Gap, Kinship, Severity, State},
    facts::MemberLog,
    heuristics::{MAX_LEADS, weigh},
    rules::{self, Rule, RuleRelations, health::complaints, lines_of},
    sort::StableSort,
};

/// Maximum number of evidence lines shown for a question.
const MAX_EVIDENCE_LINES: usize = 3;

impl VerdictBuilder<'_> {
    /// Merges the rules' open questions with the leads, and notes whether there is any problem.
    pub(super) fn order_questions(&mut self) {
        let mut leads = std::mem::take(&mut self.leads);
        let (facts, primary) = (self.case.facts, self.ranked.primary);
        // A consequence of the named cause is not a separate lead.
        leads.retain(|lead| {
            primary.is_none_or(|cause| !RuleRelations.explains(cause).contains(&lead.code))
        });
        let mut open = self.open.clone();
        // The generic health question adds nothing if a rule has an open question or a cause was
        // found.
        if open.is_empty() && primary.is_none_or(Code::is_healthy) {
            open.extend(self.wellbeing.gap.clone());
        }
        open.retain(|gap| {
            !is_answered(gap, &self.ranked.findings)
                && leads.iter().all(|lead| lead.code != gap.code)
        });
        open.stable_sort();
        open.dedup();
        // If members answered, the rules' questions come before leads from single lines.
        let place = if facts.has_answers() { open.len() } else { 0 };
        // A request that etcd rejected, or that went to the wrong address, shows neither a problem
        // nor health.
        let is_client_side = |gap: &Gap| match gap.code {
            Code::MEMBER_DOWN => facts.only_asked_wrong_endpoints(),
            Code::HEALTHY => facts.asked_without_certs.is_some(),
            code => code.is_refusal(),
        };
        let is_locked_out = !open.is_empty() && open.iter().all(is_client_side);
        let is_troubled = self.wellbeing.is_troubled && !is_locked_out || !leads.is_empty();
        if leads.is_empty() && is_troubled && primary.is_none() {
            open.extend(self.rivals(&open));
        }
        open.splice(place..place, leads);
        for code in self.wellbeing.suspects.iter().filter(|_| primary.is_none()) {
            let lead = Rule::of(*code).and_then(|rule| rule.question(&[], facts, self.words));
            open.extend(lead.filter(|lead| open.iter().all(|gap| gap.code != lead.code)));
        }
        open.retain(|gap| !self.is_refuted(gap));
        self.undecided = open;
        self.is_troubled = is_troubled;
    }

    /// Returns alternatives to the `asked` questions when logs leave the cause open. A cause is not
    /// ruled out just because its rule found too few lines.
    fn rivals(&self, asked: &[Gap]) -> Vec<Gap> {
        let facts = self.case.facts;
        // Members' answers and metrics outweigh single lines.
        if facts.has_answers()
            || !facts.measured.is_empty()
            || facts.asked_without_certs.is_some()
            || !self.case.observed.is_about_etcd
        {
            return Vec::new();
        }
        let doubt = self
            .judgement()
            .doubt
            .as_ref()
            .filter(|doubt| doubt.code != Code::BAD_CERT || !rules::is_of_gateway(facts));
        let has_elected_again =
            facts.sightings(msg::RAFT_LEADER_ELECTED).any(|(_, elected)| elected.count > 2);
        let rivals = |gap: &Gap| {
            let codes = Rule::of(gap.code).into_iter().flat_map(|rule| rule.rivals);
            let codes = codes.filter(|code| has_elected_again || **code != Code::LEADER_FLAPPING);
            codes
                .filter_map(|code| Rule::of(*code)?.question(&[], facts, self.words))
                .collect::<Vec<_>>()
        };
        let of_cause = asked.iter().filter(|gap| !gap.code.is_healthy()).count();
        let of_doubt = doubt.filter(|_| of_cause == 0).map(rivals).unwrap_or_default();
        let mut out: Vec<Gap> = Vec::new();
        for lead in asked.iter().flat_map(rivals).chain(doubt.cloned()).chain(of_doubt) {
            let is_new = !self.is_found(lead.code)
                && asked.iter().chain(&out).all(|gap| gap.code != lead.code);
            out.extend((is_new && of_cause + out.len() < MAX_LEADS).then_some(lead));
        }
        out
    }

    /// Returns the line that raised a question, followed by the evidence for its cause (or, without
    /// a cause, the logged errors). Without a finding, no other part of the report shows these
    /// lines.
    pub(super) fn evidence_for(&self, gap: &Gap) -> Vec<Evidence> {
        let facts = self.case.facts;
        let with_writer = |quote: &Quote| {
            let is_of_file = |log: &&MemberLog| {
                log.log
                    .last
                    .as_ref()
                    .is_some_and(|last| last.quote.citation().path() == quote.citation().path())
            };
            let mut logs = facts.logs.iter().filter(is_of_file);
            let only = logs.next().filter(|_| logs.next().is_none());
            Evidence::of(quote.clone()).member(only.and_then(|log| Some(facts.key(log.member?))))
        };
        let mut all: Vec<Evidence> = gap.shown.iter().map(with_writer).collect();
        if gap.code == Code::HEALTHY {
            all.extend(complaints(facts));
        } else {
            all.extend(lines_of(gap.code, facts));
        }
        let mut weighed = weigh(self.case.observed, facts, self.case.knowledge);
        // A question without lines of its own gets those of the likeliest cause.
        let needs_lines = all.is_empty() && self.is_troubled;
        weighed.retain(|it| !it.evidence.is_empty() && (it.code == gap.code || needs_lines));
        let support = weighed.into_iter().min_by_key(|it| it.code != gap.code);
        all.extend(support.into_iter().flat_map(|it| it.evidence));
        let mut distinct: Vec<Evidence> = Vec::new();
        for shown in all {
            if distinct.len() < MAX_EVIDENCE_LINES
                && distinct.iter().all(|other| other.quote.citation() != shown.quote.citation())
            {
                distinct.push(shown);
            }
        }
        distinct
    }
}

/// Whether a finding answers an open question, or explains its symptom on the same members.
fn is_answered(gap: &Gap, findings: &[Finding]) -> bool {
    let accounts = |f: &Finding| {
        let is_cause = f.state == State::Active
            && f.severity >= Severity::Warning
            && f.confidence > Confidence::Low;
        let is_of_same =
            !gap.of.is_empty() && gap.of.iter().all(|member| f.members.contains(member));
        is_cause
            && is_of_same
            && RuleRelations.explains(f.code).contains(&gap.code)
            && !RuleRelations.concerns_all(gap.code)
    };
    findings.iter().any(|f| f.code == gap.code || accounts(f))
}
