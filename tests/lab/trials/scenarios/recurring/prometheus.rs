//! A Prometheus on the clients' host, which scrapes all members.

use serde_json::json;

use super::host::Host;
use crate::bare::{cluster::Cluster, task::Task};

/// The address of Prometheus within its node.
pub(super) const ADDRESS: &str = "127.0.0.1:9090";

/// Starts Prometheus, and waits until it is ready.
pub(super) fn start(cluster: &Cluster, host: &Host, scrape_secs: u64) -> Task {
    let members = cluster.members.iter();
    let targets: Vec<_> = members.map(|member| format!("{}:2379", member.node.address())).collect();
    let mut job = json!({ "job_name": "etcd", "static_configs": [{ "targets": targets }] });
    if let [_, ca, _, cert, _, key] = cluster.curl_tls() {
        job["scheme"] = json!("https");
        job["tls_config"] = json!({ "ca_file": ca, "cert_file": cert, "key_file": key });
    }
    let global = json!({ "scrape_interval": format!("{scrape_secs}s") });
    let settings = json!({ "global": global, "scrape_configs": [job] });
    host.node.write("/etc/prometheus.yml", settings.to_string().as_bytes());
    let task = host.start(&host.preferred(&format!(
        "prometheus --config.file=/etc/prometheus.yml --storage.tsdb.path=/tmp/series \
         --web.listen-address={ADDRESS}"
    )));
    let ready = ["curl", "-sf", &format!("http://{ADDRESS}/-/ready")];
    cluster.await_that("Prometheus", || host.node.run(&ready, &[]).status.success());
    task
}
