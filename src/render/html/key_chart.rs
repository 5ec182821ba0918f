//! Chooses the chart that shows the named cause. It follows the answer, and the later sections
//! leave it out.

use super::{Html, Report, matrix, measured, sizes, terms};
use crate::{diagnosis::Code, render::answer::Answer};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum KeyChart {
    /// The histograms of this metric.
    Histograms(&'static str),
    RoundTrips,
    Sizes,
    Terms,
}

impl KeyChart {
    /// Returns the chart for the cause, if the evidence has its data.
    pub(super) fn of(answer: &Answer<'_>) -> Option<Self> {
        let diagnosis = answer.diagnosis;
        // The charts of the recorded history already follow the answer, and show the episodes.
        let is_recorded = diagnosis.charts.is_some() && !answer.patterns().is_empty();
        let cause = answer.finding().filter(|_| answer.has_cause() && !is_recorded)?;
        let histograms = |metric: &'static str| {
            let mut all = diagnosis.measurements.iter().filter(|it| it.name == metric);
            all.any(|it| it.member.as_ref().is_none_or(|key| cause.members.contains(key)))
                .then_some(Self::Histograms(metric))
        };
        match cause.code {
            Code::DISK_SLOW_FSYNC => histograms("wal_fsync"),
            Code::DISK_SLOW_COMMIT => histograms("backend_commit"),
            Code::NET_LATENCY => (!diagnosis.round_trips.is_empty()).then_some(Self::RoundTrips),
            Code::DB_QUOTA_EXCEEDED | Code::DB_QUOTA_NEAR | Code::DB_FRAGMENTED => {
                sizes::has_any(diagnosis).then_some(Self::Sizes)
            }
            Code::LEADER_FLAPPING if terms::has_curve(diagnosis) => Some(Self::Terms),
            _ => None,
        }
    }
}

pub(super) fn section(html: &mut Html, report: &Report<'_>) {
    match report.key_chart {
        Some(KeyChart::Histograms(metric)) => measured::histograms_of(html, report, metric),
        Some(KeyChart::RoundTrips) => matrix::draw(html, report),
        Some(KeyChart::Sizes) => sizes::draw(html, report),
        Some(KeyChart::Terms) => terms::draw(html, report),
        None => {}
    }
}
