//! Tests what the bundle of one host says about the other members.

use std::collections::BTreeMap;

use etcd_triage::diagnosis::{Diagnosis, Finding, Impact, State};

use crate::analysis::diagnose_files;

const VERSION: &str = r#"{"etcdserver":"3.5.21","etcdcluster":"3.5.0"}"#;
const HUNG: &str = "curl: (28) SSL connection timeout";
const TIMED_OUT: &str = "curl: (28) Connection timed out after 2001 milliseconds";
const REFUSED: &str =
    "curl: (7) Failed to connect to 10.0.0.3 port 2379 after 0 ms: Couldn't connect to server";
pub(super) const ON_TIME: &str = "10:30:00.150";

/// The bundle of m1, with the command and the output of each file. A path like `m3:PATH` is a file
/// of another node.
pub(super) struct Bundle(BTreeMap<String, (String, String)>);

fn flags(n: u8) -> String {
    format!(
        "etcd --name=m{n} --listen-client-urls=https://0.0.0.0:2379 \
         --advertise-client-urls=https://10.0.0.{n}:2379"
    )
}

impl Bundle {
    /// Returns a cluster of three whose members `healthy` pass etcdctl's check.
    pub(super) fn new(healthy: &[u8]) -> Self {
        let health = |n| {
            let result = if healthy.contains(&n) {
                "healthy: successfully committed proposal: took = 2ms"
            } else {
                "unhealthy: failed to commit proposal: context deadline exceeded"
            };
            format!("https://10.0.0.{n}:2379 is {result}\n")
        };
        let member = |n| {
            format!(
                "{n}d01e4, started, m{n}, https://10.0.0.{n}:2380, https://10.0.0.{n}:2379, false\n"
            )
        };
        let ps = format!("USER PID STAT %CPU COMMAND\nroot 81 Ssl 0.2 {}\n", flags(1));
        let all = |line: &dyn Fn(u8) -> String| (1..=3).map(line).collect::<String>();
        Self(BTreeMap::new())
            .with("etcdctl/health.txt", "etcdctl endpoint health --cluster", &all(&health))
            .with("etcdctl/member-list.txt", "etcdctl member list", &all(&member))
            .with("host/ps.txt", "ps -C etcd", &ps)
    }

    pub(super) fn with(mut self, path: &str, command: &str, text: &str) -> Self {
        self.0.insert(path.to_owned(), (command.to_owned(), text.to_owned()));
        self
    }

    fn client(self, n: u8, text: &str) -> Self {
        let command = format!("curl https://10.0.0.{n}:2379/version");
        self.with(&format!("http/version-10.0.0.{n}_2379.json"), &command, text)
    }

    pub(super) fn peer(self, n: u8, text: &str) -> Self {
        let command = format!("curl https://10.0.0.{n}:2380/raft/probing");
        self.with(&format!("http/peer-clock-10.0.0.{n}_2380.json"), &command, text)
    }

