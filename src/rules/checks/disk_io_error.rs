//! `disk.io-error`: the disk below etcd fails to read or write, or its file system went read-only.

use jiff::SignedDuration;

use super::prelude::*;
use crate::rules::queries::disk_errors::{KERNEL, by_kernel, device_in};

/// Kernel errors that concern etcd: the line names the process, or `df` shows etcd's data on the
/// device.
const OF_KERNEL: Lines = Lines {
    worded: &[Line {
        messages: KERNEL,
        only: Some(|facts, _, seen| {
            [&seen.first, &seen.last].iter().any(|mark| names_etcd(facts, mark))
        }),
        variant: "kernel",
        ..LINE
    }],
    course: Course::StopsLater,
    ..LINES
};

/// Storage hangs if no WAL fsync completes for this long. A disk that is merely slow takes less.
const MIN_HANG_DURATION: SignedDuration = SignedDuration::from_secs(5);

/// Idle streams send 36 bytes a second to each peer, and raft's heartbeats about 500 (3.4, 3.5).
const MAX_IDLE_BYTES_PER_SECOND: f64 = 250.0;

/// Whether a member passes a health check or answers heartbeats. A write that hangs blocks both, so
/// such a member has merely received nothing to write.
fn does_raft_run(facts: &Facts, measured: &SampledMetrics) -> bool {
    let sent = measured.rise(Metric::PeerSentBytes, &|_| true).zip(measured.between);
    measured.member.is_some_and(|at| facts.healthy_answer(at).is_some())
        || sent.is_some_and(|(bytes, time)| bytes > time.as_secs_f64() * MAX_IDLE_BYTES_PER_SECOND)
}

/// Reports members that serve metrics and have a leader and pending proposals, but complete no
/// write. The file system is frozen, or its storage does not respond.
fn by_hung_writes(facts: &Facts) -> impl Iterator<Item = FindingBuilder> {
    facts.measured.iter().filter(|it| !does_raft_run(facts, it)).filter_map(|measured| {
        let syncs = |sample: &Exposition| {
            sample.histogram(Metric::WalFsync, &[]).map(|syncs| syncs.count())
        };
        let has = |sample: &Exposition, metric| {
            sample.gauge(metric).is_some_and(|(value, _)| value > 0.0)
        };
        let waits = measured
            .samples
            .iter()
            .all(|sample| has(sample, Metric::ProposalsPending) && has(sample, Metric::HasLeader));
        let last = measured.last()?;
        let is_stuck = syncs(last).is_some() && syncs(measured.samples.first()?) == syncs(last);
        let fails =
            measured.rise(Metric::ProposalsFailed, &|_| true).is_some_and(|failed| failed > 0.0);
        if !(waits
            && is_stuck
            && fails
            && measured.between.is_none_or(|between| between >= MIN_HANG_DURATION))
        {
            return None;
        }
        let pending = last.gauge(Metric::ProposalsPending).map(|(_, quote)| quote.clone());
        let lines =
            [last.total_quote(Metric::WalFsync), pending].into_iter().flatten().map(Evidence::of);
        let mut draft = FindingBuilder::from_lines("frozen", lines)?;
        draft.for_members(measured.member).harms(Harm::Missing).value("frozen", "yes");
        Some(draft)
    })
}

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::DISK_IO_ERROR.search(facts);
    drafts.extend(by_hung_writes(facts));
    let mut open = None;
    for (log, sighting) in by_kernel(facts) {
        let host = log.writer.host.as_ref();
        let member = log.member.or_else(|| facts.member_on(host?));
        let is_same_member = |draft: &&mut FindingBuilder| match member {
            Some(at) => draft.members.contains(&at),
            None => host.is_none() || draft.other_hosts.iter().any(|other| Some(other) == host),
        };
        if let Some(draft) = drafts.iter_mut().find(is_same_member) {
            draft.confirm([line_of(facts, log, &sighting.last).note("the kernel log agrees")]);
            if let Some(device) = device_in(sighting.last.quote.excerpt().raw()) {
                draft.values.entry("failing").or_insert(device);
            }
        } else {
            open = open.or(Some((log, sighting)));
        }
    }
    for draft in drafts.iter_mut().filter(|draft| is_only_read_only(draft)) {
        draft.reword("read-only").value("read-only", "yes");
    }
    if drafts.is_empty() {
        drafts = OF_KERNEL.search(facts);
        for draft in &mut drafts {
            let host = draft.other_hosts.first().cloned();
            let member = draft.members.first().copied().or_else(|| facts.member_on(host.as_ref()?));
            draft.for_host(member, host.as_ref());
            let failing = draft.lines().find_map(device_in);
            draft.values.extend(failing.map(|device| ("failing", device)));
        }
    }
    let Some((log, sighting)) = open.filter(|_| drafts.is_empty()) else {
        return RuleResult::from_logs(facts, drafts);
    };
    let host = log.writer.host.as_ref();
    let member = log.member.or_else(|| facts.member_on(host?));
    let open = OpenQuestion::new(
        "open",
        Values::from([("count", sighting.count.to_string())]),
        vec!["df", "etcd log"],
    );
    RuleResult::Unknown(Some(open.for_host(facts, member, host)))
}

/// Whether nothing but `EROFS` shows the fault. A mount option or a unit's sandbox gives the same
/// error as a disk that has failed.
fn is_only_read_only(draft: &FindingBuilder) -> bool {
    draft.has_variant("active") && draft.lines().all(|line| line.contains("read-only file system"))
}

/// Whether a kernel's line is about etcd: it names the process, or the device on which `df` shows
/// etcd's directory.
fn names_etcd(facts: &Facts, mark: &Mark) -> bool {
    let words = mark.quote.excerpt().raw();
    let is_named = |device: &Untrusted| {
        let name = device.raw().rsplit('/').next().unwrap_or_default();
        name.len() > 2
            && words
                .split(|c: char| !c.is_ascii_alphanumeric() && c != '-')
                .any(|word| word == name)
    };
    words.contains("comm etcd")
        || facts
            .file_systems
            .iter()
            .any(|(_, row)| row.mount.raw().contains("etcd") && is_named(&row.device))
}
