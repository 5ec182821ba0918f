//! The raft log and the membership that the files of a data directory hold together.

use std::collections::{BTreeMap, BTreeSet};

use super::data_dirs::DataDir;
use crate::{
    bundle::Quote,
    parse::etcdctl::Quoted,
    sort::StableSort,
    storage::figures::{EntryRun, HardState, Id, Member, MemberAction, MemberChange, RaftSnapshot},
};

/// The raft log of a member, over all files of its WAL.
#[derive(Clone, Debug, Default)]
pub struct RaftLog<'f> {
    /// Its entries.
    pub runs: Vec<EntryRun>,
    /// Its last hard state.
    pub hard_state: HardState,
    /// The snapshots that it records up to its commit. etcd ignores later ones.
    pub snapshots: Vec<&'f Quoted<RaftSnapshot>>,
    /// Its changes of the membership.
    pub changes: Vec<&'f Quoted<MemberChange>>,
    /// The digests of some entries, by index.
    pub digests: BTreeMap<u64, u32>,
}

/// Raft's members at an index.
#[derive(Clone, Debug)]
pub struct Membership<'f> {
    /// The voters.
    pub voters: BTreeSet<Id>,
    /// The learners.
    pub learners: BTreeSet<Id>,
    /// The line that lists them, or that last changed them.
    pub quote: &'f Quote,
}

impl Membership<'_> {
    /// Yields the voters, then the learners.
    pub fn all(&self) -> impl Iterator<Item = Id> {
        self.voters.iter().chain(&self.learners).copied()
    }
}

impl RaftLog<'_> {
    /// Returns the term and index of its end, in the order by which raft compares logs.
    pub fn last(&self) -> (u64, u64) {
        let of_snapshots = self.snapshots.iter().map(|it| (it.value.term, it.value.index));
        of_snapshots.chain(self.runs.last().map(|run| (run.term, run.last))).max().unwrap_or((0, 0))
    }

    /// Returns the index after which it has every entry. The entries before a snapshot from the
    /// leader are missing, or were never committed.
    pub fn start(&self) -> u64 {
        let chains = self.runs.chunk_by(|run, next| next.first.checked_sub(1) == Some(run.last));
        let first = chains.last().and_then(|chain| chain.first()).map_or(0, |run| run.first);
        let has_entry = |at: &RaftSnapshot| {
            let holds = |run: &EntryRun| (run.first..=run.last).contains(&at.index);
            self.runs.iter().any(|run| run.term == at.term && holds(run))
        };
        let received = self.snapshots.iter().map(|it| &it.value).filter(|it| !has_entry(it));
        received.map(|it| it.index).fold(first.saturating_sub(1), u64::max)
    }
}

