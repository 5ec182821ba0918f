//! Checks that lines of other programs and of the kernel count only if they are about etcd.

use std::path::Path;

use etcd_triage::{
    analyze,
    diagnosis::{Code, Confidence, Diagnosis, Impact},
    words::EN,
};
use proptest::{prelude::*, test_runner::RngSeed};

use crate::{
    analysis::{diagnose_file, diagnose_files, read_files},
    recorded::files_of,
};

/// Other programs, each with the header of its lines and some alarming messages. `{}` is a second.
const PROGRAMS: &[(&str, &[&str])] = &[
    (
        "2026-11-22T09:10:{}+0000 etcd-a kernel: ",
        &[
            "blk_update_request: I/O error, dev loop7, sector 2048 op 0x0:(READ)",
            "EXT4-fs error (device sdq): ext4_find_entry:1455: inode #2: comm shop: reading directory lblock 0",
            "Out of memory: Killed process 4711 (java) total-vm:9000000kB, anon-rss:8000000kB",
            "watchdog: BUG: soft lockup - CPU#1 stuck for 23s! [java:4711]",
        ],
    ),
    (
        "[  812.0000{}] ",
        &["Buffer I/O error on dev sdq1, logical block 7", "hrtimer: interrupt took 9000000 ns"],
    ),
    (
        "Nov 22 09:10:{} etcd-a systemd[1]: ",
        &[
            "shop.service: Main process exited, code=exited, status=1/FAILURE",
            "shop.service: Start request repeated too quickly.",
            "Failed to migrate the control group of shop.slice: Input/output error",
        ],
    ),
    (
        "2026-11-22 09:10:{}.120 [ERROR][17] ",
        &[
            "shop/store.go 88: write /srv/shop/cart: no space left on device",
            "shop/pool.go 12: accept tcp [::]:8000: too many open files",
            "shop/vote.go 40: no leader, the cluster has lost quorum",
        ],
    ),
    (
        "{\"level\":\"error\",\"ts\":\"2026-11-22T09:10:{}.000Z\",\"caller\":\"shop/pay.go:9\",\"msg\":\"",
        &["x509: certificate has expired or is not yet valid\"}", "context deadline exceeded\"}"],
    ),
    (
        "[ERROR] plugin/errors: {} shop.example. A: ",
        &[
            "read udp 10.9.0.4:41000->10.9.0.1:53: i/o timeout",
            "dial tcp 10.9.0.1:53: no route to host",
        ],
    ),
];

/// Returns `lines` lines of the program with this index in [`PROGRAMS`].
fn log_of(program: usize, lines: usize) -> String {
    let (header, messages) = PROGRAMS.get(program).expect("a program");
    let line = |(n, message): (usize, &&str)| {
        format!("{}{message}\n", header.replace("{}", &format!("{:02}", n * 60 / lines)))
    };
    messages.iter().cycle().take(lines).enumerate().map(line).collect()
}

