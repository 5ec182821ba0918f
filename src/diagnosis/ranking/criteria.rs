//! The criteria by which one finding ranks above another.
//!
//! The order of the criteria is a contract (`docs/contracts.md`): impact, reasons before symptoms,
//! severity, confidence, number of findings explained, earliest start, code.

use std::cmp::{Ordering, Reverse};

use serde::Serialize;

use super::Kinship;
use crate::diagnosis::{Finding, Impact, Severity};

/// A criterion by which one cause ranks above another. The first one in which they differ decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Measure {
    /// The cause has a greater impact on clients.
    Impact,
    /// The cause names a reason, and the other one only a symptom.
    Reason,
    /// The cause has a higher severity.
    Severity,
    /// The cause has a higher confidence.
    Confidence,
    /// The cause explains more of the other findings.
    Consequences,
    /// The cause began earlier.
    Time,
    /// The causes are equally likely and are ordered by code.
    Name,
}

/// The criteria in which the greater value wins, in order; time and name break ties. Before these,
/// `order` puts causes first, then active findings, then warnings before notes.
const MEASURES: [Measure; 5] = [
    Measure::Impact,
    Measure::Reason,
    Measure::Severity,
    Measure::Confidence,
    Measure::Consequences,
];

fn measures(f: &Finding, kin: &dyn Kinship) -> [usize; MEASURES.len()] {
    [
        weight(f),
        usize::from(kin.says_why(f.code)),
        f.severity as usize,
        f.confidence as usize,
        f.explains.len(),
    ]
}

pub(super) fn order(a: &Finding, b: &Finding, kin: &dyn Kinship) -> Ordering {
    let key = |f: &Finding| {
        Reverse((f.is_cause(), f.state, f.severity > Severity::Info, measures(f, kin)))
    };
    key(a)
        .cmp(&key(b))
        .then_with(|| earliest(a, b))
        .then_with(|| (a.code, &a.members).cmp(&(b.code, &b.members)))
}

/// Returns the criterion by which `first` ranks above `other`.
pub fn measure(first: &Finding, other: &Finding, kin: &dyn Kinship) -> Measure {
    let (first_has, other_has) = (measures(first, kin), measures(other, kin));
    let differs =
        MEASURES.into_iter().zip(first_has.iter().zip(&other_has)).find(|(_, (a, b))| a != b);
    let by_time = if earliest(first, other).is_eq() { Measure::Name } else { Measure::Time };
    differs.map_or(by_time, |(measure, _)| measure)
}

/// Returns the urgency of a finding. A critical finding with unknown impact counts as degraded, so
/// that it does not rank below a slowdown merely because the other members were not asked. A member
/// that cannot start costs at least fault tolerance.
fn weight(f: &Finding) -> usize {
    let is_critical_with_unknown_impact =
        f.impact == Impact::Unknown && f.severity == Severity::Critical;
    urgency(if is_critical_with_unknown_impact { Impact::Degraded } else { f.impact })
}

/// Returns the rank of an impact. An unknown impact ranks above none, but below every known harm.
pub(super) fn urgency(impact: Impact) -> usize {
    match impact {
        Impact::DataRisk => 4,
        Impact::Outage => 3,
        Impact::Degraded => 2,
        Impact::Unknown => 1,
        Impact::None => 0,
    }
}

fn earliest(a: &Finding, b: &Finding) -> Ordering {
    let at = |f: &Finding| f.first_seen.as_ref().and_then(|m| m.at);
    match (at(a), at(b)) {
        (Some(a), Some(b)) => a.cmp(&b),
        (a, b) => b.is_some().cmp(&a.is_some()),
    }
}
