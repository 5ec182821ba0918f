//! Decides the cause of an episode from what each member measured in it.
//!
//! A paused or starved etcd also measures slow fsyncs and loses its peers, so the causes that imitate
//! others are tried first.

use super::{
    episodes::{Bounds, Episode, MAX_ANSWER_MS, bad_time, is_bad},
    track::{Span, TimedStep, Track, usual_rate},
};
use crate::recording::{Signal, Trigger, format::Origin};

/// Samples that are further apart than this do not show how long an episode lasted.
const MAX_FINE_STEP_MS: i64 = 5000;

/// Clients notice a stall of this length: it is etcd's election timeout, and its limit for a warning
/// about an fsync.
const NOTICEABLE_MS: i64 = 1000;

/// The cause of an episode, or else its symptom.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Cause {
    /// etcd ended or was started again.
    Restart,
    /// The process or its host did not run.
    Pause,
    /// The database was defragmented.
    Defragmentation,
    /// Clients read far more than usual.
    LargeLists,
    /// etcd waited for a CPU.
    CpuShortage,
    /// WAL fsyncs or backend commits were slow.
    DiskStall,
    /// A running member was cut off from the others.
    NetworkLoss,
    /// A member did not answer, for an unknown reason.
    NoAnswer,
    /// A member lost a peer, for an unknown reason.
    PeerLoss,
    /// The leader was lost or changed, for an unknown reason.
    Election,
    /// Requests were slow or failed, for an unknown reason.
    RequestStall,
}

impl Cause {
    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Restart => "restart",
            Self::Pause => "pause",
            Self::Defragmentation => "defragmentation",
            Self::LargeLists => "large-lists",
            Self::CpuShortage => "cpu-shortage",
            Self::DiskStall => "disk-stall",
            Self::NetworkLoss => "network-loss",
            Self::NoAnswer => "no-answer",
            Self::PeerLoss => "peer-loss",
            Self::Election => "election",
            Self::RequestStall => "request-stall",
        }
    }

    /// Whether this is a cause, as opposed to a symptom.
    pub fn is_known(self) -> bool {
        self < Self::NoAnswer
    }

    /// Returns the triggers that show the cause itself, as opposed to its consequences.
    fn triggers(self) -> &'static [Trigger] {
        match self {
            Self::Pause => &[Trigger::Paused],
            Self::CpuShortage => &[Trigger::CpuWait],
            Self::DiskStall => &[Trigger::SlowFsyncs, Trigger::SlowCommits],
            _ => &[],
        }
    }

    /// Whether the members that see it are not the ones to look at.
    pub(super) fn is_of_cluster(self) -> bool {
        matches!(self, Self::Election | Self::RequestStall)
    }
}

/// The measurements of one member during an episode.
pub(super) struct Observation<'a> {
    track: usize,
    steps: &'a [TimedStep<'a>],
    quiet: Vec<&'a TimedStep<'a>>,
}

impl<'a> Observation<'a> {
    /// Returns `None` if the member was not measured then.
    pub(super) fn of(at: usize, track: &'a Track<'a>, span: Span) -> Option<Self> {
        let steps = track.between(span);
        (!steps.is_empty()).then(|| Self { track: at, steps, quiet: track.quiet_steps(span) })
    }

    fn has(&self, trigger: Trigger) -> bool {
        self.steps.iter().any(|timed| timed.has(trigger))
    }

    fn is_bad(&self) -> bool {
        self.steps.iter().any(is_bad)
    }

    fn has_stopped_answering(&self) -> bool {
        self.has(Trigger::NoAnswer)
            || self.steps.iter().any(|timed| timed.amount(Signal::AnswerMs) > MAX_ANSWER_MS)
    }

    fn total(&self, signal: Signal) -> i64 {
        self.steps.iter().map(|timed| timed.amount(signal)).sum()
    }

    fn was(&self, signal: Signal, value: i64) -> bool {
        self.steps.iter().any(|timed| timed.step.interval.get(signal) == Some(value))
    }

    fn length_ms(&self) -> i64 {
        self.steps.iter().map(|timed| timed.span.length_ms()).sum::<i64>().max(1)
    }

    fn time_with(&self, trigger: Trigger) -> i64 {
        let steps = self.steps.iter().filter(|timed| timed.has(trigger));
        steps.map(|timed| timed.span.length_ms()).sum()
    }

    /// Returns how much a counter would have risen in a quiet time of this length.
    fn usual(&self, signal: Signal) -> i64 {
        let rate = usual_rate(&self.quiet, signal).unwrap_or_default();
        rate.saturating_mul(self.length_ms()) / 1000
    }

