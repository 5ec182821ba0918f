//! Tests the faults between running members that a collection measures itself.

use etcd_triage::diagnosis::Impact;

use super::other_members::{Bundle, ON_TIME, active, assert_says};

const NO_ANSWER: &str = "curl: (28) Operation timed out after 5004 milliseconds with 0 bytes";

fn sound() -> Bundle {
    Bundle::new(&[1, 2, 3]).answers(2, ON_TIME).answers(3, ON_TIME)
}

/// Adds a stream from m1 to each peer, with 150 segments between the samples, and further lines.
fn with_streams(bundle: Bundle, trips_ms: [u32; 2], losses: [&str; 2], more: &str) -> Bundle {
    let sample = |sent: u32, [loss_to_m2, loss_to_m3]: [&str; 2]| {
        let stream = |peer: u8, trip_ms: u32, loss: &str| {
            format!(
                "ESTAB 0 0 [::ffff:10.0.0.1]:2380 [::ffff:10.0.0.{peer}]:41000\n\
                 \t cubic rto:204 rtt:{trip_ms}.2/1 bytes_acked:{sent}00 data_segs_out:{sent} \
                 data_segs_in:{sent} {loss}\n"
            )
        };
        let [trip_to_m2, trip_to_m3] = trips_ms;
        stream(2, trip_to_m2, loss_to_m2) + &stream(3, trip_to_m3, loss_to_m3)
    };
    let bundle = bundle.with("host/peer-connections-1.txt", "ss -tni", &sample(900, ["", ""]));
    bundle.with("host/peer-connections-2.txt", "ss -tni", &(sample(1050, losses) + more))
}

#[test]
fn delay_and_loss_are_blamed_on_the_host_that_the_links_share() {
    for (trips, losses, member, words) in [
        ([1, 230], ["", ""], "m3", "about 230 ms"),
        ([120, 230], ["", ""], "m1", "about 230 ms"),
        ([1, 1], ["retrans:0/30", ""], "m2", "30 of 150"),
        ([1, 1], ["retrans:0/3 dsack_dups:3 rcv_ooopack:30", ""], "m2", "3 of 150"),
        ([1, 1], ["retrans:0/3 rcv_ooopack:40", "retrans:0/9 dsack_dups:9"], "m1", "12 of 300"),
    ] {
        let diagnosis = with_streams(sound(), trips, losses, "").diagnose();
        assert_eq!(active(&diagnosis), [format!("net.latency {member}")]);
        assert_says(&diagnosis, words);
    }
}

#[test]
fn a_few_losses_on_an_idle_link_count_only_after_earlier_ones() {
    let sample = |sent: u32, again: u32| {
        format!(
            "ESTAB 0 0 10.0.0.1:2380 10.0.0.3:41000\n\t cubic rto:204 rtt:1.2/1 \
             bytes_acked:{sent}00 data_segs_out:{sent} retrans:0/{again}\n"
        )
    };
    let after = |earlier: u32| {
        let bundle = sound().with("host/peer-connections-1.txt", "ss -tni", &sample(900, earlier));
        bundle.with("host/peer-connections-2.txt", "ss -tni", &sample(920, earlier + 3)).diagnose()
    };
    assert!(active(&after(0)).is_empty());
    assert_says(&after(9), "3 of 20");
}

#[test]
fn distance_late_acknowledgements_and_reordering_are_no_fault() {
    for reordered in ["rcv_ooopack:40", "retrans:0/2 dsack_dups:2 rcv_ooopack:12"] {
        let noise = ["retrans:0/20 dsack_dups:18", reordered];
        assert!(active(&with_streams(sound(), [40, 90], noise, "").diagnose()).is_empty());
    }
}

#[test]
fn stalled_connections_show_lost_large_packets_unless_the_peer_stopped_reading() {
    let diagnose = |figures: &str| {
        let stalled =
            |port| format!("ESTAB 0 3100 10.0.0.1:2380 10.0.0.3:{port}\n\t rto:3200 {figures}\n");
        with_streams(sound(), [1, 1], ["", ""], &(stalled(42000) + &stalled(42002))).diagnose()
    };
    assert_says(&diagnose("backoff:4 retrans:1/5"), "MTU");
    assert!(active(&diagnose("backoff:4")).is_empty());
}

