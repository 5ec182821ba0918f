//! Facts about consensus: terms, progress, timing, and the links between peers.

pub(super) mod links;
pub(super) mod outages;
pub(super) mod progress;
pub(super) mod terms;
pub(super) mod timing;
