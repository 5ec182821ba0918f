//! The ids of messages and signs, as constants that `build/ids.rs` generates from the tables.

use std::fmt;

/// The names of all messages, sorted.
static MESSAGE_NAMES: &[&str] = include!(concat!(env!("OUT_DIR"), "/message_names.rs"));

/// The name of a message, like `wal-open-failed`. All values are in [`msg`], so an id always names
/// a message. It is stored as the name's rank, because ids are compared for every line of a log.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId(u16);

impl MessageId {
    /// The name as the catalogue spells it.
    pub const fn as_str(self) -> &'static str {
        match MESSAGE_NAMES.split_at_checked(self.0 as usize) {
            Some((_, [name, ..])) => name,
            _ => "",
        }
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl fmt::Debug for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self.as_str(), f)
    }
}

/// A constant for each message: `msg::WAL_OPEN_FAILED` for `[wal-open-failed]`.
pub mod msg {
    use super::MessageId;

    include!(concat!(env!("OUT_DIR"), "/message_ids.rs"));
}

/// A constant for each sign of `signs.toml`: `sign::MEMBER_SERVES` for `[member-serves]`.
pub mod sign {
    use crate::catalog::SignId;

    include!(concat!(env!("OUT_DIR"), "/sign_ids.rs"));
}
