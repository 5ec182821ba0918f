//! Tests the two independent passes for secrets: the first redacts lines, and the second detects
//! any secret that remains.

use etcd_triage::redact::{Redactor, detect_secret};

use crate::secrets::SECRETS;

/// Runs the redactor over each line of `text`.
fn redacted(text: &str) -> String {
    let mut redactor = Redactor::new(b"salt");
    let lines = text
        .lines()
        .map(|line| String::from_utf8_lossy(&redactor.line(line.as_bytes())).into_owned());
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn every_kind_of_secret_is_taken_out_and_the_second_pass_sees_nothing_more() {
    for (secret, text) in SECRETS {
        let once = redacted(text);
        assert!(!once.contains(secret), "{secret} is left in\n{once}");
        assert_eq!(redacted(&once), once, "a second pass changes nothing");
        let seen: Vec<_> = once.lines().filter_map(|line| detect_secret(line.as_bytes())).collect();
        assert!(seen.is_empty(), "{seen:?} in what is left of {secret}:\n{once}");
    }
}

/// Secrets that the second pass cannot detect. Key names and values are redacted by their position
/// in a request and have no recognizable form. Three others are short words after a secret's name,
/// which could be anything.
const REDACTED_BY_POSITION: [&str; 11] = [
    "s15-aws",
    "s18-yaml",
    "s20-discovery",
    "s01-payroll",
    "s02-namespace",
    "s03-customer",
    "s04-lockname",
    "s05-detail",
    "s21-value",
    "s71-ignored",
    "s74-second",
];

#[test]
fn the_second_pass_recognises_by_itself_what_the_first_one_takes_out() {
    let missed: Vec<&str> = SECRETS
        .iter()
        .filter(|(secret, text)| {
            let is_seen = text.is_empty()
                || text.lines().any(|line| detect_secret(line.as_bytes()).is_some());
            !is_seen && !REDACTED_BY_POSITION.contains(secret)
        })
        .map(|(secret, _)| *secret)
        .collect();
    assert_eq!(missed, Vec::<&str>::new());
}
