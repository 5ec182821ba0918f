//! Command lines that commit 3a19ae31 added to those of 9a234a5, with their exit codes. `BUNDLE` is
//! a bundle of a healthy cluster, `FULL` of one that takes no writes, `ZIP` and `SCRIPT` of one
//! that misses a member. `MAP` is the map of `BUNDLE`, `RELEASE` this folder, `OUT` a folder for
//! output.

/// Commands that contact nothing and write only into `OUT`.
pub(crate) const OF_THE_DESK: &[(i32, &str)] = &[
    (0, "analyze BUNDLE"),
    (1, "analyze ZIP"),
    (1, "analyze SCRIPT"),
    (0, "analyze --fail-on critical ZIP"),
    (1, "analyze --each BUNDLE ZIP SCRIPT FULL"),
    (2, "analyze --each BUNDLE OUT/none"),
    (1, "analyze --why FULL"),
    (1, "analyze --why --format json FULL"),
    (2, "analyze --why -q FULL"),
    (0, "--lang zh analyze --format markdown -o OUT/a.md BUNDLE"),
    (2, "--lang xx analyze BUNDLE"),
    (0, "analyze --color auto BUNDLE"),
    (0, "analyze --knowledge RELEASE/knowledge.tsv BUNDLE"),
    (2, "analyze --knowledge OUT/none BUNDLE"),
    (3, "analyze --upgrade-to 3.6 BUNDLE"),
    (1, "analyze --upgrade-to 3.6 --format json FULL"),
    (1, "analyze --upgrade-to 3.4 BUNDLE"),
    (2, "analyze --upgrade-to soon BUNDLE"),
    (0, "explain db.quota-exceeded FULL"),
    (0, "--lang zh explain member.down ZIP"),
    (2, "explain member.down OUT/none"),
    (0, "inspect --messages ZIP SCRIPT"),
    (0, "unmask --map MAP --output OUT/b.md OUT/a.md"),
    (0, "unmask --map MAP -"),
    (0, "verify RELEASE/cases"),
    (2, "verify --bless OUT/none"),
    (0, "man --output OUT"),
    (0, "-h"),
    (0, "-V"),
];

/// Commands that take `--require-sandbox`. Their exit code depends on the kernel.
pub(crate) const SANDBOXED: &[&str] = &["analyze", "explain", "inspect", "verify", "unmask"];

/// Flags of `collect`. Each is tried with `--dry-run` and with `--print-script`.
pub(crate) const OF_COLLECT: &[&str] =
    &["--log-file etcd.log", "--log-file a.log --log-file b.log", "--lang zh"];
