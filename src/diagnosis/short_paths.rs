//! Short forms of cited paths, which fit into a column and still name only one file.

use std::collections::BTreeMap;

use super::CitedLine;

/// The short form of each path that a story cites first in a row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShortPaths(pub BTreeMap<String, ShortPath>);

/// A form of a path that `timeline --at` accepts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShortPath {
    /// Some parts of the path, or a label such as `f12`.
    pub text: String,
    /// The path that a label stands for, as the reader knows it.
    pub stands_for: Option<String>,
}

impl ShortPaths {
    /// Returns `PATH:LINE`, with the short form of the path if there is one.
    pub fn cite(&self, cited: &CitedLine) -> String {
        let path = self.0.get(&cited.path).map_or(&cited.path, |short| &short.text);
        format!("{path}:{}", cited.line)
    }
}
