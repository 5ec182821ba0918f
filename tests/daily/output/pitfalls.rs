//! Mistakes that make a printed step fail or lose data on a real host. Each is looked for in all
//! procedures and pages, on all platforms.

use std::sync::LazyLock;

use etcd_triage::{
    analyze::{self, Choice, Evidence},
    diagnosis::{Risk, Step},
    facts::{DataPlace, Known},
    platform::{Kind, Platform, platforms},
    rules::{RULES, procedures::PROCEDURES},
    words::EN,
};

use super::procedures::cluster;
use crate::analysis::read_files;

/// The steps that `explain` prints for one procedure or page.
pub(super) struct Printed {
    pub(super) name: String,
    pub(super) platform: &'static Platform,
    is_procedure: bool,
    /// Whether too few members run for a quorum.
    lacks_quorum: bool,
    pub(super) steps: Vec<Step>,
}

/// Reads the numbered steps of a page of `explain`.
fn steps_of(page: &str) -> Vec<Step> {
    let mut steps: Vec<Step> = Vec::new();
    for line in page.lines() {
        let numbered = line.split_once(". ").filter(|(number, _)| number.parse::<u8>().is_ok());
        if let Some((_, sentence)) = numbered {
            let risks = [("(careful) ", Risk::Careful), ("(dangerous) ", Risk::Dangerous)];
            let mark = risks.into_iter().find(|(mark, _)| sentence.starts_with(mark));
            steps.push(Step {
                step: sentence.to_owned(),
                title: String::new(),
                command: None,
                risk: mark.map_or(Risk::None, |(_, risk)| risk),
                hosts: Vec::new(),
                edits: Vec::new(),
                is_setup: false,
                is_warning: false,
                is_backup: false,
            });
        } else if let (Some(text), Some(step)) = (line.strip_prefix("        "), steps.last_mut()) {
            *step.command.get_or_insert_default() += &format!("{text}\n");
        }
    }
    steps
}

fn on(platform: &'static Platform, mut evidence: Evidence) -> Evidence {
    let quote = evidence.facts.membership.clone().expect("the evidence has a member list");
    evidence.facts.platform = Some(Known { value: platform, quote });
    evidence
}

/// Returns all procedures and pages for this evidence.
fn print_all(evidence: &Evidence, lacks_quorum: bool) -> Vec<Printed> {
    let platform = evidence.facts.platform.as_ref().expect("the platform is set").value;
    let printed = |name: String, is_procedure, page: &str| Printed {
        name,
        platform,
        is_procedure,
        lacks_quorum,
        steps: steps_of(page),
    };
    let procedures = PROCEDURES.iter().map(|procedure| {
        let member = if procedure.name == "recover-from-member" { "db-1" } else { "db-3" };
        let choice = Choice { member: Some(member), platform: None };
        let page = analyze::procedure(procedure, Some(evidence), choice, &EN);
        printed(procedure.name.to_owned(), true, &page.expect("the member exists"))
    });
    let read = etcd_triage::rules::PageEvidence {
        facts: &evidence.facts,
        members: &[2],
        is_outage: lacks_quorum,
    };
    let pages = RULES.iter().map(|rule| Printed {
        steps: rule.steps_for(read, &EN),
        ..printed(rule.code.to_string(), false, "")
    });
    procedures.chain(pages).collect()
}

/// All procedures and pages on all platforms, with one member down and with two.
pub(super) static ALL: LazyLock<Vec<Printed>> = LazyLock::new(|| {
    let of_platform = |platform| {
        [1, 2].map(|down| print_all(&on(platform, cluster(3, down, "3.5.30")), down == 2))
    };
    platforms().flat_map(of_platform).flatten().collect()
});

fn command(step: &Step) -> &str {
    step.command.as_deref().unwrap_or_default()
}

