//! Updates the summary of a log with one line.

use std::sync::LazyLock;

use super::{
    Amounts, CurrentLine, Log, MAX_PEERS, MAX_UNKNOWN_LINES, Mark, NamedValues, ParsedLine,
    Sighting,
    carried::value_capture,
    insert_bounded,
    start::{SETTINGS, provides_setup},
};
use crate::{
    automaton::Automaton,
    bundle::Citation,
    catalog::{
        MessageId,
        messages::{Class, Hit, Message, MessageMatch, Reason},
        msg,
    },
    parse::{
        config::cmdline::etcd_flags,
        log::{Body, Form, Level, LogLine, When, stack_trace::is_stack},
        logbook::{leaderless::Elections, membership::Membership, raft::Raft},
    },
    text::Untrusted,
};

/// Words that indicate a failure. etcd 2.0 and capnslog in the journal print no level, and etcd
/// logs some fatal errors at info.
const BAD_WORDS: &[&str] = &[
    "error",
    "fail",
    "panic",
    "fatal",
    "cannot",
    "could not",
    "couldn't",
    "unable",
    "denied",
    "invalid",
    "corrupt",
    "must ",
];

/// Searches for all of [`BAD_WORDS`] at once.
static BAD: LazyLock<Automaton> = LazyLock::new(|| Automaton::new(BAD_WORDS.iter().copied()));

/// Whether an unknown line's text suggests a failure, regardless of its level.
pub(in crate::parse) fn suggests_failure(words: &str) -> bool {
    BAD.is_match(&words.to_ascii_lowercase()) && !is_stack(words)
}

/// Whether an unknown line may indicate an etcd problem. Go log lines without a package are
/// excluded: other programs write `2026/08/28 09:36:01 text` too.
pub(in crate::parse) fn is_trouble(read: &LogLine<'_>) -> bool {
    let is_generic_go_log = read.form == Form::GoLog && read.package.is_none();
    !is_generic_go_log
        && (read.level.is_some_and(|level| level >= Level::Warn) || suggests_failure(read.words()))
}

/// The ID prefixes of messages in which a member logs its own member ID.
const OWN_ID_PREFIXES: &[&str] = &[
    "raft-",
    "serving-",
    msg::MEMBER_STARTING_NEW.as_str(),
    msg::MEMBER_RESTARTING.as_str(),
    msg::MEMBER_FORCED_RESTART.as_str(),
];

impl Log {
    /// Records a line of this log. `hit` is its match in the catalogue.
    pub(super) fn line(
        &mut self,
        hit: Option<&Hit<'_>>,
        read: &LogLine<'_>,
        is_etcd: bool,
        moment: &ParsedLine<'_>,
    ) {
        let mark = moment.mark();
        self.lines += 1;
        if let Some(when) = mark.when {
            self.activity.note(when, 1, moment);
            self.first.get_or_insert_with(|| mark.clone());
            self.last = Some(mark.clone());
        }
        if let Body::Zap(zap) = &read.body
            && let Some(id) = zap.field("local-member-id")
        {
            insert_bounded(&mut self.ids, &id);
        }
        match hit {
            Some(hit) => {
                self.understood += 1;
                if let Some(args) = hit
                    .get("args")
                    .filter(|args| self.args.as_ref().is_none_or(|known| *known != **args))
                {
                    if let Some(name) = etcd_flags(moment.line.text()).and_then(|flags| flags.name)
                    {
                        insert_bounded(&mut self.names, name.raw());
                    }
                    self.args = Some(args.into());
                }
                if !self.is_echo(hit.message.id, read) {
                    self.note(hit, mark, moment, read.repeats);
                }
            }
            None if is_etcd => {
                // Without a level, an unknown line cannot be classified as good or bad.
                self.understood += u64::from(read.level.is_some());
                self.previous_message = self.previous_message.filter(|_| read.form == Form::Bare);
                if is_trouble(read) {
                    self.note_unknown(mark.when, read.level, read.repeats, moment);
                }
            }
            None => {}
        }
    }

    /// Records a warning or an error that matches no known message.
    fn note_unknown(
        &mut self,
        when: Option<When>,
        level: Option<Level>,
        repeats: u64,
        moment: &impl CurrentLine,
    ) {
        self.unknown_count += 1;
        if level.is_none_or(|level| level > Level::DPanic) {
            self.unknown_end = Some(moment.mark());
        }
        if let Some(when) = when {
            self.last_unknown = Some(when);
            self.unknown_activity.note(when, repeats, moment);
        }
        if self.unknown.len() < MAX_UNKNOWN_LINES {
            self.unknown.push(moment.mark());
        }
    }

    /// Notes a message that prose quotes.
    pub fn note_quoted(&mut self, hit: &Hit<'_>, mark: Mark) {
        self.lines += 1;
        self.understood += 1;
        self.note(hit, mark.clone(), &mark, 1);
    }

    /// Keeps only the sightings for which `keeps` is true.
    pub fn retain(&mut self, keeps: impl Fn(&Sighting) -> bool) {
        let sightings = &self.sightings;
        self.index.retain(|(_, at)| sightings.get(*at).is_some_and(&keeps));
    }

