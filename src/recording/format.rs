//! The text of a recording. Bundles store it, so lines and fields are only ever added.
//!
//! ```text
//! etcd-triage recording {"origin":"watch","host":"db-1","step_ms":2000,"max_distance_ms":30000}
//! signals up fsyncs fsync_ms ;
//! = 1798248954000 1 5310 9120 ;
//! + 10000 0 52 96 ;
//! use {"program":"tar","unit":"backup.service","cpu_ms":900,"kib_written":204800}
//! + 2000 -1 ? ? ;
//! note {"at_ms":1798248966000,"what":"stopped"}
//! ```
//!
//! `=` has a time and values. `+` has the differences from the last known values, and `?` stands for
//! a signal that was not measured. `use` is about the time between the two rows above it. A line
//! without its `;` or `}` was torn, and the rows after it are skipped up to the next `=`.

use std::fmt::Write;

use serde::{Deserialize, Serialize};

use super::{Sample, Signal};

/// The text with which every recording begins.
pub const BEGINNING: &str = "etcd-triage recording ";

/// The source of measurements over time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Origin {
    /// `watch`.
    #[default]
    Watch,
    /// A Prometheus.
    Prometheus,
    /// The files of sysstat, which measure only the host.
    Sar,
}

impl Origin {
    /// Returns the name in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Watch => "watch",
            Self::Prometheus => "prometheus",
            Self::Sar => "sar",
        }
    }
}

/// The source and the member of a recording.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Header {
    /// The source.
    pub origin: Origin,
    /// The member's host, or the label by which Prometheus knows the member.
    pub host: String,
    /// The member's id in hex.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub member_id: Option<String>,
    /// The disk that is measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device: Option<String>,
    /// The time between two samples. Quiet samples may be left out.
    pub step_ms: i64,
    /// Rows that are further apart have a gap between them.
    pub max_distance_ms: i64,
    /// Whether the disk and CPU use of all processes could be read.
    pub sees_all_processes: bool,
}

/// The disk and CPU use of one program in one unit or pod. Arguments are never recorded.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Usage {
    /// The name of the program, as the kernel has it.
    pub program: String,
    /// The systemd unit or the pod.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unit: Option<String>,
    /// The CPU time.
    #[serde(skip_serializing_if = "is_zero")]
    pub cpu_ms: u64,
    /// The reads from any disk.
    #[serde(skip_serializing_if = "is_zero")]
    pub kib_read: u64,
    /// The writes to any disk.
    #[serde(skip_serializing_if = "is_zero")]
    pub kib_written: u64,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// An event of the recorder itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Note {
    /// The time, in milliseconds since 1970.
    pub at_ms: i64,
    /// One of the constants of this type.
    pub what: String,
    /// For a capture, the name of its file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub detail: Option<String>,
}

impl Note {
    /// The recorder started. Without [`Self::STOPPED`] before it, the last one was killed.
    pub const STARTED: &str = "started";
    /// The recorder started for the first time since the host was booted again.
    pub const REBOOTED: &str = "rebooted";
    /// The recorder was told to stop.
    pub const STOPPED: &str = "stopped";
    /// The rows before this time could not be written, because the disk was full.
    pub const DISK_FULL: &str = "disk-full";
    /// Older rows were deleted to keep the ring within its size.
    pub const DELETED: &str = "deleted";
    /// A capture was taken.
    pub const CAPTURE: &str = "capture";
    /// Prometheus warned that its answer is incomplete.
    pub const PARTIAL: &str = "partial";
}

/// A line of a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Record {
    /// The first line.
    Header(Header),
    /// The values at one time.
    Sample(Box<Sample>),
    /// The disk and CPU use of a program between the last two samples.
    Usage(Usage),
    /// An event of the recorder.
    Note(Note),
}

/// Turns records into lines. The first record must be a header.
#[derive(Debug, Default)]
pub struct Writer {
    known: Option<Sample>,
}

