//! Decides from the members' files what to start, or from which member to recover.
//!
//! Starting loses nothing, so it goes before any recovery. A member without files in the evidence
//! may still have its data, and may run.

use super::{
    cluster::{MemberFiles, Role, StoredCluster},
    conflicts::{self, Conflict},
    members::{Condition::Damaged, Fault},
};
use crate::{
    facts::{Facts, MemberIndex},
    state::{impact::quorum, serving},
};

/// The advice on starting, replacing or recovering the members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// No member is damaged, and enough are sound or run.
    Start,
    /// Enough members are sound or run, and the damaged ones must be replaced.
    StartSound,
    /// Too few are left, and a sound voter has the most data.
    RecoverFromOne,
    /// Too few are left, and the database of a learner or a damaged member has the most data.
    RestoreDatabase,
    /// Too few are left, and none of them has a usable database.
    NoSource,
    /// The directories contradict each other.
    Conflict(Conflict),
}

impl Advice {
    /// Returns its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Start => "start-them",
            Self::StartSound => "start-the-sound-ones",
            Self::RecoverFromOne => "recover-from-one",
            Self::RestoreDatabase => "restore-from-the-db",
            Self::NoSource | Self::Conflict(_) => "do-not-choose",
        }
    }
}

/// The advice, and the members that it concerns.
#[derive(Clone, Debug)]
pub struct Recovery<'c, 'f> {
    /// The advice.
    pub advice: Advice,
    /// The members that can be started.
    pub sound: Vec<&'c MemberFiles<'f>>,
    /// The members that must not be started.
    pub damaged: Vec<&'c MemberFiles<'f>>,
    /// The sound voters that have got furthest: by last term, then by last index.
    pub best: Vec<&'c MemberFiles<'f>>,
    /// The members from which a recovery keeps the most.
    pub sources: Vec<&'c MemberFiles<'f>>,
    /// The directories that show a conflict.
    pub conflicting: Vec<&'c MemberFiles<'f>>,
    /// The voters without files in the evidence.
    pub absent: Vec<MemberIndex>,
    /// The number of voters.
    pub voters: usize,
    /// The highest index that a member shows to be committed.
    pub committed: u64,
    /// Whether other evidence shows that the cluster has a quorum.
    pub is_serving: bool,
    /// Whether a recovery is needless if absent members still have their data.
    pub is_conditional: bool,
}

