//! The catalog of etcd and kernel messages: each message's id, its wordings by version, and the
//! values that it contains.
//!
//! Rules refer to messages by id. Only this module knows the wordings, which differ between
//! versions.

mod beginnings;
mod catalogue;
mod claim;
pub(crate) mod compare;
mod find;
mod fit;
mod hit;
mod landmark;
mod prefix_cache;
mod quoted;
mod reason;
mod required;
mod template;
#[cfg(test)]
mod tests;

use super::MessageId;

pub use claim::is_guide;
pub use find::{
    Lookup, MsgCapture, Wordings, find_exit, find_fallback, find_fit, find_text, find_zap,
    word_before_colon, wordings_of_zap,
};
pub use fit::{Fit, PlaceholderSpan, SameWording};
pub use hit::{Hit, MeasureIndexes, Measures, MessageMatch, NAMING, Role, peer_among};
pub use landmark::Landmarks;
pub use prefix_cache::{PrefixCache, Scope, stable_zap_fit};
pub use quoted::{find_embedded, find_quoted, may_quote};
pub use reason::{Reason, reason_of};
pub use required::required_words;

/// The general meaning of a message, independent of any rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Class {
    /// Names a fault by itself.
    Fault,
    /// Something went wrong; the cause is elsewhere.
    Symptom,
    /// The process begins to run.
    Start,
    /// The member has joined the cluster. Logged only after the data directory was read.
    Serving,
    /// A link to a peer came up. Capture `peer`.
    PeerUp,
    /// A peer cannot be reached. Captures `peer`, and `error` where there is one.
    PeerDown,
    /// The process is stopping on request.
    Stop,
    /// Known to be harmless though it looks bad.
    Harmless,
    /// Neither good nor bad by itself.
    Context,
}

/// How a wording is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// As text: capnslog, Go's own log, a panic, or the journal without prefix.
    Text,
    /// As zap's `msg`, values in fields.
    Zap,
}

/// One wording of a message.
#[derive(Debug)]
pub struct Wording {
    /// Text or zap.
    pub form: Form,
    /// The text. `{name}` matches any text and captures it; `{}` matches without capturing. At the
    /// very start, a placeholder matches only one word, so that a sentence that mentions the
    /// message does not match.
    pub text: &'static str,
    /// zap only: fields that must contain a text for this wording to apply, as `(field, text)`.
    pub needs: &'static [(&'static str, &'static str)],
    /// zap only: captures that come from fields, as `(capture, field)`.
    pub fields: &'static [(&'static str, &'static str)],
    /// The first version that prints it, like `2.0`; or `kernel`, `systemd` or `k3s` for a message
    /// of that program.
    pub since: &'static str,
    /// The last version that prints it, like `3.4`; `HEAD` if current versions still do.
    pub until: &'static str,
    /// A real line from a recording or a public incident, unchanged except that a stack trace may
    /// be removed. Never generated from the template. Empty if none is available.
    pub sample: &'static str,
}

/// One message of etcd, under one name for all its wordings.
#[derive(Debug)]
pub struct Message {
    /// The id in kebab-case, like `wal-open-failed`.
    pub id: MessageId,
    /// The general meaning of the message.
    pub class: Class,
    /// Whether the process ends with it.
    pub fatal: bool,
    /// A one-sentence explanation.
    pub means: &'static str,
    /// The wordings, newest first.
    pub wordings: &'static [Wording],
}

/// Generated from the `*.txt` files of this folder, in file name order. `build/wordings.rs`
/// documents their format.
const MESSAGES: &[Message] = include!(concat!(env!("OUT_DIR"), "/messages.rs"));

/// All messages, in the order of the catalogue.
pub fn all() -> impl Iterator<Item = &'static Message> {
    MESSAGES.iter()
}

/// Returns the message with the given id.
pub fn by_id(id: MessageId) -> Option<&'static Message> {
    all().find(|message| message.id == id)
}
