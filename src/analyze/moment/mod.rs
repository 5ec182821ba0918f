//! Reads the inputs again with a filter of time: to diagnose a past moment, and to tell a window in
//! more detail than the first reading kept.

mod cover;
mod cuts;
mod filter;
mod members;
mod narrowing;
mod retell;

use std::sync::Arc;

use jiff::{SignedDuration, Timestamp};

pub(super) use self::narrowing::Narrowing;
use self::{cover::Cover, filter::TimeFilter, retell::Retelling};
use super::{
    EntryRow, Evidence, Parts, SecondReading, StoryOptions, evidence_in, judge,
    reading::read_filtered, story::story_with,
};
use crate::{
    bundle::OpenError,
    diagnosis::{Confidence, Diagnosis, Impact, Story, axis::Window},
    facts::clocks::Clocks,
    parse::series::Store,
    state::story::{Happening, happenings_in},
    text::Untrusted,
    words::Words,
};

/// Trouble this close to a typed minute belongs to it, because people round times.
const NEAR_MINUTE: SignedDuration = SignedDuration::from_secs(30);

/// Trouble this close to a typed second belongs to it: a request times out after 7 s, and peers
/// need two timeouts of 5 s to name the reason of a lost link.
const NEAR_SECOND: SignedDuration = SignedDuration::from_secs(15);

/// A lasting fault repeats its lines within this time: the interval of rafthttp's prober.
const LEAD_TIME: SignedDuration = SignedDuration::from_secs(30);

/// The diagnosis of a past moment.
pub(crate) struct PastMoment {
    /// The evidence up to `as_of`.
    pub(crate) evidence: Evidence,
    /// The diagnosis, without any step.
    pub(crate) diagnosis: Diagnosis,
    /// The time at which the states hold.
    pub(crate) as_of: Timestamp,
    /// Whether any log of etcd or any series reaches the moment.
    pub(crate) is_covered: bool,
    /// The members whose logs do not.
    pub(crate) lacking: Vec<Untrusted>,
    /// The happenings near the moment.
    happenings: Vec<Happening>,
}

impl PastMoment {
    /// Orders moments by how much they tell of a fault.
    fn weight(&self) -> Option<(bool, Impact, Confidence)> {
        let verdict = &self.diagnosis.verdict;
        let has_cause = verdict.primary.is_some_and(|code| !code.is_healthy());
        has_cause.then_some((
            verdict.confidence > Confidence::Low,
            verdict.impact,
            verdict.confidence,
        ))
    }
}

/// Diagnoses the worst state in or near the time `asked`. `words` are those of [`Words::in_past`].
pub(crate) fn past_moment(
    reading: SecondReading<'_>,
    asked: Window,
    words: &Words,
) -> Result<PastMoment, OpenError> {
    let clocks = Arc::new(Clocks::of(&reading.evidence.facts));
    let is_second = asked.until.duration_since(asked.since) <= SignedDuration::from_secs(1);
    let margin = if is_second { NEAR_SECOND } else { NEAR_MINUTE };
    let near = Window { since: moved(asked.since, -margin), until: moved(asked.until, margin) };
    let cover = Cover::of(&reading.evidence.facts, &clocks, asked, near);
    let diagnose = |as_of: Timestamp| -> Result<PastMoment, OpenError> {
        let window = Window { since: moved(near.since, -LEAD_TIME), until: as_of };
        let evidence = read_window(reading, &clocks, window)?;
        let (facts, mut diagnosis) = (&evidence.facts, judge(&evidence, words));
        let clocks = Clocks::of(facts);
        let happenings = happenings_in(near, facts, &clocks, diagnosis.history.as_ref());
        Retelling { facts, clocks: &clocks, near, cover: &cover, happenings: &happenings, words }
            .apply(&mut diagnosis);
        let (is_covered, lacking) = (cover.is_covered, cover.lacking.clone());
        Ok(PastMoment { evidence, diagnosis, as_of, is_covered, lacking, happenings })
    };
    let mut worst = diagnose(near.until)?;
    for as_of in cuts::candidates(&worst.happenings, asked, near) {
        let other = diagnose(as_of)?;
        let is_nearer = asked.contains(as_of) && !asked.contains(worst.as_of);
        let is_as_bad = other.weight().is_some() && other.weight() == worst.weight();
        if other.weight() > worst.weight() || is_as_bad && is_nearer {
            worst = other;
        }
    }
    Ok(worst)
}

/// Returns the story like [`super::story()`], but reads a window again if the first reading kept too
/// little of it.
pub(crate) fn story_in_detail(
    reading: SecondReading<'_>,
    diagnosis: &Diagnosis,
    options: &StoryOptions,
    words: &Words,
) -> Result<Story, OpenError> {
    let (whole, window) = (&reading.evidence.facts, options.window);
    let story = super::story(reading.evidence, diagnosis, options, words);
    if !story.is_coarse || window == Window::ALL {
        return Ok(story);
    }
    let narrowed = read_window(reading, &Arc::new(Clocks::of(whole)), window)?.facts;
    let mut finer = happenings_in(window, &narrowed, &Clocks::of(&narrowed), None);
    finer.iter_mut().for_each(|it| it.move_to(whole, &narrowed));
    Ok(story_with(whole, finer, diagnosis, options, words))
}

/// Reads the evidence as it stood at the end of `window`. Lines keep their numbers.
fn read_window(
    reading: SecondReading<'_>,
    clocks: &Arc<Clocks>,
    window: Window,
) -> Result<Evidence, OpenError> {
    let (whole, store) = (reading.evidence, Store::default());
    let contents = reading.read(|lines, row| {
        let filter = TimeFilter::new(clocks.clone(), row.map_or("", EntryRow::path), window);
        read_filtered(lines, Box::new(filter), &whole.knowledge, &store)
    })?;
    store.finish();
    let narrowing = Narrowing { whole: &whole.facts, clocks, window };
    let parts = Parts::from_inputs(contents)?;
    let mut evidence = evidence_in(Some(narrowing), parts, whole.is_one_cluster, &whole.knowledge);
    evidence.facts.input_names.clone_from(&whole.facts.input_names);
    evidence.unread.clone_from(&whole.unread);
    Ok(evidence)
}

fn moved(at: Timestamp, by: SignedDuration) -> Timestamp {
    at.checked_add(by).unwrap_or(at)
}
