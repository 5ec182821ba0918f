//! Recognizes etcd's files by their first bytes, also a database whose first pages are damaged.

use super::figures::FileKind;

/// The number of bytes that [`detect`] can use: up to the second meta page, with the largest pages.
/// Fewer suffice for a file whose beginning is sound.
pub const DETECT_BYTES: usize = (64 << 10) + META_BYTES;

/// The length of a meta page's content, with the page's header.
const META_BYTES: usize = 80;

/// The number with which bbolt marks a meta page.
const MAGIC: u32 = 0xed0c_daed;

/// The page sizes at which bbolt itself seeks the second meta page, as far as machines have them.
const PAGE_SIZES: [usize; 7] = [1 << 10, 2 << 10, 4 << 10, 8 << 10, 16 << 10, 32 << 10, 64 << 10];

/// Returns the kind of etcd's file that begins with these bytes. Any bbolt file counts as a
/// database.
pub fn detect(head: &[u8]) -> Option<FileKind> {
    if metas(head).next().is_some() || has_numbered_pages(head) {
        Some(FileKind::Database)
    } else if is_wal(head) {
        Some(FileKind::Wal)
    } else {
        is_raft_snapshot(head).then_some(FileKind::RaftSnapshot)
    }
}

/// Returns the size that the meta pages in these bytes claim for a database. It is not verified.
pub fn claimed_bytes(head: &[u8]) -> Option<u64> {
    metas(head).filter_map(|meta| Some(meta.page_bytes()?.saturating_mul(meta.pages()?))).max()
}

/// A page with bbolt's magic number.
struct Meta<'h> {
    page: &'h [u8],
    is_big_endian: bool,
}

impl<'h> Meta<'h> {
    fn at(head: &'h [u8], offset: usize) -> Option<Self> {
        let page = head.get(offset..)?;
        let magic = u32::from_le_bytes(field(page, 16)?);
        let is_big_endian = magic == MAGIC.swap_bytes();
        (magic == MAGIC || is_big_endian).then_some(Self { page, is_big_endian })
    }

    fn page_bytes(&self) -> Option<u64> {
        let read = if self.is_big_endian { u32::from_be_bytes } else { u32::from_le_bytes };
        field(self.page, 24).map(read).map(u64::from)
    }

    fn pages(&self) -> Option<u64> {
        let read = if self.is_big_endian { u64::from_be_bytes } else { u64::from_le_bytes };
        field(self.page, 56).map(read)
    }
}

fn field<const N: usize>(bytes: &[u8], offset: usize) -> Option<[u8; N]> {
    bytes.get(offset..)?.first_chunk().copied()
}

/// Returns the meta pages. The second one lies at the offset that it gives as the page size, which
/// tells it from a database that is stored inside another file.
fn metas(head: &[u8]) -> impl Iterator<Item = Meta<'_>> {
    let second = PAGE_SIZES.into_iter().filter_map(move |offset| {
        Meta::at(head, offset).filter(|meta| meta.page_bytes() == Some(offset as u64))
    });
    Meta::at(head, 0).into_iter().chain(second)
}

/// Whether two pages of the usual size begin with their own id and the type of a branch, a leaf or
/// a free list. They remain when both meta pages are destroyed.
fn has_numbered_pages(head: &[u8]) -> bool {
    let pages = head.chunks(4096).zip(0_u64..).skip(2);
    let mut numbered = pages.filter(|(page, id)| {
        field(page, 0) == Some(id.to_le_bytes()) && matches!(field(page, 8), Some([1 | 2 | 16, 0]))
    });
    numbered.nth(1).is_some()
}

/// A WAL begins with an eight-byte length and a checksum record (type 4).
fn is_wal(head: &[u8]) -> bool {
    head.get(8..11) == Some(b"\x08\x04\x10") && head.get(2..7) == Some(&[0; 5])
}

/// A `.snap` file has a checksum, and then a field that begins with the v2 store as JSON.
fn is_raft_snapshot(head: &[u8]) -> bool {
    let store = || {
        let checksum = head.strip_prefix(b"\x08")?;
        let tag = checksum.iter().skip(1).take(5).position(|byte| *byte == 0x12)? + 1;
        let data = checksum.get(tag + 1..)?;
        data.get(data.iter().take(12).position(|byte| *byte == b'{')?..)
    };
    store().is_some_and(|json| json.starts_with(b"{\""))
}
