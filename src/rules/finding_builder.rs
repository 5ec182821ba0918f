//! What a rule hands over: whose fault it is, what shows it, and what is known of its end, its proof and its harm.
//!
//! Severity, state, confidence and impact are made of that in one place: [`Draft::scales`].

use std::collections::BTreeMap;

use super::{
    Rule, Trait,
    exact_sentence::{Exact, exact},
    fill::Filling,
    page::Values,
    queries::{
        clients,
        majority::{impact_without, is_beyond_copies},
    },
};
use crate::{
    bundle::Quote,
    diagnosis::{Confidence, DefectRow, Evidence, Finding, Gap, Impact, Link, Moment, Outcome, Severity, State},
    facts::{Cure, Facts, MemberAt, MemberLog},
    parse::logbook::Mark,
    text::Untrusted,
    words::{ITEM, Words},
};

/// What a rule says, before it is put into words.
pub(super) enum Ruling {
    Pass,
    Fail(Vec<Draft>),
    /// The evidence that would tell is missing; with an open question where a symptom points here.
    Unknown(Option<Open>),
    NotApplicable,
}

/// A question that the evidence leaves open.
pub(super) struct Open {
    /// Which sentence of the page says so.
    pub(super) variant: &'static str,
    pub(super) values: Values,
    pub(super) missing: Vec<&'static str>,
    /// Those who are to be asked.
    members: Vec<MemberAt>,
    /// The line that raised it, where one did.
    shown: Option<Quote>,
}

impl Open {
    pub(super) fn new(variant: &'static str, values: Values, missing: Vec<&'static str>) -> Self {
        Self { variant, values, missing, members: Vec::new(), shown: None }
    }

    /// This line raised it.
    pub(super) fn raised_by(mut self, line: &Quote) -> Self {
        self.shown = Some(line.clone());
        self
    }

    /// It is about these members.
    pub(super) fn at(mut self, facts: &Facts, members: impl IntoIterator<Item = MemberAt>) -> Self {
        self.members = members.into_iter().collect();
        let keys: Vec<Untrusted> = self.members.iter().map(|at| facts.key(*at)).collect();
        self.values.extend((!keys.is_empty()).then(|| ("members", list(&keys))));
        self
    }

    /// It is about the member on a host, else about the host by its name.
    pub(super) fn on(mut self, facts: &Facts, member: Option<MemberAt>, host: Option<&Untrusted>) -> Self {
        self.values.extend(host.map(|host| ("members", host.escaped().to_string())));
        self.at(facts, member)
    }
}

/// What those who use etcd have of a fault while it goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Harm {
    /// The evidence does not tell.
    Untold,
    /// None, but for single clients.
    None,
    /// Requests are slow, or some of them fail.
    Slow,
    /// The members of the finding do not serve; what that comes to depends on the others.
    Missing,
    /// No write succeeds.
    All,
    /// Acknowledged writes are lost, or members disagree.
    Data,
}

impl Harm {
    /// What clients get, where that does not depend on who else there is.
    pub(super) fn impact(self) -> Option<Impact> {
        match self {
            Self::Untold | Self::Missing => None,
            Self::None => Some(Impact::None),
            Self::Slow => Some(Impact::Degraded),
            Self::All => Some(Impact::Outage),
            Self::Data => Some(Impact::DataRisk),
        }
    }
}

/// A finding without words. Unless something else is said it goes on, rests on one kind of evidence, and matters as much as its rule says.
pub(super) struct Draft {
    variant: &'static str,
    most: Severity,
    is_over: bool,
    is_guess: bool,
    is_agreed: bool,
    harm: Harm,
    first_seen: Option<Moment>,
    last_seen: Option<Moment>,
    count: Option<u64>,
    evidence: Vec<Evidence>,
    numbers: BTreeMap<&'static str, i64>,
    pub(super) members: Vec<MemberAt>,
    /// The member's words where it is no row: a host that a log names.
    pub(super) others: Vec<Untrusted>,
    pub(super) seen_by: Vec<MemberAt>,
    /// Clients that further lines name, beside those of the evidence.
    pub(super) clients: Vec<Untrusted>,
    pub(super) links: Vec<Link>,
    pub(super) values: Values,
    pub(super) defects: Vec<DefectRow>,
}

impl Draft {
    /// A finding cannot be made without a line that shows it. The page's sentence of that variant says it.
    pub(super) fn new(variant: &'static str, shown_by: Evidence) -> Self {
        Self {
            variant,
            most: Severity::Critical,
            is_over: false,
            is_guess: false,
            is_agreed: false,
            harm: Harm::Untold,
            first_seen: None,
            last_seen: None,
            count: None,
            evidence: vec![shown_by],
            numbers: BTreeMap::new(),
            members: Vec::new(),
            others: Vec::new(),
            seen_by: Vec::new(),
            clients: Vec::new(),
            links: Vec::new(),
            values: Values::new(),
            defects: Vec::new(),
        }
    }

