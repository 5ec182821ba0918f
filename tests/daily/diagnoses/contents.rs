//! What fills a database: the rows in JSON, and the sentence and tables of each report.

use etcd_triage::{
    diagnosis::{DatabaseRow, Diagnosis},
    render::{html, markdown, text},
    words::{EN, Words, ZH},
};
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

use crate::analysis::{diagnose_file, diagnose_files};

const MB: u64 = 1_000_000;

/// The figures of a snapshot, with sizes in megabytes.
#[derive(Clone, Copy)]
pub(super) struct Figures<'a> {
    pub(super) live: u64,
    pub(super) old: u64,
    pub(super) free: u64,
    pub(super) unused: u64,
    pub(super) prefix: &'a str,
    pub(super) writer: &'a str,
    pub(super) member: &'a str,
}

impl Figures<'_> {
    pub(super) fn new(live: u64, old: u64, free: u64) -> Self {
        let (prefix, writer) = ("/registry/configmaps", "stock-sync");
        Self { live, old, free, unused: 0, prefix, writer, member: "1d01e4" }
    }

    pub(super) fn text(&self) -> String {
        let [live, old, free, unused] =
            [self.live, self.old, self.free, self.unused].map(|it| it * MB);
        let size = live + old + free + unused;
        let rest = [
            json!({"figure": "database", "size_bytes": size, "sha256": "right", "is_etcd": true,
                "revision": 900, "live_keys": 70}),
            json!({"figure": "space", "live_bytes": live, "old_bytes": old, "free_bytes": free,
                "unused_bytes": unused}),
            json!({"figure": "prefix", "prefix": self.prefix, "live_keys": 70, "live_bytes": live,
                "old_revisions": 800, "old_bytes": old, "live_writer": self.writer,
                "old_writer": self.writer}),
            json!({"figure": "rewritten-key", "revision": 900, "create_revision": 41,
                "prefix": self.prefix, "old_revisions": 800, "old_bytes": old, "writer": self.writer}),
            json!({"figure": "member", "id": self.member, "name": "m1"}),
            json!({"figure": "end"}),
        ];
        let rest = rest.iter().map(Value::to_string).collect::<Vec<_>>().join("\n");
        format!(
            "{{\"figure\":\"etcd-file\",\"format\":1,\"kind\":\"database\",\"bytes\":{size}}}\n{rest}\n"
        )
    }

    fn diagnose(&self) -> Diagnosis {
        diagnose_file("snapshot.db.figures", self.text())
    }
}

fn rows(diagnosis: &Diagnosis) -> &[DatabaseRow] {
    diagnosis.files.as_ref().map_or(&[], |files| &files.databases)
}

/// Returns the first page, the full report, the Markdown and the HTML.
fn reports(diagnosis: &Diagnosis, words: &Words) -> [String; 4] {
    let mut all: [Vec<u8>; 4] = Default::default();
    text::write(diagnosis, words, 80, &mut all[0]).expect("the report is written");
    text::write_all(diagnosis, words, 80, &mut all[1]).expect("the report is written");
    markdown::write(diagnosis, words, &mut all[2]).expect("the report is written");
    html::write(diagnosis, words, &mut all[3]).expect("the report is written");
    all.map(|bytes| {
        anstream::adapter::strip_str(&String::from_utf8(bytes).expect("the report is written"))
            .to_string()
    })
}

#[test]
fn unused_room_counts_for_the_records_unless_there_is_more_than_they_can_cause() {
    for (figures, filler) in [
        (Figures { unused: 30, ..Figures::new(35, 0, 40) }, "live-keys"),
        (Figures { unused: 30, ..Figures::new(1, 34, 40) }, "old-revisions"),
        (Figures { unused: 80, ..Figures::new(20, 0, 1) }, "free-pages"),
    ] {
        let diagnosis = figures.diagnose();
        let row = &rows(&diagnosis)[0];
        let space = row.space.unwrap();
        assert_eq!(row.filled_by, Some(filler));
        assert_eq!(Some(space.live_bytes + space.old_bytes + space.free_bytes), row.bytes);
        assert_eq!(row.writer.is_some(), filler != "free-pages");
    }
}

