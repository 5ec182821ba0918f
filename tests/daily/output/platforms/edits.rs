//! Runs the printed edits on copies of a member's files.

use std::{fs, process::Command};

use etcd_triage::diagnosis::{Finding, Step};

use crate::analysis::diagnose_files;

/// The role, path and text of a file.
type File<'a> = (&'a str, &'a str, &'a str);

const PACKAGE_UNIT: &str = "/usr/lib/systemd/system/etcd.service";
const DROP_IN: &str = "/etc/systemd/system/etcd.service.d/override.conf";
const VARIABLES: &str = "/etc/default/etcd";
const UNIT: File = (
    "unit",
    PACKAGE_UNIT,
    "[Service]\nEnvironmentFile=-/etc/default/etcd\nExecStart=/usr/bin/etcd $DAEMON_ARGS\n",
);
const NAME: File = ("environment", VARIABLES, "ETCD_NAME=db-1\n");

/// An error for which the report knows the right value.
const NO_SCHEME: &str = "invalid value \"10.0.0.1:2380\" for flag -listen-peer-urls: URL scheme \
    must be http, https, unix, or unixs: 10.0.0.1:2380";

fn finding(error: &str, files: &[File]) -> Finding {
    let mut definition = String::new();
    for (role, path, text) in files {
        let state = if text.is_empty() { "unreadable" } else { "read" };
        definition += &format!("file: {role} {state} 1766870000 {path}\n");
        for (number, line) in (1..).zip(text.lines()) {
            definition += &format!("{path}:{number}:{line}\n");
        }
    }
    let log = format!("2026-11-22T16:09:10+0000 db-1 etcd[81]: {error}\n");
    let files = [("nodes/db-1/host/definition.txt", definition), ("nodes/db-1/etcd.log", log)];
    diagnose_files(&files).findings.into_iter().next().expect(error)
}

fn first_step(error: &str, files: &[File]) -> Step {
    finding(error, files).steps.remove(0)
}

/// Runs the first step twice in a folder that stands for the root, and returns the file it lists.
#[expect(clippy::disallowed_methods, reason = "a shell runs the command on files of the test")]
fn after_edit(error: &str, files: &[File]) -> String {
    let root = tempfile::tempdir().expect("a folder can be made");
    let inside = |path: &str| root.path().join(&path[1..]);
    for folder in ["/etc/default", "/etc/systemd/system/etcd.service.d", "/usr/lib/systemd/system"]
    {
        fs::create_dir_all(inside(folder)).expect(folder);
    }
    files.iter().for_each(|(_, path, text)| fs::write(inside(path), text).expect(path));
    let step = first_step(error, files);
    let edited = step.edits.first().expect(&step.step).file.raw();
    let command = step.command.as_deref().expect(error).replace(" /", " ./");
    assert_eq!(command.contains("daemon-reload"), edited.contains("systemd"), "{command}");
    let script = format!("systemctl() {{ :; }}; vi() {{ false; }}; {command} && {command}");
    let status = Command::new("sh").args(["-c", &script]).current_dir(root.path()).status();
    assert!(status.expect("sh can be run").success(), "{command}");
    fs::read_to_string(inside(edited)).expect(edited)
}

#[test]
fn a_value_is_written_in_the_syntax_of_the_line_that_counts() {
    let drop_in = |text| ("drop-in", DROP_IN, text);
    let variables = |text| ("environment", VARIABLES, text);
    let flag = "[Service]\nExecStart=\nExecStart=/usr/bin/etcd \\\n --listen-peer-urls 10.0.0.1:2380 \
        --pre-vote\n";
    let reads_config = "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --config-file=/etc/e.yml\n";
    for files in [
        vec![UNIT, variables("ETCD_LISTEN_PEER_URLS=10.0.0.1:2380\n")],
        vec![UNIT, variables("DAEMON_ARGS=\"--listen-peer-urls=10.0.0.1:2380\"\n")],
        vec![UNIT, NAME, drop_in(flag)],
        vec![
            UNIT,
            NAME,
            drop_in("[Service]\nEnvironment=\"ETCD_LISTEN_PEER_URLS=10.0.0.1:2380\"\n"),
        ],
        vec![("unit", PACKAGE_UNIT, flag)],
        vec![
            UNIT,
            drop_in(reads_config),
            variables("ETCD_LISTEN_PEER_URLS=http://10.0.0.9:2380\n"),
            ("config", "/etc/e.yml", "listen-peer-urls: \"10.0.0.1:2380\"\n"),
        ],
    ] {
        let (_, _, text) = files[files.len() - 1];
        assert_eq!(after_edit(NO_SCHEME, &files), text.replace("10.0.0.1", "http://10.0.0.1"));
        assert!(first_step(NO_SCHEME, &files).edits[0].file.raw().starts_with("/etc/"));
    }
}

