//! Tests the conclusions drawn from small pastes, like those sent to support.

use etcd_triage::{
    diagnosis::{Code, Diagnosis, Impact, State},
    words::EN,
};

use crate::analysis::{diagnose_file, diagnose_files};

const THREE_HEALTHY: &str = "https://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n\
    https://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.3ms\n\
    https://10.0.0.3:2379 is healthy: successfully committed proposal: took = 3.3ms\n";

fn diagnose(text: &str) -> Diagnosis {
    diagnose_file("paste.txt", text)
}

fn primary(text: &str) -> String {
    diagnose(text).verdict.primary.map_or_else(|| "none".to_owned(), |code: Code| code.to_string())
}

/// Asserts that the verdict is not healthy and the impact is not `Impact::None`.
fn assert_not_healthy(text: &str) {
    let verdict = diagnose(text).verdict;
    assert!(
        verdict.primary.is_none_or(|code| !code.as_str().starts_with("healthy")),
        "{text}\n{verdict:?}"
    );
    assert_ne!(verdict.impact, Impact::None, "{text}");
}

#[test]
fn three_healthy_endpoints_are_a_healthy_cluster() {
    assert_eq!(primary(THREE_HEALTHY), "healthy");
    assert_eq!(diagnose(THREE_HEALTHY).verdict.impact, Impact::None);
}

#[test]
fn after_a_check_of_all_members_the_unhealthy_members_log_is_requested() {
    let asked = THREE_HEALTHY.replace(
        "3:2379 is healthy: successfully committed",
        "3:2379 is unhealthy: failed to commit",
    );
    let runs = "USER       PID  PPID STAT                  STARTED   RSS %CPU COMMAND\n\
        root     12233     1 Ssl  Fri Dec 18 16:42:30 2026 30336  7.8 /usr/bin/etcd --name=c --data-dir=/data --advertise-client-urls=https://10.0.0.3:2379\n";
    let open = diagnose(&format!(
        "$ etcdctl endpoint health --cluster\n{asked}$ ps -C etcd -o user,pid,ppid,stat,lstart,rss,pcpu,args\n{runs}"
    ))
    .undecided;
    assert!(
        open[0].ask.starts_with("journalctl -u etcd") && open[0].hosts == ["c"],
        "{}",
        open[0].ask
    );
}

#[test]
fn an_alarm_of_corruption_forbids_a_healthy_verdict() {
    assert_not_healthy(&format!(
        "$ etcdctl alarm list\nmemberID:10501334649042878790 alarm:CORRUPT\n$ etcdctl endpoint health --cluster\n{THREE_HEALTHY}"
    ));
}

#[test]
fn hashes_that_differ_at_one_revision_forbid_a_healthy_verdict() {
    let hashes = r#"[{"Endpoint":"https://10.0.0.1:2379","HashKV":{"header":{"cluster_id":1,"member_id":11,"revision":42,"raft_term":3},"hash":1084519789,"compact_revision":1}},{"Endpoint":"https://10.0.0.2:2379","HashKV":{"header":{"cluster_id":1,"member_id":12,"revision":42,"raft_term":3},"hash":4084519789,"compact_revision":1}}]"#;
    assert_not_healthy(&format!("{THREE_HEALTHY}{hashes}\n"));
}

#[test]
fn one_endpoint_says_nothing_about_a_cluster() {
    let healthy = diagnose(
        "[root@db-1 ~]# etcdctl endpoint health\n127.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n",
    );
    assert!(
        healthy
            .verdict
            .primary
            .is_none_or(|_| healthy.verdict.confidence == etcd_triage::diagnosis::Confidence::Low)
    );
    assert!(healthy.findings.is_empty(), "no note on a cluster of one");
    let refused = diagnose(
        "[root@db-1 ~]# etcdctl endpoint health\n127.0.0.1:2379 is unhealthy: failed to connect: dial tcp 127.0.0.1:2379: connect: connection refused\n",
    );
    assert!(refused.findings.iter().all(|f| f.code.as_str() != "quorum.lost"));
}

