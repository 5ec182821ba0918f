//! Holds findings, and the word Certain, against all that the lab did to a cluster.

use serde_json::Value;

use super::{
    REAL_RISKS,
    seen::{Seen, answers},
    void::ELECTION_TIMEOUT_MS,
};
use crate::trials::{
    report::{Report, items},
    truth::{Cause, Plot},
};

/// Findings that name both sides of a difference or a link, of which only one is the victim.
const TWO_SIDED: [&str; 4] =
    ["config.heartbeat", "data.inconsistent", "net.latency", "version.skew"];

/// Findings about the elections or the data of all members, which blame none of them.
const SHARED: [&str; 4] = ["db.filling", "db.fragmented", "db.no-compaction", "leader.flapping"];

/// The beginnings of the codes of lost or damaged data.
const DAMAGE: &[&str] = &["data.", "db.corrupt", "snap.", "wal."];

/// Families of faults that a cluster has only if the lab injected one of the family. Other codes,
/// such as `config.invalid`, can be another true view of almost any fault.
const FAMILIES: [&[&str]; 11] = [
    DAMAGE,
    &["clock."],
    &["cpu."],
    &["db.quota"],
    &["disk."],
    &["dns."],
    &["fd."],
    &["load."],
    &["mem."],
    &["net."],
    &["tls."],
];

/// Faults that a bystander has, and that no restart, reboot or upgrade brings about.
const OF_BYSTANDERS: &[&str] = &["disk.full", "mem.", "tls."];

fn is_in(family: &[&str], code: &str) -> bool {
    family.iter().any(|beginning| code.starts_with(beginning))
}

/// Describes the first finding that names an innocent member, or a fault that is not there.
pub(super) fn wrong_finding(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let plot = seen.truth.plot.as_ref()?;
    items(&report.json["findings"]).iter().find_map(|finding| mistake(seen, plot, finding))
}

fn mistake(seen: &Seen<'_>, plot: &Plot, finding: &Value) -> Option<String> {
    let code = finding["code"].as_str().filter(|code| !is_risk(seen, code))?;
    let is_active = finding["state"] == "active";
    // A note describes the setup or an event, and blames nobody.
    if is_active && finding["severity"] == "info" {
        return None;
    }
    let was_injected = plot.cured.iter().any(|cured| cured == code)
        || seen.has_just_ended(code)
        || seen.has_fault(code);
    if is_active && was_injected && !is_present(seen, code) {
        return Some(format!("{code} was cured, and is called active"));
    }
    let named: Vec<&str> =
        items(&finding["members"]).iter().filter_map(|key| seen.member(key)).collect();
    let is_concerned = |name: &str| {
        seen.is_victim(name)
            || is_active && is_taken_along(seen, code, name)
            || !is_active && had_trouble(seen, plot, code, name)
    };
    let innocent: Vec<&str> = named.iter().copied().filter(|name| !is_concerned(name)).collect();
    let is_other_side = TWO_SIDED.contains(&code) && innocent.len() < named.len();
    if !innocent.is_empty() && !is_other_side && !SHARED.contains(&code) {
        return Some(format!("{code} names the innocent {}", innocent.join(", ")));
    }
    let is_invented = if is_active {
        is_absent(seen, code, &named)
    } else {
        plot.cured.is_empty() && is_in(OF_BYSTANDERS, code) && is_foreign(seen, code, &named)
    };
    (is_invented && is_asserted(finding)).then(|| format!("there is no {code}"))
}

/// Whether a finding states its cause, and does not merely offer it.
fn is_asserted(finding: &Value) -> bool {
    finding["confidence"] != "low" && items(&finding["possibilities"]).is_empty()
}

fn is_risk(seen: &Seen<'_>, code: &str) -> bool {
    REAL_RISKS.contains(&code) || seen.truth.has_drawn_risk(code)
}

/// Whether a symptom is true of a member without a fault. One that runs and tells its status has
/// no quorum, but is not down.
fn is_taken_along(seen: &Seen<'_>, code: &str, name: &str) -> bool {
    match code {
        "quorum.lost" => seen.fails(name),
        "member.down" => seen.falls_silent(name),
        _ => false,
    }
}

