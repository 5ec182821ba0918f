//! Tests names, routes, proxies and lists that lead somewhere else than to the members.

use etcd_triage::diagnosis::Diagnosis;

use super::other_members::{Bundle, active, assert_says};

const LIST: [&str; 2] = ["etcdctl/member-list.txt", "etcdctl member list"];
const HEALTH: [&str; 2] = ["etcdctl/health.txt", "etcdctl endpoint health --cluster"];
const PASSED: &str = "is healthy: successfully committed proposal: took = 2ms\n";

fn for_all(line: &str) -> String {
    ["1", "2", "3"].map(|n| line.replace('#', n)).concat()
}

/// Returns a healthy cluster with names in its URLs, whose m1 listens at `bound`.
fn with_names(bound: &str) -> Bundle {
    let list = for_all("#d01e4, started, m#, https://m#:2380, https://m#:2379, false\n");
    let row =
        |port: u16| format!("LISTEN 0 128 {bound}:{port} *:* users:((\"etcd\",pid=81,fd=6))\n");
    Bundle::new(&[])
        .with(LIST[0], LIST[1], &list)
        .with(HEALTH[0], HEALTH[1], &for_all(&format!("https://m#:2379 {PASSED}")))
        .with("host/ps.txt", "ps -C etcd", "USER PID STAT %CPU COMMAND\nroot 81 Ssl 0.2 etcd\n")
        .with("host/listeners.txt", "ss -lntp", &[2379, 2380].map(row).concat())
}

/// Adds the log in which m1 keeps failing to reach these peers. `#` is the number of each.
fn with_errors(bundle: Bundle, peers: &[&str], error: &str) -> Bundle {
    let line = |second: u8| {
        format!(
            "2026-03-09T10:29:{second}+0000 m1 etcd[81]: health check for peer #d01e4 could not \
             connect: {error}\n"
        )
    };
    let lines = [49, 54, 59].map(line);
    let log: String =
        lines.iter().flat_map(|line| peers.iter().map(move |n| line.replace('#', n))).collect();
    bundle.with("journal/etcd.log", "journalctl -u etcd", &log)
}

fn runs(diagnosis: &Diagnosis, words: &str) -> bool {
    let mut steps = diagnosis.findings.iter().take(1).flat_map(|finding| &finding.steps);
    steps.any(|step| step.command.as_ref().is_some_and(|command| command.contains(words)))
}

#[test]
fn an_own_name_is_blamed_only_if_its_address_cannot_lead_to_the_listener() {
    for (bound, dialed, is_wrong) in [
        ("10.0.0.1", "127.0.1.1", true),
        ("10.0.0.1", "10.0.0.77", true),
        ("[fd00::1]", "[::1]", true),
        ("10.0.0.1", "10.0.0.1", false),
        ("10.0.0.1", "192.0.2.1", false),
        ("0.0.0.0", "127.0.1.1", false),
        ("127.0.0.1", "10.0.0.1", false),
    ] {
        let health = format!(
            "https://m1:2379 is unhealthy: failed to connect: dial tcp {dialed}:2379: connect: \
             connection refused\nhttps://m2:2379 {PASSED}https://m3:2379 {PASSED}"
        );
        let bundle = with_names(bound).with(HEALTH[0], HEALTH[1], &health);
        let is_blamed =
            |it: &Bundle| active(&it.diagnose()).iter().any(|it| it == "dns.failure m1");
        // A name on loopback is Debian's default, and no fault until a local client fails.
        assert_eq!(is_blamed(&bundle), dialed == "10.0.0.77", "{bound} {dialed}");
        let errors = for_all("2026-03-09T10:29:4#+0000 m1 shop.service: connection refused\n");
        let errors = errors.replace(":42+", ":50+").replace(":43+", ":59+");
        let bundle = bundle.with("host/client-errors.txt", "journalctl -o json", &errors);
        assert_eq!(is_blamed(&bundle), is_wrong, "{bound} {dialed}");
    }
}

