//! Risks are dated from the evidence, listed nearest first, and never hide what is wrong now.

use etcd_triage::{
    diagnosis::{Code, Diagnosis, Severity, Status},
    render,
    words::EN,
};

use crate::{analysis::diagnose_files, made_up_log::ALL_HEALTHY};

const EXPIRING: Code = Code::new("tls.expiring");

/// Diagnoses answers on 1 January 2036, with certificates that end on these days of that month.
fn with_certificates(answers: &str, ends: &[(&str, u8)]) -> Diagnosis {
    let mut files = vec![
        ("terminal.txt".to_owned(), answers.to_owned()),
        ("nodes/db-1/host/date.txt".to_owned(), "Tue Jan  1 10:00:00 UTC 2036\n".to_owned()),
    ];
    files.extend(ends.iter().map(|(role, day)| {
        let dates = format!(
            "subject=CN = db-1\nissuer=CN = etcd-ca\nnotBefore=Jan  1 10:00:00 2035 GMT\n\
             notAfter=Jan {day:2} 10:00:00 2036 GMT\n"
        );
        (format!("nodes/db-1/host/certificate-{role}.txt"), dates)
    }));
    diagnose_files(&files)
}

fn report(diagnosis: &Diagnosis) -> String {
    let mut out = Vec::new();
    render::text::write(diagnosis, &EN, 200, &mut out).expect("memory takes all output");
    let text = anstream::adapter::strip_str(&String::from_utf8_lossy(&out)).to_string();
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn a_risk_within_a_week_is_the_verdict_and_a_later_one_follows_it() {
    let diagnosis = with_certificates(ALL_HEALTHY, &[("authority", 31), ("peer", 3)]);
    assert_eq!(
        (diagnosis.verdict.primary, diagnosis.verdict.status),
        (Some(EXPIRING), Status::Problem)
    );
    let rows: Vec<_> =
        diagnosis.coming_up.iter().map(|row| (row.severity, row.due.as_deref())).collect();
    assert_eq!(
        rows,
        [
            (Severity::Warning, Some("2036-01-03T10:00:00Z")),
            (Severity::Info, Some("2036-01-31T10:00:00Z"))
        ]
    );
    let text = report(&diagnosis);
    assert!(text.starts_with("PROBLEM: The peer certificate of db-1 expires in 48 h"), "{text}");
    assert!(
        text.contains("Coming up - A certificate authority") && text.contains("in 30 days"),
        "{text}"
    );
}

#[test]
fn the_certificate_of_the_api_server_is_a_risk_of_its_own() {
    let text = report(&with_certificates(ALL_HEALTHY, &[("apiserver-client", 3)]));
    assert!(text.starts_with("PROBLEM: The certificate that the Kubernetes API server"), "{text}");
    assert!(text.contains("etcd needs no restart"), "{text}");
}

#[test]
fn a_later_risk_is_a_note_whose_step_replaces_nothing_urgent() {
    let diagnosis = with_certificates(ALL_HEALTHY, &[("server", 20)]);
    assert_eq!(diagnosis.verdict.primary, Some(Code::HEALTHY));
    assert!(!diagnosis.has_active(Severity::Warning));
    let text = report(&diagnosis);
    assert!(text.contains("expires in 19 days") && !text.contains("nothing urgent"), "{text}");
}

#[test]
fn a_risk_does_not_replace_the_verdict_on_a_present_fault() {
    let refused = "http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 2ms\n\
                   http://10.0.0.2:2379 is healthy: successfully committed proposal: took = 2ms\n\
                   http://10.0.0.3:2379 is unhealthy: failed to commit proposal: context deadline exceeded\n";
    let [without, with] = [&[][..], &[("peer", 3)]].map(|ends| with_certificates(refused, ends));
    assert_eq!(
        (with.verdict.primary, with.verdict.status),
        (without.verdict.primary, without.verdict.status)
    );
    assert!(report(&with).contains("Coming up - The peer certificate"));
}
