//! A stretch of Patroni's log in which etcd served all cycles, or none.

use std::collections::{BTreeMap, BTreeSet};

use super::Report;
use crate::{parse::logbook::Mark, text::Untrusted};

/// Maximum number of URLs kept for a period. A cluster has at most seven members.
const MAX_URLS: usize = 16;

/// If this many members fail in a row, a cluster of three or five has no quorum for Patroni.
const MIN_FAILED_MEMBERS: usize = 3;

/// Consecutive lines of one Patroni that agree on whether etcd serves it.
#[derive(Clone, Debug)]
pub struct Period {
    /// Whether etcd served Patroni.
    pub is_served: bool,
    /// The earliest line.
    pub first: Mark,
    /// The latest line.
    pub last: Mark,
    /// The URLs to which requests failed.
    pub failed_urls: BTreeSet<Untrusted>,
    /// The first other node that this one followed.
    pub leader: Option<Untrusted>,
    /// The earliest line of each meaning.
    earliest: BTreeMap<Report, Mark>,
}

impl Period {
    /// Creates a period of one line.
    pub(super) fn of(report: Report, is_served: bool, line: Mark) -> Self {
        Self {
            is_served,
            first: line.clone(),
            last: line.clone(),
            failed_urls: BTreeSet::new(),
            leader: None,
            earliest: BTreeMap::from([(report, line)]),
        }
    }

    /// Returns the earliest line with a meaning.
    pub fn first_of(&self, report: Report) -> Option<&Mark> {
        self.earliest.get(&report)
    }

    /// Whether requests to etcd failed, as opposed to being answered with a refusal.
    pub fn has_etcd_errors(&self) -> bool {
        [Report::RequestFailed, Report::Unreachable].iter().any(|of| self.earliest.contains_key(of))
    }

    /// Whether requests failed at so many members that no retry can have helped.
    pub fn has_failed_everywhere(&self) -> bool {
        let addresses: BTreeSet<_> =
            self.failed_urls.iter().filter_map(|url| url.raw().split('/').nth(2)).collect();
        addresses.len() >= MIN_FAILED_MEMBERS
    }

    /// Whether only single requests failed, which another member may have answered.
    pub(super) fn has_only_retries(&self) -> bool {
        self.earliest.keys().all(|report| *report == Report::RequestFailed)
            && !self.has_failed_everywhere()
    }

    /// Adds the lines of an adjacent period, which may be older or newer.
    pub(super) fn absorb(&mut self, other: Self) {
        if other.first.is_before(&self.first) {
            self.first = other.first;
            self.leader = other.leader.or(self.leader.take());
        } else {
            self.leader = self.leader.take().or(other.leader);
        }
        if !other.last.is_before(&self.last) {
            self.last = other.last;
        }
        let room = MAX_URLS.saturating_sub(self.failed_urls.len());
        self.failed_urls.extend(other.failed_urls.into_iter().take(room));
        for (report, line) in other.earliest {
            if self.earliest.get(&report).is_none_or(|known| line.is_before(known)) {
                self.earliest.insert(report, line);
            }
        }
    }

    /// Returns all stored lines.
    pub(super) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        [&mut self.first, &mut self.last].into_iter().chain(self.earliest.values_mut())
    }
}