#[test]
fn a_later_answer_overrides_an_earlier_one_in_the_same_terminal() {
    let later = "$ etcdctl endpoint health --cluster\nhttps://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n\
        https://10.0.0.2:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n\
        https://10.0.0.3:2379 is unhealthy: failed to connect: dial tcp 10.0.0.3:2379: connect: connection refused\n";
    assert_not_healthy(&format!("$ etcdctl endpoint health --cluster\n{THREE_HEALTHY}{later}"));
    assert_eq!(
        primary(&format!("{later}$ etcdctl endpoint health --cluster\n{THREE_HEALTHY}")),
        "healthy.transient"
    );
}

#[test]
fn a_health_check_on_one_host_does_not_override_one_on_another() {
    let name = |n: u8| format!("http://db0{n}.etcd.internal:2379");
    let say =
        |words: &str| (1..=3).map(|n| format!("{} is {words}\n", name(n))).collect::<String>();
    let lookup = "Nov 22 15:56:54 db02 etcd[5273]: {\"level\":\"warn\",\"ts\":\"2026-11-22T15:56:54.712200Z\",\"msg\":\"prober detected unhealthy \
        status\",\"remote-peer-id\":\"b0c124a611bb1ed\",\"error\":\"dial tcp: lookup db01.etcd.internal on 127.0.0.53:53: connection refused\"}\n";
    let members = "b0c124a611bb1ed, started, db01, http://db01.etcd.internal:2380, http://db01.etcd.internal:2379, false\n\
        ff5ca13ba3051b79, started, db02, http://db02.etcd.internal:2380, http://db02.etcd.internal:2379, false\n\
        8663d34610292f2f, started, db03, http://db03.etcd.internal:2380, http://db03.etcd.internal:2379, false\n";
    let there = format!(
        "ops@db02:~$ journalctl -u etcd | grep lookup\n{lookup}ops@db02:~$ etcdctl endpoint health --cluster\n"
    );
    let text = there
        + &say("unhealthy: failed to commit proposal: context deadline exceeded")
        + "ops@db01:~$ etcdctl endpoint health --cluster\n"
        + &say("healthy: successfully committed proposal: took = 9.2ms")
        + "ops@db01:~$ etcdctl member list\n"
        + members;
    assert_eq!(primary(&text), "dns.failure");
}

#[test]
fn a_line_that_proves_a_fault_forbids_a_healthy_verdict_whoever_wrote_it() {
    let serving = "2026-07-15 17:46:50.872609 I | etcdserver: published {Name:a ClientURLs:[http://10.0.0.1:2379]} to cluster cdf818194e3a8c32\n";
    let diagnosis = diagnose(&format!(
        "{serving}log: cannot create log: open /tmp/a.log: no space left on device\n"
    ));
    assert_eq!(
        (diagnosis.verdict.primary, diagnosis.undecided[0].code),
        (None, Code::new("disk.full"))
    );
}

#[test]
fn healthy_answers_do_not_hide_that_members_differ_in_their_data() {
    assert_eq!(primary(THREE_HEALTHY), "healthy");
    assert_eq!(
        primary(&format!(
            "hashkv differs between the endpoints, everything else says healthy:\n\n{THREE_HEALTHY}"
        )),
        "data.inconsistent"
    );
}

#[test]
fn a_statement_that_there_is_no_problem_is_not_a_complaint() {
    for thing in ["证书", "磁盘", "网络", "防火墙", "内存", "时钟", "数据库", "配置"]
    {
        let diagnosis = diagnose(&format!("etcd 的{thing}没有问题。\n"));
        assert!(diagnosis.findings.is_empty(), "{thing}: {:?}", diagnosis.verdict);
        assert_ne!(diagnosis.verdict.headline, EN.nothing, "it speaks of etcd");
    }
}

