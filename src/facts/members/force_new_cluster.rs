//! Members that run with `--force-new-cluster`: at each start it removes all others from the
//! cluster.

use crate::{
    facts::{Facts, Known, MemberIndex, MemberLog},
    parse::{config::cmdline::EtcdFlags, logbook::Mark},
    text::Untrusted,
};

/// A member that runs with `--force-new-cluster`.
#[derive(Clone, Debug)]
pub struct ForcedMember<'a> {
    /// The member.
    pub member: MemberIndex,
    /// The member's command line.
    pub flags: &'a Known<EtcdFlags>,
    /// The ids that its log shows as removed, each with the log and line.
    pub removed: Vec<(&'a MemberLog, &'a Untrusted, &'a Mark)>,
}

impl Facts {
    /// Returns the first member started with `--force-new-cluster`.
    pub fn forced(&self) -> Option<ForcedMember<'_>> {
        let is_forced = |flags: &Known<EtcdFlags>| flags.value.is_on("force-new-cluster");
        let member =
            (0..self.members.len()).find(|at| self.flags_of(Some(*at)).is_some_and(is_forced))?;
        let logs = self.logs.iter().filter(|log| log.member == Some(member));
        let removed = logs
            .flat_map(|log| log.log.membership.removed().map(move |(id, mark)| (log, id, mark)))
            .collect();
        Some(ForcedMember { member, flags: self.flags_of(Some(member))?, removed })
    }
}
