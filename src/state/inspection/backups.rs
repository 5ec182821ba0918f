//! The age and the soundness of the last backup that `collect` found in a folder of snapshots.

use jiff::Timestamp;

use crate::{
    bundle::Quote,
    facts::{DataFile, Facts},
    state::files::backup::{Backup, Condition},
    storage::figures::{FileKind, Header},
    text::Untrusted,
};

/// The limit for a folder that shows no schedule: the time between two weekly inspections.
const DEFAULT_LIMIT_SECS: i64 = 7 * 86_400;

/// Snapshots that are closer together than this belong to one run, or were taken by hand.
const MIN_INTERVAL_SECS: i64 = 600;

/// The number of equal intervals that show a schedule.
const MIN_INTERVALS: usize = 3;

/// A file that looks damaged and is younger than this may belong to a job that is still running.
const WRITING_SECS: i64 = 60;

/// A smaller file cannot hold a snapshot. That of a cluster with 40 keys has 1.3 kB after gzip.
const MIN_SNAPSHOT_BYTES: u64 = 256;

/// The result of checking a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Soundness {
    /// All pages are sound, and so is its hash if it has one.
    Sound,
    /// It is cut, damaged or empty.
    Damaged,
    /// It was not read.
    Unchecked,
    /// None of its members is a member of this cluster.
    OtherCluster,
}

/// The newest backup of a host.
#[derive(Clone, Debug)]
pub struct LastBackup<'f> {
    /// The file and its condition.
    pub backup: Backup<'f>,
    /// The host that has it.
    pub host: Option<Untrusted>,
    /// When it was written.
    pub time: Timestamp,
    /// Its age when the folder was listed, by that host's clock.
    pub age_seconds: i64,
    /// The interval of the schedule, if the folder shows one.
    pub interval_seconds: Option<i64>,
    /// The age beyond which it is too old.
    pub limit_seconds: i64,
    /// The result of checking it.
    pub soundness: Soundness,
    /// The line with its time.
    pub quote: Quote,
}

impl LastBackup<'_> {
    /// Whether it is older than its limit.
    pub fn is_too_old(&self) -> bool {
        self.age_seconds > self.limit_seconds
    }
}

/// Returns the newest backup of all hosts, since one host's backup restores the whole cluster.
pub fn newest(facts: &Facts) -> Option<LastBackup<'_>> {
    let all = facts.last_backups.iter().filter_map(|file| last_backup(facts, file));
    all.max_by_key(|one| (one.soundness != Soundness::OtherCluster, one.time))
}

/// Returns the newest backup that was checked and found sound.
pub fn newest_intact(facts: &Facts) -> Option<LastBackup<'_>> {
    let all = facts.last_backups.iter().filter_map(|file| last_backup(facts, file));
    all.filter(|one| one.soundness == Soundness::Sound).max_by_key(|one| one.time)
}

/// Judges the newest backup of one folder.
pub fn last_backup<'f>(facts: &Facts, file: &'f DataFile) -> Option<LastBackup<'f>> {
    let listing = file.figures.backup_times.as_ref()?;
    let times = &listing.value.modified_unix;
    let newest = *times.first()?;
    let age_seconds = listing.value.listed_unix.saturating_sub(newest).max(0);
    let schedule = schedule(times);
    let (backup, header) = (Backup::of(file), &file.figures.header.value);
    let soundness = match backup.condition {
        Condition::Unread(_) => Soundness::Unchecked,
        Condition::Sound | Condition::NoHash if is_of_other_cluster(facts, file) => {
            Soundness::OtherCluster
        }
        Condition::Sound | Condition::NoHash => Soundness::Sound,
        // A message does not become a snapshot by being written further.
        _ if age_seconds < WRITING_SECS && header.kind != FileKind::Text => Soundness::Unchecked,
        Condition::NotASnapshot if may_be_encrypted(header) => Soundness::Unchecked,
        _ => Soundness::Damaged,
    };
    Some(LastBackup {
        host: file.node.clone(),
        time: Timestamp::from_second(newest).ok()?,
        age_seconds,
        interval_seconds: schedule.map(|(interval, _)| interval),
        limit_seconds: schedule.map_or(DEFAULT_LIMIT_SECS, |(_, limit)| limit),
        soundness,
        quote: listing.quote.clone(),
        backup,
    })
}

/// Whether a file that is no snapshot may be an encrypted one, or belong to another program.
fn may_be_encrypted(header: &Header) -> bool {
    !matches!(header.kind, FileKind::Empty | FileKind::Text) && header.bytes >= MIN_SNAPSHOT_BYTES
}

/// Returns the interval of a schedule and its limit, from times with the newest first. The limit
/// allows for one missed run, and for a pause as over a weekend.
fn schedule(times: &[i64]) -> Option<(i64, i64)> {
    let gaps = times.iter().zip(times.iter().skip(1)).map(|(new, old)| new.saturating_sub(*old));
    let mut gaps: Vec<i64> = gaps.filter(|gap| *gap >= MIN_INTERVAL_SECS - 60).collect();
    gaps.sort_unstable();
    let usual = *gaps.get(gaps.len() / 2)?;
    let regular = gaps.iter().filter(|gap| (**gap - usual).abs() <= usual / 10).count();
    let pause = gaps.iter().copied().filter(|gap| *gap <= DEFAULT_LIMIT_SECS / 2).max();
    let limit = usual.saturating_mul(2).max(pause.unwrap_or(0)).saturating_add(usual / 10);
    (regular >= MIN_INTERVALS && regular * 2 > gaps.len()).then_some((usual, limit))
}

fn is_of_other_cluster(facts: &Facts, file: &DataFile) -> bool {
    let stored = &file.figures.members;
    let ids: Option<Vec<u64>> = facts.members.iter().map(|member| member.id).collect();
    // A restore gives the members new ids, but they keep their names.
    let is_named = |name: &str| {
        facts.members.iter().any(|member| member.name.as_ref().is_some_and(|it| it.raw() == name))
    };
    let Some(ids) = ids.filter(|ids| !ids.is_empty() && facts.membership.is_some()) else {
        return false;
    };
    !stored.is_empty()
        && !stored.iter().any(|member| {
            ids.contains(&member.value.id.0) || member.value.name.as_deref().is_some_and(is_named)
        })
}

#[test]
fn a_schedule_needs_equal_intervals_and_allows_for_weekends() {
    let days = |days: &[i64]| schedule(&days.iter().map(|it| it * 86_400).collect::<Vec<_>>());
    assert_eq!(days(&[4, 3, 2, 1]), Some((86_400, 181_440)));
    assert_eq!(days(&[9, 8, 5, 4, 3, 2]), Some((86_400, 267_840)));
    assert_eq!(days(&[40, 31, 30, 2]), None);
    assert_eq!(schedule(&[30, 20, 10, 0]), None);
}
