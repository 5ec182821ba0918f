//! Injects a signal or a full disk at each tenth of a collection, and while the archive is written.
//! The result must be a complete bundle, or exit code 4 and no file. Covers both the program and
//! its printed script.
//!
//! Progress is counted in runs of the fake tools, which also inject the fault, so the tests do not
//! depend on machine speed.

#![expect(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    reason = "what fails here fails the test, with its place"
)]

use std::{
    fs,
    path::Path,
    process::{Command, Stdio},
};

use crate::site::{self, Run, Site, analyze, await_condition, rows};

/// Host programs whose runs are counted, in addition to curl, etcdctl and journalctl.
const HOST_TOOLS: &[&str] = &["df", "ls", "ps", "ss", "date"];

const FLAGS: &[&str] = &["--interval", "0s"];

/// The collector under test.
#[derive(Clone, Copy, Debug)]
enum Collector {
    Program,
    /// The printed script, run by this shell.
    Script(&'static [&'static str]),
}

const PROGRAM: &[Collector] = &[Collector::Program];

/// The shells that take turns running the script.
const SHELLS: &[Collector] = &[Collector::Script(&["dash"]), Collector::Script(&["busybox", "sh"])];

impl Collector {
    /// Builds the collection command. A shell first writes its process id to a file.
    fn command(self, site: &Site) -> Command {
        let Collector::Script(shell) = self else {
            let mut command = site.command(site::URL, FLAGS);
            command.stdout(Stdio::piped()).stderr(Stdio::piped());
            return command;
        };
        let script = site.script(FLAGS);
        let number = site.ran().with_extension("number");
        let note = format!("echo $$ >{}; exec \"$@\"", number.display());
        // The test runner may ignore signals, as under nohup, and a shell cannot undo that.
        site.shell(
            &[&["/usr/bin/env", "--default-signal", "/bin/sh", "-c", &note, "sh"], shell].concat(),
            &script,
            &[],
        )
    }

    /// Returns a shell expression with which a fake tool gets the collector's process id.
    fn pid_expression(self) -> &'static str {
        if matches!(self, Collector::Program) { "$PPID" } else { "$(cat \"$RAN.number\")" }
    }

    /// Returns the number of tool runs in a complete collection.
    fn total_runs(self) -> usize {
        let site = site(0, ":");
        let run = Run::of(&self.command(&site).output().unwrap());
        assert_eq!(run.code, 0, "{}", run.describe());
        let runs = fs::read_to_string(site.ran().with_extension("runs")).unwrap().lines().count();
        assert!(runs > 20, "{runs} runs are too few for tenths");
        runs
    }
}

/// A command that fills the disk.
const FILL: &str = "cat /dev/zero >\"${RAN%/*}/out/fill\" 2>/dev/null";

/// A command that leaves enough space for the remaining rows, but not for the archive of a long
/// log.
const NEARLY_FILL: &str = "fill=\"${RAN%/*}/out/fill\"; cat /dev/zero >\"$fill\" 2>/dev/null; size=$(wc -c <\"$fill\"); head -c $((size - 300000)) /dev/zero >\"$fill\"";

/// A long log that compresses badly, so that packing it takes a while.
const LONG_LOG: &str = r#"case "$*" in
       *'-u etcd -r'*) head -c 700000 /dev/urandom | od -An -tx1 | sed 's/^/2026-11-22T10:00:01+0000 a etcd[9]: /';;
       *) echo '-- No entries --';;
     esac"#;

/// Creates a healthy site whose tools count their runs and execute `does` during run number `at`.
fn site(at: usize, does: &str) -> Site {
    let site = Site::healthy();
    for tool in HOST_TOOLS {
        site.tool(tool, &format!("exec /usr/bin/{tool} \"$@\""));
    }
    fs::write(site.home().join("each"), "echo run >>\"$RAN.runs\"\n").unwrap();
    add_action(&site, at, does);
    site
}

