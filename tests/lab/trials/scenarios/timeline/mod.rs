//! Several events in a row, each with its recorded time, and then a collection on all hosts.

mod episodes;

use std::{fs, sync::PoisonError, thread, time::Duration};

use super::bare::SETUP;
use crate::{
    bare::{cluster::Cluster, plan::Plan},
    base::dice::Dice,
    trials::{
        desk::Desk,
        injections::{Action, Injection, Injections, journal_file},
        lot::timeline::{Episode, Run},
        platform::Platform,
        probe::now_ms,
        scene::Scene,
        site::Site,
        transcript::Transcript,
        truth::Truth,
    },
};

const MEMBERS: usize = 3;

/// A single request can exceed this quota, so the alarm has an exact time.
const SMALL_QUOTA: &[(&str, &str)] = &[("quota-backend-bytes", "1048576")];

/// A run in progress.
struct Player<'a> {
    scene: Scene<'a>,
    /// `None` under systemd.
    cluster: Option<Cluster>,
    dice: Dice,
    injections: Injections,
}

/// Plays a run.
pub(in crate::trials) fn play(run: &Run, transcript: &Transcript) -> Truth {
    let mut player = Player::set_up(run, transcript);
    player.await_service();
    player.learn_names();
    for episode in &run.episodes {
        player.sleep_between(1000, 2500);
        player.play(*episode);
        player.await_service();
    }
    player.collect();
    Truth { injections: Some(player.injections), ..player.scene.close() }
}

impl<'a> Player<'a> {
    fn set_up(run: &Run, transcript: &'a Transcript) -> Self {
        let _turn = SETUP.lock().unwrap_or_else(PoisonError::into_inner);
        let mut dice = Dice::new(run.seed);
        let settings = if run.episodes.contains(&Episode::Alarm) { SMALL_QUOTA } else { &[] };
        let plan = Plan::of(run.version).with(settings);
        let cluster = (run.platform == Platform::Bare).then(|| Cluster::prepare(plan, &mut dice));
        let site = match &cluster {
            Some(cluster) => Site::of_cluster(cluster, &[]),
            None => Site::up(run.platform, MEMBERS, run.version, &["--data-disks"]),
        };
        let scene = Scene::open(site, transcript, Vec::new());
        let mut player = Self { scene, cluster, dice, injections: Injections::default() };
        for host in 0..MEMBERS {
            if player.cluster.is_some() {
                player.start(host);
            } else {
                player.record_boot(Action::FirstBoot, host);
            }
        }
        player
    }

    fn bare(&mut self) -> &mut Cluster {
        self.cluster.as_mut().expect("the episode is drawn only for bare processes")
    }

    fn name(&self, host: usize) -> String {
        match &self.cluster {
            Some(cluster) => cluster.members[host].node.name().to_owned(),
            None => self.scene.site.hosts[host].name.clone(),
        }
    }

    fn sleep_between(&mut self, least_ms: u64, most_ms: u64) {
        thread::sleep(Duration::from_millis(self.dice.between(least_ms, most_ms)));
    }

    fn await_service(&self) {
        self.scene.await_service(&self.scene.site.all());
    }

    fn record(&mut self, action: Action, host: usize, from_ms: u64, to_ms: u64) {
        let member = self.name(host);
        self.scene.note(&format!("{member}: {action:?} at {from_ms}, for {} ms", to_ms - from_ms));
        self.injections.events.push(Injection { action, member, from_ms, to_ms });
    }

    /// Injects an event, and records the times around it.
    fn inject<T>(&mut self, action: Action, host: usize, work: impl FnOnce(&mut Self) -> T) {
        let from_ms = now_ms();
        work(self);
        self.record(action, host, from_ms, now_ms());
    }

    /// Records a boot and the start of etcd. systemd's own state has their times.
    fn record_boot(&mut self, boot: Action, host: usize) {
        self.scene.await_success(host, "systemctl is-active etcd");
        let times = [(boot, "UserspaceTimestamp"), (Action::Start, "ExecMainStartTimestamp etcd")];
        for (action, property) in times {
            let script =
                format!("date -d \"$(systemctl show --timestamp=us -P {property})\" +%s%3N");
            let at_ms: u64 = self.scene.site.shell(host, &script).trim().parse().expect("a time");
            self.record(action, host, at_ms, at_ms);
        }
    }

    /// Returns the ID and the name of each member.
    fn member_list(&self) -> Vec<(String, String)> {
        let member = |line: &str| {
            let columns: Vec<&str> = line.split(", ").collect();
            (columns[0].to_owned(), columns[2].to_owned())
        };
        self.scene.site.ask_member(0, "member list").lines().map(member).collect()
    }

    fn learn_names(&mut self) {
        let have_names = || self.member_list().iter().all(|(_, name)| !name.is_empty());
        self.scene.await_that("members that have published their names", have_names);
        let members = self.member_list();
        self.injections.names.extend(members);
    }

    fn id(&self, host: usize) -> String {
        let member = self.member_list().into_iter().find(|(_, name)| *name == self.name(host));
        member.expect("the member is in the list").0
    }

    fn leader(&self) -> usize {
        let leads = |host: &usize| {
            let sample = self.scene.probe.latest(*host);
            sample.leader.is_some() && sample.leader == sample.id
        };
        let mut leader = None;
        self.scene.await_that("a leader", || {
            leader = (0..MEMBERS).find(leads);
            leader.is_some()
        });
        leader.expect("a leader was awaited")
    }

    /// Collects on all hosts, and keeps their whole journals for the judge.
    fn collect(&mut self) {
        let grown = self.cluster.as_ref().filter(|cluster| cluster.members.len() > MEMBERS);
        let grown = grown.map(|cluster| Site::of_cluster(cluster, &[]));
        let (site, transcript) =
            (grown.as_ref().unwrap_or(&self.scene.site), self.scene.transcript);
        let command = self.scene.collector.command();
        let collection = Desk::new(site, transcript, 0).collect(&site.all(), &command);
        self.injections.bundles = collection.unwrap_or_else(|why| panic!("{why}")).bundles;
        for host in site.all() {
            let journal = site.shell(host, "journalctl --no-pager --all -o short-unix");
            let path = transcript.folder.join(journal_file(&site.hosts[host].name));
            fs::write(path, journal).expect("a journal can be kept");
        }
    }
}
