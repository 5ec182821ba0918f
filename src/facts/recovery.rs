//! Later good signs: what a fault would have prevented, and happened after it.

use std::cmp::Ordering;

use super::{Facts, HealthAnswer, MemberLog};
use crate::{bundle::Quote, catalog::messages::Class, parse::logbook::Mark};

/// A good sign that came after a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Cure {
    /// The member answered healthy when the evidence was gathered.
    Healthy(Quote),
    /// The member's own log goes on: it opened its data and took part again.
    Serving(Mark),
    /// All members of the cluster answered healthy. Cures also what cannot be joined with one of them.
    AllHealthy(Vec<Quote>),
}

impl Facts {
    /// A good sign after a failure to start, to be reached or to serve.
    ///
    /// Answers of commands are later than log lines gathered before them, unless dates contradict.
    pub fn cure_of_start(&self, log: &MemberLog, fault: &Mark) -> Option<Cure> {
        let own =
            log.member.and_then(|at| self.answers_of(at).find(|a| a.health == super::Health::Healthy && !is_before(a, fault)));
        if let Some(answer) = own {
            return Some(Cure::Healthy(answer.quote.clone()));
        }
        if let Some(mark) = self.serving_after(log, fault) {
            return Some(Cure::Serving(mark));
        }
        // Somebody who may be one of the members; a stranger with a name and an id of its own is none.
        let is_apart = log.member.is_none_or(|at| self.member(at).is_none_or(|m| !m.maybe.is_empty()));
        let all = self.all_healthy().filter(|answers| is_apart && answers.iter().all(|a| !is_before(a, fault)))?;
        let mut quotes: Vec<Quote> = all.into_iter().map(|a| a.quote.clone()).collect();
        quotes.sort();
        Some(Cure::AllHealthy(quotes))
    }

    /// The first line of the member's own logs, after a fault, that it could only write once it had read its data.
    fn serving_after(&self, log: &MemberLog, fault: &Mark) -> Option<Mark> {
        let own = |other: &&MemberLog| std::ptr::eq(*other, log) || (log.member.is_some() && other.member == log.member);
        let sightings = self.logs.iter().filter(own).flat_map(|own| own.log.sightings());
        let serving = sightings.filter(|s| s.message.class == Class::Serving);
        let marks = serving.filter_map(|s| [&s.first, &s.last].into_iter().find(|mark| fault.is_before(mark)));
        marks.reduce(|first, mark| if mark.is_before(first) { mark } else { first }).cloned()
    }
}

fn is_before(answer: &HealthAnswer, fault: &Mark) -> bool {
    match (answer.when, fault.when) {
        (Some(answer), Some(fault)) => answer.order_within(&fault) == Some(Ordering::Less),
        _ => false,
    }
}
