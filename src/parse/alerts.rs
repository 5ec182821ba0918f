//! Finds lines that mention a problem without reporting one: alert rule definitions, resolved
//! alerts and passed disk tests.

use std::ops::RangeInclusive;

use serde_json::Value;

use crate::{bundle::Line, haystack::Haystack};

/// The keys of an alert rule other than its name.
const RULE_KEYS: [&str; 10] = [
    "expr:",
    "for:",
    "keep_firing_for:",
    "labels:",
    "annotations:",
    "severity:",
    "summary:",
    "description:",
    "message:",
    "runbook_url:",
];

/// The words that begin a block anywhere in a line: a resolved alert, and a result of etcd-perf.
pub(super) const RESOLVED: &str = "[RESOLVED";
pub(super) const PERCENTILE: &str = "99th percentile of ";

/// The maximum number of line ranges kept.
const MAX_RANGES: usize = 4096;

/// The maximum JSON nesting depth that is inspected.
const MAX_DEPTH: usize = 16;

/// The kind of block that the previous line belongs to.
#[derive(Clone, Copy, Debug)]
enum Block {
    /// An alert name at this indentation. It starts a rule if a rule key follows; otherwise the
    /// user is reporting an alert.
    Name(usize),
    /// A rule whose name has this indentation.
    Rule(usize),
    /// A notification that an alert is resolved.
    Resolved,
    /// The output of OpenShift's etcd-perf for a disk that is fast enough.
    Passed,
}

/// Collects the line ranges of rules, resolved alerts and passed tests.
#[derive(Debug, Default)]
pub(super) struct Alerts {
    open: Option<Block>,
    /// The number of the last matching line.
    last: u64,
    ranges: Vec<RangeInclusive<u64>>,
}

impl Alerts {
    /// Inspects a line without consuming it, so other parsers still see it.
    pub(super) fn line(&mut self, line: Line<'_>) {
        let before = self.open.take().filter(|_| self.last + 1 >= line.number());
        self.open = before
            .and_then(|open| continue_block(open, line.text()))
            .or_else(|| begin(line.text()));
        let Some(open) = self.open else { return };
        let rule_follows_name = matches!((before, open), (Some(Block::Name(_)), Block::Rule(_)));
        let first = if rule_follows_name { self.last } else { line.number() };
        self.last = line.cite().end_line();
        if matches!(open, Block::Name(_)) {
            return;
        }
        if let Some(last) = self.ranges.last_mut().filter(|last| *last.end() + 1 >= first) {
            *last = *last.start()..=self.last;
        } else if self.ranges.len() < MAX_RANGES {
            self.ranges.push(first..=self.last);
        }
    }

    /// Whether the last line belongs to no block.
    pub(super) fn is_idle(&self) -> bool {
        self.open.is_none()
    }

    /// Returns the line ranges that were found.
    pub(super) fn finish(self) -> Vec<RangeInclusive<u64>> {
        self.ranges
    }
}

fn begin(text: &str) -> Option<Block> {
    let words = text.trim_start();
    let indent = text.len() - words.len();
    let rule = words.strip_prefix("- ").unwrap_or(words).trim_start().strip_prefix("alert:");
    if rule.is_some_and(|name| is_name(name.trim().trim_matches(['"', '\'']))) {
        return Some(Block::Name(indent));
    }
    if has_passed(text) {
        return Some(Block::Passed);
    }
    // `[RESOLVED] etcdNoLeader (etcd 10.0.0.1:2379 critical)`, in a chat message or an email
    // subject.
    let (_, name) = Haystack::from(text).split_once(RESOLVED)?.1.split_once("] ")?;
    is_name(name.split(' ').next()?).then_some(Block::Resolved)
}

fn continue_block(open: Block, text: &str) -> Option<Block> {
    let words = text.trim_start();
    let indent = text.len() - words.len();
    let has_key = || RULE_KEYS.iter().any(|key| words.starts_with(key));
    match open {
        Block::Name(at) => (indent >= at && has_key()).then_some(Block::Rule(at)),
        Block::Rule(at) => (words.is_empty() || indent > at || has_key()).then_some(open),
        Block::Resolved => (!words.is_empty() && !text.contains("[FIRING")).then_some(open),
        Block::Passed => None,
    }
}

/// Whether a line reports a passed test: `99th percentile of fsync is 5865472 ns`, or the sentence
/// after it. The test requires less than 20 ms, or less than 10 ms up to 2022.
fn has_passed(text: &str) -> bool {
    const MAX_FSYNC_NANOS: u64 = 10_000_000;
    let Some((_, words)) = Haystack::from(text).split_once(PERCENTILE) else {
        return false;
    };
    let ns =
        words.strip_prefix("fsync is ").and_then(|words| words.split_once(" ns")?.0.parse().ok());
    words.starts_with("the fsync is within the ") || ns.is_some_and(|ns: u64| ns < MAX_FSYNC_NANOS)
}

