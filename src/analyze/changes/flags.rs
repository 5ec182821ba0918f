//! Compares the command lines of a member.

use std::collections::{BTreeMap, BTreeSet};

use super::{Comparison, Pair, Side, shown};
use crate::{
    catalog::RemovedFlag,
    diagnosis::ChangeKind,
    parse::config::cmdline::{EtcdFlags, Origin},
    text::Untrusted,
};

/// The values of flags by name. A flag without a value is `true`.
type Flags<'a> = BTreeMap<&'a str, &'a str>;

impl<'a> Side<'a> {
    /// Returns the most reliable command line: `ps` may cut it, and a log may show an old one.
    fn flags(self) -> Option<&'a EtcdFlags> {
        let own = self.facts.flags.iter().filter(|(of, _)| *of == Some(self.at));
        let own = own.map(|(_, known)| &known.value).filter(|flags| !flags.all.is_empty());
        let of_origin = |origin: Origin| own.clone().rfind(|flags| flags.origin == origin);
        [Origin::Vars, Origin::Bare, Origin::Ps].into_iter().find_map(of_origin)
    }

    fn series(self) -> Option<(u64, u64)> {
        let mut numbers = self.version()?.raw().split('.').map(|number| number.parse().ok());
        Some((numbers.next()??, numbers.next()??))
    }
}

fn by_name(flags: &EtcdFlags) -> Flags<'_> {
    let all = flags.all.iter();
    all.map(|(name, value)| (name.raw(), value.as_ref().map_or("true", Untrusted::raw))).collect()
}

/// Whether a value may hold a secret. Each bundle hides it differently, so it is not compared.
fn is_secret(name: &str, value: &str) -> bool {
    // A discovery URL ends in the cluster's token, and any URL can hold a login or a query.
    const WORDS: [&str; 7] = ["token", "pass", "secret", "credential", "user", "key", "discovery"];
    let is_plain = name.ends_with("-ttl") || name.ends_with("-file");
    let is_named_so = !is_plain && WORDS.iter().any(|word| name.contains(word));
    is_named_so || value.contains(['@', '?']) || is_redacted(value)
}

/// Returns the flags that redaction may have taken from another copy of this command line. Scripts
/// of earlier releases took the word after "token" for a secret.
fn hidden_by_redaction(flags: &EtcdFlags) -> impl Iterator<Item = &str> {
    let ends_in_token = |value: &Untrusted| value.raw().to_ascii_lowercase().ends_with("token");
    let pairs = flags.all.iter().zip(flags.all.iter().skip(1));
    pairs
        .filter(move |((_, value), _)| value.as_ref().is_some_and(ends_in_token))
        .map(|(_, (name, _))| name.raw())
}

/// Whether a value has a mark such as `[value removed]`, of which `ps` leaves the first word.
fn is_redacted(value: &str) -> bool {
    ["[value", "[token", "[password", "[key"].iter().any(|mark| value.contains(mark))
}

/// Removes the differences that a new release forces: renamed flags, and those that it rejects.
fn follow_release<'a>(old: &mut Flags<'a>, new: &mut Flags<'a>, series: Option<(u64, u64)>) {
    for (name, value) in old.clone() {
        if new.contains_key(name) {
            continue;
        }
        let renamed = name.strip_prefix("experimental-").filter(|name| new.contains_key(name));
        let rejected = RemovedFlag::find(name, Some(value));
        if let Some(renamed) = renamed {
            old.remove(name);
            old.insert(renamed, value);
        } else if let Some(rejected) = rejected {
            let instead = rejected.replacement(name, crate::catalog::boolean(Some(value)));
            let instead = instead.as_deref().and_then(|flag| flag.split('=').next());
            let instead = instead.map(|flag| flag.trim_start_matches('-'));
            let successor = instead.filter(|flag| !old.contains_key(*flag));
            let is_succeeded = successor.is_some_and(|flag| new.remove(flag).is_some());
            if is_succeeded || series.is_some_and(|series| rejected.since <= series) {
                old.remove(name);
            }
        }
    }
}

impl Comparison<'_> {
    pub(super) fn flags(&mut self, pairs: &[Pair<'_>]) {
        let words = &self.words.changes;
        self.lacks_without(pairs, words.topic_flags);
        for pair in pairs {
            let member = || Some(pair.new.key());
            let Some((old, new)) = pair.old.flags().zip(pair.new.flags()) else {
                self.lacks(words.topic_flags, member());
                continue;
            };
            // `/debug/vars` quotes each flag, so none of them passes for a token.
            let hidden: BTreeSet<&str> = [(old, new), (new, old)]
                .into_iter()
                .filter(|(_, other)| other.origin != Origin::Vars)
                .flat_map(|(own, _)| hidden_by_redaction(own))
                .collect();
            let (mut old, mut new) = (by_name(old), by_name(new));
            // With a configuration file, etcd ignores all other flags.
            if old.contains_key("config-file") || new.contains_key("config-file") {
                self.lacks(words.topic_config_file, member());
            }
            if pair.has_other_version() {
                follow_release(&mut old, &mut new, pair.new.series());
            }
            let names: BTreeSet<&str> = old.keys().chain(new.keys()).copied().collect();
            for name in names {
                // etcd reads `--initial-cluster*` at a member's first start only.
                let is_identity = name.ends_with("-urls") || name.ends_with("-dir");
                if name.starts_with("initial-cluster") || pair.is_replaced && is_identity {
                    continue;
                }
                let text = |value: &str| shown(&Untrusted::new(value));
                let flag = |value: &str| {
                    let value = if is_secret(name, value) { "…" } else { value };
                    text(&format!("--{name}={value}"))
                };
                let (sentence, flag, from, to) = match (old.get(name), new.get(name)) {
                    (None, _) | (_, None) if hidden.contains(name) => continue,
                    (None, Some(to)) => (words.flag_added, flag(to), "", ""),
                    (Some(from), None) => (words.flag_removed, flag(from), "", ""),
                    (Some(from), Some(to)) if from != to => {
                        if is_secret(name, from) || is_secret(name, to) {
                            continue;
                        }
                        (words.flag_changed, text(&format!("--{name}")), *from, *to)
                    }
                    _ => continue,
                };
                let values = [("flag", flag), ("old", text(from)), ("new", text(to))];
                self.tell(ChangeKind::Flag, sentence, member(), values);
            }
        }
    }
}
