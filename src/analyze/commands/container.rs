//! The variables that etcdctl needs inside a container of Docker or Podman. Flags would conflict
//! with variables that the container has already.

use crate::{facts::Facts, platform::shell_quote, text::is_masked};

/// For the CA, certificate and key: etcdctl's flag, etcd's flag, and the placeholder.
const TLS_FILES: [(&str, &str, &str); 3] = [
    ("cacert", "trusted-ca-file", "<CA_FILE>"),
    ("cert", "cert-file", "<CLIENT_CERT>"),
    ("key", "key-file", "<CLIENT_KEY>"),
];

/// Adds a variable to `docker exec` or `podman exec`. Returns `None` for any other command.
pub(super) fn with_variable(wrapper: &str, assignment: &str) -> Option<String> {
    let (engine, rest) = wrapper.split_once(" exec ")?;
    matches!(engine, "docker" | "podman")
        .then(|| format!("{engine} exec --env=ETCDCTL_{assignment} {rest}"))
}

/// Gives etcdctl its certificates, unless the command or the container has them.
pub(super) fn with_certificates(wrapper: String, facts: &Facts) -> String {
    let is_configured =
        ["ETCDCTL_ENDPOINTS", " --ca", " --cert"].iter().any(|it| wrapper.contains(it));
    if is_configured || !has_tls(facts) {
        return wrapper;
    }
    let used = TLS_FILES.map(|(flag, _, _)| used_flag(facts, flag).map(str::to_owned));
    // A collection leaves out the flags for which the container has variables.
    let is_proved =
        used.iter().any(Option::is_some) || facts.connection.collected_command().is_some();
    let files = if is_proved { used } else { files_of_members(facts) };
    TLS_FILES.iter().zip(files).rev().fold(wrapper, |wrapper, ((flag, _, placeholder), file)| {
        let Some(file) = file else { return wrapper };
        // The function may be defined on any member's host.
        let file = if is_of_one_member(facts, &file) { *placeholder } else { file.as_str() };
        with_variable(&wrapper, &format!("{}={file}", flag.to_uppercase())).unwrap_or(wrapper)
    })
}

/// Returns the value of a flag with which the evidence ran etcdctl in a container.
pub(super) fn used_flag<'f>(facts: &'f Facts, flag: &str) -> Option<&'f str> {
    let used = facts.connection.collected_command().or(facts.connection.container_command())?;
    let mut words = used.split(' ');
    words.find_map(|word| word.strip_prefix("--")?.strip_prefix(flag)?.strip_prefix('='))
}

/// Whether clients are known to connect with TLS.
pub(super) fn has_tls(facts: &Facts) -> bool {
    let mut urls = facts.members.iter().flat_map(|member| &member.endpoints);
    !facts.lists_plain_http() && urls.any(|url| url.raw().starts_with("https://"))
}

/// Returns the CA, certificate and key in the settings of the first member that has any. If a
/// collection found none, the reader has to supply them.
pub(super) fn files_of_members(facts: &Facts) -> [Option<String>; 3] {
    let files_of = |at| {
        TLS_FILES.map(|(_, flag, _)| {
            let path = facts.flag_or_setting_of(at, flag)?.raw();
            shell_quote(path).filter(|_| path.starts_with('/') && !is_masked(path))
        })
    };
    let mut all = (0..facts.members.len()).map(files_of);
    let unknown =
        TLS_FILES.map(|(_, _, name)| (!facts.collections.is_empty()).then(|| name.to_owned()));
    all.find(|files| files.iter().any(Option::is_some)).unwrap_or(unknown)
}

fn is_of_one_member(facts: &Facts, path: &str) -> bool {
    let mut names = facts.members.iter().filter_map(|member| member.name.as_ref());
    facts.members.len() > 1
        && names.any(|name| {
            ['.', '-', '/'].iter().any(|end| path.contains(&format!("{}{end}", name.raw())))
        })
}
