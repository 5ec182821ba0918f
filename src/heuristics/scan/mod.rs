//! Finds signs in the lines of a text.

pub(super) mod defects;
mod foreign;
mod journal_end;
pub(super) mod kubernetes;
pub(super) mod line_cache;
mod line_signs;
pub(super) mod observed;
pub(super) mod programs;
mod replay;
pub(super) mod scanner;
mod subject;
mod wrapped;
mod writers;
