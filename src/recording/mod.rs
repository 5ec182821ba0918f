//! Measurements over time: what is measured, how it is written down, and which values are bad.
//!
//! `watch` and `collect --prometheus` both write recordings, and `analyze` reads them, so
//! the site and the support desk use the same signals and the same triggers.

mod columns;
pub mod format;
mod interval;
pub mod metrics;
mod signal;
mod trigger;

pub use interval::{Differences, Interval, Sample};
pub use signal::{Signal, SignalKind};
pub use trigger::{Trigger, Triggers};
