//! Shortens a quoted line to its message, without the leading time, host and process name.

use serde_json::{Map, Value};

use super::units::bytes;
use crate::sort::StableSort;

/// Fields of a zap record that are not listed after the message.
const OMITTED_FIELDS: &[&str] =
    &["level", "ts", "logger", "caller", "msg", "stacktrace", "errorVerbose", "expected-duration"];

/// Fields that hold a measured duration. They come first, since a long line is cut.
const DURATIONS: &[&str] = &["took", "time spent", "exceeded-duration", "duration"];

/// Fields that hold the error.
const REASONS: &[&str] = &["error", "err", "reason", "errors"];

/// The alarm numbers in etcdctl's JSON, with their names.
const ALARMS: &[(&str, &str)] = &[("1", "NOSPACE"), ("2", "CORRUPT")];

/// Returns the message of a line. Text that is not a log record is kept as it is.
pub(super) fn gist(line: &str) -> String {
    // In the pasted source of a web page, quotation marks are entities.
    let line =
        &if line.contains("{&quot;") { line.replace("&quot;", "\"") } else { line.to_owned() };
    let line = &journal_message(line).unwrap_or_else(|| line.clone());
    let line = &unescaped_record(line);
    let from_json =
        || alarm(line).or_else(|| status(line)).or_else(|| hash(line)).or_else(|| member(line));
    let summary = || {
        from_json()
            .or_else(|| structured(line))
            .or_else(|| file(line))
            .or_else(|| file_system(line))
    };
    let message = summary().unwrap_or_else(|| strip_log_header(line).to_owned());
    let words: Vec<&str> = message.trim_matches(['|', ' ']).split_whitespace().collect();
    words.join(" ")
}

/// Summarizes a member in etcdctl's JSON as its text output does: id, name and peer URLs.
fn member(line: &str) -> Option<String> {
    let id: u64 = value(line, "ID").filter(|_| line.starts_with("{\"ID\":"))?.parse().ok()?;
    let (urls, _) = line.split_once("\"peerURLs\":[")?.1.split_once(']')?;
    let name = value(line, "name").map(|name| format!("{name}, ")).unwrap_or_default();
    let learner = if value(line, "isLearner") == Some("true") { ", learner" } else { "" };
    Some(format!("{id:x}, {name}{}{learner}", urls.replace('"', "")))
}

/// Extracts the message from a journal record in JSON, which may be truncated.
fn journal_message(line: &str) -> Option<String> {
    let (_, behind) =
        line.split_once("\"MESSAGE\":\"").or_else(|| line.split_once("\"MESSAGE\" : \""))?;
    Some(unescaped(behind))
}

/// Unescapes a record that is quoted from an export's JSON string or CSV cell.
fn unescaped_record(line: &str) -> String {
    let mut line =
        if line.starts_with("{\"\"") { line.replace("\"\"", "\"") } else { line.to_owned() };
    while line.starts_with("{\\") {
        line = unescaped(&line);
    }
    line
}

/// Returns the content of a JSON string that may be truncated, from after its opening quote.
fn unescaped(string: &str) -> String {
    let (mut content, mut chars) = (String::new(), string.chars());
    while let Some(c) = chars.next().filter(|c| *c != '"') {
        // A code point stays escaped: the record is parsed as JSON next.
        let is_escape = c == '\\' && !chars.as_str().starts_with('u');
        content.extend(if is_escape { chars.next() } else { Some(c) });
    }
    content
}

/// Summarizes an alarm printed by etcdctl, as text or JSON.
fn alarm(line: &str) -> Option<String> {
    if let Some((_, kind)) =
        line.strip_prefix("memberID:").and_then(|rest| rest.split_once(" alarm:"))
    {
        return Some(format!("alarm {}", kind.trim()));
    }
    let is_alarm = line.starts_with("{\"memberID\"") || line.starts_with("{\"alarm\"");
    let kind = value(line, "alarm").filter(|_| is_alarm)?;
    Some(format!(
        "alarm {}",
        ALARMS.iter().find(|(number, _)| *number == kind).map_or(kind, |(_, name)| name)
    ))
}

