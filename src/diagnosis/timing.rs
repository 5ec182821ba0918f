//! The claim about the duration of a member's disk operations.

use serde::Serialize;

use super::{Claim, Claims, Quantile, Subject};
use crate::text::Untrusted;

/// The durations of one kind of operation in one window.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Timing {
    /// `wal_fsync` or `backend_commit`.
    pub quantity: &'static str,
    /// `since start` or `between samples`.
    pub window: &'static str,
    /// The number of operations.
    pub samples: u64,
    /// The slow end of the durations.
    #[serde(flatten)]
    pub tail: Tail,
}

/// The slow end of a histogram, under the name that its number of samples allows.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Tail {
    /// The bucket of the 99th percentile.
    P99(Quantile),
    /// The bucket of the slowest operation.
    Slowest(Quantile),
}

impl Tail {
    /// Among fewer operations, the rank of the 99th percentile is that of the slowest one.
    pub const MIN_SAMPLES_FOR_P99: u64 = 100;

    /// Names the bucket that has the rank of the 99th percentile.
    pub fn of(samples: u64, bucket: Quantile) -> Self {
        if samples < Self::MIN_SAMPLES_FOR_P99 { Self::Slowest(bucket) } else { Self::P99(bucket) }
    }

    /// Returns the bucket.
    pub fn bucket(self) -> Quantile {
        let (Self::P99(bucket) | Self::Slowest(bucket)) = self;
        bucket
    }

    /// Returns the 99th percentile, if there were enough operations for one.
    pub fn p99(self) -> Option<Quantile> {
        matches!(self, Self::P99(_)).then(|| self.bucket())
    }
}

impl Claim<Timing> {
    /// Returns the member that was measured, if it is known.
    pub fn member(&self) -> Option<&Untrusted> {
        if let Subject::Member(key) = &self.about { Some(key) } else { None }
    }
}

impl Claims {
    /// Returns a member's measurement in a window, or else in the other one.
    pub fn timing(
        &self,
        member: Option<&Untrusted>,
        quantity: &str,
        window: &str,
    ) -> Option<&Timing> {
        let own = self.measurements.iter().filter(|claim| claim.member() == member);
        let timings = own.map(|claim| &claim.value).filter(|timing| timing.quantity == quantity);
        timings.min_by_key(|timing| timing.window != window)
    }
}
