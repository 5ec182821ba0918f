//! Words the impact line: what known clients suffered, and what the cluster's state means for all
//! clients.

use super::{
    answer::{Answer, MAX_PHRASE_COLUMNS},
    instant::{in_sentence, readable},
    wrap,
};
use crate::{
    diagnosis::{ClientRow, Code, Confidence, Finding, Impact, Severity, State, Status},
    text::Untrusted,
    words::{Values, fill},
};

/// Diagnoses in which etcd rejects some requests but serves all others.
const REFUSED: &[Code] = &[Code::CLIENT_AUTH, Code::LOAD_LARGE_REQUEST];

/// Maximum number of known clients in the impact line.
const MAX_CLIENT_ROWS: usize = 3;

impl<'a> Answer<'a> {
    /// Returns the impact line, or `None` if the impact is unknown. Clients that still fail come
    /// first, and past events last.
    pub(super) fn impact_sentence(&self) -> Option<String> {
        let (failing, past): (Vec<_>, Vec<_>) = self.client_rows().partition(|row| row.is_active());
        let says = |row: &ClientRow| in_sentence(&row.says);
        let parts: Vec<String> = (failing.into_iter().map(says))
            .chain(self.cluster_impact())
            .chain(past.into_iter().map(says))
            .collect();
        // A client's sentence has its own time.
        let since = self.since().filter(|_| self.client_rows().next().is_none());
        let sentence = if since.is_some() { self.words.impact_since } else { self.words.impact };
        let mut values = Values::from([("says", parts.join(self.words.list[2]))]);
        values.extend(since.map(|time| ("time", time)));
        (!parts.is_empty()).then(|| fill(sentence, &values))
    }

    /// Returns the known clients that the impact line tells of.
    pub(super) fn client_rows(&self) -> impl Iterator<Item = &'a ClientRow> + use<'a> {
        self.diagnosis.verdict.clients.iter().take(MAX_CLIENT_ROWS)
    }

    /// Describes the effect on clients in general, and how many more members can fail. It never
    /// denies an effect that a known client had.
    fn cluster_impact(&self) -> Vec<String> {
        let (words, verdict) = (self.words, &self.diagnosis.verdict);
        let is_any_failing = self.client_rows().any(ClientRow::is_active);
        let is_last_margin = self.has_cause() && self.margin() == Some(0);
        let mut parts = match verdict.impact {
            // Rejected clients are affected even though the cluster is healthy.
            Impact::None
                if self.has_cause()
                    && !is_any_failing
                    && self.finding().is_some_and(|f| !f.clients.is_empty()) =>
            {
                vec![self.clients()]
            }
            Impact::None if verdict.primary.is_some_and(|own| REFUSED.contains(&own)) => {
                vec![self.client_effect().to_owned()]
            }
            Impact::None if !verdict.clients.is_empty() => {
                is_last_margin.then(|| words.can_lose_none.to_owned()).into_iter().collect()
            }
            Impact::None => vec![self.no_impact(is_last_margin).to_owned()],
            Impact::Unknown => Vec::new(),
            Impact::Outage => vec![words.outage.to_owned()],
            Impact::DataRisk if self.has_backup_step() => vec![words.data_risk.to_owned()],
            Impact::DataRisk => vec![words.data_risk.to_owned(), words.copy_first.to_owned()],
            Impact::Degraded => vec![self.client_effect().to_owned()],
        };
        if verdict.impact == Impact::Degraded {
            parts.extend(self.tolerance());
        }
        parts
    }

