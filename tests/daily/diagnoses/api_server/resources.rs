//! The resource behind a full database or large lists, and compaction that is turned off.

use super::{Bundle, ETCD_LOG, FLAGS, commands, finding, primary};

const FIRST: &str = "kubernetes/apiserver-metrics-1.prom";
const LAST: &str = "kubernetes/apiserver-metrics-2.prom";
const FULL: &str = "db.quota-exceeded";

/// Returns a bundle whose database has this many of the 2000 MB of its quota.
pub(super) fn using(megabytes: u32) -> Bundle {
    let metrics = format!(
        "etcd_mvcc_db_total_size_in_bytes {megabytes}e+06\netcd_server_quota_backend_bytes 2e+09\n\
         etcd_server_has_leader 1\n"
    );
    Bundle::new().with("metrics/1.prom", metrics)
}

pub(super) fn full() -> Bundle {
    using(2000).with("etcdctl/alarm-list.txt", "memberID:1901028 alarm:NOSPACE\n")
}

fn slow_request(bundle: Bundle, second: u32, request: &str, response: &str) -> Bundle {
    let line = format!(
        r#"{{"level":"warn","ts":"2026-03-09T10:29:{second:02}.000Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"412.5ms","expected-duration":"100ms","prefix":"","request":"{request}","response":"{response}"}}"#
    );
    bundle.logs(ETCD_LOG, &format!("10:29:{second:02}"), &line)
}

#[test]
fn the_metrics_name_what_fills_the_quota_and_its_writer_is_stopped_before_the_alarm_is_disarmed() {
    for (metrics, resource, words) in [
        (
            "apiserver_storage_objects{resource=\"events\"} 900000\n\
             apiserver_storage_objects{resource=\"pods\"} 400\n",
            "events",
            "It holds mostly events (900000).",
        ),
        (
            "apiserver_resource_objects{group=\"\",resource=\"events\"} 5000\n\
             apiserver_resource_size_estimate_bytes{group=\"\",resource=\"events\"} 600\n\
             apiserver_resource_objects{group=\"scan.example\",resource=\"reports\"} 2000\n\
             apiserver_resource_size_estimate_bytes{group=\"scan.example\",resource=\"reports\"} 8e+05\n",
            "reports.scan.example",
            "It holds mostly reports.scan.example (2000).",
        ),
        (
            "apiserver_storage_objects{resource=\"events\"} 5000\n\
             apiserver_request_body_size_bytes_sum{resource=\"configmaps\",verb=\"update\"} 1.8e+09\n",
            "configmaps",
            "Clients wrote mostly configmaps.",
        ),
        // The counter includes refused writes, so it can exceed the size of the database.
        (
            "apiserver_resource_objects{resource=\"configmaps\"} 3\n\
             apiserver_resource_size_estimate_bytes{resource=\"configmaps\"} 7e+05\n\
             apiserver_request_body_size_bytes_sum{resource=\"configmaps\",verb=\"update\"} 5e+09\n",
            "configmaps",
            "It probably holds mostly old revisions of configmaps.",
        ),
    ] {
        let diagnosis = full().with(LAST, metrics).diagnose();
        let found = finding(&diagnosis, FULL);
        assert!(found.says.ends_with(words), "{}", found.says);
        let at = |words: &str| commands(found).iter().position(|it| it.contains(words)).unwrap();
        assert!(at(&format!("kubectl get {resource} -A")) < at("alarm disarm"));
    }
}

#[test]
fn leases_small_leaders_and_hostile_names_are_not_blamed() {
    for metrics in [
        "apiserver_request_body_size_bytes_sum{group=\"coordination.k8s.io\",resource=\"leases\"} 9e+09\n",
        "apiserver_storage_objects{resource=\"events\"} 1200\n",
        "apiserver_storage_objects{resource=\"events\"} 20000\n",
        "apiserver_storage_objects{resource=\"a;reboot\"} 900000\n",
    ] {
        let diagnosis = full().with(LAST, metrics).diagnose();
        assert!(!finding(&diagnosis, FULL).says.contains("mostly"), "{metrics}");
    }
}

