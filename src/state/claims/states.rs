//! The state of each member and each failed link at the end of the evidence.

use jiff::SignedDuration;

use super::denies_health;
use crate::{
    bundle::Quote,
    diagnosis::{Claim, Code, Finding, PartState, Severity, State, StateAtEnd, Subject},
    facts::{Facts, HealthAnswer, LostLink, MemberIndex},
    state::age::is_silent_for,
};

/// The longest pause between two complaints about a link that is down: the prober's interval
/// (`statusMonitoringInterval` in rafthttp, 2.2 to 3.7).
const PROBE_INTERVAL: SignedDuration = SignedDuration::from_secs(30);

/// Returns the state of a member. Evidence from its own host takes precedence over failed checks.
pub(super) fn of_member(
    facts: &Facts,
    at: MemberIndex,
    findings: &[Finding],
) -> Option<Claim<StateAtEnd>> {
    let key = facts.key(at);
    let is_rejection = |finding: &Finding| {
        finding.state == State::Active
            && finding.code == Code::MEMBER_MISMATCH
            && finding.members.contains(&key)
    };
    let (state, quote) = match shown_state(facts, at)? {
        (PartState::Running, quote) if findings.iter().any(is_rejection) => {
            (PartState::Rejected, quote)
        }
        shown => shown,
    };
    Claim::shown_by(Subject::Member(key), StateAtEnd { state }, [quote])
}

fn shown_state(facts: &Facts, at: MemberIndex) -> Option<(PartState, &Quote)> {
    let member = facts.member(at)?;
    let answers = || facts.answers_of(at);
    if facts.serves(at) {
        let answer = facts.healthy_answer(at).or_else(|| answers().find(|it| it.is_answer()))?;
        return (!denies_health(facts, at)).then_some((PartState::Serves, &answer.quote));
    }
    let without_leader = facts.leaderless().find(|(of, _)| *of == Some(at));
    let certain = [
        (PartState::Removed, facts.removal_of(member)),
        (PartState::Paused, facts.halted(at)),
        (PartState::Stopped, member.not_running.as_ref()),
        (PartState::NoLeader, without_leader.map(|(_, quote)| quote)),
    ];
    if let Some(shown) = certain.into_iter().find_map(|(state, quote)| Some((state, quote?))) {
        return Some(shown);
    }
    // A member that reports an error did answer.
    let failed = answers().next().filter(|_| !answers().any(HealthAnswer::is_answer))?;
    match &member.runs {
        Some(quote) => Some((PartState::Running, quote)),
        None if answers().all(HealthAnswer::is_refused) => {
            Some((PartState::Refusing, &failed.quote))
        }
        None => None,
    }
}

/// Returns the state of each link that failed. A log does not show the return of every link, so one
/// between two members that serve without a fault is not called down. It works again once the
/// complaints have stopped.
pub(super) fn of_links(facts: &Facts, findings: &[Finding]) -> Vec<Claim<StateAtEnd>> {
    let is_concerned = |at: MemberIndex| {
        let key = facts.key(at);
        let mut active = findings
            .iter()
            .filter(|finding| finding.state == State::Active && finding.severity > Severity::Info);
        active.any(|finding| {
            finding.members.is_empty()
                || finding.members.contains(&key)
                || finding.links.iter().any(|link| link.from == key || link.to == key)
        })
    };
    let sound_answer = |at| facts.healthy_answer(at).filter(|_| !is_concerned(at));
    let is_removed = |at: MemberIndex| facts.member(at).is_some_and(|it| facts.is_removed(it));
    let is_unlisted =
        |at: MemberIndex| facts.voters().is_some() && facts.expected().all(|it| it != at);
    let claim = |link: &LostLink| {
        let (state, quotes) = match (&link.up_again, sound_answer(link.from), sound_answer(link.to))
        {
            (Some(mark), ..) => (PartState::UpAgain, vec![&mark.quote]),
            (None, Some(_), Some(_)) if !is_over(facts, link) => return None,
            (None, Some(from), Some(to)) => (PartState::UpAgain, vec![&from.quote, &to.quote]),
            // etcd itself closes the link to a member that was removed.
            (None, Some(_), None) if is_removed(link.to) => return None,
            // A restore gives all members new ids, and the old ones are left only in the logs.
            (None, Some(_), None) if is_unlisted(link.to) => return None,
            _ => (PartState::Down, vec![&link.last.quote]),
        };
        let about = Subject::Link { from: facts.key(link.from), to: facts.key(link.to) };
        Claim::shown_by(about, StateAtEnd { state }, quotes)
    };
    facts.lost_links().iter().filter_map(claim).collect()
}

/// Whether the member that complained about a link has stopped doing so.
fn is_over(facts: &Facts, link: &LostLink) -> bool {
    let mut logs = facts.logs.iter().filter(|log| log.member == Some(link.from));
    logs.any(|log| is_silent_for(facts, log, &link.last, PROBE_INTERVAL))
}
