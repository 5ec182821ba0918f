//! Reads the files of a recorded fixture by node and path, and formats them as pastes.

use std::collections::BTreeMap;

use flate2::{Compression, write::GzEncoder};

use crate::recorded::files_of;

/// A recorded fixture, unpacked in memory.
pub(crate) struct Recording {
    files: BTreeMap<String, String>,
}

impl Recording {
    pub(crate) fn open(fixture: &str) -> Self {
        let file = |(path, bytes): (String, Vec<u8>)| {
            let below =
                path.split_once("/nodes/").map_or(path.as_str(), |(_, below)| below).to_owned();
            (below, String::from_utf8(bytes).expect("text"))
        };
        Self { files: files_of(format!("fixtures/{fixture}")).into_iter().map(file).collect() }
    }

    /// Returns a node's file, such as `etcd-a/etcdctl/member-list.json`, or an empty string if it
    /// is missing.
    pub(crate) fn text(&self, path: &str) -> String {
        self.files.get(path).cloned().unwrap_or_default()
    }

    /// Returns etcd's lines from a node's journal, without the journald prefix.
    pub(crate) fn bare_log(&self, node: &str) -> String {
        let log = self.text(&format!("{node}/journal/etcd.log"));
        let bare = log
            .lines()
            .filter_map(|line| line.split_once("]: "))
            .filter(|(head, _)| head.contains(" etcd["));
        bare.map(|(_, line)| format!("{line}\n")).collect()
    }

    /// Returns the lines of a file that contain `word`, like grep.
    pub(crate) fn grep(&self, path: &str, word: &str) -> String {
        self.text(path)
            .lines()
            .filter(|line| line.contains(word))
            .map(|line| format!("{line}\n"))
            .collect()
    }
}

/// Builds a terminal paste from triples of prompt, command and output.
pub(crate) fn paste(parts: &[(&str, &str, String)]) -> Vec<u8> {
    parts
        .iter()
        .map(|(prompt, command, output)| format!("{prompt} {command}\n{output}"))
        .collect::<String>()
        .into_bytes()
}

pub(crate) fn gzip(text: &str) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
    std::io::Write::write_all(&mut gzip, text.as_bytes()).expect("memory takes all");
    gzip.finish().expect("memory takes all")
}

/// A node's member list as `etcdctl member list -w table` prints it.
pub(crate) fn member_table(r: &Recording, node: &str) -> String {
    let list: serde_json::Value =
        serde_json::from_str(&r.text(&format!("{node}/etcdctl/member-list.json"))).expect("JSON");
    let row = |member: &serde_json::Value| {
        let words = |key: &str| member[key].as_str().unwrap_or_default().to_owned();
        let url = |key: &str| member[key][0].as_str().unwrap_or_default().to_owned();
        let id = format!("{:x}", member["ID"].as_u64().unwrap_or_default());
        [
            id,
            "started".to_owned(),
            words("name"),
            url("peerURLs"),
            url("clientURLs"),
            "false".to_owned(),
        ]
    };
    let mut rows = vec![
        ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"].map(str::to_owned),
    ];
    rows.extend(list["members"].as_array().into_iter().flatten().map(row));
    let widths: Vec<usize> = (0..6)
        .map(|at| rows.iter().map(|row| row.get(at).map_or(0, String::len)).max().unwrap_or(0))
        .collect();
    let frame = format!(
        "+{}+\n",
        widths.iter().map(|width| "-".repeat(width + 2)).collect::<Vec<_>>().join("+")
    );
    let line = |row: &[String; 6]| {
        let cells = row
            .iter()
            .zip(&widths)
            .map(|(cell, width)| format!(" {cell:^width$} "))
            .collect::<Vec<_>>();
        format!("|{}|\n", cells.join("|"))
    };
    let mut out = frame.clone();
    for (at, row) in rows.iter().enumerate() {
        out += &line(row);
        if at == 0 {
            out += &frame;
        }
    }
    out + &frame
}

/// Wraps `text` at `columns` bytes, like text copied from a narrow terminal.
pub(crate) fn wrapped(text: &str, columns: usize) -> String {
    let cut = |line: &str| {
        line.as_bytes()
            .chunks(columns)
            .map(|c| String::from_utf8_lossy(c).into_owned())
            .collect::<Vec<_>>()
    };
    text.lines().flat_map(cut).map(|line| line + "\n").collect()
}