    /// Says that clients are not affected. Beside a past fault it speaks only of the present.
    fn no_impact(&self, is_last_margin: bool) -> &'static str {
        let words = self.words;
        let [unaffected_now, unseen_now, spent_now, answered_now] = words.none_now;
        let (ever, now) = match self.diagnosis.verdict.status {
            _ if is_last_margin => (words.unaffected_spent, spent_now),
            _ if self.has_cause() => (words.unaffected_yet, unaffected_now),
            Status::Unknown => (words.answered, answered_now),
            Status::NoProblemFound => (words.none_seen, unseen_now),
            _ => (words.unaffected, unaffected_now),
        };
        if self.has_past_fault() { now } else { ever }
    }

    fn has_past_fault(&self) -> bool {
        let verdict = &self.diagnosis.verdict;
        let is_past = |f: &Finding| f.state == State::Recovered && f.severity > Severity::Info;
        verdict.primary == Some(Code::TRANSIENT)
            || !verdict.episodes.is_empty()
            || !self.patterns().is_empty()
            || self.diagnosis.findings.iter().any(is_past)
    }

    /// Returns the time at which the impact began, with the date unless it is the last day of the
    /// evidence. Returns `None` if the evidence begins with the fault, which may then be older.
    fn since(&self) -> Option<String> {
        let (verdict, coverage) = (&self.diagnosis.verdict, &self.diagnosis.coverage);
        let cause = verdict
            .primary
            .filter(|_| matches!(verdict.impact, Impact::Outage | Impact::Degraded))?;
        let causes_impact = |f: &&Finding| {
            f.state == State::Active
                && f.impact == verdict.impact
                && (f.code == cause || f.explained_by == Some(cause))
        };
        let first = self
            .diagnosis
            .findings
            .iter()
            .filter(causes_impact)
            .filter_map(|f| f.first_seen.as_ref()?.at)
            .min()?;
        let edge = |time: &Option<Untrusted>| {
            time.as_ref().map(|time| readable(&time.escaped().to_string())).unwrap_or_default()
        };
        let began = readable(&first.to_string());
        let (day, clock) = began.split_once(' ').filter(|_| began > edge(&coverage.from))?;
        Some(if edge(&coverage.to).starts_with(day) { clock.to_owned() } else { began.clone() })
    }

    /// Returns a sentence that names the only affected clients.
    fn clients(&self) -> String {
        let clients = self.finding().into_iter().flat_map(|f| &f.clients);
        let clients: Vec<String> = clients
            .map(|client| wrap::cut(&client.escaped().to_string(), MAX_PHRASE_COLUMNS))
            .collect();
        let clients: Vec<&str> = clients.iter().map(String::as_str).collect();
        fill(self.words.only_clients, &Values::from([("members", self.listed(&clients))]))
    }

    /// Whether any step backs up the data.
    fn has_backup_step(&self) -> bool {
        self.steps().iter().any(|step| step.is_backup)
    }

    fn client_effect(&self) -> &'static str {
        let words = self.words;
        let code = self.diagnosis.verdict.primary.map_or("", Code::as_str);
        // Unusual timeouts alone do not show that the leader ever changed.
        let is_unshown =
            code == "config.heartbeat" && self.diagnosis.verdict.confidence <= Confidence::Low;
        let known = words
            .noticed
            .iter()
            .filter(|(start, _)| !is_unshown && code.starts_with(start))
            .max_by_key(|(start, _)| start.len());
        let healthy =
            self.diagnosis.cluster.as_ref().and_then(|row| Some((row.healthy?, row.voters)));
        // A certificate fault that names no member and no link is a client's.
        let is_client_refused = code.starts_with("tls.")
            && self.finding().is_some_and(|f| f.members.is_empty() && f.links.is_empty());
        let recurring = || self.patterns().iter().filter(|row| row.state == "recurring");
        let recurs = |kind: &str| {
            let mut logged = self.diagnosis.verdict.episodes.iter();
            logged.any(|row| row.kind == kind && row.state == "recurring")
                || recurring().any(|row| row.kind == kind)
        };
        let does_cause_recur =
            recurring().any(|row| row.code.is_some_and(|own| own.as_str() == code));
        let are_all_healthy = healthy.is_none_or(|(healthy, voters)| healthy >= voters);
        match (known, healthy) {
            _ if code.starts_with("disk.slow") && recurs("disk-stall") => words.stalled,
            _ if does_cause_recur && are_all_healthy => words.in_each_episode,
            (Some((_, says)), _) => says,
            (None, Some((healthy, voters))) if healthy < voters => words.short,
            (None, _) if recurs("crash") => words.interrupted,
            (None, Some(_)) if is_client_refused => words.client_refused,
            (None, Some(_)) => words.slow,
            // No member is known to have answered, so writes may fail too.
            (None, None) => words.felt,
        }
    }

    fn tolerance(&self) -> Option<String> {
        let voters = self.diagnosis.cluster.as_ref()?.voters;
        match self.margin()? {
            ..0 => None,
            0 => Some(self.words.can_lose_none.to_owned()),
            n => Some(fill(
                self.words.can_lose,
                &Values::from([("n", n.to_string()), ("voters", voters.to_string())]),
            )),
        }
    }

    /// Returns how many more members can fail, or `None` for a single-member cluster.
    fn margin(&self) -> Option<i64> {
        self.diagnosis.cluster.as_ref().filter(|row| row.voters > 1)?.spare()
    }
}
