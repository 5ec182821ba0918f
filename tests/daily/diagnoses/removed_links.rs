//! Tests what is claimed of the links to a member that was removed.

use etcd_triage::diagnosis::Subject;

use super::other_members::Bundle;

const LOG: &str = r#"{"level":"info","ts":"2026-03-09T10:29:00.100Z","msg":"added member","local-member-id":"1d01e4","added-peer-id":"9c44d1","added-peer-peer-urls":["https://10.0.0.9:2380"]}
{"level":"info","ts":"2026-03-09T10:29:30.100Z","msg":"removed member","local-member-id":"1d01e4","removed-remote-peer-id":"9c44d1"}
{"level":"warn","ts":"2026-03-09T10:29:30.200Z","msg":"peer became inactive (message send to peer failed)","peer-id":"9c44d1","error":"failed to read 9c44d1 on stream Message (context canceled)"}
"#;

#[test]
fn the_link_to_a_removed_member_is_not_called_down() {
    let bundle = Bundle::new(&[1, 2, 3]).with("journal/etcd.log", "journalctl -u etcd", LOG);
    let link = Subject::Link { from: "m1".into(), to: "9c44d1".into() };
    assert!(bundle.diagnose().claims.state_of(&link).is_none());
}
