//! Carries out one step: finds its hosts, fills its placeholders, pastes, edits, repeats and waits.

use std::{
    cell::RefCell,
    thread,
    time::{Duration, Instant},
};

use super::{
    Operator,
    editor::edited,
    step::{Step, warnings_in},
};
use crate::trials::{
    platform::Platform,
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

/// How long the operator repeats a command where no kubelet delays a start.
const SHORT_PATIENCE: Duration = Duration::from_secs(40);

/// Long measurements that only a person reads, and their short forms.
const SHORTER: [(&str, &str); 3] =
    [(" -c 300 ", " -c 5 "), ("ping -c20 ", "ping -c2 "), ("sleep 60; done", "sleep 1; done")];

/// The state of the text that the present step needs in its placeholders or its editor.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Typing {
    AsPrinted,
    Unknown,
    /// A deed has made the change, so files are saved as they are.
    Done,
}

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
        if command.is_none() && self.deeds_after(step).is_empty() {
            // The next step may refer to this one's hosts.
            let _ = self.hosts_of(step, self.default_host);
            self.note_words(step);
            return Ok(());
        }
        let is_about_bundles = command.as_ref().is_some_and(|it| it.contains(&self.desk.inputs()));
        let default = if is_about_bundles { self.desk.home } else { self.default_host };
        let hosts = self.hosts_of(step, default);
        let hosts =
            if is_lenient { hosts.unwrap_or(vec![default]) } else { hosts.map_err(failed)? };
        if step.says("for etcdctl") || step.says("define etcdctl") {
            self.default_host = hosts[0];
        }
        let at_once = if step.says("do not wait") { hosts.len().max(1) } else { 1 };
        for hosts in hosts.chunks(at_once) {
            let had_leader = self.probe.latest(hosts[0]).leader.is_some();
            if let Some(command) = &command {
                self.perform(step, &self.deeds_before(step), hosts).map_err(failed)?;
                let result = self.paste_or_do_by_hand(step, command, hosts);
                if let Some(reason) = result.err().filter(|_| !is_lenient) {
                    self.unmet_check = step.checks_the_outcome().then(|| step.clone());
                    return Err(failed(reason));
                }
            }
            self.perform(step, &self.deeds_after(step), hosts).map_err(failed)?;
            self.wait_as_told(step, hosts, had_leader).map_err(failed)?;
        }
        Ok(())
    }

    /// Pastes a command. If the operator does not know what to type into it or into its editor, a
    /// deed for the step's words takes that place.
    fn paste_or_do_by_hand(
        &mut self,
        step: &Step,
        command: &str,
        hosts: &[usize],
    ) -> Result<(), String> {
        self.typing = Typing::AsPrinted;
        let result = self.paste(step, command, hosts);
        if self.typing != Typing::Unknown {
            return result;
        }
        let deeds = self.deeds_in(step, &step.words.to_lowercase());
        if deeds.is_empty() {
            return result;
        }
        self.perform(step, &deeds, hosts)?;
        // The rest of the command, such as a restart, is still due. The deed may have removed the file.
        self.typing = Typing::Done;
        let _ = self.paste(step, command, hosts);
        Ok(())
    }

    /// Records a step that has nothing to paste.
    pub(super) fn note_words(&mut self, step: &Step) {
        let act = self.act(step, now_ms());
        self.account.acts.push(act);
    }

    pub(super) fn act(&self, step: &Step, from_ms: u64) -> Act {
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

    /// Fills the placeholders whose value a person knows, or is told how to find.
    pub(super) fn filled(
        &mut self,
        step: &Step,
        command: &str,
        host: usize,
    ) -> Result<String, String> {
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
            _ => self.known_value(name, host),
        };
        if value.is_none() {
            self.typing = Typing::Unknown;
        }
        let value = value.ok_or(format!("the value of {name} is not known"))?;
        self.filled(step, &command.replace(name, &value), host)
    }

    /// Returns the value of a placeholder that anyone who runs the site knows.
    fn known_value(&self, name: &str, host: usize) -> Option<String> {
        let site = self.desk.site;
        let [ca, cert, key] = site.platform.client_files();
        Some(match name {
            "<PASSWORD>" => site.login.as_deref()?.split_once(':')?.1.to_owned(),
            "<DATA_DIR>" => site.data_dir.to_owned(),
            "<OTHER_DISK>" => "/var/tmp".to_owned(),
            "<CA>" | "<CA_FILE>" => ca.to_owned(),
            "<CLIENT_CERT>" => cert.to_owned(),
            "<CLIENT_KEY>" => key.to_owned(),
            "<ENDPOINT>" => site.advertised_url(host, 2379),
            _ => return None,
        })
    }

    /// Returns the time for which a command is repeated, where its step says so.
    fn patience(&self, step: &Step) -> Duration {
        match (self.desk.site.platform == Platform::Kubeadm, step.says("a few minutes")) {
            (true, true) => A_FEW_MINUTES,
            (false, false) if !step.is_final_check() => SHORT_PATIENCE,
            _ => PATIENCE,
        }
    }

    /// Pastes a command on some hosts at once, and again for as long as the step allows.
    pub(super) fn paste(
        &mut self,
        step: &Step,
        command: &str,
        hosts: &[usize],
    ) -> Result<(), String> {
        let command = self.filled(step, command, hosts[0])?;
        let command = SHORTER.iter().fold(command, |it, (long, short)| it.replace(long, short));
        let (from_ms, begun) = (now_ms(), Instant::now());
        let mut result = self.paste_once(step, &command, hosts);
        let patience = self.patience(step);
        let repeats = step.says("repeat ") || step.words.starts_with("Wait until");
        while result.is_err() && repeats && begun.elapsed() < patience {
            thread::sleep(REPEAT_INTERVAL);
            result = self.paste_once(step, &command, hosts);
        }
        if result.is_err() && step.only_reads() && !step.only_looks() && begun.elapsed() < PACE {
            thread::sleep(PACE);
            result = self.paste_once(step, &command, hosts);
        }
        let host = Some(self.desk.site.names(hosts).join(", "));
        let (command, has_failed) = (Some(command), result.is_err());
        self.has_last_failed = has_failed;
        let act = Act { host, command, has_failed, ..self.act(step, from_ms) };
        self.account.acts.push(act);
        result
    }

    fn paste_once(&mut self, step: &Step, command: &str, hosts: &[usize]) -> Result<(), String> {
        let (site, transcript, refusal) =
            (self.desk.site, self.desk.transcript, RefCell::new(None));
        let (corrections, typing) = (&self.situation.corrections, self.typing);
        // Of several files that a command opens on a host, only one may need a change.
        let saved_on = RefCell::new(Vec::new());
        let edit = |host: usize, path: &str| {
            if typing == Typing::Done {
                return true;
            }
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
            self.typing = Typing::Unknown;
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
            // A tool that is not installed fails no check, but nothing works without etcdctl.
            Some(127) if step.only_reads() && !command.contains("etcdctl") => true,
            Some(_) => step.tolerates(&outcome.printed),
            None => false,
        }
    }

    fn wait_as_told(&self, step: &Step, hosts: &[usize], had_leader: bool) -> Result<(), String> {
        let is_rolling = had_leader && step.restarts_in_turn();
        if is_rolling {
            // The command may return before the old process has ended.
            thread::sleep(REPEAT_INTERVAL);
        }
        let must_wait = is_rolling
            || step.says("wait until the restarted member")
            || step.says("go on only when");
        let is_back = !must_wait
            || self.probe.sees(hosts, self.patience(step), |sample| sample.leader.is_some());
        is_back.then_some(()).ok_or("the member does not come back".to_owned())
    }
}
