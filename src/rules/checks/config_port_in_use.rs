//! `config.port-in-use`: the port is already in use, or the address does not belong to this host.

use super::prelude::*;

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::CONFIG_PORT_IN_USE.search(facts);
    add_port_owner(facts, &mut drafts);
    RuleResult::from_logs(facts, drafts)
}

/// Adds the process that listens on the port, and flags addresses of other hosts.
fn add_port_owner(facts: &Facts, drafts: &mut [FindingBuilder]) {
    for draft in drafts.iter_mut() {
        let is_foreign = draft.lines().any(|line| line.contains("cannot assign requested address"));
        draft.values.extend(is_foreign.then(|| ("foreign", String::new())));
    }
    for (shown, listener) in facts.listeners() {
        let taken = format!(":{}: bind: address already in use", listener.port);
        let is_here = |log: &&MemberLog| {
            log.writer.host == shown.host || log.member == tool_output::member_of(facts, shown)
        };
        let marks = facts
            .logs
            .iter()
            .filter(is_here)
            .flat_map(|log| log.log.sightings())
            .flat_map(|s| [&s.first, &s.last]);
        let is_same_port =
            marks.into_iter().any(|mark| mark.quote.excerpt().raw().contains(&taken));
        if let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts)
            .filter(|_| is_same_port)
        {
            draft.confirm([tool_output::line(facts, shown).note("the process on that port")]);
        }
    }
}
