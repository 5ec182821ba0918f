//! Copies a ring into a bundle, whether its recorder runs or not. The ring is not changed.
//!
//! `script/ring.sh` does the same on hosts without the program.

use std::{
    io::{self, BufReader, Read},
    path::{Path, PathBuf},
    sync::mpsc::{Receiver, RecvTimeoutError, sync_channel},
    thread,
    time::{Duration, Instant},
};

use flate2::read::GzDecoder;
use rustix::process::geteuid;

use super::{
    RingError,
    folder::{Folder, Kind, Name, folders_of},
};
use crate::{
    bundle::{Row, RowState},
    collect::{
        ByteBudget, DEADLINE_REASON, Keep, NO_ROOM_REASON, Plan, SIGNAL_REASON, Step, StepAction,
        When,
        process::Sink,
        record::Recorder,
        row::{Runner, clock, record_output, set_state},
        timestamp,
    },
    sort::StableSort,
    text::without_errno,
};

/// The path of the planned row. The rows of the files replace it.
const PLANNED_PATH: &str = "history/watch";

/// The text that is kept of a ring. 14 quiet days are about 45 MB.
pub(in crate::collect) const MAX_PACKED_BYTES: u64 = 128 << 20;

/// The text that is read of one file. The recorder writes less than half of this.
pub(in crate::collect) const MAX_FILE_BYTES: u64 = 8 << 20;

pub(in crate::collect) const TIMEOUT: Duration = Duration::from_secs(60);

/// The reasons that both the program and the script record, before the folder.
pub(in crate::collect) const NO_RING_REASON: &str = "there are no recordings in";
pub(in crate::collect) const NOT_OWNER_REASON: &str = "only their owner can read the recordings in";
pub(in crate::collect) const UNSAFE_REASON: &str = "others could have changed the recordings in";

const POLL_INTERVAL: Duration = Duration::from_millis(50);

impl Plan {
    /// Adds the step for the ring in `given`, or else for the newest one in a default folder of
    /// this user, of root, or of the user who called sudo.
    pub fn add_ring(&mut self, given: Option<&Path>, sudo_uid: Option<u32>) {
        let users: Vec<u32> = [geteuid().as_raw(), 0].into_iter().chain(sudo_uid).collect();
        let found = match given {
            Some(folder) => Some(Found::in_folder(folder, None)),
            None => {
                let folders = users.iter().flat_map(|uid| folders_of(*uid));
                let found = folders.map(|folder| Found::in_folder(&folder, Some(&users)));
                found.filter(|found| found.content >= Content::Denied).max()
            }
        };
        self.steps.extend(found.map(Found::into_step));
    }
}

/// The contents of a folder, from the least to the most useful.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    Nothing,
    Unsafe,
    Denied,
    Ring { newest: Name },
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Found {
    content: Content,
    folder: PathBuf,
}

impl Found {
    /// Anybody can create a default folder in `/var/tmp`, so it must belong to one of `owners`.
    fn in_folder(path: &Path, owners: Option<&[u32]>) -> Self {
        let content = match Folder::open(path) {
            Ok(folder) if owners.is_some_and(|all| !all.contains(&folder.owner)) => Content::Unsafe,
            Ok(folder) => {
                let newest = folder.list().pop();
                newest.map_or(Content::Nothing, |file| Content::Ring { newest: file.name })
            }
            Err(RingError::Io { why, .. }) if why.kind() == io::ErrorKind::PermissionDenied => {
                // A folder above it may be the closed one.
                if path.exists() { Content::Denied } else { Content::Nothing }
            }
            Err(RingError::Unsafe { .. }) => Content::Unsafe,
            Err(_) => Content::Nothing,
        };
        Self { content, folder: path.to_owned() }
    }

    fn into_step(self) -> Step {
        let folder = self.folder.to_string_lossy().into_owned();
        let why = |reason| format!("{reason} {folder}");
        let missed = |reason| StepAction::Nothing { why: why(reason).into(), missed: true };
        Step {
            path: PLANNED_PATH.to_owned(),
            kind: "history",
            action: match self.content {
                Content::Nothing => missed(NO_RING_REASON),
                Content::Unsafe => missed(UNSAFE_REASON),
                Content::Denied => missed(NOT_OWNER_REASON),
                Content::Ring { .. } => StepAction::Ring(self.folder),
            },
            when: When::Always,
            timeout: TIMEOUT,
            keep: Keep::Head(MAX_PACKED_BYTES),
            options: String::new(),
            node: None,
            denied: None,
            member: None,
        }
    }
}

/// A message of the reading thread: first the list, then the text of each file in its order.
enum Part {
    List(Vec<Name>),
    Text(Vec<u8>, Option<io::Error>),
}

