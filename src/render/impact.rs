//! Words the impact line from the claims and the known clients. It has no sentence of its own about
//! what clients notice: without a value, there is no statement.

use super::{
    answer::{Answer, MAX_PHRASE_COLUMNS},
    instant::{in_sentence, readable},
    lines::{MAX_HOSTS, MAX_MEMBER_COLUMNS},
    units::rounded_up,
    wrap,
};
use crate::{
    diagnosis::{
        Claim, ClientRow, Code, Confidence, Effect, Finding, Impact, Severity, State, Status,
        StoryKind, Subject,
    },
    text::Untrusted,
    words::{Values, fill},
};

/// Maximum number of known clients in the impact line.
const MAX_CLIENT_ROWS: usize = 3;

impl<'a> Answer<'a> {
    /// Returns the impact line, or `None` if nothing shows the impact. Clients that still fail come
    /// first, and past events last.
    pub(super) fn impact_sentence(&self) -> Option<String> {
        let (failing, past): (Vec<_>, Vec<_>) = self.client_rows().partition(|row| row.is_active());
        let says = |row: &ClientRow| in_sentence(&row.says);
        let parts: Vec<String> = (failing.into_iter().map(says))
            .chain(self.kind_of_impact())
            .chain(self.health_checks())
            .chain(self.margin())
            .chain(past.into_iter().map(says))
            .collect();
        let mut values = Values::from([("says", parts.join(self.words.list[2]))]);
        // A client's sentence has its own time.
        let start = self.diagnosis.claims.start.as_ref().map(|claim| claim.value);
        let sentence = match start.filter(|_| self.client_rows().next().is_none()) {
            Some(start) => {
                values.insert("time", self.without_last_day(&start.time.to_string()));
                if !self.tells_of_failure() {
                    self.words.impact_without_failure
                } else if start.is_first_sign {
                    self.words.impact_since
                } else {
                    self.words.impact_noticed
                }
            }
            None => self.words.impact,
        };
        (!parts.is_empty()).then(|| fill(sentence, &values))
    }

    /// Whether the impact line has something that can be said to last since the start.
    fn tells_of_failure(&self) -> bool {
        let mut effects = self.diagnosis.claims.effects.iter();
        effects.any(|claim| !claim.value.passed) || !self.kind_of_impact().is_empty()
    }

    /// Returns the known clients that the impact line tells of.
    pub(super) fn client_rows(&self) -> impl Iterator<Item = &'a ClientRow> + use<'a> {
        self.diagnosis.verdict.clients.iter().take(MAX_CLIENT_ROWS)
    }

    /// Returns the sentences for the verdict's kind of impact. A cause that is not proved states no
    /// effect on clients.
    fn kind_of_impact(&self) -> Vec<String> {
        let (words, verdict) = (self.words, &self.diagnosis.verdict);
        let is_proved = verdict.confidence > Confidence::Low;
        let sentences = match verdict.impact {
            Impact::None => return Vec::from_iter(self.without_impact_on_cluster()),
            Impact::Unknown | Impact::Degraded => vec![],
            Impact::Outage => Vec::from_iter(is_proved.then_some(words.outage)),
            Impact::DataRisk => {
                let has_backup = self.first_steps().iter().any(|step| step.is_backup);
                let advice =
                    (!has_backup && self.diagnosis.around.is_none()).then_some(words.copy_first);
                is_proved.then_some(words.data_risk).into_iter().chain(advice).collect()
            }
        };
        sentences.into_iter().map(str::to_owned).collect()
    }

    /// Names the single clients that a fault affects, or says that no effect was seen. Beside a past
    /// fault it speaks only of the present.
    fn without_impact_on_cluster(&self) -> Option<String> {
        let verdict = &self.diagnosis.verdict;
        if self.client_rows().any(ClientRow::is_active) {
            return None;
        }
        if self.has_cause() && !verdict.is_calm {
            let clients = self.names(self.finding()?.clients.iter(), MAX_PHRASE_COLUMNS)?;
            return Some(fill(self.words.affected, &Values::from([("members", clients)])));
        }
        let sentence = if self.has_past_fault() {
            self.words.none_now
        } else if self.diagnosis.happened.has_unexplained_start {
            self.words.none_since_start
        } else {
            self.words.none_seen
        };
        // An open verdict has not seen enough to speak for the clients.
        (verdict.clients.is_empty() && verdict.status != Status::Unknown)
            .then(|| sentence.to_owned())
    }

