//! Holds the risks of a report against what then happened, and its changes against what was done.

use jiff::Timestamp;
use serde_json::Value;

use crate::trials::{
    outlook::{Changes, Outlook},
    report::{Report, items},
    truth::{Detail, Expected},
};

/// A forecast may differ by this share, in percent, from the time that was really left.
const MAX_ERROR_PERCENT: f64 = 20.0;

/// Each small cluster of the lab has this risk.
const USUAL_RISK: &str = "cluster.fragile";

/// The seconds that were left, by a report and in truth.
struct Forecast {
    said: i64,
    real: i64,
}

impl Forecast {
    /// Reads a row of `coming_up`, if both it and the truth have a date.
    fn of(row: &Value, outlook: &Outlook) -> Option<Self> {
        let due: Timestamp = row["due"].as_str()?.replace(" UTC", "Z").parse().ok()?;
        let said = row["seconds_left"].as_i64()?;
        let end_of_evidence = due.as_second() - said;
        Some(Self { said, real: i64::try_from(outlook.due_ms? / 1000).ok()? - end_of_evidence })
    }

    /// Positive if the failure came earlier than forecast.
    fn error_percent(&self) -> f64 {
        (self.said - self.real) as f64 * 100.0 / self.real as f64
    }

    fn holds(&self) -> bool {
        self.real > 0 && self.error_percent().abs() <= MAX_ERROR_PERCENT
    }

    fn describe(&self) -> String {
        format!("{} s left, really {} s ({:+.0} %)", self.said, self.real, self.error_percent())
    }
}

fn is_dated(row: &Value) -> bool {
    !row["due"].is_null()
}

/// Returns the row that names the risk, and of several one with a date.
fn row_of<'r>(outlook: &Outlook, report: &'r Report) -> Option<&'r Value> {
    let names_it = |row: &&Value| {
        outlook.codes.iter().any(|code| row["code"] == *code)
            && outlook.severity.as_ref().is_none_or(|wanted| row["severity"] == *wanted)
    };
    items(&report.json["coming_up"]).iter().filter(names_it).min_by_key(|row| !is_dated(row))
}

/// Describes the first difference between "Coming up" and the truth.
pub(super) fn wrong_outlook(outlook: &Outlook, report: &Report) -> Option<String> {
    let is_invented = |row: &&Value| {
        let code = row["code"].as_str().unwrap_or_default();
        code != USUAL_RISK && !outlook.has(code) && (row["severity"] != "info" || is_dated(row))
    };
    if let Some(row) = items(&report.json["coming_up"]).iter().find(is_invented) {
        return Some(format!("{} is not coming: {}", row["code"], row["says"]));
    }
    if outlook.codes.is_empty() {
        return None;
    }
    let codes = outlook.codes.join(" or ");
    let Some(row) = row_of(outlook, report) else {
        let severity = outlook.severity.as_deref().unwrap_or("any");
        return Some(format!("no {codes} of the severity {severity} is coming up"));
    };
    if !is_dated(row) {
        return outlook.needs_date.then(|| format!("{codes} has no date"));
    }
    match Forecast::of(row, outlook) {
        Some(forecast) => (!forecast.holds()).then(|| format!("it says {}", forecast.describe())),
        None => Some(format!("the truth does not bear out the date {} of {codes}", row["due"])),
    }
}

/// Describes the forecast of a report beside the truth, for the table of the outcomes.
pub(in crate::trials) fn forecast(expected: &Expected, report: &Report) -> Option<String> {
    expected.details.iter().find_map(|detail| match detail {
        Detail::ComingUp(outlook) => {
            Some(Forecast::of(row_of(outlook, report)?, outlook)?.describe())
        }
        _ => None,
    })
}

/// Describes the first change that a comparison lacks or invents.
pub(super) fn wrong_change(changes: &Changes, report: &Report) -> Option<String> {
    let Some(told) = report.json["changes"]["changed"].as_array() else {
        return Some("it compares nothing".to_owned());
    };
    let is_told = |(kind, words): &&(String, String)| {
        let has_words = |it: &Value| it["says"].as_str().is_some_and(|says| says.contains(words));
        told.iter().any(|change| change["kind"] == *kind && has_words(change))
    };
    if let Some((kind, words)) = changes.done.iter().find(|change| !is_told(change)) {
        return Some(format!("no change of the kind {kind} has \"{words}\""));
    }
    let has_happened = |change: &Value| {
        changes.done.iter().any(|(kind, _)| change["kind"] == *kind)
            || changes.has_new_term && change["kind"] == "leader"
    };
    let other = told.iter().find(|change| !has_happened(change))?;
    Some(format!("it tells of another change: {} {}", other["kind"], other["says"]))
}
