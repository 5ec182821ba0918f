//! `config.permission`: etcd may not read, write or execute a file, or listen on a port.

use super::prelude::*;
use crate::{facts::instance::Supervisor, rules::supervision::is_within};

pub(in crate::rules) fn decide(facts: &Facts) -> RuleResult {
    let mut drafts = lines::CONFIG_PERMISSION.search(facts);
    add_denied_path(facts, &mut drafts);
    for draft in &mut drafts {
        name_denied_port(draft);
        if !draft.members.is_empty() && draft.members.iter().all(|at| runs_on_host(facts, *at)) {
            draft.value("runs-on-host", "");
        }
    }
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("active")) {
        name_denied_file(facts, draft);
    }
    drafts.extend(pods::denied_access(facts));
    RuleResult::from_logs(facts, drafts)
}

/// Lower ports need `CAP_NET_BIND_SERVICE` (`ip(7)`).
const FIRST_UNPRIVILEGED_PORT: u16 = 1024;

/// Whether a member is known to run outside any container.
fn runs_on_host(facts: &Facts, at: MemberIndex) -> bool {
    facts
        .instance(at)
        .is_some_and(|it| it.supervisor == Some(Supervisor::Systemd) && it.containers.is_empty())
}

/// Adds the port from `listen tcp 10.0.0.1:443: bind: permission denied`, which is about no file.
fn name_denied_port(draft: &mut FindingBuilder) {
    let port = |line: &str| {
        let address = text::between(line, "listen tcp ", ": bind: permission denied")?;
        address.rsplit(':').next()?.parse::<u16>().ok()
    };
    let Some(port) = draft.lines().find_map(port) else { return };
    draft.reword_active("port").value("denied-port", port);
    if port < FIRST_UNPRIVILEGED_PORT {
        draft.value("low-port", "");
    }
}

/// Endings of certificates, keys and settings, which etcd only reads.
const READ_ONLY_FILES: &[&str] = &[".pem", ".crt", ".key", ".cert", ".yml", ".yaml", ".conf"];

/// Adds the path from `open /etc/etcd/peer.key: permission denied`. Giving the data directory back
/// to etcd does not help with a file that it only reads.
fn name_denied_file(facts: &Facts, draft: &mut FindingBuilder) {
    let path = |line: &str| {
        let (before, _) = line.split_once(": permission denied")?;
        before.rsplit([' ', '"']).next().filter(|path| path.starts_with('/')).map(Untrusted::from)
    };
    let Some(path) = draft.lines().find_map(path) else { return };
    if READ_ONLY_FILES.iter().any(|ending| path.raw().ends_with(ending)) {
        draft.reword("unreadable");
    } else if draft.members.first().is_some_and(|at| is_outside_data(facts, *at, path.raw())) {
        draft.reword("other-path");
    }
    draft.value("path", path.escaped());
}

/// Whether a path is known to be neither in a member's data directory nor above it.
fn is_outside_data(facts: &Facts, at: MemberIndex, path: &str) -> bool {
    let data = facts.instance(at).and_then(|it| it.next_start.value("data-dir"));
    let data = data.map(Untrusted::raw).filter(|data| data.starts_with('/'));
    data.is_some_and(|data| !is_within(path, data) && !is_within(data, path))
}

/// Adds details: a binary that cannot be executed, or the path that blocks a file etcd must write.
fn add_denied_path(facts: &Facts, drafts: &mut [FindingBuilder]) {
    for draft in drafts.iter_mut().filter(|_| facts.refused_program.is_some()) {
        if draft.lines().any(|line| line.contains("EXEC spawning ")) {
            draft.reword_active("program");
        }
    }
    for draft in drafts.iter_mut().filter(|draft| draft.has_variant("in-the-way")) {
        // `open /var/lib/etcd/member/wal/0.tmp: is a directory`
        let path = |line: &str| {
            let (before, _) = line.rsplit_once(": ")?;
            before.split(' ').next_back().filter(|path| path.starts_with('/')).map(str::to_owned)
        };
        let path = draft.lines().find_map(path);
        match path {
            Some(path) => _ = draft.value("in-the-way", path),
            None => _ = draft.values.remove("in-the-way"),
        }
    }
}
