//! Shortens a citation for the column beside a line of evidence.

use unicode_width::UnicodeWidthStr;

use super::wrap;
use crate::{
    diagnosis::{Diagnosis, Evidence},
    text::{Untrusted, escape},
};

/// Maximum display width of a path, and of the name of an input.
const MAX_PATH_COLUMNS: usize = 28;

/// Formats the path and line number for display next to the member's name.
pub(super) fn place(diagnosis: &Diagnosis, shown: &Evidence, member: Option<&Untrusted>) -> String {
    let place = shown.quote.citation();
    let path = match diagnosis.input.names.split(place.path()) {
        Some((input, "")) => short_path(input, None),
        // The folder of a node says whose line it is.
        Some((input, rest)) if !rest.contains("nodes/") => {
            format!("{}/{}", short_path(input, None), short_path(rest, member))
        }
        _ => short_path(place.path(), member),
    };
    format!("{path}:{}", place.line())
}

/// Shortens a path for display next to its member's name. Removes the common folders and the
/// member's folder, and limits it to about a third of the screen.
fn short_path(path: &str, member: Option<&Untrusted>) -> String {
    let path = escape(path).to_string();
    let path = path.rsplit_once("nodes/").map_or(path.as_str(), |(_, rest)| rest);
    let of_member = member.and_then(|key| path.strip_prefix(key.raw())?.strip_prefix('/'));
    let mut rest = of_member.unwrap_or(path);
    if rest.width() <= MAX_PATH_COLUMNS {
        return rest.to_owned();
    }
    while rest.width() > MAX_PATH_COLUMNS {
        match rest.split_once('/') {
            Some((_, inner)) => rest = inner,
            None => return wrap::cut(rest, MAX_PATH_COLUMNS),
        }
    }
    if rest.contains('/') { format!("…/{rest}") } else { rest.to_owned() }
}

#[test]
fn a_short_path_omits_the_common_folders_and_the_member() {
    assert_eq!(short_path("nodes/db-1/metrics-2.txt", None), "db-1/metrics-2.txt");
    assert_eq!(short_path("3/nodes/db-1/health.txt", Some(&"db-1".into())), "health.txt");
    let long = "nodes/db-1/host/proc/sys/kernel/something/long.txt";
    assert_eq!(short_path(long, Some(&"db-1".into())), "…/kernel/something/long.txt");
}
