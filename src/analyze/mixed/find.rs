//! Decides whether the views of one input show clusters that have nothing to do with each other.

use std::collections::{BTreeMap, BTreeSet};

use super::views::{Proof, View, Views};
use crate::{
    analyze::same_cluster::related,
    facts::{Facts, Member, SeparateCluster, is_member_host},
    sort::StableSort,
    text::Untrusted,
};

/// The maximum number of views that are compared. A bundle has about ten for each member.
const MAX_VIEWS: usize = 1024;

/// Views that share IDs or addresses, with the proof that their cluster exists.
struct Group<'v> {
    cluster: SeparateCluster,
    proof: Proof,
    views: Vec<&'v View>,
}

impl Views {
    /// Returns the clusters if there are several, those with an alarm first.
    pub(in crate::analyze) fn separate_clusters(self, facts: &Facts) -> Vec<SeparateCluster> {
        let mut views = self.0;
        // The files of a host's second etcd are in no fact. Its pods still are, by their state.
        views.retain(|view| view.pod.is_some() || !facts.foreign_logs.contains_key(&view.path));
        views.extend(facts.instances.iter().map(|instance| View::of_instance(instance, facts)));
        views
            .stable_sort_by_key(|view| view.proof.as_ref().map_or((1, None), |it| (0, Some(it.0))));
        views.truncate(MAX_VIEWS);
        let group = |(id, places): (Option<u64>, Vec<usize>)| {
            Group::of(id, places.iter().filter_map(|at| views.get(*at)).collect())
        };
        let related = related(views.iter().map(|view| &view.identity)).into_iter();
        let groups: Vec<Group<'_>> =
            related.filter_map(|(identity, places)| group((identity.id(), places))).collect();
        let is_separate = |one: &&Group<'_>| {
            groups.iter().all(|other| std::ptr::eq(*one, other) || !one.may_belong_to(other))
        };
        let mut clusters: Vec<SeparateCluster> =
            groups.iter().filter(is_separate).map(|group| group.cluster.clone()).collect();
        if clusters.len() < 2 || clusters.iter().all(|cluster| cluster.id.is_none()) {
            return Vec::new();
        }
        clusters.stable_sort_by_key(|it| {
            (it.alarms.is_empty(), it.id.is_none(), it.id, it.host.clone())
        });
        clusters
    }
}

impl<'v> Group<'v> {
    /// Returns `None` if nothing shows the cluster at the end. `views` has the strongest first.
    fn of(id: Option<u64>, views: Vec<&'v View>) -> Option<Self> {
        let (proof, quote) = views.first()?.proof.clone()?;
        // Two lists without IDs may be those of one cluster, before and after its members moved.
        if id.is_none() && proof != Proof::Settings {
            return None;
        }
        let has_proof = |view: &&&View| view.proof.as_ref().is_some_and(|it| it.0 == proof);
        let listed = views.iter().filter(has_proof).flat_map(|view| &view.members);
        let members: BTreeMap<&Untrusted, &Member> = listed.map(|it| (&it.key, it)).collect();
        let pods: BTreeSet<_> = views.iter().filter_map(|view| view.pod.clone()).collect();
        let cluster = SeparateCluster {
            id,
            members: members.into_values().cloned().collect(),
            host: hosts(&views).min().cloned(),
            pods: pods.into_iter().collect(),
            alarms: views.iter().flat_map(|view| view.alarms.iter().cloned()).collect(),
            quote,
        };
        Some(Self { cluster, proof, views })
    }

    /// Whether this may be a member of `other` that got wrong settings, or that cluster at another
    /// time. The rules diagnose both. Clusters that answer at once can have the same names and
    /// hosts, as etcd and the etcd for events do.
    fn may_belong_to(&self, other: &Self) -> bool {
        let listed = || other.cluster.members.iter();
        let is_listed = |host: &Untrusted| {
            listed().any(|member| is_member_host(host, member.name.as_ref(), &member.peers))
        };
        if self.proof == Proof::CollectedList {
            let has_both = |host| other.views.iter().any(|view| view.node.as_ref() == Some(host));
            let has_answered = other.proof <= Proof::SavedList;
            return has_answered && hosts(&self.views).any(|it| is_listed(it) && !has_both(it));
        }
        let has_name = |own: &Member| listed().any(|member| member.key == own.key);
        self.cluster.members.iter().any(has_name) || hosts(&self.views).any(is_listed)
    }
}

/// Yields the hosts on which a cluster was found. The node of a pod runs other clusters too.
fn hosts<'v>(views: &[&'v View]) -> impl Iterator<Item = &'v Untrusted> {
    let on_host = views.iter().filter(|view| view.proof.is_some() && view.pod.is_none());
    on_host.filter_map(|view| view.node.as_ref())
}
