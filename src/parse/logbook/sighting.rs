//! A message that was seen, once or often: how often, first and last, extremes, reasons.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use super::{
    MOST_PEERS, Mark, Moment,
    carried::{Amounts, Named},
    insert_bounded,
    note::Tells,
};
use crate::{
    catalog::{
        messages::{Hit, Message, Reason, Says, reason_of},
        msg,
    },
    parse::{
        etcdctl::hex_id,
        logbook::pace::{self, Pace},
    },
    text::Untrusted,
};

/// A message that was seen, once or often.
#[derive(Clone, Debug)]
pub struct Sighting {
    /// The message.
    pub message: &'static Message,
    /// The peer it tells of, by id.
    pub peer: Option<Untrusted>,
    /// How often. A lower bound: zap and journald drop lines in bursts.
    pub count: u64,
    /// First line.
    pub first: Mark,
    /// Last line.
    pub last: Mark,
    /// How it came over time, for the messages where that tells something.
    pub pace: Pace,
    /// The longest duration that it carried.
    pub longest: Option<(Duration, Mark)>,
    /// The error that the last line carried.
    pub error: Option<Untrusted>,
    /// The one that the first line carried, where the last one has another.
    pub(super) first_error: Option<Untrusted>,
    /// What it means.
    reason: Option<Reason>,
    /// How many of its lines carried an error that means "nobody listens there".
    pub refused: u64,
    /// The alarm it tells of.
    pub alarm: Option<Untrusted>,
    /// The commit index that the last line asked for, and the last index that this member's own log holds.
    pub reach: Option<(u64, u64)>,
    /// The same of the first line.
    pub(super) first_reach: Option<(u64, u64)>,
    /// Pairs of ids that should be equal and are not, as `(want, got)`: the writer's own one comes first.
    pub unequal: BTreeSet<(Untrusted, Untrusted)>,
    /// Why connections failed, told apart: one message carries many reasons.
    pub reasons: BTreeMap<Reason, Reasoned>,
    /// Kinds of raft's messages that its lines name, bounded.
    pub kinds: BTreeSet<Untrusted>,
    /// Remote addresses or users that its lines name, bounded.
    pub remotes: BTreeSet<Untrusted>,
    /// Most keys that an answer held, and most bytes that it had, as far as its lines say; each with its line.
    pub most_keys: Option<(u64, Mark)>,
    /// See `most_keys`.
    pub most_bytes: Option<(u64, Mark)>,
    /// Whether its pace is kept.
    is_paced: bool,
    /// What its message tells beside itself.
    pub(super) tells: Tells,
    /// Lines whose answer held many keys or many bytes ([`MANY_KEYS`], [`MANY_BYTES`]).
    pub large: u64,
}

/// Lines of one message with one reason.
#[derive(Clone, Debug)]
pub struct Reasoned {
    /// How many.
    pub count: u64,
    /// The first.
    pub first: Mark,
    /// The last.
    pub last: Mark,
    /// The remote addresses that they name, bounded.
    pub remotes: BTreeSet<Untrusted>,
}

/// An answer of so many keys is a long list: Kubernetes asks for pages of 500.
pub const MANY_KEYS: u64 = 1000;
/// An answer of so many bytes is large: near the limit of a single request (1.5 MiB, `embed/config.go` of all 3.x).
pub const MANY_BYTES: u64 = 1 << 20;

impl Sighting {
    /// The last line that means "nobody listens there": later ones may have failed otherwise.
    pub fn last_refused(&self) -> &Mark {
        let refusals = [Reason::Refused, Reason::PodAbsent].iter().filter_map(|reason| self.reasons.get(reason));
        Mark::latest(refusals.map(|of| &of.last)).unwrap_or(&self.last)
    }

    /// The id of the peer it tells of.
    pub fn peer_id(&self) -> Option<u64> {
        self.peer.as_ref().and_then(|peer| hex_id(peer.raw()))
    }
}

/// Whether a reason does not depend on the port from which somebody connects: each attempt has one of its own.
fn is_of_link(reason: Reason) -> bool {
    matches!(reason, Reason::Refused | Reason::DialTimeout | Reason::SilentTimeout | Reason::NoRoute | Reason::NameUnresolved)
}

