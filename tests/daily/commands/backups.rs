//! Tests that `--snapshot` and `--backup-dir` are answered, on site and at the support desk.

#![expect(clippy::disallowed_methods, reason = "the tests fill a folder of backups")]

use std::{
    fs::{self, File},
    time::{Duration, SystemTime},
};

use etcd_triage::{analyze, render, words::EN};

use crate::{
    analysis::read_files,
    bbolt,
    site::{self, Site},
};

/// Whether a report has a sentence, however it is wrapped.
fn says(report: &str, sentence: &str) -> bool {
    let joined = |text: &str| text.split_whitespace().collect::<String>();
    joined(report).contains(&joined(sentence))
}

#[test]
fn every_format_answers_for_each_named_backup() {
    let site = Site::healthy();
    let database = bbolt::database(4096, |file| {
        file.inline_bucket("key", &[bbolt::put(2, b"/a", 1, b"b")]);
        file.compacted_at(1);
    });
    let whole = bbolt::with_hash(database.clone());
    fs::create_dir(site.home().join("nightly")).unwrap();
    let files =
        [("nightly/a.db", &whole[..]), ("cut.db", &whole[..9000]), ("copy.db", &database[..])];
    let written = SystemTime::now() - Duration::from_secs(5 * 3600);
    for (name, content) in files {
        fs::write(site.home().join(name), content).unwrap();
        File::open(site.home().join(name)).unwrap().set_modified(written).unwrap();
    }
    let flags =
        ["--interval=0s", "--backup-dir=nightly", "--snapshot=cut.db", "--snapshot=copy.db"];
    let on_site = site.collect(&flags).stdout;
    let bundle = site.bundle();
    let at_desk = |flag: &str| site::run(&["analyze", flag, bundle.to_str().unwrap()]).stdout;
    let reports =
        ["--format=json", "--format=html", "--format=markdown", "-v", "--checklist"].map(at_desk);
    for report in reports.iter().chain([&on_site]) {
        for sentence in [
            "The newest one in nightly is 5 h old and intact.",
            "cut.db is 5 h old and damaged.",
            "copy.db is 5 h old and has intact pages, but no SHA",
        ] {
            assert!(says(report, sentence), "{sentence}\n{report}");
        }
    }
    assert!(says(&at_desk("--lang=zh"), "备份：nightly 中最新的备份已生成 5 小时，文件完好。"));
    let schema = serde_json::from_str(include_str!("../../../docs/diagnosis.schema.json")).unwrap();
    assert!(jsonschema::is_valid(&schema, &serde_json::from_str(&reports[0]).unwrap()));
}

#[test]
fn an_empty_folder_is_named_and_ssh_and_the_script_say_that_they_check_none() {
    let site = Site::healthy();
    site.tool("ssh", "exit 255");
    fs::create_dir(site.home().join("nightly")).unwrap();
    let run = site.collect(&["--interval=0s", "--backup-dir=nightly", "--ssh=db-2"]);
    for sentence in ["No backup was found in nightly on", "checks no backups on the other hosts"] {
        assert!(says(&run.stdout, sentence), "{}", run.describe());
    }
    let run = site.collect(&["--backup-dir=nightly", "--print-script"]);
    assert!(run.code == 2 && says(&run.stderr, "cannot read a backup"), "{}", run.describe());
}

#[test]
fn only_an_intact_backup_has_the_metric_of_its_age() {
    let figures = r#"{"figure":"etcd-file","format":1,"kind":"database","bytes":20512}
{"figure":"backup-times","listed_unix":1767607200,"modified_unix":[1767600000]}
{"figure":"database","size_bytes":20480,"sha256":"right","is_etcd":true,"revision":7}
{"figure":"end"}
"#;
    for (text, is_intact) in [
        (figures.to_owned(), true),
        (figures.replace("right", "wrong"), false),
        (figures.replace("20512", r#"20512,"unread":"deadline""#), false),
    ] {
        let evidence = read_files(&[("nodes/db-1/files/last-backup.figures", text)]);
        let (diagnosis, mut out) = (analyze::judge(&evidence, &EN), Vec::new());
        let checklist = analyze::checklist(&evidence, &diagnosis, &EN);
        render::prometheus::write(&diagnosis, &checklist, &mut out).unwrap();
        let metrics = String::from_utf8(out).unwrap();
        assert_eq!(metrics.contains("backup_age_seconds 7200"), is_intact, "{metrics}");
        assert!(metrics.contains("backup_file_age_seconds 7200"), "{metrics}");
    }
}
