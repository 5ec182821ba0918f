//! Gives each pass of the verdict a case that needs it, and each of its guards one that it decides.
//! The folders here hold made-up evidence.

#![expect(clippy::disallowed_methods, reason = "the test reads the manual")]

use std::path::Path;

use etcd_triage::{
    analyze::{self, Evidence, judge_by},
    bundle::{Input, Limits},
    diagnosis::{Code, Diagnosis, Status},
    rules,
    verdict::Pass,
    words::EN,
};

use crate::analysis::read_files;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn read(path: &str) -> Evidence {
    let input = Input::Path(Path::new(ROOT).join(path));
    analyze::read(&[input], &Limits::default()).expect(path)
}

fn made_up(name: &str) -> Evidence {
    read(&format!("tests/daily/diagnoses/passes/{name}"))
}

fn diagnose(name: &str) -> Diagnosis {
    analyze::judge(&made_up(name), &EN)
}

fn page_case(code: &str, title: &str) -> Evidence {
    let cases = rules::find(code).expect(code).cases();
    read_files(&cases.into_iter().find(|case| case.title == title).expect(title).files)
}

/// Returns evidence whose diagnosis depends on a pass. A new pass does not compile without one.
fn case_of(pass: Pass) -> Evidence {
    match pass {
        Pass::Rules | Pass::Ranking => made_up("two-down-with-sound-files"),
        Pass::Recording => made_up("slow-fsyncs-during-pauses"),
        Pass::EarlierCollections => made_up("outage-in-earlier-bundle"),
        Pass::LeaderlessMember | Pass::Questions => made_up("warning-beside-elections"),
        Pass::AdviceOfFiles => made_up("damaged-wal-in-log-and-files"),
        Pass::FailingClients => {
            page_case("db.fragmented", "one of three does not answer, and has to wait")
        }
        Pass::Health | Pass::Service => made_up("serving-with-harmless-error"),
        Pass::RecordedPatterns => read("fixtures/watch-disk-3.6.17/input.tar.gz"),
        Pass::PastSigns => page_case("wal.corrupt", "the member was rebuilt, and serves"),
        Pass::Signs => made_up("three-clusters-of-one"),
        Pass::Classifier => {
            page_case("client.auth", "good tokens are refused, since logins are applied late")
        }
        Pass::Complaint => made_up("clean-table-and-complaint"),
        Pass::RefutedGuess => made_up("refused-beside-listener"),
        Pass::SlowRequests => made_up("serving-with-one-slow-read"),
        Pass::RecoveredClient => made_up("client-that-recovered"),
        Pass::ServiceWithoutLeads => {
            page_case("clock.skew", "it was said once, and the log goes on for an hour")
        }
        Pass::WithdrawnAllClear => made_up("serving-with-complaint-of-timeouts"),
        Pass::BackupFaults => page_case("backup.no-hash", "a copy of a member's database"),
        Pass::DoubtedHealth => made_up("one-voter-of-three-asked"),
        Pass::AnswerOfFiles => page_case("backup.no-hash", "a saved snapshot"),
        Pass::Risks => page_case("backup.stale", "a job of every 12 hours has stopped"),
    }
}

#[test]
fn every_pass_changes_the_diagnosis_of_its_case() {
    let is_idle = |left_out: &&Pass| {
        let evidence = case_of(**left_out);
        let others: Vec<Pass> = Pass::ALL.iter().copied().filter(|it| it != *left_out).collect();
        judge_by(&evidence, &others, &EN).0 == analyze::judge(&evidence, &EN)
    };
    let idle: Vec<&Pass> = Pass::ALL.iter().filter(is_idle).collect();
    assert!(idle.is_empty(), "{idle:?}: delete the pass, or give it a case that needs it");
}

