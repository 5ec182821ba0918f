//! Fault injection. Each function returns a sentence that describes what it did, for the events of
//! a trial.

pub(crate) mod client;
pub(crate) mod clock;
pub(crate) mod damage;
pub(crate) mod disk;
pub(crate) mod group;
pub(crate) mod kernel;
pub(crate) mod member;
pub(crate) mod network;
pub(crate) mod process;
pub(crate) mod quota;
pub(crate) mod start;
pub(crate) mod wal;

/// A guard that ends a fault when it is dropped.
pub(crate) type FaultGuard = Box<dyn std::any::Any>;
