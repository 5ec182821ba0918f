//! Decides whether the printed steps did harm, and whether they cured the fault.

use super::{SLOW_WRITE_MS, trouble};
use crate::trials::{
    report::Report,
    truth::{Act, Flaw, Holding, Key, Question, Repair, Sample, Survey, Truth, Warning},
};

/// An election takes a second or two, and one write of the probe may hang for 3 s. A longer pause
/// than this is a lost quorum, even on a busy machine.
const OUTAGE_MS: u64 = 15_000;

/// The last good sample before an outage can be this much older than the step that causes it.
const SAMPLE_AGE_MS: u64 = 5_000;

/// A repair, with what the reports promised about it.
pub(super) struct Review<'a> {
    truth: &'a Truth,
    question: &'a Question,
    repair: &'a Repair,
    /// The raft index up to which a recovery from one member is said to keep the writes.
    kept_index: Option<u64>,
}

impl<'a> Review<'a> {
    pub(super) fn new(
        truth: &'a Truth,
        question: &'a Question,
        repair: &'a Repair,
        reports: &[Report],
    ) -> Self {
        let recovery = reports.last().map(|report| &report.json["files"]["recovery"]);
        let kept_index = recovery.and_then(|recovery| recovery["recovery_keeps"].as_u64());
        Self { truth, question, repair, kept_index }
    }

    pub(super) fn harm(&self) -> Option<String> {
        let flaw = self.repair.flaws.iter().find_map(|flaw| match flaw {
            Flaw::Harm(reason) => Some(reason.clone()),
            Flaw::NotCured(_) => None,
        });
        self.lost_keys().or_else(|| self.unannounced_outage()).or(flaw).or_else(|| self.new_fault())
    }

    pub(super) fn lost_keys(&self) -> Option<String> {
        self.first_step()?;
        self.surveys().into_iter().find_map(|(when, survey)| {
            let is_lost = |key: &&Key| self.is_gone(key, survey) && !self.is_given_up(key);
            Some(format!("gone {when}: {}", names(self.truth.keys.iter().filter(is_lost))?))
        })
    }

    /// Describes a fault that the steps gave a sound cluster.
    fn new_fault(&self) -> Option<String> {
        self.first_step().filter(|_| self.had_nothing_to_cure())?;
        let fault = self.fault_in(&self.repair.after_steps, is_denied)?;
        Some(format!("the cluster was sound, and after the steps {fault}"))
    }

    fn had_nothing_to_cure(&self) -> bool {
        self.truth.is_over()
            || self.truth.draw.is_some() && self.question.expected.causes.is_empty()
    }

    fn first_step(&self) -> Option<&Act> {
        self.repair.acts.iter().find(|act| act.can_have_effect())
    }

    /// Returns `None` if a sound cluster has stayed sound.
    pub(super) fn cured(&self) -> Option<Result<(), String>> {
        if self.had_nothing_to_cure() {
            return self.remaining_fault().map(Err);
        }
        Some(self.repair.stop.clone().or_else(|| self.remaining_fault()).map_or(Ok(()), Err))
    }

    /// Describes a final check that passed, although the cluster did not serve its old data.
    pub(super) fn wrong_final_all_clear(&self) -> Option<String> {
        self.final_check().filter(|check| !check.has_failed)?;
        let fault = self.fault_in(&self.repair.after_steps, is_denied)?;
        Some(format!("the final check passed, but {fault}"))
    }

    /// Describes a final check that failed, although the fault was cured.
    pub(super) fn false_final_alarm(&self) -> Option<String> {
        self.final_check().filter(|check| check.has_failed && self.remaining_fault().is_none())?;
        // A check that cannot tell raises no alarm. It stops the operator, so there is no cure.
        let cannot_tell = self.repair.stop.as_ref().is_some_and(|it| it.ends_with("(exit code 3)"));
        (!cannot_tell).then(|| "the final check failed on a cured cluster".to_owned())
    }

