//! A second etcd on a member's host changes no diagnosis, and no step names anything of it.

use etcd_triage::diagnosis::{Code, Diagnosis};
use serde_json::{Value, json};

use crate::analysis::diagnose_files;

/// The files of one node, each with the command that printed it.
type Files = Vec<(&'static str, String, String)>;

/// One member of one of the two clusters.
struct Etcd {
    name: String,
    id: u64,
    data_dir: &'static str,
    client: String,
    peer: String,
    /// The id, name and peer URL of each member of its cluster.
    cluster: Vec<(u64, String, String)>,
}

/// Parts of the second etcd's data directory, ports and id.
const MARKS: [&str; 4] = ["/srv/second", ":4002", ":2382", "eeee"];

fn main_etcd(n: u64) -> Etcd {
    let member = |n| (0xa0 + n, format!("db-{n}"), format!("http://10.0.0.{n}:2380"));
    let (id, name, peer) = member(n);
    let client = format!("http://10.0.0.{n}:2379");
    Etcd { name, id, data_dir: "/srv/main", client, peer, cluster: (1..=3).map(member).collect() }
}

fn second_etcd(name: String) -> Etcd {
    let (id, peer) = (0xeeee, "http://127.0.0.1:2382".to_owned());
    let cluster = vec![(id, name.clone(), peer.clone())];
    Etcd {
        name,
        id,
        data_dir: "/srv/second",
        client: "http://127.0.0.1:4002".into(),
        peer,
        cluster,
    }
}

impl Etcd {
    fn initial_cluster(&self) -> String {
        let pairs = self.cluster.iter().map(|(_, name, url)| format!("{name}={url}"));
        pairs.collect::<Vec<_>>().join(",")
    }

    fn arguments(&self) -> Vec<String> {
        vec![
            "/usr/bin/etcd".to_owned(),
            format!("--name={}", self.name),
            format!("--data-dir={}", self.data_dir),
            format!("--advertise-client-urls={}", self.client),
            format!("--initial-advertise-peer-urls={}", self.peer),
            format!("--initial-cluster={}", self.initial_cluster()),
        ]
    }

    fn journal(&self) -> Files {
        let lines = [
            json!({"msg": "Running: ", "args": self.arguments()}),
            json!({"msg": "starting an etcd server", "etcd-version": "3.5.30", "member-initialized": false,
                "name": self.name, "data-dir": self.data_dir, "initial-advertise-peer-urls": [self.peer],
                "initial-cluster": self.initial_cluster()}),
            json!({"msg": "starting local member", "local-member-id": format!("{:x}", self.id), "cluster-id": "c1"}),
            json!({"msg": "ready to serve client requests"}),
        ];
        let line = |fields: &Value| {
            let rest = fields.as_object().into_iter().flatten().filter(|(name, _)| *name != "msg");
            let rest: String = rest.map(|(name, value)| format!(",\"{name}\":{value}")).collect();
            let head =
                r#""level":"info","ts":"2026-03-04T10:00:00.250Z","caller":"embed/etcd.go:1""#;
            format!("{{{head},\"msg\":{}{rest}}}\n", fields["msg"])
        };
        vec![("journal/etcd.log", "journalctl -u etcd".into(), lines.iter().map(line).collect())]
    }

    /// Returns the files about its process. With `has_flags` false, its environment configures it.
    fn process(&self, is_healthy: bool, has_flags: bool) -> Files {
        let Self { client, data_dir, id, .. } = self;
        let command =
            if has_flags { self.arguments().join(" ") } else { "/usr/bin/etcd".to_owned() };
        let ps =
            format!("USER PID PPID STAT RSS %CPU COMMAND\nroot 700 1 Ssl 43000 2.0 {command}\n");
        let members = self.cluster.iter().map(|(id, name, peer)| {
            let client = if *id == self.id { client.clone() } else { peer.replace("2380", "2379") };
            json!({"ID": id, "name": name, "peerURLs": [peer], "clientURLs": [client]})
        });
        let list = format!(
            "{{\"header\":{{\"cluster_id\":{},\"member_id\":{id},\"raft_term\":2}},\"members\":{}}}\n",
            self.cluster.len(),
            members.collect::<Value>()
        );
        let health = if is_healthy {
            format!("{client} is healthy: successfully committed proposal: took = 5ms\n")
        } else {
            let failed = |(member, _, peer): &(u64, String, String)| {
                let url = peer.replace("2380", "2379");
                let error = if member == id {
                    "etcdserver: no leader"
                } else {
                    "dial tcp: connect: connection refused"
                };
                format!("{url} is unhealthy: failed to commit proposal: {error}\n")
            };
            self.cluster.iter().map(failed).collect()
        };
        let listing = format!(
            "{data_dir}/member/wal:\n-rw------- 1 root root 64000000 Mar  4 10:00 0000000000000000-0000000000000000.wal\n"
        );
        let listeners = format!(
            "State Recv-Q Send-Q Local Address:Port Peer Address:Port Process\n\
             LISTEN 0 4096 {} 0.0.0.0:* users:((\"etcd\",pid=700,fd=3))\n",
            client.trim_start_matches("http://")
        );
        let ask = |words: &str| format!("etcdctl --endpoints={client} {words}");
        vec![
            ("host/ps.txt", "ps -p 700".into(), ps),
            ("host/data-dir.txt", format!("ls -lAR {data_dir}"), listing),
            ("host/listeners.txt", "ss -lntp".into(), listeners),
            ("etcdctl/member-list.json", ask("member list -w json"), list),
            ("etcdctl/endpoint-health.txt", ask("endpoint health"), health),
        ]
    }
}

fn diagnose(nodes: &[Files], found: &[&str]) -> Diagnosis {
    let (mut files, mut rows) = (Vec::new(), Vec::new());
    for (n, node) in (1..).zip(nodes) {
        for (below, command, text) in node {
            let (path, argv) =
                (format!("nodes/db-{n}/{below}"), command.split(' ').collect::<Vec<_>>());
            rows.push(
                json!({"path": path, "kind": below.split('/').next(), "argv": argv, "exit_code": 0,
                "state": "collected", "started": "2026-03-04T10:05:00Z"}),
            );
            files.push((path, text.clone()));
        }
    }
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "host": "db-1", "started": "2026-03-04T10:05:00Z",
        "tool": {"name": "etcd-triage", "version": "0.2.0"}, "collection": "1", "found": found, "rows": rows,
    });
    files.push(("manifest.json".to_owned(), format!("{manifest:#}")));
    diagnose_files(&files)
}

