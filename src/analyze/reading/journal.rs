//! Reads a journal in JSON. Four fifths of an entry are journald's own fields. They differ on every
//! line, and a word in a command line says nothing about the message. The signs are therefore
//! searched in the line that `journalctl` would print as text.

use super::LineObservers;
use crate::{
    bundle::Line,
    parse::{
        journal::{Entry, message_in},
        text::Reader,
    },
};

/// Reads a line if it is a further entry, which needs none of the other parsers.
pub(super) fn take_next_entry(
    line: Line<'_>,
    reader: &mut Reader,
    observers: &mut LineObservers<'_>,
) -> bool {
    let entry = reader.follows_json_entry().then(|| Entry::read(line.text())).flatten();
    let Some(entry) = entry else { return false };
    observers.summarize(line);
    observers.scan_entry(line, &entry);
    reader.next_json_entry(line, &entry);
    true
}

impl LineObservers<'_> {
    /// Searches the entry in `line` for signs and for the platform.
    pub(super) fn scan_entry(&mut self, line: Line<'_>, entry: &Entry<'_>) {
        let text = entry.to_text();
        let printed = line.with_text(message_in(line.text())).parsed_as(&text);
        if self.passes_over(printed) {
            return;
        }
        let alike = self.scanner.complete_line(printed);
        // A program's path and command line show the platform, and are the same in all its entries.
        let program = crc32fast::hash(entry.process().unwrap_or_default().as_bytes());
        if self.seen.insert(program.into()) {
            self.mentions.line(line);
        }
        self.find_platform(printed, alike);
    }
}
