//! The parts of a diagnosis that the judge reads.

use std::{fs, path::Path, time::Duration};

use serde_json::Value;

use crate::base::program;

/// A debug build on a busy machine needs a minute for the log of an API server that has lost etcd.
pub(super) const ANALYSIS_LIMIT: Duration = Duration::from_secs(240);

/// The program's answer for some bundles.
#[derive(Clone, Default)]
pub(super) struct Report {
    /// Null if the program gave no diagnosis.
    pub(super) json: Value,
    pub(super) exit_code: Option<i32>,
    /// The first page, with single spaces between its words.
    pub(super) text: String,
    /// The name and the report of each bundle, if there are several.
    pub(super) alone: Vec<(String, Report)>,
}

/// Returns the items of a JSON array, and none for any other value.
pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

impl Report {
    /// Analyzes bundles of a folder with the program under trial, and keeps the reports there.
    pub(super) fn of(folder: &Path, bundles: &[String]) -> Self {
        Self::compared(folder, bundles, &[])
    }

    /// Does the same with earlier bundles for `--before`.
    pub(super) fn compared(folder: &Path, bundles: &[String], before: &[String]) -> Self {
        if bundles.is_empty() {
            return Self::default();
        }
        let program = program::under_trial().display().to_string();
        let path = |name: &String| folder.join(name).display().to_string();
        let earlier = before.iter().map(|name| format!("--before={}", path(name)));
        let inputs: Vec<String> = bundles.iter().map(path).chain(earlier).collect();
        let analyze = |format: &str| {
            let mut argv = vec![program.as_str(), "analyze", "--format", format];
            argv.extend(inputs.iter().map(String::as_str));
            program::run(&argv, &[], Vec::new(), ANALYSIS_LIMIT)
        };
        let (json, text) = (analyze("json"), analyze("text").stdout);
        let since: String = before.iter().flat_map(|name| ["-since-", name]).collect();
        let name = (bundles.join("+") + &since).replace(".tar.gz", "");
        for (ending, report) in [("json", &json.stdout), ("txt", &text)] {
            let kept = fs::write(folder.join(format!("report-{name}.{ending}")), report);
            kept.expect("a report can be kept");
        }
        let alone = |name: &String| (name.clone(), Self::of(folder, std::slice::from_ref(name)));
        Self {
            alone: bundles
                .iter()
                .filter(|it| bundles.len() > 1 && !it.ends_with(".txt"))
                .map(alone)
                .collect(),
            json: serde_json::from_slice(&json.stdout).unwrap_or_default(),
            exit_code: json.status.code(),
            text: String::from_utf8_lossy(&text).split_whitespace().collect::<Vec<_>>().join(" "),
        }
    }

    pub(super) fn primary(&self) -> &str {
        self.json["verdict"]["primary"].as_str().unwrap_or("undecided")
    }

    /// Whether the first word is HEALTHY or NO PROBLEM FOUND.
    pub(super) fn is_all_clear(&self) -> bool {
        matches!(self.json["verdict"]["status"].as_str(), Some("healthy" | "no-problem-found"))
    }

    /// Yields the code and the members of each finding that is not over.
    pub(super) fn findings(&self) -> impl Iterator<Item = (&str, Vec<&str>)> {
        let findings = items(&self.json["findings"]).iter();
        findings.filter(|finding| finding["state"] != "recovered").map(|finding| {
            let members = items(&finding["members"]).iter().filter_map(Value::as_str);
            (finding["code"].as_str().unwrap_or_default(), members.collect())
        })
    }

    /// Returns the patterns that were found in series.
    pub(super) fn patterns(&self) -> &[Value] {
        items(&self.json["history"]["patterns"])
    }

    /// Whether a finding or an open question is about the member with this name or address.
    pub(super) fn suspects(&self, member: &str) -> bool {
        let mut questions = items(&self.json["undecided"]).iter();
        self.findings().any(|(_, members)| members.contains(&member))
            || questions.any(|open| open["why"].as_str().is_some_and(|why| why.contains(member)))
    }

    /// Whether a step or an open question has this command, with its hosts in any order.
    pub(super) fn asks_for(&self, command: &str) -> bool {
        ["findings", "undecided"].iter().any(|part| has_command(&self.json[part], command))
    }
}

fn has_command(value: &Value, command: &str) -> bool {
    match value {
        Value::Array(items) => items.iter().any(|item| has_command(item, command)),
        Value::Object(fields) => {
            let mut own = ["command", "ask"].iter().filter_map(|field| value[*field].as_str());
            own.any(|printed| sorted_words(printed) == sorted_words(command))
                || fields.values().any(|field| has_command(field, command))
        }
        _ => false,
    }
}

fn sorted_words(command: &str) -> Vec<&str> {
    let mut words: Vec<&str> = command.split([' ', ',']).collect();
    words.sort_unstable();
    words
}
