//! Makes up the bundles that `watch` leaves on three members.
//!
//! The disk of `db-2` stalls for 40 s every hour at :17, while `backup.service` writes 2 GB to it.
//! `fluent-bit.service` writes a little on all hosts all the time, and cron runs a job at :42.

use std::fmt::Write;

use etcd_triage::recording::{
    Sample, Signal,
    format::{Header, Note, Record, Usage, Writer},
};
use jiff::Timestamp;
use serde_json::json;

/// The beginning of all recordings: 2026-03-02 00:00 UTC.
pub(crate) const START_MS: i64 = 1_772_409_600_000;
pub(crate) const HOUR_MS: i64 = 3_600_000;

/// The time of the stall within each hour.
pub(crate) const STALL_MS: std::ops::Range<i64> = 17 * 60_000..17 * 60_000 + 40_000;

/// The hosts, which are also the names of the members.
pub(crate) const HOSTS: [&str; 3] = ["db-1", "db-2", "db-3"];

/// Returns the id of the member with this position in [`HOSTS`].
pub(crate) fn id_of(member: usize) -> u64 {
    0x1a2b_3c4d_5e6f_7001 + member as u64
}

fn time(at_ms: i64, format: &str) -> String {
    Timestamp::from_millisecond(at_ms).unwrap_or_default().strftime(format).to_string()
}

/// Returns the files of one member's bundle, each with its path.
pub(crate) fn bundle(member: usize, hours: i64) -> Vec<(String, String)> {
    let host = HOSTS.get(member).copied().unwrap_or_default();
    let end_ms = START_MS + hours * HOUR_MS;
    let mut files = recordings(member, hours);
    files.extend(jobs(member, hours));
    files.extend(present());
    let (started, top) = (time(end_ms, "%FT%TZ"), time(end_ms, "%Y%m%dT%H%M%SZ"));
    let row = |(path, text): &(String, String)| {
        let argv: &[&str] = match path.as_str() {
            "etcdctl/member-list.json" => &["etcdctl", "member", "list", "-w", "json"],
            "etcdctl/endpoint-health-cluster.txt" => {
                &["etcdctl", "endpoint", "health", "--cluster"]
            }
            _ => &[],
        };
        json!({
            "path": format!("nodes/{host}/{path}"), "kind": path.split('/').next(), "argv": argv,
            "state": "collected", "exit_code": 0, "started": started, "bytes": text.len(),
        })
    };
    let manifest = json!({
        "format": "etcd-triage/bundle/1.0", "tool": { "name": "etcd-triage", "version": "0.1.0" },
        "collection": format!("{member:016x}"), "host": host, "started": started,
        "finished": started, "rows": files.iter().map(row).collect::<Vec<_>>(),
    });
    let files = files.into_iter().map(|(path, text)| (format!("nodes/{host}/{path}"), text));
    let files = files.chain([("manifest.json".to_owned(), format!("{manifest:#}\n"))]);
    files.map(|(path, text)| (format!("etcd-triage_{host}_{top}/{path}"), text)).collect()
}

/// Returns the answers at the end, when all is well.
fn present() -> [(String, String); 2] {
    let url = |member: usize, port: u16| format!("http://192.0.2.{}:{port}", member + 11);
    let members = HOSTS.iter().enumerate().map(|(member, name)| {
        json!({
            "ID": id_of(member), "name": name,
            "peerURLs": [url(member, 2380)], "clientURLs": [url(member, 2379)],
        })
    });
    let list = json!({
        "header": { "cluster_id": 77, "member_id": id_of(0), "raft_term": 2 },
        "members": members.collect::<Vec<_>>(),
    });
    let health = (0..HOSTS.len()).map(|member| {
        url(member, 2379) + " is healthy: successfully committed proposal: took = 4.7ms\n"
    });
    [
        ("etcdctl/member-list.json".to_owned(), format!("{list}\n")),
        ("etcdctl/endpoint-health-cluster.txt".to_owned(), health.collect()),
    ]
}

fn jobs(member: usize, hours: i64) -> [(String, String); 2] {
    let host = HOSTS.get(member).copied().unwrap_or_default();
    let (mut cron, mut units) = (String::new(), String::new());
    for hour_ms in (0..hours).map(|hour| START_MS + hour * HOUR_MS) {
        let at = |offset_ms: i64| time(hour_ms + offset_ms, "%FT%T+0000");
        let _ = writeln!(cron, "{} {host} CRON[4711]: (-) CMD (cron.hourly)", at(42 * 60_000));
        let (unit, from_ms, to_ms) = match member {
            1 => ("backup.service", STALL_MS.start, STALL_MS.end),
            _ => ("fstrim.service", 300_000, 302_000),
        };
        let _ = writeln!(units, "{} {host} systemd[1]: Starting {unit}...", at(from_ms));
        let _ = writeln!(units, "{} {host} systemd[1]: Finished {unit}.", at(to_ms));
    }
    [("history/jobs-cron.txt".to_owned(), cron), ("history/jobs-units.txt".to_owned(), units)]
}

