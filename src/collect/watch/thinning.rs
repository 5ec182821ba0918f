//! Decides which samples are written: all of those around a trigger, and one in five otherwise.

use std::collections::VecDeque;

use super::{STEP_MS, usage::Usages};
use crate::recording::{Sample, Signal, SignalKind, format::Record};

/// The samples of 30 s. This many are written before and after a trigger.
pub(super) const SAMPLES_AROUND_TRIGGER: usize = 15;

/// The quiet samples that are written as one row.
const SAMPLES_IN_QUIET_ROW: u64 = 5;

/// The most programs that a row names for the disks, and the most for the CPUs.
const PROGRAMS_IN_ROW: usize = 4;

/// Holds the latest samples back until it is known whether a trigger follows them.
#[derive(Debug, Default)]
pub struct Thinning {
    held: VecDeque<(Sample, Usages)>,
    /// The number of samples, from the oldest held one on, that are written each as its own row.
    detailed: usize,
    /// The row in the making, and the number of samples in it.
    row: Option<(Sample, Usages, u64)>,
    has_written: bool,
}

impl Thinning {
    /// Takes a sample with what programs used since the one before, and returns the records that are
    /// ready to be written.
    pub fn push(&mut self, sample: Sample, used: Usages, is_bad: bool) -> Vec<Record> {
        self.held.push_back((sample, used));
        if is_bad {
            self.detailed = self.held.len() + SAMPLES_AROUND_TRIGGER;
        }
        let mut records = Vec::new();
        // The first row is the base of all differences, and samples near a trigger need not wait.
        while !self.held.is_empty()
            && (self.held.len() > SAMPLES_AROUND_TRIGGER || self.detailed > 0 || !self.has_written)
        {
            self.release(&mut records);
        }
        records
    }

    /// Returns the records of all samples that are still held.
    pub fn finish(&mut self) -> Vec<Record> {
        let mut records = Vec::new();
        while !self.held.is_empty() {
            self.release(&mut records);
        }
        self.write_row(&mut records);
        records
    }

    /// Moves the oldest held sample into the row, and writes the row if it is complete.
    fn release(&mut self, records: &mut Vec<Record>) {
        let Some((mut sample, mut used)) = self.held.pop_front() else { return };
        let mut count = 1;
        if let Some((earlier, used_earlier, counted)) = self.row.take() {
            for &signal in Signal::ALL.iter().filter(|signal| signal.kind() == SignalKind::Peak) {
                sample.set(signal, sample.get(signal).max(earlier.get(signal)));
            }
            used.merge(&used_earlier);
            count += counted;
        }
        self.row = Some((sample, used, count));
        if self.detailed > 0 || count >= SAMPLES_IN_QUIET_ROW || !self.has_written {
            self.write_row(records);
        }
        self.detailed = self.detailed.saturating_sub(1);
    }

    fn write_row(&mut self, records: &mut Vec<Record>) {
        let Some((sample, used, count)) = self.row.take() else { return };
        records.push(Record::Sample(Box::new(sample)));
        let programs = used.largest(PROGRAMS_IN_ROW, count * STEP_MS);
        records.extend(programs.into_iter().map(Record::Usage));
        self.has_written = true;
    }
}
