//! Pairs of faults that look alike: the same evidence, and one line that decides between them.

use crate::analysis::diagnose_files;

mod certificates;
mod data;
mod evidence;
mod network;
mod quorum;
mod slow;
mod start;

/// Shared evidence, and alternative lines that each lead to a different diagnosis. A line is
/// appended to the first file, unless it begins with a path and ` <- `, which makes it a separate
/// file.
struct Pair {
    about: &'static str,
    files: &'static [(&'static str, &'static str)],
    /// Each line with the expected primary code, or `none` if undecidable. The finding's members
    /// follow an `@` where they matter.
    lines: &'static [(&'static str, &'static str)],
}

const THREE_MEMBERS: &str = "1d01e4, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
    2f1c8a, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false\n\
    3a77b0, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false\n";

const FAMILIES: &[&[Pair]] = &[
    slow::PAIRS,
    network::PAIRS,
    certificates::PAIRS,
    data::PAIRS,
    quorum::PAIRS,
    start::PAIRS,
    evidence::PAIRS,
];

/// Diagnoses the pair's evidence plus `line`, and returns the primary code and its members.
fn primary_and_members(pair: &Pair, line: &str) -> (String, String) {
    let mut files: Vec<(String, Vec<u8>)> = pair
        .files
        .iter()
        .map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()))
        .collect();
    match line.split_once(" <- ") {
        Some((path, text)) => files.push((path.to_owned(), text.as_bytes().to_vec())),
        None => {
            let (_, text) = files.first_mut().expect("a pair has evidence");
            text.extend(format!("{line}\n").into_bytes());
        }
    }
    files.retain(|(_, text)| !text.is_empty());
    let diagnosis = diagnose_files(&files);
    let Some(primary) = diagnosis.verdict.primary.map(|code| code.to_string()) else {
        return ("none".to_owned(), String::new());
    };
    let finding = diagnosis.findings.iter().find(|finding| finding.code.as_str() == primary);
    let members = finding
        .map(|finding| finding.members.iter().map(|key| key.raw()).collect::<Vec<_>>().join(","))
        .unwrap_or_default();
    (primary, members)
}

#[test]
fn one_line_decides_between_faults_that_look_alike() {
    let mut complaints = Vec::new();
    for pair in FAMILIES.iter().flat_map(|family| family.iter()) {
        for (line, wanted) in pair.lines {
            let (primary, members) = primary_and_members(pair, line);
            let is_expected = match wanted.split_once('@') {
                Some((code, of)) => primary == code && members == of,
                None => primary == *wanted,
            };
            if !is_expected {
                let line: String = line.chars().take(160).collect();
                complaints.push(format!(
                    "{}: wanted {wanted}, got {primary}@{members}, with\n    {line}",
                    pair.about
                ));
            }
        }
    }
    assert!(complaints.is_empty(), "\n{}", complaints.join("\n"));
}

#[test]
fn the_lines_of_each_pair_expect_different_results() {
    for pair in FAMILIES.iter().flat_map(|family| family.iter()) {
        let ends: std::collections::BTreeSet<&str> =
            pair.lines.iter().map(|(_, wanted)| *wanted).collect();
        assert!(ends.len() > 1, "{}: its lines decide nothing", pair.about);
    }
}
