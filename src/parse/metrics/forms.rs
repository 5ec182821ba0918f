//! Tests that the same three samples give the same values for the same member in every format that
//! people and programs save them in.

use super::{Exposition, Metric, Unread};
use crate::{
    bundle::Source,
    parse::{extract::Passage, text::Reader},
};

fn passages(text: &str) -> Vec<Passage> {
    let (source, mut reader) = (Source::new("metrics.txt"), Reader::default());
    (1..).zip(text.lines()).for_each(|(number, line)| reader.line(source.line(number, line)));
    reader.finish().passages
}

/// The instance, its number of fsyncs, and how many of them took at most 8 ms.
type FsyncSummary = (String, u64, Option<(u64, u64)>);

fn fsync_summaries(text: &str) -> Vec<FsyncSummary> {
    let summarize = |passage: &Passage| {
        let syncs = passage.metrics.histogram(Metric::WalFsync, &[])?;
        let instance_name = passage.instance.as_ref().map_or("", |instance| instance.name.raw());
        Some((instance_name.to_owned(), syncs.count(), syncs.within(0.008)))
    };
    passages(text).iter().filter_map(summarize).collect()
}

const INSTANCE: &str = "10.0.0.1:2379";

/// Formats with one scrape of a named member.
const ONCE: &[(&str, &str)] = &[
    (
        "OpenMetrics, as Prometheus dumps it",
        "etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"0.008\"} 7 1781000000.123\n\
         etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"+Inf\"} 9 1781000000.123\n# EOF\n",
    ),
    (
        "promtool tsdb dump",
        "{__name__=\"etcd_disk_wal_fsync_duration_seconds_bucket\", instance=\"10.0.0.1:2379\", le=\"0.008\"} 7 1781000000123\n\
         {__name__=\"etcd_disk_wal_fsync_duration_seconds_bucket\", instance=\"10.0.0.1:2379\", le=\"+Inf\"} 9 1781000000123\n",
    ),
    (
        "promtool query",
        "etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\", le=\"0.008\"} => 7 @[1781000000.123]\n\
         etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\", le=\"+Inf\"} => 9 @[1781000000.123]\n",
    ),
    (
        "an answer of Prometheus' API",
        "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\",\"result\":[\
         {\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"0.008\"},\"value\":[1781000000.1,\"7\"]},\
         {\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"+Inf\"},\"value\":[1781000000.1,\"9\"]}]}}\n",
    ),
    (
        "the same, spread over lines and cut off",
        "{\n\"data\": {\n\"result\": [\n\
         {\n\"metric\": {\n\"__name__\": \"etcd_disk_wal_fsync_duration_seconds_bucket\",\n\"instance\": \"10.0.0.1:2379\",\n\"le\": \"0.008\"\n},\n\"value\": [\n1781000000,\n\"7\"\n]\n},\n\
         {\n\"metric\": {\n\"__name__\": \"etcd_disk_wal_fsync_duration_seconds_bucket\",\n\"instance\": \"10.0.0.1:2379\",\n\"le\": \"+Inf\"\n},\n\"value\": [\n1781000000,\n\"9\"\n]\n},\n{\n",
    ),
    (
        "Telegraf's first version",
        "etcd_disk_wal_fsync_duration_seconds,instance=10.0.0.1:2379,url=http://a/metrics 0.008=7,+Inf=9,count=9i,sum=0.5 1781000000000000000\n",
    ),
    (
        "Telegraf's second version",
        "prometheus,instance=10.0.0.1:2379,le=0.008 etcd_disk_wal_fsync_duration_seconds_bucket=7 1781000000000000000\n\
         prometheus,instance=10.0.0.1:2379,le=+Inf etcd_disk_wal_fsync_duration_seconds_bucket=9 1781000000000000000\n",
    ),
    (
        "Telegraf's JSON",
        "{\"fields\":{\"0.008\":7,\"+Inf\":9,\"count\":9,\"sum\":0.5},\"name\":\"etcd_disk_wal_fsync_duration_seconds\",\"tags\":{\"instance\":\"10.0.0.1:2379\"},\"timestamp\":1781000000}\n",
    ),
    (
        "InfluxDB's table",
        "#datatype,string,long,dateTime:RFC3339,double,string,string,string\n,result,table,_time,_value,_field,_measurement,instance\n\
         ,,0,2026-06-09T10:13:20Z,7,0.008,etcd_disk_wal_fsync_duration_seconds,10.0.0.1:2379\n\
         ,,1,2026-06-09T10:13:20Z,9,+Inf,etcd_disk_wal_fsync_duration_seconds,10.0.0.1:2379\n",
    ),
    (
        "Grafana's explorer",
        "\"Time\",\"To\",\"__name__\",\"instance\",\"le\",\"Value\"\n\
         2026-06-09 10:13:20,,etcd_disk_wal_fsync_duration_seconds_bucket,10.0.0.1:2379,0.008,7\n\
         2026-06-09 10:13:20,,etcd_disk_wal_fsync_duration_seconds_bucket,10.0.0.1:2379,+Inf,9\n",
    ),
    (
        "a table of the influx shell",
        "name: etcd_disk_wal_fsync_duration_seconds\ntags: instance=10.0.0.1:2379\n\
         time                0.008 +Inf count\n----                ----- ---- -----\n1781000000000000000 7     9    9\n",
    ),
    (
        "OpenTelemetry's JSON, cut off",
        "{\"resourceMetrics\":[{\"resource\":{\"attributes\":[{\"key\":\"service.instance.id\",\"value\":{\"stringValue\":\"10.0.0.1:2379\"}}]},\
         \"scopeMetrics\":[{\"metrics\":[{\"name\":\"etcd_disk_wal_fsync_duration_seconds\",\"histogram\":{\"dataPoints\":[\
         {\"timeUnixNano\":\"1781000000000000000\",\"count\":\"9\",\"sum\":0.5,\"bucketCounts\":[\"7\",\"2\"],\"explicitBounds\":[0.008]}]}},{\"name\":\"gr\n",
    ),
    (
        "Datadog's check",
        "=== Series ===\n[\n\
         {\n\"metric\": \"etcd.disk.wal.fsync.duration.seconds.sum\",\n\"points\": [\n[\n1781000000,\n0.5\n]\n],\n\"tags\": [\n\"endpoint:http://10.0.0.1:2379/metrics\"\n]\n},\n\
         {\n\"metric\": \"etcd.disk.wal.fsync.duration.seconds.count\",\n\"points\": [\n[\n1781000000,\n7\n]\n],\n\"tags\": [\n\"endpoint:http://10.0.0.1:2379/metrics\",\n\"upper_bound:0.008\"\n]\n},\n\
         {\n\"metric\": \"etcd.disk.wal.fsync.duration.seconds.count\",\n\"points\": [\n[\n1781000000,\n9\n]\n],\n\"tags\": [\n\"endpoint:http://10.0.0.1:2379/metrics\",\n\"upper_bound:none\"\n]\n}\n]\n",
    ),
    (
        "Metricbeat",
        "{\"etcd\":{\"disk\":{\"wal_fsync_duration\":{\"ns\":{\"bucket\":{\"+Inf\":9,\"8000000\":7},\"count\":9,\"sum\":500000000}}}},\
         \"metricset\":{\"name\":\"metrics\"},\"service\":{\"address\":\"10.0.0.1:2379\"}}\n",
    ),
    (
        "Metricbeat before 7",
        "{\"etcd\":{\"metrics\":{\"disk\":{\"wal_fsync_duration_seconds\":{\"bucket\":{\"+Inf\":9,\"0.008\":7},\"count\":9,\"sum\":0.5}}}},\
         \"metricset\":{\"name\":\"metrics\"},\"service\":{\"address\":\"10.0.0.1:2379\"}}\n",
    ),
    (
        "hits of grep, with their places",
        "m/a.txt:17:etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"0.008\"} 7\n\
         m/a.txt:18:etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"+Inf\"} 9\n",
    ),
    (
        "a table in Markdown",
        "| Metric | Value |\n| --- | --- |\n\
         | `etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"0.008\"}` | 7 |\n\
         | `etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\",le=\"+Inf\"}` | 9 |\n",
    ),
    (
        "a task's lines, as Ansible shows them",
        "ok: [a] => {\n    \"out.stdout_lines\": [\n\
         \"etcd_disk_wal_fsync_duration_seconds_bucket{instance=\\\"10.0.0.1:2379\\\",le=\\\"0.008\\\"} 7\",\n\
         \"etcd_disk_wal_fsync_duration_seconds_bucket{instance=\\\"10.0.0.1:2379\\\",le=\\\"+Inf\\\"} 9\"\n    ]\n}\n",
    ),
    (
        "an exposition as a string beside its host",
        "{\"host\":\"10.0.0.1:2379\",\"stdout\":\"etcd_disk_wal_fsync_duration_seconds_bucket{le=\\\"0.008\\\"} 7\\netcd_disk_wal_fsync_duration_seconds_bucket{le=\\\"+Inf\\\"} 9\"}\n",
    ),
];

