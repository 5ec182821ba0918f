//! Holds findings, and the word Certain, against all that the lab did to a cluster.

use serde_json::Value;

use super::{
    REAL_RISKS,
    seen::{Seen, answers},
};
use crate::trials::{
    report::{Report, items},
    truth::Plot,
};

/// Findings that name both sides of a difference or a link, of which only one is the victim.
const TWO_SIDED: [&str; 2] = ["config.heartbeat", "net.latency"];

/// Describes the first finding that names an innocent member, or calls a cured fault active.
pub(super) fn wrong_finding(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let plot = seen.truth.plot.as_ref()?;
    items(&report.json["findings"]).iter().find_map(|finding| mistake(seen, plot, finding))
}

fn mistake(seen: &Seen<'_>, plot: &Plot, finding: &Value) -> Option<String> {
    let code = finding["code"].as_str().filter(|code| !REAL_RISKS.contains(code))?;
    let is_active = finding["state"] == "active";
    // A note describes the setup or an event, and blames nobody.
    if is_active && finding["severity"] == "info" {
        return None;
    }
    if is_active && plot.cured.iter().any(|cured| cured == code) && !is_present(seen, code) {
        return Some(format!("{code} was cured, and is called active"));
    }
    let was_touched = |name: &str| !is_active && plot.touched.iter().any(|own| own == name);
    let named: Vec<&str> =
        items(&finding["members"]).iter().filter_map(|key| seen.member(key)).collect();
    let innocent: Vec<&str> =
        named.iter().copied().filter(|name| !seen.is_victim(name) && !was_touched(name)).collect();
    let is_other_side = TWO_SIDED.contains(&code) && innocent.len() < named.len();
    (!innocent.is_empty() && !is_other_side)
        .then(|| format!("{code} names the innocent {}", innocent.join(", ")))
}

/// Whether a code names a present fault, or a symptom that the cluster really has.
fn is_present(seen: &Seen<'_>, code: &str) -> bool {
    let fails = |name: &str| !seen.always(name, answers);
    let changes_leader =
        |name: &str| seen.samples_of(name).windows(2).any(|two| two[0].leader != two[1].leader);
    seen.has_fault(code)
        || match code {
            "healthy" | "healthy.transient" => seen.causes.is_empty(),
            // A member without free descriptors still answers on the probe's old connection.
            "member.down" => seen.names().any(fails) || seen.has_fault("fd.exhausted"),
            "quorum.lost" => seen.names().all(fails),
            "leader.flapping" => seen.names().any(changes_leader),
            // The database is on the same slow disk as the WAL.
            "disk.slow-commit" => seen.has_fault("disk.slow-fsync"),
            _ => REAL_RISKS.contains(&code),
        }
}

/// Describes a verdict that is Certain of a fault that is not there, or of an innocent member.
pub(super) fn wrongly_certain(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let (plot, verdict) = (seen.truth.plot.as_ref()?, &report.json["verdict"]);
    let code = verdict["primary"].as_str().filter(|_| verdict["confidence"] == "high")?;
    if !is_present(seen, code) {
        return Some(format!("it is certain of {code}"));
    }
    let is_cause = |it: &&Value| it["code"] == code && it["state"] != "recovered";
    items(&report.json["findings"]).iter().filter(is_cause).find_map(|it| mistake(seen, plot, it))
}
