//! Checks that every procedure on every platform, and the steps of every page, are safe to paste.

#![expect(
    clippy::disallowed_methods,
    reason = "the test reads the tables of commands, and has bash check the syntax"
)]

use std::{fs, path::Path, process::Command};

use etcd_triage::{
    analyze::{self, Evidence},
    diagnosis::Risk,
    facts::{Facts, Known},
    platform::{Platform, platforms},
    rules::{
        PageEvidence, RULES,
        page::{Mark, Planned},
        procedures::{PROCEDURES, PlannedStep, Procedure},
    },
    words::{EN, LANGUAGES},
};

use crate::analysis::read_files;

pub(super) const MEMBER_LIST: &str = "\
a1, started, db-1, https://10.0.0.1:2380, https://10.0.0.1:2379, false
a2, started, db-2, https://10.0.0.2:2380, https://10.0.0.2:2379, false
a3, started, db-3, https://10.0.0.3:2380, https://10.0.0.3:2379, false
";

const DATA_LOST: &str = "panic: tocommit(170018) is out of range [lastIndex(0)]. Was the raft log corrupted, truncated, or lost?";

/// The evidence of a cluster of `size` members in which the last `down` do not answer. The last
/// member has lost its data.
pub(super) fn cluster(size: usize, down: usize, version: &str) -> Evidence {
    let health = |n: usize| match n > size - down {
        true => format!(
            "https://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: connect: connection refused\n"
        ),
        false if down * 2 >= size => {
            format!(
                "https://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: etcdserver: no leader\n"
            )
        }
        false => format!(
            "https://10.0.0.{n}:2379 is healthy: successfully committed proposal: took = 5ms\n"
        ),
    };
    let line = |rest: &str| {
        format!(
            r#"{{"level":"info","ts":"2026-11-22T16:09:10.856Z","caller":"etcdmain/etcd.go:73",{rest}}}"#
        )
    };
    let log = [
        line(&format!(
            r#""msg":"Running: ","args":["etcd","--name=db-{size}","--data-dir=/srv/etcd"]"#
        )),
        line(&format!(
            r#""msg":"starting an etcd server","etcd-version":"{version}","name":"db-{size}","data-dir":"/srv/etcd""#
        )),
        format!("{DATA_LOST}\n"),
    ];
    let files = [
        (
            "member-list.txt".to_owned(),
            MEMBER_LIST.split_inclusive('\n').take(size).collect::<String>(),
        ),
        ("health.txt".to_owned(), (1..=size).map(health).collect()),
        (format!("nodes/db-{size}/logs/etcd.log"), log.join("\n")),
    ];
    read_files(&files)
}

/// Parts of commands that delete data, take it out of use, or change the membership.
pub(super) const DESTRUCTIVE_COMMANDS: &[&str] = &[
    "member remove",
    "remove-member",
    "etcd leave",
    ".old-",
    "delete pvc",
    "delete node",
    "delete secret",
    " reset",
    "--cluster-reset",
    "-restore.sh <",
    "&& /usr/local/bin/quorum-restore.sh",
    "snapshot-restore",
    "--recover-from",
    " compact ",
    "rm -",
];

/// Commands that stop or disable something, each with the commands that undo it. A later step must
/// contain one of those.
const UNDONE_BY: &[(&str, &[&str])] = &[
    ("systemctl stop ", &["systemctl start "]),
    ("/root/etcd.yaml.stopped; fi", &["mv -n /root/etcd.yaml.stopped", "forceRedeploymentReason"]),
    ("/root/etcd.yaml.stopped && systemctl try", &["mv -n /root/etcd.yaml.stopped"]),
    (
        "/root/kube-apiserver.yaml.stopped && systemctl try",
        &["mv -n /root/kube-apiserver.yaml.stopped"],
    ),
    ("docker stop ", &["docker start ", "create and start the container"]),
    ("podman stop ", &["podman start ", "create and start the container"]),
    ("minikube stop", &["minikube start"]),
    ("k0s stop", &["k0s start"]),
    ("kill $pid", &["start etcd"]),
    ("disable-etcd.sh\n", &["cluster-restore.sh"]),
    ("UnstableEtcd\":true", &["\"unsupportedConfigOverrides\":null"]),
    ("Stop all programs that use etcd", &["Start the programs that use etcd"]),
];

