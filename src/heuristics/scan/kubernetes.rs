//! Tells the lines and objects of Kubernetes from those of etcd. k3s and its relatives run both under
//! one name, which is also in every path of the node.

use crate::{
    catalog::{has_etcd_format, is_about_etcd_itself},
    haystack::Haystack,
    line::date_prefix::starts_with_klog_date,
};

/// Whether a normalized record that names a program with etcd inside is about another of its parts,
/// such as the kubelet.
pub(crate) fn is_of_other_part(line: Haystack<'_>) -> bool {
    /// The folder in which k3s and RKE2 keep etcd's data.
    const DATA: &str = "/server/db";
    let concerns_etcd =
        || is_about_etcd_itself(line) || has_etcd_format(line) || line.contains(DATA);
    (is_survived_record(line) || is_ignored_setting(line)) && !concerns_etcd()
}

/// Whether a record is from klog or logrus, which etcd does not use, and its process goes on. A
/// fatal error of any part ends etcd too.
fn is_survived_record(line: Haystack<'_>) -> bool {
    /// The pieces up to the level, behind a journal's header as text or in JSON.
    const HEADER_PIECES: usize = 10;
    let is_fatal = |rest: &str| match rest.strip_prefix("level=") {
        Some(level) => Some(level.starts_with("fatal") || level.starts_with("panic")),
        None => starts_with_klog_date(rest.as_bytes()).then(|| rest.starts_with('f')),
    };
    let rests = std::iter::successors(Some(&*line), |&rest| Some(rest.split_once([' ', '"'])?.1));
    rests.take(HEADER_PIECES).find_map(is_fatal) == Some(false)
}

/// Whether systemd skips a line of a unit, and loads the rest.
fn is_ignored_setting(line: Haystack<'_>) -> bool {
    line.contains("systemd") && line.contains(", ignoring")
}

/// Returns the messages about etcd in a normalized line with several Kubernetes objects, or `None`
/// for any other line. Their specifications report nothing, and a pattern could match across them.
pub(super) fn messages_of_objects(line: &str) -> Option<String> {
    const FIRST_KEYS: [&str; 4] = ["apiversion\"", "items\"", "kind\"", "metadata\""];
    let keys = line.strip_prefix('[').unwrap_or(line).strip_prefix("{\"")?;
    let is_list = FIRST_KEYS.iter().any(|key| keys.starts_with(key))
        && line.matches("\"metadata\":{").nth(1).is_some();
    is_list.then(|| {
        let rests = line.split("\"message\":\"").skip(1);
        let messages = rests.filter_map(|rest| rest.split("\",\"").next()?.split("\"}").next());
        messages.filter(|it| is_about_etcd_itself((*it).into())).collect::<Vec<_>>().join(". ")
    })
}
