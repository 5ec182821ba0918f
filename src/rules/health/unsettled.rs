//! Recent unexplained events that lower the confidence of a healthy verdict without contradicting
//! it.

use std::time::Duration;

use crate::{
    catalog::msg,
    diagnosis::{Code, Gap},
    facts::{DEFAULT_ELECTION, Facts, Health, MemberIndex, MemberLog},
    parse::logbook::Sighting,
    rules::thresholds::{
        ELECTION_TIMEOUTS_OF_PAUSED_PROCESS, ELECTION_TIMEOUTS_TO_LOSE_LEADERSHIP,
        MIN_OUTLIER_HEALTH_CHECK, OUTLIER_HEALTH_CHECK_FACTOR,
    },
    rules::{fill::question, queries::late_heartbeats::LateHeartbeats},
    state::age::is_collected_soon,
    state::witness::STARTS,
    text::Untrusted,
    words::{Kinds, Values, Words, fill},
};

/// The evidence that would resolve a doubt, and the command that collects it.
struct Doubt {
    missing: fn(&Kinds) -> &'static str,
    ask: &'static str,
    at: Option<MemberIndex>,
}

/// A function that looks for one kind of doubt.
type Check = fn(&Facts) -> Option<Doubt>;

const CHECKS: &[Check] = &[
    lost_member_without_log,
    slow_member_without_metrics,
    stalled_leader,
    restart_without_data_check,
];

/// Returns the first doubt, with the evidence that would resolve it.
pub(super) fn first_doubt(facts: &Facts, words: &Words) -> Option<Gap> {
    if let Some(gap) = misdirected_request(facts, words) {
        return Some(gap);
    }
    let doubt = CHECKS.iter().find_map(|check| check(facts))?;
    let missing = (doubt.missing)(&words.kinds);
    let why = fill(words.gap_evidence, &Values::from([("missing", missing.to_owned())]));
    let ask = question(facts, doubt.at, doubt.ask, words);
    Some(Gap {
        code: Code::HEALTHY,
        why,
        missing: vec![missing],
        ask,
        of: doubt.at.iter().map(|at| facts.key(*at)).collect(),
        shown: None,
        hosts: Vec::new(),
        how: None,
        is_possible_cause: false,
    })
}

/// Explains a failed check that never reached its member.
fn misdirected_request(facts: &Facts, words: &Words) -> Option<Gap> {
    let request = facts.misdirected.first()?;
    let values = Values::from([
        ("name", request.name.escaped().to_string()),
        ("address", request.address.escaped().to_string()),
    ]);
    Some(Gap {
        code: Code::HEALTHY,
        why: fill(words.gap_misdirected, &values),
        missing: vec![words.kinds.health],
        // On the same host, the command would fail in the same way.
        ask: question(facts, None, "{endpoint-health}", words),
        how: Some(words.next.ask_on_another_host.to_owned()),
        hosts: Vec::new(),
        of: Vec::new(),
        shown: Some(request.quote.clone()),
        is_possible_cause: false,
    })
}

/// The error of a member that started without the cluster's members and does not know its peer
/// (`rafthttp`, stream.go, 3.1 to 3.7).
const UNKNOWN_PEER_ERROR: &str = "failed to find local node";

/// Returns a doubt if a peer recently lost a member that has no log in the evidence. A member that
/// reconnected was usually just restarted, which is no doubt unless it no longer knows its peers.
fn lost_member_without_log(facts: &Facts) -> Option<Doubt> {
    let has_log = |at: MemberIndex| {
        facts.logs.iter().any(|log| log.member == Some(at) && log.log.understood > 0)
    };
    // A member with its data gives the same error for a moment, until it has added its peers.
    let is_back = |lost: &Sighting| {
        let mut answered = facts.statuses.iter().map(|(at, _)| *at);
        answered.any(|at| {
            facts.healthy_answer(at).is_some()
                && facts.member(at).is_some_and(|m| m.id.is_some() && m.id == lost.peer_id())
        })
    };
    let has_reconnected = |log: &MemberLog, lost: &Sighting| {
        let is_unknown = |error: &Untrusted| error.raw().contains(UNKNOWN_PEER_ERROR);
        if lost.error.as_ref().is_some_and(is_unknown) && !is_back(lost) {
            return false;
        }
        let mut reconnection =
            log.log.sightings_of(msg::PEER_ACTIVE).filter(|s| s.peer == lost.peer);
        reconnection.any(|heard| lost.last.is_before(&heard.last))
    };
    let lost = facts.sightings(msg::PEER_INACTIVE);
    let lost = lost
        .filter(|(log, lost)| is_collected_soon(facts, &lost.last) && !has_reconnected(log, lost));
    let members = lost.filter_map(|(_, lost)| {
        facts.members.iter().position(|m| m.id.is_some() && m.id == lost.peer_id())
    });
    let at = members
        .into_iter()
        .find(|at| facts.member(*at).is_some_and(|m| m.expected) && !has_log(*at))?;
    Some(Doubt { missing: |kinds| kinds.log, ask: "{last-logs}", at: Some(at) })
}

