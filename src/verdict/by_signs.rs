//! What signs may say of a case: each kind of verdict that the rules reached leaves them another room.

use jiff::SignedDuration;

use super::Trial;
use crate::{
    catalog::msg,
    diagnosis::{Code, Confidence, Finding, Gap, Impact, Kinship, Severity},
    facts::{Facts, MemberLog},
    heuristics::Judgement,
    parse::logbook::Mark,
    rules::{self, Kin, Trait},
    text::Untrusted,
};

impl Trial<'_> {
    /// Lets the signs speak where the rules leave room for it, and hands over their leads, the likeliest first.
    pub(super) fn by_signs(&mut self) -> Vec<Gap> {
        if self.is_healthy() && self.name(self.unseen_by_answers()) {
            return Vec::new();
        }
        if self.case.heard.is_stopped {
            self.allow_for_stopped();
        }
        match self.ranked.primary {
            None => return self.where_silent(),
            Some(code) if code.is_healthy() && self.ranked.confidence == Confidence::Low => return self.against_health(),
            Some(code) if code.is_absence() => self.behind_absence(code),
            Some(_) => {}
        }
        Vec::new()
    }

    /// Members that differ in their data, or are clusters of their own: no member's answer to a health check knows of that. Where their data was hashed
    /// that tells more than words.
    fn unseen_by_answers(&self) -> Option<Finding> {
        let facts = self.case.facts;
        if !facts.hashes.is_empty() || !facts.bare_hashes.is_empty() {
            return None;
        }
        // Whoever tells that it is well now and unwell then knows more than the last answer.
        let is_restless = self.says(Code::TRANSIENT) && self.case.heard.comes_and_goes();
        self.judgement().finding.clone().filter(|finding| match finding.code {
            Code::DATA_INCONSISTENT => true,
            // A log tells how it went on: members that were strangers may have been joined in the right way since.
            Code::MEMBER_MISMATCH => facts.logs.is_empty(),
            _ => is_restless && is_slowness(finding.code),
        })
    }

    /// Whoever stopped members himself gets no answer from them, needs not look for a fault in the network, and asks about whatever else is wrong.
    fn allow_for_stopped(&mut self) {
        if self.says(Code::PARTITION) && self.ranked.confidence < Confidence::High {
            self.revise(|findings| findings.retain(|finding| finding.code != Code::PARTITION));
        }
        let is_asked_about = |f: &Finding| f.is_cause() && !f.code.is_absence();
        if self.says(Code::MEMBER_DOWN) && self.ranked.findings.iter().any(is_asked_about) {
            self.revise(|all| all.iter_mut().filter(|f| f.code == Code::MEMBER_DOWN).for_each(|f| f.severity = Severity::Info));
        }
    }

    /// Rules found that members are away, and not why. Where members were asked, they know more than signs.
    fn behind_absence(&mut self, absence: Code) {
        let (facts, heard) = (self.case.facts, self.case.heard);
        let is_unsure = self.ranked.confidence < Confidence::High;
        let is_untold = is_unsure && self.ranked.impact == Impact::Unknown;
        // A guess over what somebody quotes gives way to the answer to his question.
        let is_guess = is_untold && self.ranked.confidence == Confidence::Low && !self.wellbeing.is_contradicted;
        if is_guess && self.judgement().health.is_some_and(|health| health.is_answer) {
            self.withdraw();
            return self.acquit(Code::HEALTHY, self.judgement().harmless.clone());
        }
        // A line about one member does not tell how many there are.
        let are_more = absence == Code::MEMBER_DOWN && is_unsure && heard.tells_of_no_majority() && !facts.is_served();
        if are_more && self.name(self.judgement().finding.clone().filter(|finding| finding.code == Code::QUORUM_LOST)) {
            return;
        }
        // That a member never started is no reason, and whoever quotes its log has one.
        if is_untold || absence == Code::MEMBER_DOWN && self.is_unstarted() {
            let is_new = |code: Code| !self.denied.contains(&code) && !self.is_found(code);
            let is_reason = |f: &Finding| Kin.explains(f.code).contains(&absence) && is_new(f.code) && self.is_shown(f);
            self.name(self.judgement().finding.clone().filter(is_reason));
        }
    }

    fn is_unstarted(&self) -> bool {
        let started = |key: &Untrusted| self.case.facts.members.iter().find(|m| m.key == *key)?.started.as_ref().map(|s| s.value);
        let down = self.ranked.findings.iter().find(|finding| finding.code == Code::MEMBER_DOWN);
        down.is_some_and(|finding| finding.members.iter().all(|key| started(key) == Some(false)))
    }

    /// No rule names a cause, and none calls the cluster healthy.
    fn where_silent(&mut self) -> Vec<Gap> {
        let Judgement { finding, leads, health, harmless, .. } = self.admitted();
        // A line that proves a cause is heard though its rule said no, if that never saw any line of its own.
        let is_unseen = |code: Code| !self.is_found(code) && !self.is_measured(code) && !rules::has_read(code, self.case.facts);
        if self.name(finding.clone().filter(|finding| !self.is_settled(finding.code) || is_unseen(finding.code))) {
            return leads;
        }
        // Lines that no rule explains may be known all the same; what members answered and what was measured is not argued away. What failed because it
        // asked at the wrong place says nothing of the members.
        let is_contradicted = self.wellbeing.is_contradicted && !health.is_some_and(|health| health.is_of_asker);
        let is_asked = self.case.heard.is_about_etcd || self.case.heard.has_speech;
        let is_allowed = is_asked && !is_contradicted && self.open.is_empty() && self.ranked.impact != Impact::Degraded;
        // That nothing but information is there shows nothing: people send it because something is wrong.
        match health.filter(|health| is_allowed && health.is_shown) {
            Some(health) => self.acquit(health.code, harmless),
            // A rule found too little of its own to name it, and nothing else is named: then the likeliest cause is better than none.
            None => _ = self.name(finding.filter(|finding| self.is_named_by_a_line(finding))),
        }
        leads
    }

    /// Rules call the cluster healthy for a few lines only. Against that only what a program's own line proves counts.
    fn against_health(&mut self) -> Vec<Gap> {
        let Judgement { finding, doubt, mut leads, health, harmless } = self.admitted();
        if self.name(finding.clone().filter(|finding| !self.is_settled(finding.code) && is_proved(finding))) {
            return leads;
        }
        // That a rule saw no line of the kind among a few is no reason to call a cluster healthy against a line that proves it: then that is a question.
        // What was measured, or what members answered, is not doubted for a line that may be older.
        let is_weighty = finding.as_ref().is_some_and(|finding| is_proved(finding) && !self.is_measured(finding.code));
        leads.splice(0..0, doubt.filter(|doubt| !self.is_found(doubt.code) && (is_weighty || !self.case.facts.has_answers())));
        // Whoever has a symptom without a cause is not told that there is no problem. A few lines were chosen for what they show.
        let is_late = self.case.is_chosen && self.case.heard.reads_late(self.case.knowledge);
        if self.says(Code::HEALTHY) && (is_late || leads.iter().any(|lead| !is_slowness(lead.code))) {
            (self.ranked.primary, self.wellbeing.healthy, self.wellbeing.is_troubled) = (None, None, true);
            let finding = finding.filter(|f| self.is_settled(f.code) && self.is_named_by_a_line(f) && self.is_shown(f));
            leads.retain(|lead| finding.as_ref().is_none_or(|finding| lead.code != finding.code));
            self.name(finding);
        } else if leads.is_empty() && (self.case.heard.has_speech || health.is_some_and(|health| health.is_answer)) {
            // Whoever asks about a line learns why it may stay.
            self.wellbeing.grounds.extend(harmless);
        }
        leads
    }

    /// What the signs come to, without what better witnesses speak against.
    fn admitted(&self) -> Judgement {
        let (facts, mut of) = (self.case.facts, self.judgement().clone());
        // Of a whole collection whose members all answer nobody chose the lines: what one of its thousands says is no cause.
        let is_well = facts.all_healthy().is_some() && !self.case.is_chosen;
        // A symptom, such as a panic or a refused connection, can be any program's. Where a rule has read the figures and asks its own question, a name or
        // a further question from single lines only distracts, unless it is the answer.
        let may_ask = !is_well && self.case.heard.is_about_etcd && self.open.is_empty();
        let may_name = |f: &Finding| !is_well && (self.case.heard.is_about_etcd || is_proved(f)) && self.is_answer(f);
        of.finding = of.finding.filter(|f| may_name(f) && !self.is_of_asker(f.code) && !has_majority(f, facts));
        of.doubt = of.doubt.filter(|doubt| may_ask && !self.is_of_asker(doubt.code));
        of.leads.retain(|lead| may_ask && !self.is_of_asker(lead.code) && !self.is_settled(lead.code));
        of
    }

    /// Whether a sign of that is no more than the trouble of who asked: of etcd's own gateway, or of a command without certificates.
    fn is_of_asker(&self, code: Code) -> bool {
        // Who sends such a line alone asks what is wrong with it.
        let is_bare = !(self.case.is_chosen && self.case.texts < 2) && self.case.facts.asked_bare.is_some();
        match code {
            Code::TLS_BAD_CERT => is_bare || rules::is_of_gateway(self.case.facts),
            // What such a request lacks looks like all of these.
            Code::TLS_PLAINTEXT | Code::MEMBER_DOWN | Code::NET_PARTITION | Code::QUORUM_LOST => is_bare,
            _ => false,
        }
    }

    /// Whether a finding answers the questions that rules left, if there are any.
    fn is_answer(&self, finding: &Finding) -> bool {
        let code = finding.code;
        // Whether clients are refused is open where the collection itself was: its own lines in the logs are no answer.
        let is_own = code.is_refusal() && !self.case.facts.collections.is_empty();
        // That members do not answer is a state: whoever tells why has the answer.
        let is_explained = |gap: &Gap| gap.code.is_absence() && Kin.explains(code).contains(&gap.code);
        let is_same = self.open.iter().any(|gap| gap.code == code) || !code.is_absence() && self.open.iter().all(is_explained);
        let fits = if is_slowness(code) { is_same && is_proved(finding) } else { is_same || is_proved(finding) };
        self.open.is_empty() || !is_own && fits
    }

    /// What a rule has looked into stays as it says: over, or not the case.
    fn is_settled(&self, code: Code) -> bool {
        self.denied.contains(&code) || self.is_found(code)
    }

    /// Whether figures know more of it than a line.
    fn is_measured(&self, code: Code) -> bool {
        is_slowness(code) || code == Code::DISK_FULL && !self.case.facts.file_systems.is_empty()
    }

    /// What a whole text shows is more than a line, and no rule reads it.
    fn is_recognised(&self, finding: &Finding) -> bool {
        self.case.heard.recognises(finding.code)
    }

    fn is_shown(&self, finding: &Finding) -> bool {
        is_proved(finding) || self.is_recognised(finding)
    }

    /// Whether a single log was sent, and its sign is enough, for which the rule wants more.
    fn is_named_by_a_line(&self, finding: &Finding) -> bool {
        let is_alone = self.case.facts.logs.iter().filter(|log| log.log.sightings().next().is_some()).count() < 2;
        let is_enough = match finding.code {
            // A password is mistyped at times: who writes about it has more trouble than that.
            Code::CLIENT_AUTH => self.case.heard.has_speech,
            // That the far side refuses a certificate is an echo, and no reason.
            Code::TLS_BAD_CERT => is_proved(finding),
            _ => rules::is(finding.code, Trait::NamedByALine),
        };
        is_alone && (is_enough || self.is_recognised(finding))
    }
}