/// Whether a recovered finding may name a member that has no fault now.
fn had_trouble(seen: &Seen<'_>, plot: &Plot, code: &str, name: &str) -> bool {
    let to_ms = seen.collection.to_ms;
    let mut samples = seen.between(name, 0, to_ms).into_iter();
    plot.touched.iter().any(|own| own == name)
        || seen.ended.iter().any(|cause| cause.hits(name))
        || seen.truth.longest_stall_ms(0, to_ms) >= ELECTION_TIMEOUT_MS
        || match code {
            "quorum.lost" => samples.any(|it| !answers(it)),
            "member.down" => samples.any(|it| it.id.is_none()),
            _ => false,
        }
}

/// Whether the truth rules out an active finding.
fn is_absent(seen: &Seen<'_>, code: &str, named: &[&str]) -> bool {
    if seen.causes.is_empty() || code == "quorum.lost" {
        return !is_present(seen, code);
    }
    is_foreign(seen, code, named)
}

/// Whether a code is of a family of which the lab gave these members no fault.
fn is_foreign(seen: &Seen<'_>, code: &str, named: &[&str]) -> bool {
    let Some(family) = FAMILIES.iter().find(|family| is_in(family, code)) else { return false };
    let is_theirs = |it: &&Cause| named.is_empty() || named.iter().any(|name| it.hits(name));
    let theirs = seen.causes.iter().chain(seen.ended).filter(is_theirs);
    !theirs.flat_map(Cause::true_codes).any(|own| is_in(family, own))
}

/// Whether a code names a present fault, or a symptom that the cluster really has.
fn is_present(seen: &Seen<'_>, code: &str) -> bool {
    let true_codes =
        || seen.causes.iter().filter(|it| !seen.is_mended(it)).flat_map(Cause::true_codes);
    // A kind lists its symptoms for clusters of all sizes, so the probe has the last word.
    if code == "quorum.lost" && seen.names().any(|it| !seen.is_victim(it) && !seen.fails(it)) {
        return false;
    }
    let changes_leader =
        |name: &str| seen.recent_samples(name).windows(2).any(|two| two[0].leader != two[1].leader);
    true_codes().any(|own| own == code)
        || match code {
            "healthy" | "healthy.transient" => seen.causes.is_empty() || seen.may_be_cured(),
            // A member without free descriptors still answers on the probe's old connection.
            "member.down" => {
                seen.names().any(|it| seen.fails(it)) || seen.has_fault("fd.exhausted")
            }
            "quorum.lost" => seen.names().all(|it| seen.fails(it)),
            "leader.flapping" => seen.names().any(changes_leader),
            "recovery.rebuild" | "recovery.replace" => true_codes().any(|it| is_in(DAMAGE, it)),
            // The database is on the same slow disk as the WAL.
            "disk.slow-commit" => seen.has_fault("disk.slow-fsync"),
            _ => is_risk(seen, code),
        }
}

/// Returns the code of a verdict that is Certain, if the lab knows enough to judge it.
pub(super) fn certain_code<'r>(seen: &Seen<'_>, report: &'r Report) -> Option<&'r str> {
    let verdict = &report.json["verdict"];
    seen.truth.plot.as_ref()?;
    verdict["primary"].as_str().filter(|_| verdict["confidence"] == "high")
}

/// Describes a verdict that is Certain of a fault that is not there, or of an innocent member.
pub(super) fn wrongly_certain(seen: &Seen<'_>, report: &Report) -> Option<String> {
    let (plot, code) = (seen.truth.plot.as_ref()?, certain_code(seen, report)?);
    if !is_present(seen, code) {
        return Some(format!("it is certain of {code}"));
    }
    let is_cause = |it: &&Value| it["code"] == code && it["state"] != "recovered";
    items(&report.json["findings"]).iter().filter(is_cause).find_map(|it| mistake(seen, plot, it))
}
