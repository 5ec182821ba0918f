//! A trial while it is played: the site, its clients, and the truth so far.

use std::{fs, time::Duration};

use super::{
    clients::Client,
    collector::Collector,
    desk::Desk,
    operator::situation::{Correction, Deed, Situation},
    probe::{Probe, holds_within, now_ms},
    site::Site,
    transcript::Transcript,
    truth::{Collection, Event, Expected, Flaw, Key, Member, Question, Sample, Truth},
};

/// The limit for a state that the lab itself brings about. The kubelet is the slowest.
const LAB_LIMIT: Duration = Duration::from_secs(180);

/// The number of keys that a client writes at a time.
const KEYS_AT_ONCE: usize = 3;

/// A check that belongs to one scenario. It runs after the operator's steps.
pub(super) type Inspection = Box<dyn Fn(&Site) -> Option<Flaw>>;

/// A trial in progress.
pub(super) struct Scene<'a> {
    /// Declared before `site` so that it ends first.
    pub(super) probe: Probe,
    pub(super) site: Site,
    pub(super) transcript: &'a Transcript,
    /// The hosts on which `collect` runs first.
    pub(super) asked: Vec<usize>,
    pub(super) collector: Collector,
    pub(super) clients: Vec<Client>,
    pub(super) situation: Situation,
    pub(super) inspections: Vec<Inspection>,
    pub(super) truth: Truth,
}

impl<'a> Scene<'a> {
    /// Starts the probe on a healthy site.
    pub(super) fn open(site: Site, transcript: &'a Transcript, asked: Vec<usize>) -> Self {
        let mut scene = Self {
            probe: Probe::start(&site),
            clients: Client::all(&site),
            site,
            transcript,
            asked,
            collector: Collector::default(),
            situation: Situation::default(),
            inspections: Vec::new(),
            truth: Truth::default(),
        };
        scene.note("the hosts are up");
        scene
    }

    /// Records an action of the lab that has just ended.
    pub(super) fn note(&mut self, action: &str) {
        self.transcript.note(&format!("LAB {action}"));
        self.truth.events.push(Event { at_ms: now_ms(), action: action.to_owned() });
    }

    /// Records an action on some hosts.
    pub(super) fn note_on(&mut self, hosts: &[usize], action: &str) {
        self.note(&format!("{}: {action}", self.site.names(hosts).join(", ")));
    }

    /// Waits for a state that the scenario needs. The trial is void without it.
    pub(super) fn await_that(&self, state: &str, holds: impl FnMut() -> bool) {
        assert!(holds_within(LAB_LIMIT, holds), "the lab waited in vain for {state}");
    }

    /// Waits until the probe sees such a state in each of these members.
    pub(super) fn await_samples(&self, state: &str, hosts: &[usize], holds: fn(&Sample) -> bool) {
        assert!(self.probe.sees(hosts, LAB_LIMIT, holds), "the lab waited in vain for {state}");
    }

    /// Waits until these members take writes, and the API servers on their hosts are ready.
    pub(super) fn await_service(&self, hosts: &[usize]) {
        self.await_samples("members that take writes", hosts, |it| it.write_ms.is_some());
        self.await_that("ready API servers", || {
            hosts.iter().all(|at| self.site.has_ready_clients(*at))
        });
    }

    /// Runs the script of a fault on a host. It is recorded first, because no effect is older.
    pub(super) fn inject(&mut self, host: usize, action: &str, script: &str) {
        self.note_on(&[host], action);
        self.site.shell(host, script);
    }

    /// Waits until a script succeeds on a host.
    pub(super) fn await_success(&self, host: usize, script: &str) {
        self.await_that(script, || self.site.ask(host, script).is_some());
    }

    /// Restarts a unit that cannot run, and waits until it has failed or waits for its next try.
    pub(super) fn restart_in_vain(&mut self, host: usize, unit: &str) {
        let restart = format!("systemctl stop {unit}; systemctl start --no-block {unit}");
        self.inject(host, &format!("{unit} is restarted"), &restart);
        let state = format!("systemctl show -p SubState {unit}");
        self.await_success(host, &format!("{state} | grep -E 'failed|auto-restart'"));
    }

