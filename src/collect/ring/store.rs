//! Writes records and captures to the folder, and holds them in memory while it cannot.

use std::{collections::VecDeque, io, path::Path};

use super::{
    Health, RingError,
    folder::{Folder, Name},
    recording_file::RecordingFile,
    retention::{self, Sizes},
    state::{State, StateFile},
};
use crate::{
    collect::{files::contents, row::random_bytes},
    recording::format::{Header, Note, Record, Writer},
    redact::{Redactor, detect_secret},
    text::without_errno,
};

/// Rows wait this long for space on the disk.
const MAX_WAIT_MS: u64 = 3_600_000;

/// An hour of rows every 2 s with ten programs each. It also holds if the clock stands still.
const MAX_WAITING_RECORDS: usize = 20_000;

/// The captures of an hour.
const MAX_WAITING_CAPTURES: usize = 3;

/// The size of a capture. A scrape with `--metrics=extensive` has about 240 kB.
const MAX_CAPTURE_BYTES: usize = 1 << 20;

/// The files of a ring and what waits to be written to them.
#[derive(Debug)]
pub(super) struct Store {
    folder: Folder,
    state_file: StateFile,
    state: State,
    sizes: Sizes,
    header: Header,
    redactor: Redactor,
    writer: Writer,
    current: Option<RecordingFile>,
    /// Whether the header has changed since the current file was begun.
    has_new_header: bool,
    /// The last row that was written, with which the next file begins.
    last_row: Option<Record>,
    waiting: VecDeque<Record>,
    waiting_captures: VecDeque<(Name, String)>,
    /// Whether rows before the waiting ones were dropped because the disk was full.
    has_lost_rows: bool,
    problem: Option<String>,
}

impl Store {
    /// Locks the folder and notes the start.
    pub(super) fn open(path: &Path, header: Header, now_ms: i64) -> Result<Self, RingError> {
        let folder = Folder::create(path)?;
        let (state_file, earlier) = StateFile::lock(&folder)?;
        let (boot_id, _) = contents(&["/proc/sys/kernel/random/boot_id".to_owned()], 36);
        let boot_id = String::from_utf8_lossy(&boot_id).into_owned();
        let has_rebooted = !earlier.boot_id.is_empty() && earlier.boot_id != boot_id;
        let goes_on = earlier.ends_ms.is_some_and(|ends_ms| now_ms < ends_ms);
        let began_ms = earlier.began_ms.filter(|_| goes_on).or(Some(now_ms));
        let mut store = Self {
            sizes: Sizes::for_disk(folder.disk_bytes()),
            folder,
            state_file,
            has_lost_rows: earlier.is_disk_full,
            state: State { began_ms, boot_id, ..earlier },
            header,
            redactor: Redactor::new(&random_bytes(32)),
            writer: Writer::default(),
            current: None,
            has_new_header: false,
            last_row: None,
            waiting: VecDeque::new(),
            waiting_captures: VecDeque::new(),
            problem: None,
        };
        let beginning = store.text_of(&[Record::Header(store.header.clone())]);
        // Even under another header, the old file may have the only space on a full disk.
        if let Some((file, is_same)) = RecordingFile::resume(&store.folder, store.sizes, &beginning)
        {
            (store.current, store.has_new_header) = (Some(file), !is_same);
        }
        store.append(vec![note(now_ms, if has_rebooted { Note::REBOOTED } else { Note::STARTED })]);
        Ok(store)
    }

    pub(super) fn set_end(&mut self, ends_ms: Option<i64>) {
        self.state.ends_ms = ends_ms;
        self.state_file.save(&self.state);
    }

    pub(super) fn append(&mut self, records: Vec<Record>) {
        for record in records {
            match record {
                Record::Header(header) if header == self.header => {}
                Record::Header(header) => {
                    self.flush();
                    (self.header, self.has_new_header) = (header, true);
                }
                record => self.waiting.push_back(record),
            }
        }
        self.flush();
    }

    pub(super) fn add_capture(&mut self, name: Name, at_ms: i64, text: &str) {
        let mut clean = String::new();
        for line in text.lines() {
            let line = self.redactor.line(line.as_bytes());
            if clean.len() + line.len() > MAX_CAPTURE_BYTES {
                clean.push_str("[the rest of this capture was not kept]\n");
                break;
            }
            match detect_secret(&line) {
                Some(_) => clean.push_str("[line removed]"),
                None => clean.push_str(&String::from_utf8_lossy(&line)),
            }
            clean.push('\n');
        }
        self.redactor.start_file();
        // The first capture of a full disk shows who filled it, so a later one makes room.
        if self.waiting_captures.len() == MAX_WAITING_CAPTURES {
            self.waiting_captures.remove(1);
        }
        self.waiting_captures.push_back((name, clean));
        let what = Note::CAPTURE.to_owned();
        self.append(vec![Record::Note(Note { at_ms, what, detail: Some(name.in_bundle()) })]);
    }

    /// Notes the stop and unlocks the folder.
    pub(super) fn close(mut self, now_ms: i64) -> Health {
        self.append(vec![note(now_ms, Note::STOPPED)]);
        // A recorder that is restarted on a full disk needs the space that was allocated ahead.
        let has_room = self.folder.check_room(self.sizes.ahead_bytes()).is_ok();
        if let Some(current) = self.current.as_mut().filter(|_| has_room) {
            current.release();
        }
        self.health()
    }

