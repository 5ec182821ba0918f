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
    let text = entry.to_text();
    let printed = as_printed(line, &text);
    let message = Reader::foreign_message_of(&entry);
    let passing = message.and_then(|it| observers.passes_over_unless_wanted(printed, it));
    if !passing.unwrap_or_else(|| observers.passes_over(printed)) {
        observers.scan_printed(line, printed, &entry);
    }
    match passing {
        Some(_) => reader.count_irrelevant(),
        None => reader.next_json_entry(line, &entry),
    }
    true
}

/// Returns a line that is read as `text`, and quoted from its message on.
fn as_printed<'a>(line: Line<'a>, text: &'a str) -> Line<'a> {
    line.with_text(message_in(line.text())).parsed_as(text)
}

impl LineObservers<'_> {
    /// Searches the entry in `line` for signs and for the platform.
    pub(super) fn scan_entry(&mut self, line: Line<'_>, entry: &Entry<'_>) {
        let text = entry.to_text();
        let printed = as_printed(line, &text);
        if !self.passes_over(printed) {
            self.scan_printed(line, printed, entry);
        }
    }

    fn scan_printed(&mut self, line: Line<'_>, printed: Line<'_>, entry: &Entry<'_>) {
        let alike = self.scanner.complete_line(printed);
        // A program's path and command line show the platform, and are the same in all its entries.
        let program = crc32fast::hash(entry.process().unwrap_or_default().as_bytes());
        if self.seen.insert(program.into()) {
            self.mentions.line(line);
        }
        self.find_platform(printed, alike);
    }
}
