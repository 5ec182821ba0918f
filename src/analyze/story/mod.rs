//! Tells the happenings as a story that fits a given number of rows.

mod fold;
mod group;
mod quoted;
mod restarts;
mod sentence;
mod settled;

use std::collections::BTreeSet;

use self::{fold::fold, group::Group, quoted::Quoted};
use super::Evidence;
use crate::{
    diagnosis::{
        Diagnosis, Finding, Happened, Importance, Story, StoryKind, StoryRow, TimeSpan,
        axis::Window,
    },
    facts::{Facts, clocks::Clocks},
    parse::logbook::events::EventKind,
    sort::StableSort,
    state::{
        limits::CURRENT_FAULT_WINDOW,
        story::{Detail, Happening, Who, happenings, happenings_in, log_gaps},
    },
    text::Untrusted,
    words::Words,
};

/// The number of rows that fit a terminal of 24 lines, beside the heading and the notes.
pub const SCREEN_ROWS: usize = 18;

/// The number of rows in which a report tells what happened.
const REPORT_ROWS: usize = 3;

/// The part of a story that is wanted.
#[derive(Clone, Debug)]
pub struct StoryOptions {
    /// The time.
    pub window: Window,
    /// The keys of the members to which an event happened, or that saw it; empty for all.
    pub members: Vec<Untrusted>,
    /// The number of rows to which the story is folded, or `None` for a row for each event.
    pub max_rows: Option<usize>,
}

impl Default for StoryOptions {
    fn default() -> Self {
        Self { window: Window::ALL, members: Vec::new(), max_rows: Some(SCREEN_ROWS) }
    }
}

/// Returns the story of the evidence. `diagnosis` is that of the same evidence.
pub fn story(
    evidence: &Evidence,
    diagnosis: &Diagnosis,
    options: &StoryOptions,
    words: &Words,
) -> Story {
    Teller::new(&evidence.facts, &Clocks::of(&evidence.facts), None, diagnosis, options)
        .story(words)
}

/// Like [`story`], with the `finer` happenings of a second reading of the window.
pub(super) fn story_with(
    facts: &Facts,
    finer: Vec<Happening>,
    diagnosis: &Diagnosis,
    options: &StoryOptions,
    words: &Words,
) -> Story {
    Teller::new(facts, &Clocks::of(facts), Some(finer), diagnosis, options).story(words)
}

/// Replaces the kinds that are coarse. The others stay, because only the whole evidence shows their
/// ends after the window.
fn refine(all: &mut Vec<Happening>, finer: Vec<Happening>) {
    // One message gives either of these kinds, depending on the lines that share a slice.
    let source = |it: &Happening| match it.kind {
        StoryKind::RequestStall => StoryKind::SlowRequests,
        kind => kind,
    };
    let coarse: BTreeSet<StoryKind> = all.iter().filter(|it| it.is_coarse()).map(source).collect();
    all.retain(|it| !coarse.contains(&source(it)) || matches!(it.detail, Detail::Series(_)));
    all.extend(finer.into_iter().filter(|it| coarse.contains(&source(it))));
    all.stable_sort_by(|a, b| (a.from, a.kind, &a.who).cmp(&(b.from, b.kind, &b.who)));
}

/// Returns the whole story on one screen, and the few rows that tell most of it.
pub(super) fn of_report(
    evidence: &Evidence,
    clocks: &Clocks,
    diagnosis: &Diagnosis,
    words: &Words,
) -> (Story, Happened) {
    let window = evidence.facts.clocks_of_window.as_ref().and_then(Clocks::span);
    let options = StoryOptions { window: window.unwrap_or(Window::ALL), ..StoryOptions::default() };
    let mut teller = Teller::new(&evidence.facts, clocks, None, diagnosis, &options);
    let story = teller.story(words);
    let has_unexplained_start =
        story.span.is_some_and(|span| has_unexplained_start(&teller.happenings, span));
    let has_events = teller.happenings.iter().any(|it| it.importance > Importance::Routine);
    settled::remove(&mut teller.happenings, diagnosis, &teller.quoted, &evidence.facts);
    // Lesser rows would only fill the space beside trouble.
    let least = match teller.happenings.iter().map(|it| it.importance).max() {
        Some(Importance::Trouble | Importance::Failure) => Importance::Change,
        _ if has_events => Importance::Minor,
        _ => Importance::Routine,
    };
    teller.happenings.retain(|it| it.importance >= least);
    let lead = diagnosis.leading_finding();
    let mut rows = teller.best_rows(REPORT_ROWS, lead, words);
    // The report tells its episodes anyway, so one row is kept for something else.
    let is_episode =
        |kind: StoryKind| diagnosis.verdict.episodes.iter().any(|it| it.kind == kind.as_str());
    if rows.iter().all(|row| is_episode(row.kind)) {
        let mut fewer = teller.best_rows(REPORT_ROWS - 1, lead, words);
        teller.happenings.retain(|it| !is_episode(it.kind));
        if let Some(other) = teller.best_rows(1, lead, words).pop() {
            fewer.push(other);
            fewer.stable_sort_by_key(|row| row.from);
            rows = fewer;
        }
    }
    let happened = Happened { axis: story.axis.clone(), rows, has_unexplained_start };
    (story, happened)
}

