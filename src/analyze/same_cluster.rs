//! Decides from IDs and addresses whether several inputs come from one cluster.

use std::collections::BTreeSet;

use crate::{
    facts::{address_of, is_local},
    parse::{
        etcdctl::{Answer, hex_id},
        extract::Extract,
    },
    sort::StableSort,
    text::Untrusted,
};

/// The cluster identifiers found in one input.
#[derive(Clone, Debug, Default)]
pub(super) struct ClusterIdentity {
    /// Ids of clusters.
    clusters: BTreeSet<u64>,
    /// Ids of members.
    members: BTreeSet<u64>,
    /// Addresses of members.
    addresses: BTreeSet<String>,
}

impl ClusterIdentity {
    /// Collects the identifiers from all texts of an input.
    pub(super) fn from_extracts<'a>(extracts: impl Iterator<Item = &'a Extract>) -> Self {
        let mut all = Self::default();
        for extract in extracts {
            for quoted in extract.passages.iter().flat_map(|passage| &passage.answers) {
                all.answer(&quoted.value);
            }
            for flags in extract.passages.iter().flat_map(|passage| &passage.flags) {
                all.add_addresses(flags.value.initial_cluster.iter().map(|(_, url)| url));
            }
            for (_, log) in extract.logbook.logs() {
                all.clusters.extend(log.clusters.iter().filter_map(|id| hex_id(id.raw())));
                all.members.extend(log.ids.iter().filter_map(|id| hex_id(id.raw())));
                let listed =
                    log.start.initial_cluster.iter().flat_map(|(list, _)| list.raw().split(','));
                let urls: Vec<Untrusted> =
                    listed.filter_map(|pair| Some(pair.split_once('=')?.1.into())).collect();
                all.add_addresses(urls.iter());
            }
        }
        all
    }

    fn answer(&mut self, answer: &Answer) {
        match answer {
            Answer::EndpointStatus(status) => {
                self.clusters.extend(status.cluster_id);
                self.members.extend(status.member_id);
            }
            Answer::Hash { cluster_id, member_id, .. }
            | Answer::Cluster { cluster_id, member_id, .. } => {
                self.clusters.extend(cluster_id);
                self.members.extend(member_id);
            }
            Answer::Member { id, peer_urls, client_urls, .. } => {
                self.members.insert(*id);
                self.add_addresses(peer_urls.iter().chain(client_urls));
            }
            _ => {}
        }
    }

    /// Returns the lowest cluster ID.
    pub(super) fn id(&self) -> Option<u64> {
        self.clusters.first().copied()
    }

    /// Whether an address is known, other than one that every host has.
    pub(super) fn has_addresses(&self) -> bool {
        !self.addresses.is_empty()
    }

    /// Whether nothing identifies a cluster.
    pub(super) fn is_empty(&self) -> bool {
        self.clusters.is_empty() && self.members.is_empty() && self.addresses.is_empty()
    }

    /// Adds the addresses of members.
    pub(super) fn add_addresses<'a>(&mut self, urls: impl Iterator<Item = &'a Untrusted>) {
        let addresses = urls.map(|url| address_of(url.raw())).filter(|address| !is_local(address));
        self.addresses.extend(addresses.map(str::to_owned));
    }

    /// Whether two inputs certainly come from different clusters: they share no cluster ID, member
    /// or address. A member that was bootstrapped again by mistake has a new cluster ID but the
    /// same addresses; that is a fault to diagnose, not a wrong file.
    fn differs(&self, other: &Self) -> bool {
        let is_known = |one: &Self| !one.clusters.is_empty() && !one.addresses.is_empty();
        is_known(self) && is_known(other) && !self.is_related(other)
    }

    /// Whether a cluster, a member or an address is in both.
    fn is_related(&self, other: &Self) -> bool {
        let meets = |a: &BTreeSet<u64>, b: &BTreeSet<u64>| a.intersection(b).next().is_some();
        meets(&self.clusters, &other.clusters)
            || meets(&self.members, &other.members)
            || self.addresses.intersection(&other.addresses).next().is_some()
    }

    /// Adds the identifiers of another input of the same cluster.
    fn merge(&mut self, other: Self) {
        self.clusters.extend(other.clusters);
        self.members.extend(other.members);
        self.addresses.extend(other.addresses);
    }

    /// Whether both inputs share a cluster ID.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        self.clusters.intersection(&other.clusters).next().is_some()
    }
}