#[test]
fn one_member_that_is_healthy_on_three_hosts_is_three_clusters() {
    let on = |host: u32| {
        format!(
            "core@box{host} ~ $ etcdctl cluster-health\nmember 7e19c4d20fb3a658 is healthy: got healthy result from http://10.33.0.{host}:2379\ncluster is healthy\n\n"
        )
    };
    assert_eq!(primary(&on(1)), "healthy");
    assert_eq!(primary(&[1, 2, 3].map(on).concat()), "member.mismatch");
}

#[test]
fn answers_that_take_a_second_and_leaders_that_change_forbid_a_healthy_verdict() {
    let slow = THREE_HEALTHY.replace("2.3ms", "1.735s");
    assert_eq!(primary(&slow.replace("2.1ms", "927.1ms")), "none", "two of three");
    let measured = |changes: u8, age: u16| {
        let last = 1_784_000_000 + u32::from(age);
        format!(
            "{THREE_HEALTHY}\n# TYPE etcd_server_leader_changes_seen_total counter\netcd_server_leader_changes_seen_total {changes}\n\
            go_memstats_last_gc_time_seconds {last}\nprocess_start_time_seconds 1784000000\n"
        )
    };
    assert_eq!(
        primary(&measured(5, 600)),
        "none",
        "four changes after the first election, within a quarter of an hour"
    );
    assert_eq!(
        (primary(&measured(2, 600)), primary(&measured(5, 9000))),
        ("healthy".into(), "healthy".into())
    );
}

#[test]
fn an_unstarted_voter_is_down_although_the_health_check_skips_it() {
    let members = "$ etcdctl member list\n8211f1d0f64f3269, started, a, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
        91bc3c398fb3c146, started, b, http://10.0.0.2:2380, http://10.0.0.2:2379, false\n\
        fd422379fda50e48, unstarted, , http://10.0.0.3:2380, , false\n$ etcdctl endpoint health --cluster\n\
        http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n\
        http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.3ms\n";
    let refused = |second: u8| {
        format!(
            "{{\"level\":\"warn\",\"ts\":\"2026-12-21T02:51:{second:02}.123Z\",\"caller\":\"rafthttp/probing_status.go:68\",\"msg\":\"prober \
            detected unhealthy status\",\"round-tripper-name\":\"ROUND_TRIPPER_SNAPSHOT\",\"remote-peer-id\":\"fd422379fda50e48\",\"rtt\":\"0s\",\
            \"error\":\"dial tcp 10.0.0.3:2380: connect: connection refused\"}}\n"
        )
    };
    assert_eq!(primary(&((0..6).map(refused).collect::<String>() + members)), "member.down");
}

#[test]
fn a_request_that_the_cluster_failed_forbids_a_healthy_verdict() {
    assert_not_healthy(&format!(
        "{THREE_HEALTHY}$ etcdctl put a b\nError: etcdserver: request timed out\n"
    ));
}

#[test]
fn a_member_that_answers_that_it_has_no_leader_is_not_among_the_missing() {
    let lost = diagnose(
        "$ etcdctl endpoint health --cluster\n\
        https://10.0.0.1:2379 is unhealthy: failed to commit proposal: etcdserver: no leader\n\
        https://10.0.0.2:2379 is unhealthy: failed to connect: dial tcp 10.0.0.2:2379: connect: connection refused\n\
        https://10.0.0.3:2379 is unhealthy: failed to connect: dial tcp 10.0.0.3:2379: connect: connection refused\n",
    );
    assert_eq!(lost.verdict.primary, Some(Code::new("quorum.lost")));
    let named: Vec<_> =
        lost.findings.iter().flat_map(|f| &f.members).map(|m| m.raw().to_owned()).collect();
    assert!(
        !named.contains(&"10.0.0.1".to_owned()) && named.contains(&"10.0.0.2".to_owned()),
        "{named:?}"
    );
}

