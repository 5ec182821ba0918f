//! Gives each line of a file the time by which it is ordered.

use super::{
    SECOND, body,
    owners::Owner,
    runs::{Head, NO_TIME},
};
use crate::diagnosis::log_record::{Dating, RecordBody};

/// The lines of one owner in one file.
///
/// Its opening consists of the undated lines at its beginning, and of the lines that state only its
/// first second. Their order depends on the end of the file before.
#[derive(Clone, Debug)]
pub(super) struct Stream {
    pub(super) owner: Owner,
    /// Whether etcd may have written some of the lines.
    pub(super) has_etcd: bool,
    /// The time that the first dated line states.
    pub(super) first: i64,
    /// The latest time at which that line can have been written.
    pub(super) latest_first: i64,
    /// The hash of that line.
    pub(super) first_hash: u64,
    /// The time of the last line.
    pub(super) last: i64,
    /// Whether the opening has a part of a stack trace.
    pub(super) opens_with_crash: bool,
    /// Whether any line is stored.
    pub(super) is_shown: bool,
    is_opening: bool,
}

impl Stream {
    pub(super) fn new(owner: Owner) -> Self {
        Self {
            owner,
            has_etcd: false,
            first: NO_TIME,
            latest_first: NO_TIME,
            first_hash: 0,
            last: NO_TIME,
            opens_with_crash: false,
            is_shown: false,
            is_opening: true,
        }
    }

    /// Sets the time of the next line, and returns whether it belongs to the opening.
    pub(super) fn place(&mut self, head: &mut Head, body: &str) -> bool {
        if self.is_opening {
            self.note_opening(head, RecordBody::stored(body));
        }
        head.time = match head.dating {
            Dating::Undated => self.last,
            // raft and the journal cut off the fraction that the lines around them have.
            Dating::Second if (head.written..head.written + SECOND).contains(&self.last) => {
                self.last
            }
            Dating::Second | Dating::Exact => head.written,
        };
        self.last = head.time;
        self.is_opening
    }

    fn note_opening(&mut self, head: &Head, body: RecordBody<'_>) {
        if head.dating == Dating::Undated {
            self.opens_with_crash = self.opens_with_crash || body::is_of_crash(body.message);
            return;
        }
        if self.first == NO_TIME {
            (self.first, self.latest_first) = (head.written, head.written + SECOND - 1);
            self.first_hash = body::hash(body.content);
        }
        self.is_opening = head.dating == Dating::Second && head.written == self.first;
        if !self.is_opening {
            self.latest_first = head.written.max(self.first).min(self.latest_first);
        }
    }
}
