//! Tests of the message catalog and its parser.

use std::borrow::Cow;

use super::*;

#[path = "../../../build/wordings.rs"]
mod rows;

/// The number of wordings that have no real sample line and are known only from etcd's source.
/// Update it when a sample or a wording is added.
const WITHOUT_SAMPLE: usize = 670;

#[test]
fn a_truncated_line_matches_with_the_captures_so_far() {
    let found = |text: &'static str| {
        find_text(text).map(|hit| (hit.message.id.as_str(), hit.get("error").map(str::to_owned)))
    };
    let whole = r#"rejected connection from "10.0.0.9:5" (error "remote error: tls: bad certificate", ServerName "")"#;
    let id = found(whole).unwrap().0;
    for (end, error) in [
        ("bad", "remote error: tls: bad"),
        ("certificate", "remote error: tls: bad certificate"),
        ("\", S", "remote error: tls: bad certificate"),
    ] {
        let cut = whole.get(..whole.find(end).unwrap() + end.len()).unwrap();
        assert_eq!(found(cut), Some((id, Some(error.to_owned()))), "{cut}");
    }
    for (cut, id) in [
        (
            "failed to send out heartbeat on time (exceeded the 100ms timeout for 288.9186>",
            "heartbeat-late",
        ),
        (
            "health check for peer 8bf79e32ed35eb7e could not connect: dial tcp 10.0.0.2:2380: connect: connection ref...",
            "peer-unreachable",
        ),
    ] {
        assert_eq!(found(cut).map(|found| found.0), Some(id), "{cut}");
    }
    // This line is not truncated: the final `>` is part of its text.
    let whole = r#"request "header:<ID:9 > put:<key:\"a\" >" with result "size:18" took too long (152.3ms) <now>"#;
    assert_eq!(found(whole), None);
    // Nothing shows that these are truncated. They may be wordings of another release.
    for other in [
        "sync duration of 1.3s",
        "sync duration of 1.352372352s, expected nothing",
        r#"rejected connection from "10.0.0.9:5""#,
    ] {
        assert_eq!(found(other), None, "{other}");
    }
}

#[test]
fn a_wording_matches_any_placeholder_values() {
    for (message, wording) in
        all().flat_map(|message| message.wordings.iter().map(move |wording| (message, wording)))
    {
        if wording.form == Form::Zap {
            continue;
        }
        let mut pieces = wording.text.split('{');
        let mut text = pieces.next().unwrap().to_owned();
        for piece in pieces {
            text.push_str("x7");
            text.push_str(piece.split_once('}').unwrap().1);
        }
        // A wording with more literal text may match too.
        let found = find_text(&text)
            .unwrap_or_else(|| panic!("{}: nothing is found in {text}", message.id));
        assert!(
            found.message.id == message.id || found.wording.text.len() >= wording.text.len(),
            "{text}: {}",
            found.message.id
        );
    }
}

/// Returns the errors that the build reports for catalog files with these texts.
fn build_errors(texts: &[&str]) -> Vec<String> {
    let files: Vec<_> = texts
        .iter()
        .enumerate()
        .map(|(place, text)| (format!("{place}.txt"), (*text).to_owned()))
        .collect();
    rows::constants(&files).1
}

#[test]
fn a_row_becomes_a_constant_and_needs_no_escapes() {
    let text = r#"# A subject.

[disk-gone] fault, fatal
The disk is gone.
# On Windows.
zap   3.4+     disk "{name}\" gone | error has " a \"b\"" | error={why}
               > {"msg":"disk \"a\" gone"}
text  2.1-3.4  the disk {} is gone | really
text  kernel   [disk] is gone
"#;
    let (code, errors) = rows::constants(&[("disk.txt".to_owned(), text.to_owned())]);
    assert_eq!(errors, [""; 0]);
    let wanted = r#"&[
Message { id: crate::catalog::msg::DISK_GONE, class: Class::Fault, fatal: true, means: "The disk is gone.", wordings: &[
Wording { form: Form::Zap, text: "disk \"{name}\\\" gone", needs: &[("error", " a \\\"b\\\"")], fields: &[("why", "error")], since: "3.4", until: "HEAD", sample: "{\"msg\":\"disk \\\"a\\\" gone\"}" },
Wording { form: Form::Text, text: "the disk {} is gone | really", needs: &[], fields: &[], since: "2.1", until: "3.4", sample: "" },
Wording { form: Form::Text, text: "[disk] is gone", needs: &[], fields: &[], since: "kernel", until: "HEAD", sample: "" },
] },
]
"#;
    assert_eq!(code, wanted);
}

