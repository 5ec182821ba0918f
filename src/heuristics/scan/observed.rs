//! The signs observed in texts, each with its strength, count, times and hosts.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

use super::writers::Writers;
use crate::{
    bundle::Quote,
    catalog::{Kind, SignId, Strength, TextId, sign},
    diagnosis::{Code, Impact},
    heuristics::{Knowledge, classifier::text::TextFeatures, signs::stopped_repeating},
    line::time::LineTime,
    parse::log::When,
    rules::{RULES, Rule, Trait},
    state::limits::QUIET_TIME,
};

/// The position of a line: its time and its line number.
pub(crate) type TimeAndLine = (LineTime, u64);

/// The position after all lines, used for signs from prose and from measurements.
pub(crate) const LAST: TimeAndLine = (LineTime::NOW, u64::MAX);

/// Maximum number of lines quoted for a sign.
const MAX_QUOTES: usize = 4;
/// Maximum number of addresses kept for a sign.
pub(crate) const MAX_ADDRESSES: usize = 20;

/// The occurrences of one sign.
#[derive(Clone, Debug)]
pub struct Sign {
    /// The strength of the strongest matching line.
    pub strength: Strength,
    /// The number of matching lines.
    pub count: u64,
    /// The hosts named in the matching lines.
    pub hosts: BTreeSet<Box<str>>,
    /// The first matching line of each pattern.
    pub quotes: Vec<Quote>,
    /// Whether the sign comes from the user's prose rather than from program output.
    pub is_from_prose: bool,
    /// Whether none of the matching lines mentions etcd.
    pub is_from_other_program: bool,
    pub(crate) texts: BTreeSet<TextId>,
    pub(crate) first: TimeAndLine,
    pub(crate) last: TimeAndLine,
    /// The longest time between two of its lines, in seconds.
    pub(crate) pause: u64,
    /// How long the program kept logging after the last matching line, in seconds.
    pub(crate) silence: u64,
}

/// The signs and related observations from one or more texts.
#[derive(Clone, Debug, Default)]
pub struct ObservedSigns {
    pub(crate) signs: BTreeMap<SignId, Sign>,
    /// The signs in the lines of a long text that other programs wrote and that do not mention
    /// etcd.
    pub(crate) others: BTreeMap<SignId, Sign>,
    /// The signs of a short text that occur only in such lines. They are also in `signs`.
    pub(crate) only_others: BTreeSet<SignId>,
    /// Whether the text has more distinct lines than anybody picks by hand.
    pub(crate) is_long: bool,
    /// The traces of the programs that wrote a single text.
    pub(crate) writers: Writers,
    /// The etcd releases mentioned.
    pub(crate) releases: BTreeSet<[u8; 3]>,
    /// The minor releases that follow the word "etcd", each with the first line that mentions it.
    pub(crate) minors: BTreeMap<[u8; 2], Quote>,
    /// Whether any line mentions etcd or one of its ports.
    pub is_about_etcd: bool,
    /// The number of members according to the user, and how many of them are down.
    pub(crate) members: (u8, u8),
    /// Whether the user stopped those members on purpose.
    pub is_stopped: bool,
    /// The signs recognized from a whole text, by a combination of ideas unique to one problem.
    pub(crate) recognised: BTreeSet<SignId>,
    /// The line cited for the user's statement that members are down.
    pub(crate) members_down_quote: Option<Quote>,
    /// Whether the user describes the situation in sentences.
    pub has_prose: bool,
    /// The classifier features of the texts.
    pub(crate) text_features: TextFeatures,
    /// The latest timestamp in the text.
    pub(crate) end: Option<LineTime>,
    /// How long a journal goes on after etcd's last line, in seconds; of several, the shortest.
    /// It is `u64::MAX` if etcd was stopped, or its host restarted, after that line.
    pub etcd_silence: Option<u64>,
}