/// Asserts that `holds` is true for each step that `concerns` selects, and that there are some. It
/// gets the steps before that one too.
#[track_caller]
fn assert_of_steps(
    all: &[Printed],
    concerns: impl Fn(&Printed, &Step) -> bool,
    holds: impl Fn(&Printed, &Step, &[Step]) -> bool,
) {
    let (mut seen, mut faults) = (0, Vec::new());
    for printed in all {
        for (at, step) in printed.steps.iter().enumerate().filter(|(_, it)| concerns(printed, it)) {
            seen += 1;
            if !holds(printed, step, printed.steps.split_at(at).0) {
                let (name, id) = (&printed.name, printed.platform.id);
                faults.push(format!("{name} on {id}: {}\n    {}", step.step, command(step)));
            }
        }
    }
    assert!(seen > 0, "no step is concerned");
    assert!(faults.is_empty(), "{} steps:\n{}", faults.len(), faults.join("\n"));
}

fn runs(part: &'static str) -> impl Fn(&Printed, &Step) -> bool {
    move |_, step| command(step).contains(part)
}

#[test]
fn a_repair_begins_with_a_collection_and_ends_with_a_comparison_on_the_same_host() {
    let changes = |step: &Step| step.risk != Risk::None && !command(step).contains(" explain ");
    let position = |printed: &Printed, part: &str| {
        printed.steps.iter().position(|step| command(step).contains(part))
    };
    let repairs = ALL.iter().filter(|it| it.is_procedure && it.steps.iter().any(changes));
    let mut without_comparison = std::collections::BTreeSet::new();
    for printed in repairs {
        let label = format!("{} on {}", printed.name, printed.platform.id);
        let first_change = printed.steps.iter().position(changes);
        let last_change = printed.steps.iter().rposition(changes);
        let Some(check) = position(printed, " --before ") else {
            without_comparison.insert(printed.platform.id);
            continue;
        };
        let collection = position(printed, "before-repair.tar.gz ] || ").expect(&label);
        assert!(Some(collection) < first_change && Some(check) > last_change, "{label}");
        let place = |at: usize| printed.steps[at].step.split(", ").next();
        assert_eq!(place(collection), place(check), "{label}");
    }
    // `collect` cannot ask these members. The first holds only a cache.
    assert_eq!(Vec::from_iter(without_comparison), ["cilium-clustermesh", "etcd-druid", "talos"]);
    assert_of_steps(&ALL, runs("etcdctl "), |_, step, _| !command(step).contains("\"Count\""));
}

#[test]
fn no_start_waits_for_a_quorum_that_is_missing() {
    let starts_etcd = |printed: &Printed, step: &Step| {
        let unit = printed.platform.kind.placeholder_value("unit").unwrap_or("rke2-server");
        let waits = |verb| command(step).contains(&format!("systemctl {verb} {unit}"));
        waits("start") || waits("restart")
    };
    // These need a quorum, or restart the whole platform.
    let needs_quorum = |it: &Printed, step: &Step| {
        it.name == "free-quota" || command(step).contains("config.yaml")
    };
    assert_of_steps(&ALL, starts_etcd, |it, step, _| !it.lacks_quorum || needs_quorum(it, step));
}

#[test]
fn without_a_quorum_all_missing_members_are_started_before_it_is_checked() {
    let diagnosis = analyze::judge(&cluster_without_logs(), &EN);
    let finding = diagnosis.findings.iter().find(|it| it.code.as_str() == "quorum.lost");
    let step = &finding.expect("the quorum is lost").steps[0];
    assert!(step.step.starts_with("On db-2 and db-3, start etcd"), "{step:?}");
    assert!(command(step).contains("systemctl start --no-block etcd"), "{step:?}");
}

fn cluster_without_logs() -> Evidence {
    let answer = |n, error| {
        format!("https://10.0.0.{n}:2379 is unhealthy: failed to commit proposal: {error}\n")
    };
    let refused = "connect: connection refused";
    let health = answer(1, "etcdserver: no leader") + &answer(2, refused) + &answer(3, refused);
    let list = super::procedures::MEMBER_LIST.to_owned();
    read_files(&[("member-list.txt", list), ("health.txt", health)])
}

