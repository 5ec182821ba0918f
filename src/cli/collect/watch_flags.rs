//! The flags of `watch`. A watch ends with a collection, so both commands share one definition.
//! It has the old spelling `collect --watch`, which scripts and installed units still use.

use std::{path::PathBuf, time::Duration};

use clap::{
    Arg, ArgMatches, Id,
    builder::Resettable,
    error::{ContextKind, ContextValue, ErrorKind},
    parser::ValueSource,
};
use jiff::Timestamp;

use super::arguments::duration;
use crate::collect::watch::MAX_DURATION;

/// The flags of `collect` that ask for another host or time than a watch records.
const REFUSED: [&str; 8] =
    ["ssh", "kubectl", "print_script", "from", "until", "around", "prometheus", "before"];

/// Flags for faults that come and go.
#[derive(Debug, clap::Args)]
pub(super) struct WatchArguments {
    /// How long to record (90m, 3d, at most 14d), or until when (2027-01-31T06:00Z). Ctrl-C ends
    /// the watch early
    #[arg(
        long,
        value_name = "DURATION",
        num_args = 0..=1,
        default_missing_value = "1d",
        value_parser = end,
        conflicts_with_all = REFUSED,
        hide = true
    )]
    pub watch: Option<End>,
    /// Folder of a watch's recording, which uses at most 64 MiB [default: etcd-triage-watch in
    /// /var/lib or /var/tmp, preferably not on etcd's disk]
    #[arg(long, value_name = "DIR", help_heading = "This host")]
    pub watch_dir: Option<PathBuf>,
    /// Stop the running watch and have it write its bundle
    #[arg(
        long,
        conflicts_with_all = ["watch", "ssh", "kubectl", "print_script", "from", "dry_run", "output"],
        hide = true
    )]
    pub watch_stop: bool,
    /// Print a systemd unit that runs this watch and resumes it after a reboot
    #[arg(long, requires = "watch", conflicts_with = "dry_run", hide = true)]
    pub print_unit: bool,
}

/// Turns an argument of `collect` into that of `watch`.
pub(in crate::cli) fn for_watch(arg: Arg) -> Arg {
    let unbound =
        |arg: Arg| arg.conflicts_with(Resettable::<Id>::Reset).requires(Resettable::<Id>::Reset);
    let id = arg.get_id().clone();
    match id.as_str() {
        "watch" => unbound(arg).long(None).num_args(1).default_value("1d").hide(false),
        "watch_stop" => arg.long("stop").alias("watch-stop").hide(false),
        "watch_dir" => arg.help_heading(None),
        "print_unit" => unbound(arg).conflicts_with_all(["dry_run", "watch_stop"]).hide(false),
        id if is_only_for_collect(id) => unbound(arg).hide(true),
        _ => arg,
    }
}

/// Whether a flag is refused, or only adjusts a refused one, as `--ssh-sudo` does.
fn is_only_for_collect(id: &str) -> bool {
    REFUSED.iter().any(|refused| id.starts_with(refused))
        || ["no_prometheus", "restored"].contains(&id)
}

/// Fails if `watch` was given a flag of `collect` that it cannot follow. clap would see no conflict
/// with a duration that was left at its default.
pub(in crate::cli) fn check_watch_flags(given: &ArgMatches) -> Result<(), clap::Error> {
    let is_given = |id: &&str| given.value_source(id) == Some(ValueSource::CommandLine);
    let Some(id) = REFUSED.into_iter().find(is_given) else { return Ok(()) };
    let mut error =
        clap::Error::new(ErrorKind::ArgumentConflict).with_cmd(&crate::cli::definition());
    let flag = format!("--{}", id.replace('_', "-"));
    error.insert(ContextKind::InvalidArg, ContextValue::String(flag));
    error.insert(ContextKind::PriorArg, ContextValue::String("watch".to_owned()));
    Err(error)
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
