//! The kinds of files in a bundle whose lines are checked and masked in a way of their own.

use super::{
    detect_secret, detect_secret_in_figure, detect_secret_in_recording, is_figures_file,
    is_recording_file,
};

/// The kind of content in a file of a bundle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    /// Any text.
    Text,
    /// etcd's log or metrics.
    Log,
    /// The figures of one of etcd's own files.
    Figures,
    /// Measurements over time.
    Recording,
    /// A capture of the recorder, taken around a trigger.
    Capture,
    /// The runs of cron jobs and units, or the list of timers.
    Jobs,
    /// The output of `sadf -d`.
    Sar,
}

impl Content {
    /// Returns the content of the file with this path in a bundle.
    pub fn of(path: &str) -> Self {
        let below_node = path.splitn(3, '/').nth(2).unwrap_or_default();
        match below_node.strip_prefix("history/") {
            _ if is_figures_file(path) => Self::Figures,
            _ if is_recording_file(path) => Self::Recording,
            Some(name) if name.starts_with("captures/") => Self::Capture,
            Some(name) if name.starts_with("jobs") => Self::Jobs,
            Some(name) if name.starts_with("sar") => Self::Sar,
            _ if is_log(below_node) => Self::Log,
            _ => Self::Text,
        }
    }

    /// Returns the name of the first detector that finds a secret in a line of such a file.
    pub fn detect_secret(self, line: &[u8]) -> Option<&'static str> {
        match self {
            Self::Figures => detect_secret_in_figure(line),
            Self::Recording => detect_secret_in_recording(line),
            Self::Text | Self::Log | Self::Capture | Self::Jobs | Self::Sar => detect_secret(line),
        }
    }
}

fn is_log(below_node: &str) -> bool {
    let starts = ["journal/etcd", "logs/etcd", "metrics/"];
    starts.iter().any(|start| below_node.starts_with(start)) && !below_node.ends_with(".stderr")
}
