//! The three lines in which a report tells what happened.

use std::{
    cmp::Reverse,
    io::{self, Write},
};

use unicode_width::UnicodeWidthStr;

use super::{is_same_day, members, sentence, time_after};
use crate::{
    diagnosis::{CitedLine, Diagnosis, EpisodeRow, StoryRow},
    render::{answer::Answer, axis, text::HEAD, wrap},
    sort::StableSort,
    words::{Values, Words, fill},
};

/// The command for the whole story. It names no file, so that a report is the same wherever the
/// evidence is kept.
pub(crate) const COMMAND: &str = "etcd-triage timeline <INPUT>";

/// Maximum number of lines with events.
const MAX_LINES: usize = 3;

/// Returns the rows that no sentence of the summary tells. A row whose line the report quotes stays
/// only beside others, to show their order.
fn untold<'d>(diagnosis: &'d Diagnosis, words: &Words) -> Vec<&'d StoryRow> {
    let answer = Answer::of(diagnosis, words);
    let is_told = |row: &StoryRow| answer.episode_rows().any(|episodes| tells(episodes, row));
    let mut rows: Vec<_> = diagnosis.happened.rows.iter().filter(|row| !is_told(row)).collect();
    if rows.iter().all(|row| is_quoted(&answer, row)) {
        rows.clear();
    }
    rows
}

/// Whether a row is a single event whose lines are evidence of the verdict.
fn is_quoted(answer: &Answer<'_>, row: &StoryRow) -> bool {
    let is_evidence = |cited: &CitedLine| answer.finding().is_some_and(|it| it.quotes(cited));
    row.count == 1 && row.lines.iter().all(is_evidence)
}

/// Whether the sentence on some episodes covers a row.
fn tells(episodes: &EpisodeRow, row: &StoryRow) -> bool {
    let has_members = row.members.iter().all(|member| episodes.members.contains(member));
    episodes.kind == row.kind.as_str() && (has_members || episodes.members.is_empty())
}

/// Returns the title, with the zone and the day that the events share.
pub(in crate::render) fn title(diagnosis: &Diagnosis, words: &Words) -> String {
    let (axis, rows) = (&diagnosis.happened.axis, untold(diagnosis, words));
    let day = shared_day(diagnosis, &rows).map(|at| ("day", axis::day(axis, at)));
    let zone = axis::zone(axis).map(|zone| ("zone", zone));
    fill(words.story_page.happened, &day.into_iter().chain(zone).collect())
}

/// Returns a time of the day on which all rows begin and end, if there is such a day.
fn shared_day(diagnosis: &Diagnosis, rows: &[&StoryRow]) -> Option<jiff::Timestamp> {
    let (first, last) = (rows.first()?.from, rows.iter().map(|row| row.until).max()?);
    is_same_day(&diagnosis.happened.axis, first, last).then_some(first)
}

/// Returns a line for each event, to be shown below the [`title`].
pub(in crate::render) fn sentences(diagnosis: &Diagnosis, words: &Words) -> Vec<String> {
    let rows = untold(diagnosis, words);
    let day = shared_day(diagnosis, &rows);
    rows.iter().map(|row| line(diagnosis, day, row, words, usize::MAX)).collect()
}

/// Formats a row in `width` columns. Its end gives way first, then all members but the first.
fn line(
    diagnosis: &Diagnosis,
    known_day: Option<jiff::Timestamp>,
    row: &StoryRow,
    words: &Words,
    width: usize,
) -> String {
    let axis = &diagnosis.happened.axis;
    let form = |members: &str, says: &str| {
        let time = time_after(axis, known_day, row.from);
        let mut values = Values::from([("time", time), ("says", says.to_owned())]);
        values.extend((!members.is_empty()).then(|| ("members", members.to_owned())));
        fill(words.story_page.event, &values)
    };
    let (all, says) = (members(row, words), super::says(row));
    let first = super::some_members(row, 1, words);
    let forms = [form(&all, &sentence(axis, row, words)), form(&all, &says)];
    let fitting = forms.into_iter().find(|line| line.width() <= width);
    fitting.unwrap_or_else(|| wrap::cut_at_word(&form(&first, &says), width))
}

/// Writes a blank line, the title with the command for more, and a line for each event. The
/// command names `input`, which is quoted for a shell.
///
/// # Errors
/// When the output cannot be written.
pub fn write(
    diagnosis: &Diagnosis,
    input: Option<&str>,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let rows = untold(diagnosis, words);
    if rows.is_empty() {
        return Ok(());
    }
    let title = title(diagnosis, words);
    let command =
        input.map_or_else(|| COMMAND.to_owned(), |it| format!("etcd-triage timeline {it}"));
    let more = format!("{}{}{command}", words.story_page.more, words.marks.colon);
    let between = if format!("{title} · {more}").width() <= width { " · " } else { "\n" };
    writeln!(out, "\n{HEAD}{title}{HEAD:#}{between}{more}")?;
    let (day, room) = (shared_day(diagnosis, &rows), width.saturating_sub(2));
    rows.iter().try_for_each(|row| writeln!(out, "  {}", line(diagnosis, day, row, words, room)))
}

/// Writes the most important events without a title, for a page with only `room` lines to spare.
/// One event is always told.
pub(in crate::render) fn write_briefly(
    diagnosis: &Diagnosis,
    words: &Words,
    width: usize,
    room: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut rows = untold(diagnosis, words);
    // Without the event of the verdict, another one would be taken for the cause.
    match diagnosis.leading_finding() {
        Some(finding) => finding.sort_by_bearing(&mut rows),
        None => rows.stable_sort_by_key(|row| Reverse((row.importance, row.until))),
    }
    rows.truncate(room.clamp(1, MAX_LINES));
    rows.stable_sort_by_key(|row| row.from);
    // The title of the evidence has the day, if there is only one.
    let span = diagnosis.story.span;
    let day = span.filter(|it| is_same_day(&diagnosis.story.axis, it.from, it.to)).map(|it| it.to);
    let mut label = format!("{}{}", words.story_page.events, words.marks.colon);
    let room = width.saturating_sub(label.width());
    for row in rows {
        writeln!(out, "{label}{}", line(diagnosis, day, row, words, room))?;
        label = " ".repeat(label.width());
    }
    Ok(())
}
