//! Determines the host and tool version of single-host reports. The host comes from a hostname file, else from the logs, else from the name of the report's folder.

use std::collections::{BTreeMap, BTreeSet};

use super::Text;
use crate::{
    layout::{Form, host_of_report, is_hostname, report_of},
    text::Untrusted,
};

/// The hosts of reports, by folder.
pub(super) struct Reports(BTreeMap<String, Option<String>>);

/// The candidate names for a report's host.
#[derive(Default)]
struct Told {
    by_file: BTreeSet<String>,
    by_logs: BTreeSet<String>,
}

impl Reports {
    /// Determines the host of each report among the texts.
    pub(super) fn of<'a>(texts: impl Iterator<Item = (&'a str, &'a Text)> + Clone) -> Self {
        let folders = texts.clone().filter_map(|(path, _)| report_of(path)).map(|folder| (folder.to_owned(), Told::default()));
        let mut all: BTreeMap<String, Told> = folders.collect();
        for (path, text) in texts {
            let Some((folder, told)) =
                all.iter_mut().filter(|(folder, _)| path.starts_with(*folder)).max_by_key(|(f, _)| f.len())
            else {
                continue;
            };
            if is_hostname(path) {
                told.by_file.extend(text.told.first().filter(|name| is_name(name.raw())).map(|name| name.raw().to_owned()));
            }
            // Use only the report's own files: pod logs of other nodes may be next to them.
            if report_of(path) == Some(folder) {
                let named = text.extract.logbook.logs().filter_map(|(writer, _)| writer.host.as_ref());
                told.by_logs.extend(named.map(|host| host.raw().to_owned()));
            }
        }
        let host = |(folder, told): (String, Told)| {
            // Several names are ambiguous: other hosts may have forwarded their logs here.
            let only = |names: &BTreeSet<String>| names.first().filter(|_| names.len() == 1).cloned();
            let host = only(&told.by_file).or_else(|| only(&told.by_logs));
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
    !word.is_empty() && word.len() <= 253 && word.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'-' | b'.' | b'_'))
}

/// Returns the version of the tool that made the bundle, if all files that record it agree.
pub(super) fn version<'a>(form: &Form, texts: impl Iterator<Item = (&'a str, &'a Text)>) -> Option<Untrusted> {
    let told = texts.flat_map(|(path, text)| text.told.iter().filter_map(move |line| form.version_in(path, line.raw())));
    let versions: BTreeSet<&str> = told.collect();
    versions.first().filter(|_| versions.len() == 1).map(|version| (*version).into())
}
