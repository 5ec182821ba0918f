//! Command lines as scripts of the first release have them, and how each ends. `BUNDLE` is a
//! healthy cluster's, `FULL` one that takes no writes, `MAP` the first one's map, `OUT` a folder
//! for what is written.

/// What asks nobody and writes nothing but into `OUT`.
pub(crate) const OF_THE_DESK: &[(i32, &str)] = &[
    (0, "analyze BUNDLE"),
    (0, "analyze -q BUNDLE"),
    (0, "analyze --quiet BUNDLE"),
    (0, "analyze -v BUNDLE"),
    (0, "analyze --verbose --width 120 BUNDLE"),
    (0, "--color never --lang en analyze BUNDLE"),
    (0, "analyze --color always BUNDLE"),
    (0, "analyze --format text BUNDLE"),
    (0, "analyze --format json -o OUT/a.json BUNDLE"),
    (0, "analyze --format markdown --output OUT/a.md BUNDLE"),
    (0, "analyze --format html -o OUT/a.html BUNDLE"),
    (0, "analyze --each BUNDLE"),
    (1, "analyze --each BUNDLE FULL"),
    (1, "analyze FULL"),
    (1, "analyze --fail-on info FULL"),
    (1, "analyze --fail-on warning FULL"),
    (1, "analyze --fail-on critical FULL"),
    (0, "analyze --fail-on never FULL"),
    (2, "analyze"),
    (2, "analyze OUT/none"),
    (2, "analyze --fromat json BUNDLE"),
    (3, "analyze -"),
    (4, "analyze -o OUT/none/report.txt BUNDLE"),
    (0, "explain wal.missing"),
    (0, "explain --cases wal.missing"),
    (0, "explain etcdNoLeader"),
    (2, "explain wal.misssing"),
    (0, "rules"),
    (0, "inspect BUNDLE FULL"),
    (0, "inspect --hashes BUNDLE"),
    (2, "inspect OUT/none"),
    (0, "unmask --map MAP OUT/a.md"),
    (0, "unmask --map MAP -o OUT/b.md OUT/a.md"),
    (2, "unmask --map OUT/none OUT/a.md"),
    (4, "unmask --map MAP -o OUT/none/b.md OUT/a.md"),
    (2, "verify OUT/none"),
    (0, "completions bash"),
    (0, "completions zsh"),
    (0, "completions fish"),
    (0, "completions elvish"),
    (0, "completions powershell"),
    (0, "man"),
    (0, "man collect"),
    (0, "man -o OUT"),
    (0, "--help"),
    (0, "--version"),
    (0, "help collect"),
];

/// Flags of `collect`, on a site where all is answered. Each is tried with `--dry-run` and, where
/// that allows it, with `--print-script`.
pub(crate) const OF_COLLECT: &[&str] = &[
    "--endpoints http://10.0.0.1:2379,http://10.0.0.2:2379",
    "--cacert ca.crt --cert client.crt --key client.key",
    "--insecure-skip-tls-verify",
    "--user root --password-file PASSWORD",
    "--dial-timeout 2s --command-timeout 500ms",
    "--deep",
    "-u etcd --unit etcd-events",
    "--since -2h --until -1h",
    "--since 2026-12-21",
    "--around 2018-08-28T09:36:01",
    "-D journal",
    "--directory journal",
    "--data-dir /var/lib/etcd",
    "--interval 15s --deadline 3m",
    "--interval 5",
    "-o OUT",
    "--output OUT/bundle.tar.gz",
    "-o OUT/bundle.zip",
    "--redact ips,hosts,names",
    "--redact ips --map OUT/map.json",
    "--drop journal/* --drop host/ps.txt",
    "--preview",
    "--fail-on warning",
];

/// The same where others are asked, which a script that is printed is not.
pub(crate) const OF_OTHERS: &[&str] = &[
    "--ssh db-2,root@10.0.0.3",
    "--ssh db-2 --ssh db-3 --ssh-sudo",
    "--kubectl",
    "--kubectl --kubectl-namespace openshift-etcd --kubectl-selector app=etcd",
];

/// What `collect` takes for wrong use.
pub(crate) const WRONG: &[&str] = &[
    "--around 2018-08-28T09:36:01 --since -1h",
    "--interval soon",
    "-o notes.txt",
    "--ssh-sudo",
    "--kubectl-namespace x",
    "--print-script --ssh db-2",
    "--map OUT/map.json",
    "--from OUT/none",
    "--user root",
];
