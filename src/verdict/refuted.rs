//! Drops the guesses that a line of the evidence refutes. A proved cause is never dropped.

use super::{Case, VerdictBuilder};
use crate::{
    catalog::sign,
    diagnosis::{Code, Confidence, Gap, Impact, Severity, State},
    facts::{MemberLog, PatroniNode},
    rules::Rule,
    state::{claims::LoggedStates, witness::is_of_server},
};

/// An observation that excludes some causes.
struct Refutation {
    holds: fn(Case<'_>) -> bool,
    refutes: &'static [Code],
    /// The causes to which the observation points instead.
    suggests: &'static [Code],
}

const REFUTATIONS: &[Refutation] = &[
    Refutation {
        holds: is_own_majority,
        refutes: &[Code::QUORUM_LOST],
        suggests: &[Code::CONFIG_INVALID, Code::MEMBER_MISMATCH],
    },
    Refutation {
        holds: listens_elsewhere,
        refutes: &[Code::MEMBER_DOWN, Code::QUORUM_LOST, Code::TLS_BAD_CERT, Code::DNS_FAILURE],
        suggests: &[Code::CONFIG_INVALID],
    },
    Refutation {
        holds: serves_another_client,
        refutes: &[Code::QUORUM_LOST, Code::MEMBER_DOWN, Code::CLIENT_LEASE],
        suggests: &[Code::NET_PARTITION],
    },
    Refutation {
        holds: is_only_leader_cut_off,
        refutes: &[Code::QUORUM_LOST],
        suggests: &[Code::NET_PARTITION],
    },
    Refutation { holds: requests_time_out, refutes: &[Code::CLIENT_COMPACTED], suggests: &[] },
];

impl VerdictBuilder<'_> {
    /// Withdraws an unproved cause that is refuted, and asks for the causes that fit instead.
    pub(super) fn withdraw_refuted_guess(&mut self) {
        let guess = self.ranked.primary.filter(|code| self.is_guess(*code));
        let Some(refutation) = guess.and_then(|code| self.refutation_of(code)) else { return };
        self.withdraw();
        self.revise(|findings| {
            if guess == Some(Code::QUORUM_LOST) {
                findings.retain(|it| Some(it.code) != guess || it.state != State::Active);
            }
            // A client's own error did occur, so it stays as a note.
            let own = findings
                .iter_mut()
                .filter(|it| Some(it.code) == guess && it.impact == Impact::None);
            own.for_each(|finding| finding.severity = Severity::Info);
        });
        if self.leads.is_empty() {
            self.leads = self.judgement().leads.clone();
        }
        let question = |code: &Code| Rule::of(*code)?.question(&[], self.case.facts, self.words);
        let suggested: Vec<Gap> = refutation.suggests.iter().filter_map(question).collect();
        self.leads.retain(|lead| !refutation.suggests.contains(&lead.code));
        self.leads.splice(0..0, suggested);
    }

    /// Whether the named cause is unproved, or only one client's error in a text without answers.
    fn is_guess(&self, code: Code) -> bool {
        let is_of_one_client = Rule::of(code).is_some_and(|it| it.impact() == Some(Impact::None));
        // A leader that steps down speaks only for itself.
        let is_of_one_member = code == Code::QUORUM_LOST && self.ranked.impact != Impact::Outage;
        self.ranked.confidence == Confidence::Low
            || is_of_one_member && is_only_leader_cut_off(self.case)
            || is_of_one_client && !self.case.facts.has_answers()
    }

    /// Whether a question offers a cause that the evidence refutes.
    pub(super) fn is_refuted(&self, gap: &Gap) -> bool {
        gap.is_possible_cause
            && (self.refutation_of(gap.code).is_some() || self.doubts_shown_quorum(gap))
    }

    /// Whether a lost quorum is offered beside the named cause, although a proposal was committed.
    /// Without a cause the question stays, since the health check may be older than the fault.
    fn doubts_shown_quorum(&self, gap: &Gap) -> bool {
        gap.code == Code::QUORUM_LOST
            && self.ranked.primary.is_some_and(|cause| cause != Code::QUORUM_LOST)
            && self.case.facts.has_committed()
    }

    fn refutation_of(&self, code: Code) -> Option<&'static Refutation> {
        REFUTATIONS.iter().find(|it| it.refutes.contains(&code) && (it.holds)(self.case))
    }
}

/// Whether each log lists its own member as the only voter and knows no peer. Such a member has a
/// quorum as long as it runs.
fn is_own_majority(case: Case<'_>) -> bool {
    let is_alone = |log: &MemberLog| {
        let membership = &log.log.membership;
        let members: Vec<_> = membership.members().map(|(id, ..)| id).collect();
        let knows_no_peer = membership.voters().next().is_none()
            && log.log.sightings().flat_map(|seen| &seen.peer).all(|id| log.log.ids.contains(id));
        knows_no_peer && matches!(members.as_slice(), [only] if log.log.ids.contains(*only))
    };
    let mut logs = case.facts.logs.iter().filter(|log| is_of_server(log)).peekable();
    case.facts.voters().is_none_or(|voters| voters == 1)
        && logs.peek().is_some()
        && logs.all(is_alone)
}

/// Whether all refused connections went to a loopback port, while etcd listens at other addresses.
/// Such a connection involves no name, no certificate and no other member.
fn listens_elsewhere(case: Case<'_>) -> bool {
    let refused = case.observed.signs.get(&sign::REFUSED).map(|it| it.quotes.as_slice());
    let refused = refused.unwrap_or_default();
    !refused.is_empty() && refused.iter().all(|line| case.facts.misses_listening_etcd(line))
}

/// Whether etcd served one Patroni after another one began to fail for good.
fn serves_another_client(case: Case<'_>) -> bool {
    let ends = || case.facts.patroni.iter().filter_map(|it: &PatroniNode| it.log.periods().last());
    let mut failing = ends().filter(|period| !period.is_served).peekable();
    failing.peek().is_some()
        && failing.all(|failed| ends().any(|it| it.is_served && failed.last.is_before(&it.last)))
}

/// Whether the logs end with a quorum under a new leader, and no answer may be newer than they are.
fn is_only_leader_cut_off(case: Case<'_>) -> bool {
    let facts = case.facts;
    let is_logs_alone = !facts.has_answers() && facts.health.is_empty() && facts.errors.is_empty();
    is_logs_alone && LoggedStates::of(facts, |_| true).has_replaced_leader()
}

/// Whether a program logged timeouts. etcd refuses a compacted revision at once.
fn requests_time_out(case: Case<'_>) -> bool {
    case.observed.signs.get(&sign::REQUESTS_TIME_OUT).is_some_and(|it| !it.is_from_prose)
}