    /// Lets the operator replace a text in the file that a step opens, if the step has a cue.
    pub(super) fn knows_edit(&mut self, cues: &'static [&'static str], from: &str, to: &str) {
        self.situation.corrections.push(Correction::new(cues, from, to));
    }

    /// Lets the operator run a command for an instruction in words that has a cue.
    pub(super) fn knows_deed(&mut self, cues: &'static [&'static str], command: &str) {
        self.situation.deeds.push(Deed::new(cues, command));
    }

    /// Starts members that cannot run, and waits until each has ended once.
    pub(super) fn resume_in_vain(&mut self, hosts: &[usize]) {
        let before = self.site.on_each(hosts, |host| self.site.last_exit(host));
        self.site.resume(hosts);
        self.await_that("members that fail to start", || {
            // The kubelet removes the containers of a changed pod before it starts the new one.
            let is_new = |now: String, old: &String| !now.is_empty() && now != *old;
            hosts.iter().zip(&before).all(|(host, old)| is_new(self.site.last_exit(*host), old))
        });
        self.note_on(hosts, "etcd was started, and has ended");
    }

    /// Records a key whose write was just acknowledged by a member.
    pub(super) fn acknowledge(&mut self, client: usize, name: String, index: u64) {
        let store = self.clients[client].store;
        self.truth.keys.push(Key { name, store, index, is_in_backup: false, has_survived: true });
    }

    /// Returns a number of a member's status, such as `raftIndex`.
    pub(super) fn status(&self, host: usize, field: &str) -> u64 {
        let status = self.site.ask_member(host, "endpoint status -w json");
        let status: serde_json::Value = serde_json::from_str(&status).expect("the status is JSON");
        status[0]["Status"][field].as_u64().expect("the status has the field")
    }

    /// Makes a member the leader.
    pub(super) fn move_leader(&self, host: usize) {
        let status = self.site.ask_member(host, "endpoint status");
        let id = status.split(", ").nth(1).expect("the second column is the member's ID");
        self.await_that("the wanted leader", || {
            // Only the leader accepts this.
            let answers = |other: &usize| self.probe.latest(*other).leader.is_some();
            for other in self.site.all().into_iter().filter(|it| *it != host && answers(it)) {
                self.site.outside(&format!("{} move-leader {id}", self.site.etcdctl(other)));
            }
            self.status(host, "leader") == u64::from_str_radix(id, 16).expect("an ID is hex")
        });
    }

    /// Has each client write a few keys through a host. Its watcher sees them.
    pub(super) fn write_keys(&mut self, host: usize, label: &str) {
        for client in 0..self.clients.len() {
            let name = |number| self.clients[client].name(&format!("{label}-{number}"));
            let names: Vec<String> = (0..KEYS_AT_ONCE).map(name).collect();
            for name in &names {
                // An API server is ready before it has connected to a restarted etcd again.
                self.await_that(name, || self.clients[client].write(&self.site, host, name));
            }
            let index = self.status(host, "raftIndex");
            names.into_iter().for_each(|name| self.acknowledge(client, name, index));
            self.clients[client].reload(&self.site, host);
        }
        self.note_on(&[host], &format!("the {label} keys were written"));
    }

    /// Returns a new desk on the first of the hosts that are asked.
    pub(super) fn desk(&self) -> Desk<'_> {
        Desk::new(&self.site, self.transcript, self.asked[0])
    }

    /// Records the right answer for some collections.
    pub(super) fn expect(&mut self, name: &str, collections: Vec<Collection>, expected: Expected) {
        self.truth.questions.push(Question { name: name.to_owned(), expected, collections });
    }

    /// Expects one cause with any of the codes, on these hosts.
    pub(super) fn cause(&self, codes: &str, victims: &[usize]) -> Expected {
        Expected::cause(codes, &self.site.names(victims))
    }

    /// Returns the truth, with all that the probe has seen.
    pub(super) fn close(self) -> Truth {
        let seen = self.probe.seen().clone();
        let hosts = self.site.hosts.iter().take(self.site.members);
        let members = hosts.map(|it| Member { name: it.name.clone(), address: it.address.clone() });
        let load = fs::read_to_string("/proc/loadavg").expect("the kernel tells its load");
        Truth {
            members: members.collect(),
            samples: seen.samples,
            stalls: seen.stalls,
            load: load.split(' ').next().unwrap_or_default().to_owned(),
            ..self.truth
        }
    }
}
