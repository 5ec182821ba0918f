//! Decides whether error messages quoted in the user's prose count as evidence.
//!
//! "We get `etcdserver: mvcc: database space exceeded`" has no time, member or context. It only
//! counts as a fault if nothing contradicts it: no member answered healthy, no alarm list is empty,
//! and no log shows a fault of its own. If a log or an answer shows that etcd serves, quoted fatal
//! errors are ignored. A finding based only on quotations has low confidence and unknown impact,
//! and the report notes this next to its evidence.

use super::{Facts, Health, MemberLog};
use crate::{
    bundle::Quote,
    catalog::messages::Class,
    parse::logbook::{Log, Writer},
};

/// Adds the quoted messages to the facts unless other evidence contradicts them.
pub(super) fn admit(facts: &mut Facts, quoted: Vec<Log>) {
    let is_healthy = facts.no_alarms.is_some()
        || facts.health.iter().any(|answer| answer.health == Health::Healthy);
    let has = |class: Class| {
        facts.logs.iter().flat_map(|log| log.log.sightings()).any(|s| s.message.class == class)
    };
    if is_healthy || has(Class::Fault) {
        let faults =
            quoted.iter().flat_map(Log::sightings).filter(|s| s.message.class == Class::Fault);
        facts.unconfirmed_fault =
            faults.map(|s| (s.message.means, s.last.quote.clone())).next().filter(|_| is_healthy);
        return;
    }
    let serves = has(Class::Serving) || !facts.statuses.is_empty();
    for mut log in quoted {
        log.retain(|seen| !(serves && seen.message.fatal));
        let count = log.sightings().map(|s| s.count).sum::<u64>();
        if count > 0 {
            facts.understood += count;
            facts.logs.push(MemberLog {
                member: None,
                writer: Writer::default(),
                log,
                until: None,
                is_prose: true,
                copy_of: None,
            });
        }
    }
}

impl Facts {
    /// Whether a line is a sentence that quotes a message.
    pub fn is_quotation(&self, line: &Quote) -> bool {
        let prose = self.logs.iter().filter(|log| log.is_prose);
        prose
            .flat_map(|log| log.log.sightings())
            .any(|s| s.first.quote == *line || s.last.quote == *line)
    }
}
