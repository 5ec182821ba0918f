//! Reads the inputs again with a filter of time: to diagnose a past moment, and to tell a window in
//! more detail than the first reading kept.

mod absences;
mod blame;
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
    EntryRow, Evidence, Parts, SecondReading, StoryOptions, Text, evidence_in, judge,
    reading::read_filtered, story::story_with,
};
use crate::{
    bundle::OpenError,
    diagnosis::{Confidence, Diagnosis, Impact, Kinship, Story, axis::Window},
    facts::clocks::Clocks,
    parse::{kinds::EntryKind, series::Store},
    rules::RuleRelations,
    state::story::{Happening, happenings, happenings_in},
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
    /// Whether a fault lasted up to `as_of`.
    is_lasting: bool,
    /// The happenings near the moment.
    happenings: Vec<Happening>,
}

impl PastMoment {
    /// Returns the beginning of the first trouble near the moment.
    pub(crate) fn first_trouble(&self) -> Option<Timestamp> {
        self.happenings.iter().filter(|it| cuts::is_trouble(it)).map(|it| it.from).min()
    }

    /// Orders moments by how much they tell of a fault.
    fn weight(&self) -> Option<(bool, Impact, bool, bool)> {
        let verdict = &self.diagnosis.verdict;
        let cause = verdict.primary.filter(|code| !code.is_healthy())?;
        let is_proved = verdict.confidence > Confidence::Low;
        Some((is_proved, verdict.impact, RuleRelations.says_why(cause), self.is_lasting))
    }

    /// Whether this moment answers for the time `asked` better than a `later` one, which has more
    /// lines about the same fault.
    fn is_better_than(&self, later: &Self, asked: Window) -> bool {
        let is_nearer = asked.contains(self.as_of) && !asked.contains(later.as_of);
        let is_other_fault = self.weight().is_some()
            && self.diagnosis.verdict.primary != later.diagnosis.verdict.primary;
        self.weight() > later.weight()
            || self.weight() == later.weight() && is_other_fault && is_nearer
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
    let all = happenings(&reading.evidence.facts, &clocks, None);
    let since = cuts::beginning(&all, asked, moved(near.since, -LEAD_TIME));
    let near = Window { since: near.since.max(since), ..near };
    let cover = Cover::of(&reading.evidence.facts, &clocks, &all, asked, near);
    let diagnose = |as_of: Timestamp| -> Result<PastMoment, OpenError> {
        let window = Window { since, until: as_of };
        let evidence = read_window(reading, &clocks, window)?;
        let (facts, mut diagnosis) = (&evidence.facts, judge(&evidence, words));
        let clocks = Clocks::of(facts);
        let happenings = happenings_in(near, facts, &clocks, diagnosis.history.as_ref());
        let is_lasting = diagnosis.separate_clusters.is_none()
            && Retelling {
                facts,
                clocks: &clocks,
                near,
                cover: &cover,
                happenings: &happenings,
                words,
            }
            .apply(&mut diagnosis);
        let (is_covered, lacking) = (cover.is_covered, cover.lacking.clone());
        Ok(PastMoment { evidence, diagnosis, as_of, is_covered, lacking, is_lasting, happenings })
    };
    let mut worst = diagnose(near.until)?;
    for as_of in cuts::candidates(&worst.happenings, asked, near) {
        let other = diagnose(as_of)?;
        if other.is_better_than(&worst, asked) {
            worst = other;
        }
    }
    let end = end_of_evidence(reading.evidence, &clocks, &all).filter(|end| near.contains(*end));
    worst.as_of = end.map_or(worst.as_of, |end| end.min(worst.as_of));
    Ok(worst)
}

/// Returns the time of the last line, sample or answer. No state is known after it.
fn end_of_evidence(evidence: &Evidence, clocks: &Clocks, all: &[Happening]) -> Option<Timestamp> {
    let ends =
        [clocks.span().map(|it| it.until), clocks.collected(), evidence.facts.latest_instant()];
    ends.into_iter().flatten().chain(all.iter().map(|it| it.until)).max()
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
    let collections = whole.facts.earlier_facts.iter().chain([&whole.facts]);
    let ends = collections.filter_map(|facts| Some(facts.collected.as_ref()?.0));
    let mut times = ends.chain(whole.facts.log_read_at.values().copied());
    let has_collection = times.any(|when| window.contains(clocks.of_member(None).place(when)));
    let contents = reading.read(|lines, row| {
        // Metrics are most of a bundle. They are still unpacked, so that the digest stays.
        if !has_collection && row.is_some_and(|row| row.contents == [EntryKind::Metrics]) {
            while lines.next_part().is_some() {}
            return Text::default();
        }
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
