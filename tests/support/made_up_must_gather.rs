//! A made-up must-gather of a healthy cluster, with the proportions of a real one: two thirds
//! belong to other components, a sixth are logs of etcd's neighbours, and 2 % are etcd's own logs.

use std::fmt::Write;

/// The folder that a must-gather names after its image.
pub(crate) const TOP: &str = "must-gather.local/example-must-gather-sha256-5f0c8a31";

/// The control plane nodes.
pub(crate) const NODES: [&str; 3] = ["master-0", "master-1", "master-2"];

/// The logs cover this many seconds from 09:00.
const SECONDS: u64 = 3000;

/// A generator of numbers that keep the texts from compressing better than real ones do.
struct Numbers(u64);

impl Numbers {
    fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        self.0 >> 24
    }
}

fn clock(second: u64) -> String {
    format!("09:{:02}:{:02}", second / 60, second % 60)
}

/// Returns a line of klog behind the kubelet's timestamp.
pub(crate) fn klog(second: u64, level: char, message: &str) -> String {
    let time = clock(second);
    format!("2026-03-02T{time}.204117302Z {level}0302 {time}.204102      18 {message}\n")
}

/// Returns an event about a pod, as an item of a list in YAML.
pub(crate) fn event(second: u64, pod: &str, message: &str, id: u64) -> String {
    let time = format!("\"2026-03-02T{}Z\"", clock(second));
    format!(
        "- apiVersion: v1\n  count: 1\n  eventTime: null\n  firstTimestamp: {time}\n  \
         involvedObject:\n    apiVersion: v1\n    kind: Pod\n    name: {pod}\n    uid: {id:x}\n  \
         kind: Event\n  lastTimestamp: {time}\n  message: {message}\n  metadata:\n    \
         creationTimestamp: {time}\n    name: {pod}.{id:x}\n    resourceVersion: \"{second}\"\n  \
         reason: Updated\n  reportingComponent: \"\"\n  reportingInstance: \"\"\n  source:\n    \
         component: kubelet\n  type: Normal\n"
    )
}

/// Returns `count` parts, each made for its second.
fn spread(count: u64, mut part: impl FnMut(u64, u64) -> String) -> String {
    (0..count).map(|n| part(n, n * SECONDS / count)).collect()
}

/// Returns a log in which every `step`-th line is about a connection to etcd.
fn log(lines: u64, step: u64, numbers: &mut Numbers) -> String {
    spread(lines, |n, second| {
        let (id, took) = (numbers.next(), numbers.next() % 900);
        let message = if n % step == step - 1 {
            format!("client.go:360] sending update to cc {id:x}: https://10.8.0.1{}:2379", n % 3)
        } else {
            format!(
                "httplog.go:89] verb=\"GET\" URI=\"/apis/apps/v1/namespaces/team-{}/deployments\" \
                 latency=\"{took}ms\" userAgent=\"operator/v0.0.0\" id=\"{id:x}\" resp=200",
                n % 17
            )
        };
        klog(second, 'I', &message)
    })
}

fn etcd_log(lines: u64, numbers: &mut Numbers) -> String {
    spread(lines, |n, second| {
        let (time, took) = (format!("2026-03-02T{}.204Z", clock(second)), numbers.next() % 90);
        format!(
            "{time} {{\"level\":\"info\",\"ts\":\"{time}\",\"caller\":\"mvcc/kvstore_compaction.go:57\",\
             \"msg\":\"finished scheduled compaction\",\"compact-revision\":{n},\"took\":\"{took}ms\",\
             \"hash\":{}}}\n",
            numbers.next()
        )
    })
}

fn objects(count: u64, numbers: &mut Numbers) -> String {
    let mut text = String::from("---\napiVersion: v1\nitems:\n");
    for n in 0..count {
        let (id, sum) = (numbers.next(), numbers.next());
        let _ = write!(
            text,
            "- apiVersion: v1\n  kind: Setting\n  metadata:\n    name: setting-{n}\n    uid: {id:x}\n    \
             labels:\n      example.com/managed-by: operator\n  spec:\n    checksum: {sum:x}\n    \
             description: The operator restores this setting if it is changed by hand.\n"
        );
    }
    text
}

