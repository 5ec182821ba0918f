//! Refines the rules' verdict with signs. How much the signs may change depends on the kind of
//! verdict.

use jiff::SignedDuration;

use super::{Change, VerdictBuilder, by_classifier::MAX_REPORT_TEXTS};
use crate::{
    catalog::msg,
    diagnosis::{Code, Confidence, Finding, Gap, Impact, Kinship},
    facts::{Facts, MemberLog},
    heuristics::Judgement,
    parse::logbook::Mark,
    rules::{self, RuleRelations, Trait},
};

impl VerdictBuilder<'_> {
    /// Applies the signs where the rules' verdict allows it, and returns their leads, most likely
    /// first.
    pub(super) fn by_signs(&mut self) -> Vec<Gap> {
        if self.is_healthy() && self.add_finding(self.missed_by_health_checks()) {
            return Vec::new();
        }
        if self.case.observed.is_stopped {
            self.allow_for_stopped();
        }
        match self.ranked.primary {
            None => return self.fill_missing_verdict(),
            Some(code) if code.is_healthy() && self.ranked.confidence == Confidence::Low => {
                return self.challenge_health();
            }
            Some(code) if code.is_absence() => self.explain_absence(code),
            Some(_) => {}
        }
        Vec::new()
    }

    /// Returns a finding that health checks cannot detect, such as diverged data or members that
    /// form separate clusters. Returns `None` if hashes are available, since they are better
    /// evidence.
    fn missed_by_health_checks(&self) -> Option<Finding> {
        let facts = self.case.facts;
        if !facts.hashes.is_empty() || !facts.bare_hashes.is_empty() {
            return None;
        }
        // A report of an intermittent problem outweighs the last health check.
        let is_restless = self.is_primary(Code::TRANSIENT) && self.case.observed.is_intermittent();
        self.judgement().finding.clone().filter(|finding| match finding.code {
            Code::DATA_INCONSISTENT => true,
            // Logs show what happened next: mismatched members may have rejoined correctly since.
            Code::MEMBER_MISMATCH => facts.logs.is_empty(),
            _ => is_restless && is_slowness(finding.code),
        })
    }

    /// Accounts for members that the user stopped on purpose: their silence is not a network fault.
    fn allow_for_stopped(&mut self) {
        if self.is_primary(Code::PARTITION) && self.ranked.confidence < Confidence::High {
            self.revise(|findings| findings.retain(|finding| finding.code != Code::PARTITION));
        }
    }

    /// Looks for the reason when the rules found that members are down but not why. Members'
    /// answers outweigh signs.
    fn explain_absence(&mut self, absence: Code) {
        if self.ranked.confidence == Confidence::High || self.ranked.impact != Impact::Unknown {
            return;
        }
        let is_reason = |finding: &Finding| {
            RuleRelations.explains(finding.code).contains(&absence)
                && !self.is_settled(finding.code)
                && self.is_shown(finding)
        };
        self.add_finding(self.judgement().finding.clone().filter(is_reason));
    }

    /// Handles the case where no rule names a cause or declares the cluster healthy.
    fn fill_missing_verdict(&mut self) -> Vec<Gap> {
        let Judgement { finding, leads, health, harmless, .. } = self.filtered_judgement();
        // A line that proves a cause counts even if its rule passed, provided the rule saw none of
        // the lines it looks for.
        let is_unseen = |code: Code| {
            !self.is_found(code)
                && !self.is_measured(code)
                && !rules::has_read(code, self.case.facts)
        };
        if self.add_finding(
            finding
                .clone()
                .filter(|finding| !self.is_settled(finding.code) || is_unseen(finding.code)),
        ) {
            return leads;
        }
        // Signs can explain lines that no rule covers, but cannot override members' answers or
        // metrics. A request sent to the wrong address shows nothing about the members.
        let is_contradicted = self.wellbeing.is_contradicted
            && !health.is_some_and(|health| health.is_client_problem);
        let is_asked = self.case.observed.is_about_etcd || self.case.observed.has_prose;
        // A harmless line answers the user who picked it, but says nothing about a whole bundle.
        let is_allowed = is_asked
            && self.case.texts <= MAX_REPORT_TEXTS
            && !is_contradicted
            && self.open.is_empty()
            && self.ranked.impact != Impact::Degraded;
        // Purely informational lines do not show health: users send them because something is
        // wrong.
        match health.filter(|health| is_allowed && health.is_shown) {
            Some(health) => self.declare_healthy(health.code, harmless),
            // The rule had too little evidence and no other cause is named, so the most likely
            // cause is better than none.
            None => {
                _ = self.add_finding(finding.filter(|finding| self.is_named_by_a_line(finding)))
            }
        }
        leads
    }

    /// Checks a healthy verdict that is based on only a few lines. Only a cause proved by program
    /// output can overturn it.
    fn challenge_health(&mut self) -> Vec<Gap> {
        let Judgement { finding, doubt, mut leads, health, harmless } = self.filtered_judgement();
        if self.add_finding(
            finding.clone().filter(|finding| !self.is_settled(finding.code) && is_proved(finding)),
        ) {
            return leads;
        }
        // If a line proves a cause that the rule did not see, raise it as a question instead of
        // declaring health. A possibly older line does not override metrics or members' answers.
        let is_weighty = finding
            .as_ref()
            .is_some_and(|finding| is_proved(finding) && !self.is_measured(finding.code));
        leads.splice(
            0..0,
            doubt.filter(|doubt| {
                !self.is_found(doubt.code) && (is_weighty || !self.case.facts.has_answers())
            }),
        );
        // Do not report "no problem" for an unexplained symptom. Hand-picked lines were chosen for
        // a reason.
        let is_late = self.case.is_chosen && self.case.observed.has_slow_reads(self.case.knowledge);
        if self.is_primary(Code::HEALTHY)
            && (is_late || leads.iter().any(|lead| !is_slowness(lead.code)))
        {
            self.wellbeing.healthy = None;
            self.wellbeing.is_troubled = true;
            self.conclude(Change::Undecided);
            let finding = finding.filter(|f| {
                self.is_settled(f.code) && self.is_named_by_a_line(f) && self.is_shown(f)
            });
            leads.retain(|lead| finding.as_ref().is_none_or(|finding| lead.code != finding.code));
            self.add_finding(finding);
        } else if leads.is_empty()
            && (self.case.observed.has_prose || health.is_some_and(|health| health.is_answer))
        {
            // The user asked about a line, so explain why it is harmless.
            self.wellbeing.grounds.extend(harmless);
        }
        leads
    }

    /// Returns the result of the heuristics, without the parts that stronger evidence contradicts.
    fn filtered_judgement(&self) -> Judgement {
        let (facts, mut judgement) = (self.case.facts, self.judgement().clone());
        // In a full collection where all members are healthy, one line among thousands is not a
        // cause.
        let is_healthy_collection = facts.all_healthy().is_some() && !self.case.is_chosen;
        // A symptom such as a panic or a refused connection can come from any program. If a rule
        // has an open question, causes and leads from single lines only distract, unless they
        // answer it.
        let may_ask =
            !is_healthy_collection && self.case.observed.is_about_etcd && self.open.is_empty();
        let may_name = |f: &Finding| {
            !is_healthy_collection
                && (self.case.observed.is_about_etcd || is_proved(f))
                && self.is_answer(f)
        };
        judgement.finding = judgement
            .finding
            .filter(|f| may_name(f) && !self.is_client_problem(f.code) && !has_majority(f, facts));
        judgement.doubt =
            judgement.doubt.filter(|doubt| may_ask && !self.is_client_problem(doubt.code));
        judgement.leads.retain(|lead| {
            may_ask && !self.is_client_problem(lead.code) && !self.is_settled(lead.code)
        });
        judgement
    }

    /// Whether signs of `code` only reflect a client's own problem: etcd's gateway, or a command
    /// run without certificates.
    fn is_client_problem(&self, code: Code) -> bool {
        // A user who sends only such a line is asking about that line.
        let is_bare = !(self.case.is_chosen && self.case.texts < 2)
            && self.case.facts.asked_without_certs.is_some();
        match code {
            Code::TLS_BAD_CERT => is_bare || rules::is_of_gateway(self.case.facts),
            // A request without certificates can look like any of these.
            Code::TLS_PLAINTEXT | Code::MEMBER_DOWN | Code::NET_PARTITION | Code::QUORUM_LOST => {
                is_bare
            }
            _ => false,
        }
    }

    /// Whether a finding answers the questions that rules left, if there are any.
    fn is_answer(&self, finding: &Finding) -> bool {
        let code = finding.code;
        // If the collector itself was rejected, the log lines it caused do not show that other
        // clients are.
        let is_own = code.is_refusal() && !self.case.facts.collections.is_empty();
        // Unresponsive members are a symptom, so a finding that explains it is the answer.
        let is_explained =
            |gap: &Gap| gap.code.is_absence() && RuleRelations.explains(code).contains(&gap.code);
        let is_same = self.open.iter().any(|gap| gap.code == code)
            || !code.is_absence() && self.open.iter().all(is_explained);
        let fits = if is_slowness(code) {
            is_same && is_proved(finding)
        } else {
            is_same || is_proved(finding)
        };
        self.open.is_empty() || !is_own && fits
    }

    /// Whether a rule has already found or ruled out `code`. Signs do not change that result.
    fn is_settled(&self, code: Code) -> bool {
        self.denied.contains(&code) || self.is_found(code)
    }

    /// Whether measurements decide `code` better than a log line.
    fn is_measured(&self, code: Code) -> bool {
        is_slowness(code) || code == Code::DISK_FULL && !self.case.facts.file_systems.is_empty()
    }

    /// Whether the finding was recognized from a whole text. That outweighs a single line, and no
    /// rule checks it.
    fn is_recognised(&self, finding: &Finding) -> bool {
        self.case.observed.recognises(finding.code)
    }

    fn is_shown(&self, finding: &Finding) -> bool {
        is_proved(finding) || self.is_recognised(finding)
    }

    /// Whether only one log was provided and its sign is enough to name the cause, although the
    /// rule requires more.
    fn is_named_by_a_line(&self, finding: &Finding) -> bool {
        let is_alone =
            self.case.facts.logs.iter().filter(|log| log.log.sightings().next().is_some()).count()
                < 2;
        let is_enough = match finding.code {
            // Passwords are mistyped now and then; it only matters if the user writes about it.
            Code::CLIENT_AUTH => self.case.observed.has_prose,
            _ => rules::has_trait(finding.code, Trait::NamedByALine),
        };
        is_alone && (is_enough || self.is_recognised(finding))
    }
}