    fn excess(&self, signal: Signal) -> i64 {
        (self.total(signal) - self.usual(signal)).max(0)
    }

    /// Whether a counter rose by at least `least`, and by `factor` times its usual amount.
    fn stands_out(&self, signal: Signal, least: i64, factor: i64) -> bool {
        self.total(signal) >= least.max(self.usual(signal).saturating_mul(factor))
    }

    fn resolution_ms(&self) -> i64 {
        let of_source = self.steps.iter().map(|timed| timed.series.step_ms).max();
        let first_bad = self.steps.iter().find(|timed| is_bad(timed));
        // A recorder writes samples as one row if none of them met a trigger on its own.
        let of_row = first_bad.filter(|timed| !timed.has(Trigger::LateWakeUp));
        of_source.max(of_row.map(|timed| timed.span.length_ms())).unwrap_or_default()
    }

    fn is_watched(&self) -> bool {
        self.steps.iter().all(|timed| timed.series.origin == Origin::Watch)
    }

    fn is_silent(&self) -> bool {
        self.has(Trigger::NoAnswer) || self.has(Trigger::SlowAnswer)
    }

    /// Returns the time that etcd spent in slow fsyncs or commits. Without sums, the buckets give a
    /// lower bound.
    fn disk_wait_ms(&self) -> i64 {
        const BUCKETS: [(Signal, i64); 8] = [
            (Signal::FsyncsOver128Ms, 128),
            (Signal::FsyncsOver512Ms, 512),
            (Signal::FsyncsOver1024Ms, 1024),
            (Signal::FsyncsOver4096Ms, 4096),
            (Signal::CommitsOver128Ms, 128),
            (Signal::CommitsOver512Ms, 512),
            (Signal::CommitsOver1024Ms, 1024),
            (Signal::CommitsOver4096Ms, 4096),
        ];
        let bounds = BUCKETS.map(|(signal, ms)| self.total(signal).saturating_mul(ms));
        let sums = [self.excess(Signal::FsyncMs), self.excess(Signal::CommitMs)];
        bounds.into_iter().chain(sums).max().unwrap_or_default()
    }

    fn has_slow_disk(&self) -> bool {
        self.has(Trigger::SlowFsyncs) || self.has(Trigger::SlowCommits)
    }

    fn shows(&self, cause: Cause, all: &[Self]) -> bool {
        match cause {
            Cause::Restart => self.has(Trigger::Restart) || self.was(Signal::EtcdRuns, 0),
            Cause::Pause => self.has(Trigger::Paused) || self.was_host_paused(),
            Cause::Defragmentation => self.total(Signal::DefragMs) >= NOTICEABLE_MS / 2,
            Cause::LargeLists => self.has_large_lists(),
            Cause::CpuShortage => self.is_bad() && self.lacks_cpu() || self.is_slow_all_over(),
            // A pause makes the one fsync slow that it interrupts. Only the recorder rules it out.
            Cause::DiskStall => {
                self.has_slow_disk()
                    && (self.is_watched()
                        || !self.is_silent()
                        || self.total(Signal::FsyncsOver128Ms) > 2)
            }
            Cause::NetworkLoss => self.is_cut_off(all),
            Cause::NoAnswer => self.has_stopped_answering(),
            Cause::PeerLoss => self.has(Trigger::PeerLost),
            Cause::Election => self.has(Trigger::NoLeader) || self.has(Trigger::LeaderChange),
            Cause::RequestStall => self.is_bad(),
        }
    }

    /// Whether the recorder did not run either, though the host was not waiting for anything.
    fn was_host_paused(&self) -> bool {
        let delay_ms = self.total(Signal::WakeDelayMs);
        let waits = [Signal::CpuPressureMs, Signal::IoPressureMs, Signal::EtcdThrottledMs];
        self.has(Trigger::LateWakeUp)
            && delay_ms >= 2 * NOTICEABLE_MS
            && self.total(Signal::FsyncsOver128Ms) <= 2
            && waits.into_iter().all(|signal| self.excess(signal) < delay_ms / 2)
    }

    /// A backup and many watches also cause traffic, but no additional or slow reads.
    fn has_large_lists(&self) -> bool {
        const MIN_KIB: i64 = 16 << 10;
        let least_kib = MIN_KIB.max(self.length_ms() / 2);
        self.stands_out(Signal::ClientKibSent, least_kib, 10)
            && (self.total(Signal::SlowApplies) > 2 || self.stands_out(Signal::Ranges, 5, 2))
    }

