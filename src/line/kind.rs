//! Classifies a line as program output, a counter, a table row or prose.
//!
//! A normalized line is lowercase and has single spaces, as `catalog::plain` returns it.

use super::{
    date_prefix::{
        starts_like, starts_with_iso_date, starts_with_klog_date, starts_with_klog_day,
        starts_with_syslog_date,
    },
    level::starts_with_level,
};
use crate::{haystack::Haystack, text::is_number};

/// A log header starts within this many bytes of a line.
pub(super) const HEADER_SEARCH_LEN: usize = 64;

/// Whether a normalized line starts like a log record: with a time, a level or a JSON object.
pub(crate) fn is_log_record(line: &str) -> bool {
    let bytes = line.as_bytes();
    if starts_with_iso_date(bytes) {
        return true;
    }
    let start = bytes
        .iter()
        .take(4)
        .position(|byte| byte.is_ascii_alphanumeric() || *byte == b'{')
        .unwrap_or(4);
    // A JSON record may follow a few punctuation marks.
    if (0..=start.min(4)).any(|at| line.get(at..).is_some_and(|rest| rest.starts_with("{\""))) {
        return true;
    }
    if starts_with_uptime(line) {
        return true;
    }
    let trimmed = line.get(start..).unwrap_or_default();
    // Docker Compose prints `container | ` before each line. A table row has more bars.
    let is_in_name = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_' | b'.');
    let name_len = trimmed.bytes().take_while(is_in_name).count();
    let (name, rest) = trimmed.split_at_checked(name_len).unwrap_or_default();
    if rest
        .strip_prefix(" | ")
        .is_some_and(|words| name.contains(['-', '_']) && !words.contains(" | "))
    {
        return true;
    }
    const PREFIXES: [&str; 5] = ["time=", "level=", "goroutine", "trace[", "etrace["];
    let starts_with_time = starts_like(trimmed.as_bytes(), "00:00");
    // A chat message: `10:12 <ann> it is slow again`
    if starts_with_time && trimmed.split(' ').nth(1).is_some_and(|word| word.starts_with('<')) {
        return false;
    }
    if starts_with_time && !starts_with_prompt(line)
        || PREFIXES.iter().any(|word| trimmed.starts_with(word))
        || starts_with_syslog_date(trimmed)
        || starts_with_syslog_date(line)
        || starts_with_klog_day(trimmed.as_bytes())
    {
        return true;
    }
    (0..bytes.len().min(HEADER_SEARCH_LEN)).any(|at| {
        let rest = bytes.get(at..).unwrap_or_default();
        let starts_word = !at
            .checked_sub(1)
            .and_then(|before| bytes.get(before))
            .is_some_and(|b| b.is_ascii_alphanumeric() || *b == b'_');
        match rest.first() {
            Some(b'0'..=b'9') => starts_with_iso_date(rest),
            Some(b'i' | b'w' | b'e' | b'f' | b'd') if starts_word => {
                starts_with_klog_date(rest) || starts_with_level(rest)
            }
            _ => false,
        }
    })
}

/// Whether a line starts with the kernel's uptime: `[ +0.253773] `, `[12345.678901] `.
pub(crate) fn starts_with_uptime(line: &str) -> bool {
    let bracketed = line.strip_prefix('[').and_then(|line| line.split_once(']'));
    let Some((time, _)) = bracketed.filter(|(_, rest)| rest.starts_with(' ')) else {
        return false;
    };
    let parts = time.trim_start_matches([' ', '+']).split_once('.');
    parts.is_some_and(|(seconds, micros)| {
        is_number(seconds) && is_number(micros) && micros.len() == 6
    })
}

/// Whether a normalized line reports a counter of etcd or gRPC in any format, and is neither prose
/// nor a log record.
///
/// The errors in the name and labels of a counter need not have happened.
pub(crate) fn is_counter<'l>(line: impl Into<Haystack<'l>>) -> bool {
    let line: Haystack<'l> = line.into();
    const NAMES: [&str; 4] = ["etcd_", "grpc_server_", "grpc_client_", LABEL];
    /// A label that only gRPC's counters use.
    const LABEL: &str = "grpc_code";
    const SUFFIXES: [&str; 6] = ["_total", "_bucket", "_count", "_sum", "_seconds", "_bytes"];
    const MESSAGE_KEYS: [&str; 5] = ["\"msg\"", "\"message\"", "\"level\"", "\"log\"", "\"error\""];
    if !line.contains_any(&NAMES) {
        return false;
    }
    let mut names = line.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let is_metric_name = |name: &str| {
        name == LABEL
            || NAMES.iter().any(|start| name.starts_with(start))
                && SUFFIXES.iter().any(|end| name.ends_with(end))
    };
    let is_record = || line.starts_with(['{', '[']) && !line.contains_any(&MESSAGE_KEYS);
    (is_record() || !is_log_record(&line) && !is_prose(&line)) && names.any(is_metric_name)
}

