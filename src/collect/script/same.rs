//! Tests that the script and the program redact lines in the same way.

#![expect(clippy::disallowed_methods, reason = "shells are started to clean made-up lines")]

use std::{
    io::Write as _,
    process::{Command, Stdio},
};

use crate::redact::{COMMANDS, Redactor, SETTINGS};

/// Sample lines, with and without secrets. Every secret contains `hush`.
const LINES: &str = include_str!("same.txt");

/// Redacts lines with the script, run by `shell`.
fn by_script(shell: &[&str], lines: &str) -> String {
    let commands = COMMANDS.split_ascii_whitespace().collect::<Vec<_>>().join("|");
    let script =
        concat!("LC_ALL=C\nexport LC_ALL\n", include_str!("secrets.sh"), "\ncut_secrets\n")
            .replace("@COMMANDS@", &commands)
            .replace("@SETTINGS@", &SETTINGS.replace('\n', " "));
    let (program, arguments) = shell.split_first().unwrap();
    let mut command = Command::new(program);
    command.args(arguments).args(["-c", &script]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let lines = lines.to_owned();
    let writer = std::thread::spawn(move || stdin.write_all(lines.as_bytes()).unwrap());
    let output = child.wait_with_output().unwrap();
    writer.join().unwrap();
    String::from_utf8(output.stdout).unwrap()
}

/// Redacts a line with the program, and reduces key pseudonyms to the script's form.
fn by_program(redactor: &mut Redactor, line: &str) -> String {
    let clean = String::from_utf8(redactor.line(line.as_bytes()).into_owned()).unwrap();
    let mut parts = clean.split("[key ");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |out, part| out + "[key" + part.split_at(10).1)
}

#[test]
#[ignore = "needs dash and busybox: tests/run runs it"]
fn script_and_program_redact_identically() {
    let mut redactor = Redactor::new(b"salt");
    for shell in [&["dash"][..], &["bash"], &["busybox", "sh"]] {
        let left = by_script(shell, LINES);
        assert_eq!(left.lines().count(), LINES.lines().count());
        for (line, left) in LINES.lines().zip(left.lines()) {
            assert!(!left.contains("hush"), "{left}");
            // The script unescapes the characters that Docker's log driver escapes.
            let program =
                by_program(&mut redactor, line).replace("\\u003c", "<").replace("\\u003e", ">");
            assert_eq!(left, program, "{shell:?} of {line}");
        }
    }
}

#[test]
#[ignore = "needs dash and busybox: tests/run runs it"]
fn a_secret_across_many_fragments_is_removed_and_later_text_is_kept() {
    let (header, many) = ("2026-11-26T09:00:00.000000001Z stderr", "hush/".repeat(1000));
    let lines = format!(
        "{header} P {{\"request\":\"put:<key:\\\"/a\\\" value:\\\"{many}\n{header} P {many}\n{header} P {many}\n\
         {header} F hush\\\" >\",\"took\":\"1s\"}}\n{header} F ready\n"
    );
    for shell in [&["dash"][..], &["busybox", "sh"]] {
        let left = by_script(shell, &lines);
        assert!(!left.contains("hush"), "{left}");
        assert!(
            left.ends_with(&format!("{header} F \\\" >\",\"took\":\"1s\"}}\n{header} F ready\n")),
            "{left}"
        );
    }
}

#[test]
#[ignore = "needs dash and busybox: tests/run runs it"]
fn wherever_a_line_is_cut_no_piece_gives_a_secret_away() {
    let line = r#"{"level":"debug","request":"header:<ID:7 > put:<key:\"/vault/core/hush1\" value:\"hush2 \\\"hush3\\\" hush4\" >","detail":"{key:/vault/hush5; req_size:5; }","url":"http://root:hush6@10.0.0.1:2379","password":"hush7","took":"12ms"}"#;
    let header = "2026-11-26T09:00:00+0000 db-1 etcd[9]: ";
    let mut pieces = String::new();
    for at in 1..line.len() {
        let (first, second) = line.split_at(at);
        // Fragments as written by containerd, Docker and journald, which splits lines after 48 KiB.
        let date = "2026-11-26T09:00:00.000000001Z";
        pieces += &format!("{date} stderr P {first}\n{date} stderr F {second}\n");
        for text in [first.to_owned(), format!("{second}\n")] {
            pieces += &format!(
                "{{\"log\":{},\"stream\":\"stderr\",\"time\":\"{date}\"}}\n",
                serde_json::json!(text)
            );
        }
        pieces +=
            &format!("{header}{}{first}\n{header}{second}\n", " ".repeat(49_152 - first.len()));
    }
    for shell in [&["dash"][..], &["busybox", "sh"]] {
        let left = by_script(shell, &pieces);
        let lines: Vec<&str> = left.lines().collect();
        assert_eq!(lines.len(), 6 * (line.len() - 1));
        for (at, lines) in lines.chunks(6).enumerate() {
            assert!(
                lines.iter().all(|line| !line.contains("hush")),
                "{shell:?}, cut at {}: {lines:?}",
                at + 1
            );
            let text = |line: &str| {
                line.split_once(" stderr ")
                    .map(|(_, text)| text[2..].to_owned())
                    .unwrap_or_default()
            };
            let whole: serde_json::Value =
                serde_json::from_str(&(text(lines[0]) + &text(lines[1]))).unwrap();
            assert_eq!(whole["took"], "12ms", "{shell:?}, cut at {}: {lines:?}", at + 1);
        }
    }
}