    /// Whether Prometheus saw slow fsyncs and also slow metrics, which need no disk. That suggests a
    /// lack of CPU, which it does not measure for a single process.
    fn is_slow_all_over(&self) -> bool {
        !self.is_watched()
            && self.has_slow_disk()
            && self.has(Trigger::SlowAnswer)
            && !self.has(Trigger::NoAnswer)
    }

    fn lacks_cpu(&self) -> bool {
        let (length_ms, all_cpus_ms) = (self.length_ms(), self.total(Signal::CpuTotalMs).max(1));
        let is_short = |signal, least: i64| {
            // If etcd waited much longer for its disk than for a CPU, the disk is the cause.
            self.stands_out(signal, least.max(NOTICEABLE_MS), 3)
                && self.excess(signal).saturating_mul(3) >= self.disk_wait_ms().saturating_mul(2)
        };
        let is_wait_measured =
            self.steps.iter().any(|timed| timed.step.interval.get(Signal::EtcdCpuWaitMs).is_some());
        is_short(Signal::EtcdCpuWaitMs, length_ms / 2)
            || is_short(Signal::EtcdThrottledMs, length_ms / 4)
            || is_short(Signal::CpuStealMs, all_cpus_ms / 5)
            || !is_wait_measured && is_short(Signal::CpuPressureMs, length_ms / 2)
    }

    /// Whether the member ran, but was the only one without a leader or without any peer.
    fn is_cut_off(&self, all: &[Self]) -> bool {
        let others = || all.iter().filter(|other| other.track != self.track);
        if others().any(Self::is_silent) || self.is_watched() && self.is_silent() {
            return false;
        }
        let has_no_peer =
            |seen: &Self| seen.has(Trigger::PeerLost) && seen.was(Signal::ActivePeers, 0);
        if has_no_peer(self) && self.total(Signal::PeerDisconnects) > 1 {
            return true;
        }
        let leaderless_ms = self.time_with(Trigger::NoLeader);
        if others().next().is_none() {
            // Members that reach each other replace a stalled leader within two election timeouts.
            return leaderless_ms > (5 * NOTICEABLE_MS).max(self.resolution_ms())
                || leaderless_ms > 0 && self.stands_out(Signal::Retransmissions, 10, 5);
        }
        // A member that finds its leader again counts that as a change, which no other member sees.
        let has_changed_alone = self.has(Trigger::LeaderChange)
            && others().all(|other| {
                other.was(Signal::LeaderChanges, 0) && !other.has(Trigger::LeaderChange)
            });
        has_changed_alone
            || others().all(|other| leaderless_ms > 2 * other.time_with(Trigger::NoLeader))
                && (leaderless_ms > self.resolution_ms() || self.resolution_ms() > MAX_FINE_STEP_MS)
    }

    /// Returns the time in which the member showed a cause, or else in which it was bad at all. Other
    /// trouble shortly before would shift the beginning, and so hide the period.
    fn bad_span(&self, cause: Cause) -> Option<Span> {
        let span_where = |is_meant: &dyn Fn(&TimedStep<'_>) -> bool| {
            self.steps.iter().filter(|timed| is_meant(timed)).map(bad_time).reduce(Span::joined)
        };
        let shows_cause =
            |timed: &TimedStep<'_>| cause.triggers().iter().any(|one| timed.has(*one));
        span_where(&shows_cause).or_else(|| span_where(&is_bad))
    }

    /// Returns how long the cause lasted, if the samples show it.
    fn stall_ms(&self, cause: Cause) -> Option<i64> {
        let is_fine = self.resolution_ms() <= MAX_FINE_STEP_MS;
        let bad_ms = self.bad_span(cause).map(Span::length_ms);
        match cause {
            Cause::DiskStall => {
                // Over several samples, the short pauses between slow fsyncs are part of the stall.
                let slow_ms = self.time_with(Trigger::SlowFsyncs);
                let lasted_ms = if slow_ms > 2 * self.resolution_ms() { slow_ms } else { 0 };
                Some(self.disk_wait_ms().max(lasted_ms).min(bad_ms?))
            }
            Cause::Defragmentation => Some(self.total(Signal::DefragMs)),
            Cause::Pause if self.has(Trigger::Paused) => Some(self.time_with(Trigger::Paused)),
            Cause::Pause => Some(self.total(Signal::WakeDelayMs)),
            Cause::Election => Some(self.time_with(Trigger::NoLeader)).filter(|_| is_fine),
            _ => bad_ms.filter(|ms| is_fine || *ms >= 4 * self.resolution_ms()),
        }
    }

