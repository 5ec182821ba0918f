//! The member that is watched: its process, its folder, and the commands that ask about it.

use std::{path::PathBuf, time::Duration};

use crate::{
    collect::{
        Options, Plan, Site, StepAction,
        other_members::{host_of, is_loopback, port_of},
    },
    redact::Withheld,
};

/// The time limit of a request after one timed out. A request that waits is answered the moment
/// etcd recovers, so a long limit both spares etcd and notices the recovery at once.
const PATIENT_TIMEOUT: Duration = Duration::from_secs(10);

/// The most journal lines of etcd, and of the kernel, in a capture.
const JOURNAL_LINES: &str = "--lines=300";

/// A program of the site with its arguments.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Command {
    pub file: PathBuf,
    /// The name of the program, then its arguments.
    pub argv: Vec<String>,
    pub timeout: Duration,
}

/// The reason why a host cannot be watched.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unwatchable {
    /// Neither a process nor a data directory of etcd was found.
    NoEtcd,
    /// The endpoint is on another host, whose disks and processes cannot be measured from here.
    OtherHost(String),
    /// Neither curl nor wget is installed.
    NoHttpClient,
    /// etcd must not be asked, for this reason.
    Refused(String),
}

/// The member on this host.
#[derive(Clone, Debug)]
pub struct Member {
    /// The ID of its process, if it runs.
    pub pid: Option<u32>,
    /// The folder of its WAL, or else its data directory.
    pub folder: Option<PathBuf>,
    pub(super) request: Command,
    pub(super) patient_request: Command,
    site: Site,
    options: Options,
}

impl Member {
    /// Finds the member as an ordinary collection does. With `is_expected`, the host is known to
    /// have a member, which may not have started yet after a reboot.
    ///
    /// # Errors
    /// Fails if this host has no member, or if its metrics cannot be requested.
    pub fn find(site: &Site, options: &Options, is_expected: bool) -> Result<Self, Unwatchable> {
        let (mut site, others) = site.asked_for(options);
        site.processes.truncate(1);
        // Of the endpoints of a whole cluster, only the one of this host is asked.
        let mut options = options.clone();
        if let Some(given) = &mut options.endpoints {
            let mut urls = given.value.split(',').map(str::trim);
            let is_served = |url: &&str| !site.serving(Some(url)).0.processes.is_empty();
            let own = urls.clone().find(|url| is_local(&site, url)).or_else(|| {
                // A name that is not the host's own may be of any member.
                urls.next().filter(is_served).filter(|_| urls.next().is_none())
            });
            match own {
                Some(url) => given.value = url.to_owned(),
                None if site.processes.is_empty() && is_expected => {}
                None if site.processes.is_empty() => {
                    return Err(Unwatchable::OtherHost(given.value.clone()));
                }
                None => options.endpoints = None,
            }
        }
        let wal_dir = || site.lasting_path("wal-dir");
        let data_dir = || site.data_dir(others.is_empty()).map(|found| found.value);
        let folder = options.wal_dir.clone().or_else(wal_dir).or(options.data_dir.clone());
        let folder = folder.or_else(data_dir).map(PathBuf::from);
        let pid = site.processes.first().map(|process| process.pid);
        if !is_expected && pid.is_none() && folder.is_none() && options.endpoints.is_none() {
            return Err(Unwatchable::NoEtcd);
        }
        let timeout = options.command_timeout.max(PATIENT_TIMEOUT);
        let patient =
            Options { dial_timeout: timeout, command_timeout: timeout, ..options.clone() };
        let (request, patient_request) = (request(&site, &options)?, request(&site, &patient)?);
        Ok(Self { pid, folder, request, patient_request, site, options })
    }

    /// Finds the member's new process. Its address and the paths into its container may have changed.
    pub(super) fn find_again(&self) -> Option<Self> {
        let site = self.site.after_restart();
        // Without a process, the search for a data directory would read the disks.
        site.asked_for(&self.options).0.processes.first()?;
        Self::find(&site, &self.options, true).ok()
    }

    /// Returns the words of the command that requests the metrics.
    pub fn request_words(&self) -> &[String] {
        &self.request.argv
    }

    /// Returns the commands that show the TCP connections of peers and clients.
    pub(super) fn connection_commands(&self) -> Vec<Command> {
        let port = |setting: &str, usual: &str| {
            let urls = self.site.setting(setting).map(|found| found.value).unwrap_or_default();
            urls.split(',').find_map(port_of).unwrap_or(usual).to_owned()
        };
        let ports = [port("listen-peer-urls", "2380"), port("listen-client-urls", "2379")];
        let words = |port| format!("ss -tin state established sport = :{port} or dport = :{port}");
        ports.iter().filter_map(|port| self.command(words(port).split(' '))).collect()
    }

    /// Returns the commands that show the journal of etcd and the kernel since a time.
    pub(super) fn journal_commands(&self, since_ms: i64) -> Vec<Command> {
        let given = &self.options.units;
        let units = if given.is_empty() { self.site.units() } else { given.clone() };
        let matches = units.iter().map(|unit| format!("--unit={unit}"));
        let since = format!("--since=@{}", since_ms / 1000);
        let folder = self.options.journal.as_ref().map(|folder| format!("--directory={folder}"));
        let command = |which: String| {
            let words = ["journalctl", "--no-pager", "-o", "short-iso", JOURNAL_LINES, &since];
            self.command(words.into_iter().chain(folder.as_deref()).chain([which.as_str()]))
        };
        matches.chain(["_TRANSPORT=kernel".to_owned()]).filter_map(command).collect()
    }

    /// Reads the member's settings, and returns the values that its journal must not repeat.
    pub(super) fn withheld(&self) -> Withheld {
        self.site.setup(None, &self.options.units).withheld
    }

    fn command<'w>(&self, words: impl Iterator<Item = &'w str>) -> Option<Command> {
        let argv: Vec<String> = words.map(str::to_owned).collect();
        Some(Command {
            file: self.site.program(argv.first()?)?,
            argv,
            timeout: Duration::from_secs(5),
        })
    }
}

/// Whether a URL names this host.
fn is_local(site: &Site, url: &str) -> bool {
    let host = host_of(url);
    is_loopback(host)
        || host == "0.0.0.0"
        || site.addresses().iter().any(|own| own == host)
        || host.split('.').next() == site.host.split('.').next()
}

/// Returns the command with which an ordinary collection requests the metrics.
fn request(site: &Site, options: &Options) -> Result<Command, Unwatchable> {
    let step = Plan::metrics_step(site, options).ok_or(Unwatchable::NoEtcd)?;
    match (step.denied, step.action) {
        (Some(why), _) => Err(Unwatchable::Refused(why)),
        (None, StepAction::Nothing { why, .. }) => Err(Unwatchable::Refused(why.into_owned())),
        (None, StepAction::Run { file: Some(file), argv, .. }) => {
            Ok(Command { file, argv, timeout: step.timeout })
        }
        _ => Err(Unwatchable::NoHttpClient),
    }
}
