//! `client.lease`: leases are granted in storms and left to run out.

use jiff::SignedDuration;

use super::prelude::*;

/// Grants a second that are a storm. A small cluster has fewer than 200 requests a second of all kinds (etcd's guide to hardware, "Small
/// cluster", 3.1 to 3.6), and each grant is a write, as its end is; the leader ends no more than 1000 a second (`leaseRevokeRate`,
/// lease/lessor.go, 3.2 to 3.7).
const STORM: f64 = 200.0;

/// Fewest grants that are looked at where both times are known, for a client that takes some leases at its start is no storm.
const FEWEST: f64 = 200.0;

/// Grants between two samples of which the time is not known: they lie seconds to a minute apart, and 1000 are a storm of five seconds.
const STORM_UNTIMED: f64 = 5.0 * STORM;

/// Whether so many grants between two samples are a storm.
fn is_storm(granted: f64, between: Option<SignedDuration>) -> bool {
    match between.filter(SignedDuration::is_positive) {
        Some(between) => granted >= FEWEST && granted / between.as_secs_f64() >= STORM,
        None => granted >= STORM_UNTIMED,
    }
}

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let (mut shown, mut most, mut seconds, mut is_known) = (Vec::new(), 0.0_f64, None, false);
    for measured in &facts.measured {
        let ends = measured.samples.first().zip(measured.last()).filter(|_| measured.samples.len() > 1);
        let rows = ends.map(|ends| <[&Exposition; 2]>::from(ends).map(|sample| sample.labelled(Metric::LeasesGranted).last()));
        let Some([Some(before), Some(after)]) = rows else { continue };
        is_known = true;
        let granted = after.value() - before.value();
        if is_storm(granted, measured.between) {
            if granted > most {
                (most, seconds) = (granted, measured.between.map(|between| format!("{:.1} s", between.as_secs_f64())));
            }
            shown.extend([before, after].map(|row| told_of(facts, measured.member, row.quote())));
        }
    }
    let Some(mut draft) = Draft::of("active", shown) else { return Ruling::of(None, is_known) };
    // The same grants are counted by each member, so members are no independent evidence.
    draft.harms(Harm::None).value("granted", most).counted(most as u64);
    draft.values.extend(seconds.map(|seconds| ("within", seconds)));
    // Who uses leases that are gone already is the one who makes so many.
    let failed = facts.sightings(msg::REQUEST_FAILED);
    let failed = failed.flat_map(|(log, seen)| [&seen.last, &seen.first].map(|mark| line_of(facts, log, mark)));
    let says = |line: &Evidence, words| line.quote.excerpt().raw().contains(words);
    draft.show(failed.filter(|line| says(line, " lease:") && says(line, "lease not found")).take(1));
    Ruling::Fail(vec![draft])
}
