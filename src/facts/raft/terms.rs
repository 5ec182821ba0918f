//! The leader of each term according to all logs, and the clock differences between members.

use std::collections::BTreeMap;

use jiff::SignedDuration;

use crate::{
    bundle::Quote,
    catalog::msg,
    facts::{Facts, Known, MemberIndex, MemberLog},
    parse::{
        etcdctl::{Status, hex_id},
        logbook::{Mark, Sighting},
    },
    sort::StableSort,
    text::Untrusted,
};

/// A term with its leader. Raft elects one at most in each.
#[derive(Clone, Debug)]
pub struct Term {
    /// The term.
    pub term: u64,
    /// The leader's id, as printed.
    pub leader: Untrusted,
    /// The member of that id, where it is known.
    pub member: Option<MemberIndex>,
    /// The line that shows the election: the leader's own if available, otherwise the first found.
    pub mark: Mark,
}

/// The rise of a member's term between two of its statuses.
#[derive(Clone, Debug)]
pub struct TermRise<'f> {
    /// The member.
    pub member: MemberIndex,
    /// The number of terms.
    pub terms: u64,
    /// The number of raft entries that were written meanwhile.
    pub entries: u64,
    /// The earlier status and the later one.
    pub quotes: [&'f Quote; 2],
}

/// A measurement that a peer's clock is behind.
#[derive(Clone, Debug)]
pub struct ClockBehind {
    /// The member that measured the difference.
    pub observer: MemberIndex,
    /// The member whose clock is behind.
    pub peer: MemberIndex,
    /// The largest difference, in microseconds.
    pub max_us: u64,
    /// The line.
    pub mark: Mark,
}

/// How often etcd reports what its probes of a peer found (`rafthttp/probing_status.go`).
pub(in crate::facts) const PROBE_REPORT_INTERVAL: SignedDuration = SignedDuration::from_secs(30);

impl MemberLog {
    /// Whether a peer failed every probe between the first and last clock warning. A failed probe
    /// measures nothing: etcd repeats the difference from the last answer, which may have been
    /// delayed.
    pub fn repeats_difference(&self, peer: Option<&Untrusted>, [first, last]: [&Mark; 2]) -> bool {
        let since = |later: &Mark, earlier: &Mark| {
            later.when.zip(earlier.when).and_then(|(later, earlier)| later.difference(&earlier))
        };
        self.log.sightings().any(|probe| {
            // Refused connections produce no delayed answers, and a new process's first answer is
            // measured afresh.
            let report_window = if probe.refused == probe.count {
                SignedDuration::from_secs(1)
            } else {
                PROBE_REPORT_INTERVAL
            };
            probe.message.id == msg::PEER_UNREACHABLE
                && probe.peer.as_ref() == peer
                && since(first, &probe.first)
                    .is_some_and(|time| time > -SignedDuration::from_secs(1))
                && since(last, &probe.last).is_some_and(|time| time < report_window)
        })
    }
}

impl Facts {
    /// Returns the terms with an elected leader, oldest first.
    pub fn terms(&self) -> Vec<Term> {
        let mut terms: BTreeMap<u64, Term> = BTreeMap::new();
        for log in &self.logs {
            for (term, election) in log.log.raft.elections() {
                let id = hex_id(election.leader.raw());
                let member = id.and_then(|id| self.members.iter().position(|m| m.id == Some(id)));
                let is_own = member.is_some() && log.member == member;
                let new = Term {
                    term,
                    leader: election.leader.clone(),
                    member,
                    mark: election.mark.clone(),
                };
                if is_own || !terms.contains_key(&term) {
                    terms.insert(term, new);
                }
            }
        }
        terms.into_values().collect()
    }

    /// Returns the largest rise of the term between an earlier status and the last one. There is
    /// none if a member had no leader: it starts an election every few seconds then, and before 3.5
    /// each raises the term.
    pub fn term_rise_between_statuses(&self) -> Option<TermRise<'_>> {
        let mut all = self.earlier.statuses.iter().chain(&self.statuses);
        if all.any(|(_, status)| status.value.has_leader == Some(false)) {
            return None;
        }
        let last: BTreeMap<MemberIndex, &Known<Status>> =
            self.statuses.iter().map(|(member, status)| (*member, status)).collect();
        let rises = self.earlier.statuses.iter().filter_map(|(member, then)| {
            let now = last.get(member).copied()?;
            Some(TermRise {
                member: *member,
                terms: now.value.term?.checked_sub(then.value.term?)?,
                entries: now.value.index?.checked_sub(then.value.index?)?,
                quotes: [&then.quote, &now.quote],
            })
            .filter(|_| now.value.member_id == then.value.member_id)
        });
        rises.max_by_key(|rise| rise.terms)
    }

    /// Returns the clock differences that etcd measured. Only the member whose clock is ahead logs
    /// one.
    pub fn clocks_behind(&self) -> Vec<ClockBehind> {
        let measured = self.sightings(msg::PEER_CLOCK_DIFFERENCE);
        let measured = measured
            .filter(|(log, s)| !log.repeats_difference(s.peer.as_ref(), [&s.first, &s.last]));
        let clocks = measured.filter_map(|(log, sighting)| {
            let peer_index_of = |s: &Sighting| {
                self.members.iter().position(|m| m.id.is_some() && m.id == s.peer_id())
            };
            let (difference, mark) = sighting.longest.as_ref()?;
            let most_us = u64::try_from(difference.as_micros()).ok()?;
            Some(ClockBehind {
                observer: log.member?,
                peer: peer_index_of(sighting)?,
                max_us: most_us,
                mark: mark.clone(),
            })
        });
        let mut clocks: Vec<ClockBehind> = clocks.collect();
        clocks.stable_sort_by_key(|clock| (clock.observer, clock.peer));
        clocks
    }

    /// Returns the clock offset in microseconds (positive if ahead) of the one member, of three or
    /// more, that is part of every measured difference. With two members either clock could be
    /// right, so nothing is corrected.
    pub fn clock_offsets(&self) -> BTreeMap<MemberIndex, i64> {
        let clocks = self.clocks_behind();
        let is_in_all = |at: &MemberIndex| {
            clocks.iter().all(|clock| clock.observer == *at || clock.peer == *at)
        };
        let outliers: Vec<MemberIndex> = (0..self.members.len()).filter(is_in_all).collect();
        let ([at], true) = (outliers.as_slice(), clocks.len() > 1 && self.members.len() > 2) else {
            return BTreeMap::new();
        };
        let signed = |clock: &ClockBehind| {
            i64::try_from(clock.max_us).ok().map(|us| if clock.peer == *at { -us } else { us })
        };
        let offsets: Option<Vec<i64>> = clocks.iter().map(signed).collect();
        let Some(offsets) = offsets else { return BTreeMap::new() };
        // Mixed signs mean that the clock was adjusted in between.
        let is_of_one_sign = offsets.iter().all(|us| *us > 0) || offsets.iter().all(|us| *us < 0);
        let most = offsets.into_iter().max_by_key(|us| us.unsigned_abs());
        most.filter(|_| is_of_one_sign).map(|us| (*at, us)).into_iter().collect()
    }
}
