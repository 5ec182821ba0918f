//! Checks that the program and the script keep the same runs of jobs, without their arguments.

use crate::site::Site;

/// Commands of cron, and the name that is kept of each.
const COMMANDS: &[(&str, &str)] = &[
    ("/usr/local/bin/backup.sh --password s3cret", "backup.sh"),
    ("   cd / && run-parts --report /etc/cron.hourly", "cron.hourly"),
    ("test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }", "cron.daily"),
    ("command -v debian-sa1 > /dev/null && debian-sa1 1 1", "debian-sa1"),
    ("PGPASSWORD=s3cret pg_dump shop", "pg_dump"),
    ("PGPASSWORD='a s3cret && s3cret' pg_dump shop", "pg_dump"),
    ("PW=\"it's s3cret\" nice -n 19 ionice -c3 /opt/dump s3cret", "dump"),
    ("PW=a\\ s3cret dump", "unknown"),
    ("PW=$(echo s3cret) dump", "unknown"),
    ("PW='torn s3cret", "unknown"),
    ("export PW=s3cret; flock -n /run/s3cret.lock $HOME/sync s3cret", "sync"),
    ("sh -c 's3cret'", "sh"),
    ("bash -s s3cret", "bash"),
    ("mysql%s3cret", "unknown"),
    ("[4712] echo s3cret | passwd --stdin", "echo"),
    ("https://ops:pw@example.org/s3cret", "unknown"),
];

/// Other lines, and what is kept of each.
const LINES: &[(&str, &str)] = &[
    (
        "Dec  6 03:17:01 db-2 CROND[7]: (ops) CMDEND (dump s3cret)",
        "Dec  6 03:17:01 db-2 CROND[7]: (-) CMDEND (dump)\n",
    ),
    ("Dec  6 03:17:01 db-2 CROND[7]: (ops) CMDOUT (s3cret)", ""),
    ("Dec  6 03:17:01 db-2 sudo[7]: s3cret CRON[7]: (ops) CMD (dump)", ""),
    ("    s3cret db-2 CRON[7]: (ops) CMD (s3cret)", ""),
    ("-- s3cret --", ""),
    (
        "Dec  6 03:17:02 db-2 run-parts(/etc/cron.daily)[8]: starting logrotate",
        "Dec  6 03:17:02 db-2 run-parts[8]: (-) CMD (logrotate)\n",
    ),
    (
        "Dec  6 03:17:03 db-2 run-parts[9]: (/etc/cron.daily) finished logrotate",
        "Dec  6 03:17:03 db-2 run-parts[9]: (-) CMDEND (logrotate)\n",
    ),
];

/// Entries of the journal, newest first, as systemd 252 and 219 print them.
const ENTRIES: &str = r#"{"__REALTIME_TIMESTAMP":"1835481599000000","_HOSTNAME":"db-2","MESSAGE_ID":"d9b373ed55a64feb8242e02dbe79a49c","UNIT":"run-r1.service","MESSAGE":"s3cret"}
{"__REALTIME_TIMESTAMP":"1798287461999999","_SYSTEMD_UNIT":"init.scope","_HOSTNAME":"db-2","MESSAGE_ID":"39f53479d3a045ac8e11786248231fbf","MESSAGE":"Finished dump \"UNIT\":\"s3cret.service\"","UNIT":"backup.service"}
{"__REALTIME_TIMESTAMP":"1798287430000000","_HOSTNAME":"db-2","MESSAGE_ID":"39f53479d3a045ac8e11786248231fbf","UNIT":"session-4.scope"}
{ "__REALTIME_TIMESTAMP" : "1798287421000000", "_HOSTNAME" : "db-2", "MESSAGE_ID" : "7d4958e842da4a758f6c1cdc7b36dcc5", "UNIT" : "backup.service", "MESSAGE" : "Starting dump -p s3cret..." }
"#;

const UNIT_RUNS: &str = "\
2026-12-26T12:17:01+0000 db-2 systemd[1]: Starting backup.service...
2026-12-26T12:17:41+0000 db-2 systemd[1]: Finished backup.service.
2028-02-29T23:59:59+0000 db-2 systemd[1]: run-r1.service: Failed.
";

#[test]
fn only_the_time_and_the_name_of_a_job_are_kept() {
    let site = Site::healthy();
    let start = "2026-12-26T12:17:01+0000 db-2 CRON[4711]:";
    let commands = COMMANDS.iter().map(|(command, name)| {
        (format!("{start} (root) CMD ({command})\n"), format!("{start} (-) CMD ({name})\n"))
    });
    let others = LINES.iter().map(|(line, kept)| (format!("{line}\n"), (*kept).to_owned()));
    let (lines, kept): (String, String) = commands.chain(others).unzip();
    site.answer("cron", &lines);
    site.answer("units", ENTRIES);
    site.tool(
        "journalctl",
        r#"case "$*" in *=CRON*) tac "$ANSWERS/cron";; *_PID=1*) cat "$ANSWERS/units";; *) echo '-- No entries --';; esac"#,
    );
    let check = |who: &str| {
        assert_eq!(site.text("history/jobs-cron.txt"), kept, "{who}");
        assert_eq!(site.text("history/jobs-units.txt"), UNIT_RUNS, "{who}");
        assert!(!site.whole_text().contains("s3cret"), "{who}");
        site.take();
    };
    site.collect(&["--interval", "0s"]);
    check("the program");
    let script = site.script(&["--interval", "0s"]);
    site.run_in(&["dash"], &script);
    check("the script");
}

