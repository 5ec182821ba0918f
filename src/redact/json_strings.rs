//! Replaces the strings in a line of JSON that the program wrote itself.

/// Calls `with` on the name and the text of each string value, and replaces the text if it returns
/// another. All other bytes are kept. Returns `None` if the text is not JSON.
pub(super) fn replace(
    json: &str,
    mut with: impl FnMut(&str, &str) -> Option<String>,
) -> Option<String> {
    serde_json::from_str::<serde::de::IgnoredAny>(json).ok()?;
    let (mut rest, mut out, mut name) = (json, String::new(), String::new());
    while let Some(quote) = rest.find('"') {
        let (before, from_quote) = rest.split_at(quote);
        let mut strings = serde_json::Deserializer::from_str(from_quote).into_iter::<String>();
        let text = strings.next()?.ok()?;
        let (written, after) = from_quote.split_at(strings.byte_offset());
        let replaced = if after.trim_start().starts_with(':') {
            name = text;
            None
        } else {
            with(&name, &text).filter(|new| *new != text)
        };
        out.push_str(before);
        match replaced {
            Some(new) => out.push_str(&serde_json::to_string(&new).ok()?),
            None => out.push_str(written),
        }
        rest = after;
    }
    out.push_str(rest);
    Some(out)
}