/// Returns the journal of each member in a recording, as `nodes/NAME/etcd.log`.
fn logs_of(fixture: &str) -> Vec<(String, Vec<u8>)> {
    let files = files_of(Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures").join(fixture));
    let log = |(path, bytes): (String, Vec<u8>)| {
        let node = path.strip_suffix("/journal/etcd.log")?.rsplit('/').next()?;
        Some((format!("nodes/{node}/etcd.log"), bytes))
    };
    files.into_iter().filter_map(log).collect()
}

/// The parts of a diagnosis that determine its first word, its leads and its time range.
fn answer(diagnosis: &Diagnosis) -> (Option<Code>, Impact, Confidence, Vec<Code>, String) {
    let verdict = &diagnosis.verdict;
    let leads = diagnosis.undecided.iter().map(|gap| gap.code).collect();
    let end = format!("{:?}", diagnosis.coverage.to);
    (verdict.primary, verdict.impact, verdict.confidence, leads, end)
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 8, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn other_programs_beside_a_recording_do_not_change_the_answer(
        fixture in prop::sample::select(vec!["lab-idle-3.5.1", "lab-idle-3.3.25", "lab-wal-not-found-3.5.1", "lab-member-came-back-3.5.30"]),
        programs in prop::collection::vec((0..PROGRAMS.len(), 1usize..130), 1..5),
    ) {
        let mut files = logs_of(fixture);
        prop_assert_eq!(files.len(), 3);
        let alone = answer(&diagnose_files(&files));
        for (n, (program, lines)) in programs.into_iter().enumerate() {
            files.push((format!("nodes/etcd-a/other-{n}.log"), log_of(program, lines).into()));
        }
        prop_assert_eq!(answer(&diagnose_files(&files)), alone);
    }
}

#[test]
fn the_log_of_another_program_is_no_evidence_of_etcd() {
    for program in 0..PROGRAMS.len() {
        let diagnosis = diagnose_file("some.log", log_of(program, 110));
        assert_eq!(diagnosis.verdict.headline, EN.nothing, "{program}");
        assert!(diagnosis.findings.is_empty(), "{program}");
        assert!(diagnosis.undecided.iter().all(|gap| gap.code == Code::HEALTHY), "{program}");
    }
}

#[test]
fn a_long_terminal_that_restarts_etcd_is_about_etcd() {
    let text = "root@admin-1:~# rke cert rotate\n".to_owned()
        + &"INFO[0001] [certificates] Generating a certificate and key\n".repeat(110)
        + "INFO[0020] Restarting container [etcd] on host [10.0.0.1], try #1\nroot@admin-1:~#\n";
    assert_ne!(diagnose_file("terminal.txt", text).verdict.headline, EN.nothing);
}

/// The log of a member that starts at 10:00 and serves.
const SERVES: &str = "\
2026-11-22 10:00:01.100000 I | etcdserver: name = db-1
2026-11-22 10:00:02.100000 I | raft: raft.node: 5f0d elected leader 5f0d at term 2
2026-11-22 10:00:02.200000 I | embed: ready to serve client requests
2026-11-22 10:20:02.200000 I | mvcc: store.index: compact 812
";

fn section(container: &str, lines: &str) -> String {
    let name = format!("logs for container {container} of pod kube-system/{container}-db-1 ====");
    format!("==== START {name}\n{lines}==== END {name}\n")
}

#[test]
fn in_a_dump_only_the_section_of_etcd_is_its_log() {
    let others: String = (2..PROGRAMS.len()).map(|n| section("shop", &log_of(n, 30))).collect();
    let client = "E1122 11:00:00.000000       1 status.go:71] failed: etcdserver: leader changed\n";
    let dump = others + &section("etcd", SERVES) + &section("kube-apiserver", client);
    let evidence = read_files(&[("dump.txt", dump)]);
    let logs: Vec<_> =
        evidence.facts.logs.iter().map(|log| (log.is_of_etcd(), log.log.lines)).collect();
    assert_eq!(logs, [(false, 1), (true, 4)]);
    let diagnosis = analyze::judge(&evidence, &EN);
    let end = diagnosis.coverage.to.as_ref().map(|to| to.raw());
    assert_eq!(end, Some("2026-11-22 10:20:02.200000"));
    assert!(diagnosis.findings.is_empty(), "{:?}", diagnosis.findings);
}

#[test]
fn all_runs_of_a_container_belong_to_its_member() {
    let old =
        "2026-11-22 09:50:00.000000 N | pkg/osutil: received terminated signal, shutting down...\n";
    let text = format!("==> etcd [0a1b2c3d4e5f] <==\n{SERVES}==> etcd [fa1b2c3d4e5f] <==\n{old}");
    let facts = read_files(&[("logs.txt", text)]).facts;
    assert_eq!(facts.logs.iter().map(|log| log.member).collect::<Vec<_>>(), [Some(0), Some(0)]);
}

/// Diagnoses a member's log beside a long kernel log that ends with a disk error at 10:30:00.
fn with_disk_error(etcd: &str, df: &str) -> Diagnosis {
    let kernel = "2026-11-22T09:00:00+0000 db-1 kernel: usb 1-1: new device found\n".repeat(110)
        + "2026-11-22T10:30:00+0000 db-1 kernel: I/O error, dev sdb, sector 4096 op 0x1:(WRITE)\n";
    let log = format!("{SERVES}{etcd}");
    diagnose_files(&[
        ("nodes/db-1/etcd.log", log.as_str()),
        ("nodes/db-1/kernel.log", &kernel),
        ("nodes/db-1/df.txt", df),
    ])
}

#[test]
fn a_disk_error_is_a_note_unless_it_concerns_etcd() {
    let is_noted = |diagnosis: &Diagnosis| {
        let remarks = diagnosis.verdict.remarks.iter().map(|remark| &remark.says);
        remarks.chain(&diagnosis.coverage.gaps).any(|it| it.contains("db-1 reports 1 disk error"))
    };
    let df = |device| {
        format!(
            "Filesystem Size Used Avail Use% Mounted on\n/dev/{device} 20G 2G 18G 10% /var/lib/etcd\n"
        )
    };
    let elsewhere = with_disk_error("", &df("sdc"));
    assert!(is_noted(&elsewhere) && elsewhere.findings.is_empty());
    assert!(elsewhere.undecided.iter().all(|gap| gap.code != Code::DISK_IO_ERROR));

    let on_its_disk = with_disk_error("", &df("sdb"));
    assert_eq!(on_its_disk.verdict.primary, Some(Code::DISK_IO_ERROR));

    let stall = |time| {
        format!("2026-11-22 {time}.000000 W | wal: sync duration of 9.5s, expected less than 1s\n")
    };
    assert!(!is_noted(&with_disk_error(&stall("10:30:20"), "")));
    assert!(is_noted(&with_disk_error(&stall("10:35:00"), "")));
}

#[test]
fn the_exit_of_another_unit_is_not_an_exit_of_etcd() {
    let exits = |unit: &str| {
        let line = format!(
            "Nov 22 10:30:00 db-1 systemd[1]: {unit}: Main process exited, code=exited, status=1/FAILURE\n"
        );
        read_files(&[("journal.txt", line)]).facts.logs.len()
    };
    assert_eq!(["etcd.service", "k3s.service", "shop.service"].map(exits), [1, 1, 0]);
}

#[test]
fn an_address_in_the_log_of_a_client_is_not_a_member() {
    let client = r#"{"level":"warn","ts":"2026-11-22T10:10:00.000Z","logger":"etcd-client","caller":"v3/retry_interceptor.go:62","msg":"retrying of unary invoker failed","target":"etcd-endpoints://0xc000/10.9.0.100:2379","attempt":0,"error":"context deadline exceeded"}"#;
    let client = format!("{}{client}\n", log_of(3, 110));
    let facts = read_files(&[("etcd.log", SERVES), ("shop.log", &client)]).facts;
    assert_eq!((facts.members.len(), facts.warnings.len()), (1, 1));
}

#[test]
fn only_files_that_may_be_evidence_count_as_lost() {
    let is_lost = |path: &str, content: &[u8]| {
        let diagnosis = diagnose_files(&[("etcd.log", SERVES.as_bytes()), (path, content)]);
        assert_eq!(diagnosis.coverage.unread.len(), 1, "{path}");
        diagnosis.coverage.unread.iter().any(|file| file.is_lost)
    };
    let binary = b"\x01\x02\x03\x04".repeat(100);
    let paths = [".git/index", "var/log/wtmp.1", "._etcd.log", "etcd.log.1"];
    assert_eq!(paths.map(|path| is_lost(path, &binary)), [false, false, false, true]);

    let limit = etcd_triage::bundle::Limits::default().line_bytes;
    let overlong = format!("{}\n", "-".repeat(limit + 1));
    assert!(!is_lost("shop.log", (log_of(3, 110) + &overlong).as_bytes()));
    assert!(is_lost("member.log", format!("{SERVES}{overlong}").as_bytes()));
}

#[test]
fn a_first_line_without_a_zone_does_not_shorten_the_time_of_the_evidence() {
    let log = r#"2026/05/06 10:10:10 Starting the store
{"level":"info","ts":"2026-05-06T10:10:11.000+0200","caller":"embed/etcd.go:308","msg":"starting an etcd server","etcd-version":"3.5.12","name":"db-1"}
{"level":"info","ts":"2026-05-06T10:15:11.000+0200","caller":"embed/etcd.go:375","msg":"closing etcd server","name":"db-1"}
"#;
    let from = diagnose_file("store.log", log).coverage.from;
    assert_eq!(from.map(|at| at.escaped().to_string()).as_deref(), Some("2026-05-06T08:10:11Z"));
}

#[test]
fn a_few_lines_under_another_programs_name_are_no_evidence() {
    for error in [
        "assertion failed: queue.c + 17: 0x2",
        "listen tcp :8080: bind: address already in use",
        "open /srv/key.pem: permission denied",
        "accept4: too many open files",
    ] {
        let line = |program| format!("May 06 08:10:11 desk-3 {program}[81]: {error}\n");
        let diagnosis = crate::analysis::diagnose_file("log.txt", line("mailsync"));
        assert!(diagnosis.findings.is_empty() && diagnosis.members.is_empty(), "{error}");
        assert!(diagnosis.undecided.iter().all(|gap| !gap.is_possible_cause), "{error}");
    }
    let own = "May 06 08:10:11 db-1 etcd[81]: panic: assertion failed: Page expected to be: 4\n";
    let primary = crate::analysis::diagnose_file("log.txt", own).verdict.primary;
    assert_eq!(primary.map(|code| code.as_str()), Some("db.corrupt"));
}

#[test]
fn a_request_that_is_not_shown_to_go_to_etcd_adds_no_member() {
    let members = |request: &str| {
        let facts = read_files(&[("etcd.log", SERVES), ("notes.txt", request)]).facts;
        (facts.members.len(), facts.health.len())
    };
    for request in [
        "curl: (7) Failed to connect to shop.example port 443: Connection refused\n",
        "curl: (6) Could not resolve host: shop.example\n",
        "[root@db-1 ~]# curl http://10.9.0.4:10248/healthz\n\
         curl: (7) Failed to connect to 10.9.0.4 port 10248: Connection refused\n",
    ] {
        assert_eq!(members(request), (1, 0), "{request}");
    }
    let (_, answers) =
        members("curl: (7) Failed to connect to 10.9.0.4 port 2379: Connection refused\n");
    assert_eq!(answers, 1);
}

#[test]
fn a_clock_without_a_time_service_is_not_called_wrong() {
    let clock = "[root@db-1 ~]# timedatectl\nSystem clock synchronized: no\n\
                 NTP service: inactive\n[root@db-1 ~]# systemctl is-enabled etcd\nenabled\n";
    let diagnosis = diagnose_file("notes.txt", clock);
    assert!(diagnosis.findings.iter().all(|finding| finding.code != Code::CLOCK_SKEW));
}

/// Logs of programs that share a library, a logger, a port or an error with etcd.
const RELATIVES: &[&str] = &[
    "panic: invalid page type: 26: 10\ngo.etcd.io/bbolt.(*Cursor).search(0xc0004)\n\
     \t/src/shop/cart.go:120 +0x1\n",
    "May 06 08:10:11 web-1 containerd[41]: panic: page 12 already freed\n",
    "java.io.IOException: No space left on device\n\tat shop.Cart.save(Cart.java:12)\n",
    "fatal error: runtime: out of memory\n\t/src/shop/cart.go:12 +0x1\n",
    "I0506 08:10:11.000000      18 log.go:34] raft.node: 1 lost leader 2 at term 8\n\
     I0506 08:10:12.000000      18 log.go:34] 1 [logterm: 3, index: 4] sent MsgVote request to 2 at term 9\n",
    "2026-05-06T08:10:11.000Z [ERROR] storage.raft: write raft.db: no space left on device\n",
    "2026-05-06 08:10:11.000000 E | shop: x509: certificate signed by unknown authority\n",
    "2026/05/06 08:10:11 dial tcp 10.9.0.2:4001: connect: connection refused\n",
    "2026-05-06 08:10:11.000 UTC [77] PANIC:  could not write: No space left on device\n\
     \tThe server has told this process to roll back the current transaction and exit.\n",
];

#[test]
fn programs_that_resemble_etcd_are_no_evidence_alone_or_beside_it() {
    let sound = logs_of("lab-idle-3.5.1");
    let summary = |it: Diagnosis| (answer(&it), it.members.len(), it.findings.len());
    let expected = summary(diagnose_files(&sound));
    for log in RELATIVES.iter().flat_map(|log| [1, 110].map(|times| log.repeat(times))) {
        assert_eq!(diagnose_file("some.log", log.clone()).verdict.headline, EN.nothing, "{log}");
        let mut files = sound.clone();
        files.push(("nodes/etcd-a/some.log".to_owned(), log.clone().into()));
        assert_eq!(summary(diagnose_files(&files)), expected, "{log}");
    }
}

#[test]
fn a_pasted_line_of_etcd_or_its_libraries_counts_by_itself() {
    for line in [
        "5f0d [logterm: 3, index: 4] sent MsgVote request to 8e9e at term 9\n",
        "panic: page 12 already freed\n",
        "[  812.000001] Out of memory: Killed process 4711 (etcd) total-vm:9000000kB\n",
    ] {
        assert_eq!(read_files(&[("paste.txt", line)]).facts.logs.len(), 1, "{line}");
    }
}

#[test]
fn a_cgroup_in_the_json_of_an_old_journal_is_no_disk() {
    let entry = r#"{ "__CURSOR" : "s=1", "__REALTIME_TIMESTAMP" : "1795362412403309", "_HOSTNAME" : "db-1", "SYSLOG_IDENTIFIER" : "systemd", "MESSAGE" : "Failed to create cgroup /etcd.service: Read-only file system" }"#;
    let evidence = read_files(&[("journal.json", format!("{entry}\n"))]);
    assert_eq!(evidence.facts.understood, 1);
    let diagnosis = analyze::judge(&evidence, &EN);
    assert!(diagnosis.findings.is_empty());
    assert!(diagnosis.undecided.iter().all(|gap| gap.code != Code::DISK_IO_ERROR));
}

#[test]
fn an_event_that_the_kubelet_cannot_send_is_no_error_of_its_pod() {
    let kubelet = r#"Nov 22 10:21:00 db-1 kubelet[16]: E1122 10:21:00.000000 16 event.go:359] "Server rejected event" err="events is forbidden: User cannot create resource" event="&Event{ObjectMeta:{etcd-db-1.18f4},Reason:Created,}""#;
    let diagnosis = diagnose_files(&[("etcd.log", SERVES), ("kubelet.log", kubelet)]);
    assert_eq!(answer(&diagnosis), answer(&diagnose_files(&[("etcd.log", SERVES)])));
}

fn has_remark(diagnosis: &Diagnosis, words: &str) -> bool {
    diagnosis.verdict.remarks.iter().any(|remark| remark.says.contains(words))
}

#[test]
fn a_kill_that_the_member_outlived_is_that_of_another_etcd() {
    let judged = |pid: u32, started: &str| {
        let text = format!(
            "[root@db-1 ~]# journalctl -k\n\
             Nov 22 10:30:00 db-1 kernel: Out of memory: Killed process 900 (etcd) total-vm:9kB\n\
             [root@db-1 ~]# ps -C etcd -o pid,lstart,args\n  PID  STARTED COMMAND\n\
             {pid} Sun Nov 22 {started} 2026 etcd --name db-1\n"
        );
        let diagnosis = diagnose_file("paste.txt", text);
        let is_found = diagnosis.findings.iter().any(|it| it.code.as_str() == "mem.oom");
        (is_found, has_remark(&diagnosis, "another etcd process"))
    };
    assert_eq!(judged(45, "10:00:00"), (false, true));
    assert_eq!(judged(950, "10:30:05"), (true, false), "it was started again");
    assert_eq!(judged(900, "10:00:00"), (true, false), "the list is older than the kill");
}

#[test]
fn the_full_disk_of_a_host_without_etcd_is_left_out() {
    let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/lab-idle-3.5.1");
    let mut files: Vec<(String, Vec<u8>)> = files_of(fixture).into_iter().collect();
    let top = files.iter().find_map(|(path, _)| path.split_once("nodes/")).unwrap().0.to_owned();
    let df = "Filesystem Size Used Avail Use% Mounted on\n/dev/sda1 20G 20G 0 100% /\n";
    files.push((format!("{top}nodes/web-1/host/df.txt"), df.into()));
    files.push((format!("{top}nodes/web-1/host/ps.txt"), "USER PID STAT COMMAND\n".into()));
    let diagnosis = diagnose_files(&files);
    assert_eq!((diagnosis.verdict.primary, diagnosis.members.len()), (Some(Code::HEALTHY), 3));
    assert!(has_remark(&diagnosis, "web-1 runs no etcd"));
}

#[test]
fn the_line_of_a_published_defect_counts_in_a_complete_log() {
    let panic = r#"{"level":"panic","ts":"2026-11-22T10:30:00.000Z","caller":"rafthttp/transport.go:346","msg":"unexpected removal of unknown remote peer","remote-peer-id":"8e9e"}"#;
    let facts = read_files(&[("etcd.log", format!("{}{panic}\n", SERVES.repeat(30)))]).facts;
    assert!(!facts.defects.lines.is_empty());
}