#[test]
fn long_answers_of_one_member_that_time_out_do_not_blame_the_mtu() {
    let diagnosis = sound().metrics(3, [NO_ANSWER, NO_ANSWER]).diagnose();
    assert!(diagnosis.findings.iter().all(|finding| !finding.says.contains("MTU")));
}

#[test]
fn slow_probes_since_the_start_are_no_fault_of_a_link_that_is_fast_now() {
    let histogram = |peer: u8| {
        let name = "etcd_network_peer_round_trip_time_seconds";
        let to = format!("To=\"{peer}d01e4\"");
        format!(
            "{name}_bucket{{{to},le=\"0.2048\"}} 0\n{name}_bucket{{{to},le=\"+Inf\"}} 4\n\
             {name}_sum{{{to}}} 2\n{name}_count{{{to}}} 4\n"
        )
    };
    let text = histogram(1) + &histogram(3);
    let unmeasured = || Bundle::new(&[1, 2, 3]).metrics(2, [&text, &text]);
    assert_eq!(active(&unmeasured().diagnose()), ["net.latency m2"]);
    assert!(active(&with_streams(unmeasured(), [1, 1], ["", ""], "").diagnose()).is_empty());
    assert!(active(&sound().metrics(2, [&text, &text]).diagnose()).is_empty());
}

#[test]
fn a_member_whose_certificate_curl_refuses_is_not_just_down() {
    let error = "curl: (60) SSL: no alternative certificate subject name matches target host name";
    let diagnosis = Bundle::new(&[1, 2]).answers(2, ON_TIME).fails(3, error).diagnose();
    assert_says(&diagnosis, "not valid for 10.0.0.3");
}

#[test]
fn streams_that_stall_only_on_the_own_port_show_a_closed_peer_port() {
    let sample = |received: u32| {
        let link = |n: u8| {
            format!(
                "ESTAB 0 367 10.0.0.1:2380 10.0.0.{n}:41000\n\t rto:26112 backoff:7 retrans:1/8\n\
                 ESTAB 0 0 10.0.0.1:42000 10.0.0.{n}:2380\n\t rto:204 data_segs_in:{received}\n"
            )
        };
        link(2) + &link(3)
    };
    let bundle = sound().with("host/peer-connections-1.txt", "ss -tni", &sample(20));
    let diagnosis = bundle.with("host/peer-connections-2.txt", "ss -tni", &sample(29)).diagnose();
    assert_eq!(active(&diagnosis), ["net.partition m1"]);
    assert_says(&diagnosis, "one direction only");
}

#[test]
fn a_serving_member_whose_peer_port_refuses_is_not_down() {
    let log = "2026-03-09T10:29:58+0000 m1 etcd[81]: health check for peer 3d01e4 could not \
               connect: dial tcp 10.0.0.3:2380: connect: connection refused\n";
    let refused = "curl: (7) Failed to connect to 10.0.0.3 port 2380: Connection refused";
    let bundle = sound().peer(3, refused).with("journal/etcd.log", "journalctl -u etcd", log);
    let diagnosis = bundle.diagnose();
    assert_eq!(active(&diagnosis), ["net.partition m3"]);
    assert_says(&diagnosis, "although etcd is running");
}

#[test]
fn a_majority_that_rejects_the_own_certificate_is_no_outage() {
    let impact = |error: &str| {
        let own = r#"{"health":"false","reason":"RAFT NO LEADER"}"#;
        let bundle =
            Bundle::new(&[]).with("http/health.json", "curl https://10.0.0.1:2379/health", own);
        let member = |n: u8| {
            format!(
                "{n}d01e4, started, m{n}, https://10.0.0.{n}:2380, https://10.0.0.{n}:2379, false\n"
            )
        };
        let list = [1, 2, 3, 4, 5].map(member).concat();
        let refused = "curl: (7) Failed to connect to 10.0.0.2 port 2379: Connection refused";
        let five =
            bundle.with("etcdctl/member-list.txt", "etcdctl member list", &list).fails(2, refused);
        five.fails(3, error).fails(4, error).fails(5, error).diagnose().verdict.impact
    };
    assert_eq!(impact("curl: (28) SSL connection timeout"), Impact::Outage);
    assert_ne!(impact("curl: (56) OpenSSL SSL_read: sslv3 alert bad certificate"), Impact::Outage);
}

