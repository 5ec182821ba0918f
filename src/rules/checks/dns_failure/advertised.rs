//! Client URLs whose name does not resolve even on the member's own host.

use crate::{
    facts::{address_of, host_of, instance::Supervisor},
    rules::checks::prelude::*,
};

/// Reports the members with such a URL. It concerns only clients, so it must not pass for the cause
/// of a stopped member or a lost leader.
pub(super) fn of_client_urls(facts: &Facts) -> Option<FindingBuilder> {
    let has_other_fault = !facts.expected().all(|at| facts.is_running(at))
        || facts.health.iter().any(|answer| answer.has_no_leader())
        || facts.lost_links().iter().any(|link| link.up_again.is_none());
    let found: Vec<_> =
        facts.expected().filter_map(|at| Some((at, unresolved(facts, at)?))).collect();
    let (first, (name, lines)) = found.first().filter(|_| !has_other_fault)?;
    let lines = lines.iter().map(|quote| member_evidence(facts, *first, quote));
    let mut draft = FindingBuilder::from_lines("advertised", lines)?;
    draft.values.insert("host-name", (*name).to_owned());
    draft
        .for_members(found.iter().map(|(at, _)| *at))
        .harms(Harm::Untold)
        .at_most(Severity::Warning);
    Some(draft)
}

/// Returns the name, with the lines of the failed lookup and of the setting.
fn unresolved(facts: &Facts, at: MemberIndex) -> Option<(&str, [&Quote; 2])> {
    // The names of a container network never resolve on its host.
    let instance = facts
        .instance(at)
        .filter(|it| it.supervisor == Some(Supervisor::Systemd) && it.containers.is_empty())
        .filter(|_| facts.healthy_answer(at).is_none())?;
    let setting = instance.running.get("advertise-client-urls")?;
    let urls = setting.value.as_ref()?.raw();
    facts.warnings.iter().find_map(|warning| {
        let name = clients::unresolved_name(warning.error.raw())?;
        let asker = facts.member_on(&local_ports::node_of(&warning.quote)?)?;
        let is_advertised = urls.split(',').any(|url| host_of(address_of(url)) == name);
        (asker == at && is_advertised).then_some((name, [&warning.quote, &setting.quote]))
    })
}
