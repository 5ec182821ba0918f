//! Plays the functions of a kind on its victims, and turns its header into the truth.

use std::{thread, time::Duration};

use super::variables;
use crate::{
    base::program::describe_output,
    trials::{
        kind::{Data, Kind, Victims},
        operator::situation::{Correction, Deed},
        probe::{holds_within, now_ms},
        scene::Scene,
        site::Site,
        truth::{Cause, Flaw},
    },
};

/// `kinds/README.md` allows a kind 60 s on a site that has the machine to itself. In a round, a
/// kubelet without its API server needs 45 to 65 s merely to start etcd.
const STRIKE_LIMIT: Duration = Duration::from_secs(150);

/// The time in which `is_cured` must hold, after the lab has waited for the cluster to serve.
const CURE_LIMIT: Duration = Duration::from_secs(10);

/// Two periods of any recurring kind. Before that, its end looks like a pause between episodes.
const PROOF_OF_END: Duration = Duration::from_secs(60);

/// A kind of fault on certain hosts.
#[derive(Clone)]
pub(super) struct Fault {
    kind: Kind,
    pub(super) victims: Vec<usize>,
    since_ms: u64,
}

fn leader(scene: &Scene) -> usize {
    let leads = |host: &usize| {
        let sample = scene.probe.latest(*host);
        sample.leader.is_some() && sample.leader == sample.id
    };
    let mut found = None;
    scene.await_that("a leader", || {
        found = scene.site.all().into_iter().find(leads);
        found.is_some()
    });
    found.expect("the lab has waited for a leader")
}

/// Waits until the whole cluster serves again.
fn await_recovery(scene: &Scene) {
    let all = scene.site.all();
    scene.await_samples("members that take writes again", &all, |it| it.write_ms.is_some());
    scene.site.end_back_off_of_api_servers();
    scene.await_service(&all);
}

impl Fault {
    /// Takes the kind's victims out of the targets, from the front.
    pub(super) fn aim(kind: &Kind, scene: &Scene, targets: &mut Vec<usize>) -> Self {
        let victims = match kind.victims {
            Victims::One => vec![targets[0]],
            Victims::Leader => vec![leader(scene)],
            Victims::Follower => vec![targets[usize::from(targets[0] == leader(scene))]],
            Victims::Majority => targets[..=scene.site.members / 2].to_vec(),
            Victims::All => scene.site.all(),
        };
        targets.retain(|host| !victims.contains(host));
        Self { kind: kind.clone(), victims, since_ms: now_ms() }
    }

    fn script(&self, site: &Site, call: &str) -> String {
        let (victims, since) = (site.names(&self.victims).join(" "), self.since_ms / 1000);
        format!("export VICTIMS='{victims}' SINCE={since}\n{}\n{call}", self.kind.script)
    }

    /// Calls a function on some hosts side by side. The trial is void if it fails.
    fn call(&self, scene: &mut Scene, hosts: &[usize], function: &str) {
        let action = format!("{function} of {}", self.kind.name);
        scene.note_on(hosts, &action);
        let (site, script) = (&scene.site, self.script(&scene.site, function));
        for output in site.on_each(hosts, |host| variables::run(site, host, &script)) {
            assert!(output.status.success(), "{}", describe_output(&[&action], &output));
        }
    }

    /// Returns a victim on which a function does not succeed within the limit.
    fn failing_victim(&self, site: &Site, function: &str, limit: Duration) -> Option<usize> {
        let script = self.script(site, function);
        let holds = |host: usize| variables::run(site, host, &script).status.success();
        self.victims.iter().copied().find(|host| !holds_within(limit, || holds(*host)))
    }

    /// Waits until a function succeeds on each victim. The trial is void without that.
    fn await_success(&self, scene: &Scene, function: &str) {
        if let Some(host) = self.failing_victim(&scene.site, function, STRIKE_LIMIT) {
            let log = scene.on_host(host, &self.script(&scene.site, "etcd_log | tail -n 20"));
            scene.transcript.quote(&log.unwrap_or_default());
            let (kind, host) = (&self.kind.name, &scene.site.hosts[host].name);
            panic!("{function} of {kind} never held on {host}");
        }
    }

