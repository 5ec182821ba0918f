//! Sums up the sound records of a WAL file, in bounded memory.

use super::frame::RecordType;
use crate::storage::{
    figures::{
        Damage, DamageKind, EntryDigests, EntryRun, Figure, HardState, Id, Member, MemberAction,
        MemberChange, RaftSnapshot, Wal,
    },
    protobuf::{self, Value},
    raft_snapshot::{self, Attributes},
};

/// Maximum number of terms that are kept apart. Older ones are joined, so that the log still shows
/// no gap.
const MAX_RUNS: usize = 1000;

/// Maximum number of changes of the membership that are kept: the last ones.
const MAX_CHANGES: usize = 128;

/// Maximum number of raft snapshots that are kept: the last ones.
const MAX_SNAPSHOTS: usize = 16;

/// The number of entries at the end that all have a digest. Each doubling of the distance from the
/// end halves the density.
const DENSE_ENTRIES: u64 = 64;

/// The number of digests at which the sample is thinned. A thinned one has at most half as many.
const MAX_DIGESTS: usize = 8192;

/// The state after the records so far.
#[derive(Debug, Default)]
pub(super) struct Content {
    pub wal: Wal,
    gap: Option<Damage>,
    snapshots: Vec<RaftSnapshot>,
    changes: Vec<MemberChange>,
    digests: Vec<(u64, u32)>,
}

/// Returns the term and index of an entry.
pub(super) fn term_and_index(entry: &[u8]) -> Option<(u64, u64)> {
    let ([_, term, index], _) = numbers_and_bytes(entry)?;
    Some((term, index))
}

/// Returns the integers in the fields 1 to 3, and the last field with bytes. All messages of the
/// WAL have this shape.
fn numbers_and_bytes(message: &[u8]) -> Option<([u64; 3], &[u8])> {
    let (mut numbers, mut bytes) = ([0; 3], &[][..]);
    for field in protobuf::fields(message) {
        match field.ok()? {
            (1, Value::Number(value)) => numbers[0] = value,
            (2, Value::Number(value)) => numbers[1] = value,
            (3, Value::Number(value)) => numbers[2] = value,
            (3 | 4, Value::Bytes(value)) => bytes = value,
            _ => {}
        }
    }
    Some((numbers, bytes))
}

fn push_bounded<T>(list: &mut Vec<T>, item: T, limit: usize) {
    if list.len() >= limit {
        list.remove(0);
    }
    list.push(item);
}

impl Content {
    /// Adds a record. Returns `None` if its data cannot be decoded.
    pub(super) fn take(&mut self, kind: RecordType, data: &[u8], offset: u64) -> Option<()> {
        let ([first, second, third], bytes) = numbers_and_bytes(data)?;
        match kind {
            RecordType::Crc => data.is_empty().then_some(())?,
            RecordType::Metadata => {
                (self.wal.member, self.wal.cluster) = (Some(Id(first)), Some(Id(second)));
            }
            RecordType::HardState => {
                self.wal.hard_state = Some(HardState { term: first, commit: third });
            }
            RecordType::Snapshot => {
                let snapshot = raft_snapshot::with_members(first, second, bytes);
                push_bounded(&mut self.snapshots, snapshot, MAX_SNAPSHOTS);
            }
            RecordType::Entry => {
                self.take_entry(second, third, bytes, offset);
                // etcd writes no entries of the kind 2, with which raft changes several members.
                if let Some(change) = (first == 1).then(|| member_change(third, bytes)).flatten() {
                    push_bounded(&mut self.changes, change, MAX_CHANGES);
                }
            }
        }
        Some(())
    }

    fn take_entry(&mut self, term: u64, index: u64, data: &[u8], byte: u64) {
        let before = index.saturating_sub(1);
        match self.wal.runs.last().map(|run| run.last) {
            Some(last) if last >= index => self.remove_from(index),
            // A snapshot from the leader stands for the entries that it skips.
            Some(last) if last < before && self.snapshots.iter().all(|it| it.index < before) => {
                self.gap.get_or_insert(Damage { kind: DamageKind::IndexGap, byte, page: None });
            }
            _ => {}
        }
        match self.wal.runs.last_mut() {
            Some(run) if run.term == term && run.last == before => run.last = index,
            _ => self.wal.runs.push(EntryRun { term, first: index, last: index }),
        }
        if self.wal.runs.len() > MAX_RUNS {
            let oldest = self.wal.runs.remove(0);
            if let Some(next) =
                self.wal.runs.first_mut().filter(|it| it.first.abs_diff(oldest.last) == 1)
            {
                next.first = oldest.first;
            }
        }
        // The term and data alone count, since releases may encode the rest differently.
        self.digests.push((index, crc32c::crc32c_append(term as u32, data)));
        if self.digests.len() >= MAX_DIGESTS {
            self.thin_digests();
        }
    }

    /// Removes the entries that a new leader has overwritten.
    fn remove_from(&mut self, index: u64) {
        self.wal.runs.truncate(self.wal.runs.partition_point(|run| run.first < index));
        if let Some(run) = self.wal.runs.last_mut() {
            run.last = run.last.min(index.saturating_sub(1));
        }
        self.changes.retain(|change| change.index < index);
        self.digests.truncate(self.digests.partition_point(|(at, _)| *at < index));
    }

    /// Keeps an index the longer, the more often 2 divides it. Members whose logs end at different
    /// indexes so keep the same ones.
    fn thin_digests(&mut self) {
        let last = self.digests.last().map_or(0, |(index, _)| *index);
        let reach = |index: u64| DENSE_ENTRIES << index.trailing_zeros().min(48);
        self.digests.retain(|(index, _)| last.saturating_sub(*index) < reach(*index));
    }

    pub(super) fn into_figures(mut self) -> Vec<Figure> {
        self.thin_digests();
        let mut figures: Vec<Figure> = self.gap.into_iter().map(Figure::Damage).collect();
        figures.push(Figure::Wal(self.wal));
        figures.extend(self.snapshots.into_iter().map(Figure::RaftSnapshot));
        figures.extend(self.changes.into_iter().map(Figure::MemberChange));
        if !self.digests.is_empty() {
            figures.push(Figure::EntryDigests(EntryDigests { entries: self.digests }));
        }
        figures
    }
}

fn member_change(index: u64, data: &[u8]) -> Option<MemberChange> {
    let ([_, action, id], context) = numbers_and_bytes(data)?;
    let action = match action {
        0 => MemberAction::Add,
        1 => MemberAction::Remove,
        2 => MemberAction::Update,
        3 => MemberAction::AddLearner,
        _ => return None,
    };
    let mut member = Member { id: Id(id), ..Member::default() };
    Attributes::add_to(&mut member, context);
    member.is_learner = action == MemberAction::AddLearner;
    Some(MemberChange { index, action, member })
}
