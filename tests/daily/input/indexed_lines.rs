//! The shortcuts of the search for signs give the same results as the plain way.

use etcd_triage::{catalog::normalize_line, haystack::Trigrams, heuristics::Knowledge};

#[test]
fn an_indexed_text_has_the_same_words_at_the_same_offsets() {
    let line = "aaab aab etc tcd etcd: 磁盘 took 7µs, etcdserver: took too long to execute aab";
    let borders: Vec<usize> = (0..=line.len()).filter(|at| line.is_char_boundary(*at)).collect();
    let mut reused = Trigrams::default();
    for text in borders.iter().step_by(4).flat_map(|at| [&line[..*at], &line[*at..]]) {
        let mut fresh = Trigrams::default();
        for indexed in [fresh.index(text), reused.index(text)] {
            for from in &borders {
                for word in
                    [0, 1, 2, 3, 4, 9, 40].iter().filter_map(|len| line.get(*from..from + len))
                {
                    assert_eq!(indexed.split_once(word), text.split_once(word), "{word} in {text}");
                    assert_eq!(indexed.contains(word), text.contains(word), "{word} in {text}");
                }
            }
        }
    }
}

#[test]
fn a_word_is_found_beyond_the_offsets_that_the_index_can_hold() {
    for at in 65_530..65_540 {
        let text = "x".repeat(at) + "wal";
        assert_eq!(Trigrams::default().index(&text).find("wal"), Some(at));
    }
}

#[test]
fn the_index_hides_no_built_in_pattern_and_none_of_a_site() {
    let table =
        "sign\tdegree\ttext\nwal-gone\tproves\tshelf 12 is bare\nwal-gone\tproves\t71-72-73\n";
    let knowledge = Knowledge::built_in().with("site.tsv", table).unwrap();
    let mut matches = 0;
    for text in (0..u16::MAX).map_while(|at| knowledge.text(at)) {
        let other_digits = text.key().replace(|c: char| c.is_ascii_digit(), "8");
        for line in [text.key().to_owned(), format!("x: {other_digits} 9s")] {
            let plain = knowledge.find(&line);
            assert_eq!(knowledge.find(Trigrams::default().index(&line)), plain, "{line}");
            matches += plain.0.len();
        }
    }
    assert!(matches > 3000, "{matches}");
}

#[test]
fn a_line_is_normalized_alike_at_every_offset() {
    let cases = [
        ("  ", " "),
        (" \t ", " "),
        (" \u{1b}[0m ", " "),
        (" \\n", " "),
        ("&lt;", "<"),
        ("：", ":"),
        ("\u{7f}", " "),
    ];
    for (raw, normal) in cases {
        for at in 1..70 {
            let (before, behind) = ("a".repeat(at), "b".repeat(70 - at));
            assert_eq!(
                normalize_line(&format!(" {before}{raw}{behind} ")),
                format!("{before}{normal}{behind}")
            );
        }
    }
}
