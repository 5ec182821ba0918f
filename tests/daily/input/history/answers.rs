//! Answers of Prometheus's API, in the forms in which people send them.

use etcd_triage::{
    analyze,
    bundle::Limits,
    facts::{Facts, Series},
    parse::{metrics::Metric, series::Step},
    recording::Trigger,
};
use serde_json::{Value, json};

use super::{covered, facts_of, file, members, owners};
use crate::{
    analysis::{diagnose_file, input_of, read_files},
    made_up_history::START_MS,
};

const BUCKETS: &str = "etcd_disk_wal_fsync_duration_seconds_bucket";

/// Returns a bucket of three members, every 15 s. Ten of the second one's fsyncs are slow between
/// the points 4 and 5.
fn bucket(bound: &str, points: std::ops::Range<i64>) -> Vec<Value> {
    let of_member = |member: i64| {
        let slow = |point| if member == 1 && point >= 5 && bound != "+Inf" { 10 } else { 0 };
        let pair = |n: i64| json!([START_MS / 1000 + n * 15, (n * 50 - slow(n)).to_string()]);
        let instance = format!("192.0.2.{}:2379", 11 + member);
        json!({
            "metric": { "__name__": BUCKETS, "instance": instance, "le": bound, "note": "\"}]" },
            "values": points.clone().map(pair).collect::<Vec<_>>(),
        })
    };
    (0..3).map(of_member).collect()
}

fn answer(result: Vec<Value>) -> Value {
    json!({ "status": "success", "data": { "resultType": "matrix", "result": result } })
}

fn whole(points: i64) -> Value {
    answer([bucket("+Inf", 0..points), bucket("0.128", 0..points)].concat())
}

fn slow_steps(series: &Series) -> Vec<&Step> {
    series.steps.iter().filter(|step| step.interval.triggers.has(Trigger::SlowFsyncs)).collect()
}

/// Checks the three series, and returns the step with the trigger.
fn check(facts: &Facts, points: i64) -> &Step {
    let slow: Vec<_> = facts.series.iter().map(slow_steps).collect();
    assert_eq!(slow.iter().map(Vec::len).collect::<Vec<_>>(), [0, 1, 0]);
    for series in &facts.series {
        assert_eq!(covered(series), [(START_MS, START_MS + (points - 1) * 15_000)]);
    }
    let step = *slow.iter().flatten().next().expect("one slow step");
    assert_eq!((facts.members.len(), step.interval.from_ms), (3, START_MS + 60_000));
    assert!(facts.measured.len() == 3 && facts.measured.iter().all(|it| it.samples.len() > 1));
    step
}

