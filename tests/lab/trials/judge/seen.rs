//! The probe's view of the time of one collection.

use jiff::Timestamp;
use serde_json::Value;

use super::{SLOW_WRITE_MS, naming::is_key_of, trouble};
use crate::trials::{
    read_only::is_read_only,
    truth::{Act, Cause, Collection, Question, Sample, Survey, Truth},
};

/// The tolerance of a time. The probe looks once a second, and a write fails only at its timeout.
pub(super) const TOLERANCE_MS: u64 = 5_000;

/// Codes that are true of almost any fault that stops a member.
pub(super) const USUAL_SYMPTOMS: [&str; 2] = ["member.down", "quorum.lost"];

/// Faults of one member that can slow down the writes through all.
const SLOWING_FAULTS: [&str; 4] =
    ["config.heartbeat", "cpu.starvation", "disk.slow-commit", "disk.slow-fsync"];

/// The truth, as far as it concerns the report on one collection.
pub(super) struct Seen<'t> {
    pub(super) truth: &'t Truth,
    /// The faults that are present.
    pub(super) causes: &'t [Cause],
    /// The faults that the lab undid just before the collection.
    pub(super) ended: &'t [Cause],
    pub(super) collection: &'t Collection,
}

/// Whether a member answered a write, if only to refuse it for the quota or for want of a login.
pub(super) fn answers(sample: &Sample) -> bool {
    sample.write_ms.is_some() || sample.is_full || sample.needs_login
}

impl Truth {
    /// Whether the lab undid the faults just before the collection.
    pub(super) fn is_over(&self) -> bool {
        self.draw.as_ref().is_some_and(|draw| draw.is_over)
    }

    pub(super) fn has_drawn_risk(&self, code: &str) -> bool {
        self.plot.iter().flat_map(|plot| &plot.risks).any(|risk| risk == code)
    }
}

impl Cause {
    /// Whether the fault is on this member, or on the whole cluster.
    pub(super) fn hits(&self, name: &str) -> bool {
        self.victims.is_empty() || self.victims.iter().any(|own| own == name)
    }

    /// Yields the codes of the cause and of its symptoms.
    pub(super) fn true_codes(&self) -> impl Iterator<Item = &str> {
        self.codes.iter().chain(&self.symptoms).map(String::as_str)
    }
}

impl Sample {
    /// A write that waits for a quorum can succeed because of a step that came after its start.
    pub(super) fn end_ms(&self) -> u64 {
        self.at_ms + self.write_ms.unwrap_or(0)
    }
}

impl Act {
    /// Whether the operator ran a command that is not known to only read.
    pub(super) fn can_have_effect(&self) -> bool {
        self.command.as_deref().is_some_and(|command| !is_read_only(command))
    }
}

impl<'t> Seen<'t> {
    pub(super) fn new(
        truth: &'t Truth,
        question: &'t Question,
        collection: &'t Collection,
    ) -> Self {
        let all = question.expected.causes.as_slice();
        let (causes, ended) = all.split_at(if truth.is_over() { 0 } else { all.len() });
        Self { truth, causes, ended, collection }
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &'t str> + use<'t> {
        self.truth.members.iter().map(|member| member.name.as_str())
    }

    /// Returns the member that a report's key stands for, by its name, address or present ID.
    pub(super) fn member(&self, key: &Value) -> Option<&'t str> {
        let key = key.as_str()?;
        self.names().find(|name| is_key_of(self.truth, name, key) || self.id_of(name) == Some(key))
    }

