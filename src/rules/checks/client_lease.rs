//! `client.lease`: clients grant leases in bursts and let them expire.

use jiff::SignedDuration;

use super::prelude::*;
use crate::catalog::application_errors::NO_LEASE;

/// Grants per second that count as a lease storm. A small cluster serves under 200 requests per
/// second in total (etcd's hardware guide, "Small cluster", 3.1 to 3.6), and each grant and each
/// expiry is a write. The leader revokes at most 1000 leases per second (`leaseRevokeRate`,
/// lease/lessor.go, 3.2 to 3.7).
const STORM_GRANTS_PER_SEC: f64 = 200.0;

/// Minimum number of grants between two timed samples. A client that takes a few leases at startup
/// is not a storm.
const MIN_STORM_GRANTS: f64 = 200.0;

/// Minimum number of grants between two untimed samples. Such samples are seconds to a minute
/// apart, and 1000 grants are five seconds of a storm.
const MIN_UNTIMED_STORM_GRANTS: f64 = 5.0 * STORM_GRANTS_PER_SEC;

fn is_storm(granted: f64, between: Option<SignedDuration>) -> bool {
    match between.filter(SignedDuration::is_positive) {
        Some(between) => {
            granted >= MIN_STORM_GRANTS && granted / between.as_secs_f64() >= STORM_GRANTS_PER_SEC
        }
        None => granted >= MIN_UNTIMED_STORM_GRANTS,
    }
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let (mut shown, mut max_granted, mut seconds, mut is_known) =
        (Vec::new(), 0.0_f64, None, false);
    for measured in &facts.measured {
        let ends =
            measured.samples.first().zip(measured.last()).filter(|_| measured.samples.len() > 1);
        let rows = ends.map(|ends| {
            <[&Exposition; 2]>::from(ends)
                .map(|sample| sample.labelled(Metric::LeasesGranted).last())
        });
        let Some([Some(before), Some(after)]) = rows else { continue };
        is_known = true;
        let granted = after.value() - before.value();
        if is_storm(granted, measured.between) {
            if granted > max_granted {
                (max_granted, seconds) = (
                    granted,
                    measured.between.map(|between| format!("{:.1} s", between.as_secs_f64())),
                );
            }
            shown.extend(
                [before, after].map(|row| member_evidence(facts, measured.member, row.quote())),
            );
        }
    }
    let Some(mut draft) = FindingBuilder::from_lines("active", shown) else {
        let of_service = applications::draft(facts, "ended", |error| error.text == NO_LEASE);
        return RuleResult::from_findings(of_service, is_known);
    };
    // Every member counts the same grants, so several members are not independent evidence.
    draft.harms(Harm::None).value("granted", max_granted).counted(max_granted as u64);
    draft.values.extend(seconds.map(|seconds| ("within", seconds)));
    // A request with an expired lease identifies the client that grants so many.
    let failed = facts.sightings(msg::REQUEST_FAILED);
    let failed = failed
        .flat_map(|(log, seen)| [&seen.last, &seen.first].map(|mark| line_of(facts, log, mark)));
    let says = |line: &Evidence, words| line.quote.excerpt().raw().contains(words);
    draft
        .show(failed.filter(|line| says(line, " lease:") && says(line, "lease not found")).take(1));
    RuleResult::Fail(vec![draft])
}
