//! Faults that lines of a log prove: which lines these are, what ends the fault, and the finding that they make.

use jiff::SignedDuration;

use crate::{
    catalog::{MessageId, messages::Class, msg},
    diagnosis::Evidence,
    facts::{Cure, Facts, MemberLog},
    parse::logbook::{Mark, Sighting},
    rules::{
        finding_builder::{Draft, Harm, cure_lines, line_of, moment},
        queries::{
            conditions::Listed,
            presence::{is_fresh, is_long_over, is_silent_for},
        },
    },
    text::Untrusted,
};

/// What etcd does with the fault, and so what ends it (`docs/contracts.md`, "recovered").
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::rules) enum Course {
    /// The fault keeps etcd from starting: one that starts or answers does not have it any more.
    Stops,
    /// The fault lets etcd start and strikes again later: it is over only if its log goes on for a while without it.
    StopsLater,
    /// etcd goes on, and says so again and again: fewer lines are nothing, and it is over after so many minutes without one.
    RunsOn { fewest: u64, minutes: i64 },
}

/// A listing of a host's data directory that shows a fault, or of any host where none is named.
pub(in crate::rules) type Listing = for<'f> fn(&'f Facts, Option<&Untrusted>) -> Listed<'f>;

/// Lines that prove a fault.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Lines {
    /// Messages that prove it by themselves, unless `worded` says with which words alone.
    pub(in crate::rules) messages: &'static [MessageId],
    /// Messages that prove it in certain cases. What those say that stand here alone stays trouble that no rule has read.
    pub(in crate::rules) worded: &'static [Line],
    /// The message that counts only where etcd wrote it.
    pub(in crate::rules) of_etcd: Option<MessageId>,
    pub(in crate::rules) course: Course,
    pub(in crate::rules) harm: Harm,
    /// Whether who says it can be a second process beside the member that runs: one that finds the port or the data directory taken. Then
    /// the member's health does not cure it, and the page has the variants `beside` and `beside-over` too.
    pub(in crate::rules) is_beside: bool,
    /// A listing that shows it too.
    pub(in crate::rules) listing: Option<Listing>,
    /// A listing that shows another fault, of which these lines are the echo.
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

