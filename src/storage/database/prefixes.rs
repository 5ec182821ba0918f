//! Sums records by the prefix of their keys and by their writers, in bounded memory.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::{
    sort::StableSort,
    storage::{
        figures::Prefix,
        kubernetes::{self, Object},
    },
};

/// The most prefixes and the most writers that are told apart. Large clusters have some hundreds.
const MOST_NAMES: usize = 4096;

/// The most sums for the combinations of prefix, age and writer.
const MOST_SHARES: usize = 32_768;

/// The number of prefixes that get a line of their own.
const LISTED_PREFIXES: usize = 40;

/// The longest first part that is taken for a prefix. A longer one is rather a name or a token.
const MOST_FIRST_PART_BYTES: usize = 64;

/// The index of a prefix. `None` stands for all other keys.
pub(super) type PrefixId = Option<u16>;

/// The index of a writer.
pub(super) type WriterId = u16;

/// Whether a record is the newest of a key that exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Age {
    Live,
    Old,
}

/// Gives indexes to a bounded number of names.
#[derive(Default)]
struct Names {
    ids: BTreeMap<String, u16>,
    names: Vec<String>,
}

impl Names {
    fn id(&mut self, name: &str) -> Option<u16> {
        if let Some(&id) = self.ids.get(name) {
            return Some(id);
        }
        let id = u16::try_from(self.names.len()).ok().filter(|&id| usize::from(id) < MOST_NAMES)?;
        self.ids.insert(name.to_owned(), id);
        self.names.push(name.to_owned());
        Some(id)
    }

    fn get(&self, id: Option<u16>) -> Option<&str> {
        self.names.get(usize::from(id?)).map(String::as_str)
    }
}

#[derive(Default)]
struct Sums {
    line: Prefix,
    /// The number of old records that were counted as live, because their keys were not remembered.
    unrecognized_old: u64,
    has_kubernetes_object: bool,
}

/// The sums of all prefixes.
#[derive(Default)]
pub(super) struct Prefixes {
    prefixes: Names,
    writers: Names,
    sums: BTreeMap<PrefixId, Sums>,
    /// The bytes that each writer wrote. `None` has those of the records that name no writer.
    shares: BTreeMap<(PrefixId, Age, Option<WriterId>), u64>,
}

impl Prefixes {
    pub(super) fn of_key(&mut self, key: &[u8]) -> PrefixId {
        self.prefixes.id(kubernetes::resource(key).or_else(|| first_part(key))?)
    }

    /// Notes that a prefix holds an object of Kubernetes, and returns the object's writer.
    pub(super) fn note_object(&mut self, id: PrefixId, object: &Object<'_>) -> Option<WriterId> {
        self.sums.entry(id).or_default().has_kubernetes_object = true;
        self.writers.id(object.writer.as_deref()?)
    }

    pub(super) fn add(&mut self, id: PrefixId, age: Age, bytes: u64) {
        let line = &mut self.sums.entry(id).or_default().line;
        let (count, sum) = match age {
            Age::Live => (&mut line.live_keys, &mut line.live_bytes),
            Age::Old => (&mut line.old_revisions, &mut line.old_bytes),
        };
        *count += 1;
        *sum += bytes;
    }

    /// Adds bytes to the share of a writer.
    pub(super) fn credit(&mut self, id: PrefixId, age: Age, writer: Option<WriterId>, bytes: u64) {
        let has_room = self.shares.len() < MOST_SHARES;
        let writer = writer.filter(|_| has_room || self.shares.contains_key(&(id, age, writer)));
        *self.shares.entry((id, age, writer)).or_default() += bytes;
    }

    /// Notes that one of the records that follow is old, but will be added as live.
    pub(super) fn expect_unrecognized_old(&mut self, id: PrefixId) {
        self.sums.entry(id).or_default().unrecognized_old += 1;
    }

