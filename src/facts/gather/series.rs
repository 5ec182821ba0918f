//! Gives series and jobs to their members, and joins the files of each.

use std::collections::BTreeMap;

use jiff::{SignedDuration, civil::Date};

use super::{
    FactsBuilder,
    zones::{self, Zones},
};
use crate::{
    facts::{
        Facts, HostJobs, Known, MemberIndex, Series, SeriesLimit, address_of, host_of,
        members::identity::{Claim, MemberRef},
    },
    parse::{
        etcdctl::hex_id,
        log::When,
        metrics::Unread,
        series::{
            History, JobEvent, Piece, Points, Recorded, boots_of, jobs_of, merge,
            recorded_of_points, timer_runs_of,
        },
    },
    recording::{Signal, format::Origin},
    sort::StableSort,
    text::Untrusted,
};

/// Maximum number of sources. Each is compared with all others.
const MAX_SOURCES: usize = 1024;

/// The pieces of all files about the past.
#[derive(Default)]
pub(super) struct Histories {
    sources: BTreeMap<SourceKey, Source>,
    /// The number of pieces that were dropped because of [`MAX_SOURCES`].
    dropped: u64,
    points: Vec<Points>,
    jobs: BTreeMap<Option<Untrusted>, (Option<MemberRef>, Vec<JobEvent>)>,
}

/// The identity of a piece's member, from its header and its folder.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct SourceKey {
    origin: Origin,
    /// The host, or the label by which Prometheus knows the member.
    host: Untrusted,
    /// The node of the file's folder. A series of Prometheus has none: it may be of any member.
    node: Option<Untrusted>,
    id: Option<u64>,
}

/// The member of a series, or else its host and id, and its origin.
type Owner = (Result<MemberIndex, (Untrusted, Option<u64>)>, Origin);

#[derive(Default)]
struct Source {
    pieces: Vec<Recorded>,
    /// The first and the last time, in milliseconds since 1970.
    span: Option<(i64, i64)>,
    member: Option<MemberRef>,
}

impl Source {
    /// Yields the time and the revision of each step that has one.
    fn revisions(&self) -> impl Iterator<Item = (i64, i64)> {
        let steps = self.pieces.iter().flat_map(|piece| &piece.steps);
        steps.filter_map(|step| Some((step.interval.from_ms, step.interval.get(Signal::Revision)?)))
    }

    /// Whether this source goes on with the data at which `old` ends. Every empty cluster has the
    /// revision 1.
    fn continues(&self, old: &Self) -> bool {
        let Some((end_ms, last)) = old.revisions().max() else { return false };
        let next = self.revisions().filter(|(at_ms, _)| *at_ms > end_ms).min();
        last > 1 && next.is_some_and(|(_, revision)| revision >= last)
    }
}

impl Histories {
    /// Adds a file from the folder of `node`.
    pub(super) fn add(&mut self, node: Option<&str>, history: History) {
        for piece in history.into_pieces() {
            match piece {
                Piece::Recorded(recorded) => self.add_recorded(node, recorded),
                Piece::Points(points) => self.points.push(points),
                Piece::Jobs(host, mut events) => {
                    let host = node.map(Untrusted::from).or(host);
                    self.jobs.entry(host).or_default().1.append(&mut events);
                }
            }
        }
    }

    /// Whether there is an answer of Prometheus with series.
    pub(super) fn has_answers(&self) -> bool {
        !self.points.is_empty()
    }

    fn add_recorded(&mut self, node: Option<&str>, recorded: Recorded) {
        let header = &recorded.header;
        let key = SourceKey {
            origin: header.origin,
            host: header.host.as_str().into(),
            node: node.filter(|_| header.origin != Origin::Prometheus).map(Untrusted::from),
            id: header.member_id.as_deref().and_then(hex_id),
        };
        if self.sources.len() >= MAX_SOURCES && !self.sources.contains_key(&key) {
            self.dropped += 1;
            return;
        }
        let source = self.sources.entry(key).or_default();
        let spans = source.span.into_iter().chain(recorded.span());
        source.span = spans.reduce(|a, b| (a.0.min(b.0), a.1.max(b.1)));
        source.pieces.push(recorded);
    }

    /// Whether another member ran on the host of a source at the same time, as in a test cluster.
    fn shares_host(&self, key: &SourceKey, span: Option<(i64, i64)>) -> bool {
        self.sources.iter().any(|(other, source)| {
            let is_other = match key.id.zip(other.id) {
                Some((own, other)) => own != other,
                None => key.origin == Origin::Prometheus && key.host != other.host,
            };
            let overlaps = span.zip(source.span).is_some_and(|(a, b)| a.0 < b.1 && b.0 < a.1);
            is_other && overlaps && other.origin == key.origin && other.machine() == key.machine()
        })
    }

