//! Checks the program's wording: short sentences in etcd's terms, correct plurals and no unfilled
//! placeholders.

#![expect(clippy::disallowed_methods, reason = "the test reads the words in the source")]

use std::{fs, path::Path};

use etcd_triage::{render, words::EN};

use crate::page_cases::{self, PageCase};

/// Unidiomatic phrases, each with its replacement.
const BANNED_PHRASES: &[(&str, &str)] = &[
    ("write-ahead log", "WAL"),
    ("syncs of", "WAL fsyncs"),
    ("was sent", "the evidence"),
    ("does not show why", "the cause is not known"),
    ("all right", "healthy"),
    ("hurt", "affected"),
    ("settles", "how to confirm"),
    ("stands on", "is on"),
    ("speaks for", "shows that"),
    ("mixin", "etcd's alert rules"),
];

const MAX_SENTENCE_WORDS: usize = 30;

/// Returns the style problem of a sentence, if it has one.
fn complaint(sentence: &str) -> Option<String> {
    let banned = BANNED_PHRASES.iter().find(|(word, _)| sentence.to_lowercase().contains(word));
    if let Some((word, better)) = banned {
        return Some(format!("{word:?} in {sentence:?}: write {better:?}"));
    }
    let longest = sentence
        .split(['.', ':', ';'])
        .map(|part| part.split_whitespace().count())
        .max()
        .unwrap_or(0);
    (longest > MAX_SENTENCE_WORDS).then(|| format!("{longest} words in a sentence: {sentence:?}"))
}

#[test]
fn the_fixed_words_are_short_and_in_the_terms_of_etcd() {
    let source = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/words/en.txt"))
        .expect("the words are there");
    let lines = source.lines().filter(|line| !line.starts_with(['#', '[']));
    let complaints: Vec<String> = lines.filter_map(complaint).collect();
    assert!(complaints.is_empty(), "\n- {}", complaints.join("\n- "));
}

#[test]
fn style_problems_are_detected() {
    assert!(
        complaint("The cluster is all right.").is_some()
            && complaint(&"word ".repeat(31)).is_some()
    );
    assert_eq!(complaint("The disk of db-2 is too slow for etcd: p99 WAL fsync 620 ms."), None);
}

/// Finds a wrong plural such as `1 lines` or `(1 times`, or an unfilled placeholder such as
/// `{name}`.
fn find_template_error(report: &str) -> Option<String> {
    let words: Vec<&str> = report.split_whitespace().collect();
    let of_one = words.iter().zip(words.iter().skip(1)).find(|(number, noun)| {
        let noun = noun.trim_end_matches(|c: char| !c.is_alphanumeric());
        let is_counted = [
            "lines", "times", "members", "requests", "files", "events", "hosts", "samples", "syncs",
        ]
        .contains(&noun);
        number.trim_start_matches('(') == "1" && is_counted
    });
    let open = words.iter().find(|word| {
        let inside =
            word.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?.0)));
        inside.is_some_and(|(before, name)| {
            !before.ends_with(['%', '$', '\'', '"'])
                && !name.is_empty()
                && name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_')
        })
    });
    of_one
        .map(|(number, noun)| format!("{number} {noun}"))
        .or_else(|| open.map(|word| (*word).to_owned()))
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn numbers_agree_with_their_nouns_and_every_placeholder_is_filled() {
    let mut complaints = Vec::new();
    for PageCase { rule, case, diagnosis, .. } in page_cases::all() {
        let file = rule.code;
        let mut out = anstream::StripStream::new(Vec::new());
        render::text::write(diagnosis, &EN, 1000, &mut out).expect("memory takes all");
        let report = String::from_utf8(out.into_inner()).expect("a report is UTF-8");
        // Quoted evidence is exempt.
        let own = report.split("\nEvidence").next().unwrap_or_default();
        complaints.extend(
            find_template_error(own)
                .map(|hole| format!("src/rules/pages/{file}.md, {}: {hole:?}", case.title)),
        );
    }
    assert!(complaints.is_empty(), "\n- {}", complaints.join("\n- "));
}

#[test]
fn template_errors_are_detected() {
    assert_eq!(find_template_error("it came (1 times, and"), Some("(1 times,".to_owned()));
    assert_eq!(find_template_error("on {member} it is"), Some("{member}".to_owned()));
    assert_eq!(find_template_error("21 lines; awk '{print $1}'; 1 line; curl %{http_code}"), None);
}