#[test]
fn a_health_check_after_a_start_is_to_be_repeated() {
    let expects_health = |_: &Printed, step: &Step| {
        command(step).contains("endpoint health") && step.step.contains("is healthy")
    };
    let follows_start = |before: &[Step]| {
        before.last().is_some_and(|step| command(step).contains("systemctl start "))
    };
    assert_of_steps(&ALL, expects_health, |_, step, before| {
        !follows_start(before) || step.step.to_lowercase().contains("repeat")
    });
}

#[test]
fn no_two_variables_are_printed_as_one_line() {
    let is_variable = |word: &&str| word.starts_with("ETCD_") && word.contains('=');
    let mut all = print_all(&on(platform("systemd-debian"), cluster(3, 1, "3.5.30")), false);
    // Without the addresses of all members, a release without learners leaves the list to the reader.
    let mut evidence = on(platform("kubespray"), cluster(3, 1, "3.3.25"));
    evidence.facts.members[0].name = None;
    all.extend(print_all(&evidence, false));
    let names_variable = |_: &Printed, step: &Step| step.step.contains("ETCD_INITIAL");
    assert_of_steps(&all, names_variable, |_, step, _| {
        let words: Vec<&str> = step.step.split(' ').collect();
        step.step.contains("a line of its own")
            && !words.windows(2).any(|pair| pair.iter().all(is_variable))
    });
}

#[test]
fn an_unknown_list_of_members_is_taken_from_the_answer_to_member_add() {
    let mut evidence = on(platform("kubeadm"), cluster(3, 1, "3.5.30"));
    evidence.facts.members[0].name = None;
    let all = print_all(&evidence, false);
    assert_of_steps(&all, runs("--initial-cluster-state"), |_, step, before| {
        command(step).contains("--initial-cluster=<PRINTED_CLUSTER>")
            && before.last().is_some_and(|step| command(step).contains("member add"))
    });
}

pub(super) fn platform(id: &str) -> &'static Platform {
    Platform::of_id(id).expect("the platform exists")
}

#[test]
fn a_tool_that_the_platform_lacks_is_fetched_or_named_with_its_download() {
    let has_download = |step: &Step| step.step.contains("etcd.io/docs/latest/install");
    let uses_etcdutl = |_: &Printed, step: &Step| {
        command(step).contains("etcdutl snapshot") || command(step).contains("etcdutl check")
    };
    assert_of_steps(&ALL, uses_etcdutl, |printed, step, _| {
        matches!(printed.platform.kind, Kind::Service(_)) || has_download(step)
    });
    assert_of_steps(&ALL, runs("/root/etcd-restore-tool snapshot"), |_, _, before| {
        before.iter().any(|step| command(step).contains("/usr/local/bin/etcd"))
    });
    let lacks_etcdctl = |printed: &Printed, step: &Step| {
        ["k3s", "k0s"].contains(&printed.platform.id)
            && printed.is_procedure
            && command(step).contains("etcdctl ")
    };
    assert_of_steps(&ALL, lacks_etcdctl, |_, _, before| before.iter().any(has_download));
}

#[test]
fn a_snapshot_does_not_stay_among_a_containers_own_files() {
    let saves_in_container = |printed: &Printed, step: &Step| {
        let etcdctl = printed.platform.commands("etcdctl", false);
        etcdctl.iter().any(|way| way.contains(" exec "))
            && command(step).contains("etcdctl ")
            && command(step).contains(" snapshot save ")
            && !command(step).contains("rke etcd")
    };
    assert_of_steps(&ALL, saves_in_container, |printed, step, _| {
        let is_fetched = [" cp ", "&& mv "].iter().any(|verb| command(step).contains(verb));
        let is_on_volume = command(step).contains("snapshot save /srv/etcd/");
        is_fetched || is_on_volume && !["bitnami", "apisix"].contains(&printed.platform.id)
    });
}

#[test]
fn bitnamis_pods_are_restarted_only_after_a_check_and_without_an_alarm() {
    let restarts = |printed: &Printed, step: &Step| {
        ["bitnami", "apisix"].contains(&printed.platform.id)
            && (command(step).contains("kill 1") || step.step.contains("restart them one by one"))
    };
    assert_of_steps(&ALL, restarts, |printed, _, before| {
        let has = |part| before.iter().any(|step| command(step).contains(part));
        before.last().is_some_and(|step| command(step).contains("ETCD_DISASTER_RECOVERY"))
            && (printed.name != "free-quota" || has("alarm disarm"))
    });
    assert_of_steps(&ALL, runs("delete pvc"), |_, _, before| {
        before.iter().any(|step| command(step).contains("ETCD_START_FROM_SNAPSHOT"))
    });
}

