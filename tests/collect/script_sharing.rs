//! Checks `--drop` and `--redact` in the printed script, and how both collectors end.

use std::{fs, os::unix::fs::symlink, path::PathBuf, process::Command};

use serde_json::{Value, json};

use crate::site::{self, Run, Site, rows, state_of};

/// Parts of the paths for which `--drop` is compared.
const COMPARED: &[&str] = &[
    "http/version.json",
    "etcdctl/member-list.json",
    "etcdctl/endpoint-status-cluster",
    "etcdctl/endpoint-hashkv",
    "host/mounts",
    "host/listeners",
    "host/connections",
    "host/ntpq",
    "history/watch",
];

/// Prints the script, and keeps only the rows for these paths, because the whole plan takes seconds.
fn short_script(site: &Site, flags: &[&str], paths: &[&str]) -> PathBuf {
    let file = site.script(flags);
    let text = fs::read_to_string(&file).expect("the script is there");
    let (head, rest) = text.split_once("\nrows='\n").expect("the table begins");
    let (table, tail) = rest.split_once("\n'\n").expect("the table ends");
    let kept: Vec<&str> = table.lines().filter(|row| has_any(row, paths)).collect();
    fs::write(&file, format!("{head}\nrows='{}'\n{tail}", kept.join("\n")))
        .expect("it is writable");
    file
}

fn has_any(text: &str, parts: &[&str]) -> bool {
    parts.iter().any(|part| text.contains(part))
}

/// Takes the bundle away, and returns the compared files' names and the results of their rows.
fn take_outline(site: &Site) -> (Vec<String>, Vec<String>) {
    let names = site::names_in(&site.bundle());
    let files = names.iter().filter(|name| !name.ends_with('/'));
    let mut files: Vec<String> =
        files.filter_map(|name| Some(name.split_once('/')?.1.to_owned())).collect();
    let result = |row: &Value| {
        let has = ["bytes", "sha256", "stderr"].map(|field| row.get(field).is_some());
        json!([row.get("path"), row.get("state"), row.get("why"), has]).to_string()
    };
    let mut results: Vec<String> = rows(&site.take().0).into_iter().map(result).collect();
    for list in [&mut files, &mut results] {
        list.retain(|it| has_any(it, COMPARED));
        list.sort();
    }
    (files, results)
}

#[test]
fn the_script_drops_the_same_files_as_the_program() {
    let site = Site::healthy();
    site.tool("ss", "echo hush-hush; echo hush-hush >&2; exit 2");
    site.tool("ntpq", "echo hush-hush >&2; exit 2");
    let ring = site.home().join("ring");
    fs::create_dir(&ring).unwrap();
    fs::set_permissions(&ring, std::os::unix::fs::PermissionsExt::from_mode(0o700)).unwrap();
    fs::write(ring.join("ring-20261122T100000Z.recording"), "hush-hush\n").unwrap();
    let flags = [
        "--interval=0s",
        "--watch-dir=ring",
        "--drop=history/w*",
        "--drop=listeners.*",
        "--drop=nodes/*/conn?ctions*",
        "--drop=ntpq.txt.stderr",
        // Later rows depend on these.
        "--drop=etcdctl/*-status*",
        "--drop=member-list.json",
        // Only `*` and `?` are wildcards.
        "--drop=[m]ounts.txt",
        r"--drop=\mounts.txt",
        "--drop=it's | $(echo mounts.txt)",
    ];
    site.collect(&flags);
    let by_program = take_outline(&site);
    for shell in [&["dash"][..], &["busybox", "sh"]] {
        let run = site.run_in(shell, &short_script(&site, &flags, COMPARED));
        assert_eq!(run.code, 0, "{}", run.describe());
        assert!(!site.whole_text().contains("hush-hush"), "{shell:?}");
        let recording = state_of(&site.manifest(), "watch-20261122T100000Z.recording");
        assert_eq!(recording["state"], "withheld");
        assert_eq!(take_outline(&site), by_program, "{shell:?}");
    }
}

#[test]
fn a_bundle_stays_marked_until_the_last_line_of_the_script_redacts_it() {
    let site = Site::healthy();
    let folder = site.home().join("it's here");
    fs::create_dir(&folder).unwrap();
    let script = short_script(&site, &["--redact=ips,hosts", "--lang=zh"], &["member-list.json"]);
    let run = Run::of(&site.shell(&["dash"], &script, &["-o", "it's here"]).output().unwrap());
    assert!(run.stderr.contains("尚未脱敏") && !run.stderr.contains("send it"), "{}", run.stderr);
    let marked = fs::read_dir(&folder).unwrap().next().unwrap().unwrap().path();
    let marked = marked.to_str().unwrap();
    assert!(marked.ends_with("Z_UNREDACTED.tar.gz"), "{marked}");
    for verb in [
        "inspect",
        "analyze",
        "analyze --format=json",
        "analyze --format=html",
        "analyze --checklist",
        "analyze --checklist --format=md",
        "analyze --checklist --format=html",
    ] {
        let said = site::run(&verb.split(' ').chain([marked]).collect::<Vec<_>>()).stdout;
        assert!(said.contains("not redacted yet"), "{verb}: {said}");
    }

    let in_part = site.collect(&["--from", marked, "--redact=ips"]).stdout;
    assert!(in_part.contains("_UNREDACTED.tar.gz --redact hosts\n"), "{in_part}");
    assert_eq!(site.take().0["to_redact"], json!(["hosts"]));

    let bin = site.home().join("bin");
    symlink(crate::program::program(), bin.join("etcd-triage")).unwrap();
    let mut typed = Command::new("/bin/sh");
    typed.args(["-c", run.stderr.lines().last().unwrap()]).env_clear().env("PATH", bin);
    let said = Run::of(&typed.current_dir(site.out()).output().unwrap()).describe();
    assert!(!said.contains("redacted yet"), "{said}");
    let text = site.whole_text();
    assert!(["UNREDACTED", "to_redact", "10.0.0.1:"].iter().all(|it| !text.contains(it)), "{text}");
}

#[test]
fn a_failed_journalctl_is_reported_with_exit_code_0_and_a_chosen_file_name_is_kept() {
    let site = Site::healthy();
    site.tool(
        "journalctl",
        r#"case "$*" in
             *kernel*) echo 'Failed to open journal: Bad message' >&2;;
             *apiserver*) echo 'Failed to get data: Cannot assign requested address' >&2;;
           esac; exit 1"#,
    );
    let run = site.collect(&["--interval=0s", "--lang=zh"]);
    assert!(run.code == 0 && run.stdout.contains("退出码 1：Failed"), "{}", run.describe());
    let by_program = site.take().0;
    let script = short_script(&site, &["--redact=names"], &["journal/k", "log_units,no_moment"]);
    let output = site.shell(&["busybox", "sh"], &script, &["-o", "out/a.tar.gz"]).output().unwrap();
    let run = Run::of(&output);
    assert!(run.stderr.ends_with("/out/a.tar.gz --redact names\n"), "{}", run.describe());
    assert!(run.code == 0 && run.stderr.contains("missing; manifest.json"), "{}", run.describe());
    for manifest in [by_program, site.take().0] {
        let state = |unit| state_of(&manifest, &format!("journal/{unit}.log"))["state"].clone();
        assert_eq!(
            ["kernel", "kube-apiserver", "etcd"].map(state),
            ["failed", "collected", "empty"]
        );
    }
}
