//! Finds signs in the lines of a text.

pub(super) mod certificate_dates;
pub(super) mod defects;
pub(super) mod differing_answers;
pub(super) mod key_counts;
pub(super) mod key_gone;
pub(super) mod latency;
pub(super) mod line_cache;
pub(super) mod observed;
pub(super) mod programs;
pub(super) mod scanner;
mod subject;
