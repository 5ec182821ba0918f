//! Checks how metrics become signals.

use std::collections::BTreeMap;

use etcd_triage::recording::{
    Sample, Signal,
    metrics::{Columns, member_id_of_scrape, sample_of_scrape},
};

const BUCKETS: &str = "etcd_disk_wal_fsync_duration_seconds_bucket";

/// Adds a series with labels like `instance=a job=b` and times in seconds.
fn add(columns: &mut Columns, name: &str, labels: &str, points: &[(i64, f64)]) {
    let pairs = labels.split(' ').filter_map(|pair| pair.split_once('='));
    let labels: BTreeMap<_, _> =
        pairs.chain([("__name__", name)]).map(|(a, b)| (a.to_owned(), b.to_owned())).collect();
    columns.add(&labels, points.iter().map(|(secs, value)| (secs * 1000, *value)));
}

fn values(samples: &[Sample], signal: Signal) -> Vec<Option<i64>> {
    samples.iter().map(|sample| sample.get(signal)).collect()
}

#[test]
fn a_scrape_is_summed_over_peers_and_a_metric_with_two_names_counts_once() {
    let text = format!(
        "{BUCKETS}{{le=\"8e-03\"}} 90\n{BUCKETS}{{le=\"+Inf\"}} 100\n\
         etcd_mvcc_put_total 5\netcd_debugging_mvcc_put_total 5\netcd_debugging_mvcc_range_total 6\n\
         etcd_network_peer_round_trip_time_seconds_sum{{To=\"a\"}} 0.25\n\
         etcd_network_peer_round_trip_time_seconds_sum{{To=\"b\"}} 0.5\n\
         etcd_network_active_peers{{Local=\"c\",Remote=\"a\"}} 1\n\
         etcd_server_id{{server_id=\"8e9e05c52164694d\"}} 1\n\
         etcd_server_proposals_pending NaN\netcd_server_slow_apply_total 12"
    );
    let sample = sample_of_scrape(&text, 0);
    let known: Vec<_> = Signal::ALL
        .iter()
        .filter_map(|it| Some(format!("{}={}", it.name(), sample.get(*it)?)))
        .collect();
    assert_eq!(
        known.join(" "),
        "fsyncs=100 fsyncs_over_8ms=10 round_trip_us=750000 active_peers=1 peer_disconnects=0 peer_send_failures=0 ranges=6 puts=5"
    );
    assert_eq!(member_id_of_scrape(&text).as_deref(), Some("8e9e05c52164694d"));
}

#[test]
fn a_member_gets_the_busiest_disk_of_its_host_and_other_processes_are_left_out() {
    let mut columns = Columns::default();
    let (etcd, node) = ("instance=10.0.0.1:2379 job=etcd", "instance=10.0.0.1:9100 job=node");
    add(&mut columns, BUCKETS, &format!("{etcd} le=+Inf"), &[(10, 1.0), (20, 2.0), (30, 3.0)]);
    add(&mut columns, BUCKETS, "instance=10.0.0.1:2379 job=twice le=+Inf", &[(12, 1.0), (22, 2.0)]);
    add(&mut columns, "up", node, &[(10, 0.0), (20, 0.0)]);
    for (device, rate) in [("sda", 0.1), ("sdb", 0.5)] {
        let points = [5, 15, 25].map(|secs| (secs, secs as f64 * rate));
        add(
            &mut columns,
            "node_disk_io_time_seconds_total",
            &format!("{node} device={device}"),
            &points,
        );
    }
    let [(header, samples)] = &columns.into_recordings()[..] else { panic!("one member") };
    assert_eq!((header.step_ms, header.device.as_deref()), (10_000, Some("sdb")));
    assert_eq!(values(samples, Signal::Fsyncs), [Some(1), Some(2), Some(3)]);
    assert_eq!(values(samples, Signal::DiskBusyMs), [Some(5000), Some(10_000), None]);
    assert_eq!(values(samples, Signal::Up), [None; 3]);
}

#[test]
fn a_pod_stays_one_member_when_its_address_changes() {
    let mut columns = Columns::default();
    for (address, start) in [("10.1.0.7", 100), ("10.1.0.9", 0)] {
        let labels = format!("instance={address}:2379 pod=etcd-0 namespace=shop");
        add(&mut columns, "etcd_server_has_leader", &labels, &[(start, 1.0), (start + 30, 1.0)]);
    }
    let [(header, samples)] = &columns.into_recordings()[..] else { panic!("one member") };
    assert_eq!((header.host.as_str(), samples.len()), ("etcd-0.shop", 4));
}

#[test]
fn values_that_a_step_grid_repeats_before_a_gap_are_removed() {
    let mut columns = Columns::default();
    let repeated = (0..8).map(|minute| (minute * 60, minute.min(2) as f64));
    let points: Vec<_> = repeated.chain([(3600, 9.0), (3660, 9.0)]).collect();
    add(&mut columns, BUCKETS, "instance=a le=+Inf", &points);
    let times: Vec<_> = columns.into_recordings()[0].1.iter().map(|it| it.at_ms / 1000).collect();
    assert_eq!(times, [0, 60, 120, 3600, 3660]);
}
