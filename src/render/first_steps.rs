//! Selects the steps of a first page. They are the first ones of the full report, under the same
//! numbers: a later step may do harm without the one before it.

use super::{answer::Answer, instant::in_sentence};
use crate::{
    diagnosis::{Finding, Risk, Step},
    words::{Values, fill},
};

/// A command that begins like this only prints a page.
const EXPLAIN: &str = "etcd-triage explain ";

/// The steps that a page does not print.
pub(super) struct LaterSteps<'a> {
    /// The words that count them, and lead to `command`.
    pub(super) says: String,
    /// The command that prints all steps.
    pub(super) command: String,
    /// The sentences of the warnings among them, each with the page that it refers to.
    pub(super) warnings: Vec<(String, Option<&'a str>)>,
}

/// Whether a page must not end with this step. After removing a member, the user must see how to
/// add it again, and a setup is of no use without the command after it.
pub(super) fn needs_next_step(step: &Step) -> bool {
    step.risk != Risk::None || step.is_setup
}

fn first_danger(steps: &[&Step]) -> Option<usize> {
    steps.iter().position(|step| step.risk == Risk::Dangerous)
}

impl<'a> Answer<'a> {
    /// Whether the verdict names this finding.
    pub(super) fn is_named(&self, finding: &Finding) -> bool {
        self.finding().is_some_and(|named| std::ptr::eq(named, finding))
    }

    /// Returns the steps of a finding as the full report lists them.
    pub(super) fn steps_of<'f>(&'f self, finding: &'f Finding) -> Vec<&'f Step> {
        let is_named = self.is_named(finding) && self.diagnosis.around.is_none();
        if is_named { self.all_steps() } else { finding.steps.iter().collect() }
    }

    /// Returns all steps that belong to the verdict.
    pub(super) fn all_steps(&self) -> Vec<&'a Step> {
        if let Some(around) = &self.diagnosis.around {
            return around.steps.iter().collect();
        }
        if let Some(separate) = &self.diagnosis.separate_clusters {
            return separate.clusters.iter().map(|cluster| &cluster.collect).collect();
        }
        let own = self.finding().map_or(&[][..], |f| f.steps.as_slice());
        let of_episodes = self.step_of_episodes().filter(|step| !own.contains(step));
        of_episodes.into_iter().chain(own).collect()
    }

    /// Returns the steps that a first page may print. It ends before a step that can destroy data,
    /// and before the steps that lead up to that one.
    pub(super) fn first_steps(&self) -> Vec<&'a Step> {
        let mut steps = self.all_steps();
        if let Some(at) = first_danger(&steps) {
            steps.truncate(at);
            while steps.pop_if(|step| needs_next_step(step)).is_some() {}
        }
        steps
    }

    /// Returns the step for past stalls of a cluster that is healthy now. They need no finding.
    pub(super) fn step_of_episodes(&self) -> Option<&'a Step> {
        let mut rows = self.diagnosis.verdict.episodes.iter();
        rows.find_map(|row| row.step.as_ref()).filter(|_| self.is_healthy())
    }

    /// Returns the sentence that precedes the steps if one of them can destroy data. Nobody should
    /// begin a repair that the page does not finish.
    pub(super) fn danger_ahead(&self) -> Option<String> {
        let number = first_danger(&self.all_steps())? + 1;
        Some(fill(self.language.text.danger_ahead, &Values::from([("n", number.to_string())])))
    }

    /// Describes the steps after the first `shown`, if there are any.
    pub(super) fn later_steps(&self, shown: usize) -> Option<LaterSteps<'a>> {
        let (words, all) = (&self.language.text, self.all_steps());
        let count = all.len().checked_sub(shown).filter(|count| *count > 0)?;
        let sentence = if shown == 0 { words.all_steps } else { words.more_steps };
        let inputs = self.diagnosis.input.arguments.as_deref().unwrap_or("<INPUT>");
        let warning = |(step, n): (&'a Step, usize)| {
            let values = Values::from([("n", n.to_string()), ("says", in_sentence(&step.step))]);
            let is_page = |it: &&str| it.starts_with(EXPLAIN) && step.risk != Risk::Dangerous;
            (fill(words.later_warning, &values), step.command.as_deref().filter(is_page))
        };
        let later = all.into_iter().zip(1..).skip(shown);
        Some(LaterSteps {
            says: fill(sentence, &Values::from([("n", count.to_string())])),
            command: format!("etcd-triage analyze {inputs} -v"),
            warnings: later.filter(|(step, _)| step.is_warning).map(warning).collect(),
        })
    }
}