#[test]
fn a_restart_that_erases_a_containers_data_is_marked_and_follows_a_snapshot() {
    let mut evidence = on(platform("kubeadm"), cluster(3, 1, "3.5.30"));
    let place =
        DataPlace { in_container_layer: evidence.facts.membership.clone(), ..DataPlace::default() };
    evidence.facts.data_places.extend((0..3).map(|at| (at, place.clone())));
    let ends_container = |_: &Printed, step: &Step| {
        let is_restart = command(step).contains("'^etcd$' -q | xargs -r crictl stop");
        let is_first_stop = command(step).contains("etcd.yaml.stopped && systemctl try")
            && step.step.contains(EN.manifest_copy);
        is_restart || is_first_stop
    };
    assert_of_steps(&print_all(&evidence, false), ends_container, |_, step, before| {
        let is_rescue = |it: &Step| it.step.contains("erases") && command(it).contains("mv /proc/");
        step.risk == Risk::Dangerous && before.last().is_some_and(is_rescue)
    });
}

#[test]
fn a_container_whose_volume_is_in_doubt_ends_only_after_a_snapshot() {
    let mut evidence = on(platform("kubeadm"), cluster(3, 1, "3.5.30"));
    let place = DataPlace { is_hidden: true, ..DataPlace::default() };
    evidence.facts.data_places.extend((0..3).map(|at| (at, place.clone())));
    let restarts = runs("'^etcd$' -q | xargs -r crictl stop");
    assert_of_steps(&print_all(&evidence, false), restarts, |_, _, before| {
        before.last().is_some_and(|step| command(step).contains("mv /proc/"))
    });
}

#[test]
fn a_process_is_chosen_by_its_name_only_for_a_list() {
    let by_name = |_: &Printed, step: &Step| {
        ["pgrep ", "pkill ", "pidof ", "killall "].iter().any(|it| command(step).contains(it))
    };
    assert_of_steps(&ALL, by_name, |_, step, _| {
        let lists = ["pgrep -a", "systemctl status $(pgrep "];
        lists.iter().any(|it| command(step).starts_with(it)) && !command(step).contains("kill")
    });
}

#[test]
fn a_signal_goes_only_to_the_process_at_the_peer_port_or_in_the_pod() {
    assert_of_steps(&ALL, runs("kill "), |_, step, _| {
        ["'sport = :2380'", "-- sh -c 'kill 1'", " top "]
            .iter()
            .any(|it| command(step).contains(it))
    });
}

#[test]
fn beside_a_second_etcd_a_process_is_ended_only_if_it_has_the_data() {
    let mut evidence = on(platform("unmanaged"), cluster(3, 1, "3.5.30"));
    let place = DataPlace { has_other_etcd: true, ..DataPlace::default() };
    evidence.facts.data_places.insert(1, place);
    assert_of_steps(&print_all(&evidence, false), runs("kill \"$pid\""), |_, step, _| {
        command(step).contains("$(readlink -m ")
    });
}

#[test]
fn talos_wipes_images_and_logs_only_if_etcd_has_no_partition_of_its_own() {
    assert_of_steps(&ALL, runs("to-wipe=EPHEMERAL"), |_, step, before| {
        step.step.contains("Only if Talos refused")
            && before.iter().any(|step| command(step).contains("to-wipe=ETCD"))
    });
}

#[test]
fn talosctl_is_not_expected_to_print_is_healthy() {
    let expects_it = |printed: &Printed, step: &Step| {
        printed.platform.id == "talos"
            && step.step.contains("\"is healthy\"")
            && step.command.is_some()
    };
    assert_of_steps(&ALL, expects_it, |_, step, _| {
        !command(step).contains("etcd status") || step.step.contains(EN.health_table)
    });
}