/// Returns the kubectl and oc calls in `text` that depend on the current namespace.
fn without_namespace(text: &str) -> Vec<&str> {
    const CLUSTER_WIDE: &[&str] = &[
        "get node",
        "get namespace ",
        "delete node",
        "drain ",
        "get --raw",
        "delete controlnode",
        "patch etcd cluster",
        "adm wait-for",
    ];
    let starts = ["kubectl ", "oc "].into_iter().flat_map(|program| text.match_indices(program));
    let is_word =
        |(at, _): &(usize, &str)| !text[..*at].ends_with(|c: char| c.is_alphanumeric() || c == '-');
    let calls = starts
        .filter(is_word)
        .filter_map(|(at, program)| text[at + program.len()..].split([';', '|', '&', '\n']).next());
    let has_scope = |call: &&str| {
        call.starts_with("-n ")
            || call.contains(" -A")
            || CLUSTER_WIDE.iter().any(|start| call.starts_with(start))
    };
    calls.filter(|call| !has_scope(call)).collect()
}

/// Whether a sentence still has a `{name}` placeholder. YAML braces, as in `{name: value}`, do not
/// count.
fn has_unfilled_name(sentence: &str) -> bool {
    let is_of_name = |c: char| c.is_ascii_lowercase() || c == '-';
    sentence
        .split('{')
        .skip(1)
        .any(|rest| rest.trim_start_matches(is_of_name).starts_with(['}', '|', '?', '#']))
}

/// Whether a step has a risk of its own, and does not only lead to another procedure that has one.
fn changes_something(planned: &PlannedStep) -> bool {
    let refers = planned.step.command.as_deref().and_then(Procedure::referred_to_by).is_some();
    planned.step.risk != Risk::None && !refers
}

/// The rules that the steps of a procedure break.
fn violations(steps: &[PlannedStep]) -> Vec<String> {
    let command = |planned: &PlannedStep| planned.step.command.clone().unwrap_or_default();
    let texts: Vec<String> = steps
        .iter()
        .map(|planned| format!("{}\n{}\n", planned.step.step, command(planned)))
        .collect();
    let mut found = Vec::new();
    for (at, (planned, text)) in steps.iter().zip(&texts).enumerate() {
        let (before, from_here) =
            (steps.get(..at).unwrap_or_default(), texts.get(at..).unwrap_or_default().concat());
        let mut require = |holds: bool, rule: &str| {
            found.extend((!holds).then(|| format!("step {}: {rule}: {text}", at + 1)))
        };
        if DESTRUCTIVE_COMMANDS.iter().any(|words| command(planned).contains(words)) {
            require(planned.step.risk != Risk::None, "it can destroy data and has no mark");
            require(
                before.iter().any(|step| step.is_check && step.step.command.is_some()),
                "no check comes before it",
            );
        }
        for (_, starts) in
            UNDONE_BY.iter().filter(|(stop, _)| text.contains(stop) && !planned.is_check)
        {
            require(
                starts.iter().any(|start| from_here.contains(start)),
                "no later step starts what it stops",
            );
        }
        require(without_namespace(&command(planned)).is_empty(), "it names no namespace");
        require(
            !planned.step.step.is_empty() && !has_unfilled_name(&planned.step.step),
            "its sentence has a hole",
        );
    }
    let last_change = steps.iter().rposition(changes_something);
    let last_check =
        steps.iter().rposition(|planned| planned.is_check && planned.step.command.is_some());
    found.extend((last_change > last_check).then(|| "no check follows the last change".to_owned()));
    found
}

