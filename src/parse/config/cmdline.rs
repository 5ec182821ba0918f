//! Parses etcd's command line from `/proc/PID/cmdline`, from `ps`, and from the arguments that etcd
//! logs at startup.

use std::{sync::LazyLock, time::Duration};

use memchr::memmem::Finder;

use crate::{
    bundle::{Line, Quote},
    parse::etcdctl::Quoted,
    text::{Untrusted, is_number},
};

/// Where a command line was read from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The line contains only the command, which does not prove that the process is running.
    Bare,
    /// A row of `ps` or `pgrep -a`: the process was running at that time.
    Ps,
    /// `"args":[…]` of a log line (3.4 on).
    Log,
    /// `cmdline` in the `/debug/vars` of a running member.
    Vars,
}

/// The flags on an etcd command line. A missing flag may still be set in the environment or in a
/// configuration file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EtcdFlags {
    /// Where the command line was read from.
    pub origin: Origin,
    /// `--name`.
    pub name: Option<Untrusted>,
    /// `--data-dir`.
    pub data_dir: Option<Untrusted>,
    /// `--advertise-client-urls`.
    pub client_urls: Vec<Untrusted>,
    /// `--initial-advertise-peer-urls`.
    pub peer_urls: Vec<Untrusted>,
    /// `--initial-cluster` as pairs of name and URL; a name with two URLs appears twice.
    pub initial_cluster: Vec<(Untrusted, Untrusted)>,
    /// `--quota-backend-bytes` as given: 0 means the default of 2 GiB, a negative one no quota.
    pub quota: Option<i64>,
    /// `--heartbeat-interval`, given in milliseconds.
    pub heartbeat: Option<Duration>,
    /// `--election-timeout`, given in milliseconds.
    pub election: Option<Duration>,
    /// All flags in order, without their dashes, including misspelled ones.
    pub all: Vec<(Untrusted, Option<Untrusted>)>,
    /// Whether `ps` shows the process as stopped by a signal (state `T`), so that it does not run
    /// until it is continued. A brief stop by a tracer (state `t`) does not count.
    pub stopped_by_signal: bool,
}

impl EtcdFlags {
    /// Whether a boolean flag is enabled. The last occurrence wins.
    pub fn is_on(&self, name: &str) -> bool {
        let last = self.all.iter().rfind(|(flag, _)| flag.raw() == name);
        last.is_some_and(|(_, value)| value.as_ref().is_none_or(|value| *value == *"true"))
    }

    /// Returns the value of a flag. As in etcd, the last occurrence wins.
    pub fn value(&self, flag: &str) -> Option<&Untrusted> {
        self.all.iter().rev().find(|(name, _)| *name == flag).and_then(|(_, value)| value.as_ref())
    }
}

/// Parses the flags of an etcd command line. Returns `None` for any other text, such as
/// `grep etcd`, other programs or prose.
pub fn etcd_flags(text: &str) -> Option<EtcdFlags> {
    static ETCD: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new("etcd"));
    // `etcd` must end a word: `etcdserver`, `etcd[812]:` and `etcd-member` do not match.
    let is_end = |at: usize| {
        let after_name = text.get(at + "etcd".len()..).unwrap_or_default();
        after_name.starts_with(".exe")
            || !after_name
                .starts_with(|c: char| !c.is_whitespace() && !matches!(c, '\0' | '"' | '\''))
    };
    if !ETCD.find_iter(text.as_bytes()).any(is_end) {
        return None;
    }
    if let Some(args) = logged_args(text) {
        let (program, flags) = args.split_first()?;
        return if is_etcd(program) { Some(read(Origin::Log, flags)) } else { None };
    }
    let words = split(text);
    // The user may be named etcd too, so try every position.
    (0..words.len()).find_map(|at| flags_at(&words, at))
}

/// Parses the command line that a member publishes. Returns `None` for another program, and for an
/// etcd without flags, whose settings are all elsewhere.
pub fn published_flags(words: &[String]) -> Option<EtcdFlags> {
    let (program, flags) = words.split_first()?;
    (is_etcd(program) && !flags.is_empty()).then(|| read(Origin::Vars, flags))
}

fn flags_at(words: &[String], at: usize) -> Option<EtcdFlags> {
    words.get(at).filter(|w| is_etcd(w))?;
    let flags = words.get(at + 1..)?;
    let origin = match at.checked_sub(1).and_then(|before| words.get(before)) {
        None => Origin::Bare,
        // In `ps` output the command follows a time, a percentage, a PID or the branch of a process
        // tree.
        Some(before) if before.ends_with(|c: char| c.is_ascii_digit()) || before == "\\_" => {
            Origin::Ps
        }
        Some(_) => return None,
    };
    let flagged = flags.first().is_some_and(|f| f.starts_with('-'));
    // Without flags, accept only a `ps` row as a command; etcd is then configured through its
    // environment.
    let is_command =
        flagged || (origin == Origin::Ps && flags.is_empty() && words.iter().any(|w| is_number(w)));
    let whole = flags.split_last().filter(|(last, _)| is_cut(last)).map_or(flags, |(_, rest)| rest);
    if is_command { Some(read(origin, whole)) } else { None }
}

