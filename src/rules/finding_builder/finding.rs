//! Rates a finding and puts it into words.
//!
//! Severity, state, confidence and impact are derived in one place: [`FindingBuilder::ratings`].

use super::{FindingBuilder, Harm, list, moment};
use crate::{
    diagnosis::{Code, Confidence, DefectRow, Evidence, Finding, Impact, Moment, Severity, State},
    facts::Facts,
    rules::{
        Rule, Trait,
        episode_sentence::{sentence, span},
        exact_sentence::{Exact, exact},
        fill::StepContext,
        look_alikes::{Ambiguity, Seen},
        procedures::part,
        queries::{clients, defining_lines, pods},
        risks,
        supervision::{self, SUPERVISED},
    },
    sort::StableSort,
    state::{
        history::{History, recurring_crashes},
        impact::{has_no_copy_source, impact_without},
        present::first_line_of_episode,
    },
    text::Untrusted,
    words::Words,
};

/// Whether a rule reports starts that fail at a setting, or at a path or address that one holds.
fn can_be_caused_by_a_setting(rule: &Rule) -> bool {
    rule.has_trait(Trait::OfTheStart)
        || [Code::MEMBER_MISMATCH, Code::TLS_BAD_CERT, Code::DATA_LOST].contains(&rule.code)
}

impl FindingBuilder {
    /// Derives severity, state, confidence and impact. No rule sets these directly.
    fn ratings(&self, rule: Severity, facts: &Facts) -> (Severity, State, Confidence, Impact) {
        let impact = match self.harm {
            _ if self.is_over => Impact::None,
            Harm::Missing => impact_without(facts, &self.members),
            harm => harm.impact().unwrap_or(Impact::Unknown),
        };
        // Missing members that cost the quorum get the rule's full severity.
        let is_grave = self.harm == Harm::Missing && impact == Impact::Outage;
        let severity = if is_grave { rule } else { rule.min(self.max_severity) };
        let state = if self.is_over { State::Recovered } else { State::Active };
        if self.is_quoted(facts) {
            return (severity, state, Confidence::Low, Impact::Unknown);
        }
        let confidence = match (self.is_agreed, self.is_guess) {
            (true, _) => Confidence::High,
            (false, false) => Confidence::Medium,
            (false, true) => Confidence::Low,
        };
        (severity, state, confidence, impact)
    }

