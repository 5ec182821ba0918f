//! Recognizes a restore since the earlier bundle, and finds the revision of its backup.
//!
//! A restore keeps the revision and begins a new raft log. It gives the cluster a new ID only if
//! the token or the peer URLs change.

use jiff::SignedDuration;

use super::{Continuity, Pair, witness::time_of};
use crate::{
    facts::{DataFile, MemberLog, REVISION_TOLERANCE},
    state::copies::DataCopy,
};

/// The amount for `--bump-revision` in etcd's guide to disaster recovery.
const BUMP: i64 = 1_000_000_000;

/// The term of the entries with which a restore lists the members. The first leader has term 2.
const TERM_OF_RESTORE: u64 = 1;

/// The longest time between the line about the raft log and that about the revision of one start.
/// It is systemd's default limit for a start (`DefaultTimeoutStartSec`).
const MAX_START_TIME: SignedDuration = SignedDuration::from_secs(90);

/// A restore from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Restore {
    /// The revision of the backup, without the billion by which it was raised.
    pub revision: i64,
    /// Whether the log gives the revision. Otherwise it includes the writes since the restore.
    pub is_exact: bool,
    /// Whether the revision was raised by a billion.
    pub is_raised: bool,
}

/// Returns the revisions beyond the raft index. One entry adds at most one revision, so only a
/// restore makes this number grow.
fn surplus(copy: &DataCopy<'_>) -> Option<i64> {
    Some(copy.revision_number()?.saturating_sub_unsigned(copy.index?))
}

/// Returns the revision that a member loaded at its last start.
fn loaded_revision(log: &MemberLog) -> Option<i64> {
    let (start, loaded) = log.log.raft.newest_end().zip(log.log.raft.newest_revision())?;
    (loaded.mark.since(&start.mark)?.abs() <= MAX_START_TIME).then_some(loaded.revision)
}

impl Pair<'_, '_> {
    /// Returns the restore that the cluster's data comes from, if it was after the earlier bundle.
    pub(super) fn restore(&self, best: &DataCopy<'_>) -> Option<Restore> {
        let is_of_restore = |log: &&MemberLog| {
            let start = log.log.raft.newest_end().filter(|it| it.term == Some(TERM_OF_RESTORE));
            // Raft of 3.4 logs whole seconds.
            let second = start.and_then(|start| time_of(&start.mark)).map(|it| it.as_second());
            second >= Some(self.since.as_second())
                && loaded_revision(log).is_none_or(|revision| revision > 1)
                && self.live.iter().any(|it| log.member == Some(it.member) && it.founding.is_none())
        };
        let log = self.new.logs.iter().find(is_of_restore);
        if !best.has_writes() || log.is_none() && !self.has_gained_surplus(best) {
            return None;
        }
        let loaded = log.and_then(loaded_revision);
        let revision = loaded.or(best.revision_number())?;
        let distance = |revision: i64| revision.abs_diff(self.old_revision().unwrap_or(0));
        let is_raised = revision > BUMP && distance(revision - BUMP) < distance(revision);
        Some(Restore {
            revision: if is_raised { revision - BUMP } else { revision },
            is_exact: loaded.is_some(),
            is_raised,
        })
    }

    fn has_gained_surplus(&self, best: &DataCopy<'_>) -> bool {
        let Some(now) = surplus(best).filter(|surplus| *surplus > 0) else { return false };
        // Data that is older than an emptied cluster has its surplus from an earlier restore.
        if self.came_back().is_some() {
            return false;
        }
        let before = self.holders.iter().chain(&self.emptied).filter_map(|it| surplus(it)).max();
        // The revision and the index are read one after the other.
        let has_grown =
            |before: i64| now > before.max(0).saturating_add_unsigned(REVISION_TOLERANCE);
        self.has_new_history(best) && self.survivor().is_none() || before.is_some_and(has_grown)
    }

    pub(super) fn after_restore(&self, restore: Restore) -> Continuity {
        let Some(old_revision) = self.old_revision() else {
            return Continuity::RestoredUnknown(restore);
        };
        if restore.revision < old_revision {
            Continuity::RestoredOlder(restore)
        } else if self.same_hash().is_some() {
            Continuity::RestoredWhole(Restore { is_exact: true, ..restore })
        } else if restore.is_exact
            && (restore.revision == old_revision || self.is_own_backup(restore.revision))
        {
            Continuity::RestoredWhole(restore)
        } else {
            Continuity::RestoredUnknown(restore)
        }
    }

    /// Whether the evidence has a backup at this revision that lists a member with the old data.
    fn is_own_backup(&self, revision: i64) -> bool {
        let is_holder = |id: u64| {
            let mut members = self.holders.iter().filter_map(|copy| self.old.member(copy.member));
            members.any(|member| member.id == Some(id))
        };
        let is_it = |file: &DataFile| {
            file.figures.database.as_ref().is_some_and(|it| it.value.revision == revision)
                && file.figures.members.iter().any(|member| is_holder(member.value.id.0))
        };
        self.new.files.iter().chain(&self.new.last_backups).any(is_it)
    }
}
