//! Writes the evidence of a cluster whose members may have lost their data.

use etcd_triage::analyze::Evidence;

use crate::analysis::read_files;

/// The ID of the cluster that had the data.
pub(super) const OLD_CLUSTER: u64 = 0xc1;

/// The start of the old cluster, and that of the hosts after the fault, in seconds since 1970.
const FOUNDED_AT: i64 = 1_772_618_400;
const BOOTED_AT: i64 = FOUNDED_AT + 7200;

/// The part of a member's log that is in the evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Log {
    Missing,
    SinceBoot,
    Whole,
}

/// The state of a member's process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Run {
    Serves,
    Stopped,
    /// It stopped over a leader whose log differs from its own.
    Panicked,
}

/// A member, and the evidence that there is of it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Member {
    /// Whether it started without its data at the last boot.
    pub(super) is_new: bool,
    pub(super) cluster: u64,
    pub(super) revision: u64,
    pub(super) index: u64,
    pub(super) run: Run,
    pub(super) log: Log,
    pub(super) has_health: bool,
    pub(super) has_status: bool,
    pub(super) has_metrics: bool,
}

impl Member {
    /// A member that serves with the old data, and answered all requests.
    pub(super) fn old(revision: u64, index: u64) -> Self {
        Self {
            is_new: false,
            cluster: OLD_CLUSTER,
            revision,
            index,
            run: Run::Serves,
            log: Log::Missing,
            has_health: true,
            has_status: true,
            has_metrics: true,
        }
    }

    /// Like [`Self::old`], but it started without its data.
    pub(super) fn new(revision: u64, index: u64) -> Self {
        Self { is_new: true, ..Self::old(revision, index) }
    }

    pub(super) fn with_log(self, log: Log) -> Self {
        Self { log, ..self }
    }

    fn status(&self, n: usize) -> String {
        let Self { cluster, revision, index, .. } = self;
        format!(
            r#"{{"Endpoint":"http://10.0.0.{n}:2379","Status":{{"header":{{"cluster_id":{cluster},"member_id":{},"revision":{revision},"raft_term":3}},"version":"3.5.30","dbSize":24576,"leader":162,"raftIndex":{index},"raftTerm":3,"raftAppliedIndex":{index}}}}}"#,
            0xa0 + n
        )
    }

    fn metrics(&self) -> String {
        format!(
            "etcd_server_has_leader 1\netcd_debugging_mvcc_current_revision {}\n\
             etcd_server_proposals_applied_total {}\nprocess_start_time_seconds {BOOTED_AT}\n",
            self.revision, self.index
        )
    }

    fn log(&self, n: usize) -> String {
        let mut log = String::new();
        if self.log == Log::Whole {
            log += &start(FOUNDED_AT, n, OLD_CLUSTER, None);
            log += &served(FOUNDED_AT + 1, n, OLD_CLUSTER);
        }
        log += &start(BOOTED_AT, n, self.cluster, Some(self.index).filter(|_| !self.is_new));
        log + &match self.run {
            Run::Serves => {
                served(BOOTED_AT + 1, n, self.cluster)
                    + &line(BOOTED_AT + 50, r#""msg":"finished scheduled compaction""#)
            }
            Run::Stopped => line(BOOTED_AT + 2, r#""msg":"closed etcd server""#),
            Run::Panicked => format!(
                "panic: tocommit({}) is out of range [lastIndex({})]. Was the raft log corrupted, truncated, or lost?\n",
                self.index + 50,
                self.index
            ),
        }
    }
}

fn line(second: i64, fields: &str) -> String {
    let time = jiff::Timestamp::from_second(second).expect("a time in 2026");
    let time = time.strftime("%Y-%m-%dT%H:%M:%S.250Z");
    format!(
        "{{\"level\":\"info\",\"ts\":\"{time}\",\"caller\":\"etcdserver/server.go:1\",{fields}}}\n"
    )
}

/// Returns the lines of a start, with a raft log that ends at `index` or without one.
fn start(second: i64, n: usize, cluster: u64, index: Option<u64>) -> String {
    let (verb, last) = index.map_or(("starting", 0), |index| ("restarting", index));
    let messages = [
        format!(
            r#""msg":"starting an etcd server","etcd-version":"3.5.30","name":"db-{n}","data-dir":"/srv/etcd","initial-cluster-state":"new""#
        ),
        format!(
            r#""msg":"{verb} local member","local-member-id":"a{n}","cluster-id":"{cluster:x}""#
        ),
        format!(
            r#""msg":"newRaft a{n} [peers: [], term: 2, commit: {last}, applied: 0, lastindex: {last}, lastterm: 2]""#
        ),
    ];
    messages.iter().map(|fields| line(second, fields)).collect()
}

fn served(second: i64, n: usize, cluster: u64) -> String {
    let published = format!(
        r#""msg":"published local member to cluster through raft","local-member-id":"a{n}","cluster-id":"{cluster:x}""#
    );
    line(second, &published) + &line(second, r#""msg":"ready to serve client requests""#)
}

/// Returns the files about members that are called db-1, db-2 and so on.
pub(super) fn files(members: &[Member], has_list: bool) -> Vec<(String, String)> {
    let (mut list, mut health, mut statuses) = (String::new(), String::new(), Vec::new());
    let mut files = Vec::new();
    for (n, member) in (1..).zip(members) {
        let (url, serves) = (format!("http://10.0.0.{n}"), member.run == Run::Serves);
        list += &format!("a{n}, started, db-{n}, {url}:2380, {url}:2379, false\n");
        let answer = match serves {
            true => "is healthy: successfully committed proposal: took = 5ms",
            false => "is unhealthy: failed to commit proposal: connect: connection refused",
        };
        health.extend(member.has_health.then(|| format!("{url}:2379 {answer}\n")));
        statuses.extend((serves && member.has_status).then(|| member.status(n)));
        if serves && member.has_metrics {
            files.push((format!("nodes/db-{n}/metrics/1.prom"), member.metrics()));
        }
        if member.log != Log::Missing {
            files.push((format!("nodes/db-{n}/logs/etcd.log"), member.log(n)));
        }
    }
    files.push(("health.txt".to_owned(), health));
    files.push(("status.json".to_owned(), format!("[{}]\n", statuses.join(","))));
    files.extend(has_list.then(|| ("member-list.txt".to_owned(), list)));
    files
}

/// Reads the evidence of members, with their member list.
pub(super) fn evidence(members: &[Member]) -> Evidence {
    read_files(&files(members, true))
}