    /// Fills in the series and the jobs.
    pub(super) fn close(self, facts: &mut Facts, place: &impl Fn(MemberRef) -> MemberIndex) {
        let zones = &zones::configured(&facts.tool_outputs);
        let mut joined: BTreeMap<Owner, Vec<Recorded>> = BTreeMap::new();
        for (key, Source { mut pieces, member, .. }) in self.sources {
            let zone = zones.get(key.node.as_ref().unwrap_or(&key.host));
            let unplaced = pieces.iter().find(|piece| piece.is_local_time && zone.is_none());
            if let Some(step) = unplaced.and_then(|piece| piece.steps.first()) {
                facts
                    .series_limits
                    .entry(SeriesLimit::SarWithoutZone)
                    .or_insert(step.quote.clone());
            }
            pieces.retain(|piece| !piece.is_local_time || zone.is_some());
            for piece in pieces.iter_mut().filter(|piece| piece.is_local_time) {
                piece.assume_zone(zone.map_or(0, |(offset, _)| i64::from(offset.seconds()) * 1000));
            }
            let owner = member.map(place).ok_or((key.host, key.id));
            joined.entry((owner, key.origin)).or_default().append(&mut pieces);
        }
        let all = joined.into_iter().filter_map(|((owner, origin), pieces)| {
            let Recorded { header, steps, notes, .. } = merge(pieces)?;
            Some(Series {
                member: owner.ok(),
                host: header.host.into(),
                origin,
                step_ms: header.step_ms,
                device: header.device.map(Untrusted::from),
                sees_all_processes: header.sees_all_processes,
                steps,
                notes,
            })
        });
        facts.series = all.collect();
        facts.dropped += self.dropped;
        facts.series.stable_sort_by(|a, b| (&a.host, a.origin).cmp(&(&b.host, b.origin)));
        // Quantiles and rates have no names, but add nothing to the series they were computed from.
        if facts.series.iter().any(|series| series.origin == Origin::Prometheus) {
            facts.unread_metrics.retain(|(why, _)| *why != Unread::Nameless);
        }
        let first_steps = facts.series.iter().filter_map(|series| series.steps.first());
        let of_sums = first_steps.filter(|step| step.interval.has_only_sums()).take(1);
        facts.series_limits.extend(of_sums.map(|step| (SeriesLimit::OnlySums, step.quote.clone())));
        for (host, (member, events)) in self.jobs {
            let boots = boots_of(&events, |when| millis_of(when, host.as_ref(), zones));
            let timer_runs = timer_runs_of(&events, |when| millis_of(when, host.as_ref(), zones));
            let jobs = jobs_of(events, |when| millis_of(when, host.as_ref(), zones));
            if !jobs.is_empty() || !boots.is_empty() {
                facts.jobs.push(HostJobs {
                    member: member.map(place),
                    host,
                    jobs,
                    boots,
                    timer_runs,
                });
            }
        }
    }
}

impl SourceKey {
    /// Returns the name or address of the host.
    fn machine(&self) -> &str {
        match &self.node {
            Some(node) => node.raw(),
            None => host_of(address_of(self.host.raw())),
        }
    }

    /// Returns the names that the host or the member may have elsewhere, the likeliest first.
    fn names(&self) -> impl Iterator<Item = Untrusted> {
        let own = host_of(address_of(self.host.raw()));
        // The kubelet names a node's pod `etcd-NODE`.
        let of_pod = own.strip_prefix("etcd-").filter(|_| self.origin == Origin::Prometheus);
        [self.machine(), own].into_iter().chain(of_pod).map(Untrusted::from)
    }
}

impl FactsBuilder {
    /// Finds the member of each source. A series may be weeks old, so it adds a member only if
    /// nothing lists the members.
    pub(super) fn find_members_of_histories(&mut self) -> Histories {
        let mut all = std::mem::take(&mut self.histories);
        self.note_unused_points(&mut all);
        let (recorded, is_incomplete) = recorded_of_points(std::mem::take(&mut all.points));
        self.facts.dropped += u64::from(is_incomplete);
        recorded.into_iter().for_each(|recorded| all.add_recorded(None, recorded));
        let is_listed = self.listed.iter().take(2).any(|list| !list.is_empty());
        if is_listed {
            self.leave_out_foreign_recordings(&mut all);
        }
        let is_alone = self.registry.is_empty();
        // The recorder knows the host's name, and its newest file knows the present id.
        let mut order: Vec<_> =
            all.sources.iter().map(|(key, it)| (key.clone(), it.span)).collect();
        order.stable_sort_by_key(|(key, span)| (key.origin, span.map(|(_, to_ms)| -to_ms)));
        for (key, span) in order {
            let is_shared = all.shares_host(&key, span);
            let mut member = self.known_member(&key, is_shared);
            if member.is_none() && !is_listed && key.origin != Origin::Sar {
                member = self.new_member(&key, is_shared, is_alone);
            }
            all.sources.entry(key).or_default().member = member;
        }
        for (host, (member, _)) in &mut all.jobs {
            *member = host.as_ref().and_then(|host| self.registry.find_host(host));
        }
        all
    }

