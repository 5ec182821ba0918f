//! Builds digests of a database's records, and finds the first revision at which two sets differ.
//!
//! A block of revisions has two sums modulo a prime: of the hashes of its records, and of each hash
//! times its revision. Sums can be added, so blocks of different widths can be merged. If one
//! revision of a block differs, the quotient of the two differences is that revision.
//!
//! Each line covers the newest revisions with blocks that are 16 times as wide as those of the line
//! before, and the last line covers all. Members mostly stop within a few revisions of each other,
//! and the narrow blocks let them be compared up to the last revision that both have.
//!
//! Stored bundles contain these digests, so the hash and the sums must never change.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

use crc32c::{crc32c, crc32c_append};

use super::figures::RecordDigests;

const PRIME: u64 = (1 << 61) - 1;

/// The number of newest revisions that have a block each. Their line takes 72 kB.
const SINGLE_REVISIONS: u64 = 2048;

/// The most blocks in each further line.
const BLOCKS: u64 = 512;

/// The width of the blocks grows by this power of two from line to line.
const WIDTH_STEP_BITS: usize = 4;

/// The result of a comparison of two databases' records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Comparison {
    /// The records of these revisions are equal. The blocks did not allow comparing more.
    Agree(RangeInclusive<i64>),
    /// The first difference that can be seen lies in these revisions: often exactly one.
    Differ(RangeInclusive<i64>),
    /// No revision could be compared.
    Unknown,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Sums {
    plain: u64,
    weighted: u64,
}

impl Sums {
    fn plus(self, other: Self) -> Self {
        let add = |a: u64, b: u64| (a + b) % PRIME;
        Self { plain: add(self.plain, other.plain), weighted: add(self.weighted, other.weighted) }
    }

    fn minus(self, other: Self) -> Self {
        self.plus(Self { plain: PRIME - other.plain, weighted: PRIME - other.weighted })
    }

    fn to_hex(self) -> String {
        if self == Self::default() {
            return String::new();
        }
        format!("{:016x}{:016x}", self.plain, self.weighted)
    }

    fn from_hex(hex: &str) -> Option<Self> {
        if hex.is_empty() {
            return Some(Self::default());
        }
        let (plain, weighted) = hex.split_at_checked(16).filter(|_| hex.len() == 32)?;
        let parse = |hex| u64::from_str_radix(hex, 16).ok().filter(|&sum| sum < PRIME);
        Some(Self { plain: parse(plain)?, weighted: parse(weighted)? })
    }

    /// Returns the only revision that differs, if these are differences and it is one of `among`.
    fn only_revision(self, among: &RangeInclusive<u64>) -> Option<u64> {
        // By Fermat's little theorem, the power PRIME - 2 is the inverse.
        let inverse = (0..61).rev().fold(1, |power, bit| {
            let squared = multiply(power, power);
            if (PRIME - 2) >> bit & 1 == 1 { multiply(squared, self.plain) } else { squared }
        });
        Some(multiply(self.weighted, inverse)).filter(|it| self.plain != 0 && among.contains(it))
    }
}

fn multiply(a: u64, b: u64) -> u64 {
    (u128::from(a) * u128::from(b) % u128::from(PRIME)) as u64
}

