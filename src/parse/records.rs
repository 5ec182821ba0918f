//! Turns the lines of a text into dated log records, without asking what they mean.

use super::{
    journal::{self, LineOutcome},
    log::{
        LogLine, Span, bracketed,
        container_runtime::{Unwrapped, Unwrapper},
        find_record, find_syslog, has_header,
    },
};
use crate::bundle::Line;

/// A line as its program wrote it. Any other line is a record too, without a date.
#[derive(Debug)]
pub struct Record<'a> {
    /// The line by which the record is cited.
    pub line: Line<'a>,
    /// The text, outside a container's wrapper or a journal's fields.
    pub text: &'a str,
    /// Its date, writer, level and message.
    pub read: LogLine<'a>,
}

impl Record<'_> {
    /// Returns the log line that this line of prose quotes: `error: Aug 28 09:36:01 host etcd: …`.
    pub fn quoted(&self) -> Option<Self> {
        if self.read.stamp.is_some() || self.read.host.is_some() || has_header(&self.read) {
            return None;
        }
        let part = |(from, to): (usize, usize)| {
            let text = self.text.get(from..to)?;
            Some(Self { line: self.line, text, read: LogLine::read(text)? })
        };
        match find_syslog(self.text) {
            Some(from) => part((from, self.text.len())),
            None => part(find_record(self.text)?).filter(|it| it.read.message().is_some()),
        }
    }
}

/// Assembles the records of one text.
#[derive(Debug, Default)]
pub struct Records {
    blocks: journal::Blocks,
    unwrapper: Unwrapper,
    /// The time range that journalctl printed, which gives the year.
    span: Option<Span>,
}

impl Records {
    /// Whether every line so far is blank or belongs to a completed record.
    pub fn is_idle(&self) -> bool {
        self.blocks.is_idle() && self.unwrapper.is_idle()
    }

    /// Reads the next line, and calls `each` with the records that end with or before it.
    pub fn line(&mut self, line: Line<'_>, each: &mut impl FnMut(Record<'_>)) {
        if let Some(read) = LogLine::read_usual(line.text()).filter(|_| self.is_idle()) {
            return self.pass_on(line, line.text(), Some(read), each);
        }
        let outcome = self.blocks.line(line);
        let is_part = outcome.is_part;
        self.take(outcome, each);
        if !is_part {
            self.single_line(line, each);
        }
    }

    /// Ends the text, or the output of one command in it.
    pub fn finish(&mut self, each: &mut impl FnMut(Record<'_>)) {
        let outcome = self.blocks.finish();
        self.take(outcome, each);
        self.span = None;
    }

    fn take(&mut self, outcome: LineOutcome, each: &mut impl FnMut(Record<'_>)) {
        if let Some((entry, held)) = &outcome.entry {
            self.pass_on(held.line(), entry.message(), entry.line(), each);
        }
        if let Some(held) = &outcome.released {
            self.single_line(held.line(), each);
        }
    }

    fn single_line(&mut self, line: Line<'_>, each: &mut impl FnMut(Record<'_>)) {
        let text = line.text();
        self.span = Span::read(text).or(self.span);
        if let Some(entry) = journal::Entry::read(text) {
            return self.pass_on(line, entry.message(), entry.line(), each);
        }
        match self.unwrapper.line(text) {
            Unwrapped::Bare => {
                let converted = bracketed::any_to_zap_json(text);
                let text = converted.as_deref().unwrap_or(text);
                self.pass_on(line, text, LogLine::read(text), each);
            }
            Unwrapped::Piece => {}
            Unwrapped::Line(inner, at) => {
                let read = LogLine::read_usual(&inner).or_else(|| LogLine::read(&inner));
                self.pass_on(line, &inner, read.map(|read| read.dated_by(at)), each);
            }
        }
    }

    fn pass_on<'a>(
        &self,
        line: Line<'a>,
        text: &'a str,
        read: Option<LogLine<'a>>,
        each: &mut impl FnMut(Record<'_>),
    ) {
        let Some(mut read) = read else { return };
        if let Some((span, stamp)) = self.span.zip(read.stamp) {
            read.stamp = span.date(stamp).or(read.stamp);
        }
        each(Record { line, text, read });
    }
}
