//! The position and date of the current line of a run.

use super::{date::Dates, docker};
use crate::{
    bundle::Source,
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

    /// Returns the time from the cached minute, unless the journal's time range must supply the
    /// year.
    #[inline]
    fn within_minute(&self) -> Option<When> {
        let (seconds, minute) = self.minute.filter(|_| self.run.span.is_none())?;
        // The character after the date is never a digit.
        within_minute(
            &minute,
            self.run.text.as_bytes().get(self.position.from + self.position.date.0 + seconds..)?,
        )
    }

    fn stamp(&self) -> Option<Stamp<'a>> {
        let (from, to) = self.position.date;
        let date = self.line()?.get(from..to)?;
        if let Some(when) = self.within_minute() {
            return Some(Stamp::new(date, when));
        }
        let stamp = read_date(date)?;
        Some(self.run.span.and_then(|span| span.date(stamp)).unwrap_or(stamp))
    }
}

impl CurrentLine for RunLine<'_> {
    fn when(&self) -> Option<When> {
        self.within_minute().or_else(|| self.stamp().map(|stamp| stamp.when()))
    }

    fn mark(&self) -> Mark {
        let text = self.line().unwrap_or_default();
        Mark::new(self.run.source.line(self.position.number, text), self.stamp().as_ref())
    }
}
