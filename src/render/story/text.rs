//! The story as text, in four columns: time, members, event and the cited line.

use std::io::{self, Write};

use anstyle::Style;
use unicode_width::UnicodeWidthStr;

use super::{Footer, is_same_day, members, name, notes, says, title, unstated_span_us};
use crate::{
    diagnosis::{Importance, ShortPaths, Story, StoryRow},
    render::{
        axis,
        text::{BAD, FAINT, HEAD},
        units, wrap,
    },
    text::escape,
    words::Words,
};

/// The spaces between two columns.
const GAP: usize = 2;

/// The width of ` +2` behind a name.
const COUNT_COLUMNS: usize = 3;

/// A private character that stands for a space at which no line may end, while text is wrapped.
const GLUE: char = '\u{e000}';

/// Minimum width of the events, some five words. Below it, the other columns give way.
const MIN_EVENT_COLUMNS: usize = 28;

/// Writes the story for `width` columns, and ends with the next commands.
///
/// # Errors
/// When the output cannot be written.
pub fn write(
    story: &Story,
    paths: &ShortPaths,
    footer: &Footer,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    for line in wrap::lines(&title(story, words), width) {
        writeln!(out, "{HEAD}{line}{HEAD:#}")?;
    }
    writeln!(out)?;
    if story.rows.is_empty() {
        wrap::item(out, width, "", words.story_page.no_events)?;
    }
    write_rows(story, paths, words, width, out)?;
    write_notes(story, paths, words, width, out)?;
    for remark in &footer.remarks {
        writeln!(out)?;
        wrap::item(out, width, "", remark)?;
    }
    if !footer.next.is_empty() {
        writeln!(out)?;
    }
    footer.next.iter().try_for_each(|next| {
        wrap::item(out, width, "", next.purpose)?;
        writeln!(out, "     {HEAD}{}{HEAD:#}", escape(&next.command))
    })
}

fn write_rows(
    story: &Story,
    paths: &ShortPaths,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let cells = |row: &StoryRow| Cells {
        time: axis::clock(&story.axis, row.from)
            + &unstated_span_us(row).map(lasted).unwrap_or_default(),
        members: members(row, words),
        event: says(row),
        place: row.lines.first().map(|it| escape(&paths.cite(it)).to_string()).unwrap_or_default(),
        style: match row.importance {
            Importance::Failure => BAD,
            Importance::Trouble => HEAD,
            Importance::Change | Importance::Minor | Importance::Routine => Style::new(),
        },
    };
    let all: Vec<Cells> = story.rows.iter().map(cells).collect();
    let columns = Columns::fit(story, &all, width);
    // The title has the day, if there is only one.
    let one_day = story.span.filter(|span| is_same_day(&story.axis, span.from, span.to));
    let mut before = one_day.map(|span| span.from);
    for (row, cells) in story.rows.iter().zip(&all) {
        if !before.replace(row.from).is_some_and(|it| is_same_day(&story.axis, it, row.from)) {
            writeln!(out, "{HEAD}{}{HEAD:#}", axis::day(&story.axis, row.from))?;
        }
        columns.write(cells, out)?;
    }
    Ok(())
}

/// Formats the span that follows a time: ` +40s`.
fn lasted(us: u64) -> String {
    format!(" +{}", units::rounded_span(us / 1_000_000).replace(' ', ""))
}

/// Writes the paths that labels stand for, and the notes.
fn write_notes(
    story: &Story,
    paths: &ShortPaths,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let labelled = paths.0.values().filter_map(|it| Some((&it.text, it.stands_for.as_ref()?)));
    let (labelled, notes): (Vec<_>, _) = (labelled.collect(), notes(story, words));
    if !labelled.is_empty() || !notes.is_empty() {
        writeln!(out)?;
    }
    for (label, path) in labelled {
        let path = path_end(&escape(path).to_string(), width.saturating_sub(label.len() + 3));
        writeln!(out, "{FAINT}{label} = {path}{FAINT:#}")?;
    }
    notes.iter().try_for_each(|note| wrap::item(out, width, "", note))
}

/// Shortens a path to its end, which tells files apart. `--at` prints the whole path.
fn path_end(path: &str, width: usize) -> String {
    if path.width() <= width {
        return path.to_owned();
    }
    let mut ends = path.char_indices().filter_map(|(at, _)| path.get(at..));
    format!("…{}", ends.find(|end| end.width() < width).unwrap_or_default())
}