#[test]
fn a_learner_that_refuses_a_read_is_healthy() {
    let table = "+----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+--------+\n\
        |       ENDPOINT       |        ID        | VERSION | DB SIZE | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS |\n\
        +----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+--------+\n\
        | https://10.0.0.4:2379 | f3408237c5cc98ac |  3.5.16 |  111 kB |     false |       true |         2 |        212 |                212 |        |\n\
        +----------------------+------------------+---------+---------+-----------+------------+-----------+------------+--------------------+--------+\n";
    let text = format!(
        "{table}\n{THREE_HEALTHY}https://10.0.0.4:2379 is unhealthy: failed to commit proposal: etcdserver: rpc not supported for learner\n"
    );
    assert_eq!(primary(&text), "healthy");
}

#[test]
fn a_client_that_cannot_reach_etcd_is_not_a_healthy_cluster() {
    assert_not_healthy(
        "Mar 03 10:00:01 m1 kube-apiserver[99]: W0303 10:00:01.123456       1 clientconn.go:1208] grpc: addrConn.createTransport failed to connect to {https://127.0.0.1:2379  <nil> 0 <nil>}. Err :connection error: desc = \"transport: Error while dialing dial tcp 127.0.0.1:2379: connect: connection refused\". Reconnecting...\n",
    );
}

#[test]
fn many_other_programs_in_a_log_do_not_displace_etcd() {
    let mut log: String =
        (0..200).map(|n| format!("Mar 03 09:00:00 db-1 prog{n}[1]: hello\n")).collect();
    log.push_str("Mar 03 10:00:01 db-1 etcd[812]: open wal error: wal: file not found\n");
    assert_eq!(primary(&log), "wal.missing");
}

#[test]
fn incomparable_dates_do_not_panic() {
    let months =
        ["Jan", "Sep", "Apr", "Dec", "Jun", "Oct", "Mar", "Aug", "Feb", "Nov", "May", "Jul"];
    let lines = (0..600).map(|n| {
        let date = match n % 3 {
            0 => format!("{} {:2} 10:00:00", months[n * 7 % 12], n % 28 + 1),
            1 => format!("2023-{:02}-{:02}T10:00:00+0100", n * 5 % 12 + 1, n % 28 + 1),
            _ => format!("{} {:2} 23:59:59", months[n * 11 % 12], n % 28 + 1),
        };
        format!("{date} h{} etcd[1]: ready to serve client requests\n", n % 40)
    });
    assert_ne!(primary(&lines.collect::<String>()), "none");
}

#[test]
fn an_alarm_that_was_disarmed_is_over() {
    let text = format!(
        "$ etcdctl alarm list\nmemberID:10501334649042878790 alarm:NOSPACE\n$ etcdctl alarm disarm\nmemberID:10501334649042878790 alarm:NOSPACE\n$ etcdctl alarm list\n$ etcdctl endpoint health --cluster\n{THREE_HEALTHY}"
    );
    let diagnosis = diagnose(&text);
    assert_eq!(diagnosis.verdict.primary, Some(Code::TRANSIENT));
    assert!(diagnosis.findings.iter().all(|f| f.state == State::Recovered));
}

#[test]
fn two_leaders_and_two_clusters_in_one_answer_are_no_healthy_cluster() {
    let status = |ep: &str, cluster: u64, id: u64, leader: u64| {
        format!(
            "{{\"Endpoint\":\"{ep}\",\"Status\":{{\"header\":{{\"cluster_id\":{cluster},\"member_id\":{id},\"revision\":9,\"raft_term\":2}},\"version\":\"3.5.9\",\"dbSize\":20480,\"leader\":{leader},\"raftIndex\":9,\"raftTerm\":2}}}}"
        )
    };
    let two = |cluster, leader| {
        format!(
            "{THREE_HEALTHY}[{},{}]\n",
            status("https://10.0.0.1:2379", 7, 1, 1),
            status("https://10.0.0.2:2379", cluster, 2, leader)
        )
    };
    assert_not_healthy(&two(7, 2));
    assert_not_healthy(&two(8, 1));
    assert_eq!(primary(&two(7, 1)), "healthy");
}

