//! Turns the diagnosis of evidence that was cut into that of a past moment. Its sentences are chosen
//! anew from codes and members. No step of a page stays: even a check would show only the present.

use serde_json::json;

use super::{absences, blame, cover::Cover, members};
use crate::{
    analyze::certainty,
    analyze::remarks::of_unredacted,
    diagnosis::{
        Basis, Claims, Code, Confidence, Diagnosis, Evidence, Finding, HeadlineKind, Impact,
        Importance, Moment, PartState, Severity, State, Status, StoryKind, Verdict, axis::Window,
        id, meaning,
    },
    facts::{Facts, MemberIndex, clocks::Clocks},
    line::{date, stamp::When},
    sort::StableSort,
    state::{
        claims::LoggedStates,
        limits::START_GRACE,
        story::{Happening, Who},
        witness::is_of_server,
    },
    text::Untrusted,
    words::{ITEM_SEPARATOR, Values, Words, fill},
};

/// A moment, with the evidence up to it.
pub(super) struct Retelling<'a> {
    pub(super) facts: &'a Facts,
    pub(super) clocks: &'a Clocks,
    /// The time whose trouble belongs to the moment.
    pub(super) near: Window,
    pub(super) cover: &'a Cover,
    /// The happenings in that time.
    pub(super) happenings: &'a [Happening],
    pub(super) words: &'a Words,
}