/// The escaped texts of a row.
struct Cells {
    time: String,
    members: String,
    event: String,
    place: String,
    style: Style,
}

/// The layout of the rows, counted from the end of the time column. A list of members reaches into
/// the column of events if a column for the longest list would wrap any event.
struct Columns {
    /// The width of the times and the gap behind them.
    times: usize,
    event_start: usize,
    event_end: usize,
    /// Whether there is room for the cited lines beside the events.
    has_places: bool,
}

impl Columns {
    fn fit(story: &Story, all: &[Cells], width: usize) -> Self {
        let times = all.iter().map(|it| it.time.width() + GAP).max().unwrap_or(0);
        let room = width.saturating_sub(times);
        let places = all.iter().map(|it| it.place.width() + GAP).max().unwrap_or(0);
        let has_places = places + MIN_EVENT_COLUMNS <= room;
        let room = if has_places { room - places } else { room };
        let longest = all.iter().map(|it| it.members.width()).max().unwrap_or(0);
        let names = story.rows.iter().filter_map(|row| row.members.first());
        let widths = names.map(|member| name(member).width());
        let starts =
            widths.map(|it| if longest <= it + COUNT_COLUMNS { longest } else { it } + GAP);
        let event_start = starts.filter(|it| it + MIN_EVENT_COLUMNS <= room).max().unwrap_or(0);
        let can_align =
            longest > 0 && all.iter().all(|it| longest + GAP + it.event.width() <= room);
        let event_start = if can_align { longest + GAP } else { event_start };
        let end = |it: &Cells| {
            let gap = if it.members.is_empty() { 0 } else { GAP };
            event_start.max(it.members.width() + gap) + it.event.width()
        };
        let event_end = all.iter().map(end).max().unwrap_or(0).min(room);
        Self { times, event_start, event_end, has_places }
    }

    fn write(&self, cells: &Cells, out: &mut dyn Write) -> io::Result<()> {
        let Cells { time, place, style, .. } = cells;
        let times = self.times;
        let mut lines = self.lines(cells).into_iter();
        let first = lines.next().unwrap_or_default();
        write!(out, "{time:times$}{style}{first}{style:#}")?;
        if self.has_places && !place.is_empty() {
            let blanks = self.event_end.saturating_sub(first.width()) + GAP;
            write!(out, "{:blanks$}{FAINT}{place}{FAINT:#}", "")?;
        }
        writeln!(out)?;
        lines.try_for_each(|line| writeln!(out, "{:times$}{style}{line}{style:#}", ""))?;
        if !self.has_places && !place.is_empty() {
            writeln!(out, "{:times$}{FAINT}{place}{FAINT:#}", "")?;
        }
        Ok(())
    }

    /// Wraps the members, and the event behind them.
    fn lines(&self, cells: &Cells) -> Vec<String> {
        let mut lines = wrap::lines(&cells.members, self.event_end);
        let mut rest = glued(&cells.event);
        if let Some(last) = lines.last_mut() {
            let start = self.event_start.max(last.width() + GAP);
            let room = self.event_end.saturating_sub(start);
            let beside = wrap::lines(&rest, room).into_iter().next();
            if let Some(beside) = beside.filter(|it| it.width() <= room) {
                *last = format!("{last}{}{beside}", " ".repeat(start - last.width()));
                rest = rest.get(beside.len()..).unwrap_or_default().to_owned();
            }
        }
        let (indent, room) = (self.event_start, self.event_end.saturating_sub(self.event_start));
        let below = wrap::lines(&rest, room).into_iter().flat_map(|it| wrap::quoted(&it, room));
        lines.extend(below.map(|line| format!("{:indent$}{line}", "")));
        lines.iter().map(|line| line.replace(GLUE, " ")).collect()
    }
}

/// Ties a number to its unit.
fn glued(event: &str) -> String {
    let is_digit = |c: char| c.is_ascii_digit();
    let mut out = String::new();
    for word in event.split_whitespace() {
        let letters = word.split(|c: char| !c.is_ascii_alphabetic()).next();
        let is_unit = out.ends_with(is_digit) && matches!(letters, Some("ms" | "s" | "min" | "h"));
        if !out.is_empty() {
            out.push(if is_unit { GLUE } else { ' ' });
        }
        out.push_str(word);
    }
    out
}
