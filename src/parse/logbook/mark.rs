//! A stored log line with its date and position.

use std::cmp::Ordering;

use jiff::SignedDuration;

use super::super::log::{Stamp, When};
use crate::{
    bundle::{Line, Quote},
    text::Untrusted,
};

/// A quoted log line and its date.
#[derive(Clone, Debug, PartialEq)]
pub struct Mark {
    /// The line.
    pub quote: Quote,
    /// The parsed date, if the line has one.
    pub when: Option<When>,
    /// The date as written, or in readable form if it was a Unix timestamp.
    pub as_read: Option<Untrusted>,
    /// Whether the log has its newest line first.
    pub(super) is_newest_first: bool,
}

/// Returns the date as written, except that a count since 1970, as journald and zap write it, is
/// formatted as a date.
fn legible(stamp: &Stamp<'_>) -> Untrusted {
    let is_number = stamp.as_read().bytes().all(|b| b.is_ascii_digit() || b == b'.');
    let date = if is_number { stamp.instant().map(|at| at.to_string().into()) } else { None };
    date.unwrap_or_else(|| stamp.as_read().into())
}

impl Mark {
    /// Quotes a line with its date.
    pub(crate) fn new(line: Line<'_>, stamp: Option<&Stamp<'_>>) -> Self {
        let (when, as_read) = (stamp.map(Stamp::when), stamp.map(legible));
        Self { quote: line.quote(), when, as_read, is_newest_first: false }
    }

    /// Returns the date that syslog put in front of the line, which may have its own date too.
    pub fn syslog_date(&self) -> Option<When> {
        crate::line::date::syslog(self.quote.excerpt().raw()).map(|(stamp, _)| stamp.when())
    }

    /// Returns the line's chronological position within its log.
    pub fn position(&self) -> i64 {
        let line = i64::try_from(self.quote.citation().position()).unwrap_or(i64::MAX);
        if self.is_newest_first { -line } else { line }
    }

    /// Whether this line was written before `other`. Lines of one file are compared by date, then
    /// by position; lines of two files by date only.
    pub fn is_before(&self, other: &Self) -> bool {
        let is_one_text = self.quote.citation().path() == other.quote.citation().path();
        // One file can mix stamps with and without fractions, so within a second the line order is
        // more reliable.
        let is_close = |x: &When, y: &When| {
            let is_exact = x.has_fraction() && y.has_fraction();
            is_one_text
                && !is_exact
                && x.difference(y).is_some_and(|gap| gap.abs() < SignedDuration::from_secs(1))
        };
        let dates = self.when.zip(other.when).filter(|(x, y)| !is_close(x, y));
        match dates.and_then(|(x, y)| x.order_within(&y)) {
            Some(order) if order.is_ne() => order == Ordering::Less,
            _ => is_one_text && self.position() < other.position(),
        }
    }

    /// Returns the time from `other` to this line, if the dates are comparable.
    pub fn since(&self, other: &Self) -> Option<SignedDuration> {
        self.when?.difference(&other.when?)
    }

    /// Returns the latest of the lines.
    pub fn latest<'a>(marks: impl IntoIterator<Item = &'a Self>) -> Option<&'a Self> {
        marks.into_iter().reduce(|a, b| if a.is_before(b) { b } else { a })
    }
}