    /// Returns the member's crashes, if this finding is about one of them and they recur. A member
    /// that runs between two crashes has not recovered.
    fn recurring_exit<'f>(&self, rule: &Rule, facts: &'f Facts) -> Option<History<'f>> {
        let is_exit = rule.code == Code::MEMBER_DOWN || rule.explains.contains(&Code::MEMBER_DOWN);
        let is_earlier = |history: &History<'_>| {
            let began = history.episodes.first().and_then(|first| first.from.instant());
            let seen = self.last_seen.as_ref().and_then(|last| last.at);
            seen.zip(began).is_some_and(|(seen, began)| seen < began)
        };
        (self.is_over && is_exit)
            .then(|| recurring_crashes(facts, &self.members))?
            .filter(|history| !is_earlier(history))
    }

    /// Dates the absence of members from its last episode. An earlier one has the same lines.
    fn skip_ended_episodes(&mut self, facts: &Facts) {
        let [first, last] = [&self.first_seen, &self.last_seen].map(|seen| seen.as_ref()?.at);
        let is_absence = self.harm == Harm::Missing && !self.is_over;
        if let Some((first, last)) = first.zip(last).filter(|_| is_absence)
            && let Some(line) = first_line_of_episode(facts, &self.members, [first, last])
            && recurring_crashes(facts, &self.members).is_none()
        {
            self.first_seen = moment(line);
        }
    }

    /// Returns the causes that share the finding's symptom. Any such cause withholds certainty.
    fn weigh_look_alikes(&mut self, code: Code, facts: &Facts) -> Option<Ambiguity> {
        let seen = Seen::of(self, facts);
        let ambiguity = Ambiguity::of(code, self.variant, &seen).filter(|_| !self.is_over)?;
        self.values.extend(seen.values());
        if self.is_agreed {
            self.lower_confidence();
        }
        Some(ambiguity)
    }

    /// Whether all evidence is quoted in prose rather than taken from a log.
    fn is_quoted(&self, facts: &Facts) -> bool {
        self.evidence.iter().all(|shown| facts.is_quotation(&shown.quote))
    }

    /// Uses a more specific sentence if a client error matches one. The steps for clients still
    /// apply.
    fn use_exact_sentence(&mut self, rule: &Rule) {
        let exact_match =
            exact(rule, &self.lines().collect::<Vec<_>>()).filter(|_| self.variant == "clients");
        if let Some(Exact { variant, mut values, .. }) = exact_match {
            self.value("clients", "").reword(variant).values.append(&mut values);
        }
    }

    /// Fills `{count}` from the count claim and `{when}` from the last sign, whatever values of these
    /// names the rule has set. A count that the template does not state is dropped.
    fn fill_from_claims(&mut self, template: &str) {
        let is_stated = template.contains("{count}");
        if cfg!(any(debug_assertions, under_test)) {
            assert!(!is_stated || self.stated_count.is_some(), "no count claim for: {template}");
        }
        self.stated_count = self.stated_count.take().filter(|_| is_stated);
        let count = self.stated_count.as_ref().map(|claim| claim.value.n.to_string());
        let when = self.last_seen.as_ref().map(|last| last.as_read.escaped().to_string());
        for (name, value) in [("count", count), ("when", when)] {
            self.values.remove(name);
            self.values.extend(value.map(|value| (name, value)));
        }
    }

    pub(super) fn into_finding(mut self, rule: &Rule, facts: &Facts, words: &Words) -> Finding {
        let page = rule.page_in(words);
        self.use_exact_sentence(rule);
        self.values.extend(self.durations.iter().map(|(name, it)| (*name, span(*it, words))));
        if let Some(&seconds) = self.numbers.get(risks::BASIS_SECONDS) {
            self.value("basis", risks::time_left(seconds, words));
        }
        if let Some(&seconds) = self.numbers.get(risks::SECONDS_LEFT) {
            self.value("left", risks::time_left(seconds, words));
            self.values.extend(risks::due(facts, seconds).map(|at| ("due", at.to_string())));
        }
        if matches!(self.harm, Harm::Missing | Harm::Untold)
            && rule.has_trait(Trait::OfFiles)
            && has_no_copy_source(facts)
        {
            self.harm = Harm::All;
        }
        // A member that runs between two crashes needs no start, so it keeps the steps afterwards.
        let planned = match self.variant {
            SUPERVISED => part("start-supervised", words),
            _ if self.is_over => page.steps_afterwards.as_slice(),
            _ => page.steps.as_slice(),
        };
        let crashes = self.recurring_exit(rule, facts);
        if let Some(first) = crashes.as_ref().and_then(|history| history.episodes.first()) {
            let began = first
                .from
                .instant()
                .map(|at| Moment { at: Some(at), as_read: at.to_string().into() });
            self.recovered_if(false).harms(Harm::Slow).first_seen = began;
            self.values.insert("keeps-exiting", String::new());
        }
        // Lines of different logs come in the order of their files, not of their times.
        let instant = |moment: &Option<Moment>| moment.as_ref().and_then(|moment| moment.at);
        if instant(&self.first_seen).zip(instant(&self.last_seen)).is_some_and(|(a, b)| a > b) {
            std::mem::swap(&mut self.first_seen, &mut self.last_seen);
        }
        let of_pods = pods::add_reasons(facts, rule, &mut self, words);
        self.skip_ended_episodes(facts);
        self.fill_from_claims(page.says.get(self.variant).map_or("", String::as_str));
        let ambiguity = self.weigh_look_alikes(rule.code, facts);
        let (severity, state, confidence, impact) = self.ratings(rule.severity, facts);
        let mut members: Vec<Untrusted> = self
            .members
            .iter()
            .map(|at| facts.key(*at))
            .chain(self.other_hosts.iter().cloned())
            .collect();
        members.stable_sort();
        members.dedup();
        if !members.is_empty() {
            self.values.entry("members").or_insert_with(|| list(&members));
        }
        if self.is_quoted(facts) {
            let note = |shown: Evidence| shown.note("quoted, not in an etcd log");
            self.evidence = self.evidence.into_iter().map(note).collect();
        }
        let concerns_clients = rule.has_trait(Trait::OfClients);
        let clients = match (concerns_clients, self.variant) {
            (true, _) => clients::behind_load(facts, rule.code, &self.evidence, |at| {
                self.members.is_empty() || self.members.contains(&at)
            }),
            (false, "client" | "client-over" | "stray" | "bare") => {
                clients::named(&self.evidence, &self.clients)
            }
            _ => Vec::new(),
        };
        if concerns_clients {
            self.values.extend(clients::keys(&self.evidence).map(|keys| ("keys-of", keys)));
            self.values.extend(
                clients::asks_for_all(&self.evidence).then(|| ("all-keys", "yes".to_owned())),
            );
            self.values.extend(clients::busiest(facts).map(|request| ("busiest", request)));
        }
        self.values.extend((!clients.is_empty()).then(|| ("who", list(&clients))));
        self.values
            .extend(clients::refused_address(&self.evidence).map(|address| ("address", address)));
        if !self.is_over && can_be_caused_by_a_setting(rule) && self.variant != SUPERVISED {
            defining_lines::add_to(facts, &mut self);
        }
        let of_supervisor = supervision::add_reasons(facts, rule.code, &mut self, words);
        let context = StepContext {
            members: &self.members,
            variant: self.variant,
            first: self.first_seen.as_ref(),
            last: self.last_seen.as_ref(),
            ..StepContext::of_cluster(facts, &self.values, impact == Impact::Outage, words)
        };
        let recurrence = crashes.and_then(|history| sentence(facts, &history, words));
        // The sentence of a single silent crash would only repeat the recurrence.
        let is_repetition = recurrence.is_some() && self.variant == "crashed-back";
        let own = (!is_repetition).then(|| match self.variant {
            SUPERVISED => context.sentence(supervision::template("state", words)),
            variant => context.page_sentence(page, variant),
        });
        let symptom = ambiguity.as_ref().map(|it| it.sentence(&context));
        let says =
            recurrence.into_iter().chain(symptom.or(own)).chain(of_supervisor).chain(of_pods);
        let mut steps = context.steps(planned);
        let steps_if_confirmed = (confidence == Confidence::Low && !self.is_over)
            .then(|| std::mem::replace(&mut steps, context.checks_only(rule.code, planned, page)));
        Finding {
            code: rule.code,
            severity,
            state,
            confidence,
            impact,
            members,
            seen_by: self.seen_by.iter().map(|at| facts.key(*at)).collect(),
            links: self.links,
            clients,
            says: says.collect::<Vec<_>>().join(words.answer.list[2]),
            possibilities: ambiguity.map(|it| it.possibilities(&context)).unwrap_or_default(),
            means: context.sentence(&page.means),
            confirm: page.confirm.iter().filter_map(|it| context.confirm(it)).collect(),
            steps,
            steps_if_confirmed,
            explains: Vec::new(),
            explained_by: None,
            first_seen: self.first_seen,
            last_seen: self.last_seen,
            count: self.count,
            stated_count: self.stated_count,
            numbers: self.numbers,
            defects: self
                .defects
                .into_iter()
                .map(|row| DefectRow { says: words.value(&row.says), ..row })
                .collect(),
            evidence: self.evidence,
        }
    }
}
