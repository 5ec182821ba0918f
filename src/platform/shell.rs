//! Quotes text from the evidence so that a shell treats it as a literal argument.

/// Quotes a word for the shell if necessary. Returns `None` if it is unsafe to paste: it is empty,
/// looks like an option or contains a control character.
pub fn shell_quote(text: &str) -> Option<String> {
    if text.is_empty() || text.starts_with('-') || text.chars().any(crate::text::is_hostile) {
        return None;
    }
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "/.:_@%+=,-".contains(c);
    if text.chars().all(is_plain) {
        Some(text.to_owned())
    } else {
        Some(format!("'{}'", text.replace('\'', r"'\''")))
    }
}

#[test]
fn names_from_the_evidence_are_quoted_or_rejected() {
    assert_eq!(shell_quote("db-1.example.org").as_deref(), Some("db-1.example.org"));
    assert_eq!(shell_quote("$(reboot)").as_deref(), Some("'$(reboot)'"));
    assert_eq!(shell_quote("a'; reboot; '").as_deref(), Some(r"'a'\''; reboot; '\'''"));
    assert_eq!(shell_quote("a b").as_deref(), Some("'a b'"));
    assert_eq!(
        (shell_quote("-rf"), shell_quote(""), shell_quote("a\nreboot"), shell_quote("\u{1b}[2J")),
        (None, None, None, None)
    );
}
