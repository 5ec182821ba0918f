//! Finds signs (known symptoms) in the prose that users write around pasted logs and output.

pub(crate) mod grammar;
pub(super) mod members_gone;
pub(super) mod paragraphs;
#[cfg(test)]
mod phrase_index;
pub(crate) mod phrases;
pub(super) mod speech;