#[test]
fn without_metrics_the_bytes_of_the_logged_writes_name_the_resource() {
    let bundle = (0..60).fold(full(), |bundle, second| {
        let (key, size) = if second % 4 == 1 { ("configmaps", 700_000) } else { ("pods", 4000) };
        let put = format!(
            r#"txn:<success:<request_put:<key:\"/registry/{key}/shop/a\" value_size:{size} >> >"#
        );
        slow_request(bundle, second, &put, "size:16")
    });
    let diagnosis = bundle.diagnose();
    let found = finding(&diagnosis, FULL);
    // Only slow writes are logged, so they suggest where to look and prove nothing.
    assert!(!found.says.contains("configmaps"), "{}", found.says);
    assert!(found.steps.iter().any(|it| it.step.contains("configmaps")), "{:?}", found.steps);
}

#[test]
fn compaction_that_is_turned_off_is_told_only_where_it_explains_the_size() {
    let with = |bundle: Bundle, interval: &str| {
        bundle.with(FLAGS, format!("--etcd-compaction-interval={interval}\n")).diagnose()
    };
    for (diagnosis, code) in [(with(full(), "0"), FULL), (with(using(1200), "0s"), "db.quota-near")]
    {
        let found = finding(&diagnosis, code);
        assert!(found.says.contains("The API server on m1 does not compact"), "{}", found.says);
        assert!(commands(found).concat().contains(" compact "));
        let removes = found.steps.iter().filter(|it| it.step.contains("compaction-interval=0"));
        assert_eq!(removes.count(), 1);
    }
    assert_eq!(primary(&with(using(100), "0")), "healthy");
    assert_eq!(primary(&with(using(1200), "10m0s")), "healthy");
}

#[test]
fn large_lists_lead_to_the_callers_of_the_api_server_and_not_to_etcds_connections() {
    let list = r#"key:\"/registry/events/\" range_end:\"/registry/events0\" "#;
    let listed = |events: u32| {
        format!(
            "apiserver_response_sizes_sum{{resource=\"events\",verb=\"LIST\"}} {events}e+06\n\
             apiserver_response_sizes_sum{{resource=\"pods\",verb=\"LIST\"}} 9e+09\n"
        )
    };
    let bundle = (30..50).fold(Bundle::new(), |bundle, second| {
        slow_request(bundle, second, list, "range_response_count:9000 size:8000000")
    });
    let diagnosis = bundle.with(FIRST, listed(100)).with(LAST, listed(300)).diagnose();
    let found = finding(&diagnosis, "load.expensive-requests");
    assert!(found.steps[0].step.contains("that lists events"), "{}", found.steps[0].step);
    assert!(commands(found)[0].contains("dump_requests"));
    assert!(!commands(found).concat().contains("ss -Htn"));
}

#[test]
fn a_few_logged_lists_are_reported_if_the_traffic_shows_that_they_go_on() {
    let list = r#"key:\"/registry/events/\" range_end:\"/registry/events0\" "#;
    let sending = |megabytes: u32| {
        let sent = |megabytes: u32| {
            format!(
                "etcd_server_has_leader 1\netcd_network_client_grpc_sent_bytes_total {megabytes}e+06\n"
            )
        };
        let bundle = [10, 25, 40].iter().fold(Bundle::new(), |bundle, second| {
            slow_request(bundle, *second, list, "range_response_count:3000 size:12000000")
        });
        bundle.with("metrics/1.prom", sent(900)).with("metrics/2.prom", sent(900 + megabytes))
    };
    let diagnosis = sending(700).diagnose();
    let says = &finding(&diagnosis, "load.expensive-requests").says;
    assert!(
        says.contains("repeatedly read large lists of /registry/events")
            && says.contains("700.0 MB"),
        "{says}"
    );
    let quiet = sending(5).diagnose();
    assert!(quiet.findings.iter().all(|it| it.code.as_str() != "load.expensive-requests"));
}