    /// Whether the line duplicates the previous message: a logger's last line and Go's `panic: `
    /// have the same text. In a newest-first log the panic comes first. Stack lines may be between
    /// them.
    fn is_echo(&mut self, id: MessageId, read: &LogLine<'_>) -> bool {
        let is_panic = read.form == Form::Bare && read.words().starts_with("panic: ");
        let is_echo = self
            .previous_message
            .take()
            .is_some_and(|(previous_id, by_panic)| previous_id == id && by_panic != is_panic);
        self.previous_message = (!is_echo).then_some((id, is_panic));
        is_echo
    }

    /// Records the member's own member and cluster IDs.
    fn note_ids(&mut self, says: &impl MessageMatch) {
        if let Some(id) = says.capture("member") {
            insert_bounded(&mut self.ids, id);
        }
        if let Some(id) = says.capture("cluster") {
            insert_bounded(&mut self.clusters, id);
        }
    }

    fn note(&mut self, hit: &Hit<'_>, mark: Mark, moment: &dyn CurrentLine, repeats: u64) {
        if ProvidedFacts::of(hit.message).ids {
            self.note_ids(hit);
        }
        self.note_setup(hit, moment);
        self.raft.note(hit, moment);
        self.elections.note(hit, moment);
        self.membership.note(hit, moment);
        let at = self.sighting(hit, moment);
        if let Some(sighting) = self.sightings.get_mut(at) {
            if let Some(reason) = sighting.add_line(hit, (moment, mark.when), repeats) {
                sighting.set_last(Some(reason), mark.clone());
            }
            sighting.set_last(None, mark);
        }
    }

    /// Returns the index of the line's sighting, creating it if needed.
    fn sighting(&mut self, hit: &Hit<'_>, moment: &dyn CurrentLine) -> usize {
        let id = hit.message.id;
        let known_peers = self.sightings_of(id).count();
        self.is_near_peer_limit |= known_peers + 1 >= MAX_PEERS;
        let peer = hit.peer().filter(|_| known_peers < MAX_PEERS).map(Untrusted::from);
        let place = self.first_place_of(id)
            + self.sightings_of(id).take_while(|seen| seen.peer < peer).count();
        let is_same = |seen: &Sighting| seen.message.id == id && seen.peer == peer;
        if let Some(&(_, at)) = self.index.get(place)
            && self.sightings.get(at).is_some_and(is_same)
        {
            return at;
        }
        let at = self.sightings.len();
        self.index.insert(place, (id, at));
        self.sightings.push(Sighting::new(hit, peer, &moment.mark()));
        at
    }
}

/// The properties of a line that resembles an earlier one.
#[derive(Clone, Copy, Debug)]
pub(in crate::parse) struct RepeatedLine {
    /// The level.
    pub level: Option<Level>,
    /// The log format.
    pub form: Form,
    /// Whether it has a date.
    pub is_dated: bool,
    /// Whether the text suggests a failure; used if it matches no known message.
    pub is_bad: bool,
}

/// The fast path for runs of similar lines. The last line is recorded only when the run ends.
impl Log {
    /// Whether the fast path can be used. It cannot once there are too many peers to distinguish.
    pub(in crate::parse) fn accepts_runs(&self) -> bool {
        !self.is_near_peer_limit
    }

    /// Whether a line with this message duplicates the preceding Go panic.
    pub(in crate::parse) fn is_echo_of_panic(&self, id: MessageId) -> bool {
        self.previous_message.is_some_and(|(previous_id, by_panic)| by_panic && previous_id == id)
    }

    /// Whether further lines with this message can only affect its sighting. A late heartbeat also
    /// provides the interval, until one is known.
    pub(in crate::parse) fn only_affects_sighting(&self, says: &impl MessageMatch) -> bool {
        let message = says.message();
        let is_known = match message.id {
            msg::HEARTBEAT_LATE => self.start.heartbeat.is_some(),
            id => !SETTINGS.contains(&id),
        };
        let is_identity = |name: &str| {
            matches!(name, "name" | "attributes" | "member" | "cluster" | "initial-cluster")
        };
        is_known
            && message.class != Class::Start
            && value_capture(message.id).is_none()
            && Raft::ignores(message.id)
            && Elections::ignores(message.id)
            && Membership::ignores(message.id)
            && !says.captures().any(|(name, _)| is_identity(name))
    }

    /// Whether the last start had these arguments.
    pub(in crate::parse) fn has_args(&self, args: &str) -> bool {
        self.args.as_ref().is_some_and(|known| *known == *args)
    }

    /// Notes the member's own id.
    pub(in crate::parse) fn note_id(&mut self, id: &str) {
        insert_bounded(&mut self.ids, id);
    }