impl Retelling<'_> {
    /// Retells a diagnosis, and returns whether a fault lasted up to the cut.
    pub(super) fn apply(&self, diagnosis: &mut Diagnosis) -> bool {
        let (facts, mut faults) = (self.facts, std::mem::take(&mut diagnosis.findings));
        let logged = LoggedStates::of(facts, |at| !self.cover.lacking.contains(&facts.key(at)));
        faults.retain(|it| it.severity > Severity::Info && self.belongs(it));
        // Such a finding is sure only of its symptom, but its sentence will name the cause.
        for finding in faults.iter_mut().filter(|it| !it.possibilities.is_empty()) {
            finding.confidence = Confidence::Low;
        }
        faults.retain(|it| !blame::is_echo_of_leaving(it, facts));
        blame::add_shared_stalls(&mut faults, facts);
        if self.cover.is_covered && !facts.has_answers() {
            absences::correct(&mut faults, facts, &logged);
        }
        diagnosis.findings =
            joined(faults).into_iter().filter_map(|it| self.in_past(it, &logged)).collect();
        let is_lasting = diagnosis.findings.iter().any(|it| it.state == State::Active);
        relink(&mut diagnosis.findings, is_lasting);
        let is_near = |shown: &Evidence| self.is_near(shown.when.as_ref(), shown);
        diagnosis.verdict.episodes.retain(|row| row.evidence.iter().any(is_near));
        diagnosis.verdict.signs.retain(is_near);
        diagnosis.story.gaps.clone_from(&self.cover.gaps);
        leave_out_advice(diagnosis);
        diagnosis.verdict.remarks.extend(of_unredacted(facts, self.words));
        if self.cover.is_covered {
            members::complete(diagnosis, facts, &logged);
            if self.only_refusing(&logged).into_iter().any(|at| self.started_unreached(at)) {
                diagnosis.claims.margin = None;
            }
        } else {
            (diagnosis.claims, diagnosis.cluster) = (Claims::default(), None);
            diagnosis.members.clear();
        }
        self.conclude(diagnosis);
        // The id includes the time, so that it differs from the id of this fault at the evidence's end.
        let meaning = meaning(&diagnosis.verdict, &diagnosis.findings, &[]);
        diagnosis.id = id(&json!([meaning, self.near.since.as_second()]));
        is_lasting
    }

    /// Whether a time from the file of a quoted line is near the moment.
    fn is_near(&self, time: Option<&Moment>, shown: &Evidence) -> bool {
        let clock = self.clocks.of_path(shown.quote.citation().path());
        time.and_then(parsed).is_some_and(|when| clock.place(when) >= self.near.since)
    }

    /// Whether a fault lasted at the moment, or showed near it. Elections leave nothing that lasts.
    fn belongs(&self, finding: &Finding) -> bool {
        let lasts = finding.state == State::Active && finding.code != Code::LEADER_FLAPPING;
        let showed = finding.evidence.first().is_some_and(|shown| {
            self.is_near(finding.last_seen.as_ref().or(shown.when.as_ref()), shown)
        });
        showed || lasts && self.cover.is_covered
    }

    /// Returns the members whose absence only a closed peer port shows.
    fn only_refusing(&self, logged: &LoggedStates<'_>) -> Vec<MemberIndex> {
        let refuses = |at: &MemberIndex| {
            logged.state(*at).is_some_and(|it| matches!(it.value.state, PartState::Refusing))
        };
        (0..self.facts.members.len())
            .filter(|at| !self.facts.has_answers() && refuses(at))
            .collect()
    }

    /// Whether a member stayed lost to its peers after a start. It may still vote, over the
    /// connections that it opens itself.
    fn started_unreached(&self, at: MemberIndex) -> bool {
        let own: Vec<&Happening> =
            self.happenings.iter().filter(|it| it.who == Who::Member(at)).collect();
        let mut starts =
            own.iter().filter(|it| matches!(it.kind, StoryKind::Start | StoryKind::Restart));
        starts.any(|start| {
            let mut losses = own.iter().filter(|it| it.kind == StoryKind::PeerLoss);
            losses.any(|it| {
                it.from < start.until && it.until.duration_since(start.until) > START_GRACE
            })
        })
    }

    /// Returns the sentence of a fault's code, or a narrower one where that would say too much.
    fn sentence(&self, finding: &Finding, logged: &LoggedStates<'_>) -> Option<&'static str> {
        let (facts, past, code) = (self.facts, &self.words.past, finding.code);
        let is_seen_from_inside = facts.logs.iter().any(is_of_server)
            || !facts.series.is_empty()
            || !facts.measured.is_empty();
        let has_one_voter = facts.voters() == Some(1) && !facts.is_membership_inferred;
        let is_named = |at: MemberIndex| finding.members.contains(&facts.key(at));
        if code == Code::NET_PARTITION && !is_seen_from_inside {
            Some(past.unreached)
        } else if code == Code::QUORUM_LOST && has_one_voter {
            Some(past.only_voter)
        } else if code == Code::MEMBER_DOWN && self.only_refusing(logged).into_iter().any(is_named)
        {
            Some(past.port_closed)
        } else {
            past.causes.iter().find(|(it, _)| *it == code.as_str()).map(|(_, says)| *says)
        }
    }

    fn with_members(&self, sentence: &'static str, members: &[Untrusted]) -> String {
        let keys: Vec<String> = members.iter().map(|it| it.escaped().to_string()).collect();
        let members = self.words.value(&keys.join(&ITEM_SEPARATOR.to_string()));
        fill(sentence, &Values::from_iter((!keys.is_empty()).then_some(("members", members))))
    }

    /// Returns the members whose logs lack the moment, and break off with a stop before it.
    fn stopped_earlier(&self) -> Vec<Untrusted> {
        let facts = self.facts;
        let stopped = facts
            .members
            .iter()
            .enumerate()
            .filter(|(at, it)| !facts.is_removed(it) && facts.last_stop(*at).is_some());
        stopped
            .map(|(at, _)| facts.key(at))
            .filter(|key| self.cover.lacking.contains(key))
            .collect()
    }

    fn in_past(&self, finding: Finding, logged: &LoggedStates<'_>) -> Option<Finding> {
        Some(Finding {
            says: self.with_members(self.sentence(&finding, logged)?, &finding.members),
            means: self.words.past.means.to_owned(),
            possibilities: Vec::new(),
            confirm: Vec::new(),
            steps: Vec::new(),
            steps_if_confirmed: None,
            stated_count: None,
            ..finding
        })
    }

    fn conclude(&self, diagnosis: &mut Diagnosis) {
        let impact = self.impact(diagnosis);
        let Diagnosis { verdict, findings, claims, .. } = &mut *diagnosis;
        let grounds = std::mem::take(&mut verdict.grounds);
        (verdict.impact, verdict.headline_kind) = (impact, HeadlineKind::Cluster);
        (verdict.is_calm, verdict.is_slowed, verdict.basis) = (false, false, Basis::Headline);
        claims.counts.clear();
        // The lines of a fault that began earlier were not all read.
        claims.start.take_if(|start| start.value.time < self.near.since);
        if self.name_cause(verdict, findings).is_some() {
            diagnosis.verdict.basis = certainty::basis(diagnosis);
            return;
        }
        (verdict.also, verdict.because, claims.start) = (Vec::new(), Vec::new(), None);
        let past = &self.words.past;
        let is_troubled = impact >= Impact::Degraded
            || self.happenings.iter().any(|it| it.importance >= Importance::Trouble);
        let has = |kind: StoryKind| self.happenings.iter().any(|it| it.kind == kind);
        if !is_troubled && !has(StoryKind::RequestStall) && self.has_served(verdict) {
            verdict.signs = grounds.into_iter().flat_map(|ground| ground.evidence).collect();
            (verdict.primary, verdict.confidence) = (Some(Code::HEALTHY), Confidence::Medium);
            (verdict.status, verdict.impact) = (Status::NoProblemFound, Impact::None);
            return past.served.clone_into(&mut verdict.headline);
        }
        (verdict.primary, verdict.confidence) = (None, Confidence::Low);
        verdict.status = status(impact, Status::Unknown);
        let stopped = self.stopped_earlier();
        let headline = match self.cover.is_covered {
            _ if !is_troubled && !stopped.is_empty() => past.stopped_earlier,
            false => past.uncovered,
            true if has(StoryKind::RequestStall) || has(StoryKind::SlowRequests) => past.slow,
            true if is_troubled || !verdict.signs.is_empty() => past.unexplained,
            true if !self.cover.is_recorded && !self.facts.has_answers() => past.uncovered,
            true => past.quiet,
        };
        verdict.headline = self.with_members(headline, &stopped);
    }

    /// Makes the first cause the verdict, if there is one.
    fn name_cause(&self, verdict: &mut Verdict, findings: &[Finding]) -> Option<()> {
        let cause = findings.iter().find(|it| it.is_cause())?;
        let codes = |wanted: &dyn Fn(&Finding) -> bool| {
            let mut seen = std::collections::BTreeSet::new();
            let all = findings.iter().filter(|it| wanted(it)).map(|it| it.code);
            all.filter(|code| seen.insert(*code)).collect::<Vec<Code>>()
        };
        let is_proved = cause.confidence > Confidence::Low;
        let guess = || fill(self.words.may_be, &Values::from([("says", cause.says.clone())]));
        verdict.headline = if is_proved { cause.says.clone() } else { guess() };
        verdict.status =
            status(verdict.impact, if is_proved { Status::Problem } else { Status::Possible });
        (verdict.primary, verdict.confidence) = (Some(cause.code), cause.confidence);
        verdict.also =
            codes(&|it| it.is_cause() && it.code != cause.code && it.confidence > Confidence::Low);
        verdict.because = codes(&|it| it.code == cause.code || it.explained_by == Some(cause.code));
        Some(())
    }

    /// Returns the worst impact of the faults, or that which the logs show without them.
    fn impact(&self, diagnosis: &Diagnosis) -> Impact {
        let hits_clients = |it: &Happening| {
            it.importance >= Importance::Trouble
                && matches!(it.kind, StoryKind::RequestStall | StoryKind::FailedRequests)
        };
        let lacks_voter = diagnosis.claims.margin.is_some() && !self.facts.has_answers();
        let is_degraded = lacks_voter || self.happenings.iter().any(hits_clients);
        let of_faults = diagnosis.findings.iter().filter(|it| it.state == State::Active);
        let all = of_faults.map(|it| it.impact).chain(is_degraded.then_some(Impact::Degraded));
        all.max().unwrap_or(Impact::Unknown)
    }

    /// Whether the rules found the cluster serving, by evidence that reaches the moment.
    fn has_served(&self, verdict: &Verdict) -> bool {
        match verdict.status {
            Status::Healthy if self.facts.collected.is_some() => self.cover.is_covered,
            Status::Healthy | Status::NoProblemFound => self.cover.goes_on_calmly,
            _ => false,
        }
    }
}

