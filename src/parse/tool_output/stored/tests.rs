//! Tests for pods as users send them: complete, in lists, on one line, truncated, and surrounded by
//! other text.

use super::*;
use crate::{
    bundle::Source,
    parse::tool_output::{Container, RunState, ToolOutput},
    text::Untrusted,
};

/// Returns the pods, and the lines that other parsers also see.
fn read(text: &str) -> (Vec<Pod>, Vec<&str>) {
    let source = Source::new("pod.yaml");
    let (mut pods, mut found, mut others) = (Pods::default(), Vec::new(), Vec::new());
    for (number, text) in (1..).zip(text.lines()) {
        if pods.line(source.line(number, text)) == Visibility::All {
            others.push(text.trim());
        }
        found.extend(std::iter::from_fn(|| pods.take()));
    }
    pods.finish();
    found.extend(std::iter::from_fn(|| pods.take()));
    (found, others)
}

fn one(text: &str) -> (Pod, Container) {
    let [pod]: [Pod; 1] = read(text).0.try_into().unwrap();
    let quoted = pod.container.as_ref().unwrap();
    assert!(text.contains(quoted.quote.excerpt().raw()), "{quoted:?}");
    let ToolOutput::Container(container) = quoted.value.clone() else { panic!("{pod:?}") };
    (pod, *container)
}

fn words(pod: &Pod) -> Vec<&str> {
    pod.lines.iter().map(crate::bundle::OwnedLine::text).collect()
}

const YAML: &str = r#"apiVersion: v1
kind: Pod
metadata:
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://10.0.0.11:2379
  name: etcd-master-1
  namespace: kube-system
spec:
  containers:
  - command:
    - etcd
    - --advertise-client-urls=https://10.0.0.11:2379
    - --data-dir=/var/lib/etcd
    - --name=master-1
    image: registry.k8s.io/etcd:3.5.15-0
    livenessProbe:
      httpGet:
        path: /health?exclude=NOSPACE&serializable=true
    name: etcd
  nodeName: master-1
  tolerations:
  - effect: NoExecute
    operator: Exists
status:
  conditions:
  - lastTransitionTime: "2026-11-22T16:07:49Z"
    message: 'containers with unready status: [etcd]'
    type: Ready
  containerStatuses:
  - containerID: containerd://1a2b
    image: registry.k8s.io/etcd:3.5.15-0
    lastState:
      terminated:
        containerID: containerd://0f1e
        exitCode: 1
        finishedAt: "2026-11-22T16:07:47Z"
        message: |
          {"level":"info","ts":"2026-11-22T16:07:46.1Z","msg":"starting"}
          {"level":"fatal","ts":"2026-11-22T16:07:47.1Z","msg":"discovery failed"}
        reason: Error
        startedAt: "2026-11-22T16:07:40Z"
    name: etcd
    ready: false
    restartCount: 7
    state:
      waiting:
        message: back-off 5m0s restarting failed container=etcd
          pod=etcd-master-1_kube-system(77)
        reason: CrashLoopBackOff
  hostIP: 10.0.0.11
"#;

#[test]
fn yaml_gives_the_state_termination_and_last_log_lines() {
    let (pod, container) = one(YAML);
    let ended = container.ended.unwrap();
    assert_eq!(
        (container.run, container.restarts, container.ready),
        (RunState::Down, Some(7), Some(false))
    );
    assert_eq!((ended.exit_code, ended.quote.citation().line()), (Some(1), 35));
    assert_eq!(ended.at.unwrap().0.instant().unwrap().to_string(), "2026-11-22T16:07:47Z");
    let names =
        [container.name, container.namespace, container.node, container.member, container.reason];
    let names = names.map(|name| name.unwrap().raw().to_owned());
    assert_eq!(names, ["etcd-master-1", "kube-system", "master-1", "master-1", "CrashLoopBackOff"]);
    assert_eq!(
        pod.flags.as_ref().unwrap().value.data_dir.as_ref().map(Untrusted::raw),
        Some("/var/lib/etcd")
    );
    let [first, fatal, waits] = words(&pod).try_into().unwrap();
    assert!(
        first.starts_with("{\"level\":\"info\"") && fatal.ends_with("\"discovery failed\"}"),
        "{first}\n{fatal}"
    );
    assert_eq!(
        waits,
        "back-off 5m0s restarting failed container=etcd pod=etcd-master-1_kube-system(77)"
    );
}

