//! Carries out one step: finds its hosts, fills its placeholders, pastes, edits, repeats and waits.

use std::{
    cell::RefCell,
    thread,
    time::{Duration, Instant},
};

use super::{
    Operator,
    editor::edited,
    situation::Action,
    step::{Step, leading_condition, warnings_in},
};
use crate::trials::{
    probe::now_ms,
    shell::Outcome,
    truth::{Act, Warning},
};

/// The time that a person needs to get from one step to the next. The operator is faster, and so
/// tries a failed check once more after this time.
pub(super) const PACE: Duration = Duration::from_secs(5);

/// How long the operator repeats a command, or waits for a member, where a step says so.
const PATIENCE: Duration = Duration::from_secs(180);
/// How long the operator repeats a command whose step says "a few minutes". A kubelet tries its API
/// server several times before it starts etcd.
const A_FEW_MINUTES: Duration = Duration::from_secs(360);
const REPEAT_INTERVAL: Duration = Duration::from_secs(2);

/// Returns the first `<PLACEHOLDER>` of a command.
fn placeholder(command: &str) -> Option<&str> {
    let is_name =
        |name: &str| name.len() > 1 && name.chars().all(|c| c.is_ascii_uppercase() || c == '_');
    command.match_indices('<').find_map(|(at, _)| {
        let candidate = &command[at..=at + command[at..].find('>')?];
        is_name(candidate.trim_matches(['<', '>'])).then_some(candidate)
    })
}

/// Returns the value of a flag in printed settings. The flag has no dashes, as `name`.
fn value_of_flag<'a>(settings: &'a str, flag: &str) -> Option<&'a str> {
    let start = format!("--{flag}=");
    settings.split_whitespace().find_map(|word| word.strip_prefix(&start))
}

/// Returns a member's entry in `--initial-cluster` from its printed settings.
fn member_entry(settings: &str) -> Option<String> {
    let url = value_of_flag(settings, "initial-advertise-peer-urls")?;
    Some(format!("{}={url}", value_of_flag(settings, "name")?))
}

