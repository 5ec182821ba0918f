//! A simulated operator who collects the evidence, reads the report, and follows its steps exactly.

use std::{
    collections::BTreeMap,
    fs,
    path::Path,
    thread,
    time::{Duration, Instant},
};

use serde_json::Value;

use super::{hosts::Hosts, shell::Shell, steps::Step};
use crate::record::{PROGRAM, run_collect};

/// The folder on the first host that holds the bundles of all hosts.
const BUNDLES: &str = "/root/bundles";

/// The path of the backup on each host.
pub(super) const BACKUP: &str = "/root/nightly.db";

/// How long to retry a step that asks to be repeated.
const RETRY_TIMEOUT: Duration = Duration::from_secs(120);

/// The operator, with a terminal on each host.
pub(super) struct Operator<'a> {
    hosts: &'a Hosts,
    shells: BTreeMap<usize, Shell>,
    /// The host for steps that name none.
    default_host: usize,
    /// Whether a step asked for a restart of etcd's clients.
    pub(super) restarted_clients: bool,
    /// The last diagnosis, as JSON.
    pub(super) report: Value,
    /// All that was read, pasted and printed.
    transcript: String,
    /// Where the transcript and the bundles are kept.
    folder: &'a Path,
}

impl<'a> Operator<'a> {
    /// Begins at the first host.
    pub(super) fn new(hosts: &'a Hosts, folder: &'a Path) -> Self {
        Self {
            hosts,
            shells: BTreeMap::new(),
            default_host: 0,
            restarted_clients: false,
            report: Value::Null,
            transcript: String::new(),
            folder,
        }
    }

    fn note(&mut self, text: &str) {
        self.transcript += text;
        fs::write(self.folder.join("transcript.txt"), &self.transcript)
            .expect("the transcript can be written");
    }

    /// Runs `collect` on every host and `analyze` on all bundles. Gives the code of the diagnosis
    /// and its steps.
    pub(super) fn diagnose(&mut self) -> (String, Vec<Step>) {
        let nodes = &self.hosts.nodes;
        nodes.iter().for_each(|node| node.store_journal());
        let bundles: Vec<Vec<u8>> = thread::scope(|scope| {
            let asked: Vec<_> = nodes
                .iter()
                .map(|node| scope.spawn(|| run_collect(node, &["--interval", "1s"]).1))
                .collect();
            asked.into_iter().map(|asked| asked.join().expect("a collection ends")).collect()
        });
        for (node, bundle) in nodes.iter().zip(&bundles) {
            let name = format!("{}.tar.gz", node.name());
            nodes[0].write(&format!("{BUNDLES}/{name}"), bundle);
            fs::write(self.folder.join(name), bundle).expect("a bundle can be kept");
        }
        for node in nodes {
            node.shell(&format!("ln -sf {PROGRAM} /usr/local/bin/etcd-triage"));
        }
        let analyze = format!("etcd-triage analyze --format json {BUNDLES}/*");
        let output = nodes[0].run_within(&["sh", "-c", &analyze], &[], RETRY_TIMEOUT);
        let report: Value = serde_json::from_slice(&output.stdout).expect("the report is JSON");
        let code = report["verdict"]["primary"].as_str().unwrap_or("unknown").to_owned();
        let finding = report["findings"]
            .as_array()
            .into_iter()
            .flatten()
            .find(|finding| finding["code"] == *code);
        let steps = finding.map(|finding| Step::all_of_json(&finding["do"])).unwrap_or_default();
        self.note(&format!("{:#}\n{steps:#?}\n", report["verdict"]));
        self.report = report;
        (code, steps)
    }

    /// Runs the report's command that prints `procedure`, and returns its steps. The report may
    /// link to it through another page.
    pub(super) fn look_up(&mut self, procedure: &str) -> Vec<Step> {
        let find = |text: &str, name: &str| {
            let wanted = format!("etcd-triage explain {name}");
            text.lines()
                .map(str::trim)
                .find(|line| line.starts_with(&wanted) && line.contains(BUNDLES))
                .map(str::to_owned)
        };
        // Only the text report includes the bundle paths in these commands. The exit code of
        // analyze reflects its verdict.
        let report = self.read(&format!("etcd-triage analyze -v {BUNDLES}/* || true"));
        let command =
            find(&report, procedure).or_else(|| find(&self.read(&find(&report, "")?), procedure));
        let command =
            command.unwrap_or_else(|| panic!("the report does not lead to {procedure}:\n{report}"));
        Step::all_of_markdown(&self.read(&command))
    }

    fn read(&mut self, command: &str) -> String {
        self.paste(0, command).unwrap_or_else(|printed| panic!("`{command}` failed:\n{printed}"))
    }

