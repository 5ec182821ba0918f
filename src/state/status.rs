//! The first word of a report. It follows from the same code, impact and confidence as the JSON and
//! the exit code, so the three cannot disagree.

use crate::{
    diagnosis::{Code, Confidence, Impact, Ranked, Severity, Status},
    facts::Facts,
};

/// Returns the status of the cluster. `can_wait` is whether the named cause is not urgent.
pub fn status(ranked: &Ranked, facts: &Facts, can_wait: bool) -> Status {
    let is_proved = ranked.confidence > Confidence::Low;
    let is_note = |code| {
        let mut findings = ranked.findings.iter().filter(|finding| finding.code == code);
        findings.all(|finding| finding.severity == Severity::Info)
    };
    match (ranked.primary, ranked.impact) {
        (Some(code), _) if code.is_healthy() && !is_proved => Status::Unknown,
        (Some(code), _) if code.is_healthy() && facts.is_all_healthy() => Status::Healthy,
        (Some(code), _) if code.is_healthy() => Status::NoProblemFound,
        (_, Impact::DataRisk) => Status::DataRisk,
        (_, Impact::Outage) => Status::Outage,
        (_, Impact::Degraded) => Status::Degraded,
        (None, _) => Status::Unknown,
        (Some(Code::BACKUP_RESTORABLE), _) => Status::Restorable,
        (Some(Code::BACKUP_UNUSABLE), _) => Status::BadBackup,
        (Some(code), _) if is_note(code) => Status::FilesSound,
        (Some(_), Impact::Unknown) if !is_proved => Status::Possible,
        (Some(_), _) if can_wait => Status::NotUrgent,
        (Some(_), _) => Status::Problem,
    }
}
