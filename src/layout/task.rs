//! Converts an Ansible task result to a terminal transcript. Handles Ansible's one-line format and
//! the JSON objects that its callbacks and other runners log.

use serde_json::Value;

use super::prompt::is_host;

/// The separator between the host and the result.
const ARROW: &str = " => {";

/// The prefixes of a result. A program that runs the playbook may add its own text before them.
const STATES: &[&str] = &["fatal: [", "failed: [", "ok: [", "changed: ["];

/// Whether a line is the result of a task.
pub(super) fn is_result(text: &str) -> bool {
    text.ends_with('}')
        && (text.contains(ARROW) && STATES.iter().any(|state| text.contains(state))
            || is_object(text))
}

/// Whether a line is a JSON object with a command's output.
fn is_object(text: &str) -> bool {
    text.starts_with('{') && text.contains("\"stdout\":")
}

/// The keys under which such a JSON object may name the host.
const HOST_KEYS: &[&str] = &["host", "hostname", "inventory_hostname", "node", "minion"];

/// Converts a task result to a prompt with its command, followed by the lines of its output.
pub(super) fn to_transcript(text: &str) -> Option<Vec<String>> {
    if !text.trim_end().ends_with('}') {
        return None;
    }
    let text = text.trim();
    if is_object(text) {
        let result: Value = serde_json::from_str(text).ok()?;
        let host = HOST_KEYS.iter().find_map(|name| result.get(*name)?.as_str());
        return Some(lines_of(&result, host, &command_of(&result).unwrap_or_default()));
    }
    let (before, result) = text.split_once(ARROW).filter(|_| is_result(text))?;
    let result: Value = serde_json::from_str(&format!("{{{result}")).ok()?;
    let command = command_of(&result)?;
    let state = STATES.iter().find_map(|state| before.split_once(state))?;
    let host = state.1.split(']').next()?;
    // `[db-1 -> 10.0.0.2]`: the task was delegated, and ran on the second host.
    Some(lines_of(&result, host.rsplit(" -> ").next(), &command))
}

fn command_of(result: &Value) -> Option<String> {
    match result.get("cmd")? {
        Value::String(command) => Some(command.replace('\n', " ")),
        Value::Array(words) => {
            Some(words.iter().filter_map(Value::as_str).collect::<Vec<_>>().join(" "))
        }
        _ => None,
    }
}

fn lines_of(result: &Value, host: Option<&str>, command: &str) -> Vec<String> {
    let host = host.filter(|host| is_host(host));
    let mut lines = vec![
        host.map_or_else(|| format!("$ {command}"), |host| format!("[root@{host} ~]# {command}")),
    ];
    for stream in ["stdout", "stderr"] {
        let printed = result.get(stream).and_then(Value::as_str).unwrap_or_default();
        lines.extend(printed.lines().filter(|line| !line.trim().is_empty()).map(str::to_owned));
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_result_is_the_command_and_what_it_printed() {
        let text = r#"fatal: [db-1 -> 10.0.0.2]: FAILED! => {"cmd": "etcdctl cluster-health", "rc": 1, "stderr": "Error: a \"b\"\n\nc", "stdout": "d"}"#;
        assert_eq!(
            to_transcript(text).unwrap(),
            ["[root@10.0.0.2 ~]# etcdctl cluster-health", "d", "Error: a \"b\"", "c"]
        );
        let text =
            r#"vagrant: changed: [db-1] => {"cmd": ["etcdctl", "member", "list"], "stdout": ""}"#;
        assert_eq!(to_transcript(text).unwrap(), ["[root@db-1 ~]# etcdctl member list"]);
    }

    #[test]
    fn a_json_object_with_stdout_is_a_result() {
        let text = r#"{"host":"db-1","rc":0,"stdout":"a is healthy\nb is unhealthy: x"}"#;
        assert_eq!(
            to_transcript(text).unwrap(),
            ["[root@db-1 ~]# ", "a is healthy", "b is unhealthy: x"]
        );
    }

    #[test]
    fn other_lines_are_not_converted() {
        for text in [
            r#"ok: [db-1] => {"msg": "All assertions passed"}"#,
            r#"fatal: [db-1]: FAILED! => {"cmd": "etcdctl", "stderr": "cut"#,
            r#"hash => {"cmd": "a"}"#,
            "ok: [db-1]",
        ] {
            assert!(to_transcript(text).is_none(), "{text}");
        }
    }
}
