//! Detects a second etcd on a member's host that belongs to another cluster, such as an events
//! store. Its health is irrelevant to the main cluster.

use crate::{
    bundle::Quote,
    facts::{Facts, MemberIndex, MemberSetup},
};

impl Facts {
    /// Excludes the members of smaller colocated clusters from the diagnosed cluster.
    pub(in crate::facts) fn exclude_colocated(&mut self) {
        let colocated_members: Vec<MemberIndex> = (0..self.members.len())
            .filter(|at| self.colocated_main_member(*at).is_some())
            .collect();
        for at in &colocated_members {
            if let Some(member) = self.members.get_mut(*at) {
                member.expected = false;
            }
        }
        if !colocated_members.is_empty() && self.expected().next().is_none() {
            (self.membership, self.listed) = (None, false);
        }
    }

    /// Returns the member on the same host that belongs to a different, larger cluster.
    pub fn colocated_main_member(&self, at: MemberIndex) -> Option<MemberIndex> {
        let host = self.member(at)?.host.as_ref()?;
        let own = self.setup_of(at)?;
        self.setups.iter().find_map(|other| {
            let other_member = other.member.filter(|of| *of != at)?;
            let is_here =
                self.member(other_member).is_some_and(|member| member.host.as_ref() == Some(host));
            let have_own_data = || {
                self.data_dir_of(at)
                    .zip(self.data_dir_of(other_member))
                    .is_some_and(|(one, other)| one != other)
            };
            (is_here && have_own_data() && is_smaller_and_apart(own, other)).then_some(other_member)
        })
    }

    /// Returns evidence that a colocated etcd of another cluster is running on a member's host.
    pub fn runs_instead_of(&self, at: MemberIndex) -> Option<&Quote> {
        // A process configured by a file cannot be identified from its command line.
        let is_named =
            self.flags.iter().all(|(_, flags)| flags.value.value("config-file").is_none());
        let colocated_members =
            (0..self.members.len()).filter(|other| self.colocated_main_member(*other) == Some(at));
        let set_aside = self.neighbours.iter().find(|(host, _)| self.member_on(host) == Some(at));
        let mut running = colocated_members.filter_map(|other| self.member(other)?.runs.as_ref());
        running.next().filter(|_| is_named).or(set_aside.map(|(_, process)| process))
    }

    /// Whether any member's host is shown to have a second etcd.
    pub fn has_second_etcd(&self) -> bool {
        !self.neighbours.is_empty()
            || self.data_places.values().any(|place| place.has_other_etcd)
            || (0..self.members.len()).any(|at| self.colocated_main_member(at).is_some())
    }

    fn setup_of(&self, at: MemberIndex) -> Option<&MemberSetup> {
        self.setups.iter().find(|setup| setup.member == Some(at))
    }
}

/// Whether a cluster has fewer members than another one, and none of its names and addresses.
fn is_smaller_and_apart(one: &MemberSetup, other: &MemberSetup) -> bool {
    let Some((one, other)) = one.cluster().zip(other.cluster()) else { return false };
    let has = |url: &&str| other.values().any(|urls| urls.contains(url));
    one.len() < other.len()
        && one.iter().all(|(name, urls)| !other.contains_key(name) && !urls.iter().any(has))
}
