//! Parses a member's configuration from a systemd unit, a compose file, an environment file, etcd's
//! YAML or a multi-line command. Only the settings for peer discovery, certificates and compaction
//! are kept.

use std::collections::BTreeMap;

use super::cmdline::{EtcdFlags, split};
use crate::{
    bundle::{Line, Quote},
    parse::etcdctl::Quoted,
    text::{Untrusted, starts_with_any, strip_all},
};

/// The names of the flags that are kept.
const KEPT_FLAGS: &[&str] = &[
    "name",
    "initial-cluster",
    "initial-cluster-token",
    "initial-cluster-state",
    "initial-advertise-peer-urls",
    "listen-peer-urls",
    "listen-client-urls",
    "cert-file",
    "key-file",
    "peer-cert-file",
    "peer-key-file",
    "auto-compaction-mode",
    "auto-compaction-retention",
];

/// The prefixes of lines that can contain a setting. A prefix is required because prose mentions
/// flags too.
const SETTING_PREFIXES: &[&str] = &[
    "--",
    "-initial-",
    "ETCD_",
    "Environment=",
    "ExecStart=",
    "Process:",
    "command:",
    "entrypoint:",
    "export",
    "env",
    "docker",
    "podman",
    "nerdctl",
    "sudo",
];

/// The maximum number of member configurations read from one text.
const MAX_SETUPS: usize = 64;

/// The settings of one member, keyed by flag name.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Setup(pub BTreeMap<&'static str, Quoted<Untrusted>>);

impl Setup {
    /// Extracts the settings from a command line.
    pub fn from_flags(flags: &EtcdFlags, quote: &Quote) -> Self {
        Self::from_lookup(|flag| {
            Some(Quoted { value: flags.value(flag)?.clone(), quote: quote.clone() })
        })
    }

    /// Asks `setting` for each of the flags that are kept.
    pub fn from_lookup(setting: impl Fn(&str) -> Option<Quoted<Untrusted>>) -> Self {
        Self(KEPT_FLAGS.iter().filter_map(|flag| Some((*flag, setting(flag)?))).collect())
    }

    /// Fills in missing settings from `other`.
    pub fn or(self, mut other: Self) -> Self {
        other.0.extend(self.0);
        other
    }

    /// Returns the value of a flag.
    pub fn value(&self, flag: &str) -> Option<&str> {
        self.0.get(flag).map(|setting| setting.value.raw())
    }
}

/// A line-by-line parser of member configurations. A repeated setting starts the next member.
#[derive(Clone, Debug, Default)]
pub struct Setups {
    done: Vec<Setup>,
    current: Setup,
    /// The indentation of the key under which the current member's settings are nested.
    parent_indent: usize,
    /// The indentation of the last key without a value.
    last_key_indent: usize,
    /// Whether that key is `peer-transport-security`, the section for peer certificates in etcd's
    /// YAML.
    in_peer_section: bool,
}

impl Setups {
    /// Parses the next line. Returns true if it contains one of the kept settings.
    pub fn line(&mut self, line: Line<'_>) -> bool {
        let text = line.text();
        if self.is_key(text) {
            return false;
        }
        let mut found = settings(text);
        if self.in_peer_section && text.starts_with([' ', '\t']) {
            let peer_flag = |flag| {
                KEPT_FLAGS
                    .iter()
                    .copied()
                    .find(|read| read.strip_prefix("peer-") == Some(flag))
                    .unwrap_or(flag)
            };
            found.iter_mut().for_each(|(flag, _)| *flag = peer_flag(flag));
        }
        if found.iter().any(|(flag, _)| self.current.0.contains_key(flag)) {
            self.close();
        }
        if self.current.0.is_empty() {
            self.parent_indent = self.last_key_indent.min(indent(text));
        }
        let is_any = !found.is_empty();
        let quoted = |value: String| Quoted { value: value.as_str().into(), quote: line.quote() };
        self.current.0.extend(found.into_iter().map(|(flag, value)| (flag, quoted(value))));
        is_any
    }

    /// Whether the line is a key without a value (such as a service in a compose file) or a section
    /// header of a unit. `[Unit]`, or a key indented less than the member's parent key, ends the
    /// current member.
    fn is_key(&mut self, text: &str) -> bool {
        let words = text.trim();
        let is_header =
            words.starts_with('[') && words.ends_with(']') && !words.contains([',', '"', ' ']);
        let is_key = words.ends_with(':') && !words.contains(' ');
        if is_header && words == "[Unit]" || is_key && indent(text) < self.parent_indent {
            self.close();
        }
        if is_key {
            self.last_key_indent = indent(text);
            self.in_peer_section = words == "peer-transport-security:";
        }
        is_header || is_key
    }

    fn close(&mut self) {
        let setup = std::mem::take(&mut self.current);
        // A name alone does not identify a member; many other things have one.
        let is_member = setup.0.keys().any(|flag| *flag != "name" && !flag.starts_with("auto-"));
        if is_member && self.done.len() < MAX_SETUPS {
            self.done.push(setup);
        }
    }

    /// Returns the configurations of all members.
    pub fn finish(mut self) -> Vec<Setup> {
        self.close();
        self.done
    }
}

fn indent(text: &str) -> usize {
    text.len() - text.trim_start().len()
}

