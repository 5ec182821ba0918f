//! The parts in which files about the past are held until all of them are read.

use std::collections::BTreeMap;

use super::{JobEvent, Step, User, coarsen};
use crate::{
    bundle::Quote,
    recording::format::{Header, Note},
    text::Untrusted,
};

/// The number of steps, notes or events from which a parser begins a new piece.
pub(super) const PIECE_ITEMS: usize = 4096;

/// The memory that the allocator needs beside each string.
pub(super) const ALLOCATION_BYTES: usize = 16;

/// A part of one file.
#[derive(Clone, Debug)]
pub enum Piece {
    /// Steps of a recording or of sar.
    Recorded(Recorded),
    /// A series in an answer of Prometheus.
    Points(Points),
    /// Starts and ends of jobs, with the host that their lines name.
    Jobs(Option<Untrusted>, Vec<JobEvent>),
}

/// Consecutive steps from one file.
#[derive(Clone, Debug)]
pub struct Recorded {
    /// What they are of.
    pub header: Header,
    /// Whether the times are those of the host's clock in an unknown zone, and not UTC.
    pub is_local_time: bool,
    /// The steps, in the order of the file.
    pub steps: Vec<Step>,
    /// The events of the recorder.
    pub notes: Vec<(Note, Quote)>,
    /// How far quiet steps are joined: see [`coarsen`].
    pub(super) level: u8,
    /// The number of steps that a higher level may join, once they were counted.
    pub(super) joinable: Option<usize>,
}

/// Values of one series of Prometheus.
#[derive(Clone, Debug)]
pub struct Points {
    pub(super) labels: BTreeMap<String, String>,
    /// The times in milliseconds since 1970, with the values.
    pub(super) points: Vec<(i64, f64)>,
    /// The beginning of the series.
    pub(super) quote: Quote,
    /// Whether the times are in an unknown zone, and not UTC.
    pub is_local_time: bool,
}

impl Points {
    /// Returns the cited path of the file.
    pub fn path(&self) -> &str {
        self.quote.citation().path()
    }

    /// Returns the beginning of the series, if it has several times and their zone is unknown.
    pub fn in_local_time(&self) -> Option<&Quote> {
        (self.is_local_time && self.points.len() > 1).then_some(&self.quote)
    }
}

impl Recorded {
    pub(super) fn new(header: Header) -> Self {
        let (steps, notes) = (Vec::new(), Vec::new());
        Self { header, is_local_time: false, steps, notes, level: 0, joinable: None }
    }

    /// Returns the first and the last time, in milliseconds since 1970.
    pub fn span(&self) -> Option<(i64, i64)> {
        let from = self.steps.iter().map(|step| step.interval.from_ms).min()?;
        Some((from, self.steps.iter().map(|step| step.interval.to_ms()).max()?))
    }

    /// Returns the memory that the piece needs apart from its steps.
    pub(super) fn bytes_without_steps(&self) -> usize {
        let notes: usize = self.notes.iter().map(|(_, quote)| bytes_of_note(quote)).sum();
        size_of::<Piece>() + self.header.host.len() + notes
    }

    /// Converts local times to UTC.
    pub fn assume_zone(&mut self, offset_ms: i64) {
        for step in &mut self.steps {
            let (from_ms, to_ms) = (step.interval.from_ms, step.interval.to_ms());
            super::merge::move_step(step, from_ms - offset_ms, to_ms - offset_ms);
        }
        self.is_local_time = false;
    }
}

impl Piece {
    /// Joins quiet steps up to a level, and returns how many a higher one may join. The result is
    /// the same whether or not lower levels came before.
    pub(super) fn coarsen(&mut self, level: u8) -> usize {
        let Self::Recorded(recorded) = self else { return 0 };
        if recorded.level < level || recorded.joinable.is_none() {
            recorded.level = level;
            recorded.joinable = Some(coarsen::join_quiet(&mut recorded.steps, level, true));
        }
        recorded.joinable.unwrap_or_default()
    }

    /// Returns the memory of all that is not older than a time, or zero if nothing is left.
    pub(super) fn bytes_since(&self, since_ms: i64) -> usize {
        let (items, fixed): (usize, usize) = match self {
            Self::Recorded(Recorded { header, steps, notes, .. }) => {
                let steps = steps.iter().filter(|step| step.interval.to_ms() >= since_ms);
                let notes = notes.iter().filter(|(note, _)| note.at_ms >= since_ms);
                let notes = notes.map(|(_, quote)| bytes_of_note(quote));
                (steps.map(bytes_of_step).chain(notes).sum(), header.host.len())
            }
            Self::Points(Points { labels, points, quote, .. }) => {
                let count = points.iter().filter(|(at_ms, _)| *at_ms >= since_ms).count();
                let per_label = 2 * (size_of::<String>() + ALLOCATION_BYTES);
                let labels =
                    labels.iter().map(|(name, value)| name.len() + value.len() + per_label);
                (count * size_of::<(i64, f64)>(), labels.sum::<usize>() + bytes(quote))
            }
            Self::Jobs(_, events) => {
                let events = events.iter().filter(|event| event.rough_ms() >= since_ms);
                (events.map(|event| size_of::<JobEvent>() + 2 * bytes(&event.quote)).sum(), 0)
            }
        };
        if items == 0 { 0 } else { items + fixed + size_of::<Self>() }
    }

    /// Drops all that is older than a time. Returns whether there was any.
    pub(super) fn drop_before(&mut self, since_ms: i64) -> bool {
        fn retain<T>(items: &mut Vec<T>, is_kept: impl Fn(&T) -> bool) -> bool {
            let before = items.len();
            items.retain(is_kept);
            items.shrink_to_fit();
            items.len() < before
        }
        match self {
            Self::Recorded(Recorded { steps, notes, .. }) => {
                retain(steps, |step| step.interval.to_ms() >= since_ms)
                    | retain(notes, |(note, _)| note.at_ms >= since_ms)
            }
            Self::Points(series) => retain(&mut series.points, |(at_ms, _)| *at_ms >= since_ms),
            Self::Jobs(_, events) => retain(events, |event| event.rough_ms() >= since_ms),
        }
    }
}

fn bytes(quote: &Quote) -> usize {
    quote.excerpt().raw().len() + ALLOCATION_BYTES
}

fn bytes_of_note(quote: &Quote) -> usize {
    size_of::<(Note, Quote)>() + 2 * bytes(quote)
}

fn bytes_of_step(step: &Step) -> usize {
    // The names of a user are parts of its line.
    let users = step.users.iter().map(|user| size_of::<User>() + 2 * bytes(&user.quote));
    size_of::<Step>() + bytes(&step.quote) + users.sum::<usize>()
}
