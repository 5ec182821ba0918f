//! Builds the details that open from an HTML report. They take a second reading of the inputs, so
//! other formats do without them.

use std::collections::BTreeSet;

use super::{Sources, episodes, is_magnified};
use crate::{
    analyze::{CitedPlace, Evidence, ExcerptLimits, SecondReading, StoryOptions, excerpts, story},
    diagnosis::{
        CloseUp, CloseUps, Diagnosis, Importance, StoryRow, axis::Window, excerpts::WindowLines,
    },
    facts::{Facts, clocks::Clocks},
    state::story::happenings,
    words::Words,
};

/// These limits keep the lines of a page near one megabyte, which any ticket system accepts.
/// A page is passed on, and only the logs that `collect` wrote have been redacted before.
const LIMITS: ExcerptLimits =
    ExcerptLimits { context_lines: 4, window_lines: 120, line_chars: 400, is_redacted: true };
const MAX_CONTEXTS: usize = 80;

/// Maximum number of rows in the story of an episode, and in its summary.
const MAX_ROWS: usize = 12;
const SUMMARY_ROWS: usize = 3;

/// Returns the episodes of a diagnosis with their charts and lines, and the context of its quotes.
/// `evidence` is the evidence of the diagnosis, which may be a part of the reading's.
pub fn close_ups(
    reading: SecondReading<'_>,
    evidence: &Evidence,
    diagnosis: &Diagnosis,
    words: &Words,
) -> CloseUps {
    let clocks = Clocks::of(&evidence.facts);
    let mut close_ups = without_lines(evidence, &clocks, diagnosis, words).unwrap_or_default();
    let mut cited = cited_log_lines(diagnosis, &evidence.facts);
    close_ups.omitted_contexts = cited.len().saturating_sub(MAX_CONTEXTS);
    cited.truncate(MAX_CONTEXTS);
    let contexts = cited.len();
    // A cited line is never left out of an episode's lines.
    cited.extend(close_ups.episodes.iter().flat_map(|it| &it.story.rows).flat_map(places));
    let windows: Vec<Window> = close_ups.episodes.iter().map(|it| it.view.range.into()).collect();
    if cited.is_empty() {
        return close_ups;
    }
    let Ok(found) = excerpts(reading, &clocks, &cited, &windows, LIMITS) else {
        return CloseUps { lacks_lines: true, ..close_ups };
    };
    for (episode, lines) in close_ups.episodes.iter_mut().zip(found.windows) {
        episode.lines = lines;
    }
    let contexts = found.contexts.into_iter().take(contexts).filter(|it| it.lines.len() > 1);
    CloseUps { contexts: contexts.collect(), ..close_ups }
}

fn without_lines(
    evidence: &Evidence,
    clocks: &Clocks,
    diagnosis: &Diagnosis,
    words: &Words,
) -> Option<CloseUps> {
    let charts = diagnosis.charts.as_ref()?;
    let whole = charts.wider.as_ref().unwrap_or(&charts.whole).range;
    let happenings = happenings(&evidence.facts, clocks, diagnosis.history.as_ref());
    let sources = Sources::of(&evidence.facts, clocks, &happenings, diagnosis);
    let (chosen, omitted_episodes) = episodes::choose(&happenings, whole);
    let tell = |window: Window, rows: usize| {
        let options = StoryOptions { window, max_rows: Some(rows), ..StoryOptions::default() };
        story(evidence, diagnosis, &options, words)
    };
    let close_up = |episode: &episodes::Episode| {
        let shown = episode.with_margins(sources.step_ms(episode.range));
        let shown = shown.within(whole).unwrap_or(whole);
        let mut summary = tell(episode.range.into(), SUMMARY_ROWS).rows;
        summary.retain(|row| row.importance >= episode.importance.min(Importance::Change));
        CloseUp {
            range: episode.range,
            goes_on: episode.goes_on,
            importance: episode.importance,
            view: sources.view(shown),
            summary,
            story: tell(shown.into(), MAX_ROWS),
            lines: WindowLines::default(),
        }
    };
    let episodes: Vec<CloseUp> = chosen.iter().map(close_up).collect();
    let is_hard_to_see = |it: &CloseUp| {
        it.importance >= Importance::Trouble && is_magnified(it.view.range, charts.whole.range)
    };
    let worst = chosen.iter().enumerate().max_by_key(|(_, it)| it.rank()).map(|(at, _)| at);
    let worst = worst.filter(|at| episodes.get(*at).is_some_and(is_hard_to_see));
    Some(CloseUps { episodes, worst, omitted_episodes, ..CloseUps::default() })
}

fn places(row: &StoryRow) -> impl Iterator<Item = CitedPlace> {
    row.lines.iter().map(|it| CitedPlace {
        path: it.path.clone(),
        line: it.line,
        end_line: it.line,
    })
}

/// Returns the cited lines of logs, the most prominent first. Other files get no context: a page is
/// passed on, and the line next to a quoted setting may hold a password.
fn cited_log_lines(diagnosis: &Diagnosis, facts: &Facts) -> Vec<CitedPlace> {
    let verdict = &diagnosis.verdict;
    let patterns = diagnosis.history.iter().flat_map(|history| &history.patterns);
    let quotes = (verdict.clients.iter().flat_map(|it| &it.evidence))
        .chain(verdict.remarks.iter().flat_map(|it| &it.evidence))
        .chain(diagnosis.findings.iter().flat_map(|it| &it.evidence))
        .chain(patterns.flat_map(|it| &it.evidence))
        .chain(verdict.grounds.iter().flat_map(|it| &it.evidence))
        .filter(|it| match it.kind {
            Some("log" | "system-log") => true,
            _ => it.when.is_some() && it.in_words().is_none(),
        });
    let steps = facts.series.iter().flat_map(|series| &series.steps);
    let of_series: BTreeSet<&str> = steps.map(|step| step.quote.citation().path()).collect();
    let mut seen = BTreeSet::new();
    (quotes.map(|it| CitedPlace::from(it.quote.citation())))
        .chain(diagnosis.story.rows.iter().filter_map(|row| places(row).next()))
        .filter(|it| !of_series.contains(it.path.as_str()))
        .filter(|it| seen.insert((it.path.clone(), it.line)))
        .collect()
}
