//! `disk.io-error`: the disk below etcd fails to read or write, or its file system went read-only.

use jiff::SignedDuration;

use super::prelude::*;
use crate::rules::queries::disk_errors::{KERNEL, by_kernel, device_in};

/// Kernel errors that concern etcd: the line names the process, or `df` shows etcd's data on the device.
const OF_KERNEL: Lines = Lines {
    worded: &[Line {
        messages: KERNEL,
        only: Some(|facts, _, seen| [&seen.first, &seen.last].iter().any(|mark| names_etcd(facts, mark))),
        variant: "kernel",
        ..LINE
    }],
    course: Course::StopsLater,
    ..LINES
};

/// Storage hangs if no WAL fsync completes for this long. A disk that is merely slow takes less.
const HANGS: SignedDuration = SignedDuration::from_secs(5);

/// Reports members that serve metrics and have a leader and pending proposals, but complete no write. The file system is frozen, or its storage does not respond.
fn by_standstill(facts: &Facts) -> impl Iterator<Item = Draft> {
    facts.measured.iter().filter_map(|measured| {
        let syncs = |sample: &Exposition| sample.histogram(Metric::WalFsync, &[]).map(|syncs| syncs.count());
        let has = |sample: &Exposition, metric| sample.gauge(metric).is_some_and(|(value, _)| value > 0.0);
        let waits = measured.samples.iter().all(|sample| has(sample, Metric::ProposalsPending) && has(sample, Metric::HasLeader));
        let last = measured.last()?;
        let stands = syncs(last).is_some() && syncs(measured.samples.first()?) == syncs(last);
        let fails = measured.rise(Metric::ProposalsFailed, &|_| true).is_some_and(|failed| failed > 0.0);
        if !(waits && stands && fails && measured.between.is_none_or(|between| between >= HANGS)) {
            return None;
        }
        let pending = last.gauge(Metric::ProposalsPending).map(|(_, quote)| quote.clone());
        let lines = [last.total_quote(Metric::WalFsync), pending].into_iter().flatten().map(Evidence::of);
        let mut draft = Draft::of("frozen", lines)?;
        draft.at(measured.member).harms(Harm::Missing).value("frozen", "yes");
        Some(draft)
    })
}

pub(in crate::rules) fn decide(facts: &Facts) -> Ruling {
    let mut drafts = lines::DISK_IO_ERROR.search(facts);
    drafts.extend(by_standstill(facts));
    let mut open = None;
    for (log, sighting) in by_kernel(facts) {
        let host = log.writer.host.as_ref();
        let member = log.member.or_else(|| facts.member_on(host?));
        let is_its = |draft: &&mut Draft| match member {
            Some(at) => draft.members.contains(&at),
            None => host.is_none() || draft.others.iter().any(|other| Some(other) == host),
        };
        if let Some(draft) = drafts.iter_mut().find(is_its) {
            draft.agree([line_of(facts, log, &sighting.last).note("the kernel log agrees")]);
        } else {
            open = open.or(Some((log, sighting)));
        }
    }
    if drafts.is_empty() {
        drafts = OF_KERNEL.search(facts);
        for draft in &mut drafts {
            let host = draft.others.first().cloned();
            let member = draft.members.first().copied().or_else(|| facts.member_on(host.as_ref()?));
            draft.on(member, host.as_ref());
            let failing = draft.lines().find_map(device_in);
            draft.values.extend(failing.map(|device| ("failing", device)));
        }
    }
    let Some((log, sighting)) = open.filter(|_| drafts.is_empty()) else { return Ruling::of_logs(facts, drafts) };
    let host = log.writer.host.as_ref();
    let member = log.member.or_else(|| facts.member_on(host?));
    let open = Open::new("open", Values::from([("count", sighting.count.to_string())]), vec!["df", "etcd log"]);
    Ruling::Unknown(Some(open.on(facts, member, host)))
}

/// Whether a kernel's line is about etcd: it names the process, or the device on which `df` shows etcd's directory.
fn names_etcd(facts: &Facts, mark: &Mark) -> bool {
    let words = mark.quote.excerpt().raw();
    let is_named = |device: &Untrusted| {
        let name = device.raw().rsplit('/').next().unwrap_or_default();
        name.len() > 2 && words.split(|c: char| !c.is_ascii_alphanumeric() && c != '-').any(|word| word == name)
    };
    words.contains("comm etcd")
        || facts.file_systems.iter().any(|(_, row)| row.mount.raw().contains("etcd") && is_named(&row.device))
}
