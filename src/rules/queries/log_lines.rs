//! Faults that log lines prove: matches the lines, decides whether the fault is over, and builds
//! the finding.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::Evidence,
    facts::{Facts, MemberLog, Recovery},
    parse::logbook::{Mark, Sighting},
    rules::{
        finding_builder::{FindingBuilder, Harm, line_of, moment, recovery_evidence},
        queries::conditions::Listed,
    },
    state::age::{has_other_data_since, is_fresh, is_long_over, is_silent_for},
    state::present::{has_ended_with_run, has_published_after},
    text::Untrusted,
};

/// How etcd behaves with the fault, which determines when it is over (`docs/contracts.md`,
/// "recovered").
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::rules) enum Course {
    /// The fault prevents etcd from starting, so it is over once the member starts or responds.
    Stops,
    /// The fault lets etcd start and strikes again later: it is over only if its log goes on for a
    /// while without it.
    StopsLater,
    /// Like `StopsLater`, for damage that lies in the member's data and so ends with that data.
    StopsWhenRead,
    /// etcd keeps running and logs the fault repeatedly. It needs at least `fewest` lines, and is
    /// over after `minutes` without one.
    RunsOn { fewest: u64, minutes: i64 },
}

/// A function that finds a fault in the data directory listing of a host, or of any host if none is
/// given.
pub(in crate::rules) type Listing = for<'f> fn(&'f Facts, Option<&Untrusted>) -> Listed<'f>;

/// Lines that prove a fault.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Lines {
    /// Messages that prove the fault by themselves, unless `worded` restricts them.
    pub(in crate::rules) messages: &'static [MessageId],
    /// Messages that prove the fault under conditions. Those listed only here remain unexplained
    /// problems otherwise.
    pub(in crate::rules) worded: &'static [Line],
    /// The message that counts only where etcd wrote it.
    pub(in crate::rules) of_etcd: Option<MessageId>,
    pub(in crate::rules) course: Course,
    pub(in crate::rules) harm: Harm,
    /// Whether the lines can come from a second process that finds the port or data directory in
    /// use. The member's health then does not resolve the fault, and the page also has the variants
    /// `beside` and `beside-over`.
    pub(in crate::rules) is_beside: bool,
    /// A listing that shows it too.
    pub(in crate::rules) listing: Option<Listing>,
    /// A listing that shows a different fault, of which these lines are only a consequence.
    pub(in crate::rules) unless: Option<Listing>,
}

/// Lines of a fault that keeps etcd from starting.
pub(in crate::rules) const LINES: Lines = Lines {
    messages: &[],
    worded: &[],
    of_etcd: None,
    course: Course::Stops,
    harm: Harm::Missing,
    is_beside: false,
    listing: None,
    unless: None,
};

/// Messages with the conditions under which they count.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Line {
    /// The message IDs. Empty matches any message whose error fits.
    pub(in crate::rules) messages: &'static [MessageId],
    /// The error must contain one of these.
    pub(in crate::rules) says: &'static [&'static str],
    /// Whether a line without an error also counts.
    pub(in crate::rules) or_nothing: bool,
    /// Words that its error must not have.
    pub(in crate::rules) but: &'static [&'static str],
    /// Messages after which it is over.
    pub(in crate::rules) until: &'static [MessageId],
    /// Messages of which the same log must have none.
    pub(in crate::rules) without: &'static [MessageId],
    /// Whether it counts only where the listing shows it too.
    pub(in crate::rules) is_listed: bool,
    /// An additional condition.
    pub(in crate::rules) only: Option<fn(&Facts, &MemberLog, &Sighting) -> bool>,
    /// The page sentence for the active fault.
    pub(in crate::rules) variant: &'static str,
}

/// Any line.
pub(in crate::rules) const LINE: Line = Line {
    messages: &[],
    says: &[],
    or_nothing: false,
    but: &[],
    until: &[],
    without: &[],
    is_listed: false,
    only: None,
    variant: ACTIVE,
};

const ACTIVE: &str = "active";

impl Line {
    fn fits(&self, facts: &Facts, log: &MemberLog, seen: &Sighting, is_listed: bool) -> bool {
        let has = |words: &[&str]| {
            seen.error
                .as_ref()
                .is_some_and(|error| words.iter().any(|word| error.raw().contains(word)))
        };
        let ends = |other: &Sighting| {
            self.without.contains(&other.message.id)
                || self.until.contains(&other.message.id) && seen.last.is_before(&other.last)
        };
        (self.messages.is_empty() || self.messages.contains(&seen.message.id))
            && (self.says.is_empty() || has(self.says) || self.or_nothing && seen.error.is_none())
            && !has(self.but)
            && (is_listed || !self.is_listed)
            && (self.without.is_empty() && self.until.is_empty() || !log.log.sightings().any(ends))
            && self.only.is_none_or(|holds| holds(facts, log, seen))
    }
}

