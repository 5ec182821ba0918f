//! Checks that the order of paths does not affect the diagnosis.

use std::{collections::BTreeSet, env, thread};

use serde_json::Value;

use super::{
    asked::diagnosis,
    forms::FORMS,
    neutral_layout,
    recording::{Files, Recording},
    recordings,
};

/// Summarizes a diagnosis without paths: the verdict, the members, and each finding with its
/// members, count and state.
fn summary(diagnosis: &Value, named: impl Fn(&str) -> String) -> Vec<String> {
    let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
    let members = |finding: &Value| {
        list(&finding["members"])
            .iter()
            .map(|member| named(&member.to_string()))
            .collect::<BTreeSet<_>>()
    };
    let summarize_finding = |f: &Value| {
        format!(
            "{} of {:?}, {} times, {}, {}",
            f["code"],
            members(f),
            f["count"],
            f["state"],
            f["severity"]
        )
    };
    let verdict = &diagnosis["verdict"];
    let verdict = format!("{} and {}, {}", verdict["primary"], verdict["also"], verdict["impact"]);
    let (member_list, findings) = (list(&diagnosis["members"]), list(&diagnosis["findings"]));
    assert!(!member_list.is_empty(), "{diagnosis}");
    let member_lines = member_list.iter().map(|member| named(&member.to_string()));
    std::iter::once(verdict)
        .chain(member_lines)
        .chain(findings.iter().map(summarize_finding))
        .collect()
}

/// Prefixes each path with a folder that reverses the sort order. Files of the same `group` move
/// together.
fn reversed(files: &Files, group: fn(&str) -> &str) -> Files {
    let mut groups: Vec<&str> = files.iter().map(|(path, _)| group(path)).collect();
    groups.sort_unstable();
    groups.dedup();
    let place = |path: &str| 9999 - groups.iter().position(|other| *other == group(path)).unwrap();
    files
        .iter()
        .map(|(path, bytes)| (format!("{:04}/{path}", place(path)), bytes.clone()))
        .collect()
}

/// Returns a node name that reverses the sort order of the nodes.
fn other_name(name: &str) -> String {
    let (before, letter) = name.split_at(name.len() - 1);
    let letter = u32::from('a') + u32::from('z') - u32::from(letter.chars().next().unwrap());
    format!("{before}{}", char::from_u32(letter).unwrap())
}

/// Replaces `name` only where it is a whole name: `etcd-e` also occurs inside `etcd-etcd-a`.
fn replaced(text: &str, name: &str, other: &str) -> String {
    let mut parts = text.split(name);
    let mut out = parts.next().unwrap().to_owned();
    for part in parts {
        out += if part.starts_with(|c: char| c.is_ascii_alphanumeric()) { name } else { other };
        out += part;
    }
    out
}

/// Renames `etcd-a` to `etcd-z`, `etcd-b` to `etcd-y` and so on, in all paths and contents.
fn renamed(files: &Files, nodes: &[String]) -> Files {
    let others = |text: &str| {
        nodes.iter().fold(text.to_owned(), |text, name| replaced(&text, name, &other_name(name)))
    };
    files
        .iter()
        .map(|(path, bytes)| {
            (others(path), others(std::str::from_utf8(bytes).unwrap()).into_bytes())
        })
        .collect()
}

/// Restores the original node names.
fn named_back(line: &str, nodes: &[String]) -> String {
    nodes.iter().fold(line.to_owned(), |line, name| replaced(&line, &other_name(name), name))
}

/// Returns the lines in which two summaries differ.
fn differences(name: &str, one: &[String], other: &[String]) -> Vec<String> {
    let only = |mark: &'static str, these: &[String], those: &[String]| -> Vec<String> {
        these
            .iter()
            .filter(|line| !those.contains(line))
            .map(|line| format!("{name}: {mark} {line}"))
            .collect()
    };
    [only("-", one, other), only("+", other, one)].concat()
}

fn of_recording(name: &String) -> Vec<String> {
    fn top(path: &str) -> &str {
        path.split_once('/').map_or(path, |(top, _)| top)
    }
    let recording = Recording::read(name);
    let nodes: Vec<String> = recording.nodes.iter().map(|node| node.name.clone()).collect();
    let summary_of = |inputs: Vec<Files>| summary(&diagnosis(&inputs), str::to_owned);
    let under_other_names = |inputs: &[Files]| {
        let inputs: Vec<Files> = inputs.iter().map(|files| renamed(files, &nodes)).collect();
        summary(&diagnosis(&inputs), |line| named_back(line, &nodes))
    };
    let native = vec![recording.native.clone()];
    let expected = summary_of(native.clone());
    let mut wrong = differences(
        &format!("{name}, turned"),
        &expected,
        &summary_of(vec![reversed(&recording.native, top)]),
    );
    wrong.extend(differences(&format!("{name}, renamed"), &expected, &under_other_names(&native)));
    for form in FORMS {
        let inputs = (form.make)(&recording);
        if inputs.is_empty() {
            continue;
        }
        let flat = neutral_layout(&recording, &inputs);
        let back = summary_of(vec![reversed(&flat, |path| path)]);
        wrong.extend(differences(
            &format!("{name} as {}, turned", form.name),
            &summary_of(vec![flat]),
            &back,
        ));
        let other = under_other_names(&inputs);
        wrong.extend(differences(
            &format!("{name} as {}, renamed", form.name),
            &summary_of(inputs),
            &other,
        ));
    }
    wrong
}

#[test]
fn reversing_the_order_of_paths_does_not_change_the_diagnosis() {
    let step = env::var("ETCD_TRIAGE_STEP").map_or(29, |step| step.parse().unwrap());
    let only = env::var("ETCD_TRIAGE_ONLY").unwrap_or_default();
    let names: Vec<String> =
        recordings().into_iter().filter(|name| name.contains(&only)).step_by(step).collect();
    let workers = thread::available_parallelism().map_or(1, usize::from);
    let wrong: Vec<String> = thread::scope(|scope| {
        let part = |n: usize| {
            names.iter().skip(n).step_by(workers).flat_map(of_recording).collect::<Vec<_>>()
        };
        let started: Vec<_> = (0..workers).map(|n| scope.spawn(move || part(n))).collect();
        started.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    });
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
