//! The first word of a report. It follows from the same code, impact and confidence as the JSON and
//! the exit code, so the three cannot disagree.

use crate::{
    diagnosis::{Confidence, Impact, Ranked, Status},
    facts::Facts,
};

/// Returns the status of the cluster. `can_wait` is whether the named cause is not urgent.
pub fn status(ranked: &Ranked, facts: &Facts, can_wait: bool) -> Status {
    let is_proved = ranked.confidence > Confidence::Low;
    match (ranked.primary, ranked.impact) {
        (Some(code), _) if code.is_healthy() && !is_proved => Status::Unknown,
        (Some(code), _) if code.is_healthy() && facts.is_all_healthy() => Status::Healthy,
        (Some(code), _) if code.is_healthy() => Status::NoProblemFound,
        (_, Impact::DataRisk) => Status::DataRisk,
        (_, Impact::Outage) => Status::Outage,
        (_, Impact::Degraded) => Status::Degraded,
        (None, _) => Status::Unknown,
        (Some(_), Impact::Unknown) if !is_proved => Status::Possible,
        (Some(_), _) if can_wait => Status::NotUrgent,
        (Some(_), _) => Status::Problem,
    }
}
