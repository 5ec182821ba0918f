//! `db.fragmented`: the database file is far larger than what is in use, and only a defragmentation
//! gives it back.

use super::prelude::*;
use crate::state::files::contents::{Filler, present_contents};

/// Share in use below which the mixin warns (`etcdDatabaseHighFragmentationRatio`, 3.5 and 3.6: in
/// use < 50 % of the file).
const LOW_SHARE: f64 = 0.5;

/// Smaller files are ignored. This is the size of one WAL file, and our own choice: the mixin
/// requires 100 MiB in use, so it misses a nearly empty file of gigabytes. The value is decimal
/// because etcdctl's tables round to decimal sizes.
const MIN_FILE_BYTES: f64 = 64e6;

/// Maximum raft index difference between members queried in sequence. A member further behind holds
/// different data.
const MAX_INDEX_GAP: u64 = 1_000;

/// A smaller share of the file changes little about the size after a defragmentation.
const MIN_NOTABLE_SHARE: f64 = 0.1;

/// The total and used size of one database file.
struct FileUsage {
    member: Option<MemberIndex>,
    total: f64,
    used: f64,
    quotes: Vec<Quote>,
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut seen = by_metrics(facts);
    seen.extend(by_status(facts));
    let is_known = !seen.is_empty();
    seen.retain(|s| s.total >= MIN_FILE_BYTES && s.used < s.total * LOW_SHARE);
    let mut draft = wasted(facts, &seen).or_else(|| uneven(facts));
    if let Some(draft) = &mut draft {
        if can_wait(facts) {
            draft.value("calm", "");
        }
        answering::add_responding_members(facts, draft);
        add_contents(facts, draft);
    }
    RuleResult::from_findings(draft, is_known)
}

/// Adds what takes up the part in use, if that is a notable part of the file.
fn add_contents(facts: &Facts, draft: &mut FindingBuilder) {
    let Some(found) = present_contents(facts) else { return };
    let is_notable = |kind: &Filler| found.share(found.parts.bytes(*kind)) >= MIN_NOTABLE_SHARE;
    if let Some(kind) = found.filler_in_use().filter(is_notable) {
        contents::describe(&found, kind, draft);
    }
    if is_notable(&Filler::OldRevisions) {
        draft.value("old", megabytes(found.parts.old as f64));
    }
}

/// Share of the quota up to which a file has room to grow. etcd reuses free pages first, so most
/// files never reach it.
const MAX_SAFE_QUOTA_SHARE: f64 = 0.5;

/// Whether all database files are far below their quotas, so that free pages are harmless.
pub(in crate::rules) fn can_wait(facts: &Facts) -> bool {
    let measured = facts.measured.iter().filter_map(|measured| {
        let quota = measured.gauge(Metric::QuotaBackendBytes).filter(|quota| *quota > 0.0);
        let quota =
            quota.or_else(|| quotas::by_flags(facts, measured.member?).map(|quota| quota as f64));
        Some((measured.gauge(Metric::DbTotalSize)?, quota))
    });
    let from_status = facts.statuses.iter().filter_map(|(at, status)| {
        let size = status.value.db_size.filter(|size| size.bytes > 0)?.bytes as f64;
        Some((size, quotas::of_member(facts, *at, status).map(|quota| quota as f64)))
    });
    let mut sizes = measured.chain(from_status).peekable();
    sizes.peek().is_some()
        && sizes.all(|(size, quota)| {
            size <= quota.unwrap_or(quotas::DEFAULT as f64) * MAX_SAFE_QUOTA_SHARE
        })
}

fn wasted(facts: &Facts, seen: &[FileUsage]) -> Option<FindingBuilder> {
    let largest = seen.iter().max_by(|a, b| a.total.total_cmp(&b.total))?;
    let shown = seen
        .iter()
        .flat_map(|s| s.quotes.iter().map(|quote| member_evidence(facts, s.member, quote)));
    let mut draft = FindingBuilder::from_lines("in-use", shown.take(9))?;
    let is_twice = |s: &FileUsage| {
        s.member.is_some() && seen.iter().filter(|other| other.member == s.member).count() > 1
    };
    draft
        .for_members(seen.iter().filter_map(|s| s.member))
        .harms(Harm::None)
        .confirmed_if(seen.iter().any(is_twice));
    draft.value("total", megabytes(largest.total)).value("used", megabytes(largest.used));
    Some(draft)
}

fn by_metrics(facts: &Facts) -> Vec<FileUsage> {
    let sizes_of = |measured: &SampledMetrics| {
        let (total, shows_total) = measured.last()?.gauge(Metric::DbTotalSize)?;
        let (used, shows_used) =
            measured.last()?.gauge(Metric::DbInUse).filter(|(used, _)| *used > 0.0)?;
        Some(FileUsage {
            member: measured.member,
            total,
            used,
            quotes: vec![shows_total.clone(), shows_used.clone()],
        })
    };
    facts.measured.iter().filter_map(sizes_of).collect()
}

/// One status of each member; zero or absent sizes mean that they are not known.
fn by_status(facts: &Facts) -> Vec<FileUsage> {
    let mut out: Vec<FileUsage> = Vec::new();
    for (at, status) in &facts.statuses {
        let sizes =
            status.value.db_size.zip(status.value.in_use).filter(|(_, used)| used.bytes > 0);
        if let Some((total, used)) = sizes.filter(|_| !out.iter().any(|s| s.member == Some(*at))) {
            let quotes = vec![status.quote.clone()];
            out.push(FileUsage {
                member: Some(*at),
                total: total.bytes as f64,
                used: used.bytes as f64,
                quotes,
            });
        }
    }
    out
}

/// Reports members at about the same raft index whose file sizes differ by a factor. The small
/// files were defragmented or came from a snapshot.
fn uneven(facts: &Facts) -> Option<FindingBuilder> {
    let mut sizes: Vec<(MemberIndex, u64, u64, &Quote)> = Vec::new();
    for (at, status) in &facts.statuses {
        let known = status
            .value
            .db_size
            .map(|size| size.bytes)
            .filter(|bytes| *bytes > 0)
            .zip(status.value.index);
        let is_learner = status.value.is_learner == Some(true);
        if let Some((bytes, index)) =
            known.filter(|_| !is_learner && !sizes.iter().any(|(other, ..)| other == at))
        {
            sizes.push((*at, bytes, index, &status.quote));
        }
    }
    let smallest = *sizes.iter().min_by_key(|(_, bytes, ..)| *bytes)?;
    sizes.retain(|(_, bytes, index, _)| {
        let is_larger =
            *bytes as f64 >= MIN_FILE_BYTES && smallest.1 as f64 <= *bytes as f64 * LOW_SHARE;
        is_larger && index.abs_diff(smallest.2) <= MAX_INDEX_GAP
    });
    let largest = sizes.iter().max_by_key(|(_, bytes, ..)| *bytes)?;
    let line =
        |(at, _, _, quote): &(MemberIndex, u64, u64, &Quote)| member_evidence(facts, *at, quote);
    let mut draft = FindingBuilder::new("uneven", line(largest));
    draft.show([line(&smallest).note("at the same place in the log")]).show(sizes.iter().map(line));
    draft.members = sizes.iter().map(|(at, ..)| *at).collect();
    draft.harms(Harm::None).value("small", facts.key(smallest.0).escaped());
    draft.value("total", megabytes(largest.1 as f64)).value("used", megabytes(smallest.1 as f64));
    Some(draft)
}

fn megabytes(bytes: f64) -> String {
    if bytes < 1e10 { format!("{:.0} MB", bytes / 1e6) } else { format!("{:.0} GB", bytes / 1e9) }
}
