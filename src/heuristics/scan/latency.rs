//! How long something took, as a person, a table or an alert tells it: syncs, commits, the way to another member, requests with a password.

use super::observed::{Heard, Sign};
use crate::{
    bundle::{Line, Quote},
    catalog::{Degree, SignAt, sign},
    heuristics::{Manner, Speech, prose::paragraphs::told, sentences},
};

/// What took that long.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum What {
    Sync,
    Commit,
    Trip,
}

/// Words for it, spelt plainly.
const WORDS: [(What, &[&str]); 3] = [
    (What::Sync, &["fsync", "fdatasync", "wal sync", "disk sync", "sync latency", "sync duration"]),
    (
        What::Commit,
        &["backend commit", "commit p9", "commit duration", "commit latency", "db commit", "backend_commit", "| commit"],
    ),
    (
        What::Trip,
        &[
            "ping",
            "rtt",
            "round trip",
            "round-trip",
            "network latency",
            "latency between",
            "between sites",
            "between the sites",
            "the line between",
            "ms apart",
            "from each to",
            "往返",
            "网络延迟",
        ],
    ),
];

/// Slow in seconds, and so much that a cluster that serves well may have it.
const LIMITS: [(What, f64, SignAt); 5] = [
    (What::Sync, 0.1, sign::DISK_SYNC_SLOW),
    (What::Sync, 0.02, sign::DISK_SYNC_LATE),
    (What::Commit, 0.1, sign::DISK_COMMIT_SLOW),
    (What::Trip, 0.1, sign::ROUND_TRIPS_SLOW),
    (What::Trip, 0.04, sign::FAR_APART),
];

/// Words behind which a limit stands.
const LIMIT: [&str; 12] = [
    "step",
    "below",
    "under",
    "less than",
    "<",
    "within",
    "at most",
    "timeout",
    "interval",
    "threshold",
    "recommended value which is",
    "suggested value which is",
];

/// A request with a password takes at least so long, and so many times as long as one without: bcrypt is slow by intention.
const HASHED: f64 = 0.04;
const TIMES: f64 = 10.0;

/// Figures that were told.
#[derive(Debug, Default)]
pub(crate) struct Latencies {
    /// The columns of a table that say what took so long.
    columns: Vec<(usize, What)>,
    longest: Vec<(What, f64, Quote)>,
    /// The shortest request with a password, and the shortest without.
    logged_in: Option<(f64, Quote)>,
    plain: Option<f64>,
    /// Whether the last command had a password: what it took stands below.
    command: Option<bool>,
    /// What the last query of Prometheus asked for: the answers stand below.
    queried: Option<What>,
    /// The last of the values that stand there each with its time.
    latest: Option<(What, f64, Quote)>,
}

impl Latencies {
    /// Whether a command has a password: what it took stands below it.
    pub(crate) fn command(&mut self, words: &str) {
        if ["curl ", "etcdctl "].iter().any(|name| words.contains(name)) {
            self.command = Some(uses_password(words));
        }
    }

    /// A line that no program's header stands before, spelt plainly.
    pub(crate) fn line(&mut self, line: Line<'_>, words: &str, speech: &Speech) {
        if words.contains("histogram_quantile") {
            self.queried = what_in(words).map(|(what, _)| what);
            // A person writes what came out behind the query.
            let behind = words.rfind(')').and_then(|end| words.get(end..)).unwrap_or_default();
            // Grafana writes how far apart the values are.
            let behind = behind.split("step: ").next().unwrap_or_default();
            for (what, (.., seconds)) in self.queried.into_iter().flat_map(|what| times(behind).map(move |time| (what, time))) {
                self.note(what, seconds, line.quote());
            }
            return;
        }
        // Of values at many times the last one tells of the present.
        if let Some((what, seconds)) = self.queried.zip(words.split_once(" @[").and_then(|(value, _)| value.trim().parse().ok()))
        {
            self.latest = Some((what, seconds, line.quote()));
            return;
        }
        if let Some((what, seconds)) = self.queried.zip(answer(words)) {
            self.note(what, seconds, line.quote());
            return;
        }
        if words.contains('|') && !words.contains("|| ") {
            self.row(line, words);
            return;
        }
        self.columns.clear();
        for sentence in sentences(words) {
            self.sentence(sentence, &|| line.quote(), speech);
        }
    }

