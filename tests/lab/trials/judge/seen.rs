//! The probe's view of the time of one collection.

use jiff::Timestamp;
use serde_json::Value;

use super::naming::is_key_of;
use crate::trials::truth::{Cause, Collection, Sample, Truth};

/// The tolerance of a time. The probe looks once a second, and a write fails only at its timeout.
pub(super) const TOLERANCE_MS: u64 = 5_000;

/// Faults of one member that can slow down the writes through all.
const SLOWING_FAULTS: [&str; 4] =
    ["config.heartbeat", "cpu.starvation", "disk.slow-commit", "disk.slow-fsync"];

/// The truth, as far as it concerns the report on one collection.
pub(super) struct Seen<'t> {
    pub(super) truth: &'t Truth,
    pub(super) causes: &'t [Cause],
    pub(super) collection: &'t Collection,
}

/// Whether a member answered a write, if only to refuse it for the quota or for want of a login.
pub(super) fn answers(sample: &Sample) -> bool {
    sample.write_ms.is_some() || sample.is_full || sample.needs_login
}

impl<'t> Seen<'t> {
    pub(super) fn names(&self) -> impl Iterator<Item = &'t str> + use<'t> {
        self.truth.members.iter().map(|member| member.name.as_str())
    }

    /// Returns the member that a report's key stands for, by its name, address or present ID.
    pub(super) fn member(&self, key: &Value) -> Option<&'t str> {
        let key = key.as_str()?;
        self.names().find(|name| is_key_of(self.truth, name, key) || self.id_of(name) == Some(key))
    }

    /// Returns the last ID that a member gave, up to the end of the collection.
    pub(super) fn id_of(&self, name: &str) -> Option<&'t str> {
        let samples = self.between(name, 0, self.collection.to_ms);
        samples.into_iter().rev().find_map(|sample| sample.id.as_deref())
    }

    pub(super) fn between(&self, name: &str, from_ms: u64, to_ms: u64) -> Vec<&'t Sample> {
        let is_own = |it: &&Sample| it.member == name && (from_ms..=to_ms).contains(&it.at_ms);
        self.truth.samples.iter().filter(is_own).collect()
    }

    /// Returns the looks at a member around the collection.
    pub(super) fn samples_of(&self, name: &str) -> Vec<&'t Sample> {
        let from_ms = self.collection.from_ms.saturating_sub(TOLERANCE_MS);
        self.between(name, from_ms, self.collection.to_ms + TOLERANCE_MS)
    }

    /// Whether a member was watched, and each look at it fulfils a condition.
    pub(super) fn always(&self, name: &str, holds: impl Fn(&Sample) -> bool) -> bool {
        let samples = self.samples_of(name);
        !samples.is_empty() && samples.into_iter().all(holds)
    }

    /// Whether a present fault is on this member, or on the whole cluster.
    pub(super) fn is_victim(&self, name: &str) -> bool {
        let hits = |it: &Cause| it.victims.is_empty() || it.victims.iter().any(|own| own == name);
        self.causes.iter().any(hits)
    }

    /// Whether the lab knows that a member has no fault, and the member took each write.
    pub(super) fn is_sound(&self, name: &str) -> bool {
        self.truth.plot.is_some()
            && !self.is_victim(name)
            && self.always(name, |sample| sample.write_ms.is_some())
    }

    /// Whether a code names a present fault.
    pub(super) fn has_fault(&self, code: &str) -> bool {
        self.causes.iter().flat_map(|cause| &cause.codes).any(|right| right == code)
    }

    pub(super) fn has_slowing_fault(&self) -> bool {
        SLOWING_FAULTS.iter().any(|code| self.has_fault(code))
    }

    /// Reads a report's time, unless the lab has shifted a clock that it may come from.
    pub(super) fn time_ms(&self, time: &Value) -> Option<u64> {
        let time: Timestamp = time.as_str()?.parse().ok()?;
        u64::try_from(time.as_millisecond()).ok().filter(|_| !self.has_fault("clock.skew"))
    }
}
