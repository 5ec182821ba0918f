//! The clients of a run. Their delays show what happened, independently of the program under trial.

use std::{
    sync::{Arc, Mutex},
    time::Duration,
};

use super::{host::Host, truth::SlowWrite};
use crate::{cluster::Cluster, program::describe_output, task::Task};

/// A write that takes this long is noted.
const SLOW: Duration = Duration::from_millis(100);

/// The keys that large lists return: 12,000 of 1 KiB.
const TRANSACTIONS: usize = 100;
const KEYS_PER_TRANSACTION: usize = 120;
const VALUE_BYTES: usize = 1024;

/// A light load: two writes and one read a second through each member.
pub(super) struct Clients {
    _tasks: Vec<Task>,
    slow: Arc<Mutex<Vec<SlowWrite>>>,
}

impl Clients {
    pub(super) fn start(cluster: &Cluster, host: &Host) -> Self {
        let slow = Arc::<Mutex<Vec<SlowWrite>>>::default();
        let mut tasks = Vec::new();
        for (at, member) in cluster.members.iter().enumerate() {
            // One curl keeps its connection, which costs far less than a process for each request.
            let curl = |request: &str, rate: u32, more: &str| {
                let (tls, url) = (cluster.curl_tls().join(" "), cluster.url(at));
                host.preferred(&format!(
                    "curl -s -m 5 --rate {rate}/s {tls} {more} \
                     '{url}/v3/kv/{request}?n=[1-100000]' >/dev/null"
                ))
            };
            tasks.push(host.start(&curl("range", 1, r#"-d '{"key":"bG9hZA=="}'"#)));
            let put = r#"-d '{"key":"bG9hZA==","value":"dmFs"}' -w '%{stderr}%{time_total}\n'"#;
            let (slow, member) = (Arc::clone(&slow), member.node.name().to_owned());
            let note = move |at_us: u64, _, line: &str| {
                let took = Duration::from_secs_f64(line.parse().unwrap_or_default());
                if took >= SLOW {
                    let ms = u64::try_from(took.as_millis()).expect("curl has a time limit");
                    let write = SlowWrite { member: member.clone(), at_ms: at_us / 1000 - ms, ms };
                    slow.lock().expect("no client failed").push(write);
                }
            };
            let argv = ["sh", "-ec", &curl("put", 2, put)];
            tasks.push(Task::start(&host.node, &argv, &[], Box::new(note), Box::new(|_| {})));
        }
        Self { _tasks: tasks, slow }
    }

    pub(super) fn slow_writes(&self) -> Vec<SlowWrite> {
        self.slow.lock().expect("no client failed").clone()
    }
}

/// Encodes a protobuf field that holds bytes or a message.
fn field(number: u8, content: &[u8]) -> Vec<u8> {
    let (mut bytes, mut length) = (vec![number << 3 | 2], content.len());
    while length >= 0x80 {
        bytes.push(length.to_le_bytes()[0] | 0x80);
        length >>= 7;
    }
    [&bytes, &length.to_le_bytes()[..1], content].concat()
}

/// Stores a gRPC request on the clients' host, and returns the command that sends it. Unlike
/// etcdctl, curl does not decode the answer, so a large list costs the client little.
fn grpc(cluster: &Cluster, member: usize, method: &str, message: &[u8]) -> String {
    let length = u32::try_from(message.len()).expect("a small request").to_be_bytes();
    cluster.client().write(&format!("/tmp/{method}"), &[&[0][..], &length, message].concat());
    format!(
        "curl -sf -m 20 --http2-prior-knowledge {} -H content-type:application/grpc -H te:trailers \
         --data-binary @/tmp/{method} -o /dev/null {}/etcdserverpb.KV/{method}",
        cluster.curl_tls().join(" "),
        cluster.url(member)
    )
}

/// Writes many keys, and returns the command that lists them through a member.
pub(super) fn prepare_lists(cluster: &Cluster, member: usize) -> String {
    for transaction in 0..TRANSACTIONS {
        let put = |number| {
            let key = format!("/orders/{transaction:03}/{number:03}");
            let put = [field(1, key.as_bytes()), field(2, &[b'v'; VALUE_BYTES])].concat();
            field(2, &field(2, &put))
        };
        let puts: Vec<Vec<u8>> = (0..KEYS_PER_TRANSACTION).map(put).collect();
        let argv = ["sh", "-c", &grpc(cluster, member, "Txn", &puts.concat())];
        let output = cluster.client().run(&argv, &[]);
        assert!(output.status.success(), "{}", describe_output(&argv, &output));
    }
    let last = cluster.etcdctl(member, &["get", "--keys-only", "/orders/099/119"]);
    assert!(!last.stdout.is_empty(), "{}", describe_output(&["etcdctl", "get"], &last));
    grpc(cluster, member, "Range", &[field(1, b"/orders/"), field(2, b"/orders0")].concat())
}
