//! Tests the time and size limits of a collection, and its handling of signals.

use std::{
    fs,
    net::TcpListener,
    process::Stdio,
    time::{Duration, Instant},
};

use serde_json::Value;

use crate::site::{self, Site, analyze, rows, state_of};

#[test]
fn programs_that_hang_and_ignore_sigterm_cost_their_time_and_no_more() {
    let site = Site::healthy();
    // The grandchild keeps the pipe open and would outlive its parent.
    site.tool("etcdctl", "trap '' TERM; echo partial; (trap '' TERM; sleep 7611) & sleep 7612");
    let begun = Instant::now();
    let run = site.collect(&["--interval", "0s", "--command-timeout", "200ms", "--deadline", "9s"]);
    assert!(begun.elapsed() < Duration::from_secs(9), "{:?}", begun.elapsed());
    assert_eq!(run.code, 3, "{}", run.describe());
    let manifest = site.manifest();
    assert_eq!(manifest["ended_by"], "deadline");
    assert!(rows(&manifest).iter().all(|row| row["state"].is_string()), "every row is told");
    let timed_out: Vec<&Value> =
        rows(&manifest).into_iter().filter(|row| row["state"] == "timed out").collect();
    assert!(!timed_out.is_empty());
    assert_eq!(timed_out[0]["bytes"], 8, "what was printed until then is kept");
    assert!(run.stdout.contains("timed out"), "{}", run.stdout);
    let left = site::processes_with(&["7611", "7612"]);
    assert_eq!(left, Vec::<String>::new(), "nothing is left running");
}

#[test]
fn an_endpoint_that_accepts_and_never_answers_ends_in_a_bundle() {
    let site = Site::healthy();
    site.forget("curl");
    let deaf = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("http://{}", deaf.local_addr().unwrap());
    let run = site.collect_at(&url, &["--interval", "0s", "--command-timeout", "1s"]);
    assert_eq!(run.code, 3, "{}", run.describe());
    let manifest = site.manifest();
    let version = state_of(&manifest, "http/version.json");
    assert_eq!(version["state"], "failed");
    assert_eq!(version["exit_code"], 28, "curl's own word for a time that is over: {version}");
    let metrics = state_of(&manifest, "metrics/1.prom");
    assert_eq!(
        (&metrics["state"], metrics.get("exit_code")),
        (&"timed out".into(), None),
        "it would only wait: {metrics}"
    );
    assert_eq!(state_of(&manifest, "host/mounts.txt")["state"], "collected");
}

#[test]
fn a_signal_finishes_the_bundle_and_a_second_one_does_so_at_once() {
    let site = Site::healthy();
    let slow = "echo begun >>\"$RAN\"; case \"$*\" in *cluster*) exec sleep 60;; esac; exec cat \"$ANSWERS/etcdctl\"";
    site.tool("etcdctl", slow);
    // `timeout` signals the program and then immediately its process group. That counts as one
    // interrupt.
    let run = site.interrupt(&[], &[0, 0]);
    assert_eq!(run.code, 3, "{}", run.describe());
    let manifest = site.manifest();
    assert_eq!(manifest["ended_by"], "signal");
    assert_eq!(state_of(&manifest, "metrics/1.prom")["state"], "collected");
    assert_eq!(state_of(&manifest, "host/mounts.txt")["state"], "skipped");
    assert!(run.stdout.contains("signal"), "{}", run.stdout);
    assert!(run.stderr.contains("press Ctrl-C again to stop immediately"), "{}", run.stderr);
    assert_eq!(site.leftovers(), Vec::<String>::new());

    // A tool that ignores SIGTERM leaves time for a second signal.
    let site = Site::healthy();
    site.tool("etcdctl", "echo begun >>\"$RAN\"; trap '' TERM; sleep 6108; :");
    let run = site.interrupt(&[], &[0, 600]);
    assert_eq!((run.code, run.stdout.as_str()), (130, ""), "{}", run.describe());
    assert!(
        run.stderr.lines().last().unwrap().ends_with(&*site.bundle().to_string_lossy()),
        "{}",
        run.stderr
    );
    assert_eq!(
        (site.entries_in_out(), site::processes_with(&["6108"])),
        (1, Vec::new()),
        "{}",
        run.describe()
    );
    assert_eq!(state_of(&site.manifest(), "http/version.json")["state"], "collected");
}

#[test]
fn a_collector_that_was_killed_leaves_a_folder_that_can_be_read_and_that_the_next_start_names() {
    let site = Site::healthy();
    site.tool("etcdctl", "echo begun >>\"$RAN\"; exec sleep 6107");
    let mut child = site
        .command(site::URL, &["--interval", "0s"])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    site::await_condition("etcdctl to be run", || {
        fs::read_to_string(site.ran()).is_ok_and(|ran| ran.contains("begun"))
    });
    child.kill().unwrap();
    child.wait().unwrap();
    let [left] = site.leftovers().try_into().unwrap();
    let diagnosis = analyze(&site.out().join(&left));
    assert_eq!(diagnosis["input"]["layout"], "bundle");
    let gaps = diagnosis["coverage"]["gaps"].to_string();
    assert!(gaps.contains("was killed or is still running"), "{gaps}");
    site.tool("etcdctl", "exec cat \"$ANSWERS/etcdctl\"");
    let next = site.collect(&["--interval", "0s"]);
    assert!(next.stderr.contains(&left), "{}", next.stderr);
    site::end_processes_with("6107");
}

