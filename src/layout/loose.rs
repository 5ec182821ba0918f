//! Assigns hand-assembled files to nodes, based on node names in their paths.

use std::ops::Range;

/// Folders that contain one subfolder per node. Most collection scripts write `nodes/NODE/…`.
const NODE_FOLDERS: &[&str] = &["nodes", "hosts", "members"];

/// Returns the node that a file belongs to, based on its path.
pub fn node_of(path: &str) -> Option<&str> {
    let mut parts = path.split('/');
    parts.by_ref().find(|part| NODE_FOLDERS.contains(part))?;
    let node = parts.next()?;
    // `nodes/readme.txt` is a file, not a node.
    parts.next().map(|_| node)
}

/// Returns the member or host that a file belongs to, if its path contains exactly one of the known
/// names: `etcd-b.log`, `日志/10.0.0.2 (1).txt`.
pub fn named_in<'n>(path: &str, names: impl IntoIterator<Item = &'n str>) -> Option<&'n str> {
    let found: Vec<(&str, Vec<Range<usize>>)> =
        names.into_iter().map(|name| (name, whole_word_matches(path, name))).collect();
    // Ignore a match inside the match of a longer name, such as `etcd` in `etcd-b.log`.
    let within = |place: &Range<usize>| {
        let longer =
            found.iter().flat_map(|(_, places)| places).filter(|other| other.len() > place.len());
        longer.clone().any(|other| other.start <= place.start && place.end <= other.end)
    };
    let mut named = found.iter().filter(|(_, places)| places.iter().any(|place| !within(place)));
    named.next().filter(|_| named.next().is_none()).map(|(name, _)| *name)
}

/// Returns the ranges in which a name occurs in a path as a whole word: `etcd-1` does not match
/// `etcd-10.log`.
fn whole_word_matches(path: &str, name: &str) -> Vec<Range<usize>> {
    let is_edge = |c: Option<char>| !c.is_some_and(|c| c.is_ascii_alphanumeric());
    let is_whole_word = |at: usize| {
        let (before, behind) = (path.get(..at), path.get(at + name.len()..));
        is_edge(before.and_then(|text| text.chars().next_back()))
            && is_edge(behind.and_then(|text| text.chars().next()))
    };
    if name.len() < 2 || !path.contains(name) {
        Vec::new()
    } else {
        let all = path.match_indices(name).map(|(at, _)| at);
        all.filter(|at| is_whole_word(*at)).map(|at| at..at + name.len()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_known_name_in_a_path_identifies_the_node_and_two_do_not() {
        let names = ["etcd", "etcd-1", "etcd-10", "10.0.0.2", "m"];
        let named = |path| named_in(path, names);
        assert_eq!(named("logs/etcd-1.log"), Some("etcd-1"));
        assert_eq!(named("etcd-10 (2).txt"), Some("etcd-10"));
        assert_eq!(named("日志/messages-10.0.0.2.gz"), Some("10.0.0.2"));
        assert_eq!(named("etcd-1 to etcd-10.txt"), None);
        assert_eq!(named("etcd-100.log"), Some("etcd"));
        assert_eq!(named("m.log"), None, "one letter is no name");
        assert_eq!(named("110.0.0.21.log"), None);
    }

    #[test]
    fn a_folder_below_nodes_is_a_node_and_a_file_there_is_not() {
        assert_eq!(node_of("nodes/db-1/etcd.log"), Some("db-1"));
        assert_eq!(node_of("site/hosts/db-1/a/b.log"), Some("db-1"));
        assert_eq!(node_of("nodes/readme.txt"), None);
        assert_eq!(node_of("logs/etcd.log"), None);
    }
}
