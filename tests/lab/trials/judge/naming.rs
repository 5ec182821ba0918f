//! Decides whether a report names the cause and its members.

use serde_json::Value;

use super::{
    Named, REAL_RISKS, inspection, mentions,
    seen::{Seen, USUAL_SYMPTOMS},
};
use crate::trials::{
    report::{Report, items},
    truth::{Cause, Demand, Detail, Expected, Member, Question, Recurrence, Truth},
};

/// Finds the first report with the right answer. A later one counts only if the report before it
/// asked for its collection, and the first report pointed at the victims or sent for a bundle from
/// one of them.
pub(super) fn named(
    truth: &Truth,
    question: &Question,
    reports: &[Report],
) -> Result<Named, String> {
    let expected = &question.expected;
    let first = reports.first().filter(|report| !report.json.is_null());
    let first = first.ok_or("the program gave no bundle, or no diagnosis")?;
    let Some(mut reason) = mistake(truth, expected, first) else { return Ok(Named::AtOnce) };
    if question.collections.get(1).is_some_and(|it| it.is_repeated_as_root) {
        let by_root =
            Question { collections: question.collections[1..].to_vec(), ..question.clone() };
        return named(truth, &by_root, &reports[1..]).map(|_| Named::OnRequest);
    }
    let sent_for = question.collections.iter().skip(1).take(1).flat_map(|it| &it.bundles);
    let known = question.collections.first().map_or(&[][..], |it| &it.bundles);
    let is_sent_for = |name: &str| {
        let is_from = |bundle: &String| bundle.starts_with(&format!("{name}-"));
        sent_for.clone().any(is_from) && !known.iter().any(is_from)
    };
    let is_pointed_at = |cause: &Cause| {
        let is_suspect = |member: &Member| {
            let is_named = first.suspects(&member.name) || first.suspects(&member.address);
            cause.victims.contains(&member.name) && (is_named || is_sent_for(&member.name))
        };
        cause.victims.is_empty() || truth.members.iter().any(is_suspect)
    };
    if !truth.is_over() && !expected.causes.iter().all(is_pointed_at) {
        return Err(reason);
    }
    let mut left = expected.clone();
    for (pair, collection) in reports.windows(2).zip(question.collections.iter().skip(1)) {
        if !pair[0].asks_for(&collection.command) {
            break;
        }
        // Of two faults, the operator may have mended one that an earlier report had named.
        let seen = Seen::new(truth, question, collection);
        let is_done = |cause: &Cause| {
            seen.is_mended(cause) && missing_finding(truth, cause, &pair[0], None).is_none()
        };
        if !left.causes.iter().all(is_done) {
            left.causes.retain(|cause| !is_done(cause));
        }
        match mistake(truth, &left, &pair[1]) {
            None => return Ok(Named::OnRequest),
            Some(next) => reason = format!("{reason}; after `{}` {next}", collection.command),
        }
    }
    Err(reason)
}

/// Describes the first difference between a report and the right answer.
fn mistake(truth: &Truth, expected: &Expected, report: &Report) -> Option<String> {
    let (causes, primary) = (&expected.causes, report.primary());
    if expected.demand == Demand::DetailsOnly {
        return missing_detail(truth, expected, report);
    }
    if truth.is_over() && !causes.is_empty() {
        return causes.iter().find_map(|cause| missing_recovery(truth, cause, report));
    }
    let is_right = if causes.is_empty() {
        primary.starts_with("healthy") || expected.has_risk(truth, primary)
    } else {
        causes.iter().any(|cause| cause.is_named_by(primary))
            || primary == "quorum.lost" && take_the_quorum(truth, causes)
    };
    if !is_right {
        return Some(format!("it says {primary}"));
    }
    let blamed = report.findings().filter(|(code, _)| *code == primary && !causes.is_empty());
    // A lost quorum takes the other members with it, and `blame` holds that against the probe.
    let blamed = blamed.filter(|(code, _)| *code != "quorum.lost" || truth.draw.is_none());
    let is_innocent = |key: &&str| !causes.iter().any(|cause| cause.concerns(truth, key));
    if let Some(innocent) = blamed.flat_map(|(_, members)| members).find(is_innocent) {
        return Some(format!("{primary} blames {innocent}"));
    }
    let mut mistakes = causes.iter().filter_map(|cause| match &cause.recurrence {
        Some(recurrence) => wrong_pattern(truth, cause, recurrence, report),
        None => missing_finding(truth, cause, report, None),
    });
    mistakes.next().or_else(|| missing_detail(truth, expected, report))
}