    /// Leaves out series in local time if other evidence is dated: an error of hours would make a
    /// past fault seem present, or a present one over.
    fn note_unused_points(&mut self, all: &mut Histories) {
        // Several answers in one file give a series more than two ends, but all values are read.
        let read: std::collections::BTreeSet<&str> = all.points.iter().map(Points::path).collect();
        self.facts.unread_metrics.retain(|(why, quote)| {
            *why != Unread::OnlyEnds || !read.contains(quote.citation().path())
        });
        let Some(quote) = all.points.iter().find_map(Points::in_local_time).cloned() else {
            return;
        };
        let has_other_series =
            !all.sources.is_empty() || all.points.iter().any(|it| !it.is_local_time);
        let has_logs = self.logs.iter().any(|(.., log)| log.first.is_some());
        let limit = if has_other_series || has_logs || self.facts.collected.is_some() {
            all.points.retain(|points| !points.is_local_time);
            SeriesLimit::TableWithoutZone
        } else {
            SeriesLimit::TakenAsUtc
        };
        self.facts.series_limits.insert(limit, quote);
    }

    /// Removes the recordings that nothing ties to the listed cluster. The recorder's folder outlives
    /// a new installation of etcd.
    fn leave_out_foreign_recordings(&mut self, all: &mut Histories) {
        let untied = all.sources.iter().filter(|(key, source)| !self.is_tied(key, source, all));
        let untied: Vec<SourceKey> = untied.map(|(key, _)| key.clone()).collect();
        for key in untied {
            let Some((source, value)) = all.sources.remove(&key).zip(key.id) else { continue };
            let steps = source.pieces.iter().flat_map(|piece| &piece.steps);
            let last = steps.max_by_key(|step| step.interval.from_ms);
            let known = last.map(|step| (key.host, Known { value, quote: step.quote.clone() }));
            self.facts.foreign_recordings.extend(known);
        }
    }

    /// Whether a source is of a member, or of one that was replaced: a log names its removal, or a
    /// member goes on with its data. Without logs and revisions, its host decides.
    fn is_tied(&self, key: &SourceKey, source: &Source, all: &Histories) -> bool {
        let Some(id) = key.id.filter(|_| key.origin == Origin::Watch) else { return true };
        let is_known = |id: u64| self.registry.of_id(id).is_some();
        let was_removed =
            || self.logs.iter().any(|(.., log)| log.membership.removal_of(id).is_some());
        let has_successor = || {
            let mut sources = all.sources.iter();
            sources.any(|(other, next)| other.id.is_some_and(is_known) && next.continues(source))
        };
        let is_comparable = !self.logs.is_empty() || source.revisions().next().is_some();
        let was_on_host =
            || self.known_member(key, false).is_some() && (!is_comparable || has_successor());
        is_known(id) || was_removed() || was_on_host()
    }

    fn known_member(&self, key: &SourceKey, is_shared: bool) -> Option<MemberRef> {
        let by_id = key.id.and_then(|id| self.registry.of_id(id));
        let by_address = || self.registry.serving_at(address_of(key.host.raw()));
        let by_host = || key.names().find_map(|name| self.registry.find_host(&name));
        by_id.or_else(by_address).or_else(|| by_host().filter(|_| !is_shared))
    }

    fn new_member(
        &mut self,
        key: &SourceKey,
        is_shared: bool,
        is_alone: bool,
    ) -> Option<MemberRef> {
        let label = key.host.raw();
        let is_prometheus = key.origin == Origin::Prometheus;
        let is_endpoint = is_prometheus && label.ends_with(":2379");
        let claim = Claim {
            id: key.id,
            host: (!is_shared && !is_endpoint).then(|| key.machine().into()),
            endpoints: is_endpoint.then(|| format!("http://{label}").into()).into_iter().collect(),
            name: (is_shared && is_prometheus).then(|| key.host.clone()),
            ..Claim::default()
        };
        // `localhost` identifies no host, but without other evidence it can be no other member.
        let by_label = Claim { name: Some(key.host.clone()), ..Claim::default() };
        self.registry.claim(claim).or_else(|| is_alone.then(|| self.registry.claim(by_label))?)
    }
}

/// Returns the time of a line in milliseconds since 1970. A missing zone is that of the host's
/// clock, and a missing year the last one that is not after the collection.
fn millis_of(when: When, host: Option<&Untrusted>, zones: &Zones) -> Option<i64> {
    if let Some(at) = when.instant() {
        return Some(at.as_millisecond());
    }
    let (zone, asked) = zones.get(host?)?;
    let (zone, asked) = (when.offset().unwrap_or(*zone), asked.instant()?);
    let (month, day) = when.month_day();
    let in_year =
        |year| zone.to_timestamp(Date::new(year, month, day).ok()?.to_datetime(when.time())).ok();
    let at = match when.year() {
        Some(year) => in_year(year)?,
        None => {
            let year = zone.to_datetime(asked).year();
            let mut times = [year, year - 1].into_iter().filter_map(in_year);
            times.find(|at| at.duration_since(asked) < SignedDuration::from_hours(1))?
        }
    };
    Some(at.as_millisecond())
}
