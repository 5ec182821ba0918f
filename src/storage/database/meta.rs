//! Chooses between the two meta pages, as bbolt does when it opens a file.

use super::{
    node::HEADER_BYTES,
    source::{Source, u32_at, u64_at},
};
use crate::storage::figures::{Damage, DamageKind, Unread};

const MAGIC: u32 = 0xED0C_DAED;
const VERSION: u32 = 2;

/// The length of the fields of a meta page, without the checksum that follows them.
const FIELD_BYTES: usize = 56;

/// The page sizes that bbolt tries when the first meta page is invalid: 1 KiB to 16 MiB.
fn page_sizes() -> impl Iterator<Item = u64> {
    (0..=14).map(|doublings| 1024 << doublings)
}

/// The valid meta page with the newest transaction.
#[derive(Clone, Copy, Debug)]
pub(super) struct Meta {
    /// The id of this meta page, 0 or 1.
    pub(super) page: u64,
    /// The id of the other meta page, if that is invalid.
    pub(super) invalid_page: Option<u64>,
    pub(super) page_bytes: u64,
    pub(super) page_count: u64,
    /// The root page of the bucket that holds all others.
    pub(super) root: u64,
    /// The page with the list of free pages. etcd stores none from 3.3.
    pub(super) free_list: Option<u64>,
    transaction: u64,
}

impl Meta {
    pub(super) fn size_bytes(&self) -> u64 {
        self.page_count.saturating_mul(self.page_bytes)
    }
}

/// The content found at the offset of a meta page.
enum Found {
    Valid(Meta),
    Invalid,
    BigEndian,
    EndOfFile,
}

/// Returns the meta page that counts, or the damage that leaves the file without one.
pub(super) fn choose(source: Source<'_>) -> Result<Result<Meta, Damage>, Unread> {
    let first = match read_at(source, 0)? {
        Found::Valid(first) => first,
        Found::Invalid => return find_second(source),
        Found::BigEndian => return Err(Unread::ByteOrder),
        Found::EndOfFile => {
            return Ok(Err(Damage { kind: DamageKind::Cut, byte: source.size(), page: None }));
        }
    };
    if !page_sizes().any(|size| size == first.page_bytes) {
        return Err(Unread::PageSize);
    }
    Ok(Ok(match read_at(source, first.page_bytes)? {
        Found::Valid(second) if second.page_bytes == first.page_bytes => {
            if second.transaction > first.transaction { second } else { first }
        }
        // The cut is reported once, when the size is compared with the file's.
        Found::EndOfFile => first,
        _ => Meta { invalid_page: Some(1), ..first },
    }))
}

/// Looks for the second meta page at each page size, since the first cannot tell the size.
fn find_second(source: Source<'_>) -> Result<Result<Meta, Damage>, Unread> {
    for size in page_sizes() {
        match read_at(source, size)? {
            Found::Valid(meta) if meta.page_bytes == size => {
                return Ok(Ok(Meta { invalid_page: Some(0), ..meta }));
            }
            Found::BigEndian => return Err(Unread::ByteOrder),
            _ => {}
        }
    }
    Ok(Err(Damage { kind: DamageKind::BothMetaPages, byte: 0, page: Some(0) }))
}

fn read_at(source: Source<'_>, page_offset: u64) -> Result<Found, Unread> {
    let mut bytes = [0; FIELD_BYTES + 8];
    let offset = page_offset + HEADER_BYTES as u64;
    if offset + bytes.len() as u64 > source.size() {
        return Ok(Found::EndOfFile);
    }
    source.read(&mut bytes, offset)?;
    if bytes.starts_with(&MAGIC.to_be_bytes()) {
        return Ok(Found::BigEndian);
    }
    Ok(parse(&bytes, u64::from(page_offset > 0)).map_or(Found::Invalid, Found::Valid))
}

fn parse(bytes: &[u8], page: u64) -> Option<Meta> {
    let meta = Meta {
        page,
        invalid_page: None,
        page_bytes: u32_at(bytes, 8)?.into(),
        root: u64_at(bytes, 16)?,
        free_list: Some(u64_at(bytes, 32)?).filter(|&page| page != u64::MAX),
        page_count: u64_at(bytes, 40)?,
        transaction: u64_at(bytes, 48)?,
    };
    let is_valid = u32_at(bytes, 0)? == MAGIC
        && u32_at(bytes, 4)? == VERSION
        && u64_at(bytes, FIELD_BYTES)? == fnv_1a(bytes.get(..FIELD_BYTES)?)
        && meta.page_count >= 2;
    is_valid.then_some(meta)
}

fn fnv_1a(bytes: &[u8]) -> u64 {
    let step = |hash: u64, byte: &u8| (hash ^ u64::from(*byte)).wrapping_mul(0x100_0000_01b3);
    bytes.iter().fold(0xcbf2_9ce4_8422_2325, step)
}
