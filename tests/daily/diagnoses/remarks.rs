//! Checks that a report without a cause names the lines that the reader asks about.

use etcd_triage::{
    analyze,
    diagnosis::{Code, Diagnosis},
    render,
    words::{EN, Words, ZH},
};

use crate::analysis::read_files;

/// The journal of RKE2 with two scheduled snapshots.
const SNAPSHOTS: &str = r#"May  4 00:00:02 cp-1 rke2[901]: {"level":"info","msg":"fetched snapshot","endpoint":"https://127.0.0.1:2379","size":"40 MB","took":"1.2s"}
May  4 12:00:02 cp-1 rke2[901]: {"level":"info","msg":"fetched snapshot","endpoint":"https://127.0.0.1:2379","size":"40 MB","took":"1.3s"}
"#;

/// Returns `count` lines, one a minute from 13:00.
fn lines(count: usize, text: &str) -> String {
    (0..count).map(|n| format!("May  4 {}:{:02}:00 cp-1 {text}\n", 13 + n / 60, n % 60)).collect()
}

/// Returns a kernel log in which `program` meets an error on sdc, between errors on sdb.
fn kernel_log(program: &str) -> String {
    let error = |device: &str, program: &str| {
        format!(
            "kernel: EXT4-fs error (device {device}): ext4_find_entry:1455: inode #2: \
             comm {program}: reading directory lblock 0"
        )
    };
    let around = lines(100, &error("sdb", "shop"));
    format!("{around}{}{around}", lines(1, &error("sdc", program)))
}

fn diagnose(journal: &str, kernel: &str, words: &Words) -> Diagnosis {
    let evidence = read_files(&[("rke2-server.log", journal), ("kernel.log", kernel)]);
    let diagnosis = analyze::judge(&evidence, words);
    Diagnosis { why: Some(analyze::why(&evidence, &diagnosis, words)), ..diagnosis }
}

/// Returns the short text report, and the reports in Markdown and HTML, each on one line.
fn reports(diagnosis: &Diagnosis, words: &Words) -> [String; 3] {
    let [mut text, mut markdown, mut html] = [const { Vec::new() }; 3];
    render::text::write(diagnosis, words, 100, &mut text).expect("memory");
    render::markdown::write(diagnosis, words, &mut markdown).expect("memory");
    render::html::write(diagnosis, words, &mut html).expect("memory");
    [text, markdown, html].map(|bytes| {
        String::from_utf8_lossy(&bytes).split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

#[test]
fn disk_errors_that_were_left_out_are_named_with_devices_and_programs() {
    for words in [&EN, &ZH] {
        let diagnosis = diagnose(SNAPSHOTS, &kernel_log("mail"), words);
        for report in reports(&diagnosis, words) {
            for part in ["201", "sdb", "shop", "sdc", "mail", "findmnt -T /var/lib/rancher"] {
                assert!(report.contains(part), "{part}: {report}");
            }
        }
        let why = diagnosis.why.unwrap();
        assert!(why.looked_at.iter().all(|kind| !kind.codes.contains(&Code::DISK_IO_ERROR)));
        assert_eq!(why.others.first().map(|other| other.code), Some(Code::DISK_IO_ERROR));
    }
}

#[test]
fn one_disk_error_of_etcd_among_those_of_others_is_not_left_out() {
    let diagnosis = diagnose(SNAPSHOTS, &kernel_log("etcd"), &EN);
    assert!(diagnosis.verdict.remarks.is_empty());
    let found = diagnosis.findings.iter().map(|finding| finding.code);
    let mut codes = found.chain(diagnosis.undecided.iter().map(|gap| gap.code));
    assert!(codes.any(|code| code == Code::DISK_IO_ERROR));
}

/// Returns gRPC's message about a refused connection to a local port.
fn refusal(port: u16) -> String {
    format!(
        "grpc: addrConn.createTransport failed to connect to {{http://127.0.0.1:{port}  <nil> 0 \
         <nil>}}. Err :connection error: desc = \"transport: Error while dialing dial tcp \
         127.0.0.1:{port}: connect: connection refused\". Reconnecting..."
    )
}

#[test]
fn frequent_harmless_errors_are_named_with_their_number_and_reason() {
    let journal =
        |count| SNAPSHOTS.to_owned() + &lines(count, &format!("rke2[901]: {}", refusal(2399)));
    let kernel = kernel_log("mail");
    for (words, count) in [(&EN, "150 lines are harmless"), (&ZH, "150 条日志")] {
        for report in reports(&diagnose(&journal(150), &kernel, words), words) {
            assert!(report.contains(count) && report.contains("RKE2"), "{report}");
        }
    }
    assert_eq!(diagnose(&journal(5), &kernel, &EN).verdict.remarks.len(), 1);
}

#[test]
fn frequent_connection_errors_of_other_programs_are_named_as_left_out() {
    let other =
        lines(150, &format!("shop[77]: W0504 13:00:00.000000 77 conn.go:1] {}", refusal(9000)));
    for report in reports(&diagnose(SNAPSHOTS, &other, &EN), &EN) {
        assert!(report.contains("150 connection errors of a gRPC client"), "{report}");
    }
}

#[test]
fn the_last_snapshot_is_shown_as_a_sign_of_health() {
    for report in reports(&diagnose(SNAPSHOTS, &kernel_log("mail"), &EN), &EN) {
        assert!(report.contains("etcd delivered 2 snapshots"), "{report}");
        assert!(!report.contains(EN.text.why_healthy), "{report}");
    }
}

#[test]
fn markdown_has_no_empty_table_and_does_not_fold_its_only_command() {
    let mut diagnosis = diagnose(SNAPSHOTS, &kernel_log("mail"), &EN);
    assert_eq!(diagnosis.verdict.primary, Some(Code::HEALTHY));
    diagnosis.undecided.retain(|gap| gap.code == Code::HEALTHY);
    diagnosis.verdict.grounds.clear();
    diagnosis.verdict.remarks.clear();
    diagnosis.story.rows.clear();
    let [_, markdown, _] = reports(&diagnosis, &EN);
    let (unfolded, _) = markdown.split_once("<details>").unwrap();
    assert!(unfolded.contains("endpoint health"), "{markdown}");
    assert!(!markdown.contains("file and line") && !markdown.contains("`healthy`"), "{markdown}");
}