/// Summarizes a member's status by its errors, or else by its version, size, term and index. The
/// line may be truncated.
fn status(line: &str) -> Option<String> {
    let (_, status) = line.split_once("\"Status\":{")?;
    if let Some((_, errors)) = line.split_once("\"errors\":[") {
        let errors = errors.split(']').next().unwrap_or(errors).replace('"', "");
        // `memberID:5648788112360786275 alarm:NOSPACE ,memberID:…`
        let alarm = errors
            .split_once("alarm:")
            .map(|(_, kind)| kind.split(',').next().unwrap_or(kind).trim());
        return Some(alarm.map_or(errors.clone(), |kind| format!("alarm {kind}")));
    }
    let number = |name: &str| value(status, name)?.parse::<u64>().ok();
    if let Some((index, applied)) = number("raftIndex")
        .zip(number("raftAppliedIndex"))
        .filter(|(index, applied)| is_far_behind(*applied, *index))
    {
        return Some(format!("index {index}, applied {applied}"));
    }
    let size = value(status, "dbSize")
        .and_then(|size| size.parse().ok())
        .map(|size| format!("database {}", bytes(size)));
    let named =
        |name: &str, shown: &str| value(status, name).map(|value| format!("{shown} {value}"));
    let parts =
        [named("version", "version"), size, named("raftTerm", "term"), named("raftIndex", "index")];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let endpoint = value(line, "Endpoint").map(|url| format!("{url} ")).unwrap_or_default();
    (!parts.is_empty()).then(|| format!("{endpoint}{}", parts.join(", ")))
}

/// Whether the applied index is worth showing. A busy member is a few hundred entries behind.
pub(super) fn is_far_behind(applied: u64, index: u64) -> bool {
    const MAX_USUAL_BACKLOG: u64 = 1000;
    index.saturating_sub(applied) > MAX_USUAL_BACKLOG
}

/// Summarizes a `HashKV` answer: the hash, and its revision if present (3.6 and later). The
/// revision in the header is the member's current one, not that of the hash.
fn hash(line: &str) -> Option<String> {
    let (_, answer) = line.split_once("\"HashKV\":{")?;
    let at = value(answer, "hash_revision")
        .map(|revision| format!(", revision {revision}"))
        .unwrap_or_default();
    Some(format!("hash {}{at}", value(answer, "hash")?))
}

/// Summarizes a row of `df`, which is hard to read without its header. The unit depends on the
/// command: blocks of any size, or inodes.
fn file_system(line: &str) -> Option<String> {
    let [_, all, _, free, share, mount] = line.split_whitespace().collect::<Vec<_>>()[..] else {
        return None;
    };
    let is_row = share.ends_with('%')
        && mount.starts_with('/')
        && all.starts_with(|c: char| c.is_ascii_digit());
    is_row.then(|| format!("{mount}: {share} used, {free} of {all} free"))
}

/// Returns the scalar value of a JSON field, even if the record is truncated after it.
pub(super) fn value<'a>(record: &'a str, name: &str) -> Option<&'a str> {
    let (_, behind) = record.split_once(&format!("\"{name}\":"))?;
    let value = match behind.trim_start().strip_prefix('"') {
        Some(text) => text.split_once('"')?.0,
        None => behind.get(..behind.find([',', '}'])?)?,
    };
    Some(value.trim()).filter(|value| !value.is_empty())
}

/// Summarizes a line of a file listing. The name comes first, because the line is quoted for it.
fn file(line: &str) -> Option<String> {
    let is_mode =
        |mode: &str| mode.len() >= 10 && mode.chars().all(|c| "-dlrwxsStT.+@".contains(c));
    let words: Vec<&str> = line.split_whitespace().collect();
    let [mode, _, _, _, size, day, clock, .., name] = words.as_slice() else { return None };
    let clock = clock.split('.').next().unwrap_or(clock);
    let size: u64 = size.parse().ok().filter(|_| is_mode(mode))?;
    Some(format!("{name} ({}, {day} {clock})", bytes(size)))
}

