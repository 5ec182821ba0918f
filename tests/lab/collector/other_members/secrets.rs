//! Secrets in the flags of other members and of an API server stay out of the bundle.

use super::{Files, collect_both_ways};
use crate::{
    bare::{cluster::Cluster, plan::Plan, task::Task},
    base::dice::Dice,
    collector::run_collect,
};

/// Every planted secret begins with this.
const SECRET: &str = "Hush7";

/// Flags that etcd accepts and does not use here. Only the other members have them.
const OF_MEMBERS: [(&str, &str); 2] = [
    ("discovery-proxy", "http://ops:Hush7proxy@proxy.example:3128"),
    ("experimental-distributed-tracing-address", "traces.example:4317/?token=Hush7traces"),
];

/// Starts a process with the name and the flags of an API server on the first member's host.
fn start_api_server(cluster: &Cluster) -> Task {
    let (node, program) = (&cluster.members[0].node, "/usr/local/bin/kube-apiserver");
    node.write(program, b"#!/bin/sh\nsleep 600\n");
    node.must(&["chmod", "0755", program]);
    let with_login = cluster.url(1).replace("://", "://kube:Hush7servers@");
    let servers = format!("--etcd-servers={},{with_login}", cluster.url(0));
    let argv = [
        program,
        &servers,
        "--etcd-cafile=/etc/etcd/pki/ca.crt",
        "--etcd-certfile=/etc/etcd/pki/etcd.crt",
        "--etcd-keyfile=/etc/etcd/pki/etcd.key",
        "--etcd-password=Hush7etcd",
        "--oidc-client-secret",
        "Hush7oidc",
        "--vendor-licence=Hush7licence",
    ];
    Task::start(node, &argv, &[], Box::new(|_, _, _| {}), Box::new(|_| {}))
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn secrets_and_masked_names_of_other_members_and_of_an_api_server_stay_out_of_the_bundle() {
    let mut cluster = Cluster::prepare(Plan::of("3.5.16").tls(), &mut Dice::new(53));
    for member in &mut cluster.members[1..] {
        OF_MEMBERS.iter().for_each(|(flag, value)| member.unit.set(flag, value));
    }
    cluster.members.iter_mut().for_each(|member| member.unit.start());
    cluster.await_all();
    let _api_server = start_api_server(&cluster);
    let node = &cluster.members[0].node;
    let url = format!("{}/debug/vars", cluster.url(1));
    let served = node.must(&[&["curl", "-s", &url][..], cluster.curl_tls()].concat());
    assert_eq!(
        served.matches(SECRET).count(),
        OF_MEMBERS.len(),
        "etcd serves its secrets: {served}"
    );
    let assert_no_secret = |way: &str, files: &Files| {
        assert_eq!(files.count("/http/vars-", "--discovery-proxy"), 2, "{way}");
        assert_eq!(files.count("/host/kube-apiserver-flags.txt", "--etcd-servers"), 1, "{way}");
        assert_eq!(files.holding(SECRET), [""; 0], "{way}");
    };
    for (way, bundle) in collect_both_ways(node) {
        assert_no_secret(way, &Files::of(&bundle));
    }
    let flags = ["--interval", "1s", "--redact", "hosts,names,ips", "--map", "/tmp/names.map"];
    let masked = Files::of(&run_collect(node, &flags).1);
    assert_no_secret("masked", &masked);
    for member in &cluster.members {
        let name = member.node.name();
        let lines = masked.0.iter().flat_map(|(path, text)| text.lines().chain([path.as_str()]));
        let named: Vec<&str> =
            lines.filter(|line| line.split(name).skip(1).any(ends_word)).collect();
        assert_eq!(named, [""; 0], "{name}");
        assert_eq!(masked.holding(&member.node.address().to_string()), [""; 0], "{name}");
    }
}

/// Whether the text before `rest` was a whole word, unlike `etcd-c` in `etcd-certfile`.
fn ends_word(rest: &str) -> bool {
    !rest.starts_with(|c: char| c.is_ascii_alphabetic())
}
