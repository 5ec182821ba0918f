//! The position and date of the current line of a run.

use std::cell::Cell;

use super::{date::Dates, docker};
use crate::{
    bundle::{Citation, Source},
    parse::{
        log::{Span, Stamp, When, read_date, within_minute},
        logbook::{CurrentLine, Mark},
    },
};

/// The position of a line in a run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LinePosition {
    pub number: u64,
    pub from: usize,
    pub to: usize,
    /// The byte range of the date, relative to the start of the line.
    pub date: (usize, usize),
}

/// The context shared by all lines of a run.
pub(super) struct Run<'a> {
    pub source: &'a Source,
    pub text: &'a str,
    pub span: Option<Span>,
    /// The end of the line with the arguments of etcd's last start.
    pub args: Option<&'a str>,
    /// The last minute that `span` was asked to date, and its answer.
    pub dated_minute: Cell<Option<(When, Option<When>)>>,
}

impl Run<'_> {
    /// Adds the year and zone of the journal to a stamp that lacks them.
    pub(super) fn dated<'s>(&self, stamp: Stamp<'s>) -> Stamp<'s> {
        self.span.and_then(|span| span.date(stamp)).unwrap_or(stamp)
    }

    /// Like [`Self::dated`], for all stamps of a minute. Returns `None` if they may differ.
    #[inline]
    fn date_minute(&self, minute: When) -> Option<When> {
        let Some(span) = self.span.as_ref().filter(|_| minute.completeness() == 0) else {
            return Some(minute);
        };
        if self.dated_minute.get().is_none_or(|(known, _)| known != minute) {
            self.dated_minute.set(Some((minute, span.date_minute(minute))));
        }
        self.dated_minute.get()?.1
    }
}

/// The current line of a run.
pub(super) struct RunLine<'a> {
    pub run: &'a Run<'a>,
    pub position: LinePosition,
    /// The length of the date up to its seconds, and the start of its minute.
    pub minute: Option<(usize, When)>,
}

impl<'a> RunLine<'a> {
    pub(super) fn line(&self) -> Option<&'a str> {
        self.run.text.get(self.position.from..self.position.to)
    }

    /// Uses the date at offset `from` of the unwrapped line. For Docker lines, `shift` is passed to
    /// [`docker::outer_offset`].
    pub(super) fn use_date_at(
        &mut self,
        dates: &Dates,
        from: usize,
        length: usize,
        shift: Option<&mut usize>,
    ) -> Option<()> {
        let from = match shift {
            Some(shift) => docker::outer_offset(self.line()?, from, shift)?,
            None => from,
        };
        self.position.date = (from, from + length);
        self.minute = dates.minute();
        Some(())
    }

    /// Returns the time from the cached minute.
    #[inline]
    fn within_minute(&self) -> Option<When> {
        let (seconds, minute) = self.minute?;
        // The character after the date is never a digit.
        within_minute(
            &self.run.date_minute(minute)?,
            self.run.text.as_bytes().get(self.position.from + self.position.date.0 + seconds..)?,
        )
    }

    fn stamp(&self) -> Option<Stamp<'a>> {
        let (from, to) = self.position.date;
        let date = self.line()?.get(from..to)?;
        if let Some(when) = self.within_minute() {
            return Some(Stamp::new(date, when));
        }
        read_date(date).map(|stamp| self.run.dated(stamp))
    }
}

impl CurrentLine for RunLine<'_> {
    #[inline]
    fn when(&self) -> Option<When> {
        self.within_minute().or_else(|| self.stamp().map(|stamp| stamp.when()))
    }

    fn mark(&self) -> Mark {
        let text = self.line().unwrap_or_default();
        Mark::new(self.run.source.line(self.position.number, text), self.stamp().as_ref())
    }

    fn cite(&self) -> Citation {
        self.run.source.line(self.position.number, "").cite()
    }

    #[inline]
    fn cite_into(&self, citation: &mut Citation) {
        self.run.source.line(self.position.number, "").cite_into(citation);
    }
}
