//! Parses `/debug/vars`. Go's expvar prints one variable a line.

use serde_json::Value;

use super::{MAX_LINES, RaftStatus, Response, extract_of};
use crate::{
    bundle::Lines,
    parse::{
        config::cmdline::published_flags,
        etcdctl::{Quoted, hex_id},
        extract::{Extract, Passage},
    },
};

/// The number of members kept of a leader's progress. etcd recommends at most seven.
const MAX_FOLLOWERS: usize = 64;

/// Reads a member's `/debug/vars` to its end.
pub fn read_vars(lines: &mut Lines<'_>) -> Extract {
    let mut passage = Passage::default();
    while let Some(line) = lines.next_line() {
        if line.number() <= MAX_LINES
            && let Some(value) = variable(line.text())
        {
            passage.responses.push(Quoted { value, quote: line.quote() });
        }
    }
    extract_of(passage, lines.number())
}

fn variable(text: &str) -> Option<Response> {
    let (name, value) = text.trim().trim_end_matches(',').split_once(": ")?;
    match name {
        "\"cmdline\"" => {
            let words: Vec<String> = serde_json::from_str(value).ok()?;
            published_flags(&words).map(|flags| Response::Flags(Box::new(flags)))
        }
        "\"raft.status\"" => raft_status(&serde_json::from_str(value).ok()?).map(Response::Raft),
        _ => None,
    }
}

/// Parses raft's `Status.MarshalJSON`, which prints ids in hex (3.3 to 3.7).
fn raft_status(status: &Value) -> Option<RaftStatus> {
    let progress = status.get("progress").and_then(Value::as_object).into_iter().flatten();
    let matched = progress.filter_map(|(id, of)| Some((hex_id(id)?, of.get("match")?.as_u64()?)));
    Some(RaftStatus {
        id: hex_id(status.get("id")?.as_str()?).filter(|id| *id != 0)?,
        commit: status.get("commit")?.as_u64()?,
        matched: matched.take(MAX_FOLLOWERS).collect(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_tells_the_progress_of_its_followers() {
        let text = r#""raft.status": {"id":"a1","term":2,"commit":75,"lead":"a1","progress":{"b2":{"match":70,"next":71,"state":"StateProbe"}}}"#;
        let status = RaftStatus { id: 0xa1, commit: 75, matched: vec![(0xb2, 70)] };
        assert_eq!(variable(text), Some(Response::Raft(status)));
    }

    #[test]
    fn truncated_and_foreign_variables_are_ignored() {
        for text in [
            r#""cmdline": null,"#,
            r#""cmdline": ["pd-server","--name=a"],"#,
            r#""cmdline": ["etcd","--na"#,
            r#""raft.status": {"id":"a1","term":2"#,
        ] {
            assert_eq!(variable(text), None, "{text}");
        }
    }
}
