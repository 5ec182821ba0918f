//! Reads tar archives in one pass and reports anomalies in them.

use std::{
    cell::Cell,
    collections::BTreeSet,
    io::{self, Read},
};

use tar::{Entry, EntryType};

use crate::bundle::reason::{Reason, UnreadKind};
use crate::{
    bundle::{entry::Declared, path::display_path, tally::Counted, walk::Walk},
    text::escape,
};

/// The allowance for padding between the end of an entry and the next header, in bytes, on top of
/// the header limit.
const PADDING_BYTES: u64 = 4 * 512;

/// Replaces the previous entry's name in messages when no entry has been read yet.
const BEGINNING: &str = "its beginning";

/// Limits the bytes read between two entries. Long names and PAX records precede an entry and are
/// loaded into memory, whatever size they declare.
#[derive(Debug, Default)]
struct HeaderBudget {
    left: Cell<Option<u64>>,
    is_exceeded: Cell<bool>,
    at_eof: Cell<bool>,
}

struct BudgetedReader<'g, R> {
    from: R,
    budget: &'g HeaderBudget,
}

impl<R: Read> Read for BudgetedReader<'_, R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let n = self.from.read(into)?;
        self.budget.at_eof.set(n == 0 && !into.is_empty());
        if let Some(left) = self.budget.left.get() {
            let left = left.checked_sub(n as u64);
            self.budget.left.set(left.or(Some(0)));
            if left.is_none() {
                self.budget.is_exceeded.set(true);
                return Err(io::Error::other("a header is too long"));
            }
        }
        Ok(n)
    }
}

/// Reads all entries.
pub(in crate::bundle) fn read_tar<T>(stream: impl Read, walk: &mut Walk<'_, T>) {
    walk.wrapping = Some("tar");
    let budget = HeaderBudget::default();
    let mut archive = tar::Archive::new(BudgetedReader { from: stream, budget: &budget });
    let entries = match archive.entries() {
        Ok(entries) => entries,
        Err(error) => return walk.unread("", escape(&error.to_string()).to_string()),
    };
    let (is_whole, last) = read_entries(entries, &budget, walk);
    if is_whole {
        if last == BEGINNING {
            walk.empty();
        }
        let is_ended = budget.at_eof.get();
        budget.left.set(None);
        read_end(&mut archive.into_inner(), is_ended, &last, walk);
    }
}

/// Reads the entries. Returns whether the end of the archive was reached, and the path of the last
/// entry.
fn read_entries<T, R: Read>(
    mut entries: tar::Entries<'_, R>,
    budget: &HeaderBudget,
    walk: &mut Walk<'_, T>,
) -> (bool, String) {
    let mut last = BEGINNING.to_owned();
    loop {
        budget.left.set(Some(walk.limits.header_bytes + PADDING_BYTES));
        let Some(next) = entries.next() else { return (true, last) };
        if walk.is_full() {
            return (false, last);
        }
        let mut entry = match next {
            Ok(entry) => entry,
            Err(_) if budget.is_exceeded.get() => {
                let max_bytes = walk.limits.header_bytes;
                walk.unread(
                    "",
                    format!("a name or the PAX records after {last} are longer than {max_bytes} bytes: the rest was not read"),
                );
                return (false, last);
            }
            Err(error) => {
                let text = format!(
                    "the archive is cut off or damaged after {last}, the rest is missing: {}",
                    escape(&error.to_string())
                );
                walk.damaged(Reason::of_error(&error, UnreadKind::CutOff, text));
                return (false, last);
            }
        };
        budget.left.set(None);
        let path = entry.path_bytes().into_owned();
        last = display_path(&String::from_utf8_lossy(&path));
        read_entry(&path, &mut entry, walk);
        // Drain the rest of the entry here, so that skipped bytes also count towards the limits.
        if Counted::new(&mut entry, &walk.tally, walk.limits, false).drain().is_some() {
            walk.is_full();
            return (false, last);
        }
    }
}

fn read_entry<T>(path: &[u8], entry: &mut Entry<'_, impl Read>, walk: &mut Walk<'_, T>) {
    let kind = entry.header().entry_type();
    let name = String::from_utf8_lossy(path).into_owned();
    if kind == EntryType::XGlobalHeader {
        return read_global(entry, walk);
    }
    let records = PaxRecords::read(entry);
    if let Some(why) = records.sparse_note() {
        return walk.unread(records.name.as_deref().unwrap_or(&name), why);
    }
    if let Some(why) = records.ambiguity_note() {
        walk.unread(&name, why);
    }
    match kind {
        // Before POSIX, a folder was stored as a file with a trailing slash.
        EntryType::Directory => walk.folder(path),
        EntryType::Regular if path.ends_with(b"/") && entry.size() == 0 => walk.folder(path),
        EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => {
            let claim = Declared { length: entry.size(), crc32: None };
            walk.entry(path, Some(claim), entry);
        }
        _ => walk.unread(&name, describe_special_entry(kind)),
    }
}