impl<'c, 'f> Recovery<'c, 'f> {
    /// Returns the advice, or `None` if the evidence lacks what could change it.
    pub fn of(facts: &'f Facts, cluster: &'c StoredCluster<'f>) -> Option<Self> {
        let those = |is_wanted: &dyn Fn(&MemberFiles<'_>) -> bool| -> Vec<&'c MemberFiles<'f>> {
            cluster.members.iter().filter(|it| it.is_member() && is_wanted(it)).collect()
        };
        let voters = &cluster.membership.as_ref()?.voters;
        let (present, voting) = (those(&|_| true), those(&|it| it.role == Role::Voter));
        let mut absent: Vec<MemberIndex> = voters
            .iter()
            .filter(|id| voting.iter().all(|it| it.id != Some(**id)))
            .filter_map(|id| facts.member_by_any_id(id.0))
            .collect();
        absent.sort_unstable();
        let sound_voters = those(&|it| it.role == Role::Voter && it.is_sound());
        let mut recovery = Self {
            advice: Advice::Start,
            sound: those(&|it| it.is_sound()),
            damaged: those(&|it| it.condition.is_damaged()),
            best: highest(&sound_voters, |it| Some(it.log.last())),
            // A sound voter needs the fewest steps, so it goes first among equals.
            sources: highest(&present, |it| {
                Some((it.keeps()?, it.is_sound(), it.role == Role::Voter, it.log.last()))
            }),
            conflicting: Vec::new(),
            voters: voters.len(),
            committed: present.iter().map(|it| it.dir.committed()).max().unwrap_or(0),
            is_serving: is_serving(facts, &absent),
            is_conditional: false,
            absent,
        };
        if let Some((conflict, members)) = conflicts::find(facts, cluster) {
            (recovery.advice, recovery.conflicting) = (Advice::Conflict(conflict), members);
            (recovery.best, recovery.sources) = (Vec::new(), Vec::new());
            // Of two histories, the one that fewer members have may be the right one.
            recovery.damaged.retain(|it| !matches!(it.condition, Damaged(Fault::DataDiffers, _)));
            // A cluster that serves has made its choice.
            return Some(recovery).filter(|it| !it.is_serving);
        }
        let runs = |at: &&MemberIndex| facts.is_running(**at) || facts.halted(**at).is_some();
        let running = recovery.absent.iter().filter(runs).count();
        let needed = quorum(voters.len());
        if recovery.is_serving || sound_voters.len() + running >= needed {
            if !recovery.damaged.is_empty() {
                recovery.advice = Advice::StartSound;
            }
            return Some(recovery).filter(|it| !it.sound.is_empty() || !it.damaged.is_empty());
        }
        // A member that runs, or whose files were not judged, may have more than all that were.
        let is_open = |it: &MemberFiles<'_>| {
            it.role == Role::Unknown
                || it.is_member() && !it.is_sound() && !it.condition.is_damaged()
        };
        if running > 0 || present.is_empty() || cluster.members.iter().any(is_open) {
            return None;
        }
        // `collect` packs the files of any stopped member, so they do not imply that others are lost.
        let is_unasked =
            |at: &&MemberIndex| !facts.collections.is_empty() && is_unseen(facts, **at);
        if sound_voters.len() + recovery.absent.iter().filter(is_unasked).count() >= needed {
            return None;
        }
        let wiped =
            recovery.absent.iter().filter(|at| facts.lacks_data_dir(**at).is_some()).count();
        let unseen = (voters.len() - voting.len()).saturating_sub(wiped);
        recovery.is_conditional = unseen > 0;
        recovery.advice = match recovery.sources.first() {
            Some(it) if it.is_sound() && it.role == Role::Voter => Advice::RecoverFromOne,
            Some(_) => Advice::RestoreDatabase,
            None => Advice::NoSource,
        };
        Some(recovery)
    }

    /// Whether the advice is to build a new cluster from one member.
    pub fn rebuilds(&self) -> bool {
        matches!(self.advice, Advice::RecoverFromOne | Advice::RestoreDatabase)
    }

    /// Returns the index up to which a recovery from one member keeps the data.
    pub fn recovery_keeps(&self) -> Option<u64> {
        self.sources.first()?.keeps()
    }

    /// Whether a change of the membership awaits its commit, and may take effect at the start.
    pub fn has_pending_change(&self) -> bool {
        let mut changes = self.best.iter().flat_map(|it| &it.log.changes);
        changes.any(|change| change.value.index > self.committed)
    }
}

/// Whether the cluster has a quorum: by an answer, or by the log of a member without files. The log
/// of a member with files also ends well if its host lost power.
fn is_serving(facts: &Facts, absent: &[MemberIndex]) -> bool {
    let has_log = facts.logs.iter().any(|log| log.member.is_some_and(|at| absent.contains(&at)));
    facts.is_served() || has_log && serving::at_end(facts).is_some()
}

/// Whether nobody asked a member, or looked at its host.
fn is_unseen(facts: &Facts, at: MemberIndex) -> bool {
    facts.answers_of(at).next().is_none()
        && facts.probes_of(at).next().is_none()
        && facts.member(at).is_some_and(|member| member.not_running.is_none())
}

/// Returns the members with the highest key.
fn highest<'c, 'f, K: Ord>(
    members: &[&'c MemberFiles<'f>],
    key: impl Fn(&MemberFiles<'_>) -> Option<K>,
) -> Vec<&'c MemberFiles<'f>> {
    let most = members.iter().filter_map(|it| key(it)).max();
    members.iter().copied().filter(|it| most.is_some() && key(it) == most).collect()
}