/// Formats with two scrapes a minute apart, the first with no fsyncs.
const TWICE: &[(&str, &str)] = &[
    (
        "a range of Prometheus' API",
        "{\"data\":{\"resultType\":\"matrix\",\"result\":[\
         {\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"0.008\"},\"values\":[[1781000000,\"0\"],[1781000060,\"7\"]]},\
         {\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"+Inf\"},\"values\":[[1781000000,\"0\"],[1781000060,\"9\"]]}]}}\n",
    ),
    (
        "promtool query range",
        "etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\", le=\"0.008\"} =>\n0 @[1781000000]\n7 @[1781000060]\n\
         etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"10.0.0.1:2379\", le=\"+Inf\"} =>\n0 @[1781000000]\n9 @[1781000060]\n",
    ),
    (
        "VictoriaMetrics' export",
        "{\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"0.008\"},\"values\":[0,7],\"timestamps\":[1781000000000,1781000060000]}\n\
         {\"metric\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"+Inf\"},\"values\":[0,9],\"timestamps\":[1781000000000,1781000060000]}\n",
    ),
    (
        "Grafana's table of a panel",
        "\"Time\",\"etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"\"10.0.0.1:2379\"\", le=\"\"0.008\"\"}\",\"etcd_disk_wal_fsync_duration_seconds_bucket{instance=\"\"10.0.0.1:2379\"\", le=\"\"+Inf\"\"}\"\n\
         2026-06-09 10:13:20,0,0\n2026-06-09 10:14:20,7,9\n",
    ),
    (
        "Grafana's frames",
        "{\"results\":{\"A\":{\"frames\":[{\"schema\":{\"fields\":[{\"name\":\"Time\"},\
         {\"name\":\"Value\",\"labels\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"0.008\"}},\
         {\"name\":\"Value\",\"labels\":{\"__name__\":\"etcd_disk_wal_fsync_duration_seconds_bucket\",\"instance\":\"10.0.0.1:2379\",\"le\":\"+Inf\"}}]},\
         \"data\":{\"values\":[[1781000000000,1781000060000],[0,7],[0,9]]}}]}}}\n",
    ),
];

