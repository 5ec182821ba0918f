//! Lets the caller choose the log records that a reader keeps. The choice is made after parsing, so
//! it sees the same date and writer as the logbook, whatever the format.

use super::Reader;
use crate::{
    bundle::{Line, OwnedLine},
    parse::{log::LogLine, logbook::Writer},
};

/// The use that is made of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    /// The record is left out.
    Refused,
    /// Only the logbook gets the record.
    Background,
    /// The record is also returned by [`Reader::take_admitted`].
    Admitted,
}

/// A choice among the records of one text.
pub trait RecordFilter {
    /// Whether a line is sure to be refused, so that it need not be parsed.
    fn skips(&mut self, text: &str) -> bool;

    /// Decides on the record in the line `text`.
    fn admit(&mut self, text: &str, read: &LogLine<'_>, writer: &Writer) -> Admission;
}

impl Reader {
    /// Creates a reader that keeps only some log records. Its fast paths would pass the filter by.
    pub fn with_filter(filter: Box<dyn RecordFilter>) -> Self {
        Self { filter: Some(filter), ..Self::without_fast_paths() }
    }

    /// Whether the reader keeps only some log records.
    pub fn has_filter(&self) -> bool {
        self.filter.is_some()
    }

    /// Returns the lines that the filter has admitted since the last call.
    pub fn take_admitted(&mut self) -> Vec<OwnedLine> {
        std::mem::take(&mut self.admitted)
    }

    /// Whether the filter, if any, admits a log line that another parser took.
    pub(super) fn admits(&mut self, line: Line<'_>) -> bool {
        let Some(filter) = &mut self.filter else { return true };
        LogLine::read(line.text()).is_some_and(|read| {
            let writer = Writer::from_line(&read, self.passage.host.as_ref());
            filter.admit(line.text(), &read, &writer) == Admission::Admitted
        })
    }

    /// Whether the filter refuses a line unparsed. The rest of a record of several lines is needed.
    pub fn skips(&mut self, line: Line<'_>) -> bool {
        self.has_filter()
            && self.is_idle()
            && self.filter.as_mut().is_some_and(|filter| filter.skips(line.text()))
    }
}
