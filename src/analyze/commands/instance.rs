//! Lets the report's commands reach the same etcd as the collection did.

use crate::{
    facts::Facts,
    platform::{COLLECT, WATCH, shell_quote},
};

/// Adds the operator's `--instance` to each `collect` and `watch` in a command.
pub(super) fn keep_choice(command: &mut String, facts: &Facts) {
    let is_open = ["--instance", "--kubectl", "--snapshot"].iter().all(|it| !command.contains(it));
    let mut given = facts.collections.iter().filter_map(|it| it.scope.instance.as_ref());
    let Some(first) = given.next().filter(|_| is_open) else { return };
    // The hosts may call their members differently, and one command serves them all.
    let name = shell_quote(first.raw()).filter(|_| given.all(|other| other == first));
    let name = name.as_deref().unwrap_or("<INSTANCE>");
    for verb in [COLLECT, WATCH] {
        *command = command.replace(verb, &format!("{verb} --instance {name}"));
    }
}

/// Gives the etcdctl in a container the endpoint that the collection asked, where its default would
/// be the host's other etcd, or the container's variable would conflict with a flag.
pub(super) fn with_own_endpoint(wrapper: String, facts: &Facts) -> String {
    const VARIABLE: &str = "ETCDCTL_ENDPOINTS";
    let used = facts.connection.container_command().unwrap_or_default();
    let is_needed = facts.has_named_instance() || used.contains(VARIABLE);
    if !is_needed || wrapper.contains(VARIABLE) || wrapper.contains("--endpoints") {
        return wrapper;
    }
    let asked = used.split(' ').find_map(|word| word.strip_prefix("--endpoints="));
    let urls = asked.or(facts.connection.endpoints());
    let url = urls.and_then(|urls| urls.split(',').next()).unwrap_or("http://127.0.0.1:2379");
    match wrapper.split_once(" exec ") {
        Some((engine @ ("docker" | "podman"), rest)) => {
            format!("{engine} exec --env={VARIABLE}=${{{VARIABLE}:-{url}}} {rest}")
        }
        // crictl passes no variables, and a second flag would add to the first.
        _ if urls.is_some() && facts.has_named_instance() => {
            format!("{wrapper} $(echo \"$*\" | grep -q -e --endpoints || echo --endpoints={url})")
        }
        _ => wrapper.clone(),
    }
}
