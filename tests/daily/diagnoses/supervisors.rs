//! Tests the reasons of systemd and Docker, and the commands that cure them.

#![expect(clippy::unwrap_used, reason = "what fails here fails the test, with its place")]

use etcd_triage::diagnosis::{Diagnosis, Finding};

use crate::analysis::diagnose_files;

const UNIT: &str = "/usr/lib/systemd/system/etcd.service";
const DROP_IN: &str = "/etc/systemd/system/etcd.service.d/site.conf";
const PACKAGED: &str = "[Service]\nType=notify\nUser=etcd\n\
    ExecStart=/usr/bin/etcd --name=db-3 --data-dir=/srv/etcd";

/// Diagnoses three members. The last is down, and has these files below its node's folder.
fn diagnose(of_node: &[(&str, String)]) -> Diagnosis {
    let row = |n| {
        format!("a{n}, started, db-{n}, http://10.0.0.{n}:2380, http://10.0.0.{n}:2379, false\n")
    };
    let health = "\
http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 5ms
http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 5ms
http://10.0.0.3:2379 is unhealthy: failed to commit proposal: connect: connection refused
";
    let mut files = vec![
        ("members.txt".to_owned(), [1, 2, 3].map(row).concat()),
        ("health.txt".to_owned(), health.to_owned()),
    ];
    for (path, text) in of_node {
        let folder = if path.starts_with("nodes/") { "" } else { "nodes/db-3/" };
        files.push((format!("{folder}{path}"), text.clone()));
    }
    diagnose_files(&files)
}

fn defining(role: &str, path: &str, text: &str) -> String {
    let lines = text.lines().zip(1..).map(|(line, number)| format!("{path}:{number}:{line}\n"));
    format!("file: {role} read 1766870000 {path}\n{}", lines.collect::<Vec<_>>().concat())
}

/// Turns the fields of a row into lines. A `+` begins the next unit.
fn lines(fields: &str) -> String {
    fields.replace(' ', "\n").replace('+', "") + "\n"
}

