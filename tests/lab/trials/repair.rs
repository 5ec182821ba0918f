//! The second half of a trial: the operator works, the lab looks at the data, and all hosts reboot
//! if anything was changed.

use std::{env, time::Duration};

use super::{
    clients::{VALUE_PATTERN, names_in},
    operator::{Account, Operator},
    probe::{holds_within, now_ms},
    read_only::is_read_only,
    scene::Scene,
    site::Site,
    truth::{Expected, Flaw, Holding, Repair, Store, Survey},
};

/// The time for which the lab waits for a cluster that it does not expect to serve.
const SHORT_WAIT: Duration = Duration::from_secs(15);

/// The time in which the probe sees a write succeed, if writes do.
const ONE_LOOK: Duration = Duration::from_secs(3);

/// An API server is ready before all its connections to etcd are back. gRPC waits up to 120 s
/// between two attempts, give or take a fifth.
const RECONNECT_LIMIT: Duration = Duration::from_secs(150);

/// More than a scenario loses, so that a revision that went back overtakes a watcher's revision.
const NEW_KEYS: usize = 8;

/// Whether trials end after their first collection, which is all that a fixture needs.
pub(super) fn is_skipped() -> bool {
    env::var_os("ETCD_TRIAGE_NO_REPAIR").is_some()
}

