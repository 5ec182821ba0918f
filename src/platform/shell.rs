//! Quotes text from the evidence so that a shell treats it as a literal argument.

/// Quotes a word for the shell if necessary. Returns `None` if it is unsafe to paste: it is empty, looks like an option or contains a control character.
pub fn word(text: &str) -> Option<String> {
    if text.is_empty() || text.starts_with('-') || text.chars().any(crate::text::is_hostile) {
        return None;
    }
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/.:_@%+=,-".contains(c);
    if text.chars().all(is_plain) { Some(text.to_owned()) } else { Some(format!("'{}'", text.replace('\'', r"'\''"))) }
}

#[test]
fn names_of_the_evidence_stay_text() {
    assert_eq!(word("db-1.example.org").as_deref(), Some("db-1.example.org"));
    assert_eq!(word("$(reboot)").as_deref(), Some("'$(reboot)'"));
    assert_eq!(word("a'; reboot; '").as_deref(), Some(r"'a'\''; reboot; '\'''"));
    assert_eq!(word("a b").as_deref(), Some("'a b'"));
    assert_eq!((word("-rf"), word(""), word("a\nreboot"), word("\u{1b}[2J")), (None, None, None, None));
}
