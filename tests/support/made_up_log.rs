//! Builds the log of a made-up etcd 3.5 member, with times in seconds from a chosen start.

use jiff::{SignedDuration, Timestamp};

/// The log of the member `db-N` of a cluster of three.
#[derive(Clone, Debug)]
pub(crate) struct MadeUpLog {
    member: u8,
    lines: Vec<(i64, &'static str, String)>,
}

/// The time of second 0, unless a test chooses another.
pub(crate) const BEGIN: &str = "2026-03-10T01:00:00Z";

/// The answers of all three members, healthy and fast.
pub(crate) const ALL_HEALTHY: &str = "$ etcdctl member list
a1, started, db-1, http://10.0.0.1:2380, http://10.0.0.1:2379, false
a2, started, db-2, http://10.0.0.2:2380, http://10.0.0.2:2379, false
a3, started, db-3, http://10.0.0.3:2380, http://10.0.0.3:2379, false
$ etcdctl endpoint health --cluster
http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2.1ms
http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2.4ms
http://10.0.0.3:2379 is healthy: successfully committed proposal: took = 2.2ms
";

impl MadeUpLog {
    /// Begins with a start at second 0.
    pub(crate) fn of(member: u8) -> Self {
        Self { member, lines: Vec::new() }.start(0)
    }

    /// Adds a line. `rest` is the record from its message on.
    pub(crate) fn line(mut self, second: i64, level: &'static str, rest: &str) -> Self {
        self.lines.push((second, level, rest.to_owned()));
        self
    }

    /// Adds a start that reaches a quorum two seconds later.
    pub(crate) fn start(self, second: i64) -> Self {
        let n = self.member;
        let start = format!(r#""starting an etcd server","etcd-version":"3.5.30","name":"db-{n}""#);
        let published = format!(
            r#""published local member to cluster through raft","local-member-id":"a{n}","local-member-attributes":"{{Name:db-{n} ClientURLs:[http://10.0.0.{n}:2379]}}","cluster-id":"c1""#
        );
        let ready = r#""ready to serve client requests""#;
        self.line(second, "info", &start).line(second + 2, "info", &published).line(
            second + 2,
            "info",
            ready,
        )
    }

    /// Adds an orderly stop.
    pub(crate) fn stop(self, second: i64) -> Self {
        self.line(second, "info", r#""received signal; shutting down","signal":"terminated""#)
    }

    /// Adds a compaction every five minutes, up to `until`.
    pub(crate) fn compactions(self, until: i64) -> Self {
        (300..=until).step_by(300).fold(self, |log, second| {
            let began = format!(r#""compact tree index","revision":{second}"#);
            let ended = format!(
                r#""finished scheduled compaction","compact-revision":{second},"took":"9ms""#
            );
            log.line(second, "info", &began).line(second, "info", &ended)
        })
    }

    /// Adds a slow WAL fsync that ends at each of the seconds.
    pub(crate) fn slow_fsyncs(self, seconds: &[i64], took: &str) -> Self {
        let rest = format!(r#""slow fdatasync","took":"{took}","expected-duration":"1s""#);
        seconds.iter().fold(self, |log, second| log.line(*second, "warn", &rest))
    }

    /// Adds a slow read that ends at each of the seconds.
    pub(crate) fn slow_reads(self, seconds: &[i64], took: &str) -> Self {
        let rest = format!(
            r#""apply request took too long","took":"{took}","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/a\" ","response":"range_response_count:1 size:90""#
        );
        seconds.iter().fold(self, |log, second| log.line(*second, "warn", &rest))
    }

    /// Returns the text, with second 0 at `begin`.
    pub(crate) fn text_from(&self, begin: Timestamp) -> String {
        let mut lines = self.lines.clone();
        lines.sort_by_key(|(second, ..)| *second);
        let record = |(at, (second, level, rest)): (i64, &(i64, &str, String))| {
            let time = begin + SignedDuration::from_secs(*second) + SignedDuration::from_micros(at);
            format!(
                "{{\"level\":\"{level}\",\"ts\":\"{time:.6}\",\"caller\":\"etcdserver/server.go:1\",\"msg\":{rest}}}\n"
            )
        };
        (1..).zip(&lines).map(record).collect()
    }

    /// Returns the text, with second 0 at [`BEGIN`].
    pub(crate) fn text(&self) -> String {
        self.text_from(BEGIN.parse().expect("a time"))
    }
}