    /// Returns the bounds of [`Self::stall_ms`], unless etcd or the recorder timed the stall. It may
    /// have just touched the first and the last bad step.
    fn bounds(&self, cause: Cause) -> Option<Bounds> {
        let (ms, step_ms) = (self.stall_ms(cause)?, self.resolution_ms());
        let inner_ms = (ms - 2 * step_ms).max(0);
        let (least_ms, most_ms) = match cause {
            Cause::DiskStall => {
                let waited_ms = self.disk_wait_ms().min(ms);
                let has_sums = self.total(Signal::FsyncMs) + self.total(Signal::CommitMs) > 0;
                // The sums leave out the moments between two operations.
                if has_sums && waited_ms * 4 >= ms * 3 {
                    return None;
                }
                (waited_ms.max(inner_ms), has_sums.then_some(ms))
            }
            Cause::Defragmentation => return None,
            // The recorder looks for a pause several times in each step.
            Cause::Pause if self.has(Trigger::Paused) => (inner_ms, Some(ms)),
            // The recorder's delay lacks the time that it meant to sleep.
            Cause::Pause => (ms, Some(ms + step_ms)),
            // A state is read at the end of a step, so it may have lasted for most of the next.
            _ => (inner_ms, Some(ms + step_ms)),
        };
        (ms > 0).then_some(Bounds { least_ms, most_ms })
    }

    fn is_harmful(&self, cause: Cause) -> bool {
        const FAILURES: [Trigger; 3] =
            [Trigger::NoLeader, Trigger::FailedProposals, Trigger::Paused];
        let is_long = self.stall_ms(cause).is_none_or(|ms| ms > 2 * NOTICEABLE_MS);
        FAILURES.into_iter().any(|trigger| self.has(trigger))
            || match cause {
                Cause::DiskStall => self.disk_wait_ms() >= NOTICEABLE_MS,
                // A request of Prometheus also fails on its own way to the member.
                Cause::NoAnswer => self.is_watched() && self.has(Trigger::NoAnswer),
                Cause::RequestStall => self.stall_ms(cause).is_some() && is_long,
                Cause::PeerLoss | Cause::Election | Cause::NetworkLoss => true,
                _ => is_long,
            }
    }
}

/// Returns the episode that the members' observations amount to, unless none of them was bad.
pub(super) fn decide(all: &[Observation<'_>]) -> Option<Episode> {
    const IN_ORDER: [Cause; 11] = [
        Cause::Restart,
        Cause::Pause,
        Cause::Defragmentation,
        Cause::LargeLists,
        Cause::CpuShortage,
        Cause::DiskStall,
        Cause::NetworkLoss,
        Cause::NoAnswer,
        Cause::PeerLoss,
        Cause::Election,
        Cause::RequestStall,
    ];
    let (cause, mut own) = IN_ORDER.into_iter().find_map(|cause| {
        let own: Vec<_> = all.iter().filter(|seen| seen.shows(cause, all)).collect();
        (!own.is_empty()).then_some((cause, own))
    })?;
    if cause == Cause::DiskStall {
        // Two slow fsyncs do not make a member a party to another one's long stall.
        let longest = own.iter().map(|seen| seen.disk_wait_ms()).max()?;
        own.retain(|seen| seen.disk_wait_ms().saturating_mul(4) >= longest);
    }
    let span_of = |seen: &mut dyn Iterator<Item = &Observation<'_>>| {
        seen.filter_map(|seen| seen.bad_span(cause)).reduce(Span::joined)
    };
    Some(Episode {
        span: span_of(&mut own.iter().copied()).or_else(|| span_of(&mut all.iter()))?,
        cause,
        tracks: own.iter().map(|seen| seen.track).collect(),
        stall_ms: own.iter().filter_map(|seen| seen.stall_ms(cause)).max(),
        bounds: own.iter().max_by_key(|seen| seen.stall_ms(cause))?.bounds(cause),
        is_by_rhythm: false,
        resolution_ms: own.iter().map(|seen| seen.resolution_ms()).max()?,
        is_harmful: own.iter().any(|seen| seen.is_harmful(cause)),
        sent_kib: own.iter().map(|seen| seen.excess(Signal::ClientKibSent)).sum(),
        is_process_stopped: own.iter().any(|seen| seen.has(Trigger::Paused)),
        is_throttled: own.iter().any(|seen| seen.total(Signal::EtcdThrottledMs) >= NOTICEABLE_MS),
        is_stolen: own.iter().any(|seen| {
            seen.total(Signal::CpuStealMs).saturating_mul(5) > seen.total(Signal::CpuTotalMs)
        }),
        // A member cannot tell its own network from peers that have all failed.
        is_uncertain: cause == Cause::NetworkLoss && all.len() == 1
            || cause == Cause::CpuShortage && !own.iter().any(|seen| seen.lacks_cpu()),
    })
}