/// Returns a label and the steps for each procedure on each platform, with and without evidence.
fn all_plans() -> Vec<(String, Vec<PlannedStep>)> {
    let (one_down, two_down) = (cluster(3, 1, "3.5.30").facts, cluster(3, 2, "3.5.30").facts);
    let mut plans = Vec::new();
    for (procedure, platform) in PROCEDURES
        .iter()
        .flat_map(|procedure| platforms().map(move |platform| (procedure, platform)))
    {
        let (known, member) =
            if procedure.name == "recover-from-member" { (&two_down, 0) } else { (&one_down, 2) };
        for (evidence, facts, members) in
            [("no evidence", &Facts::default(), &[][..]), ("evidence", known, &[member][..])]
        {
            let quote = known.membership.clone().expect("the evidence has a member list");
            let facts = Facts { platform: Some(Known { value: platform, quote }), ..facts.clone() };
            let plan =
                procedure.plan(PageEvidence { facts: &facts, members, is_outage: false }, &EN);
            let label = format!("{} on {} with {evidence}", procedure.name, platform.id);
            let destroys = plan.steps.iter().any(changes_something);
            assert!(
                plan.source.is_some() || !destroys,
                "{label} changes something and names no source"
            );
            plans.push((label, plan.steps));
        }
    }
    plans
}

#[test]
fn on_every_platform_each_stop_has_its_start_and_each_destroying_step_its_check_and_mark() {
    let plans = all_plans();
    assert!(plans.iter().map(|(_, steps)| steps.len()).sum::<usize>() > 2000);
    let labelled = |(label, steps): &(String, Vec<PlannedStep>)| {
        violations(steps).into_iter().map(|v| format!("{label}: {v}")).collect::<Vec<_>>()
    };
    let found: Vec<String> = plans.iter().flat_map(labelled).collect();
    assert!(found.is_empty(), "{} violations:\n{}", found.len(), found.join("\n"));
}

#[test]
fn each_kind_of_violation_is_found() {
    let plan = |label: &str| {
        all_plans().into_iter().find(|(known, _)| known == label).expect("the plan exists").1
    };
    let sound = plan("restore-backup on kubeadm with evidence");
    let found = |change: &dyn Fn(&mut Vec<PlannedStep>)| {
        let mut steps = sound.clone();
        change(&mut steps);
        violations(&steps).concat()
    };
    assert!(
        found(&|steps| steps.retain(|planned| !planned.step.step.ends_with("start etcd.")))
            .contains("no later step starts")
    );
    assert!(
        found(&|steps| steps.iter_mut().for_each(|planned| planned.step.risk = Risk::None))
            .contains("has no mark")
    );
    let unchecked = found(&|steps| steps.retain(|planned| !planned.is_check));
    assert!(
        unchecked.contains("no check comes before") && unchecked.contains("no check follows"),
        "{unchecked}"
    );
    assert_eq!(
        without_namespace("kubectl -n a get pods && kubectl delete pvc data-0; oc get nodes"),
        ["delete pvc data-0"]
    );
}

