//! Prints quoted evidence with its path and line number, and with its time if the text does not
//! contain it.

use std::io::{self, Write};

use unicode_width::UnicodeWidthStr;

use super::{FAINT, Page};
use crate::{
    diagnosis::Evidence,
    render::{figures, instant, wrap},
    text::{InputNames, escape},
};

/// Maximum number of output lines for one quote.
const MAX_LINES_PER_QUOTE: usize = 3;

/// Minimum width next to the location at which a truncated quote is still useful.
const MIN_QUOTE_COLUMNS: usize = 40;

impl Page<'_> {
    /// Writes up to `limit` quotes, each on a few lines.
    pub(super) fn quotes(
        &self,
        out: &mut dyn Write,
        indent: &str,
        evidence: &[Evidence],
        limit: usize,
    ) -> io::Result<()> {
        let (limit, lines) = (self.limit(limit), self.limit(MAX_LINES_PER_QUOTE));
        let mut path = "";
        for shown in evidence.iter().take(limit) {
            self.quote(
                out,
                indent,
                shown,
                &place(&self.diagnosis.input.names, shown, path),
                lines,
            )?;
            path = shown.quote.citation().path();
        }
        self.more(out, indent, evidence.len(), limit)
    }

    /// Writes the first quote on one or two lines, or all quotes in verbose mode.
    pub(super) fn brief_quote(
        &self,
        out: &mut dyn Write,
        indent: &str,
        evidence: &[Evidence],
    ) -> io::Result<()> {
        if self.is_verbose {
            return self.quotes(out, indent, evidence, usize::MAX);
        }
        evidence.first().map_or(Ok(()), |shown| {
            self.quote(out, indent, shown, &place(&self.diagnosis.input.names, shown, ""), 1)
        })
    }

    fn quote(
        &self,
        out: &mut dyn Write,
        indent: &str,
        shown: &Evidence,
        place: &str,
        max_lines: usize,
    ) -> io::Result<()> {
        let in_words = shown.in_words().map(instant::in_sentence);
        let whole = figures::describe(shown, &self.words.text).unwrap_or_else(|| {
            escape(in_words.as_deref().unwrap_or(shown.quote.excerpt().raw())).to_string()
        });
        let words = if max_lines == 1 { from_message(&whole) } else { whole };
        let time = time_beside(shown, &words).map_or_else(String::new, |time| format!("  {time}"));
        let note =
            shown.note.as_ref().filter(|_| in_words.is_none()).map_or_else(String::new, |note| {
                format!(" {}", self.words.marks.aside(&escape(note).to_string()))
            });
        let taken = indent.width() + place.width() + time.width() + 2;
        if taken + words.width() + note.width() <= self.width {
            return writeln!(
                out,
                "{indent}{FAINT}{place}{time}{FAINT:#}  {words}{FAINT}{note}{FAINT:#}"
            );
        }
        if max_lines == 1 && note.is_empty() && taken + MIN_QUOTE_COLUMNS <= self.width {
            let words = wrap::cut(&words, self.width - taken);
            return writeln!(out, "{indent}{FAINT}{place}{time}{FAINT:#}  {words}");
        }
        // The time and the note go below the quote if they do not fit next to the location.
        let (mut beside, mut below) = (String::new(), String::new());
        for part in [time, note] {
            let fits = indent.width() + place.width() + beside.width() + part.width() <= self.width;
            if fits { &mut beside } else { &mut below }.push_str(&part);
        }
        writeln!(out, "{indent}{FAINT}{place}{beside}{FAINT:#}")?;
        let inner = format!("{indent}  ");
        let room = self.width.saturating_sub(inner.width()).max(20);
        let mut lines = wrap::quoted(&words, room);
        if max_lines == 1 {
            lines = vec![wrap::cut(&words, room)];
        } else if lines.len() > max_lines {
            lines.truncate(max_lines);
            // The ellipsis replaces the last character if the line is full.
            lines
                .iter_mut()
                .skip(max_lines - 1)
                .for_each(|line| *line = wrap::cut(&format!("{line}…"), room));
        }
        lines.iter().try_for_each(|line| writeln!(out, "{inner}{line}"))?;
        wrap::lines(&below, room)
            .iter()
            .try_for_each(|line| writeln!(out, "{inner}{FAINT}{line}{FAINT:#}"))
    }
}

/// Drops the part of a zap record before its message, for quotes limited to one line.
fn from_message(words: &str) -> String {
    match words.find("\"msg\":\"").filter(|at| *at > MIN_QUOTE_COLUMNS) {
        Some(at) => format!("… {}", words.get(at..).unwrap_or_default()),
        None => words.to_owned(),
    }
}

/// Formats `path:line`. A path equal to the previous one is shortened to `…/name:line`.
fn place(inputs: &InputNames, shown: &Evidence, above: &str) -> String {
    let place = shown.quote.citation();
    let whole = inputs.path(place.path());
    let path = match whole.raw().rsplit_once('/') {
        Some((_, name)) if place.path() == above => format!("…/{name}"),
        _ => whole.raw().to_owned(),
    };
    format!("{}:{}", escape(&path), place.line())
}

/// Returns the line's time, unless the displayed text already contains it.
fn time_beside(shown: &Evidence, words: &str) -> Option<String> {
    let when = shown.when.as_ref()?;
    let as_read = when.as_read.escaped().to_string();
    // Search the line for the time without its fractional seconds.
    let clock = as_read.split(['.', ',']).next().unwrap_or(&as_read);
    if clock.is_empty() || words.contains(clock) {
        return None;
    }
    Some(when.at.map_or(as_read, |at| instant::readable(&at.to_string())))
}