#[test]
fn an_oversized_log_keeps_its_end_and_the_history_keeps_starts_and_stops() {
    let site = Site::healthy();
    site.tool(
        "journalctl",
        "case \"$*\" in
           *' -r --until'*) echo '2026-11-22T10:00:02+0000 a etcd[9]: etcd Version: 3.3.25'
                    yes '2026-11-22T10:00:01+0000 a etcd[9]: store.index: compact 77' | head -n 20000
                    echo '2026-08-28T09:36:01+0000 a etcd[1]: open wal error: wal: file not found';;
           *'etcd -r'*) seq -f '2026-11-22T10:00:00+0000 a etcd[9]: line %.0f of a very long log' 450000 -1 1;;
           *) echo '-- No entries --';;
         esac",
    );
    let run = site.collect(&["--interval", "0s"]);
    assert_eq!(run.code, 0, "a cut log is no gap: {}", run.describe());
    let manifest = site.manifest();
    let row = state_of(&manifest, "journal/etcd.log");
    assert_eq!(row["state"], "truncated");
    assert!(row["bytes"].as_u64().unwrap() <= 25 << 20, "{row}");
    assert!(row["bytes"].as_u64().unwrap() >= 12 << 20, "{row}");
    let log = site.text("journal/etcd.log");
    assert!(log.lines().last().unwrap().contains("line 450000 of"), "the end is there");
    assert!(
        log.lines().next().unwrap().starts_with("2026-11-22T10:00:00+0000 a etcd[9]: line "),
        "it begins with a whole line"
    );
    let numbers: Vec<u64> =
        log.lines().map(|line| line.split(' ').nth(4).unwrap().parse().unwrap()).collect();
    assert!(
        numbers.windows(2).all(|pair| pair[1] == pair[0] + 1),
        "no line is lost where the halves meet"
    );
    let history = site.text("journal/etcd.history.log");
    let kept: Vec<&str> = history.lines().collect();
    assert_eq!(kept.len(), 2, "{kept:?}");
    assert!(
        kept[0].contains("wal: file not found") && kept[1].contains("etcd Version"),
        "the oldest first: {kept:?}"
    );
}

#[test]
fn collection_uses_idle_io_priority_and_records_its_cost() {
    let site = Site::healthy();
    site.tool("ionice", r#"echo "ionice $*" >>"$RAN""#);
    site.collect(&["--interval", "0s"]);
    let ran = fs::read_to_string(site.ran()).unwrap();
    assert!(ran.starts_with("ionice -c 3 -p "), "{ran}");
    let cost = site.manifest()["cost"].clone();
    assert!(
        cost["commands"].as_u64().is_some_and(|n| n > 10)
            && cost["seconds"].is_f64()
            && cost["bytes"].is_u64(),
        "{cost}"
    );
}

#[test]
fn when_etcd_slows_down_requests_are_delayed_and_hashkv_is_skipped() {
    let site = Site::healthy();
    // etcd responds quickly at first, but `alarm list` takes over a second.
    site.tool(
        "curl",
        r#"echo curl >>"$RAN"; for url in "$@"; do :; done
           case "$url" in
             */version) echo '{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}';;
             */health) echo '{"health":"true","reason":""}';;
             *) cat "$ANSWERS/curl";;
           esac"#,
    );
    site.tool(
        "etcdctl",
        r#"case "$*" in
             version) echo 'etcdctl version: 3.5.16';;
             *'alarm list'*) sleep 1.2; echo '{"header":{"cluster_id":77}}';;
             *'status'*) echo '[{"Endpoint":"http://10.0.0.1:2379","Status":{"header":{"cluster_id":77,"member_id":17,"revision":5,"raft_term":2},"version":"3.5.16","dbSize":20480,"leader":17,"raftIndex":9,"raftTerm":2}}]';;
             *hashkv*) echo hashed >>"$RAN";;
             *) echo '{}';;
           esac"#,
    );
    site.collect(&["--interval", "0s"]);
    let manifest = site.manifest();
    let row = state_of(&manifest, "etcdctl/endpoint-hashkv.json");
    assert_eq!(row["state"], "skipped", "{row}");
    assert!(row["why"].as_str().unwrap().contains("answers slowly"), "{row}");
    assert!(!fs::read_to_string(site.ran()).unwrap().contains("hashed"));
    assert!(
        manifest["cost"]["waited_seconds"].as_f64().is_some_and(|waited| waited >= 1.2),
        "{}",
        manifest["cost"]
    );
}

#[test]
fn around_keeps_the_lines_nearest_to_the_given_time() {
    let site = Site::healthy();
    // Each side has 30 MB, more than half of a log's cap. Lines are numbered outward from the given
    // time.
    site.tool(
        "journalctl",
        r#"case "$*" in
             *_TRANSPORT*|*kube*) echo '-- No entries --';;
             *--since*--until*) pad=$(head -c 2000 /dev/zero | tr '\0' x)
                i=0; while [ $i -lt 15000 ]; do echo "2026-11-22T10:00:01+0000 a etcd[9]: entry $i $pad"; i=$((i+1)); done;;
             *) echo '-- No entries --';;
           esac"#,
    );
    site.collect(&["--interval", "0s", "--around", "2026-11-22 10:00:00"]);
    let (before, behind) = (site.text("journal/etcd.log"), site.text("journal/etcd.after.log"));
    let number =
        |line: Option<&str>| line.and_then(|line| line.split(' ').nth(4)).map(str::to_owned);
    assert_eq!(
        number(before.lines().last()).as_deref(),
        Some("0"),
        "the newest before the moment is there, and last"
    );
    assert_eq!(number(behind.lines().next()).as_deref(), Some("0"), "and the oldest behind it");
    let manifest = site.manifest();
    for path in ["journal/etcd.log", "journal/etcd.after.log"] {
        assert_eq!(state_of(&manifest, path)["state"], "truncated");
    }
}
