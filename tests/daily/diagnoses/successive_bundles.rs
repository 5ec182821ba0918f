//! Tests bundles collected from one cluster at different times. The newest gives the current state,
//! and earlier findings are still reported.

use etcd_triage::{
    analyze,
    bundle::{Input, Limits},
    diagnosis::{Code, Diagnosis, State},
    words::EN,
};

use crate::analysis::input_of;

/// Returns a host's bundle with the output of etcdctl and `ps` at 10:`minute`.
fn bundle(host: &str, minute: u32, health: &str, ps: &str) -> Input {
    bundle_with(host, minute, [health, ps], &[])
}

/// Returns such a bundle with further files, each with its path, its command and its text.
fn bundle_with(host: &str, minute: u32, [health, ps]: [&str; 2], more: &[[&str; 3]]) -> Input {
    let command = "etcdctl endpoint health --cluster";
    let row = |path: &str, typed: &str| {
        let argv: Vec<String> = typed.split(' ').map(|word| format!("\"{word}\"")).collect();
        format!(
            "{{\"path\":\"nodes/{host}/{path}\",\"kind\":\"etcdctl\",\"argv\":[{}],\"state\":\"collected\",\"exit_code\":0,\
             \"started\":\"2026-12-21T10:{minute:02}:05Z\"}}",
            argv.join(",")
        )
    };
    let rows: String = more.iter().map(|[path, typed, _]| row(path, typed) + ",\n").collect();
    let manifest = format!(
        "{{\"format\":\"etcd-triage/bundle/1.0\",\"collection\":\"{minute:016x}\",\"host\":\"{host}\",\
         \"started\":\"2026-12-21T10:{minute:02}:00Z\",\"finished\":\"2026-12-21T10:{minute:02}:20Z\",\"rows\":[\n{rows}{},\n{}\n]}}\n",
        row("etcdctl/endpoint-health-cluster.txt", command),
        row("host/ps.txt", "ps -C etcd -o user,pid,ppid,stat,lstart,rss,pcpu,args"),
    );
    let mut files = vec![
        ("manifest.json".to_owned(), manifest),
        (format!("nodes/{host}/etcdctl/endpoint-health-cluster.txt"), health.to_owned()),
        (
            format!("nodes/{host}/host/ps.txt"),
            format!(
                "USER         PID    PPID STAT                  STARTED   RSS %CPU COMMAND\n{ps}"
            ),
        ),
    ];
    files.extend(
        more.iter().map(|&[path, _, text]| (format!("nodes/{host}/{path}"), text.to_owned())),
    );
    input_of(&files)
}

fn health(down: Option<u32>) -> String {
    let line = |n: u32| match down {
        Some(gone) if gone == n => {
            format!(
                "http://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n"
            )
        }
        _ => format!(
            "http://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 2.1ms\n"
        ),
    };
    (1..=3).map(line).collect()
}

fn etcd_ps_line(host: u32) -> String {
    format!(
        "etcd          81       1 Ssl  Mon Dec 21 09:00:00 2026 43556  0.2 /usr/bin/etcd --name=db-{host} --advertise-client-urls=http://10.0.0.{host}:2379\n"
    )
}

fn diagnosis(inputs: &[Input]) -> Diagnosis {
    analyze::analyze(inputs, &Limits::default(), &EN).expect("memory can always be read")
}

#[test]
fn an_outage_in_an_earlier_bundle_is_reported_as_recovered() {
    let during = || bundle("db-1", 2, &health(Some(3)), &etcd_ps_line(1));
    let there = || bundle("db-3", 2, "", "");
    assert_eq!(
        diagnosis(&[during(), there()]).verdict.primary.map(|code| code.to_string()).as_deref(),
        Some("member.down")
    );
    let later = bundle("db-3", 9, &health(None), &etcd_ps_line(3));
    let both = diagnosis(&[during(), there(), later]);
    assert_eq!(
        both.verdict.primary.map(|code| code.to_string()).as_deref(),
        Some("healthy.transient"),
        "{:#?}",
        both.findings
    );
    let outage = both
        .findings
        .iter()
        .find(|finding| finding.code.as_str() == "member.down")
        .expect("the outage stays told");
    assert_eq!((outage.state, outage.members.len()), (State::Recovered, 1));
    assert!(
        outage.says.starts_with("An earlier collection (2026-12-21T10:02:20Z) found: "),
        "{}",
        outage.says
    );
}

#[test]
fn bundles_collected_in_quick_succession_count_as_one_collection() {
    let inputs = [
        bundle("db-1", 2, &health(Some(3)), &etcd_ps_line(1)),
        bundle("db-2", 4, &health(Some(3)), &etcd_ps_line(2)),
        bundle("db-3", 6, "", ""),
    ];
    let result = diagnosis(&inputs);
    assert_eq!(result.verdict.primary.map(|code| code.to_string()).as_deref(), Some("member.down"));
    assert_eq!(result.findings.len(), 1, "{:#?}", result.findings);
}

#[test]
fn a_member_that_a_majority_has_removed_is_no_longer_down() {
    const REMOVAL: &str = r#"{"level":"info","ts":"2026-12-21T10:05:30.1Z","msg":"removed member","local-member-id":"1d01e4","removed-remote-peer-id":"3d01e4"}
"#;
    let row = |n| {
        format!(
            "{n}d01e4, started, db-{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n"
        )
    };
    let collect = |minute: u32, size: usize, log: &str| {
        let list: String = (1..=size).map(row).collect();
        let answers: String = health(Some(3)).split_inclusive('\n').take(size).collect();
        let more = [
            ["etcdctl/member-list.txt", "etcdctl member list", list.as_str()],
            ["journal/etcd.log", "journalctl -u etcd", log],
        ];
        bundle_with("db-1", minute, [answers.as_str(), etcd_ps_line(1).as_str()], &more)
    };
    for (left, log, is_healthy) in [(2, REMOVAL, true), (2, "", false), (1, REMOVAL, false)] {
        let verdict = diagnosis(&[collect(2, 3, ""), collect(9, left, log)]).verdict;
        let is_clear = verdict.primary.is_some_and(Code::is_healthy);
        assert_eq!(is_clear, is_healthy, "{left}: {}", verdict.headline);
    }
}

#[test]
fn a_failed_check_is_called_earlier_if_another_host_saw_a_later_one_pass() {
    let failed = bundle("db-1", 2, &health(Some(3)), &etcd_ps_line(1));
    let verdict = diagnosis(&[failed, bundle("db-2", 3, &health(None), &etcd_ps_line(2))]).verdict;
    assert_eq!(verdict.primary, None);
    assert!(verdict.headline.contains("but failed an earlier one"), "{}", verdict.headline);
}
