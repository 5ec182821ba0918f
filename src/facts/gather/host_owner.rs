//! Matches a host known only from a log or prompt to a member: by the address it serves or was
//! queried at, by the one member it does not list as a peer, or by the only member that does not
//! answer.

use std::collections::{BTreeMap, BTreeSet};

use super::{FactsBuilder, MemberFact, hosts::has_ended};
use crate::{
    catalog::{MessageId, msg},
    facts::{
        Health, address_of, is_local,
        members::identity::{Claim, MemberRef},
    },
    parse::{
        etcdctl::hex_id,
        logbook::{Log, Sighting, is_etcd},
    },
    text::Untrusted,
};

impl FactsBuilder {
    /// Merges such hosts with members known only by address and id. Otherwise one failure would be
    /// reported as two.
    pub(super) fn join_hosts(&mut self) {
        let with_owner = |(host, log): (MemberRef, &Log)| {
            let other = self
                .member_at_serving_address(log)
                .or_else(|| self.removed_itself(log))
                .or_else(|| self.only_non_peer(log))?;
            Some((host, other))
        };
        let mut same: Vec<(MemberRef, MemberRef)> =
            self.bare_hosts().filter_map(with_owner).collect();
        if same.is_empty() {
            same.extend(self.match_exited_host());
        }
        same.extend(self.match_by_metrics_requests());
        same.into_iter().for_each(|(host, member)| self.registry.join(host, member));
    }

    /// Pairs hosts with members if each host fetched the metrics of exactly one distinct member.
    /// Users usually query a member on its own host.
    fn match_by_metrics_requests(&mut self) -> Vec<(MemberRef, MemberRef)> {
        let mut asked: BTreeMap<&Untrusted, BTreeSet<&str>> = BTreeMap::new();
        for echo in &self.facts.typed_commands {
            let urls = echo
                .command
                .raw()
                .split([' ', '\'', '"'])
                .filter_map(|word| word.split_once("/metrics"));
            let addresses =
                urls.map(|(url, _)| address_of(url)).filter(|address| !is_local(address));
            echo.host
                .iter()
                .for_each(|host| asked.entry(host).or_default().extend(addresses.clone()));
        }
        asked.retain(|_, addresses| !addresses.is_empty());
        let distinct: BTreeSet<&str> = asked.values().flatten().copied().collect();
        let is_each = asked.len() > 1
            && distinct.len() == asked.len()
            && asked.values().all(|addresses| addresses.len() == 1);
        let pairs = asked.into_iter().filter(|_| is_each);
        let pairs: Vec<_> = pairs
            .filter_map(|(host, addresses)| {
                Some((host.clone(), self.registry.serving_at(addresses.first()?)?))
            })
            .collect();
        let mut claim = |host| self.registry.claim(Claim { host: Some(host), ..Claim::default() });
        pairs.into_iter().filter_map(|(host, member)| Some((claim(host)?, member))).collect()
    }

    fn bare_hosts(&self) -> impl Iterator<Item = (MemberRef, &Log)> {
        let of_etcd =
            self.logs.iter().filter(|(_, writer, log)| is_etcd(writer) && log.understood > 0);
        of_etcd
            .filter_map(|(member, _, log)| Some(((*member)?, log)))
            .filter(|(member, _)| self.registry.is_bare_host(*member))
    }

    fn member_at_serving_address(&self, log: &Log) -> Option<MemberRef> {
        let serving = log.sightings_of(msg::SERVING_INSECURE);
        let lines = serving
            .flat_map(|seen| [&seen.first, &seen.last])
            .map(|mark| mark.quote.excerpt().raw());
        lines
            .flat_map(|line| line.split([' ', ',', '"']))
            .find_map(|word| self.registry.serving_at(word))
    }

    /// Returns the removed member if the log shows a single removal and exits because the writer
    /// was removed.
    fn removed_itself(&self, log: &Log) -> Option<MemberRef> {
        const ENDS: &[MessageId] = &[msg::PEER_SAYS_REMOVED, msg::DATA_DIR_MUST_GO];
        let mut removed = log
            .membership
            .removed()
            .filter(|_| log.sightings().any(|seen| ENDS.contains(&seen.message.id)));
        let (id, _) = removed.next().filter(|_| removed.next().is_none())?;
        self.registry.of_id(hex_id(id.raw())?)
    }

    /// Returns the only member that a log does not name as a peer. Without a member list it must be
    /// the leader, whose late heartbeats name all followers.
    fn only_non_peer(&self, log: &Log) -> Option<MemberRef> {
        let peers: BTreeSet<u64> = log.sightings().filter_map(Sighting::peer_id).collect();
        let (other, is_listed) = self.registry.only_other(&peers)?;
        let leads = |(member, about): &(MemberRef, MemberFact)| {
            matches!(about, MemberFact::Leader(known) if known.value)
                && self.registry.is_same(*member, other)
        };
        let is_leader = || log.has_message(msg::HEARTBEAT_LATE) && self.about.iter().any(leads);
        (is_listed || is_leader()).then_some(other)
    }

    /// Pairs the only host whose etcd exited with the only member that does not answer, if the
    /// others do.
    fn match_exited_host(&self) -> Option<(MemberRef, MemberRef)> {
        let ended: Vec<(MemberRef, ())> = self
            .bare_hosts()
            .filter(|(_, log)| has_ended(log))
            .map(|(host, _)| (host, ()))
            .collect();
        let has_answered = |member: MemberRef| {
            let own = self.health.iter().filter(|(of, ..)| self.registry.is_same(*of, member));
            own.into_iter()
                .any(|(_, answer, _)| answer.health == Health::Healthy || answer.is_answer())
        };
        let asked = |wanted: bool| -> Vec<(MemberRef, ())> {
            let members =
                self.health.iter().map(|(of, ..)| *of).filter(|of| has_answered(*of) == wanted);
            members.map(|member| (member, ())).collect()
        };
        let (well, silent) = (asked(true), asked(false));
        let is_one = |members: &[(MemberRef, ())]| self.registry.distinct(members) == 1;
        let (host, member) = (ended.first()?.0, silent.first()?.0);
        (is_one(&ended) && is_one(&silent) && self.registry.distinct(&well) > 1)
            .then_some((host, member))
    }
}
