//! Command lines that commit e472cc2a added to those of the earlier releases, with their exit codes.
//! `BUNDLE` is a bundle of a healthy cluster, `WATCHED` a later one with a pause, `STOPPED` and
//! `SCRIPT` still later ones that miss a member. `RELEASE` is this folder, `OUT` a folder for output.

/// Commands that contact nothing and write only into `OUT`.
pub(crate) const OF_THE_DESK: &[(i32, &str)] = &[
    (0, "analyze BUNDLE"),
    (1, "analyze WATCHED"),
    (1, "analyze STOPPED"),
    (1, "analyze SCRIPT"),
    (1, "analyze STOPPED SCRIPT"),
    (0, "analyze --why BUNDLE"),
    (0, "analyze --format md BUNDLE"),
    (0, "analyze --format prometheus -o OUT/etcd.prom BUNDLE"),
    (1, "analyze --format html -o OUT/watched.html WATCHED"),
    (0, "analyze --checklist BUNDLE"),
    (0, "analyze --checklist --format html -o OUT/checklist.html BUNDLE"),
    (1, "analyze --checklist --format json STOPPED"),
    (2, "analyze --checklist -v BUNDLE"),
    (1, "analyze --before WATCHED STOPPED"),
    (1, "analyze --before BUNDLE --before WATCHED --format json STOPPED"),
    (0, "analyze --before WATCHED --fail-on never STOPPED"),
    (2, "analyze --before STOPPED WATCHED"),
    (2, "analyze --before STOPPED STOPPED"),
    (2, "analyze --before OUT/none STOPPED"),
    (2, "analyze --before WATCHED --why STOPPED"),
    (0, "analyze --each --from -"),
    (2, "analyze --each --from OUT/none"),
    (2, "analyze --from OUT/none"),
    (0, "analyze --knowledge RELEASE/knowledge.tsv BUNDLE"),
    (0, "analyze RELEASE/snapshot.db.gz"),
    (1, "analyze RELEASE/ring"),
    (0, "explain replace-member --member db-3 STOPPED"),
    (2, "explain replace-member --member db-9 STOPPED"),
    (0, "explain restore-backup --platform kubeadm"),
    (2, "explain restore-backup --platform none"),
    (0, "explain recover-from-member STOPPED"),
    (0, "explain disk.slow-fsync"),
    (0, "explain free-quota"),
    (0, "explain renew-certificates"),
    (0, "explain stop-and-start BUNDLE"),
    (2, "explain member.down --platform kubeadm"),
    (2, "explain healthy"),
    (2, "explain healthy.transient"),
    (2, "explain undecided"),
    (0, "inspect --figures RELEASE/snapshot.db.gz"),
    (0, "verify RELEASE/cases"),
    (2, "verify --strict OUT/none"),
];

/// Flags of `collect`. Each is tried with `--dry-run` and with `--print-script`.
pub(crate) const OF_COLLECT: &[&str] =
    &["--this-host-only", "--wal-dir /srv/wal", "--checklist", "--watch-dir OUT/ring"];

/// Flags of `collect` that the script lacks. Each is tried with `--dry-run`.
pub(crate) const OF_THE_PROGRAM: &[&str] = &[
    "--snapshot PASSWORD --snapshot PASSWORD",
    "--backup-dir OUT",
    "--prometheus http://10.0.0.9:9090 --since -3d",
    "--prometheus https://10.0.0.9 --prometheus-token-file PASSWORD --prometheus-cacert ca.crt",
    "--prometheus http://10.0.0.9:9090 --prometheus-selector job=\"etcd\"",
    "--kubectl --no-prometheus",
];

/// Flags of a watch, each with its exit code.
pub(crate) const OF_A_WATCH: &[(i32, &str)] = &[
    (0, "--watch --endpoints http://127.0.0.1:2379 --watch-dir OUT/ring --dry-run"),
    (0, "--watch 3d --endpoints http://127.0.0.1:2379 --watch-dir OUT/ring --print-unit"),
    (0, "--watch 3d --endpoints http://127.0.0.1:2379 --watch-dir OUT/ring --dry-run"),
    (2, "--watch-stop --watch-dir OUT/ring"),
];

/// Wrong uses of `collect`.
pub(crate) const WRONG: &[&str] = &[
    "--watch 15d",
    "--watch 3",
    "--watch 1d --ssh db-2",
    "--print-unit",
    "--snapshot OUT/none",
    "--snapshot PASSWORD --print-script",
    "--backup-dir OUT/none",
    "--prometheus-token-file PASSWORD",
    "--prometheus http://10.0.0.9:9090 --no-prometheus",
];
