//! The ring of `watch`: a folder of recordings and captures with a bounded size.
//!
//! A thread of its own does the writing. A stalled disk blocks that thread, and the recorder goes
//! on measuring the stall.

mod folder;
pub(super) mod pack;
mod recording_file;
mod retention;
mod state;
mod store;

use std::{
    io,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, PoisonError,
        mpsc::{Receiver, SyncSender, sync_channel},
    },
    thread,
    time::Duration,
};

pub(super) use folder::{FOLDER_OF_ROOT, FOLDER_OF_USER};
pub use folder::{default_folder, default_folders};
pub use state::{Status, signal_recorder, status};

use crate::{
    recording::format::{Header, Record},
    text::{escape_path, without_errno},
};
use folder::{Kind, Name};
use store::Store;

/// The messages that wait while the disk stalls: over an hour of one every 2 s.
const MAX_QUEUED_MESSAGES: usize = 2048;

/// The time for which a stalled disk may delay the end of the recorder.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(10);

/// A failure to use the folder of a ring.
#[derive(Debug, thiserror::Error)]
pub enum RingError {
    /// Another recorder writes to the folder.
    #[error(
        "a recorder{} is already writing to {}",
        pid.map(|pid| format!(" (process {pid})")).unwrap_or_default(),
        escape_path(folder)
    )]
    InUse {
        /// The folder.
        folder: PathBuf,
        /// The other recorder's process, if this one can see it.
        pid: Option<u32>,
    },
    /// Somebody else could change what is in the folder.
    #[error("cannot use {} for recordings: {why}", escape_path(folder))]
    Unsafe {
        /// The folder.
        folder: PathBuf,
        /// The reason.
        why: &'static str,
    },
    /// The system refused.
    #[error("cannot use {} for recordings: {}", escape_path(folder), without_errno(why))]
    Io {
        /// The folder.
        folder: PathBuf,
        /// The underlying I/O error.
        why: io::Error,
    },
}

/// The condition of a ring after its last write.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// The size of its files.
    pub bytes: u64,
    /// The number of captures on the disk.
    pub captures: usize,
    /// The number of rows that are only in memory.
    pub waiting_rows: usize,
    /// The reason why something could not be written, such as "the disk is full".
    pub problem: Option<String>,
}

enum Message {
    Records(Vec<Record>),
    Capture { name: Name, at_ms: i64, text: String },
    End(Option<i64>),
    Close { now_ms: i64, reply: SyncSender<Health> },
}

/// An open ring. No other recorder can open its folder.
#[derive(Debug)]
pub struct Ring {
    queue: SyncSender<Message>,
    health: Arc<Mutex<Health>>,
}

impl Ring {
    /// Opens or creates the ring in a folder, and notes the start.
    ///
    /// # Errors
    /// Fails if another recorder uses the folder, or if it is not this user's alone.
    pub fn open(folder: &Path, header: Header, now_ms: i64) -> Result<Self, RingError> {
        let store = Store::open(folder, header, now_ms)?;
        let health = Arc::new(Mutex::new(store.health()));
        let (queue, messages) = sync_channel(MAX_QUEUED_MESSAGES);
        let shared = Arc::clone(&health);
        thread::Builder::new()
            .spawn(move || write_messages(store, &messages, &shared))
            .map_err(|why| RingError::Io { folder: folder.to_owned(), why })?;
        Ok(Self { queue, health })
    }

    /// Keeps the time at which recording ends for a restart, which finds it in [`status`].
    pub fn set_end(&self, ends_ms: Option<i64>) {
        self.send(Message::End(ends_ms));
    }

    /// Appends records. A header that differs from the last one begins a new file.
    pub fn append(&self, records: &[Record]) {
        self.send(Message::Records(records.to_vec()));
    }

    /// Stores a capture and notes it in the recording. Returns its name in a bundle.
    pub fn add_capture(&self, at_ms: i64, severity: u64, text: String) -> String {
        let name = Name { at_secs: at_ms / 1000, kind: Kind::Capture { severity } };
        self.send(Message::Capture { name, at_ms, text });
        name.in_bundle()
    }

    /// Returns the condition after the last write.
    pub fn health(&self) -> Health {
        self.health.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Notes the stop, writes what waits, and unlocks the folder.
    pub fn close(self, now_ms: i64) -> Health {
        let (reply, closed) = sync_channel(1);
        self.send(Message::Close { now_ms, reply });
        closed.recv_timeout(CLOSE_TIMEOUT).unwrap_or_else(|_| Health {
            problem: Some("the disk is not responding".to_owned()),
            ..self.health()
        })
    }

    /// Drops the message if the queue is full. The times of the rows then show the gap.
    fn send(&self, message: Message) {
        let _ = self.queue.try_send(message);
    }
}

fn write_messages(mut store: Store, messages: &Receiver<Message>, health: &Mutex<Health>) {
    for message in messages {
        match message {
            Message::Records(records) => store.append(records),
            Message::Capture { name, at_ms, text } => store.add_capture(name, at_ms, &text),
            Message::End(ends_ms) => store.set_end(ends_ms),
            Message::Close { now_ms, reply } => {
                let _ = reply.send(store.close(now_ms));
                return;
            }
        }
        let now = store.health();
        *health.lock().unwrap_or_else(PoisonError::into_inner) = now;
    }
}
