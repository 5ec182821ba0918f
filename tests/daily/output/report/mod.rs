//! Tests the text report: the verdict is in the first and last lines, it fits one screen, `-v`
//! shows everything, and it wraps at every width.

mod consistency;
mod first_steps;
mod measurements;
mod reasons;
mod statements;

use etcd_triage::{
    analyze,
    bundle::Limits,
    diagnosis::{Diagnosis, Risk, Step},
    render,
    words::{EN, Words},
};
use unicode_width::UnicodeWidthStr;

use super::hostile_diagnosis;
use crate::analysis::input_of;
use crate::fixtures::fixture;

type Renderer = fn(&Diagnosis, &Words, usize, &mut dyn std::io::Write) -> std::io::Result<()>;

fn text(form: Renderer, diagnosis: &Diagnosis, width: usize) -> String {
    let mut out = anstream::StripStream::new(Vec::new());
    form(diagnosis, &EN, width, &mut out).expect("memory takes all");
    String::from_utf8(out.into_inner()).expect("a report is UTF-8")
}

/// Whether a line may exceed the report's width. Commands must stay pasteable, and a path is a
/// single word.
fn is_unbreakable(line: &str) -> bool {
    let indent = line.len() - line.trim_start().len();
    indent == 5 || !line.trim().contains(' ')
}

const SNAPSHOT_FIXTURES: [&str; 5] = [
    "lab-quorum-lost-3.5.1",
    "lab-snap-corrupt-3.5.1",
    "lab-quota-3.5.16",
    "lab-slow-fsync-3.5.30",
    "lab-five-members-3.5.30",
];

#[test]
fn reports_read_as_they_were_read_before() {
    for name in SNAPSHOT_FIXTURES {
        let diagnosis = fixture(name);
        for width in [80, 140] {
            insta::assert_snapshot!(
                format!("{name}-{width}"),
                text(render::text::write, &diagnosis, width)
            );
        }
    }
}