    pub(super) fn answers(self, n: u8, time: &str) -> Self {
        self.client(n, VERSION).peer(n, &format!(r#"{{"OK":true,"Now":"2026-03-09T{time}Z"}}"#))
    }

    pub(super) fn fails(self, n: u8, error: &str) -> Self {
        self.client(n, error).peer(n, error)
    }

    fn vars(self, n: u8, more: &str) -> Self {
        let line = format!("{} {more}", flags(n));
        let words = serde_json::json!(line.split_whitespace().collect::<Vec<_>>());
        let command = format!("curl https://10.0.0.{n}:2379/debug/vars");
        let text = format!("{{\n\"cmdline\": {words},\n\"memstats\": null\n}}\n");
        self.with(&format!("http/vars-10.0.0.{n}_2379.json"), &command, &text)
    }

    pub(super) fn metrics(self, n: u8, samples: [&str; 2]) -> Self {
        let command = format!("curl https://10.0.0.{n}:2379/metrics");
        (1..).zip(samples).fold(self, |bundle, (round, text)| {
            bundle.with(&format!("metrics/10.0.0.{n}_2379-{round}.prom"), &command, text)
        })
    }

    pub(super) fn diagnose(&self) -> Diagnosis {
        self.diagnose_as_of("etcd-triage")
    }

    fn diagnose_as_of(&self, tool: &str) -> Diagnosis {
        let path = |name: &str, text: &str| {
            let (node, name) = name.split_once(':').unwrap_or(("m1", name));
            format!(
                "nodes/{node}/{name}{}",
                if text.starts_with("curl: ") { ".stderr" } else { "" }
            )
        };
        let row = |(name, (command, text)): (&String, &(String, String))| {
            let second = if name.ends_with("-2.prom") { 15 } else { 0 };
            let has_failed = text.starts_with("curl: ");
            let row = serde_json::json!({
                "path": path(name, ""), "kind": name.split('/').next(),
                "argv": command.split(' ').collect::<Vec<_>>(),
                "state": if has_failed { "failed" } else { "collected" },
                "exit_code": if has_failed { 28 } else { 0 },
                "stderr": has_failed.then(|| serde_json::json!({ "bytes": text.len() })),
                "started": format!("2026-03-09T10:30:{second:02}.100Z"), "ms": 100,
            });
            row.to_string()
        };
        let manifest = format!(
            "{{\"format\":\"etcd-triage/bundle/1.0\",\"collection\":\"00000000000000a1\",\
             \"tool\":{{\"name\":\"{tool}\"}},\"host\":\"m1\",\
             \"started\":\"2026-03-09T10:30:00Z\",\"finished\":\"2026-03-09T10:30:16Z\",\
             \"rows\":[\n{}\n]}}\n",
            self.0.iter().map(row).collect::<Vec<_>>().join(",\n")
        );
        let mut files = vec![("manifest.json".to_owned(), manifest)];
        files.extend(self.0.iter().map(|(name, (_, text))| (path(name, text), text.clone())));
        diagnose_files(&files)
    }
}

/// Returns the code and the members of each active finding.
pub(super) fn active(diagnosis: &Diagnosis) -> Vec<String> {
    let describe = |finding: &Finding| {
        let members: Vec<&str> = finding.members.iter().map(|key| key.raw()).collect();
        format!("{} {}", finding.code.as_str(), members.join(","))
    };
    diagnosis.findings.iter().filter(|found| found.state == State::Active).map(describe).collect()
}

pub(super) fn assert_says(diagnosis: &Diagnosis, words: &str) {
    assert!(diagnosis.verdict.headline.contains(words), "{}", diagnosis.verdict.headline);
}

fn collects(diagnosis: &Diagnosis, host: &str) -> bool {
    let mut steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
    steps.any(|step| step.command == Some(format!("etcd-triage collect --ssh {host}")))
}

#[test]
fn the_answers_of_sound_members_raise_nothing_and_add_no_member() {
    let bundle = Bundle::new(&[1, 2, 3]).answers(2, ON_TIME).answers(3, ON_TIME).vars(2, "");
    let diagnosis = bundle.diagnose();
    assert_eq!(active(&diagnosis), [""; 0]);
    assert_eq!(diagnosis.members.len(), 3);
}

#[test]
fn a_timeout_of_curl_alone_does_not_make_a_healthy_member_fail() {
    let diagnosis = Bundle::new(&[1, 2, 3]).answers(2, ON_TIME).fails(3, HUNG).diagnose();
    assert_eq!(active(&diagnosis), [""; 0]);
}

#[test]
fn a_stopped_member_differs_from_a_paused_one_and_from_one_out_of_reach() {
    for (error, words) in [
        (REFUSED, "m3 is down"),
        (HUNG, "m3 accepts connections but does not answer"),
        (TIMED_OUT, "does not show whether etcd is running"),
    ] {
        let diagnosis = Bundle::new(&[1, 2]).answers(2, ON_TIME).fails(3, error).diagnose();
        assert_eq!(active(&diagnosis), ["member.down m3"]);
        assert_says(&diagnosis, words);
        assert_eq!(diagnosis.members.len(), 3);
        assert!(collects(&diagnosis, "10.0.0.3"), "{error}");
    }
}

#[test]
fn two_paused_members_are_an_outage_but_two_out_of_reach_may_be_the_own_network() {
    let paused = Bundle::new(&[]).fails(2, HUNG).fails(3, HUNG).diagnose();
    assert_eq!(paused.verdict.impact, Impact::Outage);
    assert!(active(&paused).contains(&"quorum.lost m2,m3".to_owned()), "{:?}", active(&paused));
    let leaderless = r#"{"health":"false","reason":"RAFT NO LEADER"}"#;
    let own =
        Bundle::new(&[]).with("http/health.json", "curl https://10.0.0.1:2379/health", leaderless);
    let unreached = own.fails(2, TIMED_OUT).fails(3, TIMED_OUT).diagnose();
    assert_eq!(unreached.verdict.impact, Impact::Unknown);
    assert_eq!(active(&unreached), ["net.partition m1"]);
}

#[test]
fn a_member_that_answers_only_its_peers_has_a_blocked_client_port() {
    for (error, words) in [(TIMED_OUT, "blocks the client port"), (REFUSED, "port 2379 refuses")] {
        let bundle = Bundle::new(&[1, 2]).answers(2, ON_TIME).answers(3, ON_TIME);
        let diagnosis = bundle.client(3, error).diagnose();
        assert_eq!(active(&diagnosis), ["net.partition m3"]);
        assert_says(&diagnosis, words);
    }
}

#[test]
fn a_blocked_client_port_stays_named_beside_its_own_host_unless_connections_wait() {
    for (waiting, is_blocked) in [(0, true), (129, false)] {
        let log = "2026-03-09T10:00:00+0000 m3 etcd[81]: ready to serve client requests\n";
        let row =
            format!("LISTEN {waiting} 128 10.0.0.3:2379 *:* users:((\"etcd\",pid=81,fd=6))\n");
        let bundle = Bundle::new(&[1, 2]).answers(2, ON_TIME).answers(3, ON_TIME);
        let diagnosis = bundle
            .client(3, TIMED_OUT)
            .with("m3:journal/etcd.log", "journalctl -u etcd", log)
            .with("m3:host/listeners.txt", "ss -lntp", &row)
            .diagnose();
        assert_eq!(diagnosis.verdict.headline.contains("blocks the client port"), is_blocked);
    }
}

#[test]
fn the_clock_that_differs_from_the_majority_is_named() {
    for (second, third, words) in [
        (ON_TIME, "10:30:30.500", "m3 is up to 30 s ahead"),
        ("10:30:30.500", "10:30:30.500", "m1 is up to 30 s behind"),
    ] {
        assert_says(
            &Bundle::new(&[1, 2, 3]).answers(2, second).answers(3, third).diagnose(),
            words,
        );
    }
}

#[test]
fn published_flags_are_compared_between_members() {
    let bundle = Bundle::new(&[1, 2, 3]).vars(2, "").vars(3, "--election-timeout=5000");
    let with_own_default = bundle.with(
        "host/etcd-config.txt",
        "cat /etc/etcd/etcd.conf",
        "ETCD_ELECTION_TIMEOUT=1000\n",
    );
    assert_eq!(active(&with_own_default.diagnose()), ["config.heartbeat m3"]);
}

#[test]
fn a_slow_disk_is_named_and_quoted_with_the_member_that_was_asked() {
    let sample = |count: u32| {
        let name = "etcd_disk_wal_fsync_duration_seconds";
        let bucket = |(le, n)| format!("{name}_bucket{{le=\"{le}\"}} {n}\n");
        let buckets = [("0.008", 0), ("0.256", 0), ("0.512", count), ("+Inf", count)].map(bucket);
        format!("{}{name}_sum {}\n{name}_count {count}\n", buckets.concat(), count * 3 / 10)
    };
    let diagnosis = Bundle::new(&[1, 2, 3]).metrics(2, [&sample(200), &sample(400)]).diagnose();
    assert_eq!(active(&diagnosis), ["disk.slow-fsync m2"]);
    let quoted = &diagnosis.findings[0].evidence[0];
    assert_eq!(quoted.member.as_ref().map(|key| key.raw()), Some("m2"));
    assert!(collects(&diagnosis, "10.0.0.2"));
}

#[test]
fn a_member_that_receives_nothing_of_what_its_leader_sends_has_no_link_to_it() {
    let leader = |bytes: u32| {
        format!(
            "etcd_server_is_leader 1\netcd_network_peer_sent_bytes_total{{To=\"3d01e4\"}} {bytes}\n"
        )
    };
    let follower = |bytes: u32| {
        format!(
            "etcd_server_has_leader 0\n\
             etcd_network_peer_received_bytes_total{{From=\"2d01e4\"}} {bytes}\n"
        )
    };
    let is_cut = |received: u32| {
        let bundle = Bundle::new(&[1, 2]).answers(2, ON_TIME).answers(3, ON_TIME);
        let bundle = bundle.metrics(2, [&leader(500), &leader(900)]);
        let diagnosis = bundle.metrics(3, [&follower(500), &follower(received)]).diagnose();
        active(&diagnosis).contains(&"net.partition m3".to_owned())
    };
    assert!(is_cut(500));
    assert!(!is_cut(900));
}

#[test]
fn the_trace_of_a_peer_url_gives_the_members_and_the_certificate() {
    let member =
        |n: u8| format!(r#"{{"id":{n},"peerURLs":["https://10.0.0.{n}:2380"],"name":"m{n}"}}"#);
    let list = [1, 2, 3].map(member).join(",");
    let trace = format!(
        "*   Trying 10.0.0.2:2380...\n*  subject: CN=etcd-peer\n\
         *  expire date: Mar  1 00:00:00 2026 GMT\n> GET /members HTTP/1.1\n\
         < X-Etcd-Cluster-Id: c1\n[{list}]* Connection #0 left intact\n"
    );
    let command = "curl -v https://10.0.0.2:2380/members";
    let bundle =
        Bundle(BTreeMap::new()).with("http/peer-members-10.0.0.2_2380.txt", command, &trace);
    let diagnosis = bundle.diagnose();
    assert_eq!(diagnosis.members.len(), 3);
    assert_eq!(active(&diagnosis), ["tls.expired m2"]);
}

#[test]
fn the_steps_of_a_known_cause_lead_to_the_log_of_another_member_that_is_down() {
    let alarm = "memberID:1901028 alarm:NOSPACE\n";
    let bundle = Bundle::new(&[]).answers(2, ON_TIME).fails(3, REFUSED);
    let mut diagnosis = bundle.with("etcdctl/alarms.txt", "etcdctl alarm list", alarm).diagnose();
    let primary = diagnosis.verdict.primary;
    diagnosis.findings.retain(|finding| Some(finding.code) == primary);
    assert_eq!(diagnosis.findings[0].code.as_str(), "db.quota-exceeded");
    assert!(collects(&diagnosis, "10.0.0.3"));
}

#[test]
fn a_member_of_another_cluster_is_not_named_again_by_its_new_id() {
    let log = r#"{"level":"warn","ts":"2026-03-09T10:29:58.613Z","caller":"rafthttp/http.go:502","msg":"request cluster ID mismatch","local-member-id":"1d01e4","local-member-cluster-id":"7d9d33","remote-peer-server-name":"9c44d1","remote-peer-cluster-id":"51aa02"}
{"level":"warn","ts":"2026-03-09T10:29:58.713Z","caller":"rafthttp/stream.go:653","msg":"request sent was ignored by remote peer due to cluster ID mismatch","remote-peer-id":"3d01e4","remote-peer-cluster-id":"51aa02","local-member-id":"1d01e4","local-member-cluster-id":"7d9d33","error":"cluster ID mismatch"}
"#;
    let bundle = Bundle::new(&[1, 2]).with("journal/etcd.log", "journalctl -u etcd", log);
    let found = active(&bundle.diagnose());
    assert!(found.contains(&"member.mismatch m3".to_owned()), "{found:?}");
}

#[test]
fn the_bundle_of_the_script_asks_for_the_host_of_a_member_that_is_down() {
    let bundle = Bundle::new(&[1, 2]).answers(2, ON_TIME).fails(3, REFUSED);
    let diagnosis = bundle.diagnose_as_of("etcd-triage script");
    let step = &diagnosis.findings[0].steps[0];
    assert_eq!(step.command.as_deref(), Some("etcd-triage collect"));
    assert!(step.step.contains("logs of m3") && step.step.contains("same script"), "{step:?}");
}