/// Copies the files of a ring. Returns their rows, oldest first, or the planned row with the reason
/// why there are none. Fails only if the output cannot be written.
pub(in crate::collect) fn pack(
    runner: &Runner<'_>,
    (step, folder): (&Step, &Path),
    planned: &Row,
    room: ByteBudget,
) -> io::Result<Vec<Row>> {
    let reader = BackgroundReader::start(folder, runner, step.timeout);
    let names = match reader.next() {
        Ok(Part::List(names)) if !names.is_empty() => names,
        other => {
            let no_ring = (RowState::NotFound, format!("{NO_RING_REASON} {}", folder.display()));
            let (state, why) = other.err().unwrap_or(no_ring);
            return Ok(vec![Row { state: Some(state), why: Some(why), ..planned.clone() }]);
        }
    };
    // A quarter of the budget stays for the rows after these.
    let mut left = step.keep.cap().min(room.limits().0 / 4 * 3);
    let mut left_for_captures = left / 4;
    let history = planned.path.strip_suffix("watch").unwrap_or_default();
    let mut rows = Vec::new();
    for name in names {
        let captures = if name.is_capture() { "captures/" } else { "" };
        let path = format!("{history}{captures}{}", name.in_bundle());
        let mut row = Row { path, ..planned.clone() };
        let no_room = || (RowState::Skipped, NO_ROOM_REASON.to_owned());
        match if left > 0 { reader.next() } else { Err(no_room()) } {
            Ok(Part::Text(text, error)) => {
                let allowed = if name.is_capture() { &mut left_for_captures } else { &mut left };
                if text.len() as u64 > *allowed {
                    // An older file that still fits would lie behind a gap.
                    *allowed = 0;
                    set_state(&mut row, RowState::Skipped, NO_ROOM_REASON.to_owned());
                } else {
                    *allowed -= text.len() as u64;
                    left -= if name.is_capture() { text.len() as u64 } else { 0 };
                    record(runner, &text, error, &mut row)?;
                }
            }
            Ok(Part::List(_)) => {}
            Err((state, why)) => set_state(&mut row, state, why),
        }
        rows.push(row);
    }
    rows.reverse();
    Ok(rows)
}

/// Writes a file of the bundle. It is redacted again, because this release may know more secrets.
fn record(
    runner: &Runner<'_>,
    text: &[u8],
    error: Option<io::Error>,
    row: &mut Row,
) -> io::Result<()> {
    row.started = Some(timestamp());
    let path = runner.spool.prepare_path(&row.path)?;
    let mut out = Recorder::new(path, Keep::Head(MAX_FILE_BYTES), runner.redactor, None);
    out.take(text)?;
    let out = out.finish()?;
    row.state = Some(match (&error, out.bytes) {
        // A recorder that is killed can leave an empty or partial file, and a running one deletes.
        (_, 0) => RowState::Empty,
        (Some(_), _) => RowState::Truncated,
        (None, _) => RowState::Collected,
    });
    row.why = error.as_ref().map(without_errno);
    record_output(out, row);
    let counts = runner.redactor.borrow_mut().take_counts();
    row.redactions = counts.into_iter().map(|(kind, count)| (kind.to_owned(), count)).collect();
    Ok(())
}

/// Reads a ring in a thread, so that a disk that hangs cannot delay the bundle.
struct BackgroundReader<'a> {
    parts: Receiver<Part>,
    runner: &'a Runner<'a>,
    timeout: Duration,
    deadline: Instant,
}

impl<'a> BackgroundReader<'a> {
    fn start(path: &Path, runner: &'a Runner<'a>, timeout: Duration) -> Self {
        let (path, (sender, parts)) = (path.to_owned(), sync_channel(1));
        // Without a thread, the channel closes and the ring counts as missing.
        let _ = thread::Builder::new().spawn(move || {
            let folder = Folder::open(&path).ok()?;
            let names = in_packing_order(&folder);
            sender.send(Part::List(names.clone())).ok()?;
            names.into_iter().try_for_each(|name| sender.send(read(&folder, name)).ok())
        });
        Self { parts, runner, timeout, deadline: runner.stop.deadline(timeout) }
    }

    /// Returns the next part, or the state and the reason for a row that does not get it.
    fn next(&self) -> Result<Part, (RowState, String)> {
        loop {
            if self.runner.stop.reason().is_some() {
                let is_signal = self.runner.stop.is_requested();
                let why = if is_signal { SIGNAL_REASON } else { DEADLINE_REASON };
                return Err((RowState::Skipped, why.to_owned()));
            }
            if clock() >= self.deadline {
                let why = format!("could not be read within {} s", self.timeout.as_secs());
                return Err((RowState::TimedOut, why));
            }
            match self.parts.recv_timeout(POLL_INTERVAL) {
                Ok(part) => return Ok(part),
                Err(RecvTimeoutError::Disconnected) => return Ok(Part::List(Vec::new())),
                Err(RecvTimeoutError::Timeout) => {}
            }
        }
    }
}

/// Returns the captures and then the recordings, each newest first, and each time only once.
fn in_packing_order(folder: &Folder) -> Vec<Name> {
    let mut names: Vec<Name> = folder.list().iter().map(|file| file.name).collect();
    names.stable_sort_by_key(|name| {
        (!name.is_capture(), std::cmp::Reverse(name.at_secs), name.kind)
    });
    names.dedup_by_key(|name| (name.is_capture(), name.at_secs));
    names
}

/// Returns the whole lines of a file, and the error that ended it early.
fn read(folder: &Folder, name: Name) -> Part {
    let gunzip = |name| {
        folder.read(name).map(|it| Box::new(GzDecoder::new(BufReader::new(it))) as Box<dyn Read>)
    };
    let opened = match name.kind {
        // The recorder may have compressed it since it was listed.
        Kind::Plain => (folder.read(name).map(|file| Box::new(file) as Box<dyn Read>))
            .or_else(|_| gunzip(name.with_kind(Kind::Gzipped))),
        Kind::Gzipped | Kind::Capture { .. } => gunzip(name),
    };
    let mut text = Vec::new();
    let error = opened.and_then(|file| file.take(MAX_FILE_BYTES).read_to_end(&mut text)).err();
    // A power failure leaves zeros in place of lines, and the file would be taken for binary.
    if memchr::memchr(0, &text).is_some() {
        text.dedup_by(|byte, before| *byte == 0 && *before == 0);
        text.iter_mut().filter(|byte| **byte == 0).for_each(|byte| *byte = b'#');
    }
    text.truncate(memchr::memrchr(b'\n', &text).map_or(0, |end| end + 1));
    Part::Text(text, error)
}
