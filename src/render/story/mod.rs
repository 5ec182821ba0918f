//! Renders the story of a cluster. This file has the phrases that all formats share.

pub mod happened;
pub mod json;
pub mod markdown;
pub mod text;

use jiff::Timestamp;
use unicode_width::UnicodeWidthStr;

use super::{answer::Answer, axis, wrap};
use crate::{
    diagnosis::{
        Diagnosis, GapPlace, Importance, LogGap, Story, StoryKind, StoryRow, TimeSpan,
        axis::{TimeAxis, Window},
    },
    text::{Untrusted, escape},
    words::{Values, Words, fill},
};

/// Maximum width of a name: a quarter of a terminal.
const MAX_NAME_COLUMNS: usize = 20;

/// Maximum width of a list of members: three names such as `master-1`.
const MAX_LIST_COLUMNS: usize = 28;

/// Maximum width of a row's words. Real ones are shorter, but they can quote a hostile line.
const MAX_SAYS_COLUMNS: usize = 240;

/// Maximum number of gaps that are listed: one for each member of a large cluster.
const MAX_GAPS: usize = 5;

/// The shortest time for which a row names its end. Times are shown in whole seconds, so a
/// difference of one may be rounding.
const MIN_SPAN_US: u64 = 2_000_000;

/// The end of a page, below the story's own notes.
#[derive(Clone, Debug, Default)]
pub struct Footer {
    /// Sentences on lines that are no events.
    pub remarks: Vec<String>,
    /// The commands to type next.
    pub next: Vec<NextCommand>,
}

/// A command that answers the reader's next question.
#[derive(Clone, Debug)]
pub struct NextCommand {
    /// The purpose, in a few words.
    pub purpose: &'static str,
    /// The command, quoted for a shell.
    pub command: String,
}

/// Escapes a name, and shortens a long one.
fn name(member: &Untrusted) -> String {
    wrap::cut_name(&wrap::cut(&member.escaped().to_string(), MAX_SAYS_COLUMNS), MAX_NAME_COLUMNS)
}

/// Lists the members of a row, the earliest first.
pub(super) fn members(row: &StoryRow, words: &Words) -> String {
    some_members(row, names_that_fit(row, words), words)
}

fn names_that_fit(row: &StoryRow, words: &Words) -> usize {
    let fits = |limit: &usize| some_members(row, *limit, words).width() <= MAX_LIST_COLUMNS;
    (2..=row.members.len()).take_while(fits).last().unwrap_or(1)
}

fn some_members(row: &StoryRow, limit: usize, words: &Words) -> String {
    let names: Vec<String> = row.members.iter().take(limit).map(name).collect();
    let listed = names.join(words.marks.item);
    match row.members.len() - names.len() {
        0 => listed,
        more => format!("{listed} +{more}"),
    }
}

fn says(row: &StoryRow) -> String {
    wrap::cut(&escape(&row.says).to_string(), MAX_SAYS_COLUMNS)
}

/// Returns the microseconds that a row spans, unless the duration in its words implies them.
fn unstated_span_us(row: &StoryRow) -> Option<u64> {
    let span = u64::try_from(row.until.duration_since(row.from).as_micros()).ok()?;
    (span.saturating_sub(row.longest_us.unwrap_or(0)) >= MIN_SPAN_US).then_some(span)
}

/// Returns the words of a row, with its end if it lasted.
pub(super) fn sentence(axis: &TimeAxis, row: &StoryRow, words: &Words) -> String {
    let says = says(row);
    if unstated_span_us(row).is_none() {
        return says;
    }
    let time = time_after(axis, Some(row.from), row.until);
    let text = match row.kind {
        _ if row.has_breaks => words.story_page.last_at,
        StoryKind::Restart => words.story_page.running_again,
        _ => words.story_page.until,
    };
    fill(text, &Values::from([("says", says), ("time", time)]))
}

