//! The flags of `collect --watch`.

use std::{path::PathBuf, time::Duration};

use jiff::Timestamp;

use super::arguments::duration;
use crate::collect::watch::MAX_DURATION;

/// Flags for faults that come and go.
#[derive(Debug, clap::Args)]
pub(super) struct WatchArguments {
    /// Sample the local member every 2 s, then collect. Give a duration (90m, 3d, at most 14d) or
    /// an end time (2027-01-31T06:00Z). Ctrl-C ends the watch early [default: 1d]
    #[arg(
        long,
        value_name = "DURATION",
        num_args = 0..=1,
        default_missing_value = "1d",
        value_parser = end,
        conflicts_with_all = ["ssh", "kubectl", "print_script", "from", "until", "around"],
        help_heading = "Faults that come and go"
    )]
    pub watch: Option<End>,
    /// Folder for the recording, which uses at most 64 MiB [default: etcd-triage-watch in /var/lib
    /// or /var/tmp, preferably not on etcd's disk]
    #[arg(long, value_name = "DIR", help_heading = "Faults that come and go")]
    pub watch_dir: Option<PathBuf>,
    /// Stop the running watch and have it write its bundle
    #[arg(
        long,
        conflicts_with_all = ["watch", "ssh", "kubectl", "print_script", "from", "dry_run", "output"],
        help_heading = "Faults that come and go"
    )]
    pub watch_stop: bool,
    /// Print a systemd unit that runs this watch and resumes it after a reboot
    #[arg(
        long,
        requires = "watch",
        conflicts_with = "dry_run",
        help_heading = "Faults that come and go"
    )]
    pub print_unit: bool,
}

/// The end of a watch.
#[derive(Clone, Copy, Debug)]
pub(super) enum End {
    After(Duration),
    At(Timestamp),
}

/// The error for a watch that is too long.
pub(super) const TOO_LONG: &str = "a watch lasts at most 14 days";

/// Parses a duration such as `90m` or `3d`, or a time with its offset.
fn end(text: &str) -> Result<End, String> {
    if let Ok(at) = text.parse() {
        return Ok(End::At(at));
    }
    let length = match text.strip_suffix('d') {
        Some(days) => duration(&format!("{days}h")).ok().map(|it| it.saturating_mul(24)),
        // A bare 3 could mean days as well as seconds.
        None => duration(text).ok().filter(|_| text.ends_with(['s', 'm', 'h'])),
    };
    match length.filter(|length| length.as_secs() > 0) {
        Some(length) if length > MAX_DURATION => Err(TOO_LONG.to_owned()),
        Some(length) => Ok(End::After(length)),
        None => Err("use a form like 90m, 12h, 3d or 2027-01-31T06:00Z".to_owned()),
    }
}
