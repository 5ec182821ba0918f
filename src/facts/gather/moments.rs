//! Puts observations in order: by their times, else by raft's term and index, else by their
//! position in the text.

use std::{
    cmp::Ordering,
    collections::{BTreeMap, BTreeSet},
};

use super::{
    observations::{Observation, Record, Seen},
    questions::Question,
};
use crate::facts::MemberIndex;

/// The distance in lines from which two status rows belong to different tables. Borders and a
/// header stand between them.
const MIN_LINES_BETWEEN_TABLES: u64 = 4;

/// The factor by which the raft index falls, at least, when a cluster is restored from a snapshot.
/// Its log then begins again, and its members can have their old IDs.
const MIN_FALL_OF_RESTORE: u64 = 10;

/// The observations, grouped into outputs and moments.
pub(super) struct Moments<'f> {
    pub(super) all: Vec<Observation<'f>>,
    /// The index of the last status of each member in each moment.
    rows: BTreeMap<(usize, MemberIndex), usize>,
}

impl<'f> Moments<'f> {
    /// Groups observations that are sorted by text and line.
    pub(super) fn of(mut all: Vec<Observation<'f>>) -> Self {
        let outputs = output_numbers(&all);
        all.iter_mut().zip(outputs).for_each(|(one, output)| one.output = output);
        let moments = moment_numbers(&all);
        all.iter_mut().zip(moments).for_each(|(one, moment)| one.moment = moment);
        let statuses = all.iter().enumerate().filter(|(_, one)| one.status().is_some());
        let rows = statuses.map(|(at, row)| ((row.moment, row.member), at)).collect();
        Self { all, rows }
    }

    /// Whether `a` is known to be earlier than `b`.
    pub(super) fn is_before(&self, a: &Observation<'_>, b: &Observation<'_>) -> bool {
        let is_stop = |one: &Observation<'_>| one.seen == Seen::Stopped;
        if let Some((then, now)) = a.when.zip(b.when) {
            match then.order_within(&now) {
                // A command's time is its start, and a log's may lack the fraction of the second.
                Some(_) if is_stop(b) => return now.is_surely_after(&then),
                Some(order) if order.is_ne() => return order.is_lt(),
                _ => {}
            }
        }
        if let Record::Stop { term, is_in_sequence } = b.record {
            let answered = self.row(a.moment, b.member).and_then(|row| row.status()?.term);
            match answered.zip(term).map(|(answered, logged)| answered.cmp(&logged)) {
                Some(order) if order.is_ne() => return order.is_lt(),
                _ if !is_in_sequence => return false,
                _ => {}
            }
        }
        match self.raft_order(a, b) {
            Some(order) => order.is_lt(),
            None => a.path() == b.path() && (a.line(), b.seen) < (b.line(), a.seen),
        }
    }

    /// Whether `a` belongs to an earlier moment than `b`.
    pub(super) fn is_moment_before(&self, a: &Observation<'_>, b: &Observation<'_>) -> bool {
        a.moment != b.moment && self.is_before(a, b)
    }

    fn row(&self, moment: usize, member: MemberIndex) -> Option<&Observation<'f>> {
        self.all.get(*self.rows.get(&(moment, member))?)
    }

    /// Orders two moments by a member that gave its status in both. Terms of different members
    /// cannot be compared: that of a member without a leader can rise by itself.
    fn raft_order(&self, a: &Observation<'_>, b: &Observation<'_>) -> Option<Ordering> {
        if a.moment == b.moment {
            return None;
        }
        let others = self.rows.range((a.moment, 0)..(a.moment + 1, 0)).map(|((_, of), _)| *of);
        std::iter::once(b.member).chain(others).find_map(|member| {
            order_of_rows(self.row(a.moment, member)?, self.row(b.moment, member)?)
        })
    }
}

