//! Filters a member's `/debug/vars`. A program that embeds etcd publishes its own command line and
//! variables there, and nothing tells which of them are secrets.

use std::{borrow::Cow, path::Path};

use super::{config::is_setting, cut::Kind};

/// The variables that a diagnosis reads, besides the command line.
const KEPT: &[&str] = &["file_descriptor_limit", "raft.status"];

/// Whether `path` is a collected `/debug/vars`.
pub(crate) fn is_vars_file(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str());
    name.is_some_and(|name| name.starts_with("vars") && name.ends_with(".json"))
}

/// Removes the values of unknown variables from a line, and everything but etcd's flags from the
/// command line. Go's expvar prints one variable a line. The search for secrets follows.
pub(crate) fn filter_vars(line: &[u8]) -> Cow<'_, [u8]> {
    let text = String::from_utf8_lossy(line);
    let Some((name, value)) = text.strip_prefix('"').and_then(|rest| rest.split_once("\": "))
    else {
        let is_brace = matches!(text.trim(), "{" | "}" | "");
        return Cow::Borrowed(if is_brace { line } else { Kind::Value.mark().as_bytes() });
    };
    if KEPT.contains(&name) {
        return Cow::Borrowed(line);
    }
    let (value, comma) = value.strip_suffix(',').map_or((value, ""), |value| (value, ","));
    let words = serde_json::from_str::<Vec<String>>(value).ok().filter(|_| name == "cmdline");
    let value = words.and_then(|words| serde_json::to_string(&etcd_flags(&words)?).ok());
    Cow::Owned(format!("\"{name}\": {}{comma}", value.as_deref().unwrap_or("null")).into_bytes())
}

/// Returns the program and its known flags as `--name=value`, or `None` if the program is not etcd.
fn etcd_flags(words: &[String]) -> Option<Vec<String>> {
    let (program, words) = words.split_first()?;
    program.rsplit('/').next().filter(|name| name.starts_with("etcd"))?;
    let mut kept = vec![program.clone()];
    let mut words = words.iter().peekable();
    while let Some(word) = words.next() {
        let Some(flag) = word.strip_prefix('-').map(|flag| flag.trim_start_matches('-')) else {
            continue;
        };
        let (name, value) = match flag.split_once('=') {
            Some((name, value)) => (name, Some(value)),
            None => (flag, words.next_if(|next| !next.starts_with('-')).map(String::as_str)),
        };
        if is_setting(name.as_bytes()) {
            kept.push(
                value.map_or_else(|| format!("--{name}"), |value| format!("--{name}={value}")),
            );
        }
    }
    Some(kept)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filtered(line: &str) -> String {
        String::from_utf8(filter_vars(line.as_bytes()).into_owned()).unwrap()
    }

    #[test]
    fn only_the_flags_of_etcd_remain() {
        assert_eq!(
            filtered(
                r#""cmdline": ["/bin/etcd","-name","a","--vault","hush","--pre-vote","--debug=true","hush"],"#
            ),
            r#""cmdline": ["/bin/etcd","--name=a","--pre-vote","--debug=true"],"#
        );
        assert_eq!(filtered(r#""cmdline": ["pd-server","--name=hush"],"#), r#""cmdline": null,"#);
        assert_eq!(filtered(r#""cmdline": ["etcd","--name=a","hu"#), r#""cmdline": null"#);
    }

    #[test]
    fn unknown_variables_lose_their_values() {
        assert_eq!(filtered(r#""dsn": "hush","#), r#""dsn": null,"#);
        assert_eq!(filtered("<html>hush"), "[value removed]");
        for line in ["{", r#""raft.status": {"id":"a1","term":2}"#, "}"] {
            assert_eq!(filtered(line), line);
        }
    }
}
