//! Tests which requests `collect` makes: it does not keep querying members that are unresponsive,
//! slow or refuse access.

use std::fs;

use serde_json::Value;

use crate::site::{Site, analyze, state_of};

/// Imitates etcdctl and curl against an unresponsive member: waits, then reports a timeout.
const TIMES_OUT: &str = "sleep 1.1; echo 'Error: context deadline exceeded' >&2; exit 1";

#[test]
fn requests_that_would_time_out_again_are_skipped() {
    let site = Site::healthy();
    site.tool("curl", "sleep 1.1; exit 28");
    site.tool(
        "etcdctl",
        &format!("case \"$*\" in version) echo 'etcdctl version: 3.5.16';; *) {TIMES_OUT};; esac"),
    );
    let run = site.collect(&["--interval", "0s"]);
    assert_eq!(run.code, 3, "what was not asked is missing: {}", run.describe());
    let program = site.take();
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    for (manifest, diagnosis) in [program, site.take()] {
        // Each method is tried once. Metrics are tried again at the end, in case the member has
        // recovered.
        for path in [
            "http/version.json",
            "etcdctl/endpoint-status.json",
            "etcdctl/endpoint-health.txt",
            "metrics/2.prom",
        ] {
            let row = state_of(&manifest, path);
            assert!(row["state"] == "failed" && row["started"].is_string(), "{row}");
        }
        for (path, needed) in [
            ("metrics/1.prom", "http/version.json"),
            ("http/health.json", "http/version.json"),
            ("etcdctl/member-list.json", "etcdctl/endpoint-status.json"),
            ("etcdctl/endpoint-health-cluster.txt", "etcdctl/member-list.json"),
            (
                "etcdctl/alarm-list.json",
                "etcdctl/endpoint-status.json and etcdctl/endpoint-health.txt",
            ),
        ] {
            let row = state_of(&manifest, path);
            let why = format!("not asked, because there was no answer for {needed}");
            assert_eq!(
                (row["state"].as_str(), row["why"].as_str()),
                (Some("timed out"), Some(&*why)),
                "{path}"
            );
            assert!(row.get("started").is_none(), "{row}");
        }
        assert_eq!(
            state_of(&manifest, "etcdctl/cluster-health.txt")["state"],
            "skipped",
            "it does not apply at all"
        );
        assert_eq!(state_of(&manifest, "host/mounts.txt")["state"], "collected");
        let gaps = diagnosis["coverage"]["gaps"].to_string();
        assert!(
            gaps.contains("not asked, because there was no answer"),
            "the report says so, too: {gaps}"
        );
    }
}

#[test]
fn a_slow_or_partial_response_does_not_skip_later_requests() {
    let site = Site::healthy();
    let healthy = fs::read_to_string(site.home().join("bin/etcdctl")).unwrap();
    let one_of_two = r#"case "$*" in *'endpoint status -w json') sleep 1.1; echo '[{"Endpoint":"http://10.0.0.1:2379"}]'; exit 1;;
        *'endpoint health') sleep 1.1; echo 'http://10.0.0.1:2379 is healthy: took = 1s' >&2; exit 1;; *'member list'*) sleep 1.1;; esac"#;
    site.tool("etcdctl", &format!("{one_of_two}\n{healthy}"));
    site.collect(&["--interval", "0s"]);
    let program = site.take();
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    for (manifest, _) in [program, site.take()] {
        for path in [
            "member-list.json",
            "endpoint-health-cluster.txt",
            "endpoint-status-cluster.json",
            "alarm-list.json",
        ] {
            assert_eq!(
                state_of(&manifest, &format!("etcdctl/{path}"))["state"],
                "collected",
                "{path}"
            );
        }
    }
}

