//! The state of the cluster: which member was in which state, when, and according to whom.
//!
//! Rules and heuristics say why something is wrong. They read everything else from this module.

pub mod age;
pub mod applications;
pub mod claims;
pub mod clients;
pub mod continuity;
pub mod copies;
pub mod episodes;
pub mod failed_requests;
pub mod files;
pub mod good_signs;
pub mod history;
pub mod impact;
pub mod inspection;
pub mod limits;
pub mod members;
pub mod preconditions;
pub mod present;
pub mod recorded;
pub mod serving;
mod stalls;
pub mod status;
pub mod story;
pub mod witness;