#[test]
fn a_filtered_log_keeps_no_line_that_quotes_a_command() {
    let site = Site::healthy();
    let kept = "Dec  6 03:17:05 db-2 kube-apiserver[9]: etcd at 10.0.0.1:2379 does not answer\n";
    let quoting = [
        "CRON[7]: (root) CMD (/opt/etcd-backup.sh root s3cret)",
        "CROND[7]: (root) CMDOUT (etcd login with s3cret)",
        "cron.info crond[7]: USER root pid 8 cmd /opt/etcd-backup.sh s3cret",
        "sudo: ops : TTY=pts/0 ; PWD=/ ; USER=root ; COMMAND=/opt/etcd-backup.sh s3cret",
        "systemd[1]: Started /opt/etcd-backup.sh s3cret.",
        "systemd[1]: Started run-r1.service - /opt/etcd-backup.sh s3cret.",
    ];
    let lines = quoting.map(|line| format!("Dec  6 03:17:01 db-2 {line}\n")).concat();
    site.answer("lines", &(lines + kept));
    // The system log has a fixed path, so the lines go to another row with a filter.
    site.tool(
        "journalctl",
        r#"case "$*" in *kube-apiserver*) cat "$ANSWERS/lines";; *) echo '-- No entries --';; esac"#,
    );
    let check = |who: &str| {
        assert_eq!(site.text("journal/kube-apiserver.log"), kept, "{who}");
        assert!(!site.whole_text().contains("s3cret"), "{who}");
        site.take();
    };
    site.collect(&["--interval", "0s"]);
    check("the program");
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    check("the script");
}

#[test]
fn a_filtered_log_keeps_no_settings_that_an_error_repeats() {
    let site = Site::healthy();
    let errors = [
        ("labels: (from flag", ": [a], from file: [pin=s3cret])", ""),
        ("Object 'Kind' is missing in", r#" '{\"pin\":\"s3cret\"}'"#, r#"" path="/a.yaml""#),
        ("found 5, error found in", r#" #9 byte of ...|s3cret" path="s3cret"|..."#, ""),
        ("strict decoder error for", " pin: s3cret, error found in s3cret", ""),
    ];
    let line = |error, settings, end| {
        format!("Dec  6 03:17:05 db-2 kube-apiserver[9]: Error: {error}{settings}{end}\n")
    };
    let kept = errors.map(|(error, _, end)| line(error, " [value removed]", end)).concat();
    site.answer("lines", &errors.map(|(error, quoted, end)| line(error, quoted, end)).concat());
    site.tool(
        "journalctl",
        r#"case "$*" in *kube-apiserver*) tac "$ANSWERS/lines";; *) echo '-- No entries --';; esac"#,
    );
    site.collect(&["--interval", "0s"]);
    assert_eq!(site.text("journal/kube-apiserver.log"), kept, "the program");
    site.take();
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    assert_eq!(site.text("journal/kube-apiserver.log"), kept, "the script");
}

#[test]
fn only_fixed_words_are_kept_of_the_errors_of_services() {
    let entries = [
        (
            "shop",
            "java",
            r#"put "s3cret": etcdserver: Request is too large"#,
            "request is too large",
        ),
        ("shop", "bash", "http://a:s3cret@db:2379/v2/keys: error: 404", "404 from the v2 api"),
        ("shop", "etcdctl", "Error: s3cret", "other error"),
        ("shop", "etcdctl", "10.0.0.2:41000->10.0.0.2:2479: timed out", "timed out, port 2479"),
        ("shop", "etcdctl", "10.0.0.2:2379, localhost:2479: timed out", "timed out"),
        ("shop", "etcdctl", "pin:1234 http://localhost:1234@db timed out", "timed out"),
        ("shop", "java", "db:5432: connection refused", ""),
        ("shop", "java", "connected to db:2379", ""),
        ("shop", "java", "failed to read /var/log/etcd.log", ""),
        ("shop", "java", "db:2379: error: context canceled", ""),
        ("store", "etcd", "db:2379: connection refused", ""),
        ("etcd", "bash", "db:2379: connection refused", ""),
    ];
    let (mut lines, mut kept) = (String::new(), String::new());
    for (unit, program, message, text) in entries {
        let entry = serde_json::json!({
            "__REALTIME_TIMESTAMP": "1772532060000000", "_HOSTNAME": "db-2", "_COMM": program,
            "_SYSTEMD_UNIT": format!("{unit}.service"), "MESSAGE": message,
        });
        lines.insert_str(0, &format!("{entry}\n"));
        if !text.is_empty() {
            kept.extend(["2026-03-03T10:01:00+0000 db-2 shop.service: ", text, "\n"]);
        }
    }
    let site = Site::healthy();
    site.answer("all", &lines);
    site.tool("journalctl", r#"case "$*" in *'json -r'*) cat "$ANSWERS/all";; esac"#);
    site.collect(&["--interval", "0s"]);
    assert_eq!(site.text("host/client-errors.txt"), kept);
    site.take();
    site.run_in(&["dash"], &site.script(&["--interval", "0s"]));
    assert_eq!(site.text("host/client-errors.txt"), kept);
}
