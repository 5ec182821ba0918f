//! Finds the times at which Patroni could not use etcd, and what it did about it.

use std::collections::BTreeSet;

use super::{ClientEvent, ClientState, Effect, moment};
use crate::{
    diagnosis::Evidence,
    facts::{Facts, PatroniNode},
    parse::{
        log::When,
        logbook::Mark,
        patroni::{Period, Report},
    },
    state::limits::PATRONI_CYCLE,
    text::Untrusted,
};

/// A time in which Patroni's cycles failed at etcd.
#[derive(Clone, Copy, Debug)]
pub struct Outage<'f> {
    /// The Patroni that logged it.
    pub node: &'f PatroniNode,
    /// The lines of that time.
    pub period: &'f Period,
    /// The lines since etcd answered again.
    pub recovery: Option<&'f Period>,
    /// The effect on the database.
    pub effect: Effect,
    /// The line that shows the effect.
    pub line: &'f Mark,
}

impl<'f> Outage<'f> {
    fn of(node: &'f PatroniNode, period: &'f Period, recovery: Option<&'f Period>) -> Option<Self> {
        let has_errors = period.has_etcd_errors();
        let of = |report, effect| Some((effect, period.first_of(report)?));
        let promoted = || {
            // A promotion after other cycles as a replica has another reason, such as a switchover.
            let line = recovery?.first_of(Report::Promoted)?;
            let is_prompt = line.since(&period.last).is_some_and(|gap| gap <= PATRONI_CYCLE);
            is_prompt.then_some((Effect::PatroniPromoted, line))
        };
        let by_lock = if has_errors { Effect::PatroniDemoted } else { Effect::PatroniLostLock };
        let (effect, line) = of(Report::Demoted, Effect::PatroniDemoted)
            .or_else(|| of(Report::DemotedByLock, by_lock))
            .or_else(|| of(Report::DemotedWithoutLock, by_lock).filter(|_| has_errors))
            .or_else(|| of(Report::Failsafe, Effect::PatroniFailsafe))
            .or_else(|| promoted().filter(|_| has_errors))
            .or_else(|| of(Report::Unreachable, Effect::PatroniDisconnected))
            .or_else(|| {
                of(Report::RequestFailed, Effect::PatroniDisconnected)
                    .filter(|_| period.has_failed_everywhere())
            })
            // Patroni often starts before etcd does, so a wait that has ended is routine.
            .or_else(|| {
                of(Report::Waiting, Effect::PatroniDisconnected).filter(|_| recovery.is_none())
            })?;
        Some(Self { node, period, recovery, effect, line })
    }

    fn is_demotion(&self) -> bool {
        matches!(self.effect, Effect::PatroniDemoted | Effect::PatroniLostLock)
    }

    /// Returns whether the outage lasts. Patroni logs every cycle, so a log that is silent for
    /// longer than a cycle does not show the end of the evidence.
    pub fn state(&self, facts: &Facts) -> ClientState {
        let of_etcd = facts.logs.iter().filter(|log| log.is_of_etcd()).filter_map(|log| log.until);
        let ends: Vec<When> = match self.node.read_at {
            Some(read_at) => vec![read_at],
            None => facts.collected.iter().map(|(when, _)| *when).chain(of_etcd).collect(),
        };
        let is_later = |end: &When| {
            let last = self.period.last.when.and_then(|last| last.completed_like(end));
            last.and_then(|last| end.difference(&last)).is_some_and(|age| age > PATRONI_CYCLE)
        };
        match self.recovery {
            Some(_) => ClientState::Over,
            None if ends.iter().any(is_later) => ClientState::Unknown,
            None => ClientState::Active,
        }
    }

    /// Returns the line with which the effect ended, and the node that took over. A demotion ends
    /// when some node is the primary again.
    fn end(&self) -> Option<(&'f Mark, Option<&'f Untrusted>)> {
        let recovery = self.recovery?;
        if !self.is_demotion() {
            return Some((&recovery.first, None));
        }
        let own = recovery.first_of(Report::Promoted).or(recovery.first_of(Report::Primary));
        let other = recovery.first_of(Report::Replica).zip(recovery.leader.as_ref());
        match (own, other) {
            (Some(own), Some((other, _))) if own.is_before(other) => Some((own, None)),
            (_, Some((other, leader))) => Some((other, Some(leader))),
            (own, None) => Some((own?, None)),
        }
    }

    /// Returns a line of this Patroni as evidence.
    pub fn evidence(&self, line: &Mark) -> Evidence {
        let shown = Evidence::of(line.quote.clone()).at(moment(line));
        Evidence { kind: Some("log"), ..shown.member(self.node.host.clone()) }
    }

    fn event(&self, facts: &Facts, count: usize) -> ClientEvent {
        let end = self.end().filter(|_| self.effect != Effect::PatroniPromoted);
        let error =
            self.period.first_of(Report::RequestFailed).filter(|it| it.quote != self.line.quote);
        let lines = [Some(self.line), error, end.map(|(line, _)| line)];
        ClientEvent {
            effect: self.effect,
            host: self.node.host.clone(),
            state: self.state(facts),
            when: moment(self.line),
            until: end.and_then(|(line, _)| moment(line)),
            successor: end.and_then(|(_, leader)| leader.cloned()),
            count: count as u64,
            evidence: lines.into_iter().flatten().map(|line| self.evidence(line)).collect(),
        }
    }
}

/// Returns the outages of one Patroni, oldest first.
pub fn outages(node: &PatroniNode) -> Vec<Outage<'_>> {
    let periods = node.log.periods();
    let failing = periods.iter().enumerate().filter(|(_, period)| !period.is_served);
    failing.filter_map(|(at, period)| Outage::of(node, period, periods.get(at + 1))).collect()
}

/// Returns the outages that a report tells, each with the number of its kind: for each Patroni, the
/// last one with the worst effect, and the last one of all unless it is over.
pub fn notable_outages(facts: &Facts) -> Vec<(Outage<'_>, usize)> {
    let mut notable = Vec::new();
    for node in &facts.patroni {
        let all = outages(node);
        let worst = all.iter().enumerate().rev().min_by_key(|(_, outage)| outage.effect);
        let open = all.iter().position(|outage| outage.recovery.is_none());
        let chosen: BTreeSet<usize> = worst.map(|(at, _)| at).into_iter().chain(open).collect();
        for outage in chosen.into_iter().filter_map(|at| all.get(at)) {
            let count = all.iter().filter(|other| other.effect == outage.effect).count();
            notable.retain(|(told, _): &(Outage<'_>, usize)| {
                !std::ptr::eq(told.node, node) || told.effect != outage.effect
            });
            notable.push((*outage, count));
        }
    }
    notable
}

pub(super) fn events(facts: &Facts) -> Vec<ClientEvent> {
    notable_outages(facts).iter().map(|(outage, count)| outage.event(facts, *count)).collect()
}