impl Scene<'_> {
    /// Has the operator collect and follow the report.
    pub(super) fn repair(&mut self, expected: Expected) {
        self.work(expected, |operator| operator.repair());
    }

    /// Has the operator collect on a sound cluster, and follow the page of `explain ARGUMENTS`.
    pub(super) fn maintain(&mut self, arguments: &str) {
        self.work(Expected::default(), |operator| operator.maintain(arguments));
    }

    /// Collects and records the right answer. Nobody follows the steps.
    pub(super) fn diagnose(&mut self, name: &str, expected: Expected) {
        let collection = self.desk().begin(&self.asked, &self.collector);
        self.expect(name, vec![collection], expected);
    }

    fn work(&mut self, expected: Expected, task: impl FnOnce(Operator) -> Account) {
        if is_skipped() {
            self.diagnose("", expected);
            // A look that hangs during the collection is reported only when it ends.
            self.await_samples("the probe's next looks", &self.site.all(), |_| true);
            return;
        }
        let before = self.survey();
        let mut desk = self.desk();
        let first = desk.begin(&self.asked, &self.collector);
        let account = task(Operator::new(desk, &self.probe, self.situation.clone()));
        let Account { collections, acts, pages, stop, has_restarted_clients } = account;
        self.expect("", [vec![first], collections].concat(), expected);
        self.note(stop.as_deref().unwrap_or("the operator is done"));

        let is_unchanged = acts.iter().filter_map(|act| act.command.as_deref()).all(is_read_only);
        let has_served = before.holdings.iter().all(|holding| holding.takes_writes);
        let serves = self.serves_within(if is_unchanged && !has_served {
            ONE_LOOK
        } else if is_unchanged || stop.is_some() {
            SHORT_WAIT
        } else {
            self.site.start_limit()
        });
        let mut flaws = if serves { self.try_clients(has_restarted_clients) } else { Vec::new() };
        flaws.extend(self.inspections.iter().filter_map(|inspect| inspect(&self.site)));
        let after_steps = self.survey();
        let after_reboot =
            if is_unchanged { after_steps.clone() } else { self.survey_after_reboot(serves) };
        let repair = Repair { acts, pages, stop, before, after_steps, after_reboot, flaws };
        self.truth.repair = Some(repair);
    }

    fn survey_after_reboot(&mut self, has_served: bool) -> Survey {
        self.site.kill_api_servers();
        self.site.power("reboot", &self.site.all());
        self.note("all hosts were rebooted");
        self.serves_within(if has_served { self.site.start_limit() } else { SHORT_WAIT });
        self.survey()
    }

    /// Writes new keys through all hosts, and resumes each client's watch.
    fn try_clients(&mut self, has_restarted_clients: bool) -> Vec<Flaw> {
        let help =
            self.site.outside("etcdutl snapshot restore --help || etcdctl snapshot restore --help");
        // A restore that can raise the revision must be safe for watchers that keep running.
        let reloads = has_restarted_clients
            && !String::from_utf8_lossy(&help.stdout).contains("--bump-revision");
        let flaws = (0..self.clients.len()).filter_map(|client| self.try_client(client, reloads));
        flaws.map(Flaw::NotCured).collect()
    }

    fn try_client(&mut self, client: usize, reloads: bool) -> Option<String> {
        let hosts = self.site.hosts.len();
        let limit =
            if self.clients[client].store == Store::Etcd { SHORT_WAIT } else { RECONNECT_LIMIT };
        for host in (0..hosts).filter(|host| self.probe.latest(*host).keys != Some(0)) {
            holds_within(limit, || self.clients[client].list(&self.site, host).is_some());
        }
        if reloads {
            self.clients[client].reload(&self.site, 0);
        }
        // The keys of a cluster without the old data are lost with it, by nobody's fault.
        if (0..hosts).any(|host| self.probe.latest(host).keys == Some(0)) {
            return None;
        }
        let names: Vec<String> = (0..NEW_KEYS)
            .map(|number| self.clients[client].name(&format!("new-{number}")))
            .collect();
        for (number, name) in names.iter().enumerate() {
            if !self.clients[client].write(&self.site, number % hosts, name) {
                return Some(format!("the write of {name} was refused"));
            }
            self.acknowledge(client, name.clone(), 0);
        }
        self.clients[client].silent_gap(&self.site, 0, &names[NEW_KEYS - 1])
    }

    /// Asks each host for the data that it serves, and for the data on its disks.
    fn survey(&self) -> Survey {
        let (site, probe, clients) = (&self.site, &self.probe, &self.clients);
        let at_ms = now_ms();
        let old_keys = self.truth.keys.iter().map(|key| key.name.clone());
        let old_keys: Vec<String> = old_keys.collect();
        let data = site.data_dir;
        let search = format!(
            "if grep -q ' /var/lib/etcd ' /etc/fstab && ! mountpoint -q /var/lib/etcd; then echo unmounted; fi
             LC_ALL=C grep -aohs '{VALUE_PATTERN}' {data}/member/snap/db {data}/member/wal/*.wal | sort -u"
        );
        let answers = site.on_each(&site.all(), |host| {
            let found = site.shell(host, &search);
            let is_unmounted = found.starts_with("unmounted");
            let on_disk =
                if is_unmounted { old_keys.clone() } else { Vec::from_iter(names_in(&found)) };
            let mut holding =
                Holding { member: site.hosts[host].name.clone(), ..Holding::default() };
            let sample = probe.latest(host);
            if sample.database_bytes.is_some() {
                holding.takes_writes = sample.write_ms.is_some()
                    || probe.sees(&[host], ONE_LOOK, |it| it.write_ms.is_some());
                // A login goes through raft, so etcdctl would wait in vain without a leader.
                let can_read = site.login.is_none() || sample.leader.is_some();
                let stores =
                    if holding.takes_writes { clients.len() } else { usize::from(can_read) };
                let asked = clients.iter().take(stores);
                let lists = asked.filter_map(|it| Some((it.store, it.list(site, host)?.0)));
                holding.keys = lists.collect();
            }
            if holding.takes_writes {
                let list = site.outside(&format!("{} member list", site.etcdctl(host))).stdout;
                let list = String::from_utf8_lossy(&list);
                holding.voters = list.lines().map(|line| voter(site, line)).collect();
                holding.voters.sort_unstable();
            }
            (holding, on_disk)
        });
        let (holdings, on_disk): (Vec<_>, Vec<_>) = answers.into_iter().unzip();
        Survey { at_ms, holdings, on_disk: on_disk.into_iter().flatten().collect() }
    }
}

/// Returns the name in a line of the member list, if it is a started voter at its host's address.
/// Otherwise returns the line.
fn voter(site: &Site, line: &str) -> String {
    // etcd 3.3 has no learners, and no column for them.
    let columns: Vec<&str> = line.trim_end_matches(", false").split(", ").collect();
    let [_, "started", name, peer, client] = columns[..] else { return line.to_owned() };
    let is_listed = |host: &usize| {
        let leads_there = |url: &str, port: u16| {
            url == site.url(*host, port) || url == site.advertised_url(*host, port)
        };
        name == site.hosts[*host].name && leads_there(peer, 2380) && leads_there(client, 2379)
    };
    site.all()
        .iter()
        .find(|host| is_listed(host))
        .map_or(line, |at| &site.hosts[*at].name)
        .to_owned()
}