/// Whether drawn faults have struck most members. The lost quorum may then lead the report, if its
/// findings have each cause.
fn take_the_quorum(truth: &Truth, causes: &[Cause]) -> bool {
    let victims = causes.iter().flat_map(|cause| &cause.victims).count();
    truth.draw.is_some() && victims * 2 > truth.members.len()
}

/// Describes what a report lacks to name a fault that is over. Nobody has to act, so it needs no
/// place, and a reason only if its code is that of a symptom.
fn missing_recovery(truth: &Truth, cause: &Cause, report: &Report) -> Option<String> {
    if cause.is_named_by(report.primary()) {
        return Some(format!("it says {}, which is over", report.primary()));
    }
    let cause = Cause { places: Vec::new(), ..cause.clone() };
    let tells_it = |finding: &Value| {
        let is_symptom = USUAL_SYMPTOMS.iter().any(|code| finding["code"] == *code);
        finding["state"] == "recovered"
            && cause.is_subject_of(truth, finding)
            && (!is_symptom || mentions::missing(&cause, finding).is_none())
    };
    (!items(&report.json["findings"]).iter().any(tells_it)).then(|| {
        format!("no recovered finding {} has the member and the reason", cause.codes.join(" or "))
    })
}

/// Describes what the findings lack to name a cause: its code and member, or its places and
/// reasons, all of which one finding must have.
fn missing_finding(
    truth: &Truth,
    cause: &Cause,
    report: &Report,
    severity: Option<&str>,
) -> Option<String> {
    let codes = cause.codes.join(" or ");
    if !has_finding(truth, cause, report) {
        return Some(format!("no finding {codes} names {}", cause.victims.join(", ")));
    }
    if cause.places.is_empty() && cause.reasons.is_empty() && severity.is_none() {
        return None;
    }
    let findings = items(&report.json["findings"]).iter().filter(|it| it["state"] != "recovered");
    let lacks = findings.filter(|finding| cause.is_subject_of(truth, finding)).map(|finding| {
        let wanted = severity.filter(|wanted| finding["severity"] != *wanted);
        let wanted = wanted.map(|wanted| format!("the severity {wanted}"));
        mentions::missing(cause, finding).map(|words| format!("\"{words}\"")).or(wanted)
    });
    let lacks: Vec<String> = lacks.collect::<Option<_>>()?;
    Some(format!("the finding {codes} lacks {}", lacks.join(", ")))
}

impl Expected {
    /// Whether a code names a risk that the cluster really has.
    pub(super) fn has_risk(&self, truth: &Truth, code: &str) -> bool {
        let is_planted = |detail: &Detail| match detail {
            Detail::Risk(_, risk) => risk.is_named_by(code),
            Detail::ComingUp(outlook) => outlook.has(code),
            _ => false,
        };
        // The whole lot sets up three or five members as the manuals say.
        let is_sturdy = truth.draw.is_some() && [3, 5].contains(&truth.members.len());
        let is_usual = REAL_RISKS.contains(&code) && !(is_sturdy && code == "cluster.fragile");
        is_usual || truth.has_drawn_risk(code) || self.details.iter().any(is_planted)
    }
}

impl Cause {
    /// Whether a finding has the code and a victim of this cause.
    fn is_subject_of(&self, truth: &Truth, finding: &Value) -> bool {
        let mut members = items(&finding["members"]).iter().filter_map(Value::as_str);
        let code = finding["code"].as_str().unwrap_or_default();
        let needs_no_member = self.victims.is_empty() || is_about_clients(code);
        self.is_named_by(code) && (needs_no_member || members.any(|key| self.concerns(truth, key)))
    }

    fn is_named_by(&self, code: &str) -> bool {
        self.codes.iter().any(|right| right == code)
    }

    fn concerns(&self, truth: &Truth, key: &str) -> bool {
        self.victims.is_empty() || self.victims.iter().any(|victim| is_key_of(truth, victim, key))
    }
}

/// Whether a finding with this code names clients, and no members (`docs/contracts.md`).
fn is_about_clients(code: &str) -> bool {
    code.starts_with("client.") || code.starts_with("load.")
}

