//! The wait for a cluster after a repair. It ends early when no member can be expected to change.

use std::time::{Duration, Instant};

use super::{
    platform::Platform,
    probe::{holds_within, now_ms},
    scene::Scene,
    site::Site,
    truth::Sample,
};

/// The time after which the lab believes that a stopped member stays stopped, or a full one full.
const GRACE: Duration = Duration::from_secs(3);

/// A member is in a crash loop when it has ended this often.
const LOOP_EXITS: usize = 3;

/// Docker restarts within 100 ms, so the last exit of a loop must also come this late.
const LOOP_TIME: Duration = Duration::from_secs(10);

/// The course of a member that takes no writes.
#[derive(Clone)]
struct Course {
    begun: Instant,
    process: Option<u32>,
    process_since: Instant,
    /// The different answers of `Site::ask_last_exit`. The first may be older than the wait.
    exits: Vec<String>,
    is_looping: bool,
}

impl Course {
    fn new() -> Self {
        let begun = Instant::now();
        Self { begun, process: None, process_since: begun, exits: Vec::new(), is_looping: false }
    }

    /// Takes a further look, and returns whether waiting for the member is of no use.
    fn is_stuck(&mut self, site: &Site, host: usize, sample: &Sample) -> bool {
        if sample.process != self.process {
            (self.process, self.process_since) = (sample.process, Instant::now());
        }
        if self.begun.elapsed() < GRACE {
            return false;
        }
        if sample.process.is_some() {
            // The kubelet may still have to replace the pod.
            let is_refusal_final = sample.is_full && site.platform != Platform::Kubeadm;
            let patience = if is_refusal_final { GRACE } else { site.start_limit() / 2 };
            return self.process_since.elapsed() > patience;
        }
        if let Some(exit) = site.ask_last_exit(host).filter(|it| !self.exits.contains(it)) {
            self.exits.push(exit);
            self.is_looping = self.exits.len() > LOOP_EXITS && self.begun.elapsed() > LOOP_TIME;
        }
        self.is_looping || site.has_given_up(host)
    }
}

impl Site {
    /// Returns the time in which a cured cluster must serve. The kubelet backs off for minutes.
    pub(super) fn start_limit(&self) -> Duration {
        Duration::from_secs(if self.platform == Platform::Kubeadm { 200 } else { 45 })
    }
}

impl Scene<'_> {
    /// Waits until all members take writes and their API servers are ready, or that is hopeless.
    pub(super) fn serves_within(&self, limit: Duration) -> bool {
        let (site, all, since_ms) = (&self.site, self.site.all(), now_ms());
        let fails = |host: &usize| {
            let sample = self.probe.latest(*host);
            sample.at_ms < since_ms || sample.write_ms.is_none()
        };
        let (mut failing, mut courses) = (all.clone(), vec![Course::new(); all.len()]);
        holds_within(limit, || {
            let now: Vec<usize> = all.iter().copied().filter(fails).collect();
            // A member that has come back gives the others a new chance.
            if now != failing {
                failing = now;
                courses.fill(Course::new());
            }
            let is_stuck =
                |at: &&usize| courses[**at].is_stuck(site, **at, &self.probe.latest(**at));
            failing.iter().filter(is_stuck).count() == failing.len()
        });
        if !failing.is_empty() {
            return false;
        }
        site.end_back_off_of_api_servers();
        holds_within(limit, || all.iter().all(|host| site.has_ready_clients(*host)))
    }
}
