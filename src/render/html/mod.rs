//! Renders the diagnosis as one HTML page: the verdict, then causes, steps, charts of the
//! measurements, and open questions.
//!
//! The page has no scripts and loads no external resources, and its Content Security Policy forbids
//! both. The numbers of each chart are also given as text.

pub mod checklist;
mod contents;
mod data_dirs;
mod escape;
mod excerpts;
mod findings;
mod histogram;
mod history;
mod instances;
mod key_chart;
mod matrix;
mod measured;
mod members;
mod page;
mod quotes;
mod scale;
mod shapes;
mod sizes;
mod story;
mod style;
mod terms;
mod verdict;
mod why;

use std::io::{self, Write};

use self::{escape::Html, key_chart::KeyChart};
use super::{
    answer::Answer,
    instant::readable,
    names::{lookup_text, severity_name, state_name},
};
use crate::{
    diagnosis::{CloseUps, Diagnosis, Moment, axis::TimeAxis},
    words::{HtmlWords, TextWords, Words},
};

/// Writes the page, without episodes to open and without the context of quotes.
///
/// # Errors
/// When the output cannot be written.
pub fn write(diagnosis: &Diagnosis, words: &Words, out: &mut dyn Write) -> io::Result<()> {
    write_with(diagnosis, &CloseUps::default(), words, out)
}

/// Writes the page with the details from `analyze::close_ups`.
///
/// # Errors
/// When the output cannot be written.
pub fn write_with(
    diagnosis: &Diagnosis,
    close_ups: &CloseUps,
    words: &Words,
    out: &mut dyn Write,
) -> io::Result<()> {
    let answer = Answer::of(diagnosis, words);
    let key_chart = KeyChart::of(&answer);
    let report = Report {
        diagnosis,
        close_ups,
        answer,
        key_chart,
        all: words,
        words: &words.html,
        text: &words.text,
    };
    out.write_all(page::render(&report).as_bytes())
}

/// The diagnosis and the texts from which every part of the page is rendered.
struct Report<'a> {
    diagnosis: &'a Diagnosis,
    close_ups: &'a CloseUps,
    answer: Answer<'a>,
    key_chart: Option<KeyChart>,
    all: &'a Words,
    words: &'a HtmlWords,
    text: &'a TextWords,
}

impl Report<'_> {
    fn axis(&self) -> &TimeAxis {
        &self.diagnosis.story.axis
    }
}

/// Formats the time of a line to the second. Without year or zone, it keeps the form of the log.
fn time_of_moment(moment: &Moment) -> String {
    let as_read = || readable(&moment.as_read.escaped().to_string());
    moment.at.map_or_else(as_read, |at| at.strftime("%Y-%m-%d %H:%M:%S").to_string())
}