    fn has_past_fault(&self) -> bool {
        let verdict = &self.diagnosis.verdict;
        let is_past = |f: &Finding| f.state == State::Recovered && f.severity > Severity::Info;
        verdict.primary == Some(Code::TRANSIENT)
            || !verdict.episodes.is_empty()
            || !self.patterns().is_empty()
            || self.diagnosis.happened.rows.iter().any(|row| row.kind == StoryKind::ClientErrors)
            || self.diagnosis.findings.iter().any(is_past)
    }

    /// Returns one sentence on the members that failed a health check, and one on the others. The
    /// headline of a healthy cluster has said that already.
    fn health_checks(&self) -> Vec<String> {
        if self.diagnosis.verdict.status == Status::Healthy {
            return Vec::new();
        }
        let effects = self.diagnosis.claims.effects.iter();
        let (passed, failed): (Vec<_>, Vec<_>) = effects.partition(|claim| claim.value.passed);
        [(failed, self.words.failed), (passed, self.words.passed)]
            .into_iter()
            .filter_map(|(claims, sentence)| Some(fill(sentence, &self.values_of(&claims)?)))
            .collect()
    }

    /// Returns the members of some effects, with the longest duration if all have one.
    fn values_of(&self, effects: &[&Claim<Effect>]) -> Option<Values> {
        let keys = effects.iter().filter_map(|claim| match &claim.about {
            Subject::Member(key) => Some(key),
            _ => None,
        });
        let members = match effects.len() {
            ..=MAX_HOSTS => self.names(keys, MAX_MEMBER_COLUMNS)?,
            n => fill(self.words.members, &Values::from([("n", n.to_string())])),
        };
        let durations: Option<Vec<u64>> = effects.iter().map(|claim| claim.value.took_us).collect();
        let longest = durations.and_then(|all| all.into_iter().max());
        let name = if effects.len() == 1 { "took" } else { "longest" };
        let mut values = Values::from([("members", members)]);
        values.extend(longest.map(|us| (name, rounded_up(us))));
        Some(values)
    }

    /// Says how many more members can fail, if clients are affected or none can.
    fn margin(&self) -> Option<String> {
        let margin = &self.diagnosis.claims.margin.as_ref()?.value;
        let is_told = match self.diagnosis.verdict.impact {
            Impact::Degraded => true,
            Impact::None => self.has_cause() && margin.spare == 0,
            _ => false,
        };
        let mut values =
            Values::from([("n", margin.spare.to_string()), ("voters", margin.voters.to_string())]);
        let voting = self.names(
            margin.counts_on.iter().filter(|key| !margin.slow.contains(key)),
            MAX_MEMBER_COLUMNS,
        );
        let slow = self.names(margin.slow.iter(), MAX_MEMBER_COLUMNS);
        let but_slow = |members| fill(self.words.but_slow, &Values::from([("members", members)]));
        values.extend(slow.map(|members| ("slow", but_slow(members))));
        values.extend(voting.map(|members| ("members", members)));
        let sentence =
            if margin.spare == 0 { self.words.can_lose_none } else { self.words.can_lose };
        is_told.then(|| fill(sentence, &values))
    }

    /// Lists names, each cut to a width, or returns `None` if there are none.
    fn names<'n>(
        &self,
        names: impl Iterator<Item = &'n Untrusted>,
        width: usize,
    ) -> Option<String> {
        let names: Vec<String> =
            names.map(|name| wrap::cut_name(&name.escaped().to_string(), width)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        (!names.is_empty()).then(|| self.listed(&names))
    }

    /// Formats a time, without its date if that is the last day of the evidence.
    fn without_last_day(&self, time: &str) -> String {
        let (time, end) = (readable(time), self.diagnosis.coverage.to.as_ref());
        let end = end.map(|end| readable(&end.escaped().to_string())).unwrap_or_default();
        let clock = time.split_once(' ').filter(|(day, _)| end.starts_with(day));
        clock.map_or(time.as_str(), |(_, clock)| clock).to_owned()
    }
}
