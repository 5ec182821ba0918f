//! Tests `collect --prometheus` with a fake curl and kubectl that answer as a Prometheus does.

#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{fs, process::Command};

use serde_json::{Value, json};

use crate::site::{Run, Site, rows};

/// The end of the window, which is four hours long.
const END: i64 = 1_795_600_000;
const WINDOW: [&str; 4] = ["--since", "@1795585600", "--until", "@1795600000"];
const URL: &str = "http://prometheus.example.org:9090/sub";

/// Answers by the last argument, after `$ANSWERS/first` had its say.
const PROMETHEUS: &str = r#"printf '%s\n' "$*" >>"$RAN.argv"; env >>"$RAN.env"; cat >>"$RAN.input"
    for word; do case $word in */api/v1/*) url=$word;; esac; done
    say() { printf '%s' "$2"; case $words in *--write-out*) printf '\n%s' "$1";; esac; exit; }
    words=$*; . "$ANSWERS/first"
    case $url in
      */series*node_cpu*) say '200 ' '{"status":"success","data":[]}';;
      */series*) say '200 ' "$(cat "$ANSWERS/series")";;
      *time=1795600000*) say '200 ' "$(cat "$ANSWERS/newest")";;
      *) say '200 ' '{"status":"success","data":{"resultType":"matrix","result":[]}}';;
    esac"#;

fn labels(name: &str, job: &str, instance: &str) -> Value {
    json!({ "__name__": name, "job": job, "instance": instance, "team": "private-label" })
}

fn newest(warnings: &[&str]) -> String {
    let series = |name: &str, value: &dyn Fn(i64) -> i64| {
        let values: Vec<_> =
            (0..4).map(|n| json!([END - 45 + n * 15, value(n).to_string()])).collect();
        json!({ "metric": labels(name, "etcd", "10.0.0.1:2379"), "values": values })
    };
    let result = [
        series("etcd_server_has_leader", &|_| 1),
        series("etcd_disk_wal_fsync_duration_seconds_count", &|n| 7000 + n * 31),
    ];
    let data = json!({ "resultType": "matrix", "result": result });
    json!({ "status": "success", "data": data, "warnings": warnings }).to_string()
}

fn site(first: &str) -> Site {
    let site = Site::healthy();
    site.tool("curl", PROMETHEUS);
    site.answer("first", first);
    let found = [labels("etcd_server_has_leader", "etcd", "10.0.0.1:2379")];
    site.answer("series", &json!({ "status": "success", "data": found }).to_string());
    site.answer("newest", &newest(&[]));
    site
}

/// Returns `collect` as it is run on a host without etcd.
fn command(site: &Site, flags: &[&str]) -> Command {
    let mut command = Command::new(crate::program::program());
    let path = format!("{}:/usr/bin:/bin", site.home().join("bin").display());
    command.env_clear().env("PATH", path).env("COLUMNS", "400");
    command.args(["collect", "--interval", "0s", "-o"]).arg(site.out()).args(WINDOW).args(flags);
    command
}

fn collect(site: &Site, flags: &[&str]) -> Run {
    Run::of(&command(site, flags).output().unwrap())
}

fn noted(site: &Site, what: &str) -> String {
    fs::read_to_string(site.ran().with_extension(what)).unwrap_or_default()
}

/// Returns the state and the reason of each row about Prometheus.
fn outcomes(site: &Site) -> Vec<String> {
    let manifest = site.manifest();
    let text = |row: &Value, field: &str| row[field].as_str().unwrap_or_default().to_owned();
    let own = rows(&manifest).into_iter().filter(|row| text(row, "path").contains("/prometheus-"));
    own.map(|row| format!("{}: {}", text(row, "state"), text(row, "why"))).collect()
}

