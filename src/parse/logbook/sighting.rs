//! The summary of all lines with one message: count, first and last line, maxima, reasons.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use super::{
    CurrentLine, MAX_PEERS, Mark,
    activity::{Activity, Details},
    bursts::Bursts,
    carried::{Amounts, NamedValues},
    insert_bounded,
    note::ProvidedFacts,
    source_ports::{differ_in_ports, is_port_independent},
};
use crate::{
    catalog::{
        messages::{Class, Hit, Message, MessageMatch, Reason, reason_of},
        msg,
    },
    parse::{
        etcdctl::hex_id,
        log::When,
        logbook::pace::{self, Pace},
    },
    text::Untrusted,
};

/// The summary of all lines with one message about one peer.
#[derive(Clone, Debug)]
pub struct Sighting {
    /// The message.
    pub message: &'static Message,
    /// The ID of the peer that the message is about.
    pub peer: Option<Untrusted>,
    /// The peer's ID as a number, by which the rules search.
    peer_id: Option<u64>,
    /// The number of lines. A lower bound: zap and journald drop lines in bursts.
    pub count: u64,
    /// First line.
    pub first: Mark,
    /// Last line.
    pub last: Mark,
    /// The times of all lines; empty for a harmless message.
    pub activity: Activity,
    /// The recent occurrences, for messages whose timing matters.
    pub pace: Pace,
    /// The recent stalls, for messages that report one.
    pub bursts: Bursts,
    /// The longest duration in any line, with that line.
    pub longest: Option<(Duration, Mark)>,
    /// The error in the last line.
    pub error: Option<Untrusted>,
    /// The error in the first line, if a later line has a different one.
    pub(super) first_error: Option<Untrusted>,
    /// The reason that `error` indicates.
    reason: Option<Reason>,
    /// The number of lines whose error means that nothing listens at the address.
    pub refused: u64,
    /// The alarm that the message is about.
    pub alarm: Option<Untrusted>,
    /// The commit index that the last line asked for, and the last index that this member's own log
    /// holds.
    pub reach: Option<(u64, u64)>,
    /// Like `reach`, for the first line.
    pub(super) first_reach: Option<(u64, u64)>,
    /// Pairs of mismatched IDs as `(want, got)`; the writer's own ID comes first.
    pub mismatched_ids: BTreeSet<(Untrusted, Untrusted)>,
    /// The lines grouped by the reason for the connection failure; one message can have many
    /// reasons.
    pub reasons: BTreeMap<Reason, ReasonLines>,
    /// The raft message types in the lines; bounded.
    pub kinds: BTreeSet<Untrusted>,
    /// The remote addresses or users in the lines; bounded.
    pub remotes: BTreeSet<Untrusted>,
    /// The disks in the kernel's errors, each with the program that met the error; bounded.
    pub devices: BTreeSet<(Untrusted, Option<Untrusted>)>,
    /// The largest number of keys in a response, with its line.
    pub max_keys: Option<(u64, Mark)>,
    /// The largest response size in bytes, with its line.
    pub max_bytes: Option<(u64, Mark)>,
    /// Whether `pace` is recorded for this message.
    is_paced: bool,
    /// The other facts about the log that this message provides.
    pub(super) provides: ProvidedFacts,
    /// The number of lines whose response reached [`MANY_KEYS`] or [`MANY_BYTES`].
    pub large: u64,
}

/// Lines of one message with one reason.
#[derive(Clone, Debug)]
pub struct ReasonLines {
    /// The number of lines.
    pub count: u64,
    /// The first line.
    pub first: Mark,
    /// The last line.
    pub last: Mark,
    /// The first remote address of each host in the lines; bounded.
    pub remotes: BTreeSet<Untrusted>,
}

/// Whether an address differs from a known one only in its port. Each retry has a new port, so one
/// host would otherwise fill the set.
fn has_host_of(known: &BTreeSet<Untrusted>, address: &str) -> bool {
    let host = address.trim_end_matches(|c: char| c.is_ascii_digit());
    host.ends_with(':') && known.iter().any(|it| it.raw().starts_with(host))
}

/// Minimum number of keys in a large response. Kubernetes asks for pages of 500.
pub const MANY_KEYS: u64 = 1000;
/// Minimum size of a large response: near the limit of a single request (1.5 MiB, `embed/config.go`
/// of all 3.x).
pub const MANY_BYTES: u64 = 1 << 20;

