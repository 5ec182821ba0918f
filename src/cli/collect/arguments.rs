//! The flags of `collect`.

use std::{path::PathBuf, time::Duration};

use super::prometheus::PrometheusArguments;
use super::watch_flags::WatchArguments;
use crate::cli::{analyze::FailOn, remote::RemoteArguments, sharing};

/// What to gather, and how to reach etcd. Flags of etcdctl and of journalctl have their names
/// there.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// Comma-separated client URLs [default: those of the local etcd]
    #[arg(long, value_name = "URLS", help_heading = "Connecting to etcd")]
    pub(super) endpoints: Option<String>,
    /// CA certificate for verifying etcd's certificate
    #[arg(long, value_name = "FILE", help_heading = "Connecting to etcd")]
    pub(super) cacert: Option<String>,
    /// Client certificate
    #[arg(long, value_name = "FILE", help_heading = "Connecting to etcd")]
    pub(super) cert: Option<String>,
    /// Private key of the client certificate
    #[arg(long, value_name = "FILE", help_heading = "Connecting to etcd")]
    pub(super) key: Option<String>,
    /// Do not verify etcd's certificate
    #[arg(long, help_heading = "Connecting to etcd")]
    pub(super) insecure_skip_tls_verify: bool,
    /// etcd user with the root role; the password is read from --password-file or ETCDCTL_PASSWORD
    #[arg(long, value_name = "USER", help_heading = "Connecting to etcd")]
    pub(super) user: Option<String>,
    /// Read the password from the first line of this file
    #[arg(long, value_name = "FILE", help_heading = "Connecting to etcd")]
    pub(super) password_file: Option<PathBuf>,
    /// Timeout for each connection attempt
    #[arg(long, value_name = "TIME", default_value = "2s", value_parser = duration, help_heading = "Connecting to etcd")]
    pub(super) dial_timeout: Duration,
    /// Timeout for each request
    #[arg(long, value_name = "TIME", default_value = "5s", value_parser = duration, help_heading = "Connecting to etcd")]
    pub(super) command_timeout: Duration,

    /// etcd's systemd unit; can be repeated [default: the unit of the local etcd, otherwise etcd]
    #[arg(short, long, value_name = "UNIT", help_heading = "Logs")]
    pub(super) unit: Vec<String>,
    /// Collect logs from this time on, in journalctl's syntax [default: the last 24 hours]
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    pub(super) since: Option<String>,
    /// Collect logs up to this time
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    pub(super) until: Option<String>,
    /// Collect logs from an hour before to an hour after this time, such as "2018-08-28 09:36:01"
    #[arg(long, value_name = "TIME", help_heading = "Logs")]
    pub(super) around: Option<String>,
    /// Read the journal files in this folder instead of the host's journal
    #[arg(short = 'D', long, value_name = "DIR", help_heading = "Logs")]
    pub(super) directory: Option<String>,
    /// etcd's log file; can be repeated [default: the log files of the local etcd]
    #[arg(long, value_name = "FILE", help_heading = "Logs")]
    pub(super) log_file: Vec<PathBuf>,

    /// The etcd to collect if the host has several, such as etcd-events; --dry-run lists their
    /// names [default: the main one, even if it is stopped]
    #[arg(long, value_name = "NAME", conflicts_with_all = ["from", "kubectl"], help_heading = "This host")]
    pub(super) instance: Option<String>,
    /// etcd's data directory [default: that of the local etcd]
    #[arg(long, value_name = "DIR", help_heading = "This host")]
    pub(super) data_dir: Option<String>,
    /// etcd's WAL directory, if it is outside the data directory [default: that of the local etcd]
    #[arg(long, value_name = "DIR", help_heading = "This host")]
    pub(super) wal_dir: Option<String>,
    /// Also check this backup (plain or compressed) and report its space usage. The bundle gets
    /// only statistics and key prefixes, no values. Can be repeated
    #[arg(long, value_name = "FILE", conflicts_with = "from", help_heading = "Checks")]
    pub(super) snapshot: Vec<String>,
    /// Check the age and integrity of the newest snapshot in this folder [default: the platform's
    /// backup folder]
    #[arg(long, value_name = "DIR", conflicts_with = "from", help_heading = "Checks")]
    pub(super) backup_dir: Option<String>,
    /// Compare the members' data hashes even if a database has more than 256 MiB in use. Each
    /// member reads its whole database, and its writes wait meanwhile
    #[arg(long, help_heading = "Connecting to etcd")]
    pub(super) deep: bool,
    /// Query only the local member (or --endpoints), not the rest of the cluster
    #[arg(long, help_heading = "Connecting to etcd")]
    pub(super) this_host_only: bool,
    /// Time between the two samples of metrics and counters
    #[arg(long, value_name = "TIME", default_value = "15s", value_parser = duration, help_heading = "This host")]
    pub(super) interval: Duration,

    #[command(flatten)]
    pub(super) recording: WatchArguments,

    #[command(flatten)]
    pub(super) sharing: sharing::SharingArguments,

    /// Where to write the bundle: a folder, a .tar.gz or .zip file, or - for standard output
    /// [default: the current folder, or a temporary folder if it has no space]
    #[arg(short, long, value_name = "PATH")]
    pub(super) output: Option<PathBuf>,
    /// Time limit for the whole collection
    #[arg(long, value_name = "TIME", default_value = "3m", value_parser = duration)]
    pub(super) deadline: Duration,
    #[command(flatten)]
    pub(super) elsewhere: RemoteArguments,
    #[command(flatten)]
    pub(super) prometheus: PrometheusArguments,
    /// Print the commands and files that would be used, without collecting anything
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Print every check as passed, failed or not checked, instead of the short report
    #[arg(long, help_heading = "Checks")]
    pub(super) checklist: bool,
    /// Check a repair against this bundle from before it. Exits with 0 only if no fault is active
    /// and the cluster is shown to have the old data
    #[arg(long, value_name = "OLD", conflicts_with_all = ["fail_on", "print_script", "watch_stop"], help_heading = "Checks")]
    pub(super) before: Option<PathBuf>,
    /// With --before: the repair was a restore. Expect the data of a backup, even an older one
    #[arg(long, requires = "before", help_heading = "Checks")]
    pub(super) restored: bool,
    /// Exit with 1 if there is an active finding of this severity or higher
    #[arg(long, value_enum, value_name = "SEVERITY", help_heading = "Checks")]
    pub(super) fail_on: Option<FailOn>,
}

impl Arguments {
    /// Turns on `--kubectl`, unless another flag selects the source of the evidence.
    pub(in crate::cli) fn default_to_kubectl(&mut self) {
        if self.recording.watch.is_some() || self.instance.is_some() {
            return;
        }
        let elsewhere = &mut self.elsewhere;
        elsewhere.kubectl |=
            elsewhere.ssh.is_empty() && !elsewhere.print_script && elsewhere.from.is_none();
    }
}

/// Parses a duration such as `15s`, `500ms` or `2m`. A number without a unit means seconds.
pub(super) fn duration(text: &str) -> Result<Duration, String> {
    let (number, unit) =
        text.split_at(text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len()));
    let scale = match unit {
        "ms" => 0.001,
        "" | "s" => 1.0,
        "m" => 60.0,
        "h" => 3600.0,
        _ => return Err("use a form like 15s, 500ms or 2m".to_owned()),
    };
    let seconds =
        number.parse::<f64>().map_err(|_| "use a form like 15s, 500ms or 2m".to_owned())? * scale;
    Duration::try_from_secs_f64(seconds).map_err(|_| "it is too long".to_owned())
}