impl ObservedSigns {
    /// Merges the signs of another text.
    pub fn add(&mut self, other: Self) {
        for (kind, sign) in other.signs {
            self.note(kind, sign);
        }
        self.releases.extend(other.releases);
        for (minor, quote) in other.minors {
            self.minors.entry(minor).or_insert(quote);
        }
        self.is_about_etcd |= other.is_about_etcd;
        self.members = (self.members.0.max(other.members.0), self.members.1.max(other.members.1));
        self.is_stopped |= other.is_stopped;
        self.recognised.extend(other.recognised);
        self.members_down_quote = self.members_down_quote.take().or(other.members_down_quote);
        self.has_prose |= other.has_prose;
        self.end = self.end.max(other.end);
        self.etcd_silence = self.etcd_silence.into_iter().chain(other.etcd_silence).min();
        self.text_features.add(other.text_features);
    }

    /// Adds the signs that other programs show in the same text. A short text may be hand-picked,
    /// so there they join the rest.
    pub(crate) fn add_others(&mut self, others: Self, is_long: bool) {
        self.is_long = is_long;
        if is_long {
            self.others = others.signs;
            return;
        }
        for (kind, sign) in others.signs {
            self.only_others.extend((!self.signs.contains_key(&kind)).then_some(kind));
            self.note(kind, sign);
        }
    }

    /// Whether reads take about half a second or more, and not only while the host was booting.
    pub fn has_slow_reads(&self, knowledge: &Knowledge) -> bool {
        let late = knowledge.kind(sign::READ_LATE).zip(self.signs.get(&sign::READ_LATE));
        late.is_some_and(|(kind, sign)| !stopped_repeating(kind, sign))
    }

    /// Whether requests of clients are slow or fail.
    pub fn affects_clients(&self, knowledge: &Knowledge) -> bool {
        self.signs.iter().any(|(at, sign)| {
            knowledge
                .kind(*at)
                .is_some_and(|kind| kind.affects_clients && !stopped_repeating(kind, sign))
        })
    }

    /// Whether a single text goes on for [`QUIET_TIME`] after the last sign that a cause explains.
    pub fn has_gone_on_without(&self, code: Code, knowledge: &Knowledge) -> bool {
        let Some((rule, end)) = Rule::of(code).zip(self.end) else { return false };
        let is_explained = |at: &SignId| {
            let points_to = |kind: &Kind| kind.points_to.iter().any(|it| **it == *code.as_str());
            rule.signs.own().chain(rule.signs.accounts_for).any(|own| own == at)
                || knowledge.kind(*at).is_some_and(points_to)
        };
        let signs = self.signs.iter().filter(|(at, _)| is_explained(at));
        signs.map(|(_, sign)| sign.last.0).max().is_some_and(|last| {
            last != LineTime::NOW && end.seconds_since(last) > QUIET_TIME.as_secs().unsigned_abs()
        })
    }

    /// Whether a whole text shows a cause.
    pub fn recognises(&self, code: Code) -> bool {
        Rule::of(code).is_some_and(|rule| rule.signs.own().any(|at| self.recognised.contains(at)))
    }

    /// Whether the evidence contains the alert that counts closed watches as failed requests.
    pub fn has_alert_of_watches(&self) -> bool {
        [sign::FAILED_CALLS_ALERT, sign::WATCH_ALERT].iter().all(|at| self.signs.contains_key(at))
    }

    /// Whether the user reports too many members down for a quorum. Assumes three members if the
    /// size is not given.
    pub fn lacks_majority(&self) -> bool {
        let (members, gone) = self.members;
        gone > 0 && 2 * gone >= if members > 1 { members } else { 3 }
    }

    /// Like [`Self::lacks_majority`], but only if the user also gives the cluster size.
    pub fn lacks_majority_of_known_size(&self) -> bool {
        self.members.0 > 1 && self.lacks_majority()
    }

    /// Whether the user reports that the problem is intermittent.
    pub fn is_intermittent(&self) -> bool {
        self.signs.contains_key(&sign::COMES_AND_GOES)
    }

    /// Extends each dated sign's silence to the end of a later log of the same program.
    pub fn extend_silence(&mut self, later: &Self) {
        let Some((end, until)) = self.end.zip(later.end) else { return };
        let more = until.seconds_since(end);
        self.signs
            .values_mut()
            .filter(|sign| sign.last.0 != LineTime::NOW)
            .for_each(|sign| sign.silence += more);
    }

