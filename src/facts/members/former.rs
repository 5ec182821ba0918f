//! Members that have left the cluster, but that logs, metrics or older lists still name.

use jiff::Timestamp;

use crate::facts::{Facts, MemberIndex};

impl Facts {
    /// Whether the complete membership lacks this ID, and nothing answers under it.
    pub fn is_former_id(&self, id: u64) -> bool {
        let id_of = |at: MemberIndex| self.member(at)?.id;
        self.listed
            && self.expected().all(|at| id_of(at).is_some_and(|listed| listed != id))
            && self.statuses.iter().all(|(at, _)| id_of(*at) != Some(id))
    }

    /// Whether any log shows the removal of this ID.
    pub fn logs_removal_of(&self, id: u64) -> bool {
        self.logs.iter().any(|log| log.log.membership.removal_of(id).is_some())
    }

    /// Takes out the members that failed in an earlier collection and were removed before a later
    /// one, together with the lists that have them and the requests to them. `rounds` has the start
    /// of each round of collections but the first.
    pub(in crate::facts) fn exclude_removed(&mut self, rounds: &[Timestamp]) {
        let removed_id = |at: MemberIndex| {
            let member = self.member(at).filter(|_| !self.serves(at) && !self.is_running(at))?;
            member
                .id
                .filter(|id| self.logs_removal_of(*id) && self.was_taken_off_list(member, rounds))
        };
        let removed: Vec<(MemberIndex, u64)> =
            self.expected().filter_map(|at| Some((at, removed_id(at)?))).collect();
        for (at, id) in removed {
            self.lists.retain(|list| list.row_of(id).is_none());
            self.health.retain(|answer| answer.member != at);
            self.probes.retain(|probe| probe.member != at);
            self.warnings.retain(|warning| warning.asked != Some(at));
            if let Some(member) = self.members.get_mut(at) {
                member.expected = false;
            }
        }
    }
}