/// Whether something speaks against a lost quorum: whoever answers that it committed something has a majority.
fn has_majority(finding: &Finding, facts: &Facts) -> bool {
    let is_of_leader = || finding.evidence.iter().all(|shown| shown.quote.excerpt().raw().contains("quorum is not active"));
    finding.code == Code::QUORUM_LOST && (facts.is_served() || is_of_leader() && has_led_again(facts))
}

/// Whether a leader that lost its majority was followed by another one each time, or was stopped on request itself: then nobody is missing who could be started.
fn has_led_again(facts: &Facts) -> bool {
    const SOON: SignedDuration = SignedDuration::from_mins(1);
    let ends = |log: &MemberLog, left: &Mark| {
        log.log.sightings().filter(|s| left.is_before(&s.last)).any(|s| match s.message.id {
            msg::RAFT_LEADER_ELECTED | msg::RAFT_BECAME_LEADER => true,
            msg::STOP_SIGNAL => s.last.since(left).is_some_and(|gap| gap <= SOON),
            _ => false,
        })
    };
    let mut lost = facts.sightings(msg::RAFT_QUORUM_INACTIVE).peekable();
    lost.peek().is_some() && lost.all(|(log, left)| ends(log, &left.last))
}

/// Whether a program's own line shows it.
fn is_proved(finding: &Finding) -> bool {
    finding.confidence > Confidence::Low
}

fn is_slowness(code: Code) -> bool {
    rules::is(code, Trait::Slowness)
}
