//! Remembers the heads of plain lines: a whole comment, or a sample without its value. All scrapes
//! of a release have nearly the same heads, so only the values of a later scrape are parsed.
//!
//! The meaning of a head depends on its text alone, so no result depends on what was read before.

use std::{
    cell::{OnceCell, RefCell},
    ops::Range,
    sync::Arc,
};

use super::{
    Exposition, Reading, SharedLabels,
    exposition::{self, Plain, PlainSample},
};
use crate::{bundle::Line, text::hash_bytes};

/// The lines that a text must have had before heads are remembered: a paste is not worth the table.
const MIN_LINES: u64 = 64;
/// Room for two scrapes of etcd 3.6, each with up to 2,000 lines and 200 kB.
const MAX_HEADS: usize = 4096;
const MAX_BYTES: usize = 400_000;
/// At least half of the slots stay empty, so few heads need more than a few probes.
const SLOTS: usize = 2 * MAX_HEADS;
const MAX_PROBES: usize = 8;
const EMPTY: u16 = u16::MAX;

thread_local! {
    static KNOWN: RefCell<Heads> = RefCell::default();
}

enum Head {
    Comment,
    Series { name_length: usize, is_used: bool, labels: OnceCell<SharedLabels> },
}

/// A hash table of heads. It starts afresh when it is full.
#[derive(Default)]
struct Heads {
    texts: String,
    /// Each head with its place in `texts`.
    entries: Vec<(Range<usize>, Head)>,
    /// Positions in `entries`.
    slots: Vec<u16>,
}

impl Heads {
    /// Returns a head, or else the free slot for it, if there is one.
    fn find(&self, text: &str) -> Result<&Head, Option<usize>> {
        let first = hash_bytes(text.as_bytes()) as usize % SLOTS;
        for slot in first..first + MAX_PROBES {
            let entry = self.slots.get(slot).and_then(|at| self.entries.get(usize::from(*at)));
            let (place, head) = entry.ok_or(Some(slot))?;
            if self.texts.as_bytes().get(place.clone()) == Some(text.as_bytes()) {
                return Ok(head);
            }
        }
        Err(None)
    }

    fn insert(&mut self, slot: usize, text: &str, head: Head) {
        let place = self.texts.len()..self.texts.len() + text.len();
        if self.entries.len() == MAX_HEADS || place.end > MAX_BYTES {
            *self = Self::default();
            return;
        }
        self.slots.resize(SLOTS + MAX_PROBES, EMPTY);
        if let Some(slot) = self.slots.get_mut(slot) {
            *slot = u16::try_from(self.entries.len()).unwrap_or(EMPTY);
        }
        self.texts.push_str(text);
        self.entries.push((place, head));
    }
}

impl Exposition {
    /// A fast path for [`Self::line`], with the same result, for samples and comments exactly as
    /// etcd writes them. Returns `None` and ignores any other line.
    pub fn plain_line(&mut self, line: Line<'_>) -> Option<()> {
        if self.intact < MIN_LINES {
            self.parse_plain(line)?;
        } else {
            KNOWN.with_borrow_mut(|known| self.recall_plain(line, known))?;
        }
        self.tally(Reading::Intact, line);
        Some(())
    }

    fn recall_plain(&mut self, line: Line<'_>, known: &mut Heads) -> Option<()> {
        let text = line.text();
        let (text, value) =
            if text.starts_with("# ") { (text, "") } else { exposition::split_value(text)? };
        match known.find(text) {
            Ok(Head::Comment) => {}
            Ok(Head::Series { name_length, is_used, labels }) => {
                let sample = PlainSample::new(text, *name_length, value)?;
                self.keep_plain(&sample, *is_used, labels, line)?;
            }
            Err(free) => {
                let head = self.parse_plain(line)?;
                if let Some(slot) = free {
                    known.insert(slot, text, head);
                }
            }
        }
        Some(())
    }

    fn parse_plain(&mut self, line: Line<'_>) -> Option<Head> {
        let (plain, is_same) = exposition::plain(line.text(), &mut self.previous)?;
        let Plain::Sample(sample) = plain else { return Some(Head::Comment) };
        let is_used =
            if is_same { self.last_lookup.was_used } else { self.last_lookup.is_used(sample.name) };
        let labels = OnceCell::new();
        self.keep_plain(&sample, is_used, &labels, line)?;
        Some(Head::Series { name_length: sample.name.len(), is_used, labels })
    }

    fn keep_plain(
        &mut self,
        sample: &PlainSample<'_>,
        is_used: bool,
        labels: &OnceCell<SharedLabels>,
        line: Line<'_>,
    ) -> Option<()> {
        if is_used {
            let labels = || Arc::clone(labels.get_or_init(|| sample.labels().into()));
            self.keep_used(sample.name, labels, sample.value()?, || line.quote());
        } else {
            self.skip_unused(sample.name, || line.quote());
        }
        Some(())
    }
}
