//! Finds signs (known symptoms) in the prose that users write around pasted logs and output.

pub(crate) mod grammar;
pub(super) mod members_gone;
pub(super) mod paragraphs;
pub(crate) mod phrases;
