//! Lets the caller pass over the records of other programs. It searches them for signs anyway, and
//! can look for the parsers' words in the same pass.

use super::Reader;
use crate::{
    bundle::Line,
    parse::{journal::Entry, repeated},
};

impl Reader {
    /// Yields the words without which no parser needs the record of another program.
    pub fn wanted_words() -> impl Iterator<Item = &'static str> {
        repeated::wanted_words().map(|(word, _)| word)
    }

    /// Whether a parser may need this message of another program.
    pub fn wants(message: &str) -> bool {
        repeated::has_wanted_word(message)
    }

    /// Returns the message of a line that follows one that was passed over, if it can be passed
    /// over too unless the reader [wants](Self::wants) that message.
    pub fn foreign_message<'t>(&mut self, line: Line<'t>) -> Option<&'t str> {
        self.repeated.foreign_message(line.number(), line.text(), self.context.text)
    }

    /// Like [`Self::foreign_message`], for an entry in JSON that follows another.
    pub fn foreign_message_of<'e>(entry: &'e Entry<'_>) -> Option<&'e str> {
        let message = entry.message();
        repeated::is_foreign(Some(entry.process()?), message).then_some(message)
    }
}