/// Whether `systemctl status` or its pager cut a word at the terminal's edge. Half a path must not
/// get into a command.
fn is_cut(word: &str) -> bool {
    word.ends_with("...") || word.ends_with('…') || word.ends_with('>') && !word.contains('<')
}

/// Whether a line is the header of `ps`.
pub fn is_ps_header(text: &str) -> bool {
    if !["COMMAND", "CMD"].iter().any(|word| text.trim_end().ends_with(word)) {
        return false;
    }
    let words: Vec<&str> = text.split_whitespace().collect();
    let command = words.last().is_some_and(|w| matches!(*w, "COMMAND" | "CMD"));
    command
        && words.contains(&"PID")
        && words.iter().all(|w| !w.contains(|c: char| c.is_ascii_lowercase()))
}

/// A parser for the output of `ps`.
#[derive(Clone, Debug, Default)]
pub struct Ps {
    /// The header line. A header without an etcd process means that etcd was not running.
    pub header: Option<Quote>,
    /// The etcd processes.
    pub etcd: Vec<Quoted<EtcdFlags>>,
    /// The number of rows below the header, for all processes.
    pub rows: usize,
    /// The index of the PID column.
    pid_column: Option<usize>,
    /// The index of the state column, if all columns before it are known to be single words.
    state_column: Option<usize>,
}

impl Ps {
    /// Parses the next line. Returns true if it is the header or a process.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text().trim();
        if is_ps_header(text) {
            self.header.get_or_insert_with(|| line.quote());
            self.pid_column = text.split_whitespace().position(|word| word == "PID");
            let state = text.split_whitespace().position(|word| matches!(word, "STAT" | "S"));
            // The start time can consist of five words.
            let follows_single_word_columns = |at: &usize| {
                !text
                    .split_whitespace()
                    .take(*at)
                    .any(|word| matches!(word, "STARTED" | "COMMAND" | "CMD"))
            };
            self.state_column = state.filter(follows_single_word_columns);
            return true;
        }
        if text.is_empty() {
            return false;
        }
        self.rows += usize::from(self.header.is_some());
        match etcd_flags(text) {
            Some(mut flags) if flags.origin == Origin::Ps => {
                let state = self.state_column.and_then(|at| text.split_whitespace().nth(at));
                flags.stopped_by_signal = state.is_some_and(|state| state.starts_with('T'));
                self.etcd.push(Quoted { value: flags, quote: line.quote() });
                true
            }
            _ => self
                .pid_column
                .and_then(|at| text.split_whitespace().nth(at))
                .is_some_and(is_number),
        }
    }

    /// Whether the listing shows that etcd was not running: it has a header and no etcd row. A
    /// plain `ps` proves nothing, because it lists only the processes of the current terminal.
    pub fn shows_no_etcd(&self, command: Option<&Untrusted>) -> bool {
        let Some(header) = &self.header else { return false };
        let is_terminal_only =
            header.excerpt().raw().split_whitespace().eq(["PID", "TTY", "TIME", "CMD"])
                && self.rows > 0;
        // `-e`, `-A` and `ax` select all processes.
        let selects_all = |word: &str| word.contains(['e', 'A', 'x']);
        let asks_all =
            || command.is_some_and(|typed| typed.raw().split_whitespace().skip(1).any(selects_all));
        self.etcd.is_empty() && (!is_terminal_only || asks_all())
    }
}

fn is_etcd(word: &str) -> bool {
    let name = word.rsplit(['/', '\\']).next().unwrap_or(word);
    !word.starts_with('-') && !word.contains('=') && matches!(name, "etcd" | "etcd.exe")
}

/// Returns the `args` array of a zap log line.
fn logged_args(text: &str) -> Option<Vec<String>> {
    let (_, rest) = text.split_once("\"args\":")?;
    serde_json::Deserializer::from_str(rest).into_iter::<Vec<String>>().next()?.ok()
}

