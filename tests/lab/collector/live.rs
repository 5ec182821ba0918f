//! Runs `collect` on real clusters and analyzes the bundle in isolation.

use std::{fs, process::Output, time::Instant};

use serde_json::Value;

use crate::{
    bare::{
        PROGRAM, bring_program,
        cluster::Cluster,
        faults::process::kill,
        node::Node,
        plan::{Plan, Settings},
    },
    base::{dice::Dice, program::describe_output},
    collector::{analyze_isolated, manifest, run_collect},
};

fn state<'a>(manifest: &'a Value, path: &str) -> &'a str {
    let rows = manifest["rows"].as_array().expect("rows");
    let row = rows.iter().find(|row| row["path"].as_str().is_some_and(|p| p.ends_with(path)));
    row.and_then(|row| row["state"].as_str()).unwrap_or("not in the plan")
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

/// Starts a cluster that requires client certificates and collects on one node. The diagnosis must
/// be the same on the node and in isolation.
fn check_healthy_cluster(plan: Plan) -> Cluster {
    let cluster = Cluster::start(plan, &mut Dice::new(21));
    cluster.await_all();
    let node = &cluster.members[1].node;
    node.store_journal();
    let (output, bundle) = run_collect(node, &["--interval", "1s"]);
    let transcript = describe_output(&["etcd-triage", "collect"], &output);
    assert_eq!(output.status.code(), Some(0), "every row was obtained: {transcript}");
    let (diagnosis, bytes) = analyze_isolated(&bundle);
    assert_eq!(diagnosis["verdict"]["primary"], "healthy", "{diagnosis:#}");
    let id = diagnosis["id"].as_str().expect("an id");
    assert!(stdout(&output).contains(id), "{id} is not in: {transcript}");
    // Analyzing on the node itself gives byte-identical JSON.
    let name = node.shell("ls /tmp/evidence").trim().to_owned();
    let here = node.run(
        &["/tmp/etcd-triage", "analyze", "--format", "json", &format!("/tmp/evidence/{name}")],
        &[],
    );
    assert_eq!(here.stdout, bytes, "the same bytes on both sides");
    let members = diagnosis["members"].as_array().expect("members");
    let names: Vec<&str> = members.iter().filter_map(|member| member["key"].as_str()).collect();
    assert_eq!(names, ["etcd-a", "etcd-b", "etcd-c"]);
    // The v2 API is queried only on old versions.
    let is_old = plan.version.starts_with("3.3");
    let expected = if is_old { "collected" } else { "skipped" };
    assert_eq!(state(&manifest(&bundle), "etcdctl/cluster-health.txt"), expected);
    cluster
}

