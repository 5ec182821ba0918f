//! Compares the current schema with the released ones. Additions are allowed, because older readers
//! ignore unknown fields.

use std::{fs, path::Path};

use serde_json::Value;

/// The JSON pointer of the only `enum` that may gain values: the input layout.
const EXTENSIBLE_ENUM: &str = "/properties/input/properties/layout/enum";

/// Keys that hold documentation, which may change.
const DOC_KEYS: &[&str] = &["description", "title"];

/// Returns the schema at a path in the repository.
pub(crate) fn read(path: &str) -> Value {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path))
        .expect("the schema can be read");
    serde_json::from_str(&text).expect("it is JSON")
}

/// Returns the schema released at `commit`.
pub(crate) fn released(commit: &str) -> Value {
    read(&format!("tests/released/{commit}/diagnosis.schema.json"))
}

/// Returns the current schema.
pub(crate) fn current() -> Value {
    read("docs/diagnosis.schema.json")
}

/// Returns the released schema, relaxed to accept new fields and new layouts.
pub(crate) fn relaxed(commit: &str) -> Value {
    let mut schema = released(commit);
    allow_unknown_fields(&mut schema);
    if let Some(layouts) = schema.pointer_mut(EXTENSIBLE_ENUM.trim_end_matches("/enum")) {
        *layouts = serde_json::json!({ "type": "string" });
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
        _ if released == present => Vec::new(),
        _ => vec![format!("{at} was {released} and is {present}")],
    }
}
