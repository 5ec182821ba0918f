//! The values that mark an interval as bad. Unless a source is named, the limits are our own, from
//! the trials in `benches/watch.md`.

use super::{Interval, Signal};

/// A bad value in an interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trigger {
    /// Several WAL fsyncs took over 128 ms, or one took over 1 s, at which etcd warns.
    SlowFsyncs,
    /// The same for backend commits.
    SlowCommits,
    /// The member had no leader.
    NoLeader,
    /// The member saw a new leader.
    LeaderChange,
    /// Proposals failed.
    FailedProposals,
    /// The leader sent several heartbeats late.
    LateHeartbeats,
    /// Several reads waited for the leader, or several requests were slow to apply.
    SlowRequests,
    /// A connection to a peer was lost.
    PeerLost,
    /// etcd did not answer the request for its metrics.
    NoAnswer,
    /// etcd took over 1 s to answer that request.
    SlowAnswer,
    /// etcd's threads waited for a CPU most of the time, and eight times as long as they ran.
    CpuWait,
    /// The process was stopped by a signal, a debugger or a frozen cgroup.
    Paused,
    /// etcd was started again.
    Restart,
    /// The recorder woke up over 1 s late.
    LateWakeUp,
    /// etcd's memory grew by a quarter within a minute.
    MemoryGrowth,
}

impl Trigger {
    /// All triggers.
    pub const ALL: [Self; 15] = [
        Self::SlowFsyncs,
        Self::SlowCommits,
        Self::NoLeader,
        Self::LeaderChange,
        Self::FailedProposals,
        Self::LateHeartbeats,
        Self::SlowRequests,
        Self::PeerLost,
        Self::NoAnswer,
        Self::SlowAnswer,
        Self::CpuWait,
        Self::Paused,
        Self::Restart,
        Self::LateWakeUp,
        Self::MemoryGrowth,
    ];

    /// Returns the name in recordings and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::SlowFsyncs => "slow-fsyncs",
            Self::SlowCommits => "slow-commits",
            Self::NoLeader => "no-leader",
            Self::LeaderChange => "leader-change",
            Self::FailedProposals => "failed-proposals",
            Self::LateHeartbeats => "late-heartbeats",
            Self::SlowRequests => "slow-requests",
            Self::PeerLost => "peer-lost",
            Self::NoAnswer => "no-answer",
            Self::SlowAnswer => "slow-answer",
            Self::CpuWait => "cpu-wait",
            Self::Paused => "paused",
            Self::Restart => "restart",
            Self::LateWakeUp => "late-wake-up",
            Self::MemoryGrowth => "memory-growth",
        }
    }

    /// Whether the values of one interval meet the trigger. Restarts and growth need earlier values.
    fn is_met_by(self, interval: &Interval) -> bool {
        let amount = |signal| interval.amount(signal);
        let several = several_in(interval.length_ms());
        match self {
            Self::SlowFsyncs => {
                amount(Signal::FsyncsOver128Ms) >= several
                    || amount(Signal::FsyncsOver1024Ms) > 0
                    || FSYNC_SUMS.show_stall(interval)
            }
            Self::SlowCommits => {
                amount(Signal::CommitsOver128Ms) >= several
                    || amount(Signal::CommitsOver1024Ms) > 0
                    || COMMIT_SUMS.show_stall(interval)
            }
            Self::NoLeader => interval.get(Signal::HasLeader) == Some(0),
            Self::LeaderChange => amount(Signal::LeaderChanges) > 0,
            Self::FailedProposals => amount(Signal::ProposalsFailed) > 0,
            // One late moment counts once for each follower, of which there are up to four.
            Self::LateHeartbeats => amount(Signal::LateHeartbeats) > (several - 1) * 4,
            // One short pause delays all requests that are under way.
            Self::SlowRequests => {
                amount(Signal::SlowReadIndexes) >= several
                    || amount(Signal::SlowApplies) > (several - 1) * 4
            }
            Self::PeerLost => amount(Signal::PeerDisconnects) > 0,
            Self::NoAnswer => interval.get(Signal::Up) == Some(0),
            Self::SlowAnswer => amount(Signal::AnswerMs) > 1000,
            Self::CpuWait => {
                let waited = amount(Signal::EtcdCpuWaitMs).max(amount(Signal::EtcdThrottledMs));
                waited >= interval.length_ms() / 4 * 3 && waited / 8 > amount(Signal::EtcdCpuMs)
            }
            Self::Paused => amount(Signal::EtcdPaused) > 0,
            Self::LateWakeUp => amount(Signal::WakeDelayMs) > 1000,
            Self::Restart | Self::MemoryGrowth => false,
        }
    }
}

/// The signals by which a histogram without buckets is judged.
struct Sums {
    count: Signal,
    total_ms: Signal,
    bucket: Signal,
    /// The p99 that etcd's FAQ recommends.
    limit_ms: i64,
}

const FSYNC_SUMS: Sums = Sums {
    count: Signal::Fsyncs,
    total_ms: Signal::FsyncMs,
    bucket: Signal::FsyncsOver128Ms,
    limit_ms: 10,
};
const COMMIT_SUMS: Sums = Sums {
    count: Signal::Commits,
    total_ms: Signal::CommitMs,
    bucket: Signal::CommitsOver128Ms,
    limit_ms: 25,
};

impl Sums {
    /// Whether the time of a stall is left over, even if every operation took three times its limit.
    fn show_stall(&self, interval: &Interval) -> bool {
        let stall_ms = several_in(interval.length_ms()).saturating_mul(128).max(1024);
        interval.get(self.bucket).is_none()
            && interval.get(self.count).is_some_and(|count| {
                let allowed_ms = count.saturating_mul(3 * self.limit_ms);
                interval.amount(self.total_ms) > allowed_ms.saturating_add(stall_ms)
            })
    }
}

/// Returns how many slow operations are no longer scattered ones: two in 2 s, six in 10 to 30 s,
/// and in proportion beyond that. Five quiet samples that are written as one row thus stay quiet.
fn several_in(length_ms: i64) -> i64 {
    let samples = length_ms.saturating_add(1000) / 2000;
    (samples + 1).clamp(2, 6).max(length_ms / 5000)
}

/// A set of triggers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Triggers(u16);

impl Triggers {
    pub(super) fn met_by(interval: &Interval) -> Self {
        Trigger::ALL.into_iter().filter(|trigger| trigger.is_met_by(interval)).collect()
    }

    /// Adds a trigger.
    pub fn insert(&mut self, trigger: Trigger) {
        self.0 |= 1 << trigger as u16;
    }

    /// Whether the set has a trigger.
    pub fn has(self, trigger: Trigger) -> bool {
        self.0 & (1 << trigger as u16) != 0
    }

    /// Whether the set has none.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the triggers that are in either set.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Yields the triggers in the order of [`Trigger::ALL`].
    pub fn iter(self) -> impl Iterator<Item = Trigger> {
        Trigger::ALL.into_iter().filter(move |trigger| self.has(*trigger))
    }
}

impl FromIterator<Trigger> for Triggers {
    fn from_iter<I: IntoIterator<Item = Trigger>>(triggers: I) -> Self {
        let mut set = Self::default();
        triggers.into_iter().for_each(|trigger| set.insert(trigger));
        set
    }
}
