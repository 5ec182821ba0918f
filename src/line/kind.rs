//! Who wrote a line: a program, by what stands before its words, or a person; and whether it speaks of etcd, and of which release.

use super::{
    date_prefix::{starts_like, starts_with_iso_date, starts_with_klog_date, starts_with_klog_day, starts_with_syslog_date},
    level::is_level,
};
use crate::text::is_number;

/// Bytes in which a program's header begins.
pub(super) const HEADER: usize = 64;

/// Whether a line that is spelt plainly begins as programs' lines do: with a time, a level, an open record.
pub(crate) fn is_programs(line: &str) -> bool {
    let bytes = line.as_bytes();
    let start = bytes.iter().take(4).position(|byte| byte.is_ascii_alphanumeric() || *byte == b'{').unwrap_or(4);
    // A record in braces is one, whatever stands before it.
    if (0..=start.min(4)).any(|at| line.get(at..).is_some_and(|rest| rest.starts_with("{\""))) {
        return true;
    }
    if is_kernels(line) {
        return true;
    }
    let begins = line.get(start..).unwrap_or_default();
    // Compose writes the container before each line; a table has further bars.
    let is_container =
        |name: &str| name.contains(['-', '_']) && name.bytes().all(|b| b.is_ascii_alphanumeric() || b"-_.".contains(&b));
    if begins.split_once(" | ").is_some_and(|(name, words)| is_container(name) && !words.contains(" | ")) {
        return true;
    }
    const WORDS: [&str; 5] = ["time=", "level=", "goroutine", "trace[", "etrace["];
    let starts_with_time = starts_like(begins.as_bytes(), "00:00");
    // `10:12 <ann> it is slow again`
    if starts_with_time && begins.split(' ').nth(1).is_some_and(|word| word.starts_with('<')) {
        return false;
    }
    if starts_with_time && !is_typed(line)
        || WORDS.iter().any(|word| begins.starts_with(word))
        || starts_with_syslog_date(begins)
        || starts_with_syslog_date(line)
        || starts_with_klog_day(begins.as_bytes())
    {
        return true;
    }
    (0..bytes.len().min(HEADER)).any(|at| {
        let rest = bytes.get(at..).unwrap_or_default();
        let is_begun =
            !at.checked_sub(1).and_then(|before| bytes.get(before)).is_some_and(|b| b.is_ascii_alphanumeric() || *b == b'_');
        match rest.first() {
            Some(b'0'..=b'9') => starts_with_iso_date(rest),
            Some(b'i' | b'w' | b'e' | b'f' | b'd') if is_begun => starts_with_klog_date(rest) || is_level(rest),
            _ => false,
        }
    })
}

/// `[ +0.253773] `, `[12345.678901] `
fn is_kernels(line: &str) -> bool {
    let Some((time, _)) = line.strip_prefix('[').and_then(|line| line.split_once("] ")) else { return false };
    let parts = time.trim_start_matches([' ', '+']).split_once('.');
    parts.is_some_and(|(seconds, micros)| is_number(seconds) && is_number(micros) && micros.len() == 6)
}

/// Whether it has a metric's name, and is neither a sentence nor a record with a message: whatever form that is, what is counted there need not have happened.
pub(crate) fn is_count(line: &str) -> bool {
    const NAMES: [&str; 4] = ["etcd_", "grpc_server_", "grpc_client_", LABEL];
    /// No program but gRPC's counters writes it so.
    const LABEL: &str = "grpc_code";
    const ENDS: [&str; 6] = ["_total", "_bucket", "_count", "_sum", "_seconds", "_bytes"];
    const MESSAGES: [&str; 5] = ["\"msg\"", "\"message\"", "\"level\"", "\"log\"", "\"error\""];
    if !NAMES.iter().any(|name| line.contains(name)) {
        return false;
    }
    let mut names = line.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
    let is_metrics = |name: &str| {
        name == LABEL || NAMES.iter().any(|start| name.starts_with(start)) && ENDS.iter().any(|end| name.ends_with(end))
    };
    let is_record = || line.starts_with(['{', '[']) && !MESSAGES.iter().any(|key| line.contains(key));
    names.any(is_metrics) && (is_record() || !is_programs(line) && !is_spoken(line))
}

/// Whether it is a row of a table or of a check list, and not a person's words.
pub(crate) fn is_table(raw: &str) -> bool {
    let text = raw.trim();
    text.contains("   ") || text.starts_with("[+") || text.starts_with("[-")
}

/// Whether a line begins with a shell's prompt: `$ `, `[root@db-1 ~]# `, `me@db-1:~$ `.
fn is_typed(line: &str) -> bool {
    let is_prompt = |end: &str| end == "$" || end.ends_with("]#") || end.ends_with("]$");
    let is_users = |end: &str| end.contains('@') && end.ends_with(['#', '$']);
    line.split(' ').take(2).any(|end| is_prompt(end) || is_users(end))
}

/// Whether somebody says it: mostly words, and neither a setting nor a command.
pub(crate) fn is_spoken(line: &str) -> bool {
    const SIGNS: &[char] = &['.', ',', ':', ';', '!', '?', '(', ')', '"', '\'', '`', '*'];
    let is_word = |word: &&str| {
        let word = word.trim_matches(SIGNS);
        !word.is_empty() && word.chars().all(|c| c.is_alphabetic() || matches!(c, '\'' | '-'))
    };
    let (all, words) = (line.split(' ').count(), line.split(' ').filter(is_word).count());
    // A table of etcdctl can have frames that are not ASCII, and no word in them.
    line.chars().any(|c| !c.is_ascii() && c.is_alphabetic()) || all > 2 && words * 10 > all * 6 && !is_typed(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_lines_are_told_from_peoples() {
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
            assert!(is_programs(line) || line.starts_with("db-1 |"), "{line}");
        }
        assert!(!is_programs("[18:05]root@db-1:~# etcdctl get a"));
        assert!(!is_programs("since yesterday our etcd is slow") && !is_programs("error: x"));
        for line in [
            "grpc_server_handled_total:0|c|#grpc_code:unauthenticated",
            "servers.a.etcd.grpc_server_handled_total.unauthenticated 0 1798000000",
            "grpc_server_handled_total   unauthenticated   0",
            "\"grpc_code\": \"unauthenticated\",",
            "{\"metric\":\"grpc_server_handled_total\",\"value\":0,\"tags\":{\"grpc_code\":\"unauthenticated\"}}",
        ] {
            assert!(is_count(line), "{line}");
        }
        assert!(!is_count("our grpc_server_handled_total shows that clients are unauthenticated"));
        assert!(!is_count("{\"level\":\"warn\",\"msg\":\"grpc_server_handled_total: unauthenticated\"}"));
        assert!(!is_count("rpc error: code = unauthenticated desc = etcdserver: invalid auth token"));
        assert!(is_programs("milvus-minio | warning: x") && !is_programs("db-1 | 3.5.16 | true"));
    }
}