#[test]
fn a_sign_line_turns_wordings_into_rows_of_texts() {
    let text = r#"[disk-gone] fault
The disk is gone.
sign  disk-lost proves
zap   3.4+     disk is gone | error={error}
zap   3.4+     failed to start | error has "no disk"
text  2.1-3.4  {name} lost its disk ({})
text  kernel   disk was reset
               > sda: disk was reset
               sign disk-lost suggests, disk-slow points
text  2.0      disk trouble
               sign none
"#;
    let files = [("disk.txt".to_owned(), text.to_owned())];
    let generated: Vec<String> = rows::sign_texts(&files)
        .iter()
        .map(|row| format!("{}:{} {}", row.path, row.line, row.cells.join("|")))
        .collect();
    let expected = [
        "disk.txt:4 disk-lost|proves|etcd|disk is gone",
        "disk.txt:6 disk-lost|proves|etcd|{} lost its disk ({})",
        "disk.txt:7 disk-lost|suggests|kernel|disk was reset",
        "disk.txt:7 disk-slow|points|kernel|disk was reset",
    ];
    assert_eq!(generated, expected);
}

#[test]
fn an_invalid_row_is_reported_with_its_line_number() {
    const HEAD: &str = "[disk-gone] fault\nThe disk is gone.\n";
    for (text, expected) in [
        ("text 3.4+ the disk is gone", "0.txt:1: a message begins with"),
        ("[Disk] fault\nGone.\ntext 3.4+ the disk is gone", "0.txt:1: `Disk` is no name"),
        (
            "\n[disk] bad\nGone.\ntext 3.4+ the disk is gone",
            "0.txt:2: `bad` is no class: take one of fault, ",
        ),
        (
            "[disk] fault\ntext 3.4+ the disk is gone",
            "0.txt:1: the line below `[disk]` says what it means",
        ),
        (HEAD, "0.txt:1: `disk-gone` has no wording"),
    ] {
        let error = build_errors(&[text]);
        assert!(
            error.len() == 1 && error.iter().all(|said| said.starts_with(expected)),
            "{text}: {error:?}"
        );
    }
    for (row, expected) in [
        ("text 3.4+", "a wording is `text` or `zap`, its versions, and its words"),
        ("txt 3.4+ the disk is gone", "a wording begins with `text` or `zap`, not with `txt`"),
        ("text 3.4-2.1 the disk is gone", "`3.4-2.1` is neither versions"),
        ("text systmed the disk is gone", "`systmed` is neither versions"),
        ("text 3.4+ the disk {name is gone", "`{name is gone` is not closed"),
        ("text 3.4+ the disk {Name} is gone", "`{Name}` is no name"),
        ("text 3.4+ the disk {name} is {name}", "`{name}` stands there twice"),
        ("text 3.4+ the disk {name}{}", "nothing stands between two holes"),
        ("text 3.4+ disk {name}", "`disk {name}` has too few words"),
        ("zap 3.4+ the disk {name} is gone | name={name}", "`{name}` stands there twice"),
        ("zap 3.4+ the disk is gone | error=name", "`error=name` is neither"),
        ("sign disk-lost", "write `sign NAME DEGREE` or `sign none`"),
        ("sign disk-lost proves\nsign disk-slow points", "a second `sign` line"),
        (
            "zap 3.4+ failed to start | error has \"disk\"\nsign disk-lost proves",
            "a wording with a condition has no sign",
        ),
        ("> a line", "a sample stands below its wording"),
        ("text 3.4+ the disk is gone\n> a line\n> a line", "a sample stands below its wording"),
        ("text 3.4+ the disk is gone\ntext 2.1 the disk is gone", "0.txt:3 has the same words"),
    ] {
        let line = 2 + row.lines().count();
        let error = build_errors(&[&format!("{HEAD}{row}")]);
        let expected = format!("0.txt:{line}: {expected}");
        assert!(
            error.len() == 1 && error.iter().all(|said| said.starts_with(&expected)),
            "{row}: {error:?}"
        );
    }
    let twice = build_errors(&[
        &format!("{HEAD}text 3.4+ the disk is gone"),
        &format!("\n{HEAD}text 3.4+ no disk is there"),
    ]);
    assert_eq!(twice, ["1.txt:2: `disk-gone` is the name of 0.txt:1 too"]);
}

