//! What was done to a recorded cluster, and what its clients saw. It is stored beside the bundles.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

use super::lot::Run;

const FILE: &str = "truth.json";

/// The bundle of `collect --prometheus`. The others are named after their hosts.
pub(super) const PROMETHEUS_BUNDLE: &str = "prometheus.tar.gz";

/// The time that a cluster may need after an episode, for example for TCP's next retransmission.
const RECOVERY_MS: u64 = 15_000;

/// A write through a member that took at least 100 ms.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct SlowWrite {
    pub(super) member: String,
    /// The beginning, in milliseconds since 1970.
    pub(super) at_ms: u64,
    pub(super) ms: u64,
}

/// A member, and the address of its host.
#[derive(Serialize, Deserialize)]
pub(super) struct Member {
    pub(super) name: String,
    pub(super) address: String,
}

/// The known facts of one run.
#[derive(Serialize, Deserialize)]
pub(super) struct Truth {
    pub(super) run: Run,
    pub(super) members: Vec<Member>,
    /// The index of the member that has the fault and the innocent job.
    pub(super) culprit: usize,
    /// The beginning and the end of each episode, in milliseconds since 1970.
    pub(super) episodes: Vec<(u64, u64)>,
    /// The machine's load average at the end.
    pub(super) load: String,
    pub(super) slow_writes: Vec<SlowWrite>,
}

impl Truth {
    pub(super) fn is_in(run: &Path) -> bool {
        run.join(FILE).exists()
    }

    pub(super) fn write(&self, run: &Path) {
        let text = serde_json::to_vec_pretty(self).expect("the truth is JSON");
        fs::write(run.join(FILE), text).expect("the truth can be written");
    }

    /// Describes the run in one line.
    pub(super) fn summary(&self) -> String {
        let run = &self.run;
        let fault = run.fault.as_ref().map_or("no fault".to_owned(), |fault| {
            format!(
                "{:?} of {} ({}), {} s every {} s, by {}",
                fault.kind,
                self.members[self.culprit].name,
                if fault.on_leader { "leader" } else { "follower" },
                fault.length_secs,
                fault.period_secs,
                fault.neighbour.as_ref().map_or("no neighbour", |job| job.name())
            )
        });
        let is_in = |write: &SlowWrite, (from, to): &(u64, u64)| {
            write.at_ms + write.ms >= *from && write.at_ms <= to + RECOVERY_MS
        };
        let slowest = |counts: &dyn Fn(&SlowWrite) -> bool| {
            let writes = self.slow_writes.iter().filter(|write| counts(write));
            writes.map(|write| write.ms).max().unwrap_or_default()
        };
        let during: Vec<u64> =
            self.episodes.iter().map(|episode| slowest(&|write| is_in(write, episode))).collect();
        let between = slowest(&|write| !self.episodes.iter().any(|episode| is_in(write, episode)));
        format!(
            "{}: {}{}, {fault}; slowest writes in ms: {during:?}, otherwise {between}; load {}",
            run.name,
            run.version,
            if run.tls { " with TLS" } else { "" },
            self.load
        )
    }
}

/// Returns the folder and the truth of each run that was recorded completely.
pub(super) fn recorded_runs(folder: &Path) -> Vec<(PathBuf, Truth)> {
    let entries = fs::read_dir(folder).expect("the folder of the recordings is there").flatten();
    let mut runs: Vec<_> = entries.map(|entry| entry.path()).filter(|r| Truth::is_in(r)).collect();
    runs.sort();
    let read = |run: PathBuf| {
        let text = fs::read(run.join(FILE)).expect("the truth can be read");
        (run, serde_json::from_slice(&text).expect("the truth is as the lab wrote it"))
    };
    runs.into_iter().map(read).collect()
}
