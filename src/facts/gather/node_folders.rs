//! Groups the texts of bundles by the folder of their node, which one collection wrote on one host.

use std::collections::BTreeMap;

use crate::{
    bundle::{Quote, Row},
    facts::times::Text,
    parse::{
        extract::{Extract, Passage},
        host::instance::{Description, InstanceFile},
        manifest::ParsedManifest,
    },
    text::split_at_folder,
};

/// The texts in `nodes/NODE/` of one bundle.
pub(super) struct NodeFolder<'t> {
    /// The path of the folder, with a slash at its end.
    pub path: &'t str,
    /// The host.
    pub node: &'t str,
    /// The texts by their paths below the folder.
    pub texts: BTreeMap<&'t str, &'t Extract>,
    /// The manifest of the bundle, and the path of the folder in it.
    manifest: Option<(&'t ParsedManifest, &'t str)>,
}

/// Splits a path into the folder of its bundle, that of its node, and the path below that.
pub(super) fn split(path: &str) -> Option<(&str, &str, &str)> {
    let (top, rest) = split_at_folder(path, "nodes")?;
    let (_, below) = rest.split_once('/').filter(|_| top.is_empty() || top.ends_with('/'))?;
    Some((top, path.strip_suffix(below)?, below))
}

/// Returns the folder of the bundle that a manifest describes, with a slash at its end.
pub(super) fn top_of(manifest: &str) -> &str {
    manifest.trim_end_matches(|c| c != '/')
}

/// Returns all folders of nodes, sorted by path.
pub(super) fn all(texts: &[Text]) -> Vec<NodeFolder<'_>> {
    let manifests: BTreeMap<&str, &ParsedManifest> = texts
        .iter()
        .filter_map(|(path, _, extract)| Some((top_of(path), extract.planned.as_deref()?)))
        .collect();
    let mut folders: BTreeMap<&str, NodeFolder<'_>> = BTreeMap::new();
    for (path, node, extract) in texts {
        let Some(((top, path, below), node)) = split(path).zip(node.as_deref()) else { continue };
        let manifest = manifests.get(top).copied().zip(path.strip_prefix(top));
        let new = || NodeFolder { path, node, texts: BTreeMap::new(), manifest };
        folders.entry(path).or_insert_with(new).texts.insert(below, extract);
    }
    folders.into_values().collect()
}

impl<'t> NodeFolder<'t> {
    /// Yields the passages of one file.
    pub(super) fn passages(&self, below: &str) -> impl Iterator<Item = &'t Passage> + use<'t> {
        self.texts.get(below).copied().into_iter().flat_map(|extract| &extract.passages)
    }

    /// Returns the description of the etcd that the collection chose. Bundles before 0.3 lack it.
    pub(super) fn description(&self) -> Option<&'t Description> {
        match self.texts.get("host/instance.txt")?.instance.as_deref()? {
            InstanceFile::Description(description) => Some(description),
            _ => None,
        }
    }

    /// Returns the first row of the manifest whose path below the folder starts with `start`, and
    /// its line.
    pub(super) fn row(&self, start: &str) -> Option<(&'t Row, &'t Quote)> {
        let (planned, folder) = self.manifest?;
        let start = format!("{folder}{start}");
        let row = planned.manifest.rows.iter().find(|row| row.path.starts_with(&start))?;
        let command = planned.commands.iter().find(|command| command.file.raw() == row.path)?;
        Some((row, &command.quote))
    }

    /// Whether the operator gave a setting by a flag.
    pub(super) fn is_given(&self, setting: &str) -> bool {
        self.has_source(setting, " (flag)")
    }

    /// Whether nothing on the host named a client URL, so that the collection tried etcd's default.
    pub(super) fn has_guessed_endpoint(&self) -> bool {
        self.has_source("endpoints", " (etcd's default)")
    }

    /// Whether the manifest has this source for a setting. It lists those of a host that was
    /// reached by ssh behind its name.
    fn has_source(&self, setting: &str, source: &str) -> bool {
        let starts = [format!("{setting}: "), format!("{}: {setting}: ", self.node)];
        let mut found = self.manifest.iter().flat_map(|(planned, _)| &planned.manifest.found);
        found.any(|it| it.ends_with(source) && starts.iter().any(|start| it.starts_with(start)))
    }
}
