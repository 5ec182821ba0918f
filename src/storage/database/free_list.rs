//! Counts the free pages, and checks a stored list of them against the tree.

use super::{
    meta::Meta,
    node::{HEADER_BYTES, PageHeader},
    pages::{Fault, Pages},
    source::u64_at,
};
use crate::storage::figures::{DamageKind, Unread};

/// The type of a page that holds the list.
const FREE_LIST: u16 = 16;

/// The count in a page header which says that the real count is the first number of the list.
const LONG_LIST: u16 = u16::MAX;

const ID_BYTES: u64 = 8;
const IDS_PER_READ: u64 = 8192;

/// Returns the number of free pages after the walk of the tree. With a damaged tree it is 0, since
/// the pages that were not reached may hold data.
pub(super) fn check(
    pages: &mut Pages<'_>,
    meta: &Meta,
    is_tree_whole: bool,
) -> Result<u64, Unread> {
    let mut free = pages.unclaimed();
    if let Some(id) = meta.free_list {
        let is_sound = match claim_list(pages, id) {
            Ok(listed) if is_tree_whole => {
                free = listed + pages.unclaimed();
                pages.unclaimed() == 0
            }
            Ok(_) | Err(Fault::Missing) => true,
            Err(Fault::Damaged) => false,
            Err(Fault::Unread(unread)) => return Err(unread),
        };
        if !is_sound {
            let page = if pages.is_data_page(id) { id } else { meta.page };
            pages.report(DamageKind::FreeList, page);
        }
    }
    Ok(if is_tree_whole { free } else { 0 })
}

/// Claims the pages of the list and those that it names, and returns the number of the latter.
fn claim_list(pages: &mut Pages<'_>, id: u64) -> Result<u64, Fault> {
    claim_one(pages, id)?;
    let mut start = [0; HEADER_BYTES + ID_BYTES as usize];
    pages.read(&mut start, id, 0)?;
    let header = PageHeader::parse(&start).filter(|it| it.id == id && it.kind == FREE_LIST);
    let header = header.ok_or(Fault::Damaged)?;
    let own_pages = u64::from(header.overflow) + 1;
    pages.claim(id + 1..id + own_pages)?;

    let (count, first) = match header.count {
        LONG_LIST => (u64_at(&start, HEADER_BYTES).ok_or(Fault::Damaged)?, start.len() as u64),
        count => (count.into(), HEADER_BYTES as u64),
    };
    if count > (own_pages * pages.page_bytes - first) / ID_BYTES {
        return Err(Fault::Damaged);
    }
    let mut buffer = Vec::new();
    for done in (0..count).step_by(IDS_PER_READ as usize) {
        buffer.resize(((count - done).min(IDS_PER_READ) * ID_BYTES) as usize, 0);
        pages.read(&mut buffer, id, first + done * ID_BYTES)?;
        for free in buffer.as_chunks().0 {
            claim_one(pages, u64::from_le_bytes(*free))?;
        }
    }
    Ok(count)
}

fn claim_one(pages: &mut Pages<'_>, id: u64) -> Result<(), Fault> {
    pages.claim(id..id.checked_add(1).ok_or(Fault::Damaged)?)
}
