//! Reads etcd's own files into figures, and records one row for each file. The files themselves
//! never enter a bundle.

mod backup;
mod last_backup;
mod member;

use std::{
    io,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
        mpsc::{RecvTimeoutError, Sender, channel},
    },
    thread,
    time::Duration,
};

pub(super) use last_backup::{BackupFolders, SHARED_FOLDER};
pub use member::MemberFolders;

use super::{
    ByteBudget, DEADLINE_REASON, SIGNAL_REASON, Step,
    process::Sink,
    record::Recorder,
    row::{Runner, clock, record_output, set_state},
    timestamp,
};
use crate::{
    bundle::{Row, RowState},
    storage::figures::{FORMAT, Figure, FileKind, Header, SUFFIX, Unread, to_text},
    text::without_errno,
};

/// The kind of the rows that hold figures.
pub const FILES: &str = "files";

/// The reason recorded, by both the program and the script, for the files of a running member.
pub(super) const RUNNING_REASON: &str = "the member is running, so its files are not read";

/// The reason that the script records for the files of a member that is not running.
pub const SCRIPT_REASON: &str =
    "the script cannot read etcd's own files: etcd-triage collect can, when it is run on this host";

/// The `nice` value of the reading thread: it gets only the time that no other program wants.
const IDLE_NICENESS: i32 = 19;

/// The time for listing a folder. It is that of the row which lists the data directory.
const LISTING_TIMEOUT: Duration = Duration::from_secs(5);

/// The time that a cancelled reader has to hand over the files that it has finished.
const CANCEL_GRACE: Duration = Duration::from_secs(1);

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The files that a step reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileSource {
    /// The files of a member, unless it is running.
    Member(MemberFolders),
    /// The backup with this path.
    Backup(String),
    /// The newest snapshot in some folders.
    LastBackup(BackupFolders),
}

impl FileSource {
    /// Whether this is the folder of `--backup-dir`.
    pub(super) fn is_backup_dir(&self) -> bool {
        matches!(self, Self::LastBackup(source) if source.is_given)
    }

    /// Returns the folders or the file that are read.
    pub fn paths(&self) -> Vec<String> {
        match self {
            Self::Member(folders) => {
                [&folders.data].into_iter().chain(&folders.wal).cloned().collect()
            }
            Self::Backup(file) => vec![file.clone()],
            Self::LastBackup(source) => source.folders.clone(),
        }
    }
}

/// A file that is to be read.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ListedFile {
    path: PathBuf,
    /// The text that its row's path adds to that of the step, such as `/snap/db`.
    name: String,
    /// Its kind, going by its name.
    kind: FileKind,
    bytes: u64,
}

/// The result of reading a file.
#[derive(Debug)]
struct Reading {
    file: ListedFile,
    figures: Vec<Figure>,
    /// The system's error, if the file could not be opened.
    error: Option<io::Error>,
    /// The age of a backup that the operator named.
    age_seconds: Option<u32>,
}

impl Reading {
    fn new(file: ListedFile, figures: Vec<Figure>) -> Self {
        Self { file, figures, error: None, age_seconds: None }
    }

    /// Returns the figures of a file that was not read. Without them it would seem to be missing.
    fn unread(file: &ListedFile, why: Unread) -> Self {
        let (kind, bytes) = (file.kind, file.bytes);
        let header = Header { format: FORMAT, kind, bytes, packed: None, unread: Some(why) };
        Self::new(file.clone(), vec![Figure::EtcdFile(header)])
    }

    fn failed(file: &ListedFile, error: io::Error) -> Self {
        Self { error: Some(error), ..Self::unread(file, Unread::ReadError) }
    }

    fn why_unread(&self) -> Option<Unread> {
        match self.figures.first() {
            Some(Figure::EtcdFile(header)) => header.unread,
            _ => None,
        }
    }
}

/// The state and the reason of a step that has no figures at all.
type NoFigures = (RowState, String);

/// Returns the state of a row whose file or folder could not be opened.
fn state_of(error: &io::Error) -> RowState {
    match error.kind() {
        io::ErrorKind::PermissionDenied => RowState::Denied,
        _ => RowState::Failed,
    }
}

/// A message from the reading thread.
enum Message {
    /// The result if the thread should hang from now on.
    SoFar(Vec<Reading>),
    Done(Result<Vec<Reading>, NoFigures>),
}

/// The reading thread's connection to the collection.
struct Worker {
    messages: Sender<Message>,
    is_cancelled: Arc<AtomicBool>,
}

impl Worker {
    fn is_cancelled(&self) -> bool {
        self.is_cancelled.load(Ordering::Relaxed)
    }

    /// Announces the files that are about to be read.
    fn announce(&self, files: &[ListedFile]) {
        let unread = files.iter().map(|file| Reading::unread(file, Unread::Deadline));
        // The receiver is gone if the thread was abandoned.
        let _ = self.messages.send(Message::SoFar(unread.collect()));
    }
}

