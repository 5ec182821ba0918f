//! The recorder of `watch`: measures a member and its host every two seconds, and writes
//! the samples into a ring.
//!
//! Sampling has a thread of its own and waits for nothing that can hang. Requests, captures, the
//! ring's disk and the terminal each have another.

mod capture;
mod cgroup;
mod command;
mod disk;
mod host;
mod member;
mod processes;
mod procfs;
mod sampler;
mod scraper;
mod signals;
mod thinning;
mod total;
mod usage;

use std::{collections::BTreeMap, sync::mpsc, thread, time::Duration};

pub use host::HostMeter;
pub use member::{Member, Unwatchable};
pub use processes::Processes;
pub use signals::Signals;
pub use thinning::Thinning;
pub use usage::Usages;

use super::{Stop, ring::Ring};
use crate::recording::{
    Triggers,
    format::{Header, Origin},
    metrics::member_id_of_scrape,
};
use capture::Captures;
use command::Commands;
use sampler::Sampler;
use scraper::Scraper;

/// The longest watch.
pub const MAX_DURATION: Duration = Duration::from_secs(14 * 24 * 3600);

/// The time between two samples.
const STEP_MS: u64 = 2000;

/// Rows that are further apart have a gap between them. Quiet rows are 10 s apart.
const MAX_DISTANCE_MS: i64 = 30_000;

/// The most reports that wait for a blocked terminal.
const MAX_WAITING_REPORTS: usize = 4096;

/// The reason why a watch ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The end time came.
    TimeIsUp,
    /// Ctrl-C or `watch --stop`.
    Interrupted,
    /// SIGTERM, as at a shutdown. The watch may be continued.
    Terminated,
}

/// An event that the recorder reports to the user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Report {
    /// A sample was taken.
    Sampled {
        /// The time, in milliseconds since 1970.
        at_ms: i64,
        /// The bad values since the sample before.
        triggers: Triggers,
        /// Whether there were bad values in the last 10 s.
        is_in_episode: bool,
    },
    /// etcd stopped answering, for this reason.
    NoAnswer(String),
    /// etcd answers again.
    AnswersAgain,
    /// The member runs as a new process.
    Found(u32),
}

/// A recorder for the member on this host.
#[derive(Debug)]
pub struct Recorder {
    /// The subject of the recording.
    pub header: Header,
    member: Member,
    host: HostMeter,
    processes: Processes,
    commands: Commands,
    /// Whether the last request that ended was answered.
    was_answered: bool,
}

impl Recorder {
    /// Prepares to record a member on the host called `host`. `env` is the environment of the
    /// site's programs.
    pub fn new(member: Member, host: &str, env: &BTreeMap<String, String>) -> Self {
        let mut commands = Commands { env: env.clone(), stop: Stop::within(MAX_DURATION * 2) };
        // CentOS 7's curl otherwise fills the kernel's cache of file names at every TLS request.
        commands.env.insert("NSS_SDB_USE_CACHE".to_owned(), "no".to_owned());
        let processes = Processes::new("/".into(), std::process::id());
        let header = Header {
            origin: Origin::Watch,
            host: host.to_owned(),
            step_ms: STEP_MS.cast_signed(),
            max_distance_ms: MAX_DISTANCE_MS,
            sees_all_processes: processes.sees_all(),
            ..Header::default()
        };
        let mut recorder = Self {
            header,
            member,
            host: HostMeter::new("/".into()),
            processes,
            commands,
            was_answered: false,
        };
        recorder.follow_member();
        recorder.header.device = recorder.host.device().map(str::to_owned);
        recorder
    }

    /// Measures the member's current process and disk from now on.
    fn follow_member(&mut self) {
        if let Some(pid) = self.member.pid {
            self.host.follow_process(pid);
            self.processes.leave_out_etcd(pid);
        }
        if let Some(folder) = &self.member.folder {
            self.host.follow_disk_of(folder);
        }
    }

    /// Requests the metrics once, to learn the member's id. Returns the reason if that fails.
    pub fn try_request(&mut self) -> Option<String> {
        let text = scraper::scrape(&self.commands, &self.member.request, None).text;
        self.header.member_id = text.as_deref().ok().and_then(member_id_of_scrape);
        self.was_answered = text.is_ok();
        text.err()
    }

    /// Records until `ends_ms` or a signal.
    pub fn run(
        self,
        ring: &Ring,
        ends_ms: i64,
        signals: &Signals,
        tell: &mut dyn FnMut(Report),
    ) -> Ending {
        let commands = self.commands.clone();
        let (reports, received) = mpsc::sync_channel(MAX_WAITING_REPORTS);
        thread::scope(|scope| {
            let threads =
                (Scraper::start(scope, &commands), Captures::start(scope, &commands, ring));
            let sampler = Sampler::new(self, ring, threads, reports);
            let sampling = scope.spawn(move || sampler.run(ends_ms, signals));
            received.into_iter().for_each(tell);
            commands.stop.request();
            sampling.join().unwrap_or(Ending::Terminated)
        })
    }
}
