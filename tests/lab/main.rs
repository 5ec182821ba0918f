//! The lab: real etcd clusters with injected faults on one machine. `tests/lab/README.md` lists its
//! parts.
//!
//! Needs root, namespaces, loop devices, and what `tests/run` installs. All traffic stays within
//! namespaces; nothing is left over, however a test ends.

#![expect(
    clippy::disallowed_methods,
    reason = "the lab runs programs, reads the clock, and writes files of its nodes"
)]
#![expect(
    clippy::panic,
    clippy::indexing_slicing,
    reason = "the lab is a test: what goes wrong in it ends it, with the place"
)]

mod bare;
mod base;
mod collector;
#[path = "../support/recorded.rs"]
mod recorded;
mod selftest;
mod trials;
#[path = "../support/violations.rs"]
mod violations;
