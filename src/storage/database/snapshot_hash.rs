//! Checks the end of the file, where `snapshot save` appends the SHA-256 of the database.

use std::ops::Range;

use sha2::{Digest, Sha256};

use super::source::Source;
use crate::storage::figures::{SnapshotHash, Unread};

const HASH_BYTES: u64 = 32;

/// `snapshot restore` expects a hash if the file's length is a multiple of this plus the hash.
const SECTOR_BYTES: u64 = 512;

const BYTES_PER_READ: u64 = 128 << 10;

/// The result of checking the end of the file for a SHA-256.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Ending {
    pub(super) sha256: SnapshotHash,
    /// Whether the file ends inside the database or inside the hash.
    pub(super) is_cut: bool,
    pub(super) bytes_behind_hash: u64,
}

/// Checks what follows a database of `size` bytes.
pub(super) fn check(source: Source<'_>, size: u64) -> Result<Ending, Unread> {
    let length = source.size();
    let cut = Ending { is_cut: true, ..Ending::default() };
    let Some(behind) = length.checked_sub(size) else { return Ok(cut) };
    if length.is_multiple_of(SECTOR_BYTES) {
        return Ok(Ending::default());
    }
    let is_hash_expected = length % SECTOR_BYTES == HASH_BYTES;
    let following = bytes_at(source, size, behind.min(HASH_BYTES))?;
    // A member's file has room for growth, and a copy that ends in it has lost nothing.
    if !is_hash_expected && following.iter().all(|&byte| byte == 0) {
        return Ok(Ending::default());
    }
    if behind < HASH_BYTES {
        return Ok(cut);
    }

    let mut hasher = Sha256::new();
    update(&mut hasher, source, 0..size)?;
    let is_intact = hasher.clone().finalize().as_slice() == following;
    if is_hash_expected {
        // Some backup tools append the hash to a member's whole file, which etcd accepts.
        let end = length - HASH_BYTES;
        update(&mut hasher, source, size..end)?;
        if hasher.finalize().as_slice() == bytes_at(source, end, HASH_BYTES)? {
            return Ok(Ending { sha256: SnapshotHash::Right, ..Ending::default() });
        }
    }
    let bytes_behind_hash = if is_intact { behind - HASH_BYTES } else { 0 };
    Ok(Ending { sha256: SnapshotHash::Wrong, is_cut: false, bytes_behind_hash })
}

fn bytes_at(source: Source<'_>, offset: u64, length: u64) -> Result<Vec<u8>, Unread> {
    let mut bytes = vec![0; length as usize];
    source.read(&mut bytes, offset)?;
    Ok(bytes)
}

fn update(hasher: &mut Sha256, source: Source<'_>, range: Range<u64>) -> Result<(), Unread> {
    let mut buffer = Vec::new();
    for offset in range.clone().step_by(BYTES_PER_READ as usize) {
        buffer.resize((range.end - offset).min(BYTES_PER_READ) as usize, 0);
        source.read(&mut buffer, offset)?;
        hasher.update(&buffer);
    }
    Ok(())
}
