//! Determines how far each member's raft log reaches, which decides the member to recover from.

use std::collections::BTreeMap;

use crate::{
    bundle::Quote,
    catalog::messages::Class,
    facts::{Facts, MemberIndex},
    parse::{
        host::listing::File,
        metrics::{Exposition, Metric},
    },
    sort::StableSort,
};

/// The source of a member's raft index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProgressSource {
    /// The first index in the name of the newest write-ahead log: entries follow it.
    WalName,
    /// The index in the name of the newest snapshot: entries may follow it.
    SnapName,
    /// The line that raft logged at the latest start.
    Start,
    /// The answer of `endpoint status`: applied up to etcd 3.3, committed from 3.4 on.
    Status,
}

/// A lower bound on the end of a member's raft log. The member may have written more since.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    /// The member.
    pub member: MemberIndex,
    /// The raft index.
    pub index: u64,
    /// The term of that entry, if known. This is not the term in `endpoint status`, which can rise
    /// on an isolated member without any new entry.
    pub last_term: Option<u64>,
    /// The member's revision, if the same answer includes it.
    pub revision: Option<i64>,
    /// The source of the index.
    pub source: ProgressSource,
    /// Whether the member appears to have written nothing later: the index is from its status
    /// answer, or from a start after which it never served.
    pub is_end: bool,
    /// The line.
    pub quote: Quote,
}

/// The revision that a member had when it had applied its log up to an index.
#[derive(Clone, Debug, PartialEq)]
pub struct RevisionAt {
    /// The member.
    pub member: MemberIndex,
    /// The applied raft index.
    pub index: u64,
    /// The revision at that index.
    pub revision: i64,
    /// The line.
    pub quote: Quote,
}

/// The allowed revision difference at one index under write load. A member reads its index and
/// revision separately, and each entry applied in between adds one.
pub const REVISION_TOLERANCE: u64 = 10;

/// Maximum index distance for comparing two members' metrics. Beyond it, the samples are from
/// different times or one member lags.
const MAX_INDEX_DISTANCE: f64 = 10_000.0;

/// The bounds on a member's index and revision, from two metric samples.
struct Span {
    index: (f64, f64),
    revision: (f64, f64),
    at: RevisionAt,
}

impl Span {
    /// Returns the maximum number of entries between the two members, if this one leads by more
    /// revisions than that. Each entry adds at most one revision.
    fn outruns(&self, other: &Self) -> Option<f64> {
        let entries = self.index.1 - other.index.0;
        let revisions = self.revision.0 - other.revision.1;
        (entries.abs() <= MAX_INDEX_DISTANCE
            && revisions > entries.max(0.0) + REVISION_TOLERANCE as f64)
            .then_some(entries.max(0.0))
    }
}

impl Facts {
    /// Returns the revisions of members that disagree at the same applied index, using each
    /// member's first such answer. All members apply the same entries, so their revisions must
    /// match.
    pub fn contradicting_revisions(&self) -> Vec<RevisionAt> {
        let mut by_index: BTreeMap<(Option<u64>, u64), Vec<RevisionAt>> = BTreeMap::new();
        for (member, status) in &self.statuses {
            let value = &status.value;
            // Up to 3.3 the index is the applied index. Skip answers with unapplied entries, whose
            // revision is still changing.
            let index = if value.applied.is_some() {
                value.applied.filter(|applied| value.index == Some(*applied))
            } else {
                value.index
            };
            let (Some(index), Some(revision)) = (index.filter(|index| *index > 0), value.revision)
            else {
                continue;
            };
            let same = by_index.entry((value.cluster_id, index)).or_default();
            if !same.iter().any(|other| other.member == *member) {
                same.push(RevisionAt {
                    member: *member,
                    index,
                    revision,
                    quote: status.quote.clone(),
                });
            }
        }
        let differ = |same: &Vec<RevisionAt>| {
            same.iter()
                .any(|a| same.iter().any(|b| a.revision.abs_diff(b.revision) > REVISION_TOLERANCE))
        };
        by_index.into_values().rev().find(differ).unwrap_or_default()
    }

    /// Like [`Self::contradicting_revisions`], but from metrics; also returns the maximum number of
    /// entries between the indexes. The revision metric updates immediately and the index only
    /// after each batch, so revisions are compared with the index of the previous or next sample.
    /// Only listed members count, since metrics do not identify the cluster.
    pub fn outrunning_revisions(&self) -> Option<(Vec<RevisionAt>, u64)> {
        self.membership.as_ref()?;
        let spans: Vec<Span> = self.expected().filter_map(|at| self.span_of(at)).collect();
        let contradictions = spans
            .iter()
            .flat_map(|a| spans.iter().map(move |b| (a, b)))
            .filter_map(|(a, b)| a.outruns(b));
        let entries = contradictions.reduce(f64::max)?;
        Some((spans.into_iter().map(|span| span.at).collect(), entries as u64))
    }