#[test]
fn cluster_wide_requests_are_skipped_without_a_member_list() {
    let site = Site::healthy();
    let healthy = fs::read_to_string(site.home().join("bin/etcdctl")).unwrap();
    site.tool(
        "etcdctl",
        &format!(
            "case \"$*\" in *'endpoint health'|*'member list'*) {TIMES_OUT};; esac\n{healthy}"
        ),
    );
    site.collect(&["--interval", "0s"]);
    let manifest = site.manifest();
    assert_eq!(state_of(&manifest, "etcdctl/member-list.json")["state"], "failed");
    let why = state_of(&manifest, "etcdctl/endpoint-status-cluster.json")["why"].clone();
    assert!(
        why.as_str().unwrap().ends_with("there was no answer for etcdctl/member-list.json"),
        "{why}"
    );
    assert_eq!(
        state_of(&manifest, "etcdctl/alarm-list.json")["state"],
        "collected",
        "its status came, so it is asked for the alarms"
    );
}

#[test]
fn the_peers_in_the_log_of_a_dead_member_are_queried() {
    let site = Site::healthy();
    let added = |id, host| {
        format!(
            "echo '2026-11-26T08:00:00+0000 a etcd[5]: added member {id} [http://10.0.0.{host}:2380] to cluster 4d'"
        )
    };
    let log = [added("11", 1), added("12", 2), added("13", 3)].join("; ");
    site.tool(
        "journalctl",
        &format!("case \"$*\" in *'-u etcd -r'*) {log};; *) echo '-- No entries --';; esac"),
    );
    site.tool(
        "curl",
        r#"for url in "$@"; do :; done
           case "$url" in
             *10.0.0.[23]:2379/health) echo '{"health":"true","reason":""}';;
             *) echo "curl: (7) Failed to connect to 10.0.0.1 port 2379 after 0 ms: Couldn't connect to server" >&2; exit 7;;
           esac"#,
    );
    site.tool(
        "etcdctl",
        r#"status() { echo "{\"Endpoint\":\"http://10.0.0.$1:2379\",\"Status\":{\"header\":{\"cluster_id\":77,\"member_id\":$2,\"revision\":5,\"raft_term\":2},\"version\":\"3.5.16\",\"dbSize\":20480,\"leader\":18,\"raftIndex\":9,\"raftTerm\":2,\"raftAppliedIndex\":9}}"; }
           member() { echo "{\"ID\":$2,\"name\":\"$3\",\"peerURLs\":[\"http://10.0.0.$1:2380\"],\"clientURLs\":[\"http://10.0.0.$1:2379\"]}"; }
           case "$*" in
             version) echo 'etcdctl version: 3.5.16';;
             *10.0.0.1:2379*) echo 'dial tcp 10.0.0.1:2379: connect: connection refused' >&2; exit 1;;
             *'endpoint health') for n in 2 3; do echo "http://10.0.0.$n:2379 is healthy: successfully committed proposal: took = 2ms"; done;;
             *'endpoint status -w json') echo "[$(status 2 18),$(status 3 19)]";;
             *'member list -w json') echo "{\"header\":{\"cluster_id\":77,\"member_id\":18},\"members\":[$(member 1 17 a),$(member 2 18 b),$(member 3 19 c)]}";;
           esac"#,
    );
    site.collect(&["--interval", "0s"]);
    let program = site.take();
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    for (manifest, diagnosis) in [program, site.take()] {
        for path in [
            "http/health-10.0.0.2_2379.json",
            "http/health-10.0.0.3_2379.json",
            "etcdctl/endpoint-health-members.txt",
        ] {
            assert_eq!(state_of(&manifest, path)["state"], "collected", "{path}");
        }
        let row = state_of(&manifest, "etcdctl/member-list-members.json");
        assert!(
            row["argv"]
                .to_string()
                .contains("--endpoints=http://10.0.0.2:2379,http://10.0.0.3:2379\""),
            "{row}"
        );
        assert_eq!(diagnosis["verdict"]["primary"], "member.down", "{diagnosis:#}");
        assert_eq!(diagnosis["verdict"]["impact"], "degraded", "{diagnosis:#}");
    }
    // A healthy member reports on the cluster itself, so its peers are not queried.
    site.collect_at("http://10.0.0.2:2379", &["--interval", "0s"]);
    let row = state_of(&site.manifest(), "http/health-MEMBERS-HTTP.json").clone();
    assert_eq!(
        (&row["state"], &row["why"]),
        (&"skipped".into(), &"a member that was asked is healthy".into())
    );
}