#[test]
fn a_container_is_recreated_only_if_its_data_is_on_a_volume() {
    for (kind, folder, is_recreated) in
        [("volume", "/srv", true), ("bind", "/pki", false), ("tmpfs", "/srv/etcd", false)]
    {
        let fields = format!(
            "Id=0123456789ab Name=/etcd Path=etcd Args.0=--name=db-1 Args.1=--data-dir=/srv/etcd \
             Args.2=--listen-peer-urls=10.0.0.1:2380 HostConfig.AutoRemove=false \
             State.Status=exited Mounts.0.Type={kind} Mounts.0.Destination={folder} "
        );
        let log = format!("2026-11-22T16:09:10+0000 db-1 etcd[81]: {NO_SCHEME}\n");
        let container = ("nodes/db-1/host/container-0123456789ab.txt", fields.replace(' ', "\n"));
        let diagnosis = diagnose_files(&[container, ("nodes/db-1/etcd.log", log)]);
        let mut commands =
            diagnosis.findings[0].steps.iter().filter_map(|it| it.command.as_deref());
        let creation = commands.find(|it| it.contains("docker create"));
        assert_eq!(creation.is_some(), is_recreated, "{folder}");
        assert!(creation.is_none_or(|it| it.contains("{{.Image}}")), "a tag may have moved");
    }
}

#[test]
fn a_removal_leaves_the_other_settings() {
    let text =
        "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --proxy=off --proxy-x=1 --name=db-1\n";
    let files = [UNIT, ("drop-in", DROP_IN, text), NAME];
    let removed = after_edit("flag provided but not defined: -proxy", &files);
    assert_eq!(removed, text.replace("--proxy=off", ""));
    let twice = "conflicting environment variable \"ETCD_NAME\" is shadowed by corresponding \
        command-line flag (either unset environment variable or disable flag)";
    assert_eq!(after_edit(twice, &files), "#ETCD_NAME=db-1\n");
}

#[test]
fn a_misspelt_flag_is_opened_at_its_line_and_never_spelt_as_a_variable() {
    let text = "[Service]\nExecStart=\nExecStart=/usr/bin/etcd --data_dir=/srv\n";
    let files = [UNIT, ("drop-in", DROP_IN, text), NAME];
    let step = first_step("flag provided but not defined: -data_dir", &files);
    assert_eq!(step.command, Some(format!("vi +3 {DROP_IN} && systemctl daemon-reload")));
    assert!(step.step.contains("--data-dir") && !step.step.contains("ETCD_"), "{}", step.step);
    assert_eq!(step.edits[0].line, Some(3));
}

#[test]
fn the_file_is_searched_if_a_drop_in_was_not_read() {
    let variables = ("environment", VARIABLES, "ETCD_LISTEN_PEER_URLS=10.0.0.1:2380\n");
    let step = first_step(NO_SCHEME, &[UNIT, ("drop-in", DROP_IN, ""), variables]);
    assert!(step.edits.is_empty() && step.command.is_some_and(|it| it.contains("DropInPaths")));
}

#[test]
fn a_refusal_quotes_the_line_that_holds_its_path_or_address() {
    let text = "ETCD_KEY_FILE=/pki/a.key\nETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380\n\
        ETCD_DATA_DIR=/srv/etcd\n";
    let errors = [
        "open /pki/a.key: permission denied",
        "listen tcp 10.0.0.1:2380: bind: address already in use",
        "cannot access data directory: open /srv/etcd/.touch: permission denied",
    ];
    for (error, line) in errors.into_iter().zip(text.lines()) {
        let evidence = finding(error, &[UNIT, ("environment", VARIABLES, text)]).evidence;
        let quoted = evidence.iter().map(|shown| shown.quote.excerpt().raw());
        let quoted: Vec<&str> = quoted.filter(|quoted| quoted.contains("ETCD_")).collect();
        assert!(matches!(quoted[..], [only] if only.ends_with(line)), "{error}: {quoted:?}");
    }
}

#[test]
fn an_error_that_quotes_only_a_value_gets_the_name_of_its_setting() {
    let error = r#"{"level":"warn","ts":"2026-11-22T16:09:10.000Z","caller":"etcdmain/etcd.go:75","msg":"failed to verify flags","error":"unexpected TLS version \"1.2\""}"#;
    let text = "ETCD_LOG_LEVEL=warn\nETCD_TLS_MIN_VERSION=1.2\n";
    let found = finding(error, &[UNIT, ("environment", VARIABLES, text)]);
    let end = "rejects ETCD_TLS_MIN_VERSION. \
        Its last run ended with \"failed to verify flags: unexpected TLS version '1.2'\".";
    assert!(found.says.ends_with(end), "{}", found.says);
    assert_eq!(found.steps[0].command, Some(format!("vi +2 {VARIABLES}")));
}

#[test]
fn a_cluster_of_rancher_is_changed_in_rancher() {
    let step = |name: &str| {
        let path = format!("/etc/rancher/k3s/config.yaml.d/{name}");
        let unit = "[Service]\nExecStart=/usr/local/bin/k3s server\n";
        let files = [
            ("unit", "/etc/systemd/system/k3s.service", unit),
            ("rancher", path.as_str(), "etcd-arg:\n  - listen-peer-urls=10.0.0.1:2380\n"),
        ];
        first_step(NO_SCHEME, &files)
    };
    let (own, managed) = (step("10-etcd.yaml"), step("50-rancher.yaml"));
    assert!(own.command.as_ref().is_some_and(|it| it.ends_with("/10-etcd.yaml")), "{own:?}");
    assert!(managed.command.is_none() && managed.step.contains("in Rancher"), "{managed:?}");
}