/// Summarizes a zap record: its message, its error, then the other fields.
fn structured(line: &str) -> Option<String> {
    let record = line.get(line.find('{')?..)?;
    let Ok(fields) = serde_json::from_str::<Map<String, Value>>(record) else {
        // A truncated record is not valid JSON, but its beginning can still be used.
        let (_, behind) = record.split_once("\"msg\":\"")?;
        let without_stacktrace = behind.split("\",\"stacktrace\":").next().unwrap_or(behind);
        // Remove the JSON quotation marks, but keep the escaped ones inside values.
        let plain =
            |part: &str| part.replace("\",\"", ", ").replace("\":\"", ": ").replace(['"', '}'], "");
        let unquote = |part: &str| part.split("\\\"").map(plain).collect::<Vec<_>>().join("\"");
        // Move the error forward: it comes last in the record and could be cut off in the report.
        return Some(
            match without_stacktrace
                .split_once("\",\"")
                .and_then(|(message, rest)| Some((message, rest, rest.split_once("error\":\"")?)))
            {
                Some((message, _, (before, reason))) => {
                    let before = before.trim_end_matches(['"', ',']);
                    let aside = if before.is_empty() {
                        String::new()
                    } else {
                        format!(" ({})", unquote(before))
                    };
                    format!("{}: {}{aside}", unquote(message), unquote(reason))
                }
                None => unquote(without_stacktrace),
            },
        );
    };
    let shown = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let reasons = || REASONS.iter().filter_map(|name| fields.get(*name));
    // Python's JSON logger, which Patroni uses.
    if let Some(message) = fields.get("message").filter(|_| fields.contains_key("levelname")) {
        return Some(shown(message));
    }
    let Some(message) = fields.get("msg").map(shown) else {
        // Without `msg` this is etcdctl output, where the error matters most.
        return reasons().next().map(shown);
    };
    let mut out = message;
    reasons().for_each(|reason| out.push_str(&format!(": {}", shown(reason))));
    let is_other = |name: &str| !OMITTED_FIELDS.contains(&name) && !REASONS.contains(&name);
    let mut others: Vec<_> = fields.iter().filter(|(name, _)| is_other(name)).collect();
    others.stable_sort_by_key(|(name, _)| !DURATIONS.contains(&name.as_str()));
    let others: Vec<String> =
        others.into_iter().map(|(name, value)| format!("{name}={}", shown(value))).collect();
    if !others.is_empty() {
        out.push_str(&format!(" ({})", others.join(", ")));
    }
    Some(out)
}

/// Strips the header from a journal, syslog or capnslog line.
fn strip_log_header(line: &str) -> &str {
    let is_writer = |head: &str| head.len() < 80 && head.ends_with(|c: char| c.is_ascii_digit());
    let after_writer = match line.split_once("]: ").or_else(|| line.split_once("]：")) {
        Some((head, message)) if is_writer(head) => message,
        _ => strip_syslog_header(line).unwrap_or(line),
    };
    // `2026-12-18 22:10:48.000000 W | wal: sync duration of …`
    let message = match after_writer.split_once(" | ") {
        Some((head, message))
            if head.len() < 40
                && head.ends_with([' ', 'I', 'W', 'E', 'C', 'N', 'D'])
                && !head.starts_with('|') =>
        {
            message
        }
        _ => after_writer,
    };
    without_raft(message).unwrap_or(message)
}

/// Strips a prefix such as `raft2026/12/21 02:42:26 INFO: `, which raft adds to its lines up to
/// etcd 3.4.
fn without_raft(message: &str) -> Option<&str> {
    let (_, behind) = message.strip_prefix("raft20")?.split_once(' ')?;
    let (_, text) = behind.split_once(' ')?;
    Some(
        ["INFO: ", "WARN: ", "ERROR: ", "DEBUG: "]
            .iter()
            .find_map(|level| text.strip_prefix(level))
            .unwrap_or(text),
    )
}

