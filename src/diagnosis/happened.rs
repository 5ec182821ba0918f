//! The few events that every report tells, and the form of an event in JSON.

use serde::{Serialize, Serializer};

use super::{CitedLine, StoryRow, axis::TimeAxis};
use crate::text::Untrusted;

/// The most telling rows of the story. They are no conclusion, so the id does not cover them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Happened {
    /// The meaning of the times.
    pub axis: TimeAxis,
    /// At most three rows, in the order of time.
    pub rows: Vec<StoryRow>,
    /// Whether a member started recently, and its logs do not show how the run before it ended.
    pub has_unexplained_start: bool,
}

impl Happened {
    /// Whether there is nothing to tell.
    pub fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// A diagnosis promises that a `time` is a real instant, so any other has its own field.
    fn record<'r>(&self, row: &'r StoryRow) -> StoryRecord<'r> {
        if self.axis.is_absolute() {
            return StoryRecord::dated(row, row.from.to_string(), row.until.to_string());
        }
        let form = if self.axis.has_year { "%Y-%m-%d %H:%M:%S" } else { "%b %d %H:%M:%S" };
        let shown = self.axis.civil(row.from).strftime(form).to_string();
        StoryRecord { time_as_shown: Some(shown), ..StoryRecord::undated(row) }
    }
}

impl Serialize for Happened {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.rows.iter().map(|row| self.record(row)))
    }
}

/// A row of the story in JSON.
#[derive(Debug, Serialize)]
pub(crate) struct StoryRecord<'r> {
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    time_as_shown: Option<String>,
    kind: &'static str,
    members: &'r [Untrusted],
    peers: &'r [Untrusted],
    count: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    longest_us: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    period_us: Option<u64>,
    says: &'r str,
    lines: &'r [CitedLine],
}

impl<'r> StoryRecord<'r> {
    pub(crate) fn dated(row: &'r StoryRow, time: String, until: String) -> Self {
        Self { time: Some(time), until: Some(until), ..Self::undated(row) }
    }

    fn undated(row: &'r StoryRow) -> Self {
        Self {
            time: None,
            until: None,
            time_as_shown: None,
            kind: row.kind.as_str(),
            members: &row.members,
            peers: &row.peers,
            count: row.count,
            longest_us: row.longest_us,
            period_us: row.period_us,
            says: &row.says,
            lines: &row.lines,
        }
    }
}