/// Splits at whitespace and NULs (`/proc/PID/cmdline`), except within quotes.
pub fn split(text: &str) -> Vec<String> {
    let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
    let mut has_literal_quote = false;
    for (at, c) in text.char_indices() {
        match (c, quote) {
            (c, Some(open)) if c == open => quote = None,
            (c, Some(_)) => word.push(c),
            ('"' | '\'', None) if opens_quote(text, at, c, has_literal_quote) => quote = Some(c),
            (c, None) if is_separator(c) => words.extend(take(&mut word)),
            (c, None) => {
                has_literal_quote |= matches!(c, '"' | '\'');
                word.push(c);
            }
        }
    }
    words.extend(take(&mut word));
    words
}

fn is_separator(c: char) -> bool {
    c.is_whitespace() || c == '\0'
}

/// Whether the `mark` at `at` is a shell's quote. `ps` and `/proc` print arguments without quoting,
/// so the mark can also belong to a name such as `o'brien`.
fn opens_quote(text: &str, at: usize, mark: char, has_literal_quote: bool) -> bool {
    let (before, rest) =
        (text.get(..at).unwrap_or_default(), text.get(at + 1..).unwrap_or_default());
    let starts_value = !before.ends_with(char::is_alphanumeric);
    match rest.split_once(mark) {
        Some((inside, after)) => {
            !inside.contains(|c: char| is_separator(c) || c == ',')
                || starts_value && !after.starts_with(char::is_alphanumeric)
        }
        // The line may be cut within its last value.
        None => {
            starts_value
                && !has_literal_quote
                && !rest.split(is_separator).skip(1).any(|word| word.starts_with('-'))
        }
    }
}

fn take(word: &mut String) -> Option<String> {
    // A copy has the right size at once, and leaves the buffer for the next word.
    let taken = (!word.is_empty()).then(|| word.clone());
    word.clear();
    taken
}

fn read(origin: Origin, words: &[String]) -> EtcdFlags {
    let all = pairs(words);
    let last =
        |flag: &str| all.iter().rev().find(|(name, _)| *name == flag).and_then(|(_, value)| *value);
    let list = |flag| {
        last(flag)
            .unwrap_or_default()
            .split(',')
            .filter(|u| !u.is_empty())
            .map(Untrusted::from)
            .collect()
    };
    let millis = |flag| last(flag).and_then(|v| v.parse().ok()).map(Duration::from_millis);
    let cluster = last("initial-cluster")
        .unwrap_or_default()
        .split(',')
        .filter_map(|pair| pair.split_once('='));
    EtcdFlags {
        origin,
        name: last("name").map(Untrusted::from),
        data_dir: last("data-dir").map(Untrusted::from),
        client_urls: list("advertise-client-urls"),
        peer_urls: list("initial-advertise-peer-urls"),
        initial_cluster: cluster.map(|(name, url)| (name.trim().into(), url.into())).collect(),
        quota: last("quota-backend-bytes").and_then(|v| v.parse().ok()),
        heartbeat: millis("heartbeat-interval"),
        election: millis("election-timeout"),
        all: all.iter().map(|(name, value)| ((*name).into(), value.map(Untrusted::from))).collect(),
        stopped_by_signal: false,
    }
}

