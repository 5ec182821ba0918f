//! Checks that a value which is withheld from etcd's unit reaches no bundle through another output.

#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use std::{
    fs,
    process::{Command, Stdio},
};

use crate::site::{Run, Site, URL};

const FLAGS: &[&str] = &["--interval", "0s", "--since", "2026-11-26 08:00:00"];

const UNIT: &str = "[Service]
Environment=ROLE=follower PIN=Hush0815x
ExecStartPre=/opt/unlock Hush4711x
ExecStart=/usr/bin/etcd --name ledger-east --pin=Hush2342x
";

/// The journal, newest first. The secret in its last line is no longer in any file.
const JOURNAL: &str = "\
2026-11-26T09:00:02+0000 db-1 etcd[9]: ledger-east became follower
2026-11-26T09:00:01+0000 db-1 unlock[8]: called with Hush4711x and Hush0815x
2026-11-26T09:00:00+0000 db-1 systemd[1]: Ignoring invalid environment assignment 'export HOOK=Hush1701x': /etc/default/etcd
";

/// Runs a command that sees `UNIT` among the units, in a mount namespace of its own.
fn run_with_unit(site: &Site, command: &Command) -> Run {
    let install = "mount -n -t tmpfs tmpfs /run && mkdir -p /run/systemd/system && \
                   cp answers/unit /run/systemd/system/etcd.service && exec \"$@\"";
    let mut outer = Command::new("unshare");
    outer.args(["--map-root-user", "--mount", "sh", "-c", install, "sh"]);
    outer.arg(command.get_program()).args(command.get_args()).env_clear();
    outer.envs(command.get_envs().filter_map(|(name, value)| Some((name, value?))));
    Run::of(&outer.current_dir(site.home()).stdin(Stdio::null()).output().unwrap())
}

#[test]
#[ignore = "needs user namespaces, dash and busybox: tests/run runs it"]
fn no_output_repeats_a_withheld_value_with_the_program_the_script_or_ssh() {
    let site = Site::healthy();
    site.answer("unit", UNIT);
    site.answer("journal", JOURNAL);
    site.tool("journalctl", r#"case "$*" in *'-u etcd'*) cat "$ANSWERS/journal";; esac"#);
    site.tool("ps", "echo 'USER COMMAND'; echo 'etcd etcd --name ledger-east --pin=Hush2342x'");
    site.tool("systemctl", "echo '  Status: \"unlocked by Hush0815x\"'; echo Hush4711x >&2");
    site.tool("ssh", r#"while [ "$1" != -- ]; do shift; done; shift 2; sh -c "$*""#);
    // The script must show the values to no program that it starts.
    let record = r#"{ printf '%s\n' "$@"; env; } >>"$RAN.seen"; exec /usr/bin/"${0##*/}" "$@""#;
    for tool in ["awk", "sed", "grep", "sort"] {
        site.tool(tool, record);
    }
    let script = site.script(FLAGS);
    for command in [
        site.command(URL, FLAGS),
        site.command(URL, &[FLAGS, &["--ssh", "db-2"]].concat()),
        site.shell(&["dash"], &script, &[]),
        site.shell(&["busybox", "sh"], &script, &[]),
    ] {
        let run = run_with_unit(&site, &command);
        let text = site.whole_text() + &run.describe();
        let leaks: Vec<&str> = text.lines().filter(|line| line.contains("Hush")).collect();
        assert_eq!(leaks, Vec::<&str>::new(), "{command:?}");
        for kept in [
            "ledger-east became follower",
            "called with [value removed] and [value removed]",
            "assignment 'export HOOK=[value removed]': /etc/default/etcd",
            "etcd etcd --name ledger-east --pin=[value removed]",
            "unlocked by [value removed]",
        ] {
            assert!(text.contains(kept), "{command:?} lost {kept}");
        }
        site.take();
        assert_eq!(site.entries_in_out(), 0, "{command:?} leaves nothing else behind");
    }
    let seen = fs::read_to_string(site.ran().with_extension("seen")).unwrap();
    assert!(seen.contains("read_line") && !seen.contains("Hush"));
}
