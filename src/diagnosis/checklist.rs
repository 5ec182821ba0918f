//! The checks of an inspection, with their results.

use serde::Serialize;

use super::{
    code::Code,
    scale::{Severity, State},
};
use crate::text::Untrusted;

/// Every check of an inspection, including those that passed.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Checklist {
    /// The end of the evidence in seconds since 1970. All times count from it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unix_time: Option<i64>,
    /// The measured checks, then those of the other rules.
    pub checks: Vec<Check>,
    /// The certificates, the first to expire first.
    pub certificates: Vec<CertificateRow>,
    /// The age of the newest backup.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backup_age_seconds: Option<i64>,
    /// The age of the newest backup that was found intact.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub intact_backup_age_seconds: Option<i64>,
    /// The warning that the evidence is not redacted yet. JSON has it among the verdict's remarks.
    #[serde(skip)]
    pub unredacted: Option<String>,
}

impl Checklist {
    /// Returns the number of checks with this result.
    pub fn count(&self, result: CheckResult) -> usize {
        self.checks.iter().filter(|check| check.result == result).count()
    }
}

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum CheckResult {
    /// The evidence suffices and shows nothing wrong.
    Passed,
    /// There is a finding, or the value is beyond the limit.
    Failed,
    /// The evidence does not suffice.
    NotChecked,
}

/// One check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// The name of a measurement, or the code of a rule.
    pub id: &'static str,
    /// [`Check::MEASURED`], or the subject of the rule.
    pub group: &'static str,
    /// The subject of the check.
    pub title: String,
    /// The result.
    pub result: CheckResult,
    /// The severity of a failure.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// Whether a failure is still present.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state: Option<State>,
    /// The worst value that was measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub value: Option<String>,
    /// The limit for the value.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub limit: Option<String>,
    /// The sentence of the worst finding.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
    /// The evidence that is needed, if it was not checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub missing: Option<String>,
    /// The diagnoses that make it fail.
    pub codes: Vec<Code>,
}

impl Check {
    /// The group of the checks that have a value and a limit.
    pub const MEASURED: &'static str = "measured";
}

/// The time that a certificate has left.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CertificateRow {
    /// The certificate's purpose.
    pub role: &'static str,
    /// The host that has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub host: Option<Untrusted>,
    /// Its subject.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub subject: Option<Untrusted>,
    /// Negative if it has expired.
    pub seconds_left: i64,
}
