//! The ports and certificates of k3s and RKE2, rebuilt with plain etcd: the client port serves only
//! gRPC, HTTP is on the loopback, and peers have their own CA.

use super::{Files, collect_both_ways, traces::logged_during};
use crate::{
    bare::{
        cluster::{Cluster, DATA},
        plan::Plan,
        tls::{Authority, GOOD},
    },
    base::dice::Dice,
    collector::analyze_isolated,
};

/// Starts three members from the files of a distribution, `k3s` or `rke2`. `exposes_metrics` is
/// its option `etcd-expose-metrics`.
fn start(distribution: &str, exposes_metrics: bool) -> Cluster {
    let mut cluster = Cluster::prepare(Plan::of("3.5.30").tls(), &mut Dice::new(52));
    let server = format!("/var/lib/rancher/{distribution}/server");
    let (tls, config) = (format!("{server}/tls/etcd"), format!("{server}/db/etcd/config"));
    let authorities = [
        (Authority::new("etcd-server-ca"), "server-ca", "server-client"),
        (Authority::new("etcd-peer-ca"), "peer-ca", "peer-server-client"),
    ];
    let initial = cluster.initial(cluster.members.len());
    for member in &mut cluster.members {
        let node = &member.node;
        let (name, own) = (node.name(), node.address());
        node.shell("rm -r /etc/etcd");
        let [clients, peers] = authorities.each_ref().map(|(authority, ca, file)| {
            let pair = authority.issue(name, own, GOOD);
            node.write(&format!("{tls}/{ca}.crt"), &authority.certificate());
            node.write(&format!("{tls}/{file}.crt"), &pair.certificate);
            node.write(&format!("{tls}/{file}.key"), &pair.key);
            format!(
                "  cert-file: {tls}/{file}.crt\n  client-cert-auth: true\n  \
                 key-file: {tls}/{file}.key\n  trusted-ca-file: {tls}/{ca}.crt"
            )
        });
        let exposed = if exposes_metrics { format!(",http://{own}:2381") } else { String::new() };
        let settings = format!(
            "advertise-client-urls: https://{own}:2379\n\
             client-transport-security:\n{clients}\n\
             data-dir: {DATA}\n\
             initial-advertise-peer-urls: https://{own}:2380\n\
             initial-cluster: {initial}\n\
             initial-cluster-state: new\n\
             listen-client-http-urls: https://127.0.0.1:2382\n\
             listen-client-urls: https://127.0.0.1:2379,https://{own}:2379\n\
             listen-metrics-urls: http://127.0.0.1:2381{exposed}\n\
             listen-peer-urls: https://127.0.0.1:2380,https://{own}:2380\n\
             name: {name}\n\
             peer-transport-security:\n{peers}\n"
        );
        node.write(&config, settings.as_bytes());
        member.unit.argv =
            vec!["/usr/local/bin/etcd".to_owned(), format!("--config-file={config}")];
    }
    cluster.members.iter_mut().for_each(|member| member.unit.start());
    cluster
}

/// Checks both kinds of bundle. Each other member must have `samples` of its metrics.
fn check(cluster: &Cluster, samples: usize) {
    let (bundles, lines) = logged_during(cluster, || collect_both_ways(&cluster.members[1].node));
    assert!(lines.is_empty(), "{lines:#?}");
    for (way, bundle) in bundles {
        let files = Files::of(&bundle);
        let empty: Vec<_> = files.0.iter().filter(|(_, text)| text.trim().is_empty()).collect();
        assert!(empty.is_empty(), "{way}: {empty:?}");
        assert_eq!(files.count("/http/version.json", "3.5.30"), 1, "{way}");
        assert_eq!(files.count("/http/health.json", "true"), 1, "{way}");
        let metrics = |name: &str| files.count(&format!("/metrics/{name}"), "has_leader 1");
        assert_eq!((metrics("1.prom"), metrics("2.prom")), (1, 1), "{way}");
        for other in [&cluster.members[0], &cluster.members[2]] {
            assert_eq!(metrics(&other.node.address().to_string()), samples, "{way}");
        }
        assert_eq!(files.count("/http/peer-clock-", "\"OK\":true"), 2, "{way}");
        let diagnosis = analyze_isolated(&bundle).0;
        assert_eq!(diagnosis["verdict"]["primary"], "healthy", "{way}: {diagnosis:#}");
        assert_eq!(diagnosis["cluster"]["healthy"], 3, "{way}: {diagnosis:#}");
    }
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn the_ports_of_k3s_give_no_empty_file_and_the_metrics_of_one_member() {
    check(&start("k3s", false), 0);
}

#[test]
#[ignore = "needs root; tests/run runs it"]
fn the_ports_of_rke2_with_exposed_metrics_give_those_of_all_members() {
    check(&start("rke2", true), 2);
}