#[test]
fn the_architecture_lists_the_passes_in_their_order() {
    let page = std::fs::read_to_string(Path::new(ROOT).join("docs/architecture.md")).unwrap();
    let (_, section) = page.split_once("\n## The verdict\n").expect("the section is there");
    let item = |line: &str| {
        let (number, rest) = line.split_once(". `")?;
        let (name, sentence) = rest.split_once("`: ")?;
        sentence.ends_with('.').then_some((number.parse::<usize>().ok()?, name.to_owned()))
    };
    let listed: Vec<(usize, String)> = section.lines().filter_map(item).collect();
    let passes: Vec<_> = (1..).zip(Pass::ALL.iter().map(|pass| format!("{pass:?}"))).collect();
    assert_eq!(listed, passes);
}

#[test]
fn the_pass_that_withdrew_an_all_clear_is_recorded() {
    let (_, conclusions) = judge_by(&made_up("clean-table-and-complaint"), Pass::ALL, &EN);
    let steps: Vec<_> = conclusions.iter().map(|it| (it.pass, it.primary)).collect();
    assert_eq!(steps, [(Pass::Ranking, Some(Code::HEALTHY)), (Pass::Complaint, None)]);
}

#[test]
fn no_all_clear_is_given_against_a_complaint_a_later_failure_or_unasked_members() {
    for name in [
        "serving-with-complaint-of-data",
        "pasted-log-then-timeout",
        "pasted-log-ends-slow",
        "one-voter-of-three-asked",
    ] {
        assert_eq!(diagnose(name).verdict.status, Status::Unknown, "{name}");
    }
    assert_eq!(diagnose("healthy-with-failing-client").verdict.primary, None);
    assert_eq!(diagnose("three-clusters-of-one").verdict.primary, Some(Code::MEMBER_MISMATCH));
}

#[test]
fn a_cause_is_not_called_harmless_if_part_of_the_bundle_is_missing() {
    let verdict = diagnose("fragmented-in-cut-bundle").verdict;
    assert_eq!((verdict.primary, verdict.is_calm), (Some(Code::DB_FRAGMENTED), false));
}

fn codes(diagnosis: &Diagnosis) -> Vec<Code> {
    diagnosis.findings.iter().map(|finding| finding.code).collect()
}

#[test]
fn a_member_that_refuses_its_files_is_not_to_be_started() {
    let codes = codes(&diagnose("refused-files-that-look-sound"));
    assert!(codes.contains(&Code::WAL_CORRUPT) && !codes.contains(&Code::RECOVERY_START));
}

#[test]
fn without_a_quorum_all_members_with_sound_files_start_together() {
    let diagnosis = diagnose("two-down-with-sound-files");
    let steps_of = |code| &diagnosis.findings.iter().find(|it| it.code == code).unwrap().steps;
    let start = |code| steps_of(code).iter().find(|step| !step.hosts.is_empty()).unwrap();
    assert_eq!(start(Code::QUORUM_LOST), start(Code::RECOVERY_START));
    assert_eq!(start(Code::QUORUM_LOST).hosts, ["db-2", "db-3"]);
}

#[test]
fn a_recording_hides_no_fault_that_it_does_not_cover() {
    assert_eq!(diagnose("slow-now-and-old-stall").verdict.status, Status::Degraded);
    assert_eq!(diagnose("down-during-a-stall").verdict.also, [Code::MEMBER_DOWN]);
    assert_eq!(codes(&diagnose("stall-after-the-recording")), [Code::DISK_SLOW_FSYNC; 2]);
}

#[test]
fn slow_fsyncs_during_recorded_pauses_are_not_blamed_on_the_disk() {
    for name in ["slow-fsyncs-during-pauses", "histogram-filled-by-pauses"] {
        assert_eq!(codes(&diagnose(name)), [Code::CPU_STARVATION], "{name}");
    }
}

#[test]
fn signs_name_no_cause_that_better_evidence_explains_or_refutes() {
    for name in ["etcdctl-without-certificates", "collector-refused", "another-disk-full"] {
        assert_eq!(diagnose(name).verdict.primary, None, "{name}");
    }
    assert_eq!(diagnose("hashes-agree-again").verdict.primary, Some(Code::HEALTHY));
    let leads = diagnose("gateway-refused").undecided;
    assert!(leads.iter().all(|gap| gap.code != Code::TLS_BAD_CERT), "{leads:?}");
}