#[test]
fn an_unhealthy_answer_is_not_missing_but_a_refused_check_is() {
    let site = Site::healthy();
    let script = site.script(&["--interval", "0s"]);
    let collect_with = |error: &str| {
        let answer =
            format!("http://10.0.0.1:2379 is unhealthy: failed to commit proposal: {error}");
        site.answer("health", &answer);
        let program = site.collect(&["--interval", "0s"]);
        site.take();
        let script = site.run_in(&["dash"], &script);
        site.take();
        (program.stdout, program.code, script.code)
    };
    let each = r#"case "$*" in *'endpoint health'*) cat "$ANSWERS/health" >&2; exit 1;; esac"#;
    std::fs::write(site.home().join("each"), each).unwrap();
    site.tool(
        "journalctl",
        "echo '2026-03-01T10:15:02+0000 a etcd[8]: ready to serve client requests'",
    );
    for tool in ["systemctl", "timedatectl", "chronyc", "ntpq"] {
        site.tool(tool, "true");
    }
    let (summary, program, script) = collect_with("Active Alarm(s): NOSPACE");
    assert_eq!((program, script), (0, 0), "{summary}");
    assert!(!summary.contains("Missing"), "{summary}");
    let (summary, program, script) = collect_with("etcdserver: user name is empty");
    assert_eq!((program, script), (3, 3), "{summary}");
}

#[test]
fn a_collection_without_a_user_name_is_not_diagnosed_as_an_auth_failure() {
    let site = Site::healthy();
    site.tool(
        "etcdctl",
        r#"case "$*" in
             version) echo 'etcdctl version: 3.5.16';;
             *'endpoint health'*) echo 'http://10.0.0.1:2379 is unhealthy: failed to commit proposal: etcdserver: user name is empty' >&2; exit 1;;
             *) echo 'Error: etcdserver: user name is empty' >&2; exit 1;;
           esac"#,
    );
    let run = site.collect(&["--interval", "0s"]);
    assert!(run.stdout.contains("--user NAME --password-file FILE"), "{}", run.stdout);
    // `/health` needs no login, so its result counts. The collector's own rejection does not
    // indicate a cluster problem.
    let diagnosis = analyze(&site.bundle());
    assert_eq!(diagnosis["verdict"]["primary"], Value::from("healthy"), "{diagnosis:#}");
    assert!(!diagnosis["undecided"].to_string().contains("client.auth"), "{diagnosis:#}");
}

#[test]
fn a_certificate_without_an_etcd_user_causes_no_error_in_etcds_log() {
    let site = Site::healthy();
    let metrics = |revision: u32| {
        let text = format!(
            "case \"$*\" in *metrics) echo 'etcd_debugging_auth_revision {revision}';; *version) echo '{{\"etcdserver\":\"3.7.4\",\"etcdcluster\":\"3.7.0\"}}';; *) echo '{{\"health\":\"true\"}}';; esac"
        );
        site.tool("curl", &text);
    };
    let answers = |why: &str| {
        let text = format!(
            "case \"$*\" in version) echo 'etcdctl version: 3.7.4';; *9223372036854775807) echo 'Failed to get the hash of endpoint http://10.0.0.1:2379 ({why})' >&2; echo 'Error: {why}' >&2; exit 1;; *' health'*) echo 'http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms'; echo 'retrying of unary invoker failed: etcdserver: permission denied' >&2;; *) echo '[]';; esac"
        );
        site.tool("etcdctl", &text);
    };
    let both = || {
        site.collect(&["--interval", "0s"]);
        let program = site.take();
        site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
        [program, site.take()]
    };
    let health = ["etcdctl/endpoint-health.txt", "etcdctl/endpoint-health-cluster.txt"];
    metrics(4);
    answers("etcdserver: user name not found");
    for (manifest, diagnosis) in both() {
        assert_eq!(state_of(&manifest, "etcdctl/login.txt")["state"], "collected");
        for path in health {
            let row = state_of(&manifest, path);
            assert!(
                row["state"] == "failed"
                    && row["why"].as_str().unwrap().contains("requires a login"),
                "{row}"
            );
        }
        assert_eq!(diagnosis["verdict"]["primary"], Value::Null, "{diagnosis:#}");
        assert!(
            !diagnosis["verdict"]["headline"].as_str().unwrap().contains("problem"),
            "{}",
            diagnosis["verdict"]
        );
    }
    // Users exist but no login is required. A request that succeeds in the end does not count as
    // rejected.
    answers("etcdserver: mvcc: required revision is a future revision");
    for (manifest, diagnosis) in both() {
        health.iter().for_each(|path| assert_eq!(state_of(&manifest, path)["state"], "collected"));
        assert!(!diagnosis["undecided"].to_string().contains("client.auth"), "{diagnosis:#}");
    }
    metrics(1);
    site.collect(&["--interval", "0s"]);
    assert_eq!(state_of(&site.take().0, "etcdctl/login.txt")["state"], "skipped");
}