impl Sighting {
    /// Whether etcd's client library or gRPC prints the message, in whichever program.
    pub fn is_of_client(&self) -> bool {
        let id = self.message.id;
        ["client-", "grpc-"].iter().any(|family| id.as_str().starts_with(family))
            && id != msg::CLIENT_TLS_REJECTED
    }

    /// Returns the last line whose error means that nothing listens at the address. Later lines may
    /// have other errors.
    pub fn last_refused(&self) -> &Mark {
        let refusals = [Reason::Refused, Reason::PodAbsent]
            .iter()
            .filter_map(|reason| self.reasons.get(reason));
        Mark::latest(refusals.map(|of| &of.last)).unwrap_or(&self.last)
    }

    /// Returns the peer's ID as a number.
    pub fn peer_id(&self) -> Option<u64> {
        self.peer_id
    }
}

impl Sighting {
    /// Creates an empty sighting for the first line with a message.
    pub(super) fn new(hit: &Hit<'_>, peer: Option<Untrusted>, mark: &Mark) -> Self {
        Sighting {
            message: hit.message,
            peer_id: peer.as_ref().and_then(|peer| hex_id(peer.raw())),
            peer,
            count: 0,
            first: mark.clone(),
            last: mark.clone(),
            activity: Activity::of(hit.message),
            pace: Pace::default(),
            bursts: Bursts::of(hit.message.id),
            longest: None,
            error: None,
            first_error: None,
            reason: None,
            refused: 0,
            alarm: hit.get("alarm").map(Untrusted::from),
            reach: None,
            first_reach: None,
            mismatched_ids: BTreeSet::new(),
            reasons: BTreeMap::new(),
            kinds: BTreeSet::new(),
            remotes: BTreeSet::new(),
            devices: BTreeSet::new(),
            is_paced: pace::is_paced(hit.message.id),
            provides: ProvidedFacts::of(hit.message),
            max_keys: None,
            max_bytes: None,
            large: 0,
        }
    }

    /// Adds a line and returns its reason. The caller sets the last line, overall and per reason,
    /// so that a run of lines needs only one update.
    pub(super) fn add_line(
        &mut self,
        says: &impl MessageMatch,
        (moment, when): (&dyn CurrentLine, Option<When>),
        repeats: u64,
    ) -> Option<Reason> {
        let measures = says.measures();
        let named = measures.has_names.then(|| NamedValues::from_captures(says.captures()));
        let value = self.provides.value.and_then(|capture| says.capture(capture));
        self.add_values(&Amounts::parse(&measures), named.as_ref(), value, (moment, when), repeats)
    }

    /// Like [`Self::add_line`], with the line's values already extracted.
    #[inline]
    pub(super) fn add_values(
        &mut self,
        amounts: &Amounts,
        named: Option<&NamedValues<'_>>,
        value: Option<&str>,
        (moment, when): (&(impl CurrentLine + ?Sized), Option<When>),
        repeats: u64,
    ) -> Option<Reason> {
        self.count += repeats;
        if self.is_paced {
            self.pace.note(when, amounts.took, amounts.term);
        }
        if let Some(when) = when.filter(|_| self.message.class != Class::Harmless) {
            let details = Details { took: amounts.took, term: amounts.term, value };
            self.activity.note(when, repeats, moment);
            self.activity.note_details(when, details, moment);
        }
        self.bursts.note(amounts.took, moment);
        if let Some(took) = amounts
            .took
            .filter(|took| self.longest.as_ref().is_none_or(|(longest, _)| took > longest))
        {
            self.longest = Some((took, moment.mark()));
        }
        self.add_size(amounts, moment);
        self.add_named(named?, moment, repeats)
    }

    /// Returns all stored lines.
    pub(super) fn marks(&mut self) -> impl Iterator<Item = &mut Mark> {
        let most = self.max_keys.iter_mut().chain(&mut self.max_bytes).map(|(_, mark)| mark);
        let of_reasons =
            self.reasons.values_mut().flat_map(|seen| [&mut seen.first, &mut seen.last]);
        let longest = self.longest.iter_mut().map(|(_, mark)| mark);
        let ends = [&mut self.first, &mut self.last].into_iter();
        ends.chain(most).chain(of_reasons).chain(longest).chain(self.bursts.marks())
    }

