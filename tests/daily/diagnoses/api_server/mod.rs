//! Tests what reports say about a Kubernetes API server as etcd's client.

mod certificate;
mod figures;
mod log_alone;
mod resources;
mod state;

use std::collections::BTreeMap;

use etcd_triage::diagnosis::{Diagnosis, Finding};

use crate::analysis::diagnose_files;

const FLAGS: &str = "host/kube-apiserver-flags.txt";
const LOG: &str = "logs/kube-apiserver-container.log";
const ETCD_LOG: &str = "logs/etcd-container.log";
const CERTIFICATE: &str = "host/certificate-apiserver-client.txt";
const VERIFICATION: &str = "host/certificate-apiserver-verify.txt";

const STARTS: &str = "I0309 10:00:00.000000       1 server.go:150] Version: v1.34.3";
const SERVES: &str =
    "I0309 10:00:00.000000       1 secure_serving.go:211] Serving securely on [::]:6443";
const EXITS: &str = "F0309 10:00:00.000000       1 instance.go:232] Error creating leases: error \
    creating storage factory: context deadline exceeded";

/// The bundle of a kubeadm host, collected at 10:30:00. At first nothing is wrong with it.
struct Bundle(BTreeMap<&'static str, String>);

impl Bundle {
    fn new() -> Self {
        let healthy = |n| {
            format!(
                "https://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2ms\n"
            )
        };
        let member = |n| {
            format!(
                "{n}d01e4, started, m{n}, https://10.0.0.{n}:2380, https://10.0.0.{n}:2379, false\n"
            )
        };
        let ps = "USER PID PPID STAT STARTED RSS %CPU COMMAND\n\
            root 81 1 Ssl Mon Mar  9 09:00:00 2026 43556 0.2 etcd --name=m1 \
            --advertise-client-urls=https://10.0.0.1:2379 --data-dir=/var/lib/etcd \
            --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt\n";
        let ready = r#"{"level":"info","ts":"2026-03-09T09:00:01.000Z","caller":"embed/serve.go:103","msg":"ready to serve client requests"}"#;
        Self(BTreeMap::new())
            .with("etcdctl/endpoint-health-cluster.txt", (1..=3).map(healthy).collect::<String>())
            .with("etcdctl/member-list.txt", (1..=3).map(member).collect::<String>())
            .with("host/ps.txt", ps)
            .with(FLAGS, "kube-apiserver\n--etcd-servers=https://127.0.0.1:2379\n")
            .with(VERIFICATION, "/etc/kubernetes/pki/apiserver-etcd-client.crt: OK\n")
            .valid("Jan  1 00:00:00 2026", "Jan  1 00:00:00 2027")
            .running(true)
            .logs(ETCD_LOG, "09:00:01", ready)
            .logs(LOG, "09:00:02", STARTS)
            .logs(LOG, "09:00:05", SERVES)
    }

    fn with(mut self, path: &'static str, text: impl Into<String>) -> Self {
        self.0.insert(path, text.into());
        self
    }

    fn without(mut self, path: &str) -> Self {
        self.0.remove(path);
        self
    }

    fn logs(mut self, path: &'static str, time: &str, line: &str) -> Self {
        let line = format!("2026-03-09T{time}.100000000Z stderr F {line}\n");
        self.0.entry(path).or_default().push_str(&line);
        self
    }

    fn valid(self, from: &str, to: &str) -> Self {
        let names = "subject=CN = m1\nissuer=CN = etcd-ca";
        self.with(CERTIFICATE, format!("{names}\nnotBefore={from} GMT\nnotAfter={to} GMT\n"))
    }

    fn running(self, runs: bool) -> Self {
        let row =
            if runs { "7 Ssl Mon Mar  9 09:00:02 2026 01:29:58 kube-apiserver\n" } else { "" };
        self.with("host/kube-apiserver-ps.txt", format!("PID STAT STARTED ELAPSED COMMAND\n{row}"))
    }

    /// Adds attempts of the API server to connect, at three times of a minute.
    fn cannot_connect(self, minute: &str, address: &str, error: &str) -> Self {
        let line = format!(
            "W0309 10:00:00.000000       1 logging.go:55] [core] grpc: addrConn.createTransport \
             failed to connect to {{Addr: \"{address}\", ServerName: \"{address}\", }}. Err: \
             connection error: desc = \"{error}\""
        );
        (["35", "45", "55"].iter())
            .fold(self, |bundle, second| bundle.logs(LOG, &format!("{minute}:{second}"), &line))
    }

    fn diagnose(&self) -> Diagnosis {
        let path = |name: &str| format!("nodes/m1/{name}");
        let row = |name: &&str| {
            let (kind, argv) = match *name {
                "etcdctl/endpoint-health-cluster.txt" => {
                    ("etcdctl", vec!["etcdctl", "endpoint", "health", "--cluster"])
                }
                _ => ("host", vec!["cat", name]),
            };
            let row = serde_json::json!({
                "path": path(name), "kind": kind, "argv": argv, "state": "collected",
                "exit_code": 0, "started": "2026-03-09T10:30:00Z",
            });
            row.to_string()
        };
        let manifest = format!(
            "{{\"format\":\"etcd-triage/bundle/1.0\",\"collection\":\"00000000000000a1\",\
             \"host\":\"m1\",\"started\":\"2026-03-09T10:30:00Z\",\
             \"finished\":\"2026-03-09T10:30:15Z\",\"rows\":[\n{}\n]}}\n",
            self.0.keys().map(row).collect::<Vec<_>>().join(",\n")
        );
        let mut files = vec![("manifest.json".to_owned(), manifest)];
        files.extend(self.0.iter().map(|(name, text)| (path(name), text.clone())));
        diagnose_files(&files)
    }
}

fn primary(diagnosis: &Diagnosis) -> &str {
    diagnosis.verdict.primary.map_or("none", |code| code.as_str())
}

#[expect(clippy::panic, reason = "a missing finding fails the test")]
fn finding<'d>(diagnosis: &'d Diagnosis, code: &str) -> &'d Finding {
    let found = diagnosis.findings.iter().find(|finding| finding.code.as_str() == code);
    found.unwrap_or_else(|| panic!("no {code}, but {}", primary(diagnosis)))
}

fn commands(finding: &Finding) -> Vec<&str> {
    finding.steps.iter().filter_map(|step| step.command.as_deref()).collect()
}

/// Returns the effect and the state of each client.
fn clients(diagnosis: &Diagnosis) -> Vec<(&str, &str)> {
    diagnosis.verdict.clients.iter().map(|row| (row.effect, row.state)).collect()
}
