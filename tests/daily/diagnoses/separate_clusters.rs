//! Evidence that mixes two clusters gets no repair, no all-clear and no merged finding. A member
//! that has left its own cluster still gets its repair.

use etcd_triage::{
    analyze::{self, Choice, Evidence},
    diagnosis::{CheckResult, Code, Diagnosis, Readiness, Reply, Status},
    render,
    rules::{RULES, procedures::PROCEDURES},
    text::is_hostile,
    upgrade::{self, Release},
    words::{EN, LANGUAGES, Words},
};
use serde_json::{Value, json};

use crate::{analysis::read_files, fixtures::fixture, violations::violations};

/// A file of a bundle: its path, the command that printed it, and its text.
type File = (String, String, String);

const MORNING: &str = "2026-03-04T09:00:00Z";
const NOON: &str = "2026-03-04T12:00:00Z";

/// A cluster ID, and the name and peer URL of each member. Member IDs count up from the cluster's.
struct Cluster(u64, Vec<(String, String)>);

fn alone(id: u64, name: &str, peer: &str) -> Cluster {
    Cluster(id, vec![(name.to_owned(), format!("http://{peer}:2380"))])
}

fn control_plane() -> Cluster {
    alone(0xa0, "node-1", "10.0.0.1")
}

fn application() -> Cluster {
    Cluster(0xb0, (0..3).map(|n| (format!("kv-{n}"), format!("http://kv-{n}.kv:2380"))).collect())
}

fn on_hosts(id: u64, name: &str, net: u8) -> Cluster {
    let member = |n| (format!("{name}-{n}"), format!("http://10.0.{net}.{n}:2380"));
    Cluster(id, (1..=3).map(member).collect())
}

