//! The clients of a run: a light load, and large lists.

use super::host::Host;
use crate::{
    bare::{cluster::Cluster, task::Task},
    base::program::describe_output,
};

/// The keys that large lists return: 12,000 of 1 KiB.
const TRANSACTIONS: usize = 100;
const KEYS_PER_TRANSACTION: usize = 120;
const VALUE_BYTES: usize = 1024;

/// Starts two writes and one read a second through each member.
pub(super) fn start_load(cluster: &Cluster, host: &Host) -> Vec<Task> {
    let requests =
        [("range", 1, r#"{"key":"bG9hZA=="}"#), ("put", 2, r#"{"key":"bG9hZA==","value":"dmFs"}"#)];
    // One curl keeps its connection, which costs far less than a process for each request.
    let start = |at: usize, (request, rate, body): (&str, u32, &str)| {
        let (tls, url) = (cluster.curl_tls().join(" "), cluster.url(at));
        host.start(&host.preferred(&format!(
            "curl -s -m 5 --rate {rate}/s {tls} -d '{body}' \
             '{url}/v3/kv/{request}?n=[1-100000]' >/dev/null"
        )))
    };
    (0..cluster.members.len()).flat_map(|at| requests.map(|request| start(at, request))).collect()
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