/// How many bytes two texts begin with that are the same: eight are compared together, for errors are long.
fn same_begin(a: &[u8], b: &[u8]) -> usize {
    let words = a.as_chunks().0.iter().zip(b.as_chunks().0);
    let same = 8 * words.take_while(|(a, b)| u64::from_le_bytes(**a) == u64::from_le_bytes(**b)).count();
    let (a, b) = (a.get(same..).unwrap_or_default(), b.get(same..).unwrap_or_default());
    same + a.iter().zip(b).take_while(|(a, b)| a == b).count()
}

/// Whether two texts are the same but for the digits of longer numbers: the port of a service is short, as that of DNS is.
fn differ_in_ports(a: &str, b: &str) -> bool {
    const SHORT: usize = 4;
    let (a, b) = (a.as_bytes(), b.as_bytes());
    let (mut at, mut to) = (0, 0);
    loop {
        let same = same_begin(a.get(at..).unwrap_or_default(), b.get(to..).unwrap_or_default());
        (at, to) = (at + same, to + same);
        if at == a.len() && to == b.len() {
            return true;
        }
        let begin = a.get(..at).unwrap_or_default().iter().rev().take_while(|byte| byte.is_ascii_digit()).count();
        let end = |text: &[u8], at: usize| text.get(at..).into_iter().flatten().take_while(|byte| byte.is_ascii_digit()).count();
        let (rest_of_a, rest_of_b) = (end(a, at), end(b, to));
        if rest_of_a + rest_of_b == 0 || begin + rest_of_a.min(rest_of_b) <= SHORT {
            return false;
        }
        (at, to) = (at + rest_of_a, to + rest_of_b);
    }
}

impl Sighting {
    /// A message that was not seen before.
    pub(super) fn new(hit: &Hit<'_>, peer: Option<Untrusted>, mark: &Mark) -> Self {
        Sighting {
            message: hit.message,
            peer,
            count: 0,
            first: mark.clone(),
            last: mark.clone(),
            pace: Pace::default(),
            longest: None,
            error: None,
            first_error: None,
            reason: None,
            refused: 0,
            alarm: hit.get("alarm").map(Untrusted::from),
            reach: None,
            first_reach: None,
            unequal: BTreeSet::new(),
            reasons: BTreeMap::new(),
            kinds: BTreeSet::new(),
            remotes: BTreeSet::new(),
            is_paced: pace::is_paced(hit.message.id),
            tells: Tells::of(hit.message),
            most_keys: None,
            most_bytes: None,
            large: 0,
        }
    }

    /// Takes one more line in, and tells the reason that it gives. Which line is the last one, and the last one with that reason, who calls says:
    /// of a run of lines it is enough to know it once.
    pub(super) fn take(&mut self, says: &impl Says, moment: &dyn Moment, repeats: u64) -> Option<Reason> {
        let measures = says.measures();
        let named = measures.has_names.then(|| Named::of(says.captures()));
        self.take_carried(&Amounts::of(&measures), named.as_ref(), moment, repeats)
    }

    /// The same, where it is known what the line carries.
    #[inline]
    pub(super) fn take_carried(
        &mut self,
        amounts: &Amounts,
        named: Option<&Named<'_>>,
        moment: &(impl Moment + ?Sized),
        repeats: u64,
    ) -> Option<Reason> {
        self.count += repeats;
        if self.is_paced {
            self.pace.note(moment.when(), amounts.took, amounts.term);
        }
        if let Some(took) = amounts.took.filter(|took| self.longest.as_ref().is_none_or(|(longest, _)| took > longest)) {
            self.longest = Some((took, moment.mark()));
        }
        self.take_size(amounts, moment);
        self.take_named(named?, moment, repeats)
    }

