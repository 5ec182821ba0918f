//! Passing over the records of other programs gives the same results as reading each in full.

use std::{collections::BTreeSet, sync::LazyLock};

use etcd_triage::{
    bundle::{Limits, Lines},
    catalog::{messages, names_etcd, normalize_line},
    heuristics::{Knowledge, Sifted, SignScanner},
    parse::{journal::Entry, log::without_wrappers, text::Reader},
    rules::RULES,
};

use crate::{
    analysis::{diagnose_file, input_of},
    fixtures, recorded,
};

const HEADERS: [&str; 6] = [
    "Nov 22 15:46:43 etcd-a shop[7]: ",
    "2026-11-22T15:46:43+0000 db-1 systemd[1]: ",
    "Nov 22 15:46:43 db-1 kernel: [   17.123456] ",
    "Nov 22 15:46:43 db-1 k3s[9]: E1122 15:46:43.826693       9 cart.go:18] ",
    "E1122 15:46:43.826693       9 cart.go:18] ",
    "Nov 22 15:46:43 db-1 CRON[71]: ",
];

/// The messages of the catalogue, of the pages' cases and of some fixtures, one for each beginning.
static MESSAGES: LazyLock<Vec<String>> = LazyLock::new(|| {
    let wordings = messages::all().flat_map(|message| message.wordings);
    let filled = wordings.map(|wording| wording.text.replace('{', "x").replace('}', ""));
    let of_cases = RULES.iter().flat_map(|rule| rule.cases()).flat_map(|case| case.files);
    let packed = fixtures::sample().into_iter().filter(|it| it.join("input.tar.gz").is_file());
    let of_fixtures = packed.take(4).flat_map(recorded::files_of);
    let logs = of_fixtures.filter(|(path, _)| path.ends_with(".log"));
    let texts = of_cases.map(|(_, text)| lossy(text)).chain(logs.map(|(_, text)| lossy(text)));
    let (mut all, mut beginnings): (Vec<String>, BTreeSet<String>) = Default::default();
    for text in texts {
        for message in
            text.lines().take(200).map(without_wrappers).filter(|it| !it.trim().is_empty())
        {
            if beginnings.insert(message.chars().filter(|c| c.is_alphabetic()).take(24).collect()) {
                all.push(message.to_owned());
            }
        }
    }
    all.extend(filled);
    all
});

fn lossy(text: impl AsRef<[u8]>) -> String {
    String::from_utf8_lossy(text.as_ref()).into_owned()
}

/// Returns distinct routine lines of two programs, one for each second from `hour` on.
fn routine(hour: u8, count: u16) -> String {
    let line = |n: u16| {
        let letter = |place: u16| char::from(b'g' + (n / place % 20) as u8);
        let name: String = [1, 20, 400].map(letter).iter().collect();
        let program = if n.is_multiple_of(2) { "shop" } else { "cart" };
        format!("Nov 22 {hour}:{:02}:{:02} db-1 {program}[7]: sold {name}\n", n / 60, n % 60)
    };
    (0..count).map(line).collect()
}