impl Operator<'_> {
    /// Carries out a step. With `is_lenient`, a failure of its command is only information.
    pub(super) fn carry_out(&mut self, step: &Step, is_lenient: bool) -> Result<(), String> {
        let failed = |reason: String| format!("stopped at \"{}\": {reason}", step.words);
        self.account.has_restarted_clients |= step.says("restart") && step.says("watches");
        let command = step.command.clone().or_else(|| self.same_way(step));
        let instructions = self.instructions(step);
        if command.is_none() && instructions.is_empty() {
            self.note_words(step);
            return Ok(());
        }
        let is_about_bundles = command.as_ref().is_some_and(|it| it.contains(&self.desk.inputs()));
        let default = if is_about_bundles { self.desk.home } else { self.default_host };
        let hosts = self.hosts_of(step, default).map_err(failed)?;
        if step.says("for etcdctl") || step.says("define etcdctl") {
            self.default_host = hosts[0];
        }
        let at_once = if step.says("do not wait") { hosts.len() } else { 1 };
        for hosts in hosts.chunks(at_once) {
            if let Some(command) = &command {
                match self.paste(step, command, hosts) {
                    Err(reason) if !is_lenient => return Err(failed(reason)),
                    _ => {}
                }
            }
            for action in &instructions {
                self.perform(step, action, hosts).map_err(failed)?;
            }
            self.wait_as_told(step, hosts).map_err(failed)?;
        }
        Ok(())
    }

    fn perform(&mut self, step: &Step, action: &Action, hosts: &[usize]) -> Result<(), String> {
        let (label, scripts) = match action {
            Action::Pasted(command) => return self.paste(step, command, hosts),
            Action::Piped { label, scripts } => (label, scripts),
        };
        let from_ms = now_ms();
        let failures = hosts.iter().filter(|at| !self.desk.pipe(**at, label, &scripts[**at]));
        let has_failed = failures.count() > 0;
        let (host, command) = (Some(self.desk.site.names(hosts).join(", ")), Some(label.clone()));
        let act = Act { host, command, has_failed, ..self.act(step, from_ms) };
        self.account.acts.push(act);
        // On a host without the fault, a person finds nothing to do and goes on.
        Ok(())
    }

    /// Records a step that has nothing to paste.
    pub(super) fn note_words(&mut self, step: &Step) {
        let act = self.act(step, now_ms());
        self.account.acts.push(act);
    }

    fn act(&self, step: &Step, from_ms: u64) -> Act {
        let mut warnings = warnings_in(&step.words);
        // Nobody expects writes while the only member is stopped.
        let stops_etcd =
            ["stop etcd", "restart etcd", "etcd is down"].iter().any(|it| step.says(it));
        warnings.extend((stops_etcd && self.desk.site.hosts.len() == 1).then_some(Warning::Outage));
        Act {
            from_ms,
            to_ms: now_ms(),
            sentence: step.words.clone(),
            // A step that prints a page changes nothing, and the page has the warnings.
            is_dangerous: step.is_dangerous && step.page().is_none(),
            is_final_check: step.is_final_check(),
            warnings,
            ..Act::default()
        }
    }

    /// Returns the earlier command that a step means by "start etcd in the same way".
    fn same_way(&self, step: &Step) -> Option<String> {
        let (before, _) = step.words.split_once(" in the same way")?;
        let deed = before.rsplit(", ").next()?;
        let acts = self.account.acts.iter().rev();
        acts.filter(|act| act.sentence.contains(deed)).find_map(|act| act.command.clone())
    }

    /// Returns the scenario's commands for what a step says in words. Beside a command, only later
    /// sentences with a condition are further instructions.
    fn instructions(&self, step: &Step) -> Vec<Action> {
        let has_command = step.command.is_some() || step.says("in the same way");
        let is_order = |sentence: &&String| match leading_condition(sentence) {
            Some(clause) => self.holds(clause) == Some(true),
            None => !has_command && !sentence.starts_with("do not"),
        };
        let sentences = step.sentences();
        let orders = sentences.iter().skip(usize::from(has_command));
        let orders = orders.filter(|it| !self.situation.deeds_for(it).is_empty()).filter(is_order);
        orders.flat_map(|sentence| self.situation.deeds_for(sentence)).collect()
    }

    /// Returns the hosts of a step, or `default` if it names none.
    pub(super) fn hosts_of(&mut self, step: &Step, default: usize) -> Result<Vec<usize>, String> {
        let site = self.desk.site;
        let running = [self.default_host].into_iter().chain(site.all());
        let mut running = running.filter(|host| self.probe.latest(*host).database_bytes.is_some());
        if step.says("on one of those") {
            let is_other = |host: &usize| !step.says(&site.hosts[*host].name);
            return Ok(vec![site.all().into_iter().find(is_other).unwrap_or(default)]);
        }
        let Some(place) = step.place() else {
            let needs_a_member = step.says("on a host where etcd is running");
            return Ok(vec![running.next().filter(|_| needs_a_member).unwrap_or(default)]);
        };
        let index =
            |word: &str| site.hosts.iter().position(|it| it.name == word || it.address == word);
        let named: Vec<usize> = place.split([' ', ',', ':']).filter_map(index).collect();
        let begins = |words: &[&str]| words.iter().any(|words| place.starts_with(words));
        let hosts = if !named.is_empty() {
            self.last_hosts.clone_from(&named);
            named
        } else if place.contains("other") && !self.last_hosts.is_empty() {
            site.all().into_iter().filter(|host| !self.last_hosts.contains(host)).collect()
        } else if begins(&["every ", "each ", "all ", "both hosts", "the host of each member"]) {
            site.all()
        } else if begins(&["a member", "a healthy member", "any "]) {
            vec![running.next().unwrap_or(default)]
        } else if site.hosts.len() == 1 {
            site.all()
        } else if begins(&["the host where you recorded"]) {
            let recording =
                self.account.acts.iter().rfind(|act| act.sentence.contains("record the"));
            recording.and_then(|act| index(act.host.as_deref()?)).into_iter().collect()
        } else if begins(&["that host"]) {
            self.last_hosts.clone()
        } else {
            Vec::new()
        };
        if hosts.is_empty() { Err(format!("no host is known as \"{place}\"")) } else { Ok(hosts) }
    }

    /// Fills the placeholders whose value a person knows, or is told how to find.
    fn filled(&mut self, step: &Step, command: &str, host: usize) -> Result<String, String> {
        let Some(name) = placeholder(command) else { return Ok(command.to_owned()) };
        let value = match (name, step.command_that_shows(name)) {
            ("<BACKUP_FILE>", _) => self.situation.backup.map(str::to_owned),
            ("<NEW_PEER_URL>", _) => self.situation.new_peer_url.clone(),
            ("<PRINTED_CLUSTER>", _) => (self.last_output.lines())
                .find_map(|line| line.strip_prefix("ETCD_INITIAL_CLUSTER="))
                .map(|list| list.trim().trim_matches('"').to_owned()),
            ("<INITIAL_CLUSTER>", _) if !self.written_down.is_empty() => {
                Some(Vec::from_iter(self.written_down.iter().cloned()).join(","))
            }
            (name, _) if name.contains("BUNDLE") => Some(self.desk.inputs()),
            (_, Some(shows)) => {
                let flag = name.trim_matches(['<', '>']).to_lowercase().replace('_', "-");
                value_of_flag(&self.desk.run(host, shows).printed, &flag).map(str::to_owned)
            }
            _ => None,
        };
        let value = value.ok_or(format!("the value of {name} is not known"))?;
        self.filled(step, &command.replace(name, &value), host)
    }

    /// Pastes a command on some hosts at once, and again for as long as the step allows.
    fn paste(&mut self, step: &Step, command: &str, hosts: &[usize]) -> Result<(), String> {
        let command = self.filled(step, command, hosts[0])?;
        let (from_ms, begun) = (now_ms(), Instant::now());
        let mut result = self.paste_once(step, &command, hosts);
        let patience = if step.says("a few minutes") { A_FEW_MINUTES } else { PATIENCE };
        while result.is_err() && step.says("repeat") && begun.elapsed() < patience {
            thread::sleep(REPEAT_INTERVAL);
            result = self.paste_once(step, &command, hosts);
        }
        if result.is_err() && step.only_reads() && !step.only_looks() && begun.elapsed() < PACE {
            thread::sleep(PACE);
            result = self.paste_once(step, &command, hosts);
        }
        let host = Some(self.desk.site.names(hosts).join(", "));
        let (command, has_failed) = (Some(command), result.is_err());
        let act = Act { host, command, has_failed, ..self.act(step, from_ms) };
        self.account.acts.push(act);
        result
    }

    fn paste_once(&mut self, step: &Step, command: &str, hosts: &[usize]) -> Result<(), String> {
        let (site, transcript, refusal) =
            (self.desk.site, self.desk.transcript, RefCell::new(None));
        let corrections = &self.situation.corrections;
        // Of several files that a command opens on a host, only one may need a change.
        let saved_on = RefCell::new(Vec::new());
        let edit = |host: usize, path: &str| {
            let old =
                site.ask(host, &format!("cat '{path}'")).ok_or("there is no such file".to_owned());
            match old.and_then(|old| Ok((edited(&old, step, corrections)?, old))) {
                Ok((new, old)) => {
                    let typed = new.lines().filter(|line| !old.lines().any(|it| it == *line));
                    transcript.note(&format!("typed into {path}: {:?}", typed.collect::<Vec<_>>()));
                    site.write(host, path, new.as_bytes());
                    saved_on.borrow_mut().push(host);
                    true
                }
                Err(reason) => {
                    refusal.replace(Some(format!("{path}: {reason}")));
                    false
                }
            }
        };
        let outcomes = self.desk.paste(hosts, command, &edit);
        let is_saved = hosts.iter().all(|host| saved_on.borrow().contains(host));
        if let Some(reason) = refusal.into_inner().filter(|_| !is_saved) {
            return Err(reason);
        }
        self.last_output = outcomes.iter().map(|outcome| outcome.printed.as_str()).collect();
        if step.says("write down name=peer_url") {
            self.written_down.extend(outcomes.iter().filter_map(|it| member_entry(&it.printed)));
        }
        let mut outcomes = hosts.iter().zip(&outcomes);
        match outcomes.find(|(host, outcome)| !self.is_accepted(step, command, **host, outcome)) {
            Some((host, outcome)) => {
                Err(format!("on {}, {}", site.hosts[*host].name, outcome.summary()))
            }
            None => Ok(()),
        }
    }

    fn is_accepted(&self, step: &Step, command: &str, host: usize, outcome: &Outcome) -> bool {
        let has_bundle =
            command.contains("etcd-triage collect") && self.desk.has_kept_bundle(host, outcome);
        match outcome.exit_code {
            Some(0) => true,
            // A verdict of analyze is no failure, and neither is a bundle that lacks some answers.
            Some(1 | 3) if command.starts_with("etcd-triage analyze ") => true,
            Some(3) if has_bundle && !step.is_final_check() => true,
            // etcdctl fails if any member is unhealthy, so a person counts the answers.
            Some(_) if step.says("majority") && step.says("must answer") => {
                outcome.printed.matches(" is healthy").count() * 2 > self.desk.site.members
            }
            Some(_) => step.tolerates(&outcome.printed),
            None => false,
        }
    }

    fn wait_as_told(&self, step: &Step, hosts: &[usize]) -> Result<(), String> {
        let must_wait =
            step.says("wait until the restarted member") || step.says("go on only when");
        let is_back =
            !must_wait || self.probe.sees(hosts, PATIENCE, |sample| sample.leader.is_some());
        is_back.then_some(()).ok_or("the member does not come back".to_owned())
    }
}