impl Cluster {
    /// Returns the answers of the first member, which `etcdctl` gets on `node`.
    fn answers(&self, node: &str, etcdctl: &str, is_full: bool) -> Vec<File> {
        let Self(id, members) = self;
        let header =
            format!(r#""header":{{"cluster_id":{id},"member_id":{},"raft_term":2}}"#, id + 1);
        let client = |peer: &str| peer.replace(":2380", ":2379");
        let listed = members.iter().zip(id + 1..).map(|((name, peer), id)| {
            json!({"ID": id, "name": name, "peerURLs": [peer], "clientURLs": [client(peer)]})
        });
        let alarms = format!(r#","alarms":[{{"memberID":{},"alarm":1}}]"#, id + 1);
        let health = members.iter().map(|(_, peer)| {
            format!("{} is healthy: successfully committed proposal: took = 2ms\n", client(peer))
        });
        let list = format!("{{{header},\"members\":{}}}\n", listed.collect::<Value>());
        let alarms = format!("{{{header}{}}}\n", if is_full { &alarms } else { "" });
        let file = |name: &str, command: &str, text: String| {
            (format!("nodes/{node}/etcdctl/{id}-{name}"), format!("{etcdctl} {command}"), text)
        };
        vec![
            file("members.json", "member list -w json", list),
            file("alarms.json", "alarm list -w json", alarms),
            file("health.txt", "endpoint health --cluster", health.collect()),
        ]
    }

    fn on(&self, node: &str) -> Vec<File> {
        self.answers(node, "etcdctl", false)
    }

    fn in_pod(&self, pod: &str, is_full: bool) -> Vec<File> {
        self.answers("node-1", &format!("kubectl -n shop exec {pod} -c etcd -- etcdctl"), is_full)
    }

    fn initial_cluster(&self) -> String {
        self.1.iter().map(|(name, peer)| format!("{name}={peer}")).collect::<Vec<_>>().join(",")
    }

    /// Returns the log of the first member's start.
    fn log(&self, path: &str, command: &str) -> Vec<File> {
        let head = r#""level":"info","ts":"2026-03-04T08:00:00.250Z","caller":"embed/etcd.go:1""#;
        let (id, (name, peer), all) =
            (self.0, self.1.first().expect("a member"), self.initial_cluster());
        let text = format!(
            "{{{head},\"msg\":\"starting an etcd server\",\"etcd-version\":\"3.5.30\",\
             \"name\":\"{name}\",\"initial-advertise-peer-urls\":[\"{peer}\"],\
             \"initial-cluster\":\"{all}\"}}\n\
             {{{head},\"msg\":\"starting local member\",\"local-member-id\":\"{:x}\",\
             \"cluster-id\":\"{id:x}\"}}\n",
            id + 1
        );
        vec![(format!("nodes/{path}"), command.to_owned(), text)]
    }

    /// Returns the manifest of the first member's static pod on node-1.
    fn manifest(&self) -> Vec<File> {
        const PATH: &str = "/etc/kubernetes/manifests/etcd.yaml";
        let (name, all) = (&self.1.first().expect("a member").0, self.initial_cluster());
        let yaml = format!(
            "apiVersion: v1\nkind: Pod\nmetadata:\n  name: etcd\nspec:\n  containers:\n  \
             - command:\n    - etcd\n    - --name={name}\n    - --initial-cluster={all}\n    \
             name: etcd"
        );
        let lines = yaml.lines().zip(1..).map(|(line, n)| format!("{PATH}:{n}:{line}\n"));
        let text = format!("file: manifest read 1772600000 {PATH}\n{}", lines.collect::<String>());
        vec![("nodes/node-1/host/definition.txt".to_owned(), "cat".to_owned(), text)]
    }
}

fn bundle(top: &str, time: &str, parts: &[Vec<File>]) -> Vec<(String, String)> {
    let files = parts.concat();
    let rows = files.iter().map(|(path, command, _)| {
        json!({"path": path, "kind": "etcdctl", "argv": command.split(' ').collect::<Vec<_>>(),
            "state": "collected", "exit_code": 0, "started": time})
    });
    let manifest = json!({"format": "etcd-triage/bundle/1.0", "collection": "1", "host": "node-1",
        "tool": {"name": "etcd-triage", "version": "0.3.0"}, "started": time, "finished": time,
        "rows": rows.collect::<Value>()});
    let texts = files.iter().map(|(path, _, text)| (format!("{top}/{path}"), text.clone()));
    texts.chain([(format!("{top}/manifest.json"), format!("{manifest:#}"))]).collect()
}

fn read(parts: &[Vec<File>]) -> Evidence {
    read_files(&bundle("bundle", NOON, parts))
}

fn node_with_pods(is_full: bool) -> Evidence {
    read(&[control_plane().on("node-1"), application().in_pod("kv-0", is_full)])
}

/// Returns the members of each cluster, if the evidence mixes several.
fn clusters_of(evidence: &Evidence) -> Vec<String> {
    let separate = analyze::judge(evidence, &EN).separate_clusters;
    let rows = separate.iter().flat_map(|separate| &separate.clusters);
    rows.map(|row| row.members.iter().map(|it| it.raw()).collect::<Vec<_>>().join(" ")).collect()
}

/// Returns the first page, the full report, Markdown and HTML, with single spaces between words.
fn reports(diagnosis: &Diagnosis, words: &Words) -> [String; 4] {
    [0, 1, 2, 3].map(|form| {
        let mut out = anstream::StripStream::new(Vec::new());
        match form {
            0 => render::text::write(diagnosis, words, 100, &mut out),
            1 => render::text::write_all(diagnosis, words, 100, &mut out),
            2 => render::markdown::write(diagnosis, words, &mut out),
            _ => render::html::write(diagnosis, words, &mut out),
        }
        .expect("memory takes all");
        let text = String::from_utf8(out.into_inner()).expect("a report is UTF-8");
        text.split_whitespace().collect::<Vec<_>>().join(" ")
    })
}

/// Returns the diagnosis with the answers to all questions that `analyze` takes.
fn whole_diagnosis(evidence: &Evidence) -> Diagnosis {
    let mut diagnosis = analyze::judge(evidence, &EN);
    let release = Release::read("3.6").expect("a release");
    diagnosis.upgrade = upgrade::check(&evidence.facts, &diagnosis, release, &EN);
    diagnosis.why = Some(analyze::why(evidence, &diagnosis, &EN));
    diagnosis.checklist = Some(analyze::checklist(evidence, &diagnosis, &EN));
    diagnosis
}

#[test]
fn two_sound_clusters_get_neither_an_alarm_nor_an_all_clear() {
    let diagnosis = whole_diagnosis(&node_with_pods(false));
    assert_eq!((diagnosis.verdict.status, diagnosis.findings.len()), (Status::Unknown, 0));
    assert_eq!(
        diagnosis.verdict.headline,
        "The evidence mixes 2 separate clusters: a0 (node-1) and b0 (kv-0, kv-1 and kv-2)."
    );
    assert_eq!(diagnosis.upgrade.map(|it| it.answer), Some(Readiness::CannotTell));
    let checks = diagnosis.checklist.expect("a checklist").checks;
    assert!(!checks.is_empty() && checks.iter().all(|it| it.result == CheckResult::NotChecked));
}

#[test]
fn the_alarm_of_one_cluster_is_reported_with_the_collection_of_each() {
    let diagnosis = analyze::judge(&node_with_pods(true), &EN);
    assert_eq!(diagnosis.verdict.status, Status::Outage);
    let [finding] = &diagnosis.findings[..] else { panic!("{:#?}", diagnosis.findings) };
    assert_eq!((finding.code, finding.members[0].raw()), (Code::DB_QUOTA_EXCEEDED, "kv-0"));
    let commands: Vec<_> = finding.steps.iter().filter_map(|it| it.command.as_deref()).collect();
    let of_pods = "etcd-triage collect --kubectl --kubectl-namespace shop --kubectl-selector \
                   'statefulset.kubernetes.io/pod-name in (kv-0)'";
    assert_eq!(commands, [of_pods, "etcd-triage collect"]);
}

#[test]
fn pods_outside_a_stateful_set_get_a_placeholder_for_their_selector() {
    let pods = alone(0xb0, "default", "localhost").in_pod("kv-5d8f7-x2x4k", true);
    let diagnosis = analyze::judge(&read(&[control_plane().on("node-1"), pods]), &EN);
    let step = &diagnosis.findings[0].steps[0];
    assert!(step.command.as_ref().is_some_and(|it| it.ends_with(" <SELECTOR>")), "{step:?}");
    assert!(step.step.ends_with(EN.mixed.selector), "{step:?}");
}

#[test]
fn no_report_and_no_page_has_a_command_for_either_cluster() {
    for evidence in [false, true].map(node_with_pods) {
        for (language, words) in LANGUAGES {
            let mut pages = Vec::from(reports(&analyze::judge(&evidence, words), words));
            pages.extend(RULES.iter().map(|rule| analyze::manual(rule, &evidence, words)));
            for (procedure, member) in
                PROCEDURES.iter().flat_map(|it| [(it, None), (it, Some("kv-1"))])
            {
                let choice = Choice { member, platform: None };
                pages.push(analyze::procedure(procedure, Some(&evidence), choice, words).unwrap());
            }
            for page in pages {
                let has = |words: &&str| page.contains(*words);
                assert!(["a0", "b0", "kv-2", "--kubectl-namespace shop"].iter().all(has), "{page}");
                let commands = ["etcdctl ", "etcdutl ", "systemctl ", "crictl ", "kubectl -n "];
                assert!(!commands.iter().any(has), "{language}: {page}");
            }
        }
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test reads the schema")]
fn the_json_follows_the_schema_and_a_spoiled_one_is_found() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/diagnosis.schema.json");
    let schema = serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap();
    let validator = jsonschema::validator_for(&schema).unwrap();
    let [_, (sound, page)] = [false, true].map(|is_full| {
        let diagnosis = whole_diagnosis(&node_with_pods(is_full));
        let (json, [page, ..]) = (json!(diagnosis), reports(&diagnosis, &EN));
        assert_eq!(validator.validate(&json).map_err(|error| error.to_string()), Ok(()));
        assert_eq!(violations(&json, &page), [""; 0]);
        (json, page)
    });
    for (pointer, spoiled) in [
        ("/findings/0/do/0/command", json!("etcdctl defrag")),
        ("/findings/0/do/0/step", json!("Raise the quota.")),
        ("/findings/0/confirm", json!(["etcdctl alarm list: NOSPACE"])),
        ("/upgrade/steps", json!(["Replace the binary."])),
        ("/verdict/primary", json!("healthy")),
        ("/members", json!([{"key": "node-1"}])),
        ("/separate_clusters/says", json!("There are others.")),
    ] {
        let mut report = sound.clone();
        *report.pointer_mut(pointer).expect(pointer) = spoiled;
        assert!(!violations(&report, &page).is_empty(), "{pointer} was spoiled unnoticed");
    }
}

#[test]
fn a_fault_of_one_cluster_is_not_gone_because_the_other_is_healthy() {
    let both = [control_plane().on("node-1"), application().in_pod("kv-0", true)];
    let old = read_files(&bundle("old", MORNING, &both));
    let new = read(&[control_plane().on("node-1")]);
    let changes = analyze::changes(&old, &new, &analyze::judge(&new, &EN), &EN).expect("times");
    assert_eq!([changes.fault.answer, changes.data.answer], [Reply::Unknown; 2]);
    assert_eq!(changes.fault.reason, "separate-clusters");
}

#[test]
fn a_cluster_that_does_not_answer_counts_by_its_settings_or_by_the_log_of_a_pod() {
    let pods = application().in_pod("kv-0", false);
    let stopped = read(&[control_plane().manifest(), pods]);
    assert_eq!(clusters_of(&stopped), ["kv-0 kv-1 kv-2", "node-1"]);
    let log = application().log("node-1/logs/etcd-pod.log", "kubectl -n shop logs kv-0 -c etcd");
    assert_eq!(clusters_of(&read(&[control_plane().on("node-1"), log])), ["node-1", "kv-0"]);
}

#[test]
fn the_timeline_still_has_the_events_of_the_logs() {
    let log = control_plane().log("node-1/journal/etcd.log", "journalctl -u etcd");
    let parts = [control_plane().on("node-1"), log, application().in_pod("kv-0", false)];
    let diagnosis = analyze::judge(&read(&parts), &EN);
    assert!(diagnosis.separate_clusters.is_some() && diagnosis.story.span.is_some());
}

#[test]
fn the_hosts_of_two_clusters_are_told_apart() {
    let evidence = read(&[on_hosts(0xa0, "db", 0).on("db-1"), on_hosts(0xb0, "mq", 1).on("mq-1")]);
    assert_eq!(clusters_of(&evidence), ["db-1 db-2 db-3", "mq-1 mq-2 mq-3"]);
}

#[test]
fn a_member_that_was_started_alone_or_moved_is_no_second_cluster() {
    let cluster = || on_hosts(0xa0, "db", 0);
    let second = || alone(0xb0, "db-2", "10.0.0.2").on("db-2");
    let first_log = cluster().log("db-1/journal/etcd.log", "journalctl -u etcd");
    for (case, parts) in [
        ("its listed address", vec![cluster().on("db-1"), second()]),
        (
            "default settings",
            vec![cluster().on("db-1"), alone(0xb0, "default", "localhost").on("db-2")],
        ),
        ("each alone", vec![alone(0xc0, "db-1", "10.0.0.1").on("db-1"), second(), first_log]),
        (
            "a new address",
            vec![control_plane().on("node-1"), alone(0, "node-1", "10.0.9.9").manifest()],
        ),
    ] {
        assert_eq!(clusters_of(&read(&parts)), [""; 0], "{case}");
    }
}

#[test]
fn a_cluster_that_was_restored_on_other_hosts_is_no_second_cluster() {
    let before = bundle("before", MORNING, &[on_hosts(0xa0, "db", 0).on("db-1")]);
    let after = bundle("after", NOON, &[on_hosts(0xb0, "new", 1).on("new-1")]);
    assert_eq!(clusters_of(&read_files(&[before, after].concat())), [""; 0]);
}

#[test]
fn members_that_were_each_restored_alone_keep_their_repair() {
    let diagnosis = fixture("live-restored-each-alone-3.5.16");
    assert_eq!(diagnosis.separate_clusters, None);
    let mut commands = diagnosis.findings[0].steps.iter().filter_map(|it| it.command.as_deref());
    assert!(commands.any(|command| command.starts_with("etcd-triage explain re")));
}

#[test]
fn hostile_names_stay_text() {
    let name = "kv\u{1b}[2J\u{202e}<script>'$(id)-0";
    let pods = alone(0xb0, name, "kv").in_pod(name, true);
    let evidence = read(&[control_plane().on("node-1"), pods]);
    assert_eq!(clusters_of(&evidence).len(), 2);
    let pages = reports(&analyze::judge(&evidence, &EN), &EN);
    assert!(pages.iter().all(|page| !page.contains(is_hostile) && !page.contains("pod-name in")));
    assert!(!pages[3].contains("<script>'"));
}
