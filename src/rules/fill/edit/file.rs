//! A file to edit, and the commands that make its change take effect and last.

use crate::{
    platform::shell_quote,
    text::{escape, is_masked},
    words::{Values, Words, fill},
};

/// The command after which systemd uses changed units.
pub(in crate::rules::fill) const RELOAD: &str = "systemctl daemon-reload";

/// The administrator's units. A file here replaces that of the same name in the folders below.
pub(super) const OWN_UNITS: &str = "/etc/systemd/system/";

/// The folders of units that an upgrade or a reboot replaces (`systemd.unit(5)`).
const REPLACED_UNITS: [&str; 3] =
    ["/usr/lib/systemd/system/", "/lib/systemd/system/", "/run/systemd/system/"];

/// The folders of other files that an upgrade or a reboot replaces.
const REPLACED_FILES: [&str; 5] = ["/run/", "/var/run/", "/lib/", "/usr/lib/", "/usr/share/"];

/// A file on a member's host.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct File {
    /// The path of the file that is changed.
    pub(super) path: String,
    /// That path, quoted for a shell.
    pub(super) word: String,
    /// The quoted path of the unit or drop-in from which it is copied first.
    original: Option<String>,
}

impl File {
    /// Returns the file in which a line of `path` is changed, if the path can be pasted.
    pub(super) fn of(path: &str) -> Option<Self> {
        let word = shell_quote(path).filter(|_| path.starts_with('/') && !is_masked(path))?;
        Some(match REPLACED_UNITS.iter().find_map(|folder| path.strip_prefix(*folder)) {
            Some(name) => {
                let path = format!("{OWN_UNITS}{name}");
                Self { word: shell_quote(&path)?, path, original: Some(word) }
            }
            None => Self { path: path.to_owned(), word, original: None },
        })
    }

    pub(super) fn is_copy(&self) -> bool {
        self.original.is_some()
    }

    /// Whether systemd reads the file only at a reload.
    pub(super) fn needs_reload(&self) -> bool {
        self.path.contains("/systemd/") || self.path == "/etc/fstab"
    }

    /// Returns the command that creates the file's folder, if it is one for drop-ins.
    pub(super) fn make_folder(&self) -> Option<String> {
        let (folder, _) = self.path.rsplit_once('/').filter(|(it, _)| it.ends_with(".d"))?;
        Some(format!("mkdir -p {}", shell_quote(folder)?))
    }

    /// Returns the commands that copy the original. They keep a copy that an earlier step has edited.
    pub(super) fn copy_commands(&self) -> Vec<String> {
        let Some(original) = &self.original else { return Vec::new() };
        let copy = format!("([ -e {0} ] || cp {original} {0})", self.word);
        self.make_folder().into_iter().chain([copy]).collect()
    }

    /// Returns the sentence for a file whose change would not last.
    pub(super) fn note(&self, words: &Words) -> Option<String> {
        if self.is_copy() {
            return Some(words.edit.copied.to_owned());
        }
        let values = Values::from([("file", escape(&self.path).to_string())]);
        let is_replaced = REPLACED_FILES.iter().any(|folder| self.path.starts_with(*folder));
        is_replaced.then(|| fill(words.edit.not_lasting, &values))
    }
}

/// Returns the command that opens files, the first of them at a line.
pub(super) fn editor(files: &[File], line: Option<u32>) -> String {
    let line = line.map(|line| format!(" +{line}")).unwrap_or_default();
    let words: Vec<&str> = files.iter().map(|file| file.word.as_str()).collect();
    format!("vi{line} {}", words.join(" "))
}
