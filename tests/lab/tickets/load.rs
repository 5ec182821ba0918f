//! Tickets in which a client of the API server writes or reads too much.

use std::{fs, path::Path, time::Duration};

use super::site::{Site, controller, wait};
use crate::cluster::DATA;

const QUOTA_16_MIB: &str = "--quota-backend-bytes=16777216";
const QUOTA_64_MIB: &str = "--quota-backend-bytes=67108864";

fn await_alarm(site: &Site) {
    site.hosts.await_that("the alarm NOSPACE", || {
        String::from_utf8_lossy(&site.hosts.run_etcdctl(0, "alarm list").stdout).contains("NOSPACE")
    });
    wait(15);
}

/// Keeps a snapshot, cp3's data directory, and the figures that an analysis of them must find.
fn keep_database(site: &Site, ticket: &str, truth: &str) {
    let (hosts, node) = (&site.hosts, &site.hosts.nodes[2]);
    let status = hosts.etcdctl_stdout(2, "endpoint status -w json");
    let keys = "get / --prefix --keys-only | grep . | cut -d/ -f-3 | sort | uniq -c | sort -rn";
    let keys = hosts.etcdctl_stdout(2, keys);
    let requests = hosts.network.client().shell("grep -s . /run/events /run/rewrite || true");
    hosts.etcdctl_stdout(2, "snapshot save /tmp/snapshot.db");
    hosts.stop(2);
    node.shell(&format!("tar -C {DATA} -cf /tmp/data-dir.tar --sparse member"));
    let kept = |name: &str| site.folder.join(format!("files/{ticket}-{name}"));
    for name in ["snapshot.db", "data-dir.tar"] {
        fs::copy(node.path("/tmp").join(name), kept(name)).expect("a file can be kept");
    }
    let figures = format!(
        "{truth}\n\nStatus of cp3:\n{status}\nLive keys:\n{keys}\n\
         Successful writes of the last client of each kind:\n{requests}"
    );
    fs::write(kept("figures.txt"), figures).expect("the figures can be kept");
}

pub(super) fn quota_filled_by_events(folder: &Path) {
    let site = Site::with_flags(folder, &[QUOTA_16_MIB], &[]);
    let writer = controller(&site.hosts, "events 3000 100000");
    await_alarm(&site);
    let truth = "order-operator filled the quota of 16 MiB, which all members share, with events \
                 of 3 kB in the namespace shop, and keeps trying";
    site.collect_also_with_kubectl("quota-events", truth);
    drop(writer);
    keep_database(&site, "quota-events", truth);
}

pub(super) fn quota_filled_by_one_config_map(folder: &Path) {
    let site = Site::with_flags(folder, &[QUOTA_64_MIB], &[]);
    let writer = controller(&site.hosts, "rewrite 700000 400");
    await_alarm(&site);
    let truth = "price-sync filled the quota of 64 MiB with old revisions of the ConfigMap \
                 shop/prices (700 kB, twice a second), and keeps trying";
    site.collect_also_with_kubectl("quota-configmap", truth);
    drop(writer);
    keep_database(&site, "quota-configmap", truth);
}

pub(super) fn compaction_off(folder: &Path) {
    let site = Site::with_flags(folder, &[QUOTA_64_MIB], &["--etcd-compaction-interval=0"]);
    let fast = controller(&site.hosts, "rewrite 300000 200");
    site.hosts.await_that("three quarters of the quota in use", || {
        site.metric(0, "etcd_mvcc_db_total_size_in_bytes") > 51e6
    });
    drop(fast);
    let slow = controller(&site.hosts, "rewrite 40000 1000");
    wait(15);
    let truth = "the API server has --etcd-compaction-interval=0; price-sync rewrites the ConfigMap \
                 shop/prices (300 kB at first, now 40 kB a second); about 80 % of the quota of \
                 64 MiB is used, and it is full in about five minutes";
    site.collect_also_with_kubectl("no-compaction", truth);
    drop(slow);
    keep_database(&site, "no-compaction", truth);
}

pub(super) fn large_lists(folder: &Path) {
    let site = Site::start(folder);
    let mut writer = controller(&site.hosts, "events 4000 1600");
    assert!(writer.await_end(Duration::from_secs(300)), "the events were not written in time");
    let _reader = controller(&site.hosts, "lists");
    wait(40);
    let truth = "event-exporter, on another host, lists 3,200 events of 4 kB without a limit, \
                 four at a time, through cp1's API server";
    site.collect_also_with_kubectl("lists", truth);
}
