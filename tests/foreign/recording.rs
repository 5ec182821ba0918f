//! Reads a recording in our own bundle format, and derives what other collectors would have seen on
//! the same nodes.

use std::collections::BTreeMap;

use crate::recorded::files_of;

/// Files by path.
pub(super) type Files = Vec<(String, Vec<u8>)>;

/// One node of a recording.
pub(super) struct Node {
    /// Its host's name.
    pub(super) name: String,
    /// Its files, by path below `nodes/NODE/`.
    files: BTreeMap<String, String>,
}

/// A recording.
pub(super) struct Recording {
    /// Its nodes, by name.
    pub(super) nodes: Vec<Node>,
    /// Its files as they are.
    pub(super) native: Files,
}

/// A line of etcd's journal.
pub(super) struct Logged<'a> {
    /// Its date as journald has it, to the second: `2026-11-26T02:15:45`.
    pub(super) date: &'a str,
    /// The program name and process id.
    pub(super) process: &'a str,
    /// The message.
    pub(super) text: &'a str,
}

impl Logged<'_> {
    /// Returns the line as a container prints it: JSON unchanged, older text with the header that
    /// journald stores separately.
    pub(super) fn printed(&self) -> String {
        if self.text.starts_with('{') {
            return self.text.to_owned();
        }
        format!(
            "{} {}.000000 I | etcdserver: {}",
            self.date.get(..10).unwrap(),
            self.date.get(11..).unwrap(),
            self.text
        )
    }

    /// Returns the timestamp that a container runtime puts before the line.
    pub(super) fn timestamp(&self) -> String {
        let ts = self
            .text
            .split_once("\"ts\":\"")
            .and_then(|(_, rest)| rest.split('"').next())
            .filter(|ts| ts.ends_with('Z'));
        let (second, fraction) =
            ts.and_then(|ts| ts.trim_end_matches('Z').split_once('.')).unwrap_or((self.date, "0"));
        format!("{second}.{fraction:0<9}Z")
    }
}

impl Recording {
    /// Reads a fixture.
    pub(super) fn read(name: &str) -> Self {
        let native = files_of(format!("fixtures/{name}"));
        let mut nodes: BTreeMap<String, BTreeMap<String, String>> = BTreeMap::new();
        for (path, bytes) in &native {
            if let Some((node, below)) =
                path.split_once("/nodes/").and_then(|(_, below)| below.split_once('/'))
            {
                let text = String::from_utf8_lossy(bytes).into_owned();
                nodes.entry(node.to_owned()).or_default().insert(below.to_owned(), text);
            }
        }
        Self {
            nodes: nodes.into_iter().map(|(name, files)| Node { name, files }).collect(),
            native,
        }
    }

    /// Returns the node on which cluster-wide commands run: the first that has a member list.
    pub(super) fn asker(&self) -> Option<&Node> {
        self.nodes
            .iter()
            .find(|node| node.stdout("etcdctl/member-list.json").contains("\"members\""))
    }
}

impl Node {
    /// A file of the node, empty where it is not there.
    pub(super) fn stdout(&self, path: &str) -> &str {
        self.files.get(path).map_or("", String::as_str)
    }

    /// Returns a command's output as with `2>&1`.
    pub(super) fn stdout_and_stderr(&self, path: &str) -> String {
        format!("{}{}", self.stdout(path), self.stdout(&format!("{path}.stderr")))
    }

    /// Returns the journal of etcd's unit, including the collected history.
    pub(super) fn journal(&self) -> String {
        ["journal/etcd.history.log", "journal/etcd.log", "journal/etcd.history-after.log"]
            .map(|path| self.stdout(path))
            .concat()
    }

    /// Returns etcd's own lines, grouped by process.
    pub(super) fn runs<'a>(&self, journal: &'a str) -> Vec<Vec<Logged<'a>>> {
        let mut runs: Vec<Vec<Logged<'a>>> = Vec::new();
        for logged in
            journal.lines().filter_map(logged).filter(|logged| logged.process.starts_with("etcd["))
        {
            match runs
                .last_mut()
                .filter(|run| run.last().is_some_and(|last| last.process == logged.process))
            {
                Some(run) => run.push(logged),
                None => runs.push(vec![logged]),
            }
        }
        runs
    }

    /// The last run and the one before it, as `kubectl logs` and `kubectl logs -p` print them;
    /// `stamped` as with `--timestamps`.
    pub(super) fn containers(&self, stamped: bool) -> (String, String) {
        let journal = self.journal();
        let mut runs = self.runs(&journal);
        let mut last = || runs.pop().map_or(String::new(), |run| print(&run, stamped));
        (last(), last())
    }
}

/// Formats lines as a container log.
pub(super) fn print(lines: &[Logged<'_>], stamped: bool) -> String {
    let line = |logged: &Logged<'_>| match stamped {
        true => format!("{} {}\n", logged.timestamp(), logged.printed()),
        false => format!("{}\n", logged.printed()),
    };
    lines.iter().map(line).collect()
}

/// Parses a journal line in journalctl's `short-iso` format.
pub(super) fn logged(line: &str) -> Option<Logged<'_>> {
    let (date, rest) = line.split_once("+0000 ")?;
    let (process, text) = rest.split_once(' ')?.1.split_once(": ")?;
    Some(Logged { date, process, text })
}