/// Whether a word looks like an alert name, a single mixed-case word such as
/// `etcdHighFsyncDurations` or `KubeAPIDown`.
fn is_name(word: &str) -> bool {
    let has = |is_it: fn(&u8) -> bool| {
        word.as_bytes().get(1..).is_some_and(|rest| rest.iter().any(is_it))
    };
    word.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-'))
        && has(u8::is_ascii_uppercase)
        && has(u8::is_ascii_lowercase)
}

/// Whether JSON describes alerts of which none is firing: rules as listed by Prometheus or stored
/// in Kubernetes, or notifications of resolved alerts.
pub(super) fn has_only_inactive_alerts(text: &str) -> bool {
    let has = |words: &str| memchr::memmem::find(text.as_bytes(), words.as_bytes()).is_some();
    if !has("\"alertname\"") && !has("\"alerting\"") && !has("\"alert\"") {
        return false;
    }
    let Ok(value) = serde_json::from_str::<Value>(text.trim()) else { return false };
    let (mut any_inactive, mut any_firing) = (false, false);
    visit_alerts(&value, 0, &mut any_inactive, &mut any_firing);
    any_inactive && !any_firing
}

fn visit_alerts(value: &Value, depth: usize, any_inactive: &mut bool, any_firing: &mut bool) {
    // Anything nested deeper may be firing.
    *any_firing |= depth > MAX_DEPTH;
    match value {
        Value::Array(items) if !*any_firing => {
            items.iter().for_each(|item| visit_alerts(item, depth + 1, any_inactive, any_firing))
        }
        Value::Object(object) if !*any_firing => {
            for state in ["state", "status"].iter().filter_map(|key| object.get(*key)?.as_str()) {
                *any_inactive |= matches!(state, "inactive" | "resolved");
                // A silenced alert is still firing.
                *any_firing |=
                    matches!(state, "firing" | "active" | "pending" | "suppressed" | "unprocessed");
            }
            *any_inactive |= object.contains_key("alert") && object.contains_key("expr");
            object
                .values()
                .for_each(|value| visit_alerts(value, depth + 1, any_inactive, any_firing));
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn matched_ranges(text: &str) -> Vec<RangeInclusive<u64>> {
        let source = Source::new("x");
        let mut alerts = Alerts::default();
        (1..).zip(text.lines()).for_each(|(number, line)| alerts.line(source.line(number, line)));
        alerts.finish()
    }

    #[test]
    fn rules_and_resolved_alerts_are_found() {
        let rule = "rules:\n  - alert: etcdNoLeader\n    annotations:\n      summary: etcd cluster has no leader.\n    expr: |\n      a\n\n      > 1\nend\n";
        assert_eq!(matched_ranges(rule), [2..=8]);
        assert_eq!(
            matched_ranges(
                "alert: etcdNoLeader\nexpr: etcd_server_has_leader == 0\nfor: 1m\nwhat now?"
            ),
            [1..=3]
        );
        let resolved = "[RESOLVED] etcdNoLeader (etcd critical)\netcd cluster has no leader.\n[FIRING:1] etcdNoLeader (etcd)\nno leader";
        assert_eq!(matched_ranges(resolved), [1..=2]);
        let test = "99th percentile of fsync is 5865472 ns\n99th percentile of the fsync is within the recommended threshold - 10 ms, the disk can be used";
        assert_eq!(matched_ranges(test), [1..=2]);
    }

    #[test]
    fn reports_of_real_problems_are_not_matched() {
        for text in [
            "- alert: etcdNoLeader\n- since: 10:02",
            "- alert: etcdNoLeader fires since ten\n  expr: x",
            "[RESOLVED] etcd panics at start\npanic: x",
            "[FIRING:1] etcdNoLeader (etcd)\nno leader",
            "99th percentile of fsync is 15865472 ns\n99th percentile of the fsync is greater than the recommended value which is 10 ms",
        ] {
            assert!(matched_ranges(text).is_empty(), "{text}");
        }
    }

    #[test]
    fn json_is_inactive_if_no_alert_in_it_fires() {
        let rule = |state: &str| {
            format!(
                "{{\"rules\":[{{\"name\":\"etcdNoLeader\",\"type\":\"alerting\",\"state\":\"{state}\"}}]}}"
            )
        };
        assert!(
            has_only_inactive_alerts(&rule("inactive"))
                && !has_only_inactive_alerts(&rule("firing"))
                && !has_only_inactive_alerts(&rule("pending"))
        );
        assert!(has_only_inactive_alerts(
            "{\"alert\":\"etcdNoLeader\",\"expr\":\"etcd_server_has_leader == 0\"}"
        ));
        let alert = |state: &str| {
            format!("[{{\"labels\":{{\"alertname\":\"etcdNoLeader\"}},\"status\":\"{state}\"}}]")
        };
        assert!(
            has_only_inactive_alerts(&alert("resolved"))
                && !has_only_inactive_alerts(&alert("firing"))
                && !has_only_inactive_alerts("[{\"alertname\":1}]")
        );
    }
}