#[test]
fn the_first_and_the_last_line_have_the_answer() {
    for (name, first, last) in [
        ("lab-quorum-lost-3.5.1", "OUTAGE: ", "OUTAGE · quorum.lost · next: "),
        (
            "lab-five-members-3.5.30",
            "HEALTHY: All 5 members are healthy.",
            "HEALTHY · healthy · next: nothing urgent · id ",
        ),
        (
            "cloudos-wal-not-found",
            "HEALTHY: All 3 members are healthy. ",
            "HEALTHY · healthy.transient · next: nothing urgent · id ",
        ),
    ] {
        let diagnosis = fixture(name);
        let report = text(render::text::write, &diagnosis, 80);
        assert!(report.starts_with(first), "{report}");
        let end = report.lines().last().unwrap_or_default();
        assert!(end.starts_with(last) && end.ends_with(&diagnosis.id), "{end}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_report_fits_on_one_screen() {
    let lengths: Vec<usize> = SNAPSHOT_FIXTURES
        .iter()
        .map(|name| text(render::text::write, &fixture(name), 80).lines().count())
        .collect();
    assert!(lengths.iter().all(|length| *length <= 55), "{lengths:?}");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn no_line_is_wider_than_it_was_asked_for_and_prose_stays_readable_on_a_wide_screen() {
    for name in SNAPSHOT_FIXTURES {
        let diagnosis = fixture(name);
        for form in
            [render::text::write as Renderer, render::text::write_all, render::text::write_verdict]
        {
            for width in [60, 80, 140, 200] {
                let report = text(form, &diagnosis, width);
                let wide =
                    report.lines().find(|line| line.width() > width && !is_unbreakable(line));
                assert_eq!(wide, None, "{name} at {width}");
                assert!(
                    !report.lines().any(|line| line.ends_with(' ')),
                    "{name} at {width}: blanks at the end of a line"
                );
            }
        }
        let verdict = text(render::text::write_verdict, &diagnosis, 200);
        assert!(verdict.lines().all(|line| line.width() <= 100), "{verdict}");
    }
}

#[test]
fn consequences_are_listed_only_under_their_cause() {
    let report = text(render::text::write_all, &fixture("lab-snap-corrupt-3.5.1"), 100);
    let (cause, rest) = report.split_once("Consequences").expect("something follows");
    let (follows, rest) = rest.split_once("What to do now").expect("there is something to do");
    assert!(cause.contains("snap.corrupt · critical"), "{cause}");
    for code in ["snap.missing", "wal.missing", "member.down"] {
        assert!(follows.contains(&format!("    {code} · ")), "{follows}");
        assert!(!rest.contains(&format!("  {code} · ")), "{rest}");
    }
}

#[test]
fn the_whole_report_has_every_quote_the_timeline_and_the_measurements() {
    let diagnosis = fixture("lab-quota-3.5.16");
    let whole = text(render::text::write_all, &diagnosis, 100);
    assert!(!whole.contains("… and "), "{whole}");
    let cited =
        |report: &str, name: &str| report.lines().filter(|line| line.contains(name)).count();
    for evidence in diagnosis.findings.iter().flat_map(|finding| &finding.evidence) {
        let place = evidence.quote.citation();
        let name = place.path().rsplit('/').next().unwrap_or_default();
        assert!(cited(&whole, &format!("{name}:{}", place.line())) > 0, "{name}:{}", place.line());
    }
    assert!(!diagnosis.story.rows.is_empty());
    for row in &diagnosis.story.rows {
        assert!(whole.contains(&diagnosis.input.short_paths.cite(&row.lines[0])), "{row:?}");
    }
    assert!(whole.contains("WAL fsync       since start"), "{whole}");
    let verdict = text(render::text::write_verdict, &diagnosis, 100);
    assert!(
        verdict.lines().count() <= 8 && verdict.lines().all(|line| whole.contains(line)),
        "{verdict}"
    );
}

#[test]
fn a_warning_stays_on_a_first_page_that_is_too_long() {
    let report = text(render::text::write, &fixture("lab-quorum-lost-3.5.1"), 60);
    assert!(report.contains("--force-new-cluster"), "{report}");
}

#[test]
fn a_step_that_can_destroy_data_is_not_on_the_first_page_and_marked_in_red_where_it_is() {
    let mut diagnosis = fixture("lab-quorum-lost-3.5.1");
    let finding = diagnosis
        .findings
        .iter_mut()
        .find(|f| f.code.as_str() == "quorum.lost")
        .expect("the quorum is lost");
    let step = Step {
        step: "Wipe the disk.".to_owned(),
        title: "wipe the disk".to_owned(),
        command: None,
        risk: Risk::Dangerous,
        hosts: Vec::new(),
        edits: Vec::new(),
        is_setup: false,
        is_warning: false,
        is_backup: false,
    };
    finding.steps.insert(0, step);
    let first = text(render::text::write, &diagnosis, 80);
    assert!(!first.contains("Wipe the disk") && !first.contains("DANGEROUS"), "{first}");
    let mut out = Vec::new();
    render::text::write_all(&diagnosis, &EN, 80, &mut out).expect("memory takes all");
    let coloured = String::from_utf8(out).expect("a report is UTF-8");
    let step = coloured.lines().find(|line| line.contains("DANGEROUS")).expect("a dangerous step");
    assert!(step.contains("\u{1b}[31m") && step.contains("Wipe"), "{step:?}");
    let mut plain = anstream::StripStream::new(Vec::new());
    std::io::Write::write_all(&mut plain, coloured.as_bytes()).expect("memory takes all");
    assert_eq!(
        String::from_utf8_lossy(&plain.into_inner()),
        text(render::text::write_all, &diagnosis, 80),
        "colour changes no word"
    );
}

/// Renders the report for a terminal, then removes only the renderer's own colour sequences.
fn without_own_colours(form: Renderer, diagnosis: &Diagnosis, width: usize) -> String {
    let mut out = Vec::new();
    form(diagnosis, &EN, width, &mut out).expect("memory takes all");
    let own = ["[31m", "[32m", "[38;5;1m", "[38;5;2m", "[39m", "[1m", "[2m", "[0m"]
        .map(|sequence| format!("\u{1b}{sequence}"));
    own.iter().fold(String::from_utf8(out).expect("a report is UTF-8"), |text, sequence| {
        text.replace(sequence, "")
    })
}

fn hostile_character(text: &str) -> Option<char> {
    text.chars().find(|c| *c != '\n' && etcd_triage::text::is_hostile(*c))
}

fn assert_harmless(form: Renderer, width: usize) {
    let report = without_own_colours(
        form,
        &hostile_diagnosis::inject(fixture("lab-snap-corrupt-3.5.1")),
        width,
    );
    assert_eq!(hostile_character(&report), None, "a hostile character reaches the terminal");
    assert!(report.contains("\\u{1b}[31m"), "and it can be seen");
}

// The hostile text is long, so each format has its own test and they run in parallel.
#[test]
fn hostile_words_in_every_field_are_harmless_in_the_text() {
    assert_harmless(render::text::write, 60);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn hostile_words_in_every_field_are_harmless_in_the_whole_text() {
    assert_harmless(render::text::write_all, 140);
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn hostile_words_in_every_field_are_harmless_in_the_json() {
    let mut json = Vec::new();
    let diagnosis = hostile_diagnosis::inject(fixture("lab-snap-corrupt-3.5.1"));
    render::json::write(&diagnosis, &mut json).expect("memory takes all");
    let json = String::from_utf8(json).expect("JSON is UTF-8");
    assert_eq!(hostile_character(&json), None);
    assert!(serde_json::from_str::<serde_json::Value>(&json).is_ok(), "and it is still JSON");
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn a_hostile_bundle_is_harmless_in_the_text_and_in_the_json() {
    let evil = "\u{1b}[2J\u{1b}]0;title\u{7}\u{9b}31m\u{202e}\u{200b}|<b>`**[x](http://x)";
    let log = format!(
        "2026-01-01T00:00:00.000000Z db-{evil} etcd[1]: open wal error: wal: file not found {evil}\n\
         {{\"level\":\"fatal\",\"ts\":\"2026-01-01T00:00:01.000Z\",\"msg\":\"open wal error\",\"error\":\"wal: file not found {evil}\"}}\n{}\n",
        format!("{evil}x").repeat(40_000)
    );
    let table = format!(
        "+----+---------+------+-------------------------+-------------------------+\n\
         | ID | STATUS  | NAME | PEER ADDRS              | CLIENT ADDRS            |\n\
         +----+---------+------+-------------------------+-------------------------+\n\
         | 1a | started | db{evil} | http://10.0.0.1:2380{evil} | http://10.0.0.1:2379{evil} |\n"
    );
    let health = "member 1a is unreachable: [http://10.0.0.1:2379] are all unreachable\ncluster is unhealthy\n".to_owned() + evil;
    let files = [
        (format!("nodes/db-{evil}/journal/etcd.log"), log),
        (format!("a/{evil}.txt"), table),
        (format!("nodes/db-1/etcdctl/{evil}/cluster-health.txt"), health),
        ("../../etc/passwd".to_owned(), "root\n".to_owned()),
    ];
    let input = input_of(&files);
    let diagnosis =
        analyze::analyze(&[input], &Limits::default(), &EN).expect("it is read for what it holds");
    assert!(!diagnosis.findings.is_empty(), "the faults in it are found all the same");
    for form in
        [render::text::write as Renderer, render::text::write_all, render::text::write_verdict]
    {
        let report = without_own_colours(form, &diagnosis, 80);
        assert_eq!(hostile_character(&report), None, "{report}");
        assert!(
            report.len() < 100_000 && report.lines().all(|line| line.len() < 2_000),
            "a long line is cut"
        );
    }
    let mut json = Vec::new();
    render::json::write(&diagnosis, &mut json).expect("memory takes all");
    let json = String::from_utf8(json).expect("JSON is UTF-8");
    assert_eq!(hostile_character(&json), None);
    assert!(json.len() < 200_000 && serde_json::from_str::<serde_json::Value>(&json).is_ok());
}

#[test]
fn etcdctl_settings_are_exported_before_the_first_command_that_needs_them() {
    let report = |name: &str| text(render::text::write_all, &fixture(name), 80);
    let secure = report("lab-foreign-certificate-3.4.23");
    let exports = [
        "export ETCDCTL_ENDPOINTS=https://10.170.252.11:2379",
        "export ETCDCTL_CACERT=/etc/etcd/pki/ca.crt",
        "export ETCDCTL_CERT=/etc/etcd/pki/etcd.crt",
        "export ETCDCTL_KEY=/etc/etcd/pki/etcd.key",
    ];
    assert!(secure.contains(&exports.join("\n     ")), "{secure}");
    assert!(secure.find(exports[0]) < secure.find(" etcdctl "), "{secure}");
    assert!(
        secure.lines().filter(|line| line.contains("export ")).all(|line| line.width() <= 80),
        "{secure}"
    );
    // Up to 3.3, etcdctl needs `ETCDCTL_API=3`. Nothing is exported if no setting is needed.
    assert!(report("lab-quota-3.3.25").contains("export ETCDCTL_API=3\n"));
    assert!(!report("lab-quota-3.5.16").contains("export ETCDCTL_"));
}