/// Reads the files of a step, and returns the rows that replace its `planned` row. `is_answering`
/// tells whether this host's member has answered requests. Fails only if the output cannot be
/// written.
pub(super) fn gather(
    runner: &Runner<'_>,
    (step, source): (&Step, &FileSource),
    planned: &Row,
    is_answering: bool,
    room: &mut ByteBudget,
) -> io::Result<Vec<Row>> {
    let (started, begun) = (timestamp(), clock());
    // Backups may be kept elsewhere, so a collection is complete without the last one.
    let is_optional = matches!(source, FileSource::LastBackup(_));
    let readings = match read_in_background(runner, step, source, is_answering) {
        Ok(readings) => readings,
        Err((state, why)) => {
            let mut row = planned.clone();
            let is_skipped = is_optional && state != RowState::Empty;
            set_state(&mut row, if is_skipped { RowState::Skipped } else { state }, why);
            return Ok(vec![row]);
        }
    };
    let mut rows = Vec::new();
    for reading in readings {
        let stem = planned.path.strip_suffix(SUFFIX).unwrap_or(&planned.path);
        let mut row = Row {
            path: format!("{stem}{}{SUFFIX}", reading.file.name),
            reads: vec![reading.file.path.to_string_lossy().into_owned()],
            started: Some(started.clone()),
            age_seconds: reading.age_seconds,
            ..planned.clone()
        };
        let max_bytes = room.keep(step.kind, step.keep).map_or(0, |keep| keep.cap());
        let fits = to_text(&reading.figures).len() as u64 <= max_bytes;
        if is_optional && !fits {
            set_state(&mut row, RowState::Skipped, reason(Unread::NoRoom).to_owned());
            row.reads.clone_from(&planned.reads);
            rows.push(row);
            continue;
        }
        let is_kept = fits || reading.why_unread().is_some();
        let reading =
            if is_kept { reading } else { Reading::unread(&reading.file, Unread::NoRoom) };
        record(runner, step, &reading, &mut row)?;
        if is_optional {
            // Its times are there in any case. Its name may hold that of a host or a customer.
            (row.state, row.why) = (Some(RowState::Collected), None);
            row.reads.clone_from(&planned.reads);
        }
        room.spend(step.kind, row.bytes.unwrap_or_default());
        rows.push(row);
    }
    // The files are read and checked together, so the last row has the time of all.
    if let Some(last) = rows.last_mut() {
        last.ms = Some(u64::try_from(begun.elapsed().as_millis()).unwrap_or(u64::MAX));
    }
    Ok(rows)
}

/// Reads on a separate thread, which is abandoned if the disk hangs.
fn read_in_background(
    runner: &Runner<'_>,
    step: &Step,
    source: &FileSource,
    is_answering: bool,
) -> Result<Vec<Reading>, NoFigures> {
    let (messages, received) = channel();
    let is_cancelled = Arc::new(AtomicBool::new(false));
    let worker = Worker { messages, is_cancelled: Arc::clone(&is_cancelled) };
    let (source, spool_folder) = (source.clone(), runner.job.target.spool());
    let work = move || {
        // Linux keeps this value for each thread. The disk priority is inherited.
        let _ = rustix::process::setpriority_process(None, IDLE_NICENESS);
        let result = match &source {
            FileSource::Member(folders) => member::read(folders, is_answering, &worker),
            FileSource::Backup(file) => {
                Ok(backup::read_with_age(file.as_ref(), &spool_folder, &worker))
            }
            FileSource::LastBackup(source) => last_backup::read(source, &spool_folder, &worker),
        };
        let _ = worker.messages.send(Message::Done(result));
    };
    thread::Builder::new().spawn(work).map_err(|error| {
        (RowState::Failed, format!("could not be started: {}", without_errno(&error)))
    })?;
    let deadline = runner.stop.deadline(step.timeout);
    let listing_deadline = clock() + LISTING_TIMEOUT + member::RESTART_WAIT;
    let (mut so_far, mut cancelled_at) = (None, None);
    loop {
        match received.recv_timeout(POLL_INTERVAL) {
            Ok(Message::Done(result)) => return result,
            Ok(Message::SoFar(readings)) => so_far = Some(readings),
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => break,
        }
        let end = if so_far.is_some() { deadline } else { deadline.min(listing_deadline) };
        if runner.stop.is_requested() || clock() >= end {
            is_cancelled.store(true, Ordering::Relaxed);
            let waited = cancelled_at.get_or_insert_with(clock).elapsed();
            if waited >= CANCEL_GRACE || runner.stop.is_immediate() {
                break;
            }
        }
    }
    so_far.ok_or_else(|| {
        (RowState::TimedOut, format!("could not be read within {} s", LISTING_TIMEOUT.as_secs()))
    })
}

/// Writes the figures of a file, redacted, and sets the state of its row.
fn record(runner: &Runner<'_>, step: &Step, reading: &Reading, row: &mut Row) -> io::Result<()> {
    let path = runner.spool.prepare_path(&row.path)?;
    let mut out = Recorder::new(path, step.keep, runner.redactor, None);
    out.take(to_text(&reading.figures).as_bytes())?;
    let (state, why) = match (&reading.error, reading.why_unread()) {
        (Some(error), _) => (state_of(error), Some(without_errno(error))),
        (None, None) => (RowState::Collected, None),
        (None, Some(Unread::Deadline)) if runner.stop.is_requested() => {
            (RowState::Skipped, Some(SIGNAL_REASON.to_owned()))
        }
        (None, Some(Unread::Deadline)) => (RowState::Skipped, Some(DEADLINE_REASON.to_owned())),
        (None, Some(unread)) => (RowState::Failed, Some(reason(unread).to_owned())),
    };
    (row.state, row.why) = (Some(state), why);
    record_output(out.finish()?, row);
    let counts = runner.redactor.borrow_mut().take_counts();
    row.redactions = counts.into_iter().map(|(kind, count)| (kind.to_owned(), count)).collect();
    Ok(())
}

fn reason(unread: Unread) -> &'static str {
    match unread {
        Unread::Changed => "it changed while it was read",
        Unread::NoRoom => "there was not enough space to read it",
        Unread::ByteOrder | Unread::PageSize | Unread::Wrapping => "its format is not supported",
        Unread::Deadline | Unread::ReadError => "it could not be read to its end",
    }
}