/// Makes the tools also execute `does` during run number `at`.
fn add_action(site: &Site, at: usize, does: &str) {
    let file = site.home().join("each");
    let before = fs::read_to_string(&file).unwrap();
    fs::write(
        file,
        format!("{before}if [ \"$(wc -l <\"$RAN.runs\")\" -eq {at} ]; then {does}; fi\n"),
    )
    .unwrap();
}

/// Asserts that the bundle matches its manifest and is fully readable.
fn assert_whole(bundle: &Path, what: &str) {
    let inspected = site::run(&["inspect", "--hashes", &bundle.to_string_lossy()]);
    assert!(
        inspected.code == 0 && !inspected.stdout.contains("altered"),
        "{what}: {}",
        inspected.describe()
    );
    let diagnosis = analyze(bundle);
    assert_eq!(diagnosis["input"]["layout"], "bundle", "{what}");
    assert_eq!(
        diagnosis["coverage"]["unread"].as_array().map(Vec::len),
        Some(0),
        "{what}: {}",
        diagnosis["coverage"]
    );
}

/// Sends a signal at each tenth of a collection, cycling through the collectors in `all`.
fn signals_at_tenths(all: &[Collector]) {
    let whole = all[0].total_runs();
    for tenth in 1..10 {
        let (signal, by) = (["INT", "TERM", "HUP"][tenth % 3], all[tenth % all.len()]);
        let what = format!("SIG{signal} at {tenth}/10 of {by:?}");
        let site =
            site((whole * tenth).div_ceil(10), &format!("kill -{signal} {}", by.pid_expression()));
        let run = Run::of(&by.command(&site).output().unwrap());
        assert_eq!(run.code, 3, "{what}: {}", run.describe());
        assert_eq!((site.entries_in_out(), site.leftovers()), (1, Vec::new()), "{what}");
        assert_whole(&site.bundle(), &what);
        let manifest = site.manifest();
        assert_eq!(manifest["ended_by"], "signal", "{what}");
        assert!(rows(&manifest).iter().all(|row| row["state"].is_string()), "{what}");
    }
}

#[test]
fn a_signal_at_any_tenth_of_the_way_ends_in_a_whole_bundle() {
    signals_at_tenths(PROGRAM);
}

#[test]
fn a_signal_to_the_script_at_any_tenth_of_the_way_ends_in_a_whole_bundle() {
    signals_at_tenths(SHELLS);
}

#[test]
fn a_signal_while_the_archive_is_written_leaves_a_whole_one() {
    for by in [PROGRAM, SHELLS].concat() {
        let site = site(0, ":");
        site.tool("journalctl", LONG_LOG);
        let child = by.command(&site).spawn().unwrap();
        await_condition("an archive that is being written", || {
            // The script keeps additional files there until it ends.
            assert!(matches!(by, Collector::Script(_)) || site.entries_in_out() < 3, "{by:?}");
            site.leftovers().iter().any(|name| name.ends_with(".partial"))
        });
        assert!(
            Command::new("kill")
                .args(["-TERM", &child.id().to_string()])
                .status()
                .unwrap()
                .success()
        );
        let run = Run::of(&child.wait_with_output().unwrap());
        assert!(matches!(run.code, 0 | 3), "{by:?}: {}", run.describe());
        assert_eq!(
            (site.entries_in_out(), site.leftovers()),
            (1, Vec::new()),
            "{by:?}: {}",
            run.describe()
        );
        assert_whole(&site.bundle(), "while it is written");
    }
}

