//! Puts a forecast and its basis into a finding.

use crate::{
    bundle::Quote,
    diagnosis::Evidence,
    facts::Facts,
    rules::{
        finding_builder::{FindingBuilder, member_evidence},
        risks::{BASIS_SECONDS, SECONDS_LEFT},
    },
    state::inspection::growth::{Basis, Forecast},
    text,
};

/// Gives the page `{left}`, `{growth}`, `{basis}` and the source. The severity stays as it is.
pub(in crate::rules) fn describe(facts: &Facts, forecast: &Forecast, draft: &mut FindingBuilder) {
    let source = match forecast.basis {
        Basis::Series => "by-series",
        Basis::EarlierBundle => "by-bundle",
        Basis::Compactions => "by-log",
        Basis::Samples => "by-samples",
    };
    let line = |(quote, value): (&Quote, f64)| {
        let line = member_evidence(facts, forecast.member, quote);
        if forecast.basis != Basis::Series {
            return line;
        }
        // A row of a recording holds differences, which no reader can add up.
        let what = if value < 0.0 { "free disk space" } else { "database in use" };
        let note = format!("{what} {}", text::bytes(value.abs() as u64));
        Evidence { kind: Some("series"), ..line.note(note) }
    };
    let growth = forecast.growth as u64;
    draft
        .show_first(forecast.quotes.iter().zip(forecast.values).map(line))
        .value(source, "")
        .value("growth", if forecast.inodes { growth.to_string() } else { text::bytes(growth) })
        .number(SECONDS_LEFT, forecast.seconds_left)
        .number(BASIS_SECONDS, forecast.basis_seconds);
}