#[test]
fn the_settings_of_k3s_and_rke2_include_their_folder_and_rancher_is_asked_for_first() {
    assert_of_steps(&ALL, runs("/config.yaml"), |_, step, _| {
        command(step).contains("config.yaml.d/")
    });
    let resets = |printed: &Printed, step: &Step| {
        ["k3s", "rke2"].contains(&printed.platform.id)
            && ["--cluster-reset", "delete node"].iter().any(|part| command(step).contains(part))
    };
    assert_of_steps(&ALL, resets, |_, _, before| {
        let stop = before.iter().position(|step| command(step).contains("systemctl stop"));
        let ahead = &before[..stop.unwrap_or(0)];
        ahead.iter().any(|step| command(step).contains("50-rancher.yaml"))
    });
}

#[test]
fn the_commands_for_limits_know_cgroup_v1() {
    let of_v2_and_v1 = [
        ("IO(Read", "BlockIO"),
        ("io.max", "blkio"),
        ("cpu.stat", "/sys/fs/cgroup/cpu"),
        ("CPUWeight", "CPUShares"),
        ("MemoryMax", "MemoryLimit"),
    ];
    let names = ["io-limit", "cpu-limit", "cpu-counters", "remove-cpu-limit", "raise-memory-limit"];
    let commands: Vec<&str> =
        platforms().flat_map(|it| names.map(|name| it.commands(name, false))).flatten().collect();
    for (v2, v1) in of_v2_and_v1 {
        let mut using = commands.iter().filter(|command| command.contains(v2)).peekable();
        assert!(using.peek().is_some(), "{v2}");
        using.for_each(|command| assert!(command.contains(v1), "{command}"));
    }
}

#[test]
fn crictl_stops_a_container_only_if_there_is_one_and_gives_it_time() {
    let stops = |_: &Printed, step: &Step| {
        ["crictl stop", "crictl.yaml stop"].iter().any(|part| command(step).contains(part))
    };
    assert_of_steps(&ALL, stops, |_, step, _| {
        command(step).contains("xargs -r ") && command(step).contains(" stop --timeout ")
    });
}

#[test]
fn no_step_relies_on_the_kubelet_to_end_a_pod_whose_manifest_has_changed() {
    let changes_manifest = |printed: &Printed, step: &Step| {
        let changes = [
            "mv /etc/kubernetes/manifests/",
            "vi /etc/kubernetes/manifests/",
            "#' /etc/kubernetes/",
        ];
        printed.platform.id == "kubeadm" && changes.iter().any(|it| command(step).contains(it))
    };
    assert_of_steps(&ALL, changes_manifest, |_, step, _| {
        command(step).contains("try-restart kubelet") && command(step).contains("crictl stop")
    });
}

#[test]
fn a_step_that_leads_to_a_restore_is_dangerous_and_never_the_only_advice() {
    assert_of_steps(&ALL, runs("explain restore-backup"), |_, step, _| {
        step.risk == Risk::Dangerous
    });
    for rule in RULES {
        let steps = steps_of(&rule.manual(&EN));
        let first = steps.first().map(command).unwrap_or_default();
        assert!(!first.contains("explain restore-backup"), "{}", rule.code);
    }
}

#[test]
fn a_member_joins_as_a_learner_where_the_release_can_promote_it() {
    for (version, is_learner) in [
        ("3.3.25", false),
        ("3.4.3", false),
        ("3.4.23", true),
        ("3.5.30", true),
        ("3.6.3", false),
        ("3.6.4", true),
    ] {
        for down in [1, 2] {
            let all = print_all(&on(platform("kubeadm"), cluster(3, down, version)), down == 2);
            let adds = |it: &Printed, step: &Step| it.is_procedure && runs("member add")(it, step);
            assert_of_steps(&all, adds, |printed, step, before| {
                let mut later = printed.steps[before.len()..].iter();
                let is_promoted = later.any(|step| command(step).contains("member promote"));
                command(step).contains("--learner") == is_learner && is_promoted == is_learner
            });
        }
    }
}
