//! Lines that are copied from the evidence: those around a citation, and those of a stretch of time.

use jiff::Timestamp;

use crate::text::Untrusted;

/// The lines that a report shows beyond its quotes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Excerpts {
    /// The context of each citation, in the order of the request.
    pub contexts: Vec<Context>,
    /// The merged lines of each window, in the order of the request.
    pub windows: Vec<WindowLines>,
}

/// The lines around a citation, as they are in the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Context {
    /// The cited path.
    pub path: Untrusted,
    /// The first cited line.
    pub line: u64,
    /// The last cited line.
    pub end_line: u64,
    /// The lines in the order of the file; none if the file ends before the citation. The names of
    /// a table's columns come first, so the numbers may jump.
    pub lines: Vec<NumberedLine>,
}

/// A line of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NumberedLine {
    /// Its number, from 1.
    pub number: u64,
    /// Its text, which ends with `…` if it was cut.
    pub text: Untrusted,
}

/// The log lines of all members in a stretch of time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WindowLines {
    /// The lines in order of time. If there are too many, the cited ones are kept, and then the
    /// first of each message and member, warnings before others.
    pub lines: Vec<MergedLine>,
    /// The number of the files' other lines in this time, including copies.
    pub left_out: u64,
    /// Whether the memory ran out, so that more lines may be missing than are counted.
    pub is_incomplete: bool,
}

/// A log line in its readable form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MergedLine {
    /// Its time on the axis. A line without a date has that of the line before it.
    pub time: Timestamp,
    /// Whether the line has a date of its own.
    pub is_dated: bool,
    /// The member, or else the host or the file.
    pub member: Untrusted,
    /// The level, if the line has one.
    pub level: Option<LineLevel>,
    /// The message and its fields, with names beside ids.
    pub text: Untrusted,
    /// The cited path.
    pub path: Untrusted,
    /// The number of the line.
    pub line: u64,
}

/// The level of a line, in the same words for all loggers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineLevel {
    /// Details for developers.
    Debug,
    /// Normal operation.
    Info,
    /// A warning.
    Warn,
    /// An error.
    Error,
    /// The process ends.
    Fatal,
}

impl LineLevel {
    /// All levels, from the lowest.
    pub const ALL: [Self; 5] = [Self::Debug, Self::Info, Self::Warn, Self::Error, Self::Fatal];

    /// Returns the word that zap uses.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Debug => "debug",
            Self::Info => "info",
            Self::Warn => "warn",
            Self::Error => "error",
            Self::Fatal => "fatal",
        }
    }
}
