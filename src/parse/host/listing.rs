//! Parses `ls -l` of etcd's data directory, identifying WAL files and snapshots by the numbers in
//! their names.

use jiff::Timestamp;

use crate::{
    bundle::{Line, Quote},
    parse::{etcdctl::Quoted, log::When},
    sort::StableSort,
    text::Untrusted,
};

/// The maximum number of files kept from one listing. By default etcd keeps five of each kind.
const MAX_FILES: usize = 10_000;

/// A file in etcd's data directory, identified by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum File {
    /// `SEQUENCE-INDEX.wal`: a WAL file with the entries from about that index on.
    Wal {
        /// The file's sequence number.
        sequence: u64,
        /// The raft index at which it begins.
        index: u64,
    },
    /// `TERM-INDEX.snap`: a snapshot, whose index the database must have reached.
    Snap {
        /// The term of its last entry.
        term: u64,
        /// The raft index of its last entry.
        index: u64,
    },
    /// `INDEX.snap.db`: a database received from a leader.
    SnapDb {
        /// The raft index of its last entry.
        index: u64,
    },
    /// `TERM-INDEX.snap.broken`: a snapshot that etcd could not read and renamed.
    Broken {
        /// The raft index of its last entry.
        index: u64,
    },
    /// The database.
    Db,
}

/// The data directory files listed in one text.
#[derive(Clone, Debug, Default)]
pub struct Listing {
    files: Vec<(File, Quote)>,
    /// The line that names the `wal` folder, if it was listed.
    pub wal_folder: Option<Quote>,
    /// The line that names the `snap` folder, if it was listed.
    pub snap_folder: Option<Quote>,
    /// The first folder that `ls` named, with its line.
    top: Option<(Untrusted, Quote)>,
    /// The contents of that folder.
    contents: Contents,
    /// The part of the listing that is being read.
    part: Part,
    /// Whether the first folder itself has a `member`.
    has_own_member: bool,
    /// The last write to one of etcd's files, if the times have a zone.
    written: Option<Quoted<Timestamp>>,
    database_bytes: Option<u64>,
    /// The time at which it was made, if a collection made it.
    pub taken: Option<When>,
}

/// A part of a recursive listing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Part {
    /// The first folder.
    #[default]
    Top,
    /// A folder below it.
    Below,
    /// A folder of a copy of `member`, which etcd does not read.
    Copy,
}

/// The contents of a listed folder, as far as they concern etcd.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Contents {
    /// No row was read.
    #[default]
    Unknown,
    /// The folder does not exist.
    NoFolder,
    /// The folder has no `member` in it.
    NoMember,
    /// The folder has a `member` in it.
    Member,
}

