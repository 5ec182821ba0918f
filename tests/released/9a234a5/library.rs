//! A program as somebody wrote it against the first release of the library. It is left as it is: if
//! it does not compile any more, the library broke a promise, not this file.

use std::path::Path;

use etcd_triage::{
    analyze::analyze,
    bundle::{Input, Limits, OpenError},
    compare,
    diagnosis::{Confidence, Diagnosis, Impact, SCHEMA, Severity, State},
    render,
    words::EN,
};

/// Opens a bundle.
pub(crate) fn diagnose(bundle: &Path) -> Result<Diagnosis, OpenError> {
    let limits = Limits { threads: 2, ..Limits::default() };
    analyze(&[Input::Path(bundle.to_owned())], &limits, &EN)
}

/// Analyses a text that never was a file.
pub(crate) fn diagnose_text(name: &str, text: &str) -> Result<Diagnosis, OpenError> {
    analyze(
        &[Input::Memory(vec![(name.to_owned(), text.as_bytes().to_vec())])],
        &Limits::default(),
        &EN,
    )
}

/// A line for a ticket.
pub(crate) fn summary(diagnosis: &Diagnosis) -> String {
    assert_eq!(diagnosis.schema, SCHEMA);
    let cause = diagnosis.verdict.primary.map_or("unknown", |code| code.as_str());
    let impact = match diagnosis.verdict.impact {
        Impact::Outage | Impact::DataRisk => "page somebody",
        Impact::Degraded | Impact::Unknown => "open a ticket",
        Impact::None => "fine",
    };
    let is_sure = diagnosis.verdict.confidence >= Confidence::Medium;
    let active = diagnosis
        .findings
        .iter()
        .filter(|finding| finding.state == State::Active && !finding.evidence.is_empty());
    let worst = if diagnosis.has_active(Severity::Critical) { "critical" } else { "not critical" };
    let members: Vec<String> =
        diagnosis.members.iter().map(|member| member.key.escaped().to_string()).collect();
    format!(
        "{cause}: {impact}, sure: {is_sure}, {} active, {worst}, of {}",
        active.count(),
        members.join(" ")
    )
}

/// The report in every form, in the order text, JSON, Markdown, HTML.
pub(crate) fn reports(diagnosis: &Diagnosis) -> std::io::Result<[String; 4]> {
    let mut forms = [Vec::new(), Vec::new(), Vec::new(), Vec::new()];
    let [text, json, markdown, html] = &mut forms;
    render::text::write(diagnosis, &EN, 100, text)?;
    render::json::write(diagnosis, json)?;
    render::markdown::write(diagnosis, &EN, markdown)?;
    render::html::write(diagnosis, &EN, html)?;
    Ok(forms.map(|form| String::from_utf8_lossy(&form).into_owned()))
}

/// What changed between two diagnoses, a line each.
pub(crate) fn changes(before: &Diagnosis, after: &Diagnosis) -> Vec<String> {
    let differences =
        compare::differences(&compare::expectation(before), &compare::expectation(after));
    let line =
        |it: &compare::Difference| format!("{}: {:?} became {:?}", it.at, it.expected, it.got);
    differences.iter().map(line).collect()
}