    /// All lines that are kept.
    pub(super) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let most = self.most_keys.iter_mut().chain(&mut self.most_bytes).map(|(_, mark)| mark);
        let of_reasons = self.reasons.values_mut().flat_map(|seen| [&mut seen.first, &mut seen.last]);
        let longest = self.longest.iter_mut().map(|(_, mark)| mark);
        [&mut self.first, &mut self.last].into_iter().chain(most).chain(of_reasons).chain(longest)
    }

    /// Which line was the last one: of all, or of those that gave a reason.
    pub(super) fn last_is(&mut self, reason: Option<Reason>, mark: Mark) {
        match reason.map(|reason| self.reasons.get_mut(&reason)) {
            Some(reasoned) => reasoned.into_iter().for_each(|reasoned| reasoned.last = mark.clone()),
            None => self.last = mark,
        }
    }

    /// The same of a run of lines, behind which a later one may have been read in full.
    pub(super) fn last_of_run(&mut self, reason: Option<Reason>, mark: Mark) {
        let last = reason.map_or(Some(&mut self.last), |reason| self.reasons.get_mut(&reason).map(|reasoned| &mut reasoned.last));
        if let Some(last) = last.filter(|last| last.place() <= mark.place()) {
            *last = mark;
        }
    }

    fn take_named(&mut self, named: &Named<'_>, moment: &(impl Moment + ?Sized), repeats: u64) -> Option<Reason> {
        if let (Some(want), Some(got)) = (named.want, named.got)
            && self.unequal.len() < MOST_PEERS
        {
            self.unequal.insert((want.into(), got.into()));
        }
        let index = |digits: Option<&str>| digits.and_then(|digits| digits.parse().ok());
        let reach = index(named.tocommit).zip(index(named.last));
        (self.first_reach, self.reach) = (self.first_reach.or(reach), reach.or(self.reach));
        if let Some(kind) = named.kind.filter(|_| self.message.id == msg::PEER_SEND_BUFFER_FULL) {
            insert_bounded(&mut self.kinds, kind);
        }
        let remote = named.remote.or(named.user);
        if let Some(remote) = remote {
            insert_bounded(&mut self.remotes, remote);
        }
        self.take_error(named.error?, remote, moment, repeats)
    }

    fn take_error(&mut self, error: &str, remote: Option<&str>, moment: &(impl Moment + ?Sized), repeats: u64) -> Option<Reason> {
        // Mostly it is the same as before.
        if self.error.as_ref().is_none_or(|last| *last != *error) {
            let before = self.error.replace(error.into());
            if !before.as_ref().is_some_and(|before| self.reason.is_some_and(is_of_link) && differ_in_ports(before.raw(), error))
            {
                self.reason = reason_of(error);
            }
            self.first_error = self.first_error.take().or(before);
        }
        let reason = self.reason?;
        self.refused += u64::from(matches!(reason, Reason::Refused | Reason::PodAbsent));
        let reasoned = self.reasons.entry(reason).or_insert_with(|| Reasoned {
            count: 0,
            first: moment.mark(),
            last: moment.mark(),
            remotes: BTreeSet::new(),
        });
        reasoned.count += repeats;
        if let Some(remote) = remote {
            insert_bounded(&mut reasoned.remotes, remote);
        }
        Some(reason)
    }

    fn take_size(&mut self, Amounts { keys, bytes, .. }: &Amounts, moment: &(impl Moment + ?Sized)) {
        let (keys, bytes) = (*keys, *bytes);
        if keys.is_none() && bytes.is_none() {
            return;
        }
        self.large += u64::from(keys.is_some_and(|n| n >= MANY_KEYS) || bytes.is_some_and(|n| n >= MANY_BYTES));
        for (most, seen) in [(&mut self.most_keys, keys), (&mut self.most_bytes, bytes)] {
            if let Some(seen) = seen.filter(|seen| most.as_ref().is_none_or(|(most, _)| seen > most)) {
                *most = Some((seen, moment.mark()));
            }
        }
    }
}

#[test]
fn errors_are_the_same_but_for_the_port_from_which_somebody_connected() {
    let error = |from: &str, dns: &str| {
        format!("dial tcp: lookup db-2 on 10.0.0.2:{dns}: read udp 10.0.0.1:{from}->10.0.0.2:{dns}: i/o timeout")
    };
    assert!(differ_in_ports(&error("45210", "53"), &error("45999", "53")) && differ_in_ports("a 12345", "a 12345"));
    assert!(!differ_in_ports(&error("45210", "53"), &error("45210", "54")) && !differ_in_ports("12345a", "12345b"));
    assert!(!differ_in_ports("port 2379", "port 2380") && !differ_in_ports("a", "ab"));
}