#[test]
fn only_the_image_of_a_container_spec_reaches_other_parsers() {
    let (_, others) = read(YAML);
    assert!(
        others.contains(&"image: registry.k8s.io/etcd:3.5.15-0")
            && others.contains(&"nodeName: master-1")
    );
    assert!(
        !others.iter().any(|line| line.contains("NOSPACE") || line.contains("discovery")),
        "{others:?}"
    );
}

#[test]
fn the_last_log_lines_of_a_recovered_container_are_dropped() {
    let state = YAML.split_once("    state:\n").unwrap().0;
    let well = state.replace("ready: false", "ready: true")
        + "    state:\n      running:\n        startedAt: \"2026-11-22T16:08:00Z\"\n";
    let (pod, container) = one(&well);
    assert_eq!(
        (container.run, container.ready, pod.lines.len()),
        (RunState::Running, Some(true), 0)
    );
    assert_eq!(container.since.unwrap().0.instant().unwrap().to_string(), "2026-11-22T16:08:00Z");
    assert_eq!(one(&well.replace("ready: true", "ready: false")).0.lines.len(), 2);
}

#[test]
fn escaped_strings_are_split_into_lines_wherever_yaml_wrapped_them() {
    let (before, rest) = YAML.split_once("message: |\n").unwrap();
    let after = rest.split_once("        reason: Error").unwrap().1;
    let string = "message: \"torn\\n{\\\"level\\\":\\\"fatal\\\",\\\"msg\\\":\\\"discovery\n          failed\\\"}\\n\"\n        reason: Error";
    let (pod, container) = one(&format!("{before}{string}{after}"));
    assert_eq!(
        words(&pod).get(..2),
        Some(["torn", "{\"level\":\"fatal\",\"msg\":\"discovery failed\"}"].as_slice())
    );
    assert_eq!(container.restarts, Some(7));
    let line = pod.lines.get(1).unwrap().line().quote();
    assert_eq!(line.excerpt().raw(), "{\\\"level\\\":\\\"fatal\\\",\\\"msg\\\":\\\"discovery");
}

const JSON: &str = r##"{
    "apiVersion": "v1",
    "items": [
        {
            "kind": "Pod",
            "metadata": {
                "name": "etcd-master-1",
                "namespace": "openshift-etcd"
            },
            "spec": {
                "containers": [
                    {
                        "command": [
                            "/bin/sh",
                            "-c",
                            "#!/bin/sh\nexec etcd --name=x"
                        ],
                        "image": "quay.example/release@sha256:0011",
                        "name": "etcd"
                    }
                ],
                "nodeName": "master-1"
            },
            "status": {
                "containerStatuses": [
                    {
                        "name": "etcd",
                        "state": {
                            "terminated": {
                                "exitCode": 137,
                                "reason": "OOMKilled",
                                "message": "{\"level\":\"warn\",\"msg\":\"a\"}\n{\"level\":\"warn\",\"msg\":\"b\"}\n",
                                "finishedAt": "2026-11-22T16:07:47Z"
                            }
                        },
                        "lastState": {},
                        "ready": false,
                        "restartCount": 2
                    },
                    {
                        "name": "etcd-metrics",
                        "state": {
                            "running": {
                                "startedAt": "2026-11-22T10:00:00Z"
                            }
                        },
                        "ready": true,
                        "restartCount": 0
                    }
                ]
            }
        }
    ],
    "kind": "List"
}
"##;

