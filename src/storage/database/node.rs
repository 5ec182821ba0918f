//! The layout of a node of bbolt's tree: a branch or leaf page with its overflow pages.

use super::{
    pages::{Fault, Pages},
    source::{u16_at, u32_at, u64_at},
};
use crate::storage::figures::Unread;

/// The length of a page's header.
pub(super) const HEADER_BYTES: usize = 16;

/// The length of an element in the table behind the header.
pub(super) const ELEMENT_BYTES: usize = 16;

const BRANCH: u16 = 1;
const LEAF: u16 = 2;

/// The header of a page.
#[derive(Clone, Copy, Debug)]
pub(super) struct PageHeader {
    pub(super) id: u64,
    pub(super) kind: u16,
    pub(super) count: u16,
    /// The number of further pages that belong to this one.
    pub(super) overflow: u32,
}

impl PageHeader {
    pub(super) fn parse(bytes: &[u8]) -> Option<Self> {
        Some(Self {
            id: u64_at(bytes, 0)?,
            kind: u16_at(bytes, 8)?,
            count: u16_at(bytes, 10)?,
            overflow: u32_at(bytes, 12)?,
        })
    }

    fn table_end(self) -> usize {
        HEADER_BYTES + usize::from(self.count) * ELEMENT_BYTES
    }
}

/// The target of a key in a node.
#[derive(Clone, Copy, Debug)]
pub(super) enum Content<'n> {
    /// The page with this key and those up to the next one.
    Child(u64),
    /// The root page of a bucket, or 0 and an inline leaf.
    Bucket(&'n [u8]),
    Value(&'n [u8]),
}

/// The place of an element's key and value, counted from the start of the node.
struct Place {
    start: u64,
    key_bytes: u64,
    value_bytes: u64,
}

/// A node whose elements all lie within its bytes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Node<'n> {
    header: PageHeader,
    bytes: &'n [u8],
}

impl<'n> Node<'n> {
    /// Claims the pages of a node and reads them into `buffer`, which may grow to `most_bytes`.
    pub(super) fn read(
        pages: &mut Pages<'_>,
        id: u64,
        buffer: &'n mut Vec<u8>,
        most_bytes: u64,
    ) -> Result<Self, Fault> {
        let page_bytes = pages.page_bytes;
        let mut loaded = 0;
        let mut load = |buffer: &mut Vec<u8>, count: u64| {
            if count <= loaded {
                return Ok(());
            }
            pages.claim(id + loaded..id + count)?;
            if count * page_bytes > most_bytes {
                return Err(Fault::Unread(Unread::NoRoom));
            }
            let (start, end) = (loaded * page_bytes, (count * page_bytes) as usize);
            if buffer.len() < end {
                buffer.resize(end, 0);
            }
            loaded = count;
            pages.read(buffer.get_mut(start as usize..end).unwrap_or_default(), id, start)
        };

        load(buffer, 1)?;
        let header = PageHeader::parse(buffer).filter(|it| it.id == id).ok_or(Fault::Damaged)?;
        let own_pages = u64::from(header.overflow) + 1;
        let table_pages = (header.table_end() as u64).div_ceil(page_bytes);
        if table_pages > own_pages {
            return Err(Fault::Damaged);
        }
        load(buffer, table_pages)?;
        let used = used_bytes(header, buffer).ok_or(Fault::Damaged)?;
        // bbolt gives a node the pages that it needs; early releases add one if the last is full.
        if !(used.div_ceil(page_bytes)..=used / page_bytes + 1).contains(&own_pages) {
            return Err(Fault::Damaged);
        }
        load(buffer, own_pages)?;
        Ok(Self { header, bytes: buffer.get(..used as usize).ok_or(Fault::Damaged)? })
    }

    /// Returns the leaf that a small bucket has in its value.
    pub(super) fn inline(bytes: &'n [u8]) -> Option<Self> {
        let header = PageHeader::parse(bytes).filter(|header| header.kind == LEAF)?;
        (used_bytes(header, bytes)? == bytes.len() as u64).then_some(Self { header, bytes })
    }

    pub(super) fn is_leaf(self) -> bool {
        self.header.kind == LEAF
    }

    pub(super) fn count(self) -> usize {
        self.header.count.into()
    }

    /// Returns the size of its pages together.
    pub(super) fn allocated_bytes(self, page_bytes: u64) -> u64 {
        (u64::from(self.header.overflow) + 1) * page_bytes
    }

    pub(super) fn used_bytes(self) -> u64 {
        self.bytes.len() as u64
    }

    /// Returns the key and the content of an element, or `None` if its flags are unknown.
    pub(super) fn element(self, index: usize) -> Option<(&'n [u8], Content<'n>)> {
        let place = place(self.header, self.bytes, index)?;
        let data = self.bytes.get(place.start as usize..)?;
        let (key, rest) = data.split_at_checked(place.key_bytes as usize)?;
        let value = rest.get(..place.value_bytes as usize)?;
        let offset = HEADER_BYTES + index * ELEMENT_BYTES;
        let content = match (self.is_leaf(), u32_at(self.bytes, offset)?) {
            (false, _) => Content::Child(u64_at(self.bytes, offset + 8)?),
            (true, 0) => Content::Value(value),
            (true, 1) => Content::Bucket(value),
            (true, _) => return None,
        };
        Some((key, content))
    }
}

fn place(header: PageHeader, table: &[u8], index: usize) -> Option<Place> {
    let offset = HEADER_BYTES + index * ELEMENT_BYTES;
    let field = |at| u32_at(table, offset + at).map(u64::from);
    let (position, key_bytes, value_bytes) = match header.kind {
        BRANCH => (field(0)?, field(4)?, 0),
        _ => (field(4)?, field(8)?, field(12)?),
    };
    Some(Place { start: offset as u64 + position, key_bytes, value_bytes })
}

/// Returns the length of a node by its table, if the keys and values follow each other without gap
/// or overlap. bbolt writes them so, and a changed count or length breaks the chain.
fn used_bytes(header: PageHeader, table: &[u8]) -> Option<u64> {
    if header.kind != LEAF && (header.kind != BRANCH || header.count == 0) {
        return None;
    }
    (0..header.count.into()).try_fold(header.table_end() as u64, |end, index| {
        let Place { start, key_bytes, value_bytes } = place(header, table, index)?;
        (start == end && key_bytes > 0).then_some(end + key_bytes + value_bytes)
    })
}