fn read(text: &str, mut each: impl FnMut(&mut Lines<'_>) -> String) -> String {
    let contents = input_of(&[("syslog", text)]).read(&Limits::default(), &mut each);
    contents.expect("memory can be read").entries.pop().expect("the text is an entry").content
}

fn parse(text: &str, new_reader: fn() -> Reader) -> String {
    read(text, |lines| {
        let mut reader = new_reader();
        while let Some(line) = lines.next_line() {
            reader.line(line);
        }
        format!("{:?}", reader.finish())
    })
}

/// Returns the signs of a text, and the lines that were passed over.
fn scan(text: &str, may_pass: bool) -> (String, Vec<String>) {
    let (knowledge, mut passed) = (Knowledge::built_in(), Vec::new());
    let signs = read(text, |lines| {
        let mut scanner = SignScanner::new(&knowledge);
        while let Some(line) = lines.next_line() {
            if may_pass && scanner.passes_over(line) {
                passed.push(line.text().to_owned());
            } else {
                scanner.line(line);
            }
        }
        format!("{:?}", scanner.finish(lines.source(), false, &[]))
    });
    (signs, passed)
}

fn assert_same(quick: &str, full: &str) {
    let at = quick.bytes().zip(full.bytes()).take_while(|(a, b)| a == b).count();
    let near =
        |text: &str| lossy(Vec::from_iter(text.bytes().skip(at.saturating_sub(300)).take(900)));
    assert!(quick == full, "passed over:\n{}\nread in full:\n{}", near(quick), near(full));
}

#[test]
fn the_parsers_lose_nothing_under_the_header_of_another_program() {
    for (turn, header) in HEADERS.iter().enumerate() {
        let mut text = routine(14, 40);
        text.extend(MESSAGES.iter().skip(turn % 3).step_by(3).map(|it| format!("{header}{it}\n")));
        assert_same(&parse(&text, Reader::default), &parse(&text, Reader::without_fast_paths));
    }
}

#[test]
fn the_sieve_finds_every_pattern_at_every_offset() {
    let table =
        "sign\tdegree\ttext\nwal-gone\tproves\tshelf is bare\nwal-gone\tproves\tqq {} zzz\n";
    let knowledge = Knowledge::built_in().with("site.tsv", table).unwrap();
    let keys = (0..u16::MAX).map_while(|at| knowledge.text(at)).map(|text| text.key());
    let (mut matches, mut sifted) = (0, Sifted::default());
    for line in keys.chain(["qq 1 zzz"]) {
        let (patterns, _) = knowledge.find(line);
        for before in ["", "~", "~~", "~~~"] {
            knowledge.sift(sifted.load(&format!("{before}{line}")));
            assert!(patterns.iter().all(|at| sifted.patterns.contains(at)), "{before}{line}");
        }
        matches += patterns.len();
    }
    assert!(matches > 3000, "{matches}");
}

#[test]
fn the_search_for_signs_rules_out_no_word_of_a_parser() {
    let (knowledge, mut sifted) = (Knowledge::built_in(), Sifted::default());
    for word in Reader::wanted_words() {
        for before in ["x", "x  ", "x\\", "x\u{1b}[1", "x&l", "é"] {
            for behind in ["", " x", "\"", "n"] {
                knowledge.sift(sifted.load(&[before, word, behind].concat()));
                assert!(sifted.may_be_wanted, "{before:?} {word:?} {behind:?}");
            }
        }
    }
    knowledge.sift(sifted.load(r#"shop[7]: sold   \"nuts & bolts\""#));
    assert!(!sifted.may_be_wanted);
}

#[test]
fn a_line_is_normalized_alike_at_every_offset() {
    for (raw, normal) in [("  \t ", " "), (" ", " "), ("\\\"", "\""), ("&lt;", "<"), ("É", "é")] {
        for (before, behind) in (1..36).flat_map(|before| (1..36).map(move |it| (before, it))) {
            let line = "A".repeat(before) + raw + &"B".repeat(behind);
            assert_eq!(normalize_line(&line), "a".repeat(before) + normal + &"b".repeat(behind));
        }
    }
}

#[test]
fn an_entry_in_json_keeps_its_message_at_every_offset_and_is_refused_if_cut_off() {
    for (padding, other) in (0..70).flat_map(|it| [(it, "\"7\""), (it, "null")]) {
        let message = "x".repeat(padding) + r#"é","_PID":"\"\"#;
        let quoted = serde_json::to_string(&message).unwrap();
        for line in [
            format!(r#"{{"MESSAGE":{quoted},"_UID":{other},"__REALTIME_TIMESTAMP":"1"}}"#),
            format!(
                r#"{{ "__REALTIME_TIMESTAMP" : "1", "_UID" : {other}, "MESSAGE" : {quoted} }}"#
            ),
        ] {
            assert_eq!(Entry::read(&line).unwrap().message(), message);
            assert!(
                line.char_indices().all(|(at, _)| Entry::read(&line[..at]).is_none()),
                "{line}"
            );
            assert!(Entry::read(&format!("{line}\"")).is_none(), "{line}");
        }
    }
}

#[test]
fn no_line_about_etcd_or_the_whole_host_is_passed_over() {
    let knowledge = Knowledge::built_in();
    let mut text = routine(14, 210);
    text.extend(MESSAGES.iter().map(|message| format!("{}{message}\n", HEADERS[0]).repeat(2)));
    let passed = BTreeSet::from_iter(scan(&text, true).1);
    assert!(passed.len() > 1000, "{}", passed.len());
    for line in passed.iter().map(|line| normalize_line(line)) {
        let signs = knowledge.find(&line).0.into_iter().map(|at| knowledge.text(at).unwrap().sign);
        let is_host_wide = signs.filter_map(|sign| knowledge.kind(sign)).any(|it| it.is_host_wide);
        assert!(!is_host_wide && !names_etcd(&line), "{line}");
    }
}

#[test]
fn signs_keep_their_counts_and_times_and_a_log_keeps_its_end() {
    let mut text = routine(10, 210);
    for hour in 11..16 {
        for record in [
            "cart[7]: dial tcp 10.0.0.1:2379: connect: connection refused",
            "systemd[1]: cart.service: Deactivated successfully.",
            "kernel: Out of memory: Killed process 7 (java)",
        ] {
            text += &format!("Nov 22 {hour}:00:00 db-1 {record}\n");
        }
        text += &routine(hour, 50);
        // A line without a time takes that of the record before it.
        text += "wal: file not found\n";
    }
    let (signs, passed) = scan(&text, true);
    assert!(passed.len() > 250, "{}", passed.len());
    assert_same(&signs, &scan(&text, false).0);
}

#[test]
fn one_line_of_the_kernel_is_found_in_a_long_journal() {
    let kill = "Nov 22 15:00:00 db-1 kernel: Out of memory: Killed process 81 (etcd) \
        total-vm:9kB, anon-rss:8kB, file-rss:0kB, shmem-rss:0kB\n";
    let diagnosis = diagnose_file("syslog", routine(14, 1500) + kill + &routine(15, 30));
    assert!(format!("{:?}", diagnosis.findings).contains("Killed process 81 (etcd)"));
}