/// Returns a file for each hour. As in a ring, each begins with the last row of the one before.
pub(crate) fn recordings(member: usize, hours: i64) -> Vec<(String, String)> {
    let header = Record::Header(Header {
        host: HOSTS.get(member).copied().unwrap_or_default().to_owned(),
        member_id: Some(format!("{:x}", id_of(member))),
        device: Some("vda".to_owned()),
        step_ms: 2000,
        max_distance_ms: 30_000,
        sees_all_processes: true,
        ..Header::default()
    });
    let note = |at_ms, what: &str| Record::Note(Note { at_ms, what: what.into(), detail: None });
    let mut host = Host { member, random: id_of(member), sample: Sample::new(START_MS) };
    host.advance(0, false);
    let file = |hour: i64| {
        let (hour_ms, mut writer, mut text) =
            (START_MS + hour * HOUR_MS, Writer::default(), String::new());
        let mut write = |record: &Record| writer.write(record, &mut text);
        write(&header);
        if hour == 0 {
            write(&note(hour_ms, Note::STARTED));
        }
        write(&Record::Sample(Box::new(host.sample.clone())));
        while let offset_ms @ ..HOUR_MS = host.sample.at_ms - hour_ms {
            // The recorder writes every sample within 30 s of a trigger, and else every fifth.
            let near_stall = STALL_MS.start - 30_000..STALL_MS.end + 30_000;
            let seconds = if member == 1 && near_stall.contains(&offset_ms) { 2 } else { 10 };
            let users = host.advance(seconds, member == 1 && STALL_MS.contains(&offset_ms));
            write(&Record::Sample(Box::new(host.sample.clone())));
            users.into_iter().for_each(|usage| write(&Record::Usage(usage)));
        }
        if hour == hours - 1 {
            write(&note(host.sample.at_ms, Note::STOPPED));
        }
        (format!("history/watch-{}.recording", time(hour_ms, "%Y%m%dT%H%M%SZ")), text)
    };
    (0..hours).map(file).collect()
}

/// The increase of each counter in a second: when all is well, and during a stall.
const RATES: &[(Signal, i64, i64)] = &[
    (Signal::ProposalsCommitted, 60, 60),
    (Signal::Fsyncs, 40, 3),
    (Signal::FsyncMs, 90, 900),
    (Signal::FsyncsOver8Ms, 1, 3),
    (Signal::FsyncsOver32Ms, 0, 3),
    (Signal::FsyncsOver128Ms, 0, 3),
    (Signal::Commits, 9, 2),
    (Signal::CommitMs, 45, 800),
    (Signal::CommitsOver8Ms, 1, 2),
    (Signal::CommitsOver32Ms, 0, 2),
    (Signal::CommitsOver128Ms, 0, 2),
    (Signal::Ranges, 120, 120),
    (Signal::Puts, 50, 50),
    (Signal::ClientKibSent, 700, 700),
    (Signal::ClientKibReceived, 90, 90),
    (Signal::Revision, 50, 50),
    (Signal::EtcdCpuMs, 80, 60),
    (Signal::EtcdCpuWaitMs, 6, 8),
    (Signal::CpuBusyMs, 700, 1100),
    (Signal::CpuStealMs, 3, 3),
    (Signal::CpuPressureMs, 12, 20),
    (Signal::IoPressureMs, 9, 850),
    (Signal::DiskKibRead, 20, 20),
    (Signal::DiskKibWritten, 900, 50_000),
    (Signal::DiskBusyMs, 70, 900),
];

/// One member and its host, with the totals so far.
struct Host {
    member: usize,
    random: u64,
    sample: Sample,
}

impl Host {
    /// Returns a number within a tenth of `mean`.
    fn about(&mut self, mean: i64) -> i64 {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        mean - mean / 10 + (self.random >> 33) as i64 % (mean / 10 * 2 + 1)
    }

    fn add(&mut self, signal: Signal, amount: i64) {
        self.sample.set(signal, self.sample.get(signal).unwrap_or_default() + amount);
    }

    /// Lets some seconds pass, and returns the programs that were busy in them.
    fn advance(&mut self, seconds: i64, is_stalled: bool) -> Vec<Usage> {
        self.sample.at_ms += seconds * 1000;
        Signal::ALL.iter().for_each(|signal| self.add(*signal, 0));
        for &(signal, usual, stalled) in RATES {
            let amount = self.about(seconds * if is_stalled { stalled } else { usual });
            self.add(signal, amount);
        }
        self.add(Signal::CpuTotalMs, seconds * 4000);
        if self.sample.at_ms % 30_000 == 0 {
            let micros = self.about(1600);
            self.add(Signal::RoundTrips, 2);
            self.add(Signal::RoundTripMicros, micros);
        }
        let gauges = [
            (Signal::Up, 1),
            (Signal::AnswerMs, self.about(25)),
            (Signal::StartedAt, START_MS / 1000 - 86_400),
            (Signal::HasLeader, 1),
            (Signal::IsLeader, i64::from(self.member == 0)),
            (Signal::ProposalsPending, if is_stalled { self.about(20) } else { 0 }),
            (Signal::ActivePeers, 2),
            (Signal::DbKib, 420_000),
            (Signal::DbInUseKib, self.about(300_000)),
            (Signal::QuotaKib, 2 << 20),
            (Signal::MemoryMib, 600 + self.about(100)),
            (Signal::OpenFiles, self.about(140)),
            (Signal::EtcdRuns, 1),
            (Signal::DiskFreeMib, 51_000),
        ];
        gauges.into_iter().for_each(|(signal, value)| self.sample.set(signal, value));
        let programs = [
            ("fluent-bit", "fluent-bit.service", 15, 128),
            ("kubelet", "kubelet.service", 60, 0),
            ("tar", "backup.service", 300, 48_828),
        ];
        let busy = programs.into_iter().take(if is_stalled { 3 } else { 2 });
        let usage = |(program, unit, cpu_ms, kib): (&str, &str, i64, i64)| Usage {
            program: program.to_owned(),
            unit: Some(unit.to_owned()),
            cpu_ms: self.about(cpu_ms * seconds).unsigned_abs(),
            kib_read: 0,
            kib_written: self.about(kib * seconds).unsigned_abs(),
        };
        busy.map(usage).collect()
    }
}
