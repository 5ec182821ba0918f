//! Determines the host and tool version of single-host reports. The host comes from a hostname
//! file or Talos's resources, else from the logs, else from the name of the report's folder.

use std::collections::{BTreeMap, BTreeSet};

use super::Text;
use crate::{
    layout::{BundleFormat, host_of_report, host_report_root, is_hostname_file, talos_node},
    parse::tool_output::{TalosMember, ToolOutput},
    text::Untrusted,
};

/// The hosts of reports, by folder.
pub(super) struct Reports(BTreeMap<String, Option<String>>);

/// The candidate names for a report's host.
#[derive(Default)]
struct HostCandidates {
    by_file: BTreeSet<String>,
    by_logs: BTreeSet<String>,
    by_talos_folder: Option<String>,
}

impl Reports {
    /// Determines the host of each report among the texts.
    pub(super) fn from_texts<'a>(texts: impl Iterator<Item = (&'a str, &'a Text)> + Clone) -> Self {
        let folders = texts
            .clone()
            .filter_map(|(path, _)| host_report_root(path))
            .map(|folder| (folder.to_owned(), HostCandidates::default()));
        let mut all: BTreeMap<String, HostCandidates> = folders.collect();
        for (path, text) in texts {
            let Some((folder, candidates)) = all
                .iter_mut()
                .filter(|(folder, _)| path.starts_with(*folder))
                .max_by_key(|(f, _)| f.len())
            else {
                continue;
            };
            if is_hostname_file(path) {
                candidates.by_file.extend(
                    text.identity_lines
                        .first()
                        .filter(|name| is_name(name.raw()))
                        .map(|name| name.raw().to_owned()),
                );
            }
            for output in text.extract.passages.iter().flat_map(|passage| &passage.screens) {
                if let ToolOutput::TalosMember(TalosMember::Named(name, _)) = &output.value {
                    candidates.by_file.insert(name.raw().to_owned());
                }
            }
            if let Some(node) = talos_node(path) {
                candidates.by_talos_folder = Some(node.to_owned());
            }
            // Use only the report's own files: pod logs of other nodes may be next to them.
            if host_report_root(path) == Some(folder) {
                let named =
                    text.extract.logbook.logs().filter_map(|(writer, _)| writer.host.as_ref());
                candidates.by_logs.extend(named.map(|host| host.raw().to_owned()));
            }
        }
        let host = |(folder, candidates): (String, HostCandidates)| {
            // Several names are ambiguous: other hosts may have forwarded their logs here.
            let only =
                |names: &BTreeSet<String>| names.first().filter(|_| names.len() == 1).cloned();
            let host = only(&candidates.by_file).or_else(|| only(&candidates.by_logs));
            let host = host.or(candidates.by_talos_folder);
            let host = host.or_else(|| host_of_report(&folder).map(str::to_owned));
            (folder, host)
        };
        Self(all.into_iter().map(host).collect())
    }

    /// Returns the host of the report that contains a file.
    pub(super) fn host_of(&self, path: &str) -> Option<&str> {
        let folders = self.0.iter().filter(|(folder, _)| path.starts_with(*folder));
        folders.max_by_key(|(folder, _)| folder.len())?.1.as_deref()
    }
}

/// Whether a word is a valid host name. Rejects shell error messages.
fn is_name(word: &str) -> bool {
    !word.is_empty()
        && word.len() <= 253
        && word.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'.' | b'_'))
}

/// Returns the version of the tool that made the bundle, if all files that record it agree.
pub(super) fn version<'a>(
    form: &BundleFormat,
    texts: impl Iterator<Item = (&'a str, &'a Text)>,
) -> Option<Untrusted> {
    let found = texts.flat_map(|(path, text)| {
        text.identity_lines.iter().filter_map(move |line| form.version_in(path, line.raw()))
    });
    let versions: BTreeSet<&str> = found.collect();
    versions.first().filter(|_| versions.len() == 1).map(|version| (*version).into())
}
