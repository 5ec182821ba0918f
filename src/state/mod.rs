//! The state of the cluster: which member was in which state, when, and according to whom.
//!
//! Rules and heuristics say why something is wrong. They read everything else from this module.

pub mod impact;
pub mod members;
