//! Compares the membership, the versions, the processes, the leader and the certificates.

use super::{Comparison, Pair, Side, shown};
use crate::{
    diagnosis::ChangeKind,
    facts::{Facts, Member},
    parse::metrics::Metric,
    state::inspection::certificates::{self, CertificateEnd},
};

/// A start time is computed from the boot time, which moves when the clock is set. So a restart
/// needs a start that is this much later, and that lies at most a collection's length before the
/// end of the earlier bundle.
const START_JITTER_SECS: f64 = 2.0;
const COLLECTION_SECS: f64 = 600.0;

/// Stopping a leader costs one raft term, and a split vote a second one.
const TERMS_PER_STOP: u64 = 2;

impl Pair<'_> {
    /// Whether the process is another one; `None` if a bundle lacks the member's metrics.
    pub(super) fn has_restarted(self, since: i64) -> Option<bool> {
        let old = self.old.gauge(Metric::ProcessStartTime)?;
        let new = self.new.gauge(Metric::ProcessStartTime)?;
        Some(new > old + START_JITTER_SECS && new > since as f64 - COLLECTION_SECS)
    }
}

/// Returns the members of the cluster, or all that the evidence shows if it has no full list.
fn members(facts: &Facts) -> Vec<(Side<'_>, &Member)> {
    let all = facts.members.iter().enumerate();
    all.filter(|(_, member)| member.expected || !facts.listed)
        .map(|(at, member)| (Side { facts, at }, member))
        .collect()
}

impl<'a> Comparison<'a> {
    /// Tells who joined and who left, and returns the members that both bundles show.
    pub(super) fn membership(&mut self) -> Vec<Pair<'a>> {
        let words = &self.words.changes;
        let (mut gone, now) = (members(self.old), members(self.new));
        let (mut pairs, mut added) = (Vec::new(), Vec::new());
        for (new, member) in now {
            let has_name = |old: &Member| {
                old.name.is_some() && old.name == member.name || old.key == member.key
            };
            let has_left = |old: &Member| {
                old.id.is_none() || self.new.members.iter().all(|m| !m.expected || m.id != old.id)
            };
            let by_id = gone.iter().position(|(_, old)| old.id.is_some() && old.id == member.id);
            let by_name = || gone.iter().position(|(_, old)| has_name(old) && has_left(old));
            let Some(at) = by_id.or_else(by_name) else {
                added.push(new);
                continue;
            };
            let (old, before) = gone.remove(at);
            let ids = before.id.zip(member.id).filter(|(old, new)| old != new);
            let is_learner = |member: &Member| member.learner.as_ref().map(|known| known.value);
            if let Some((from, to)) = ids {
                let values = [("old", format!("{from:x}")), ("new", format!("{to:x}"))];
                self.tell(ChangeKind::MemberReplaced, words.replaced, Some(new.key()), values);
            } else if is_learner(before) == Some(true) && is_learner(member) == Some(false) {
                self.tell(ChangeKind::MemberPromoted, words.promoted, Some(new.key()), []);
            }
            pairs.push(Pair { old, new, is_replaced: ids.is_some() });
        }
        if !(self.old.listed && self.new.listed) {
            self.lacks(words.topic_membership, None);
            return pairs;
        }
        for (old, _) in gone {
            self.tell(ChangeKind::MemberRemoved, words.removed, Some(old.key()), []);
        }
        for new in added {
            self.tell(ChangeKind::MemberAdded, words.added, Some(new.key()), []);
        }
        pairs
    }

    pub(super) fn versions(&mut self, pairs: &[Pair<'_>]) {
        let words = &self.words.changes;
        self.lacks_without(pairs, words.topic_versions);
        for pair in pairs {
            match pair.old.version().zip(pair.new.version()) {
                None => self.lacks(words.topic_versions, Some(pair.new.key())),
                Some((old, new)) if old != new => {
                    let values = [("old", shown(old)), ("new", shown(new))];
                    self.tell(ChangeKind::Version, words.version, Some(pair.new.key()), values);
                }
                Some(_) => {}
            }
        }
    }

    /// Tells the restarts and elections that the changes told so far do not bring with them.
    pub(super) fn restarts_and_leader(&mut self, pairs: &[Pair<'_>]) {
        let words = &self.words.changes;
        let stops = self.changed.iter().filter(|draft| {
            !matches!(draft.kind, ChangeKind::MemberAdded | ChangeKind::MemberPromoted)
        });
        let stopped: std::collections::BTreeSet<_> =
            stops.flat_map(|draft| draft.members.clone()).collect();
        self.lacks_without(pairs, words.topic_restarts);
        for pair in pairs.iter().filter(|pair| !stopped.contains(&pair.new.key())) {
            let member = Some(pair.new.key());
            match pair.has_restarted(self.since) {
                Some(true) => self.tell(ChangeKind::Restart, words.restarted, member, []),
                Some(false) => {}
                None => self.lacks(words.topic_restarts, member),
            }
        }
        let term = |facts: &Facts| facts.statuses.iter().filter_map(|(_, s)| s.value.term).max();
        let Some((old, new)) = term(self.old).zip(term(self.new)) else {
            return self.lacks(words.topic_leader, None);
        };
        if new.saturating_sub(old) <= TERMS_PER_STOP * stopped.len() as u64 {
            return;
        }
        let leader = |facts: &'a Facts| {
            facts.members.iter().find(|m| m.leader.as_ref().is_some_and(|known| known.value))
        };
        let terms = [("old", old.to_string()), ("new", new.to_string())];
        match leader(self.old).zip(leader(self.new)) {
            Some((from, to)) if from.id != to.id && from.key != to.key => {
                let [old, new] = terms;
                let values = [old, new, ("from", shown(&from.key))];
                self.tell(ChangeKind::Leader, words.leader, Some(to.key.clone()), values);
            }
            _ => self.tell(ChangeKind::Leader, words.elections, None, terms),
        }
    }

    pub(super) fn certificates(&mut self) {
        let words = &self.words.changes;
        let (before, now) = (certificates::all(self.old), certificates::all(self.new));
        let is_same = |a: &CertificateEnd, b: &CertificateEnd| {
            a.role == b.role && a.host == b.host && (a.role != "other" || a.subject == b.subject)
        };
        let mut compared = 0;
        for new in &now {
            let Some(old) = before.iter().find(|old| is_same(old, new)) else { continue };
            compared += 1;
            if old.ends == new.ends {
                continue;
            }
            let role = match new.role {
                "server" => words.role_server,
                "peer" => words.role_peer,
                "authority" => words.role_authority,
                "peer-authority" => words.role_peer_authority,
                "api-server-client" => words.role_api_client,
                "api-server-authority" => words.role_api_authority,
                _ => words.role_other,
            };
            let date = |one: &CertificateEnd| one.ends.strftime("%Y-%m-%d %H:%M UTC").to_string();
            let values = [("role", role.to_owned()), ("old", date(old)), ("new", date(new))];
            let sentence = if new.ends > old.ends { words.renewed } else { words.shortened };
            let member = new.member.map(|at| self.new.key(at)).or_else(|| new.host.clone());
            self.tell(ChangeKind::Certificate, sentence, member, values);
        }
        let uses_tls = |member: &Member| {
            member.endpoints.iter().chain(&member.peers).any(|url| url.raw().starts_with("https:"))
        };
        if compared < before.len().max(now.len())
            || compared == 0 && self.new.members.iter().any(uses_tls)
        {
            self.lacks(words.topic_certificates, None);
        }
    }
}