    /// The same from several lines, if there are any.
    pub(super) fn of(variant: &'static str, lines: impl IntoIterator<Item = Evidence>) -> Option<Self> {
        let mut lines = lines.into_iter();
        let mut draft = Self::new(variant, lines.next()?);
        draft.show(lines);
        Some(draft)
    }

    /// The same of further members, with their lines.
    pub(super) fn join(&mut self, other: Self) {
        self.is_agreed &= other.is_agreed;
        self.is_guess |= other.is_guess;
        self.first_seen =
            [self.first_seen.take(), other.first_seen].into_iter().flatten().min_by_key(|seen| (seen.at.is_none(), seen.at));
        self.last_seen = [self.last_seen.take(), other.last_seen].into_iter().flatten().max_by_key(|seen| seen.at);
        self.count = self.count.zip(other.count).map(|(one, more)| one + more);
        self.seen_by.extend(other.seen_by);
        let members: Vec<MemberAt> = self.members.iter().copied().chain(other.members).collect();
        self.show(other.evidence).at(members);
    }

    /// Another of the page's sentences says it better.
    pub(super) fn reword(&mut self, variant: &'static str) -> &mut Self {
        self.variant = variant;
        self
    }

    /// Another of the page's sentences says better what goes on.
    pub(super) fn reword_active(&mut self, variant: &'static str) -> &mut Self {
        if self.is_over { self } else { self.reword(variant) }
    }

    /// Adds lines. The same words in a second file, as two nodes asked the same question, show nothing more.
    pub(super) fn show(&mut self, lines: impl IntoIterator<Item = Evidence>) -> &mut Self {
        for line in lines {
            if self.evidence.iter().all(|shown| shown.quote.excerpt() != line.quote.excerpt()) {
                self.evidence.push(line);
            }
        }
        self
    }

    /// Puts lines first that are to be compared: that two members have the same words can be what is wrong.
    pub(super) fn begin(&mut self, lines: impl IntoIterator<Item = Evidence>) -> &mut Self {
        let lines: Vec<Evidence> = lines.into_iter().collect();
        self.evidence.retain(|shown| !lines.iter().any(|line| line.quote.citation() == shown.quote.citation()));
        self.evidence.splice(0..0, lines);
        self
    }

    /// Puts the line first that says most.
    pub(super) fn put_first(&mut self, at: usize) -> &mut Self {
        self.evidence.get_mut(..=at).into_iter().for_each(|lines| lines.rotate_right(1));
        self
    }

    /// A second, independent kind of evidence agrees, with these lines.
    pub(super) fn agree(&mut self, lines: impl IntoIterator<Item = Evidence>) -> &mut Self {
        self.agreed(true).show(lines)
    }

    /// Whether a second kind of evidence agrees.
    pub(super) fn agreed(&mut self, is_agreed: bool) -> &mut Self {
        self.is_agreed |= is_agreed;
        self
    }

    /// Whether other things would fit as well.
    pub(super) fn guess(&mut self, is_guess: bool) -> &mut Self {
        self.is_guess |= is_guess;
        self
    }

    /// What agrees tells that something is wrong, and not that it is this.
    pub(super) fn blur(&mut self) -> &mut Self {
        (self.is_agreed, self.is_guess) = (false, !self.is_agreed);
        self
    }

    /// Whether it ended: by a later good sign, or because nothing was seen of it for long.
    pub(super) fn over(&mut self, is_over: bool) -> &mut Self {
        self.is_over = is_over;
        self
    }

    /// What clients have of it while it goes on.
    pub(super) fn harms(&mut self, harm: Harm) -> &mut Self {
        self.harm = harm;
        self
    }

    /// It matters less than its rule can.
    pub(super) fn at_most(&mut self, severity: Severity) -> &mut Self {
        self.most = self.most.min(severity);
        self
    }

    /// Its first and its last sign.
    pub(super) fn seen(&mut self, first: Option<Moment>, last: Option<Moment>) -> &mut Self {
        if let Some(last) = &last {
            self.values.entry("when").or_insert_with(|| last.as_read.escaped().to_string());
        }
        self.first_seen = self.first_seen.take().or(first);
        self.last_seen = last;
        self
    }

    /// How often it was seen, beside what was counted before.
    pub(super) fn counted(&mut self, count: u64) -> &mut Self {
        self.count = Some(self.count.unwrap_or_default() + count);
        self.values.entry("count").or_insert_with(|| count.to_string());
        self
    }

    /// The members where to act.
    pub(super) fn at(&mut self, members: impl IntoIterator<Item = MemberAt>) -> &mut Self {
        self.members = members.into_iter().collect();
        self.members.sort_unstable();
        self.members.dedup();
        self
    }