#[test]
fn pretty_printed_and_compact_json_give_the_same_result() {
    let packed: String = JSON.lines().map(str::trim).collect::<String>().replace("\": ", "\":");
    for text in [JSON, &packed] {
        let (pod, container) = one(text);
        let ended = container.ended.unwrap();
        assert_eq!(
            (container.run, ended.oom_killed, ended.exit_code, container.restarts),
            (RunState::Down, true, Some(137), Some(2))
        );
        assert_eq!((container.node.unwrap().raw(), container.member), ("master-1", None));
        let own: Vec<&str> =
            words(&pod).into_iter().filter(|line| line.contains("level")).collect();
        assert_eq!(
            own,
            ["{\"level\":\"warn\",\"msg\":\"a\"}", "{\"level\":\"warn\",\"msg\":\"b\"}"]
        );
        assert!(ended.quote.excerpt().raw().ends_with("\"OOMKilled\"") || text == JSON);
    }
    let brackets = |others: &[&str]| {
        others
            .iter()
            .flat_map(|line| line.chars())
            .fold(0, |sum, c| sum + i32::from(c == '{') - i32::from(c == '}'))
    };
    assert_eq!(brackets(&read(JSON).1), 0);
}

#[test]
fn a_list_has_many_pods_and_a_copied_part_one() {
    let item = |n: u8| {
        let pod = YAML.replace("master-1", &format!("master-{n}"));
        let lines =
            pod.lines().filter(|line| !line.starts_with("kind") && !line.starts_with("apiVersion"));
        lines
            .enumerate()
            .map(|(at, line)| format!("{}{line}\n", if at == 0 { "- " } else { "  " }))
            .collect::<String>()
    };
    let list = format!(
        "apiVersion: v1\nitems:\n{}{}{}kind: List\nmetadata:\n  resourceVersion: \"\"\n",
        item(1),
        item(2),
        item(3)
    );
    let nodes: Vec<_> =
        read(&list).0.iter().map(|pod| pod.node.as_ref().unwrap().raw().to_owned()).collect();
    assert_eq!(nodes, ["master-1", "master-2", "master-3"]);
    let part = YAML.split_once("  containerStatuses:\n").unwrap().1;
    let (pod, container) = one(&format!("  containerStatuses:\n{part}That is all we have.\n"));
    assert_eq!((container.run, container.restarts, pod.lines.len()), (RunState::Down, Some(7), 3));
    let state = part.split_once("    lastState:\n").unwrap().1;
    assert_eq!(one(&format!("    lastState:\n{state}")).1.restarts, Some(7));
}

#[test]
fn log_lines_in_a_description_are_kept_only_if_the_container_is_not_ready() {
    let text = "Name:         etcd-master-1\nNode:         master-1/10.0.0.11\nContainers:\n  etcd:\n    State:          Running\n      Started:      Sun, 22 Nov 2026 16:08:00 +0000\n    Last State:     Terminated\n      Reason:       Error\n      Message:      torn\n{\"level\":\"fatal\",\"msg\":\"discovery failed\"}\n\n      Exit Code:    1\n    Ready:          False\n    Restart Count:  7\n";
    let (pods, others) = read(text);
    let [pod]: [Pod; 1] = pods.try_into().unwrap();
    assert_eq!(
        (words(&pod), pod.node.as_ref().map(Untrusted::raw)),
        (vec!["torn", "{\"level\":\"fatal\",\"msg\":\"discovery failed\"}"], Some("master-1"))
    );
    assert!(
        others.contains(&"Exit Code:    1") && !others.iter().any(|line| line.contains("fatal"))
    );
    assert!(read(&text.replace("Ready:          False", "Ready:          True")).0.is_empty());
}

#[test]
fn other_objects_logs_and_truncated_json_are_left_to_other_parsers() {
    let map = "apiVersion: v1\nkind: ConfigMap\ndata:\n  message: |\n    etcdserver: no space\n  state: x\n";
    let log = "{\"level\":\"warn\",\"msg\":\"containerStatuses\"}\n2026-11-22 22:14:33.000001 I | etcdserver: starting\n";
    for text in [
        map,
        log,
        "{\n\"header\": {\n\"cluster_id\": 7\n}\n}\n",
        "kind: of slow\n\nName: a\n  Message: b\n",
    ] {
        let (pods, others) = read(text);
        assert_eq!((pods.len(), others.len()), (0, text.lines().count()), "{text}");
    }
    let truncated = JSON.replace("\"OOMKilled\",", "\"OOMKil");
    assert!(read(&truncated).1.len() > 20);
}
