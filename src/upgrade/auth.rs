//! Checks whether authentication is enabled, in which case etcd supports no rolling upgrade or
//! downgrade between 3.4 and 3.5 (`upgrade_3_5`, `downgrade_3_5`).

use super::{Check, steps::guide};
use crate::{
    bundle::Quote,
    catalog::{MessageId, msg},
    diagnosis::{Evidence, Readiness, Requirement},
    facts::Facts,
    parse::{logbook::Mark, metrics::Metric},
};

/// Messages that etcd and its clients print only while authentication is enabled.
const ENABLED: &[MessageId] =
    &[msg::AUTH_ENABLED, msg::AUTH_AUTHORIZED, msg::CLIENT_PERMISSION, msg::CLIENT_AUTH_FAILED];

/// The command to run when nothing is known. etcd 3.4 does not support `etcdctl auth status`, but
/// its metrics show whether a user ever existed.
const ASK_METRICS: &str = "curl -s <CLIENT_URL>/metrics | grep ^etcd_debugging_auth_revision";

impl Check<'_> {
    pub(super) fn auth(&self) -> Requirement {
        let words = self.words;
        let (state, sentence, quote) =
            match (by_status(self.facts).or_else(|| by_logs(self.facts)), revision(self.facts)) {
                (Some((true, quote)), _) => (Readiness::NotYet, words.auth_on, Some(quote)),
                (Some((false, quote)), _) => (Readiness::Ready, words.auth_off, Some(quote)),
                // The revision starts at 1 and rises with each change of a user. Authentication
                // needs the user root.
                (None, Some((revision, quote))) if revision <= 1.0 => {
                    (Readiness::Ready, words.auth_off, Some(quote))
                }
                (None, Some((_, quote))) => (Readiness::CannotTell, words.auth_users, Some(quote)),
                (None, None) => (Readiness::CannotTell, words.auth_unknown, None),
            };
        // The schema fixes the names of requirements, and `flags` is the one for settings.
        let mut requirement =
            self.requirement("flags", state, sentence, &[("guide", guide("upgrade", self.to))]);
        if state == Readiness::CannotTell {
            requirement.command =
                Some(if quote.is_some() { "etcdctl user list" } else { ASK_METRICS }.to_owned());
        }
        requirement.evidence = quote.cloned().map(Evidence::of).into_iter().collect();
        requirement
    }
}

/// Returns the answer of `etcdctl auth status`. Answers have no time, so "enabled" wins if they
/// differ.
fn by_status(facts: &Facts) -> Option<(bool, &Quote)> {
    facts
        .auth_statuses()
        .map(|(shown, is_enabled)| (*is_enabled, &shown.quote))
        .max_by_key(|(is_enabled, _)| *is_enabled)
}

/// Authentication counts as disabled only if a log says so after every sign that it was enabled.
fn by_logs(facts: &Facts) -> Option<(bool, &Quote)> {
    let disabled: Vec<&Mark> =
        facts.sightings(msg::AUTH_DISABLED).map(|(_, seen)| &seen.last).collect();
    let is_over = |enabled: &Mark| {
        let since = |disabled: &&Mark| disabled.when?.difference(&enabled.when?);
        disabled.iter().filter_map(since).any(|since| since.is_positive())
    };
    let mut enabled =
        ENABLED.iter().flat_map(|id| facts.sightings(*id)).map(|(_, seen)| &seen.last);
    let enabled = enabled.find(|mark| !is_over(mark)).map(|mark| (true, &mark.quote));
    enabled.or_else(|| disabled.last().map(|mark| (false, &mark.quote)))
}

/// The highest revision of users and roles that a member reports.
fn revision(facts: &Facts) -> Option<(f64, &Quote)> {
    let revisions =
        facts.measured.iter().filter_map(|measured| measured.last()?.gauge(Metric::AuthRevision));
    revisions.max_by(|(a, _), (b, _)| a.total_cmp(b))
}
