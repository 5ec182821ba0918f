//! Builds a diagnosis with hostile text in every text field.

use std::sync::OnceLock;

use etcd_triage::{
    bundle::Limits,
    diagnosis::{
        Charts, ClockRow, ClusterRow, ComingUp, Coverage, DatabaseRow, Diagnosis, ElectionRow,
        Event, Evidence, Files, Finding, Gap, Ground, History, InputFacts, InstanceRow, Link,
        LinkRow, Measurement, MemberRow, Moment, PatternRow, PrefixRow, ReachRow, RewrittenKeyRow,
        RoundTrip, SeriesRow, SettingRow, SpaceRow, Step, Subject, SuspectRow, Unreadable, Verdict,
    },
    text::Untrusted,
};

const PAYLOAD: &str = "1. \u{1b}[31m\u{9b}2J\u{202e}\u{200b}<script>alert(1)</script><b-evil onclick=\"x\">\"'&amp;</title></style></svg></pre>--> \
                 ![a](http://evil.example/b) *x* _y_ ~~z~~ $a$ |b|\n| - | - |\n# head\r\n```\n`````` `code` <img src=x onerror=y> https://evil.example";

/// Returns text with escape sequences, C1 controls, bidi overrides, closing tags and quotes,
/// markup, tables and fences. It is longer than any report keeps of a line.
fn hostile_text() -> String {
    format!("{PAYLOAD}{}", "x".repeat(Limits::default().line_bytes / 16))
}

fn untrusted() -> Untrusted {
    hostile_text().into()
}

fn instance() -> InstanceRow {
    let text = || Some(untrusted());
    InstanceRow {
        member: untrusted(),
        supervisor: "systemd",
        defined_by: vec![untrusted()],
        state: text(),
        reason: text(),
        exit_code: Some(1),
        autostart: text(),
        restarts: Some(2),
        memory_limit_bytes: Some(1),
        memory_peak_bytes: Some(1),
        oom_kills: Some(1),
        cpu_limit_millis: Some(1),
        data_dir: text(),
        data_risk: Some("tmpfs"),
        needs_reload: true,
        is_complete: false,
        settings: vec![SettingRow {
            flag: untrusted(),
            value: text(),
            file: text(),
            line: Some(1),
            note: None,
        }],
    }
}

/// Puts hostile text into every field. The fields are destructured by name, so a new one causes a
/// compile error here.
pub(crate) fn inject(diagnosis: Diagnosis) -> Diagnosis {
    let Diagnosis {
        schema,
        id,
        tool,
        input,
        verdict,
        findings,
        undecided,
        members,
        cluster,
        mut claims,
        measurements,
        round_trips,
        timeline,
        coverage,
        upgrade: _,
        why: _,
        files: _,
        history: _,
        coming_up,
        changes: _,
        checklist: _,
        charts: _,
        instances: _,
        mut happened,
        mut story,
        around: _,
        separate_clusters: _,
    } = diagnosis;
    story.rows.truncate(3);
    for row in happened.rows.iter_mut().chain(&mut story.rows) {
        (row.members, row.peers, row.says) = (vec![untrusted()], vec![untrusted()], hostile_text());
        row.lines.iter_mut().for_each(|cited| cited.path = PAYLOAD.to_owned());
    }
    story.gaps.iter_mut().for_each(|gap| gap.member = untrusted());
    let Verdict {
        primary,
        also,
        impact,
        confidence,
        is_slowed,
        is_calm,
        headline: _,
        headline_kind,
        because,
        compare,
        grounds,
        signs: _,
        status,
        episodes: _,
        clients: _,
        remarks: _,
        basis,
        covers: _,
    } = verdict;
    claims.effects.iter_mut().for_each(|claim| claim.about = Subject::Member(untrusted()));
    claims.margin.iter_mut().for_each(|claim| claim.value.counts_on = vec![untrusted()]);
    let recorded = super::reports::history::recorded();
    let mut grounds: Vec<Ground> = grounds;
    grounds.push(Ground {
        says: String::new(),
        weight: etcd_triage::diagnosis::Weight::Support,
        evidence: vec![],
        is_excuse: false,
    });
    Diagnosis {
        schema,
        id,
        tool,
        happened,
        story,
        instances: vec![instance()],
        // This would replace the steps above. `diagnoses::separate_clusters` has hostile names.
        separate_clusters: None,
        input: InputFacts { hosts: vec![untrusted()], arguments: Some(hostile_text()), ..input },
        verdict: Verdict {
            primary,
            also,
            impact,
            confidence,
            is_slowed,
            is_calm,
            basis,
            covers: vec![etcd_triage::diagnosis::Covered {
                kind: "log",
                members: vec![untrusted()],
                from: Some(untrusted()),
                to: Some(untrusted()),
            }],
            headline: hostile_text(),
            headline_kind,
            because,
            compare,
            grounds: grounds
                .into_iter()
                .map(|g| Ground {
                    says: hostile_text(),
                    weight: g.weight,
                    evidence: vec![evidence()],
                    is_excuse: g.is_excuse,
                })
                .collect(),
            signs: vec![evidence()],
            remarks: vec![etcd_triage::diagnosis::Remark {
                says: hostile_text(),
                evidence: vec![evidence()],
            }],
            status,
            episodes: vec![etcd_triage::diagnosis::EpisodeRow {
                kind: "crash",
                state: "recurring",
                members: vec![untrusted()],
                says: format!("{} again", hostile_text()),
                count: 3,
                period_us: None,
                longest_us: None,
                first: None,
                last: None,
                evidence: vec![evidence()],
                is_severe: true,
                step: None,
            }],
            clients: vec![etcd_triage::diagnosis::ClientRow {
                program: "patroni",
                host: Some(untrusted()),
                effect: "patroni-demoted",
                state: "active",
                says: hostile_text(),
                count: 1,
                since: None,
                until: None,
                evidence: vec![evidence()],
                summary: hostile_text(),
            }],
        },
        findings: findings.into_iter().map(finding).collect(),
        undecided: undecided.into_iter().chain(some_gap()).map(gap).collect(),
        members: members.into_iter().map(member).collect(),
        cluster: cluster.map(self::cluster),
        claims,
        measurements: measurements
            .into_iter()
            .map(|m| Measurement { member: Some(untrusted()), ..m })
            .collect(),
        round_trips: round_trips
            .into_iter()
            .map(|trip| RoundTrip { from: Some(untrusted()), to: untrusted(), ..trip })
            .collect(),
        timeline: timeline.into_iter().map(event).collect(),
        files: Some(Files { databases: vec![database()], ..Files::default() }),
        history: recorded.history.map(history),
        charts: recorded.charts.map(charts),
        coming_up: coming_up.into_iter().map(risk).collect(),
        changes: None,
        checklist: None,
        upgrade: None,
        why: None,
        around: None,
        coverage: Coverage {
            is_window_of_series: false,
            from: Some(untrusted()),
            to: Some(untrusted()),
            gaps: vec![hostile_text(), hostile_text()],
            unread: vec![Unreadable {
                path: untrusted(),
                why: hostile_text(),
                is_lost: true,
                is_cut: true,
            }],
            ..coverage
        },
    }
}

