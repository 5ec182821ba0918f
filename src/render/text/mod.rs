//! Renders the diagnosis as text. The answer, steps, evidence and members fit on one screen; `-v`
//! prints everything.

mod coming_up;
mod contents;
mod context;
mod data_dirs;
mod detail;
mod evidence;
mod finding;
mod history;
mod instances;
mod manual;
mod members;
mod possibilities;
mod quotes;
mod scale;
mod steps;
mod why;

pub use manual::write_manual;

use std::io::{self, Write};

use anstyle::{AnsiColor, Style};
use unicode_width::UnicodeWidthStr;

use super::{
    answer::{Answer, Tone},
    lines::lines,
    story::happened,
    wrap,
};
use crate::{
    diagnosis::{Diagnosis, MemberRow},
    text::Untrusted,
    words::{Values, Words, fill},
};

/// Maximum width of prose, since longer lines are hard to read. Quotes and tables use the full
/// width.
const MAX_PROSE_COLUMNS: usize = 100;

pub(super) const BAD: Style = AnsiColor::Red.on_default().bold();
const GOOD: Style = AnsiColor::Green.on_default().bold();
/// Bold without colour, because yellow is unreadable on white.
const WARN: Style = Style::new().bold();
pub(super) const HEAD: Style = Style::new().bold();
pub(super) const FAINT: Style = Style::new().dimmed();

/// The height of a screen. The first page exceeds it only if its shortest form does.
const SCREEN_LINES: usize = 45;

/// Minimum number of steps on the first page, and maximum output lines for one evidence line there.
const MIN_STEPS: usize = 3;
const MAX_FACT_LINES: usize = 3;

/// Maximum number of risks on the first page.
const MAX_RISKS: usize = 3;

/// Maximum display width of a name. Real host and member names are shorter, but a hostile bundle
/// can supply a megabyte.
const MAX_NAME_COLUMNS: usize = 80;

/// Escapes a name for display, truncating it if it is implausibly long.
fn name(name: &Untrusted) -> String {
    wrap::cut(&name.escaped().to_string(), MAX_NAME_COLUMNS)
}

/// Writes the one-screen report for `width` columns. Colours are written as escape sequences, which
/// the output stream strips if they are not wanted.
///
/// # Errors
/// When the output cannot be written.
pub fn write(
    diagnosis: &Diagnosis,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    Page::new(diagnosis, words, width, false).report(out)
}

/// Writes the full report: complete quotes, the timeline, the measurements and untruncated lists.
///
/// # Errors
/// When the output cannot be written.
pub fn write_all(
    diagnosis: &Diagnosis,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    Page::new(diagnosis, words, width, true).whole_report(out)
}

/// Writes only the answer: the problem, its impact on clients, and the certainty.
///
/// # Errors
/// When the output cannot be written.
pub fn write_verdict(
    diagnosis: &Diagnosis,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    let page = Page::new(diagnosis, words, width, false);
    page.summary(out)?;
    page.possibilities(out, 0)?;
    page.nearest_warning(out)?;
    page.changes(out)?;
    if diagnosis.changes.is_some() {
        writeln!(out)?;
    }
    page.last_line(out)
}

/// Writes the explanation of the verdict if the diagnosis has one, and otherwise only the answer.
///
/// # Errors
/// When the output cannot be written.
pub fn write_why(
    diagnosis: &Diagnosis,
    words: &Words,
    width: usize,
    out: &mut dyn Write,
) -> io::Result<()> {
    match &diagnosis.why {
        Some(why) => Page::new(diagnosis, words, width, false).why(out, why),
        None => write_verdict(diagnosis, words, width, out),
    }
}

/// Counts the lines of a part of the page.
fn length(part: &[u8]) -> usize {
    part.iter().filter(|byte| **byte == b'\n').count()
}

struct Page<'a> {
    words: &'a Words,
    /// The width for quotes and tables.
    width: usize,
    /// The width for sentences.
    prose: usize,
    is_verbose: bool,
    diagnosis: &'a Diagnosis,
    answer: Answer<'a>,
}