impl DataDir {
    /// Returns its log. Entries of a later file replace those from their index on.
    pub fn log(&self) -> RaftLog<'_> {
        let mut log = RaftLog::default();
        for figures in self.wal.iter().map(|file| &file.figures) {
            let Some(wal) = figures.wal.as_ref().map(|it| &it.value) else { continue };
            if let Some(first) = wal.runs.first().map(|run| run.first) {
                log.runs.retain(|run| run.first < first);
                if let Some(run) = log.runs.last_mut() {
                    run.last = run.last.min(first.saturating_sub(1));
                }
                log.changes.retain(|change| change.value.index < first);
                log.digests.split_off(&first);
            }
            log.runs.extend(&wal.runs);
            log.hard_state = wal.hard_state.unwrap_or(log.hard_state);
            log.snapshots.extend(&figures.raft_snapshots);
            log.changes.extend(&figures.member_changes);
            let digests = figures.entry_digests.iter().flat_map(|it| &it.value.entries);
            log.digests.extend(digests.copied());
        }
        let commit = log.hard_state.commit;
        log.snapshots.retain(|snapshot| snapshot.value.index <= commit);
        log
    }

    /// Returns the index of the last entry that its sound database has applied.
    pub fn consistent_index(&self) -> Option<u64> {
        self.sound_database()?.value.consistent_index
    }

    /// Returns the highest index that it shows to be committed. The hard state is written late, so
    /// the database can be ahead of it.
    pub fn committed(&self) -> u64 {
        let states = self.wal.iter().filter_map(|file| file.figures.wal.as_ref()?.value.hard_state);
        states.map(|state| state.commit).chain(self.consistent_index()).max().unwrap_or(0)
    }

    /// Returns the committed membership. The database comes last as a source, because a restore
    /// can leave the members of the old cluster in it.
    pub fn membership(&self) -> Option<Membership<'_>> {
        self.raft_membership(self.committed()).or_else(|| self.database_membership())
    }

    /// Returns raft's members at an index: those of a snapshot, with the changes after it.
    pub fn raft_membership(&self, index: u64) -> Option<Membership<'_>> {
        let log = self.log();
        let snapshots = log.snapshots.iter().copied().chain(self.snap_files());
        let newest = snapshots
            .filter(|it| !it.value.voters.is_empty() && it.value.index <= index)
            .max_by_key(|it| it.value.index);
        let from = newest.map_or(0, |it| it.value.index);
        if from < log.start() || log.runs.is_empty() && from < index {
            return None;
        }
        let base = newest.map(|it| it.value.clone()).unwrap_or_default();
        let (mut voters, mut learners) =
            (BTreeSet::from_iter(base.voters), BTreeSet::from_iter(base.learners));
        let (mut quote, mut removed) = (newest.map(|it| &it.quote), BTreeSet::new());
        let is_due = |it: &&Quoted<MemberChange>| it.value.index > from && it.value.index <= index;
        for change in log.changes.iter().copied().filter(is_due) {
            let (id, urls) = (change.value.member.id, &change.value.member.peer_urls);
            // etcd logs a change before it checks it, and then refuses one that reuses an address.
            let has_address = |other: &Id| {
                let listed = self.listed_member(*other, change.value.index - 1);
                *other != id && listed.peer_urls.iter().any(|url| urls.contains(url))
            };
            let is_refused =
                removed.contains(&id) || voters.iter().chain(&learners).any(has_address);
            match change.value.action {
                MemberAction::Remove => {
                    voters.remove(&id);
                    learners.remove(&id);
                    removed.insert(id);
                }
                MemberAction::Add if !is_refused => {
                    learners.remove(&id);
                    voters.insert(id);
                }
                MemberAction::AddLearner if !is_refused && !voters.contains(&id) => {
                    learners.insert(id);
                }
                _ => continue,
            }
            quote = Some(&change.quote);
        }
        Some(Membership { quote: quote.filter(|_| !voters.is_empty())?, voters, learners })
    }

    fn database_membership(&self) -> Option<Membership<'_>> {
        let Quoted { value: database, quote } = self.sound_database()?;
        let listed = |is_learner: bool| -> BTreeSet<Id> {
            let members = self.database.iter().flat_map(|file| &file.figures.members);
            members.filter(|it| it.value.is_learner == is_learner).map(|it| it.value.id).collect()
        };
        let (voters, learners) = if database.voters.is_empty() {
            (listed(false), listed(true))
        } else {
            (database.voters.iter().copied().collect(), database.learners.iter().copied().collect())
        };
        (!voters.is_empty()).then_some(Membership { voters, learners, quote })
    }

    /// Returns the name and URLs that its files have for a member, with the peer URLs as they were
    /// at an index.
    pub fn listed_member(&self, id: Id, index: u64) -> Member {
        let mut sources: Vec<(u64, &Member)> = Vec::new();
        for figures in self.files().map(|file| &file.figures) {
            let of_database = figures.database.as_ref().and_then(|it| it.value.consistent_index);
            let at = of_database.or(figures.raft_snapshots.first().map(|it| it.value.index));
            sources.extend(figures.members.iter().map(|it| (at.unwrap_or(0), &it.value)));
            let changes = figures.member_changes.iter();
            sources.extend(changes.map(|it| (it.value.index, &it.value.member)));
        }
        sources.retain(|(_, member)| member.id == id);
        sources.stable_sort_by_key(|(at, _)| *at);
        let mut found = Member { id, ..Member::default() };
        for (at, member) in sources {
            found.name = member.name.clone().filter(|name| !name.is_empty()).or(found.name);
            if !member.peer_urls.is_empty() && at <= index {
                found.peer_urls.clone_from(&member.peer_urls);
            }
            if !member.client_urls.is_empty() {
                found.client_urls.clone_from(&member.client_urls);
            }
        }
        found
    }
}

/// Returns the data directory with the newest membership. One with a WAL goes first.
pub fn best_informed(dirs: &[DataDir]) -> Option<(&DataDir, Membership<'_>)> {
    let informed = dirs.iter().filter_map(|dir| Some((dir, dir.membership()?)));
    informed.max_by_key(|(dir, _)| {
        let committed = dir.committed();
        (dir.raft_membership(committed).is_some(), committed)
    })
}
