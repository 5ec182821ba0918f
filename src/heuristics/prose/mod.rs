//! Finds signs in the sentences that people write around their evidence.

pub(crate) mod grammar;
pub(super) mod members_gone;
pub(super) mod paragraphs;
pub(crate) mod phrases;