impl<'a> Page<'a> {
    fn new(diagnosis: &'a Diagnosis, words: &'a Words, width: usize, is_verbose: bool) -> Self {
        Page {
            words,
            width,
            prose: width.min(MAX_PROSE_COLUMNS),
            is_verbose,
            diagnosis,
            answer: Answer::of(diagnosis, words),
        }
    }

    /// Writes the first page. To fit the screen, it first shortens the evidence lines and then
    /// drops steps. Each part is laid out at most once per length.
    fn report(&self, out: &mut dyn Write) -> io::Result<()> {
        let (all, facts) = (
            self.answer.first_steps().len(),
            lines(self.diagnosis, &self.answer, &self.words.text),
        );
        let (mut head, mut questions, mut foot) = (Vec::new(), Vec::new(), Vec::new());
        let (mut summary, mut end) = (Vec::new(), Vec::new());
        self.summary(&mut summary)?;
        self.possibilities(&mut head, MIN_STEPS)?;
        self.missing(&mut head)?;
        self.questions(&mut questions)?;
        self.coming_up(&mut questions, MAX_RISKS)?;
        self.main_database(&mut foot)?;
        // The table of data directories names the members too, and the steps need the room.
        let is_seen = |row: &MemberRow| row.health.is_some() || row.state.is_some();
        if self.diagnosis.files.as_ref().is_none_or(|files| files.members.is_empty())
            || self.diagnosis.members.iter().any(is_seen)
        {
            self.members(&mut foot)?;
        }
        self.data_dirs(&mut foot)?;
        writeln!(end)?;
        self.closing_lines(&mut end, false)?;
        let fixed = [&summary, &head, &questions, &foot, &end];
        let room = SCREEN_LINES.saturating_sub(fixed.iter().map(|part| length(part)).sum());
        let (mut steps, mut evidence) = (Vec::new(), Vec::new());
        self.steps(&mut steps, all)?;
        for max_lines in (1..=MAX_FACT_LINES).rev() {
            evidence.clear();
            self.evidence(&mut evidence, &facts, max_lines)?;
            if length(&steps) + length(&evidence) <= room {
                break;
            }
        }
        for max_steps in (MIN_STEPS..all).rev() {
            if length(&steps) + length(&evidence) <= room {
                break;
            }
            steps.clear();
            self.steps(&mut steps, max_steps)?;
        }
        // A note about the future must not push a step of the repair off the page.
        let mut later = Vec::new();
        self.later_risks(&mut later)?;
        if length(&steps) + length(&evidence) + length(&later) <= room {
            questions.append(&mut later);
        }
        // The events take only the room that is left: on a full screen, that of the last blank line.
        let parts = [&summary, &head, &steps, &questions, &evidence, &foot, &end];
        let taken: usize = parts.iter().map(|part| length(part)).sum();
        let spare = SCREEN_LINES.saturating_sub(taken);
        let mut events = Vec::new();
        happened::write(self.diagnosis, None, self.words, self.width, &mut events)?;
        let has_section = !events.is_empty() && length(&events) <= spare;
        if taken != SCREEN_LINES || events.is_empty() {
            writeln!(foot)?;
        }
        if has_section {
            head.append(&mut events);
        } else {
            happened::write_briefly(self.diagnosis, self.words, self.width, spare, &mut summary)?;
        }
        self.closing_lines(&mut foot, !has_section && !self.diagnosis.story.rows.is_empty())?;
        // The changes were asked for, so they are complete and take no room from the steps.
        self.changes(&mut questions)?;
        [summary, head, steps, questions, evidence, foot]
            .iter()
            .try_for_each(|part| out.write_all(part))
    }

    /// Writes the full report.
    fn whole_report(&self, out: &mut dyn Write) -> io::Result<()> {
        self.summary(out)?;
        self.possibilities(out, 0)?;
        self.clients(out)?;
        self.findings(out)?;
        self.coming_up(out, usize::MAX)?;
        self.changes(out)?;
        self.history(out)?;
        self.databases(out)?;
        self.grounds(out)?;
        self.tolerated_fsyncs(out)?;
        self.open_questions(out)?;
        self.members(out)?;
        self.data_dirs(out)?;
        self.cluster(out)?;
        self.instances(out)?;
        self.timeline(out)?;
        self.measurements(out)?;
        self.coverage(out)?;
        writeln!(out)?;
        self.last_line(out)
    }

