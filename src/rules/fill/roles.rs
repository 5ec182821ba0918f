//! Chooses the members of a step: the one to act on, the healthy ones, and the next leader.

use super::StepContext;
use crate::{
    facts::{Member, MemberIndex, SampledMetrics, Window},
    parse::metrics::Metric,
    state::preconditions::is_down,
    text::Untrusted,
};

impl StepContext<'_> {
    /// Returns the first member to act on, or else the only known member. A member known only from
    /// its peers' logs is never the target of a step.
    pub(super) fn subject(&self) -> Option<MemberIndex> {
        let only = || (self.facts.members.len() == 1 && self.has_direct_evidence(0)).then_some(0);
        let fits_place = |at: &MemberIndex| !self.is_at_healthy || !is_down(self.facts, *at);
        self.chosen().or_else(|| only().filter(fits_place))
    }

    /// Returns the member whose names and paths go into a command, if the step has one.
    pub(super) fn chosen(&self) -> Option<MemberIndex> {
        if self.is_at_healthy { self.at_healthy() } else { self.members.first().copied() }
    }

    /// Whether there is evidence of a member beyond mentions by its peers.
    fn has_direct_evidence(&self, at: MemberIndex) -> bool {
        let facts = self.facts;
        facts.member(at).is_some_and(|member| member.expected || member.host.is_some())
            || facts.logs.iter().any(|log| log.member == Some(at))
            || facts.answers_of(at).next().is_some()
            || facts.statuses.iter().any(|(of, _)| *of == at)
            || facts.measured.iter().any(|measured| measured.member == Some(at))
    }

    pub(super) fn member(&self) -> Option<&Member> {
        self.facts.member(self.subject()?)
    }

    /// The name by which people find a member.
    pub(in crate::rules) fn host(&self, at: MemberIndex) -> Untrusted {
        self.facts
            .member(at)
            .and_then(|member| member.host.clone())
            .unwrap_or_else(|| self.facts.key(at))
    }

    /// Returns the value of the first member to act on, or else the value on which all members that
    /// have one agree.
    pub(super) fn common(
        &self,
        of: &dyn Fn(MemberIndex) -> Option<Untrusted>,
    ) -> Option<Untrusted> {
        if let Some(own) = self.chosen().and_then(of) {
            return Some(own);
        }
        // Members of one cluster are mostly set up alike.
        let mut all = (0..self.facts.members.len()).filter_map(of);
        let first = all.next()?;
        all.all(|other| other == first).then_some(first)
    }

    pub(super) fn leads(&self, at: MemberIndex) -> bool {
        self.facts
            .member(at)
            .and_then(|member| member.leader.as_ref())
            .is_some_and(|leader| leader.value)
    }

    /// Returns the other members that responded as healthy.
    pub(super) fn healthy(&self) -> impl Iterator<Item = MemberIndex> {
        self.facts
            .expected()
            .filter(|at| !self.members.contains(at) && self.facts.healthy_answer(*at).is_some())
    }

    /// Returns the member to act on, if there is only one and it is the leader.
    pub(super) fn leader(&self) -> Option<MemberIndex> {
        let [at] = self.members else { return None };
        Some(*at).filter(|at| self.leads(*at))
    }

    /// Returns a candidate for leadership: a healthy voter whose disk is faster or was not
    /// measured.
    pub(super) fn new_leader(&self) -> Option<MemberIndex> {
        let leader = self.leader()?;
        let is_voter = |at: &MemberIndex| {
            let member = self.facts.member(*at);
            member.is_some_and(|member| {
                member.id.is_some() && !member.learner.as_ref().is_some_and(|learner| learner.value)
            })
        };
        let own = self.fsync(leader);
        let is_faster = |at: &MemberIndex| {
            own.zip(self.fsync(*at)).is_none_or(|(own, other)| other < own / 2.0 || own < 0.01)
        };
        let slowness =
            |at: MemberIndex| self.fsync(at).map_or(u64::MAX, |mean| (mean * 1e6) as u64);
        self.healthy().filter(is_voter).filter(is_faster).min_by_key(|at| slowness(*at))
    }

    /// The mean time of a WAL fsync, in seconds: now, else since the start.
    pub(super) fn fsync(&self, at: MemberIndex) -> Option<f64> {
        let measured: &SampledMetrics =
            self.facts.measured.iter().find(|measured| measured.member == Some(at))?;
        let histogram = |window| measured.histogram(Metric::WalFsync, window);
        let histogram =
            histogram(Window::BetweenSamples).or_else(|| histogram(Window::SinceStart))?;
        Some(histogram.sum()? / histogram.count() as f64).filter(|mean| mean.is_finite())
    }
}