#[test]
fn the_name_of_a_peer_on_loopback_is_blamed_on_the_host_that_dials() {
    let error = "dial tcp 127.0.1.1:2380: connect: connection refused";
    let diagnosis = with_errors(with_names("10.0.0.1"), &["2"], error).diagnose();
    assert_says(&diagnosis, "On m1, the name m2 resolves to 127.0.1.1");
}

#[test]
fn the_name_of_a_peer_is_outdated_if_all_peers_connect_from_elsewhere() {
    let row =
        |n: u8| format!("ESTAB 0 0 10.0.0.1:2380 10.0.0.{n}:41000\n\t cubic rto:204 rtt:1/1\n");
    for (dialed, is_wrong) in [("10.0.0.77", true), ("10.0.0.2", false), ("192.0.2.2", false)] {
        let error = format!("dial tcp {dialed}:2380: i/o timeout");
        let diagnosis = with_errors(with_names("10.0.0.1"), &["2"], &error)
            .with("host/peer-connections-2.txt", "ss -tni", &[2, 3].map(row).concat())
            .diagnose();
        assert_eq!(
            active(&diagnosis).iter().any(|it| it == "dns.failure m1"),
            is_wrong,
            "{dialed}"
        );
    }
}

#[test]
fn a_cut_names_the_route_or_the_full_table_that_the_host_shows() {
    let cut = |error: &str| {
        with_errors(Bundle::new(&[]), &["2", "3"], &format!("dial tcp 10.0.0.#:2380: {error}"))
    };
    assert_says(&cut("connect: invalid argument").diagnose(), "the route to them");
    assert_says(&cut("connect: permission denied").diagnose(), "its own host forbids it");
    for (day, is_named) in [("09", true), ("02", false)] {
        let line = format!(
            "2026-03-{day}T10:29:58+0000 m1 kernel: nf_conntrack: table full, dropping packet\n"
        );
        let diagnosis =
            cut("i/o timeout").with("journal/kernel.log", "journalctl -k", &line).diagnose();
        assert_eq!(diagnosis.verdict.headline.contains("tracking table"), is_named);
    }
}

#[test]
fn the_proxy_of_one_member_leads_to_the_others_if_they_fail_too() {
    let asks = |healthy: &[u8]| {
        let diagnosis = with_errors(Bundle::new(healthy), &["2", "3"], "Forbidden").diagnose();
        assert_says(&diagnosis, "m1 connects to the other members through an HTTP proxy");
        runs(&diagnosis, "--ssh 10.0.0.2,10.0.0.3")
    };
    assert!(asks(&[]));
    assert!(!asks(&[2, 3]));
}

#[test]
fn a_new_member_gets_the_initial_cluster_of_the_member_list() {
    let list =
        for_all("#d01e4, started, m#, https://10.0.0.#:2380, https://10.0.0.#:2379, false\n");
    let list = list.replace("started, m1", "unstarted, ").replace("https://10.0.0.1:2379", "");
    let right = for_all("m#=https://10.0.0.#:2380,");
    let log = format!(
        r#"{{"level":"info","ts":"2026-03-09T10:29:58.000Z","msg":"starting an etcd server","etcd-version":"3.5.30","name":"m1","initial-advertise-peer-urls":["https://10.0.0.1:2380"],"initial-cluster":"{right}m9=https://10.0.0.9:2380","initial-cluster-state":"existing"}}
{{"level":"fatal","ts":"2026-03-09T10:29:59.000Z","msg":"discovery failed","error":"error validating peerURLs {{}}: member count is unequal"}}
"#
    );
    let diagnosis = Bundle::new(&[2, 3])
        .with(LIST[0], LIST[1], &list)
        .with("host/ps.txt", "ps -C etcd", "USER PID STAT %CPU COMMAND\n")
        .with("journal/etcd.log", "journalctl -u etcd", &log)
        .diagnose();
    assert_says(&diagnosis, "The cluster does not have m9=https://10.0.0.9:2380.");
    assert!(!runs(&diagnosis, "member add"));
    assert!(diagnosis.members.iter().all(|row| row.key.raw() != "m9"));
}

