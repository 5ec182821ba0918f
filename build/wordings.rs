//! Parses the message catalog in `src/catalog/messages/*.txt` and generates its constants.
//!
//! ```text
//! [wal-repaired] symptom
//! The last WAL record was incomplete, as after a crash or with a full disk, and was removed.
//! sign  wal-repaired harmless
//! zap   3.4+     repaired WAL | error={error}
//! text  2.1-3.4  repaired WAL error ({error})
//!                > 2026-11-26 01:30:53.109970 I | etcdserver: repaired WAL error (unexpected EOF)
//! ```
//!
//! A `sign` line above the wordings makes each of them a text of that sign. Below a wording, it
//! applies to that one alone.

use std::collections::BTreeMap;

/// Each class as written in the catalog, and its variant name.
const CLASSES: &[(&str, &str)] = &[
    ("fault", "Fault"),
    ("symptom", "Symptom"),
    ("start", "Start"),
    ("serving", "Serving"),
    ("peer-up", "PeerUp"),
    ("peer-down", "PeerDown"),
    ("stop", "Stop"),
    ("harmless", "Harmless"),
    ("context", "Context"),
];

/// Programs other than etcd that have messages in the catalog. Their wordings have no versions.
const PROGRAMS: &[&str] = &["chrony", "k3s", "kernel", "kubelet", "ntpd", "systemd"];

/// Minimum length in bytes of a wording's longest literal piece. A shorter one would match almost
/// any text.
const MIN_LITERAL_LEN: usize = 6;

/// A line number and an error message.
type LineError = (usize, String);

/// A line and its number.
type Line<'t> = (usize, &'t str);

struct Message<'t> {
    id: &'t str,
    class: &'static str,
    is_fatal: bool,
    means: &'t str,
    wordings: Vec<Wording<'t>>,
}

struct Wording<'t> {
    line: usize,
    form: &'static str,
    since: &'t str,
    until: &'t str,
    words: &'t str,
    /// Field names, each with a text that the field must contain.
    needs: Vec<(&'t str, &'t str)>,
    /// Captures and their fields.
    fields: Vec<(&'t str, &'t str)>,
    sample: &'t str,
    /// Signs that its words show, each with its degree.
    signs: Vec<(&'t str, &'t str)>,
}

/// A row for the table of texts, generated from a wording.
pub(crate) struct SignText<'t> {
    pub(crate) path: &'t str,
    pub(crate) line: usize,
    /// Sign, degree, program and text, as in `texts.tsv`.
    pub(crate) cells: [String; 4],
}

/// The rows that the `sign` lines of these files stand for. Messages with errors are skipped;
/// [`constants`] reports them.
pub(crate) fn sign_texts(files: &[(String, String)]) -> Vec<SignText<'_>> {
    let mut rows = Vec::new();
    for (path, text) in files {
        let messages = blocks(text).into_iter().filter_map(|block| message(&block).ok());
        for wording in messages.flat_map(|message| message.wordings) {
            let program = if PROGRAMS.contains(&wording.since) { wording.since } else { "etcd" };
            let pieces = wording
                .words
                .split('{')
                .skip(1)
                .map(|piece| piece.split_once('}').unwrap_or_default().1);
            let text =
                wording.words.split('{').take(1).chain(pieces).collect::<Vec<_>>().join("{}");
            for (sign, degree) in wording.signs {
                rows.push(SignText {
                    path,
                    line: wording.line,
                    cells: [sign, degree, program, &text].map(str::to_owned),
                });
            }
        }
    }
    rows
}

/// Generates Rust constants from `files`, given as path and text. Also returns the errors, each
/// with path and line.
pub(crate) fn constants(files: &[(String, String)]) -> (String, Vec<String>) {
    let (mut code, mut errors) = (String::from("&[\n"), Vec::new());
    let (mut ids, mut wordings) = (BTreeMap::new(), BTreeMap::new());
    for (path, text) in files {
        for block in blocks(text) {
            let first = block.first().map_or(0, |(line, _)| *line);
            let message = match message(&block) {
                Ok(message) => message,
                Err((line, what)) => {
                    errors.push(format!("{path}:{line}: {what}"));
                    continue;
                }
            };
            if let Some(other) = ids.insert(message.id, format!("{path}:{first}")) {
                errors.push(format!("{path}:{first}: `{}` is the name of {other} too", message.id));
            }
            for Wording { line, form, words, needs, .. } in &message.wordings {
                if let Some(other) =
                    wordings.insert((*form, *words, needs.clone()), format!("{path}:{line}"))
                {
                    errors.push(format!("{path}:{line}: {other} has the same words"));
                }
            }
            code.push_str(&constant(&message));
        }
    }
    code.push_str("]\n");
    (code, errors)
}