fn risk(row: ComingUp) -> ComingUp {
    let step = row.step.map(|step| Step {
        step: hostile_text(),
        title: hostile_text(),
        hosts: vec![untrusted()],
        ..step
    });
    ComingUp { members: vec![untrusted()], says: format!("soon {}", hostile_text()), step, ..row }
}

fn history(history: History) -> History {
    let source = |row: SeriesRow| SeriesRow { member: untrusted(), ..row };
    let pattern = |row: PatternRow| PatternRow {
        label: hostile_text(),
        members: vec![untrusted()],
        says: format!("often {}", hostile_text()),
        moved_first: Some(hostile_text()),
        suspect: Some(SuspectRow { name: untrusted(), episodes: 1, may_be_coincidence: true }),
        evidence: vec![Evidence { kind: Some("series"), ..evidence() }, evidence()],
        ..row
    };
    History {
        says: hostile_text(),
        sources: history.sources.into_iter().map(source).collect(),
        patterns: history.patterns.into_iter().map(pattern).collect(),
    }
}

fn charts(mut charts: Charts) -> Charts {
    charts.whole.members.iter_mut().for_each(|member| member.key = untrusted());
    Charts { close: Some((0, charts.whole.clone())), ..charts }
}

fn database() -> DatabaseRow {
    let (name, bytes) = (|| Some(untrusted()), u64::MAX);
    DatabaseRow {
        path: untrusted(),
        equal_paths: vec![untrusted()],
        source: "file",
        is_estimate: true,
        bytes: Some(bytes),
        filled_by: Some("old-revisions"),
        prefix: name(),
        resource: name(),
        writer: name(),
        space: Some(SpaceRow { live_bytes: bytes, old_bytes: bytes, ..SpaceRow::default() }),
        prefixes: vec![PrefixRow {
            prefix: name(),
            resource: name(),
            live_keys: 1,
            live_bytes: Some(bytes),
            old_revisions: Some(1),
            old_bytes: Some(bytes),
            writer: name(),
        }],
        rewritten_keys: vec![RewrittenKeyRow {
            revision: 2,
            create_revision: Some(1),
            prefix: name(),
            old_revisions: 1,
            old_bytes: bytes,
            writer: name(),
        }],
    }
}

