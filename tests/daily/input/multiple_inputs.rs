//! Tests several inputs at once. Inputs from one cluster are merged, those from two are refused,
//! and an unproven match is reported.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests unpack fixtures and run the program on the parts"
)]

use std::{
    fs,
    path::{Path, PathBuf},
    process::{Command, Output},
};

use serde_json::Value;

use crate::program;

/// Unpacks a recorded cluster and returns its node folders.
fn nodes(fixture: &str, into: &Path) -> Vec<PathBuf> {
    let file = fs::File::open(Path::new("fixtures").join(fixture).join("input.tar.gz"))
        .expect("the fixture is there");
    tar::Archive::new(flate2::read::MultiGzDecoder::new(file))
        .unpack(into)
        .expect("the fixture can be unpacked");
    let mut folders: Vec<PathBuf> = fs::read_dir(into)
        .expect("a folder")
        .map(|entry| entry.expect("an entry").path())
        .collect();
    folders.sort();
    assert_eq!(folders.len(), 3, "{folders:?}");
    folders
}

fn analyze(inputs: &[&Path]) -> Output {
    let mut command = Command::new(program::program());
    command
        .args(["analyze", "--format", "json"])
        .args(inputs)
        .output()
        .expect("the program can be started")
}

fn diagnosis(inputs: &[&Path]) -> Value {
    let output = analyze(inputs);
    serde_json::from_slice(&output.stdout).expect("a diagnosis")
}

#[test]
fn bundles_of_two_clusters_are_refused_with_both_ids() {
    let (one, other) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (a, b) = (nodes("lab-idle-3.5.1", one.path()), nodes("lab-load-3.4.23", other.path()));
    let output = analyze(&[&a[0], &b[1]]);
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{stderr}");
    let id = |folder: &Path| {
        diagnosis(&[folder])["members"][0]["id"].as_str().unwrap_or_default().to_owned()
    };
    assert_ne!(id(&a[0]), id(&b[1]), "the members are others, too");
    assert!(
        stderr.contains("analyze them separately") && stderr.contains("etcd-triage_etcd-b"),
        "{stderr}"
    );
    let ids: Vec<&str> = stderr
        .split_whitespace()
        .filter(|word| word.trim_end_matches([',', ':']).len() >= 15)
        .collect();
    assert!(
        ids.iter().filter(|word| word.bytes().take(12).all(|b| b.is_ascii_hexdigit())).count() == 2,
        "{stderr}"
    );
}

#[test]
fn bundles_of_one_cluster_are_merged_and_their_ids_prove_it() {
    let home = tempfile::tempdir().unwrap();
    let folders = nodes("lab-member-killed-3.5.1", home.path());
    let apart = diagnosis(&folders.iter().map(PathBuf::as_path).collect::<Vec<_>>());
    let together = diagnosis(&[home.path()]);
    assert_eq!(apart["verdict"]["primary"], "member.down");
    assert_eq!(apart["id"], together["id"], "one folder or three inputs");
    assert!(
        !apart["coverage"]["gaps"].to_string().contains("given together"),
        "{}",
        apart["coverage"]
    );
    let paths = apart["findings"][0]["evidence"].to_string();
    assert!(paths.contains("\"1/") || paths.contains("\"2/") || paths.contains("\"3/"), "{paths}");
}

#[test]
fn a_member_that_began_a_cluster_of_its_own_is_a_fault_and_not_a_wrong_file() {
    let home = tempfile::tempdir().unwrap();
    let start = |cluster: &str, member: &str, name: &str| {
        format!(
            "2026-11-22T22:00:00+0000 {name} etcd[9]: initial cluster = a=http://10.0.0.1:2380,b=http://10.0.0.2:2380\n\
             2026-11-22T22:00:00+0000 {name} etcd[9]: starting member {member} in cluster {cluster}\n"
        )
    };
    let (a, b) = (home.path().join("a.log"), home.path().join("b.log"));
    fs::write(&a, start("802da937aed9de08", "8f225d325773c893", "a")).unwrap();
    fs::write(&b, start("749734739d50b34a", "970810c4ae439a14", "b")).unwrap();
    assert_ne!(analyze(&[&a, &b]).status.code(), Some(2));
}

#[test]
fn where_no_id_proves_it_the_report_says_that_they_were_given_together() {
    let home = tempfile::tempdir().unwrap();
    let (a, b) = (home.path().join("a.txt"), home.path().join("b.txt"));
    fs::write(
        &a,
        "member 8f225d325773c893 is healthy: got healthy result from http://10.0.0.1:2379\n",
    )
    .unwrap();
    fs::write(&b, "Nov 22 15:46:32 db03 etcd[6302]: etcd Version: 2.3.8\n").unwrap();
    let gaps = diagnosis(&[&a, &b])["coverage"]["gaps"].to_string();
    assert!(gaps.contains("analyzed as one cluster"), "{gaps}");
}

#[test]
fn a_saved_mail_gets_the_diagnosis_of_its_attachment() {
    let home = tempfile::tempdir().unwrap();
    let (log, mail) = (home.path().join("etcd.log"), home.path().join("ticket.eml"));
    fs::write(&log, "Aug 28 09:36:01 db-1 etcd[9]: open wal error: wal: file not found\n").unwrap();
    let encoded = "Received: from mx.example.org\r\nFrom: a@example.org\r\nSubject: etcd\r\nMIME-Version: 1.0\r\n\
                   Content-Type: multipart/mixed; boundary=cut\r\n\r\n--cut\r\nContent-Type: text/plain\r\n\r\nThe log is attached.\r\n\
                   --cut\r\nContent-Type: text/plain; name=etcd.log\r\nContent-Transfer-Encoding: quoted-printable\r\n\
                   Content-Disposition: attachment; filename=etcd.log\r\n\r\n\
                   Aug 28 09:36:01 db-1 etcd[9]: open wal er=\r\nror: wal: file not found=0A\r\n--cut--\r\n";
    fs::write(&mail, encoded).unwrap();
    let (of_log, of_mail) = (diagnosis(&[&log]), diagnosis(&[&mail]));
    assert_eq!(of_log["verdict"]["primary"], "wal.missing");
    assert_eq!(of_log["id"], of_mail["id"]);
    assert!(
        of_mail["findings"][0]["evidence"].to_string().contains("etcd.log"),
        "{}",
        of_mail["findings"]
    );
}
