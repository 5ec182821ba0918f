//! Chooses where to write a bundle: the given folder or file, stdout for `-`, or else the first
//! folder with free space.

#![expect(
    clippy::disallowed_methods,
    reason = "folders for the bundle are looked at here, and TMPDIR is read"
)]

use std::{
    env,
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

use crate::{
    bundle::ArchiveFormat,
    collect::{ByteBudget, Target, bundle_name},
    text::escape_path,
};

/// The location of the bundle and the space available there.
pub(super) struct Place {
    /// The archive's location. For a bundle sent to stdout, this is the temporary file in which it
    /// is built.
    pub target: Target,
    /// The limit on how much may be written there.
    pub room: ByteBudget,
    /// Whether the bundle goes to stdout.
    pub to_stdout: bool,
    /// A message for the user about the chosen location.
    pub note: Option<String>,
}

/// The reason why no location could be chosen.
pub(super) enum PlaceError {
    /// An argument is invalid.
    Usage(String),
    /// There is not enough free space.
    NoSpace(String),
}

/// Advice for when no disk has enough free space.
const NO_SPACE_HINT: &str = "choose another location with -o, or stream the bundle to another disk: etcd-triage collect -o - >/mnt/usb/bundle.tar.gz";

/// Chooses the location for the bundle of `host`, given the value of `--output`.
pub(super) fn choose(output: Option<&Path>, host: &str) -> Result<Place, PlaceError> {
    let name = bundle_name(host);
    match output {
        Some(path) if path == Path::new("-") => {
            if io::stdout().is_terminal() {
                return Err(PlaceError::Usage(
                    "the bundle is binary and cannot be written to a terminal: redirect standard output to a file or a pipe".to_owned(),
                ));
            }
            let folders = temporary_folders().chain([PathBuf::from("/dev/shm")]);
            first_with_free_space(folders, &name).map(|place| Place {
                to_stdout: true,
                note: None,
                ..place
            })
        }
        Some(path) if path.is_dir() => {
            in_folder(Target::with_unused_name(path, &name, ArchiveFormat::TarGz))
        }
        Some(path) => in_folder(target_for_file(path).map_err(PlaceError::Usage)?),
        None => {
            let here = [PathBuf::from(".")].into_iter().chain(temporary_folders());
            let place = first_with_free_space(here, &name)?;
            let is_here = place.target.folder == Path::new(".");
            let note = (!is_here).then(|| {
                format!(
                    "the current folder is full or not writable: writing the bundle to {}",
                    escape_path(&place.target.folder)
                )
            });
            Ok(Place { note, ..place })
        }
    }
}

fn in_folder(target: Target) -> Result<Place, PlaceError> {
    match ByteBudget::in_folder(&target.folder) {
        Some(room) => Ok(Place { target, room, to_stdout: false, note: None }),
        None => Err(PlaceError::NoSpace(format!(
            "cannot write {}: its disk is nearly full, and some of it must stay free; {NO_SPACE_HINT}",
            escape_path(&target.path())
        ))),
    }
}

fn first_with_free_space(
    folders: impl Iterator<Item = PathBuf>,
    name: &str,
) -> Result<Place, PlaceError> {
    let mut usable = folders.filter(|folder| {
        folder.is_dir() && rustix::fs::access(folder, rustix::fs::Access::WRITE_OK).is_ok()
    });
    let place = usable.find_map(|folder| {
        let room = ByteBudget::in_folder(&folder)?;
        Some(Place {
            target: Target::with_unused_name(&folder, name, ArchiveFormat::TarGz),
            room,
            to_stdout: false,
            note: None,
        })
    });
    place.ok_or_else(|| {
        PlaceError::NoSpace(format!(
            "neither the current folder nor a temporary folder is writable and has enough space; \
             {NO_SPACE_HINT}"
        ))
    })
}

/// Returns the folders for temporary files, disk-backed ones first.
pub(super) fn temporary_folders() -> impl Iterator<Item = PathBuf> {
    let tmpdir = env::var_os("TMPDIR").map(PathBuf::from).filter(|folder| folder.is_absolute());
    tmpdir.into_iter().chain(["/var/tmp", "/tmp"].map(PathBuf::from))
}

/// Returns the target for an explicit file name. The file must be new, have an archive extension
/// and be in an existing folder.
fn target_for_file(output: &Path) -> Result<Target, String> {
    let name = output.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let form = [ArchiveFormat::TarGz, ArchiveFormat::Zip]
        .into_iter()
        .find(|form| name.ends_with(form.extension()) && name.len() > form.extension().len());
    let Some(form) = form else {
        return Err(format!(
            "{} is not a folder, and does not end with .tar.gz or .zip",
            escape_path(output)
        ));
    };
    let folder =
        output.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    if !folder.is_dir() {
        return Err(format!("there is no folder {}", escape_path(folder)));
    }
    if output.exists() {
        return Err(format!("{} already exists: choose another file name", escape_path(output)));
    }
    let name = name.strip_suffix(form.extension()).unwrap_or(&name).to_owned();
    Ok(Target { folder: folder.to_owned(), name, form })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bundle_never_overwrites_a_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("c.tar.gz");
        assert!(target_for_file(&path).is_ok());
        std::fs::write(&path, "evidence").unwrap();
        assert!(
            target_for_file(&path).is_err_and(
                |why| why.ends_with("c.tar.gz already exists: choose another file name")
            )
        );
        let Ok(place) = choose(Some(folder.path()), "db-1") else { panic!("the folder has room") };
        assert!(!place.target.path().exists());
    }
}
