//! Compares the current schemas with the released ones. Additions are allowed, because older readers
//! ignore unknown fields.

use std::{fs, path::Path};

use serde_json::Value;

/// The JSON pointer of the only `enum` that may gain values: the input layout.
const EXTENSIBLE_ENUM: &str = "/properties/input/properties/layout/enum";

/// The JSON pointer of the only `oneOf` that may gain alternatives: the kinds of events.
const EXTENSIBLE_ONE_OF: &str = "/properties/kind/oneOf";

/// Keys that hold documentation, which may change.
const DOC_KEYS: &[&str] = &["description", "title"];

/// Returns the schema at a path in the repository.
fn read(path: &str) -> Value {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path))
        .expect("the schema can be read");
    serde_json::from_str(&text).expect("it is JSON")
}

/// Returns a schema, such as `diagnosis`, as it was released at `commit`.
pub(crate) fn released(commit: &str, name: &str) -> Value {
    read(&format!("tests/released/{commit}/{name}.schema.json"))
}

/// Returns a current schema.
pub(crate) fn current(name: &str) -> Value {
    read(&format!("docs/{name}.schema.json"))
}

/// Returns a released schema, relaxed to accept new fields, layouts and kinds of events.
pub(crate) fn relaxed(commit: &str, name: &str) -> Value {
    let mut schema = released(commit, name);
    allow_unknown_fields(&mut schema);
    for list in [EXTENSIBLE_ENUM, EXTENSIBLE_ONE_OF] {
        let field = list.rsplit_once('/').and_then(|(field, _)| schema.pointer_mut(field));
        if let Some(field) = field {
            *field = serde_json::json!({ "type": "string" });
        }
    }
    schema
}

fn allow_unknown_fields(schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            fields.retain(|name, value| {
                name != "additionalProperties" || *value != Value::Bool(false)
            });
            fields.values_mut().for_each(allow_unknown_fields);
        }
        Value::Array(items) => items.iter_mut().for_each(allow_unknown_fields),
        _ => {}
    }
}

/// Lists the guarantees of `released` that `present` breaks. `at` is the JSON pointer of both
/// values.
pub(crate) fn breaking_changes(released: &Value, present: &Value, at: &str) -> Vec<String> {
    match (released, present) {
        (Value::Object(released), Value::Object(present)) => {
            let promised = released.iter().filter(|(name, _)| {
                !DOC_KEYS.contains(&name.as_str()) || at.ends_with("/properties")
            });
            promised
                .flat_map(|(name, value)| {
                    breaking_changes(
                        value,
                        present.get(name).unwrap_or(&Value::Null),
                        &format!("{at}/{name}"),
                    )
                })
                .collect()
        }
        // The lists of required fields and of layouts may grow, but not shrink.
        (Value::Array(released), Value::Array(present))
            if at.ends_with("/required") || at == EXTENSIBLE_ENUM =>
        {
            released
                .iter()
                .filter(|value| !present.contains(value))
                .map(|value| format!("{at} lacks {value}"))
                .collect()
        }
        // An alternative is a schema too, whose documentation and fields may change like any other.
        (Value::Array(released), Value::Array(present))
            if at == EXTENSIBLE_ONE_OF
                || (at.ends_with("/oneOf") && released.len() == present.len()) =>
        {
            let is_kept =
                |old: &Value| present.iter().any(|new| breaking_changes(old, new, "").is_empty());
            released
                .iter()
                .filter(|old| !is_kept(old))
                .map(|old| format!("{at} lacks {old}"))
                .collect()
        }
        _ if released == present => Vec::new(),
        _ => vec![format!("{at} was {released} and is {present}")],
    }
}
