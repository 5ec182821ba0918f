//! Repeats this program's command line for root or for systemd, which lack the user's environment.
//! The result is printed, so it never holds a password.

use std::env;

use super::{Arguments, from_env, watch::redacted};
use crate::{
    cli::{completions::options_with_value, definition},
    platform::shell_quote,
};

/// The flags that are never repeated. A login may hold a password.
const NEVER_REPEATED: [&str; 4] = ["--watch", "--user", "--print-unit", "--"];

/// Returns the full path of this program.
pub(super) fn program() -> String {
    env::current_exe().map_or("etcd-triage".to_owned(), |path| path.to_string_lossy().into_owned())
}

/// Returns the flags that were given, with their values, except those in `left_out`. The command's
/// name and a watch's duration are no flags, so both spellings of a watch give the same result.
pub(super) fn given_flags(left_out: &[&str]) -> Vec<String> {
    let given = env::args_os().skip(1).map(|word| word.to_string_lossy().into_owned());
    flags_among(given, left_out)
}

fn flags_among(mut given: impl Iterator<Item = String>, left_out: &[&str]) -> Vec<String> {
    let with_value = options_with_value(&definition());
    let mut kept = Vec::new();
    while let Some(word) = given.next() {
        // The duration of `--watch` is optional, so the next word may be a flag.
        let has_value = word != "--watch" && with_value.contains(&word);
        let value = if has_value { given.next() } else { None };
        let flag = if word.starts_with("--") { word.split('=').next() } else { word.get(..2) };
        let is_kept = |flag: &str| !NEVER_REPEATED.contains(&flag) && !left_out.contains(&flag);
        if word.starts_with('-') && flag.is_some_and(is_kept) {
            kept.extend([word].into_iter().chain(value).map(without_password));
        }
    }
    kept
}

/// Returns the name of etcd's user, from the flag or from etcdctl's variable.
pub(super) fn user_name(arguments: &Arguments) -> Option<String> {
    let user = arguments.user.clone().or_else(|| from_env("ETCDCTL_USER"))?;
    user.split(':').next().map(str::to_owned)
}

/// Returns flags for the settings that etcdctl's variables gave.
pub(super) fn flags_of_variables(arguments: &Arguments) -> Vec<String> {
    let settings = [
        ("endpoints", &arguments.endpoints),
        ("cacert", &arguments.cacert),
        ("cert", &arguments.cert),
        ("key", &arguments.key),
    ];
    let flag = |(name, _): (&str, _)| {
        let value = from_env(&format!("ETCDCTL_{}", name.to_uppercase()))?;
        Some(without_password(format!("--{name}={value}")))
    };
    let is_unset = |flag: &Option<String>| flag.is_none() && arguments.instance.is_none();
    settings.into_iter().filter(|(_, flag)| is_unset(flag)).filter_map(flag).collect()
}

/// Removes the password of a URL. Other words must stay as they are to work.
fn without_password(word: String) -> String {
    let Some((login, host)) = word.rsplit_once('@') else { return word };
    match login.split_once(':') {
        Some(_) if login.contains("://") => redacted(&word),
        Some((user, _)) => format!("{user}@{host}"),
        None => word,
    }
}

/// Joins the words of a command for a shell.
pub(super) fn for_shell(words: &[String]) -> String {
    let quote = |word: &String| {
        let rest = word.trim_start_matches('-');
        let dashes = word.strip_suffix(rest).unwrap_or_default();
        let empty = if dashes.is_empty() { "''" } else { "" };
        format!("{dashes}{}", shell_quote(rest).unwrap_or_else(|| empty.to_owned()))
    };
    words.iter().map(quote).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn kept(given: &str) -> String {
        flags_among(given.split(' ').map(str::to_owned), &["-o", "--output"]).join(" ")
    }

    #[test]
    fn a_flag_is_left_out_in_each_spelling() {
        for output in ["-o a.zip", "-oa.zip", "-o=a.zip", "--output a.zip", "--output=a.zip"] {
            assert_eq!(kept(&format!("collect {output} --since -3d -ux")), "--since -3d -ux");
        }
    }

    #[test]
    fn the_flag_after_a_watch_is_kept() {
        for watch in ["watch", "watch 3d", "collect --watch", "collect --watch 3d"] {
            assert_eq!(kept(&format!("{watch} --redact ips")), "--redact ips");
        }
    }

    #[test]
    fn no_password_is_repeated() {
        for given in [
            "--user root:hunter2",
            "--user=root:hunter2",
            "--endpoints https://root:hunter2@db-1:2379,https://root:hunter2@db-2:2379",
            "--endpoints=root:hunter2@db-1:2379",
            "--prometheus http://ops:hunter2@prometheus:9090",
        ] {
            assert!(!kept(given).contains("hunter2"), "{}", kept(given));
        }
    }
}
