//! Members that have left the cluster, but that logs, metrics or older lists still name.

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
}
