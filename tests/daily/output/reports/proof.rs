//! Tests how the HTML and Markdown reports show their proof: the words of the evidence, the chart
//! of the cause, and the member that it names.

use etcd_triage::{
    diagnosis::{Diagnosis, LogState},
    render,
    words::LANGUAGES,
};

use super::{html, html_text, markdown, markup::parsed};
use crate::{
    analysis::{diagnose_file, diagnose_files},
    fixtures::fixture,
    page_cases::{self, PageCase},
};

/// Returns the parts of a page between each `open` and the next `close`.
fn between<'p>(page: &'p str, open: &str, close: &str) -> Vec<&'p str> {
    page.split(open).skip(1).filter_map(|rest| Some(rest.split_once(close)?.0)).collect()
}

fn messages(page: &str) -> Vec<&str> {
    between(page, "<span class=\"message\">", "</span>")
}

fn sections(page: &str) -> Vec<&str> {
    between(page, "<section id=\"", "\"")
}

/// Returns the diagnosis of a log in which two members take turns as leader.
fn elections(count: u64) -> Diagnosis {
    const IDS: [&str; 2] = ["8f225d325773c893", "1c70f9bbb41018f2"];
    let line = |(n, leader): (u64, &&str)| {
        format!(
            "2019-05-01 10:{n:02}:00.000000 I | raft: raft.node: 8f225d325773c893 elected leader \
             {leader} at term {}\n",
            2 + 3 * n
        )
    };
    diagnose_file("etcd.log", (0..count).zip(IDS.iter().cycle()).map(line).collect::<String>())
}

#[test]
fn a_bold_label_includes_its_whole_time_in_every_language() {
    let diagnosis = fixture("lab-quota-3.5.16");
    for (name, words) in LANGUAGES {
        let (mut page, mut ticket) = (Vec::new(), Vec::new());
        render::html::write(&diagnosis, words, &mut page).unwrap();
        render::markdown::write(&diagnosis, words, &mut ticket).unwrap();
        let (page, ticket) = (String::from_utf8(page).unwrap(), String::from_utf8(ticket).unwrap());
        let in_page = between(&page, "<p class=\"said\"><strong>", "</strong>");
        for labels in [in_page, between(&ticket, "- **", "**")] {
            assert!(labels.iter().any(|label| label.contains(" UTC")), "{name}: {labels:?}");
        }
    }
}

#[test]
fn evidence_has_the_deciding_words_and_folds_the_whole_lines() {
    for (name, words, raw) in [
        ("lab-slow-disk-3.5.16", "WAL fsync 256–512 ms (slowest of 41 ", "_bucket{le="),
        ("lab-quota-3.5.16", "alarm NOSPACE", "memberID"),
    ] {
        let page = html(&fixture(name));
        let messages = messages(&page);
        assert!(messages.iter().any(|it| it.starts_with(words)), "{name}: {messages:?}");
        assert!(messages.iter().all(|it| !it.contains(raw)), "{name}: {messages:?}");
        let folds = between(&page, "<details class=\"whole\">", "</details>");
        assert!(folds.iter().any(|fold| fold.contains(raw)), "{name}: {folds:?}");
    }
}

#[test]
#[ignore = "slow: tests/run runs it"]
fn no_case_of_any_rule_quotes_the_json_of_figures() {
    for PageCase { rule, case, diagnosis, .. } in page_cases::all() {
        let page = html(diagnosis);
        let raw = messages(&page).into_iter().find(|it| it.contains("{&quot;figure"));
        assert_eq!(raw, None, "src/rules/pages/{}.md, {}", rule.code, case.title);
    }
}

#[test]
fn the_chart_of_the_cause_follows_the_answer_and_is_drawn_once() {
    for (name, title) in [
        ("lab-slow-disk-3.5.16", "<h3>WAL fsync duration</h3>"),
        ("lab-quota-3.5.16", "<h3>Database size</h3>"),
    ] {
        let page = html(&fixture(name));
        assert_eq!(sections(&page)[..3], ["verdict", "key-chart", "history"], "{name}");
        assert!(between(&page, "id=\"key-chart\"", "</section>")[0].contains(title), "{name}");
        assert_eq!(page.matches(title).count(), 1, "{name}");
    }
    for (name, second) in [
        ("lab-quorum-lost-3.5.1", "history"),
        ("watch-disk-3.6.17", "history"),
        ("cloudos-wal-not-found", "past"),
    ] {
        assert_eq!(sections(&html(&fixture(name)))[1], second, "{name}");
    }
}

#[test]
fn only_members_that_do_not_run_are_drawn_as_stopped_at_the_end() {
    for (name, count) in [("lab-quorum-lost-3.5.1", 2), ("lab-rolling-restart-3.5.16", 0)] {
        let view = fixture(name).charts.unwrap().whole;
        let stops = view.members.iter().filter_map(|it| it.log.states.get(&LogState::Stopped));
        assert_eq!(stops.flatten().filter(|it| it.to == view.range.to).count(), count, "{name}");
    }
}