impl Listing {
    /// Parses the next line. Returns true if it is part of a listing.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if let Some(folder) = missing_folder(text).filter(|_| self.top.is_none()) {
            (self.top, self.contents) = (Some((folder.into(), line.quote())), Contents::NoFolder);
            return true;
        }
        if let Some(folder) =
            text.strip_suffix(':').filter(|folder| folder.starts_with('/') && !folder.contains(' '))
        {
            self.part = self.part_of(folder);
            self.top.get_or_insert_with(|| (folder.into(), line.quote()));
            let place = match folder.rsplit('/').next().filter(|_| self.part != Part::Copy) {
                Some("wal") => &mut self.wal_folder,
                Some("snap") => &mut self.snap_folder,
                _ => return true,
            };
            place.get_or_insert_with(|| line.quote());
            return true;
        }
        // `find` prints paths and nothing else.
        let is_path = text.contains('/') && !text.contains([' ', ':']);
        if is_path && (text.ends_with("/member/wal") || text.ends_with("/member/snap")) {
            let place =
                if text.ends_with("wal") { &mut self.wal_folder } else { &mut self.snap_folder };
            place.get_or_insert_with(|| line.quote());
            return true;
        }
        let name = text.rsplit([' ', '/']).next().unwrap_or_default();
        let is_listed = is_row(text) || is_path && name != "db" && File::by_name(name).is_some();
        if is_listed && self.part == Part::Copy {
            return true;
        }
        if is_listed && name == "member" {
            self.has_own_member |= self.part == Part::Top;
            self.contents = Contents::Member;
        } else if self.contents == Contents::Unknown && (is_listed || text == "total 0") {
            self.contents = Contents::NoMember;
        }
        if !is_listed {
            return text.strip_prefix("total ").is_some_and(|blocks| {
                !blocks.is_empty() && blocks.bytes().all(|b| b.is_ascii_digit())
            });
        }
        if let Some(file) = File::by_name(name)
            && self.files.len() < MAX_FILES
        {
            self.files.push((file, line.quote()));
            self.note_size_and_time(file, line);
        }
        true
    }

    /// Returns the part to which the folder in a heading belongs.
    fn part_of(&self, folder: &str) -> Part {
        let Some((top, _)) = &self.top else { return Part::Top };
        let below = folder.strip_prefix(top.raw().trim_end_matches('/')).unwrap_or_default();
        let names: Vec<&str> = below.split('/').skip(1).collect();
        let is_copy = match names[..] {
            [.., holder, "snap" | "wal"] if holder != "member" && holder.contains("member") => true,
            // A WAL may have a folder of its own here, but only a copy has another `member`.
            [first, ..] if self.has_own_member && first != "member" => {
                names.contains(&"member") || names.contains(&"snap")
            }
            _ => false,
        };
        // `ls` lists the WAL of a copy right after its snapshots.
        let is_rest = self.part == Part::Copy
            && matches!(names[..], [.., holder, "wal"] if holder != "member");
        if is_copy || is_rest { Part::Copy } else { Part::Below }
    }

    /// Reads the columns of `ls -l --full-time`.
    fn note_size_and_time(&mut self, file: File, line: Line<'_>) {
        let columns: Vec<&str> = line.text().split_whitespace().collect();
        let [.., bytes, date, time, zone, _] = columns[..] else { return };
        let Some(written) = full_time(&format!("{date} {time} {zone}")) else { return };
        if file == File::Db {
            self.database_bytes = bytes.parse().ok();
        }
        if self.written.as_ref().is_none_or(|known| known.value < written) {
            self.written = Some(Quoted { value: written, quote: line.quote() });
        }
    }

    /// Returns the first folder that was listed.
    pub fn folder(&self) -> Option<&Untrusted> {
        self.top.as_ref().map(|(folder, _)| folder)
    }

    /// Returns the folder that holds the listed `member`.
    pub fn data_dir(&self) -> Option<&str> {
        self.wal_folder.iter().chain(&self.snap_folder).find_map(|quote| {
            let words = quote.excerpt().raw().trim().trim_end_matches(':');
            words.strip_suffix("/member/wal").or_else(|| words.strip_suffix("/member/snap"))
        })
    }

    /// Returns the last write to one of etcd's files.
    pub fn written(&self) -> Option<&Quoted<Timestamp>> {
        self.written.as_ref()
    }

    /// Returns the size of the database.
    pub fn database_bytes(&self) -> Option<u64> {
        self.database_bytes
    }

    /// Whether no etcd folder or file was listed.
    pub fn is_empty(&self) -> bool {
        self.files.is_empty() && self.wal_folder.is_none() && self.snap_folder.is_none()
    }

    /// Returns the listed folder with its line, if it is missing or holds nothing of etcd.
    pub fn folder_without_data(&self) -> Option<(&Untrusted, &Quote, Contents)> {
        let is_bare = matches!(self.contents, Contents::NoFolder | Contents::NoMember);
        let (folder, quote) = self.top.as_ref().filter(|_| is_bare && self.is_empty())?;
        Some((folder, quote, self.contents))
    }

    /// The files, in the order of the listing.
    pub fn files(&self) -> impl Iterator<Item = &(File, Quote)> {
        self.files.iter()
    }

    /// Returns the starting raft index and the line of the WAL file with the lowest sequence
    /// number.
    pub fn first_wal(&self) -> Option<(u64, &Quote)> {
        let wals = self.files.iter().filter_map(|(file, quote)| match file {
            File::Wal { sequence, index } => Some((*sequence, *index, quote)),
            _ => None,
        });
        wals.min_by_key(|(sequence, ..)| *sequence).map(|(_, index, quote)| (index, quote))
    }

    /// Returns the number of WAL files.
    pub fn wals(&self) -> usize {
        self.files.iter().filter(|(file, _)| matches!(file, File::Wal { .. })).count()
    }

    /// Returns the average number of raft entries per WAL file, measured over consecutive files,
    /// and the line of the last file.
    pub fn entries_per_wal(&self) -> Option<(u64, &Quote)> {
        /// etcd keeps five files unless it cannot remove older ones yet. With few files, one large
        /// request skews the average.
        const MIN_WAL_PAIRS: u64 = 8;
        let wal_position = |file: &File| {
            if let File::Wal { sequence, index } = file { Some((*sequence, *index)) } else { None }
        };
        let wals: Vec<_> = self
            .files
            .iter()
            .filter_map(|(file, quote)| Some((wal_position(file)?, quote)))
            .collect();
        let pairs = wals
            .iter()
            .zip(wals.iter().skip(1))
            .filter(|((before, _), (after, _))| before.0 + 1 == after.0);
        let (files, entries) = pairs.fold((0, 0), |(files, entries), ((before, _), (after, _))| {
            (files + 1, entries + after.1.saturating_sub(before.1))
        });
        (files >= MIN_WAL_PAIRS).then(|| entries / files).zip(wals.last().map(|(_, quote)| *quote))
    }

    /// Returns the `wal` folder's line if the folder has no WAL files although a database exists.
    /// etcd creates the folder together with its first file (`wal.Create` renames it into place),
    /// so the files must have been removed. A new member has no such folder.
    pub fn emptied_wal(&self) -> Option<&Quote> {
        let has_database = self.files.iter().any(|(file, _)| *file == File::Db);
        self.wal_folder.as_ref().filter(|_| self.wals() == 0 && has_database)
    }

    /// Returns the first WAL file after a gap in the sequence numbers.
    pub fn first_wal_after_gap(&self) -> Option<&Quote> {
        let mut wals: Vec<(u64, &Quote)> = Vec::new();
        for (file, quote) in &self.files {
            if let File::Wal { sequence, .. } = file {
                wals.push((*sequence, quote));
            }
        }
        wals.stable_sort_by_key(|(sequence, _)| *sequence);
        let mut pairs = wals.iter().zip(wals.iter().skip(1));
        pairs.find(|((before, _), (after, _))| after - before > 1).map(|(_, (_, quote))| *quote)
    }

    /// Returns the first broken snapshot if no intact snapshot is left.
    pub fn all_snaps_broken(&self) -> Option<&Quote> {
        let broken = self.files.iter().find(|(file, _)| matches!(file, File::Broken { .. }));
        broken.map(|(_, quote)| quote).filter(|_| !self.has_snap())
    }

    /// Whether an intact snapshot is listed.
    pub fn has_snap(&self) -> bool {
        self.files.iter().any(|(file, _)| matches!(file, File::Snap { .. }))
    }
}