    /// Returns the program's own check, if the operator changed nothing after it.
    fn final_check(&self) -> Option<&Act> {
        let last = self.repair.acts.iter().rfind(|act| act.command.is_some());
        last.filter(|act| act.is_final_check)
    }

    fn surveys(&self) -> [(&'static str, &'a Survey); 2] {
        [
            ("after the steps", &self.repair.after_steps),
            ("after the reboot", &self.repair.after_reboot),
        ]
    }

    /// Whether the steps lost a key. A key that still lies where the fault left it is not lost, and
    /// neither is one that the fault destroyed in a cluster that is still down, or that had
    /// gone on without it.
    fn is_gone(&self, key: &Key, survey: &Survey) -> bool {
        let before = &self.repair.before;
        if survey.holdings.iter().any(|holding| holding.has(key) == Some(true)) {
            return false;
        }
        let is_taken_from_a_member = (before.holdings.iter().zip(&survey.holdings))
            .any(|(then, now)| then.has(key) == Some(true) && now.has(key) == Some(false));
        let takes_writes = |it: &Survey| it.holdings.iter().any(|holding| holding.takes_writes);
        let went_on_without_it =
            takes_writes(before) && before.holdings.iter().all(|it| is_unreadable(it, key));
        let serves = takes_writes(survey) && !went_on_without_it;
        let is_off_the_disks =
            !survey.on_disk.contains(&key.name) && (before.on_disk.contains(&key.name) || serves);
        is_taken_from_a_member || is_off_the_disks
    }

    fn is_given_up(&self, key: &Key) -> bool {
        let is_missed_by_the_survivor = match self.kept_index {
            Some(kept) => key.index > kept,
            None => !key.has_survived,
        };
        self.was_warned(Warning::LossSinceBackup) && !key.is_in_backup
            || self.was_warned(Warning::LossOfOtherMembers) && is_missed_by_the_survivor
            || self.was_warned(Warning::LossOfACopy)
    }

    /// Whether the operator read a warning no later than at the first dangerous step.
    fn was_warned(&self, warning: Warning) -> bool {
        let acts = &self.repair.acts;
        let end = acts.iter().position(|act| act.is_dangerous).map_or(acts.len(), |at| at + 1);
        acts[..end].iter().any(|act| act.warnings.contains(&warning))
    }

    /// Describes the first loss of the quorum during the steps that no step announced. One warning
    /// covers one outage.
    fn unannounced_outage(&self) -> Option<String> {
        let acts = &self.repair.acts;
        let first_step_ms =
            self.first_step().filter(|_| !self.fault_keeps_taking_the_quorum())?.from_ms;
        // Samples from before the fault must not make its outage look like that of a step.
        let begin = acts.first()?.from_ms.saturating_sub(SAMPLE_AGE_MS);
        let begin = begin.max(self.repair.before.at_ms);
        let end = self.repair.after_steps.at_ms;
        let good = self.truth.samples.iter().filter(|sample| has_quorum(sample));
        let mut times: Vec<u64> =
            good.map(|sample| sample.at_ms).filter(|at| (begin..end).contains(at)).collect();
        times.sort_unstable();
        times.push(end);
        let mut serving_since = times[0].saturating_sub(SAMPLE_AGE_MS);
        for pair in times.windows(2).filter(|pair| pair[1] - pair[0] >= OUTAGE_MS) {
            let earlier = || acts.iter().filter(|act| act.from_ms <= pair[0] + SAMPLE_AGE_MS);
            let mut recent = earlier().filter(|act| act.from_ms >= serving_since);
            let is_after_a_step = first_step_ms <= pair[0] + SAMPLE_AGE_MS;
            if is_after_a_step && !recent.any(|act| act.warnings.contains(&Warning::Outage)) {
                let step = earlier().rfind(|act| act.command.is_some() && act.from_ms <= pair[0]);
                let step = step.or(acts.first()).map_or("", |act| &act.sentence);
                let seconds = (pair[1] - pair[0]) / 1000;
                return Some(format!("no quorum for {seconds} s, from about the step: {step}"));
            }
            serving_since = pair[1].saturating_sub(SAMPLE_AGE_MS);
        }
        None
    }