/// Orders two statuses of one member by its term and index, which only rise.
fn order_of_rows(a: &Observation<'_>, b: &Observation<'_>) -> Option<Ordering> {
    if !a.is_from_same_server(b) || is_restored(a, b) || is_restored(b, a) {
        return None;
    }
    let (x, y) = (a.status()?, b.status()?);
    match (x.term?.cmp(&y.term?), x.index?.cmp(&y.index?)) {
        // A new leader writes an entry at once, so a member without one is at the later point.
        (Ordering::Equal, Ordering::Equal) if a.path() != b.path() => {
            let is_leaderless = |row: &Observation<'_>| row.seen == Seen::Leaderless;
            Some(is_leaderless(a).cmp(&is_leaderless(b))).filter(|order| order.is_ne())
        }
        (Ordering::Equal, Ordering::Equal) => None,
        (Ordering::Equal, order) | (order, Ordering::Equal) => Some(order),
        (term, index) => (term == index).then_some(term),
    }
}

/// Whether a terminal session shows a member's log begin again between two statuses.
fn is_restored(first: &Observation<'_>, second: &Observation<'_>) -> bool {
    let index = |row: &Observation<'_>| row.status()?.index.filter(|_| row.command().is_some());
    first.path() == second.path()
        && first.line() < second.line()
        && index(first)
            .zip(index(second))
            .is_some_and(|(old, new)| new.saturating_mul(MIN_FALL_OF_RESTORE) < old)
}

/// Numbers the outputs. Without prompts between them, an endpoint that appears again begins one.
fn output_numbers(all: &[Observation<'_>]) -> Vec<usize> {
    let mut asked = BTreeSet::new();
    let (mut number, mut previous) = (0, None::<&Observation<'_>>);
    let mut numbers = Vec::with_capacity(all.len());
    for one in all {
        let key = (one.member, one.address());
        let is_counted = one.question() != Question::HealthOfUrl;
        let is_new = |last: &Observation<'_>| {
            let is_same_line = last.quote.citation() == one.quote.citation();
            !is_same_line && (!continues(last, one) || asked.contains(&key))
        };
        if previous.is_some_and(is_new) {
            number += 1;
            asked.clear();
        }
        asked.extend(is_counted.then_some(key));
        numbers.push(number);
        previous = Some(one);
    }
    numbers
}

/// Whether one command can have printed both lines, one after the other.
fn continues(last: &Observation<'_>, next: &Observation<'_>) -> bool {
    let kind = |one: &Observation<'_>| {
        one.origin.map(|origin| (origin.number, origin.question == Question::Status))
    };
    // Only JSON and the fields format have the revision, and their answers span many lines.
    let is_row = |one: &Observation<'_>| one.status().is_some_and(|row| row.revision.is_none());
    let distance = next.line().saturating_sub(last.quote.citation().end_line());
    kind(last).is_some()
        && kind(last) == kind(next)
        && !(is_row(last) && is_row(next) && distance >= MIN_LINES_BETWEEN_TABLES)
}

/// Numbers the moments. People ask the members in turn and in several ways, and all of that is one
/// moment. The next begins when they ask again, or when a member's state has changed.
fn moment_numbers(all: &[Observation<'_>]) -> Vec<usize> {
    let (mut asked, mut states) = (BTreeSet::new(), BTreeSet::new());
    let (mut number, mut path) = (0, None);
    let mut numbers = Vec::with_capacity(all.len());
    for output in all.chunk_by(|a, b| a.output == b.output) {
        let keys = || output.iter().map(|o| (o.member, o.question(), o.address(), o.asker));
        let has_changed = |one: &Observation<'_>| {
            // A member gives its status even while it fails health checks.
            let was = |is_good| states.contains(&(one.member, is_good));
            one.seen != Seen::Unhealthy && one.seen != Seen::Running && was(!one.seen.is_good())
        };
        let here = output.first().map(Observation::path);
        if here != path || keys().any(|key| asked.contains(&key)) || output.iter().any(has_changed)
        {
            (number, path) = (number + 1, here);
            asked.clear();
            states.clear();
        }
        asked.extend(keys());
        let decided = output.iter().filter(|o| !matches!(o.seen, Seen::Unhealthy | Seen::Running));
        states.extend(decided.map(|one| (one.member, one.seen.is_good())));
        numbers.extend(output.iter().map(|_| number));
    }
    numbers
}