    fn span_of(&self, at: MemberIndex) -> Option<Span> {
        let measured = self.measured.iter().find(|measured| measured.member == Some(at))?;
        let (first, last) =
            (measured.samples.first().filter(|_| measured.samples.len() > 1)?, measured.last()?);
        let start =
            |sample: &Exposition| sample.gauge(Metric::ProcessStartTime).map(|(value, _)| value);
        let value =
            |sample: &Exposition, metric: Metric| sample.gauge(metric).map(|(value, _)| value);
        let (index, after) = (value(first, Metric::Applied)?, value(last, Metric::Applied)?);
        let (revision, later) = (value(first, Metric::Revision)?, last.gauge(Metric::Revision)?);
        let is_settled = value(first, Metric::Committed)? <= index
            && start(first) == start(last)
            && after >= index;
        let at = RevisionAt {
            member: at,
            index: after as u64,
            revision: later.0 as i64,
            quote: later.1.clone(),
        };
        is_settled.then_some(Span { index: (index, after), revision: (revision, later.0), at })
    }

    /// Returns the progress of each member for which there is evidence, sorted by member.
    pub fn progress(&self) -> Vec<Progress> {
        (0..self.members.len()).filter_map(|at| self.progress_of(at)).collect()
    }

    /// Returns how far a member's log reaches. Prefers a status answer, then raft's line at the
    /// latest start (earlier data may have been wiped), then file names.
    pub fn progress_of(&self, at: MemberIndex) -> Option<Progress> {
        let answered =
            self.statuses.iter().filter(|(of, _)| *of == at).filter_map(|(_, status)| {
                let value = &status.value;
                let (index, revision, quote) = (value.index?, value.revision, status.quote.clone());
                Some(Progress {
                    member: at,
                    index,
                    last_term: None,
                    revision,
                    source: ProgressSource::Status,
                    is_end: true,
                    quote,
                })
            });
        if let Some(progress) = answered.max_by_key(|progress| progress.index) {
            return Some(progress);
        }
        // Ignore index 0, whether from a start after which the member served or from the name of
        // its first file.
        let says = |progress: &Progress| progress.is_end || progress.index > 0;
        match (self.newest_start(at).filter(says), self.progress_from_file_names(at).filter(says)) {
            (Some(start), Some(name)) if name.index > start.index => Some(name),
            (start, name) => start.or(name),
        }
    }

    /// Returns the member whose log is provably ahead of all others in `among`. Compares by last
    /// term and index if all terms are known, otherwise by index alone.
    pub fn furthest(&self, among: &[MemberIndex]) -> Option<Progress> {
        let mut known: Vec<Progress> =
            among.iter().filter_map(|at| self.progress_of(*at)).collect();
        if known.len() < among.len() || known.len() < 2 {
            return None;
        }
        let has_terms = known.iter().all(|progress| progress.last_term.is_some());
        let place =
            |progress: &Progress| (progress.last_term.filter(|_| has_terms), progress.index);
        known.stable_sort_by_key(|progress| std::cmp::Reverse(place(progress)));
        let mut known = known.into_iter();
        let first = known.next()?;
        known.all(|other| other.is_end && place(&other) < place(&first)).then_some(first)
    }

    /// Returns the end of the raft log at the member's latest start.
    fn newest_start(&self, at: MemberIndex) -> Option<Progress> {
        let own = || self.logs.iter().filter(|log| log.member == Some(at));
        let ends = own().filter_map(|log| log.log.raft.newest_end());
        let end = ends.reduce(|a, b| if a.mark.is_before(&b.mark) { b } else { a })?;
        let served = own().any(|log| {
            let serving = log.log.sightings().filter(|s| s.message.class == Class::Serving);
            serving.into_iter().any(|s| end.mark.is_before(&s.last))
        });
        let (index, last_term, quote) = (end.index, end.term, end.mark.quote.clone());
        Some(Progress {
            member: at,
            index,
            last_term,
            revision: None,
            source: ProgressSource::Start,
            is_end: !served,
            quote,
        })
    }

    /// Returns the progress shown by the newest file name in the member's data directory.
    fn progress_from_file_names(&self, at: MemberIndex) -> Option<Progress> {
        let files = self.listings_of(at).flat_map(|listing| listing.files());
        let reach = |(file, quote): &(File, Quote)| {
            let (index, last_term, source) = match file {
                File::Snap { term, index } => (*index, Some(*term), ProgressSource::SnapName),
                File::SnapDb { index } => (*index, None, ProgressSource::SnapName),
                File::Wal { index, .. } => (*index, None, ProgressSource::WalName),
                // Files set aside as broken hold no usable entries.
                File::Broken { .. } | File::Db => return None,
            };
            Some(Progress {
                member: at,
                index,
                last_term,
                revision: None,
                source,
                is_end: false,
                quote: quote.clone(),
            })
        };
        files.filter_map(reach).max_by_key(|progress| (progress.index, progress.source))
    }
}
