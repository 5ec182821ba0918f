//! Chooses the log records that describe a window: its own, and earlier ones whose effect lasts.

use std::{collections::BTreeSet, sync::Arc};

use jiff::{SignedDuration, Timestamp};

use crate::{
    catalog::{
        MessageId,
        messages::{Class, Message},
        msg,
    },
    diagnosis::axis::Window,
    facts::clocks::{Clocks, Placement},
    parse::{
        log::{LogLine, When},
        logbook::Writer,
        text::{Admission, RecordFilter},
    },
};

/// The troubles that are logged once, and last until another line ends them.
const LASTING_TROUBLES: &[MessageId] = &[
    msg::ALARM_RAISED,
    msg::QUOTA_ALARM_RAISED,
    msg::CORRUPT_ALARM_RAISED,
    msg::DB_LOCKED,
    msg::DB_WAITING_FOR_EXIT,
    msg::DATA_DIR_MUST_GO,
    msg::KERNEL_OOM_KILLED,
    msg::SYSTEMD_OOM_KILLED,
    msg::SYSTEMD_MAIN_KILLED,
    msg::SYSTEMD_MAIN_SIGKILL,
    msg::SYSTEMD_MAIN_EXITED,
    msg::SYSTEMD_START_LIMIT,
    msg::PEER_INACTIVE,
    msg::RAFT_LEADER_LOST,
    msg::RAFT_LEADER_CHANGED,
];

/// The neutral messages that describe only one request.
const OF_ONE_REQUEST: &[MessageId] = &[msg::REQUEST_TRACE, msg::AUTH_AUTHORIZED];

/// The distance from the window at which all lines of a minute are outside it: that minute, and
/// one for a wrapper's date to differ from etcd's.
const SAFE_DISTANCE: SignedDuration = SignedDuration::from_mins(2);

/// Maximum number of remembered shapes of lines, as in the first reading.
const MAX_SHAPES: usize = 4096;

/// The side of the window on which a record lies.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Before,
    After,
}

/// The filter for one text.
pub(super) struct TimeFilter {
    clocks: Arc<Clocks>,
    path: String,
    window: Window,
    /// The writer of the last dated record, with its place on the axis.
    placement: Option<(Writer, Placement)>,
    /// Whether one written minute can mean several times, so that it does not tell the side.
    has_several_clocks: bool,
    /// Whether the last dated record was in the window.
    is_within: bool,
    /// The day and minute of the last dated record as written, if it was far from the window.
    distant_minute: Option<(Vec<u8>, Side)>,
    /// The shapes of earlier lines whose effect does not last.
    passing_shapes: BTreeSet<u64>,
}

impl TimeFilter {
    /// Creates the filter for the text that is cited as `path`.
    pub(super) fn new(clocks: Arc<Clocks>, path: &str, window: Window) -> Self {
        Self {
            clocks,
            path: path.to_owned(),
            window,
            placement: None,
            has_several_clocks: false,
            is_within: false,
            distant_minute: None,
            passing_shapes: BTreeSet::new(),
        }
    }

    fn place(&mut self, when: When, writer: &Writer) -> Timestamp {
        let previous = match &self.placement {
            Some((known, placement)) if known == writer => return placement.place(when),
            other => other.as_ref().map(|(_, placement)| placement.place(when)),
        };
        let placement = self.clocks.of_writer(&self.path, writer);
        let at = placement.place(when);
        self.has_several_clocks |= previous.is_some_and(|other| other != at);
        self.placement = Some((writer.clone(), placement));
        at
    }

    /// Returns the side of a time that is far from the window.
    fn distant_side(&self, at: Timestamp) -> Option<Side> {
        if self.window.since.duration_since(at) > SAFE_DISTANCE {
            Some(Side::Before)
        } else {
            (at.duration_since(self.window.until) > SAFE_DISTANCE).then_some(Side::After)
        }
    }

    fn admit_earlier(&mut self, text: &str, read: &LogLine<'_>) -> Admission {
        if read.message().is_some_and(|hit| lasts(hit.message)) {
            return Admission::Background;
        }
        if self.passing_shapes.len() >= MAX_SHAPES {
            self.passing_shapes.clear();
        }
        self.passing_shapes.insert(shape(text));
        Admission::Refused
    }
}

impl RecordFilter for TimeFilter {
    fn skips(&mut self, text: &str) -> bool {
        self.distant_minute.as_ref().is_some_and(|(minute, side)| {
            written_minute(text) == Some(minute.as_slice())
                && (*side == Side::After || self.passing_shapes.contains(&shape(text)))
        })
    }

    fn admit(&mut self, text: &str, read: &LogLine<'_>, writer: &Writer) -> Admission {
        let Some(stamp) = read.stamp else {
            let is_end = self.is_within && ends_process(read);
            return if is_end { Admission::Admitted } else { Admission::Refused };
        };
        let at = self.place(stamp.when(), writer);
        // A record that is dated by a number may quote any other time.
        let is_readable = !self.has_several_clocks && stamp.as_read().contains(':');
        let side = self.distant_side(at).filter(|_| is_readable);
        self.distant_minute = side.and_then(|side| Some((written_minute(text)?.to_vec(), side)));
        self.is_within = self.window.contains(at);
        if self.is_within {
            Admission::Admitted
        } else if at < self.window.since {
            self.admit_earlier(text, read)
        } else {
            Admission::Refused
        }
    }
}

/// Whether a message describes a state that holds until another message ends it.
fn lasts(message: &Message) -> bool {
    match message.class {
        _ if message.fatal => true,
        Class::Start | Class::Serving | Class::Stop | Class::PeerUp => true,
        Class::Context => !OF_ONE_REQUEST.contains(&message.id),
        Class::Fault | Class::Symptom | Class::PeerDown => LASTING_TROUBLES.contains(&message.id),
        Class::Harmless => false,
    }
}

/// Whether a line without a date is one that Go or etcd prints as the process ends.
fn ends_process(read: &LogLine<'_>) -> bool {
    read.words().starts_with("panic: ") || read.message().is_some_and(|hit| hit.message.fatal)
}

/// Returns the first time of day in a line up to its minute, with the day before it.
fn written_minute(text: &str) -> Option<&[u8]> {
    let bytes = text.as_bytes();
    let is_after_hour = |colon: &usize| {
        matches!(bytes.get(colon + 1..colon + 4), Some([b'0'..=b'5', b'0'..=b'9', b':']))
    };
    let colon = memchr::memchr_iter(b':', bytes).find(is_after_hour)?;
    bytes.get(colon.saturating_sub("2026-08-28T09".len())..colon + ":36".len())
}

/// Returns a hash (FNV-1a) that is equal for lines that differ only in their digits.
fn shape(text: &str) -> u64 {
    let others = text.bytes().filter(|byte| !byte.is_ascii_digit());
    others.fold(0xcbf2_9ce4_8422_2325, |hash: u64, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}
