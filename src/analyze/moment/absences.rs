//! Holds the findings of a past moment against the logged states of the members. The rules for a
//! missing member or quorum rely on answers, since a log that ends with a stop may just be cut
//! there. Here the whole evidence shows that it is not.

use crate::{
    diagnosis::{Code, Confidence, Evidence, Finding, Impact, Moment, Severity, State},
    facts::{Facts, MemberIndex},
    parse::logbook::Mark,
    state::claims::LoggedStates,
};

/// Adds the absences that no proved cause names, and removes a loss of the quorum that did not occur.
pub(super) fn correct(findings: &mut Vec<Finding>, facts: &Facts, logged: &LoggedStates<'_>) {
    let is_outage = |it: &Finding| it.code == Code::QUORUM_LOST && it.state == State::Active;
    let is_proved = |it: &Finding| it.is_cause() && it.confidence > Confidence::Low;
    let without_quorum = logged.without_quorum();
    if without_quorum.is_some() || logged.refutes_outage() {
        findings.retain(|it| !is_outage(it));
    }
    if without_quorum.is_none() && logged.refutes_outage() {
        // Only a full database stops all writes of a cluster that has a leader.
        let others = findings.iter_mut().filter(|it| it.code != Code::DB_QUOTA_EXCEEDED);
        others.filter(|it| it.impact == Impact::Outage).for_each(|it| it.impact = Impact::Degraded);
    }
    let members = || (0..facts.members.len()).filter(|at| logged.is_member(*at));
    let is_unexplained = |(at, _): &(MemberIndex, &Mark)| {
        !findings.iter().any(|it| is_proved(it) && it.members.contains(&facts.key(*at)))
    };
    let down = members().filter_map(|at| Some((at, logged.end_of(at)?)));
    let down: Vec<_> = down.filter(is_unexplained).collect();
    let alone = members().filter_map(|at| Some((at, logged.isolation_of(at)?)));
    let alone: Vec<_> = alone.filter(is_unexplained).collect();
    let silent = members().filter_map(|at| Some((at, logged.silence(at)?)));
    let silent: Vec<_> = silent.filter(is_unexplained).collect();
    let absence = if let Some(missing) = without_quorum {
        let lost = finding(Code::QUORUM_LOST, &missing, facts);
        Finding { severity: Severity::Critical, impact: Impact::Outage, ..lost }
    } else if !down.is_empty() {
        finding(Code::MEMBER_DOWN, &down, facts)
    } else if !alone.is_empty() {
        Finding { confidence: Confidence::Low, ..finding(Code::NET_PARTITION, &alone, facts) }
    } else if !silent.is_empty() && findings.iter().all(|it| it.members.is_empty()) {
        Finding { confidence: Confidence::Low, ..finding(Code::MEMBER_DOWN, &silent, facts) }
    } else {
        return;
    };
    let is_vague = |it: &Finding| it.confidence == Confidence::Low && it.members.is_empty();
    findings.retain(|it| is_proved(it) || it.code != absence.code && !is_vague(it));
    // A cause on one of these members says more than their absence.
    let comes_first = |it: &&Finding| {
        let names_one = it.members.iter().any(|key| absence.members.contains(key));
        let is_reason = it.code != Code::MEMBER_DOWN && it.impact > Impact::None;
        is_proved(it) && is_reason && (names_one || absence.impact < Impact::Outage)
    };
    findings.insert(findings.iter().take_while(comes_first).count(), absence);
}

/// Creates an active finding without words.
pub(super) fn finding(code: Code, members: &[(MemberIndex, &Mark)], facts: &Facts) -> Finding {
    let line = |(at, mark): &(MemberIndex, &Mark)| {
        let instant = mark.when.and_then(|when| when.instant());
        let when = mark.as_read.clone().map(|as_read| Moment { at: instant, as_read });
        let shown = Evidence::of(mark.quote.clone()).at(when).member(Some(facts.key(*at)));
        Evidence { kind: Some("log"), ..shown }
    };
    Finding {
        code,
        severity: Severity::Warning,
        state: State::Active,
        confidence: Confidence::Medium,
        impact: Impact::Unknown,
        members: members.iter().map(|(at, _)| facts.key(*at)).collect(),
        seen_by: Vec::new(),
        links: Vec::new(),
        clients: Vec::new(),
        says: String::new(),
        possibilities: Vec::new(),
        means: String::new(),
        confirm: Vec::new(),
        steps: Vec::new(),
        steps_if_confirmed: None,
        explains: Vec::new(),
        explained_by: None,
        first_seen: None,
        last_seen: None,
        count: None,
        stated_count: None,
        numbers: Default::default(),
        defects: Vec::new(),
        evidence: members.iter().map(line).collect(),
    }
}