    fn row(&mut self, line: Line<'_>, words: &str) {
        let cells = || words.split('|').enumerate();
        let named = |cell: &str| what_in(&format!("| {}", cell.trim())).map(|(what, _)| what);
        let header: Vec<_> =
            cells().filter_map(|(at, cell)| Some((at, named(cell).filter(|_| times(cell).next().is_none())?))).collect();
        if !header.is_empty() {
            // A row's name is no column: "| fsync p99 | 340ms |".
            let of_row = header.first().filter(|_| times(words).next().is_some()).map(|(_, what)| *what);
            match of_row {
                Some(what) => times(words).for_each(|(.., seconds)| self.note(what, seconds, line.quote())),
                None => self.columns = header,
            }
            return;
        }
        for (at, cell) in cells() {
            let column = self.columns.iter().find(|(column, _)| *column == at).map(|(_, what)| *what);
            if let Some((what, (.., seconds))) = column.zip(times(cell).next()) {
                self.note(what, seconds, line.quote());
            }
        }
    }

    /// Takes what one sentence tells.
    pub(crate) fn sentence(&mut self, words: &str, quote: &dyn Fn() -> Quote, speech: &Speech) {
        let has_password = uses_password(words);
        let mut found = times(words).peekable();
        if found.peek().is_none() {
            return;
        }
        let sentence = speech.sentence(words);
        for (from, to, seconds) in found {
            let before = words.get(..from).unwrap_or_default();
            // Limits and wishes are no measurements: `the recommended threshold: - 20 ms`.
            let is_limit = LIMIT.iter().any(|word| before.trim_end_matches(['=', ' ', ':', '-']).ends_with(word));
            if is_limit || sentence.has_before(Manner::Supposed, from) || sentence.has(Manner::Would) || sentence.is_of_others() {
                continue;
            }
            let behind = || words.get(to..).and_then(what_in).filter(|(_, at)| *at < 40).map(|(what, _)| what);
            if let Some(what) = last_what_in(before).or_else(behind) {
                self.note(what, seconds, quote());
            }
            let is_timed = before.trim() == "real";
            let has_password = if is_timed { self.command.unwrap_or(has_password) } else { has_password };
            if matches!(before.trim(), "user" | "sys") {
                continue;
            }
            if !has_password {
                self.plain = Some(self.plain.map_or(seconds, |plain| plain.min(seconds)));
            } else if self.logged_in.as_ref().is_none_or(|(known, _)| seconds < *known) {
                self.logged_in = Some((seconds, quote()));
            }
        }
    }

    fn note(&mut self, what: What, seconds: f64, quote: Quote) {
        match self.longest.iter_mut().find(|(known, ..)| *known == what) {
            Some(known) if known.1 < seconds => (known.1, known.2) = (seconds, quote),
            Some(_) => {}
            None => self.longest.push((what, seconds, quote)),
        }
    }

    /// Adds the signs that the figures show.
    pub(crate) fn tell(mut self, heard: &mut Heard) {
        if let Some((what, seconds, quote)) = self.latest.take() {
            self.note(what, seconds, quote);
        }
        let mut add = |name: SignAt, quote: Quote| {
            heard.note(name, Sign { is_told: true, ..told(Degree::Suggests, Some(quote)) });
        };
        for (what, seconds, quote) in self.longest {
            let limit = LIMITS.iter().find(|(of, limit, _)| *of == what && seconds >= *limit);
            if let Some((.., name)) = limit {
                add(*name, quote);
            }
        }
        if let Some(((seconds, quote), plain)) = self.logged_in.zip(self.plain)
            && (HASHED..1.0).contains(&seconds)
            && seconds >= plain * TIMES
        {
            add(sign::LOGIN_HEAVY, quote);
        }
    }
}

/// What stands behind the labels in an answer of Prometheus, in seconds, as etcd's histograms are: `{instance="a"} | 0.119`, `{instance="a"} => 0.119 @[…]`.
fn answer(words: &str) -> Option<f64> {
    let (_, behind) = words.trim_start().strip_prefix('{')?.rsplit_once('}')?;
    behind.split([' ', '|', '=', '>']).find(|word| !word.is_empty())?.parse().ok()
}

/// Whether somebody logs in with a password there.
fn uses_password(words: &str) -> bool {
    const WITH: [&str; 9] = ["auth", "password", "--user", "-u root", "with login", "credentials", "认证", "密码", "鉴权"];
    const WITHOUT: [&str; 12] = [
        "without auth",
        "without a password",
        "without password",
        "no auth",
        "no-auth",
        "noauth",
        "auth off",
        "auth disabled",
        "w/o auth",
        "ohne auth",
        "无认证",
        "不带",
    ];
    WITH.iter().any(|word| words.contains(word)) && !WITHOUT.iter().any(|word| words.contains(word))
}

/// The first thing that is named in some words, and where.
fn what_in(words: &str) -> Option<(What, usize)> {
    places(words).min_by_key(|(_, at)| *at)
}

fn last_what_in(words: &str) -> Option<What> {
    places(words).max_by_key(|(_, at)| *at).map(|(what, _)| what)
}