    /// Returns the name of a prefix. Other programs also keep keys under `/registry`, and there the
    /// second part can be anybody's name, so a resource needs an object of Kubernetes.
    pub(super) fn name(&self, id: PrefixId) -> Option<&str> {
        let name = self.prefixes.get(id)?;
        let is_resource = self.sums.get(&id).is_some_and(|sums| sums.has_kubernetes_object);
        Some(first_part(name.as_bytes()).filter(|_| !is_resource).unwrap_or(name))
    }

    pub(super) fn writer_name(&self, writer: Option<WriterId>) -> Option<String> {
        self.writers.get(writer).map(str::to_owned)
    }

    /// Returns the lines of the largest prefixes and one for all other keys, largest first.
    pub(super) fn lines(&self) -> Vec<Prefix> {
        let mut by_name: BTreeMap<Option<&str>, Vec<PrefixId>> = BTreeMap::new();
        for &id in self.sums.keys() {
            by_name.entry(self.name(id)).or_default().push(id);
        }
        let mut others = by_name.remove(&None).unwrap_or_default();
        let size = |line: &Prefix| Reverse(line.live_bytes + line.old_bytes);
        let mut named: Vec<(Prefix, Vec<PrefixId>)> =
            by_name.into_iter().map(|(name, ids)| (self.line(name, &ids), ids)).collect();
        named.stable_sort_by_key(|(line, _)| size(line));
        let unlisted = named.split_off(named.len().min(LISTED_PREFIXES));
        others.extend(unlisted.into_iter().flat_map(|(_, ids)| ids));

        let mut lines: Vec<Prefix> = named.into_iter().map(|(line, _)| line).collect();
        lines.extend((!others.is_empty()).then(|| self.line(None, &others)));
        lines.stable_sort_by_key(size);
        lines
    }

    fn line(&self, name: Option<&str>, ids: &[PrefixId]) -> Prefix {
        let mut line = Prefix {
            prefix: name.map(str::to_owned),
            live_writer: self.main_writer(ids, Age::Live),
            old_writer: self.main_writer(ids, Age::Old),
            ..Prefix::default()
        };
        for sums in ids.iter().filter_map(|id| self.sums.get(id)) {
            let Prefix { live_keys, live_bytes, old_revisions, old_bytes, .. } = sums.line;
            // The number of unrecognized records is known, and their size is taken to be average.
            let moved = sums.unrecognized_old.min(live_keys);
            let moved_bytes =
                (u128::from(live_bytes) * u128::from(moved) / u128::from(live_keys.max(1))) as u64;
            line.live_keys += live_keys - moved;
            line.live_bytes += live_bytes - moved_bytes;
            line.old_revisions += old_revisions + moved;
            line.old_bytes += old_bytes + moved_bytes;
        }
        line
    }

    /// Returns the writer of most bytes, unless more bytes name no writer.
    fn main_writer(&self, ids: &[PrefixId], age: Age) -> Option<String> {
        let mut by_writer: BTreeMap<Option<WriterId>, u64> = BTreeMap::new();
        for &id in ids {
            let shares = self.shares.range((id, age, None)..=(id, age, Some(WriterId::MAX)));
            for (&(_, _, writer), bytes) in shares {
                *by_writer.entry(writer).or_default() += bytes;
            }
        }
        self.writer_name(by_writer.into_iter().max_by_key(|&(_, bytes)| bytes)?.0)
    }
}

/// Returns a key up to its first slash but a leading one, if something other than slashes follows.
fn first_part(key: &[u8]) -> Option<&str> {
    let start = usize::from(key.starts_with(b"/"));
    let mut searched = key.iter().skip(start).take(MOST_FIRST_PART_BYTES + 1);
    let length = searched.position(|&byte| byte == b'/').filter(|&length| length > 0)?;
    let (part, rest) = key.split_at_checked(start + length)?;
    let part = str::from_utf8(part).ok().filter(|part| !part.contains(char::is_control))?;
    rest.iter().any(|&byte| byte != b'/').then_some(part)
}
