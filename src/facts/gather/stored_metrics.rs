//! Enters the first and last values from a time series database as scrapes of their members.

use std::collections::{BTreeMap, btree_map::Entry};

use jiff::SignedDuration;

use super::{FactsBuilder, MemberFact};
use crate::{
    facts::{Known, members::identity::MemberRef},
    parse::{
        log::When,
        metrics::{Exposition, Metric},
    },
};

/// The age, beside the newest role of any member, from which a role is past. Prometheus scrapes
/// each member at another time, once a minute by default.
const MAX_ROLE_AGE: SignedDuration = SignedDuration::from_mins(1);

impl FactsBuilder {
    /// Enters whether a member leads according to its metrics.
    pub(super) fn enter_role(&mut self, member: MemberRef, metrics: &Exposition) {
        if let Some((leads, quote)) = metrics.gauge(Metric::IsLeader) {
            let known = Known { value: leads > 0.0, quote: quote.clone() };
            self.about.push((member, MemberFact::Leader(known)));
        }
    }

    /// Enters one scrape for each member and time, although each metric may have a file of its own.
    pub(super) fn enter_stored_metrics(&mut self) {
        let mut scrapes: BTreeMap<_, (When, Exposition)> = BTreeMap::new();
        for (member, when, metrics) in std::mem::take(&mut self.stored_samples) {
            match scrapes.entry((when.sort_key(), self.registry.first_handle(member))) {
                Entry::Vacant(place) => drop(place.insert((when, metrics))),
                Entry::Occupied(mut place) => place.get_mut().1.complete_with(metrics),
            }
        }
        let mut own_scrapes: BTreeMap<MemberRef, usize> = BTreeMap::new();
        for member in self.samples.iter().filter_map(|(member, ..)| *member) {
            *own_scrapes.entry(self.registry.first_handle(member)).or_default() += 1;
        }
        // Two scrapes of a member show the present, and its series shows the hours before.
        if self.histories.has_answers() {
            scrapes.retain(|(_, member), _| own_scrapes.get(member).is_none_or(|n| *n < 2));
        }
        let has_role = |metrics: &Exposition| metrics.gauge(Metric::IsLeader).is_some();
        let own = self.samples.iter().filter_map(|(_, when, metrics)| Some(((*when)?, metrics)));
        let all = own.chain(scrapes.values().map(|(when, metrics)| (*when, metrics)));
        let newest = all
            .filter(|(_, metrics)| has_role(metrics))
            .filter_map(|(when, _)| when.instant())
            .max();
        let mut with_role = Vec::new();
        for ((_, member), (when, metrics)) in scrapes.into_iter().rev() {
            let is_recent = newest
                .zip(when.instant())
                .is_none_or(|(newest, at)| newest.duration_since(at) <= MAX_ROLE_AGE);
            if is_recent && has_role(&metrics) && !with_role.contains(&member) {
                with_role.push(member);
                self.enter_role(member, &metrics);
            }
            self.samples.push((Some(member), Some(when), metrics));
        }
    }
}
