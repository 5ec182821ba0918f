//! What commit f56c656b answered about its stored files, where the answer is what really happened.
//! The names of the files are those of command_lines.rs.

/// Command lines, and a part of their JSON. A list of objects may have more objects between those
/// here, and `null` stands for an absent field.
pub(crate) const DIAGNOSES: &[(&str, &str)] = &[
    (
        "analyze --format json BROKEN",
        r#"{
        "input": {
            "digest": "5e6c77b0fb0c7b3379617da9225dcb10e29d5871c117dd8a550dab8e27044f44",
            "hosts": ["db-3"]
        },
        "verdict": { "primary": "config.invalid", "impact": "degraded" },
        "findings": [{
            "code": "config.invalid", "state": "active", "members": ["db-3"],
            "do": [{
                "hosts": ["db-3"],
                "edits": [{
                    "host": "db-3", "file": "/etc/default/etcd", "line": 14,
                    "setting": "--heartbeat-interval"
                }]
            }]
        }],
        "instances": [{
            "member": "db-3", "supervisor": "systemd", "defined_by": ["etcd.service"],
            "state": "failed", "exit_code": 1, "autostart": "enabled",
            "data_dir": "/var/lib/etcd/default", "is_complete": true,
            "settings": [{
                "flag": "heartbeat-interval", "value": "100ms", "file": "/etc/default/etcd",
                "line": 14
            }]
        }],
        "claims": {
            "states": [
                { "about": { "member": "db-1" }, "state": "serves" },
                { "about": { "member": "db-3" }, "state": "stopped" }
            ],
            "effects": [
                { "about": { "member": "db-1" }, "passed": true },
                { "about": { "member": "db-3" }, "passed": false }
            ],
            "margin": { "about": "cluster", "voters": 3, "spare": 0 }
        },
        "happened": [{ "kind": "failed-start", "members": ["db-3"] }],
        "files": {
            "members": [{
                "member": "db-3", "id": "70e3c8170ab95a48", "condition": "sound", "revision": 41
            }],
            "backups": [{ "verdict": "restorable", "revision": 31, "keys": 30 }],
            "backup_answers": [{ "result": "intact", "host": "db-3", "age_seconds": 63 }],
            "databases": [{ "prefixes": [{ "prefix": "/orders", "live_keys": 40 }] }]
        }
    }"#,
    ),
    (
        "analyze --format json --checklist BUNDLE",
        r#"{
        "verdict": {
            "primary": "healthy",
            "covers": [
                { "kind": "health", "members": ["host-1", "host-2", "host-3"] },
                { "kind": "log", "members": ["host-1"] }
            ]
        },
        "files": { "backup_answers": [{ "result": "intact", "age_seconds": 12 }] },
        "checklist": { "checks": [{ "id": "backup", "result": "passed" }] }
    }"#,
    ),
    (
        "analyze --format json --knowledge RELEASE/defects.tsv BUNDLE",
        r#"{
        "findings": [{ "code": "version.known-bug", "severity": "info" }]
    }"#,
    ),
    (
        "analyze --format json REPAIRED",
        r#"{
        "input": { "hosts": ["db-1", "db-2", "db-3"] },
        "findings": [{ "code": "config.invalid", "state": "recovered", "members": ["db-3"] }],
        "instances": [{ "member": "db-1" }, { "member": "db-2" }, { "member": "db-3" }],
        "around": null
    }"#,
    ),
    (
        "analyze --format json --around 10:41:35 REPAIRED",
        r#"{
        "around": { "time": "2026-12-29T10:41:35.000000Z", "is_covered": true },
        "verdict": { "primary": "config.invalid", "impact": "degraded" },
        "findings": [{ "code": "config.invalid", "state": "active", "members": ["db-3"], "do": [] }]
    }"#,
    ),
    // The whole minute counts, and the fault began 19 s after its start.
    (
        "analyze --format json --around 10:41 REPAIRED",
        r#"{
        "around": { "time": "2026-12-29T10:41:00.000000Z" },
        "verdict": { "primary": "config.invalid" }
    }"#,
    ),
    // A typed second does not reach that fault, and finds the pause before it.
    (
        "analyze --format json --around 10:40:55 REPAIRED",
        r#"{
        "verdict": { "primary": "cpu.starvation" },
        "findings": [{ "code": "cpu.starvation", "state": "active", "members": ["db-1"] }]
    }"#,
    ),
    (
        "analyze --format json --around 10:37 REPAIRED",
        r#"{
        "around": { "is_covered": false },
        "verdict": { "primary": null, "status": "unknown" }
    }"#,
    ),
    (
        "analyze --format json --before BROKEN REPAIRED",
        r#"{ "changes": {
        "fault": { "answer": "yes", "reason": "gone", "codes": ["config.invalid"] },
        "data": { "answer": "yes", "old_revision": 41, "revision": 41 }
    } }"#,
    ),
    (
        "analyze --format json --before REPAIRED RESTORED",
        r#"{ "changes": {
        "fault": { "answer": "yes", "reason": "no-fault", "codes": [] },
        "data": { "answer": "no", "reason": "restored", "old_revision": 41, "backup_revision": 31 }
    } }"#,
    ),
    (
        "analyze --format json --before REPAIRED EMPTIED",
        r#"{ "changes": {
        "fault": { "answer": "no", "reason": "new-fault" },
        "data": { "answer": "no", "reason": "founded", "old_revision": 41, "revision": 1 }
    } }"#,
    ),
    (
        "analyze --format json --before BROKEN EMPTIED",
        r#"{ "changes": {
        "fault": { "answer": "yes", "reason": "other-fault", "codes": ["config.invalid"] },
        "data": { "answer": "no", "reason": "founded" }
    } }"#,
    ),
];

