//! Whether the API server starts, and whether its requests succeed.

use super::{Bundle, ETCD_LOG, EXITS, FLAGS, LOG, SERVES, STARTS, clients, primary};

const REFUSED: &str = "transport: Error while dialing: dial tcp: connect: connection refused";

fn exited_at(minute: &str) -> Bundle {
    Bundle::new()
        .logs(LOG, &format!("{minute}:34"), STARTS)
        .cannot_connect(minute, "127.0.0.1:2379", REFUSED)
        .logs(LOG, &format!("{minute}:56"), EXITS)
}

fn timed_out_in(minute: &str) -> Bundle {
    let line = r#"{"level":"warn","logger":"etcd-client","caller":"v3/retry_interceptor.go:65","msg":"retrying of unary invoker failed","error":"rpc error: code = Unavailable desc = etcdserver: request timed out"}"#;
    (30..60)
        .step_by(5)
        .fold(Bundle::new(), |all, at| all.logs(LOG, &format!("{minute}:{at}"), line))
}

#[test]
fn a_sound_api_server_is_not_mentioned() {
    let diagnosis = Bundle::new().diagnose();
    assert_eq!((primary(&diagnosis), clients(&diagnosis)), ("healthy", vec![]));
}

#[test]
fn a_cluster_is_not_healthy_while_its_api_server_exits_for_lack_of_etcd() {
    // The kubelet waits for minutes between two starts.
    let diagnosis = exited_at("10:26").running(false).diagnose();
    assert_eq!(diagnosis.verdict.clients[0].says, "The API server on m1 cannot start.");
    assert!(!primary(&diagnosis).starts_with("healthy"), "{}", primary(&diagnosis));
}

#[test]
fn one_exit_before_etcd_is_ready_is_routine() {
    let bundle = exited_at("10:20").logs(LOG, "10:21:00", STARTS).logs(LOG, "10:21:03", SERVES);
    assert_eq!(clients(&bundle.diagnose()), []);
}

#[test]
fn an_exit_for_another_reason_is_not_blamed_on_etcd() {
    let error = r#"E0309 10:29:51.000000 1 run.go:72] "command failed" err="unknown flag: --x""#;
    let bundle = Bundle::new().logs(LOG, "10:29:50", STARTS).logs(LOG, "10:29:51", error);
    assert_eq!(clients(&bundle.running(false).diagnose()), []);
}

#[test]
fn one_unreachable_member_of_several_is_no_failure() {
    let failing = |servers: &str| {
        let bundle = Bundle::new().with(FLAGS, format!("--etcd-servers={servers}\n"));
        bundle.cannot_connect("10:29", "10.0.0.2:2379", REFUSED).diagnose()
    };
    assert_eq!(clients(&failing("https://10.0.0.1:2379,https://10.0.0.2:2379")), []);
    assert_eq!(clients(&failing("https://10.0.0.2:2379")), [("apiserver-fails", "active")]);
}

#[test]
fn failed_requests_are_over_when_the_log_is_quiet() {
    assert_eq!(clients(&timed_out_in("10:29").diagnose()), [("apiserver-fails", "active")]);
    assert_eq!(clients(&timed_out_in("10:10").diagnose()), [("apiserver-fails", "over")]);
}

#[test]
fn two_outages_a_minute_apart_are_not_told_as_one() {
    let bundle = timed_out_in("10:10").cannot_connect("10:11", "127.0.0.1:2379", REFUSED);
    let diagnosis = bundle.diagnose();
    let says = &diagnosis.verdict.clients[0].says;
    assert!(says.contains("10:10:30") && says.contains("10:10:55"), "{says}");
}

#[test]
fn an_etcd_that_is_just_back_is_not_said_to_refuse_service() {
    let ready = r#"{"level":"info","ts":"2026-03-09T10:29:40.000Z","caller":"embed/serve.go:103","msg":"ready to serve client requests"}"#;
    let failing = || Bundle::new().cannot_connect("10:29", "127.0.0.1:2379", REFUSED);
    let summary = |bundle: Bundle| bundle.diagnose().verdict.clients.remove(0).summary;
    assert!(summary(failing()).starts_with("etcd passes its health checks, but"));
    assert!(summary(failing().logs(ETCD_LOG, "10:29:40", ready)).starts_with("etcd has just"));
}

#[test]
fn a_recovery_is_left_open_only_while_etcd_serves() {
    let is_open = |bundle: Bundle| bundle.diagnose().verdict.clients[0].says.contains("whether");
    let gone = || timed_out_in("10:10").running(false);
    let failed = "https://10.0.0.1:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n";
    assert!(is_open(gone()));
    assert!(!is_open(gone().with("etcdctl/endpoint-health-cluster.txt", failed)));
}

#[test]
fn past_failures_do_not_hide_a_later_fault_from_the_headline() {
    let ready = r#"{"level":"info","ts":"2026-03-09T10:28:10.000Z","caller":"embed/serve.go:103","msg":"ready to serve client requests"}"#;
    let bundle = timed_out_in("10:10")
        .logs(ETCD_LOG, "10:28:00", "flag provided but not defined: -quota")
        .logs(ETCD_LOG, "10:28:10", ready);
    let headline = bundle.diagnose().verdict.headline;
    assert!(headline.contains("API server") && headline.contains("did not start"), "{headline}");
}