/// Spreads the checksum of a record over all bits, with the last step of SplitMix64.
fn hash(key: &[u8], value: &[u8]) -> u64 {
    let crc = crc32c_append(crc32c(key), value);
    let mut hash = (value.len() as u64 + 1) << 32 | u64::from(crc);
    hash = (hash ^ hash >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    hash = (hash ^ hash >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    (hash ^ hash >> 31) % PRIME
}

/// The blocks of one width.
#[derive(Debug)]
struct Line {
    width_bits: usize,
    /// The first revision divided by the width.
    first_block: u64,
    blocks: Vec<Sums>,
}

/// Builds the digests of records that arrive newest first.
#[derive(Debug, Default)]
pub struct Builder {
    last_revision: u64,
    lines: Vec<Line>,
}

impl Builder {
    /// Adds an entry of the bucket `key`.
    pub fn add(&mut self, revision: i64, key: &[u8], value: &[u8]) {
        let Ok(revision) = u64::try_from(revision) else { return };
        if self.lines.is_empty() {
            self.begin_at(revision);
        }
        let plain = hash(key, value);
        let sums = Sums { plain, weighted: multiply(plain, revision) };
        for line in &mut self.lines {
            let index = (revision >> line.width_bits).checked_sub(line.first_block);
            if let Some(block) = index.and_then(|index| line.blocks.get_mut(index as usize)) {
                *block = block.plus(sums);
            }
        }
    }

    fn begin_at(&mut self, last_revision: u64) {
        self.last_revision = last_revision;
        for width_bits in (0..64).step_by(WIDTH_STEP_BITS) {
            let end = (last_revision >> width_bits) + 1;
            let most_blocks = if width_bits == 0 { SINGLE_REVISIONS } else { BLOCKS };
            let first_block = end.saturating_sub(most_blocks);
            let blocks = vec![Sums::default(); (end - first_block) as usize];
            self.lines.push(Line { width_bits, first_block, blocks });
            if first_block == 0 {
                break;
            }
        }
    }

    /// Returns the lines, the one with the narrowest blocks first.
    pub fn finish(mut self) -> Vec<RecordDigests> {
        if self.lines.is_empty() {
            self.begin_at(0);
        }
        let lines = self.lines.into_iter().map(|line| RecordDigests {
            first_revision: (line.first_block << line.width_bits).cast_signed(),
            block_revisions: 1 << line.width_bits,
            last_revision: self.last_revision.cast_signed(),
            blocks: line.blocks.into_iter().map(Sums::to_hex).collect(),
        });
        lines.collect()
    }
}

/// The sums of all records from a revision on, for each revision at which a block begins.
struct Totals {
    last_revision: u64,
    from: BTreeMap<u64, Sums>,
}

impl Totals {
    /// Returns `None` if there are no lines, or if one is malformed.
    fn of(lines: &[&RecordDigests]) -> Option<Self> {
        let last_revision = u64::try_from(lines.first()?.last_revision).ok()?;
        let mut from = BTreeMap::new();
        for line in lines {
            let first = u64::try_from(line.first_revision).ok()?;
            let last_block = last_revision.checked_sub(first)?.checked_div(line.block_revisions)?;
            if last_block + 1 != line.blocks.len() as u64 {
                return None;
            }
            let mut total = Sums::default();
            for (index, block) in line.blocks.iter().enumerate().rev() {
                total = total.plus(Sums::from_hex(block)?);
                // Revisions begin at 1, so a block that begins at 0 also begins there.
                from.insert((first + index as u64 * line.block_revisions).max(1), total);
            }
        }
        Some(Self { last_revision, from })
    }

    fn from(&self, revision: u64) -> Option<Sums> {
        if revision > self.last_revision {
            return Some(Sums::default());
        }
        self.from.get(&revision).copied()
    }
}

/// Compares the records of `revisions` in two databases, given all lines of digests of each.
///
/// Differences outside `revisions` are never reported: one member may have compacted more, or
/// applied more, than the other.
pub fn first_difference(
    a: &[&RecordDigests],
    b: &[&RecordDigests],
    revisions: RangeInclusive<i64>,
) -> Comparison {
    let (Some(a), Some(b)) = (Totals::of(a), Totals::of(b)) else { return Comparison::Unknown };
    let start = (*revisions.start()).max(1).unsigned_abs();
    let end = (*revisions.end()).max(0).unsigned_abs();
    let behind_both = a.last_revision.max(b.last_revision) + 1;
    let starts = a.from.keys().chain(b.from.keys()).copied();
    let starts: BTreeSet<u64> = starts.chain([start, end + 1, behind_both]).collect();
    let common = starts.into_iter().filter_map(|at| Some((at, a.from(at)?.minus(b.from(at)?))));
    let common: Vec<(u64, Sums)> = common.collect();

    let signed = |first: u64, last: u64| first.cast_signed()..=last.cast_signed();
    let mut agreed: Option<(u64, u64)> = None;
    for (&(first, from_first), &(next, from_next)) in common.iter().zip(common.iter().skip(1)) {
        let block = first..=next - 1;
        let asked = first.max(start)..=(next - 1).min(end);
        if asked.is_empty() {
            continue;
        }
        let difference = from_first.minus(from_next);
        if difference != Sums::default() {
            match difference.only_revision(&block) {
                Some(only) if asked.contains(&only) => {
                    return Comparison::Differ(signed(only, only));
                }
                Some(_) => {}
                None if asked == block => return Comparison::Differ(signed(first, next - 1)),
                // The block lies at an edge of `revisions`, and may differ only outside them.
                None => continue,
            }
        }
        agreed = Some((agreed.map_or(*asked.start(), |(first, _)| first), *asked.end()));
    }
    agreed.map_or(Comparison::Unknown, |(first, last)| Comparison::Agree(signed(first, last)))
}