/// The same for commands that print one record a line, with the schema of those records.
pub(crate) const RECORDS: &[(&str, &str, &str)] = &[
    (
        "each",
        "analyze --each BROKEN OUT/none",
        r#"[
        {
            "exit": 1, "diagnosis": { "verdict": { "primary": "config.invalid" } },
            "inventory": { "time": "2026-12-29T10:41:34.061Z", "releases": ["3.5.30"] }
        },
        { "exit": 2, "diagnosis": null }
    ]"#,
    ),
    (
        "timeline",
        "timeline --all --format json REPAIRED",
        r#"[
        { "kind": "reboot" },
        { "kind": "start", "members": ["db-1"], "time": "2026-12-29T10:40:28.395164Z" },
        { "kind": "election", "members": ["db-1"] },
        { "kind": "late-heartbeat", "members": ["db-1"] },
        { "kind": "election", "members": ["db-3"] },
        {
            "kind": "stop", "members": ["db-3"], "time": "2026-12-29T10:41:19.218865Z", "count": 1,
            "lines": [{ "path": "nodes/db-3/journal/etcd.log", "line": 114 }]
        },
        { "kind": "leader-move", "members": ["db-1"] },
        { "kind": "peer-loss", "members": ["db-3"], "peers": ["db-1", "db-2"] },
        { "kind": "failed-start", "members": ["db-3"] },
        { "kind": "start", "members": ["db-3"], "time": "2026-12-29T10:41:44.608776Z" },
        { "kind": "peer-back", "members": ["db-3"] }
    ]"#,
    ),
    (
        "timeline",
        "timeline --format json --zone +8 --since 18:41 REPAIRED",
        r#"[
        { "kind": "failed-start", "time": "2026-12-29T18:41:20.378725+08:00" }
    ]"#,
    ),
    (
        "timeline",
        "timeline --format json RELEASE/ring",
        r#"[{
        "kind": "measured", "members": ["db-1"], "time": "2026-12-29T10:40:50.798000Z",
        "until": "2026-12-29T10:40:58.798000Z"
    }]"#,
    ),
    (
        "lines",
        "timeline --lines --format json --since 10:41:19 --until 10:41:20 REPAIRED",
        r#"[
        {
            "time": "2026-12-29T10:41:19.218865Z", "dated": true, "member": "db-3", "program": "",
            "level": "info", "caller": "osutil/interrupt_unix.go:64",
            "message": "received signal; shutting down", "fields": { "signal": "terminated" },
            "peers": [], "path": "nodes/db-3/journal/etcd.log", "line": 114
        },
        { "time": "2026-12-29T10:41:19.324193Z", "member": "db-2", "peers": ["db-3"] },
        { "time": "2026-12-29T10:41:19.325459Z", "member": "db-1", "level": "warn" },
        { "member": "db-3", "message": "failed to verify flags", "line": 174 },
        { "member": "db-3", "program": "systemd", "line": 175 }
    ]"#,
    ),
    (
        "lines",
        "timeline --at db-3/etcd.log:175 -C 1 --format json REPAIRED",
        r#"[
        { "path": "nodes/db-3/journal/etcd.log", "line": 174, "cited": false },
        {
            "line": 175, "cited": true,
            "text": "2026-12-29T10:41:20+0000 db-3 systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE"
        }
    ]"#,
    ),
];

