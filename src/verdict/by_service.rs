//! The passes that depend on whether the cluster serves at the end of the evidence.

use std::ops::RangeInclusive;

use super::{Case, Change, VerdictBuilder};
use crate::{
    diagnosis::{Code, Confidence, Finding, Impact, State},
    rules::{Rule, Trait, has_trait},
    state::{
        present::{shutdown, working_starts},
        witness::is_of_server,
    },
};

/// The most lines between a fatal error and the next start that count as part of that error.
const MAX_FAULT_LINES: u64 = 200;

/// Returns the lines from a recovered fatal error up to the next start, such as a second panic or a
/// stack trace.
fn lines_of_recovered_stop(finding: &Finding) -> Option<RangeInclusive<u64>> {
    let is_stop = Rule::of(finding.code)?.explains.contains(&Code::MEMBER_DOWN);
    if !is_stop || finding.state != State::Recovered {
        return None;
    }
    let numbers = || finding.evidence.iter().map(|shown| shown.quote.citation().position());
    let (first, cure) = (numbers().min()?, numbers().max()?);
    (first < cure && cure - first <= MAX_FAULT_LINES).then(|| first..=cure - 1)
}

impl VerdictBuilder<'_> {
    /// Hides the signs of faults that are over from the later passes.
    pub(super) fn forget_past_signs(&mut self) {
        // Signs identify lines by number, so this only works for a single text.
        let findings = self.ranked.findings.iter().filter(|_| self.case.texts == 1);
        let spans: Vec<_> = findings.filter_map(lines_of_recovered_stop).collect();
        let shutdown = shutdown(self.case.facts);
        let starts: Option<Vec<_>> =
            working_starts(self.case.facts).map(|start| Some(&start?.quote)).collect();
        let starts = starts.unwrap_or_default();
        let has_past = !spans.is_empty() || !starts.is_empty() || shutdown.is_some();
        if !has_past && !self.wellbeing.is_serving {
            return;
        }
        let mut remaining = self.case.observed.clone();
        if let Some(began) = shutdown {
            remaining.forget_shutdown(began);
        }
        remaining.forget_earlier_runs(&starts, self.case.knowledge);
        for span in spans {
            remaining.leave_out(&[span]);
        }
        if self.wellbeing.is_serving {
            remaining.forget_past(self.case.knowledge);
        }
        self.case.observed = self.remaining_signs.get_or_init(|| remaining);
    }

    pub(super) fn confirm_unquestioned_service(&mut self) {
        if self.wellbeing.is_serving && !self.is_service_questioned() {
            self.confirm_service();
        }
    }

    pub(super) fn confirm_service_without_leads(&mut self) {
        if self.leads.is_empty() {
            self.confirm_service();
        }
    }

    /// Raises a healthy verdict to medium confidence if the cluster is seen to serve at the end.
    fn confirm_service(&mut self) {
        if self.is_healthy() && self.wellbeing.is_serving {
            self.wellbeing.healthy = Some(Confidence::Medium);
            self.conclude(Change::Confidence(Confidence::Medium));
        }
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

    /// Drops the leads of slowness: the state has judged the slow requests of a serving cluster by
    /// their times.
    pub(super) fn drop_leads_of_slowness(&mut self) {
        if self.is_healthy() && self.wellbeing.is_serving && !self.is_pasted_session() {
            self.leads.retain(|lead| !has_trait(lead.code, Trait::Slowness));
        }
    }

    /// Drops the lead of a lost quorum if a client has recovered, and other leads keep the problem
    /// open.
    pub(super) fn drop_lead_of_lost_quorum(&mut self) {
        if self.leads.len() > 1 && self.has_client_recovered() {
            self.leads.retain(|lead| lead.code != Code::QUORUM_LOST);
        }
    }

    /// Drops the list of what was not seen, which belongs to the all-clear.
    pub(super) fn drop_gap_of_all_clear(&mut self) {
        let is_withdrawn = !self.leads.is_empty() || self.ranked.primary.is_none();
        if self.was_serving && self.ranked.confidence == Confidence::Low && is_withdrawn {
            self.wellbeing.gap = None;
        }
    }

    /// Lowers the confidence of a healthy verdict if missing or unreadable files may contain the
    /// fault, or if anything affects clients.
    pub(super) fn doubt_health(&mut self) {
        if !self.is_healthy() {
            return;
        }
        self.is_unsure = self.case.has_unread || self.case.is_truncated;
        if self.is_unsure || self.wellbeing.is_shaken || self.ranked.impact > Impact::Unknown {
            self.conclude(Change::Confidence(Confidence::Low));
        }
        if self.is_unsure {
            self.conclude(Change::Impact(Impact::Unknown));
        } else if self.ranked.confidence > Confidence::Low {
            self.conclude(Change::Impact(Impact::None));
        }
    }
}
