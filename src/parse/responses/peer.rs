//! Parses the answers of a peer URL: `/raft/probing`, `/version`, and `/members` within the trace
//! of `curl -v`.

use serde_json::Value;

use super::{MAX_LINES, Response, extract_of};
use crate::{
    bundle::{Line, Lines},
    parse::{
        etcdctl::{self, Answer, Quoted, hex_id},
        extract::{Extract, Passage},
        http::{Body, bodies},
        log::parse_printed_date,
        tool_output::Certificate,
    },
};

/// curl's exit code for a connection that could not be opened.
const NOT_CONNECTED: u8 = 7;

/// Reads an answer of a peer URL to its end.
pub fn read_peer(lines: &mut Lines<'_>) -> Extract {
    let (mut passage, mut certificate) = (Passage::default(), Certificate::default());
    let (mut members, mut expiry) = (etcdctl::Reader::new(), None);
    while let Some(line) = lines.next_line() {
        if line.number() > MAX_LINES {
            continue;
        }
        let text = line.text().trim();
        if let Some(list) = member_list(text) {
            members.line(line.with_text(list));
        } else if let Some(trace) = text.strip_prefix('*').map(str::trim) {
            add_to_certificate(&mut certificate, trace);
            if trace.starts_with("expire date: ") {
                expiry = Some(line.quote());
            }
            passage.http.extend(failed_connection(trace, line));
        } else if let Some(id) = text.strip_prefix("< X-Etcd-Cluster-Id: ") {
            let (member_id, revision, raft_term) = (None, None, None);
            let value = Answer::Cluster {
                cluster_id: hex_id(id),
                member_id,
                revision,
                raft_term,
                bare: false,
            };
            passage.answers.push(Quoted { value, quote: line.quote() });
        } else if let Some(value) = clock(text) {
            passage.responses.push(Quoted { value, quote: line.quote() });
        } else if passage.http.is_empty() {
            passage.http.extend(bodies(line));
        }
    }
    passage.answers.extend(members.finish().answers);
    let value = Response::Certificate(Box::new(certificate));
    passage.responses.extend(expiry.map(|quote| Quoted { value, quote }));
    extract_of(passage, lines.number())
}

/// Returns the body of `/members`. curl's trace can continue on the same line.
fn member_list(text: &str) -> Option<&str> {
    text.get(text.find("[{\"id\":")?..text.rfind("}]")? + "}]".len())
}

fn clock(text: &str) -> Option<Response> {
    let answer: Value = serde_json::from_str(text).ok()?;
    answer.get("Now")?.as_str()?.parse().ok().map(Response::Clock)
}

/// Returns the system's reason for a failed connection, which curl's own error omits from 7.86 on.
fn failed_connection(trace: &str, line: Line<'_>) -> Option<Quoted<Body>> {
    let is_failure = trace.starts_with("connect to ") && trace.contains(" failed: ")
        || trace.starts_with("Immediate connect fail");
    let value = Body::Curl { code: NOT_CONNECTED, host: None, port: None, error: trace.into() };
    is_failure.then(|| Quoted { value, quote: line.quote() })
}

fn add_to_certificate(certificate: &mut Certificate, trace: &str) {
    let Some((name, value)) = trace.split_once(": ") else { return };
    let date = || Some((parse_printed_date(value)?, value.into()));
    match name {
        "subject" => certificate.subject = Some(value.into()),
        "issuer" => certificate.issuer = Some(value.into()),
        "start date" => certificate.not_before = date(),
        "expire date" => certificate.not_after = date(),
        _ => {}
    }
}
