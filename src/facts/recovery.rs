//! Finds evidence of recovery, which is a later event that a fault would have prevented, and the
//! stops that have none.

use std::cmp::Ordering;

use super::{Facts, HealthAnswer, MemberIndex, MemberLog};
use crate::{
    bundle::Quote,
    catalog::{messages::Class, msg},
    parse::logbook::{Mark, Sighting},
    sort::StableSort,
};

/// Evidence that a member recovered from a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Recovery {
    /// The member answered healthy when the evidence was gathered.
    Healthy(Quote),
    /// The member's log shows that it opened its data and served again.
    Serving(Mark),
    /// All members answered healthy. This also covers a log that cannot be matched to a member.
    AllHealthy(Vec<Quote>),
}

impl Facts {
    /// Returns the member that a log is about: its writer, or the one that its writer supervises.
    pub fn subject_of(&self, log: &MemberLog) -> Option<MemberIndex> {
        let is_of_supervisor = |seen: &Sighting| {
            ["systemd-", "kubelet-"].iter().any(|it| seen.message.id.as_str().starts_with(it))
        };
        log.member.or_else(|| {
            let at = self.only_member_on(log.writer.host.as_ref()?)?;
            log.log.sightings().any(is_of_supervisor).then_some(at)
        })
    }

    /// Returns evidence of recovery after a member failed to start, be reached or serve.
    ///
    /// Command output is assumed to be later than log lines, unless timestamps show otherwise.
    pub fn recovery_after(&self, log: &MemberLog, fault: &Mark) -> Option<Recovery> {
        let own = self.subject_of(log).and_then(|at| {
            self.answers_of(at).find(|a| a.health == super::Health::Healthy && !is_before(a, fault))
        });
        if let Some(answer) = own {
            return Some(Recovery::Healthy(answer.quote.clone()));
        }
        if let Some(mark) = self.serving_after(log, fault) {
            return Some(Recovery::Serving(mark));
        }
        // Only applies to a writer that may be one of the members, not to one with its own name and
        // id.
        let is_apart = log
            .member
            .is_none_or(|at| self.member(at).is_none_or(|m| !m.possible_matches.is_empty()));
        let all = self
            .all_healthy()
            .filter(|answers| is_apart && answers.iter().all(|a| !is_before(a, fault)))?;
        let mut quotes: Vec<Quote> = all.into_iter().map(|a| a.quote.clone()).collect();
        quotes.stable_sort();
        Some(Recovery::AllHealthy(quotes))
    }

    /// Returns the fatal line or the stop with which a member's logs end. A later start that does
    /// not get as far as serving leaves a fatal line standing, as in a crash loop.
    pub fn last_stop(&self, at: MemberIndex) -> Option<(&MemberLog, &Sighting)> {
        let own = || {
            let logs = self.logs.iter().filter(move |log| log.member == Some(at) && !log.is_prose);
            logs.flat_map(|log| log.log.sightings().map(move |seen| (log, seen)))
        };
        let stops =
            own().filter(|(_, seen)| seen.message.fatal || seen.message.class == Class::Stop);
        let (log, stop) = stops.reduce(|a, b| if a.1.last.is_before(&b.1.last) { b } else { a })?;
        let runs = |seen: &Sighting| match seen.message.class {
            Class::Serving | Class::PeerUp => true,
            Class::Start => !stop.message.fatal,
            _ => seen.message.id == msg::DB_COMPACTION_FINISHED,
        };
        // Without dates, a sign of life in another file may be the later one.
        let goes_on = own().any(|(_, seen)| runs(seen) && !seen.last.is_before(&stop.last));
        (!goes_on).then_some((log, stop))
    }

    /// The first line of the member's own logs, after a fault, that it could only write once it had
    /// read its data.
    fn serving_after(&self, log: &MemberLog, fault: &Mark) -> Option<Mark> {
        let subject = self.subject_of(log);
        let own = |other: &&MemberLog| {
            std::ptr::eq(*other, log) || (subject.is_some() && other.member == subject)
        };
        let sightings = self.logs.iter().filter(own).flat_map(|own| own.log.sightings());
        let serving = sightings.filter(|s| s.message.class == Class::Serving);
        let marks = serving
            .filter_map(|s| [&s.first, &s.last].into_iter().find(|mark| fault.is_before(mark)));
        marks.reduce(|first, mark| if mark.is_before(first) { mark } else { first }).cloned()
    }
}

fn is_before(answer: &HealthAnswer, fault: &Mark) -> bool {
    match (answer.when, fault.when) {
        (Some(answer), Some(fault)) => answer.order_within(&fault) == Some(Ordering::Less),
        _ => false,
    }
}