fn constant(message: &Message<'_>) -> String {
    let Message { id, class, is_fatal, means, wordings } = message;
    let wordings = wordings.iter().map(|wording| {
        let Wording { form, since, until, words, needs, fields, sample, .. } = wording;
        format!(
            "Wording {{ form: Form::{form}, text: {words:?}, needs: &{needs:?}, fields: &{fields:?}, since: {since:?}, \
             until: {until:?}, sample: {sample:?} }},\n"
        )
    });
    let wordings: String = wordings.collect();
    let id = id.replace('-', "_").to_uppercase();
    format!(
        "Message {{ id: crate::catalog::msg::{id}, class: Class::{class}, fatal: {is_fatal}, means: {means:?}, wordings: &[\n{wordings}] }},\n"
    )
}

/// The lines of each message, without comments.
fn blocks(text: &str) -> Vec<Vec<Line<'_>>> {
    let lines = text.lines().enumerate().map(|(before, line)| (before + 1, line.trim_start()));
    let mut blocks: Vec<Vec<Line<'_>>> = Vec::new();
    for line in lines.filter(|(_, line)| !line.is_empty() && !line.starts_with('#')) {
        match blocks.last_mut() {
            Some(block) if !line.1.starts_with('[') => block.push(line),
            _ => blocks.push(vec![line]),
        }
    }
    blocks
}

fn message<'t>(block: &[Line<'t>]) -> Result<Message<'t>, LineError> {
    let mut lines = block.iter().copied();
    let (first, head) = lines.next().unwrap_or_default();
    let wrong = |what: String| (first, what);
    let (id, kind) = head
        .strip_prefix('[')
        .and_then(|head| head.split_once("] "))
        .ok_or_else(|| wrong("a message begins with `[its-name] class`".into()))?;
    if !is_name(id) {
        return Err(wrong(format!("`{id}` is no name: it has small letters, digits and hyphens")));
    }
    let (kind, is_fatal) = kind.strip_suffix(", fatal").map_or((kind, false), |kind| (kind, true));
    let class = CLASSES.iter().find(|(written, _)| *written == kind).map(|(_, class)| *class);
    let class = class.ok_or_else(|| {
        let known: Vec<&str> = CLASSES.iter().map(|(written, _)| *written).collect();
        wrong(format!(
            "`{kind}` is no class: take one of {}, and add `, fatal` if the process ends",
            known.join(", ")
        ))
    })?;
    let means = lines.next().map(|(_, line)| line).filter(|line| line.ends_with('.'));
    let means = means.ok_or_else(|| {
        wrong(format!("the line below `[{id}]` says what it means, in a sentence"))
    })?;
    let mut wordings: Vec<Wording<'t>> = Vec::new();
    let mut default_signs = Vec::new();
    let mut has_sign_line = false;
    for (line, text) in lines {
        if let Some(list) = text.strip_prefix("sign ") {
            if std::mem::replace(&mut has_sign_line, true) {
                return Err((
                    line,
                    "a second `sign` line: separate several signs with commas".into(),
                ));
            }
            let signs = signs(list).map_err(|what| (line, what))?;
            match wordings.last_mut() {
                None => default_signs = signs,
                Some(above) if above.needs.is_empty() => above.signs = signs,
                Some(_) => {
                    return Err((
                        line,
                        "a wording with a condition has no sign: give its words a row in texts.tsv"
                            .into(),
                    ));
                }
            }
            continue;
        }
        let Some(sample) = text.strip_prefix("> ") else {
            let mut wording = wording(line, text).map_err(|what| (line, what))?;
            // The search for signs cannot check a field, and the words alone may be those of
            // another message.
            if wording.needs.is_empty() {
                wording.signs.clone_from(&default_signs);
            }
            wordings.push(wording);
            has_sign_line = false;
            continue;
        };
        let above = wordings.last_mut().filter(|wording| wording.sample.is_empty());
        above
            .ok_or_else(|| (line, "a sample stands below its wording, one for each".into()))?
            .sample = sample;
    }
    if wordings.is_empty() {
        return Err(wrong(format!("`{id}` has no wording")));
    }
    Ok(Message { id, class, is_fatal, means, wordings })
}

