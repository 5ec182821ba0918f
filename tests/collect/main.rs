//! Runs `collect` as an operator would, with fake tools that succeed, mislead, hang, flood and leak
//! secrets. Tests with real clusters are in `tests/lab/collector`.

#![expect(
    clippy::disallowed_methods,
    reason = "these tests run the program among made-up tools, and look at what it wrote"
)]

mod asking;
mod bundles;
mod files;
mod halfway;
mod instance;
mod jobs;
mod kubectl;
mod limits;
mod members;
mod place;
#[path = "../support/program.rs"]
mod program;
mod prometheus;
mod ring;
mod script;
mod script_sharing;
#[path = "../support/secrets.rs"]
mod secrets;
#[path = "../support/site.rs"]
mod site;
mod ssh;
mod withheld;

use std::{fs, io::Read, os::unix::fs::PermissionsExt};

use secrets::SECRETS;
use serde_json::Value;
use site::{Site, analyze, rows, state_of};

#[test]
fn a_bundle_holds_the_tool_output_and_gives_the_same_diagnosis_unpacked() {
    let site = Site::healthy();
    let run = site.collect(&["--interval", "100ms"]);
    assert_eq!(run.code, 0, "{}", run.describe());
    let bundle = site.bundle();
    assert_eq!(fs::metadata(&bundle).unwrap().permissions().mode() & 0o777, 0o600);
    let names = site::names_in(&bundle);
    assert!(names[0].ends_with("/manifest.json"), "{names:?}");
    let mut sorted = names[1..].to_vec();
    sorted.sort();
    assert_eq!(names[1..], sorted, "sorted after the manifest");
    let here = analyze(&bundle);
    assert_eq!(here["verdict"]["primary"], "healthy", "{here:#}");
    let id = here["id"].as_str().unwrap();
    assert!(run.stdout.contains(id), "the id is on the closing screen: {}", run.stdout);
    assert!(run.stdout.contains(&*bundle.to_string_lossy()), "{}", run.stdout);
    // Unpacking it with standard tools under another name gives the same diagnosis.
    let folder = site.unpack(&bundle);
    assert_eq!(analyze(&folder), here);
    assert_eq!(site.leftovers(), Vec::<String>::new(), "the spool is removed");
}

#[test]
fn a_zip_holds_the_same_evidence() {
    let site = Site::healthy();
    let zip = site.out().join("case 4711.zip");
    let run = site.collect(&["--interval", "0s", "-o", &zip.to_string_lossy()]);
    assert_eq!(run.code, 0, "{}", run.describe());
    let diagnosis = analyze(&zip);
    assert_eq!(diagnosis["verdict"]["primary"], "healthy");
    assert_eq!(diagnosis["input"]["layout"], "bundle");
}

