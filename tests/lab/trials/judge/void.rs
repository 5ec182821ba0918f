//! Decides whether the truth of a trial is unclear. No report has a say in that.

use super::{SLOW_WRITE_MS, seen::Seen, trouble};
use crate::trials::truth::{Question, Truth};

/// A probe that stands still this long has missed what clients saw. etcd's own requests time out
/// after 7 s.
const MAX_STALL_MS: u64 = 7_000;

/// etcd's default election timeout. A machine that stands still this long causes elections, which
/// would be a fault beside those of the plot.
pub(super) const ELECTION_TIMEOUT_MS: u64 = 1_000;

/// A probe that wakes up a heartbeat interval late this often shows a machine that keeps etcd
/// waiting too. It shares the cluster's processor time, and no fault limits it.
const LATE_WAKEUPS: usize = 3;

/// etcd's default heartbeat interval.
const HEARTBEAT_MS: u64 = 100;

/// The time after which elections and late heartbeats count as recovered (`docs/contracts.md`).
const QUIET_MS: u64 = 30_000;

/// Describes why a question cannot be judged.
pub(super) fn reason(truth: &Truth, question: &Question) -> Option<String> {
    if let Some(stall_ms) = disturbing_stall_ms(truth, question) {
        return Some(format!("the machine stood still for {stall_ms} ms"));
    }
    let first = question.collections.first()?;
    let seen = Seen::new(truth, question, first);
    overload(truth, question).or_else(|| stray_fault(&seen)).or_else(|| {
        let trouble = trouble(truth, first.from_ms, first.to_ms, u64::MAX);
        let trouble = trouble.filter(|_| seen.causes.is_empty())?;
        Some(format!("the cluster should be sound, but {trouble}"))
    })
}

/// Finds a long stall before the final reboot, or a short one that a report may take for a fault.
fn disturbing_stall_ms(truth: &Truth, question: &Question) -> Option<u64> {
    let end_ms = truth.repair.as_ref().map_or(u64::MAX, |repair| repair.after_steps.at_ms);
    let long = Some(truth.longest_stall_ms(0, end_ms)).filter(|ms| *ms >= MAX_STALL_MS);
    long.or_else(|| {
        truth.plot.as_ref()?;
        let acts = truth.repair.iter().flat_map(|repair| &repair.acts);
        let checks = acts.filter(|act| act.is_final_check).map(|act| (act.from_ms, act.to_ms));
        let periods = question.collections.iter().map(|it| (it.from_ms, it.to_ms)).chain(checks);
        periods
            .map(|(from_ms, to_ms)| truth.longest_stall_ms(from_ms.saturating_sub(QUIET_MS), to_ms))
            .find(|ms| *ms >= ELECTION_TIMEOUT_MS)
    })
}

/// Describes a machine that was too busy during a collection, or just before it.
fn overload(truth: &Truth, question: &Question) -> Option<String> {
    truth.plot.as_ref()?;
    question.collections.iter().find_map(|collection| {
        let period = collection.from_ms.saturating_sub(QUIET_MS)..=collection.to_ms;
        let stalls = truth.stalls.iter().filter(|stall| period.contains(&stall.to_ms));
        let late = stalls.filter(|stall| stall.length_ms >= HEARTBEAT_MS).count();
        (late >= LATE_WAKEUPS).then(|| format!("the busy machine woke the probe late {late} times"))
    })
}

/// Describes trouble of a member that no injected fault explains, such as that of a busy machine.
fn stray_fault(seen: &Seen<'_>) -> Option<String> {
    seen.truth.plot.as_ref()?;
    // Without a quorum, the kubelet's probe or systemd's start timeout ends the other members too.
    if seen.has_struck_the_majority() {
        return None;
    }
    let may_be_slow = seen.has_slowing_fault() || seen.recurs();
    seen.names().filter(|name| !seen.is_victim(name)).find_map(|name| {
        let samples = seen.between(name, seen.collection.from_ms, seen.collection.to_ms);
        let slow = samples.iter().filter(|it| it.write_ms >= Some(SLOW_WRITE_MS)).count();
        if seen.samples_of(name).iter().all(|sample| sample.process.is_none()) {
            return Some(format!("{name} has no fault, but the probe did not see it run"));
        }
        // One slow write can be that of an election.
        (slow > 1 && !may_be_slow).then(|| format!("{name} has no fault, but {slow} slow writes"))
    })
}