/// A cluster's IDs and the indices of its inputs.
type Cluster = (BTreeSet<u64>, Vec<usize>);

/// Joins the identities that share an ID or an address, directly or through others. Each group has
/// their positions.
pub(super) fn related<'a>(
    all: impl Iterator<Item = &'a ClusterIdentity>,
) -> Vec<(ClusterIdentity, Vec<usize>)> {
    let mut groups: Vec<(ClusterIdentity, Vec<usize>)> = Vec::new();
    for (at, belonging) in all.enumerate() {
        let (related, mut rest): (Vec<_>, Vec<_>) =
            groups.into_iter().partition(|(of, _)| of.is_related(belonging));
        let mut joined = (belonging.clone(), vec![at]);
        for (of, places) in related {
            joined.0.merge(of);
            joined.1.extend(places);
        }
        joined.1.sort_unstable();
        rest.push(joined);
        groups = rest;
    }
    groups
}

/// Groups the inputs by cluster, if any two certainly differ. Inputs without a cluster ID form a
/// last group.
pub(super) fn clusters(all: &[ClusterIdentity]) -> Option<Vec<Cluster>> {
    let pairs = || {
        all.iter().enumerate().flat_map(|(at, one)| {
            all.iter().enumerate().skip(at + 1).map(move |other| ((at, one), other))
        })
    };
    let ((first, one), (second, other)) =
        pairs().find(|((_, one), (_, other))| one.differs(other))?;
    let (mut named, unknown): (Vec<_>, Vec<_>) =
        related(all.iter()).into_iter().partition(|(of, _)| !of.clusters.is_empty());
    named.stable_sort_by(|(_, a), (_, b)| a.cmp(b));
    let mut out: Vec<Cluster> =
        named.into_iter().map(|(of, places)| (of.clusters, places)).collect();
    if out.len() < 2 {
        // An input that mentions both clusters joined them into one group.
        return Some(vec![
            (one.clusters.clone(), vec![first]),
            (other.clusters.clone(), vec![second]),
        ]);
    }
    let mut unknown: Vec<usize> = unknown.into_iter().flat_map(|(_, places)| places).collect();
    unknown.sort_unstable();
    out.extend((!unknown.is_empty()).then_some((BTreeSet::new(), unknown)));
    Some(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster_identity(clusters: &[u64], places: &[&str]) -> ClusterIdentity {
        let places = places.iter().map(|place| (*place).to_owned()).collect();
        ClusterIdentity {
            clusters: clusters.iter().copied().collect(),
            addresses: places,
            ..ClusterIdentity::default()
        }
    }

    #[test]
    fn inputs_are_grouped_by_cluster_with_unknown_ones_last() {
        let all = [
            cluster_identity(&[2], &["b"]),
            cluster_identity(&[], &[]),
            cluster_identity(&[1], &["a"]),
            cluster_identity(&[], &["b"]),
            cluster_identity(&[1], &["c"]),
        ];
        let groups = clusters(&all).unwrap();
        let expected = [(vec![2], vec![0, 3]), (vec![1], vec![2, 4]), (vec![], vec![1])];
        assert_eq!(groups, expected.map(|(ids, places)| (ids.into_iter().collect(), places)));
        assert_eq!(clusters(&all[2..]), None);
        // A member that was bootstrapped again by mistake: another ID, the same addresses.
        assert_eq!(
            clusters(&[cluster_identity(&[1], &["a", "b"]), cluster_identity(&[2], &["b"])]),
            None
        );
    }

    #[test]
    fn an_input_that_names_both_clusters_does_not_hide_the_two_that_differ() {
        let groups = clusters(&[
            cluster_identity(&[1], &["a"]),
            cluster_identity(&[1, 2], &["a", "b"]),
            cluster_identity(&[2], &["b"]),
        ])
        .unwrap();
        assert_eq!(groups, [(BTreeSet::from([1]), vec![0]), (BTreeSet::from([2]), vec![2])]);
    }
}