#[test]
fn answers_become_a_recording_without_the_sites_labels_and_the_token_stays_secret() {
    let site = site("");
    let mut command = command(&site, &["--prometheus", &format!("{URL}/graph?g0.expr=up")]);
    let run = Run::of(&command.env("PROMETHEUS_TOKEN", "t0ken\"7\n").output().unwrap());
    assert_eq!(outcomes(&site), ["collected: "], "{}", run.describe());
    let recording = site.text("history/prometheus-1.recording");
    assert!(recording.contains(r#""host":"10.0.0.1:2379","step_ms":15000"#), "{recording}");
    assert!(recording.contains(" 7000 ") && recording.matches(" 31 ").count() == 3, "{recording}");
    let asked = noted(&site, "argv");
    let times: Vec<_> = asked.split("&time=").skip(1).map(|rest| &rest[..10]).collect();
    assert_eq!(times, ["1795600000", "1795592800"], "newest first, two hours each");
    assert!(asked.contains(&format!(" {URL}/api/v1/query?query=")), "{asked}");
    assert!(noted(&site, "input").contains("header = \"Authorization: Bearer t0ken\\\"7\"\n"));
    let visible = [asked, noted(&site, "env"), site.whole_text(), run.describe()].concat();
    assert!(!visible.contains("t0ken") && !visible.contains("private-label"), "{visible}");
}

#[test]
fn a_password_in_the_url_shows_nowhere_even_if_the_server_repeats_it() {
    let site = site(r#"say '400 ' '{"status":"error","error":"bad header for ops:s3cr/t"}'"#);
    let url = "http://ops:s3cr%2Ft@prometheus.example.org";
    let dry = collect(&site, &["--prometheus", url, "--dry-run"]);
    let run = collect(&site, &["--prometheus", url]);
    assert!(noted(&site, "input").contains("user = \"ops:s3cr/t\"\n"));
    assert!(
        outcomes(&site)[0].starts_with("failed: Prometheus answered with an error: bad header")
    );
    let mut visible =
        [dry.describe(), run.describe(), noted(&site, "argv"), site.whole_text()].concat();
    for bad in ["http://ops:s3cr/t@example.org", "ops:s3cr@example.org", "http://ops:s3cr"] {
        let run = collect(&site, &["--prometheus", bad]);
        assert_eq!(run.code, 2, "{}", run.describe());
        visible += &run.describe();
    }
    assert!(!visible.contains("s3cr"), "{visible}");
}

#[test]
fn a_range_with_too_many_samples_is_halved() {
    let site = site(
        r#"case $url in *%5B7200s*|*%5B3600s*) say '422 ' '{"status":"error","errorType":"execution","error":"query processing would load too many samples into memory in query execution"}';; esac"#,
    );
    collect(&site, &["--prometheus", URL]);
    assert_eq!(outcomes(&site), ["collected: "]);
    assert_eq!(noted(&site, "argv").matches("%5B1800s").count(), 8);
}

#[test]
fn a_warning_is_shown_and_marks_the_recording() {
    let site = site("");
    site.answer("newest", &newest(&["PromQL info: a remark", "store a is down"]));
    let run = collect(&site, &["--prometheus", URL]);
    assert!(run.stdout.contains("store a is down") && !run.stdout.contains("a remark"));
    assert!(site.text("history/prometheus-1.recording").contains(r#""what":"partial""#));
}

#[test]
fn only_a_redirect_within_the_server_is_followed() {
    let redirect = |to: &str| {
        let site = site(&format!("case $url in */sub/*) say '302 {to}' '';; esac"));
        collect(&site, &["--prometheus", URL]);
        (outcomes(&site).concat(), noted(&site, "argv"))
    };
    let (outcome, asked) = redirect("http://prometheus.example.org:9090/new/api/v1/series?a=b");
    assert_eq!(outcome, "collected: ");
    assert!(asked.contains("/new/api/v1/query?") && !asked.contains("--location"), "{asked}");
    let (outcome, asked) = redirect("http://other.example.org:9090/api/v1/series");
    assert!(outcome.contains("another one, http://other.example.org:9090:"), "{outcome}");
    assert!(!asked.contains("other.example.org"), "{asked}");
    let (outcome, _) = redirect("https://login.example.org/start?state=s3cret");
    assert!(outcome.contains("for a login") && !outcome.contains("s3cret"), "{outcome}");
}

#[test]
fn every_failure_ends_with_a_bundle_and_a_reason_in_both_languages() {
    for (first, english, chinese) in [
        ("say '401 ' ''", "failed: Prometheus needs a login", "需要认证"),
        ("say '404 ' 'not found'", "failed: there is no Prometheus API", "请补上路径"),
        ("say '200 ' '<html>'", "failed: the response is cut off", "应答不完整"),
        (
            r#"say '200 ' '{"status":"success","data":[]}'"#,
            "not found: Prometheus has no",
            "Targets",
        ),
        ("echo 'curl: (60) SSL' >&2; exit 60", "failed: the certificate", "无法校验"),
        (
            "case $url in *time=1795592800*) say '502 ' '';; esac",
            "failed: the series before",
            "之前的指标",
        ),
    ] {
        let site = site(first);
        let run = collect(&site, &["--prometheus", URL, "--lang", "zh"]);
        assert_eq!(run.code, 3, "{}", run.describe());
        assert!(outcomes(&site).last().unwrap().starts_with(english), "{:?}", outcomes(&site));
        assert!(run.stdout.replace("\n    ", "").contains(chinese), "{}", run.stdout);
    }
}

#[test]
fn of_two_clusters_the_listed_one_is_taken_and_otherwise_none() {
    let site = site("");
    let found = [("etcd", "10.0.0.1:2379"), ("other", "10.9.9.9:2379")]
        .map(|(job, instance)| labels("etcd_server_has_leader", job, instance));
    site.answer("series", &json!({ "status": "success", "data": found }).to_string());
    collect(&site, &["--prometheus", URL]);
    assert!(outcomes(&site)[0].contains(r#"--prometheus-selector (job="etcd"; job="other")"#));
    site.take();
    site.collect(&[&WINDOW[..], &["--interval", "0s", "--prometheus", URL]].concat());
    assert_eq!(outcomes(&site), ["collected: "]);
    let asked = noted(&site, "argv");
    assert!(asked.contains("job%3D~%22etcd%22") && !asked.contains("other"), "{asked}");
}

#[test]
fn kubectl_asks_through_the_service_proxy_and_on_openshift_in_the_pod() {
    for (namespace, request) in [
        (
            "monitoring",
            "get --raw /api/v1/namespaces/monitoring/services/p:9090/proxy/api/v1/query?",
        ),
        (
            "openshift-monitoring",
            "-n openshift-monitoring exec service/prometheus-k8s -c prometheus -- curl ",
        ),
    ] {
        let service = json!({
            "metadata": { "namespace": namespace, "name": "p" },
            "spec": { "ports": [{ "port": 10901 }, { "port": 9090 }] },
        });
        let list = json!({ "items": [service] });
        let site = site(&format!("case $words in *'get services'*) say '' '{list}';; esac"));
        site.tool("kubectl", PROMETHEUS);
        let run = collect(&site, &["--kubectl"]);
        assert_eq!(outcomes(&site), ["collected: "], "{}", run.describe());
        assert!(noted(&site, "argv").contains(request), "{}", noted(&site, "argv"));
    }
}

#[test]
fn a_cluster_without_a_prometheus_lacks_nothing() {
    let site = site("say '' '{\"items\":[]}'");
    site.tool("kubectl", PROMETHEUS);
    collect(&site, &["--kubectl"]);
    assert!(outcomes(&site)[0].starts_with("skipped: no Prometheus could be queried"));
    site.take();
    collect(&site, &["--kubectl", "--no-prometheus"]);
    assert_eq!(outcomes(&site), Vec::<String>::new());
}

#[test]
fn a_tenant_is_asked_for_and_the_value_of_a_header_stays_secret() {
    let without = site("say '401 ' 'no org id'");
    collect(&without, &["--prometheus", URL]);
    assert!(outcomes(&without)[0].contains("X-Scope-OrgID"), "{:?}", outcomes(&without));
    let site = site(r#"say '400 ' '{"status":"error","error":"t3nant may not use k3y-7"}'"#);
    let file = site.home().join("headers");
    let flags = ["--prometheus", URL, "--prometheus-header-file", file.to_str().unwrap()];
    fs::write(&file, "k3y-7\n").unwrap();
    let refused = collect(&site, &flags);
    assert_eq!(refused.code, 2, "{}", refused.describe());
    fs::write(&file, "X-Scope-OrgID: t3nant\r\n\nAuthorization: Key k3y-7\n").unwrap();
    let run = collect(&site, &flags);
    let sent = "header = \"X-Scope-OrgID: t3nant\"\nheader = \"Authorization: Key k3y-7\"\n";
    assert_eq!(noted(&site, "input"), sent);
    let seen = [noted(&site, "argv"), noted(&site, "env"), site.whole_text()].concat();
    let seen = [seen, run.describe(), refused.describe()].concat();
    assert!(!seen.contains("t3nant") && !seen.contains("k3y-7"), "{seen}");
}

#[test]
fn the_proxy_is_used_only_for_https_and_only_if_there_is_no_direct_way() {
    let behind_proxy = r#"[ -n "${https_proxy:-}" ] || exit 7"#;
    let secure = URL.replace("http:", "https:");
    for (first, url, state, is_used) in [
        (behind_proxy, secure.as_str(), "collected", true),
        ("", secure.as_str(), "collected", false),
        (behind_proxy, URL, "failed", false),
    ] {
        let site = site(first);
        let mut command = command(&site, &["--prometheus", url]);
        command.env("HTTPS_PROXY", "http://ops:s3cret@proxy.example.org").output().unwrap();
        assert!(outcomes(&site)[0].starts_with(state), "{:?}", outcomes(&site));
        assert_eq!(noted(&site, "env").contains("s3cret"), is_used);
        assert!(![noted(&site, "argv"), site.whole_text()].concat().contains("s3cret"));
    }
}

#[test]
fn native_histograms_give_the_same_recording_and_missing_ones_are_named() {
    let name = "etcd_disk_wal_fsync_duration_seconds";
    let series = |name: &str, field: &str, value: &dyn Fn(i64) -> Value| {
        let points: Vec<_> = (1..5).map(|n| json!([END - 60 + n * 15, value(n)])).collect();
        json!({ "metric": labels(name, "etcd", "10.0.0.1:2379"), field: points })
    };
    let counter = |ending: &str, rate: i64| {
        series(&format!("{name}{ending}"), "values", &|n| json!((n * rate).to_string()))
    };
    let mut classic = vec![counter("_sum", 2), counter("_count", 31)];
    let bounds = ["0.008", "0.032", "0.128", "0.512", "1.024", "4.096", "+Inf"];
    for (bound, rate) in bounds.into_iter().zip([0, 30, 30, 30, 30, 31, 31]) {
        let mut bucket = counter("_bucket", rate);
        bucket["metric"]["le"] = json!(bound);
        classic.push(bucket);
    }
    let native = vec![series(name, "histograms", &|n| {
        let [fast, slow, count, sum] = [30, 1, 31, 2].map(|rate: i64| (n * rate).to_string());
        let buckets = json!([[0, "0.016", "0.032", fast], [0, "1.024", "2.048", slow]]);
        json!({ "count": count, "sum": sum, "buckets": buckets })
    })];
    let collected = |mut result: Vec<Value>| {
        let site = site("");
        result.push(series("etcd_server_has_leader", "values", &|_| json!("1")));
        let answer = json!({ "status": "success", "data": { "result": result } });
        site.answer("newest", &answer.to_string());
        collect(&site, &["--prometheus", URL]);
        assert!(noted(&site, "argv").contains(&format!("{name}%7C")));
        (site.text("history/prometheus-1.recording"), outcomes(&site).concat())
    };
    let expected = collected(classic.clone());
    assert_eq!(collected(native.clone()), expected);
    assert_eq!(collected([classic, native].concat()), expected);
    assert!(collected(Vec::new()).1.contains("skipped: Prometheus has no etcd_disk_wal_fsync"));
}
