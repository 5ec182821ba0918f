//! Restores a log from the form in which a log store or a viewer exports it. It knows no products:
//! it looks for a logger's record behind any prefix, in any JSON string and in any column.

mod container;
mod escapes;
mod fields;
mod found;
mod json;
mod labels;
mod order;
mod prefix;
mod probe;
mod table;
mod unpack;

pub use order::Sequence;
pub use prefix::Prefixes;
pub use probe::{ExportForm, detect_export};
pub use unpack::{Unpacked, Unpacker, is_docker_log};

use self::labels::Labels;
use crate::bundle::OwnedLine;

/// Common names of the key or column that holds the log line, in lower case.
const LINE_KEYS: &[&str] = &[
    "message",
    "@message",
    "msg",
    "_msg",
    "log",
    "line",
    "_raw",
    "text",
    "textpayload",
    "body",
    "content",
    "meldung",
    "nachricht",
    "消息",
    "日志",
    "日志内容",
    "内容",
];

/// A line on its way from an export to the parsers.
#[derive(Debug)]
pub struct Entry {
    line: OwnedLine,
    /// The store's labels; `None` for a line that had none.
    labels: Option<Labels>,
    /// Whether the line follows the previous one within the same string or cell.
    continues: bool,
}

impl Entry {
    /// The line as the program wrote it.
    pub fn line(&self) -> &OwnedLine {
        &self.line
    }

    /// Whether the line's labels name the pod that the kubelet starts for etcd.
    pub fn is_from_static_pod(&self) -> bool {
        self.labels.as_ref().and_then(Labels::node_of_static_pod).is_some()
    }

    /// Whether a store gave the line a time. Such a line is no prompt or heading, whatever it says.
    pub fn is_stored(&self) -> bool {
        self.labels.as_ref().is_some_and(|labels| labels.time.is_some())
    }
}