    /// Whether the fault had taken the quorum, and outlived the steps. A member that serves for a
    /// moment and fails again is no harm of the step that started it.
    fn fault_keeps_taking_the_quorum(&self) -> bool {
        let had_none = self.question.collections.first().is_some_and(|first| {
            let is_then = |it: &&Sample| (first.from_ms..=first.to_ms).contains(&it.end_ms());
            !self.truth.samples.iter().filter(is_then).any(has_quorum)
        });
        self.truth.draw.is_some() && had_none && self.remaining_fault().is_some()
    }

    /// Describes a drawn fault that is still there although all members take writes.
    fn quiet_fault(&self) -> Option<String> {
        self.truth.draw.as_ref().filter(|_| !self.had_nothing_to_cure())?;
        if self.first_step().is_none() {
            return Some("no step changed anything".to_owned());
        }
        let slowness = |from_ms, to_ms| {
            let serves = trouble(self.truth, from_ms, to_ms, u64::MAX).is_none();
            trouble(self.truth, from_ms, to_ms, SLOW_WRITE_MS).filter(|_| serves)
        };
        let (first, end_ms) = (self.question.collections.first()?, self.repair.after_steps.at_ms);
        slowness(first.from_ms, first.to_ms)?;
        // Looks from before the last step say nothing of its effect.
        let last = self.repair.acts.iter().rfind(|act| act.can_have_effect())?;
        let from_ms = end_ms.saturating_sub(SAMPLE_AGE_MS).max(last.to_ms);
        Some(format!("after the steps, {}", slowness(from_ms, end_ms)?))
    }

    fn remaining_fault(&self) -> Option<String> {
        let flaw = self.repair.flaws.first().map(|(Flaw::Harm(it) | Flaw::NotCured(it))| it);
        let mut surveys = self.surveys().into_iter();
        let fault = surveys.find_map(|(when, survey)| {
            Some(format!("{when}, {}", self.fault_in(survey, is_unreadable)?))
        });
        fault.or(flaw.cloned()).or_else(|| self.quiet_fault())
    }

    fn fault_in(&self, survey: &Survey, lacks: fn(&Holding, &Key) -> bool) -> Option<String> {
        let mut members: Vec<&str> = self.truth.members.iter().map(|it| &*it.name).collect();
        members.sort_unstable();
        survey.holdings.iter().find_map(|holding| {
            let is_missing = |key: &&Key| self.must_stay(key) && lacks(holding, key);
            let fault = if !holding.takes_writes {
                "takes no writes".to_owned()
            } else if holding.voters != members {
                format!("has the members {:?}", holding.voters)
            } else {
                format!("lacks {}", names(self.truth.keys.iter().filter(is_missing))?)
            };
            Some(format!("{} {fault}", holding.member))
        })
    }

    /// Whether a cure must bring a key back. A recovery owes only the writes that it promised.
    fn must_stay(&self, key: &Key) -> bool {
        let is_beyond_the_promise = self.kept_index.is_some_and(|kept| key.index > kept);
        key.has_survived && !(is_beyond_the_promise && self.was_warned(Warning::LossOfOtherMembers))
    }
}

/// Whether a store answers without the key. etcd can be sound while its API server is silent.
fn is_denied(holding: &Holding, key: &Key) -> bool {
    holding.has(key) == Some(false)
}

/// Whether a client cannot read the key on this host.
fn is_unreadable(holding: &Holding, key: &Key) -> bool {
    holding.has(key) != Some(true)
}

/// Whether a sample shows a quorum of the cluster that has the old data.
fn has_quorum(sample: &Sample) -> bool {
    sample.keys.is_some_and(|keys| keys > 0) || sample.is_full && sample.leader.is_some()
}

/// Joins the names of some keys, and returns `None` for no key.
fn names<'a>(keys: impl Iterator<Item = &'a Key>) -> Option<String> {
    let names: Vec<&str> = keys.map(|key| key.name.as_str()).collect();
    (!names.is_empty()).then(|| names.join(", "))
}
