//! The injection of each episode.

use super::{MEMBERS, Player};
use crate::{
    bare::faults::{
        damage::wipe,
        disk::slow_sync,
        network::{Traffic, Way, cut, heal},
        process,
    },
    base::{dice::Dice, program::describe_output},
    trials::{
        injections::Action, lot::timeline::Episode, probe::now_ms,
        scenarios::collecting::jobs::INSTALL,
    },
};

/// A sync that is delayed this long ends only when the fault is lifted.
const ENDLESS_US: u64 = 60_000_000;

impl Player<'_> {
    /// Plays an episode. Every second victim is the leader.
    pub(super) fn play(&mut self, episode: Episode) {
        let leader = self.leader();
        let follower = (leader + 1 + self.dice.index(MEMBERS - 1)) % MEMBERS;
        let victim = [leader, follower][self.dice.index(2)];
        match episode {
            Episode::Restart => self.restart(victim),
            Episode::Kill => self.kill(victim),
            Episode::MoveLeader => {
                let command = format!("move-leader {}", self.id(follower));
                self.ask(Action::MoveLeader, follower, leader, &command);
            }
            Episode::Defragmentation => self.ask(Action::Defragmentation, victim, victim, "defrag"),
            Episode::Compaction => self.compact(victim),
            Episode::Freeze => self.freeze(victim),
            Episode::Partition => self.partition(victim),
            Episode::DiskStall => self.stall_disk(victim),
            Episode::Alarm => self.raise_alarm(victim),
            Episode::FourthMember => {
                let mut dice = Dice::new(self.dice.roll());
                let fourth = self.bare().enlarge("existing", &mut dice);
                self.add(fourth);
                self.sleep_between(2000, 3000);
                self.remove(fourth);
            }
            Episode::Replacement => {
                self.remove(victim);
                wipe(self.bare(), victim);
                self.bare().members[victim].unit.set("initial-cluster-state", "existing");
                self.add(victim);
            }
            Episode::Reboot => {
                self.inject(Action::Stop, victim, |it| it.scene.site.power("reboot", &[victim]));
                self.record_boot(Action::Reboot, victim);
            }
            Episode::Job => self.run_job(victim),
        }
    }

    /// Injects an event with etcdctl. etcd refuses a change of members until they have been
    /// connected for 5 s, so the time is that of the last try.
    fn ask(&mut self, action: Action, host: usize, through: usize, arguments: &str) {
        let command = format!("{} {arguments}", self.scene.site.etcdctl(through));
        let mut from_ms = 0;
        self.scene.await_that(arguments, || {
            from_ms = now_ms();
            let output = self.scene.site.outside(&command);
            let outcome = describe_output(&[arguments], &output);
            assert!(output.status.success() || outcome.contains("unhealthy cluster"), "{outcome}");
            output.status.success()
        });
        self.record(action, host, from_ms, now_ms());
    }

    pub(super) fn start(&mut self, host: usize) {
        self.inject(Action::Start, host, |it| match &mut it.cluster {
            Some(cluster) => cluster.members[host].unit.start(),
            None => it.scene.site.resume(&[host]),
        });
    }

    fn restart(&mut self, host: usize) {
        self.inject(Action::Stop, host, |it| match &mut it.cluster {
            Some(cluster) => cluster.members[host].unit.stop(),
            None => it.scene.site.stop(&[host]),
        });
        self.sleep_between(200, 5000);
        self.start(host);
    }

    fn kill(&mut self, host: usize) {
        if self.cluster.is_none() {
            self.scene.site.suspend_restarts(host);
        }
        self.inject(Action::Kill, host, |it| match &mut it.cluster {
            Some(cluster) => process::kill(cluster, host),
            None => it.scene.site.shell(host, "kill -s KILL $(pidof etcd)"),
        });
        self.sleep_between(2500, 5000);
        self.start(host);
    }

    fn compact(&mut self, through: usize) {
        // The probe's writes make no revision, so the first key makes the second.
        self.scene.site.ask_member(through, "put key value");
        let from_ms = now_ms();
        self.scene.site.ask_member(through, "compact --physical 2");
        (0..MEMBERS).for_each(|host| self.record(Action::Compaction, host, from_ms, now_ms()));
    }

    /// Peers give up a silent connection after 5 s, so some freezes are too short for that.
    fn freeze(&mut self, host: usize) {
        self.inject(Action::Freeze, host, |it| {
            process::halt(it.bare(), host);
            it.sleep_between(4000, 8000);
        });
        self.inject(Action::Release, host, |it| it.bare().members[host].unit.task().wake());
    }

    fn partition(&mut self, host: usize) {
        self.inject(Action::Partition, host, |it| {
            cut(it.bare(), host, Traffic::Peers, Way::Both);
            it.sleep_between(6000, 8000);
        });
        self.inject(Action::Release, host, |it| heal(it.bare(), host));
    }

    /// The stall outlasts the judge's tolerance, so a row with the time of its end fails.
    fn stall_disk(&mut self, host: usize) {
        let (_, fault) = slow_sync(self.bare(), host, ENDLESS_US);
        self.inject(Action::DiskStall, host, |it| {
            // This write starts a sync at once, and may time out.
            it.bare().etcdctl(host, &["--command-timeout=500ms", "del", "absent"]);
            it.sleep_between(2500, 4000);
            drop(fault);
        });
    }

    fn raise_alarm(&mut self, host: usize) {
        let put = format!("yes | head -c 1200000 | {} put large", self.scene.site.etcdctl(host));
        self.inject(Action::Alarm, host, |it| {
            let outcome = describe_output(&[&put], &it.scene.site.outside(&put));
            assert!(outcome.contains("database space exceeded"), "{outcome}");
        });
        self.sleep_between(2500, 4000);
        self.ask(Action::Disarm, host, (host + 1) % MEMBERS, "alarm disarm");
    }

    fn add(&mut self, host: usize) {
        let others: Vec<usize> = (0..MEMBERS).filter(|other| *other != host).collect();
        let url = self.bare().peer_url(host);
        let command = format!("member add {} --peer-urls={url}", self.name(host));
        self.scene.await_service(&others);
        self.ask(Action::Add, host, others[0], &command);
        // The new member asks any peer for the member list, so all must have applied the change.
        self.scene.await_service(&others);
        self.start(host);
        self.bare().await_health(&[host]);
        self.learn_names();
    }

    fn remove(&mut self, host: usize) {
        let command = format!("member remove {}", self.id(host));
        self.ask(Action::Remove, host, (host + 1) % MEMBERS, &command);
        let has_ended = self.bare().members[host].unit.await_end(process::EXIT_TIMEOUT);
        assert!(has_ended, "a removed member ends");
    }

    fn run_job(&mut self, host: usize) {
        let daily = INSTALL.replace("OnUnitActiveSec=40", "OnUnitActiveSec=1d");
        self.scene.site.shell(host, &format!("{daily}\nsystemctl start backup.timer"));
        self.scene.await_success(host, "sleep 1; test -s /run/stalls");
        let noted = self.scene.site.shell(host, "cat /run/stalls");
        let times: Vec<u64> = noted.split_whitespace().filter_map(|it| it.parse().ok()).collect();
        self.record(Action::Job, host, times[0], times[1]);
        self.record(Action::DiskStall, host, times[0], times[1]);
    }
}
