//! The schema of each release, and what may be added to it: a reader of then passes over what it does not know.

use std::{fs, path::Path};

use serde_json::Value;

/// Values that may be added to an `enum`: whose evidence it is.
const GROWS: &str = "/properties/input/properties/layout/enum";

/// Words for people, which may be mended.
const PROSE: &[&str] = &["description", "title"];

fn read(path: &str) -> Value {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).expect("the schema can be read");
    serde_json::from_str(&text).expect("it is JSON")
}

/// As it was released.
pub(crate) fn released(commit: &str) -> Value {
    read(&format!("tests/released/{commit}/diagnosis.schema.json"))
}

/// As it is now.
pub(crate) fn present() -> Value {
    read("docs/diagnosis.schema.json")
}

/// The released schema as a reader applies it who passes over new fields and new layouts.
pub(crate) fn for_a_reader(commit: &str) -> Value {
    let mut schema = released(commit);
    open(&mut schema);
    if let Some(layouts) = schema.pointer_mut(GROWS.trim_end_matches("/enum")) {
        *layouts = serde_json::json!({ "type": "string" });
    }
    schema
}

fn open(schema: &mut Value) {
    match schema {
        Value::Object(fields) => {
            fields.retain(|name, value| name != "additionalProperties" || *value != Value::Bool(false));
            fields.values_mut().for_each(open);
        }
        Value::Array(items) => items.iter_mut().for_each(open),
        _ => {}
    }
}

/// What the first schema promises and the second does not.
pub(crate) fn broken(released: &Value, present: &Value, at: &str) -> Vec<String> {
    match (released, present) {
        (Value::Object(released), Value::Object(present)) => {
            let promised = released.iter().filter(|(name, _)| !PROSE.contains(&name.as_str()) || at.ends_with("/properties"));
            promised
                .flat_map(|(name, value)| broken(value, present.get(name).unwrap_or(&Value::Null), &format!("{at}/{name}")))
                .collect()
        }
        // Fields that were always there, and the values that one can have.
        (Value::Array(released), Value::Array(present)) if at.ends_with("/required") || at == GROWS => {
            released.iter().filter(|value| !present.contains(value)).map(|value| format!("{at} lacks {value}")).collect()
        }
        _ if released == present => Vec::new(),
        _ => vec![format!("{at} was {released} and is {present}")],
    }
}
