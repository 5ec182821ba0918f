//! A hash of an input's content. A folder and any archive of that folder have the same hash.

use sha2::{Digest as _, Sha256};

use crate::text::hex;

/// A hash over the sorted paths, lengths and checksums of an input's entries. The name of the input
/// itself is not included.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Digest(String);

/// The checksum of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Checksum<'a> {
    /// Computed while reading.
    Crc32(u32),
    /// Taken from the bundle's manifest.
    Sha256(&'a str),
}

impl Digest {
    /// Hashes `(path, length, checksum)` entries, independently of their order.
    pub fn of_entries<'a>(entries: impl IntoIterator<Item = (&'a str, u64, Checksum<'a>)>) -> Self {
        let mut rows: Vec<_> = entries.into_iter().collect();
        rows.sort_unstable();
        let mut sha = Sha256::new();
        for (path, length, sum) in rows {
            sha.update(path.as_bytes());
            sha.update(match sum {
                Checksum::Crc32(crc) => format!("\0{length}\0{crc:08x}\n"),
                Checksum::Sha256(sum) => format!("\0{length}\0{sum}\n"),
            });
        }
        Self(hex(&sha.finalize()))
    }

    /// Combines the digests of several inputs of one cluster, independently of their order.
    pub fn of_inputs<'a>(inputs: impl IntoIterator<Item = &'a Digest>) -> Self {
        let mut all: Vec<_> = inputs.into_iter().collect();
        if let [only] = all.as_slice() {
            return (*only).clone();
        }
        all.sort_unstable();
        let mut sha = Sha256::new();
        for digest in all {
            sha.update(digest.0.as_bytes());
            sha.update(b"\n");
        }
        Self(hex(&sha.finalize()))
    }

    /// Returns the digest as 64 hex digits.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_of_entries_does_not_matter_and_their_content_does() {
        let a = Digest::of_entries([("a", 1, Checksum::Crc32(7)), ("b", 2, Checksum::Crc32(8))]);
        assert_eq!(
            a,
            Digest::of_entries([("b", 2, Checksum::Crc32(8)), ("a", 1, Checksum::Crc32(7))])
        );
        assert_ne!(
            a,
            Digest::of_entries([("b", 2, Checksum::Crc32(8)), ("a", 1, Checksum::Crc32(9))])
        );
        assert_eq!(a.as_str().len(), 64);
    }
}
