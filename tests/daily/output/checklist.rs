//! Tests that the checklist agrees with the diagnosis, on the cases of all rules' pages.

use etcd_triage::{
    analyze,
    diagnosis::{CheckResult, Code},
    rules::{Trait, has_trait},
    words::EN,
};

use crate::{
    analysis::read_files,
    made_up_log::{ALL_HEALTHY, MadeUpLog},
    page_cases,
};

#[test]
fn every_finding_fails_a_check_and_no_open_question_passes() {
    for case in page_cases::all() {
        let evidence = read_files(&case.case.files);
        let diagnosis = analyze::judge(&evidence, &EN);
        let checks = analyze::checklist(&evidence, &diagnosis, &EN).checks;
        let results = |code: Code| -> Vec<CheckResult> {
            checks.iter().filter(|it| it.codes.contains(&code)).map(|it| it.result).collect()
        };
        let judges = |code: &Code| !has_trait(*code, Trait::AnAnswer) && *code != Code::DB_CONTENTS;
        for code in diagnosis.findings.iter().map(|finding| finding.code).filter(judges) {
            assert!(results(code).contains(&CheckResult::Failed), "{code}");
            assert!(!results(code).contains(&CheckResult::Passed), "{code}");
        }
        for gap in &diagnosis.undecided {
            assert!(!results(gap.code).contains(&CheckResult::Passed), "{}", gap.code);
        }
        for check in &checks {
            let is_open = check.result == CheckResult::NotChecked;
            assert_eq!(check.missing.is_some(), is_open, "{}", check.id);
        }
    }
}

#[test]
fn nothing_passes_without_evidence() {
    let evidence = read_files(&[("note.txt".to_owned(), "Good morning.\n".to_owned())]);
    let checklist = analyze::checklist(&evidence, &analyze::judge(&evidence, &EN), &EN);
    assert!(checklist.checks.len() > 40);
    assert_eq!(checklist.count(CheckResult::NotChecked), checklist.checks.len());
}

#[test]
fn a_recent_backup_that_fails_its_check_is_called_damaged() {
    let figures = r#"{"figure":"etcd-file","format":1,"kind":"text","bytes":412}
{"figure":"backup-times","listed_unix":1767607200,"modified_unix":[1767600000]}
{"figure":"end"}
"#;
    let evidence = read_files(&[("nodes/db-1/files/last-backup.figures", figures)]);
    let checks = analyze::checklist(&evidence, &analyze::judge(&evidence, &EN), &EN).checks;
    let check = checks.iter().find(|check| check.id == "backup").unwrap();
    assert_eq!(check.result, CheckResult::Failed);
    assert!(check.value.as_ref().unwrap().starts_with("damaged"), "{:?}", check.value);
}

#[test]
fn a_check_passes_only_on_evidence_that_could_have_failed_it() {
    let results = |files: &[(&str, String)]| {
        let evidence = read_files(files);
        let checks = analyze::checklist(&evidence, &analyze::judge(&evidence, &EN), &EN).checks;
        ["db.corrupt", "wal.missing", "disk.io-error", "net.partition"]
            .map(|id| checks.iter().find(|check| check.id == id).unwrap().result)
    };
    let log = |member| MadeUpLog::of(member).compactions(1200).text();
    let without_start = log(1).lines().skip(3).collect::<Vec<_>>().join("\n");
    let answers = ("terminal.txt", ALL_HEALTHY.to_owned());
    assert_eq!(
        results(&[("db-1.log", without_start), answers.clone()]),
        [CheckResult::NotChecked; 4]
    );
    let kernel = ("dmesg.txt", "[    1.204711] EXT4-fs (vda1): mounted filesystem\n".to_owned());
    let all = [("db-1.log", log(1)), ("db-2.log", log(2)), ("db-3.log", log(3)), answers, kernel];
    assert_eq!(results(&all), [CheckResult::Passed; 4]);
}
