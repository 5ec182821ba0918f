//! Recognises commands that change nothing. The words of their step are under trial, and do not count.

/// The first words of commands that only read, or only write a bundle.
const READERS: &str = "etcd-triage, export, cat, ls, df, du, grep, head, tail, sort, ps, top, free, \
    ss, ping, getent, findmnt, lsblk, stat, uptime, vmstat, iostat, journalctl -u, journalctl -k, \
    systemctl status, systemctl cat, systemctl show, systemctl is-active, systemctl list-timers, \
    docker ps, docker logs, docker inspect, crictl ps, crictl logs, iptables -S, nft list, \
    journalctl _TRANSPORT=kernel, ip -s link, ip -s -s link, ip -brief address, iptables-save, \
    pgrep, uniq, namei, sha256sum, resolvectl status, openssl x509 -noout, \
    etcdctl endpoint, etcdctl member list, etcdctl alarm list";

/// Whether a command line surely leaves the hosts as they are. In doubt, it does not.
pub(super) fn is_read_only(command: &str) -> bool {
    let command = command.replace("\\\n", " ").replace("2>&1", "").replace("2>/dev/null", "");
    // The output of a substitution becomes a word that no reader begins with.
    let command = without_literals(&command).replace("$(", "_;");
    let reads = |part: &str| {
        let is_prefix = |word: &&str| *word == "sudo" || word.starts_with("ETCDCTL_");
        let words = part.split_whitespace().skip_while(is_prefix);
        let words: Vec<&str> = words.filter(|word| !word.starts_with("--endpoints=")).collect();
        let begins = |reader: &str| words.starts_with(&reader.split(' ').collect::<Vec<_>>());
        words.is_empty() || READERS.split(", ").any(begins)
    };
    !command.contains(['>', '`', '(']) && command.split(['|', '&', ';', '\n']).all(reads)
}

/// Replaces each text in single quotes, such as a pattern of grep. Double quotes and escapes can
/// make an apostrophe an ordinary character, so a line with them stays as it is.
fn without_literals(command: &str) -> String {
    if command.contains(['"', '\\']) {
        return command.to_owned();
    }
    command.split('\'').step_by(2).collect::<Vec<_>>().join("_")
}

#[test]
fn only_known_readers_spare_the_reboot() {
    assert!(is_read_only("sudo docker logs \\\n  etcd 2>&1 | tail -n 5"));
    for command in ["ls && rm a", "cat a >b", "ls $(rm a)", "etcdctl alarm disarm", "ssh db-1"] {
        assert!(!is_read_only(command), "{command}");
    }
}

#[test]
fn patterns_variables_and_substitutions_hide_neither_a_reader_nor_a_change() {
    assert!(is_read_only("journalctl _TRANSPORT=kernel | grep -E 'oom|removed (a|b)'"));
    assert!(is_read_only("ETCDCTL_API=3 etcdctl --endpoints=a:2379 endpoint health"));
    assert!(is_read_only("crictl logs $(crictl ps --name '^etcd$' -q)"));
    for command in ["$(cat a)", "'rm' a", "ETCDCTL_API=3 etcdctl defrag", "ls \"'\"; rm a"] {
        assert!(!is_read_only(command), "{command}");
    }
}