/// Returns a single member that runs under systemd, and whose health check times out.
fn timing_out(host: &str, warning: &str) -> Bundle {
    let url = format!("https://{host}:2379");
    let list = format!("1d01e4, started, m1, https://10.0.0.1:2380, {url}, false\n");
    let warning = format!(
        "{{\"level\":\"warn\",\"msg\":\"retrying of unary invoker failed\",\
         \"target\":\"etcd-endpoints://0xc0003b4000/{host}:2379\",\
         \"error\":\"rpc error: code = DeadlineExceeded desc = {warning}\"}}"
    );
    let health = format!(
        "{warning}\n{url} is unhealthy: failed to commit proposal: context deadline exceeded\n"
    );
    let ps = format!(
        "USER PID STAT %CPU COMMAND\nroot 81 Ssl 0.2 etcd --name=m1 --advertise-client-urls={url}\n"
    );
    let log = "2026-03-09T10:00:00+0000 m1 etcd[81]: ready to serve client requests\n";
    let unit = "Id=etcd.service\nLoadState=loaded\nActiveState=active\n";
    Bundle::new(&[])
        .with(LIST[0], LIST[1], &list)
        .with(HEALTH[0], HEALTH[1], &health)
        .with("host/ps.txt", "ps -C etcd", &ps)
        .with("host/supervisor.txt", "systemctl show etcd", unit)
        .with("journal/etcd.log", "journalctl -u etcd", &log.repeat(2))
}

#[test]
fn the_threads_of_a_silent_process_are_asked_for_unless_the_connection_failed() {
    let asks = |warning: &str| {
        let diagnosis = timing_out("10.0.0.1", warning).diagnose();
        diagnosis.undecided.iter().any(|gap| gap.ask.starts_with("ps -L"))
    };
    assert!(asks("context deadline exceeded"));
    assert!(!asks("connection error: dial tcp 10.0.0.1:2379: i/o timeout"));
}

#[test]
fn a_name_that_does_not_resolve_is_blamed_only_if_the_member_advertises_it() {
    let with = |name: &str| {
        let error =
            format!("connection error: dial tcp: lookup {name} on 10.0.0.53:53: no such host");
        timing_out("m1.new.example", &error).diagnose()
    };
    assert_says(&with("m1.new.example"), "advertised client URL of m1");
    assert!(!with("typo.example").verdict.headline.contains("advertised"));
}

#[test]
fn a_failed_dial_speaks_only_for_its_port_and_that_port_is_tested() {
    let line = "2026-03-09T10:00:00+0000 m1 etcd[81]: WARNING: [core] grpc: addrConn.createTransport \
        failed to connect to {10.0.0.1:2379}. Err: connection error: desc = \"transport: Error while \
        dialing: dial tcp 10.0.0.1:2379: connect: no route to host\"\n";
    let diagnosis = crate::analysis::diagnose_file("etcd.log", line);
    assert_says(&diagnosis, "10.0.0.1 cannot be reached over the network on port 2379.");
    let steps = format!("{:?}", diagnosis.findings[0].steps);
    assert!(steps.contains("10.0.0.1 2379") && steps.contains("NAT rule"), "{steps}");
}

#[test]
fn members_are_not_counted_as_unhealthy_if_no_check_got_past_the_lookup() {
    let healthy = |error: &str| timing_out("m1.example", error).diagnose().cluster.unwrap().healthy;
    let lookup = "connection error: dial tcp: lookup m1.example on 10.0.0.53:53: no such host";
    assert_eq!(healthy(lookup), None);
    assert_eq!(healthy("context deadline exceeded"), Some(0));
}
