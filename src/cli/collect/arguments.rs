//! The flags of `collect`.

use std::{path::PathBuf, time::Duration};

use super::prometheus::PrometheusArguments;
use super::watch_flags::WatchArguments;
use crate::cli::{analyze::FailOn, remote::RemoteArguments, sharing};

/// What to gather, and how to reach etcd. Flags of etcdctl and of journalctl have their names
/// there.
#[derive(Debug, clap::Args)]
pub(in crate::cli) struct Arguments {
    /// Client URLs of etcd, separated by commas [default: those of the etcd that runs here]
    #[arg(long, value_name = "URLS", help_heading = "Reaching etcd")]
    pub(super) endpoints: Option<String>,
    /// Verify etcd's certificate with this authority
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    pub(super) cacert: Option<String>,
    /// Client certificate
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    pub(super) cert: Option<String>,
    /// Key of the client certificate
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    pub(super) key: Option<String>,
    /// Do not verify etcd's certificate
    #[arg(long, help_heading = "Reaching etcd")]
    pub(super) insecure_skip_tls_verify: bool,
    /// Name of a user of etcd with the role root; the password comes from --password-file or
    /// ETCDCTL_PASSWORD
    #[arg(long, value_name = "USER", help_heading = "Reaching etcd")]
    pub(super) user: Option<String>,
    /// File whose first line is the password
    #[arg(long, value_name = "FILE", help_heading = "Reaching etcd")]
    pub(super) password_file: Option<PathBuf>,
    /// Most time for a connection
    #[arg(long, value_name = "TIME", default_value = "2s", value_parser = duration, help_heading = "Reaching etcd")]
    pub(super) dial_timeout: Duration,
    /// Most time for a request
    #[arg(long, value_name = "TIME", default_value = "5s", value_parser = duration, help_heading = "Reaching etcd")]
    pub(super) command_timeout: Duration,

    /// Unit of systemd in which etcd runs; can be given again [default: that of the etcd that runs
    /// here, else etcd]
    #[arg(short, long, value_name = "UNIT", help_heading = "Logs")]
    pub(super) unit: Vec<String>,
    /// Logs from this time on, as journalctl takes it [default: the last 24 hours]
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    pub(super) since: Option<String>,
    /// Logs up to this time
    #[arg(
        long,
        value_name = "TIME",
        conflicts_with = "around",
        allow_hyphen_values = true,
        help_heading = "Logs"
    )]
    pub(super) until: Option<String>,
    /// Logs of an hour before and after this time, like "2018-08-28 09:36:01"
    #[arg(long, value_name = "TIME", help_heading = "Logs")]
    pub(super) around: Option<String>,
    /// Read the journal files in this folder, not the host's
    #[arg(short = 'D', long, value_name = "DIR", help_heading = "Logs")]
    pub(super) directory: Option<String>,
    /// File with etcd's log; can be given again [default: the files into which the etcd that runs
    /// here writes]
    #[arg(long, value_name = "FILE", help_heading = "Logs")]
    pub(super) log_file: Vec<PathBuf>,

    /// etcd's data directory [default: that of the etcd that runs here]
    #[arg(long, value_name = "DIR", help_heading = "The host")]
    pub(super) data_dir: Option<String>,
    /// The folder of etcd's WAL, if it lies outside the data directory [default: that of the etcd
    /// that runs here]
    #[arg(long, value_name = "DIR", help_heading = "The host")]
    pub(super) wal_dir: Option<String>,
    /// Also check this backup, plain or packed, and find what fills it; only figures are kept, no
    /// value and of keys only their prefixes; can be given again
    #[arg(long, value_name = "FILE", conflicts_with = "from", help_heading = "The host")]
    pub(super) snapshot: Vec<String>,
    /// Check the age and soundness of the newest snapshot in this folder [default: the platform's]
    #[arg(long, value_name = "DIR", conflicts_with_all = ["from", "print_script"], help_heading = "The host")]
    pub(super) backup_dir: Option<String>,
    /// Compare the members' data by their hashes even where a database has more than 256 MiB in
    /// use: each member reads all of its own, and its writes wait meanwhile
    #[arg(long, help_heading = "Reaching etcd")]
    pub(super) deep: bool,
    /// Ask only this host's member, or the endpoints, and no other member of the cluster
    #[arg(long, help_heading = "Reaching etcd")]
    pub(super) this_host_only: bool,
    /// Time between the two samples of metrics and counters
    #[arg(long, value_name = "TIME", default_value = "15s", value_parser = duration, help_heading = "The host")]
    pub(super) interval: Duration,

    #[command(flatten)]
    pub(super) recording: WatchArguments,

    #[command(flatten)]
    pub(super) sharing: sharing::SharingArguments,

    /// The bundle: a folder for it, a file that ends with .tar.gz or .zip, or - for standard output
    /// [default: this folder, or one for temporary files where this one has no room]
    #[arg(short, long, value_name = "PATH")]
    pub(super) output: Option<PathBuf>,
    /// All must be over within this time
    #[arg(long, value_name = "TIME", default_value = "3m", value_parser = duration)]
    pub(super) deadline: Duration,
    #[command(flatten)]
    pub(super) elsewhere: RemoteArguments,
    #[command(flatten)]
    pub(super) prometheus: PrometheusArguments,
    /// Print what would be run and read, and do nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Print every check as passed, failed or not checked, instead of the short answer
    #[arg(long)]
    pub(super) checklist: bool,
    /// End with 1 if the diagnosis has an active finding at or above this
    #[arg(long, value_enum, value_name = "SEVERITY")]
    pub(super) fail_on: Option<FailOn>,
}

impl Arguments {
    /// Turns on `--kubectl`, unless another flag selects the source of the evidence.
    pub(in crate::cli) fn default_to_kubectl(&mut self) {
        if self.recording.watch.is_some() {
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
        _ => return Err("give it like 15s, 500ms or 2m".to_owned()),
    };
    let seconds =
        number.parse::<f64>().map_err(|_| "give it like 15s, 500ms or 2m".to_owned())? * scale;
    Duration::try_from_secs_f64(seconds).map_err(|_| "it is too long".to_owned())
}
