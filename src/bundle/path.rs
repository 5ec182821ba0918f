//! Normalizes the paths inside a bundle: relative, separated by `/`, and without the common top
//! folder.

use super::limits::Limits;
use crate::text::escape;

/// Maximum number of characters of a path that is mentioned in a message about another entry.
const MAX_DISPLAY_CHARS: usize = 200;

/// Formats a path for a message: escaped, and truncated if it is very long.
pub(super) fn display_path(path: &str) -> String {
    // A string never has more characters than bytes.
    if path.len() <= MAX_DISPLAY_CHARS {
        return escape(path).to_string();
    }
    match path.char_indices().nth(MAX_DISPLAY_CHARS) {
        Some((cut, _)) => format!("{}…", escape(path.get(..cut).unwrap_or_default())),
        None => escape(path).to_string(),
    }
}

/// Converts an entry's raw path to a normalized relative path, or returns the reason to reject it.
pub(super) fn normalise(raw: &[u8], limits: &Limits) -> Result<String, &'static str> {
    if raw.len() > limits.path_bytes {
        return Err("its path is too long");
    }
    if raw.starts_with(b"/") {
        return Err("its path is absolute");
    }
    let mut path = String::with_capacity(raw.len());
    for part in String::from_utf8_lossy(raw).split('/') {
        match part {
            "" | "." => {}
            ".." => return Err("its path leads out of the bundle"),
            part if path.is_empty() => path.push_str(part),
            part => {
                path.push('/');
                path.push_str(part);
            }
        }
    }
    if path.is_empty() { Err("its path is empty") } else { Ok(path) }
}

/// Returns the top folder shared by all paths, unless it is `nodes`, which is part of the bundle
/// layout.
pub(super) fn common_top<'a>(mut paths: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let (top, _) = paths.next()?.split_once('/')?;
    let shared = paths.all(|path| path.split_once('/').is_some_and(|(first, _)| first == top));
    (shared && top != "nodes").then_some(top)
}

/// Whether a path is that of a file which a tool keeps for its own use, and which never holds
/// evidence of etcd.
pub(super) fn is_housekeeping(path: &str) -> bool {
    const FOLDERS: &[&str] = &[".git", ".hg", ".svn", "__MACOSX", "__pycache__"];
    // File managers, and the login records in any copy of `/var/log`.
    const NAMES: &[&str] =
        &[".DS_Store", "Thumbs.db", "wtmp", "btmp", "utmp", "lastlog", "faillog", "tallylog"];
    let (folders, name) = path.rsplit_once('/').unwrap_or(("", path));
    let is_named = |known: &&str| {
        name.strip_prefix(known).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '-']))
    };
    // macOS stores a file's attributes in `._NAME`.
    folders.split('/').any(|folder| FOLDERS.contains(&folder))
        || NAMES.iter().any(is_named)
        || name.starts_with("._")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_that_leave_the_bundle_are_refused() {
        let limits = Limits::default();
        assert_eq!(normalise(b"./a//b/./c.txt", &limits).as_deref(), Ok("a/b/c.txt"));
        for bad in [&b"/etc/passwd"[..], b"a/../../b", b"", b"./", b"../x"] {
            assert!(normalise(bad, &limits).is_err(), "{bad:?}");
        }
        assert!(normalise(&[b'a'; 5000], &limits).is_err());
    }

    #[test]
    fn one_folder_around_everything_is_the_top_unless_it_is_nodes() {
        assert_eq!(common_top(["x/a", "x/b/c"].into_iter()), Some("x"));
        assert_eq!(common_top(["nodes/a/1", "nodes/b/2"].into_iter()), None);
        assert_eq!(common_top(["x/a", "b"].into_iter()), None);
        assert_eq!(common_top(["x/a", "xy/b"].into_iter()), None);
    }
}
