//! Links the log of a container's previous run to that of its current run. The previous log often
//! does not name its member, and its last errors may be long over.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    facts::MemberLog,
    heuristics::ObservedSigns,
    layout::{container_of, is_previous},
    parse::extract::Extract,
};

/// The name or host of the member, by container.
pub(super) struct ContainerMembers(BTreeMap<String, String>);

impl ContainerMembers {
    /// Finds the member of each container that has a previous log.
    pub(super) fn from_texts<'a>(
        texts: impl Iterator<Item = (&'a str, &'a Extract)> + Clone,
    ) -> Self {
        let containers: BTreeSet<String> = texts
            .clone()
            .filter(|(path, _)| is_previous(path))
            .map(|(path, _)| container_of(path))
            .collect();
        let container_run_of = |(path, extract): (&str, &Extract)| {
            let container =
                Some(container_of(path)).filter(|container| containers.contains(container))?;
            let names: BTreeSet<&str> = extract
                .logbook
                .logs()
                .flat_map(|(writer, log)| log.names.iter().chain(&writer.host))
                .map(|name| name.raw())
                .collect();
            let name = names.first().filter(|_| names.len() == 1)?;
            Some((container, (*name).to_owned()))
        };
        Self(
            texts
                .filter(|(path, _)| !containers.is_empty() && !is_previous(path))
                .filter_map(container_run_of)
                .collect(),
        )
    }

    /// Returns the member of a previous run's log, if the current run's log names it.
    pub(super) fn member_of(&self, path: &str) -> Option<&str> {
        is_previous(path).then(|| self.0.get(&container_of(path)).map(String::as_str)).flatten()
    }
}

/// Merges the signs of all texts, treating a container's current log as the continuation of its
/// previous one.
pub(super) fn merge_signs(all: Vec<(String, ObservedSigns)>) -> ObservedSigns {
    let (earlier, present): (Vec<_>, Vec<_>) =
        all.into_iter().partition(|(path, _)| is_previous(path));
    let mut merged = ObservedSigns::default();
    for (path, mut signs) in earlier {
        let container = container_of(&path);
        if let Some((_, later)) = present.iter().find(|(path, _)| container_of(path) == container) {
            signs.extend_silence(later);
        }
        merged.add(signs);
    }
    present.into_iter().for_each(|(_, current_signs)| merged.add(current_signs));
    merged
}

/// Sets the end time of each previous run's log to that of the current run.
pub(super) fn extend_previous_logs(logs: &mut [MemberLog]) {
    let path =
        |log: &MemberLog| log.log.last.as_ref().map(|last| last.quote.citation().path().to_owned());
    let ends = logs
        .iter()
        .filter_map(|log| Some((path(log).filter(|path| !is_previous(path))?, log.until?)));
    let ends: BTreeMap<String, _> =
        ends.map(|(path, until)| (container_of(&path), until)).collect();
    for log in logs {
        let end = path(log)
            .filter(|path| is_previous(path))
            .and_then(|path| ends.get(&container_of(&path)));
        log.until = end.copied().or(log.until);
    }
}
