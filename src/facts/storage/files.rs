//! etcd's own files in the evidence, and the place of each in a data directory.

use std::sync::Arc;

use crate::{
    parse::figures::FileFigures,
    storage::figures::{FileKind, SUFFIX},
    text::Untrusted,
};

/// The purpose of a file, by its kind and its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileRole {
    /// A database outside a data directory, or a file that is named like one.
    Backup,
    /// A member's `snap/db`.
    Database,
    /// `snap/INDEX.snap.db`, which a member received from its leader.
    ReceivedDatabase,
    /// A file of the WAL.
    Wal,
    /// A `.snap` file.
    RaftSnapshot,
    /// A file in a data directory that etcd does not read: a spare, a copy from before a repair, or
    /// an unfinished defragmentation.
    Leftover,
}

/// One of etcd's files.
#[derive(Clone, Debug)]
pub struct DataFile {
    /// Its name, without folders. A file that was given alone is called `input`.
    pub name: Untrusted,
    /// The folder that holds `snap` and `wal`, as cited; for a backup, the folder that holds it.
    pub folder: Untrusted,
    /// The host on which it was collected, if the layout tells.
    pub node: Option<Untrusted>,
    /// The name that the operator gave with `--snapshot`. In a bundle, names have only ASCII.
    pub given_name: Option<Untrusted>,
    /// Its purpose.
    pub role: FileRole,
    /// Its figures.
    pub figures: Arc<FileFigures>,
}

impl DataFile {
    pub(in crate::facts) fn new(figures: &Arc<FileFigures>, node: Option<&str>) -> Self {
        let path = figures.header.quote.citation().path();
        let path = path.strip_suffix(SUFFIX).unwrap_or(path);
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        let (above, parent_name) = parent.rsplit_once('/').unwrap_or(("", parent));
        let is_in_data_dir = matches!(parent_name, "snap" | "wal");
        let role = role_of(figures.header.value.kind, name, is_in_data_dir);
        let folder = if is_in_data_dir && role != FileRole::Backup { above } else { parent };
        Self {
            name: name.into(),
            given_name: None,
            folder: folder.into(),
            node: node.map(Untrusted::from),
            role,
            figures: figures.clone(),
        }
    }

    /// Returns its name for a sentence, unless it was given alone and so has none.
    pub fn shown_name(&self) -> Option<&Untrusted> {
        self.given_name.as_ref().or(Some(&self.name).filter(|name| name.raw() != "input"))
    }

    /// Takes the name of the backup that it describes, if the bundle could not keep that name.
    pub(in crate::facts) fn named_by(mut self, backups: &[crate::facts::NamedBackup]) -> Self {
        /// The longest name of a file on Linux.
        const NAME_MAX: usize = 255;
        let own = backups.iter().find(|it| it.figures == self.path());
        let name = own.and_then(|it| it.path.raw().rsplit('/').next());
        self.given_name =
            name.filter(|it| !it.is_ascii() && it.len() <= NAME_MAX).map(Untrusted::from);
        self
    }

    /// Whether it was read to its end.
    pub fn is_read(&self) -> bool {
        self.figures.is_complete && self.figures.header.value.unread.is_none()
    }

    /// Returns the path by which the file is cited.
    pub fn path(&self) -> &str {
        self.figures.header.quote.citation().path()
    }
}

fn role_of(kind: FileKind, name: &str, is_in_data_dir: bool) -> FileRole {
    let is_leftover =
        name.ends_with(".tmp") || name.ends_with(".broken") || name.starts_with("db.tmp");
    match kind {
        _ if is_in_data_dir && is_leftover => FileRole::Leftover,
        _ if is_in_data_dir && name == "db" => FileRole::Database,
        _ if is_in_data_dir && name.ends_with(".snap.db") => FileRole::ReceivedDatabase,
        FileKind::Wal => FileRole::Wal,
        FileKind::RaftSnapshot => FileRole::RaftSnapshot,
        FileKind::Database | FileKind::Empty | FileKind::Text | FileKind::Other => FileRole::Backup,
    }
}
