//! The layout of etcd-triage's own bundles: a folder with the manifest at its top and
//! `nodes/NODE/…` below. An input may contain several.

use crate::{bundle::MANIFEST, text::split_at_folder};

/// Whether a file has the name of a bundle manifest.
pub fn is_manifest(path: &str) -> bool {
    path.rsplit('/').next() == Some(MANIFEST)
}

/// Returns the folder of a manifest's bundle: empty, or with a trailing `/`.
pub fn folder_of(manifest: &str) -> &str {
    manifest.strip_suffix(MANIFEST).unwrap_or_default()
}

/// Whether a path has the form that only `collect` writes: `nodes/NODE/KIND/FILE`.
pub fn is_collected(path: &str) -> bool {
    let below = split_at_folder(path, "nodes")
        .filter(|(top, _)| top.is_empty() || top.ends_with('/'))
        .map(|(_, below)| below);
    below.is_some_and(|below| below.bytes().filter(|byte| *byte == b'/').count() >= 2)
}

/// Whether `collect` saved a command's output at this path, and it is not a log. Nobody has pasted,
/// exported or commented on such a file.
pub fn is_command_output(path: &str) -> bool {
    let folder = path.rsplit('/').nth(1);
    matches!(folder, Some("etcdctl" | "host" | "http" | "metrics")) && is_collected(path)
}

/// Whether a path is that of a collected `/debug/vars`.
pub fn is_vars_response(path: &str) -> bool {
    response_name(path).is_some_and(|name| name.starts_with("vars") && name.ends_with(".json"))
}

/// Whether a path is that of a collected answer to a request for the v2 API.
pub fn is_v2_response(path: &str) -> bool {
    response_name(path).is_some_and(|name| name.starts_with("v2-"))
}

/// Whether a path is that of a collected answer of a peer URL.
pub fn is_peer_response(path: &str) -> bool {
    response_name(path).is_some_and(|name| name.starts_with("peer-"))
}

/// Returns the name of a file in the folder `history` of a node.
pub fn history_name(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once('/')?;
    (folder.ends_with("/history") && is_collected(path)).then_some(name)
}

/// Whether a path is that of a recorder's capture, in a bundle or in the recorder's own folder:
/// `captures/20261226T122800Z.txt`.
pub fn is_capture(path: &str) -> bool {
    let mut parts = path.rsplit('/');
    let time = parts.next().and_then(|name| name.get(..16)).unwrap_or_default();
    let shape = time.bytes().map(|byte| if byte.is_ascii_digit() { b'0' } else { byte });
    let is_timed = shape.eq(*b"00000000T000000Z");
    parts.next() == Some("captures") && (is_timed || parts.next() == Some("history"))
}

fn response_name(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once('/')?;
    (folder.ends_with("/http") && is_collected(path)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn collected_files_are_nested_deeper_than_hand_placed_ones() {
        assert!(
            is_collected("etcd-triage_a/nodes/a/etcdctl/version.txt")
                && is_collected("nodes/a/journal/etcd.log")
        );
        assert!(
            !is_collected("nodes/a/etcd.log")
                && !is_collected("my-nodes/a/b/c.log")
                && !is_collected("etcd.log")
        );
    }

    #[test]
    fn paths_in_a_manifest_are_below_its_own_folder() {
        assert!(is_manifest("manifest.json") && is_manifest("etcd-triage_a/manifest.json"));
        assert!(!is_manifest("a/manifest.json.txt") && !is_manifest("my-manifest.json"));
        assert_eq!((folder_of("manifest.json"), folder_of("a/b/manifest.json")), ("", "a/b/"));
    }
}