    /// The member on a host, else the host by its name.
    pub(super) fn on(&mut self, member: Option<MemberAt>, host: Option<&Untrusted>) -> &mut Self {
        self.others = host.filter(|_| member.is_none()).cloned().into_iter().collect();
        self.at(member)
    }

    /// Members say it of each other, and not whose fault it is.
    pub(super) fn blame_nobody(&mut self, active: &'static str, over: &'static str) {
        self.seen_by.append(&mut self.members);
        self.others.clear();
        self.reword(if self.is_over { over } else { active }).harms(Harm::Untold);
    }

    /// A value for the page's words.
    pub(super) fn value(&mut self, name: &'static str, value: impl ToString) -> &mut Self {
        self.values.insert(name, value.to_string());
        self
    }

    /// A number for programs, in base units.
    pub(super) fn number(&mut self, name: &'static str, number: impl TryInto<i64>) -> &mut Self {
        self.numbers.insert(name, number.try_into().unwrap_or(i64::MAX));
        self
    }

    /// Whether this one of the page's sentences says it.
    pub(super) fn is_worded(&self, variant: &str) -> bool {
        self.variant == variant
    }

    /// Whether it ended.
    pub(super) fn is_over(&self) -> bool {
        self.is_over
    }

    /// Its lines, as they stand in the evidence.
    pub(super) fn lines(&self) -> impl Iterator<Item = &str> {
        self.evidence.iter().map(|shown| shown.quote.excerpt().raw())
    }

    /// How grave it is, whether it goes on, how sure it is, and what clients get. No rule sets any of these.
    fn scales(&self, rule: Severity, facts: &Facts) -> (Severity, State, Confidence, Impact) {
        let impact = match self.harm {
            _ if self.is_over => Impact::None,
            Harm::Missing => impact_without(facts, &self.members),
            harm => harm.impact().unwrap_or(Impact::Unknown),
        };
        // Who is missing so that no majority is left is no mere warning.
        let is_grave = self.harm == Harm::Missing && impact == Impact::Outage;
        let severity = if is_grave { rule } else { rule.min(self.most) };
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

    /// Whether nothing shows it but what somebody quotes in a sentence.
    fn is_quoted(&self, facts: &Facts) -> bool {
        self.evidence.iter().all(|shown| facts.is_quotation(&shown.quote))
    }

    /// What clients were told may say it exactly. Steps depend on who complains, and that stays.
    fn be_exact(&mut self, rule: &Rule) {
        let told = exact(rule, &self.lines().collect::<Vec<_>>()).filter(|_| self.variant == "clients");
        if let Some(Exact { variant, mut values, .. }) = told {
            self.value("clients", "").reword(variant).values.append(&mut values);
        }
    }

    fn in_words(mut self, rule: &Rule, facts: &Facts, words: &Words) -> Finding {
        let page = rule.page_in(words);
        self.be_exact(rule);
        if matches!(self.harm, Harm::Missing | Harm::Untold) && rule.is(Trait::OfFiles) && is_beyond_copies(facts) {
            self.harm = Harm::All;
        }
        let (severity, state, confidence, impact) = self.scales(rule.severity, facts);
        let mut members: Vec<Untrusted> =
            self.members.iter().map(|at| facts.key(*at)).chain(self.others.iter().cloned()).collect();
        members.sort();
        members.dedup();
        if !members.is_empty() {
            self.values.entry("members").or_insert_with(|| list(&members));
        }
        if self.is_quoted(facts) {
            let note = |shown: Evidence| shown.note("quoted, not in a log of etcd");
            self.evidence = self.evidence.into_iter().map(note).collect();
        }
        let concerns_clients = rule.is(Trait::OfClients);
        let clients = match (concerns_clients, self.variant) {
            (true, _) => clients::behind_load(facts, rule.code, &self.evidence),
            (false, "client" | "bare") => clients::named(&self.evidence, &self.clients),
            _ => Vec::new(),
        };
        if concerns_clients {
            self.values.extend(clients::keys(&self.evidence).map(|keys| ("keys-of", keys)));
            self.values.extend(clients::asks_for_all(&self.evidence).then(|| ("all-keys", "yes".to_owned())));
            self.values.extend(clients::busiest(facts).map(|request| ("busiest", request)));
        }
        self.values.extend((!clients.is_empty()).then(|| ("who", list(&clients))));
        self.values.extend(clients::refused_address(&self.evidence).map(|address| ("address", address)));
        let filling = Filling {
            facts,
            words,
            members: &self.members,
            values: &self.values,
            variant: self.variant,
            first: self.first_seen.as_ref(),
            last: self.last_seen.as_ref(),
            is_outage: impact == Impact::Outage,
            cluster: &[],
            is_stopped: false,
        };
        let steps = if self.is_over { &page.steps_afterwards } else { &page.steps };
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
            says: filling.says(page, self.variant),
            means: filling.sentence(&page.means),
            confirm: page.confirm.iter().filter_map(|line| filling.confirm(line)).collect(),
            steps: filling.steps(steps),
            explains: Vec::new(),
            explained_by: None,
            first_seen: self.first_seen,
            last_seen: self.last_seen,
            count: self.count,
            numbers: self.numbers,
            defects: self.defects.into_iter().map(|row| DefectRow { says: words.value(&row.says), ..row }).collect(),
            evidence: self.evidence,
        }
    }
}

