//! The searches with which the parsers rule a line out agree with those of the standard library.

use etcd_triage::text::{split_at_mark, starts_with_any, strip_all};

/// Returns all texts up to a length. Two of the characters share their first byte.
fn texts(max_chars: usize) -> Vec<String> {
    let mut all = vec![String::new()];
    if max_chars > 0 {
        for rest in texts(max_chars - 1) {
            all.extend([']', ' ', '月', '日'].map(|first| format!("{first}{rest}")));
        }
    }
    all
}

#[test]
fn quick_searches_agree_with_the_standard_library() {
    let marks = texts(2);
    for text in texts(5) {
        for mark in marks.iter().map(String::as_str) {
            assert_eq!(split_at_mark(&text, mark), text.split_once(mark));
            assert_eq!(strip_all(&text, mark), text.trim_start_matches(mark));
            assert_eq!(starts_with_any(&text, &["x", mark]), text.starts_with(mark), "{text:?}");
        }
    }
}
