//! Whether a line is about etcd. In a host's journal all programs write, and fail in the same words of Go and of the kernel.

/// What gRPC says of a server that it reaches over TLS: of what a cluster runs, only etcd is asked so.
pub const HANDSHAKE: &str = "transport: authentication handshake failed";

/// How etcd begins what it says of a connection that it refuses, within other programs too.
pub const REJECTS: &str = "rejected connection from";

/// Whether a line that is spelt plainly names etcd, or what stores its data there.
pub fn is_of_etcd(line: &str) -> bool {
    const NAMES: [&str; 12] =
        ["etcd", ":2379", ":2380", ":4001", ":7001", "/registry/", "raft", "k3s", "rke2", "k0s", HANDSHAKE, REJECTS];
    let words = behind_host(line).unwrap_or(line);
    NAMES.iter().any(|name| words.contains(name))
}

/// A line of a journal from its program on: hosts are called `etcd-1` and `k3s-server`, whatever runs there.
fn behind_host(line: &str) -> Option<&str> {
    let mut words = line.splitn(5, ' ');
    // `aug 28 09:36:01` or `2026-08-28t09:36:01+0000`
    let time = words.by_ref().take(3).find(|word| word.matches(':').count() >= 2)?;
    let behind = line.split_once(time)?.1.trim_start();
    let (host, rest) = behind.split_once(' ')?;
    let is_host = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte));
    let (program, _) = rest.split_once(' ')?;
    (is_host && (program.ends_with("]:") || program == "kernel:")).then_some(rest)
}

#[test]
fn the_name_of_a_host_makes_no_line_one_about_etcd() {
    for (line, is_it) in [
        ("aug 28 09:36:01 etcd-1 shop[78]: open /etc/shop/key.pem: permission denied", false),
        ("2026-08-28t09:36:01+0000 k3s-1 kernel: out of memory: killed process 7 (java)", false),
        ("aug 28 09:36:01 db-1 etcd[78]: open /x: permission denied", true),
        ("aug 28 09:36:01 etcd-1 shop[78]: dial tcp 10.0.0.1:2379: connection refused", true),
        ("2026/08/28 09:36:01 etcd is gone", true),
    ] {
        assert_eq!(is_of_etcd(line), is_it, "{line}");
    }
}