impl Ruling {
    /// The findings; without any, whether the evidence is there that would show one.
    pub(super) fn of(drafts: impl IntoIterator<Item = Draft>, is_known: bool) -> Self {
        let drafts: Vec<Draft> = drafts.into_iter().collect();
        match (drafts.is_empty(), is_known) {
            (false, _) => Self::Fail(drafts),
            (true, true) => Self::Pass,
            (true, false) => Self::Unknown(None),
        }
    }

    /// The same of a fault of which etcd's log tells.
    pub(super) fn of_logs(facts: &Facts, drafts: impl IntoIterator<Item = Draft>) -> Self {
        Self::of(drafts, facts.has_logs())
    }

    /// A question that is left open.
    pub(super) fn open(variant: &'static str, values: Values, missing: Vec<&'static str>) -> Self {
        Self::Unknown(Some(Open::new(variant, values, missing)))
    }

    pub(super) fn in_words(self, rule: &Rule, facts: &Facts, words: &Words) -> Outcome {
        match self {
            Ruling::Pass => Outcome::Pass,
            Ruling::NotApplicable => Outcome::NotApplicable,
            Ruling::Unknown(open) => Outcome::Unknown(open.map(|open| {
                let filling = Filling { members: &open.members, ..Filling::of_cluster(facts, &open.values, false, words) };
                let page = rule.page_in(words);
                let own = open.values.get("ask").and_then(|ask| filling.command(ask));
                Gap {
                    code: rule.code,
                    why: filling.says(page, open.variant),
                    missing: open.missing,
                    ask: own.unwrap_or_else(|| filling.ask(&page.ask)),
                    of: open.members.iter().map(|at| facts.key(*at)).collect(),
                    shown: open.shown,
                    is_possible_cause: false,
                }
            })),
            Ruling::Fail(drafts) => Outcome::Fail(drafts.into_iter().map(|draft| draft.in_words(rule, facts, words)).collect()),
        }
    }
}

/// Adds a draft of each member of which none tells yet.
pub(super) fn add_untold(facts: &Facts, drafts: &mut Vec<Draft>, of: impl Fn(&Facts, MemberAt) -> Option<Draft>) {
    let told: Vec<MemberAt> = drafts.iter().flat_map(|draft| draft.members.clone()).collect();
    drafts.extend((0..facts.members.len()).filter(|at| !told.contains(at)).filter_map(|at| of(facts, at)));
}

/// Whether several kinds of evidence are there.
pub(super) fn are_several(kinds: impl IntoIterator<Item = bool>) -> bool {
    kinds.into_iter().filter(|is_there| *is_there).count() > 1
}

/// A log line as evidence.
pub(super) fn line_of(facts: &Facts, log: &MemberLog, mark: &Mark) -> Evidence {
    let member = log.member.map(|at| facts.key(at)).or_else(|| log.writer.host.clone());
    Evidence::of(mark.quote.clone()).at(moment(mark)).member(member)
}

/// What was measured of a member, or what it answered, as evidence.
pub(super) fn told_of(facts: &Facts, member: impl Into<Option<MemberAt>>, quote: &Quote) -> Evidence {
    Evidence::of(quote.clone()).member(member.into().map(|at| facts.key(at)))
}

/// The good sign that cured a fault, as evidence.
pub(super) fn cure_lines(cure: &Cure) -> Vec<Evidence> {
    match cure {
        Cure::Healthy(quote) => vec![Evidence::of(quote.clone())],
        Cure::Serving(mark) => vec![Evidence::of(mark.quote.clone()).at(moment(mark))],
        Cure::AllHealthy(quotes) => quotes.iter().cloned().map(Evidence::of).collect(),
    }
}

/// When a line was written.
pub(super) fn moment(mark: &Mark) -> Option<Moment> {
    let as_read = mark.as_read.clone()?;
    Some(Moment { at: mark.when.and_then(|when| when.instant()), as_read })
}

/// Keys as one value: a sentence lists them as its language does.
pub(super) fn list(keys: &[Untrusted]) -> String {
    let keys: Vec<String> = keys.iter().map(|key| key.escaped().to_string()).collect();
    keys.join(&ITEM.to_string())
}