#[test]
fn prefixes_are_named_as_kubectl_knows_their_resources() {
    for (prefix, resource) in [
        ("/registry/minions", Some("nodes")),
        ("/kubernetes.io/events", Some("events")),
        ("/registry/scan.example/reports", Some("reports.scan.example")),
        ("/registry/masterleases", None),
        ("/registry/pods,secrets", None),
        ("/jobs", None),
    ] {
        let diagnosis = Figures { prefix, ..Figures::new(90, 0, 1) }.diagnose();
        assert_eq!(rows(&diagnosis)[0].resource.as_ref().map(|it| it.raw()), resource, "{prefix}");
    }
}

#[test]
fn equal_databases_of_one_cluster_are_told_once() {
    let diagnosis = diagnose_files(&[
        ("a.db.figures", Figures::new(90, 5, 5).text()),
        ("b.db.figures", Figures::new(90, 5, 8).text()),
        ("c.db.figures", Figures::new(90, 5, 300).text()),
        ("d.db.figures", Figures { member: "77", ..Figures::new(90, 5, 5) }.text()),
    ]);
    let equal: Vec<usize> = rows(&diagnosis).iter().map(|row| row.equal_paths.len()).collect();
    assert_eq!(equal, [0, 1, 0]);
    assert_eq!(diagnosis.findings.iter().filter(|it| it.code.as_str() == "db.contents").count(), 1);
}

#[test]
fn a_database_that_is_changed_or_not_read_to_its_end_has_no_row() {
    let sound = Figures::new(90, 5, 5).text();
    for figures in
        [sound.replace("\"right\"", "\"wrong\""), sound.replace("{\"figure\":\"end\"}", "")]
    {
        assert_eq!(rows(&diagnose_file("snapshot.db.figures", figures)), []);
    }
}

#[test]
fn every_report_of_a_snapshot_has_the_prefix_and_the_writer_and_the_long_ones_the_commands() {
    let diagnosis = Figures::new(10, 1900, 50).diagnose();
    for words in [&EN, &ZH] {
        let all = reports(&diagnosis, words);
        for report in &all {
            assert!(report.contains(words.contents.title) && report.contains("1.9 GB"), "{report}");
            assert!(report.contains("/registry/configmaps") && report.contains("stock-sync"));
        }
        assert!(all[1..].iter().all(|report| report.contains("compact --physical")));
        assert!(all[3].contains("<rect class=\"part old\""));
        let is_command = |line: &&str| line.starts_with("     ");
        assert!(all[0].lines().filter(|line| !is_command(line)).all(|line| line.width() <= 80));
    }
}

#[test]
fn a_hostile_prefix_and_writer_stay_text_in_reports_and_commands() {
    let (prefix, writer) = ("/a'$(reboot)<script>\u{1b}[2J", "[x](http://evil.example)|<img>");
    let diagnosis = Figures { prefix, writer, ..Figures::new(1900, 0, 50) }.diagnose();
    let [_, whole, markdown, html] = reports(&diagnosis, &EN);
    assert!(whole.contains(r"get '/a'\''$(reboot)<script>\u{1b}[2J' --prefix"), "{whole}");
    assert!(!markdown.contains("[x](") && !markdown.contains("<img>"), "{markdown}");
    assert!(!html.contains("<script>") && !html.contains("<img>"));
}

#[test]
fn counts_of_objects_give_an_estimate_and_a_group_is_no_resource() {
    let counts =
        "{\n  \"scan.example\": \"81000\",\n  \"pods\": \"320\",\n  \"a;b\": \"999999\"\n}\n";
    let diagnosis = diagnose_file("etcd_info/object_count.json", counts);
    let row = &rows(&diagnosis)[0];
    assert_eq!((row.source, row.is_estimate, row.filled_by), ("object-counts", true, None));
    assert_eq!(row.prefixes.iter().map(|it| it.live_keys).collect::<Vec<_>>(), [81_000, 320]);
}