/// Joins the findings of one fault on several members, since they get the same sentence.
fn joined(all: Vec<Finding>) -> Vec<Finding> {
    let kind = |it: &Finding| (it.code, it.state, it.explained_by, it.confidence > Confidence::Low);
    let mut kept: Vec<Finding> = Vec::new();
    for finding in all {
        let Some(same) = kept.iter_mut().find(|it| kind(it) == kind(&finding)) else {
            kept.push(finding);
            continue;
        };
        same.members.extend(finding.members);
        same.members.stable_sort();
        same.members.dedup();
        same.evidence.extend(finding.evidence);
        same.links.extend(finding.links);
        same.impact = same.impact.max(finding.impact);
        // One member's figures do not hold for several.
        (same.count, same.first_seen, same.last_seen) = (None, None, None);
        same.numbers.clear();
    }
    kept
}

/// Removes the links to findings that were left out. If no fault lasts, those that were soon over
/// are still the trouble of this moment.
fn relink(findings: &mut [Finding], is_lasting: bool) {
    let codes: Vec<Code> = findings.iter().map(|it| it.code).collect();
    for finding in findings {
        finding.explains.retain(|code| codes.contains(code));
        finding.explained_by = finding.explained_by.filter(|code| codes.contains(code));
        if !is_lasting {
            (finding.state, finding.impact) = (State::Active, Impact::Unknown);
        }
    }
}

/// Returns the status for an impact, or `otherwise` if none is known.
fn status(impact: Impact, otherwise: Status) -> Status {
    match impact {
        Impact::DataRisk => Status::DataRisk,
        Impact::Outage => Status::Outage,
        Impact::Degraded => Status::Degraded,
        Impact::None | Impact::Unknown => otherwise,
    }
}

fn parsed(time: &Moment) -> Option<When> {
    let text = time.as_read.raw();
    let written = || date::iso(text).or_else(|| date::syslog(text)).or_else(|| date::klog(text));
    time.at.map(When::from_instant).or_else(|| Some(written()?.0.when()))
}

/// Removes the parts that advise, forecast, or ask for evidence of the present.
fn leave_out_advice(diagnosis: &mut Diagnosis) {
    diagnosis.undecided.clear();
    diagnosis.coming_up.clear();
    diagnosis.instances.clear();
    diagnosis.files = None;
    diagnosis.coverage.gaps.clear();
    diagnosis.verdict.remarks.clear();
    diagnosis.verdict.covers.clear();
    diagnosis.verdict.episodes.iter_mut().for_each(|row| row.step = None);
    if let Some(cluster) = &mut diagnosis.cluster {
        // The ends of the raft logs guide a restore, and must not be those of an earlier time.
        (cluster.reach, cluster.reach_unknown, cluster.furthest) = (Vec::new(), Vec::new(), None);
        cluster.platform = None;
    }
}
