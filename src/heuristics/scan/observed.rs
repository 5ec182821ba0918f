//! What was heard in texts: signs, each with how far, how often, when and about whom its lines show it.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
};

use crate::{
    bundle::Quote,
    catalog::{Degree, SignAt, TextAt, sign},
    diagnosis::Code,
    heuristics::{Knowledge, classifier::features::Common, signs::fell_silent},
    line::time::LineTime,
    rules::Rule,
};

/// A place in the order of lines: the time, and the number of the line.
pub(crate) type Place = (LineTime, u64);

/// After all lines: what somebody tells, and what was measured.
pub(crate) const LAST: Place = (LineTime::NOW, u64::MAX);

/// Most lines that are quoted for a sign.
const MOST_QUOTES: usize = 4;
/// Most addresses that are kept for a sign.
pub(crate) const MOST_ADDRESSES: usize = 20;

/// One sign, as lines show it.
#[derive(Clone, Debug)]
pub struct Sign {
    /// How far its best line shows it.
    pub degree: Degree,
    /// How many lines.
    pub count: u64,
    /// Hosts that its lines name.
    pub about: BTreeSet<Box<str>>,
    /// The first lines, one for each text.
    pub quotes: Vec<Quote>,
    /// It stands in nobody's log, but in a sentence.
    pub is_told: bool,
    /// No line of it names etcd.
    pub is_others: bool,
    pub(crate) texts: BTreeSet<TextAt>,
    pub(crate) first: Place,
    pub(crate) last: Place,
    /// The longest time between two of its lines, in seconds.
    pub(crate) pause: u64,
    /// For how long the program that printed its last line went on without another one, in seconds.
    pub(crate) silence: u64,
}

/// What texts say.
#[derive(Clone, Debug, Default)]
pub struct Heard {
    pub(crate) signs: BTreeMap<SignAt, Sign>,
    /// Releases of etcd that are named.
    pub(crate) releases: BTreeSet<[u8; 3]>,
    /// Minor releases that stand behind etcd's name, each with the first line that has it.
    pub(crate) minors: BTreeMap<[u8; 2], Quote>,
    /// Something names etcd, or a port of its own.
    pub is_about_etcd: bool,
    /// Members that somebody speaks of, and those of them that are gone.
    pub(crate) members: (u8, u8),
    /// Somebody stopped them himself.
    pub is_stopped: bool,
    /// Signs that a whole text shows, by ideas that no other trouble has together.
    pub(crate) recognised: BTreeSet<SignAt>,
    /// The line in which somebody says so.
    pub(crate) said_gone: Option<Quote>,
    /// Somebody tells something in sentences.
    pub has_speech: bool,
    /// What of it earlier reports had.
    pub(crate) common: Common,
    /// The latest time in it.
    pub(crate) end: Option<LineTime>,
}

impl Heard {
    /// Adds what another text says.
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
        self.said_gone = self.said_gone.take().or(other.said_gone);
        self.has_speech |= other.has_speech;
        self.common.add(other.common);
    }

    /// Whether etcd needs about half a second or more for a read, and not only as its host booted.
    pub fn reads_late(&self, knowledge: &Knowledge) -> bool {
        let late = knowledge.kind(sign::READ_LATE).zip(self.signs.get(&sign::READ_LATE));
        late.is_some_and(|(kind, sign)| !fell_silent(kind, sign))
    }

    /// Whether requests of clients are slow or fail.
    pub fn is_felt(&self, knowledge: &Knowledge) -> bool {
        self.signs.iter().any(|(at, sign)| knowledge.kind(*at).is_some_and(|kind| kind.is_felt && !fell_silent(kind, sign)))
    }

    /// Whether a whole text shows a cause.
    pub fn recognises(&self, code: Code) -> bool {
        Rule::of(code).is_some_and(|rule| rule.signs.own().any(|at| self.recognised.contains(at)))
    }

    /// Whether the alert was sent that takes ended watches for failed requests.
    pub fn has_alert_of_watches(&self) -> bool {
        [sign::FAILED_CALLS_ALERT, sign::WATCH_ALERT].iter().all(|at| self.signs.contains_key(at))
    }

    /// Whether somebody tells that so many members are gone that no majority is left. A cluster has three where nobody says how many.
    pub fn lacks_majority(&self) -> bool {
        let (members, gone) = self.members;
        gone > 0 && 2 * gone >= if members > 1 { members } else { 3 }
    }

    /// The same, where the number of members is told too.
    pub fn tells_of_no_majority(&self) -> bool {
        self.members.0 > 1 && self.lacks_majority()
    }

    /// Whether somebody tells that the trouble comes and goes.
    pub fn comes_and_goes(&self) -> bool {
        self.signs.contains_key(&sign::COMES_AND_GOES)
    }

    /// A later log of the same program shows how it went on.
    pub fn goes_on_in(&mut self, later: &Self) {
        let Some((end, until)) = self.end.zip(later.end) else { return };
        let more = until.seconds_since(end);
        self.signs.values_mut().filter(|sign| sign.last.0 != LineTime::NOW).for_each(|sign| sign.silence += more);
    }

    /// Forgets the signs that nothing but these lines show.
    pub(crate) fn leave_out(&mut self, measured: &[RangeInclusive<u64>]) {
        let is_said = |quote: &Quote| !is_within(measured, quote);
        self.signs.retain(|_, sign| {
            let is_any = sign.quotes.is_empty() || sign.quotes.iter().any(is_said);
            if is_any {
                sign.quotes.retain(is_said);
            }
            is_any || !sign.is_told && !covers(measured, sign.last.1)
        });
    }

    pub(crate) fn note(&mut self, kind: SignAt, sign: Sign) {
        let Some(known) = self.signs.get_mut(&kind) else {
            self.signs.insert(kind, sign);
            return;
        };
        // What a program says counts more than what somebody tells of it.
        match (known.is_told, sign.is_told) {
            (true, false) => return *known = sign,
            (false, true) => return,
            (true, true) => known.count = 0,
            (false, false) => {}
        }
        known.degree = known.degree.min(sign.degree);
        known.is_others &= sign.is_others;
        known.count = known.count.saturating_add(sign.count);
        known.first = known.first.min(sign.first);
        known.last = known.last.max(sign.last);
        // Of several programs one that was told so at its end is enough.
        (known.pause, known.silence) = (known.pause.max(sign.pause), known.silence.min(sign.silence));
        if sign.texts.iter().any(|text| !known.texts.contains(text)) || known.quotes.is_empty() {
            known.quotes.extend(sign.quotes);
            known.quotes.truncate(MOST_QUOTES);
        }
        known.texts.extend(sign.texts);
        known.about.extend(sign.about);
        while known.about.len() > MOST_ADDRESSES {
            known.about.pop_last();
        }
    }
}

/// Whether a line is one of those, which come by rising number.
fn covers(lines: &[RangeInclusive<u64>], number: u64) -> bool {
    let next = lines.partition_point(|range| *range.start() <= number);
    next.checked_sub(1).and_then(|at| lines.get(at)).is_some_and(|range| range.contains(&number))
}

/// Whether what is quoted stands in one of those lines.
pub(crate) fn is_within(lines: &[RangeInclusive<u64>], quote: &Quote) -> bool {
    covers(lines, quote.citation().line())
}
