//! Pseudonyms and the check for secrets in the files about the past.

use std::collections::BTreeMap;

use etcd_triage::redact::{Content, Hide, Masks};

/// Masks lines, each given with its file below `history/`.
fn masked(hides: &[Hide], lines: &[(&str, &str)]) -> Vec<String> {
    let content = |file: &str| Content::of(&format!("nodes/a/history/{file}"));
    let mut masks = Masks::new(hides.iter().copied());
    masks.keep_unit("store");
    lines.iter().for_each(|(file, line)| masks.learn_in(content(file), line.as_bytes()));
    masks.assign_pseudonyms();
    let mask = |(file, line): &(&str, &str)| {
        let line = masks.mask_in(content(file), line.as_bytes(), &mut BTreeMap::new());
        String::from_utf8_lossy(&line).into_owned()
    };
    lines.iter().map(mask).collect()
}

#[test]
fn a_job_has_one_pseudonym_in_all_files_and_well_known_ones_have_none() {
    let lines = [
        ("jobs-cron.txt", "Dec 26 12:17:01 a CROND[4711]: (-) CMD (payroll.sh)"),
        ("jobs-cron.txt", "Dec 26 12:17:01 a CROND[4712]: (-) CMD (cron.hourly)"),
        ("jobs-units.txt", "Dec 26 12:17:01 a systemd[1]: Starting payroll@east.service..."),
        ("jobs-units.txt", "Dec 26 12:17:01 a systemd[1]: store.service: Failed."),
        ("jobs-timers.txt", "- - - - payroll.timer payroll.service"),
        ("watch-1.recording", r#"use {"program":"timeout","unit":"payroll.service","cpu_ms":9}"#),
        ("watch-1.recording", r#"use {"program":"payr"#),
        ("captures/1.txt", "         3  timeout (etcd-backup.service)"),
        ("captures/1.txt", "dial tcp: i/o timeout"),
    ];
    assert_eq!(
        masked(&[Hide::Names, Hide::JobNames], &lines),
        [
            "Dec 26 12:17:01 a CROND[4711]: (-) CMD (job-name-2.sh)",
            lines[1].1,
            "Dec 26 12:17:01 a systemd[1]: Starting job-name-2@job-name-1.service...",
            lines[3].1,
            "- - - - job-name-2.timer job-name-2.service",
            r#"use {"program":"job-name-3","unit":"job-name-2.service","cpu_ms":9}"#,
            "use torn",
            "         3  job-name-3 (etcd-backup.service)",
            lines[8].1,
        ]
    );
}

#[test]
fn hosts_are_masked_but_not_the_columns_that_have_their_names() {
    let lines = [
        ("prometheus-1.recording", r#"etcd-triage recording {"origin":"watch","host":"watch:9"}"#),
        ("prometheus-2.recording", r#"etcd-triage recording {"host":"10.0.0.7:2379"}"#),
        ("sar_1.txt", "fsyncs;600;2026-12-26 12:32:09 UTC;-1;10.00;0.50"),
        ("sar_1.txt", "m1;600;2026-12-26 12:32:09 UTC;-1;10.00;0.50"),
        ("sar_1.txt", "# hostname;interval;timestamp;fsyncs"),
        ("prometheus-1.recording", "signals up fsyncs ;"),
        ("prometheus-1.recording", "= 1798248954000 1 -5310 ? ;"),
    ];
    let masked = masked(&[Hide::Addresses, Hide::Hosts], &lines);
    assert_eq!(masked[0], r#"etcd-triage recording {"origin":"watch","host":"host-3:9"}"#);
    assert!(masked[1].contains(r#""host":"240."#), "{}", masked[1]);
    assert!(masked[2].starts_with("host-1;600;") && masked[3].starts_with("host-2;600;"));
    assert_eq!(masked[4..], [lines[4].1, lines[5].1, lines[6].1]);
}

#[test]
fn the_check_finds_a_secret_in_a_recording_and_none_in_a_name() {
    let found = |line: &str| Content::Recording.detect_secret(line.as_bytes());
    assert_eq!(found(r#"use {"program":"passwd","unit":"secret-sync.service"}"#), None);
    assert!(found(r#"etcd-triage recording {"host":"https://root:hush@db-1:2379"}"#).is_some());
    assert!(found("+ 2000 https://root:hush@db-1:2379 ;").is_some());
}