/// Flags of `timeline --format json REPAIRED`, a field, and all its values without direct repeats.
pub(crate) const SELECTIONS: &[(&str, &str, &str)] = &[
    ("--lines --member db-2", "member", r#"["db-2"]"#),
    ("--lines --member 70e3c8170ab95a48", "member", r#"["db-3"]"#),
    ("--all --since 10:41:44 --until 10:41:44", "members", r#"[["db-3"]]"#),
    ("--all --since 10:40:40 --until 10:40:41", "kind", "[]"),
    ("--at nodes/db-3/journal/etcd.log:174 -C 0", "line", "[174]"),
    ("--at db-3/etcd.log:174 --context 2", "line", "[172, 173, 174, 175, 176]"),
    ("--at db-3/etcd.log:173-175 -C 0", "line", "[173, 174, 175]"),
    ("--at db-3/etcd.log:1", "line", "[1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]"),
    ("--at etcd.log:100 --member db-2", "path", r#"["nodes/db-2/journal/etcd.log"]"#),
];

/// Commands that print text, and the values of the evidence or the metrics that it must have.
pub(crate) const VALUES: &[(&str, &[&str])] = &[
    ("explain config.invalid BROKEN", &["ETCD_HEARTBEAT_INTERVAL", "/etc/default/etcd"]),
    (
        "explain replace-member --member db-3 BROKEN",
        &[
            "member remove 70e3c8170ab95a48",
            "member add db-3",
            "http://10.77.0.13:2380",
            "/var/lib/etcd/default",
            "collect --before",
        ],
    ),
    (
        "explain replace-member --member 957ba5923d76a524 REPAIRED",
        &["member remove 957ba5923d76a524", "member add db-1"],
    ),
    (
        "explain restore-backup BROKEN",
        &["snapshot restore", "http://10.77.0.11:2380", "http://10.77.0.12:2380", "--restored"],
    ),
    ("explain restore-backup --platform k3s", &["--cluster-reset"]),
    ("inspect --figures BROKEN", &[r#""prefix":"/orders","live_keys":30"#]),
    ("inspect SCRIPT", &["--redact ips,hosts,names"]),
    (
        "analyze --format prometheus BUNDLE",
        &[
            "\netcd_triage_verdict{code=\"healthy\",status=\"healthy\"} 1\n",
            "\netcd_triage_checks{result=\"failed\"} 0\n",
            "\netcd_triage_backup_age_seconds 12\n",
            "\netcd_triage_backup_file_age_seconds 12\n",
            "\netcd_triage_evidence_timestamp_seconds 1798540842\n",
        ],
    ),
    (
        "analyze --format prometheus BROKEN",
        &[
            "\netcd_triage_findings{code=\"config.invalid\",severity=\"warning\",state=\"active\"} 1\n",
        ],
    ),
];
