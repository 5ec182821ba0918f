//! Joins pretty-printed zap records, which have one line per key, as `jq` and web pages show them.

use super::{Joined, MAX_RECORD_LINES, Nesting};

/// The keys that can come first in a zap record, in etcd's order or in alphabetical order.
const KEYS: &[&str] = &["\"level\"", "\"ts\"", "\"logger\"", "\"caller\"", "\"msg\""];

/// Whether a pretty-printed zap record begins with these two lines.
pub(in crate::layout) fn starts_pretty_record(first: &str, next: &str) -> bool {
    first.trim() == "{" && KEYS.iter().any(|key| next.trim_start().starts_with(key))
}

/// Joins a pretty-printed record into one line, from its opening to its closing brace.
pub(super) fn join(lines: &[&str]) -> Option<Joined> {
    let mut open = Nesting::default();
    let is_end = |line: &&str| {
        open.read(line.trim().trim_end_matches(','));
        open.is_closed()
    };
    let Some(count) = lines.iter().take(MAX_RECORD_LINES).position(is_end).map(|end| end + 1)
    else {
        return join_truncated(lines);
    };
    let text: String = lines.iter().take(count).map(|line| line.trim()).collect();
    let record = text.trim_end_matches(',');
    record.contains("\"msg\"").then(|| Joined { lines: count, text: record.to_owned() })
}

/// Joins the complete keys of a record that is truncated or has a multi-line stack trace.
fn join_truncated(lines: &[&str]) -> Option<Joined> {
    let is_whole = |line: &&&str| {
        let mut open = Nesting::default();
        open.read(line.trim());
        line.trim().starts_with('"') && line.contains("\": ") && open.is_closed()
    };
    let keys: Vec<&str> = lines
        .iter()
        .skip(1)
        .take(MAX_RECORD_LINES)
        .take_while(is_whole)
        .map(|line| line.trim())
        .collect();
    let text = format!("{{{}}}", keys.concat().trim_end_matches(','));
    text.contains("\"msg\"").then(|| Joined { lines: 1 + keys.len(), text })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_with_a_line_for_each_key_is_one_line_again() {
        let record = "{\n  \"level\": \"warn\",\n  \"msg\": \"a } b\",\n  \"peers\": {\n    \"a\": 1\n  },\n  \"took\": \"1s\"\n},\nWhat now?";
        let lines: Vec<&str> = record.lines().collect();
        let joined = join(&lines).unwrap();
        assert_eq!(
            joined.text,
            "{\"level\": \"warn\",\"msg\": \"a } b\",\"peers\": {\"a\": 1},\"took\": \"1s\"}"
        );
        assert_eq!(joined.lines, 8);
        assert!(starts_pretty_record(lines[0], lines[1]));
        assert!(!starts_pretty_record("{", "  \"header\": {"));
        assert_eq!(join(&["{", "  \"level\": \"warn\","]), None);
        let cut = join(&[
            "{",
            "  \"level\": \"fatal\",",
            "  \"msg\": \"a b\",",
            "  \"stacktrace\": \"",
            "      main.main",
        ])
        .unwrap();
        assert_eq!((cut.lines, &*cut.text), (3, "{\"level\": \"fatal\",\"msg\": \"a b\"}"));
    }
}
