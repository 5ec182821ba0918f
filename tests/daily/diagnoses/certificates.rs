//! Tests that a failed handshake or login is reported with its member, side and reason.

use super::other_members::{Bundle, ON_TIME};

const USAGE: &str = "x509: certificate specifies an incompatible key usage";
const UNKNOWN_CA: &str = "x509: certificate signed by unknown authority";
const REVOKED: &str = "transport: certificate serial 1f revoked";

/// Returns a bundle whose log repeats these lines up to the collection.
fn logging(healthy: &[u8], lines: &[String]) -> Bundle {
    let at = |second: u8| {
        lines.iter().map(move |it| format!("2026-03-09T10:29:{second}+0000 m1 etcd[81]: {it}\n"))
    };
    let start = "2026-03-09T10:20:00+0000 m1 etcd[81]: 1d01e4 became follower at term 2\n";
    let log: String = std::iter::once(start.to_owned()).chain((20..60).flat_map(at)).collect();
    Bundle::new(healthy).with("journal/etcd.log", "journalctl -u etcd", &log)
}

fn rejected(host: u8, error: &str) -> String {
    format!("rejected connection from \"10.0.0.{host}:41000\" (error {error:?}, ServerName \"\")")
}

fn dialed(error: &str) -> String {
    format!("health check for peer 3d01e4 could not connect: {error}")
}

fn port_check() -> String {
    rejected(1, "tls: client didn't provide a certificate")
}

#[track_caller]
fn assert_says(bundle: &Bundle, words: &str) {
    let headline = bundle.diagnose().verdict.headline;
    assert!(headline.contains(words), "{headline}\nlacks: {words}");
}

#[test]
fn a_peer_is_named_with_its_reason_beside_a_check_of_the_port() {
    let weak = format!(
        "{UNKNOWN_CA} (possibly because of \"x509: cannot verify signature: insecure algorithm \
         SHA1-RSA\" while trying to verify candidate authority certificate \"ca\")"
    );
    for (error, says) in [
        (UNKNOWN_CA, "m3 is refused: it is signed by a CA"),
        (USAGE, "m3 is refused: it was not issued for both"),
        (weak.as_str(), "m3 is refused: \"x509: cannot verify signature: insecure algorithm"),
        ("x509: unhandled critical extension", "m3 is refused: \"x509: unhandled critical"),
        ("x509: certificate relies on legacy Common Name field", "m3 is refused: it is not valid"),
        ("CommonName authentication failed", "m3 is refused: the other side's settings"),
    ] {
        assert_says(&logging(&[1, 2], &[dialed(error), port_check()]), says);
    }
}

#[test]
fn a_peer_that_is_refused_for_under_a_minute_is_not_taken_for_the_collector() {
    for (error, says) in [
        (UNKNOWN_CA, "m3 is refused: it is signed by a CA"),
        (REVOKED, "m3 is refused: \"transport: certificate serial 1f revoked\""),
        ("tls: no cipher suite supported by both client and server", "no cipher suite in common"),
    ] {
        assert_says(&logging(&[1, 2], &[dialed("EOF"), rejected(3, error)]), says);
    }
}

#[test]
fn a_server_certificate_is_blamed_only_if_the_client_cannot_be_at_fault() {
    let asked = |healthy: &[u8], error: &str| {
        logging(healthy, &[port_check()]).with(
            "http/version-10.0.0.3_2379.json",
            "curl https://10.0.0.3:2379/version",
            &format!("curl: (60) SSL certificate problem: {error}"),
        )
    };
    let (purpose, issuer) =
        ("unsuitable certificate purpose", "unable to get local issuer certificate");
    let usage = asked(&[1, 2], purpose).answers(2, ON_TIME);
    // The member still votes, so a restart could cost the quorum.
    let steps = serde_json::to_string(&usage.diagnose().findings).unwrap();
    assert!(steps.contains("reissue the server") && !steps.contains("restart etcd"), "{steps}");
    assert_says(&usage, "server certificate of m3: its key usage");
    assert_says(
        &asked(&[1, 2], issuer).answers(2, ON_TIME),
        "server certificate of m3 is refused: it cannot be",
    );
    for bundle in [asked(&[1], issuer), asked(&[], purpose), asked(&[1, 2, 3], purpose)] {
        let findings = bundle.diagnose().findings;
        assert!(findings.iter().all(|it| !it.says.contains("server certificate")));
    }
}

#[test]
fn the_names_in_a_certificate_identify_a_member_at_another_address() {
    let from = |host: u8, name: &str| {
        rejected(host, &format!("tls: \"10.0.0.{host}\" does not match any of DNSNames [{name:?}]"))
    };
    let retries = (41000..41070).map(|port| from(202, "m2").replace("41000", &format!("{port}")));
    let both: Vec<String> = retries.chain([dialed("EOF"), from(203, "m3")]).collect();
    assert_says(&logging(&[], &both), "m2 and m3 connect from 10.0.0.202 and 10.0.0.203,");
    let shared = rejected(203, "x509: certificate is valid for 10.0.0.2, 10.0.0.3, not 10.0.0.203");
    assert_says(&logging(&[1, 2], &[dialed("EOF"), shared]), "m3 connects from 10.0.0.203,");
}

#[test]
fn an_unusable_key_is_named_by_its_port() {
    for error in [
        "tls: failed to find any PEM data in key input",
        "open /pki/a.key: no such file or directory",
    ] {
        assert_says(&logging(&[2, 3], &[dialed(error)]), "m1 cannot load the peer certificate");
        assert_says(
            &logging(&[2, 3], &[rejected(50, error)]),
            "m1 cannot load the server certificate",
        );
    }
}

#[test]
fn a_refused_client_is_reported_with_its_reason() {
    let token = "failed to parse jwt token: crypto/rsa: verification error";
    for (line, says) in [
        (rejected(50, REVOKED), "a client on 10.0.0.50: \"transport: certificate serial"),
        (rejected(50, "client certificate authentication failed"), "do not allow the name"),
        ("authentication failed, invalid password for user app".into(), "or the password is wrong"),
        (token.into(), "cannot verify their signature"),
    ] {
        assert_says(&logging(&[1, 2, 3], &[line]), says);
    }
}
