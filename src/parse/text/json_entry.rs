//! Records the entries of `journalctl -o json`.

use super::Reader;
use crate::{
    bundle::Line,
    parse::journal::{Entry, message_in},
};

impl Reader {
    /// Whether the last line was an entry, so that another may go to [`Self::next_json_entry`].
    pub fn follows_json_entry(&self) -> bool {
        self.context.json_entry && !self.is_full && self.is_idle()
    }

    /// Like [`Self::line`], for an entry that the caller has parsed.
    pub fn next_json_entry(&mut self, line: Line<'_>, entry: &Entry<'_>) {
        self.extract.lines += 1;
        self.passage.output_lines += 1;
        self.keep_json_entry(line, entry);
    }

    pub(super) fn keep_json_entry(&mut self, line: Line<'_>, entry: &Entry<'_>) {
        let shown = line.with_text(message_in(line.text()));
        let is_known = entry.line().is_some_and(|read| self.keep_log(shown, &read));
        self.count(line, is_known);
        self.context.json_entry = true;
    }
}