    pub(super) fn health(&self) -> Health {
        let files = self.folder.list();
        Health {
            bytes: files.iter().map(|file| file.length).fold(0, u64::saturating_add),
            captures: files.iter().filter(|file| file.name.is_capture()).count(),
            waiting_rows: self.waiting.iter().filter(|record| is_row(record)).count(),
            problem: self.problem.clone(),
        }
    }

    /// Writes what waits. What cannot be written is tried again with the next records.
    fn flush(&mut self) {
        let rows = self.write_records();
        let is_full = |why: &io::Error| {
            matches!(why.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded)
        };
        self.state.is_disk_full = rows.as_ref().is_err_and(is_full);
        self.has_lost_rows |= self.drop_old_records() && self.state.is_disk_full;
        self.state_file.save(&self.state);
        self.problem = rows.and_then(|()| self.write_captures()).err().map(|why| {
            if is_full(&why) { "the disk is full".to_owned() } else { without_errno(&why) }
        });
    }

    fn write_records(&mut self) -> io::Result<()> {
        self.recover_from_deletion()?;
        let Some(first_ms) = self.waiting.iter().find_map(time_of) else { return Ok(()) };
        // The lines about programs must stay in the file of their row.
        let can_begin = !matches!(self.waiting.front(), Some(Record::Usage(_)));
        let is_finished = |file: &RecordingFile| {
            can_begin && (self.has_new_header || file.is_finished_at(first_ms))
        };
        if self.current.as_ref().is_none_or(is_finished) {
            // On a full disk, the old file goes on in the space that it has allocated.
            let needed = if self.current.is_some() { self.sizes.ahead_bytes() * 2 } else { 0 };
            let begun = self.folder.check_room(needed).and_then(|()| self.begin_file(first_ms));
            if self.current.is_none() {
                return begun;
            }
        }
        let lost = self.has_lost_rows.then(|| note(first_ms, Note::DISK_FULL));
        let records: Vec<Record> = lost.into_iter().chain(self.waiting.iter().cloned()).collect();
        let text = self.text_of(&records);
        if let Some(current) = &mut self.current {
            current.append(&self.folder, &text).inspect_err(|_| self.writer.restart())?;
        }
        self.last_row = records.into_iter().rfind(is_row).or(self.last_row.take());
        self.waiting.clear();
        self.has_lost_rows = false;
        Ok(())
    }

    /// Starts anew if somebody has deleted the folder or the current file.
    fn recover_from_deletion(&mut self) -> io::Result<()> {
        self.current.take_if(|file| file.is_gone());
        if self.folder.is_gone() {
            let folder = Folder::create(&self.folder.path).map_err(io::Error::other)?;
            (self.state_file, _) = StateFile::lock(&folder).map_err(io::Error::other)?;
            self.folder = folder;
        }
        Ok(())
    }

    fn begin_file(&mut self, now_ms: i64) -> io::Result<()> {
        let header = Record::Header(self.header.clone());
        let records: Vec<Record> = std::iter::once(header).chain(self.last_row.clone()).collect();
        let beginning = self.text_of(&records);
        let next = RecordingFile::create(&self.folder, self.sizes, &beginning, now_ms)
            .inspect_err(|_| self.writer.restart())?;
        let name = next.name;
        if let Some(mut finished) = self.current.replace(next) {
            finished.release();
        }
        self.has_new_header = false;
        retention::compress(&self.folder, name);
        self.trim(now_ms);
        Ok(())
    }

    fn write_captures(&mut self) -> io::Result<()> {
        while let Some((name, text)) = self.waiting_captures.front() {
            match retention::write_gzipped(&self.folder, *name, text.as_bytes()) {
                Err(why) if why.kind() != io::ErrorKind::AlreadyExists => return Err(why),
                _ => self.trim(name.at_secs.saturating_mul(1000)),
            }
            self.waiting_captures.pop_front();
        }
        Ok(())
    }

    fn trim(&mut self, now_ms: i64) {
        if retention::trim(&self.folder, self.sizes, self.current.as_ref().map(|file| file.name)) {
            self.waiting.push_front(note(now_ms, Note::DELETED));
        }
    }

    /// Drops the records that have waited too long. Returns whether there were any.
    fn drop_old_records(&mut self) -> bool {
        let Some(newest_ms) = self.waiting.iter().rev().find_map(time_of) else { return false };
        let excess = self.waiting.len().saturating_sub(MAX_WAITING_RECORDS);
        let is_recent =
            |record| time_of(record).is_some_and(|at_ms| at_ms.abs_diff(newest_ms) <= MAX_WAIT_MS);
        let old = excess + self.waiting.iter().skip(excess).position(is_recent).unwrap_or_default();
        self.waiting.drain(..old).any(|record| is_row(&record))
    }

    /// Returns the redacted lines of records.
    fn text_of(&mut self, records: &[Record]) -> String {
        let (mut text, mut clean) = (String::new(), String::new());
        records.iter().for_each(|record| self.writer.write(record, &mut text));
        for line in text.lines() {
            clean.push_str(&String::from_utf8_lossy(&self.redactor.recording(line.as_bytes())));
            clean.push('\n');
        }
        clean
    }
}

fn note(at_ms: i64, what: &str) -> Record {
    Record::Note(Note { at_ms, what: what.to_owned(), detail: None })
}

fn is_row(record: &Record) -> bool {
    matches!(record, Record::Sample(_))
}

fn time_of(record: &Record) -> Option<i64> {
    match record {
        Record::Sample(sample) => Some(sample.at_ms),
        Record::Note(note) => Some(note.at_ms),
        Record::Header(_) | Record::Usage(_) => None,
    }
}
