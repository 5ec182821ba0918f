//! The probe, which tells each second what a client gets from each member.

use std::{
    fs,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
    process::{Child, Stdio},
    sync::{Arc, Mutex, MutexGuard},
    thread,
    time::{Duration, Instant},
};

use serde_json::{Value, json};

use super::{
    site::Site,
    truth::{Sample, Stall},
};
use crate::{
    bare::{journal::now_us, plan::Plan},
    base::program::command,
};

const SCRIPT: &str = include_str!("probe");

/// The file by which the probe knows the processes of a host.
const MARK: &str = "/var/lib/lab-host";

const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Most polls start programs on a host, so a long wait polls less often.
const MAX_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Returns the time in milliseconds since 1970.
pub(super) fn now_ms() -> u64 {
    now_us() / 1000
}

/// Polls a condition, and returns whether it held within the limit.
pub(super) fn holds_within(limit: Duration, mut holds: impl FnMut() -> bool) -> bool {
    let begun = Instant::now();
    while !holds() {
        if begun.elapsed() >= limit {
            return false;
        }
        thread::sleep((begun.elapsed() / 10).clamp(POLL_INTERVAL, MAX_POLL_INTERVAL));
    }
    true
}

/// All that the probe has seen.
#[derive(Clone, Default)]
pub(super) struct Observations {
    pub(super) samples: Vec<Sample>,
    pub(super) stalls: Vec<Stall>,
}

/// A running probe, which ends when this value is dropped.
pub(super) struct Probe {
    process: Child,
    settings: PathBuf,
    names: Vec<String>,
    seen: Arc<Mutex<Observations>>,
}

impl Probe {
    /// Starts looking at the members of a site, from its network.
    pub(super) fn start(site: &Site) -> Self {
        for host in site.all() {
            site.write(host, MARK, mark(site, host).as_bytes());
        }
        let (script, settings) = (site.scratch("probe"), site.scratch("probe.json"));
        fs::write(&script, SCRIPT).expect("the probe can be written");
        write_settings(site, &settings);
        let (script, path) = (script.display().to_string(), settings.display().to_string());
        let mut probe = command(&site.outside_argv(&["python3", &script, &path]));
        let probe = probe.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = probe.spawn().expect("Python can be started");
        let output = process.stdout.take().expect("the standard output was asked for");
        let seen = Arc::<Mutex<Observations>>::default();
        let shared = Arc::clone(&seen);
        thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                let record: Value = serde_json::from_str(&line).unwrap_or_default();
                let mut seen = shared.lock().expect("no reader of the probe failed");
                match record["stall_ms"].as_u64() {
                    Some(0) => {}
                    Some(length_ms) => seen.stalls.push(Stall { to_ms: now_ms(), length_ms }),
                    None => seen.samples.extend(serde_json::from_value::<Sample>(record)),
                }
            }
        });
        let names = site.names(&site.all()).into_iter().map(str::to_owned).collect();
        Self { process, settings, names, seen }
    }

    /// Takes over the site's present addresses and version.
    pub(super) fn follow(&self, site: &Site) {
        write_settings(site, &self.settings);
    }

    pub(super) fn seen(&self) -> MutexGuard<'_, Observations> {
        self.seen.lock().expect("no reader of the probe failed")
    }

    /// Returns the newest sample of a member, or an empty one.
    pub(super) fn latest(&self, member: usize) -> Sample {
        let seen = self.seen();
        let own = seen.samples.iter().rfind(|sample| sample.member == self.names[member]);
        own.cloned().unwrap_or_default()
    }

    /// Waits until a new sample of each of these members fulfils a condition.
    pub(super) fn sees(
        &self,
        members: &[usize],
        limit: Duration,
        holds: fn(&Sample) -> bool,
    ) -> bool {
        let since = now_ms();
        holds_within(limit, || {
            let mut samples = members.iter().map(|member| self.latest(*member));
            samples.all(|sample| sample.at_ms >= since && holds(&sample))
        })
    }
}

impl Drop for Probe {
    fn drop(&mut self) {
        drop(self.process.stdin.take());
        let _ = self.process.wait();
    }
}

fn mark(site: &Site, host: usize) -> String {
    let site_id = crc32fast::hash(site.scratch("").as_os_str().as_encoded_bytes());
    format!("{site_id:08x} {}\n", site.hosts[host].name)
}

fn write_settings(site: &Site, path: &Path) {
    let member = |at: usize| {
        let host = &site.hosts[at];
        json!({"name": host.name, "address": host.address, "mark": mark(site, at)})
    };
    let tls =
        site.client_files().map(|[ca, cert, key]| json!({"ca": ca, "cert": cert, "key": key}));
    let members: Vec<Value> = site.all().into_iter().map(member).collect();
    let gateway = Plan::of(site.version).gateway();
    let settings =
        json!({"members": members, "tls": tls, "gateway": gateway, "login": site.client_login()});
    // The probe must never read half a file.
    let new = path.with_extension("new");
    let written = fs::write(&new, settings.to_string()).and_then(|()| fs::rename(new, path));
    written.expect("the probe's settings can be written");
}