#[test]
fn every_format_gives_the_same_values_for_the_same_member() {
    for (form, text) in ONCE {
        assert_eq!(fsync_summaries(text), [(INSTANCE.to_owned(), 9, Some((7, 9)))], "{form}");
    }
    for (form, text) in TWICE {
        let both = [(INSTANCE.to_owned(), 0, Some((0, 0))), (INSTANCE.to_owned(), 9, Some((7, 9)))];
        assert_eq!(fsync_summaries(text), both, "{form}");
    }
    let prom2json = "[{\"name\":\"etcd_disk_wal_fsync_duration_seconds\",\"type\":\"HISTOGRAM\",\"metrics\":[{\"buckets\":{\"0.008\":\"7\"},\"count\":\"9\",\"sum\":\"0.5\"}]}]";
    assert_eq!(fsync_summaries(prom2json), [(String::new(), 9, Some((7, 9)))]);
}

#[test]
fn members_in_one_text_are_separated_and_scraper_labels_are_ignored() {
    let row = |ip: &str, le: &str, n: u32| {
        format!(
            "etcd_disk_wal_fsync_duration_seconds_bucket{{instance=\"{ip}:9979\",job=\"etcd\",pod=\"etcd-{ip}\",le=\"{le}\"}} {n}\n"
        )
    };
    let text = [
        row("10.0.0.1", "0.008", 7),
        row("10.0.0.2", "0.008", 1),
        row("10.0.0.1", "+Inf", 9),
        row("10.0.0.2", "+Inf", 5),
    ];
    let expected = |ip: &str, n, all| (format!("{ip}:9979"), all, Some((n, all)));
    assert_eq!(
        fsync_summaries(&text.concat()),
        [expected("10.0.0.1", 7, 9), expected("10.0.0.2", 1, 5)]
    );
}

