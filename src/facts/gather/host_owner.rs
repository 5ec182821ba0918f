//! Whose host it is of which only a log or a prompt is known: of the member at whose address it serves or was asked, of the one that it does not call a
//! peer, or of the only one that does not answer.

use std::collections::{BTreeMap, BTreeSet};

use super::{About, Gathering, hosts::has_ended};
use crate::{
    catalog::{MessageId, msg},
    facts::{
        Health, address_of, is_local,
        members::identity::{Claim, Ref},
    },
    parse::{
        etcdctl::hex_id,
        logbook::{Log, Sighting, is_etcd},
    },
    text::Untrusted,
};

impl Gathering {
    /// Joins such hosts with members of which only addresses and ids are known: else one failure is told as two.
    pub(super) fn join_hosts(&mut self) {
        let whose = |(host, log): (Ref, &Log)| {
            let other = self.at_its_address(log).or_else(|| self.removed_itself(log)).or_else(|| self.not_its_peer(log))?;
            Some((host, other))
        };
        let mut same: Vec<(Ref, Ref)> = self.bare_hosts().filter_map(whose).collect();
        if same.is_empty() {
            same.extend(self.silent_one());
        }
        same.extend(self.asked_at_home());
        same.into_iter().for_each(|(host, member)| self.registry.join(host, member));
    }

    /// Hosts that were each asked for the metrics of another member, of which none was asked for from two: people ask a member on its own host.
    fn asked_at_home(&mut self) -> Vec<(Ref, Ref)> {
        let mut asked: BTreeMap<&Untrusted, BTreeSet<&str>> = BTreeMap::new();
        for echo in &self.facts.echoes {
            let urls = echo.command.raw().split([' ', '\'', '"']).filter_map(|word| word.split_once("/metrics"));
            let addresses = urls.map(|(url, _)| address_of(url)).filter(|address| !is_local(address));
            echo.host.iter().for_each(|host| asked.entry(host).or_default().extend(addresses.clone()));
        }
        asked.retain(|_, addresses| !addresses.is_empty());
        let distinct: BTreeSet<&str> = asked.values().flatten().copied().collect();
        let is_each = asked.len() > 1 && distinct.len() == asked.len() && asked.values().all(|addresses| addresses.len() == 1);
        let pairs = asked.into_iter().filter(|_| is_each);
        let pairs: Vec<_> =
            pairs.filter_map(|(host, addresses)| Some((host.clone(), self.registry.serving_at(addresses.first()?)?))).collect();
        let mut claim = |host| self.registry.claim(Claim { host: Some(host), ..Claim::default() });
        pairs.into_iter().filter_map(|(host, member)| Some((claim(host)?, member))).collect()
    }

    fn bare_hosts(&self) -> impl Iterator<Item = (Ref, &Log)> {
        let of_etcd = self.logs.iter().filter(|(_, writer, log)| is_etcd(writer) && log.understood > 0);
        of_etcd.filter_map(|(member, _, log)| Some(((*member)?, log))).filter(|(member, _)| self.registry.is_bare_host(*member))
    }

    fn at_its_address(&self, log: &Log) -> Option<Ref> {
        let serving = log.sightings().filter(|seen| seen.message.id == msg::SERVING_INSECURE);
        let lines = serving.flat_map(|seen| [&seen.first, &seen.last]).map(|mark| mark.quote.excerpt().raw());
        lines.flat_map(|line| line.split([' ', ',', '"'])).find_map(|word| self.registry.serving_at(word))
    }

    /// Who ends because it was removed, and tells of one removal, tells of its own.
    fn removed_itself(&self, log: &Log) -> Option<Ref> {
        const ENDS: &[MessageId] = &[msg::PEER_SAYS_REMOVED, msg::DATA_DIR_MUST_GO];
        let mut removed = log.membership.removed().filter(|_| log.sightings().any(|seen| ENDS.contains(&seen.message.id)));
        let (id, _) = removed.next().filter(|_| removed.next().is_none())?;
        self.registry.of_id(hex_id(id.raw())?)
    }

    /// Who names all members but one is that one. Where nobody lists them, it has to lead: a leader is late with all of its followers at once.
    fn not_its_peer(&self, log: &Log) -> Option<Ref> {
        let peers: BTreeSet<u64> = log.sightings().filter_map(Sighting::peer_id).collect();
        let (other, is_listed) = self.registry.only_other(&peers)?;
        let leads = |(member, about): &(Ref, About)| {
            matches!(about, About::Leader(known) if known.value) && self.registry.is_same(*member, other)
        };
        let is_leader = || log.sightings().any(|seen| seen.message.id == msg::HEARTBEAT_LATE) && self.about.iter().any(leads);
        (is_listed || is_leader()).then_some(other)
    }

    /// The only host whose etcd has ended is the only member that gives no answer while the others are healthy.
    fn silent_one(&self) -> Option<(Ref, Ref)> {
        let ended: Vec<(Ref, ())> = self.bare_hosts().filter(|(_, log)| has_ended(log)).map(|(host, _)| (host, ())).collect();
        let is_well = |member: Ref| {
            let own = self.health.iter().filter(|(of, ..)| self.registry.is_same(*of, member));
            own.into_iter().any(|(_, answer, _)| answer.health == Health::Healthy || answer.is_answer())
        };
        let asked = |wanted: bool| -> Vec<(Ref, ())> {
            let members = self.health.iter().map(|(of, ..)| *of).filter(|of| is_well(*of) == wanted);
            members.map(|member| (member, ())).collect()
        };
        let (well, silent) = (asked(true), asked(false));
        let is_one = |members: &[(Ref, ())]| self.registry.distinct(members) == 1;
        let (host, member) = (ended.first()?.0, silent.first()?.0);
        (is_one(&ended) && is_one(&silent) && self.registry.distinct(&well) > 1).then_some((host, member))
    }
}
