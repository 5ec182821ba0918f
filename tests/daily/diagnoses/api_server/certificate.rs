//! The certificate that the API server shows to etcd.

use etcd_triage::diagnosis::{Impact, State};

use super::{
    Bundle, CERTIFICATE, ETCD_LOG, EXITS, FLAGS, LOG, SERVES, STARTS, VERIFICATION, clients,
    commands, finding, primary,
};

const RENEW: &str = "kubeadm certs renew apiserver-etcd-client";
const EXPIRED: &str = "certificate has expired or is not yet valid: current time \
    2026-03-09T10:28:35Z is after 2026-03-01T00:00:00Z";

impl Bundle {
    fn expired(self) -> Self {
        self.valid("Mar  1 00:00:00 2025", "Mar  1 00:00:00 2026")
    }

    /// Adds etcd's refusals of a local client.
    fn refuses(self, minute: &str, error: &str) -> Self {
        ["35", "45", "55"].iter().fold(self, |bundle, second| {
            let line = format!(
                r#"{{"level":"warn","ts":"2026-03-09T{minute}:{second}.050Z","caller":"embed/config_logging.go:177","msg":"rejected connection on client endpoint","remote-addr":"127.0.0.1:410{second}","server-name":"","error":"tls: failed to verify certificate: x509: {error}"}}"#
            );
            bundle.logs(ETCD_LOG, &format!("{minute}:{second}"), &line)
        })
    }

    /// Adds a start of the API server that ends because its certificate has expired.
    fn refused_start(self) -> Self {
        self.logs(LOG, "10:28:34", STARTS)
            .refuses("10:28", EXPIRED)
            .cannot_connect("10:28", "127.0.0.1:2379", "remote error: tls: expired certificate")
            .logs(LOG, "10:28:56", EXITS)
    }
}

#[test]
fn each_fault_is_named_as_the_api_servers_and_renewal_is_the_first_step() {
    let verified = |error: &str| Bundle::new().with(VERIFICATION, format!("CN = m1\n{error}\n"));
    let early = Bundle::new().valid("Apr  1 00:00:00 2026", "Apr  1 00:00:00 2027");
    for (bundle, code, words) in [
        (Bundle::new().expired(), "tls.expired", "has expired"),
        (Bundle::new().expired().refused_start(), "tls.expired", "has expired"),
        (early, "tls.not-yet-valid", "is not yet valid"),
        (
            verified("error 20 at 0 depth lookup: unable to get local issuer certificate"),
            "tls.bad-cert",
            "is signed by a CA that etcd does not trust",
        ),
        (
            verified("error 26 at 0 depth lookup: unsuitable certificate purpose"),
            "tls.bad-cert",
            "was not issued for client use",
        ),
    ] {
        let diagnosis = bundle.running(false).diagnose();
        let found = finding(&diagnosis, code);
        assert_eq!((primary(&diagnosis), found.impact), (code, Impact::Degraded));
        let sentence = format!("Kubernetes API server on m1 presents to etcd {words}");
        assert!(found.says.contains(&sentence) && found.members.is_empty(), "{}", found.says);
        assert_eq!(commands(found)[0], RENEW);
        assert!(!commands(found).concat().contains("^etcd$"), "{:?}", commands(found));
        assert_eq!(clients(&diagnosis), [("apiserver-cannot-start", "active")]);
    }
}

#[test]
fn the_two_logs_name_the_api_server_without_its_certificate() {
    let bundle = Bundle::new().refused_start().without(CERTIFICATE).without(VERIFICATION);
    let diagnosis = bundle.diagnose();
    let found = finding(&diagnosis, "tls.expired");
    assert!(found.says.starts_with("The certificate that the Kubernetes API"), "{}", found.says);
    assert_eq!(commands(found)[0], RENEW);
}

#[test]
fn open_connections_outlive_the_certificate() {
    let diagnosis = Bundle::new().expired().diagnose();
    let found = finding(&diagnosis, "tls.expired");
    assert!(found.says.ends_with("its next start will fail."), "{}", found.says);
    let renew_others = "etcd-triage explain renew-certificates";
    assert_eq!((found.impact, commands(found)), (Impact::None, vec![RENEW, renew_others]));
}

#[test]
fn the_alarm_is_over_when_the_api_server_serves_with_a_new_certificate() {
    let bundle = Bundle::new().refused_start().logs(LOG, "10:29:10", STARTS);
    let diagnosis = bundle.logs(LOG, "10:29:13", SERVES).diagnose();
    assert_eq!(finding(&diagnosis, "tls.expired").state, State::Recovered);
    assert!(primary(&diagnosis).starts_with("healthy"), "{}", primary(&diagnosis));
    assert_eq!(clients(&diagnosis), [("apiserver-cannot-start", "over")]);
}

#[test]
fn a_renewed_certificate_is_not_renewed_again_while_the_api_server_waits_for_its_restart() {
    let diagnosis = Bundle::new().refused_start().running(false).diagnose();
    let found = finding(&diagnosis, "tls.expired");
    assert!(found.says.contains("is valid now"), "{}", found.says);
    assert!(found.state == State::Active && !commands(found).contains(&RENEW));
}

#[test]
fn another_refused_client_is_not_taken_for_the_api_server() {
    let diagnosis = Bundle::new().refuses("10:29", EXPIRED).diagnose();
    let found = finding(&diagnosis, "tls.expired");
    assert!(!found.says.contains("API server"), "{}", found.says);
    assert!(!commands(found).contains(&RENEW));
}

#[test]
fn a_certificate_that_is_not_used_is_no_fault() {
    let bundle = Bundle::new().expired().with(FLAGS, "--etcd-servers=http://127.0.0.1:2379\n");
    assert_eq!(primary(&bundle.diagnose()), "healthy");
}

#[test]
fn old_refusals_are_over_even_if_the_api_servers_log_shows_no_end() {
    let later = r#"{"level":"info","ts":"2026-03-09T10:29:00.000Z","caller":"mvcc/index.go:214","msg":"compact tree index","revision":90}"#;
    let bundle = Bundle::new().without(CERTIFICATE).refuses("10:02", EXPIRED).cannot_connect(
        "10:02",
        "127.0.0.1:2379",
        "remote error: tls: expired certificate",
    );
    let diagnosis = bundle.logs(ETCD_LOG, "10:29:00", later).diagnose();
    assert_eq!(finding(&diagnosis, "tls.expired").state, State::Recovered);
}

#[test]
fn the_alarm_is_over_although_the_log_of_the_refused_start_is_gone() {
    let bundle = Bundle::new().refuses("10:28", EXPIRED).logs(LOG, "10:29:10", STARTS);
    let diagnosis = bundle.logs(LOG, "10:29:13", SERVES).diagnose();
    assert_eq!(finding(&diagnosis, "tls.expired").state, State::Recovered);
}
