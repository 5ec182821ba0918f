//! Corrects the findings for which the rules saw too little, because the evidence was cut.

use jiff::SignedDuration;

use super::{absences, narrowing::path_of};
use crate::{
    catalog::msg,
    diagnosis::{Code, Confidence, Evidence, Finding},
    facts::{Facts, MemberIndex},
    parse::logbook::Mark,
};

/// Stalls that end this close together are one: etcd logs none that is shorter.
const SAME_STALL: SignedDuration = SignedDuration::from_secs(1);

/// Whether a mismatch is only guessed from members that were stopped or removed. Such a member
/// forgets its peers before it closes its port, and logs them as strangers.
pub(super) fn is_echo_of_leaving(finding: &Finding, facts: &Facts) -> bool {
    let has_left = |shown: &Evidence| {
        let key = shown.member.clone().or_else(|| Some(facts.key(only_writer(shown, facts)?)));
        facts.members.iter().enumerate().any(|(at, member)| {
            key.as_ref() == Some(&member.key)
                && (facts.is_removed(member) || facts.last_stop(at).is_some())
        })
    };
    finding.code == Code::MEMBER_MISMATCH
        && finding.confidence == Confidence::Low
        && finding.evidence.iter().all(has_left)
}

/// Returns the member whose log has a quoted line, unless several members share its file.
fn only_writer(shown: &Evidence, facts: &Facts) -> Option<MemberIndex> {
    let path = shown.quote.citation().path();
    let logs = facts.logs.iter().filter(|it| path_of(&it.log) == Some(path));
    let mut writers = logs.filter_map(|it| it.member);
    let first = writers.next()?;
    writers.all(|at| at == first).then_some(first)
}

/// Adds the members whose fsync stalled together with that of a slow disk. The rules take a single
/// stall of a leader for a pause of its process.
pub(super) fn add_shared_stalls(findings: &mut Vec<Finding>, facts: &Facts) {
    let Some(slow) = findings.iter().find(|it| it.code == Code::DISK_SLOW_FSYNC) else { return };
    let is_named = |at: MemberIndex, code: Code| {
        findings.iter().any(|it| it.code == code && it.members.contains(&facts.key(at)))
    };
    let stalls = facts.sightings(msg::WAL_SLOW_FSYNC);
    let (named, mut others) = stalls
        .filter_map(|(log, seen)| Some((log.member?, &seen.last)))
        .partition::<Vec<(MemberIndex, &Mark)>, _>(|(at, _)| is_named(*at, slow.code));
    others.retain(|(at, stall)| {
        let mut distances = named.iter().filter_map(|(_, other)| stall.since(other));
        !is_named(*at, Code::CPU_STARVATION) && distances.any(|it| it.abs() <= SAME_STALL)
    });
    if !others.is_empty() {
        let Finding { members, evidence, .. } = absences::finding(slow.code, &others, facts);
        let shared = Finding { members, evidence, ..slow.clone() };
        findings.push(shared);
    }
}