/// Reads `wal-torn proves, crash points` or `none`. The reader of `texts.tsv` checks the names and
/// degrees.
fn signs(list: &str) -> Result<Vec<(&str, &str)>, String> {
    if list.trim() == "none" {
        return Ok(Vec::new());
    }
    let signs: Option<_> = list.split(',').map(|sign| sign.trim().split_once(' ')).collect();
    signs.ok_or_else(|| "write `sign NAME DEGREE` or `sign none`".into())
}

fn wording(line: usize, text: &str) -> Result<Wording<'_>, String> {
    let parts = text
        .split_once(' ')
        .and_then(|(form, rest)| Some((form, rest.trim_start().split_once(' ')?)));
    let (form, (versions, words)) =
        parts.ok_or("a wording is `text` or `zap`, its versions, and its words")?;
    let (since, until) = version_range(versions)?;
    // Only zap has fields. In a text wording, ` | ` is literal.
    let (form, mut parts) = match form {
        "text" => ("Text", vec![words.trim()].into_iter()),
        "zap" => ("Zap", words.trim().split(" | ").collect::<Vec<_>>().into_iter()),
        _ => return Err(format!("a wording begins with `text` or `zap`, not with `{form}`")),
    };
    let words = parts.next().unwrap_or_default().trim_end();
    let (mut needs, mut fields) = (Vec::new(), Vec::new());
    for part in parts.map(str::trim) {
        let need = part
            .split_once(" has \"")
            .and_then(|(field, text)| Some((field, text.strip_suffix('"')?)));
        let field =
            part.split_once("={").and_then(|(field, name)| Some((name.strip_suffix('}')?, field)));
        match (need, field) {
            (Some(need), _) => needs.push(need),
            (None, Some(field)) => fields.push(field),
            (None, None) => {
                return Err(format!(
                    "`{part}` is neither `field={{name}}` nor `field has \"text\"`"
                ));
            }
        }
    }
    let mut names = placeholders(words)?;
    names.extend(fields.iter().map(|(name, _)| *name));
    for (place, name) in names.iter().enumerate() {
        if !is_name(name) {
            return Err(format!(
                "`{{{name}}}` is no name: it has small letters, digits and hyphens"
            ));
        }
        if names.iter().take(place).any(|other| other == name) {
            return Err(format!("`{{{name}}}` stands there twice"));
        }
    }
    Ok(Wording { line, form, since, until, words, needs, fields, sample: "", signs: Vec::new() })
}

/// Parses the first and last version from `3.4+`, `2.1-3.4`, `3.4` alone, or a program name.
fn version_range(versions: &str) -> Result<(&str, &str), String> {
    let number = |version: &str| {
        let (major, minor) = version.split_once('.')?;
        Some((major.parse::<u32>().ok()?, minor.parse::<u32>().ok()?))
    };
    if PROGRAMS.contains(&versions) {
        return Ok((versions, "HEAD"));
    }
    if let Some(since) = versions.strip_suffix('+').filter(|since| number(since).is_some()) {
        return Ok((since, "HEAD"));
    }
    let (since, until) = versions.split_once('-').unwrap_or((versions, versions));
    match (number(since), number(until)) {
        (Some(first), Some(last)) if first <= last => Ok((since, until)),
        _ => Err(format!(
            "`{versions}` is neither versions, as in `3.4+`, `2.1-3.4` and `3.4`, nor one of {}",
            PROGRAMS.join(", ")
        )),
    }
}

/// Returns the names of a wording's placeholders.
fn placeholders(words: &str) -> Result<Vec<&str>, String> {
    let mut pieces = words.split('{');
    let before = pieces.next().unwrap_or_default();
    let (mut names, mut longest) = (Vec::new(), before.len());
    for piece in pieces {
        let (name, behind) =
            piece.split_once('}').ok_or_else(|| format!("`{{{piece}` is not closed"))?;
        if !name.is_empty() {
            names.push(name);
        }
        longest = longest.max(behind.len());
    }
    if words.contains("}{") {
        return Err("nothing stands between two holes".into());
    }
    if longest < MIN_LITERAL_LEN {
        return Err(format!("`{words}` has too few words to be known by them"));
    }
    Ok(names)
}

fn is_name(text: &str) -> bool {
    !text.is_empty()
        && text
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}
