//! The times at which etcd itself shows trouble. Other programs' lines can only support these.

use std::time::Duration;

use jiff::Timestamp;

use super::{ReadText, tie::own_logs};
use crate::{catalog::messages::Class, line::time::LineTime, parse::logbook::Mark};

/// Maximum distance between another program's line and etcd's trouble, in seconds.
const MAX_DISTANCE_SECS: u64 = 60;

/// Minimum duration of a slow request or fsync that counts as trouble. It is etcd's own limit for
/// an fsync (`warnSyncDuration`, 2.3 to 3.7); shorter delays occur on any busy host.
const MIN_STALL: Duration = Duration::from_secs(1);

/// The faults and stalls in etcd's own logs.
#[derive(Default)]
pub(super) struct Troubles {
    /// Each time with its host, if that is known.
    times: Vec<(Option<String>, LineTime)>,
    /// The first and last failures to reach a peer, each with its host.
    cuts: Vec<(Option<String>, LineTime)>,
    /// The start of each collection.
    collections: Vec<Timestamp>,
    /// The time of the first line of any of etcd's logs.
    begin: Option<LineTime>,
    /// The time of the last line of any of etcd's logs.
    end: Option<LineTime>,
    /// Whether there is a log of etcd.
    pub(super) has_log: bool,
}

impl Troubles {
    pub(super) fn of(texts: &[ReadText]) -> Self {
        let plans = texts.iter().filter_map(|text| text.extract.planned.as_ref());
        let collections = plans.filter_map(|it| it.manifest.started.parse::<Timestamp>().ok());
        let mut all = Self { collections: collections.collect(), ..Self::default() };
        for (text, (writer, log)) in
            texts.iter().flat_map(|text| own_logs(text).map(move |log| (text, log)))
        {
            let host = writer.host.as_ref().map(|host| host.raw()).or(text.node.as_deref());
            let faults = log.sightings().filter(|seen| seen.message.class == Class::Fault);
            let stalls = log.sightings().filter_map(|seen| seen.longest.as_ref());
            let stalls = stalls.filter(|(took, _)| *took >= MIN_STALL).map(|(_, mark)| mark);
            let marks = faults.flat_map(|seen| [&seen.first, &seen.last]).chain(stalls);
            let times = marks.filter_map(time_of);
            all.times.extend(times.map(|time| (host.map(str::to_owned), time)));
            let cuts = log.sightings().filter(|seen| seen.message.class == Class::PeerDown);
            let cuts = cuts.flat_map(|seen| [&seen.first, &seen.last]).filter_map(time_of);
            all.cuts.extend(cuts.map(|time| (host.map(str::to_owned), time)));
            all.begin = all.begin.into_iter().chain(log.first.as_ref().and_then(time_of)).min();
            all.end = all.end.max(log.last.as_ref().and_then(time_of));
            all.has_log = true;
        }
        all
    }

    /// Whether etcd shows trouble on `host` within a minute of `time`.
    pub(super) fn is_near(&self, host: Option<&str>, time: LineTime) -> bool {
        Self::is_any_near(&self.times, host, time)
    }

    /// Whether etcd on `host` fails to reach a peer within a minute of `time`.
    pub(super) fn is_near_cut(&self, host: Option<&str>, time: LineTime) -> bool {
        Self::is_any_near(&self.cuts, host, time)
    }

    /// Whether a collection began within a minute of a line.
    pub(super) fn is_near_collection(&self, line: &Mark) -> bool {
        line.when.and_then(|when| when.instant()).is_some_and(|at| {
            let mut starts = self.collections.iter();
            starts.any(|start| start.as_second().abs_diff(at.as_second()) <= MAX_DISTANCE_SECS)
        })
    }

    fn is_any_near(
        times: &[(Option<String>, LineTime)],
        host: Option<&str>,
        time: LineTime,
    ) -> bool {
        time != LineTime::NOW
            && times.iter().any(|(own_host, own)| {
                may_be_same_host(own_host.as_deref(), host)
                    && time.seconds_since(*own).max(own.seconds_since(time)) <= MAX_DISTANCE_SECS
            })
    }

    /// Whether the time from `first` to `last` is so far from etcd's logs that it belongs to another
    /// incident. Time zones are unknown here, and clients go on failing long after etcd's log ends.
    pub(super) fn is_far_from_logs(&self, first: LineTime, last: LineTime) -> bool {
        const MAX_SECS_BEFORE: u64 = 24 * 3600;
        const MAX_SECS_AFTER: u64 = 30 * 24 * 3600;
        self.begin.is_some_and(|begin| begin.seconds_since(last) > MAX_SECS_BEFORE)
            || self.end.is_some_and(|end| first.seconds_since(end) > MAX_SECS_AFTER)
    }
}

/// Returns the first time in a line. In a journal it is the journal's, so that lines of etcd and of
/// the kernel have the same time zone.
pub(super) fn time_of(mark: &Mark) -> Option<LineTime> {
    LineTime::find(mark.quote.excerpt().raw()).or_else(|| mark.when.map(LineTime::of))
}

/// Whether two hosts are the same, with or without their domain, or one of them is unknown.
pub(super) fn may_be_same_host(a: Option<&str>, b: Option<&str>) -> bool {
    let has_domain = |long: &str, short: &str| {
        long.strip_prefix(short).is_some_and(|rest| rest.starts_with('.'))
    };
    a.zip(b).is_none_or(|(a, b)| a == b || has_domain(a, b) || has_domain(b, a))
}