/// A short `collect --watch` must end in a bundle with a series of the node's member.
fn check_short_watch(node: &Node) {
    let (_, bundle) = run_collect(node, &["--watch", "5s", "--interval", "1s"]);
    let history = &analyze_isolated(&bundle).0["history"];
    let series = &history["sources"][0];
    assert_eq!(series["origin"], "watch", "{history:#}");
    assert_eq!(series["member"], node.name(), "{history:#}");
    assert!(series["from"].as_str() < series["to"].as_str(), "{history:#}");
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_healthy_3_3_cluster_with_tls_gets_the_same_diagnosis_anywhere() {
    check_healthy_cluster(Plan::of("3.3.25").tls());
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_healthy_3_4_cluster_with_tls_gets_the_same_diagnosis_anywhere() {
    check_healthy_cluster(Plan { settings: Settings::Environment, ..Plan::of("3.4.23").tls() });
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_healthy_3_5_1_cluster_with_tls_gets_the_same_diagnosis_anywhere_and_can_be_watched() {
    let cluster = check_healthy_cluster(Plan::of("3.5.1").tls());
    check_short_watch(&cluster.members[1].node);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn healthy_later_3_5_clusters_with_tls_get_the_same_diagnosis_anywhere() {
    for version in ["3.5.16", "3.5.30"] {
        check_healthy_cluster(Plan::of(version).tls());
    }
}

/// The limit of gRPC requests for a collection on three members. Each of the nine etcdctl runs sends one
/// request, or lists the members and queries each.
const MAX_REQUESTS: f64 = 20.0;

/// The limit of HTTP requests to each healthy member: its version, its flags, two samples of its
/// metrics, and its health or its clock.
const MAX_HTTP_REQUESTS_PER_MEMBER: usize = 5;

/// Raft entries of a collection on a cluster of three, as `docs/collecting.md` states them.
const MAX_RAFT_ENTRIES: f64 = 5.0;

/// Returns the total number of gRPC requests handled by all members, from their metrics.
fn requests(cluster: &Cluster) -> f64 {
    let answered = |text: &str| -> f64 {
        let lines = text.lines().filter(|line| line.starts_with("grpc_server_handled_total"));
        lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
    };
    cluster
        .members
        .iter()
        .map(|member| {
            answered(
                &member
                    .node
                    .shell(&format!("curl -s http://{}:2379/metrics", member.node.address())),
            )
        })
        .sum()
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn a_collection_costs_little_asks_no_more_than_is_stated_and_changes_no_key() {
    let cluster = Cluster::start(Plan::of("3.5.16"), &mut Dice::new(25));
    cluster.await_all();
    let node = &cluster.members[1].node;
    // Add a 20 MiB log file to etcd's own output.
    node.shell("mkdir -p /var/log/etcd; yes '2026-11-22T10:00:01Z db-1 etcd[9]: applying entries took a while, and this line is as long as most' | head -c 20971520 >/var/log/etcd/etcd.log");
    node.store_journal();
    let ask = format!(
        "ETCDCTL_API=3 etcdctl --endpoints={}:2379 get --keys-only --limit 1 x -w fields | grep Revision",
        node.address()
    );
    let revision = || node.shell(&ask);
    let committed = || -> f64 {
        let metrics = node.shell(&format!("curl -s http://{}:2379/metrics", node.address()));
        let count = metrics
            .lines()
            .find_map(|line| line.strip_prefix("etcd_server_proposals_committed_total "));
        count.and_then(|count| count.parse().ok()).expect("etcd counts its raft entries")
    };
    let (before, asked, entries) = (revision(), requests(&cluster), committed());
    let (output, bundle) = run_collect(node, &["--interval", "1s"]);
    assert_eq!(output.status.code(), Some(0), "{}", stdout(&output));
    let own = requests(&cluster) - asked;
    assert!((1.0..=MAX_REQUESTS).contains(&own), "{own} requests");
    assert_eq!(revision(), before, "no key was changed");
    let added = committed() - entries;
    assert!(added <= MAX_RAFT_ENTRIES, "{added} raft entries");
    let manifest = manifest(&bundle);
    let rows = manifest["rows"].as_array().expect("rows");
    let by_http = rows.iter().filter(|row| row["argv"][0] == "curl" && row["state"] != "skipped");
    let urls: Vec<&str> =
        by_http.filter_map(|row| row["argv"].as_array()?.last()?.as_str()).collect();
    for member in &cluster.members {
        let host = format!("//{}:", member.node.address());
        let asked = urls.iter().filter(|url| url.contains(&host)).count();
        assert!((1..=MAX_HTTP_REQUESTS_PER_MEMBER).contains(&asked), "{host} {urls:#?}");
    }
    assert!(urls.len() <= MAX_HTTP_REQUESTS_PER_MEMBER * cluster.members.len(), "{urls:#?}");
    let cost = &manifest["cost"];
    assert_eq!(state(&manifest, "logs/etcd-file.log"), "collected");
    assert!(cost["own_cpu_seconds"].as_f64().is_some_and(|seconds| seconds <= 2.0), "{cost}");
    assert!(cost["own_peak_bytes"].as_u64().is_some_and(|bytes| bytes <= 64 << 20), "{cost}");
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn with_two_of_three_members_dead_the_bundle_is_on_time_and_every_row_has_a_state() {
    let mut cluster = Cluster::start(Plan::of("3.4.23"), &mut Dice::new(22));
    cluster.await_all();
    kill(&mut cluster, 1);
    kill(&mut cluster, 2);
    cluster.await_that("a member without quorum", || !cluster.healthy(0));
    let node = &cluster.members[0].node;
    node.store_journal();
    let begun = Instant::now();
    let (output, bundle) =
        run_collect(node, &["--interval", "1s", "--deadline", "40s", "--command-timeout", "2s"]);
    assert!(begun.elapsed().as_secs() < 40, "{:?}", begun.elapsed());
    assert_eq!(output.status.code(), Some(3), "{}", stdout(&output));
    let manifest = manifest(&bundle);
    let rows = manifest["rows"].as_array().expect("rows");
    assert!(rows.iter().all(|row| row["state"].is_string()), "{manifest:#}");
    let (diagnosis, _) = analyze_isolated(&bundle);
    assert_eq!(diagnosis["verdict"]["primary"], "quorum.lost", "{diagnosis:#}");
    assert!(stdout(&output).contains(diagnosis["id"].as_str().expect("an id")));
}

/// Whether the verdict is healthy or absent.
fn is_healthy_or_undecided(diagnosis: &Value) -> bool {
    matches!(diagnosis["verdict"]["primary"].as_str(), None | Some("healthy"))
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn missing_tools_or_a_frozen_etcd_do_not_affect_the_other_rows() {
    let cluster = Cluster::start(Plan { members: 1, ..Plan::of("3.5.1") }, &mut Dice::new(23));
    cluster.await_all();
    let node = &cluster.members[0].node;
    node.store_journal();
    // Make the tools empty and not executable, as if they were not installed.
    let mask = |tools: &[&str]| {
        let files = tools
            .iter()
            .map(|tool| format!("$(command -v {tool}) /usr/bin/{tool} /bin/{tool}"))
            .collect::<Vec<_>>()
            .join(" ");
        let files = node.shell(&format!("readlink -e {files} | sort -u | tr '\\n' ' '"));
        node.shell(&format!("for f in {files}; do mount --bind /dev/null $f; done"));
        format!("for f in {files}; do umount $f; done")
    };
    let unmask = mask(&["curl"]);
    let (output, bundle) = run_collect(node, &["--interval", "0s"]);
    assert_eq!(output.status.code(), Some(0), "wget does what curl would: {}", stdout(&output));
    assert_eq!(state(&manifest(&bundle), "metrics/1.prom"), "collected");
    node.shell(&unmask);
    for (tools, gone, there) in [
        (&["curl", "wget"][..], "metrics/1.prom", "etcdctl/member-list.json"),
        (&["etcdctl"], "etcdctl/member-list.json", "metrics/1.prom"),
        (&["journalctl"], "journal/etcd.log", "metrics/1.prom"),
    ] {
        let tool = tools[0];
        let unmask = mask(tools);
        let (output, bundle) = run_collect(node, &["--interval", "0s"]);
        assert_eq!(output.status.code(), Some(3), "without {tool}: {}", stdout(&output));
        let manifest = manifest(&bundle);
        assert_eq!(state(&manifest, gone), "not found", "without {tool}");
        assert_eq!(state(&manifest, there), "collected", "without {tool}");
        assert!(stdout(&output).contains(&format!("there is no {tool}")), "{}", stdout(&output));
        let (diagnosis, _) = analyze_isolated(&bundle);
        assert!(is_healthy_or_undecided(&diagnosis), "without {tool}: {diagnosis:#}");
        node.shell(&unmask);
    }
    // Without any of the tools, host data is still collected and no fault is diagnosed.
    let unmask = mask(&["curl", "wget", "etcdctl", "journalctl"]);
    let (output, bundle) = run_collect(node, &["--interval", "0s"]);
    node.shell(&unmask);
    assert_eq!(output.status.code(), Some(3), "{}", stdout(&output));
    let rows = manifest(&bundle);
    for gone in ["metrics/1.prom", "etcdctl/member-list.json", "journal/etcd.log"] {
        assert_eq!(state(&rows, gone), "not found", "without all");
    }
    assert_eq!(
        (state(&rows, "host/data-dir.txt"), state(&rows, "host/etcd-cmdline.txt")),
        ("collected", "collected")
    );
    let (diagnosis, _) = analyze_isolated(&bundle);
    assert!(is_healthy_or_undecided(&diagnosis), "{diagnosis:#}");
    // A stopped etcd accepts connections but never responds.
    node.shell("kill -STOP $(pidof etcd)");
    let begun = Instant::now();
    let (output, bundle) = run_collect(
        node,
        &[
            "--interval",
            "0s",
            "--dial-timeout",
            "1s",
            "--command-timeout",
            "1s",
            "--deadline",
            "45s",
        ],
    );
    node.shell("kill -CONT $(pidof etcd)");
    assert!(begun.elapsed().as_secs() < 45, "{:?}", begun.elapsed());
    assert_eq!(output.status.code(), Some(3), "{}", stdout(&output));
    let manifest = manifest(&bundle);
    // The version request failed, so the first metrics sample was skipped instead of timing out
    // too.
    assert_eq!(
        (state(&manifest, "http/version.json"), state(&manifest, "metrics/1.prom")),
        ("failed", "timed out")
    );
    assert_eq!(state(&manifest, "journal/etcd.log"), "collected");
    let rows = manifest["rows"].as_array().expect("rows");
    assert!(rows.iter().all(|row| row["state"].is_string()), "{manifest:#}");
}

/// Runs `collect` on a node through its shell, prefixed by `before`. Returns the output and the
/// bundle.
fn collect_by_shell(node: &Node, before: &str) -> (String, Vec<u8>) {
    bring_program(node);
    let folder = node.shell("d=$(mktemp -d); chmod 0777 $d; echo $d").trim().to_owned();
    let transcript =
        node.shell(&format!("{before} {PROGRAM} collect --interval 0s -o {folder} || [ $? = 3 ]"));
    let bundle = node.shell(&format!("ls {folder}/*.tar.gz")).trim().to_owned();
    let bytes = fs::read(node.path(&bundle)).expect("the bundle can be read");
    (transcript, bytes)
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn without_root_etcd_is_still_queried_and_a_collection_as_root_is_suggested() {
    let cluster = Cluster::start(Plan::of("3.5.30"), &mut Dice::new(26));
    cluster.await_all();
    let node = &cluster.members[0].node;
    node.store_journal();
    let (transcript, bundle) =
        collect_by_shell(node, "setpriv --reuid 65534 --regid 65534 --clear-groups");
    let manifest = manifest(&bundle);
    assert_eq!(
        state(&manifest, "etcdctl/endpoint-health-cluster.txt"),
        "collected",
        "{transcript}"
    );
    assert_eq!(state(&manifest, "host/data-dir.txt"), "denied", "{transcript}");
    assert!(transcript.contains("etcd-triage collect --interval 0s"), "{transcript}");
    assert_eq!(analyze_isolated(&bundle).0["verdict"]["primary"], "healthy", "{transcript}");
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn with_authentication_on_only_a_login_collects_everything() {
    let cluster = Cluster::start(Plan::of("3.4.23"), &mut Dice::new(27));
    cluster.await_all();
    let node = &cluster.members[0].node;
    let url = cluster.url(0);
    node.shell(&format!(
        "export ETCDCTL_API=3; etcdctl --endpoints={url} user add root:secret-of-the-lab && etcdctl --endpoints={url} user grant-role root root && etcdctl --endpoints={url} auth enable"
    ));
    node.store_journal();
    let (transcript, bundle) = collect_by_shell(node, "env");
    let (rows, diagnosis) = (manifest(&bundle), analyze_isolated(&bundle).0);
    assert_eq!(state(&rows, "metrics/1.prom"), "collected", "{transcript}");
    assert_eq!(state(&rows, "etcdctl/endpoint-health.txt"), "failed", "{transcript}");
    assert_ne!(
        diagnosis["verdict"]["impact"], "outage",
        "who may not ask does not make an outage: {diagnosis:#}"
    );
    let (transcript, bundle) =
        collect_by_shell(node, "env ETCDCTL_USER=root ETCDCTL_PASSWORD=secret-of-the-lab");
    assert_eq!(state(&manifest(&bundle), "etcdctl/alarm-list.json"), "collected", "{transcript}");
    assert!(!transcript.contains("secret-of-the-lab"), "{transcript}");
    assert_eq!(analyze_isolated(&bundle).0["verdict"]["primary"], "healthy", "{transcript}");
}