/// Pairs each flag with its value: `--a=b`, `-a=b`, `--a b`. Skips all other words.
fn pairs(words: &[String]) -> Vec<(&str, Option<&str>)> {
    let mut pairs = Vec::new();
    let mut words = words.iter().map(String::as_str).peekable();
    while let Some(word) = words.next() {
        let Some(flag) =
            word.strip_prefix("--").or_else(|| word.strip_prefix('-')).filter(|f| !f.is_empty())
        else {
            continue;
        };
        pairs.push(match flag.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => {
                (flag, words.next_if(|next| !next.starts_with('-') || next.parse::<i64>().is_ok()))
            }
        });
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    const BARE: &str = "/usr/bin/etcd --name=kube-m1 --data-dir=/var/lib/etcd --initial-advertise-peer-urls=http://10.0.0.1:2380 --advertise-client-urls=http://10.0.0.1:2379,http://db01:2379 --initial-cluster=kube-m1=http://10.0.0.1:2380,kube-m2=http://10.0.0.2:2380 --initial-cluster-state=new --quota-backend-bytes=-1 --heartbeat-interval=100 --election-timeout 1000 --heartbeat-intervall=5";

    #[test]
    fn a_bare_command_gives_its_flags() {
        let flags = etcd_flags(BARE).unwrap();
        assert_eq!((flags.origin, flags.name.as_ref().unwrap().raw()), (Origin::Bare, "kube-m1"));
        assert_eq!((flags.client_urls.len(), flags.peer_urls.len(), flags.quota), (2, 1, Some(-1)));
        assert_eq!(
            flags.initial_cluster.get(1),
            Some(&("kube-m2".into(), "http://10.0.0.2:2380".into()))
        );
        assert_eq!(
            (flags.heartbeat, flags.election),
            (Some(Duration::from_millis(100)), Some(Duration::from_secs(1)))
        );
        assert_eq!(flags.value("heartbeat-intervall"), Some(&"5".into()));
    }

    #[test]
    fn spaces_single_dashes_quotes_and_nuls_are_accepted() {
        for text in [
            "etcd --name kube-m1 --client-cert-auth --data-dir /var/lib/etcd",
            "/usr/local/bin/etcd -name=kube-m1 -data-dir=/var/lib/etcd",
            "etcd --name='kube-m1' --data-dir=\"/var/lib/etcd\"",
            "/usr/bin/etcd\0--name=kube-m1\0--data-dir=/var/lib/etcd\0",
            r#"{"level":"info","ts":"2026-11-22T16:11:37.733Z","caller":"etcdmain/etcd.go:73","msg":"Running: ","args":["/usr/bin/etcd","--name=kube-m1","--data-dir=/var/lib/etcd"]}"#,
        ] {
            let flags = etcd_flags(text).unwrap();
            assert_eq!(
                (flags.name, flags.data_dir),
                (Some("kube-m1".into()), Some("/var/lib/etcd".into())),
                "{text}"
            );
        }
    }

    #[test]
    fn a_quote_without_a_partner_belongs_to_the_name() {
        for name in ["o'brien", "a\"b", "'ab", "ab'"] {
            let text =
                format!("etcd --name {name} --data-dir /d --initial-cluster {name}=http://a:1");
            let flags = etcd_flags(&text).unwrap();
            assert_eq!((flags.name, flags.data_dir), (Some(name.into()), Some("/d".into())));
            assert_eq!(flags.initial_cluster, [(name.into(), "http://a:1".into())]);
        }
        assert_eq!(split(r#"a="b -c" http://"$IP":1 'd e"#), ["a=b -c", "http://$IP:1", "d e"]);
    }

    #[test]
    fn ps_rows_are_distinguished_from_bare_commands() {
        for row in [
            "root       19059       1 SNsl Sun Nov 22 15:46:31 2026 370728 8.5 /usr/bin/etcd --name=db02",
            "etcd      1234     1  2 10:00 ?        00:12:34 /usr/bin/etcd",
            "1234 etcd --name=db02",
            "root 12 0.0 1.0 1 2 ? Ssl 10:00 3:21  \\_ etcd --name=db02",
        ] {
            assert_eq!(etcd_flags(row).map(|f| f.origin), Some(Origin::Ps), "{row}");
        }
    }

    #[test]
    fn other_programs_and_prose_are_rejected() {
        for text in [
            "root 77 1 0 10:00 pts/0 00:00:00 grep --color=auto etcd",
            "root 77 1 0 10:00 ? 00:00:09 kube-apiserver --etcd-servers=http://10.0.0.1:2379",
            "root 77 1 0 10:00 ? 00:00:09 rke2 server --data-dir /var/lib/etcd --name=x",
            "etcd is a key-value store - strongly consistent",
            "we run etcd --name=a here",
            "vim /etc/etcd",
            "",
            "etcd",
        ] {
            assert_eq!(etcd_flags(text), None, "{text}");
        }
    }

    #[test]
    fn a_header_of_ps_with_no_row_shows_that_etcd_does_not_run() {
        let source = Source::new("nodes/a/ps.txt");
        let header = "USER         PID    PPID STAT                  STARTED   RSS %CPU COMMAND";
        let mut ps = Ps::default();
        assert!(!ps.shows_no_etcd(None));
        assert!(ps.line(source.line(1, header)));
        assert!(ps.shows_no_etcd(None) && ps.rows == 0);
        assert!(
            ps.line(
                source.line(2, "root       19059       1 SNsl Sun Nov 22 15:46:31 2026 370728 8.5 /usr/bin/etcd --name=db02")
            )
        );
        assert!(!ps.shows_no_etcd(None) && ps.rows == 1);
        assert!(is_ps_header("UID          PID    PPID  C STIME TTY          TIME CMD"));
        let mut terminal_only = Ps::default();
        for (text, number) in [
            "    PID TTY          TIME CMD",
            "    812 pts/0    00:00:00 bash",
            "    901 pts/0    00:00:00 ps",
        ]
        .iter()
        .zip(1..)
        {
            assert!(terminal_only.line(source.line(number, text)));
        }
        assert!(
            !terminal_only.shows_no_etcd(Some(&"ps".into()))
                && terminal_only.shows_no_etcd(Some(&"ps -e".into()))
        );
        assert!(!is_ps_header("THE PID OF THE COMMAND is 7") && !is_ps_header("PID"));
    }
}