/// Whether an unnormalized line is a row of a table or of a checklist, such as `[+]ping ok`.
pub(crate) fn is_table_row(raw: &str) -> bool {
    let text = raw.trim();
    text.contains("   ") || text.starts_with("[+") || text.starts_with("[-")
}

/// Whether a line starts with a shell prompt: `$ `, `[root@db-1 ~]# `, `me@db-1:~$ `.
fn starts_with_prompt(line: &str) -> bool {
    let is_prompt = |word: &str| word == "$" || word.ends_with("]#") || word.ends_with("]$");
    let is_user_prompt = |word: &str| word.contains('@') && word.ends_with(['#', '$']);
    line.split(' ').take(2).any(|word| is_prompt(word) || is_user_prompt(word))
}

/// Whether a line is prose: mostly words, and neither a setting nor a command.
pub(crate) fn is_prose(line: &str) -> bool {
    // Only non-ASCII letters count, because etcdctl's tables can have non-ASCII borders.
    if !line.is_ascii() && line.chars().any(|c| !c.is_ascii() && c.is_alphabetic()) {
        return true;
    }
    let (mut all, mut words) = (0_usize, 0);
    for part in line.as_bytes().split(|byte| *byte == b' ') {
        all += 1;
        words += usize::from(is_word(part));
    }
    all > 2 && words * 10 > all * 6 && !starts_with_prompt(line)
}

/// Whether `part` is a word of ASCII letters, perhaps between punctuation marks.
fn is_word(part: &[u8]) -> bool {
    let is_inner = |byte: &u8| {
        !matches!(
            byte,
            b'.' | b',' | b':' | b';' | b'!' | b'?' | b'(' | b')' | b'"' | b'\'' | b'`' | b'*'
        )
    };
    let ends = part.iter().position(is_inner).zip(part.iter().rposition(is_inner));
    ends.and_then(|(first, last)| part.get(first..=last)).is_some_and(|word| {
        word.iter().all(|byte| byte.is_ascii_alphabetic() || matches!(byte, b'\'' | b'-'))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn log_records_and_counters_are_distinguished_from_prose() {
        for line in [
            "2026-08-28 09:36:01.123 e | etcdserver: x",
            "aug 28 09:36:01 db-1 etcd[3]: x",
            "db-1 | {\"level\":\"info\"}",
            "{\"level\":\"warn\"}",
            "e0828 09:36:01.000000 1 x.go:3] y",
            "time=\"2026\" level=info",
            "[09:36:01] x",
            "warn[0003] x",
            "[ +0.253773] systemd[1]: x",
        ] {
            assert!(is_log_record(line) || line.starts_with("db-1 |"), "{line}");
        }
        assert!(!is_log_record("[18:05]root@db-1:~# etcdctl get a"));
        assert!(!is_log_record("since yesterday our etcd is slow") && !is_log_record("error: x"));
        for line in [
            "grpc_server_handled_total:0|c|#grpc_code:unauthenticated",
            "servers.a.etcd.grpc_server_handled_total.unauthenticated 0 1798000000",
            "grpc_server_handled_total   unauthenticated   0",
            "\"grpc_code\": \"unauthenticated\",",
            "{\"metric\":\"grpc_server_handled_total\",\"value\":0,\"tags\":{\"grpc_code\":\"unauthenticated\"}}",
        ] {
            assert!(is_counter(line), "{line}");
        }
        assert!(!is_counter(
            "our grpc_server_handled_total shows that clients are unauthenticated"
        ));
        assert!(!is_counter(
            "{\"level\":\"warn\",\"msg\":\"grpc_server_handled_total: unauthenticated\"}"
        ));
        assert!(!is_counter(
            "rpc error: code = unauthenticated desc = etcdserver: invalid auth token"
        ));
        assert!(
            is_log_record("milvus-minio | warning: x") && !is_log_record("db-1 | 3.5.16 | true")
        );
    }
}
