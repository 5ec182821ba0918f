//! Logs of members that were started for another cluster. etcd derives all member IDs from the
//! cluster token, so such a log has other IDs for its writer and its peers than the member list
//! has.

use super::FactsBuilder;
use crate::{
    catalog::{MessageId, msg},
    facts::{Health, members::identity::MemberRef},
    parse::{
        etcdctl::hex_id,
        logbook::{Log, Sighting},
    },
};

/// Both sides log this when two clusters meet.
const MISMATCH: MessageId = msg::PEER_CLUSTER_ID_MISMATCH;

impl FactsBuilder {
    /// Joins the writer of such a log with the listed member on its host, and drops the peer IDs
    /// that only its own cluster uses.
    pub(super) fn join_other_clusters(&mut self) {
        let refused = self.logs.iter().filter(|(_, _, log)| log.has_message(MISMATCH));
        let refused: Vec<(MemberRef, &Log)> =
            refused.filter_map(|(writer, _, log)| Some(((*writer)?, log))).collect();
        let is_named_by_peers = |member: MemberRef| {
            let lines = refused
                .iter()
                .flat_map(|(_, log)| log.sightings())
                .filter(|seen| seen.message.id == MISMATCH);
            let mut named =
                lines.filter_map(Sighting::peer_id).filter_map(|id| self.registry.of_id(id));
            named.any(|peer| self.registry.is_same(peer, member))
        };
        // A member that is healthy and that nobody refuses is not the writer: the log is of a
        // second etcd on its host.
        let is_healthy = |member: MemberRef| {
            self.health.iter().any(|(of, answer, _)| {
                answer.health == Health::Healthy && self.registry.is_same(*of, member)
            })
        };
        let same: Vec<(MemberRef, MemberRef)> = refused
            .iter()
            .filter_map(|(writer, _)| Some((*writer, self.registry.listed_on_host_of(*writer)?)))
            .filter(|(_, member)| is_named_by_peers(*member) || !is_healthy(*member))
            .collect();
        same.into_iter().for_each(|(writer, member)| self.registry.join(writer, member));
        for (writer, log) in refused {
            let Some(listed) = self.registry.listed_id(writer) else { continue };
            let has_other_id =
                !log.ids.is_empty() && log.ids.iter().all(|id| hex_id(id.raw()) != Some(listed));
            let unknown = log
                .sightings()
                .filter_map(Sighting::peer_id)
                .filter(|id| self.registry.of_id(*id).is_none());
            for id in unknown.filter(|_| has_other_id) {
                self.peers.remove(&(id, None));
            }
        }
    }
}