impl Writer {
    /// Appends the lines of a record to `text`.
    pub fn write(&mut self, record: &Record, text: &mut String) {
        match record {
            Record::Header(header) => {
                self.known = None;
                write_json(BEGINNING, header, text);
                let names: Vec<_> = Signal::ALL.iter().map(|signal| signal.name()).collect();
                text.extend(["signals ", &names.join(" "), " ;\n"]);
            }
            Record::Sample(sample) => self.write_sample(sample, text),
            Record::Usage(usage) => write_json("use ", usage, text),
            Record::Note(note) => write_json("note ", note, text),
        }
    }

    /// Makes the next row hold whole values, so that it can be read without the rows before it.
    pub fn restart(&mut self) {
        self.known = None;
    }

    fn write_sample(&mut self, sample: &Sample, text: &mut String) {
        let mark = if self.known.is_some() { '+' } else { '=' };
        let known = self.known.get_or_insert_with(|| Sample::new(0));
        let _ = write!(text, "{mark} {}", sample.at_ms.wrapping_sub(known.at_ms));
        known.at_ms = sample.at_ms;
        for &signal in Signal::ALL {
            let Some(value) = sample.get(signal) else {
                text.push_str(" ?");
                continue;
            };
            let _ = write!(text, " {}", value.wrapping_sub(known.get(signal).unwrap_or_default()));
            known.set(signal, value);
        }
        text.push_str(" ;\n");
    }
}

fn write_json(prefix: &str, value: &impl Serialize, text: &mut String) {
    text.extend([prefix, &serde_json::to_string(value).unwrap_or_default(), "\n"]);
}

/// Turns lines into records.
#[derive(Debug, Default)]
pub struct Reader {
    columns: Vec<Option<Signal>>,
    known: Option<Sample>,
    /// The number of lines that were torn, or that depend on a torn one.
    pub skipped: u64,
}

impl Reader {
    /// Returns the record of a line, if it has one that this release knows.
    pub fn read(&mut self, line: &str) -> Option<Record> {
        let (word, rest) = line.split_once(' ').unwrap_or((line, ""));
        let record = match word {
            "=" | "+" => self.read_row(word == "=", rest).map(Box::new).map(Record::Sample),
            "use" => serde_json::from_str(rest).ok().map(Record::Usage),
            "note" => serde_json::from_str(rest).ok().map(Record::Note),
            "signals" => {
                let names = rest.strip_suffix(" ;").unwrap_or_default().split(' ');
                (self.columns, self.known) = (names.map(Signal::named).collect(), None);
                return None;
            }
            // A power failure can overwrite the beginning of a line.
            _ if !word.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-') => None,
            _ => serde_json::from_str(line.strip_prefix(BEGINNING)?).ok().map(Record::Header),
        };
        if record.is_none() {
            // A row may have been appended to the torn line, and later differences build on it.
            (self.known, self.skipped) = (None, self.skipped + 1);
        }
        record
    }

    fn read_row(&mut self, is_whole: bool, row: &str) -> Option<Sample> {
        if is_whole {
            self.known = Some(Sample::new(0));
        }
        let known = self.known.as_mut()?;
        let mut rest = row.strip_suffix(';')?.as_bytes();
        known.at_ms = known.at_ms.wrapping_add(take_field(&mut rest)??);
        let mut sample = Sample::new(known.at_ms);
        for column in &self.columns {
            if let (Some(change), Some(signal)) = (take_field(&mut rest)?, *column) {
                let value = known.get(signal).unwrap_or_default().wrapping_add(change);
                known.set(signal, value);
                sample.set(signal, value);
            }
        }
        rest.is_empty().then_some(sample)
    }
}

/// Removes a number or a `?` and the space after it from a row. Two weeks of three members have
/// 26 million fields, which `str::parse` takes twice as long for.
fn take_field(rest: &mut &[u8]) -> Option<Option<i64>> {
    let (sign, mut digits) = match *rest {
        [b'?', b' ', after @ ..] => {
            *rest = after;
            return Some(None);
        }
        [b'-', digits @ ..] => (-1, digits),
        digits => (1, digits),
    };
    let mut number = 0_i64;
    loop {
        let [digit @ b'0'..=b'9', after @ ..] = digits else { return None };
        number = number.checked_mul(10)?.checked_add(sign * i64::from(digit - b'0'))?;
        if let [b' ', after @ ..] = after {
            *rest = after;
            return Some(Some(number));
        }
        digits = after;
    }
}