/// Whether the first that is known of a member's runs is a recent start with data. A new container
/// has such a log, however long the outage before it was.
fn has_unexplained_start(all: &[Happening], span: TimeSpan) -> bool {
    use StoryKind as K;
    let mut members = BTreeSet::new();
    let of_runs = all.iter().filter(|it| matches!(it.kind, K::Start | K::Stop | K::Crash));
    of_runs.filter(|it| members.insert(it.who.clone())).any(|first| {
        first.kind == K::Start
            && first.detail != Detail::NoData
            && span.to.duration_since(first.from) <= CURRENT_FAULT_WINDOW
    })
}

struct Teller<'a> {
    facts: &'a Facts,
    options: &'a StoryOptions,
    /// The story without its rows.
    frame: Story,
    happenings: Vec<Happening>,
    quoted: Quoted<'a>,
}

impl<'a> Teller<'a> {
    fn new(
        facts: &'a Facts,
        clocks: &Clocks,
        finer: Option<Vec<Happening>>,
        diagnosis: &'a Diagnosis,
        options: &'a StoryOptions,
    ) -> Self {
        let (history, window) = (diagnosis.history.as_ref(), options.window);
        let mut all = happenings(facts, clocks, history);
        let mut gaps = log_gaps(facts, clocks, &all);
        let of_logs = clocks.span().into_iter().flat_map(|it| [it.since, it.until]);
        let whole = Window::enclosing(of_logs.chain(all.iter().flat_map(|it| [it.from, it.until])));
        gaps.retain(|gap| window.overlaps(gap.span.from, gap.span.to));
        if window != Window::ALL {
            all = happenings_in(window, facts, clocks, history);
        }
        if let Some(finer) = finer {
            refine(&mut all, finer);
        }
        if !options.members.is_empty() {
            let is_wanted =
                |who: &Who| who.key(facts).is_some_and(|it| options.members.contains(&it));
            all.retain(|it| is_wanted(&it.who) || it.seen_by.iter().any(is_wanted));
            gaps.retain(|gap| options.members.contains(&gap.member));
        }
        let span = whole.filter(|it| window.overlaps(it.since, it.until)).map(|it| TimeSpan {
            from: it.since.max(window.since),
            to: it.until.min(window.until),
        });
        let is_coarse = all.iter().any(Happening::is_coarse);
        let has_dropped_events = facts.events.iter().any(|it| it.kind == EventKind::FirstDropped);
        let frame = Story {
            axis: clocks.axis().clone(),
            span,
            gaps,
            is_coarse,
            has_dropped_events,
            ..Story::default()
        };
        let quoted = Quoted::of(diagnosis);
        quoted.raise(&mut all);
        Self { facts, options, frame, happenings: all, quoted }
    }

    fn story(&self, words: &Words) -> Story {
        let (rows, left_out) = self.rows(self.options.max_rows, words, |it| it.importance());
        let left_out_importance = left_out.iter().max().copied();
        Story { rows, left_out: left_out.len(), left_out_importance, ..self.frame.clone() }
    }

    /// Returns the rows that bear most on the leading finding, or else the most important ones.
    fn best_rows(&self, count: usize, lead: Option<&Finding>, words: &Words) -> Vec<StoryRow> {
        let (rows, others) = self.rows(Some(count), words, |it| {
            let is_wanted = lead.is_some() && it.importance() >= Importance::Change;
            is_wanted.then(|| it.row(self.facts, words))
        });
        let Some(lead) = lead else { return rows };
        let mut all: Vec<&StoryRow> = rows.iter().chain(others.iter().flatten()).collect();
        lead.sort_by_bearing(&mut all);
        all.truncate(count);
        all.stable_sort_by_key(|row| (row.from, row.kind));
        all.into_iter().cloned().collect()
    }

    /// Returns the rows, and a description of each row for which there was no room.
    fn rows<T>(
        &self,
        max_rows: Option<usize>,
        words: &Words,
        describe: impl Fn(&Group<'_>) -> T,
    ) -> (Vec<StoryRow>, Vec<T>) {
        let notable = self.happenings.iter().filter(|it| it.importance >= Importance::Change);
        let is_crowded = max_rows.is_some_and(|max| notable.count() > max);
        let has_stop = || self.happenings.iter().any(|it| it.kind == StoryKind::Stop);
        let paired = (is_crowded && has_stop()).then(|| restarts::paired(&self.happenings));
        let all: Vec<&Happening> = match &paired {
            Some(paired) => paired.iter().map(|it| &**it).collect(),
            None => self.happenings.iter().collect(),
        };
        // The row of a loss tells its end too.
        let all = all.into_iter().filter(|it| max_rows.is_none() || it.kind != StoryKind::PeerBack);
        let (groups, left_out) = fold(all, max_rows, &self.quoted);
        let left_out: Vec<T> = left_out.iter().map(describe).collect();
        (groups.iter().map(|group| group.row(self.facts, words)).collect(), left_out)
    }
}
