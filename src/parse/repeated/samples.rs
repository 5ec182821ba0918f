//! Selects the lines of a long log that the heuristics scan: the first and the last of each kind.
//! The first may be the only evidence of a fault; the last shows whether it continues or what ended
//! it.

use std::collections::BTreeMap;

use super::{
    run_line::{LinePosition, Run, RunLine},
    shape_hash::mask_digits,
};
use crate::parse::log::When;

/// Maximum number of kinds, counted separately for etcd and for other programs, so that they cannot
/// crowd out etcd.
const MAX_KINDS: usize = 2048;

/// Maximum number of bytes kept of a last line.
const MAX_SAMPLE_BYTES: usize = 2048;

/// The index of a kind of line.
#[derive(Clone, Copy, Debug)]
pub(super) struct KindIndex(usize);

/// The key for lines without a shape: the start of the message, ignoring digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Beginning([u64; 4]);

impl Beginning {
    pub(super) fn of(words: &str) -> Self {
        let mut bytes = [[0; 8]; 4];
        bytes
            .as_flattened_mut()
            .iter_mut()
            .zip(words.as_bytes())
            .for_each(|(to, byte)| *to = *byte);
        Self(bytes.map(|word| mask_digits(u64::from_le_bytes(word))))
    }
}

/// The kinds of lines of one text.
#[derive(Debug, Default)]
pub(super) struct Samples {
    lasts: Vec<Last>,
    by_beginning: BTreeMap<Beginning, KindIndex>,
    /// The number of kinds from programs other than etcd.
    other_program_kinds: usize,
    /// The kinds that have a line in the current block.
    in_block: Vec<KindIndex>,
    /// The lines of the run that the heuristics scan immediately, in order.
    pub to_scan: Vec<LinePosition>,
}

/// The last line of a kind.
#[derive(Debug, Default)]
struct Last {
    /// The last line in the current block.
    place: Option<LinePosition>,
    /// The number and text of the last line in earlier blocks.
    held: (u64, String),
    /// The number of lines after the first.
    times: u64,
    /// The minute of the last line. Its seconds would have to be parsed for each line.
    minute: Option<When>,
    /// The longest time between two lines, counting only whole minutes without any.
    pause_secs: u64,
}

impl Last {
    #[cold]
    fn enter_minute(&mut self, minute: When) {
        let step = self.minute.replace(minute).and_then(|before| minute.difference(&before));
        let pause_secs = step.map_or(0, |step| step.as_secs().unsigned_abs().saturating_sub(60));
        self.pause_secs = self.pause_secs.max(pause_secs);
    }
}

/// The last line of a kind that occurred more than once.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sample<'t> {
    /// The line number.
    pub number: u64,
    /// The text, possibly truncated.
    pub text: &'t str,
    /// The number of lines of this kind in the text.
    pub count: u64,
    /// The longest pause between them, rounded down to whole minutes.
    pub pause_secs: u64,
}

impl Samples {
    /// Adds a kind, unless the limit is reached.
    pub(super) fn open(&mut self, is_etcd: bool) -> Option<KindIndex> {
        let taken = if is_etcd {
            self.lasts.len() - self.other_program_kinds
        } else {
            self.other_program_kinds
        };
        (taken < MAX_KINDS).then(|| {
            self.other_program_kinds += usize::from(!is_etcd);
            self.lasts.push(Last::default());
            KindIndex(self.lasts.len() - 1)
        })
    }

    /// Records another line of a kind.
    #[inline(always)]
    pub(super) fn note_repeat(&mut self, kind: KindIndex, here: &RunLine<'_>) {
        let Some(last) = self.lasts.get_mut(kind.0) else { return };
        last.times += 1;
        if last.place.is_none() {
            self.in_block.push(kind);
        }
        last.place = Some(here.position);
        if let Some((_, minute)) = here.minute
            && last.minute != Some(minute)
        {
            last.enter_minute(minute);
        }
    }

    /// Records a line that has no shape.
    pub(super) fn shapeless(&mut self, beginning: Beginning, is_etcd: bool, here: &RunLine<'_>) {
        if let Some(kind) = self.by_beginning.get(&beginning) {
            self.note_repeat(*kind, here);
        } else if let Some(kind) = self.open(is_etcd) {
            self.by_beginning.insert(beginning, kind);
            self.to_scan.push(here.position);
        }
    }

    /// Copies the last lines out of a block before it is discarded.
    pub(super) fn hold(&mut self, run: &Run<'_>) {
        for KindIndex(at) in self.in_block.drain(..) {
            if let Some(Last { place, held: (number, text), .. }) = self.lasts.get_mut(at)
                && let Some(place) = place.take()
                && let Some(line) = run.text.get(place.from..place.to)
            {
                *number = place.number;
                (0..=line.len().min(MAX_SAMPLE_BYTES))
                    .rev()
                    .find_map(|end| line.get(..end))
                    .unwrap_or_default()
                    .clone_into(text);
            }
        }
    }

    /// Returns the last line of each repeated kind, in line order.
    pub(super) fn lasts(&self) -> Vec<Sample<'_>> {
        let again = self.lasts.iter().filter(|last| !last.held.1.is_empty());
        let mut all: Vec<_> = again
            .map(|last| Sample {
                number: last.held.0,
                text: &last.held.1,
                count: last.times + 1,
                pause_secs: last.pause_secs,
            })
            .collect();
        all.sort_unstable();
        all
    }
}
