//! `disk.full`: the file system under etcd's data directory has no space left.

use super::prelude::*;
use crate::{
    parse::host::df::FileSystem,
    state::inspection::capacity::{file_systems, is_mentioned_in_logs},
};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::DISK_FULL.search(facts);
    for draft in &mut drafts {
        // If the WAL is on its own disk, the usage of the data directory's disk does not apply.
        let apart = draft.members.first().and_then(|at| facts.flag_of(*at, "wal-dir"));
        let apart = apart.filter(|folder| draft.lines().any(|line| line.contains(folder.raw())));
        draft.values.extend(apart.map(|folder| ("mount", folder.escaped().to_string())));
    }
    let rows = file_systems(facts);
    // A file needs both space and an inode, so running out of either fills the file system.
    let lacks = |host, row: &FileSystem, inodes: bool| {
        let is_twin = |twin: &FileSystem| {
            twin.mount == row.mount && twin.inodes == inodes && twin.used >= 100
        };
        rows.iter().any(|(other, twin)| *other == host && is_twin(twin))
    };
    for (host, row) in &rows {
        let (host, line) = (*host, Evidence::of(row.quote.clone()).member(host.cloned()));
        if row.used < 100 {
            if !lacks(host, row, true) {
                freed(facts, host, row, line, &mut drafts);
            }
        } else if let Some(draft) = tool_output::finding_on_host(facts, host, &mut drafts) {
            draft.confirm([line]).value("mount", row.mount.escaped());
            if draft.is_over() {
                draft.recovered_if(false).reword("active").harms(Harm::None);
            }
            if row.inodes && !lacks(host, row, false) {
                draft.reword("no-inodes").value("inodes", "");
            }
        } else {
            drafts.push(by_df(facts, host, row, line));
        }
    }
    match was_full(facts, &rows).filter(|_| drafts.is_empty()) {
        Some(open) => RuleResult::Unknown(Some(open)),
        None => RuleResult::from_findings(drafts, facts.has_logs() || !rows.is_empty()),
    }
}

/// Returns an open question if a member does not respond, and a file system was full but has space
/// in a later `df`.
fn was_full(facts: &Facts, rows: &[(Option<&Untrusted>, &FileSystem)]) -> Option<OpenQuestion> {
    let is_missing = |at: MemberIndex| {
        facts.answers_of(at).next().is_some() && facts.healthy_answer(at).is_none()
    };
    let (host, then) = facts.file_systems.iter().find(|(host, then)| {
        let is_same = |(other, now): &(Option<&Untrusted>, &FileSystem)| {
            *other == host.as_ref()
                && now.mount == then.mount
                && now.inodes == then.inodes
                && now.used <= MAX_WRITABLE_PERCENT
        };
        then.used >= 100 && rows.iter().any(is_same)
    })?;
    let values =
        Values::from([("mount", then.mount.escaped().to_string()), ("place", then.quote.place())]);
    let member = host.as_ref().and_then(|host| facts.member_on(host));
    let open = OpenQuestion::new("was-full", values, vec!["etcd log"])
        .for_host(facts, member, host.as_ref())
        .raised_by(&then.quote);
    facts.expected().any(is_missing).then_some(open)
}

/// Highest usage at which etcd can write again. Above it, only the space reserved for root may be
/// left.
const MAX_WRITABLE_PERCENT: u8 = 95;

/// Updates a finding if a newer `df` shows free space. The fault is then over, unless etcd exited
/// and was not restarted.
fn freed(
    facts: &Facts,
    host: Option<&Untrusted>,
    row: &FileSystem,
    line: Evidence,
    drafts: &mut [FindingBuilder],
) {
    let member = host.and_then(|host| facts.member_on(host));
    // Output pasted next to an unattributed log is assumed to come from the same host.
    let is_known = member.is_some() || host.is_none() && is_mentioned_in_logs(facts, row);
    if row.used > MAX_WRITABLE_PERCENT || row.inodes || !is_known {
        return;
    }
    let is_same_member = |draft: &&mut FindingBuilder| {
        !draft.is_over()
            && member.map_or(draft.members.is_empty(), |at| draft.members.contains(&at))
    };
    let Some(draft) =
        drafts.iter_mut().find(is_same_member).filter(|draft| !draft.values.contains_key("mount"))
    else {
        return;
    };
    let by_it = |log: &MemberLog, end: &Mark| {
        log.log.sightings().any(|s| s.last == *end && lines::DISK_FULL.proves(facts, log, s))
    };
    let has_ended = final_exit(facts, member).is_some_and(|(log, end)| by_it(log, end));
    draft.show([line]).value("used", row.used).recovered_if(!has_ended).reword(if has_ended {
        "freed-ended"
    } else {
        "freed"
    });
}

/// Reports a full file system that etcd has not logged yet. Its next write will fail.
fn by_df(
    facts: &Facts,
    host: Option<&Untrusted>,
    row: &FileSystem,
    line: Evidence,
) -> FindingBuilder {
    let mut draft = FindingBuilder::new(if row.inodes { "inodes" } else { "df" }, line);
    let member = host.and_then(|host| facts.member_on(host));
    draft.for_host(member, host).harms(Harm::Missing).value("mount", row.mount.escaped());
    if row.inodes {
        draft.value("inodes", "");
    }
    if member.is_some_and(|at| facts.healthy_answer(at).is_some()) {
        draft.harms(Harm::None).at_most(Severity::Warning);
    }
    draft
}