/// Returns a doubt if a member without metrics always responds several times slower than the
/// others.
fn slow_member_without_metrics(facts: &Facts) -> Option<Doubt> {
    let took = |at: MemberIndex| -> Vec<Duration> {
        facts
            .answers_of(at)
            .filter(|answer| answer.health == Health::Healthy)
            .filter_map(|answer| answer.took)
            .collect()
    };
    let is_measured =
        |at: MemberIndex| facts.measured.iter().any(|measured| measured.member == Some(at));
    let at = facts.expected().find(|at| {
        let own = took(*at);
        let others = facts.expected().filter(|other| other != at).flat_map(took).max();
        let is_slower = |others: Duration| {
            own.iter().all(|took| {
                *took >= MIN_OUTLIER_HEALTH_CHECK
                    && *took >= others.saturating_mul(OUTLIER_HEALTH_CHECK_FACTOR)
            })
        };
        own.len() > 1 && others.is_some_and(is_slower) && !is_measured(*at)
    })?;
    Some(Doubt {
        missing: |kinds| kinds.metrics_twice,
        ask: "{metrics}; sleep 15; {metrics}",
        at: Some(at),
    })
}

/// Returns a doubt if a leader recently stalled long enough to be replaced, but shows no cause now.
fn stalled_leader(facts: &Facts) -> Option<Doubt> {
    let is_long = |late: &LateHeartbeats<'_>| {
        let election = facts.election_of(late.log.member).max(DEFAULT_ELECTION);
        let unexplained_stall_range = election.saturating_mul(ELECTION_TIMEOUTS_TO_LOSE_LEADERSHIP)
            ..election.saturating_mul(ELECTION_TIMEOUTS_OF_PAUSED_PROCESS);
        late.longest.is_some_and(|(stall, _)| unexplained_stall_range.contains(&stall))
            && is_collected_soon(facts, late.last)
    };
    let late = LateHeartbeats::all(facts).into_iter().find(is_long)?;
    let ask = "cat /proc/pressure/cpu /proc/pressure/io; journalctl -k --since -1h --no-pager";
    Some(Doubt { missing: |kinds| kinds.host, ask, at: late.log.member })
}

/// Releases whose `etcdctl` cannot compare data (`endpoint hashkv`, from 3.3 on).
const VERSIONS_WITHOUT_HASHKV: &[&str] = &["2.", "3.0.", "3.1.", "3.2."];

/// Returns a doubt if a member just restarted and only `/health` was checked since. A member
/// reports healthy with whatever data it found.
fn restart_without_data_check(facts: &Facts) -> Option<Doubt> {
    let is_data_checked = !facts.hashes.is_empty()
        || !facts.bare_hashes.is_empty()
        || !facts.statuses.is_empty()
        || facts.no_alarms.is_some();
    if is_data_checked || !facts.alarms.is_empty() {
        return None;
    }
    let is_old = |version: &str| VERSIONS_WITHOUT_HASHKV.iter().any(|old| version.starts_with(old));
    let starts = STARTS.iter().flat_map(|id| facts.sightings(*id));
    let (log, _) = starts
        .into_iter()
        .find(|(_, start)| start.count > 1 && is_collected_soon(facts, &start.last))?;
    let member = facts.member(log.member?)?;
    let has_hashes = member.version.as_ref().is_some_and(|version| !is_old(version.raw()));
    has_hashes.then_some(Doubt { missing: |kinds| kinds.hashes, ask: "{hashkv}", at: None })
}
