//! Asks for the same collection as root. Nobody is asked for the output of single commands, since
//! that would not be redacted.

use std::path::Path;

use super::{
    Arguments,
    repeat::{self, for_shell},
    watch::Watched,
};
use crate::{cli::advice::Advice, words::CollectWords};

/// The program's path in the only folder of packages that every sudo searches. RHEL's sudo leaves
/// out `/usr/local/bin`.
const ON_PATH_OF_SUDO: &str = "/usr/bin/etcd-triage";

/// The file into which the script is printed.
const SCRIPT: &str = "etcd-triage-collect.sh";

/// The flags that root does not repeat. The bundle's name is taken, and root lacks the user's keys
/// for ssh.
const LEFT_OUT: [&str; 5] = ["-o", "--output", "--ssh", "--ssh-sudo", "--watch-dir"];

/// Returns the advice for a collection that lacked rights on this host. `map` has its pseudonyms.
pub(super) fn advice(
    arguments: &Arguments,
    watched: Option<&Watched>,
    map: Option<&Path>,
    words: &CollectWords,
) -> Vec<Advice> {
    let advice = |text: &str, commands| Advice { text: text.to_owned(), commands };
    if arguments.elsewhere.from.is_some() {
        return vec![advice(words.rights_earlier, Vec::new())];
    }
    let program = Some(repeat::program()).filter(|path| path != ON_PATH_OF_SUDO);
    let start = [program.unwrap_or_else(|| "etcd-triage".to_owned()), "collect".to_owned()];
    let collect = for_shell(&[&start[..], &flags(arguments, watched, map)].concat());
    let mut all = vec![advice(words.rights, vec![command(&collect, arguments)])];
    if can_be_script(arguments) {
        let print = format!("{collect} --print-script > {SCRIPT}");
        all.push(advice(words.rights_by_script, vec![print, format!("sudo sh {SCRIPT}")]));
    }
    if arguments.elsewhere.has_remote_targets() {
        all.push(advice(words.rights_beside_others, Vec::new()));
    }
    all
}

/// Returns the line for sudo, which does not pass on a password in the environment.
fn command(collect: &str, arguments: &Arguments) -> String {
    let mut line = format!("sudo {collect}");
    if let Some(folder) = arguments.output.as_deref().filter(|path| path.is_dir()) {
        line += &format!(" {}", for_shell(&[path_flag("output", folder)]));
    }
    if repeat::user_name(arguments).is_some() && arguments.password_file.is_none() {
        line += " --password-file <PASSWORD_FILE>";
    }
    line
}

fn flags(arguments: &Arguments, watched: Option<&Watched>, map: Option<&Path>) -> Vec<String> {
    let mut flags = repeat::given_flags(&LEFT_OUT);
    flags.extend(repeat::flags_of_variables(arguments));
    flags.extend(repeat::user_name(arguments).map(|name| format!("--user={name}")));
    let ring = watched.map(|it| &it.folder).or(arguments.recording.watch_dir.as_ref());
    flags.extend(ring.map(|folder| path_flag("watch-dir", folder)));
    let since = watched.filter(|_| arguments.since.is_none()).map(Watched::logs_since);
    flags.extend(since.map(|time| format!("--since={time}")));
    // Bundles that are analysed together need the same pseudonyms.
    let needs_map = arguments.elsewhere.has_remote_targets() && !arguments.sharing.names_map();
    flags.extend(map.filter(|_| needs_map).map(|map| path_flag("map", map)));
    flags
}

fn path_flag(name: &str, path: &Path) -> String {
    format!("--{name}={}", path.display())
}

/// Whether `--print-script` accepts all flags that were given.
fn can_be_script(arguments: &Arguments) -> bool {
    !arguments.elsewhere.kubectl
        && !arguments.prometheus.is_given()
        && arguments.before.is_none()
        && arguments.snapshot.is_empty()
        && arguments.backup_dir.is_none()
}