fn places(words: &str) -> impl Iterator<Item = (What, usize)> {
    let is_begun = |at: usize| !words.as_bytes().get(..at).and_then(<[u8]>::last).is_some_and(u8::is_ascii_lowercase);
    WORDS.iter().flat_map(move |(what, names)| {
        names.iter().flat_map(|name| words.match_indices(name)).filter(move |(at, _)| is_begun(*at)).map(|(at, _)| (*what, at))
    })
}

/// Times in some words: where each begins and ends, in seconds.
fn times(words: &str) -> impl Iterator<Item = (usize, usize, f64)> {
    const UNITS: [(&str, f64); 16] = [
        ("milliseconds", 1e-3),
        ("millisecond", 1e-3),
        ("msec", 1e-3),
        ("ms", 1e-3),
        ("毫秒", 1e-3),
        ("µs", 1e-6),
        ("μs", 1e-6),
        ("usec", 1e-6),
        ("us", 1e-6),
        ("seconds", 1.0),
        ("second", 1.0),
        ("secs", 1.0),
        ("sec", 1.0),
        ("sekunden", 1.0),
        ("秒", 1.0),
        ("s", 1.0),
    ];
    let bytes = words.as_bytes();
    let starts = (0..bytes.len()).filter(move |at| {
        let before = at.checked_sub(1).and_then(|before| bytes.get(before));
        bytes.get(*at).is_some_and(u8::is_ascii_digit)
            && !before.is_some_and(|b| b.is_ascii_alphanumeric() || matches!(b, b'.' | b'_' | b','))
    });
    starts.filter_map(move |from| {
        let rest = words.get(from..)?;
        // `0m0.132s`, as shells write it.
        let rest = rest.strip_prefix("0m").unwrap_or(rest);
        let skipped = words.len() - from - rest.len();
        let length = rest.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(rest.len());
        let number: f64 = rest.get(..length)?.trim_end_matches('.').parse().ok()?;
        let behind = rest.get(length..)?;
        let unit = behind.strip_prefix(' ').unwrap_or(behind);
        let (name, factor) = UNITS.iter().find(|(name, _)| unit.starts_with(name))?;
        let is_whole = !unit.get(name.len()..)?.starts_with(|c: char| c.is_ascii_alphanumeric());
        let to = from + skipped + length + (behind.len() - unit.len()) + name.len();
        is_whole.then_some((from, to, number * factor))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{bundle::Source, catalog::plain};

    fn signs(text: &str) -> Vec<String> {
        let knowledge = crate::heuristics::Knowledge::built_in();
        let source = Source::new("told.txt");
        let (mut latencies, mut heard) = (Latencies::default(), Heard::default());
        for (number, line) in (1..).zip(text.lines()) {
            latencies.command(&plain(line));
            latencies.line(source.line(number, line), &plain(line), knowledge.speech());
        }
        latencies.tell(&mut heard);
        heard.signs.keys().filter_map(|at| Some(knowledge.kind(*at)?.name.to_string())).collect()
    }

    #[test]
    fn slow_syncs_are_seen_in_sentences_and_tables() {
        for text in [
            "WAL fsync p99 at 450 ms on all masters",
            "99th percentile fsync durations are 1.32s on 10.0.0.1",
            "| node | WAL fsync p99 |\n| --- | --- |\n| a | 56 ms |\n| b | 129 ms |",
            "| fsync p99 | 340ms |",
            "histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))\n{instance=\"a:2379\"} | 0.1289",
            "histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) 最高 7.7 秒",
        ] {
            assert_eq!(signs(text), ["disk-sync-slow"], "{text}");
        }
        let range = "histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))\n{instance=\"a:2379\"} =>\n";
        assert_eq!(signs(&format!("{range}0.004 @[1780999700]\n0.812 @[1780999715]")), ["disk-sync-slow"]);
        assert!(signs(&format!("{range}0.812 @[1780999700]\n0.004 @[1780999715]")).is_empty());
        for text in [
            "fsync should take less than 100 ms",
            "fsync p99 is 4 ms",
            "it took 3 s",
            "99th percentile of the fsync is within the recommended threshold: - 20 ms, the disk can be used to host etcd",
            "\"executedquerystring\": \"expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))\\nstep: 15s\"",
        ] {
            assert!(signs(text).is_empty(), "{text}");
        }
    }

    #[test]
    fn a_password_that_takes_its_time_is_compared_with_requests_without() {
        assert_eq!(signs("http 0.6 ms\nhttp+auth 0.147 s"), ["login-heavy"]);
        assert_eq!(signs("time curl -H 'authorization: x'\nreal 0m0.132s\ntime curl http://a\nreal 0m0.003s"), ["login-heavy"]);
        assert!(signs("http 50 ms\nhttp+auth 60 ms").is_empty());
    }
}
