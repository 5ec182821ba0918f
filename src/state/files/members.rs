//! Decides whether the files of a member hold together, so that etcd can start with them.

use crate::{
    bundle::Quote,
    catalog::Release,
    facts::{DataDir, DataFile, Facts, RaftLog},
    storage::figures::{DamageKind, RaftSnapshot},
};

/// The first release that takes its raft snapshot from the WAL, and needs no `.snap` file.
const WITHOUT_SNAP_FILES: Release = [3, 7, 0];

/// The first release that refuses a database older than its raft snapshot. Before it, a cluster
/// with only v2 keys has no consistent index.
const CHECKS_DATABASE: Release = [3, 2, 0];

/// The reason why a member must not be started with its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A record of the WAL is damaged.
    WalDamaged,
    /// The WAL has a hole. etcd may take it for the end, and drop what follows.
    WalHole,
    /// The WAL, or a file of it, is missing.
    WalMissing,
    /// The WAL ends before an entry that the member has committed or applied.
    WalShort,
    /// The `.snap` file from which the WAL goes on is missing or damaged.
    SnapMissing,
    /// The database is damaged.
    DbDamaged,
    /// The database is missing or empty.
    DbMissing,
    /// The database is older than the raft snapshot.
    DbOutdated,
    /// The database is sound, but its data differs from that of the other members.
    DataDiffers,
}

impl Fault {
    /// Whether a file shows the fault by itself, whichever others exist.
    fn is_within_one_file(self) -> bool {
        matches!(self, Self::WalDamaged | Self::WalHole | Self::DbDamaged)
    }
}

/// The state of a member's files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Condition<'f> {
    /// etcd starts with them, and loses nothing.
    Sound,
    /// They have a fault, which the line shows.
    Damaged(Fault, &'f Quote),
    /// A file was not read to its end.
    NotRead,
    /// A file is not in the evidence, and may exist all the same.
    Incomplete,
    /// They do not hold together, but the member serves: they were copied while it wrote to them.
    InUse,
}

impl Condition<'_> {
    /// Returns its name in JSON.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Sound => "sound",
            Self::NotRead => "not-read",
            Self::Incomplete => "incomplete",
            Self::InUse => "in-use",
            Self::Damaged(fault, _) => match fault {
                Fault::WalDamaged => "wal-damaged",
                Fault::WalHole => "wal-hole",
                Fault::WalMissing => "wal-missing",
                Fault::WalShort => "wal-short",
                Fault::SnapMissing => "snap-missing",
                Fault::DbDamaged => "db-damaged",
                Fault::DbMissing => "db-missing",
                Fault::DbOutdated => "db-outdated",
                Fault::DataDiffers => "data-differs",
            },
        }
    }

    /// Whether the files have a fault.
    pub fn is_damaged(&self) -> bool {
        matches!(self, Self::Damaged(..))
    }
}

/// Returns the state of the files of a data directory.
pub fn condition<'f>(facts: &'f Facts, dir: &'f DataDir) -> Condition<'f> {
    let files = Files { facts, dir };
    match files.check() {
        // A lost file may be the newest, so that the member has more than the rest shows.
        Ok(()) if dir.may_lack_files => Condition::Incomplete,
        Ok(()) => Condition::Sound,
        Err(Condition::Damaged(fault, _)) if dir.may_lack_files && !fault.is_within_one_file() => {
            Condition::Incomplete
        }
        Err(Condition::Damaged(..)) if dir.member.is_some_and(|at| facts.serves(at)) => {
            Condition::InUse
        }
        Err(condition) => condition,
    }
}

/// Whether the WAL was read, and no record or file is lacking between its first and its last.
pub fn has_unbroken_wal(facts: &Facts, dir: &DataDir) -> bool {
    let files = Files { facts, dir };
    dir.wal.iter().all(DataFile::is_read) && files.check_wal_files().is_ok()
}