#[test]
fn recognised_but_unusable_formats_are_reported() {
    let unread = |text: &str| {
        passages(text).iter().find_map(|passage| passage.metrics.unread().map(|(why, _)| *why))
    };
    let computed = "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\",\"result\":[{\"metric\":{\"instance\":\"a\"},\"value\":[1781000000,\"0.6\"]}]}}";
    assert_eq!(unread(computed), Some(Unread::Nameless));
    assert_eq!(
        unread("\"Time\",\"etcd_server_has_leader\"\n2026-06-09 10:13:20,1.2 K\n"),
        Some(Unread::Formatted)
    );
    let others = "x etcd_server_has_leader -> 1\nx etcd_server_is_leader -> 1\nx etcd_server_slow_apply_total -> 4\n";
    assert_eq!(unread(others), Some(Unread::Unknown));
    assert_eq!(
        unread(&format!("{others}etcd_server_has_leader 1\n")),
        None,
        "who sends metrics may speak of them"
    );
    assert_eq!(unread("look at etcd_server_has_leader"), None);
    assert_eq!(unread("{\"events\":10000,\"pods\":300}"), None);
    let beat = "{\"etcd\":{\"server\":{\"has_leader\":1}},\"metricset\":{\"name\":\"metrics\"}}";
    assert_eq!(unread(beat), Some(Unread::Partial));
    assert_eq!(
        unread("{\"Label\":\"etcd_server_has_leader\",\"Datapoints\":[{\"Average\":0.0}]}"),
        Some(Unread::Unknown)
    );
    assert_eq!(
        unread("\"Time\",\"10.0.0.1:2379 WAL fsync\"\n2026-06-09 10:13:20,501 ms\n"),
        Some(Unread::Nameless)
    );
    assert_eq!(unread("Time,Message\n2026-06-09 10:13:20,etcd has no leader\n"), None, "a log");
    assert_eq!(unread("Time,Load\n2026-06-09 10:13:20,0.5\n"), None, "of others");
    assert_eq!(
        unread("Host\tName\tLast check\tLast value\na\tEtcd: DB size\t26s\t0.30 MB\n"),
        Some(Unread::Formatted)
    );
}

#[test]
fn metric_lines_are_distinguished_from_prose() {
    let measured = |text: &str| {
        let (source, mut reader) = (Source::new("metrics.txt"), Reader::default());
        (1..).zip(text.lines()).for_each(|(number, line)| reader.line(source.line(number, line)));
        reader.finish().measured
    };
    let influx =
        "grpc_server_handled_total,grpc_code=Unauthenticated counter=0 1781000000000000000\n";
    assert_eq!(
        measured(&format!("we are stuck\n{influx}{influx}since today\n{influx}")),
        [2..=3, 5..=5]
    );
    let answer = |words: &str| {
        format!("{{\n\"stdout\": \"etcd_server_has_leader 0\",\n\"stderr\": \"{words}\"\n}}\n")
    };
    assert_eq!(measured(&answer("")), [1..=4]);
    assert_eq!(measured(&answer("Error: etcdserver: no leader")), []);
}

#[test]
fn unrelated_json_has_no_metrics() {
    let mut metrics = Exposition::default();
    let source = Source::new("x");
    for text in [
        "{\"a\":\"see etcd_server_has_leader\"}",
        "{\"metric\":1,\"b\":\"etcd_\"}",
        "{\"a\":[1,2]}",
        "[]",
        "{\"etcd_",
        "text",
    ] {
        assert!(!metrics.json_line(source.line(1, text)), "{text}");
    }
    assert!(metrics.take_stored().is_empty() && metrics.is_empty());
}
