//! Tests lines that must be redacted and lines that must stay unchanged.

mod always;
mod commands;
mod echoed;
mod keys;
mod others;
mod pieces;
mod secrets;
pub(super) mod stays;

use super::Redactor;

/// Redacts a line with a fixed salt. Asserts that a second pass changes nothing and that valid JSON
/// stays valid.
fn redacted(line: &str) -> String {
    let mut redactor = Redactor::new(b"salt");
    let first_pass = String::from_utf8(redactor.line(line.as_bytes()).into_owned()).unwrap();
    redactor.start_file();
    let twice = String::from_utf8(redactor.line(first_pass.as_bytes()).into_owned()).unwrap();
    assert_eq!(twice, first_pass, "a second pass over {line}");
    if let Some(object) = line.find('{').map(|at| &line[at..]).filter(|object| is_json(object)) {
        let after = &first_pass[first_pass.find('{').unwrap()..];
        assert!(is_json(after), "{object}\nbecame\n{after}");
    }
    first_pass
}

fn is_json(text: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(text).is_ok()
}

/// Redacts the lines of one file with one redactor.
fn file(lines: &str) -> String {
    let mut redactor = Redactor::new(b"salt");
    let lines = lines
        .lines()
        .map(|line| String::from_utf8(redactor.line(line.as_bytes()).into_owned()).unwrap());
    lines.collect::<Vec<_>>().join("\n")
}

/// Redacts a line and shortens each pseudonym to `[key]`. A separate test checks the pseudonyms
/// themselves.
fn nameless(line: &str) -> String {
    let mut rest = &*redacted(line);
    let mut out = String::new();
    while let Some((before, after)) = rest.split_once("[key ") {
        assert!(
            after.len() > 10
                && after[..10].chars().all(|c| c.is_ascii_hexdigit())
                && after[10..].starts_with(']'),
            "{after}"
        );
        out.push_str(before);
        out.push_str("[key]");
        rest = &after[11..];
    }
    out + rest
}