#[test]
fn a_wrong_password_and_a_certificate_that_does_not_fit_are_tried_once() {
    let site = Site::healthy();
    let refuses = "echo \"$*\" >>\"$RAN.ctl\"; case \"$*\" in version) echo 'etcdctl version: 3.5.16';; *) echo 'Error: etcdserver: authentication failed, invalid user ID or password' >&2; exit 1;; esac";
    site.tool("etcdctl", refuses);
    let password = site.home().join("password");
    fs::write(&password, "wrong\n").unwrap();
    let questions = || {
        let asked = fs::read_to_string(site.ran().with_extension("ctl")).unwrap_or_default();
        let _ = fs::remove_file(site.ran().with_extension("ctl"));
        asked.lines().filter(|line| *line != "version").count()
    };
    let login =
        ["--interval", "0s", "--user", "root", "--password-file", &password.to_string_lossy()];
    let run = site.collect(&login);
    assert_eq!(questions(), 1, "{}", run.describe());
    assert!(run.stdout.contains("not asked again, because etcd refused"), "{}", run.stdout);
    site.take();
    site.tool("curl", "echo 'curl: (60) SSL certificate problem: unable to get local issuer certificate' >&2; exit 60");
    let run = site.collect_at("https://10.0.0.1:2379", &["--interval", "0s"]);
    assert_eq!(questions(), 0, "{}", run.describe());
    assert!(run.stdout.contains("--cacert"), "{}", run.stdout);
}

#[test]
fn hashkv_uses_the_lowest_reported_revision_if_there_is_one() {
    let site = Site::healthy();
    let status = |revisions: [u32; 2]| {
        let of = |revision| {
            format!(
                r#"{{"Endpoint":"http://10.0.0.{revision}:2379","Status":{{"header":{{"cluster_id":77,"member_id":{revision},"revision":{revision},"raft_term":2}},"version":"3.5.16","dbSize":20480,"leader":17,"raftIndex":9,"raftTerm":2}}}}"#
            )
        };
        format!("[{}]", revisions.map(of).join(","))
    };
    site.tool(
        "etcdctl",
        r#"case "$*" in
             version) echo 'etcdctl version: 3.5.16';;
             *status*) cat "$ANSWERS/status";;
             *hashkv*) echo "$*" >>"$RAN.hash"; echo '[]';;
             *) echo '{}';;
           esac"#,
    );
    for (text, asked) in [
        (status([907, 899]), "endpoint hashkv --cluster --rev=899 -w json"),
        ("[]".into(), "endpoint hashkv --cluster -w json"),
    ] {
        site.answer("status", &text);
        let hash = site.ran().with_extension("hash");
        let _ = fs::remove_file(&hash);
        site.collect(&["--interval", "0s", "--deep"]);
        let by_program = state_of(&site.take().0, "etcdctl/endpoint-hashkv.json")["argv"].clone();
        site.run_in(&["dash"], &site.script(&["--interval", "0s", "--deep"]));
        assert_eq!(state_of(&site.take().0, "etcdctl/endpoint-hashkv.json")["argv"], by_program);
        let ran = fs::read_to_string(&hash).unwrap();
        assert_eq!(ran.lines().filter(|line| line.ends_with(asked)).count(), 2, "{ran}");
    }
}