    /// Sets the last line for `reason`, or the overall last line if `reason` is `None`.
    pub(super) fn set_last(&mut self, reason: Option<Reason>, mark: Mark) {
        match reason.map(|reason| self.reasons.get_mut(&reason)) {
            Some(reasoned) => {
                reasoned.into_iter().for_each(|reasoned| reasoned.last = mark.clone())
            }
            None => self.last = mark,
        }
    }

    /// Like [`Self::set_last`], for the end of a run. Keeps a later line that was parsed in full in
    /// the meantime.
    pub(super) fn last_of_run(&mut self, reason: Option<Reason>, mark: Mark) {
        let last = reason.map_or(Some(&mut self.last), |reason| {
            self.reasons.get_mut(&reason).map(|reasoned| &mut reasoned.last)
        });
        if let Some(last) = last.filter(|last| last.position() <= mark.position()) {
            *last = mark;
        }
    }

    fn add_named(
        &mut self,
        named: &NamedValues<'_>,
        moment: &(impl CurrentLine + ?Sized),
        repeats: u64,
    ) -> Option<Reason> {
        if let (Some(want), Some(got)) = (named.want, named.got)
            && self.mismatched_ids.len() < MAX_PEERS
        {
            self.mismatched_ids.insert((want.into(), got.into()));
        }
        let index = |digits: Option<&str>| digits.and_then(|digits| digits.parse().ok());
        let reach = index(named.tocommit).zip(index(named.last));
        (self.first_reach, self.reach) = (self.first_reach.or(reach), reach.or(self.reach));
        if let Some(kind) = named.kind.filter(|_| self.message.id == msg::PEER_SEND_BUFFER_FULL) {
            insert_bounded(&mut self.kinds, kind);
        }
        if let Some(device) = named.disk {
            self.add_device(device, named.comm);
        }
        let remote = named.remote.or(named.user);
        if let Some(remote) = remote {
            insert_bounded(&mut self.remotes, remote);
        }
        self.add_error(named.error?, remote, moment, repeats)
    }

    fn add_device(&mut self, device: &str, program: Option<&str>) {
        // Other programs must not fill the set before etcd is named.
        let limit = if program == Some("etcd") { 2 * MAX_PEERS } else { MAX_PEERS };
        let is_same = |(known, by): &(Untrusted, Option<Untrusted>)| {
            known.raw() == device && by.as_ref().map(Untrusted::raw) == program
        };
        if self.devices.len() < limit && !self.devices.iter().any(is_same) {
            self.devices.insert((device.into(), program.map(Untrusted::from)));
        }
    }

    fn add_error(
        &mut self,
        error: &str,
        remote: Option<&str>,
        moment: &(impl CurrentLine + ?Sized),
        repeats: u64,
    ) -> Option<Reason> {
        match &mut self.error {
            // The error is usually the same as in the previous line.
            Some(last) if last.raw() == error => {}
            Some(last) => {
                let has_same_reason = self.reason.is_some_and(is_port_independent)
                    && differ_in_ports(last.raw(), error);
                if !has_same_reason {
                    self.reason = reason_of(error);
                }
                self.first_error.get_or_insert_with(|| last.clone());
                last.set(error);
            }
            None => (self.error, self.reason) = (Some(error.into()), reason_of(error)),
        }
        let reason = self.reason?;
        self.refused += u64::from(matches!(reason, Reason::Refused | Reason::PodAbsent));
        let reasoned = self.reasons.entry(reason).or_insert_with(|| ReasonLines {
            count: 0,
            first: moment.mark(),
            last: moment.mark(),
            remotes: BTreeSet::new(),
        });
        reasoned.count += repeats;
        if let Some(remote) = remote.filter(|it| !has_host_of(&reasoned.remotes, it)) {
            insert_bounded(&mut reasoned.remotes, remote);
        }
        Some(reason)
    }

    fn add_size(
        &mut self,
        Amounts { keys, bytes, .. }: &Amounts,
        moment: &(impl CurrentLine + ?Sized),
    ) {
        let (keys, bytes) = (*keys, *bytes);
        if keys.is_none() && bytes.is_none() {
            return;
        }
        self.large += u64::from(
            keys.is_some_and(|n| n >= MANY_KEYS) || bytes.is_some_and(|n| n >= MANY_BYTES),
        );
        for (most, seen) in [(&mut self.max_keys, keys), (&mut self.max_bytes, bytes)] {
            if let Some(seen) =
                seen.filter(|seen| most.as_ref().is_none_or(|(most, _)| seen > most))
            {
                *most = Some((seen, moment.mark()));
            }
        }
    }
}