/// Formats a time, with its day unless the reader knows it from the time `before`.
fn time_after(axis: &TimeAxis, before: Option<Timestamp>, at: Timestamp) -> String {
    if before.is_some_and(|before| is_same_day(axis, before, at)) {
        axis::clock(axis, at)
    } else {
        format!("{} {}", axis::day(axis, at), axis::clock(axis, at))
    }
}

fn is_same_day(axis: &TimeAxis, a: Timestamp, b: Timestamp) -> bool {
    axis.civil(a).date() == axis.civil(b).date()
}

fn span(axis: &TimeAxis, span: TimeSpan, words: &Words) -> String {
    axis::span(axis, Window { since: span.from, until: span.to }, words)
}

/// Returns the title, with the time that the story covers.
pub(super) fn title(story: &Story, words: &Words) -> String {
    let title = words.story_page.title;
    let with_span = |it| format!("{title} · {}", span(&story.axis, it, words));
    story.span.map_or_else(|| title.to_owned(), with_span)
}

/// Returns the sentences below the rows: the legend of a shortened list of members, and the limits.
pub(super) fn notes(story: &Story, words: &Words) -> Vec<String> {
    let unnamed = |row: &StoryRow| row.members.len().saturating_sub(names_that_fit(row, words));
    let legend =
        |n: usize| fill(words.story_page.more_members, &Values::from([("n", n.to_string())]));
    let legend = story.rows.iter().map(unnamed).find(|n| *n > 0).map(legend);
    legend.into_iter().chain(limits(story, words)).collect()
}

/// Returns the sentences on the limits of a story: its clocks, its gaps and the rows left out.
pub(crate) fn limits(story: &Story, words: &Words) -> Vec<String> {
    let says = &words.story_page;
    let counted = |sentence: &str, n: usize| {
        (n > 0).then(|| fill(sentence, &Values::from([("n", n.to_string())])))
    };
    let mut notes = Vec::new();
    // The title names a known zone.
    if story.span.is_some() && !story.axis.is_absolute() {
        notes.push(axis::heading(&story.axis, words));
    }
    notes.extend(axis::notes(&story.axis, words));
    notes.extend(story.gaps.iter().take(MAX_GAPS).map(|it| gap(&story.axis, it, words)));
    notes.extend(counted(says.more_gaps, story.gaps.len().saturating_sub(MAX_GAPS)));
    notes.extend(story.has_dropped_events.then(|| says.dropped_events.to_owned()));
    let is_minor = story.left_out_importance <= Some(Importance::Minor);
    let left_out = if is_minor { says.minor_left_out } else { says.left_out };
    notes.extend(counted(left_out, story.left_out));
    notes
}

/// Returns the sentences that keep a story without trouble from passing for an all-clear: the cause
/// that the report names, or its remarks on alarming lines that are no events.
pub(crate) fn remarks(diagnosis: &Diagnosis, words: &Words) -> Vec<String> {
    if diagnosis.story.rows.iter().any(|row| row.importance >= Importance::Trouble) {
        return Vec::new();
    }
    let answer = Answer::of(diagnosis, words);
    let values = Values::from([("state", answer.state().to_owned()), ("says", answer.headline())]);
    let cause = answer.has_cause().then(|| fill(words.story_page.verdict, &values));
    cause.into_iter().chain(answer.remarks()).collect()
}

/// Returns a warning if files that may hold events were not read, in whole or in part.
pub(crate) fn unread(diagnosis: &Diagnosis, words: &Words) -> Option<String> {
    let n = diagnosis.coverage.unread.iter().filter(|row| row.is_cut || row.is_lost).count();
    (n > 0).then(|| fill(words.story_page.unread, &Values::from([("n", n.to_string())])))
}

fn gap(axis: &TimeAxis, gap: &LogGap, words: &Words) -> String {
    let says = &words.story_page;
    let (sentence, time) = match gap.place {
        GapPlace::Before => (says.log_begins, axis::time(axis, gap.span.to)),
        GapPlace::Within => (says.log_gap, span(axis, gap.span, words)),
        GapPlace::After => (says.log_ends, axis::time(axis, gap.span.from)),
    };
    fill(sentence, &Values::from([("member", name(&gap.member)), ("time", time)]))
}
