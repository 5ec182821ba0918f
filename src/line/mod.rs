//! Reads the time, the level and the kind of a single line, for the layout, the parsers and the
//! heuristics alike.

pub(crate) mod date;
pub(crate) mod date_prefix;
pub(crate) mod digits;
pub(crate) mod journal_header;
pub(crate) mod kind;
pub(crate) mod level;
pub(crate) mod metric;
pub mod month;
pub(crate) mod stamp;
pub(crate) mod time;