/// Returns all that a diagnosis tells the operator to do, and the members that it names.
fn steps_and_members(diagnosis: &Diagnosis) -> String {
    let steps: Vec<_> = diagnosis.findings.iter().map(|it| (&it.steps, &it.members)).collect();
    json!([steps, diagnosis.members]).to_string()
}

#[test]
fn an_etcd_that_runs_beside_a_dead_member_is_not_taken_for_it() {
    for variant in 0..8 {
        let [has_flags, has_same_name, has_journal] = [1, 2, 4].map(|bit| variant & bit == 0);
        let survivor = [main_etcd(3).journal(), main_etcd(3).process(false, true)].concat();
        let dead = |n: u64| if has_journal { main_etcd(n).journal() } else { Vec::new() };
        let beside = |n: u64| {
            let name = if has_same_name { format!("db-{n}") } else { format!("events-{n}") };
            [dead(n), second_etcd(name).process(true, has_flags)].concat()
        };
        let alone = diagnose(&[dead(1), dead(2), survivor.clone()], &[]);
        let mixed = diagnose(&[beside(1), beside(2), survivor], &[]);
        assert_eq!(alone.verdict.primary, Some(Code::QUORUM_LOST), "{}", alone.verdict.headline);
        assert_eq!(
            mixed.verdict.primary, alone.verdict.primary,
            "{variant}: {}",
            mixed.verdict.headline
        );
        let text = steps_and_members(&mixed);
        assert!(!MARKS.iter().any(|mark| text.contains(mark)), "{variant}: {text}");
    }
}

#[test]
fn on_one_host_the_larger_cluster_is_diagnosed_unless_the_other_was_asked_for() {
    let second = second_etcd("events-1".into());
    let beside = [[main_etcd(1).journal(), second.process(true, true)].concat()];
    let unasked = diagnose(&beside, &[]);
    assert_eq!(unasked.verdict.primary, Some(Code::MEMBER_DOWN), "{}", unasked.verdict.headline);
    let text = steps_and_members(&unasked);
    assert!(!MARKS.iter().any(|mark| text.contains(mark)), "{text}");

    let asked = diagnose(&beside, &["endpoints: http://127.0.0.1:4002 (flag)"]);
    let text = steps_and_members(&asked);
    assert!(
        text.contains("events-1") && !text.contains("10.0.0.") && !text.contains("/srv/main"),
        "{text}"
    );

    let with_other_log =
        diagnose(&[[second.journal(), main_etcd(1).process(true, true)].concat()], &[]);
    let text = steps_and_members(&with_other_log);
    assert!(text.contains("10.0.0.1") && !text.contains("events-1"), "{text}");
}

#[test]
fn a_member_that_founded_a_cluster_of_its_own_is_no_second_etcd() {
    let mut founder = main_etcd(1);
    founder.cluster.truncate(1);
    let nodes = [founder.process(true, true), main_etcd(2).process(true, true)];
    let all = json!(diagnose(&nodes, &[])).to_string();
    assert!(!all.contains("another cluster, left out"), "{all}");
}
