//! Tests command lines in other programs' logs, and file names.

use super::redacted;

#[test]
fn a_two_word_password_is_removed_from_a_joined_command_line() {
    for (line, expected) in [
        (
            "COMMAND=/usr/bin/etcdctl --user root --password hu sh endpoint health",
            "COMMAND=/usr/bin/etcdctl --user root --password HERE endpoint health",
        ),
        (
            "COMMAND=/usr/bin/etcdctl --user root:hu sh member list",
            "COMMAND=/usr/bin/etcdctl --user root:HERE member list",
        ),
        (
            "COMMAND=/usr/bin/etcdctl member list --password=hu sh",
            "COMMAND=/usr/bin/etcdctl member list --password=HERE",
        ),
        (
            "Process: 11 ExecStartPre=/usr/bin/etcdctl --password hu sh --user root alarm list (code=exited)",
            "Process: 11 ExecStartPre=/usr/bin/etcdctl --password HERE --user root alarm list (code=exited)",
        ),
        (
            "USER=root ; ENV=ETCDCTL_PASSWORD=hu sh ; COMMAND=/usr/bin/etcdctl alarm list",
            "USER=root ; ENV=ETCDCTL_PASSWORD=HERE ; COMMAND=/usr/bin/etcdctl alarm list",
        ),
        // Partly redacted by an older release.
        (
            "COMMAND=/usr/bin/etcdctl --password [password removed] sh endpoint health",
            "COMMAND=/usr/bin/etcdctl --password [password removed] HERE endpoint health",
        ),
    ] {
        assert_eq!(redacted(line), expected.replace("HERE", "[password removed]"));
    }
}

#[test]
fn audit_records_lose_their_arguments_but_keep_the_program() {
    for (line, expected) in [
        (
            "audit: type=1327 audit(1.2:3): proctitle=68757368",
            "audit: type=1327 audit(1.2:3): proctitle=HERE",
        ),
        (
            r#"audit: type=1309 audit(1.2:3): argc=3 a0="etcdctl" a1="--user" a2="root:hush""#,
            r#"audit: type=1309 audit(1.2:3): argc=3 a0="etcdctl" a1=HERE"#,
        ),
        (
            "audit[9]: EXECVE argc=2 a0=\"x\" a1_len=9 a1[0]=6875",
            "audit[9]: EXECVE argc=2 a0=\"x\" a1_len=HERE",
        ),
        (
            r#"{"MESSAGE":"audit: type=1309 audit(1.2:3): argc=2 a0=\"etcdctl\" a1=\"hush\"","_PID":"1"}"#,
            r#"{"MESSAGE":"audit: type=1309 audit(1.2:3): argc=2 a0=\"etcdctl\" a1=HERE","_PID":"1"}"#,
        ),
        (
            "audit: type=1123 audit(1.2:3): msg='cwd=\"/root\" cmd=68757368 terminal=pts/0 res=success'",
            "audit: type=1123 audit(1.2:3): msg='cwd=\"/root\" cmd=HERE terminal=pts/0 res=success'",
        ),
        (
            "audit: type=1319 audit(1.2:3): tty pid=9 data=687573680D",
            "audit: type=1319 audit(1.2:3): tty pid=9 data=HERE",
        ),
    ] {
        assert_eq!(redacted(line), expected.replace("HERE", "[value removed]"));
    }
    let call = "audit: type=1300 audit(1.2:3): arch=c000003e syscall=59 success=yes exit=0 a0=55d0 a1=55d1 comm=\"etcd\"";
    assert_eq!(redacted(call), call);
}

#[test]
fn ignored_unit_text_is_removed_but_other_ignoring_messages_are_kept() {
    let line = "systemd[1]: /etc/systemd/system/etcd.service:10: Invalid environment assignment, ignoring: ";
    for word in ["hush", "pass phrase=hush", "hu sh"] {
        assert_eq!(redacted(&format!("{line}{word}")), format!("{line}[value removed]"));
    }
    let line = "systemd-journald[1]: Failed to write entry (9 items, 200 bytes), ignoring: Input/output error";
    assert_eq!(redacted(line), line);
}

#[test]
fn a_login_in_the_name_of_a_file_loses_its_password_and_times_stay() {
    let listed =
        |name: &str| format!("-rw-r--r-- 1 root root 0 2026-12-23 23:03:04.026103003 +0000 {name}");
    for (name, says) in [
        ("snapshot-root:hush.db", "snapshot-root:[password removed].db"),
        ("root:hu sh", "root:[password removed]"),
        ("a:hush -> /srv/b", "a:[password removed] -> /srv/b"),
    ] {
        assert_eq!(redacted(&listed(name)), listed(says));
    }
    for name in ["backup-2026-12-23T23:03:04.db", "0000000000000000-0000000000000000.wal", "db"] {
        assert_eq!(redacted(&listed(name)), listed(name));
    }
}
