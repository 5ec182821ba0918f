//! Tests lines that a log driver split into pieces.

use super::{Redactor, file, is_json};

/// Redacts each piece as a line, then joins the pieces without their headers, as a reader of the
/// log would.
fn joined(pieces: &[String], header: usize) -> String {
    file(&pieces.join("\n"))
        .lines()
        .map(|line| line.get(header..).unwrap_or_default().to_owned())
        .collect()
}

#[test]
fn wherever_a_line_is_cut_no_piece_gives_a_secret_away() {
    let line = r#"{"level":"debug","request":"header:<ID:7 > put:<key:\"/vault/core/hush1\" value:\"hush2 \\\"hush3\\\" hush4\" >","detail":"{key:/vault/hush5; req_size:5; }","url":"http://root:hush6@10.0.0.1:2379","n":1}"#;
    let whole = file(line);
    assert!(!whole.contains("hush"), "{whole}");
    for at in 1..line.len() {
        let (first, second) = line.split_at(at);
        let date = "2026-11-26T09:00:00.000000001Z";
        let pieces = [format!("{date} stderr P {first}"), format!("{date} stderr F {second}")];
        let left = joined(&pieces, date.len() + " stderr P ".len());
        // The start of a split secret can be too short to recognise: `http://root:hu`.
        let leaked = left.split("hush").count() - 1;
        assert_eq!(leaked, 0, "cut at {at}: {left}");
        assert!(left.ends_with(r#""n":1}"#), "cut at {at}: {left}");
    }
}

#[test]
fn a_secret_across_many_pieces_is_removed_and_later_text_is_kept() {
    let date = "2026-11-26T09:00:00.000000001Z";
    let (a, b, c) = (
        "{\"request\":\"put:<key:\\\"/a\\\" value:\\\"",
        "hush/".repeat(1000),
        "hush\\\" >\",\"took\":\"1s\"}",
    );
    let other = format!("{date} stdout F password: of another stream");
    let pieces = [
        format!("{date} stderr P {a}{b}"),
        other.clone(),
        format!("{date} stderr P {b}"),
        format!("{date} stderr P {b}"),
        format!("{date} stderr F {c}"),
        format!("{date} stderr F ready"),
    ];
    let left = file(&pieces.join("\n"));
    assert!(!left.contains("hush"), "{left}");
    assert!(
        left.ends_with(&format!("stderr F \\\" >\",\"took\":\"1s\"}}\n{date} stderr F ready")),
        "{left}"
    );
}

#[test]
fn dockers_pieces_stay_json() {
    let piece = |text: &str| {
        format!(
            "{}\n",
            serde_json::json!({ "log": text, "stream": "stderr", "time": "2026-11-26T09:00:00Z" })
        )
    };
    let text =
        "{\"request\":\"put:<key:\\\"/vault/hush1\\\" value:\\\"hush2\\\" >\",\"took\":\"1s\"}\n";
    for at in 1..text.len() - 1 {
        let left = file(&(piece(&text[..at]) + &piece(&text[at..])));
        assert!(!left.contains("hush") && left.lines().all(is_json), "{left}");
    }
}

#[test]
fn a_split_journal_line_continues_only_for_the_same_process() {
    let header = "2026-11-26T09:00:00+0000 db-1 etcd[9]: ";
    let begun = "request key:\"/vault/";
    let first = format!("{header}{begun}{}", "x".repeat(49_152 - begun.len()));
    let lines = format!(
        "{first}\n2026-11-26T09:00:00+0000 db-1 etcd[8]: hush is a word here\n{header}hush\" value_size:5 took too long\n{header}hush too"
    );
    let left = file(&lines);
    let rest: Vec<&str> = left.lines().skip(1).collect();
    assert_eq!(
        rest,
        [
            "2026-11-26T09:00:00+0000 db-1 etcd[8]: hush is a word here",
            &format!("{header}\" value_size:5 took too long"),
            &format!("{header}hush too")
        ]
    );
}

#[test]
fn a_piece_at_the_end_of_a_file_does_not_reach_into_the_next() {
    let mut redactor = Redactor::new(b"");
    redactor.line(b"2026-11-26T09:00:00.000000001Z stderr P key:\"/a");
    redactor.start_file();
    let line = b"2026-11-26T09:00:00.000000001Z stderr F ready";
    assert_eq!(&*redactor.line(line), line);
}