    /// Runs `prepare` if the kind has it, and returns the hosts on which it ran.
    pub(super) fn prepare(&self, scene: &mut Scene) -> Vec<usize> {
        if !self.kind.defines("prepare") {
            return Vec::new();
        }
        for host in scene.site.all() {
            self.call(scene, &[host], "prepare");
        }
        await_recovery(scene);
        scene.site.all()
    }

    /// Injects the fault, and waits for its effect.
    pub(super) fn strike(&mut self, scene: &mut Scene) {
        self.since_ms = now_ms();
        self.call(scene, &self.victims, "inject");
        if self.kind.reboots {
            scene.note_on(&self.victims, "the host is rebooted");
            scene.site.power("reboot", &self.victims);
        }
        self.await_success(scene, "has_struck");
        scene.note_on(&self.victims, &format!("{} has struck", self.kind.name));
    }

    /// Cures the fault, which must be the only one.
    pub(super) fn undo(&self, scene: &mut Scene) {
        self.call(scene, &self.victims, "undo");
        await_recovery(scene);
        if self.kind.defines("is_cured") {
            self.await_success(scene, "is_cured");
        }
        if self.kind.recurs {
            thread::sleep(PROOF_OF_END);
        }
        scene.note_on(&self.victims, &format!("{} is over", self.kind.name));
    }

    fn fill(&self, site: &Site, text: &str) -> String {
        let first = &site.hosts[self.victims[0]];
        text.replace("$NAME", &first.name).replace("$ADDRESS", &first.address)
    }

    pub(super) fn cause(&self, site: &Site, is_over: bool) -> Cause {
        let kind = &self.kind;
        let reason = kind.reason.iter().filter(|_| !(is_over && kind.undo_hides_reason));
        let blamed = site.names(&self.victims).into_iter().filter(|_| !kind.is_cluster_wide);
        Cause {
            codes: kind.codes.clone(),
            victims: blamed.map(str::to_owned).collect(),
            hurts_clients: kind.hurts_clients,
            places: kind.place.iter().map(|place| self.fill(site, place)).collect(),
            reasons: reason.map(|reason| self.fill(site, reason)).collect(),
            symptoms: kind.symptoms.clone(),
            slows: kind.slows,
            ..Cause::default()
        }
    }

    /// Gives the operator the knowledge of a person on site, and has the cure checked afterwards.
    pub(super) fn leave_to_operator(self, scene: &mut Scene) {
        let (site, situation) = (&scene.site, &mut scene.situation);
        let fill = |text: &String| self.fill(site, text);
        match self.kind.data {
            Data::Kept => {}
            Data::Displaced => situation.is_displaced = true,
            Data::Lost => situation.lost.extend(&self.victims),
        }
        situation.quota_bytes = situation.quota_bytes.or(self.kind.quota_bytes);
        for edit in &self.kind.edits {
            let cues: Vec<String> = edit.cues.iter().map(fill).collect();
            situation.corrections.push(Correction::new(&cues, &fill(&edit.from), &fill(&edit.to)));
        }
        for deed in &self.kind.deeds {
            let script = self.script(site, &deed.run);
            let for_host = |host: usize| variables::with_variables(site, host, &script);
            let scripts = site.all().into_iter().map(for_host).collect();
            let cues: Vec<String> = deed.cues.iter().map(fill).collect();
            let label = format!("{} of {}", deed.run, self.kind.name);
            situation.deeds.push(Deed::piped(&cues, &label, scripts));
        }
        if self.kind.defines("is_cured") {
            scene.inspections.push(Box::new(move |site: &Site| {
                let host = &site.hosts[self.failing_victim(site, "is_cured", CURE_LIMIT)?];
                Some(Flaw::NotCured(format!("{} lasts on {}", self.kind.name, host.name)))
            }));
        }
    }
}