/// Whether a report's key for a member is this member's name, host name or address.
pub(super) fn is_key_of(truth: &Truth, name: &str, key: &str) -> bool {
    let mut members = truth.members.iter().filter(|member| member.name == name);
    let is_the_only_one = truth.members.len() == 1 && ["127.0.0.1", "localhost"].contains(&key);
    is_the_only_one
        || key.split(['.', ':']).next() == Some(name)
        || members.any(|member| key.split(':').next() == Some(&member.address))
}

/// Whether findings with the cause's code name its victims. A client's fault has no member.
fn has_finding(truth: &Truth, cause: &Cause, report: &Report) -> bool {
    let findings: Vec<_> = report.findings().filter(|(code, _)| cause.is_named_by(code)).collect();
    let is_listed = |victim: &String| {
        let mut members = findings.iter().flat_map(|(_, members)| members);
        members.any(|key| is_key_of(truth, victim, key))
    };
    if cause.victims.is_empty() || findings.iter().any(|(code, _)| is_about_clients(code)) {
        !findings.is_empty() || cause.is_named_by(report.primary())
    } else if cause.needs_all_victims {
        cause.victims.iter().all(is_listed)
    } else {
        cause.victims.iter().any(is_listed)
    }
}

/// Compares the pattern with the most episodes with the fault. Its period may be off by a tenth.
fn wrong_pattern(
    truth: &Truth,
    cause: &Cause,
    recurrence: &Recurrence,
    report: &Report,
) -> Option<String> {
    let main = report.patterns().iter().rev().max_by_key(|pattern| pattern["count"].as_u64());
    let main = main.unwrap_or(&Value::Null);
    let is_victim = |key: &Value| key.as_str().is_some_and(|key| cause.concerns(truth, key));
    let period_us = recurrence.period_secs * 1_000_000;
    let is_period = |us: u64| us.abs_diff(period_us) * 10 <= period_us;
    let is_suspect = |job: &String| main["suspect"]["name"] == **job;
    let checks = [
        ("kind", main["kind"] == *recurrence.pattern),
        ("members", matches!(items(&main["members"]), [key] if is_victim(key))),
        ("period_us", main["period_us"].as_u64().map_or(!recurrence.shows_period, is_period)),
        ("suspect", recurrence.neighbour.as_ref().is_none_or(is_suspect)),
    ];
    let (field, _) = checks.into_iter().find(|(_, is_right)| !is_right)?;
    Some(format!("the main pattern has the {field} {}", main[field]))
}

/// Returns a job that some pattern blames, and that caused nothing.
pub(super) fn wrong_suspect<'a>(expected: &Expected, report: &'a Report) -> Option<&'a str> {
    let is_guilty = |job: &str| {
        let mut recurrences = expected.causes.iter().filter_map(|cause| cause.recurrence.as_ref());
        recurrences.any(|recurrence| recurrence.neighbour.as_deref() == Some(job))
    };
    let mut jobs = report.patterns().iter().filter_map(|main| main["suspect"]["name"].as_str());
    jobs.find(|job| !is_guilty(job))
}

/// Describes the first detail that the report lacks.
pub(super) fn missing_detail(
    truth: &Truth,
    expected: &Expected,
    report: &Report,
) -> Option<String> {
    let field = |pointer: &str| report.json.pointer(pointer).unwrap_or(&Value::Null);
    expected.details.iter().find_map(|detail| match detail {
        Detail::Says(words) => {
            (!report.text.contains(words)).then(|| format!("it lacks \"{words}\""))
        }
        Detail::Is(pointer, value) => (field(pointer) != value)
            .then(|| format!("{pointer} is {}, and not {value}", field(pointer))),
        Detail::AtLeast(pointer, least) => (field(pointer).as_u64() < Some(*least))
            .then(|| format!("{pointer} is {}, and below {least}", field(pointer))),
        Detail::Risk(severity, risk) => {
            missing_finding(truth, risk, report, Some(severity.as_str()))
        }
        Detail::ComingUp(outlook) => inspection::wrong_outlook(outlook, report),
        Detail::Changed(changes) => inspection::wrong_change(changes, report),
        Detail::NoWarning => (items(field("/findings")).iter())
            .find(|it| it["severity"] != "info" && it["code"] != "version.known-bug")
            .map(|warning| format!("it warns of {}: {}", warning["code"], warning["says"])),
        // A diagnosis that has read no series has no pattern either.
        Detail::QuietSeries => {
            let (read, found) = (items(field("/history/sources")).len(), report.patterns().len());
            (read < truth.members.len() || found > 0)
                .then(|| format!("it finds {found} patterns in the series of {read} members"))
        }
    })
}