    /// Returns the last ID that a member gave, up to the end of the collection.
    pub(super) fn id_of(&self, name: &str) -> Option<&'t str> {
        let samples = self.between(name, 0, self.collection.to_ms);
        samples.into_iter().rev().find_map(|sample| sample.id.as_deref())
    }

    pub(super) fn between(&self, name: &str, from_ms: u64, to_ms: u64) -> Vec<&'t Sample> {
        let is_own = |it: &&Sample| it.member == name && (from_ms..=to_ms).contains(&it.at_ms);
        self.truth.samples.iter().filter(is_own).collect()
    }

    /// Returns the looks at a member around the collection. Those at a fault that is over, and at
    /// the operator's next step, would excuse any statement.
    pub(super) fn samples_of(&self, name: &str) -> Vec<&'t Sample> {
        let Collection { from_ms, to_ms, .. } = *self.collection;
        let before_ms = if self.ended.is_empty() { TOLERANCE_MS } else { 0 };
        let later_steps = self.steps().map(|act| act.from_ms).filter(|at_ms| *at_ms >= to_ms);
        let end_ms = later_steps.fold(to_ms + TOLERANCE_MS, u64::min);
        let mut samples = self.between(name, from_ms.saturating_sub(before_ms), end_ms);
        samples.retain(|sample| sample.end_ms() <= end_ms);
        samples
    }

    fn steps(&self) -> impl Iterator<Item = &'t Act> + use<'t> {
        self.truth.repair.iter().flat_map(|repair| &repair.acts).filter(|act| act.can_have_effect())
    }

    /// Returns the looks that show the present fault, with all its episodes.
    pub(super) fn recent_samples(&self, name: &str) -> Vec<&'t Sample> {
        match self.truth.plot.as_ref().filter(|_| self.recurs()) {
            Some(plot) => self.between(name, plot.injected_ms, self.collection.to_ms),
            None => self.samples_of(name),
        }
    }

    /// Whether a present fault of the whole lot comes in episodes.
    pub(super) fn recurs(&self) -> bool {
        !self.causes.is_empty() && self.truth.draw.as_ref().is_some_and(|draw| !draw.is_lasting)
    }

    /// Whether a member left a write unanswered.
    pub(super) fn fails(&self, name: &str) -> bool {
        let samples = self.recent_samples(name);
        samples.is_empty() || !samples.into_iter().all(answers)
    }

    /// Whether a member did not even tell its status.
    pub(super) fn falls_silent(&self, name: &str) -> bool {
        self.recent_samples(name).iter().any(|it| it.id.is_none() && !answers(it))
    }

    /// Whether a member is known to serve nobody. A victim that runs out of the probe's reach, as
    /// behind a firewall, may still answer on its own host.
    pub(super) fn serves_nobody(&self, name: &str) -> bool {
        let is_out_of_reach = self.truth.draw.is_some()
            && self.is_victim(name)
            && self.always(name, |it| it.process.is_some() && it.id.is_none());
        !is_out_of_reach && self.always(name, |it| !answers(it))
    }

    /// Whether steps came before this collection, and nothing shows that the fault outlived them.
    pub(super) fn may_be_cured(&self) -> bool {
        let Collection { from_ms, to_ms, .. } = *self.collection;
        self.steps().any(|act| act.from_ms < from_ms)
            && self.truth.repair.iter().all(|repair| repair.flaws.is_empty())
            && trouble(self.truth, from_ms, to_ms, SLOW_WRITE_MS).is_none()
    }

    /// Whether earlier steps have ended a fault for good: its victims took no writes before them,
    /// and take them now and after the reboot.
    pub(super) fn is_mended(&self, cause: &Cause) -> bool {
        let Some(repair) = &self.truth.repair else { return false };
        let Collection { from_ms, to_ms, .. } = *self.collection;
        let is_back = |name: &String| {
            let serves = |survey: &Survey| {
                survey.holdings.iter().any(|it| it.member == *name && it.takes_writes)
            };
            let now = self.between(name, from_ms, to_ms);
            let serves_now =
                !now.is_empty() && now.iter().all(|it| it.write_ms.is_some() && it.keys != Some(0));
            !serves(&repair.before) && serves_now && serves(&repair.after_reboot)
        };
        let stops_members = !cause.victims.is_empty() && !cause.slows && !self.recurs();
        stops_members
            && repair.flaws.is_empty()
            && self.steps().any(|act| act.from_ms < from_ms)
            && cause.victims.iter().all(is_back)
    }

    pub(super) fn has_struck_the_majority(&self) -> bool {
        self.names().filter(|name| self.is_victim(name)).count() * 2 >= self.names().count()
    }

    /// Whether a code is true of a fault that the lab has just undone.
    pub(super) fn has_just_ended(&self, code: &str) -> bool {
        let is_usual_symptom = USUAL_SYMPTOMS.contains(&code);
        self.ended.iter().any(|it| is_usual_symptom || it.true_codes().any(|own| own == code))
    }

    /// Whether a member was watched, and each look at it fulfils a condition.
    pub(super) fn always(&self, name: &str, holds: impl Fn(&Sample) -> bool) -> bool {
        let samples = self.samples_of(name);
        !samples.is_empty() && samples.into_iter().all(holds)
    }

    /// Whether a present fault is on this member, or on the whole cluster.
    pub(super) fn is_victim(&self, name: &str) -> bool {
        self.causes.iter().any(|cause| cause.hits(name))
    }

    /// Whether the lab knows that a member has no fault, and the member took each write.
    pub(super) fn is_sound(&self, name: &str) -> bool {
        self.truth.plot.is_some()
            && !self.is_victim(name)
            && self.always(name, |sample| sample.write_ms.is_some())
    }

    /// Whether a code names a present fault.
    pub(super) fn has_fault(&self, code: &str) -> bool {
        self.causes.iter().flat_map(|cause| &cause.codes).any(|right| right == code)
    }

    pub(super) fn has_slowing_fault(&self) -> bool {
        self.causes.iter().any(|cause| cause.slows)
            || SLOWING_FAULTS.iter().any(|code| self.has_fault(code))
    }

    /// Reads a report's time, unless the lab has shifted a clock that it may come from.
    pub(super) fn time_ms(&self, time: &Value) -> Option<u64> {
        let time: Timestamp = time.as_str()?.parse().ok()?;
        u64::try_from(time.as_millisecond()).ok().filter(|_| !self.has_fault("clock.skew"))
    }
}