/// Strips a syslog header such as `Aug 28 09:36:01 db-1 etcd: `.
fn strip_syslog_header(line: &str) -> Option<&str> {
    let is_date = line.get(..15)?.bytes().zip(*b"Aaa 00 00:00:00").all(|(byte, like)| match like {
        b'A' => byte.is_ascii_uppercase(),
        b'a' => byte.is_ascii_lowercase(),
        b'0' => byte.is_ascii_digit() || byte == b' ',
        like => byte == like,
    });
    let (writer, message) = line.get(16..).filter(|_| is_date)?.split_once(": ")?;
    (writer.split(' ').count() == 2).then_some(message)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_log_record_is_reduced_to_its_message_and_error() {
        let zap = r#"{"level":"warn","ts":"2026-11-22T16:22:25Z","caller":"raft/x.go:1","msg":"lost the leader","error":"EOF","term":3}"#;
        assert_eq!(gist(zap), "lost the leader: EOF (term=3)");
        assert_eq!(
            gist(r#"Nov 22 16:22 db-1 etcd[12]: {"level":"warn","msg":"late","to":"9e"…"#),
            "late, to: 9e…"
        );
        assert_eq!(
            gist(r#"{"level":"warn","msg":"slow","request":"key:\"/a\" limit"#),
            "slow, request: key:\"/a\" limit"
        );
        assert_eq!(
            gist("Apr 18 20:56:13 db-2 etcd[44164]: sync duration of 1.2s"),
            "sync duration of 1.2s"
        );
        assert_eq!(
            gist("Aug 28 09:36:01 db-2 etcd: open wal error: wal: file not found"),
            "open wal error: wal: file not found"
        );
        assert_eq!(
            gist("2026-12-18 22:10:48.000000 W | wal: sync duration of 15s"),
            "wal: sync duration of 15s"
        );
        assert_eq!(
            gist("Dec 21 02:42 db-3 etcd[7]: raft2026/12/21 02:42:26 INFO: 9e became leader"),
            "9e became leader"
        );
        let of_journal = r#""MESSAGE":"{\"level\":\"warn\",\"msg\":\"peer became inactive\",\"peer-id\":\"86\",\"error\":\"lookup db-3: no such ho…"#;
        assert_eq!(
            gist(of_journal),
            "peer became inactive: lookup db-3: no such ho… (peer-id: 86)"
        );
        assert_eq!(gist(r#""MESSAGE":"WAL: it \"fits\"","PRIORITY":"6"}"#), "WAL: it \"fits\"");
        assert_eq!(
            gist("{&quot;level&quot;:&quot;warn&quot;,&quot;msg&quot;:&quot;late&quot;}"),
            "late"
        );
    }

    #[test]
    fn command_output_is_summarized_and_other_text_is_kept() {
        assert_eq!(
            gist(r#"{"Endpoint":"http://a","Status":{},"errors":["etcdserver: no leader"]}"#),
            "etcdserver: no leader"
        );
        assert_eq!(gist(r#"{"memberID":5648788112360786275,"alarm":1}"#), "alarm NOSPACE");
        assert_eq!(gist("memberID:5648788112360786275 alarm:NOSPACE "), "alarm NOSPACE");
        let status = r#"{"Endpoint":"http://a:2379","Status":{"header":{"raft_term":2},"version":"3.4.23","dbSize":25567232,"raftIn…"#;
        assert_eq!(gist(status), "http://a:2379 version 3.4.23, database 25.6 MB");
        let listed = "-rw------- 1 root root 64000000 2026-12-21 03:01:00.294858751 +0000 0000000000000001-00000000000004d7.wal";
        assert_eq!(
            gist(listed),
            "0000000000000001-00000000000004d7.wal (64.0 MB, 2026-12-21 03:01:00)"
        );
        let member = r#"{"ID":255,"name":"db-1","peerURLs":["http://a:2380"],"clientURLs":[]}"#;
        assert_eq!(gist(member), "ff, db-1, http://a:2380");
        assert_eq!(gist("|  a   |  b |"), "a | b");
        let hash = r#"{"Endpoint":"http://a","HashKV":{"header":{"member_id":17,"revision":929,"raft_term":3},"hash":1793,"compact_revision":-1}}"#;
        assert_eq!(gist(hash), "hash 1793");
        let at = hash.replace("-1}", "-1,\"hash_revision\":901}");
        assert_eq!(gist(&at), "hash 1793, revision 901");
        assert_eq!(
            gist("/dev/loop4 218657 214556 5 100% /var/lib/etcd"),
            "/var/lib/etcd: 100% used, 5 of 218657 free"
        );
        assert_eq!(gist("etcd_server_has_leader 0"), "etcd_server_has_leader 0");
    }
}