    /// Writes the changes since an earlier bundle, if one was given.
    fn changes(&self, out: &mut dyn Write) -> io::Result<()> {
        let Some(changes) = &self.diagnosis.changes else { return Ok(()) };
        self.title(out, &super::changes::title(changes, self.words))?;
        writeln!(out)?;
        let sentences = super::changes::sentences(changes, self.words);
        sentences.iter().try_for_each(|says| self.item(out, "- ", says))
    }

    /// Writes the headline, the impact and the certainty.
    fn summary(&self, out: &mut dyn Write) -> io::Result<()> {
        let answers = super::changes::answers(self.diagnosis);
        answers.iter().try_for_each(|says| self.item(out, "", says))?;
        if !answers.is_empty() {
            writeln!(out)?;
        }
        let words = &self.words.answer;
        let state = self.answer.state();
        let first = fill(
            words.first,
            &Values::from([("state", state.to_owned()), ("headline", self.answer.headline())]),
        );
        self.highlighted(out, state, self.style(), &first)?;
        let sentences = self.answer.sentences();
        if !sentences.is_empty() {
            writeln!(out)?;
        }
        sentences.iter().try_for_each(|says| self.item(out, "", says))
    }

    /// Writes a paragraph with its leading words, `mark`, highlighted.
    fn highlighted(
        &self,
        out: &mut dyn Write,
        mark: &str,
        style: Style,
        text: &str,
    ) -> io::Result<()> {
        let mut written = Vec::new();
        self.item(&mut written, "", text)?;
        // Add the colour after wrapping. The mark is on the first line.
        write!(
            out,
            "{}",
            String::from_utf8_lossy(&written).replacen(mark, &format!("{style}{mark}{style:#}"), 1)
        )
    }

    fn style(&self) -> Style {
        match self.answer.tone() {
            Tone::Bad => BAD,
            Tone::Good => GOOD,
            Tone::Warn | Tone::Unsure => WARN,
        }
    }

    fn last_line(&self, out: &mut dyn Write) -> io::Result<()> {
        let line = self.answer.last_line(self.prose);
        // If the line is too long, move the id to the next line so that the step stays whole.
        let (answer, id) =
            line.rsplit_once(" · ").filter(|_| line.width() > self.prose).unwrap_or((&line, ""));
        self.highlighted(out, self.answer.state(), self.style(), answer)?;
        if id.is_empty() { Ok(()) } else { writeln!(out, "{}", crate::text::escape(id)) }
    }

    fn title(&self, out: &mut dyn Write, title: &str) -> io::Result<()> {
        writeln!(out, "\n{HEAD}{title}{HEAD:#}")
    }

    fn subtitle(&self, out: &mut dyn Write, title: &str) -> io::Result<()> {
        writeln!(out, "\n  {HEAD}{title}{HEAD:#}")
    }

    /// Writes wrapped text after the prefix `mark`, with a hanging indent.
    fn item(&self, out: &mut dyn Write, mark: &str, words: &str) -> io::Result<()> {
        wrap::item(out, self.prose, mark, words)
    }

    /// Returns the given limit on the length of a list, or no limit in verbose mode.
    fn limit(&self, most: usize) -> usize {
        if self.is_verbose { usize::MAX } else { most }
    }

    /// Writes the number of omitted items, if there are any.
    fn more(
        &self,
        out: &mut dyn Write,
        indent: &str,
        total: usize,
        shown: usize,
    ) -> io::Result<()> {
        match total.checked_sub(shown) {
            None | Some(0) => Ok(()),
            Some(n) => {
                writeln!(
                    out,
                    "{indent}{FAINT}{}{FAINT:#}",
                    fill(self.words.text.more, &Values::from([("n", n.to_string())]))
                )
            }
        }
    }
}
