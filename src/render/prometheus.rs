//! Renders an inspection in Prometheus's text format, for node_exporter's textfile collector.

use std::{
    collections::BTreeMap,
    io::{self, Write},
};

use serde::Serialize;

use crate::{
    diagnosis::{CheckResult, Checklist, Code, Diagnosis},
    text::{Untrusted, escape},
};

/// The values of a metric by their labels, so that no series occurs twice.
#[derive(Default)]
struct Gauge(BTreeMap<String, i64>);

impl Gauge {
    fn without_labels(value: Option<i64>) -> Self {
        Self(value.map(|value| (String::new(), value)).into_iter().collect())
    }

    fn add(&mut self, labels: &[(&str, &str)], value: i64) {
        *self.0.entry(label_set(labels)).or_default() += value;
    }

    fn keep_least(&mut self, labels: &[(&str, &str)], value: i64) {
        let least = self.0.entry(label_set(labels)).or_insert(value);
        *least = value.min(*least);
    }

    fn write(&self, name: &str, help: &str, out: &mut dyn Write) -> io::Result<()> {
        if !self.0.is_empty() {
            writeln!(out, "# HELP etcd_triage_{name} {help}\n# TYPE etcd_triage_{name} gauge")?;
        }
        self.0.iter().try_for_each(|(labels, n)| writeln!(out, "etcd_triage_{name}{labels} {n}"))
    }
}

fn label_set(labels: &[(&str, &str)]) -> String {
    let pair = |(name, value): &(&str, &str)| {
        let value = escape(value).to_string();
        let value = value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n");
        format!("{name}=\"{value}\"")
    };
    format!("{{{}}}", labels.iter().map(pair).collect::<Vec<_>>().join(","))
}

/// Returns the name that a value of an enum has in JSON.
fn name_of(value: impl Serialize) -> String {
    serde_json::to_string(&value).unwrap_or_default().replace('"', "")
}

/// Writes the metrics. Times count from the end of the evidence.
///
/// # Errors
/// When the output cannot be written.
pub fn write(diagnosis: &Diagnosis, checklist: &Checklist, out: &mut dyn Write) -> io::Result<()> {
    let mut verdict = Gauge::default();
    let code = diagnosis.verdict.primary.map_or("", Code::as_str);
    verdict.add(&[("code", code), ("status", &name_of(diagnosis.verdict.status))], 1);
    verdict.write("verdict", "The status and the primary diagnosis; always 1.", out)?;

    let mut findings = Gauge::default();
    for finding in &diagnosis.findings {
        let (severity, state) = (name_of(finding.severity), name_of(finding.state));
        let code = finding.code.as_str();
        findings.add(&[("code", code), ("severity", &severity), ("state", &state)], 1);
    }
    findings.write("findings", "The number of findings.", out)?;

    let mut checks = Gauge::default();
    for result in [CheckResult::Passed, CheckResult::Failed, CheckResult::NotChecked] {
        checks.add(&[("result", &name_of(result))], checklist.count(result) as i64);
    }
    checks.write("checks", "The number of checks of the checklist.", out)?;

    let mut certificates = Gauge::default();
    for row in &checklist.certificates {
        let [host, subject] =
            [&row.host, &row.subject].map(|text| text.as_ref().map_or("", Untrusted::raw));
        let labels = [("host", host), ("role", row.role), ("subject", subject)];
        certificates.keep_least(&labels, row.seconds_left);
    }
    let help = "The time until a certificate expires; negative afterwards.";
    certificates.write("certificate_remaining_seconds", help, out)?;

    let mut risks = Gauge::default();
    for row in &diagnosis.coming_up {
        let Some(left) = row.seconds_left else { continue };
        let members = row.members.iter().map(Untrusted::raw).collect::<Vec<_>>().join(",");
        risks.keep_least(&[("code", row.code.as_str()), ("members", &members)], left);
    }
    risks.write("risk_remaining_seconds", "The time until a dated risk strikes.", out)?;

    let age = Gauge::without_labels(checklist.backup_age_seconds);
    age.write("backup_file_age_seconds", "The age of the newest backup, intact or not.", out)?;
    let age = Gauge::without_labels(checklist.intact_backup_age_seconds);
    age.write("backup_age_seconds", "The age of the newest backup that was found intact.", out)?;
    let help = "The end of the evidence, from which the other times count.";
    Gauge::without_labels(checklist.unix_time).write("evidence_timestamp_seconds", help, out)
}

#[test]
fn hostile_labels_stay_inside_their_quotes_and_equal_labels_give_one_series() {
    let (mut gauge, mut out) = (Gauge::default(), Vec::new());
    for value in [7, 3, 5] {
        gauge.keep_least(&[("host", "a\"} 1\nup{b=\"")], value);
    }
    gauge.write("x", "X.", &mut out).expect("a vector can be written");
    let text = String::from_utf8_lossy(&out);
    assert_eq!(text.lines().count(), 3);
    assert!(text.contains("{host=\"a\\\"} 1") && text.ends_with("up{b=\\\"\"} 3\n"), "{text}");
}