/// Returns what etcdctl says of the three members, by file name.
fn answers() -> [(&'static str, String); 4] {
    let list = |row: fn(usize, &str) -> String| {
        NODES.iter().enumerate().map(|(n, node)| row(n, node)).collect::<Vec<_>>().join(",")
    };
    let members = list(|n, node| {
        format!(
            r#"{{"ID":70{n},"name":"{node}","peerURLs":["https://10.8.0.1{n}:2380"],"clientURLs":["https://10.8.0.1{n}:2379"]}}"#
        )
    });
    let health = list(|n, _| {
        format!(r#"{{"endpoint":"https://10.8.0.1{n}:2379","health":true,"took":"9ms"}}"#)
    });
    let status = list(|n, _| {
        format!(
            r#"{{"Endpoint":"https://10.8.0.1{n}:2379","Status":{{"header":{{"cluster_id":99,"member_id":70{n},"revision":4200,"raft_term":8}},"version":"3.5.21","dbSize":90000000,"leader":700,"raftIndex":4700,"raftTerm":8,"raftAppliedIndex":4700,"dbSizeInUse":70000000}}}}"#
        )
    });
    [
        ("member_list", format!(r#"{{"header":{{"cluster_id":99}},"members":[{members}]}}"#)),
        ("endpoint_health", format!("[{health}]")),
        ("endpoint_status", format!("[{status}]")),
        ("alarm_list", "{}".to_owned()),
    ]
}

/// Returns the paths and texts of a must-gather, whose size grows with `size`.
pub(crate) fn files(size: u64) -> Vec<(String, String)> {
    let (numbers, mut files) = (&mut Numbers(size), Vec::new());
    let mut add = |path: String, text: String| files.push((format!("{TOP}/{path}"), text));
    for (name, text) in answers() {
        add(format!("etcd_info/{name}.json"), text + "\n");
    }
    let pod_log = |space: &str, pod: &str, name: &str| {
        format!("namespaces/openshift-{space}/pods/{pod}/{name}/{name}/logs/current.log")
    };
    for node in NODES {
        add(pod_log("etcd", &format!("etcd-{node}"), "etcd"), etcd_log(20 * size, numbers));
        for space in ["kube-apiserver", "apiserver", "oauth-apiserver", "etcd-operator"] {
            add(pod_log(space, &format!("{space}-{node}"), space), log(25 * size, 6, numbers));
        }
    }
    for space in ["etcd", "etcd-operator", "kube-apiserver", "apiserver", "oauth-apiserver"] {
        let events = spread(4 * size, |n, second| {
            event(second, space, &format!("Updated ConfigMap/{space}-{n}"), numbers.next())
        });
        let folder = format!("namespaces/openshift-{space}/core");
        add(format!("{folder}/events.yaml"), format!("---\napiVersion: v1\nitems:\n{events}"));
        add(format!("{folder}/pods.yaml"), objects(8 * size, numbers));
        add(format!("{folder}/secrets.yaml"), objects(40 * size, numbers));
    }
    for unit in ["kubelet", "crio"] {
        let journal = spread(160 * size, |n, second| {
            let pod = if n % 16 == 0 { "etcd-master-0" } else { "router-7f9c" };
            format!(
                "Mar 02 {}.204117 master-0 {unit}[1354]: level=info msg=\"Checked the status of \
                 container {:x}{:x} of pod {pod}\" name=/runtime.v1.RuntimeService/ContainerStatus\n",
                clock(second),
                numbers.next(),
                numbers.next()
            )
        });
        add(format!("host_service_logs/masters/{unit}_service.log"), journal);
    }
    for n in 0..6 * size {
        let (space, pod) = (format!("component-{}", n % 50), format!("pod-{n}"));
        add(pod_log(&space, &pod, "main"), log(200, u64::MAX, numbers));
        add(format!("namespaces/openshift-{space}/pods/{pod}/{pod}.yaml"), objects(40, numbers));
    }
    for n in 0..23 * size {
        let path = format!("cluster-scoped-resources/example.com/settings/setting-{n}.yaml");
        add(path, objects(55, numbers));
    }
    files
}