#[test]
fn peer_up_and_peer_down_messages_capture_the_peer() {
    for message in all().filter(|message| matches!(message.class, Class::PeerUp | Class::PeerDown))
    {
        for wording in message.wordings {
            let named = wording.text.contains("{peer}")
                || wording.fields.iter().any(|(capture, _)| *capture == "peer");
            assert!(named, "{}: {}", message.id, wording.text);
        }
    }
}

#[test]
fn wordings_without_a_sample_are_counted() {
    let without: Vec<String> = all()
        .flat_map(|message| message.wordings.iter().map(move |wording| (message, wording)))
        .filter(|(_, wording)| wording.sample.is_empty())
        .map(|(message, wording)| format!("{}: {}", message.id, wording.text))
        .collect();
    assert_eq!(without.len(), WITHOUT_SAMPLE, "without a sample:\n{}", without.join("\n"));
}

#[test]
fn prose_that_quotes_a_message_is_not_one() {
    for prose in [
        "he wrote that it said open wal error: wal: file not found",
        "See: open wal error: wal: file not found",
        "the log says 8211f1d0f64f3269 became leader at term 3",
        "we think the server is likely overloaded",
        "报错信息: open wal error: wal: file not found",
        "",
        "panic: at the disco",
    ] {
        assert!(find_text(prose).is_none(), "{prose}");
    }
}

#[test]
fn the_file_system_and_the_quota_are_not_mixed_up() {
    let id = |text: &'static str| find_text(text).map(|hit| hit.message.id.as_str());
    assert_eq!(id("open wal error: no space left on device"), Some("disk-full-fatal"));
    assert_eq!(id("etcdserver: mvcc: database space exceeded"), Some("quota-space-exceeded"));
    assert_eq!(id("open wal error: wal: file not found"), Some("wal-file-not-found"));
    assert_eq!(id("open wal error: something new"), Some("wal-open-failed"));
}

#[test]
fn a_prefix_of_a_package_or_a_panic_may_stand_before_a_message() {
    for text in ["etcdserver: server is likely overloaded", "server is likely overloaded"] {
        assert_eq!(
            find_text(text).map(|hit| hit.message.id.as_str()),
            Some("server-overloaded"),
            "{text}"
        );
    }
    let hit = find_text("panic: tocommit(216) is out of range [lastIndex(114)]. Was the raft log corrupted, truncated, or lost?")
        .unwrap();
    assert_eq!(
        (hit.get("tocommit"), hit.get("last"), hit.get("other")),
        (Some("216"), Some("114"), None)
    );
    assert!(
        find_text("panic: failed to recover v3 backend from snapshot")
            .is_some_and(|hit| hit.message.fatal)
    );
}

#[test]
fn fields_decide_between_messages_that_share_their_words() {
    let find = |error: &'static str| {
        let fields = move |name: &str| (name == "error").then_some(Cow::Borrowed(error));
        find_zap(&Cow::Borrowed("failed to open WAL"), &fields)
            .map(|hit| (hit.message.id.as_str(), hit.get("error").map(str::to_owned)))
    };
    assert_eq!(
        find("wal: file not found"),
        Some(("wal-file-not-found", Some("wal: file not found".to_owned())))
    );
    assert_eq!(find("open x: no space left on device").map(|(id, _)| id), Some("disk-full-fatal"));
    assert_eq!(find("other").map(|(id, _)| id), Some("wal-open-failed"));
}
