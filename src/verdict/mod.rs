//! Reaches the verdict in a fixed order of passes: rules, signs, the classifier, and finally the open
//! questions.
//!
//! Each pass only decides what the earlier ones left open. A rule that had evidence is not
//! overruled, and the user's prose is never proof.

mod builder;
mod by_classifier;
mod by_files;
mod by_recording;
mod by_risks;
mod by_rules;
mod by_service;
mod by_signs;
mod one_advice;
mod open;
mod pass;
mod refuted;
mod relations;
mod standing;

use std::cell::OnceCell;

pub(crate) use self::by_files::is_backup_fault;
use self::{builder::VerdictBuilder, by_recording::Recording, standing::Change};
pub use self::{pass::Pass, standing::Conclusion};
use crate::{
    diagnosis::{
        ClientRow, EpisodeRow, Evidence, Finding, Gap, Ground, History, Ranked, RuleCounts, Status,
    },
    facts::Facts,
    heuristics::{Knowledge, ObservedSigns},
    state::recorded::Recorded,
    words::Words,
};

/// The inputs to a verdict.
#[derive(Clone, Copy, Debug)]
pub struct Case<'e> {
    /// The facts gathered from the evidence.
    pub facts: &'e Facts,
    /// The signs found in the evidence.
    pub observed: &'e ObservedSigns,
    /// The tables that define the signs.
    pub knowledge: &'e Knowledge,
    /// Whether the lines were hand-picked rather than gathered by a collector.
    pub is_chosen: bool,
    /// The number of texts in the evidence.
    pub texts: usize,
    /// Whether a file or an archive was not read to its end.
    pub is_truncated: bool,
    /// Whether there are files of which nothing could be read.
    pub has_unread: bool,
}

/// The verdict and its supporting details.
#[derive(Debug)]
pub struct Decision {
    /// The findings, and the verdict on them.
    pub ranked: Ranked,
    /// The verdict after each pass that changed it.
    pub conclusions: Vec<Conclusion>,
    /// The open questions, most likely first.
    pub undecided: Vec<Gap>,
    /// The evidence of health, if it determines the verdict.
    pub grounds: Vec<Ground>,
    /// The evidence for the first open question, if no cause is named.
    pub signs: Vec<Evidence>,
    /// The number of rules with each outcome.
    pub counts: RuleCounts,
    /// A description of the problem, if there is one without a named cause.
    pub trouble: Option<String>,
    /// Whether requests are slow.
    pub is_slowed: bool,
    /// Whether the cause can wait.
    pub can_wait: bool,
    /// Whether the cluster looks healthy but some files could not be read.
    pub is_unsure: bool,
    /// The first word of the report.
    pub status: Status,
    /// The episodes to tell.
    pub episodes: Vec<EpisodeRow>,
    /// The effects on known clients.
    pub clients: Vec<ClientRow>,
    /// The results of measurements over time.
    pub history: Option<History>,
}

impl Case<'_> {
    /// Decides the verdict by running `passes`. `earlier` returns the findings of earlier
    /// collections that the current findings no longer include.
    pub fn decide(
        self,
        passes: &[Pass],
        earlier: &dyn Fn(&[Finding]) -> Vec<Finding>,
        words: &Words,
    ) -> Decision {
        let recorded = Recorded::of(self.facts);
        let recording = Recording::new(&recorded, self.facts, words);
        let remaining_signs = OnceCell::new();
        let mut builder = VerdictBuilder::new(self, words, &recording, earlier, &remaining_signs);
        for pass in passes {
            builder.run(*pass);
        }
        builder.finish()
    }
}
