//! Rebuilds zap's record from the fields or columns into which a log store has split it.

use std::borrow::Cow;

use serde_json::Value;

use super::labels::Labels;
use crate::{
    catalog::messages::find_zap,
    line::{date, level::Level, stamp::When},
};

/// The keys under which stores keep zap's `msg` and `level`, with zap's own first.
const MESSAGE_KEYS: &[&str] = &["msg", "_msg", "message", "@message", "body"];
const LEVEL_KEYS: &[&str] =
    &["level", "log.level", "severity", "severityText", "detected_level", "status"];

/// The keys that zap writes before `msg`, after `level` and `ts`.
const LEADING_KEYS: [&str; 2] = ["logger", "caller"];

/// A named value.
pub(super) type Field<'a> = (&'a str, &'a Value);

/// A rebuilt record.
pub(super) struct Rebuilt {
    pub(super) text: String,
    /// The index of the field with the message.
    pub(super) message: usize,
}

fn text_of<'a>(fields: &[Field<'a>], key: &str) -> Option<(usize, &'a str)> {
    let at = fields.iter().position(|(name, _)| name.eq_ignore_ascii_case(key))?;
    Some((at, fields.get(at)?.1.as_str()?))
}

/// Whether the fields name the source file that logged them, as every record of etcd does.
pub(super) fn has_caller(fields: &[Field<'_>]) -> bool {
    text_of(fields, "caller").is_some_and(|(_, caller)| caller.contains(".go:"))
}

/// Returns the record as zap wrote it, or `None` if the fields are not zap's. `stored` is the
/// store's time, which stands in for a missing `ts`.
pub(super) fn rebuild(fields: &[Field<'_>], stored: Option<When>) -> Option<Rebuilt> {
    let (message, msg) = MESSAGE_KEYS.iter().find_map(|key| text_of(fields, key))?;
    let level = LEVEL_KEYS.iter().find_map(|key| level_of(text_of(fields, key)?.1));
    let own_time = fields.iter().find(|(name, _)| *name == "ts").and_then(|(_, ts)| {
        let written = ts.as_str().map_or_else(|| ts.to_string(), str::to_owned);
        // Kibana prints every field that it takes for a date in its own format.
        if date::zap(&written).is_some() {
            return Some(written);
        }
        date::of_store(&written).as_ref().and_then(date::to_iso)
    });
    // Kubernetes' JSON has a caller and a verbosity, and logrus a level and `time`.
    let has = |key: &str| fields.iter().any(|(name, _)| *name == key);
    let is_zap = match has_caller(fields) {
        true => level.is_some() || !has("v") && !has("err"),
        false if own_time.is_none() && has("time") => false,
        false if level.is_some() && has("msg") => true,
        // With fewer of zap's keys, only the message shows that etcd wrote it.
        false => {
            let field = |name: &str| text_of(fields, name).map(|(_, value)| Cow::Borrowed(value));
            (level.is_some() || has("msg") || has("_msg"))
                && stored.is_some()
                && find_zap(&Cow::Borrowed(msg), &field).is_some()
        }
    };
    if !is_zap {
        return None;
    }
    let mut text = format!("{{\"level\":\"{}\"", level.as_deref().unwrap_or("info"));
    let mut push = |name: &str, value: &Value| {
        text.push_str(&format!(",{}:{value}", Value::from(name)));
    };
    if let Some(ts) = own_time.or_else(|| date::to_iso(&stored?)) {
        push("ts", &ts.into());
    }
    for key in LEADING_KEYS {
        text_of(fields, key).into_iter().for_each(|(_, value)| push(key, &value.into()));
    }
    push("msg", &msg.into());
    for (name, value) in fields {
        let is_written = [MESSAGE_KEYS, LEVEL_KEYS, &LEADING_KEYS, &["ts"]]
            .iter()
            .any(|keys| keys.contains(name));
        if !is_written && !name.starts_with(['_', '@']) && !Labels::default().value(name, value) {
            push(name, value);
        }
    }
    text.push('}');
    Some(Rebuilt { text, message })
}

/// Returns zap's name for a level.
fn level_of(word: &str) -> Option<String> {
    match word.to_ascii_lowercase().as_str() {
        "warning" => Some("warn".to_owned()),
        "critical" | "alert" | "emergency" => Some("fatal".to_owned()),
        word => Level::from_word(word).map(|_| word.to_owned()),
    }
}
