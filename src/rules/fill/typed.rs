//! Takes the names of etcd's container and unit from the commands that the user typed.

use std::collections::BTreeSet;

use super::{StepContext, placeholder};

/// Parts of the names of units and containers that only work beside etcd.
const COMPANIONS: [&str; 7] = ["backup", "snapshot", "defrag", "triage", "proxy", "keeper", "ctl"];

/// Whether a word can be the name of etcd's unit or container, and needs no quoting.
fn is_name_of_etcd(word: &str) -> bool {
    let is_plain = !word.starts_with('-')
        && word.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c));
    is_plain && word.contains("etcd") && !COMPANIONS.iter().any(|part| word.contains(part))
}

impl StepContext<'_> {
    /// Returns `{unit}` or `{container}` on a platform that leaves the name to the user.
    pub(super) fn typed_name(&self, name: &str) -> Option<String> {
        match name {
            "unit" if self.platform().is_plain() => {
                self.only_name(&["systemctl status ", "journalctl "])
            }
            "container" if self.platform().id == "docker" => {
                self.container_of_member().or_else(|| self.only_name(&["docker logs "]))
            }
            _ => None,
        }
    }

    /// Returns the member's name, if the containers are named after the members.
    fn container_of_member(&self) -> Option<String> {
        let typed = self.names_behind(&["docker "]);
        let is_so = self.facts.members.iter().any(|member| typed.contains(member.key.raw()));
        let own = self.member().map(|member| member.key.raw()).filter(|it| is_name_of_etcd(it));
        is_so.then(|| own.map_or_else(|| placeholder("container"), str::to_owned))
    }

    /// Returns the one name that these commands have. A numbered name may be that of another
    /// member on the same host, which a step must not stop.
    fn only_name(&self, programs: &[&str]) -> Option<String> {
        let names = self.names_behind(programs);
        let name = names.first().filter(|_| names.len() == 1)?;
        let is_one_of_several =
            self.facts.members.len() > 1 && name.contains(|c: char| c.is_ascii_digit());
        (!is_one_of_several && !self.facts.has_second_etcd()).then(|| name.clone())
    }

    fn names_behind(&self, programs: &[&str]) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for typed in &self.facts.typed_commands {
            let command = typed.command.raw().split(['|', '>']).next().unwrap_or_default();
            if let Some((_, rest)) = programs.iter().find_map(|it| command.split_once(*it)) {
                let mut words = rest.split(' ').map(|word| word.trim_end_matches(".service"));
                names.extend(words.find(|word| is_name_of_etcd(word)).map(str::to_owned));
            }
        }
        names
    }
}
