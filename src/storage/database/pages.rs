//! Keeps account of the pages: which are in the file, which were reached, and which are damaged.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use super::{meta::Meta, source::Source};
use crate::storage::figures::{Damage, DamageKind, Unread};

/// The most pages that are named for each kind of damage.
pub(super) const MOST_NAMED_PAGES: usize = 32;

/// The most pages of a database that is read: 256 GiB at 4 KiB each, for which 8 MiB of bits do.
const MOST_PAGES: u64 = 1 << 26;

/// The id of the first page behind the meta pages.
const FIRST_DATA_PAGE: u64 = 2;

/// The reasons why pages cannot be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// They contradict the format, or each other.
    Damaged,
    /// They lie behind the end of a file that was cut.
    Missing,
    /// The reading ends, for a reason that says nothing about the pages.
    Unread(Unread),
}

/// The pages of a database.
pub(super) struct Pages<'f> {
    source: Source<'f>,
    pub(super) page_bytes: u64,
    /// The number of pages by the meta page.
    count: u64,
    /// The number of those that lie in the file.
    present: u64,
    /// A bit for each page that was claimed.
    claimed: Vec<u64>,
    claimed_count: u64,
    is_cut: bool,
    damaged: BTreeMap<DamageKind, BTreeSet<u64>>,
}

impl<'f> Pages<'f> {
    pub(super) fn new(source: Source<'f>, meta: &Meta) -> Result<Self, Unread> {
        let present = meta.page_count.min(source.size() / meta.page_bytes);
        if present > MOST_PAGES {
            return Err(Unread::NoRoom);
        }
        Ok(Self {
            source,
            page_bytes: meta.page_bytes,
            count: meta.page_count,
            present,
            claimed: vec![0; present.div_ceil(64) as usize],
            claimed_count: 0,
            is_cut: false,
            damaged: BTreeMap::new(),
        })
    }

    /// Whether a tree or a free list may name this page.
    pub(super) fn is_data_page(&self, id: u64) -> bool {
        (FIRST_DATA_PAGE..self.count).contains(&id)
    }

    /// Marks pages as used. Each page can be claimed once and is read only afterwards, so no loop or
    /// shared child makes the work exceed the size of the file.
    pub(super) fn claim(&mut self, ids: Range<u64>) -> Result<(), Fault> {
        if ids.start < FIRST_DATA_PAGE || ids.end > self.count {
            return Err(Fault::Damaged);
        }
        if ids.end > self.present {
            return Err(Fault::Missing);
        }
        for id in ids {
            let word = self.claimed.get_mut((id / 64) as usize).ok_or(Fault::Missing)?;
            let bit = 1 << (id % 64);
            if *word & bit != 0 {
                return Err(Fault::Damaged);
            }
            *word |= bit;
            self.claimed_count += 1;
        }
        Ok(())
    }

    /// Returns the number of data pages in the file that nothing has claimed.
    pub(super) fn unclaimed(&self) -> u64 {
        self.present.saturating_sub(FIRST_DATA_PAGE + self.claimed_count)
    }

    /// Fills `buffer` from `offset` bytes behind the start of a claimed page.
    pub(super) fn read(&self, buffer: &mut [u8], id: u64, offset: u64) -> Result<(), Fault> {
        self.source.read(buffer, id * self.page_bytes + offset).map_err(Fault::Unread)
    }

    pub(super) fn report(&mut self, kind: DamageKind, page: u64) {
        let pages = self.damaged.entry(kind).or_default();
        pages.insert(page);
        if pages.len() > MOST_NAMED_PAGES {
            pages.pop_last();
        }
    }

    pub(super) fn report_cut(&mut self) {
        self.is_cut = true;
    }

    /// Returns the damage in the order of its kinds, and of its pages within a kind.
    pub(super) fn into_damage(self) -> impl Iterator<Item = Damage> {
        let Self { source, page_bytes, is_cut, damaged, .. } = self;
        let cut = Damage { kind: DamageKind::Cut, byte: source.size(), page: None };
        let pages = damaged.into_iter().flat_map(move |(kind, pages)| {
            let at = move |id: u64| Damage { kind, byte: id * page_bytes, page: Some(id) };
            pages.into_iter().map(at)
        });
        is_cut.then_some(cut).into_iter().chain(pages)
    }
}
