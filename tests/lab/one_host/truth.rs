//! What was done to a recorded cluster. It is stored beside the bundles.

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

const FILE: &str = "truth.json";

/// The bundle of the first collection.
pub(super) const FIRST_BUNDLE: &str = "first.tar.gz";

/// A member, and the address of its host.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Host {
    pub(super) name: String,
    pub(super) address: String,
}

impl Host {
    /// Whether one of the destinations of `--ssh` is this host.
    pub(super) fn is_among(&self, destinations: &[&str]) -> bool {
        destinations.iter().any(|host| *host == self.name || *host == self.address)
    }
}

/// One fault.
#[derive(Serialize, Deserialize)]
pub(super) struct Cause {
    pub(super) fault: String,
    /// Empty if the fault concerns the whole cluster.
    pub(super) victims: Vec<Host>,
}

/// A further collection on the same host.
#[derive(Serialize, Deserialize)]
pub(super) struct FollowUp {
    pub(super) command: String,
    /// Whether the first report printed the command. Otherwise the lab chose it, for later builds.
    pub(super) was_printed: bool,
    pub(super) bundle: String,
}

/// The known facts of one case.
#[derive(Serialize, Deserialize)]
pub(super) struct Truth {
    pub(super) name: String,
    /// Empty for a sound cluster.
    pub(super) causes: Vec<Cause>,
    /// The host that collected.
    pub(super) host: String,
    /// For each member, the median time of a client's writes during the first collection; `None`
    /// if they failed.
    pub(super) write_ms: Vec<Option<u64>>,
    /// The machine's load average after the first collection.
    pub(super) load: String,
    pub(super) follow_ups: Vec<FollowUp>,
}

impl Truth {
    pub(super) fn is_in(case: &Path) -> bool {
        case.join(FILE).exists()
    }

    pub(super) fn read(case: &Path) -> Self {
        let text = fs::read(case.join(FILE)).expect("the truth can be read");
        serde_json::from_slice(&text).expect("the truth is as the lab wrote it")
    }

    /// Stores the truth in its case's folder, and adds a line to the list of all cases.
    pub(super) fn write(&self, folder: &Path) {
        let text = serde_json::to_vec_pretty(self).expect("the truth is JSON");
        fs::write(folder.join(&self.name).join(FILE), text).expect("the truth can be written");
        let list = fs::File::options().create(true).append(true).open(folder.join("TRUTH.txt"));
        list.and_then(|mut list| list.write_all(self.line().as_bytes()))
            .expect("the list of cases can be written");
    }

    fn line(&self) -> String {
        let causes = self.causes.iter().map(|cause| {
            let victims: Vec<&str> = cause.victims.iter().map(|host| host.name.as_str()).collect();
            format!("{} of [{}]; ", cause.fault, victims.join(", "))
        });
        let causes = if self.causes.is_empty() { "sound; ".to_owned() } else { causes.collect() };
        let follow_ups = self.follow_ups.iter().map(|next| {
            let origin = if next.was_printed { "printed" } else { "not printed" };
            format!("; {}: `{}` ({origin})", next.bundle, next.command)
        });
        format!(
            "{}/{FIRST_BUNDLE}: {causes}collected on {}; writes in ms {:?}; load {}{}\n",
            self.name,
            self.host,
            self.write_ms,
            self.load,
            follow_ups.collect::<Vec<_>>().concat()
        )
    }
}

/// Returns the folders of the cases that were recorded completely.
pub(super) fn recorded_cases(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder of the recordings is there").flatten();
    let mut cases: Vec<_> = entries.map(|entry| entry.path()).filter(|c| Truth::is_in(c)).collect();
    cases.sort();
    cases
}