/// Returns the sequence number and the first index in the name of a WAL file.
fn numbers_in_name(file: &DataFile) -> Option<(u64, u64)> {
    let (sequence, index) = file.name.raw().split_once(".wal")?.0.split_once('-')?;
    Some((u64::from_str_radix(sequence, 16).ok()?, u64::from_str_radix(index, 16).ok()?))
}

struct Files<'f> {
    facts: &'f Facts,
    dir: &'f DataDir,
}

type Checked<'f> = Result<(), Condition<'f>>;

impl<'f> Files<'f> {
    fn check(&self) -> Checked<'f> {
        let dir = self.dir;
        self.check_database_file()?;
        self.check_wal_files()?;
        if !dir.files().all(DataFile::is_read) {
            return Err(Condition::NotRead);
        }
        let quote = dir.quote().ok_or(Condition::Incomplete)?;
        let Some(first) = dir.wal.first() else {
            let is_known = self.would_be_sent(|other| !other.wal.is_empty());
            return Err(absent(is_known, Fault::WalMissing, quote));
        };
        let (_, first_index) = numbers_in_name(first).ok_or(Condition::Incomplete)?;
        let log = dir.log();
        if log.last().1 < dir.committed() {
            return Err(absent(self.is_wal_folder_sent(), Fault::WalShort, quote));
        }
        let start = self.starting_snapshot(&log);
        let newest = log.snapshots.iter().max_by_key(|it| it.value.index);
        let newest_index = newest.map_or(0, |it| it.value.index);
        let are_snaps_sent =
            !dir.snaps.is_empty() || self.would_be_sent(|other| !other.snaps.is_empty());
        let is_continued = |index: u64| index >= first_index.max(log.start());
        if !is_continued(start) {
            return Err(match newest.filter(|_| is_continued(newest_index)) {
                Some(record) => absent(are_snaps_sent, Fault::SnapMissing, &record.quote),
                None => {
                    let quote = &first.figures.header.quote;
                    absent(self.is_wal_folder_sent(), Fault::WalMissing, quote)
                }
            });
        }
        // A `.snap` file that was not sent would ask for a newer database.
        let applied = dir.consistent_index().unwrap_or(0);
        if !are_snaps_sent && start < newest_index && applied < newest_index {
            return Err(Condition::Incomplete);
        }
        self.check_database_age(start, quote)
    }

    fn check_database_file(&self) -> Checked<'f> {
        let is_written = |file: &&DataFile| file.is_read() && file.figures.header.value.bytes > 0;
        let Some(file) = self.dir.database.as_ref().filter(is_written) else { return Ok(()) };
        let figures = &*file.figures;
        let damage = figures.damage.iter().find(|it| it.value.kind != DamageKind::OneMetaPage);
        let is_other = self.dir.sound_database().is_none();
        let quote = damage.map(|it| &it.quote).or(is_other.then_some(&figures.header.quote));
        // A start that fails in an empty directory leaves a sound database without buckets.
        let is_empty = figures.database.as_ref().is_some_and(|it| it.value.entries == 0);
        let fault = if is_empty && damage.is_none() { Fault::DbMissing } else { Fault::DbDamaged };
        quote.map_or(Ok(()), |quote| Err(Condition::Damaged(fault, quote)))
    }

    /// Checks each file, and that it goes on from the one before. etcd reads all of them at its
    /// start, also those that a snapshot covers.
    fn check_wal_files(&self) -> Checked<'f> {
        for figures in self.dir.wal.iter().filter(|it| it.is_read()).map(|it| &*it.figures) {
            if let Some(damage) = figures.damage.first() {
                let is_hole = damage.value.kind == DamageKind::Hole;
                let fault = if is_hole { Fault::WalHole } else { Fault::WalDamaged };
                return Err(Condition::Damaged(fault, &damage.quote));
            }
            // etcd gives a file its name only after it has written the member's id.
            if figures.wal.as_ref().is_none_or(|wal| wal.value.member.is_none()) {
                return Err(Condition::Damaged(Fault::WalDamaged, &figures.header.quote));
            }
        }
        for (file, next) in self.dir.wal.iter().zip(self.dir.wal.iter().skip(1)) {
            let sequence = |file| numbers_in_name(file).map(|it| it.0).ok_or(Condition::Incomplete);
            if sequence(next)?.checked_sub(sequence(file)?) != Some(1) {
                let quote = &next.figures.header.quote;
                return Err(absent(self.is_wal_folder_sent(), Fault::WalMissing, quote));
            }
            let read = |file: &'f DataFile| file.figures.wal.as_ref().filter(|_| file.is_read());
            if let (Some(wal), Some(next)) = (read(file), read(next))
                && (wal.value.is_torn || wal.value.last_crc != next.value.first_crc)
            {
                return Err(Condition::Damaged(Fault::WalDamaged, &wal.quote));
            }
        }
        Ok(())
    }

    /// Returns the index from which etcd replays the log. It passes over a damaged `.snap` file,
    /// and over one that the WAL does not record.
    fn starting_snapshot(&self, log: &RaftLog<'_>) -> u64 {
        let release = self.dir.release().or_else(|| self.facts.stored_release());
        let needs_no_file = release.is_some_and(|it| it >= WITHOUT_SNAP_FILES);
        let has_file = |record: &RaftSnapshot| {
            let mut files = self.dir.snap_files().map(|it| (it.value.term, it.value.index));
            files.any(|position| position == (record.term, record.index))
        };
        let records = log.snapshots.iter().map(|it| &it.value);
        records.filter(|it| needs_no_file || has_file(it)).map(|it| it.index).max().unwrap_or(0)
    }

    /// Checks that a database has all that precedes the replay. If the whole log is replayed, etcd
    /// builds a missing one anew.
    fn check_database_age(&self, start: u64, of_wal: &'f Quote) -> Checked<'f> {
        let dir = self.dir;
        if dir.database.is_none() && !self.would_be_sent(|other| other.database.is_some()) {
            return Err(Condition::Incomplete);
        }
        let is_received = dir.received.iter().any(|file| {
            file.name.raw() == format!("{start:016x}.snap.db")
                && file.figures.damage.is_empty()
                && file.figures.database.is_some()
        });
        let applied = dir.consistent_index().unwrap_or(0);
        let is_unchecked = applied == 0 && dir.release().is_some_and(|it| it < CHECKS_DATABASE);
        if applied >= start || is_received || is_unchecked {
            return Ok(());
        }
        let of_empty = dir.database.as_ref().map(|file| &file.figures.header.quote);
        Err(match dir.sound_database() {
            Some(database) => Condition::Damaged(Fault::DbOutdated, &database.quote),
            None => Condition::Damaged(Fault::DbMissing, of_empty.unwrap_or(of_wal)),
        })
    }

    /// Whether files of a kind would be in the evidence if they existed: `collect` looked for them,
    /// or this is a copy of etcd's folder and the copy of another member has them.
    fn would_be_sent(&self, has_them: impl Fn(&DataDir) -> bool) -> bool {
        let is_copy = self.dir.folder.raw().ends_with("member");
        self.dir.is_collected() || is_copy && self.facts.data_dirs.iter().any(has_them)
    }

    /// Whether the WAL came in its folder. Loose files were picked by hand.
    fn is_wal_folder_sent(&self) -> bool {
        self.dir.wal.iter().all(|file| file.path().rsplit('/').nth(1) == Some("wal"))
    }
}

/// Returns the fault of a file that is absent, if it is known not to exist.
fn absent(is_known: bool, fault: Fault, quote: &Quote) -> Condition<'_> {
    if is_known { Condition::Damaged(fault, quote) } else { Condition::Incomplete }
}