/// Runs a collection that writes to a small tmpfs. Returns the result and the names of the files
/// left there.
fn on_a_small_disk(site: &Site, collect: &Command) -> (Run, Vec<String>) {
    let saved = site.home().join("saved");
    fs::create_dir(&saved).unwrap();
    let script = format!(
        "mount -t tmpfs -o size=16m none {out} || exit 99
         \"$@\"
         code=$?
         rm -f {out}/fill; cp -R {out}/. {saved}
         exit $code",
        out = site.out().display(),
        saved = saved.display(),
    );
    let mut command = Command::new("/usr/bin/unshare");
    command
        .args(["-rm", "sh", "-c", &script, "sh"])
        .arg(collect.get_program())
        .args(collect.get_args());
    command
        .env_clear()
        .envs(collect.get_envs().filter_map(|(name, value)| Some((name, value?))))
        .stdin(Stdio::null());
    command.current_dir(site.home());
    let run = Run::of(&command.output().unwrap());
    let mut left: Vec<String> = fs::read_dir(&saved)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().to_string_lossy().into_owned())
        .collect();
    left.sort();
    (run, left)
}

/// Asserts either a complete bundle, or exit code 4 with the path in the error and no file left.
fn assert_bundle_or_nothing(site: &Site, run: &Run, left: &[String], what: &str) {
    match (run.code, left) {
        (0 | 3, [name]) if name.ends_with(".tar.gz") => {
            assert_whole(&site.home().join("saved").join(name), what)
        }
        (4, []) => assert!(
            run.stderr.contains(&*site.out().to_string_lossy()),
            "{what}: {}",
            run.describe()
        ),
        _ => panic!("{what}: {left:?}, {}", run.describe()),
    }
}

/// Fills the disk at each tenth of a collection, cycling through `all`, and then while the archive
/// is written.
fn full_disks(all: &[Collector]) {
    let whole = all[0].total_runs();
    let (mut bundles, mut refusals) = (0, 0);
    for tenth in 1..10 {
        let (at, by) = ((whole * tenth).div_ceil(10), all[tenth % all.len()]);
        let site = site(at, FILL);
        let (run, left) = on_a_small_disk(&site, &by.command(&site));
        assert_bundle_or_nothing(&site, &run, &left, &format!("at {tenth}/10 of {by:?}"));
        bundles += left.len();
        refusals += usize::from(run.code == 4);
    }
    assert!(refusals > 4, "the disk was full: {bundles} bundles, {refusals} refusals");
    for by in all {
        let site = site(whole, NEARLY_FILL);
        site.tool("journalctl", LONG_LOG);
        let (run, left) = on_a_small_disk(&site, &by.command(&site));
        assert_eq!((run.code, left.len()), (4, 0), "{by:?}: {left:?} {}", run.describe());
        assert!(
            matches!(by, Collector::Script(_)) || run.stderr.contains("packing"),
            "it came as far as that: {}",
            run.describe()
        );
        assert_bundle_or_nothing(&site, &run, &left, "while it is written");
    }
}

#[test]
#[ignore = "needs unshare: tests/run runs it"]
fn a_disk_that_fills_at_any_tenth_of_the_way_or_while_the_archive_is_written_leaves_a_whole_bundle_or_nothing()
 {
    full_disks(PROGRAM);
}

#[test]
#[ignore = "needs unshare: tests/run runs it"]
fn a_disk_that_fills_at_any_tenth_of_the_script_or_while_its_archive_is_written_leaves_a_whole_bundle_or_nothing()
 {
    full_disks(SHELLS);
}

/// Files written while the disk was full are incomplete, and the bundle would not show that.
#[test]
#[ignore = "needs unshare: tests/run runs it"]
fn a_disk_that_was_full_for_a_while_leaves_no_bundle_of_the_script() {
    let whole = SHELLS[0].total_runs();
    for by in SHELLS {
        let site = site(whole / 2, FILL);
        add_action(&site, whole / 2 + 3, "rm -f \"${RAN%/*}/out/fill\"");
        let (run, left) = on_a_small_disk(&site, &by.command(&site));
        assert_eq!((run.code, left.len()), (4, 0), "{by:?}: {left:?} {}", run.describe());
        assert_bundle_or_nothing(&site, &run, &left, "full for a while");
    }
}
