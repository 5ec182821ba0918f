//! The output of a host's own tools.

pub mod df;
pub mod kernel;
pub mod listing;
pub mod ping;
pub(super) mod rows;
pub mod services;