    /// Removes the signs that a log has gone on without for [`QUIET_TIME`], for a cluster that serves
    /// at the end. Signs of damaged or differing data stay, since time does not undo those.
    pub fn forget_past(&mut self, knowledge: &Knowledge) {
        let quiet = QUIET_TIME.as_secs().unsigned_abs();
        self.signs.retain(|at, sign| {
            let is_good = knowledge.kind(*at).is_some_and(|kind| kind.is_good);
            is_good || sign.is_from_prose || sign.silence < quiet || is_lasting(*at)
        });
    }

    /// Removes the signs that the logs with these starts show only before all of them.
    pub fn forget_earlier_runs(&mut self, starts: &[&Quote], knowledge: &Knowledge) {
        let times = starts.iter().map(|start| LineTime::find(start.excerpt().raw()));
        let Some(began) = times.min().flatten() else { return };
        let is_logged = |line: &Quote| {
            starts.iter().any(|start| start.citation().path() == line.citation().path())
        };
        self.signs.retain(|at, sign| {
            let is_good = knowledge.kind(*at).is_some_and(|kind| kind.is_good);
            // The first lines of a run can fall into the second before its start.
            let is_earlier =
                began.seconds_since(sign.last.0) > 1 && sign.quotes.iter().all(is_logged);
            is_good || !is_earlier || is_lasting(*at)
        });
    }

    /// Removes the signs of lost names and addresses that began after the members were stopped.
    pub fn forget_shutdown(&mut self, began: When) {
        const OF_ABSENCE: [SignId; 3] = [sign::NAME_UNKNOWN, sign::NO_ROUTE, sign::DIAL_TIMEOUT];
        let is_later =
            |sign: &Sign| sign.first.0 != LineTime::NOW && sign.first.0 >= LineTime::of(began);
        self.signs.retain(|at, sign| !(OF_ABSENCE.contains(at) && is_later(sign)));
    }

    /// Removes the signs that occur only in these line ranges.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        let is_unmeasured = |quote: &Quote| !is_within(measured, quote);
        self.signs.retain(|_, sign| {
            let is_any = sign.quotes.is_empty() || sign.quotes.iter().any(is_unmeasured);
            if is_any {
                sign.quotes.retain(is_unmeasured);
            }
            is_any || !sign.is_from_prose && !covers(measured, sign.last.1)
        });
    }

    pub(crate) fn note(&mut self, kind: SignId, sign: Sign) {
        let Some(known) = self.signs.get_mut(&kind) else {
            self.signs.insert(kind, sign);
            return;
        };
        // Program output takes precedence over the user's description.
        match (known.is_from_prose, sign.is_from_prose) {
            (true, false) => return *known = sign,
            (false, true) => return,
            (true, true) => known.count = 0,
            (false, false) => {}
        }
        known.strength = known.strength.min(sign.strength);
        known.is_from_other_program &= sign.is_from_other_program;
        known.count = known.count.saturating_add(sign.count);
        known.first = known.first.min(sign.first);
        known.last = known.last.max(sign.last);
        // With several programs, the sign is ongoing if any one of them printed it recently.
        (known.pause, known.silence) =
            (known.pause.max(sign.pause), known.silence.min(sign.silence));
        if sign.texts.iter().any(|text| !known.texts.contains(text)) || known.quotes.is_empty() {
            known.quotes.extend(sign.quotes);
            known.quotes.truncate(MAX_QUOTES);
        }
        known.texts.extend(sign.texts);
        known.hosts.extend(sign.hosts);
        while known.hosts.len() > MAX_ADDRESSES {
            known.hosts.pop_last();
        }
    }
}

/// Whether a sign proves damaged or differing data.
fn is_lasting(at: SignId) -> bool {
    let mut proved = RULES.iter().filter(|rule| rule.signs.proved_by.contains(&at));
    proved.any(|rule| rule.has_trait(Trait::OfFiles) || rule.impact() == Some(Impact::DataRisk))
}

/// Whether a line number is in one of the ranges, which must be sorted.
fn covers(lines: &[RangeInclusive<u64>], number: u64) -> bool {
    let next = lines.partition_point(|range| *range.start() <= number);
    next.checked_sub(1).and_then(|at| lines.get(at)).is_some_and(|range| range.contains(&number))
}

/// Whether the quoted line is in one of the ranges.
pub(crate) fn is_within(lines: &[RangeInclusive<u64>], quote: &Quote) -> bool {
    covers(lines, quote.citation().position())
}
