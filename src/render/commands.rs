//! Splits commands for display: etcdctl setup goes on separate lines, and the expected result
//! follows the command. No other newline starts a line, because it may come from a bundle.

/// Splits a command into its etcdctl setup lines and the command itself.
pub(super) fn lines(command: &str) -> Vec<&str> {
    let (mut lines, mut rest) = (Vec::new(), command);
    while let Some((line, behind)) = rest.split_once('\n').filter(|(line, _)| is_setup_line(line)) {
        lines.push(line);
        rest = behind;
    }
    lines.push(rest);
    lines
}

/// Splits `command: expected result` at the first unquoted colon that is followed by a space.
pub(super) fn split(line: &str) -> Option<(&str, &str)> {
    let mut open = None;
    for (at, c) in line.char_indices() {
        match (open, c) {
            (None, '\'' | '"') => open = Some(c),
            (Some(mark), c) if mark == c => open = None,
            (None, ':') if line.get(at + 1..).is_some_and(|rest| rest.starts_with(' ')) => {
                return Some((line.get(..at)?, line.get(at + 2..)?));
            }
            _ => {}
        }
    }
    None
}

fn is_setup_line(line: &str) -> bool {
    // A shell function that runs etcdctl elsewhere. Text from a bundle is quoted, so a newline
    // inside it leaves a quote open.
    if line.starts_with("etcdctl() { ") && line.ends_with(" \"$@\"; }") {
        return is_closed(line);
    }
    let is_plain = |c: char| c.is_ascii_alphanumeric() || " =/:.,_@+-".contains(c);
    let assignment =
        line.strip_prefix("export ETCDCTL_").or_else(|| line.strip_prefix("export PATH=$PATH:"));
    // A path with spaces or Chinese characters is in single quotes.
    assignment.is_some_and(|rest| {
        let mut unquoted = rest.split('\'').step_by(2).flat_map(str::chars);
        is_closed(rest) && unquoted.all(is_plain)
    })
}

/// Whether all shell quotes are closed at the end of the line.
fn is_closed(line: &str) -> bool {
    let (mut open, mut chars) = (None, line.chars());
    while let Some(c) = chars.next() {
        match (open, c) {
            (None | Some('"'), '\\') => drop(chars.next()),
            (None, '\'' | '"') => open = Some(c),
            (Some(mark), c) if mark == c => open = None,
            _ => {}
        }
    }
    open.is_none()
}

#[test]
fn only_etcdctl_setup_gets_separate_lines() {
    let command = "export ETCDCTL_API=3\nexport ETCDCTL_CACERT=/ca.crt\netcdctl member list";
    assert_eq!(
        lines(command),
        ["export ETCDCTL_API=3", "export ETCDCTL_CACERT=/ca.crt", "etcdctl member list"]
    );
    assert_eq!(lines("export PATH=$PATH:/opt/etcd\netcdctl member list").len(), 2);
    assert_eq!(lines("ls /a\nreboot").len(), 1);
    let within = "etcdctl() { crictl exec $(crictl ps --name '^etcd$' -q) etcdctl --cacert=";
    assert_eq!(lines(&format!("{within}/ca.crt \"$@\"; }}\netcdctl member list")).len(), 2);
    assert_eq!(
        lines(&format!("{within}'/a \"$@\"; }}\nreboot' \"$@\"; }}\netcdctl member list")).len(),
        1
    );
    assert_eq!(lines("export PATH=$PATH:/$(reboot)\nls").len(), 1);
    assert_eq!(lines("export ETCDCTL_KEY=/a;reboot\nls").len(), 1);
}

#[test]
fn a_quoted_path_ends_its_line_only_after_the_closing_quote() {
    assert_eq!(lines("export ETCDCTL_KEY='/证书/etcd (old).key'\netcdctl member list").len(), 2);
    assert_eq!(lines("export ETCDCTL_KEY='/a\nreboot'\nls").len(), 1);
    assert_eq!(lines("export ETCDCTL_KEY='/a'\\''\nreboot'\nls").len(), 1);
    assert_eq!(lines("export ETCDCTL_KEY='/a';reboot\nls").len(), 1);
}

#[test]
fn a_command_is_split_from_its_expected_result() {
    assert_eq!(split("df -h: full."), Some(("df -h", "full.")));
    let sed = r#"sed 's/a: b/c/'; awk "{print: $1}": what: it prints"#;
    assert_eq!(split(sed), Some((r#"sed 's/a: b/c/'; awk "{print: $1}""#, "what: it prints")));
    assert_eq!(split("no command"), None);
}