/// Returns the kept settings in a line.
fn settings(text: &str) -> Vec<(&'static str, String)> {
    let first = strip_all(text.trim_start(), "- ").trim_start_matches(['"', '\'', ' ']);
    let word = first.split([' ', '\t', '\0']).next().unwrap_or_default();
    if !starts_with_any(first, SETTING_PREFIXES)
        && word.rsplit('/').next() != Some("etcd")
        && !is_yaml(word)
    {
        return Vec::new();
    }
    // In a YAML or JSON list, each word is quoted separately.
    let plain =
        text.replace("\",", "\" ").replace("',", "' ").replace("[\"", " \"").replace("\"]", "\" ");
    let words = split(&plain);
    let mut found = Vec::new();
    let mut rest =
        words.iter().map(|word| word.strip_prefix("Environment=").unwrap_or(word)).peekable();
    while let Some(word) = rest.next() {
        let (name, value) =
            word.split_once('=').map_or((word, None), |(name, value)| (name, Some(value)));
        let variable = name
            .trim_end_matches(':')
            .strip_prefix("ETCD_")
            .map(|name| name.to_ascii_lowercase().replace('_', "-"));
        let flag = name.strip_prefix("--").or_else(|| name.strip_prefix('-')).map(str::to_owned);
        // Many things have a `name:` key; in etcd's own YAML it is not indented.
        let key = || {
            (is_yaml(name) && (name != "name:" || !text.starts_with([' ', '\t', '-'])))
                .then(|| name.trim_end_matches(':').to_owned())
        };
        let Some(name) = variable.or(flag).or_else(key) else { continue };
        let Some(known) = KEPT_FLAGS.iter().copied().find(|read| *read == name) else { continue };
        let value = value.or_else(|| rest.next_if(|next| !next.starts_with('-') && *next != "\\"));
        found.extend(
            value
                .filter(|value| !value.is_empty())
                .map(|value| (known, value.trim_end_matches(',').to_owned())),
        );
    }
    found
}

/// Whether a word is a key of etcd's own YAML.
fn is_yaml(word: &str) -> bool {
    word.strip_suffix(':').is_some_and(|word| KEPT_FLAGS.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bundle::Source;

    fn read(text: &str) -> Vec<String> {
        let source = Source::new("paste.txt");
        let mut setups = Setups::default();
        for (number, line) in (1..).zip(text.lines()) {
            setups.line(source.line(number, line));
        }
        let describe = |setup: &Setup| {
            setup
                .0
                .iter()
                .map(|(flag, setting)| format!("{flag}={}", setting.value.raw()))
                .collect::<Vec<_>>()
                .join(" ")
        };
        setups.finish().iter().map(describe).collect()
    }

    #[test]
    fn units_commands_and_variables_give_the_same_settings() {
        let one = [
            "initial-cluster=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380 initial-cluster-token=t name=a",
        ];
        for text in [
            "[Service]\nExecStart=/usr/bin/etcd --name a \\\n  --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380 \\\n  --initial-cluster-token=t",
            "Environment=\"ETCD_NAME=a\" \"ETCD_INITIAL_CLUSTER=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380\"\nEnvironment=ETCD_INITIAL_CLUSTER_TOKEN=t",
            "export ETCD_NAME=a\nETCD_INITIAL_CLUSTER='a=http://10.0.0.1:2380,b=http://10.0.0.2:2380'\nETCD_INITIAL_CLUSTER_TOKEN=\"t\"",
            "name: a\ninitial-cluster: a=http://10.0.0.1:2380,b=http://10.0.0.2:2380\ninitial-cluster-token: 't'",
            "    command: [\"etcd\", \"--name\", \"a\", \"--initial-cluster=a=http://10.0.0.1:2380,b=http://10.0.0.2:2380\", \"--initial-cluster-token\", \"t\"]",
        ] {
            assert_eq!(read(text), one, "{text}");
        }
    }

    #[test]
    fn each_compose_service_is_a_separate_member() {
        let text = "services:\n  one:\n    image: etcd\n    command:\n      - etcd\n      - --name=a\n    environment:\n      ETCD_INITIAL_CLUSTER: a=http://one:2380\n  two:\n    environment:\n      - ETCD_INITIAL_CLUSTER_TOKEN=t\n      - ETCD_NAME=b";
        assert_eq!(
            read(text),
            ["initial-cluster=a=http://one:2380 name=a", "initial-cluster-token=t name=b"]
        );
    }

    #[test]
    fn certificates_of_peers_have_a_section_of_their_own_in_yaml() {
        let text = "client-transport-security:\n  cert-file: /a.crt\n  key-file: /a.key\npeer-transport-security:\n  cert-file: /p.crt\n  key-file: /p.key";
        assert_eq!(
            read(text),
            ["cert-file=/a.crt key-file=/a.key peer-cert-file=/p.crt peer-key-file=/p.key"]
        );
    }

    #[test]
    fn prose_and_names_of_other_things_set_nothing() {
        for text in [
            "you need --initial-cluster=a=http://10.0.0.1:2380 there",
            "metadata:\n  name: etcd",
            "kube-apiserver --etcd-servers=x",
        ] {
            assert_eq!(read(text), [""; 0], "{text}");
        }
    }
}
