//! `config.port-in-use`: the port is already in use, or the address does not belong to this host.

use std::collections::BTreeSet;

use super::prelude::*;
use crate::catalog::WriterKind;
use crate::{facts::host_of, parse::tool_output::Listener};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::CONFIG_PORT_IN_USE.search(facts);
    add_port_owner(facts, &mut drafts);
    join_hosts(&mut drafts);
    // The member's own earlier process may hold the port and still serve. A log cannot tell.
    if facts.health.is_empty() && facts.collections.is_empty() {
        let has_unknown_owner = |draft: &&mut FindingBuilder| {
            draft.has_variant("active") && draft.values.contains_key("taken-port")
        };
        for draft in drafts.iter_mut().filter(has_unknown_owner) {
            draft.harms(Harm::Untold);
        }
    }
    RuleResult::from_logs(facts, drafts)
}

/// Merges the findings of several hosts on which the same port is in use. They have one cause, such
/// as the processes of an earlier cluster.
fn join_hosts(drafts: &mut Vec<FindingBuilder>) {
    let port_of = |draft: &FindingBuilder| {
        draft.values.get("taken-port").filter(|_| draft.has_variant("active")).cloned()
    };
    let Some(port) = drafts.iter().find_map(port_of) else { return };
    let is_alike = |draft: &FindingBuilder| port_of(draft).as_ref() == Some(&port);
    // A log without a member is told apart by the address that it could not bind.
    let host_of_draft = |draft: &FindingBuilder| {
        let address = draft.lines().find_map(taken_address).map(|(host, _)| host.to_owned());
        draft.members.first().copied().ok_or(address)
    };
    let hosts: BTreeSet<_> = drafts.iter().filter(|a| is_alike(a)).map(host_of_draft).collect();
    let is_mixed = hosts.iter().any(Result::is_ok) && hosts.iter().any(Result::is_err);
    if hosts.len() < 2 || is_mixed {
        return;
    }
    let joined = drafts.extract_if(.., |draft| is_alike(draft)).reduce(|mut all, draft| {
        all.join(draft);
        all
    });
    drafts.extend(joined.map(|mut all| {
        all.reword("several").value("hosts", hosts.len());
        all
    }));
}

/// Adds the process that listens on the port, and flags addresses of other hosts.
fn add_port_owner(facts: &Facts, drafts: &mut [FindingBuilder]) {
    for draft in drafts.iter_mut() {
        let is_foreign = draft.lines().any(|line| line.contains("cannot assign requested address"));
        draft.values.extend(is_foreign.then(|| ("foreign", String::new())));
        let port = draft.lines().find_map(taken_address).map(|(_, port)| port);
        draft.values.extend(port.map(|port| ("taken-port", port.to_string())));
    }
    for (shown, listener) in facts.listeners() {
        let is_here = |log: &&MemberLog| {
            log.writer.host == shown.host || log.member == tool_output::member_of(facts, shown)
        };
        let is_in_the_way = facts
            .logs
            .iter()
            .filter(is_here)
            .flat_map(|log| log.log.sightings())
            .flat_map(|s| [&s.first, &s.last])
            .filter_map(|mark| taken_address(mark.quote.excerpt().raw()))
            .any(|(host, port)| blocks(listener, host, port));
        let Some(draft) = tool_output::finding_on_host(facts, shown.host.as_ref(), drafts)
            .filter(|_| is_in_the_way)
        else {
            continue;
        };
        draft.confirm([tool_output::line(facts, shown).note("the process on that port")]);
        // Beside a member that runs, the owner of the port is that member.
        if let (Some(process), Some(pid), true) =
            (&listener.process, listener.pid, draft.has_variant("active"))
        {
            let name = if WriterKind::of(process.raw()) == WriterKind::Etcd {
                "other-etcd"
            } else {
                "owner"
            };
            draft.reword("owned").value("process", process.escaped()).value("pid", pid);
            draft.value(name, "");
        }
    }
}

/// Parses the host and the port from `listen tcp 10.0.0.1:2380: bind: address already in use`.
fn taken_address(line: &str) -> Option<(&str, u16)> {
    let (before, _) = line.split_once(": bind: address already in use")?;
    let address = before.rsplit(' ').next()?;
    Some((host_of(address), address.rsplit_once(':')?.1.parse().ok()?))
}

/// Whether a socket keeps etcd from listening: one on the same port of another address does not.
fn blocks(listener: &Listener, host: &str, port: u16) -> bool {
    let is_any = |host: &str| matches!(host, "" | "*" | "0.0.0.0" | "::");
    let own = listener.address.raw().rsplit_once(':').map_or("", |(own, _)| own);
    let own = own.trim_matches(['[', ']']).trim_start_matches("::ffff:");
    listener.port == port && (own == host || is_any(own) || is_any(host))
}
