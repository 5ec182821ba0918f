//! Brings the message of any logger into one form.

use std::hash::{DefaultHasher, Hasher};

use crate::{
    diagnosis::{excerpts::LineLevel, log_record::BodyWriter},
    parse::{
        log::{Body, Form, Level, stack_trace::is_stack, without_wrappers},
        records::Record,
    },
};

/// The keys of zap that have columns of their own.
const HEADER_KEYS: [&str; 4] = ["level", "ts", "caller", "msg"];

/// Writes a record's body. `program` is empty for etcd.
pub(super) fn write(record: &Record<'_>, program: &str, body: &mut BodyWriter) {
    let read = &record.read;
    match &read.body {
        Body::Zap(zap) if read.form != Form::Bare => {
            body.begin(program, zap.caller.as_deref().unwrap_or_default());
            body.push(&zap.msg);
            let mut has_passed_header = read.form == Form::ZapConsole;
            let rest = zap.visit_fields(|key, value| {
                if has_passed_header || !HEADER_KEYS.contains(&key) {
                    body.field(key);
                    value.write_text(|piece| body.push(piece));
                }
                has_passed_header |= key == "msg";
            });
            if !rest.is_empty() {
                body.field("unparsed");
                body.push(rest);
            }
        }
        _ => {
            let (caller, message) = caller_and_message(record);
            body.begin(program, caller);
            if let Some(package) = read.package {
                body.push(package);
                body.push(": ");
            }
            // Go indents the places in a stack trace with a tab, which rsyslog writes as `#011`.
            let indented = message.strip_prefix('\t').or_else(|| message.strip_prefix("#011"));
            body.push(if indented.is_some() { "    " } else { "" });
            body.push(indented.unwrap_or(message));
        }
    }
    if read.repeats > 1 {
        body.field("repeated");
        body.push(&read.repeats.to_string());
    }
}

/// Returns the whole message. The parsers of klog and logrus keep only the error in it.
fn caller_and_message<'a>(record: &Record<'a>) -> (&'a str, &'a str) {
    let own = || without_wrappers(record.text.trim_end());
    match (&record.read.body, record.read.form) {
        (_, Form::Klog) => {
            let (header, message) = own().split_once("] ").unwrap_or_default();
            (header.rsplit(' ').next().unwrap_or_default(), message)
        }
        (_, Form::Logfmt) => {
            let own = own();
            let parts = match own.strip_prefix("time=") {
                Some(rest) => rest.split_once("level=").and_then(|(_, rest)| rest.split_once(' ')),
                None => own.split_once("] "),
            };
            ("", parts.map_or(own, |(_, message)| message))
        }
        (Body::Text(text), _) => ("", text),
        (Body::Zap(_), _) => ("", own()),
    }
}

pub(super) fn level(level: Level) -> LineLevel {
    match level {
        Level::Trace | Level::Debug => LineLevel::Debug,
        Level::Info | Level::Notice => LineLevel::Info,
        Level::Warn => LineLevel::Warn,
        Level::Error | Level::DPanic => LineLevel::Error,
        Level::Critical | Level::Panic | Level::Fatal => LineLevel::Fatal,
    }
}

/// Whether Go printed the line when a process crashed.
pub(super) fn is_of_crash(text: &str) -> bool {
    text.starts_with("panic: ") || text.starts_with("fatal error: ") || is_stack(text)
}

/// Returns a hash by which copies of a text are known. It never decides an order.
pub(super) fn hash(text: &str) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(text.as_bytes());
    hasher.finish()
}

/// Returns a hash that messages share if they differ only in their values.
pub(super) fn kind(message: &str) -> u64 {
    /// Requests and keys follow the first words of a message in plain text.
    const WORDS: usize = 5;
    let is_fixed = |word: &&str| word.bytes().all(|byte| byte.is_ascii_alphabetic());
    let mut hasher = DefaultHasher::new();
    message.split(' ').filter(is_fixed).take(WORDS).for_each(|word| hasher.write(word.as_bytes()));
    hasher.finish()
}