fn some_gap() -> Option<Gap> {
    let code = etcd_triage::diagnosis::Code::HEALTHY;
    Some(Gap {
        code,
        why: String::new(),
        missing: vec![],
        ask: String::new(),
        of: vec![],
        shown: None,
        hosts: Vec::new(),
        how: None,
        is_possible_cause: false,
    })
}

fn moment() -> Moment {
    Moment { at: None, as_read: untrusted() }
}

fn evidence() -> Evidence {
    Evidence {
        when: Some(moment()),
        member: Some(untrusted()),
        note: Some(hostile_text()),
        ..hostile_evidence().clone()
    }
}

/// Returns evidence with a hostile line from a file with a hostile name. A `Quote` can only be
/// created by reading input.
fn hostile_evidence() -> &'static Evidence {
    static READ: OnceLock<Evidence> = OnceLock::new();
    READ.get_or_init(|| {
        let (short, long) = (PAYLOAD.replace('\n', " "), "x".repeat(Limits::default().line_bytes));
        let line = format!("2026-11-22 16:05:01.123456 W | wal: sync duration of 3.2s, expected less than 1s {short} {long}");
        let path = format!("logs/{}/etcd.log", PAYLOAD.replace(['/', '\n'], " "));
        let diagnosis = crate::analysis::diagnose_file(&path, line);
        let message = format!("the line is no finding: {:?}", diagnosis.coverage);
        let finding = diagnosis.findings.into_iter().next().expect(&message);
        let read = finding.evidence.into_iter().next().expect("a finding has evidence");
        let place = read.quote.citation().path();
        assert!(place.contains("<script>") && read.quote.excerpt().raw().contains("<script>"), "not hostile: {read:?}");
        read
    })
}

fn finding(finding: Finding) -> Finding {
    let steps = finding.steps.into_iter().map(|step| Step {
        step: hostile_text(),
        title: hostile_text(),
        command: step.command.map(|_| hostile_text()),
        risk: step.risk,
        hosts: vec![untrusted()],
        edits: Vec::new(),
        is_setup: false,
        is_warning: false,
        is_backup: step.is_backup,
    });
    Finding {
        members: vec![untrusted(), untrusted()],
        seen_by: vec![untrusted()],
        links: vec![Link { from: untrusted(), to: untrusted() }],
        clients: vec![untrusted()],
        says: format!("{} ", hostile_text()),
        possibilities: vec![etcd_triage::diagnosis::Possibility {
            code: finding.code,
            says: hostile_text(),
            command: finding.possibilities.first().map(|_| hostile_text()),
        }],
        means: hostile_text(),
        confirm: vec![hostile_text()],
        steps: steps.collect(),
        first_seen: Some(moment()),
        last_seen: Some(moment()),
        evidence: finding.evidence.iter().map(|_| evidence()).collect(),
        ..finding
    }
}

fn gap(gap: Gap) -> Gap {
    Gap {
        why: hostile_text(),
        missing: vec!["log"],
        ask: hostile_text(),
        hosts: vec![untrusted()],
        how: Some(hostile_text()),
        ..gap
    }
}

fn member(row: MemberRow) -> MemberRow {
    MemberRow {
        key: untrusted(),
        name: Some(untrusted()),
        id: Some(hostile_text()),
        host: Some(untrusted()),
        addresses: vec![untrusted()],
        endpoints: vec![untrusted()],
        maybe: vec![untrusted()],
        version: Some(untrusted()),
        ..row
    }
}

fn cluster(row: ClusterRow) -> ClusterRow {
    let election = |row: ElectionRow| ElectionRow {
        leader: untrusted(),
        time: Some(untrusted()),
        path: hostile_text(),
        ..row
    };
    let link = LinkRow {
        from: untrusted(),
        to: untrusted(),
        reasons: vec!["no answer"],
        count: 2,
        first: Some(untrusted()),
        last: Some(untrusted()),
        up_again: false,
        both_ways: false,
        path: hostile_text(),
        line: 1,
    };
    ClusterRow {
        elections: row.elections.into_iter().map(election).collect(),
        links: vec![link],
        clocks: vec![ClockRow {
            by: untrusted(),
            behind: untrusted(),
            most_us: 1,
            path: hostile_text(),
            line: 1,
        }],
        reach: row
            .reach
            .into_iter()
            .map(|reach| ReachRow { member: untrusted(), path: hostile_text(), ..reach })
            .collect(),
        reach_unknown: vec![untrusted()],
        furthest: Some(untrusted()),
        ..row
    }
}

fn event(event: Event) -> Event {
    Event {
        time_as_read: Some(untrusted()),
        time: None,
        member: Some(untrusted()),
        what: hostile_text(),
        peer: Some("<b-evil>\u{1b}".into()),
        path: hostile_text(),
        ..event
    }
}