fn journal(error: &str) -> (&'static str, String) {
    let start = r#""level":"info","msg":"starting an etcd server","etcd-version":"3.5.30","name":"db-3","data-dir":"/srv/etcd""#;
    let end = format!(r#""level":"fatal","msg":"discovery failed","error":"{error}""#);
    let line = |fields: &str| {
        format!(
            "2026-11-22T16:09:10+0000 db-3 etcd[7]: {{{fields},\"ts\":\"2026-11-22T16:09:10Z\"}}\n"
        )
    };
    ("journal/etcd.log", line(start) + &if error.is_empty() { String::new() } else { line(&end) })
}

/// Returns the evidence of a row of the table, for a unit with a drop-in or for a container.
fn evidence(definition: &str, state: &str, error: &str) -> Diagnosis {
    if definition == "container" {
        let fields = "Id=0123456789ab Name=/etcd Path=etcd Args.0=--name=db-3 \
            Args.1=--data-dir=/srv/etcd Config.Image=etcd:v3.5.30 HostConfig.AutoRemove=false";
        let container = lines(&format!("{fields} {state}"));
        return diagnose(&[("host/container-0123456789ab.txt", container), journal(error)]);
    }
    let files =
        defining("unit", UNIT, PACKAGED) + &defining("drop-in", DROP_IN, &lines(definition));
    let state = state
        .replace("exit=", "ActiveState=failed Result=exit-code ExecMainCode=1 ExecMainStatus=")
        .replace("signal=", "ActiveState=failed Result=signal ExecMainCode=2 ExecMainStatus=");
    let properties = lines(&format!("Id=etcd.service {state}"));
    diagnose(&[("host/definition.txt", files), ("host/supervisor.txt", properties), journal(error)])
}

/// Returns the commands for a unit that a guard keeps down, with data in its folder.
fn commands_behind(guard: &str, state: &str, mount: &str) -> String {
    let listing = "/srv/etcd:\n\n/srv/etcd/member/wal:\ntotal 62500\n-rw------- 1 etcd etcd \
        64000000 2026-11-22 16:00:00.000000000 +0000 0000000000000000-0000000000000000.wal\n";
    let guard = defining("drop-in", DROP_IN, guard);
    let place = "data-dir: /srv/etcd\non-host: /srv/etcd\nreadable-at: /srv/etcd\n";
    let born = "born 2026-11-22 15:00:00.000000000 +0000, \
        written 2026-11-22 16:00:00.000000000 +0000, 4096 bytes, file 1793/13, /srv/etcd/member\n";
    let diagnosis = diagnose(&[
        ("host/definition.txt", defining("unit", UNIT, PACKAGED) + &guard),
        ("host/supervisor.txt", format!("Id=etcd.service\n{state}\n")),
        ("host/instance.txt", format!("{place}{mount}")),
        ("host/data-files.txt", born.to_owned()),
        ("host/data-dir.txt", listing.to_owned()),
        journal(""),
    ]);
    let steps = diagnosis.findings.iter().flat_map(|finding| &finding.steps);
    steps.filter_map(|step| step.command.as_deref()).collect::<Vec<_>>().join("; ")
}

const NOT_MOUNTED: &str = "not-mounted: /srv (in /etc/fstab)\n";
const SKIPPED: &str = "ActiveState=inactive\nConditionResult=no\nConditionTimestamp=Sun";

#[test]
fn a_guard_stays_while_the_disk_of_the_data_is_not_mounted() {
    for (mount, is_removed) in [("", true), (NOT_MOUNTED, false)] {
        let all = commands_behind("[Unit]\nConditionPathExists=/run/disk-ready", SKIPPED, mount);
        assert_eq!(all.contains("sed -i '2{"), is_removed, "{all}");
    }
}

#[test]
fn a_failed_check_of_the_disk_stays_and_the_disk_is_mounted() {
    let failed = "ActiveState=failed\nResult=exit-code\nExecStartPre={ path=/bin/findmnt ; \
        ignore_errors=no ; pid=77 ; code=exited ; status=1 }";
    for (guard, state) in [
        ("[Service]\nExecStartPre=/bin/findmnt", failed),
        ("[Unit]\nConditionPathIsMountPoint=/srv", SKIPPED),
    ] {
        for mount in ["", NOT_MOUNTED] {
            let all = commands_behind(guard, state, mount);
            assert!(!all.contains("sed -i '2{"), "{all}");
            assert_eq!(all.contains("systemctl start /srv"), mount == NOT_MOUNTED, "{all}");
        }
    }
    let all =
        commands_behind("[Service]\nExecStartPre=/bin/sh", &failed.replace("findmnt", "sh"), "");
    assert!(all.contains("-e cryptsetup || ("), "{all}");
}

#[test]
fn each_reason_is_named_with_its_line_and_its_cure() {
    let table = include_str!("supervisors.txt");
    let mut complaints = Vec::new();
    for row in table.lines().filter(|row| !row.is_empty() && !row.starts_with('#')) {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        let [definition, state, error, code, words, command] = cells[..] else { panic!("{row}") };
        let diagnosis = evidence(definition, state, error);
        let primary = diagnosis.verdict.primary;
        let found = diagnosis.findings.iter().find(|it| Some(it.code) == primary).expect(row);
        let commands: Vec<&str> =
            found.steps.iter().filter_map(|it| it.command.as_deref()).collect();
        let has = |text: &str, wanted: &str| match wanted.strip_prefix("not ") {
            Some(unwanted) => !text.contains(unwanted),
            None => text.contains(&wanted.replace("FILE:", &format!("{DROP_IN}:"))),
        };
        if found.code.as_str() != code
            || !has(&found.says, words)
            || !has(&commands.join("; "), command)
        {
            complaints.push(format!("{row}\n  {}: {}\n  {commands:?}", found.code, found.says));
        }
    }
    assert!(complaints.is_empty(), "\n{}", complaints.join("\n"));
}

#[test]
fn an_edit_that_two_causes_share_is_marked_and_gets_no_second_reload() {
    let diagnosis = evidence(
        "[Service] ExecStart=/opt/etcd",
        "LoadState=bad-setting ActiveState=inactive NeedDaemonReload=yes",
        "listen tcp 10.0.0.3:2380: bind: address already in use",
    );
    let steps = diagnosis.findings.iter().filter(|it| it.is_cause()).flat_map(|it| &it.steps);
    let reloads: Vec<_> = steps
        .filter(|step| step.command.as_deref().is_some_and(|it| it.ends_with("daemon-reload")))
        .map(|step| (step.title.as_str(), step.step.ends_with("needed only once.")))
        .collect();
    assert_eq!(reloads, [("add an empty ExecStart=", false), ("add an empty ExecStart=", true)]);
}

#[test]
fn the_settings_of_docker_are_blamed_only_for_the_start_that_refused_them() {
    let with_error_at = |time: &str| {
        let container = "ID=0123456789ab Name=/etcd Path=etcd Args.0=--name=db-3 \
            Config.Image=etcd:v3.5.30 State.Running=false RestartPolicy.Name=always";
        let unit = lines("Id=docker.service LoadState=loaded ActiveState=failed")
            + "ExecMainStartTimestamp=Sun 2026-11-22 16:10:00 UTC\n";
        let error = format!(
            "2026-11-22T{time}+0000 db-3 dockerd[9]: unable to configure the Docker daemon with \
             file /etc/docker/daemon.json: unexpected EOF\n"
        );
        let diagnosis = diagnose(&[
            ("host/container-stored.txt", lines(container)),
            ("host/supervisor.txt", unit),
            ("journal/docker-exits.log", error),
            journal(""),
        ]);
        format!("{:?}", diagnosis.findings)
    };
    let (present, earlier) = (with_error_at("16:10:00"), with_error_at("15:00:00"));
    assert!(present.contains("settings in /etc/docker/daemon.json: unexpected EOF."), "{present}");
    assert!(present.contains("vi /etc/docker/daemon.json"), "{present}");
    assert!(earlier.contains("systemctl reset-failed docker.service"), "{earlier}");
    assert!(!earlier.contains("daemon.json"), "{earlier}");
}

#[test]
fn a_restart_during_the_collection_is_not_taken_for_a_stop() {
    let is_called_stopped = |program: &str| {
        let outputs = format!(
            "$ ps -p 251 -o user,pid,ppid,stat,lstart,rss,pcpu,args\n\
             USER PID PPID STAT STARTED RSS %CPU COMMAND\n$ ss -lntp\n\
             LISTEN 0 4096 10.0.0.3:2380 0.0.0.0:* users:((\"{program}\",pid=294,fd=3))\n"
        );
        format!("{:?}", diagnose(&[("ps.txt", outputs)]).findings).contains("PPID")
    };
    assert!(!is_called_stopped("etcd"));
    assert!(is_called_stopped("nginx"));
}

#[test]
fn a_member_that_started_without_its_disk_gets_it_back_and_is_not_replaced() {
    let place = "data-dir: /srv/etcd\non-host: /srv/etcd\nnot-mounted: /srv (in /etc/fstab)\n";
    let fstab = defining("fstab", "/etc/fstab", "/dev/sdb /srv ext4 nofail");
    let diagnosis = diagnose(&[
        ("host/instance.txt", place.to_owned()),
        ("host/definition.txt", defining("unit", UNIT, PACKAGED) + &fstab),
        ("host/supervisor.txt", lines("Id=etcd.service ActiveState=failed")),
        journal("member a3 has already been bootstrapped"),
    ]);
    let found = &diagnosis.findings[0];
    assert!(found.says.ends_with("/srv is not mounted (/etc/fstab:1)."), "{}", found.says);
    let steps = format!("{:?}", found.steps);
    assert!(steps.contains("RequiresMountsFor=/srv") && !steps.contains("replace-member"));
}

#[test]
fn unknown_last_words_are_quoted_without_their_wrapper() {
    let fatal = r#"{"level":"fatal","ts":"2026-11-22T16:09:12Z","msg":"sky","error":"it fell"}"#;
    let state =
        "Id=etcd.service ActiveState=failed Result=exit-code ExecMainCode=1 ExecMainStatus=1";
    for line in [
        format!("2026-11-22T16:09:12.000000001Z stderr F {fatal}"),
        format!("2026-11-22T16:09:12+0000 db-3 etcd[7]: {fatal}"),
        "2026-11-22T16:09:12+0000 db-3 etcd[7]: sky: it fell".to_owned(),
    ] {
        let (path, start) = journal("");
        let diagnosis = diagnose(&[
            ("host/definition.txt", defining("unit", UNIT, PACKAGED)),
            ("host/supervisor.txt", lines(state)),
            (path, format!("{start}{line}\n")),
        ]);
        let says = &diagnosis.findings[0].says;
        assert!(says.contains("ended with \"sky: it fell\"."), "{line}: {says}");
    }
}

#[test]
fn an_entrypoint_that_runs_without_etcd_is_named() {
    let fields = "Id=0123456789ab Name=/etcd Path=/start.sh Config.Image=etcd:v3.5.30 \
        HostConfig.AutoRemove=false State.Status=running";
    let diagnosis = diagnose(&[
        ("host/container-0123456789ab.txt", lines(fields)),
        ("host/ps.txt", "USER PID PPID STAT STARTED RSS %CPU COMMAND\n".to_owned()),
        journal(""),
    ]);
    let headline = diagnosis.verdict.headline;
    assert!(headline.contains("runs /start.sh, but no etcd"), "{headline}");
}

/// Diagnoses a member that was ready at 15:00, and fails with a variable from a drop-in.
fn after_change(variable: &str, changed: &str, error: &str, more: &[(&str, String)]) -> Finding {
    let changed: jiff::Timestamp = format!("2026-11-22T{changed}:00Z").parse().unwrap();
    let drop_in = defining("drop-in", DROP_IN, &format!("[Service]\nEnvironment={variable}"))
        .replace("1766870000", &changed.as_second().to_string());
    let ready =
        r#"{"level":"info","ts":"2026-11-22T15:00:00Z","msg":"ready to serve client requests"}"#;
    let state =
        "Id=etcd.service ActiveState=failed Result=exit-code ExecMainCode=1 ExecMainStatus=1";
    let (path, end) = journal(error);
    let mut files = vec![
        ("host/definition.txt", defining("unit", UNIT, PACKAGED) + &drop_in),
        ("host/supervisor.txt", lines(state)),
        (path, format!("2026-11-22T15:00:00+0000 db-3 etcd[5]: {ready}\n{end}")),
    ];
    files.extend_from_slice(more);
    diagnose(&files).findings.into_iter().next().unwrap()
}

#[test]
fn a_change_since_the_last_good_start_is_a_lead() {
    let healthy = [
        ("nodes/db-1/host/definition.txt", defining("unit", UNIT, &PACKAGED.replace("-3", "-1"))),
        ("nodes/db-1/host/supervisor.txt", lines("Id=etcd.service ActiveState=active")),
    ];
    for (changed, is_lead) in [("16:00", true), ("14:00", false), ("17:00", false)] {
        let found = after_change("ETCD_MAX_WALS=1", changed, "the sky fell", &healthy);
        let text = format!("{} {:?}", found.says, found.steps);
        for words in ["site.conf was changed", "Unlike db-1, it has ETCD_MAX_WALS=1.", "vi +2"] {
            assert_eq!(text.contains(words), is_lead, "{words}: {text}");
        }
    }
}

#[test]
fn a_member_returns_to_its_old_wal_only_if_the_last_run_wrote_it() {
    for (written, is_used) in [("15:59", true), ("14:00", false)] {
        let place = "data-dir: /srv/etcd\non-host: /srv/etcd\nreadable-at: /srv/etcd\n";
        let wal = format!(
            "born 2026-11-22 13:00:00.000000000 +0000, written 2026-11-22 {written}:00.000000000 \
             +0000, 4096 bytes, file 1793/13, /srv/etcd/member/wal/0-0.wal\n"
        );
        let data = [("host/instance.txt", place.to_owned()), ("host/data-files.txt", wal)];
        let refusal = "member a3 has already been bootstrapped";
        let steps =
            format!("{:?}", after_change("ETCD_WAL_DIR=/wal", "16:00", refusal, &data).steps);
        assert_eq!(steps.contains("remove --wal-dir"), is_used, "{steps}");
        assert_eq!(steps.contains("replace-member"), !is_used, "{steps}");
    }
}