impl Lines {
    /// One finding for each log that holds such lines. systemd logs a failed start under two names,
    /// so a fault that is over is told once for each member.
    pub(in crate::rules) fn search(&self, facts: &Facts) -> Vec<FindingBuilder> {
        let mut drafts: Vec<FindingBuilder> = Vec::new();
        for log in &facts.logs {
            let Some(draft) = self.draft(facts, log) else { continue };
            let may_repeat = log.member.is_none() && draft.is_over() && !draft.members.is_empty();
            let is_same =
                |other: &FindingBuilder| other.is_over() && other.members == draft.members;
            if !may_repeat || !drafts.iter().any(is_same) {
                drafts.push(draft);
            }
        }
        drafts
    }

    /// Whether a line proves the fault.
    pub(in crate::rules) fn proves(&self, facts: &Facts, log: &MemberLog, seen: &Sighting) -> bool {
        self.variant(facts, log, seen, false).is_some()
    }

    /// Returns the page sentence for a sighting that proves the fault.
    fn variant(
        &self,
        facts: &Facts,
        log: &MemberLog,
        seen: &Sighting,
        is_listed: bool,
    ) -> Option<&'static str> {
        let is_others = self.of_etcd == Some(seen.message.id) && !log.is_of_etcd();
        if is_others
            || OF_ANY_PROGRAM.contains(&seen.message.id)
                && (!is_written_by_etcd(log) || is_of_etcdctl(log, seen))
        {
            return None;
        }
        let is_plain = || {
            self.messages.contains(&seen.message.id)
                && !self.worded.iter().any(|line| line.messages.contains(&seen.message.id))
        };
        let worded = self.worded.iter().find(|line| line.fits(facts, log, seen, is_listed));
        worded.map(|line| line.variant).or_else(|| is_plain().then_some(ACTIVE))
    }

    fn draft(&self, facts: &Facts, log: &MemberLog) -> Option<FindingBuilder> {
        let host = log.writer.host.clone().or_else(|| facts.member(log.member?)?.host.clone());
        let listed = self.listing.and_then(|shows| shows(facts, host.as_ref()));
        let proofs = log
            .log
            .sightings()
            .filter_map(|seen| Some((seen, self.variant(facts, log, seen, listed.is_some())?)));
        let mut proofs: Vec<(&Sighting, &'static str)> = proofs.collect();
        // A mistake that was corrected neither words nor dates a later one.
        let is_current = |seen: &Sighting| !has_published_after(facts, log, &seen.last);
        if self.course == Course::Stops && proofs.iter().any(|(seen, _)| is_current(seen)) {
            proofs.retain(|(seen, _)| is_current(seen));
        }
        let (seen, variants): (Vec<&Sighting>, Vec<&'static str>) = proofs.into_iter().unzip();
        let first = seen.iter().map(|s| &s.first).min_by_key(|mark| mark.position())?;
        let last = seen.iter().map(|s| &s.last).max_by_key(|mark| mark.position())?;
        if self.unless.is_some_and(|shows| shows(facts, host.as_ref()).is_some()) {
            return None;
        }
        let count = seen.iter().map(|s| s.count).sum();
        let variant = variants.into_iter().find(|variant| *variant != ACTIVE).unwrap_or(ACTIVE);
        let mut draft = FindingBuilder::new(variant, line_of(facts, log, first));
        draft
            .show([line_of(facts, log, last)])
            .counted(count)
            .time_range(moment(first), moment(last))
            .harms(self.harm);
        match self.course {
            Course::RunsOn { fewest, .. } if count < fewest => return None,
            Course::RunsOn { minutes, .. } => {
                // A client's host is not a cluster member.
                draft.for_host(log.member, log.writer.host.as_ref().filter(|_| log.is_of_etcd()));
                // A fault that is logged once an hour is not over after ten minutes.
                let apart = last
                    .since(first)
                    .zip(i32::try_from(count - 1).ok())
                    .and_then(|(all, gaps)| all.checked_div(gaps));
                let span = SignedDuration::from_mins(minutes)
                    .max(apart.unwrap_or_default().saturating_mul(2));
                if is_silent_for(facts, log, last, span) || has_ended_with_run(facts, log, last) {
                    draft.recovered_if(true).reword("over");
                }
            }
            Course::Stops | Course::StopsLater | Course::StopsWhenRead => {
                self.add_outcome(facts, log, &seen, [first, last], &mut draft)
            }
        }
        // The page's steps can depend on it.
        draft.values.extend(
            (variant != ACTIVE && draft.has_variant(variant)).then(|| (variant, String::new())),
        );
        draft.values.extend(facts.voters().map(|voters| ("voters", voters.to_string())));
        if let Some((quote, note)) = listed {
            draft.confirm([Evidence::of(quote.clone()).note(note)]);
        }
        Some(draft)
    }

    /// Records whether the process recovered after exiting with the last of these lines.
    fn add_outcome(
        &self,
        facts: &Facts,
        log: &MemberLog,
        seen: &[&Sighting],
        [first, last]: [&Mark; 2],
        draft: &mut FindingBuilder,
    ) {
        let cannot_return = || match self.course {
            Course::Stops => true,
            Course::StopsWhenRead if has_other_data_since(facts, log, [first, last]) => true,
            _ => is_long_over(log, last),
        };
        let cure = facts.recovery_after(log, last).filter(|_| cannot_return());
        let is_healthy = matches!(cure, Some(Recovery::Healthy(_) | Recovery::AllHealthy(_)));
        let answers = || log.member.is_some_and(|at| facts.answers_of(at).next().is_some());
        let member = log.member.and_then(|at| facts.member(at));
        // Without an answer, a process that runs although this one ended is another one.
        let runs =
            member.and_then(|member| member.runs.clone()).filter(|_| cure.is_none() && !answers());
        let is_another = is_healthy || runs.is_some() && seen.iter().all(|s| s.message.fatal);
        let is_beside = self.is_beside && is_another && !was_stopped(log, last);
        let is_over = if is_beside { !is_fresh(facts, log, last) } else { cure.is_some() };
        match &cure {
            _ if is_beside => draft.reword(if is_over { "beside-over" } else { "beside" }),
            Some(cure) => draft.reword(recovery_variant(cure)),
            None => draft,
        };
        draft
            .show(runs.filter(|_| is_beside).map(Evidence::of))
            .show(cure.iter().flat_map(recovery_evidence));
        draft.for_host(facts.subject_of(log), log.writer.host.as_ref()).recovered_if(is_over);
        if is_beside || log.member.is_some_and(|at| facts.is_non_member(at)) {
            draft.harms(Harm::None);
        }
        // etcd's own error is certain once independent evidence shows that the member is missing.
        draft.confirmed_if(answers() || member.is_some_and(|member| member.not_running.is_some()));
    }
}

/// Returns the page variant for a recovery: the member is healthy, its log continues, or all
/// members are healthy and the affected one is unknown.
pub(in crate::rules) fn recovery_variant(cure: &Recovery) -> &'static str {
    match cure {
        Recovery::Healthy(_) => "recovered",
        Recovery::Serving(_) => "restarted",
        Recovery::AllHealthy(_) => "all-healthy",
    }
}

