//! The reason why an entry was not read in full: its words for people, and its kind for the program.

use std::{fmt, io};

/// The kind of reason why an entry was not read in full.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum UnreadKind {
    /// The entry or its archive ends early.
    CutOff,
    /// The entry can be read once the user has unpacked it.
    NeedsUnpacking,
    /// The entry is a program, its database, a special file or empty.
    NoEvidence,
    /// The entry was read to its end, except for the ends of overlong lines.
    LongLines,
    /// This user may not read the entry.
    Denied,
    /// Any other reason.
    Other,
}

impl UnreadKind {
    /// Returns a reason of this kind.
    pub(super) fn reason(self, text: impl Into<String>) -> Reason {
        Reason { kind: self, text: text.into() }
    }
}

/// A reason, worded as the end of a sentence. It can pass through a reader inside an [`io::Error`].
#[derive(Clone, Debug)]
pub(super) struct Reason {
    pub(super) kind: UnreadKind,
    pub(super) text: String,
}

impl Reason {
    /// Returns the reason with these words for an error. Its kind is that of the error, or else
    /// `usual`.
    pub(super) fn of_error(error: &io::Error, usual: UnreadKind, text: impl Into<String>) -> Self {
        let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<Self>());
        let kind = match inner.map(|reason| reason.kind) {
            Some(kind) if kind != UnreadKind::Other => kind,
            _ if error.kind() == io::ErrorKind::PermissionDenied => UnreadKind::Denied,
            _ => usual,
        };
        kind.reason(text)
    }
}

impl From<String> for Reason {
    fn from(text: String) -> Self {
        UnreadKind::Other.reason(text)
    }
}

impl From<&str> for Reason {
    fn from(text: &str) -> Self {
        UnreadKind::Other.reason(text)
    }
}

impl From<io::Error> for Reason {
    fn from(error: io::Error) -> Self {
        Self::of_error(&error, UnreadKind::Other, error.to_string())
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl std::error::Error for Reason {}