#[test]
fn every_command_of_a_procedure_is_valid_shell() {
    let commands = all_plans()
        .into_iter()
        .flat_map(|(_, steps)| steps)
        .filter_map(|planned| planned.step.command);
    let commands: std::collections::BTreeSet<String> = commands.collect();
    let without_placeholders = |command: &String| {
        command.replace(" > /dev/null", "").replace("2>", "").replace(['<', '>'], "")
    };
    let folder = tempfile::tempdir().expect("a temporary folder can be made");
    let script = folder.path().join("commands.sh");
    fs::write(&script, commands.iter().map(without_placeholders).collect::<Vec<_>>().join("\n"))
        .expect("it can be written");
    let output = Command::new("bash").arg("-n").arg(&script).output().expect("bash starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn no_kubectl_of_a_platform_or_a_page_lacks_its_namespace() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("src/platform");
    let tables = ["kinds.txt", "kubernetes.txt", "hosts.txt"]
        .map(|name| fs::read_to_string(folder.join(name)).expect("it exists"));
    let of_tables =
        tables.iter().flat_map(|table| table.lines()).filter(|line| !line.starts_with(['#', '-']));
    let of_tables = of_tables.filter_map(|line| Some(line.split_once(": ")?.1.to_owned()));
    let of_pages = RULES.iter().map(|rule| rule.page()).flat_map(|page| {
        let steps = page
            .steps
            .iter()
            .chain(&page.steps_afterwards)
            .filter_map(|planned| planned.step.command.clone());
        steps.chain(page.confirm.iter().map(|it| it.command.clone())).chain([page.ask.clone()])
    });
    let found: Vec<String> = of_tables
        .chain(of_pages)
        .filter(|command| !without_namespace(command).is_empty())
        .collect();
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn on_every_page_a_step_that_stops_etcd_is_marked_and_followed_by_a_start() {
    let has = |planned: &Planned, parts: &[&str]| {
        planned
            .step
            .command
            .as_deref()
            .is_some_and(|command| parts.iter().any(|part| command.contains(part)))
    };
    let mut stops = 0;
    for rule in RULES {
        let steps = &rule.page().steps;
        for (at, stop) in steps
            .iter()
            .enumerate()
            .filter(|(_, planned)| has(planned, &["{stop}", "{put-data-aside}"]))
        {
            stops += 1;
            // The later step must not depend on the opposite of a condition of this one.
            let agrees = |later: &&Planned| {
                later
                    .conditions
                    .iter()
                    .all(|(wanted, name)| !stop.conditions.contains(&(!wanted, name.clone())))
            };
            let mut later = steps.iter().skip(at).filter(agrees);
            assert!(
                later.any(|planned| has(
                    planned,
                    &["{start}", "{restart}", "explain recover-from-member"]
                )),
                "{}: {}",
                rule.code,
                stop.step.step
            );
            assert_ne!(stop.step.risk, Risk::None, "{}: {}", rule.code, stop.step.step);
        }
    }
    assert!(stops > 5);
}

#[test]
fn every_part_and_every_reference_exists() {
    let sections = || PROCEDURES.iter().flat_map(|procedure| &procedure.document(&EN).sections);
    let of_pages = RULES.iter().flat_map(|rule| &rule.page().steps);
    for planned in sections().flat_map(|(_, section)| section.steps()).chain(of_pages) {
        for mark in &planned.marks {
            let Mark::Part(name) = mark else { continue };
            assert_eq!(
                sections().filter(|(heading, _)| **heading == format!("Part {name}")).count(),
                1,
                "{name}"
            );
        }
        let name = planned
            .step
            .command
            .as_deref()
            .and_then(|command| command.strip_prefix(analyze::EXPLAIN));
        let is_page = |name| RULES.iter().any(|rule| rule.code.as_str() == name);
        let exists = |name| Procedure::named(name).is_some() || is_page(name);
        assert!(name.is_none_or(exists), "{name:?}");
    }
    let ids = sections()
        .filter_map(|(heading, _)| heading.strip_prefix("Do on "))
        .flat_map(|ids| ids.split(", "));
    ids.for_each(|id| assert!(Platform::of_id(id).is_some(), "{id}"));
}

#[test]
fn every_translation_has_the_steps_and_commands_of_the_english_procedure() {
    let outline = |procedure: &Procedure, words| {
        let of_step = |planned: &Planned| {
            format!(
                "{:?}",
                (&planned.conditions, &planned.marks, planned.step.risk, &planned.step.command)
            )
        };
        let sections = procedure.document(words).sections.iter();
        sections
            .map(|(heading, section)| {
                (*heading, section.source, section.steps().iter().map(of_step).collect::<Vec<_>>())
            })
            .collect::<Vec<_>>()
    };
    for (procedure, (_, words)) in PROCEDURES
        .iter()
        .flat_map(|procedure| LANGUAGES.iter().map(move |language| (procedure, language)))
    {
        assert_eq!(
            outline(procedure, words),
            outline(procedure, &EN),
            "{} in {}",
            procedure.name,
            words.name
        );
        assert!(
            words.name == EN.name
                || procedure.document(words).summary != procedure.document(&EN).summary
        );
    }
}

#[test]
fn a_failed_guard_stops_the_whole_command_that_swaps_the_data() {
    let plans = all_plans().into_iter().filter(|(label, _)| label.ends_with("with evidence"));
    let commands = plans.flat_map(|(_, steps)| steps).filter_map(|planned| planned.step.command);
    let swaps: std::collections::BTreeSet<String> =
        commands.filter(|command| command.contains("/*.wal && ")).collect();
    assert!(swaps.len() > 3);
    for swap in swaps {
        // The guard fails, and an empty PATH lets no program run: any other command would print an
        // error.
        let script = format!(
            "PATH=; DATA_DIR=/nonexistent; ls() {{ false; }}; {}",
            swap.replace("[ -e ", "[ -n ")
        );
        let output = Command::new("bash").args(["-c", &script]).output().expect("bash starts");
        assert!(!output.status.success() && output.stderr.is_empty(), "{swap}");
    }
}
