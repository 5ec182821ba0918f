//! Finds the hosts that a step means.

use super::{Operator, step::Step};

/// The words by which a sentence sends the reader to all members' hosts.
const EVERYWHERE: [&str; 9] = [
    "all members",
    "all hosts",
    "on all of them",
    "on each member",
    "on each host",
    "the members one by one",
    "each member a",
    "any firewall",
    "on both",
];

/// Whether a sentence is for all hosts. The names or addresses of all members are only a value.
fn is_for_all(sentence: &str) -> bool {
    let sentence = sentence.replace("addresses of all", "").replace("names of all", "");
    EVERYWHERE.iter().any(|words| sentence.contains(words))
}

impl Operator<'_> {
    /// Returns the hosts whose names or addresses a text has.
    pub(super) fn hosts_named_in(&self, text: &str) -> Vec<usize> {
        let mut named = Vec::new();
        for word in text.split([' ', ',', ':']).map(|word| word.trim_end_matches(['.', ')'])) {
            let (mut hosts, label) = (self.desk.site.hosts.iter(), word.split('.').next());
            let host = hosts.position(|it| it.address == word || Some(it.name.as_str()) == label);
            let new = host.filter(|host| !named.contains(host));
            named.extend(new);
        }
        named
    }

    /// Returns the members that a step names, or else those of the steps before it, or else all.
    pub(super) fn members_meant_by(&self, step: &Step) -> Vec<usize> {
        let choices = [self.hosts_named_in(&step.words), self.last_hosts.clone()];
        choices.into_iter().find(|it| !it.is_empty()).unwrap_or_else(|| self.desk.site.all())
    }

    /// Returns the hosts of a step, or `default` if it names none. The list is empty if the step is
    /// for hosts in a state that none is in.
    pub(super) fn hosts_of(&mut self, step: &Step, default: usize) -> Result<Vec<usize>, String> {
        let (site, probe) = (self.desk.site, self.probe);
        let those = |fits: &dyn Fn(usize) -> bool| -> Vec<usize> {
            site.all().into_iter().filter(|at| fits(*at)).collect()
        };
        let mut candidates = [self.default_host].into_iter().chain(site.all());
        let running = candidates.find(|at| probe.latest(*at).database_bytes.is_some());
        let running = vec![running.unwrap_or(default)];
        let silent = those(&|at| probe.latest(at).database_bytes.is_none());
        if step.says("on one of those") {
            let others = those(&|at| !step.says(&site.hosts[at].name));
            return Ok(vec![others.first().copied().unwrap_or(default)]);
        } else if step.says("where etcd has exited") || step.says("does not answer, start etcd") {
            return Ok(silent);
        } else if step.says("on a host where etcd is running") && step.place().is_none() {
            return Ok(running);
        }
        let Some(place) = step.place() else { return Ok(self.implied_hosts(step, default)) };
        let named = self.hosts_named_in(&place);
        let begins = |words: &[&str]| words.iter().any(|words| place.starts_with(words));
        let hosts = if !named.is_empty() {
            self.last_hosts.clone_from(&named);
            named
        } else if place.contains("other") && !self.last_hosts.is_empty() {
            those(&|at| !self.last_hosts.contains(&at))
        } else if begins(&["each missing", "each stopped"]) {
            return Ok(silent);
        } else if begins(&["each damaged", "the damaged"]) {
            self.situation.lost.clone()
        } else if begins(&["each intact"]) {
            those(&|at| !self.situation.lost.contains(&at))
        } else if begins(&["every ", "each ", "all ", "both hosts", "the host of each member"]) {
            site.all()
        } else if begins(&["a member", "a healthy member", "any ", "the host of a member"]) {
            running
        } else if site.hosts.len() == 1 || begins(&["this host", "a virtual", "the client's"]) {
            vec![default]
        } else if begins(&["another host"]) {
            vec![(default + 1) % site.members]
        } else if begins(&["the leader's"]) {
            those(&|at| {
                let sample = probe.latest(at);
                sample.leader.is_some() && sample.leader == sample.id
            })
        } else if begins(&["the host where you recorded"]) {
            let act = self.account.acts.iter().rfind(|act| act.sentence.contains("record the"));
            self.hosts_named_in(act.and_then(|act| act.host.as_deref()).unwrap_or_default())
        } else if begins(&["that ", "its host", "the host that fails", "the refused member"]) {
            if self.last_hosts.is_empty() {
                self.last_hosts = silent;
            }
            self.last_hosts.clone()
        } else {
            Vec::new()
        };
        if hosts.is_empty() { Err(format!("no host is known as \"{place}\"")) } else { Ok(hosts) }
    }

    /// Returns the hosts of a step that neither begins nor ends with them.
    fn implied_hosts(&mut self, step: &Step, default: usize) -> Vec<usize> {
        let (first, command) = (step.sentences().remove(0), step.command.as_deref());
        let clients = ["etcdctl", "kubectl", "etcd-triage"];
        let named = self.hosts_named_in(&first);
        // The reader of a report stays on the host of the step before. A procedure has its own shell.
        let stays = command.is_none() || !self.is_in_procedure;
        if command.is_some_and(|command| clients.iter().any(|it| command.contains(it))) {
            vec![default]
        } else if step.says("for etcdctl") {
            vec![named.first().copied().unwrap_or(default)]
        } else if first.starts_with("from ") {
            let other = self.desk.site.all().into_iter().find(|host| !named.contains(host));
            vec![other.unwrap_or(default)]
        } else if !named.is_empty() {
            self.last_hosts.clone_from(&named);
            named
        } else if is_for_all(&first) {
            self.desk.site.all()
        } else if stays && !self.last_hosts.is_empty() {
            self.last_hosts.clone()
        } else {
            vec![default]
        }
    }
}

#[test]
fn a_list_of_all_members_sends_nobody_to_their_hosts() {
    assert!(is_for_all("raise the quota of all members"));
    assert!(!is_for_all("add the addresses of all members to no_proxy"));
}
