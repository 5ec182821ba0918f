//! The command line of a watch, on a site with scripted tools.

use std::{
    fs,
    io::{BufRead, BufReader},
    process::{Child, Command, Stdio},
};

use rustix::process::{Pid, Signal, kill_process};

use crate::site::{Run, Site, URL, names_in};

/// A local URL that is never contacted, because the tools are fakes.
const LOCAL_URL: &str = "http://127.0.0.1:9";

fn command(site: &Site, flags: &[&str]) -> Command {
    let mut command = site.command(LOCAL_URL, flags);
    command.args(["--watch-dir", "ring", "--interval", "0s"]);
    command
}

fn run(site: &Site, flags: &[&str]) -> Run {
    Run::of(&command(site, flags).output().unwrap())
}

/// Starts a watch, and returns it with its first messages once it is recording.
fn start(site: &Site, flags: &[&str]) -> (Child, String) {
    let mut child =
        command(site, flags).stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
    let lines = BufReader::new(child.stderr.take().unwrap()).lines().map(Result::unwrap);
    (child, lines.take_while(|line| !line.contains("watch --stop")).collect())
}

fn send(child: &Child, signal: Signal) {
    kill_process(Pid::from_child(child), signal).unwrap();
}

#[test]
fn the_host_is_sampled_while_one_request_hangs_and_the_end_time_gives_a_bundle() {
    let site = Site::healthy();
    site.tool(
        "curl",
        r#"echo >>"$RAN.curl"; [ "$(wc -l <"$RAN.curl")" != 2 ] || sleep 30; cat "$ANSWERS/curl""#,
    );
    let run = run(&site, &["--watch", "6s", "--command-timeout", "20s"]);
    assert!(run.stderr.contains("caught: a slow answer from etcd"), "{}", run.describe());
    let names = names_in(&site.bundle());
    assert!(names.iter().any(|name| name.contains("/history/captures/")), "{names:?}");
    let name = names.iter().find(|name| name.ends_with(".recording")).unwrap();
    let recording = site.text(name.rsplit('/').next().unwrap());
    // A second request would have been answered, and `up` is the first signal.
    let rows = recording.lines().filter(|line| line.starts_with(['=', '+']));
    let ups: Vec<_> = rows.filter_map(|row| row.split(' ').nth(2)).collect();
    assert!(ups.len() >= 2 && ups.iter().all(|up| *up == "?"), "{recording}");
}

#[test]
fn a_watch_ignores_a_hangup_is_continued_after_sigterm_and_packs_when_told_to_stop() {
    let site = Site::healthy();
    let (mut first, said) = start(&site, &["--watch", "3d"]);
    let end = said.split_once("until ").unwrap().1.split_once(';').unwrap().0.to_owned();
    send(&first, Signal::HUP);
    send(&first, Signal::TERM);
    assert_eq!((first.wait().unwrap().code(), site.entries_in_out()), (Some(0), 0));

    let (mut second, said) = start(&site, &["--watch"]);
    assert!(said.contains("continuing") && said.contains(&end), "{said}");
    let mut stop = Command::new(crate::program::program());
    stop.args(["collect", "--lang=en", "--watch-stop", "--watch-dir", "ring"]);
    let stopped = Run::of(&stop.current_dir(site.home()).output().unwrap());
    second.wait().unwrap();
    assert!(stopped.stdout.contains(site.bundle().to_str().unwrap()), "{}", stopped.describe());
    let again = Run::of(&stop.output().unwrap());
    assert!(
        again.code == 2 && again.stderr.contains("no watch is running"),
        "{}",
        again.describe()
    );
}

#[test]
fn a_watch_that_cannot_work_is_refused_at_the_start() {
    let site = Site::healthy();
    for (flags, message) in [
        (&["--watch", "15d"][..], "at most 14 days"),
        (&["--watch", "2999-01-01T00:00Z"], "at most 14 days"),
        (&["--watch", "2001-01-01T00:00Z"], "has passed"),
        (&["--watch", "3"], "use a form like 90m"),
        (&["--watch", "--ssh", "db-2"], "cannot be used with"),
        (&["--watch", "--kubectl"], "cannot be used with"),
        (&["--watch", "-o", "missing/bundle.zip"], "there is no folder"),
        (&["--print-unit"], "--watch"),
    ] {
        let run = run(&site, flags);
        assert!(run.code == 2 && run.stderr.contains(message), "{flags:?}: {}", run.describe());
    }
    let run = site.collect_at(&URL.replace("2379", "9"), &["--watch", "--watch-dir", "ring"]);
    assert!(run.stderr.contains("run it on the member's own host"), "{}", run.describe());
    assert!(!site.was_run() && !site.home().join("ring").exists());
}

#[test]
fn the_unit_has_a_fixed_end_and_quoted_flags_but_no_password() {
    let site = Site::healthy();
    fs::write(site.home().join("password"), "").unwrap();
    let login = ["--user", "root:hunter2", "--password-file", "password"];
    let flags = ["--watch", "3d", "--print-unit", "--log-file", "a b/100%.log"];
    let run = run(&site, &[&login[..], &flags].concat());
    let start = run.stdout.lines().find(|line| line.starts_with("ExecStart=/")).unwrap();
    let folder = format!(" --watch-dir={}/ring --user=root", site.home().display());
    for part in [" watch 20", &folder, r#" --log-file "a b/100%%.log" "#] {
        assert!(start.contains(part), "{part} is not in {start}");
    }
    for part in ["hunter2", " 3d", "--print-unit"] {
        assert!(!start.contains(part), "{part} is in {start}");
    }
    assert!(!site.was_run() && !site.home().join("ring").exists());
}

#[test]
fn every_trigger_has_words_in_every_language() {
    let names = etcd_triage::recording::Trigger::ALL.map(|trigger| trigger.name());
    for (language, words) in etcd_triage::words::LANGUAGES {
        let known: Vec<_> = words.watch.triggers.iter().map(|(name, _)| *name).collect();
        assert!(names.iter().all(|name| known.contains(name)), "{language}: {known:?}");
    }
}