#[test]
fn an_answer_makes_its_members_and_a_step_quotes_the_series_of_its_trigger() {
    let facts = facts_of(&vec![file("a.json", whole(20).to_string())]);
    let excerpt = check(&facts, 20).quote.excerpt().raw();
    assert!(excerpt.starts_with(r#"{"metric":{"__name__":"etcd_disk_wal_fsync"#), "{excerpt}");
    assert!(excerpt.contains(r#""192.0.2.12:2379","le":"0.128""#), "{excerpt}");
    assert_eq!(owners(&facts)[1].as_deref(), Some("192.0.2.12"));
    let coverage = diagnose_file("a.json", whole(20).to_string()).coverage;
    assert_eq!(coverage.to, Some("2026-03-02T00:04:45Z".into()));
    assert_eq!(coverage.window_of_logs(), None);
}

#[test]
fn a_pretty_answer_after_a_prompt_cites_the_lines_of_the_series() {
    let text = format!("[root@db-1 ~]# curl -s \"$QUERY\" | jq .\n{:#}\n", whole(20));
    let facts = facts_of(&vec![file("a.txt", &text)]);
    let quote = &check(&facts, 20).quote;
    let (first, last) = (quote.citation().line() as usize, quote.citation().end_line() as usize);
    let cited: Vec<&str> = text.lines().take(last).skip(first - 1).map(str::trim).collect();
    assert_eq!(cited[0], quote.excerpt().raw());
    assert!(cited[0].contains(BUCKETS) && cited[1].contains(".12:") && cited[2].contains("0.128"));
    assert_eq!(facts.understood, facts.lines);
}

#[test]
fn answers_in_several_files_join_and_nameless_ones_do_no_harm() {
    let nameless = answer(vec![json!({ "metric": {}, "values": [[START_MS / 1000, "0.03"]] })]);
    let nameless = file("p99.json", nameless.to_string());
    let two = format!("{}\n{:#}\n", answer(bucket("0.128", 0..9)), answer(bucket("0.128", 7..20)));
    let mut files = members();
    files.extend([file("all.json", answer(bucket("+Inf", 0..20)).to_string()), file("two", two)]);
    files.push(nameless.clone());
    let facts = facts_of(&files);
    assert_eq!(check(&facts, 20).quote.citation().path(), "two");
    assert_eq!(owners(&facts), ["db-1", "db-2", "db-3"].map(|name| Some(name.to_owned())));
    assert!(facts.unread_metrics.is_empty());
    assert_eq!(facts_of(&vec![nameless]).unread_metrics.len(), 1);
}

#[test]
fn a_line_beyond_the_length_limit_is_read_to_its_end() {
    let limits = Limits { line_bytes: 1000, ..Limits::default() };
    let input = input_of(&[("a.json", whole(500).to_string())]);
    let evidence = analyze::read(&[input], &limits).unwrap();
    check(&evidence.facts, 500);
    assert!(evidence.unread.is_empty(), "{:?}", evidence.unread);
}

#[test]
fn a_cut_answer_keeps_its_points_is_named_as_cut_and_leaves_the_next_lines_alone() {
    let log = r#"{"level":"warn","ts":"2026-03-02T00:01:05.000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"1.5s"}"#;
    for text in [whole(20).to_string(), format!("{:#}", whole(20))] {
        for missing in [300, 301, 305, 310] {
            let text = format!("{}\n{log}\n", &text[..text.len() - missing]);
            let evidence = read_files(&[("a.json", text)]);
            assert_eq!(slow_steps(&evidence.facts.series[1]).len(), 1);
            assert!(slow_steps(&evidence.facts.series[2]).is_empty());
            assert!(evidence.unread[0].is_cut && evidence.facts.has_logs());
        }
    }
}

#[test]
fn damaged_answers_give_no_steps_beyond_their_times() {
    let text = whole(6).to_string();
    let deep = "[".repeat(3000);
    for (position, junk) in
        (200..text.len()).step_by(41).zip(["\"", "}", &deep, "e99"].iter().cycle())
    {
        let damaged = [&text[..position], junk, &text[position..]].concat();
        for series in &facts_of(&vec![file("a.json", damaged)]).series {
            assert!(
                covered(series)
                    .iter()
                    .all(|(from, to)| START_MS <= *from && *to <= START_MS + 75_000)
            );
        }
    }
}

#[test]
fn the_last_values_of_all_files_are_the_present_unless_the_member_was_scraped() {
    let gauge = |name: &str, host: u8, values: [&str; 2]| {
        let metric = json!({ "__name__": name, "instance": format!("192.0.2.{host}:2379") });
        let at = START_MS / 1000;
        json!({ "metric": metric, "values": [[at, values[0]], [at + 15, values[1]]] })
    };
    let role = "etcd_server_is_leader";
    let roles = answer(vec![gauge(role, 11, ["1", "0"]), gauge(role, 12, ["0", "1"])]);
    let changes = answer(vec![gauge("etcd_server_leader_changes_seen_total", 11, ["7", "8"])]);
    let mut files = members();
    files.extend([file("a.json", roles.to_string()), file("b.json", changes.to_string())]);
    let facts = facts_of(&files);
    let leads = facts.members.iter().map(|member| member.leader.as_ref().map(|it| it.value));
    assert_eq!(leads.collect::<Vec<_>>(), [Some(false), Some(true), None]);
    assert_eq!(facts.measured[0].rise(Metric::LeaderChanges, &|_| true), Some(1.0));
    let scrape = "etcd_server_id{server_id=\"1a2b3c4d5e6f7001\"} 1\n\
        etcd_server_leader_changes_seen_total 20\n";
    files.extend(["1", "2"].map(|n| file(&format!("nodes/db-1/metrics/{n}.prom"), scrape)));
    assert_eq!(facts_of(&files).measured[0].rise(Metric::LeaderChanges, &|_| true), Some(0.0));
}

#[test]
fn a_quoted_series_is_not_described_by_the_values_of_another() {
    let sum = |n: i64| json!([START_MS / 1000 + n * 15, if n < 5 { "1" } else { "6" }]);
    let name = "etcd_disk_backend_commit_duration_seconds_sum";
    let commits = json!({
        "metric": { "__name__": name, "instance": "192.0.2.12:2379" },
        "values": (0..20).map(sum).collect::<Vec<_>>(),
    });
    let all = answer([bucket("+Inf", 0..20), bucket("0.128", 0..20), vec![commits]].concat());
    let history = diagnose_file("answer.json", all.to_string()).history.unwrap();
    let line = &history.patterns[0].evidence[0];
    assert!(line.quote.excerpt().raw().contains(BUCKETS));
    assert_eq!(line.note.as_deref(), Some("slow WAL fsyncs"));
}