/// Whether the evidence contradicts a finding of lost quorum: a member that commits a request has a
/// majority.
fn has_majority(finding: &Finding, facts: &Facts) -> bool {
    let is_of_leader = || {
        finding
            .evidence
            .iter()
            .all(|shown| shown.quote.excerpt().raw().contains("quorum is not active"))
    };
    finding.code == Code::QUORUM_LOST
        && (facts.is_served() || is_of_leader() && has_led_again(facts))
}

/// Whether each leader that lost its majority was followed by another leader or was itself stopped
/// on request. In that case no member needs to be restarted.
fn has_led_again(facts: &Facts) -> bool {
    const MAX_STOP_DELAY: SignedDuration = SignedDuration::from_mins(1);
    let ends = |log: &MemberLog, left: &Mark| {
        log.log.sightings().filter(|s| left.is_before(&s.last)).any(|s| match s.message.id {
            msg::RAFT_LEADER_ELECTED | msg::RAFT_BECAME_LEADER => true,
            msg::STOP_SIGNAL => s.last.since(left).is_some_and(|gap| gap <= MAX_STOP_DELAY),
            _ => false,
        })
    };
    let mut lost = facts.sightings(msg::RAFT_QUORUM_INACTIVE).peekable();
    lost.peek().is_some() && lost.all(|(log, left)| ends(log, &left.last))
}

/// Whether program output, rather than prose, shows the finding.
fn is_proved(finding: &Finding) -> bool {
    finding.confidence > Confidence::Low
}

fn is_slowness(code: Code) -> bool {
    rules::has_trait(code, Trait::Slowness)
}
