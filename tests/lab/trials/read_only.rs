//! Recognises commands that change nothing. The words of their step are under trial, and do not count.

/// The first words of commands that only read, or only write a bundle.
const READERS: &str = "etcd-triage, export, cat, ls, df, du, grep, head, tail, sort, ps, top, free, \
    ss, ping, getent, findmnt, lsblk, stat, uptime, vmstat, iostat, journalctl -u, journalctl -k, \
    systemctl status, systemctl cat, systemctl show, systemctl is-active, systemctl list-timers, \
    docker ps, docker logs, docker inspect, crictl ps, crictl logs, iptables -S, nft list, \
    etcdctl endpoint, etcdctl member list, etcdctl alarm list";

/// Whether a command line surely leaves the hosts as they are. In doubt, it does not.
pub(super) fn is_read_only(command: &str) -> bool {
    let command = command.replace("\\\n", " ").replace("2>&1", "").replace("2>/dev/null", "");
    let reads = |part: &str| {
        let words: Vec<&str> = part.split_whitespace().skip_while(|it| *it == "sudo").collect();
        let begins = |reader: &str| words.starts_with(&reader.split(' ').collect::<Vec<_>>());
        words.is_empty() || READERS.split(", ").any(begins)
    };
    !command.contains(['>', '`', '(']) && command.split(['|', '&', ';', '\n']).all(reads)
}

#[test]
fn only_known_readers_spare_the_reboot() {
    assert!(is_read_only("sudo docker logs \\\n  etcd 2>&1 | tail -n 5"));
    for command in ["ls && rm a", "cat a >b", "ls $(rm a)", "etcdctl alarm disarm", "ssh db-1"] {
        assert!(!is_read_only(command), "{command}");
    }
}