#[test]
fn series_of_prometheus_are_quoted_without_their_unix_times() {
    let answer = |kind: &str, points: &dyn Fn(u64) -> String| {
        let series = |(name, value): (&str, u64)| {
            let labels = format!(r#"{{"__name__":"{name}","instance":"10.0.0.1:2379"}}"#);
            format!(r#"{{"metric":{labels},{}}}"#, points(value))
        };
        let all = [
            ("etcd_mvcc_db_total_size_in_bytes", 2_100_000_000),
            ("etcd_server_quota_backend_bytes", 2_147_483_648),
        ];
        let data = format!(r#"{{"resultType":"{kind}","result":[{}]}}"#, all.map(series).join(","));
        html(&diagnose_file("answer.json", format!(r#"{{"status":"success","data":{data}}}"#)))
    };
    let instant = answer("vector", &|value| format!(r#""value":[1700000000,"{value}"]"#));
    assert_eq!(messages(&instant), ["database size 2.1 GB", "quota 2.1 GB"]);
    let range = answer("matrix", &|value| {
        format!(r#""values":[[1700000000,"{value}"],[1700000015,"{value}"]]"#)
    });
    assert_eq!(messages(&range), ["time series of database size", "time series of quota"]);
}

#[test]
fn a_row_of_a_recording_is_quoted_by_the_revisions_that_it_shows() {
    let mut recording = "etcd-triage recording {\"origin\":\"watch\",\"host\":\"db-1\",\
        \"step_ms\":10000,\"max_distance_ms\":30000}\nsignals up revision compact_revision ;\n"
        .to_owned();
    for row in 0..10_i64 {
        recording += &format!("= {} 1 500000 0 ;\n", 1_700_000_000_000 + row * 10_000);
    }
    let flags = "/usr/bin/etcd --name=db-1 --initial-advertise-peer-urls=http://10.0.0.1:2380 \
        --advertise-client-urls=http://10.0.0.1:2379\n";
    let files = [("nodes/db-1/watch.recording", &*recording), ("nodes/db-1/cmdline.txt", flags)];
    let page = html(&diagnose_files(&files));
    assert!(messages(&page).contains(&"revision 500000, never compacted"), "{page}");
}

#[test]
fn many_leader_changes_are_a_curve_with_a_mark_for_each_leader() {
    let diagnosis = elections(9);
    let page = html(&diagnosis);
    assert_eq!(sections(&page)[1], "key-chart");
    let curve = between(&page, "<figure class=\"terms\">", "</figure>")[0];
    assert_eq!(
        ["symbol m1", "symbol m2"].map(|mark| curve.matches(mark).count()).iter().sum::<usize>(),
        9
    );
    let heights: Vec<f64> = (parsed(&page).unwrap().iter())
        .filter(|node| node.attribute("class") == Some("term"))
        .map(|node| node.attribute("y2").unwrap().parse().unwrap())
        .collect();
    assert!(heights.iter().rev().is_sorted() && heights.first() > heights.last(), "{heights:?}");
    let sentence = "The raft term rose from 2 to 26, 2019-05-01 10:00:00 to 10:08:00.";
    assert!(html_text(&diagnosis).contains(sentence));
    assert!(!html(&elections(3)).contains("<figure class=\"terms\">"));
}

#[test]
fn the_member_table_names_the_cause_beside_its_member() {
    let diagnosis = fixture("lab-snap-corrupt-3.5.1");
    let name = diagnosis.findings[0].members[0].raw();
    let page = html(&diagnosis);
    let [row] = between(&page, "<tr class=\"blamed", "</th>")[..] else { panic!("one row") };
    assert!(row.contains(name) && row.contains("snap.corrupt"), "{row}");
    let ticket = markdown(&diagnosis);
    let rows: Vec<&str> = ticket.lines().filter(|it| it.ends_with("| snap.corrupt |")).collect();
    assert!(rows.len() == 1 && rows[0].starts_with(&format!("| {name} |")), "{ticket}");
    assert!(!html(&fixture("cloudos-wal-not-found")).contains("<tr class=\"blamed"));
}

#[test]
fn backticks_in_a_name_stay_text() {
    let log = "2026-11-22 16:05:01.123456 C | etcdserver: open wal error: wal: file not found\n";
    let diagnosis = diagnose_file("nodes/db`id`1/etcd.log", log);
    assert!(diagnosis.verdict.headline.contains("db`id`1"), "{}", diagnosis.verdict.headline);
    let (page, ticket) = (html(&diagnosis), markdown(&diagnosis));
    assert!(between(&page, "<h1", "</h1>")[0].contains("db`id`1"));
    assert!(!page.contains("<code>id</code>"));
    assert!(ticket.lines().next().unwrap().contains("db\\`id\\`1"), "{ticket}");
    let own = fixture("lab-quota-3.5.16");
    assert!(html(&own).contains("<code>--quota-backend-bytes</code>"));
    assert!(markdown(&own).contains("`--quota-backend-bytes`"));
}
