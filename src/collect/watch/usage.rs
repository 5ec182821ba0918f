//! Sums the disk and CPU use of programs, and selects those that are worth recording.

use std::{cmp::Reverse, collections::BTreeMap};

use crate::{recording::format::Usage, sort::StableSort};

/// A program that uses less than 1 % of one core is not recorded for its CPU time.
const MIN_CPU_MS_PER_SECOND: u64 = 10;

/// A program that reads and writes less than this is not recorded for its disk traffic.
const MIN_BYTES_PER_SECOND: u64 = 32 << 10;

/// The processes of one program in one unit or pod.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Program {
    pub name: String,
    pub unit: Option<String>,
}

/// CPU time and disk traffic.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Amount {
    pub cpu_ms: u64,
    pub bytes_read: u64,
    pub bytes_written: u64,
}

impl Amount {
    pub(super) fn plus(self, other: Self) -> Self {
        self.combine(other, u64::saturating_add)
    }

    /// Subtracts each part, stopping at zero.
    pub(super) fn minus(self, other: Self) -> Self {
        self.combine(other, u64::saturating_sub)
    }

    pub(super) fn disk_bytes(self) -> u64 {
        self.bytes_read.saturating_add(self.bytes_written)
    }

    fn combine(self, other: Self, by: fn(u64, u64) -> u64) -> Self {
        Self {
            cpu_ms: by(self.cpu_ms, other.cpu_ms),
            bytes_read: by(self.bytes_read, other.bytes_read),
            bytes_written: by(self.bytes_written, other.bytes_written),
        }
    }
}

/// The disk and CPU use of each program in a period.
#[derive(Clone, Debug, Default)]
pub struct Usages(BTreeMap<Program, Amount>);

impl Usages {
    pub(super) fn add(&mut self, program: &Program, amount: Amount) {
        if amount != Amount::default() {
            let sum = self.0.entry(program.clone()).or_default();
            *sum = sum.plus(amount);
        }
    }

    pub(super) fn subtract(&mut self, program: &Program, amount: Amount) {
        if let Some(sum) = self.0.get_mut(program) {
            *sum = sum.minus(amount);
        }
    }

    pub(super) fn merge(&mut self, other: &Self) {
        other.0.iter().for_each(|(program, amount)| self.add(program, *amount));
    }

    /// Returns the `count` largest users of the disks, then those of the CPUs. Programs that used
    /// little for a time of `length_ms` are left out.
    pub fn largest(&self, count: usize, length_ms: u64) -> Vec<Usage> {
        let top = |size: fn(Amount) -> u64, per_second: u64| {
            let floor = (per_second.saturating_mul(length_ms) / 1000).max(1);
            let mut all: Vec<_> = self.0.iter().filter(|(_, it)| size(**it) >= floor).collect();
            all.stable_sort_by_key(|(_, amount)| Reverse(size(**amount)));
            all.truncate(count);
            all
        };
        let mut chosen = top(Amount::disk_bytes, MIN_BYTES_PER_SECOND);
        for user in top(|amount| amount.cpu_ms, MIN_CPU_MS_PER_SECOND) {
            if !chosen.contains(&user) {
                chosen.push(user);
            }
        }
        let usage = |(program, amount): (&Program, &Amount)| Usage {
            program: program.name.clone(),
            unit: program.unit.clone(),
            cpu_ms: amount.cpu_ms,
            kib_read: amount.bytes_read >> 10,
            kib_written: amount.bytes_written >> 10,
        };
        chosen.into_iter().map(usage).collect()
    }
}