#[test]
fn what_a_dry_run_prints_is_what_runs() {
    let site = Site::healthy();
    // Use a fixed start, because the default window moves between the two runs.
    let since = ["--interval", "0s", "--since", "2026-11-26 08:00:00"];
    let dry = site.collect(&[&since[..], &["--dry-run"]].concat());
    assert_eq!((dry.code, site.entries_in_out()), (0, 0), "{}", dry.describe());
    assert!(!site.was_run(), "a dry run starts nothing");
    site.collect(&since);
    let manifest = site.manifest();
    assert!(rows(&manifest).len() > 25);
    for row in rows(&manifest) {
        let path = row["path"].as_str().unwrap().splitn(3, '/').nth(2).unwrap();
        let words: Vec<&str> =
            row["argv"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
        assert!(
            dry.stdout.contains(&format!("\n  {path}\n")),
            "{path} is not in the plan:\n{}",
            dry.stdout
        );
        // The revision is not known at planning time.
        let is_planned = |word: &&str| {
            dry.stdout.contains(if word.starts_with("--rev=") { "--rev=REVISION" } else { word })
        };
        assert!(words.iter().all(is_planned), "{words:?} is not in the plan");
    }
}

#[test]
fn a_journal_that_may_not_be_read_is_denied_though_journalctl_ends_with_0() {
    let site = Site::healthy();
    site.tool(
        "journalctl",
        "echo 'Hint: You are currently not seeing messages from other users and the system.' >&2; echo '-- No entries --'",
    );
    let run = site.collect(&["--interval", "0s"]);
    assert_eq!(run.code, 3, "{}", run.describe());
    let row = state_of(&site.manifest(), "journal/etcd.log");
    assert_eq!(row["state"], "denied");
    assert!(row["why"].as_str().unwrap().contains("not seeing messages"), "{row}");
    assert!(run.stdout.contains("denied"), "{}", run.stdout);
    assert!(run.stdout.contains("etcd-triage collect --endpoints "), "{}", run.stdout);
    let gaps = analyze(&site.bundle())["coverage"]["gaps"].to_string();
    assert!(gaps.contains("journal/etcd.log and 7 more (denied: Hint:"), "{gaps}");
}

#[test]
fn user_and_password_reach_etcdctl_by_its_environment_and_nobody_else() {
    let site = Site::healthy();
    let record_invocation = "tr '\\0' ' ' </proc/$$/cmdline >>\"$RAN.argv\"; echo >>\"$RAN.argv\"; tr '\\0' '\\n' </proc/$$/environ >>\"$RAN.$(basename \"$0\").env\"";
    site.tool("etcdctl", &format!("{record_invocation}; exec cat \"$ANSWERS/etcdctl\""));
    site.tool("curl", &format!("{record_invocation}; exec cat \"$ANSWERS/curl\""));
    let secret = site.out().join("../password");
    fs::write(&secret, "hunter2-from-file\n").unwrap();
    let run = site.collect(&[
        "--interval",
        "0s",
        "--user",
        "root",
        "--password-file",
        &secret.to_string_lossy(),
    ]);
    assert_eq!(run.code, 0, "{}", run.describe());
    let beside =
        |name: &str| fs::read_to_string(format!("{}{name}", site.ran().display())).unwrap();
    assert!(beside(".etcdctl.env").contains("ETCDCTL_USER=root:hunter2-from-file"));
    assert!(!beside(".curl.env").contains("hunter2"));
    assert!(!beside(".argv").contains("hunter2"), "{}", beside(".argv"));
    assert!(!site.whole_text().contains("hunter2"));
    let visible = site.collect(&["--dry-run", "--user", "root:hunter3"]);
    assert!(visible.stderr.contains("--password-file"), "{}", visible.stderr);
    assert!(!visible.stdout.contains("hunter3"), "{}", visible.stdout);
}

#[test]
fn no_secret_that_a_log_a_process_or_an_url_holds_is_in_the_bundle_or_on_the_screen() {
    let site = Site::healthy();
    let mut log = String::new();
    for (at, (_, text)) in SECRETS.iter().enumerate() {
        for line in text.lines() {
            log.push_str(&format!("2026-11-22T10:00:{at:02}+0000 db-1 {line}\n"));
        }
    }
    site.answer("journal", &log);
    site.tool("journalctl", "case \"$*\" in *' -r'*) exec tac \"$ANSWERS/journal\";; *) exec cat \"$ANSWERS/journal\";; esac");
    // Add a private key in the data directory, and tools that print secrets.
    let data = site.out().join("../data");
    fs::write(
        data.join("peer.key"),
        "-----BEGIN PRIVATE KEY-----\nMIIEvs22\n-----END PRIVATE KEY-----\n",
    )
    .unwrap();
    site.tool("ps", "echo 'USER COMMAND'; echo 'root etcd --name a --password=s23-psflag --cert-file=/etc/etcd/a.crt'");
    site.tool(
        "etcdctl",
        "echo 'Error: dial https://root:s24-stderr@10.0.0.1:2379: refused' >&2; exit 1",
    );
    let run = site.collect_at("http://root:s25-endpoint@10.0.0.1:2379", &["--interval", "0s"]);
    let (bundle, screen) = (site.whole_text(), run.describe());
    let planted = SECRETS.iter().map(|(secret, _)| *secret);
    let planted: Vec<&str> =
        planted.chain(["MIIEvs22", "s23-psflag", "s24-stderr", "s25-endpoint"]).collect();
    assert!(planted.len() > 60);
    let leaked: Vec<&&str> = planted
        .iter()
        .filter(|secret| bundle.contains(**secret) || screen.contains(**secret))
        .collect();
    assert_eq!(leaked, Vec::<&&str>::new());
    let plan = site
        .collect_at(
            "http://root:s25-endpoint@10.0.0.1:2379,http://eve:s26-second@10.0.0.2:2379",
            &["--dry-run"],
        )
        .describe();
    assert!(!plan.contains("s25-endpoint") && !plan.contains("s26-second"), "{plan}");
    // The text that the analysis needs is kept, and the manifest counts the redactions.
    for kept in [
        "took too long (212.7ms)",
        "range_response_count:1 size:1807",
        "/registry/secrets/",
        "peer.key",
        "https://root:",
        "mod_revision:4",
    ] {
        assert!(bundle.contains(kept), "{kept} is gone");
    }
    let row = state_of(&site.manifest(), "journal/etcd.log");
    assert_eq!(
        row["state"], "collected",
        "nothing was left for the second pass, which withholds the whole file: {row}"
    );
    let taken = &row["redactions"];
    for kind in ["key name", "password", "private key", "token", "value"] {
        assert!(taken[kind].as_u64().unwrap_or_default() > 0, "{kind}: {taken}");
    }
}

#[test]
fn nothing_of_the_operators_environment_reaches_the_tools() {
    let site = Site::healthy();
    site.tool("curl", "env >\"$RAN.env\"; exec cat \"$ANSWERS/curl\"");
    site.collect(&["--interval", "0s"]);
    let env = fs::read_to_string(format!("{}.env", site.ran().display())).unwrap();
    assert!(!env.contains("proxy.example.org"), "a proxy would stand between curl and etcd: {env}");
    assert!(!env.contains("ETCDCTL_"), "{env}");
    assert!(env.contains("LC_ALL=C"), "{env}");
}

#[test]
fn usage_errors_are_reported_before_anything_runs() {
    let site = Site::healthy();
    let folder = site.out().to_string_lossy().into_owned();
    fs::write(site.out().join("there.tar.gz"), "").unwrap();
    for (flags, words) in [
        (vec!["-o", "/nowhere/at/all.tar.gz"], "no folder /nowhere/at"),
        (vec!["-o", "notes.txt"], ".tar.gz or .zip"),
        (vec!["-o", &format!("{folder}/there.tar.gz")], "already exists"),
        (vec!["--around", "yesterday-ish"], "2018-08-28 09:36:01"),
        (vec!["--around", "2018-08-28 09:36:01", "--since", "-1h"], "cannot be used with"),
        (vec!["--interval", "soon"], "15s"),
        (vec!["--user", "root"], "ETCDCTL_PASSWORD"),
        (vec!["--user", "root", "--password-file", "/nowhere"], "/nowhere"),
    ] {
        let run = site.collect(&flags);
        assert_eq!(run.code, 2, "{flags:?}: {}", run.describe());
        assert!(run.stderr.contains(words), "{flags:?}: {}", run.stderr);
    }
    assert!(!site.was_run());
}

#[test]
fn the_summary_shows_the_digest_and_a_log_file_replaces_the_journal() {
    let site = Site::healthy();
    site.tool("journalctl", "echo 'No journal files were found.' >&2; echo '-- No entries --'");
    let log = site.home().join("my etcd.log");
    fs::write(&log, "{\"level\":\"info\",\"ts\":\"2026-11-26T09:00:00.000Z\",\"msg\":\"ready to serve client requests\"}\n")
        .unwrap();
    let run = site.collect(&["--interval", "0s", "--log-file", &log.to_string_lossy()]);
    assert_eq!(run.code, 0, "{}", run.describe());
    assert!(site.text("logs/etcd-file.log").contains("ready to serve"));
    let diagnosis = analyze(&site.bundle());
    let digest = &diagnosis["input"]["digest"].as_str().unwrap()[..12];
    assert!(run.stdout.contains(&format!(" UTC, digest {digest}")), "{}", run.stdout);
    site.take();
    let run = site.collect(&["--interval", "0s"]);
    assert!(run.code == 3 && run.stdout.contains("--log-file FILE"), "{}", run.describe());
}

#[test]
fn standard_output_gets_only_the_archive_and_no_file_is_left() {
    let site = Site::healthy();
    let (archive, run) = site.collect_to_stdout();
    assert_eq!(run.code, 0, "{}", run.describe());
    assert!(
        run.stderr.contains("was written to standard output") && run.stderr.contains("healthy"),
        "{}",
        run.stderr
    );
    let file = site.out().join("taken.tar.gz");
    fs::write(&file, archive).unwrap();
    assert_eq!(analyze(&file)["verdict"]["primary"], "healthy");
    assert_eq!(site.entries_in_tmp(), 0);
}

#[test]
fn the_output_of_a_tool_reaches_the_terminal_escaped() {
    let site = Site::healthy();
    site.tool("etcdctl", "printf '\\033]0;owned\\007permission denied\\n' >&2; exit 1");
    let run = site.collect(&["--interval", "0s"]);
    assert_eq!(run.code, 3);
    let mut all = run.stdout.clone();
    run.stderr.as_bytes().read_to_string(&mut all).unwrap();
    assert!(!all.contains('\u{1b}') && !all.contains('\u{7}'), "{all:?}");
    assert!(run.stdout.contains("owned"), "{}", run.stdout);
}
