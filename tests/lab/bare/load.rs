//! Generates load on a cluster: small writes through etcd's gateway, from the clients' host or from
//! a member.

use std::{fmt::Write as _, sync::Arc};

use crate::{
    bare::{cluster::Cluster, task::Task},
    base::{dice::Dice, program::describe_output},
};

/// The size and rate of the writes.
#[derive(Clone, Copy)]
pub(crate) struct Load {
    /// The number of consecutive writes in a batch.
    pub(crate) batch: u64,
    /// The pause between batches.
    pub(crate) pause_ms: u64,
    /// Bytes of each value.
    pub(crate) value_bytes: u64,
}

/// Writes until the task is dropped, to all of `targets` in turn. It runs in the node of the member
/// `from`.
pub(crate) fn start(
    cluster: &Cluster,
    from: usize,
    targets: &[usize],
    load: Load,
    dice: &mut Dice,
) -> (String, Task) {
    let mut requests = String::new();
    let value_letters = usize::try_from(load.value_bytes / 3 * 4).expect("a small value");
    for number in 0..load.batch {
        let target = targets[dice.index(targets.len())];
        // The gateway expects base64, and any string of base64 letters is valid.
        let letter = char::from(b'a' + u8::try_from(dice.between(0, 25)).expect("a letter"));
        let value = letter.to_string().repeat(value_letters);
        let url = cluster.url(target);
        let (url, request, body) = match cluster.plan().gateway() {
            Some(gateway) => {
                let body = format!(
                    "{{\\\"key\\\":\\\"bG9hZC9r{number:04}\\\",\\\"value\\\":\\\"{value}\\\"}}"
                );
                (format!("{url}{gateway}/kv/put"), "POST", body)
            }
            None => (format!("{url}/v2/keys/load/k{number:04}"), "PUT", format!("value={value}")),
        };
        let next = if number == 0 { "" } else { "next\n" };
        write!(requests, "{next}url = \"{url}\"\nrequest = {request}\ndata = \"{body}\"\noutput = /dev/null\nmax-time = 5\n")
            .expect("a string takes all");
        for pair in cluster.curl_tls().chunks(2) {
            writeln!(requests, "{} = {}", pair[0].trim_start_matches('-'), pair[1])
                .expect("a string takes all");
        }
    }
    let node = &cluster.members[from].node;
    node.write("/tmp/load", requests.as_bytes());
    let seconds = format!("{}.{:03}", load.pause_ms / 1000, load.pause_ms % 1000);
    let script = format!("while :; do curl -s -K /tmp/load; sleep {seconds}; done");
    let task = Task::start(
        &Arc::clone(node),
        &["sh", "-c", &script],
        &[],
        Box::new(|_, _, _| {}),
        Box::new(|_| {}),
    );
    let Load { batch, pause_ms, value_bytes } = load;
    (
        format!(
            "load from here on: rows of {batch} writes of {value_bytes} bytes, {pause_ms} ms between rows"
        ),
        task,
    )
}

/// The result of a series of large writes.
pub(crate) struct Put {
    /// The number of accepted writes.
    pub(crate) taken: u32,
    /// etcdctl's output for the first rejected write, which ends the series.
    pub(crate) refusal: Option<String>,
}

/// Writes up to `most` values of `kib` KiB by way of a member.
pub(crate) fn put_values(cluster: &Cluster, member_index: usize, kib: u64, most: u32) -> Put {
    let node = &cluster.members[member_index].node;
    node.write("/tmp/value", &vec![b'v'; usize::try_from(kib << 10).expect("a small value")]);
    let (api, put) = if cluster.plan().gateway().is_some() { ("3", "put") } else { ("2", "set") };
    let environment = [("ETCDCTL_API", api), ("ETCDCTL_ENDPOINTS", "http://127.0.0.1:2379")];
    for taken in 0..most {
        // Reuse a few keys, so that the log grows but the index does not.
        let command = format!("etcdctl {put} value/{} </tmp/value", taken % 10);
        let output = node.run(&["sh", "-c", &command], &environment);
        if !output.status.success() {
            return Put { taken, refusal: Some(describe_output(&[&command], &output)) };
        }
    }
    Put { taken: most, refusal: None }
}