/// Reads a global PAX header, which applies to all later entries. It is ignored, with a note if it
/// sets a path or size.
fn read_global<T>(entry: &mut Entry<'_, impl Read>, walk: &mut Walk<'_, T>) {
    if entry.size() > walk.limits.header_bytes {
        return walk.unread(
            "",
            format!("PAX records for all entries of {} bytes were not read", entry.size()),
        );
    }
    let mut keys = BTreeSet::new();
    if let Ok(Some(records)) = entry.pax_extensions() {
        keys.extend(records.flatten().filter_map(|record| record.key().map(str::to_owned).ok()));
    }
    let significant_keys = ["path", "linkpath", "size"];
    let found: Vec<&str> = significant_keys.into_iter().filter(|key| keys.contains(*key)).collect();
    if !found.is_empty() {
        let found = found.join(" and ");
        walk.unread("", format!("PAX records for all entries set {found}: each entry was read by its own header instead"));
    }
}

/// The PAX records of an entry that may change its name, size or content.
#[derive(Default)]
struct PaxRecords {
    keys: Vec<String>,
    name: Option<String>,
    is_broken: bool,
}

impl PaxRecords {
    fn read(entry: &mut Entry<'_, impl Read>) -> Self {
        let mut out = Self::default();
        // An entry without PAX records has nothing to check.
        let Ok(Some(records)) = entry.pax_extensions() else { return out };
        for record in records {
            let Ok(record) = record else {
                out.is_broken = true;
                break;
            };
            let Ok(key) = record.key() else { continue };
            if key == "GNU.sparse.name" {
                out.name = Some(String::from_utf8_lossy(record.value_bytes()).into_owned());
            }
            if key.starts_with("GNU.sparse.") || matches!(key, "path" | "size") {
                out.keys.push(key.to_owned());
            }
        }
        out
    }

    fn sparse_note(&self) -> Option<&'static str> {
        let is_sparse = self.keys.iter().any(|key| key.starts_with("GNU.sparse."));
        is_sparse.then_some(
            "a sparse file in PAX format, which is not read: pack it again without `--sparse`",
        )
    }

    fn ambiguity_note(&self) -> Option<String> {
        if self.is_broken {
            return Some(
                "its PAX records are damaged: its name and length may be wrong".to_owned(),
            );
        }
        let twice = ["path", "size"]
            .into_iter()
            .find(|key| self.keys.iter().filter(|k| k == key).count() > 1)?;
        Some(format!(
            "its PAX records give its {twice} twice: the first was followed, and other programs follow the last"
        ))
    }
}

fn describe_special_entry(kind: EntryType) -> Reason {
    match kind {
        EntryType::Symlink => {
            UnreadKind::NoEvidence.reason("a symbolic link, which is not followed")
        }
        EntryType::Link => {
            "a hard link, which is not followed: its target is read under its own name".into()
        }
        EntryType::Char | EntryType::Block => UnreadKind::NoEvidence.reason("a device, not a file"),
        EntryType::Fifo => UnreadKind::NoEvidence.reason("a named pipe, not a file"),
        other => format!(
            "neither a file nor a folder, but something of type {:?}",
            char::from(other.as_byte())
        )
        .into(),
    }
}

/// Checks that only the end marker follows the last entry. Reading to the end also verifies the
/// checksum of a compressed stream.
fn read_end<T>(stream: &mut dyn Read, is_ended: bool, last: &str, walk: &mut Walk<'_, T>) {
    if is_ended {
        return walk.damaged(UnreadKind::CutOff.reason(format!(
            "the archive has no end marker after {last}: it may have been cut off there"
        )));
    }
    let mut counted = Counted::new(stream, &walk.tally, walk.limits, false);
    let mut block = [0; 4096];
    let why = loop {
        match counted.read(&mut block) {
            Ok(0) => return,
            Ok(n) if block.iter().take(n).all(|b| *b == 0) => {}
            Ok(n)
                if block
                    .get(..n)
                    .is_some_and(|block| block.windows(5).any(|five| five == b"ustar")) =>
            {
                break "another archive follows its end and was not read: pass it as a separate input".to_owned();
            }
            Ok(_) => {
                break "other data follows the end of the archive and was not read".to_owned();
            }
            Err(error) => {
                let text = format!(
                    "the archive is damaged after its last entry: {}",
                    escape(&error.to_string())
                );
                return walk.damaged(Reason::of_error(&error, UnreadKind::Other, text));
            }
        }
    };
    walk.unread("", why);
}