impl File {
    fn by_name(name: &str) -> Option<Self> {
        if name == "db" {
            return Some(Self::Db);
        }
        let number = |text: &str| (text.len() == 16).then(|| u64::from_str_radix(text, 16).ok())?;
        if let Some(stem) = name.strip_suffix(".snap.db") {
            return Some(Self::SnapDb { index: number(stem)? });
        }
        if let Some((_, index)) =
            name.strip_suffix(".snap.broken").and_then(|stem| stem.split_once('-'))
        {
            return Some(Self::Broken { index: number(index)? });
        }
        let (stem, kind) = name.rsplit_once('.')?;
        let (first, second) = stem.split_once('-')?;
        let (first, second) = (number(first)?, number(second)?);
        match kind {
            "wal" => Some(Self::Wal { sequence: first, index: second }),
            "snap" => Some(Self::Snap { term: first, index: second }),
            _ => None,
        }
    }
}

/// Parses a time as `stat` and `ls --full-time` print it: `2026-03-04 10:00:00.250000000 +0800`.
pub(super) fn full_time(text: &str) -> Option<Timestamp> {
    let (time, zone) = text.rsplit_once(' ')?;
    format!("{time}{zone}").parse().ok()
}

/// Returns the path in `ls: cannot access '/var/lib/etcd': No such file or directory`. Before
/// coreutils 8.25 it has no quotation marks.
fn missing_folder(text: &str) -> Option<&str> {
    let (_, path) =
        text.strip_suffix(": No such file or directory")?.split_once("ls: cannot access ")?;
    Some(path.trim_matches('\''))
}