    /// Follows the steps of a report, and in place of the first one that prints a procedure, that
    /// procedure. No step with a condition applies.
    pub(super) fn follow_with_procedure(&mut self, steps: &[Step]) {
        let procedure = |step: &Step| {
            let name = step.command.as_deref()?.strip_prefix("etcd-triage explain ")?;
            name.split(' ').next().filter(|_| !step.has_condition()).map(str::to_owned)
        };
        for step in steps {
            if let Some(procedure) = procedure(step) {
                let steps = self.look_up(&procedure);
                return self.follow(&steps, |_| false);
            }
            self.follow(std::slice::from_ref(step), |_| false);
        }
    }

    /// Follows the steps in their order. `applies` decides those with a condition.
    pub(super) fn follow(&mut self, steps: &[Step], applies: impl Fn(&Step) -> bool) {
        assert!(!steps.is_empty(), "there are no steps to follow");
        for step in steps {
            let is_skipped = step.has_condition() && !applies(step);
            self.note(&format!(
                "\n## {}{}\n",
                if is_skipped { "(does not apply) " } else { "" },
                step.sentence
            ));
            if is_skipped {
                continue;
            }
            let Some(command) = &step.command else {
                self.restarted_clients |= step.says("restart") && step.says("client");
                continue;
            };
            let mut command = command.replace("<BACKUP_FILE>", BACKUP);
            if step.says("do not wait for one member") {
                command = format!("{{ {command}; }} >/dev/null 2>&1 &");
            } else if command.starts_with("etcd-triage analyze ") {
                // The exit codes 1 and 3 are verdicts.
                command += " || case $? in 1 | 3) ;; *) false ;; esac";
            }
            for member_index in self.hosts_of(step) {
                let command = self.with_initial_cluster(step, &command, member_index);
                let is_restart = step.says("wait until the restarted member answers");
                let old = is_restart.then(|| self.hosts.process_of(member_index));
                self.carry_out(step, &command, member_index);
                if step.says("for etcdctl") {
                    self.default_host = member_index;
                }
                if let Some(old) = old {
                    self.hosts.await_that("a member that answers", || {
                        self.hosts.run_etcdctl(member_index, "endpoint status").status.success()
                    });
                    assert_ne!(
                        self.hosts.process_of(member_index),
                        old,
                        "the old process has answered: {}",
                        step.sentence
                    );
                }
            }
        }
    }

    /// Fills in `<INITIAL_CLUSTER>` from the output of the command that the sentence names for it.
    fn with_initial_cluster(&mut self, step: &Step, command: &str, member_index: usize) -> String {
        let Some(shows) = step.command_that_shows("<INITIAL_CLUSTER>") else {
            return command.to_owned();
        };
        let (Ok(printed) | Err(printed)) = self.paste(member_index, shows);
        let value =
            printed.split_whitespace().find_map(|word| word.strip_prefix("--initial-cluster="));
        command.replace(
            "<INITIAL_CLUSTER>",
            value.unwrap_or_else(|| panic!("`{shows}` does not show it:\n{printed}")),
        )
    }

    fn hosts_of(&self, step: &Step) -> Vec<usize> {
        let index = |name: &&str| {
            let found = self
                .hosts
                .nodes
                .iter()
                .position(|node| node.name() == *name || node.address().to_string() == *name);
            found.unwrap_or_else(|| panic!("there is no host \"{name}\": {}", step.sentence))
        };
        match step.hosts().as_deref() {
            None | Some(["a member", ..]) => vec![self.default_host],
            Some(["every control plane node", ..]) => self.hosts.control_plane(),
            Some(["the host of each member" | "each host with restored data", ..]) => {
                (0..self.hosts.nodes.len()).collect()
            }
            Some(names) => names.iter().map(index).collect(),
        }
    }

    fn carry_out(&mut self, step: &Step, command: &str, member_index: usize) {
        let node = &self.hosts.nodes[member_index];
        node.write("/run/edits", step.edits().as_bytes());
        let until = Instant::now() + RETRY_TIMEOUT;
        while let Err(printed) = self.paste(member_index, command) {
            // Under an alarm the health checks fail, so `collect` exits with 3 but writes its bundle.
            let has_bundle = command.contains("collect --snapshot") && printed.contains("Bundle: ");
            if step.tolerates(&printed) || has_bundle {
                return;
            }
            let (name, sentence) = (node.name(), &step.sentence);
            assert!(
                step.says("repeat") && Instant::now() < until,
                "a step failed on {name}: {sentence}\n{command}\n{printed}{}",
                self.hosts.logs()
            );
            thread::sleep(Duration::from_secs(2));
        }
    }

    fn paste(&mut self, member_index: usize, command: &str) -> Result<String, String> {
        let node = &self.hosts.nodes[member_index];
        if command.contains("journalctl") {
            node.store_journal();
        }
        self.note(&format!("{}# {command}\n", node.name()));
        let outcome =
            self.shells.entry(member_index).or_insert_with(|| Shell::open(node)).paste(command);
        let (Ok(printed) | Err(printed)) = &outcome;
        self.note(printed);
        outcome
    }
}
