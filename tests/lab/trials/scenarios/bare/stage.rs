//! The cluster that a scenario acts on, and the steps that many scenarios share.

use std::{thread, time::Duration};

use super::story::Story;
use crate::{
    bare::{
        cluster::Cluster,
        faults::{FaultGuard, process},
        load::{self, Load, put_values},
        plan::Plan,
    },
    base::dice::Dice,
};

/// The cluster that a scenario acts on.
pub(super) struct Stage {
    /// Active faults and loads. Declared first so that they are dropped before the nodes in which
    /// they run.
    pub(super) lasting: Vec<FaultGuard>,
    pub(super) cluster: Cluster,
    pub(super) dice: Dice,
    pub(super) story: Story,
    /// The members that have a fault, in the order in which they got it. They are not drawn again.
    pub(super) victims: Vec<usize>,
}

impl Stage {
    /// Starts a cluster and waits until it is healthy.
    pub(super) fn set(plan: Plan, mut dice: Dice) -> Self {
        let mut story = Story::begin();
        let cluster = Cluster::start(plan, &mut dice);
        story.note("the members were started");
        cluster.await_all();
        story.note("all members were healthy");
        Self { lasting: Vec::new(), cluster, dice, story, victims: Vec::new() }
    }

    /// Picks a random member.
    pub(super) fn random_member(&mut self) -> usize {
        let all = 0..self.cluster.members.len();
        let candidates: Vec<usize> = all.filter(|at| !self.victims.contains(at)).collect();
        candidates[self.dice.index(candidates.len())]
    }

    /// Picks a random member as the victim of the scenario's fault.
    pub(super) fn random_victim(&mut self) -> usize {
        let member_index = self.random_member();
        self.aim_at(member_index)
    }

    /// Makes a member a victim of the scenario's fault, and returns it. A fault without victims is
    /// one of the whole cluster.
    pub(super) fn aim_at(&mut self, member_index: usize) -> usize {
        self.victims.push(member_index);
        member_index
    }

    /// All members but one.
    pub(super) fn others(&self, than: usize) -> Vec<usize> {
        (0..self.cluster.members.len()).filter(|member_index| *member_index != than).collect()
    }

    /// Sleeps for a random time, so that the last step leaves traces in the logs.
    pub(super) fn sleep_between(&mut self, least_ms: u64, most_ms: u64) {
        thread::sleep(Duration::from_millis(self.dice.between(least_ms, most_ms)));
    }

    /// Sends small writes from member `from` to `targets` until the scenario ends.
    pub(super) fn load(&mut self, from: usize, targets: &[usize]) {
        let load = Load {
            batch: self.dice.between(10, 30),
            pause_ms: self.dice.between(100, 200),
            value_bytes: 3 * self.dice.between(20, 400),
        };
        let (description, task) = load::start(&self.cluster, from, targets, load, &mut self.dice);
        self.story.note(description);
        self.lasting.push(Box::new(task));
    }

    /// Ends a member with SIGKILL, and leaves it down.
    pub(super) fn kill(&mut self, member_index: usize) {
        self.story.note(process::kill(&mut self.cluster, member_index));
    }

    /// Ends a member as `systemctl stop` does, and leaves it down.
    pub(super) fn stop(&mut self, member_index: usize) {
        self.story.note(process::stop(&mut self.cluster, member_index));
    }

    /// Starts a member that is down, as `systemctl start` does.
    pub(super) fn start(&mut self, member_index: usize) {
        self.story.note(process::start(&mut self.cluster, member_index));
    }

    /// Starts a member that ended, as systemd does by `Restart=`.
    pub(super) fn revive(&mut self, member_index: usize) {
        self.story.note(process::revive(&mut self.cluster, member_index));
    }

    /// Returns a random number from `low` to `high`.
    pub(super) fn between(&mut self, low: u64, high: u64) -> u64 {
        self.dice.between(low, high)
    }

    /// Notes what was done.
    pub(super) fn note(&mut self, line: impl Into<String>) {
        self.story.note(line);
    }

    /// Notes a fault and keeps it active until the scenario ends.
    pub(super) fn keep(&mut self, (told, lasting): (String, FaultGuard)) {
        self.story.note(told);
        self.lasting.push(lasting);
    }

    /// Writes `count` values of `kib` KiB through a member. All must succeed.
    pub(super) fn write_values(&mut self, member_index: usize, kib: u64, count: u32, why: &str) {
        let put = put_values(&self.cluster, member_index, kib, count);
        assert_eq!(put.refusal, None, "a healthy cluster takes values");
        self.story.note(format!("{} values of {kib} KiB were written{why}", put.taken));
    }

    /// Waits up to 25 s for a member to exit, and notes whether it did.
    pub(super) fn await_end(&mut self, member_index: usize) {
        let ended = self.cluster.members[member_index].unit.await_end(Duration::from_secs(25));
        self.story.note(if ended { "it ended" } else { "it did not end within 25 s" });
    }

    /// Waits until all members are healthy.
    pub(super) fn all_healthy(&mut self) {
        self.cluster.await_all();
        self.story.note("all members were healthy");
    }
}
