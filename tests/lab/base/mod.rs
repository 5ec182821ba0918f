//! The basics of all parts of the lab: programs of this machine, the store, and random numbers.

pub(crate) mod dice;
pub(crate) mod program;
pub(crate) mod request;
pub(crate) mod store;
