//! Parses the zap format of TiDB's placement driver, which embeds etcd:
//! `[date] [LEVEL] [file.go:1] ["message"] [key=value]`.

use serde_json::Value;

use super::LogLine;

const LEVELS: &[&str] = &["DEBUG", "INFO", "WARN", "ERROR", "PANIC", "FATAL"];

/// Converts the record to zap's JSON if it is a known etcd message. The driver's own lines have the
/// same format.
pub(in crate::parse) fn to_zap_json(text: &str) -> Option<String> {
    let record = any_to_zap_json(text)?;
    LogLine::read(&record).is_some_and(|line| line.message().is_some()).then_some(record)
}

/// Converts a record to zap's JSON, whatever its message.
pub(in crate::parse) fn any_to_zap_json(text: &str) -> Option<String> {
    let mut rest = text.trim_start().strip_prefix("[20").map(|_| text.trim_start())?;
    let mut next = || {
        let (part, behind) = bracket(rest)?;
        rest = behind;
        Some(part)
    };
    let (date, level, caller) = (next()?, next()?, next()?);
    if !LEVELS.contains(&level) || !caller.contains(".go:") {
        return None;
    }
    let message = next()?;
    // Remove the space between time and zone.
    let date = date.replace(" +", "+").replace(" -", "-");
    let mut record = String::from("{");
    let head = [
        ("level", &*level.to_ascii_lowercase()),
        ("ts", &date),
        ("caller", caller),
        ("msg", message),
    ];
    let fields = std::iter::from_fn(next).filter_map(|field| field.split_once('='));
    for (key, value) in head.into_iter().chain(fields) {
        let comma = if record.len() > 1 { "," } else { "" };
        record.push_str(&format!("{comma}{}:{}", Value::from(key), quoted(value)));
    }
    record.push('}');
    Some(record)
}

/// Converts a value to a JSON string. The driver quotes values only when necessary.
fn quoted(value: &str) -> String {
    let is_whole = value.starts_with('"') && serde_json::from_str::<String>(value).is_ok();
    if is_whole { value.to_owned() } else { Value::from(value).to_string() }
}

/// Returns the content of the leading brackets and the rest. A `]` inside quotes does not close
/// them.
fn bracket(text: &str) -> Option<(&str, &str)> {
    let inner = text.trim_start().strip_prefix('[')?;
    let (mut is_quoted, mut is_escaped) = (false, false);
    for (at, sign) in inner.char_indices() {
        match sign {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '"' => is_quoted = !is_quoted,
            ']' if !is_quoted => return Some((inner.get(..at)?, inner.get(at + 1..)?)),
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn etcds_records_become_zaps_own() {
        let text = r#"[2024/08/19 15:16:25.636 +00:00] [PANIC] [backend.go:173] ["failed to open database"] [path=/var/lib/pd/member/snap/db] [error="invalid [\"x\"] database"]"#;
        let record = r#"{"level":"panic","ts":"2024/08/19 15:16:25.636+00:00","caller":"backend.go:173","msg":"failed to open database","path":"/var/lib/pd/member/snap/db","error":"invalid [\"x\"] database"}"#;
        assert_eq!(to_zap_json(text).as_deref(), Some(record));
        assert!(LogLine::read(record).is_some_and(|line| line.stamp.is_some()));
    }

    #[test]
    fn the_drivers_own_lines_and_other_brackets_are_left_alone() {
        for text in [
            r#"[2019/12/24 14:42:40.062 -07:00] [WARN] [client.go:241] ["[pd] failed to get cluster id"] [url=http://127.0.0.1:2379]"#,
            "[2024/08/19 15:16:25.636 +00:00] [PANIC] [backend.go:173",
            "[2024/08/19] x",
            "[root@db-1 ~]# etcdctl member list",
            "[   12.345678] XFS (sdb1): Mounting",
        ] {
            assert_eq!(to_zap_json(text), None, "{text}");
        }
    }
}
