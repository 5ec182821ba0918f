//! A constant for each message, sign and diagnosis, so that the compiler rejects a misspelt name.

use std::collections::BTreeSet;

use super::files::write;

/// Writes the constants. `signs` is in the order of the table, because a sign's id is its index.
pub(super) fn compile<'c>(
    messages: &BTreeSet<String>,
    signs: &[String],
    codes: impl Iterator<Item = &'c str>,
) {
    write("message_names.rs", &format!("&{:?}", Vec::from_iter(messages)));
    let messages = messages.iter().enumerate();
    let messages =
        messages.map(|(at, id)| definition(id, "MessageId", &format!("MessageId({at})")));
    write("message_ids.rs", &messages.collect::<String>());

    // A sign with a dot belongs to one row's `texts`. Only that row refers to it, and its constant
    // could clash with another.
    let signs = signs.iter().enumerate().filter(|(_, name)| !name.contains('.'));
    let signs = signs.map(|(index, name)| definition(name, "SignId", &index.to_string()));
    write("sign_ids.rs", &signs.collect::<String>());

    let codes: String =
        codes.map(|code| definition(code, "Code", &format!("Code({code:?})"))).collect();
    write("codes.rs", &format!("impl Code {{\n{codes}}}\n"));
}

/// The name of an id's constant: `DISK_SLOW_FSYNC` for `disk.slow-fsync`.
pub(super) fn constant_name(id: &str) -> String {
    id.replace(['.', '-'], "_").to_uppercase()
}

/// The path of a message's constant, valid in every module of the library.
pub(super) fn message_path(id: &str) -> String {
    format!("crate::catalog::msg::{}", constant_name(id))
}

/// A slice of messages' constants.
pub(super) fn message_paths(ids: &[impl AsRef<str>]) -> String {
    let paths: Vec<String> = ids.iter().map(|id| message_path(id.as_ref())).collect();
    format!("&[{}]", paths.join(", "))
}

fn definition(id: &str, of_type: &str, value: &str) -> String {
    format!("/// `{id}`\npub const {}: {of_type} = {value};\n", constant_name(id))
}
