//! The parts of a diagnosis that the trial judges.

use std::{path::Path, time::Duration};

use serde_json::Value;

use crate::{program, record};

/// A diagnosis in JSON.
pub(super) struct Report(pub(super) Value);

impl Report {
    /// Analyzes a bundle with the program under test.
    pub(super) fn of(bundle: &Path) -> Self {
        let (binary, bundle) = (record::program(), bundle.to_string_lossy());
        let argv = [&*binary.to_string_lossy(), "analyze", "--format", "json", &bundle];
        let output = program::run(&argv, &[], Vec::new(), Duration::from_secs(120));
        Self(serde_json::from_slice(&output.stdout).expect("a diagnosis"))
    }

    pub(super) fn primary(&self) -> &str {
        self.0["verdict"]["primary"].as_str().unwrap_or("undecided")
    }

    pub(super) fn is_healthy(&self) -> bool {
        self.0["verdict"]["status"] == "healthy" || self.primary().starts_with("healthy")
    }

    /// Yields the code and the members of each finding that is not over.
    pub(super) fn findings(&self) -> impl Iterator<Item = (&str, Vec<&str>)> {
        let findings = self.0["findings"].as_array().into_iter().flatten();
        findings.filter(|finding| finding["state"] != "recovered").map(|finding| {
            let members = finding["members"].as_array().into_iter().flatten();
            (
                finding["code"].as_str().unwrap_or_default(),
                members.filter_map(Value::as_str).collect(),
            )
        })
    }

    /// Whether a finding or an open question is about this member.
    pub(super) fn suspects(&self, member: &str) -> bool {
        let questions = self.0["undecided"].as_array().into_iter().flatten();
        self.findings().any(|(_, members)| members.contains(&member))
            || questions.filter_map(|open| open["why"].as_str()).any(|why| why.contains(member))
    }

    /// Returns the first printed command that collects on other hosts.
    pub(super) fn next_collection(&self) -> Option<&str> {
        ["findings", "undecided"].iter().find_map(|part| command_in(&self.0[part]))
    }
}

fn command_in(value: &Value) -> Option<&str> {
    match value {
        Value::Array(items) => items.iter().find_map(command_in),
        Value::Object(fields) => {
            let mut own = ["command", "ask"].iter().filter_map(|field| value[*field].as_str());
            own.find(|command| !destinations(command).is_empty())
                .or_else(|| fields.values().find_map(command_in))
        }
        _ => None,
    }
}

/// Returns the hosts of a `collect --ssh` command, sorted.
pub(super) fn destinations(command: &str) -> Vec<&str> {
    let list = command.split_once("etcd-triage collect --ssh ").map(|(_, rest)| rest);
    let list = list.and_then(|rest| rest.split(' ').next());
    let mut hosts: Vec<&str> = list.into_iter().flat_map(|list| list.split(',')).collect();
    hosts.sort_unstable();
    hosts
}
