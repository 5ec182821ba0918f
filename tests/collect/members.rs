//! Tests the requests to the other members, by the program and by the printed script.

use std::{fs, process::Command};

use serde_json::Value;

use crate::site::{Run, Site, URL, state_of};

/// Imitates etcdctl in a healthy cluster of the members 10.0.0.1 to 10.0.0.3.
const ETCDCTL: &str = r#"member() { echo "{\"ID\":1$1,\"name\":\"m$1\",\"peerURLs\":[\"http://10.0.0.$1:2380\"],\"clientURLs\":[\"http://10.0.0.$1:2379\"]}"; }
    case "$*" in
      version) echo 'etcdctl version: 3.5.16';;
      *'member list'*) echo "{\"header\":{\"cluster_id\":77,\"member_id\":11},\"members\":[$(member 1),$(member 2),$(member 3)]}";;
      *'endpoint health'*) echo 'http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms';;
      *'endpoint status'*) echo '[{"Endpoint":"http://10.0.0.1:2379","Status":{"header":{"cluster_id":77,"member_id":11,"revision":5},"version":"3.5.16","dbSize":20480,"leader":11,"raftIndex":9,"raftTerm":2}}]';;
      *) echo '{}';;
    esac"#;

/// Imitates curl and records each URL. `$ANSWERS/before` can change the answer of some members.
const CURL: &str = r#"for url in "$@"; do :; done
    echo "$url" >>"$RAN.urls"
    . "$ANSWERS/before"
    case "$url" in
      */version) echo '{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}';;
      */health) echo '{"health":"true","reason":""}';;
      */debug/vars) cat "$ANSWERS/vars";;
      *) cat "$ANSWERS/curl";;
    esac"#;

const VARS: &str = r#"{
"cmdline": ["etcd","--name=m2","--quota-backend-bytes=8589934592","--discovery-password=Wq7hT2kLp9xZ","--auth-token=jwt,priv-key=/k.pem","--vault-secret","Rm4vB8nYc3sD"],
"file_descriptor_limit": 1024,
"memstats": {"Alloc":1234567}
}
"#;

fn cluster() -> Site {
    let site = Site::healthy();
    site.tool("etcdctl", ETCDCTL);
    site.tool("curl", CURL);
    site.answer("vars", VARS);
    site.answer("before", "");
    site
}

/// The manifest, requested URLs and text of one collection.
struct Collection {
    manifest: Value,
    urls: Vec<String>,
    text: String,
}

/// Collects with the program, then with the script.
fn collect_both_ways(site: &Site, more: &[&str]) -> [Collection; 2] {
    let flags = [&["--interval", "0s"], more].concat();
    let take = || {
        let log = site.ran().with_extension("urls");
        let urls =
            fs::read_to_string(&log).expect("curl was run").lines().map(str::to_owned).collect();
        fs::remove_file(log).expect("curl was run");
        let text = site.whole_text();
        Collection { manifest: site.take().0, urls, text }
    };
    site.collect(&flags);
    let by_program = take();
    site.run_in(&["dash"], &site.script(&flags));
    [by_program, take()]
}

/// Returns the paths that were requested from a host's client port, in order.
fn paths_asked<'a>(urls: &'a [String], host: &str) -> Vec<&'a str> {
    let start = format!("http://{host}:2379");
    urls.iter().filter_map(|url| url.strip_prefix(&start)).collect()
}

#[test]
fn each_other_member_is_asked_for_its_version_flags_and_two_samples() {
    for Collection { manifest, urls, .. } in collect_both_ways(&cluster(), &[]) {
        for host in ["10.0.0.2", "10.0.0.3"] {
            let asked = paths_asked(&urls, host);
            assert_eq!(asked, ["/version", "/metrics", "/debug/vars", "/metrics"]);
            let row = state_of(&manifest, &format!("metrics/{host}_2379-2.prom"));
            assert_eq!(row["state"], "collected", "{row}");
        }
        let is_member = |url: &String| (1..=3).any(|n| url.contains(&format!("//10.0.0.{n}:")));
        assert!(urls.iter().all(is_member), "{urls:?}");
        assert!(!urls.iter().any(|url| url.contains("readyz")), "{urls:?}");
    }
}

/// Runs a command in a mount namespace in which etcd's settings enable the v2 API.
fn run_with_v2(site: &Site, collect: &Command) -> Run {
    let script = r#"mount -n -t tmpfs none /etc/default &&
        echo ETCD_ENABLE_V2=true >/etc/default/etcd && exec "$@""#;
    let mut command = Command::new("/usr/bin/unshare");
    command.args(["-rm", "sh", "-c", script, "sh"]);
    command.arg(collect.get_program()).args(collect.get_args()).current_dir(site.home());
    command.env_clear().envs(collect.get_envs().filter_map(|(name, value)| Some((name, value?))));
    Run::of(&command.output().expect("unshare is installed"))
}

#[test]
#[ignore = "needs unshare: tests/run runs it"]
fn a_member_with_the_v2_api_asks_whether_the_others_serve_it() {
    let site = cluster();
    site.answer(
        "before",
        r#"case "$url" in
             *10.0.0.2:2379/v2/stats/store) echo '{"getsSuccess":7}'; exit;;
             *10.0.0.3:2379/v2/stats/store) echo '404 page not found'; exit;;
           esac"#,
    );
    let run = run_with_v2(&site, &site.command(URL, &["--interval", "0s"]));
    assert_eq!(run.code, 0, "{}", run.describe());
    assert_eq!(site.text("http/v2-10.0.0.2_2379.txt"), "{\"getsSuccess\":7}\n");
    assert_eq!(site.text("http/v2-10.0.0.3_2379.txt"), "404 page not found\n");
    let (_, diagnosis) = site.take();
    assert_eq!(diagnosis["coverage"]["unread"], serde_json::json!([]));
}

#[test]
fn this_host_only_asks_no_other_member() {
    for Collection { urls, .. } in collect_both_ways(&cluster(), &["--this-host-only"]) {
        assert!(urls.iter().all(|url| url.contains("//10.0.0.1:")), "{urls:?}");
    }
}

#[test]
fn the_flags_of_other_members_are_kept_without_their_secrets() {
    for Collection { text, .. } in collect_both_ways(&cluster(), &[]) {
        assert!(text.contains("--quota-backend-bytes=8589934592"));
        for secret in ["Wq7hT2kLp9xZ", "Rm4vB8nYc3sD", "1234567"] {
            assert!(!text.contains(secret), "{secret} is in the bundle");
        }
    }
}

#[test]
fn dead_members_are_asked_once_and_side_by_side() {
    let site = cluster();
    // Each request waits until the other member has been asked too, which never happens if they are
    // asked in turn.
    site.answer(
        "before",
        r#"case "$url" in *10.0.0.[23]:*)
             for _ in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20; do
               [ "$(grep -c '10.0.0.[23]:' "$RAN.urls")" -lt 2 ] || { sleep 1.1; echo 'curl: (28) Connection timed out' >&2; exit 28; }
               sleep 0.2
             done
             echo 'asked in turn' >&2; exit 1;;
           esac"#,
    );
    for Collection { manifest, urls, text } in collect_both_ways(&site, &[]) {
        assert!(!text.contains("asked in turn"));
        for host in ["10.0.0.2", "10.0.0.3"] {
            assert_eq!(paths_asked(&urls, host), ["/version"]);
            let row = state_of(&manifest, &format!("metrics/{host}_2379-1.prom"));
            assert_eq!(row["state"], "timed out", "{row}");
        }
    }
}
