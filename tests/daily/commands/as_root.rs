//! A collection that lacks rights asks for itself as root, and for no output that is not redacted.

#![expect(clippy::disallowed_methods, reason = "the printed commands are run in a shell")]

use std::{fs, process::Command};

use crate::site::{Run, Site, URL};

fn site_without_rights() -> Site {
    let site = Site::healthy();
    let hint = "Hint: You are currently not seeing messages from other users and the system.";
    site.tool("journalctl", &format!("echo '{hint}' >&2"));
    site.tool("sudo", r#"exec "$@""#);
    site
}

/// Returns the commands that the summary prints to be pasted.
fn commands(run: &Run) -> Vec<&str> {
    let is_command = |line: &&str| line.starts_with("  sudo ") || line.contains(" --print-script");
    run.stdout.lines().filter(is_command).map(str::trim).collect()
}

fn paste(site: &Site, command: &str) -> Run {
    let mut shell = Command::new("/bin/sh");
    shell.args(["-c", command]).current_dir(site.home()).env_clear();
    shell.env("PATH", format!("{}/bin:/usr/bin:/bin", site.home().display()));
    Run::of(&shell.output().expect("a shell"))
}

#[test]
fn the_printed_commands_repeat_the_collection_with_its_limits() {
    let site = site_without_rights();
    let flags = ["--interval=0s", "--redact", "ips,hosts,names", "--drop", "host/mounts*"];
    let flags = [&flags[..], &["--unit", "etcd-db-7", "-o", "first.tar.gz"]].concat();
    let run = site.collect_at("https://db-7:2379", &flags);
    let [by_program, print, by_script] = commands(&run)[..] else { panic!("{}", run.describe()) };
    assert!(run.stdout.split_whitespace().collect::<Vec<_>>().join(" ").contains(" as root"));
    let limits = "--redact ips,hosts,names --drop 'host/mounts*' --unit etcd-db-7";
    assert!(by_program.ends_with(limits) && print.contains(limits), "{}", run.stdout);

    site.tool("journalctl", "echo '-- No entries --'");
    let again = paste(&site, &format!("{by_program} -o out"));
    assert_eq!((again.code, commands(&again).len()), (0, 0), "{}", again.describe());
    assert!(!site.manifest().to_string().contains("db-7"));
    let scripted = paste(&site, &format!("{print} && {by_script}"));
    assert!(
        scripted.stderr.contains("_UNREDACTED.tar.gz --redact ips,hosts,names"),
        "{}",
        scripted.describe()
    );
}

#[test]
fn settings_from_the_environment_are_repeated_but_no_password_is() {
    let site = site_without_rights();
    let mut command = site.command(URL, &["--interval=0s"]);
    command.env("ETCDCTL_USER", "root:hunter2").env("ETCDCTL_CACERT", "/etc/etcd/my ca.crt");
    let run = Run::of(&command.output().unwrap());
    assert!(!run.describe().contains("hunter2"), "{}", run.describe());
    let line = commands(&run)[0];
    assert!(line.contains("--'cacert=/etc/etcd/my ca.crt' --user=root "), "{line}");
    assert!(line.ends_with(" --password-file <PASSWORD_FILE>"), "{line}");
}

#[test]
fn no_script_is_offered_for_flags_that_it_refuses() {
    let site = site_without_rights();
    fs::create_dir(site.home().join("backups")).unwrap();
    let run = site.collect(&["--interval=0s", "--backup-dir", "backups"]);
    assert_eq!(commands(&run).len(), 1, "{}", run.describe());
}

#[test]
fn a_repacked_bundle_asks_for_its_own_collection_and_not_for_the_repacking() {
    let site = site_without_rights();
    site.collect(&["--interval=0s", "-o", "first.tar.gz"]);
    let run = site.collect(&["--from", "first.tar.gz"]);
    assert!(run.stdout.contains("The user who collected this bundle"), "{}", run.describe());
    assert_eq!(commands(&run), [""; 0]);
}