/// Messages with what has to be true beside them.
#[derive(Clone, Copy, Debug)]
pub(in crate::rules) struct Line {
    /// Which; none: whatever has those words in its error.
    pub(in crate::rules) messages: &'static [MessageId],
    /// Words of which its error must have one.
    pub(in crate::rules) says: &'static [&'static str],
    /// Whether one without an error counts too.
    pub(in crate::rules) or_nothing: bool,
    /// Words that its error must not have.
    pub(in crate::rules) but: &'static [&'static str],
    /// Messages after which it is over.
    pub(in crate::rules) until: &'static [MessageId],
    /// Messages of which the same log must have none.
    pub(in crate::rules) without: &'static [MessageId],
    /// Whether it counts only where the listing shows it too.
    pub(in crate::rules) is_listed: bool,
    /// What else has to be true.
    pub(in crate::rules) only: Option<fn(&Facts, &MemberLog, &Sighting) -> bool>,
    /// Which of the page's sentences says what goes on.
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
        let has = |words: &[&str]| seen.error.as_ref().is_some_and(|error| words.iter().any(|word| error.raw().contains(word)));
        let ends = |other: &Sighting| {
            self.without.contains(&other.message.id) || self.until.contains(&other.message.id) && seen.last.is_before(&other.last)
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
    /// One finding for each log that holds such lines.
    pub(in crate::rules) fn search(&self, facts: &Facts) -> Vec<Draft> {
        facts.logs.iter().filter_map(|log| self.draft(facts, log)).collect()
    }

    /// Whether a line proves the fault.
    pub(in crate::rules) fn proves(&self, facts: &Facts, log: &MemberLog, seen: &Sighting) -> bool {
        self.variant(facts, log, seen, false).is_some()
    }

    /// Which of the page's sentences a line asks for, if it proves the fault.
    fn variant(&self, facts: &Facts, log: &MemberLog, seen: &Sighting, is_listed: bool) -> Option<&'static str> {
        let is_others = self.of_etcd == Some(seen.message.id) && !log.is_of_etcd();
        if is_others || OF_ANY_PROGRAM.contains(&seen.message.id) && (!is_etcds(log) || is_of_etcdctl(log, seen)) {
            return None;
        }
        let is_plain = || {
            self.messages.contains(&seen.message.id) && !self.worded.iter().any(|line| line.messages.contains(&seen.message.id))
        };
        let worded = self.worded.iter().find(|line| line.fits(facts, log, seen, is_listed));
        worded.map(|line| line.variant).or_else(|| is_plain().then_some(ACTIVE))
    }

    fn draft(&self, facts: &Facts, log: &MemberLog) -> Option<Draft> {
        let host = log.writer.host.clone().or_else(|| facts.member(log.member?)?.host.clone());
        let listed = self.listing.and_then(|shows| shows(facts, host.as_ref()));
        let proofs = log.log.sightings().filter_map(|seen| Some((seen, self.variant(facts, log, seen, listed.is_some())?)));
        let (seen, variants): (Vec<&Sighting>, Vec<&'static str>) = proofs.unzip();
        let first = seen.iter().map(|s| &s.first).min_by_key(|mark| mark.place())?;
        let last = seen.iter().map(|s| &s.last).max_by_key(|mark| mark.place())?;
        if self.unless.is_some_and(|shows| shows(facts, host.as_ref()).is_some()) {
            return None;
        }
        let count = seen.iter().map(|s| s.count).sum();
        let variant = variants.into_iter().find(|variant| *variant != ACTIVE).unwrap_or(ACTIVE);
        let mut draft = Draft::new(variant, line_of(facts, log, first));
        draft.show([line_of(facts, log, last)]).counted(count).seen(moment(first), moment(last)).harms(self.harm);
        match self.course {
            Course::RunsOn { fewest, .. } if count < fewest => return None,
            Course::RunsOn { minutes, .. } => {
                // The host of a client is none of the cluster's.
                draft.on(log.member, log.writer.host.as_ref().filter(|_| log.is_of_etcd()));
                // Who says so once an hour is not over it after ten minutes.
                let apart = last.since(first).zip(i32::try_from(count - 1).ok()).and_then(|(all, gaps)| all.checked_div(gaps));
                let span = SignedDuration::from_mins(minutes).max(apart.unwrap_or_default().saturating_mul(2));
                if is_silent_for(facts, log, last, span) {
                    draft.over(true).reword("over");
                }
            }
            Course::Stops | Course::StopsLater => self.tell_end(facts, log, &seen, last, &mut draft),
        }
        // The page's steps can depend on it.
        draft.values.extend((variant != ACTIVE && draft.is_worded(variant)).then(|| (variant, String::new())));
        draft.values.extend(facts.voters().map(|voters| ("voters", voters.to_string())));
        if let Some((quote, note)) = listed {
            draft.agree([Evidence::of(quote.clone()).note(note)]);
        }
        Some(draft)
    }

    /// What became of a process that ended with the last of these lines.
    fn tell_end(&self, facts: &Facts, log: &MemberLog, seen: &[&Sighting], last: &Mark, draft: &mut Draft) {
        let cure = facts.cure_of_start(log, last).filter(|_| self.course == Course::Stops || is_long_over(log, last));
        let is_healthy = matches!(cure, Some(Cure::Healthy(_) | Cure::AllHealthy(_)));
        let answers = || log.member.is_some_and(|at| facts.answers_of(at).next().is_some());
        let member = log.member.and_then(|at| facts.member(at));
        // Without an answer, a process that runs although this one ended is another one.
        let runs = member.and_then(|member| member.runs.clone()).filter(|_| cure.is_none() && !answers());
        let is_another = is_healthy || runs.is_some() && seen.iter().all(|s| s.message.fatal);
        let is_beside = self.is_beside && is_another && !was_stopped(log, last);
        let is_over = if is_beside { !is_fresh(facts, log, last) } else { cure.is_some() };
        match &cure {
            _ if is_beside => draft.reword(if is_over { "beside-over" } else { "beside" }),
            Some(cure) => draft.reword(after(cure)),
            None => draft,
        };
        draft.show(runs.filter(|_| is_beside).map(Evidence::of)).show(cure.iter().flat_map(cure_lines));
        draft.on(log.member, log.writer.host.as_ref()).over(is_over);
        if is_beside || log.member.is_some_and(|at| facts.is_stranger(at)) {
            draft.harms(Harm::None);
        }
        // The line is etcd's own and says it plainly; that the member is missing by another kind of evidence makes it sure.
        draft.agreed(answers() || member.is_some_and(|member| member.stands_still.is_some()));
    }
}

/// The variant of a page for what a good sign ended: the member answered healthy, its log goes on, or all answered and it is not known who it was.
pub(in crate::rules) fn after(cure: &Cure) -> &'static str {
    match cure {
        Cure::Healthy(_) => "recovered",
        Cure::Serving(_) => "restarted",
        Cure::AllHealthy(_) => "all-healthy",
    }
}

/// Messages that may be no more than `open FILE: permission denied`, as any program of a journal may write it.
const OF_ANY_PROGRAM: &[MessageId] = &[msg::START_PERMISSION, msg::START_CERT_MISSING];

pub(super) fn is_etcds(log: &MemberLog) -> bool {
    log.member.is_some() || log.writer.process.as_ref().is_none_or(|process| process.raw().starts_with("etcd"))
}

/// Whether a line is what etcdctl says of a certificate that it was given, in the words in which etcd ends over its own: without a date, and
/// without any other line of etcd around it.
pub(in crate::rules) fn is_of_etcdctl(log: &MemberLog, sighting: &Sighting) -> bool {
    let is_dated = sighting.last.as_read.is_some() || sighting.first.as_read.is_some();
    let is_alone = || log.log.sightings().all(|other| OF_ANY_PROGRAM.contains(&other.message.id));
    OF_ANY_PROGRAM.contains(&sighting.message.id) && !is_dated && is_alone()
}

/// Whether the member was told to stop before this line, and did not serve again in between: then it failed itself.
fn was_stopped(log: &MemberLog, fault: &Mark) -> bool {
    let before = |is_it: &dyn Fn(&Sighting) -> bool| {
        let marks = log.log.sightings().filter(|s| is_it(s)).flat_map(|s| [&s.first, &s.last]);
        Mark::latest(marks.filter(|mark| mark.is_before(fault)))
    };
    let Some(stop) = before(&|s| s.message.id == msg::STOP_SIGNAL) else { return false };
    before(&|s| s.message.class == Class::Serving).is_none_or(|serving| serving.is_before(stop))
}
