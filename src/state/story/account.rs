//! Merges all logs of a member into one order of time, without the lines that were sent twice.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use jiff::{SignedDuration, Timestamp};

use super::{
    Happening, Who,
    spans::{Spans, Told, moved},
    trace::{Trace, of_slice},
};
use crate::{
    bundle::Citation,
    catalog::MessageId,
    diagnosis::StoryKind,
    facts::{
        Facts, MemberLog,
        clocks::{Clocks, Placement},
    },
    sort::StableSort,
    state::witness::is_of_server,
};

/// The logs of one member and its host, or one text whose member is unknown.
#[derive(Debug)]
pub(super) struct Account<'f> {
    pub(super) who: Who,
    /// The known messages, by their first line.
    pub(super) traces: Vec<Trace<'f>>,
    /// The message of each trace. A search for a few messages reads these, not the large traces.
    ids: Vec<MessageId>,
    /// The warnings and errors that match no known message.
    pub(super) unknown: Vec<Happening>,
    /// Whether the logs show each stop of one process, so that a missing one is a crash.
    pub(super) is_one_etcd: bool,
    /// Whether several members write to one of the logs.
    pub(super) is_shared: bool,
    /// Whether any line is one that only an etcd server writes.
    pub(super) has_server: bool,
}

impl<'f> Account<'f> {
    pub(super) fn all(facts: &'f Facts, clocks: &Clocks) -> Vec<Self> {
        let mut groups: BTreeMap<(Who, &str), Vec<&MemberLog>> = BTreeMap::new();
        let mut nameless = BTreeSet::new();
        for log in facts.logs.iter().filter(|log| !log.is_prose) {
            let Some((first, last)) = log.log.first.as_ref().zip(log.log.last.as_ref()) else {
                continue;
            };
            let who = Who::of(log.member, log.writer.host.as_ref(), facts);
            if who != Who::Unknown {
                groups.entry((who, "")).or_default().push(log);
            } else if nameless.insert((first.quote.excerpt(), last.quote.excerpt(), log.log.lines))
            {
                groups.entry((who, first.quote.citation().path())).or_default().push(log);
            }
        }
        groups.into_iter().map(|((who, _), logs)| Self::of(who, logs, clocks)).collect()
    }

    fn of(who: Who, mut logs: Vec<&'f MemberLog>, clocks: &Clocks) -> Self {
        // The longest copy of a log is the one that is cited.
        logs.stable_sort_by_key(|log| Reverse(log.log.lines));
        let (mut slices, mut copies) = (0, BTreeMap::<_, usize>::new());
        for seen in logs.iter().copied().flat_map(|log| log.log.sightings()) {
            slices += seen.activity.slices().len();
            *copies.entry((seen.message.id, &seen.peer)).or_default() += 1;
        }
        let (mut traces, mut unknown) = (Vec::with_capacity(slices), Vec::new());
        let (mut told, mut told_unknown) = (BTreeMap::<_, Told>::new(), Told::default());
        for log in logs.iter().copied() {
            let clock = clocks.of_log(log);
            for seen in log.log.sightings() {
                let (key, known) = ((seen.message.id, &seen.peer), traces.len());
                Trace::append_all(&mut traces, log, seen, clock);
                if copies.get(&key).is_some_and(|count| *count > 1) {
                    let (told, own) = (told.entry(key).or_default(), traces.split_off(known));
                    traces.extend(told.new_among(own, |it| (it.first, it.last)));
                }
            }
            traces.extend(undated_ends(log, clock));
            let slices = log.log.unknown_activity().into_iter().flat_map(|it| it.slices());
            let warnings = slices.map(|it| of_slice(StoryKind::Warning, &who, it, clock)).collect();
            unknown.extend(told_unknown.new_among(warnings, |it| (it.from, it.until)));
        }
        sort_by_time(&mut traces);
        logs.retain(|log| is_of_server(log));
        Self {
            who,
            ids: traces.iter().map(|trace| trace.message.id).collect(),
            traces,
            unknown,
            is_one_etcd: logs.iter().all(|log| log.shows_runs_of_one_etcd()),
            is_shared: logs.iter().any(|log| log.log.names.len() > 1),
            has_server: !logs.is_empty(),
        }
    }

    /// Returns the times of some messages.
    pub(super) fn times(&self, ids: &[MessageId]) -> Spans {
        self.traces_of(ids).map(|trace| (trace.first, trace.last)).collect()
    }

    /// Yields the traces of some messages.
    pub(super) fn traces_of(&self, ids: &[MessageId]) -> impl Iterator<Item = &Trace<'f>> {
        self.ids.iter().zip(&self.traces).filter(move |(id, _)| ids.contains(id)).map(|(_, it)| it)
    }

    pub(super) fn happening(&self, kind: StoryKind, trace: &Trace<'_>) -> Happening {
        trace.happening(kind, &self.who)
    }
}

/// Returns the fatal lines without a date, as Go prints them, each at the time of an earlier line.
fn undated_ends(log: &MemberLog, clock: Placement) -> Vec<Trace<'_>> {
    let fatal = log.log.sightings().filter(|seen| seen.message.fatal);
    let lines = fatal.flat_map(|seen| [(seen, &seen.first), (seen, &seen.last)]);
    let placed = lines.filter(|(_, mark)| mark.when.is_none()).filter_map(|(seen, mark)| {
        let line = mark.quote.citation();
        let activities = log.log.sightings().map(|it| &it.activity).chain([&log.log.activity]);
        let dated = activities.flat_map(|it| it.slices()).flat_map(|it| [&it.first, &it.last]);
        let earlier = dated.filter(|it| it.citation.position() < line.position());
        let at = clock.place(earlier.max_by_key(|it| it.citation.position())?.when);
        Some(Trace { is_undated: true, ..Trace::at(log, seen, at, line) })
    });
    placed.collect()
}

/// Sorts traces. The journal and raft write whole seconds beside etcd's fractions, so such a line
/// is moved to a nanosecond after the one that it follows in its second.
fn sort_by_time(traces: &mut [Trace<'_>]) {
    traces.stable_sort_by_cached_key(|it| (it.first.as_second(), it.first_line));
    for second in traces.chunk_by_mut(|a, b| a.first.as_second() == b.first.as_second()) {
        let mut previous: Option<(Timestamp, &Citation)> = None;
        for trace in second.iter_mut() {
            if let Some((at, line)) = previous.filter(|_| trace.first.subsec_nanosecond() == 0)
                && line.path() == trace.first_line.path()
            {
                trace.first = moved(at, SignedDuration::from_nanos(1));
                trace.last = trace.last.max(trace.first);
            }
            previous = Some((trace.first, trace.first_line));
        }
        second.stable_sort_by_key(|trace| trace.first);
    }
}