/// Messages that may be no more than `open FILE: permission denied`, as any program of a journal
/// may write it.
const OF_ANY_PROGRAM: &[MessageId] = &[msg::START_PERMISSION, msg::START_CERT_MISSING];

pub(super) fn is_written_by_etcd(log: &MemberLog) -> bool {
    log.member.is_some() || log.is_of_plain_etcd()
}

/// Whether a certificate error comes from etcdctl, which uses the same text as etcd. Its lines have
/// no timestamp and no other etcd lines around them.
pub(in crate::rules) fn is_of_etcdctl(log: &MemberLog, sighting: &Sighting) -> bool {
    let is_dated = sighting.last.as_read.is_some() || sighting.first.as_read.is_some();
    let is_alone = || log.log.sightings().all(|other| OF_ANY_PROGRAM.contains(&other.message.id));
    OF_ANY_PROGRAM.contains(&sighting.message.id) && !is_dated && is_alone()
}

/// Whether the member received a stop signal before this line and did not serve in between. The
/// failure is then its own, not a second process's.
fn was_stopped(log: &MemberLog, fault: &Mark) -> bool {
    let before = |is_it: &dyn Fn(&Sighting) -> bool| {
        let marks = log.log.sightings().filter(|s| is_it(s)).flat_map(|s| [&s.first, &s.last]);
        Mark::latest(marks.filter(|mark| mark.is_before(fault)))
    };
    let Some(stop) = before(&|s| s.message.id == msg::STOP_SIGNAL) else { return false };
    before(&|s| s.message.class == Class::Serving).is_none_or(|serving| serving.is_before(stop))
}
