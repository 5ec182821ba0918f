//! Plain etcd as a unit of systemd, under a user of its own.

use super::hosts::Hosts;

/// Writes the unit on each host and starts it.
pub(super) fn install(hosts: &Hosts, flags: &[&str]) {
    for (member_index, node) in hosts.nodes.iter().enumerate() {
        let (name, data, client, peer) = (
            node.name(),
            hosts.data_dir(),
            hosts.url(member_index, 2379),
            hosts.url(member_index, 2380),
        );
        let cluster = hosts.initial_cluster(hosts.nodes.len());
        let flags: String = flags.iter().map(|flag| format!("  {flag} \\\n")).collect();
        let unit = format!(
            r"[Unit]
Description=etcd key-value store

[Service]
Type=notify
User=etcd
ExecStart=/usr/local/bin/etcd \
  --name={name} \
  --data-dir={data} \
  --listen-client-urls={client},http://127.0.0.1:2379 \
  --advertise-client-urls={client} \
  --listen-peer-urls={peer} \
  --initial-advertise-peer-urls={peer} \
  --initial-cluster={cluster} \
  --initial-cluster-state=new \
  --initial-cluster-token=etcd-lab \
{flags}  --snapshot-count=10000
Restart=on-failure
RestartSec=5

[Install]
WantedBy=multi-user.target
"
        );
        node.write("/etc/systemd/system/etcd.service", unit.as_bytes());
        node.shell(&format!(
            "echo etcd:x:997:997::{data}:/usr/sbin/nologin >>/etc/passwd; echo etcd:x:997: >>/etc/group; chown etcd: {data}
             mkdir -p /run/systemd/system; systemctl daemon-reload; systemctl start --no-block etcd"
        ));
    }
}
