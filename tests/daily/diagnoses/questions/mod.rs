//! Checks that a question about normal behavior gets an explanation, and that a similarly worded
//! fault is not treated as such a question.

use etcd_triage::{diagnosis::Diagnosis, heuristics::Knowledge};

use crate::analysis::diagnose_file;

fn diagnosis(text: &str) -> Diagnosis {
    diagnose_file("report.txt", text)
}

/// Returns each report's name, the sign of its question (if any), and its text.
fn reports() -> impl Iterator<Item = (&'static str, Option<&'static str>, &'static str)> {
    include_str!("reports.txt").split("\n=== ").skip(1).map(|report| {
        let (title, text) = report.split_once('\n').expect("a report has a title");
        match title.split_once(": ") {
            Some((name, sign)) => (name, Some(sign), text),
            None => (title, None, text),
        }
    })
}

fn is_healthy(diagnosis: &Diagnosis) -> bool {
    diagnosis.verdict.primary.is_some_and(|code| code.as_str().starts_with("healthy"))
}

#[test]
fn a_question_has_its_answer() {
    let known = Knowledge::built_in();
    let mut wrong = Vec::new();
    for (name, sign, text) in reports().filter_map(|(name, sign, text)| Some((name, sign?, text))) {
        let answer = known.sign(sign).and_then(|sign| known.kind(sign)).map(|kind| &*kind.why);
        let found = diagnosis(text);
        let is_answered = answer
            .is_some_and(|answer| found.verdict.grounds.iter().any(|ground| ground.says == answer));
        if !is_healthy(&found) || !is_answered {
            wrong.push((name, found.verdict.headline));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn a_fault_in_the_words_of_a_question_is_no_question() {
    let called_healthy =
        reports().filter(|(_, sign, text)| sign.is_none() && is_healthy(&diagnosis(text)));
    assert_eq!(called_healthy.map(|(name, ..)| name).collect::<Vec<_>>(), Vec::<&str>::new());
}

#[test]
fn no_question_is_answered_while_all_writes_fail() {
    let worse = |text: &str| format!("All writes fail since yesterday.\n\n{text}");
    let called_healthy =
        reports().filter(|(_, sign, text)| sign.is_some() && is_healthy(&diagnosis(&worse(text))));
    assert_eq!(called_healthy.map(|(name, ..)| name).collect::<Vec<_>>(), Vec::<&str>::new());
}