#[test]
fn a_cluster_on_one_machine_is_told_apart_by_its_ports() {
    let list = "1d05e4, started, a, http://127.0.0.1:12380, http://127.0.0.1:12379, false\n\
        2f1c8a, started, b, http://127.0.0.1:22380, http://127.0.0.1:22379, false\n\
        3a77b0, started, c, http://127.0.0.1:32380, http://127.0.0.1:32379, false\n";
    let healthy = |port: u32| {
        format!(
            "http://127.0.0.1:{port}2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        )
    };
    let all = format!("{}{}{}{list}", healthy(1), healthy(2), healthy(3));
    assert_eq!(primary(&all), "healthy");
    let refused = "http://127.0.0.1:32379 is unhealthy: failed to connect: dial tcp 127.0.0.1:32379: connect: connection refused\n";
    let one_down = diagnose(&format!("{}{}{refused}{list}", healthy(1), healthy(2)));
    assert_eq!(one_down.verdict.primary, Some(Code::new("member.down")));
    assert_eq!(one_down.findings[0].members, ["c".into()] as [etcd_triage::text::Untrusted; 1]);
}

#[test]
fn a_filter_that_lets_nothing_through_is_no_proof_that_there_is_no_alarm() {
    let alarm = "2020-04-07 00:04:00.932220 W | etcdserver: alarm NOSPACE raised by peer 8e9e05c52164694d\n";
    let state = |command: &str| {
        let diagnosis = diagnose(&format!("{alarm}[root@db-1 ~]# {command}\n[root@db-1 ~]# \n"));
        diagnosis.findings.iter().find(|f| f.code.as_str() == "db.quota-exceeded").map(|f| f.state)
    };
    assert_eq!(state("etcdctl alarm list"), Some(State::Recovered));
    for command in [
        "etcdctl alarm list | grep CORRUPT",
        "etcdctl alarm list 2>/dev/null",
        "etcdctl alarm list > alarms.txt",
    ] {
        assert_eq!(state(command), Some(State::Active), "{command}");
    }
}

#[test]
fn the_first_members_of_a_list_that_was_cut_are_not_all_members() {
    let list = "77963b585bad0299, started, a, http://10.0.0.1:2380, https://10.0.0.1:2379, false\n\
        2c2b493165507658, started, b, http://10.0.0.2:2380, https://10.0.0.2:2379, false\n";
    let healthy: String = THREE_HEALTHY.lines().take(2).map(|line| format!("{line}\n")).collect();
    let expected = |filter: &str| {
        let text = format!(
            "$ etcdctl member list{filter}\n{list}$ etcdctl endpoint health --cluster{filter}\n{healthy}$ date\n"
        );
        diagnose(&text).verdict.headline
    };
    assert_eq!(
        expected(""),
        "All 2 members reported healthy, but that alone does not rule out a fault."
    );
    assert_eq!(
        expected(" | head -2"),
        "The evidence shows no current fault, but is not enough to call the cluster healthy."
    );
}

#[test]
fn a_few_slow_commits_of_some_hundred_forbid_no_healthy_verdict_and_one_in_ten_does() {
    let metrics = |slow: u64| {
        format!(
            "etcd_disk_backend_commit_duration_seconds_bucket{{le=\"0.128\"}} {fast}\n\
             etcd_disk_backend_commit_duration_seconds_bucket{{le=\"0.256\"}} {fast}\n\
             etcd_disk_backend_commit_duration_seconds_bucket{{le=\"0.512\"}} 160\n\
             etcd_disk_backend_commit_duration_seconds_bucket{{le=\"+Inf\"}} 160\n\
             etcd_disk_backend_commit_duration_seconds_count 160\n",
            fast = 160 - slow
        )
    };
    assert_eq!(primary(&format!("{THREE_HEALTHY}{}", metrics(3))), "healthy");
    assert_not_healthy(&format!("{THREE_HEALTHY}{}", metrics(16)));
}

#[test]
fn a_member_that_still_sends_to_its_peers_is_not_down() {
    let verdict = |bytes_later: u32| {
        let answers = "$ etcdctl member list\n\
            1d05e4, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false\n\
            2f1c8a, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false\n\
            3a77b0, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false\n\
            $ etcdctl endpoint health --cluster\n\
            http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms\n\
            http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.4ms\n\
            http://10.0.0.3:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n";
        let received_metric = |bytes: u32| {
            format!("etcd_network_peer_received_bytes_total{{From=\"3a77b0\"}} {bytes}\n")
        };
        let files = [
            ("nodes/db-1/answers.txt", answers.to_owned()),
            ("nodes/db-1/metrics/1.prom", received_metric(49_011)),
            ("nodes/db-1/metrics/2.prom", received_metric(bytes_later)),
        ];
        let diagnosis = diagnose_files(&files);
        (diagnosis.verdict.primary.map(|code| code.to_string()), diagnosis.verdict.impact)
    };
    assert_eq!(verdict(54_502), (None, Impact::Degraded));
    assert_eq!(verdict(49_011), (Some("member.down".to_owned()), Impact::Degraded));
}

#[test]
fn a_log_that_ends_during_startup_is_not_healthy() {
    let begins = "2014/12/02 11:36:00 etcdserver: name = infra2\n2014/12/02 11:36:00 etcdserver: data dir = infra2.etcd\n\
        2014/12/02 11:36:00 etcdserver: added member 364843a1b0f40e2d [http://10.0.0.1:2380] to cluster 576a477204773295\n";
    assert_not_healthy(begins);
    let serves = "2014/12/02 11:36:02 etcdserver: published {Name:infra2 ClientURLs:[http://10.0.0.3:2379]} to cluster 576a477204773295\n";
    assert_eq!(primary(&format!("{begins}{serves}")), "healthy");
}

#[test]
fn a_complaint_without_a_sign_gives_a_lead_and_quoted_documentation_no_finding() {
    let complaint = diagnose(
        "Service registration uses a lease of ten seconds with keepalive. After a long garbage collection of the program its key has vanished \
        from etcd and nobody finds the service any more.\n",
    );
    // No sign shows a lost lease, so there is nothing that a headline could cite.
    assert!(complaint.findings.is_empty(), "{:?}", complaint.findings);
    assert_eq!(complaint.undecided[0].code, Code::new("client.lease"));
    let read = diagnose(
        "According to the documentation, whoever keeps an entry in etcd under a lease of ten seconds and does not renew it in time loses \
        the entry.\n",
    );
    assert!(read.findings.is_empty(), "{:?}", read.findings);
}

#[test]
fn metric_names_are_not_symptoms() {
    let influx = "etcd_server_has_leader,host=a gauge=1 1781000000000000000\n\
        grpc_server_handled_total,grpc_code=Unauthenticated,grpc_method=Range,host=a counter=0 1781000000000000000\n";
    let zabbix = "Host\tName\tLast check\tLast value\na\tEtcd: Open file descriptors\t26s\t33\na\tEtcd: Maximum open file descriptors\t26s\t20000\n";
    for text in [influx, zabbix] {
        assert!(diagnose(text).findings.is_empty(), "{text}\n{:?}", diagnose(text).verdict);
    }
    let refused = "Error: etcdserver: authentication failed, invalid user ID or password\n";
    assert_eq!(primary(&format!("{influx}\n{refused}")), primary(refused));
}