/// Adds one connection from m1 to m3, with its figures in both samples.
fn with_connection(before: &str, after: &str) -> Bundle {
    let sample = |figures: &str| {
        format!("ESTAB 0 0 10.0.0.1:2380 10.0.0.3:41000\n\t cubic rto:204 rtt:1.2/1 {figures}\n")
    };
    let bundle = sound().with("host/peer-connections-1.txt", "ss -tni", &sample(before));
    bundle.with("host/peer-connections-2.txt", "ss -tni", &sample(after))
}

fn stalled(figures: &str) -> String {
    figures.replace("retrans:0/", "backoff:5 retrans:1/")
}

#[test]
fn a_connection_that_catches_up_after_a_cut_shows_no_loss() {
    let before = "bytes_acked:9000 data_segs_out:900 retrans:0/5";
    let after = "bytes_acked:9900 data_segs_out:990 retrans:0/20";
    assert_says(&with_connection(before, after).diagnose(), "15 of 90");
    assert!(active(&with_connection(&stalled(before), after).diagnose()).is_empty());
}

#[test]
fn earlier_losses_are_a_past_fault_unless_the_connection_is_dead() {
    let has_past_loss = |figures: &str| {
        let diagnosis = with_connection(figures, figures).diagnose();
        assert!(active(&diagnosis).is_empty());
        diagnosis.findings.iter().any(|it| it.code.as_str() == "net.latency")
    };
    let figures = "bytes_acked:9000 data_segs_out:900 retrans:0/60";
    assert!(has_past_loss(figures));
    assert!(!has_past_loss(&stalled(figures)));
}

#[test]
fn a_bad_link_means_slow_writes_only_while_they_are_known_to_pass() {
    let impact = |bundle: Bundle, more: &str| {
        let found = with_streams(bundle, [1, 1], ["retrans:0/30", ""], more).diagnose().findings;
        found.iter().find(|it| it.code.as_str() == "net.latency").map(|it| it.impact)
    };
    let stalled = |port: u16| {
        format!("ESTAB 0 3100 10.0.0.1:2380 10.0.0.3:{port}\n\t rto:3200 backoff:4 retrans:1/5\n")
    };
    let failing = Bundle::new(&[]).answers(2, ON_TIME).answers(3, ON_TIME);
    assert_eq!(impact(sound(), ""), Some(Impact::Degraded));
    assert_eq!(impact(failing, ""), Some(Impact::Unknown));
    assert_eq!(impact(sound(), &(stalled(42000) + &stalled(42002))), Some(Impact::Unknown));
}

#[test]
fn a_cut_ends_once_the_complaints_stop_and_the_peer_port_answers() {
    let found = |bundle: Bundle, last: u8| {
        let line = |second: u8| {
            format!(
                "2026-03-09T10:29:{second}+0000 m1 etcd[81]: health check for peer 3d01e4 could \
                 not connect: dial tcp 10.0.0.3:2380: connect: invalid argument\n"
            )
        };
        let linked = "2026-03-09T10:20:00+0000 m1 etcd[81]: peer 3d01e4 became active\n";
        let log = linked.to_owned() + &[last - 10, last - 5, last].map(line).concat();
        active(&bundle.with("journal/etcd.log", "journalctl -u etcd", &log).diagnose())
    };
    let timed_out = "curl: (28) Connection timed out after 2001 milliseconds";
    assert_eq!(found(sound(), 52), [""; 0]);
    assert_eq!(found(sound(), 58), ["net.partition m3"]);
    assert_eq!(found(sound().peer(3, timed_out), 52), ["net.partition m3"]);
}

#[test]
fn a_member_that_answers_heartbeats_has_no_frozen_disk() {
    let sample = |failed: u32, sent: u32| {
        let fsync = "etcd_disk_wal_fsync_duration_seconds";
        format!(
            "{fsync}_bucket{{le=\"0.004\"}} 90\n{fsync}_bucket{{le=\"+Inf\"}} 90\n\
             {fsync}_sum 0.2\n{fsync}_count 90\n\
             etcd_network_peer_sent_bytes_total{{To=\"1d01e4\"}} {sent}\n\
             etcd_server_has_leader 1\netcd_server_proposals_failed_total {failed}\n\
             etcd_server_proposals_pending 4\n"
        )
    };
    let is_frozen = |sent: u32| {
        let bundle = Bundle::new(&[1, 2]).metrics(3, [&sample(1, 1000), &sample(9, sent)]);
        active(&bundle.diagnose()).iter().any(|it| it.starts_with("disk.io-error"))
    };
    assert!(is_frozen(1500));
    assert!(!is_frozen(9000));
}