    /// Records a repeated line that matches no known message.
    #[inline]
    pub(in crate::parse) fn note_repeated_unknown(
        &mut self,
        again: RepeatedLine,
        moment: &impl CurrentLine,
    ) {
        let when = self.count_repeated(again, moment);
        self.understood += u64::from(again.level.is_some());
        self.previous_message = self.previous_message.filter(|_| again.form == Form::Bare);
        if again.level.is_some_and(|level| level >= Level::Warn) || again.is_bad {
            self.note_unknown(when, again.level, 1, moment);
        }
    }

    /// Records a repeated line with a known message. `at` is the index of its sighting, if known.
    /// Returns that index and the line's reason.
    pub(in crate::parse) fn note_repeated_known(
        &mut self,
        says: &impl MessageMatch,
        at: Option<usize>,
        again: RepeatedLine,
        moment: &dyn CurrentLine,
    ) -> (usize, Option<Reason>) {
        let message = says.message();
        let when = self.count_repeated(again, moment);
        self.understood += 1;
        self.previous_message = Some((message.id, false));
        let seen = at.and_then(|at| self.sightings.get(at));
        let provides = seen.map_or_else(|| ProvidedFacts::of(message), |seen| seen.provides);
        if provides.ids {
            self.note_ids(says);
        }
        if provides.setup {
            self.note_setup(says, moment);
        }
        if provides.raft {
            self.raft.note(says, moment);
            self.elections.note(says, moment);
            self.membership.note(says, moment);
        }
        let at = at.unwrap_or_else(|| self.sighting(&says.hit(), moment));
        (
            at,
            self.sightings
                .get_mut(at)
                .and_then(|sighting| sighting.add_line(says, (moment, when), 1)),
        )
    }

    /// Records a line that differs from an earlier one only in its captured values. Returns the
    /// line's reason.
    #[inline]
    pub(in crate::parse) fn note_repeated_values(
        &mut self,
        message: &Message,
        at: usize,
        (amounts, named): (&Amounts, Option<&NamedValues<'_>>),
        again: RepeatedLine,
        moment: &(impl CurrentLine + ?Sized),
    ) -> Option<Reason> {
        let when = self.count_repeated(again, moment);
        self.understood += 1;
        self.previous_message = Some((message.id, false));
        self.sightings.get_mut(at)?.add_values(amounts, named, None, (moment, when), 1)
    }

    /// Counts a line of any kind, and returns its date.
    #[inline]
    fn count_repeated(
        &mut self,
        again: RepeatedLine,
        moment: &(impl CurrentLine + ?Sized),
    ) -> Option<When> {
        self.lines += 1;
        if again.is_dated && self.first.is_none() {
            self.first = Some(moment.mark());
        }
        let when = moment.when()?;
        self.activity.note(when, 1, moment);
        Some(when)
    }

    /// Records the last line of a run for the log, for one sighting, or for one reason of a
    /// sighting. Keeps a later line that was parsed in full in the meantime.
    pub(in crate::parse) fn last_of_run(
        &mut self,
        sighting: Option<usize>,
        reason: Option<Reason>,
        mark: Mark,
    ) {
        match sighting {
            None if self.last.as_ref().is_some_and(|last| last.position() > mark.position()) => {}
            None => self.last = Some(mark),
            Some(at) => {
                if let Some(sighting) = self.sightings.get_mut(at) {
                    sighting.last_of_run(reason, mark);
                }
            }
        }
    }
}

/// The facts about a log that a message provides besides its sighting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::parse) struct ProvidedFacts {
    /// The member and cluster IDs.
    ids: bool,
    /// The member's name, addresses and settings.
    setup: bool,
    /// Elections, the end of the raft log, or membership.
    raft: bool,
    /// The capture whose value the slices record.
    pub(super) value: Option<&'static str>,
}

impl ProvidedFacts {
    pub(in crate::parse) const NOTHING: Self =
        Self { ids: false, setup: false, raft: false, value: None };

    pub(in crate::parse) fn of(message: &Message) -> Self {
        let id = message.id;
        Self {
            ids: OWN_ID_PREFIXES.iter().any(|begin| id.as_str().starts_with(begin)),
            setup: provides_setup(message),
            raft: !(Raft::ignores(id) && Elections::ignores(id) && Membership::ignores(id)),
            value: value_capture(id),
        }
    }
}

impl CurrentLine for Mark {
    fn when(&self) -> Option<When> {
        self.when
    }

    fn mark(&self) -> Mark {
        self.clone()
    }

    fn cite(&self) -> Citation {
        self.quote.citation().clone()
    }
}

#[test]
fn dated_lines_of_other_programs_are_not_etcd_problems() {
    let is_bad = |line: &str| is_trouble(&LogLine::read(line).unwrap());
    assert!(
        is_bad("2026/09/18 10:59:52 etcdserver: cannot do it")
            && is_bad("2026-09-18 10:59:52.1 W | wal: odd")
    );
    for other in [
        "2026/09/18 10:59:52 [warn] 47#47: *6 [lua] x.lua:173: load(): failed",
        "2026/09/18 10:59:52 GC trigger failed (10.0.0.1:9091)",
    ] {
        assert!(!is_bad(other), "{other}");
    }
}
