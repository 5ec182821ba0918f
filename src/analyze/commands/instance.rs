//! Lets the report's commands reach the same etcd as the collection did.

use super::container::{has_tls, used_flag, with_variable};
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

/// Gives the etcdctl in a container an endpoint, where its default would be the host's other etcd
/// or lack TLS, or the container's variable would conflict with a flag. `answering` replaces the
/// URL of a member that is down.
pub(super) fn with_own_endpoint(
    wrapper: String,
    facts: &Facts,
    answering: fn(&Facts, &str) -> String,
) -> String {
    const VARIABLE: &str = "ETCDCTL_ENDPOINTS";
    let used = facts.connection.container_command().unwrap_or_default();
    let urls = used_flag(facts, "endpoints").or(facts.connection.endpoints());
    let is_needed =
        facts.has_named_instance() || used.contains(VARIABLE) || urls.is_some() && has_tls(facts);
    if !is_needed || wrapper.contains(VARIABLE) || wrapper.contains("--endpoints") {
        return wrapper;
    }
    let urls =
        urls.map(|urls| if has_tls(facts) { answering(facts, urls) } else { urls.to_owned() });
    let url = urls.as_deref().and_then(|urls| urls.split(',').next());
    let default = url.unwrap_or("http://127.0.0.1:2379");
    match (with_variable(&wrapper, &format!("ENDPOINTS=${{{VARIABLE}:-{default}}}")), url) {
        (Some(with_default), _) => with_default,
        // crictl passes no variables, and a second flag would add to the first.
        (None, Some(url)) if facts.has_named_instance() => {
            format!("{wrapper} $(echo \"$*\" | grep -q -e --endpoints || echo --endpoints={url})")
        }
        _ => wrapper,
    }
}