/// Matches `-rw------- 1 root root …`, also with an SELinux dot or an ACL plus after the mode.
fn is_row(text: &str) -> bool {
    let Some((mode, rest)) = text.split_once(' ') else { return false };
    let mode = mode.trim_end_matches(['.', '+', '@']);
    let is_mode = mode.len() == 10
        && mode.starts_with(['-', 'd', 'l', 'b', 'c', 'p', 's'])
        && mode.bytes().skip(1).all(|b| b"rwxsStT-".contains(&b));
    is_mode && rest.split_whitespace().count() >= 6
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn listing(text: &str) -> (Listing, usize) {
        let source = Source::new("data-dir.txt");
        let mut listing = Listing::default();
        let taken = (1..)
            .zip(text.lines())
            .filter(|(number, text)| listing.line(source.line(*number, text)))
            .count();
        (listing, taken)
    }

    #[test]
    fn files_are_known_by_their_names_in_every_form_of_the_listing() {
        let (listing, taken) = listing(
            "/var/lib/etcd/member/snap:\n\
             total 16428\n\
             -rw-r--r--. 1 root root     9243 Jul 27 16:07 0000000000000008-00000000036c4045.snap\n\
             -rw-r--r-- 1 root root 20480 2026-11-22 15:46:02.104512345 +0000 00000000036c4050.snap.db\n\
             -rw------- 1 etcd etcd 13684736 Aug  7 04:00 db\n\n\
             /var/lib/etcd/member/wal:\n\
             -rw------- 1 root root 64000776 Jul 27 08:39 000000000000035a-000000000367a171.wal\n\
             -rw------- 1 root root 64000000 Jul 27 14:52 0.tmp\n\
             -rw------- 1 root root 64000776 Jul 27 08:39 000000000000035b-000000000368a283.wal.broken\n",
        );
        assert_eq!(taken, 9);
        let files: Vec<File> = listing.files().map(|(file, _)| *file).collect();
        assert_eq!(
            files,
            [
                File::Snap { term: 8, index: 0x36c_4045 },
                File::SnapDb { index: 0x36c_4050 },
                File::Db,
                File::Wal { sequence: 0x35a, index: 0x367_a171 },
            ]
        );
        assert_eq!(listing.first_wal().map(|(index, _)| index), Some(0x367_a171));
        assert!(
            listing.has_snap() && listing.wal_folder.is_some() && listing.snap_folder.is_some()
        );
    }

    #[test]
    fn paths_of_find_are_a_listing_and_snapshots_can_all_be_broken() {
        let (listing, taken) = listing(
            "/var/lib/etcd/member/wal\n/var/lib/etcd/member/wal/000000000000035a-000000000367a171.wal\n\
             ./member/snap\n./member/snap/0000000000000008-00000000036c4045.snap.broken\n./member\nhttp://10.0.0.1:2379/db",
        );
        assert_eq!((taken, listing.wals(), listing.all_snaps_broken().is_some()), (4, 1, true));
    }

    #[test]
    fn logs_tables_and_prose_are_ignored() {
        let (listing, taken) = listing(
            "-- No entries --\n- member a is healthy and all is well here:\n-rw is a mode\nhttps://10.0.0.1:2379:\n\
             Nov 22 15:46:32 db03 etcd[6302]: etcd Version: 2.3.8\n",
        );
        assert_eq!((taken, listing.is_empty()), (0, true));
    }
}
